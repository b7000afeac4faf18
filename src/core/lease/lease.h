/* The lease: may this node run services, and until when?  How long must other nodes not take over its services?
 *
 * Each node sends beats to the others.  A node that confirms a beat promises not to start the sender's services for some time.  A node
 * that is confirmed by a majority of votes may run services for a little less than that.  Pure: no socket, no clock, no allocation, no
 * log.  Protocol, rules and proof: README.md.
 *
 * Times are nanoseconds of CLOCK_MONOTONIC_RAW. */
#pragma once
#include <stddef.h>

#include "base/nodeset.h"

#define LEASE_PORT        5404u         /* UDP, on every link of the interconnect */
#define LEASE_BEATS_KEPT  256u          /* number of own beats that are remembered; confirming an older one does not renew the lease */
#define LEASE_DEVICES_MAX 32
#define LEASE_REASON_MAX  192
#define LEASE_SILENT_BEATS 5u           /* beats missed in a row: more than the usual packet loss */

/* One datagram, from one node to another. */
struct lease_beat {
	uint32_t from, to;
	uint64_t incarnation;           /* of the sender: changes with each start of its clusterd */
	uint64_t number;                /* 1 for the first beat of that incarnation */
	uint32_t lease_ms;              /* the lease that the sender asks for */
	uint32_t grace_ms;              /* how long after that lease the sender may still hold data */
	bool     urgent;                /* answer at once: the lease of the sender is over, and it waits for the answer */
	bool     rejoined;              /* the last incarnation of the sender has ended without a reboot; only for silence.h */
	uint64_t confirms_incarnation, confirms;        /* the newest beat of the receiver that the sender confirms; 0: none */
};

/* Set when clusterd joins, and whenever its table changes. */
struct lease_setting {
	uint64_t incarnation;           /* if it has changed, clusterd has restarted: no beat of it is confirmed yet */
	nodeset  nodes;                 /* nodes that get beats; without self */
	uint32_t self, beat_ms, lease_ms, margin_ms;
	uint32_t longest_ms;            /* the longest lease + margin that any node of this cluster may still use */
	uint32_t grace_ms;              /* from the end of the lease to the second deadline; 0: the node does not park */
	uint32_t longest_grace_ms;
	uint32_t zero;
};

/* What a node runs, and so what the end of its lease means. */
enum lease_load {
	LEASE_LOAD_UNPARKABLE,          /* something that can be neither frozen nor gated: the node panics */
	LEASE_LOAD_DATA,                /* the node parks, and panics at the second deadline */
	LEASE_LOAD_NONE,                /* only processes and addresses: the node parks */
};

/* The members of the epoch in force here: only their beats are confirmed. */
struct lease_members {
	uint64_t epoch;
	nodeset  members;
	uint64_t incarnation[NODE_ID_MAX + 1];
};

/* The answer to lease_members.  It is also sent when a new count is in use, when the node parks or goes on, and with each beat while
 * the lease is not renewed. */
struct lease_report {
	uint64_t epoch;                 /* of the last lease_members */
	uint64_t counted;               /* number of the count in use */
	nodeset  confirmers;            /* 0: the lease is renewed.  Else the nodes that have confirmed the last beats, this node included */
	uint32_t left_ms[NODE_ID_MAX + 1];      /* this node has promised not to start the services of that node for this time */
	uint32_t held_ms[NODE_ID_MAX + 1];      /* ... and not to use its data for this time; 0: no longer than left_ms */
	uint64_t resumes;               /* how often this node has gone on after it was parked */
};

/* Votes, to decide what is a majority.  The votes of a device count when all nodes whose keys may be on it have confirmed. */
struct lease_count {
	uint64_t number;                /* rises with each change */
	uint32_t needed;
	uint32_t node[NODE_ID_MAX + 1];
	struct { uint32_t votes; uint32_t zero; nodeset keyed; } device[LEASE_DEVICES_MAX + 1];         /* votes 0: not held */
};

struct lease_peer {
	uint64_t member;                /* the incarnation that is a member: its beats are confirmed; 0: none */
	uint64_t confirms;              /* the peer's newest beat that this node confirms; 0: none */
	uint64_t heard_ns;              /* when that beat came */
	uint32_t lease_ms;              /* that the peer asked for in that beat; 0: none */
	uint64_t promised_ns;           /* this node does not start the peer's services before that time */
	uint64_t held_ns;               /* ... and does not use its data before that time */
	uint64_t confirmed;             /* the newest beat of this node that the peer has confirmed */
};

/* The fields are private to lease.c.  The struct is public so that failfastd needs no allocation for it. */
struct lease {
	struct lease_setting setting;
	uint64_t start_ns;
	uint64_t slept_ns;              /* total time that the machine was suspended: counts for the lease, but not for promises */
	uint64_t beat;                  /* number of the last beat */
	uint64_t sent_ns, beat_due_ns;
	uint32_t asked_ms;                      /* the lease of the last beat; an answer repeats that beat, also after a new setting */
	uint64_t end_ns[LEASE_BEATS_KEPT];      /* end of the lease that each own beat gives, including slept_ns */
	uint64_t until_ns;              /* end of the lease of this node, including slept_ns; 0: none yet */
	struct lease_count count, next; /* if their numbers differ, `next` is used as soon as the lease is also valid by its votes */
	uint64_t epoch, told_epoch, told_count, told_beat;
	bool     acts;                  /* may run services, so the node parks or panics when its lease is over */
	enum lease_load load;
	uint32_t grace_ms;              /* the grace that a majority has promised with this lease */
	uint64_t grace_from;            /* the first beat that has asked for the grace of the setting */
	uint64_t undo_ns;               /* the second deadline of the last incarnation, including slept_ns; 0: it holds nothing */
	bool     rejoined;
	bool     parked, told_parked;
	uint64_t resumes, told_resumes;
	uint64_t urgent_from;           /* the first beat sent after the time at which the node has to panic; 0: that has not come */
	uint64_t give_up_ns;            /* when to stop waiting for an answer to that beat */
	struct lease_peer peer[NODE_ID_MAX + 1];
};

/* Call it at the start of the process.  An earlier process may have given promises until now, so the start counts as a promise to all nodes. */
void lease_init(struct lease *lease, uint64_t now_ns);
void lease_set(struct lease *lease, uint64_t now_ns, const struct lease_setting *setting);
/* Total time that the machine was suspended (CLOCK_BOOTTIME - CLOCK_MONOTONIC). */
void lease_slept(struct lease *lease, uint64_t slept_ns);
/* clusterd has left the cluster, or is dead: stop sending beats and confirming those of others. */
void lease_leave(struct lease *lease);
/* The same for a node that joins again without a reboot.  If it holds data, its second deadline stays until lease_undone(). */
void lease_begin_undo(struct lease *lease);
void lease_undone(struct lease *lease);

/* An epoch came into force: from here on only its members are confirmed. */
void lease_stop_others(struct lease *lease, const struct lease_members *members);
/* New votes.  They are used as soon as the lease is also valid by them. */
void lease_recount(struct lease *lease, uint64_t now_ns, const struct lease_count *count);
/* True: a new report is due.  The epoch or the count has changed since the last one, the node has parked or gone on, or the lease is not renewed. */
bool lease_has_news(const struct lease *lease);
struct lease_report lease_report(struct lease *lease, uint64_t now_ns);
/* Whether this node may run services. */
void lease_act(struct lease *lease, bool acts);
/* Call it before the node starts what makes the load heavier. */
void lease_set_load(struct lease *lease, enum lease_load load);

bool lease_beat_due(const struct lease *lease, uint64_t now_ns);
/* Begins the next beat and notes the time.  Then send lease_beat_to() to each node of the setting. */
void lease_begin_beat(struct lease *lease, uint64_t now_ns);
struct lease_beat lease_beat_to(const struct lease *lease, uint32_t to);
/* True: the sender waits for an answer; send it lease_beat_to() now. */
bool lease_receive(struct lease *lease, uint64_t now_ns, const struct lease_beat *beat);

/* Call it at lease_due_ns(), and after every change.  Results when the lease of a node that may run services is over: LEASE_PARKED: its
 * services must stand still, until the result is LEASE_FINE again; LEASE_ASK: send an urgent beat now, and see lease_is_parked(); LEASE_OVER:
 * the node must panic, with this reason. */
enum lease_verdict { LEASE_FINE, LEASE_PARKED, LEASE_ASK, LEASE_OVER };
enum lease_verdict lease_judge(struct lease *lease, uint64_t now_ns, char reason[LEASE_REASON_MAX]);
/* The next time at which a beat is due or the result of lease_judge() may change; 0: none. */
uint64_t lease_due_ns(const struct lease *lease);

void lease_check(const struct lease *lease);            /* asserts the invariants; for tests, because failfastd must not abort */

bool lease_parks(const struct lease *lease);            /* the end of the lease parks this node; else it panics */
bool lease_is_parked(const struct lease *lease);        /* as of the last lease_judge() */
uint64_t lease_deadline_ns(const struct lease *lease);  /* when this node must be dead unless the lease is renewed; 0: never */
uint64_t lease_until_ns(const struct lease *lease);     /* the end of the lease; 0: there is none */
uint64_t lease_sent_ns(const struct lease *lease);      /* the last beat of this node; 0: none */
uint64_t lease_heard_ns(const struct lease *lease, uint32_t id);        /* the last beat while that node was a member; 0: none */
