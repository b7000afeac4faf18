/* One fence device and its agent, by the rules of the FenceAgentAPI.  All functions wait. */
#pragma once
#include "base/err.h"
#include "base/fence_agent.h"
#include "node/fence/metadata.h"

struct agent {
	struct fence_device device;
	char *path;
	struct metadata metadata;
	json_t *input; /* what it gets besides the action; with secrets */
};

enum power { POWER_ON, POWER_OFF, POWER_UNKNOWN };

/* Finds the program of agent->device, and asks for its metadata.  The rest of *agent must be zero. */
int agent_describe(struct agent *agent, struct err *err);
/* After that: reads the secrets, and adds the name of the node. */
int agent_prepare(struct agent *agent, const char *node, struct err *err);
void agent_close(struct agent *agent);

bool agent_can(const struct agent *agent, const char *action);
/* False: the agent would ignore this parameter. */
bool agent_takes(const struct agent *agent, const char *parameter);
/* True for "passwd_file", unless the agent has a parameter of this name: the cluster reads the file, and
 * passes its first line as "passwd". */
bool agent_needs_secret(const struct agent *agent, const char *parameter, const char *value);
/* -EINVAL: a parameter is missing, or would be ignored. */
int agent_check(const struct agent *agent, struct err *err);
/* The first setting that the agent does not declare; NULL: none.  It may work all the same. */
const char *agent_unknown_parameter(const struct agent *agent);

int agent_do(const struct agent *agent, const char *action, struct err *err);
/* An enum power, or a negative errno.  POWER_UNKNOWN: the agent has no action "status". */
int agent_status(const struct agent *agent, struct err *err);
