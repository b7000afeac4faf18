/* The record that a node needs before it reads its tables: /var/cluster/cmm/epoch.
 *
 * The file has two slots of 512 bytes, each with a checksum, written alternately and in place.  So after a
 * torn write the other slot is still valid, and a full disk does not matter.  The functions block. */
#pragma once
#include <stdint.h>

#include "base/err.h"

struct epoch_record {
	uint64_t epoch;	     /* the newest one; 0: none yet */
	uint64_t keys;	     /* quorum devices (bit id) where this node's key may be used */
	uint64_t synced;     /* the newest epoch whose configuration is on this disk; 0: none */
	uint64_t seen;	     /* the newest epoch that was in force here; 0: none */
	uint64_t seen_stamp; /* and its stamp, see struct cmm_membership */
	uint64_t clean;	     /* nodes that need no fencing, as of `epoch`; see cmm/clean.c */
	bool amnesia;	     /* a table or this record was damaged since then */
};

enum epoch_file_state {
	EPOCH_FILE_GOOD,
	EPOCH_FILE_VERSION_1, /* the tables are of version 1, too; the next write converts the file */
	EPOCH_FILE_DAMAGED,   /* replaced by a record with amnesia; err has a sentence for the log */
};

/* Opens the file, or creates it.  Returns its state.  -EPROTO: a newer release has written it. */
int epoch_file_open(struct err *err);
/* The newest record. */
struct epoch_record epoch_file_record(void);
/* On success the record is on the disk.  -errno. */
int epoch_file_write(const struct epoch_record *record);
