/* Reads the control file and the write-ahead log of PostgreSQL.  The server cannot say where its log ends
 * while it is down or replays it, and an election must not wait for that.  The caller has the rights of its
 * user. */
#pragma once
#include "base/err.h"

#define LSN_FORMAT  "%X/%X"
#define LSN(lsn)    (unsigned)((lsn) >> 32), (unsigned)(lsn)
#define HISTORY_MAX (1 << 20) /* bytes of a history file */

enum { OLDEST_VERSION = 13, NEWEST_VERSION = 18 };
long data_version(const char *data_dir); /* by PG_VERSION; 0: unknown */

/* The beginning of global/pg_control, which is the same in PostgreSQL 11 to 18. */
struct control {
	uint64_t system_id;
	uint32_t version, catalog_version, state;
	int64_t time;
	uint64_t checkpoint, redo;
	uint32_t timeline;
};
enum { CONTROL_SHUT_DOWN = 1, CONTROL_SHUTTING_DOWN = 3, CONTROL_IN_ARCHIVE_RECOVERY = 5 };

/* -ENOENT: there is none, or it is damaged.  -ENOTSUP: the data are of another version.
 * synced: it is on the disk afterwards. */
int control_read(const char *data_dir, bool synced, struct control *ret, struct err *err);

uint64_t lsn_parse(const char *text); /* 0: it is none */
/* Where a timeline was left, by the text of a history file; 0: it is no ancestor. */
uint64_t history_end_of(const char *history, uint32_t timeline);
char *history_read(const char *data_dir, uint32_t timeline); /* NULL: there is none; caller frees */
uint32_t wal_newest_timeline(const char *data_dir);
uint64_t wal_segment_size(const char *data_dir); /* 0: there is no segment */

struct wal_end {
	uint32_t timeline; /* of the last record */
	uint64_t lsn;
};
/* The end of the last whole record, which is on the disk afterwards.  from: the end of some record; 0:
 * unknown. */
int wal_find_end(const char *data_dir, uint64_t from, struct wal_end *ret, struct err *err);
/* Where the last commit begins, of those that begin in this segment and before `limit`; 0: there is none. */
int wal_find_last_commit(const char *data_dir, uint32_t timeline, uint64_t segment, uint64_t limit,
			 uint64_t *ret, struct err *err);
struct wal_tail {
	uint64_t from;
	size_t len;
	char bytes[2 * 8192];
};
/* The last pages before `limit` of the log that ends at `end`, without the padding of a switched segment. */
int wal_read_tail(const char *data_dir, struct wal_end end, uint64_t limit, struct wal_tail *ret,
		  struct err *err);
/* Removes the timelines of which this node has no record.  No server may run. */
void wal_drop_empty_timelines(const char *data_dir);
