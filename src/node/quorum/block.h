/* The layout of a quorum disk: blocks of 4096 bytes, made of sectors with a checksum each.  Pure.
 * The top of block.c describes the layout byte by byte, and unfinished writes. */
#pragma once
#include "base/err.h"
#include "node/quorum/paxos.h"

#define QD_BLOCK_BYTES  4096u
#define QD_SECTOR_BYTES 512u
#define QD_SECTORS      (QD_BLOCK_BYTES / QD_SECTOR_BYTES)
#define QD_BLOCKS       (1 + 2 * PAX_NODES)             /* the label, then two slots for each node */
#define QD_AREA_BYTES   ((size_t)QD_BLOCKS * QD_BLOCK_BYTES)
#define QD_NAME_MAX     255
#define QD_FIRST_SEQ    2u                              /* the newest sequence number after a format */

/* The owner of the disk. */
struct qd_label {
	uint64_t format;                /* random, new with each format, so that older blocks are recognised; not 0 */
	uint32_t cluster_id;
	char     cluster[QD_NAME_MAX + 1];
};

static inline size_t qd_slot_offset(uint32_t node, uint64_t seq)
{
	return (1 + 2 * (size_t)(node - 1) + (seq & 1)) * QD_BLOCK_BYTES;
}

void qd_label_encode(const struct qd_label *label, uint8_t block[QD_BLOCK_BYTES]);
/* -ENODATA: only zeros; -EILSEQ: other data; -EIO: a quorum label, but damaged or of another version. */
int  qd_label_decode(const uint8_t block[QD_BLOCK_BYTES], struct qd_label *ret, struct err *err);

/* seq: one more than the newest of this node; it selects one of the two slots. */
void qd_block_encode(uint64_t format, uint32_t node, uint64_t seq, const struct pax_block *body, uint8_t block[QD_BLOCK_BYTES]);
/* The newest complete block of a node, from its two adjacent slots.  -EIO: the slots are damaged. */
int  qd_pair_decode(uint64_t format, uint32_t node, const uint8_t pair[2 * QD_BLOCK_BYTES], uint64_t *ret_seq,
		    struct pax_block *ret_body, struct err *err);
/* The whole area as it is after a format: no node is registered. */
void qd_area_format(const struct qd_label *label, uint8_t area[QD_AREA_BYTES]);
