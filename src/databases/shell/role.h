/* Requests about the role of the primary, by the keeper and by the watchdog. */
#pragma once
#include "api/lib/method.h"

/* False: the administrator has suspended or forbidden the recovery. */
bool role_may_recover(const struct get_resource_reply *role);
/* Asks the cluster for another node, or else for a restart here; in_place: only for the restart.  The request
 * returns when the keeper has served the methods, so a child makes it.  Returns that child, or 0. */
pid_t role_ask_to_move(const struct get_resource_reply *role, const char *why, bool in_place);
/* The same for a restart.  handover (taken): a change of the configuration that must come first, or NULL. */
pid_t role_ask_to_restart(const struct get_resource_reply *role, json_t *handover);
