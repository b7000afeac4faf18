/* The record of availability: for each service, the times at which its state has changed.  Pure.
 *
 * It is a set, and a transition never changes.  So two copies are merged by adding one to the other, in any
 * order and as often as needed.  On the disk and on the wire a transition is a line with tabs:
 *
 *   AT  STATE  SERVICE  GROUP  DETAIL */
#pragma once
#include "base/buf.h"
#include "base/json.h"
#include "observe/availability/states.h"

#define AVAILABILITY_DAYS	400
#define TRANSITIONS_OF_ONE_MAX	4000   /* of a service; then its oldest one goes */
#define TRANSITIONS_MAX		100000 /* then the services with the most lose their oldest ones */
#define TRANSITION_DETAIL_BYTES 160    /* a longer text is cut */
#define TRANSITION_LINE_BYTES	768
#define TRANSITIONS_PERIOD_MS	(16 * INT64_C(86400000)) /* copies are compared period by period */

struct transition {
	int64_t at; /* ms since 1970 */
	enum availability_state state;
	char *detail;
	uint32_t hash;
};

struct service_record {
	char *name;
	char *group;	      /* at its last transition */
	struct transition *v; /* oldest first */
	size_t n;	      /* at least 1 */
};

/* Begins as { 0 }. */
struct transitions {
	struct service_record *services; /* by name */
	size_t service_count, count;
	struct buf added; /* the lines that were new; the caller takes them */
};
void transitions_done(struct transitions *all);

/* Appends its line to `line`, which may be NULL. */
void transitions_add(struct transitions *all, const char *service, const char *group, int64_t at,
		     enum availability_state state, const char *detail, struct buf *line);
/* Returns the number of lines that are damaged, and left out. */
size_t transitions_add_lines(struct transitions *all, const char *text, size_t len);
/* Drops what is too old or too much. */
void transitions_prune(struct transitions *all, int64_t now_ms);

/* These are borrowed until the next change; NULL: there is none.  The second skips STATE_PARKED. */
const struct service_record *transitions_find(const struct transitions *all, const char *service);
const struct transition *transitions_last(const struct service_record *record, int64_t until_ms);

/* {period: hash}; caller decrefs. */
json_t *transitions_hashes(const struct transitions *all);
/* Appends the lines of the periods for which `hashes` has another value; NULL: all lines. */
void transitions_write(const struct transitions *all, const json_t *hashes, struct buf *out);
