/* Cluster membership monitor: decides which nodes are the cluster, by the votes of nodes and quorum devices.  Pure: events carry
 * the time, updates say what to do.  Design and invariants: src/core/cmm/README.md. */
#pragma once
#include <jansson.h>

#include "base/core.h"
#include "base/err.h"
#include "base/infrastructure.h"
#include "base/nodeset.h"
#include "core/cmm/message.h"
#include "core/cmm/timers.h"
#include "core/lease/lease.h"

#define CMM_NODE_ID_MAX NODE_ID_MAX

#define CMM_DEVICE_ID_MAX DEVICE_ID_MAX
#define CMM_LEVEL_MIN 5                 /* the levels that this software can speak and write: docs/formats.md */
#define CMM_LEVEL     6

struct cmm_device_config {
	char     name[64];                              /* "": no device has this id */
	uint32_t votes;                                 /* as configured now: usually N-1 for N ports; 0 in maintenance */
	nodeset  ports;                                 /* nodes that are connected to it */
	bool     enabled;                               /* false: no node uses it */
};

/* What may change while a node runs: the infrastructure table in numbers (config.c reads it). */
struct cmm_votes {
	uint64_t generation;                            /* of the table; when a cluster forms, the newest table counts */
	nodeset  configured;
	uint32_t node[CMM_NODE_ID_MAX + 1];             /* votes; index 0 unused */
	struct cmm_device_config device[CMM_DEVICE_ID_MAX + 1];
	nodeset  fence;                                 /* nodes that can be fenced by an agent */
	uint32_t level;                                 /* committed by the administrator; 0 counts as 1 */
	uint32_t takeover_ms;
	uint32_t takeover_highest_ms;                   /* the longest takeover_time ever configured; 0: the current one */
	uint32_t heartbeat_ms, heartbeat_highest_ms;    /* the same for heartbeat_timeout; 0: none */
	bool     fence_required;                        /* a lost node is dead only when it has been fenced */
	uint32_t startup_delay_ms;                      /* before a node is fenced that was missing from the start */
};

struct cmm_config {
	uint32_t self;
	uint64_t incarnation;                           /* distinguishes boots of this node */
	/* The record on the disk. */
	uint64_t epoch;                                 /* the newest epoch; 0: none */
	uint64_t keys;                                  /* devices (bit id) where this node's key may be used */
	uint64_t seen, seen_stamp;                      /* the newest epoch that was in force here */
	uint64_t synced;                                /* the newest epoch whose configuration is on this disk; 0: none */
	nodeset  clean;                                 /* need no fencing, as of `epoch`; see clean.c */
	bool     amnesia;                               /* a part of the configuration was lost since then */
	uint32_t level_min, level_max;                  /* for tests; 0 stands for CMM_LEVEL_MIN and CMM_LEVEL */
	const char *commit;                             /* of the source of this software; must outlive the monitor.  NULL: unknown */
	struct cmm_votes votes;
	struct cmm_timers timers;                       /* derived from votes by cmm_new() */
};

/* The last pause of another node (src/core/lease/silence.h).  id: differs from pause to pause; 0: there was none. */
struct cmm_pause { uint64_t id, back_ms, ms; };

/* What failfastd shows of the lease of this node, on the clock of now_ms. */
struct cmm_lease {
	uint64_t until_ms;                              /* 0: there is none */
	bool     parks;                                 /* at that time the node parks, with the load that it has now; else it panics */
	uint32_t watchdog_lead_ms;                      /* with data, the watchdog ends the node so long before its second deadline */
	uint64_t sent_ms;                               /* the last beat of this node; 0: none */
	uint64_t heard_ms[CMM_NODE_ID_MAX + 1];         /* the last beat of each member of the last epoch; 0: none */
	nodeset  relayed;                               /* nodes whose beats arrive only at other nodes (src/core/mesh) */
	nodeset  outside;                               /* nodes that send beats, but stay out of the ring (src/core/mesh) */
	nodeset  ended;                                 /* members that have said farewell, or beat with a new incarnation */
	struct cmm_pause pause[CMM_NODE_ID_MAX + 1];
};

/* How many messages of the log this node has read in this epoch, with the hashes at the last places: hash[0] is the newest. */
struct cmm_place { uint64_t count, hash[CMM_PLACE_KEPT]; };

struct cmm_member { uint64_t incarnation, since; bool ready; };        /* since: epoch in which the node became a member */

/* The agreed membership.  ready: has the whole state, may run services, votes on commits. */
struct cmm_membership {
	uint64_t epoch;
	uint64_t stamp;                 /* unique.  When a ring breaks, two proposals may get the same epoch number */
	nodeset  members, ready, lost;  /* lost: was ready, is gone, and may still run services */
	nodeset  parked;                /* declared dead, but may be parked and hold data until their second deadline */
	nodeset  exposed;               /* those of them that could not be shut out of a fenced disk */
	nodeset  behind;                /* members whose disks nothing waits for; the other members are quorate */
	uint32_t sponsor;               /* proposed this epoch; sends the snapshot to the members that are not ready */
	uint32_t president;             /* ready member with the longest membership, lowest id breaks a tie; 0: none yet */
	bool     formed;                /* this epoch formed a new cluster: no node was ready before it */
	uint32_t level;                 /* the highest level that all members support */
	uint64_t held;                  /* quorum devices (bit id) that this membership held when it was agreed */
	struct cmm_member member[CMM_NODE_ID_MAX + 1];
};

enum cmm_event_type {
	CMM_EV_VIEW,            /* from the bus: from this position of the log on, these nodes hear each other */
	CMM_EV_MESSAGE,
	CMM_EV_STORED,          /* the record of update.store is durable, or could not be made so */
	CMM_EV_DEVICE,          /* an operation of update.device has ended: it has no further effect */
	CMM_EV_ISOLATED,        /* a node of cmm_expired() cannot write to shared disks any more */
	CMM_EV_FENCED,          /* an order of update.fence has ended */
	CMM_EV_UNFENCED,        /* update.unfence has ended */
	CMM_EV_CONFIRMED,       /* an administrator says that an absent node is off */
	CMM_EV_RESTORED,        /* the configuration of the epoch in force is being stored; later writes are newer */
	CMM_EV_SYNCED,          /* this node has applied and stored the snapshot */
	CMM_EV_LEAVE,           /* this node has to leave the cluster in order */
	CMM_EV_REPORT,          /* failfastd has answered cmm_update.tell_members, or uses the newest cmm_update.tell_count */
	CMM_EV_LEVEL,           /* at this position of the log all ready members of the view have read the same messages; see cmm_update.tail */
	CMM_EV_HURRY,           /* this node needs a decision; only if cmm_can_hurry() */
	CMM_EV_BEHIND,          /* the cluster is to go on without the disk of this node, or with it again */
	CMM_EV_TIMER,
	CMM_EV_COUNT
};

/* Operations on a quorum device; meaning and guarantees: src/core/cmm/README.md. */
enum cmm_device_op { DEVICE_NOTHING, DEVICE_REGISTER, DEVICE_TAKE, DEVICE_CHECK, DEVICE_OP_COUNT };
enum cmm_device_result { DEVICE_OK, DEVICE_PREEMPTED, DEVICE_ERROR };
extern const char *const cmm_device_op_names[DEVICE_OP_COUNT];

struct cmm_device_request { uint32_t device; enum cmm_device_op op; nodeset keep; };    /* keep: TAKE */

struct cmm_event {
	enum cmm_event_type type;
	uint64_t now_ms;                /* CLOCK_MONOTONIC */
	nodeset  view;                  /* VIEW.  LEAVE: the nodes that leave at this position of the log, too */
	uint64_t ring;                  /* VIEW: id of the ring; the next ring may have the same members */
	const struct message *message;  /* MESSAGE: of cmm_messages */
	bool     missed;                /* MESSAGE: comes late; other members read it while the epoch was in force */
	const struct lease_report *report;      /* REPORT */
	uint64_t epoch, keys, seen;     /* STORED: the values of update.store_... that are durable now.  UNFENCED: the epoch of the order */
	const char *error;              /* STORED, FENCED, UNFENCED, DEVICE: why it failed; NULL: success */
	uint32_t device;                /* DEVICE */
	enum cmm_device_op op;          /* DEVICE */
	enum cmm_device_result result;  /* DEVICE */
	nodeset  keys_seen;             /* DEVICE: nodes whose keys are on it */
	int64_t  wall_ms;               /* DEVICE: time of the operation, for people */
	uint32_t node;                  /* ISOLATED, FENCED, CONFIRMED */
	uint64_t incarnation;           /* FENCED */
	bool     behind;                /* BEHIND */
	bool     exposed;               /* ISOLATED: a fenced disk did not answer */
	const char *how;                /* for people.  FENCED: the agent, as "fence_ipmilan"; ISOLATED: the disks, "" when there are none */
};

/* What the caller has to do now, in this order: first panic, and store before send.  Release with cmm_update_done(). */
struct cmm_update {
	char     panic[256];            /* not empty: panic this node with this reason */
	char     expelled[CAUSE_SIZE];  /* not empty: why the others expelled this node; a rejoin may replace the panic */
	bool     store;                 /* make epoch and keys durable together, then CMM_EV_STORED */
	uint64_t store_epoch, store_keys, store_synced, store_seen, store_seen_stamp;
	nodeset  store_clean;
	bool     store_amnesia;
	json_t  *send;                  /* array of messages to multicast, in order; NULL: none */
	bool     tell_setting, tell_members, tell_count;        /* to failfastd, in this order: cmm_lease_setting() ... */
	bool     acts;                  /* this node may run services, so failfastd parks or panics it when its lease is over */
	bool     tail;                  /* multicast all messages read in this epoch after position tail_from; CMM_EV_LEVEL follows in the log */
	uint64_t tail_from;
	uint64_t timer_ms;              /* when CMM_EV_TIMER is due; 0: never */
	struct cmm_device_request device[CMM_DEVICE_ID_MAX];    /* device_count of them, one at a time for each device */
	size_t   device_count;
	nodeset  fence;                 /* power these nodes off or reset them, see cmm_lost_incarnation(); then CMM_EV_FENCED */
	bool     unfence;               /* undo what fence agents did to the storage of this node; then CMM_EV_UNFENCED */
	bool     withdraw;              /* leave the log: the others run software that does not fit.  The next view is a new try */
	bool     view_changed;          /* see cmm_view() */
	bool     activated;             /* a new epoch is in force, see cmm_membership() */
	uint32_t became_ready;          /* this node is ready from this position of the log on */
	json_t  *notes;                 /* array of sentences for the system log; NULL: none */
	json_t  *note_codes;            /* the code of each note for the timeline, or "" */
};

struct cmm;
struct cmm *cmm_new(const struct cmm_config *config);
struct cmm *cmm_free(struct cmm *cmm);

void cmm_step(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *ret_update);
void cmm_update_done(struct cmm_update *update);
/* Asserts the invariants that must be true between two events; check.c.  Call it after every event. */
void cmm_check(const struct cmm *cmm);

/* Call it when the infrastructure table has changed, in the order of the log, and cmm_step() after it.  For safety, successive
 * configurations may differ by one vote only, see cmm_votes_distance().  The next change of votes has to wait until the leases of all nodes are
 * counted by the current votes.  cmm_votes_settled_ms() returns that time; 0: not known yet. */
void cmm_configure(struct cmm *cmm, const struct cmm_votes *votes);
uint64_t cmm_votes_settled_ms(const struct cmm *cmm);
/* How many votes have to be added or removed to get from one configuration to the other. */
uint32_t cmm_votes_distance(const struct cmm_votes *from, const struct cmm_votes *to);
/* What decides the order in a race for a device (race.c), as far as this member knows.  Set it before each view and report. */
struct cmm_stakes {
	nodeset  unable;                /* nodes without a public network */
	nodeset  serving;               /* nodes that run services */
	uint64_t (*loss)(const void *ctx, nodeset side, nodeset others);        /* the cost if only `others` go on; may be NULL */
	const void *ctx;
};
void cmm_set_stakes(struct cmm *cmm, struct cmm_stakes stakes);
/* The part of the hello message about the tables of this node; it is copied. */
void cmm_set_hello_tables(struct cmm *cmm, const json_t *tables);
/* Nodes of the current view with the newest configuration, according to their hellos. */
nodeset cmm_newest(const struct cmm *cmm);
/* The part about tables in the hello of node id in the current view; NULL: the hello has not come yet. */
const json_t *cmm_hello_tables(const struct cmm *cmm, uint32_t id);

/* How far this node has read the log in the epoch in force.  A new epoch resets it. */
void cmm_set_place(struct cmm *cmm, const struct cmm_place *place);

/* Call it before an event, with the lease that failfastd shows now. */
void cmm_show_lease(struct cmm *cmm, const struct cmm_lease *lease);
const struct cmm_lease *cmm_shown_lease(const struct cmm *cmm);

/* Patience (waiting.c).  Set it before each view: how long after its last beat that member is waited for. */
#define CMM_HURRY_MS 250u               /* what remains of it beyond takeover_time, if a member needs a decision */
void     cmm_set_patience(struct cmm *cmm, uint32_t id, uint32_t ms);
uint64_t cmm_patient_until_ms(const struct cmm *cmm);   /* 0: the view waits for no silent member */
bool     cmm_can_hurry(const struct cmm *cmm);

/* Members that are behind (behind.c). */
bool     cmm_wishes_behind(const struct cmm *cmm);      /* the last CMM_EV_BEHIND */
nodeset  cmm_writers(const struct cmm *cmm);            /* the other members of the epoch that is proposed or in force; 0: there is none */
nodeset  cmm_awaited_disks(const struct cmm *cmm);      /* those of them that have not said `stored`, or `stopped` */

/* Settings for failfastd: src/core/lease/lease.h. */
struct lease_setting cmm_lease_setting(const struct cmm *cmm);
struct lease_members cmm_lease_members(const struct cmm *cmm);
const struct lease_count *cmm_lease_count(const struct cmm *cmm);

const struct cmm_membership *cmm_membership(const struct cmm *cmm);
/* The current view has an epoch.  Without one no request changes the state of the cluster. */
bool     cmm_in_force(const struct cmm *cmm);
/* ... and all members have said that it is on their disks as the one in force.  So no node that it leaves out can come back with its state. */
bool     cmm_is_settled(const struct cmm *cmm);
bool     cmm_is_ready(const struct cmm *cmm);
bool     cmm_is_president(const struct cmm *cmm);
nodeset  cmm_view(const struct cmm *cmm);
uint32_t cmm_votes_possible(const struct cmm *cmm);
uint32_t cmm_votes_needed(const struct cmm *cmm);
uint32_t cmm_votes_present(const struct cmm *cmm);       /* of the current view */
uint32_t cmm_votes(const struct cmm *cmm, uint32_t id);  /* of one node; 0 when it is not configured */
const struct cmm_votes *cmm_config_votes(const struct cmm *cmm);
const struct cmm_timers *cmm_timers(const struct cmm *cmm);
/* Would members be left without a majority if these nodes left? */
bool cmm_leaving_ends_quorum(const struct cmm *cmm, nodeset leaving);
/* Would the other nodes of this view still have a majority without node id, with the devices that they can reach? */
bool cmm_can_spare(const struct cmm *cmm, uint32_t id);
bool cmm_has_race(const struct cmm_votes *votes);       /* a quorum device has votes, so partitions may have to race for it */

/* Releases and levels (greeting.c).  The level in force is the committed one, unless a member supports less. */
uint32_t cmm_level(const struct cmm *cmm);
bool     cmm_greeting(const struct cmm *cmm, uint32_t id, struct cmm_greeting *ret);   /* the last one of that node; false: none yet */
nodeset  cmm_excluded(const struct cmm *cmm);           /* nodes whose software did not fit when they were last heard; may be this one */
char    *cmm_why_excluded(const struct cmm *cmm, uint32_t id);  /* cause and cure for a node of cmm_excluded(); caller frees */
bool     cmm_ignores(const struct cmm *cmm, uint32_t id);       /* the log still has messages of this node, but they do not count */
/* The nodes that go on together.  greetings: by node id. */
nodeset  cmm_compatible(const struct cmm_greeting *greetings, nodeset nodes);

/* Forecasts a split, by the rules that members follow (split.c): what happens to `side` if its nodes get messages only from each other?
 * `others` are the nodes outside it that still run; all remaining nodes count as dead. */
enum cmm_fate { FATE_GOES_ON, FATE_TAKES_DEVICE, FATE_RACES, FATE_ENDS, FATE_COUNT };
extern const char *const cmm_fate_names[FATE_COUNT];
struct cmm_side {
	enum cmm_fate fate;
	bool     favoured;              /* RACES: may take the device first */
	/* Votes of its nodes, of the devices that no other node can take, of other devices that it could win; needed for a majority. */
	uint32_t node_votes, device_votes, reachable_votes, needed;
	uint64_t decided_by;            /* TAKES_DEVICE, RACES: devices (bit id) that it has to win */
};
struct cmm_side cmm_side(const struct cmm *cmm, nodeset side, nodeset others);
/* The same with these stakes, and if nobody can take the `lost` devices: bit 1 << id. */
struct cmm_side cmm_side_without(const struct cmm *cmm, const struct cmm_stakes *stakes, nodeset side, nodeset others, uint64_t lost);

struct cmm_device_view {
	bool     held;                  /* its votes count for this view */
	nodeset  keyed;                 /* nodes that could take it, as agreed by all members */
	nodeset  good;                  /* nodes that have said that their keys are on it and may be used */
	nodeset  seen;                  /* nodes whose keys this node found on it at its last check */
	int64_t  proved_ms;             /* wall clock of the last operation that worked here; 0: none since this node booted */
	nodeset  failing;               /* nodes of the view whose last operation on it has failed */
	const char *why;                /* the error that this node has with it; "": none */
};
struct cmm_device_view cmm_device(const struct cmm *cmm, uint32_t id);
/* The devices (bit id) with which this node has an error; and the same as another node reports it.  Only forecasts use the reports. */
uint64_t cmm_failing_devices(const struct cmm *cmm);
void     cmm_set_failing_devices(struct cmm *cmm, uint32_t node, uint64_t devices);
/* On the president: lost nodes whose leases are over.  CMM_EV_ISOLATED then declares each of them dead. */
nodeset cmm_expired(const struct cmm *cmm);
uint64_t cmm_lost_incarnation(const struct cmm *cmm, uint32_t id);      /* 0: any */
/* Must such a node be shut out of its shared disks first, however long that takes?  That is its only fencing. */
bool cmm_needs_disk_fencing(const struct cmm *cmm, uint32_t id);
nodeset cmm_clean(const struct cmm *cmm);               /* absent nodes that need no fencing (clean.c) */
nodeset cmm_unfenced(const struct cmm *cmm);            /* absent nodes that their agents still have to fence */
bool cmm_fencing_is_delayed(const struct cmm *cmm, uint32_t id);        /* one of these, that may still be booting */
/* False: the fence agent can be stopped, because the node is back or fenced, or this node is not the president any more. */
bool cmm_fence_wanted(const struct cmm *cmm, uint32_t id, uint64_t incarnation);
/* Nodes whose data a group waits for.  They are fenced at once, others only at their second deadline.  Call cmm_step() after it. */
void cmm_set_awaited(struct cmm *cmm, nodeset awaited);
nodeset cmm_awaited(const struct cmm *cmm);
/* Nodes that may write beyond their second deadline.  Like those with fence agents, they do not become clean by the time alone. */
void cmm_set_unguarded(struct cmm *cmm, nodeset unguarded);
nodeset cmm_unconfirmed(const struct cmm *cmm, nodeset unguarded);      /* the unguarded nodes that are declared dead, and not clean */
uint32_t cmm_heartbeat_ms(const struct cmm *cmm);       /* the second deadline; takeover_time if nodes do not park */
/* failfastd parks or panics this node when its lease is over.  After a pause of the machine clusterd may run before failfastd does; it must
 * not act on anything then. */
#define CMM_LEASE_OVER "CMM: The lease of this node ran out; aborting."
bool cmm_lease_is_over(const struct cmm *cmm, uint64_t now_ms);
bool cmm_is_parked(const struct cmm *cmm, uint64_t now_ms);     /* the lease is over, and the node stays a member */
bool cmm_is_deaf(const struct cmm *cmm, uint32_t id);           /* that node is in the ring, but says that it gets no lease */
/* undoes: this node can give up its data without a reboot.  While parked, it then begins the rejoin in time for the second deadline. */
void cmm_set_undoes(struct cmm *cmm, bool undoes);
bool cmm_parks(const struct cmm *cmm);                  /* it would, at the end of its lease */
/* Snapshot for joiners: lost nodes and quorum devices. */
json_t  *cmm_snapshot(const struct cmm *cmm);
int      cmm_restore(struct cmm *cmm, const json_t *snapshot, struct err *err);        /* -EBADMSG: not a snapshot; nothing has changed */
/* What this node is waiting for, one sentence for the operator; caller frees; NULL: nothing. */
char    *cmm_waiting_for(const struct cmm *cmm);
