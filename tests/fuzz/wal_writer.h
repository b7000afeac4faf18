/* Writes the records of a fuzz input as WAL of PostgreSQL, with valid page headers, links and checksums.
 * Pure.
 *
 * The input has records as the server writes them, without page headers and alignment, and with at most 64
 * bytes of each body.  The first byte of padding in the header of a record is its enum fate. */
#pragma once
#include "input.h"

/* The segments are small, so that a short input crosses their borders. */
enum { WAL_PAGE = 8192, WAL_SEGMENT = 4 * WAL_PAGE, WAL_SEGMENTS = 3 };

enum fate {
	FATE_WRITTEN,
	FATE_REPLAYED,	/* the reader is told where it ends */
	FATE_FORK,	/* a new timeline begins after it */
	FATE_ABANDONED, /* if it reaches the next page, the server crashed there, and overwrote the rest */
	FATE_TORN,	/* its checksum is wrong */
	FATE_RECYCLED,	/* it is left from an earlier use of the file */
	FATE_COUNT,
};

/* All numbers are LSNs. */
struct wal {
	uint64_t begin, checkpoint, end; /* end: of the last valid record */
	uint64_t replayed, fork;	 /* 0: no record has that fate */
	uint8_t bytes[WAL_SEGMENTS * WAL_SEGMENT];
};

/* The first record is the checkpoint, and is always valid.  offset: where it is in the segment. */
void wal_write(struct input *records, uint64_t segment, size_t offset, struct wal *ret);
