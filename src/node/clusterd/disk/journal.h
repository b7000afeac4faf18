/* The events of this node: one JSON object a line, in PATH_JOURNAL/journal and, when that is full, journal.1 ...
 * The last JOURNAL_MEMORY bytes are also in memory, so that reading needs no disk.  A worker thread writes the file without fsync: a power
 * cut loses the last second, but the other members have those events, too. */
#pragma once
#include <jansson.h>
#include <uv.h>

#include "base/buf.h"

#define JOURNAL_MEMORY    (4u << 20)    /* bytes in memory; older entries are dropped */
#define JOURNAL_FILE_MAX  (8u << 20)    /* bytes of one file */
#define JOURNAL_FILES     4             /* kept */

struct journal;
struct journal *journal_new(uv_loop_t *loop);           /* loads the tail of the file */
void journal_add(struct journal *journal, json_t *entry /* taken */);

/* Reads the entries since a point in time, oldest first.  Entries that are dropped meanwhile are left out. */
struct journal_reader;
struct journal_reader *journal_read(struct journal *journal, int64_t since_ms);
bool journal_next(struct journal_reader *reader, struct buf *out);      /* appends one entry, or none if it only skipped old ones; false: the end */
void journal_read_done(struct journal_reader *reader);
