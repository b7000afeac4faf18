/* The file /run/cluster/gate, which the users of the gate map.  failfastd says in it where the kernel has the
 * programs and the table of addresses.  The others say in it what the gate does not cover. */
#pragma once
#include <stdatomic.h>

#include "base/err.h"

#define GATE_WHY_MAX 192

enum gate_object {
	GATE_ADDRESSES,
	GATE_ADAPTER_PROGRAM,
	GATE_CGROUP_PROGRAM,
	GATE_SHUT_PROGRAM,
	GATE_OBJECT_COUNT
};

/* Of syn_hold.bpf.c.  Parking does not depend on them. */
enum syn_object { SYN_TABLE, SYN_RING, SYN_PROGRAM, SYN_OBJECT_COUNT };

enum gate_gap {
	GATE_GAP_KERNEL,    /* failfastd could not load the programs */
	GATE_GAP_CGROUP,    /* pmfd has no guarded cgroup */
	GATE_GAP_ADDRESSES, /* an address or an adapter could not be guarded */
	GATE_GAP_PROCESSES, /* a process, unit or container is in no cgroup that pmfd covers */
	GATE_GAP_COUNT
};

struct gate_page {
	uint32_t id[GATE_OBJECT_COUNT]; /* the kernel's numbers; 0: not loaded */
	_Atomic bool closed;		/* failfastd has parked the node */
	_Atomic bool for_good;		/* ... and it will not go on: clusterd cleans up */
	struct {
		_Atomic bool is_set;
		char why[GATE_WHY_MAX];
	} gap[GATE_GAP_COUNT];
	uint32_t freezers_max; /* how many cgroups failfastd can freeze */
	uint32_t syn_id[SYN_OBJECT_COUNT];
};

/* False in tests that run the daemons on a host with PARHELION_ROOT: its adapters must not be touched. */
bool gate_is_allowed(void);

/* For failfastd: makes the file, or empties it. */
int gate_page_create(struct gate_page **ret, struct err *err);
void gate_page_remove(void);
/* -ENOENT: no failfastd with a gate runs, so this node does not park. */
int gate_page_open(bool writable, struct gate_page **ret, struct err *err);
void gate_page_closep(struct gate_page **page); /* NULL is fine */

/* A descriptor of the program or table, or a negative errno. */
int gate_page_object(const struct gate_page *page, enum gate_object object);
int gate_page_syn_object(const struct gate_page *page, enum syn_object object);

/* While a gap is set, the node is unparkable.  why: a sentence for the administrator; NULL: no gap. */
void gate_page_set_gap(struct gate_page *page, enum gate_gap gap, const char *why);
/* True: there is a gap, and ret has the reason of the first.  Else ret is "". */
bool gate_page_has_gap(const struct gate_page *page, char ret[GATE_WHY_MAX]);
