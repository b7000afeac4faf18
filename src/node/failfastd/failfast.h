/* The client side of failfastd.  If a registered process dies without saying goodbye, or hangs, the node panics.  clusterd also uses
 * failfastd to hold the lease of the node (src/core/lease).
 *
 *      int fd = failfast_register("pmfd", 0, &err);            keep fd open for the life of the process
 *      ...
 *      failfast_goodbye(fd);                                   orderly end: disarms and closes
 *
 * failfastd notices the death of the process when the descriptor is closed.  A child that inherits it would hide that.  So the
 * descriptor is close-on-exec, and a child that does not exec has to close it.  This library allocates no memory and starts no
 * thread.  After the registration only failfast_goodbye(), failfast_show() and the calls that wait for an answer may block. */
#pragma once
#include <stdatomic.h>

#include "core/lease/datagram.h"

struct err;

#define FAILFAST_NAME_MAX 63

/* A descriptor, or negative errno: -ENOENT/-ECONNREFUSED failfastd does not run, -EEXIST a live process has that name, -ENOSPC
 * the table is full, -EPERM not root, -EINVAL bad name.  When a process has died, a new one may register with the same name within
 * the grace time.  That stops the countdown, but the last deadline of the dead process stays in force until the new one sets another.
 * grace_s 0: a death panics the node at once. */
int failfast_register(const char *name, unsigned grace_s, struct err *err);

/* The node panics unless a new deadline is set before this one (absolute, CLOCK_MONOTONIC); 0: no deadline.  Time during which the
 * whole machine was paused does not count.  -EAGAIN: failfastd hangs and does not read, so it cannot panic the node. */
int failfast_alive(int fd, uint64_t deadline_ns);

/* Disarms and closes fd.  After an error fd is closed, too, and the node will panic.  Waits 1 s at most. */
int failfast_goodbye(int fd);

/* Panics the node now.  Returns 0 when the request was sent: the caller should stop working. */
int failfast_panic(int fd, const char *reason);

/* For pmfd: freezer_fd is cgroup.freeze of a cgroup with services, first that of pmfd.  A read-only descriptor takes the cgroup back.  The
 * caller still closes it.  Waits for the answer. */
int failfast_give_freezer(int fd, int freezer_fd);

/* ---- the lease of this node; only for clusterd.  The structs are explained in lease/lease.h.  Results as of failfast_alive(). ---- */

#define FAILFAST_LINKS_MAX 8

struct failfast_node {                  /* addresses of a node */
	uint32_t id;
	uint32_t zero;
	struct {
		uint32_t family;        /* AF_INET, AF_INET6; 0: no such link */
		uint8_t  address[16];
	} link[FAILFAST_LINKS_MAX];
};

struct failfast_keys {                  /* during a rotation; see base/cluster_keys.h */
	uint64_t number;                /* not 0; comes back in struct failfast_keying */
	uint8_t  own[LEASE_KEY_BYTES];
	uint8_t  other[LEASE_KEY_BYTES];        /* is accepted, too; may be the same */
};

int failfast_tell_key(int fd, const uint8_t key[LEASE_KEY_BYTES]);     /* must be the first of these calls */
int failfast_tell_keys(int fd, const struct failfast_keys *keys);
int failfast_tell_node(int fd, const struct failfast_node *node);      /* call it for each node, this one included, and after each change of a node */
int failfast_tell_setting(int fd, const struct lease_setting *setting);
int failfast_tell_members(int fd, const struct lease_members *members);
int failfast_tell_count(int fd, const struct lease_count *count);
int failfast_tell_acts(int fd, bool acts);
int failfast_tell_load(int fd, enum lease_load load);
/* Parks the node for good, and ends its beats.  The node panics unless failfast_end_rejoin() follows within FAILFAST_REJOIN_MS, and with data
 * before its second deadline.  failfast_alive() moves the first of these deadlines.  -EBUSY: the node cannot park.  Both wait for the answer. */
#define FAILFAST_REJOIN_MS 8000
int failfast_begin_rejoin(int fd);
int failfast_end_rejoin(int fd);
/* Call it when fd is readable.  1: a report; 0: none; -EPIPE: failfastd is dead. */
int failfast_read_report(int fd, struct lease_report *ret);

/* The fresh reports of the nodes, this one included (src/core/mesh). */
struct failfast_hearing {
	_Atomic nodeset  known, leased, voters;
	_Atomic nodeset  relayed;                       /* their beats are lost, but newer reports come through other nodes */
	_Atomic nodeset  hears[NODE_ID_MAX + 1];
	_Atomic uint16_t watchdog_s[NODE_ID_MAX + 1];   /* the time-out of the watchdog of each known node; 0: it has none */
};

/* Which keys the other nodes sign with. */
struct failfast_keying {
	_Atomic uint64_t number;                        /* of the keys in force; the sets are emptied when it changes */
	_Atomic nodeset  signs_own, signs_other;        /* a beat with that key has come */
	_Atomic uint64_t foreign_ns[NODE_ID_MAX + 1];   /* the last beat from the address of each node had neither key; 0: it had one */
};

/* State of the lease that failfastd publishes in shared memory, read-only; times of CLOCK_MONOTONIC_RAW in ns. */
struct failfast_shown {
	_Atomic uint64_t until_ns;                      /* the end of the lease; 0: there is none */
	_Atomic bool     ends;                          /* failfastd has begun to panic this node */
	char             why[LEASE_REASON_MAX];         /* the reason that failfastd logs; valid once `ends` is set */
	_Atomic uint64_t sent_ns;                       /* the last beat of this node; 0: none */
	_Atomic uint64_t heard_ns[NODE_ID_MAX + 1];     /* the last beat of each member; 0: none */
	_Atomic nodeset  loses_long[FAILFAST_LINKS_MAX];        /* nodes whose packets of 1500 bytes are lost on that link */
	_Atomic uint64_t stranger_ns[NODE_ID_MAX + 1];  /* the last beat of each node that is not configured; 0: none */
	struct failfast_hearing hearing;
	_Atomic bool     parks;                         /* the end of the lease parks this node */
	_Atomic bool     parked;                        /* the gate is closed, and the services are frozen */
	_Atomic uint64_t openings;                      /* how often the gate was closed and has opened again */
	char             why_unparkable[LEASE_REASON_MAX];      /* "": the gate and the freezer work */
	uint32_t         watchdog_lead_ms;              /* see struct cmm_lease */
	struct failfast_keying keying;
	_Atomic uint64_t beat_ns[NODE_ID_MAX + 1];      /* the last beat of each node, member or not; 0: none */
	_Atomic nodeset  ended;                         /* these three: src/core/lease/silence.h */
	_Atomic uint32_t pause_ms[NODE_ID_MAX + 1];
	_Atomic uint64_t back_ns[NODE_ID_MAX + 1];
};
static_assert(sizeof(struct failfast_shown) <= 4096, "an older failfastd shares only one page, in which newer members read as 0");
int failfast_show(int fd, const struct failfast_shown **ret, struct err *err);
