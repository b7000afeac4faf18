/* Public network management: does a public network work on this node, and through which adapter?
 *
 * A group has the adapters of one subnet.  One is active and has the addresses, the others are backups.  The algorithm is documented: if the
 * packet counters of the active adapter stand still, pings provoke answers; if they still stand still, the adapter is faulty and a backup takes over.
 * An adapter that loses its carrier is faulty at once.
 *
 * Pure: the caller reads the counters, sends the pings and moves the addresses (publicnet.c). */
#pragma once
#include <net/if.h>
#include <stddef.h>
#include <stdint.h>

#define PNM_ADAPTERS_MAX 8
#define PNM_LOOK_MS      100            /* during a test the counters are read this often, so that a test that succeeds is short */

struct pnm_params {                     /* /etc/cluster/pnmparams; seconds */
	int inactive_time;              /* between two looks at the counters of the active adapter */
	int ping_timeout;               /* how long to wait for answers */
	int repeat_test;                /* how many series of pings must fail */
	int slow_network;               /* wait after each series */
	int warmup_time;                /* wait after the addresses have moved */
};
#define PNM_DEFAULTS { .inactive_time = 5, .ping_timeout = 4, .repeat_test = 3, .slow_network = 2, .warmup_time = 0 }

enum pnm_status { PNM_OK, PNM_DOUBT, PNM_DOWN, PNM_STATUS_COUNT };      /* DOUBT: a test is under way; DOWN: no adapter works */
extern const char *const pnm_status_names[PNM_STATUS_COUNT];

enum pnm_ping { PNM_PING_ROUTERS, PNM_PING_HOSTS, PNM_PING_BROADCAST, PNM_PING_NONE };

/* An adapter that has a carrier but fails its test is taken down when a backup has taken over.  It comes up for each further test. */
enum pnm_rest { PNM_IN_USE, PNM_RESTS, PNM_ON_TRIAL };

struct pnm_adapter {
	char     name[IF_NAMESIZE];
	bool     carrier;               /* set by the caller before each step */
	uint64_t in, out;               /* packet counters; set by the caller before each step */
	bool     faulty;                /* failed the last test; forgotten when all have failed */
	enum pnm_rest rest;
	struct { uint64_t until_ms, ping_ms, in, out; } trial;  /* private; until_ms 0: it waits for the carrier */
};

struct pnm_group {
	char     name[16];              /* "nafo0" */
	struct pnm_adapter adapter[PNM_ADAPTERS_MAX];
	size_t   n, active;
	enum pnm_status status;
	uint64_t moved_ms;              /* last change of the active adapter; 0: never */
	/* private */
	struct { bool on; size_t adapter; unsigned step; int series; uint64_t until_ms, in, out; } test;
	uint64_t look_ms, in, out;      /* next look at the active adapter, and its counters at the last one */
	bool     hopeful;               /* an adapter got its carrier back while the group was down */
};

struct pnm_actions {
	enum pnm_ping ping;             /* send these through adapter `ping_on`; the result is of no interest */
	size_t   ping_on;
	bool     move;                  /* move the addresses from adapter `from` to the active one */
	size_t   from;
	unsigned down, up, try;         /* bit N is adapter N: take it down after the move; bring it up; send PNM_PING_HOSTS through it */
	uint64_t due_ms;                /* call again at this time, or when a carrier changes */
};

/* A new group.  Begins with a test of the first adapter. */
void pnm_init(struct pnm_group *g, const char *name);
/* Returns its index; PNM_ADAPTERS_MAX: the group is full. */
size_t pnm_add(struct pnm_group *g, const char *adapter);
void pnm_carrier(struct pnm_group *g, size_t adapter, bool carrier);
/* The next step.  Times are those of a monotonic clock, in ms, and not 0. */
void pnm_step(struct pnm_group *g, const struct pnm_params *p, uint64_t now_ms, struct pnm_actions *ret);
/* Asserts the invariants of README.md that hold after a step; for tests. */
void pnm_check(const struct pnm_group *g, const struct pnm_actions *actions);
/* The administrator makes another adapter active. */
void pnm_switch(struct pnm_group *g, size_t adapter, uint64_t now_ms, struct pnm_actions *ret);
