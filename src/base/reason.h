/* Why a group is where it is, or is not elsewhere: a code with fields (struct reason).  The core that decides
 * makes it, and the sentence comes from its row in reasons.inc.  Programs look at the code, never at the
 * sentence.  Pure.  docs/api/README.md lists the rows. */
#pragma once
#include "base/shapes/cluster.h"

enum reason_kind {
	REASON_NONE,
#define REASON(name, ...) REASON_##name,
#include "base/reasons.inc"
#undef REASON
	REASON_COUNT
};

extern const struct reason_row {
	const char *code;
	const char *sentence;	/* {node} is that field; {: detail} is nothing if the field is empty */
	const char *severity;	/* of the event that reports it; NULL: "info" */
	const char *fault;	/* the cause of the interruption that it begins; NULL: it is no fault */
	const char *cure;	/* whole sentences; NULL: there is none of its own */
	const char *subcommand; /* of clresourcegroup: the last step of the cure */
	const char *step;	/* of a wait: its cure in a few words, with fields */
} reason_rows[REASON_COUNT];

/* REASON_NONE: "" or a code of a later release. */
enum reason_kind reason_kind(const char *code);
static inline const struct reason_row *reason_row(const char *code)
{
	return &reason_rows[reason_kind(code)];
}

#define FIELDS(...) (&(struct reason){ __VA_ARGS__ })
char *reason_sentence(enum reason_kind kind, const struct reason *fields); /* caller frees */
json_t *reason_wait(enum reason_kind kind, const struct reason *fields);   /* a GroupWait; caller decrefs */
json_t *reason_new(enum reason_kind kind, const struct reason *fields);	   /* caller decrefs */

/* Between the cause and the hindrances in the "why" of a group that stays offline. */
#define STAYS_OFFLINE "; stays offline: "
