/* A node is unguarded if it may still write after heartbeat_timeout: it has no watchdog, or is a virtual
 * machine, whose watchdog stands still in a pause.  Only a fence agent, its return or an administrator can
 * tell that such a node has ended.  Until then it is unconfirmed, and its unfenced data stay with it.
 *
 * Each node keeps one of these words under GUARD_KEY and its id in SERVICE_TABLE; without a watchdog, none.
 */
#pragma once
#include "core/rgm/model.h"

#define GUARD_KEY      "guard."
#define GUARD_WATCHDOG "watchdog"
#define GUARD_VIRTUAL  "virtual"

const char *guard_of(const struct rgm *rgm, uint32_t id);
/* Sets rgm.data.unguarded.  Call it when the infrastructure table or SERVICE_TABLE has changed. */
void guards_load(struct rgm *rgm);
/* Continues a sentence that begins with the name of the node; NULL: it is not unguarded. */
const char *guard_lack(const struct rgm *rgm, uint32_t id);
/* A node that hangs could overwrite data of this kind. */
bool data_need_fencing(enum data_kind kind);
/* Refuses a change that gives the group such data on a node that nothing can stop.  old: may be NULL. */
int guards_check(const struct rgm_rg *old, const struct rgm_rg *rg, struct err *err);
