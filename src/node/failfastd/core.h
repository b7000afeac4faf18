/* Decides when this node must panic, from the clients of failfastd, their deaths and their deadlines.  Pure: no socket, no
 * clock, no allocation, no log. */
#pragma once
#include <stddef.h>
#include <stdint.h>

#include "node/failfastd/failfast.h"

#define FF_CLIENTS_MAX 32
#define FF_REASON_MAX  192

enum ff_state {
	FF_FREE,        /* no client */
	FF_ARMED,       /* registered and alive */
	FF_DYING,       /* died without goodbye; the node panics at dies_ns unless a client with this name registers before */
	FF_STATE_COUNT
};

struct ff_client {
	enum ff_state state;
	char          name[FAILFAST_NAME_MAX + 1];
	uint32_t      grace_s;
	uint64_t      lost_ns, dies_ns;         /* FF_DYING */
	uint64_t      lease_ns, renewed_ns;     /* 0: no lease */
};

struct ff_core { struct ff_client clients[FF_CLIENTS_MAX]; };

/* A slot number, or -EINVAL, -EEXIST, -ENOSPC as in failfast_register(). */
int  ff_core_register(struct ff_core *core, uint64_t now_ns, const char *name, uint32_t grace_s);
void ff_core_lease(struct ff_core *core, int slot, uint64_t now_ns, uint64_t deadline_ns);
/* The machine was paused for this time, and no client could renew its lease: all leases are extended. */
void ff_core_paused(struct ff_core *core, uint64_t pause_ns);
/* A stall of the system disk excuses all clients but the one in slot `strict` (-1: none).  Is one of them so late that the disk may be
 * the cause?  The second call extends their leases. */
bool ff_core_is_late(const struct ff_core *core, uint64_t now_ns, int strict);
void ff_core_excuse(struct ff_core *core, uint64_t ns, int strict);
void ff_core_goodbye(struct ff_core *core, int slot);
void ff_core_lost(struct ff_core *core, int slot, uint64_t now_ns);
/* The earliest time at which ff_core_due() may return true; 0: none. */
uint64_t ff_core_deadline(const struct ff_core *core);
/* true: the node must panic now, with this reason (documented in failfastd(1m)). */
bool ff_core_due(const struct ff_core *core, uint64_t now_ns, char reason[FF_REASON_MAX]);
/* Number of clients that are armed or dying.  failfastd does not end while there are any. */
size_t ff_core_count(const struct ff_core *core);
