/* The model of a small cluster: the knowledge of each node, and the remaining time of each promise.  Start with README.md.
 *
 * Every field is one byte, and a table in state.c gives its kind.  So storing, comparing and renumbering need no code for single
 * fields. */
#pragma once
#include <stdint.h>

enum {
	NODES_MAX = 5,
	DEVICES_MAX = 2,
	VOTES_STEPS_MAX = 2,            /* how many nodes may lose their vote, one after the other */
	TICKS_MAX = 7,                  /* length of the longest promise */
	RINGS_MAX = 12,
	VIEWS_MAX = RINGS_MAX + 4,      /* view numbers in use at the same time; 0: none; a new ring may need one more */
	COUNT_MAX = 3,                  /* reboots, pauses, deaths */
};

typedef uint8_t set;                    /* of nodes: bit 0 is node 0 */

static inline bool has(set nodes, unsigned node) { return nodes >> node & 1; }
static inline set only(unsigned node) { return (set)(1u << node); }
static inline unsigned size(set nodes) { return (unsigned)__builtin_popcount(nodes); }

enum key_state { KEY_SILENT, KEY_SAID, KEY_DONE };      /* key not known to the members of this epoch; known; usable */

/* What a node knows about one quorum device. */
struct key {
	uint8_t held;                   /* the partition of this node has taken it */
	set     keyed;                  /* nodes whose keys may be on it */
	uint8_t usable;                 /* the disk of this node says that it may use its own key */
	uint8_t said;                   /* enum key_state of its own key */
	set     counted;                /* members that count its own key */
	set     take;                   /* pending request: remove all keys except those of these nodes; 0: none */
	uint8_t take_view;              /* view in which the request was made; 0: an earlier one */
	uint8_t race;                   /* the request belongs to the last race of this view, with a complete ring */
	set     won;                    /* winners of that race, whose message is not delivered yet; 0: none */
	set     since;                  /* nodes that have registered their key since that race began */
	uint8_t lives;                  /* the node has not rebooted since the request, so it will get the result */
	set     got;                    /* the request succeeded for these nodes, but the node does not know it yet; 0: no */
	set     got_since;              /* nodes known to have registered their key since the request */
	set     own;                    /* possible keys since this node took the device, by its own knowledge; 0: not taken */
};

/* Views and epochs share their numbers: an epoch has the number of the view that agreed on it.  0: none. */
struct node {
	union {
		struct {
			uint8_t up : 1;
			uint8_t ready : 1;      /* runs services */
			uint8_t in_force : 1;   /* the epoch of its view is in force here */
			uint8_t stored : 1;     /* that epoch is on the disk of this node */
			uint8_t proposed : 1;   /* the proposal was delivered here; only with quorum devices */
			uint8_t waits : 1;      /* a member of its view must end, so this node proposes nothing */
			uint8_t paused : 1;     /* the machine is frozen */
			uint8_t asks : 1;       /* it continued after its lease had ended, and waits for an answer before it acts */
		};
		uint8_t flags;
	};
	uint8_t view;
	set     ring;                   /* the nodes of its view */
	set     stored_said;            /* nodes that have sent `stored` in this view */
	set     stopped_said;           /* nodes that have sent `stopped` in this view */
	uint8_t settled;                /* `stopped` of all members was delivered here */
	uint8_t epoch;                  /* newest epoch in force here since the boot */
	set     members;                /* of that epoch */
	uint8_t since;                  /* the epoch in which this node became ready */
	uint8_t seen;                   /* newest epoch that it knows, also after a reboot unless its disk is behind */
	set     seen_with;              /* members of that epoch */
	uint8_t on_disk;                /* only with stalls: `seen` and `seen_with` on its disk */
	set     on_disk_with;
	set     behind;                 /* nodes whose disks the epoch of its view does not wait for */
	set     confirms;               /* nodes whose beats it confirms */
	uint8_t votes;                  /* number of vote changes that its lease uses */
	uint8_t shorter;                /* it uses the shorter takeover_time */
	uint8_t lease;                  /* ticks during which it may act; includes the margin, for the worst clocks */
	uint8_t undoing;                /* ticks during which it may still write data of its last incarnation */
	uint8_t promised[NODES_MAX];    /* ticks during which it must not start the services of that node */
	uint8_t confirmed[NODES_MAX];   /* ticks of lease from the newest confirmation of that node */
	uint8_t late[NODES_MAX];        /* the same for a confirmation that has not arrived yet */
	uint8_t wait[NODES_MAX];        /* ticks until that node counts as dead, by the promises that members reported */
	struct key key[DEVICES_MAX];
};

struct state {
	struct node node[NODES_MAX];
	set     on_device[DEVICES_MAX]; /* nodes whose keys are on the device */
	uint8_t rings, reboots, pauses, deaths, races, alone, rejoins, stalls;  /* how often each has happened */
	set     excluded;               /* nodes that crashed, or that were outside some epoch in force */
	set     starved;                /* nodes that just ended because of their lease, which is a fault */
	set     outvoted;               /* nodes that just had to end, although the others have no majority without them */
};

/* Parts of the protocol that can be switched off.  The names begin with the number of the rule in src/core/lease/README.md. */
enum rule {
	RULE_LIFE, RULE_IN_FORCE, RULE_RESUME, RULE_STOPPED, RULE_TIME_LEFT, RULE_MISSED, RULE_TAKE_OVER, RULE_JOINED, RULE_START, RULE_VOTES,
	RULE_VOTES_OUTSIDE, RULE_KEY, RULE_KEY_OUTSIDE, RULE_KEY_SINCE, RULE_OWN_SINCE, RULE_PAUSE, RULE_PARKED_COUNT, RULE_GRACE,
	RULE_GRACE_START, RULE_GRACE_OUTSIDE, RULE_UNDO_DEADLINE, RULE_UNDO_FIRST, RULE_WRITERS, RULE_COUNT
};
extern const struct rule_name { const char *name, *without; } rule_names[RULE_COUNT];

/* Parameters of a search: the size of the cluster, and how often each fault may happen. */
struct model {
	uint8_t  nodes, devices;
	uint8_t  ticks;                 /* lease + margin + grace; the margin is one tick */
	bool     parks;                 /* a node stays a member when its lease ends, and acts again when it is renewed */
	uint8_t  grace;                 /* with parks: it holds data, and ends this many ticks after its lease; 0: it stays for ever */
	uint8_t  rings;                 /* number of new rings, with any nodes */
	uint8_t  reboots, pauses;
	uint8_t  rejoins;               /* with grace: nodes that undo what they hold, and join again without a reboot */
	uint8_t  stalls;                /* rings in which some nodes store nothing */
	uint8_t  races;                 /* races for a device while the ring is complete */
	uint8_t  alone;                 /* takes of a device without the log, for the lease of one node */
	uint8_t  votes;                 /* number of nodes that lose their vote, beginning with the last node */
	bool     late;                  /* confirmations may be late by any time; otherwise they arrive at once or never */
	bool     shorter;               /* takeover_time becomes shorter by a tick */
	bool     one_lost;              /* the search begins just after node 0 was lost; only node 1 has a key on the device */
	bool     enough;                /* with available: it is also a fault if so many nodes must end that the others have no majority */
	bool     available;             /* no datagram is lost, and it is a fault if a healthy node ends because of its lease */
	uint8_t  deaths;                /* only with available; otherwise a crashed node is the same as a silent one */
	uint32_t without;               /* bits of enum rule */
};

static inline bool rule(const struct model *m, enum rule r) { return !(m->without >> r & 1); }
static inline set all_nodes(const struct model *m) { return (set)((1u << m->nodes) - 1); }

/* ---- rules.c ---- possible next steps */

struct step { uint8_t transition, a, b, device; };      /* row of the table in rules.c, and the nodes and device of the step */

struct state first_state(const struct model *m);
/* Calls found() for each possible next state, until found() returns false. */
void each_step(const struct model *m, const struct state *s, bool (*found)(void *arg, const struct state *next, struct step step),
	       void *arg);
void print_step(const struct model *m, struct step step);

/* ---- check.c ---- faults */

/* Returns a description of the fault, valid until the next call, or NULL. */
const char *find_fault(const struct model *m, const struct state *s);

/* ---- state.c ---- states as short bit strings */

enum { PARTS_MAX = 512, NODE_FIELDS_MAX = 48 };

struct offsets { uint8_t at[NODE_FIELDS_MAX], count; };         /* in struct node */

struct layout {                         /* which bytes of a state are used in this model */
	struct { uint16_t offset, bits; } part[PARTS_MAX];
	unsigned parts, bytes;
	struct offsets views, sets, others, peers;      /* peers: one byte for each node */
};

void layout_init(struct layout *l, const struct model *m);
/* Makes equivalent states equal: states that differ only in node numbers, epoch numbers or fields without effect. */
void simplify(const struct layout *l, const struct model *m, struct state *s);
void pack(const struct layout *l, const struct state *s, uint8_t *ret_packed);
void unpack(const struct layout *l, const uint8_t *packed, struct state *ret_s);
void print_state(const struct model *m, const struct state *s);

/* ---- search.c ---- */

enum outcome { ALL_WELL, FAULT, NOT_EXHAUSTIVE, OUTCOME_COUNT };
struct result { enum outcome outcome; uint64_t states; double seconds; uint64_t bytes; };

/* Breadth-first search, so the printed trace of a fault is as short as possible.  Returns NOT_EXHAUSTIVE at states_max. */
struct result search(const struct model *m, uint64_t states_max, bool trace);
