/* What the cluster does with the fence devices of a node.  table: the infrastructure table.  All wait. */
#pragma once
#include "node/fence/agent.h"

/* Tries one level after the other, until one has fenced the node.  Then text has the agents of that level.
 * False: it has the reason why each level failed. */
bool sequence_fence(const json_t *table, unsigned node, struct buf *text);
/* Connects the node to its storage again, at all devices that ask for it.  False: text has the reason. */
bool sequence_unfence(const json_t *table, unsigned node, struct buf *text);
/* Checks the parameters of a device, and asks it; changes nothing.  An enum power, or a negative errno. */
int sequence_ask(struct agent *agent, const char *node, struct err *err);
