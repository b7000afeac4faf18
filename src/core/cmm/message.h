/* Messages between the membership monitors.  The top of cmm.c, quorum.c and race.c shows the order in which they are sent. */
#pragma once
#include "base/infrastructure.h"
#include "base/message.h"

#define CMM_PLACE_KEPT 64               /* places in the log whose hashes a hello carries */
#define CMM_OFFERS_MAX 16               /* proposed epochs that a hello lists */

enum cmm_message_type {
	CMM_HELLO, CMM_EPOCH, CMM_STORED, CMM_STOPPED, CMM_READY, CMM_DEAD, CMM_LEAVE,
	CMM_TAKE, CMM_TAKEN, CMM_KEY, CMM_RACE, CMM_WON, CMM_FENCED, CMM_ENDED, CMM_HURRY, CMM_AGAIN,
	CMM_DEAF, CMM_LEASED,
	CMM_STRANGER,                   /* never sent: cmm_read_stranger() */
	CMM_MESSAGE_COUNT
};
extern const struct message_kind cmm_messages[CMM_MESSAGE_COUNT + 1];

/* The first members of each hello.  Their names and meanings never change, so that any two releases can tell whether they fit together. */
struct cmm_greeting {
	char     release[32], commit[48];
	uint32_t level_min, level_max;  /* supported by its software; a member does not go below the level in force */
	uint32_t level;                 /* in its infrastructure table */
	bool     ready;
	nodeset  view;
	uint64_t ring;
};

/* For a message that message_read() has refused.  True: it is a hello with a greeting, and *ret is that greeting. */
bool cmm_read_stranger(uint32_t from, const json_t *json, struct message *ret);

/* Sent by each node when a view comes: its state, so that all nodes can decide which of them go on together. */
struct cmm_offer { uint64_t epoch, stamp, place; };     /* an epoch that was proposed before a ring broke; place: in the log, when it broke */
struct cmm_hello {
	struct cmm_greeting greeting;
	uint64_t incarnation;
	uint64_t generation;            /* of the infrastructure table with its votes */
	uint64_t epoch;                 /* the newest epoch on its disk */
	uint64_t synced;                /* the newest epoch whose configuration is on its disk */
	bool     amnesia;               /* a part of that configuration was lost */
	uint64_t seen, stamp;           /* the newest epoch that was in force on the sender */
	nodeset  clean;                 /* by its record of `epoch`; see clean.c */
	uint64_t active, since;         /* ready: the epoch it is a member of, and the first one */
	uint32_t longest_ms;            /* the longest lease + margin that any node may still use */
	uint32_t longest_grace_ms;
	uint64_t place;                 /* how far it has read the log in that epoch */
	uint64_t hashes[CMM_PLACE_KEPT];/* the hash at this place and at the places before it, newest first */
	size_t   hashes_count;
	struct cmm_offer offers[CMM_OFFERS_MAX];
	size_t   offers_count;
	bool     behind;                /* the epoch should not wait for its disk */
	uint32_t round;                 /* how often this view has begun again */
	const json_t *tables;           /* added by the engine: ccr_hello() */
};

/* What the sender knows of a quorum device. */
struct cmm_device_state { uint32_t device; bool held; nodeset keyed, good; };
extern const struct record_field cmm_device_state_fields[];

/* Sent by the proposer: the next epoch. */
struct cmm_epoch_member { uint32_t node; uint64_t incarnation, since; bool ready; };
struct cmm_epoch {
	nodeset  view;
	uint64_t epoch, stamp;          /* two proposals may have the same epoch number, but never the same stamp */
	bool     formed;                /* no node was ready before */
	uint32_t level;
	nodeset  clean;
	nodeset  behind;                /* members whose disks it does not wait for */
	struct cmm_epoch_member members[NODE_ID_MAX];
	size_t   members_count;
	struct cmm_device_state devices[DEVICE_ID_MAX];
	size_t   devices_count;
};

struct cmm_stored { uint64_t epoch; };  /* the epoch is on the disk of the sender */
struct cmm_ready { uint64_t epoch; };   /* the sender has the state and a lease */
struct cmm_leave { char none; };        /* the sender leaves the cluster in order, and runs no services */
struct cmm_hurry { char none; };        /* the sender needs an epoch, so the patience for silent members ends */
struct cmm_again { nodeset view; uint64_t ring; uint32_t round; };      /* the view begins again (behind.c) */
struct cmm_deaf { char none; };         /* the sender has had no lease for a while (deaf.c) */
struct cmm_leased { uint32_t node; };   /* the answer to that node: the sender has one */

/* Sent by each member: its failfastd does not confirm nodes outside the epoch any more. */
/* The last promise to that node ends in left_ms; for its data in held_ms, if that is later. */
struct cmm_promise { uint32_t node; uint64_t left_ms, held_ms; };
struct cmm_counted { uint32_t device; nodeset keyed; };
struct cmm_stopped {
	uint64_t epoch;
	struct cmm_promise promises[NODE_ID_MAX];
	size_t   promises_count;
	bool     counted;               /* the lease of the sender is counted by the votes of table `generation` and the keys in `devices` */
	uint64_t generation;
	struct cmm_counted devices[DEVICE_ID_MAX];
	size_t   devices_count;
};

/* Sent by the president: a lost node is dead and cannot run services any more. */
enum cmm_death { DEATH_LEASE, DEATH_LEFT, DEATH_FENCED, DEATH_COUNT };
extern const char *const cmm_death_names[DEATH_COUNT];
struct cmm_dead {
	uint32_t node;
	uint64_t incarnation;
	enum cmm_death how;
	const char *by;                 /* the fence agent, or the shared disks from which the node was fenced; "": none */
	uint64_t silent_ms;             /* since its last beat; 0: unknown */
	bool     parked, exposed;       /* see struct cmm_membership */
};

/* Sent by the president: the second deadline of a parked node has passed. */
struct cmm_ended { uint32_t node; };

/* Sent by the president: a node is fenced that was declared dead before. */
struct cmm_fenced { uint32_t node; const char *by; };

/* devices: bit id.  keep: the nodes whose keys stay; 0: the view. */
struct cmm_take { nodeset view, keep; uint64_t devices; };      /* each node that can take one of these devices for the view does so */
enum cmm_taking { TAKING_OK, TAKING_PREEMPTED, TAKING_ERROR, TAKING_NONE, TAKING_COUNT };       /* the first three as enum cmm_device_result */
struct cmm_taken { nodeset view, keep; uint32_t device; enum cmm_taking result; const char *text; };
struct cmm_key { nodeset view; uint32_t device; bool good; };   /* the key of the sender is on the device; good: and may be used */

/* A race in a whole ring: all keys except those of `keep` are removed from the devices. */
struct cmm_race { nodeset view, keep; uint64_t devices, race; };
struct cmm_won { nodeset view, keep; uint32_t device; uint64_t race; };
