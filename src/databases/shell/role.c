#include "databases/shell/role.h"

#include "api/lib/ask.h"
#include "api/lib/scha_act.h"
#include "base/log.h"

bool role_may_recover(const struct get_resource_reply *role)
{
	return act_control("CHECK_RESTART", role->group, role->name, NULL, NULL) != SCHA_ERR_CHECKS;
}

pid_t role_ask_to_move(const struct get_resource_reply *role, const char *why, bool in_place)
{
	struct err err = { 0 };
	pid_t child = fork();

	if (child)
		return MAX(child, 0);
	closefrom(STDERR_FILENO + 1);
	(void)act_setstatus(role->name, role->group, NULL, SCHA_RSSTATUS_FAULTED, why, NULL, NULL);
	if (in_place || act_control("GIVEOVER", role->group, role->name, NULL, &err) != SCHA_ERR_NOERR)
		if (act_control("RESTART", role->group, role->name, NULL, &err) != SCHA_ERR_NOERR)
			log_err("the role of the primary stays on this node: %s", err.text);
	_exit(0);
}

/* A suspended group refuses the RESTART of an agent.  But the peer has stopped writing by now. */
static scha_err_t restart_for_handover(const struct get_resource_reply *role, struct err *err)
{
	return ask_cluster(ASK_CLUSTER("Request"),
			   ju_pack("{s{ss,ss,s[s]},ss}", "request", "op", "group_restart", "rg", role->group,
				   "nodes", role->self, "cmd", "take the handover"),
			   ASK_CONTROL_MS, NULL, err);
}

pid_t role_ask_to_restart(const struct get_resource_reply *role, json_t *handover)
{
	struct err err = { 0 };
	pid_t child = fork();

	if (child) {
		json_decref(handover);
		return MAX(child, 0);
	}
	closefrom(STDERR_FILENO + 1);
	if (handover && ask_cluster(ASK_CLUSTER("Request"),
				    ju_pack("{so,ss}", "request", handover, "cmd", "take the handover"),
				    ASK_CONTROL_MS, NULL, &err) != SCHA_ERR_NOERR)
		log_err("the peer hands over, but the property Follows cannot be changed: %s", err.text);
	else if ((handover ? restart_for_handover(role, &err)
			   : act_control("RESTART", role->group, role->name, NULL, &err)) != SCHA_ERR_NOERR)
		log_err("the link to the peer has changed, but the role cannot restart: %s", err.text);
	_exit(0);
}
