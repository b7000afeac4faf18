/* Reads where the transactions of a binary log begin, and their GTIDs.  The caller has the rights to read it.
 */
#pragma once
#include <stdio.h>

#include "databases/engines/mariadb/gtid.h"

#define BINLOG_MAGIC	"\376bin"
#define DOMAINS_MAX	256
#define STATEMENT_BYTES 16384

/* The last GTID of each domain. */
struct gtid_state {
	struct gtid v[DOMAINS_MAX];
	size_t n;
};
bool gtid_state_add(struct gtid_state *state, struct gtid gtid);	 /* false: it has too many domains */
struct log_position gtid_state_position(const struct gtid_state *state); /* without a text */

struct binlog {
	FILE *file;
	uint64_t offset;     /* of the next event */
	uint64_t format_end; /* of the first event, which says how to read the others */
	bool has_checksums;
	struct gtid_state state; /* after the last transaction that was read; at first: before the file */
};

struct transaction {
	uint64_t offset;
	int64_t time; /* seconds since 1970, rounded down */
	struct gtid gtid;
};

struct statement {
	char database[256], text[STATEMENT_BYTES]; /* a longer one is cut */
};

int binlog_open(const char *path, struct binlog *ret, struct err *err);
/* 1: there is one more; 0: the file ends. */
int binlog_next(struct binlog *log, struct transaction *ret, struct err *err);
int binlog_next_statement(struct binlog *log, struct statement *ret, struct err *err); /* likewise */
void binlog_done(struct binlog *log);
