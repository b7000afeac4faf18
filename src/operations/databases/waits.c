/* Steps that wait for the keepers.  Pure.  They have no deadline, because a copy may take any time. */
#include "operations/databases/steps.h"

#define TROUBLE_MS 15000 /* an instance that is faulted so long will not mend by itself */

typedef bool ready_fn(const struct database_view *db, const char *node, const struct instance_report *report);

static bool is_protected(const struct database_view *db, const char *node,
			 const struct instance_report *report)
{
	return instance_is_in_service(db, node, report) &&
	       (!report->protected || report->protected == SAID_YES);
}

static bool can_be_elected(const struct database_view *db, const char *node,
			   const struct instance_report *report)
{
	return report->complete == SAID_YES && !report->starting;
}

/* A primary whose commits wait is faulted, for as long as the first copy takes. */
static bool makes_progress(const struct resource_on_node *on, const struct resource_on_node *faulted)
{
	enum instance_role role = report_read(on->values).role;

	if (streq(on->status, "FAULTED"))
		return false;
	return role == INSTANCE_CREATING || role == INSTANCE_COPYING || role == INSTANCE_REWINDING ||
	       role == INSTANCE_UPGRADING || role == INSTANCE_CATCHING_UP ||
	       (role == INSTANCE_WAITING && report_read(faulted->values).protected);
}

/* node NULL: all instances that run. */
static enum step_result await_instances(struct runner *r, const char *node, ready_fn *is_ready)
{
	const struct resource_on_node *faulted = NULL;
	bool is_open = node && !instance_is_up(&r->db, node);

	if (runner_lasts(r, "down", is_open, ABSENCE_MS))
		return runner_fail(r, SCHA_ERR_STATE, "its instance on %s does not run; start it", node);
	FOR_ALL(on, r->db.instances->nodes) {
		const struct instance_report report = report_read(on->values);

		if ((node ? !streq(on->node, node) : !instance_is_up(&r->db, on->node)) ||
		    is_ready(&r->db, on->node, &report))
			continue;
		is_open = true;
		if (streq(on->status, "FAULTED") && (!faulted || !report.protected))
			faulted = on;
	}
	FOR_ALL(on, r->db.instances->nodes)
		faulted = faulted && !node && makes_progress(on, faulted) ? NULL : faulted;
	if (runner_lasts(r, "faulted", faulted, TROUBLE_MS) && faulted)
		return runner_fail(r, SCHA_ERR_STATE, "the instance on %s: %s", faulted->node,
				   faulted->message);
	return runner_await(r, !is_open);
}

enum step_result await_primary(struct runner *r)
{
	if (runner_lasts(r, "primary", !r->db.primary && !*r->db.role->election.primary, ABSENCE_MS))
		runner_note(r, "The operation waits for a primary; see clresourcegroup explain %s",
			    r->db.role_config->group);
	return runner_await(r, database_has_member(&r->db, r->db.primary));
}

enum step_result await_replicas(struct runner *r)
{
	return await_primary(r) ?: await_instances(r, NULL, instance_is_in_service);
}

enum step_result await_protection(struct runner *r)
{
	size_t running = 0;

	if (r->db.instances->nodes.n == 1)
		return await_replicas(r);
	FOR_ALL(on, r->db.instances->nodes)
		running += instance_is_up(&r->db, on->node);
	if (runner_lasts(r, "alone", running < 2, ABSENCE_MS))
		runner_note(r, "The operation waits for a second instance; see cluster database status");
	return await_primary(r) ?: await_instances(r, NULL, is_protected);
}

enum step_result await_instance(struct runner *r, const char *node)
{
	return await_primary(r) ?: await_instances(r, node, instance_is_in_service);
}

enum step_result await_node(struct runner *r)
{
	return await_instance(r, r->focus->node);
}

enum step_result await_data(struct runner *r)
{
	return await_instances(r, r->focus->node, can_be_elected);
}
