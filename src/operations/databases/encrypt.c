/* The operation "encrypt-replication".  Pure.  First all servers offer TLS, for which some must restart. Only
 * then do the replicas insist on it.  A server that is down meanwhile starts with TLS. */
#include "operations/databases/steps.h"

static enum tls_state wanted(const struct runner *r)
{
	return tls_state_of_property(database_value(&r->db, "Replication_tls"));
}

static enum step_result set_tls(struct runner *r, const char *value)
{
	return runner_set(r, r->db.config->name, ju_pack("{ss}", "Replication_tls", value), true);
}

/* A copy may take any time, so only a server in service can be late. */
static enum step_result await_state(struct runner *r, enum tls_state state)
{
	enum step_result result = await_replicas(r);
	const struct resource_on_node *late = NULL;

	FOR_ALL(on, r->db.instances->nodes)
		if (!result && instance_is_up(&r->db, on->node) && report_read(on->values).tls < state)
			late = on;
	if (runner_lasts(r, "late", late, ABSENCE_MS) && late)
		return runner_fail(r, SCHA_ERR_STATE,
				   "the server on %s has not enabled TLS (%s); see cluster database log",
				   late->node, late->message);
	return result ?: runner_await(r, !late);
}

static enum step_result offer(struct runner *r)
{
	return (wanted(r) == TLS_OFF ? set_tls(r, "OFFERED") : STEP_DONE)
		       ?: await_state(r, TLS_NEEDS_RESTART);
}

static enum step_result withdraw(struct runner *r)
{
	return RUNNER_FACTS(r, restart_facts)->was_off && wanted(r) == TLS_OFFERED ? set_tls(r, "OFF")
										   : STEP_DONE;
}

static bool none_needs_restart(const struct runner *r)
{
	FOR_ALL(on, r->db.instances->nodes)
		if (report_read(on->values).tls == TLS_NEEDS_RESTART)
			return false;
	return true;
}

static enum step_result choose_primary(struct runner *r)
{
	bool must_restart = database_report(&r->db, r->db.primary).tls == TLS_NEEDS_RESTART;

	return await_replicas(r) ?: must_restart ? restart_choose_primary(r) : STEP_DONE;
}

static bool primary_is_done(const struct runner *r)
{
	return !RUNNER_FACTS(r, restart_facts)->term || restart_has_new_primary(r);
}

static bool is_required(const struct runner *r)
{
	return wanted(r) == TLS_REQUIRED;
}

static enum step_result require(struct runner *r)
{
	return await_state(r, TLS_OFFERED) ?: set_tls(r, "REQUIRED");
}

static enum step_result reconnect(struct runner *r)
{
	return await_state(r, TLS_REQUIRED);
}

static const struct operation_step steps[] = {
	{ "offer", "letting the servers offer TLS", NULL, offer, withdraw, .insists = true },
	{ "replicas", "restarting the replicas", none_needs_restart, restart_where_needed, NULL, SHOWS_NODE },
	{ "choose", "choosing the next primary", none_needs_restart, choose_primary },
	{ "primary", "restarting the primary", primary_is_done, restart_primary },
	{ "settle", "waiting for the replicas", NULL, restart_await_all, NULL, SHOWS_REPLICAS },
	{ "again", "restarting the replicas that were left out", none_needs_restart, restart_where_needed,
	  NULL, SHOWS_NODE },
	{ "require", "letting the servers require TLS", is_required, require, .insists = true },
	{ "reconnect", "waiting until all replicas use TLS", NULL, reconnect, .is_final = true },
	{ 0 },
};

const struct operation_kind operation_encrypt = { "encrypt-replication", "encrypt the replication of", steps,
						  &restart_facts_shape, is_required };
