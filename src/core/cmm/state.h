/* The state of the membership monitor, shared by cmm.c (views, epochs), lease.c, dead_nodes.c and quorum.c (quorum devices).
 * Private to src/core/cmm. */
#pragma once
#include "base/json.h"
#include "core/cmm/cmm.h"

#define FOR_EACH_DEVICE(cmm, id) \
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++) \
		if ((cmm)->config.votes.device[id].name[0])

/* Why this node takes a device: for the view, in a race while the ring is whole, or for its own lease (race.c). */
struct take {
	nodeset  keep;                  /* nodes whose keys stay on the device */
	uint64_t race;                  /* number of the race; 0: none */
	bool     alone;                 /* only for the lease of this node */
};

/* This node's own key on a device.  Diagram: README.md. */
enum key_state {
	KEY_UNKNOWN,            /* may be used according to the local disk; not checked on the device yet */
	KEY_BAD,                /* may not be used */
	KEY_CLEARING,           /* the local disk is recording that the key may not be used */
	KEY_CLEARED,            /* recorded: the key may be put on the device again */
	KEY_REGISTERING,
	KEY_SAID,               /* on the device; device.key is sent to the members */
	KEY_TOLD,               /* device.key was delivered; waiting until all leases are counted with the key */
	KEY_SAVING,             /* the local disk is recording that the key may be used */
	KEY_GOOD,
};

struct device {
	/* The same on all nodes that have read the same log. */
	bool     held;          /* no key outside keyed is on it, and keyed is within the membership */
	nodeset  keyed;         /* all nodes whose key may be on it and be used; may contain more */
	nodeset  good;          /* nodes that have said that their key is on it and may be used; for people and forecasts */
	uint64_t race;          /* the last race in this view; 0: none */
	nodeset  keyed_since;   /* nodes that have put their keys on since device.race of that race was read */
	/* Only of this node. */
	enum key_state key;
	uint64_t said_good_view;        /* the view in which this node announced that its key may be used */
	nodeset  failing;       /* other nodes that have reported an error with it; for people and forecasts */
	nodeset  counted;       /* members whose lease is counted with this node's key */
	enum cmm_device_op busy;/* the operation in progress; a device does one at a time */
	uint64_t busy_view;     /* the view for which it began */
	nodeset  want_take;     /* the nodes for which this node is to take it; 0: no take waits */
	struct take in_race;    /* the next take in a race; keep 0: none */
	nodeset  own;           /* nodes whose keys may be on it since this node took it, independent of the log; 0: not taken */
	nodeset  own_since;     /* nodes that have put their keys on since the last take began */
	struct take taking;     /* the take in progress */
	uint64_t retry_ms;      /* after an error: do not retry before this time */
	uint64_t check_due_ms;
	int64_t  proved_ms;
	nodeset  seen;          /* nodes whose keys were on it at proved_ms */
	char     why[200];
};

/* The ready members of a view, compared by their hellos. */
struct cmm_meeting {
	nodeset  ready;
	nodeset  ending;                /* ready members that have to panic */
	uint32_t other;                 /* the node that went on without them, or has read other messages than they have */
	uint64_t went_on;               /* the epoch in which that node went on; 0: they have read different messages */
	uint64_t epoch, stamp;          /* the newest epoch of a ready member */
	nodeset  take_over;             /* ready members that take this epoch over */
	bool     level;                 /* all ready members have read the same messages */
	uint32_t leader;                /* if not: the member that sends the missing messages to the others */
	uint64_t from;                  /* it sends all messages after this place in the log */
};

/* An epoch that was proposed. */
struct cmm_proposal {
	struct cmm_epoch epoch;
	uint32_t from;
	uint64_t place;                 /* position in the log at which the ring broke, if the epoch was not in force then */
};

enum unfence_state { UNFENCE_DUE, UNFENCE_RUNS, UNFENCE_DONE };

struct cmm {
	struct cmm_config config;
	struct cmm_membership membership;
	json_t  *tables;                /* the part of the hello about the tables */
	uint64_t now_ms;                /* of the last event */

	nodeset  heard;                 /* the nodes of the log */
	nodeset  greeted, known;        /* nodes whose greeting has come: in this view; ever */
	struct cmm_greeting greeting[CMM_NODE_ID_MAX + 1];
	nodeset  excluded;              /* see cmm_excluded() */
	uint32_t kept;                  /* a node that went on when they were excluded */

	nodeset  view;                  /* `heard` without excluded nodes */
	uint64_t ring;                  /* of this view; the same on all its members */
	uint64_t views;                 /* number of views so far */
	uint64_t view_ms;               /* when this view came */
	uint64_t apart_ms;              /* when the last epoch in force ended, or a view with all members */
	uint64_t lacked_ms;             /* when the last view without one of them ended */
	bool     favoured;              /* in a race for a device this view starts at once */
	bool     undoes;                /* this node has data, and can give them up without a reboot */
	struct cmm_stakes stakes;
	uint64_t possible_since_ms;     /* time since which every view could get a majority; 0: this view cannot */
	struct cmm_hello *hello[CMM_NODE_ID_MAX + 1];   /* of this view */
	bool     asked;                 /* this node has sent device.take in this view */
	uint64_t ask_again_ms;
	struct {                        /* waiting.c */
		uint32_t patience_ms[CMM_NODE_ID_MAX + 1];
		uint64_t missed_ms[CMM_NODE_ID_MAX + 1];        /* when the node left the view */
		uint64_t patient_ms;    /* the last event at which a view waited for a silent member */
		bool     hurries, has_urged;    /* a node has sent `hurry` in this view; this one has */
	} wait;
	struct {                        /* behind.c */
		bool     wish;          /* this node wants to be behind */
		bool     asked;         /* it has sent `again` in this view */
		uint32_t round;         /* how often the view of this ring has begun again */
		uint64_t taken_by_ms;   /* until then the proposer waits for a take without such nodes */
	} behind;

	struct cmm_proposal *proposal;  /* the proposal that the nodes are storing; NULL: none */
	nodeset  stored;                /* nodes that have stored it */
	bool     proposed;              /* this node has proposed in this view */
	bool     in_force;              /* the epoch in force was agreed in this view */
	struct cmm_proposal *offered[CMM_OFFERS_MAX];   /* proposals of earlier views that are newer than the epoch */
	size_t   offered_count;
	struct cmm_meeting meeting;     /* of this view, when all hellos are in */
	bool     restored;              /* this node has the state of the epoch: from now on a new device in its table is new for all members */
	bool     synced;                /* this node has the state of the epoch, but has not sent ready yet */

	struct device device[CMM_DEVICE_ID_MAX + 1];
	uint64_t keys, storing_epoch, synced_epoch, seen_epoch; /* on the disk, or being written */
	uint64_t seen_stamp;            /* of seen_epoch */
	uint64_t proposals;             /* number of proposals that this node has made since it started */
	uint64_t seen_stored;           /* the value of seen_epoch that is on the disk */
	bool     amnesia;

	struct lease_report report;     /* the last report of failfastd */
	bool     report_waits;          /* the report is passed on when seen_epoch is on the disk */
	struct cmm_lease lease;         /* as failfastd showed it at the last event */
	uint32_t longest_ms;            /* the longest lease + margin that any node may still use */
	uint32_t longest_grace_ms;
	uint64_t parked_ms;             /* when this node noticed that it is parked; 0: it is not */
	uint64_t resumed_ms;            /* when it went on after that, the last time; 0: never */
	struct {                        /* deaf.c */
		uint64_t due_ms;        /* when this node sends `deaf`; 0: it has a lease, or no epoch */
		nodeset  leased;        /* members that have answered the last one */
		bool     has_asked;
		nodeset  nodes;         /* have sent `deaf` in this epoch, and no `leased` since */
	} deaf;
	struct lease_setting setting;   /* the last one sent to failfastd */
	struct lease_count count;
	nodeset  stopped;               /* members that do not confirm nodes outside the epoch in force any more */
	uint64_t promised_ms[CMM_NODE_ID_MAX + 1];      /* until then, a member of `stopped` has promised not to start the services of the node */
	uint64_t held_ms[CMM_NODE_ID_MAX + 1];          /* ... and not to use its data; 0: no longer than that */
	nodeset  counted;               /* members whose lease is counted by the newest votes */
	uint64_t votes_since;           /* generation of the last table that changed a vote */
	bool     recount;               /* the table has changed, and failfastd has not got the new count yet */

	struct cmm_place place;         /* in the log */
	bool     level;                 /* all ready members of this view have read the same messages by now */
	bool     tail_asked;

	uint64_t lost_incarnation[CMM_NODE_ID_MAX + 1];
	uint64_t fence_due_ms[CMM_NODE_ID_MAX + 1];     /* the next try; 0: at once */
	nodeset  fencing;               /* nodes that are being fenced, by order of this president */
	nodeset  fence_said;            /* nodes that this president has reported as fenced in this epoch */
	nodeset  clean;                 /* of the record of storing_epoch */
	uint64_t joined_ms;             /* when the first epoch came into force here */
	enum unfence_state unfence;     /* of this node, in this epoch */
	uint64_t unfence_due_ms;
	char     unfence_error[200];
	nodeset  declared;              /* nodes declared dead in the log since the epoch came into force */
	nodeset  ended, ended_sent;     /* the same for the second deadline; said by this president, but not delivered yet */
	nodeset  awaited;               /* see cmm_set_awaited() */
	nodeset  unguarded;             /* see cmm_set_unguarded() */
	nodeset  left;                  /* nodes that have sent leave: dead without a wait */
	bool     stale;                 /* less than half of the lease is left: this node must not declare nodes dead or order fencing */
	nodeset  dead_sent;             /* nodes that this president has declared dead; the message is not delivered yet */
	bool     quorate;               /* as logged last */
	bool     leaving, panicked;
};

/* cmm.c */
void cmm_note_as(struct cmm_update *u, const char *code, const char *fmt, ...) _printf_(3, 4);
#define cmm_note(u, ...) cmm_note_as(u, "", __VA_ARGS__)
void cmm_send(struct cmm_update *u, enum cmm_message_type type, const void *body);
void cmm_store(struct cmm *cmm, uint64_t epoch, struct cmm_update *u);
void cmm_begin_view(struct cmm *cmm, nodeset view, struct cmm_update *u);        /* 0: this node hears no log */
uint32_t cmm_node_votes(const struct cmm *cmm, nodeset set);
bool cmm_is_quorate(const struct cmm *cmm, nodeset set);        /* with the devices that this view holds */
bool cmm_may_be_quorate(const struct cmm *cmm, nodeset set);    /* with every device that can be reached */
static inline void sooner(uint64_t *due, uint64_t other)        /* 0: never */
{
	if (other && (!*due || other < *due))
		*due = other;
}
static inline uint64_t device_bit(uint32_t id) { return (uint64_t)1 << id; }
/* The configured devices of a set (bit id). */
#define FOR_EACH_DEVICE_IN(cmm, id, set) FOR_EACH_DEVICE(cmm, id) if ((set) & device_bit(id))

/* greeting.c */
struct cmm_greeting greeting_of_self(const struct cmm *cmm);
/* A greeting for this view.  False: it was the last one, and not all nodes fit together, so the view is over. */
bool greeting_take(struct cmm *cmm, uint32_t from, const struct cmm_greeting *greeting, struct cmm_update *u);
void greeting_on_stranger(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);

/* lease.c */
bool lease_is_fresh(const struct cmm *cmm, uint64_t now_ms);      /* at least half of it is left */
void lease_tell(struct cmm *cmm, struct cmm_update *u);         /* sends changed settings to failfastd */
void lease_on_report(struct cmm *cmm, const struct lease_report *report, struct cmm_update *u);
void lease_say_stopped(struct cmm *cmm, struct cmm_update *u);  /* sends `stopped` when the report and the disk allow it */
void lease_on_stopped(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
bool lease_all_stopped(const struct cmm *cmm);                  /* all members of the epoch in force have sent `stopped` */
uint64_t lease_promised_ms(const struct cmm *cmm);              /* when all promises to nodes outside the epoch are over; 0: not known yet */

/* waiting.c */
uint64_t waiting_due_ms(const struct cmm *cmm);                 /* when to look again for the missing members; 0: do not wait */
uint64_t waiting_for_living_ms(const struct cmm *cmm);          /* the same, but only for members that still send beats */
void waiting_view(struct cmm *cmm, nodeset old);
void waiting_work(struct cmm *cmm, struct cmm_update *u);
void waiting_urge(struct cmm *cmm, struct cmm_update *u);
void waiting_on_hurry(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);

/* behind.c */
void behind_wish(struct cmm *cmm, bool behind, struct cmm_update *u);
void behind_on_again(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
void behind_note(const struct cmm *cmm, nodeset before, struct cmm_update *u);
nodeset behind_proposed(const struct cmm *cmm);                 /* for the next epoch */
nodeset behind_takers(const struct cmm *cmm);                   /* the writers of that epoch, if they need a device first; else 0 */
void behind_ask(struct cmm *cmm, struct cmm_update *u);         /* quorum_ask(), for them or for the view */
uint64_t behind_due_ms(const struct cmm *cmm);                  /* the proposal waits for their take until then; 0: it does not */

/* dead_nodes.c */
void lost_add(struct cmm *cmm, uint32_t id, uint64_t incarnation);
void lost_announce(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u);     /* on the president: declares nodes dead that have left */
bool cmm_speaks_for_cluster(const struct cmm *cmm);             /* is president of an epoch in force */
void lost_say_dead(struct cmm *cmm, uint32_t id, enum cmm_death how, const char *by, struct cmm_update *u);
void lost_on_dead(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
void lost_on_isolated(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
uint64_t lost_due_ms(const struct cmm *cmm);                    /* when to call lost_announce() again; 0: never */

/* parking.c */
uint32_t parking_grace_ms(const struct cmm *cmm);
uint64_t parking_held_ms(const struct cmm *cmm, uint32_t id);   /* until when an absent node may hold data; 0: it holds none */
bool parking_is_over(struct cmm *cmm, char *reason, size_t size);       /* this node has been parked until its second deadline */
void parking_release(struct cmm *cmm, uint32_t id);             /* that node holds no data any more */
void parking_announce(struct cmm *cmm, struct cmm_update *u);   /* on the president: says which second deadlines have passed */
void parking_on_ended(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
uint64_t parking_due_ms(const struct cmm *cmm);                 /* 0: never */

/* deaf.c */
void deaf_ask(struct cmm *cmm, struct cmm_update *u);
void deaf_on_deaf(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
void deaf_on_leased(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
bool deaf_gives_up(const struct cmm *cmm);                      /* members with leases can go on without this parked node */

/* clean.c */
nodeset clean_agreed(const struct cmm *cmm);                    /* for the next proposal; call it when all hellos are in */
void clean_add(struct cmm *cmm, nodeset nodes, struct cmm_update *u);

/* fence_orders.c */
void fence_orders_give(struct cmm *cmm, struct cmm_update *u);
uint64_t fence_orders_due_ms(const struct cmm *cmm);            /* when to call that again; 0: never */
void fence_orders_ended(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
void fence_orders_confirmed(struct cmm *cmm, uint32_t id, struct cmm_update *u);
void fence_orders_on_fenced(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
bool unfence_is_done(struct cmm *cmm, struct cmm_update *u);    /* if not, orders it */
void unfence_ended(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
char *unfence_waiting_for(const struct cmm *cmm);               /* as cmm_waiting_for() */

/* meet.c */
struct cmm_meeting meet(const struct cmm *cmm);                 /* call it when all hellos are in; all nodes get the same result */

/* race.c */
bool cmm_favours(const struct cmm *cmm, const struct cmm_stakes *stakes, nodeset here, nodeset there);
uint64_t race_last_turn_ms(const struct cmm *cmm, nodeset side, bool favoured);        /* when it may begin; 0: the side can serve */
void race_begin(struct cmm *cmm, nodeset near, struct cmm_update *u);   /* near: nodes that confirm this node, itself included; no majority */
bool race_is_needed(const struct cmm *cmm);                     /* no majority has confirmed the last beats */
void race_on_race(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
void race_on_won(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
void race_ended(struct cmm *cmm, uint32_t id, struct take take, struct cmm_update *u);  /* this node has taken the device */

/* quorum.c */
bool quorum_has(const struct cmm *cmm, uint32_t id);            /* a device with this id is configured */
bool quorum_key_usable(const struct device *d);
uint32_t quorum_votes(const struct cmm *cmm);                   /* of the devices that this view holds */
uint32_t quorum_votes_within(const struct cmm *cmm, nodeset set);       /* of the devices that no node outside set can take */
/* Devices (bit id) that set does not hold for sure, but could win: one of its nodes has a usable key there. */
uint64_t quorum_winnable(const struct cmm *cmm, nodeset set);
uint32_t quorum_votes_reachable(const struct cmm *cmm, nodeset set);    /* of the devices that set holds or might take */
bool quorum_wanted(const struct cmm *cmm);                      /* a device that can be reached is not held */
void quorum_start(struct cmm *cmm);
void quorum_configure(struct cmm *cmm, const struct cmm_votes *old);
void quorum_view(struct cmm *cmm);
/* On the proposer: asks these nodes (0: the view) to take the devices that they do not hold. */
void quorum_ask(struct cmm *cmm, nodeset keep, uint64_t now_ms, struct cmm_update *u);
void quorum_on_take(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
void quorum_on_taken(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
void quorum_on_key(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
size_t quorum_states(const struct cmm *cmm, struct cmm_device_state states[DEVICE_ID_MAX]);     /* fills states, returns their number */
void quorum_learn(struct cmm *cmm, const struct cmm_epoch *epoch);
void quorum_restore(struct cmm *cmm, const struct cmm_device_state *states, size_t n);
void quorum_look_soon(struct cmm *cmm, uint64_t now_ms);       /* checks the devices soon, because other nodes may have removed this node's keys */
/* For the lease of this node: nodes whose keys may be on a device, and whether its votes count. */
nodeset quorum_keys_known(const struct cmm *cmm, uint32_t id);
bool quorum_counts_for_lease(const struct cmm *cmm, uint32_t id);
void quorum_ended(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u);
void quorum_stored(struct cmm *cmm, uint64_t keys);
/* Starts the next operations on this node's keys and devices. */
void quorum_work(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u);
uint64_t quorum_due_ms(const struct cmm *cmm);                  /* when to call quorum_work() again; 0: never */
