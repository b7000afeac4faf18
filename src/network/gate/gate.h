/* Loads the gate into the kernel, and sets the time at which it closes.  For failfastd. */
#pragma once
#include "network/gate/maps.h"
#include "network/gate/page.h"

struct gate {
	_Atomic uint64_t *closes_ns; /* in the kernel's table; NULL: not loaded */
	int fd[GATE_OBJECT_COUNT];   /* they keep the objects in the kernel */
	int syn_fd[SYN_OBJECT_COUNT];
};

/* Loads the eBPF programs, and writes their ids into the page.  The gate is open, and not attached yet. */
int gate_load(struct gate *gate, struct gate_page *page, struct err *err);
/* boot_ns: of CLOCK_BOOTTIME; 0: now; GATE_OPEN: never.  Makes no system call. */
void gate_close_at(struct gate *gate, uint64_t boot_ns);
