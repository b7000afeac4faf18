/* Why a group is where it is, or is not elsewhere: a code with fields (struct reason).  The core that decides
 * makes it, and the sentence comes from the table here.  Programs look at the code, never at the sentence.
 * Pure.  A new reason is a name below and its row in reason.c; docs/events.md lists the rows. */
#pragma once
#include "base/shapes/cluster.h"

enum reason_kind {
	REASON_NONE,

	/* A group moves, starts or stops. */
	REASON_STARTED,
	REASON_NODE_DIED,
	REASON_NODE_ENDED,
	REASON_NODE_LEAVES,
	REASON_CONTAINER_ENDED,
	REASON_CONTAINER_STOPPED,
	REASON_START_FAILED,
	REASON_GAVE_OVER,
	REASON_ASKED_RESTART,
	REASON_FOLLOWER_FAILED,
	REASON_FOLLOWER_NO_CONTAINER,
	REASON_FOLLOWER_UNABLE,
	REASON_FAILBACK,
	REASON_DISPLACED,
	REASON_EVACUATED,
	REASON_BY_HAND,

	/* It stays offline. */
	REASON_NO_NODE,
	REASON_GIVEN_UP,
	REASON_QUIESCED,
	REASON_SUSPENDED,
	REASON_NOT_DESIRED,

	/* A node cannot run it. */
	REASON_NODE_NOT_UP,
	REASON_NO_CONTAINER,
	REASON_LEAVING,
	REASON_STOP_FAILED,
	REASON_DISKS_DISABLED,
	REASON_TYPE_MISSING,
	REASON_STANDBY,
	REASON_HELD,
	REASON_MUST_SHARE,
	REASON_MUST_NOT_SHARE,
	REASON_RIVAL_RUNS,
	REASON_RIVAL_STUCK,
	REASON_TARGET_UNABLE,
	REASON_NO_ROOM,
	REASON_UNPREPARED,
	REASON_FAILED_STARTS,
	REASON_NO_NETWORK,
	REASON_CHECK_REFUSED,
	REASON_GAVE_OVER_LATELY,

	REASON_COUNT
};

extern const struct reason_row {
	const char *code;
	const char *sentence;	/* {node} is that field; {: detail} is nothing if the field is empty */
	const char *severity;	/* of the event that reports it; NULL: "info" */
	const char *fault;	/* the cause of the interruption that it begins; NULL: it is no fault */
	const char *cure;	/* whole sentences; NULL: there is none of its own */
	const char *subcommand; /* of clresourcegroup: the last step of the cure */
} reason_rows[REASON_COUNT];

/* REASON_NONE: "" or a code of a later release. */
enum reason_kind reason_kind(const char *code);
static inline const struct reason_row *reason_row(const char *code)
{
	return &reason_rows[reason_kind(code)];
}

#define FIELDS(...) (&(struct reason){ __VA_ARGS__ })
char *reason_sentence(enum reason_kind kind, const struct reason *fields); /* caller frees */
json_t *reason_new(enum reason_kind kind, const struct reason *fields);	   /* caller decrefs */

/* Between the cause and the hindrances in the "why" of a group that stays offline. */
#define STAYS_OFFLINE "; stays offline: "
