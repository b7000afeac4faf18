/* One look at what programs can leave in the kernel of this machine.  May block. */
#pragma once
#include "base/err.h"
#include "base/json.h"

struct look_settings {
	uint32_t private_network; /* its addresses and routes are the cluster's; host order */
	json_t *disks; /* the identities of the disks of mounts; look() keeps them from call to call */
};

/* *ret: {id: KernelThing}; caller decrefs.  The addresses behind the gate are left out.  Without a gate they
 * cannot be told from others, so only mounts are listed; such a node never rejoins. */
int look(const struct look_settings *settings, json_t **ret, struct err *err);
