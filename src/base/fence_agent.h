/* The fence devices of a node, as the infrastructure table names them.  Pure; src/node/fence runs their agents.
 *
 *   fence.LEVEL.agent, fence.LEVEL.NAME            the first device of a level
 *   fence.LEVEL.N.agent, fence.LEVEL.N.NAME        further ones, from N = 2: a second power supply */
#pragma once
#include "base/json.h"

#define FENCE_LEVELS_MAX    9u
#define FENCE_DEVICES_MAX   4u  /* of one level */
#define FENCE_OWN_AGENTS    "/opt/cluster/lib/fence"

struct fence_device {
	char     name[32];      /* "fence.1", "fence.1.2" */
	char     agent[64];
	unsigned timeout_s;     /* for each action */
	bool     reboots;       /* false: the node stays off */
	json_t  *params;        /* name -> value, for the agent; secrets as paths of their files */
};

/* level, number: from 1.  False: there is no such device.  A level exists only with its first device. */
bool fence_device_read(const json_t *table, unsigned node, unsigned level, unsigned number, struct fence_device *ret);
void fence_device_done(struct fence_device *device);
/* Splits "fence.1.2.ip" or "fence.1.ip", and returns "ip".  NULL: no device has such a key. */
const char *fence_key_parse(const char *key, unsigned *ret_level, unsigned *ret_number);
bool fence_has_agent(const json_t *table, unsigned node);
bool fence_agent_name_ok(const char *agent);
/* Such an agent only decides whether the other devices of its level run.  It fences nothing. */
bool fence_agent_is_heuristic(const char *agent);
