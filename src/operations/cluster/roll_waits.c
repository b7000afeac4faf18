/* What a roll waits for.  Pure.
 *
 * It waits without a limit while something is in motion: a method runs, or a replica catches up.  A fault
 * counts only while nothing is, because a group may be waiting for another one. */
#include "operations/cluster/busy.h"
#include "operations/cluster/roll_steps.h"

#define QUIET_MS 2000	 /* a shorter wait is not shown */
#define WORK_MS	 3600000 /* for a job or a backup */
#define PROOF_MS 10000

/* Each is a clause about the first case that was found; NULL: there is none. */
struct flaws {
	const char *absence, *motion, *fault;
};

#define FOUND(r, flaw, ...) ((flaw) = (flaw) ?: runner_text(r, __VA_ARGS__))

static struct roll_facts *facts(const struct runner *r)
{
	return RUNNER_FACTS(r, roll_facts);
}

static enum step_result await_none(struct runner *r, const char *name, const struct flaws *f)
{
	const char *first = f->absence ?: f->motion ?: f->fault;

	if (runner_lasts(r, runner_text(r, "%s: absence", name), f->absence, ROLL_ABSENCE_MS) ||
	    runner_lasts(r, runner_text(r, "%s: fault", name), first && first == f->fault, ABSENCE_MS))
		return runner_fail(r, SCHA_ERR_STATE, "%s", first);
	if (runner_lasts(r, name, first, QUIET_MS))
		r->work.progress = runner_text(r, "Waiting: %s", first);
	return first ? STEP_WAITS : STEP_DONE;
}

/* ---- nodes and operations ---- */

static void look_at_node(struct runner *r, const struct node_status *node, struct flaws *f)
{
	if (!node->member || node->leaving)
		FOUND(r, f->absence, "%s is not a member of the cluster", node->name);
}

static void look_at_cluster(struct runner *r, struct flaws *f)
{
	const struct status_reply *status = r->scene->status;

	FOR_ALL(node, status->nodes)
		if (!roll_leaves_out(node) || streq(node->name, facts(r)->node))
			look_at_node(r, node, f);
	FOR_ALL(one, status->operations)
		if (operation_is_open(one) && one->id != r->stored->id && !streq(one->kind, OPERATION_VERIFY))
			FOUND(r, f->motion, "the operation %s of database %s is open", one->kind,
			      one->database);
	if (status->has.open_change)
		FOUND(r, f->motion, "%s is changing the configuration", status->open_change.by);
}

enum step_result roll_await_node(struct runner *r)
{
	const struct node_status *node = status_machine(r->scene->status, facts(r)->node);
	struct flaws f = { 0 };

	if (!node->json)
		return runner_fail(r, SCHA_ERR_NODE, "%s was removed from the cluster", facts(r)->node);
	look_at_node(r, node, &f);
	return await_none(r, "node", &f);
}

/* ---- groups ---- */

static bool is_stopped_by_roll(const struct runner *r, const struct group_status *group)
{
	const struct node_status *home = status_machine(r->scene->status, group->bound.node);

	return home->standby_by_roll && roll_stops(r, group, home->name);
}

/* Those that are managed, and that neither an administrator nor the roll has switched off, with the device
 * groups.  For _cleanup_list_. */
static struct group_status_list wanted_groups(const struct runner *r)
{
	struct group_status_list wanted = { 0 };

	FOR_ALL(group, r->scene->status->device_groups)
		if (group_is_wanted(group))
			LIST_ADD(wanted, group);
	FOR_ALL(group, r->scene->status->groups)
		if (group_is_wanted(group) && !is_stopped_by_roll(r, group))
			LIST_ADD(wanted, group);
	return wanted;
}

static bool is_moving(const char *state)
{
	return text_after(state, "PENDING_") && !streq(state, "PENDING_ONLINE_BLOCKED");
}

static void look_for_motion(struct runner *r, const struct group_status *group, struct flaws *f)
{
	FOR_ALL(on, group->nodes)
		if (is_moving(on->state))
			FOUND(r, f->motion, "group %s is starting or stopping on %s", group->name, on->node);
}

static int64_t count_serving(const struct group_status *group)
{
	int64_t count = 0;

	FOR_ALL(on, group->nodes) {
		bool serves = streq(on->state, "ONLINE");

		FOR_ALL(resource, group->resources)
			serves &= !streq(resource_on(resource, on->node)->status, "FAULTED") ||
				  strlist_has(&resource->disabled_on, on->node);
		count += serves;
	}
	return count;
}

/* As many as at the beginning, unless it has fewer nodes now.  One is enough while the roll empties a node.
 */
static int64_t count_expected(const struct runner *r, const struct group_status *group)
{
	int64_t before = ju_int(facts(r)->serving, group->name, 1), usable = 0;
	const struct group_config *config = NULL;

	if (before <= 1)
		return before;
	FOR_ALL(on, group->nodes) {
		const struct node_status *node = status_machine(r->scene->status, on->node);

		if (node->standby_by_roll)
			return 1;
		usable += !*node->standby;
	}
	config = FIND(r->scene->config->groups, name, group->name) ?: &no_group_config;
	before = MIN(before, (int64_t)strtol(ju_str(config->properties, "Desired_primaries", "1"), NULL, 10));
	return before > 1 && usable > 1 ? MIN(before, usable) : 1;
}

static void look_at_group(struct runner *r, const struct group_status *group, struct flaws *f)
{
	int64_t serving = count_serving(group), expected = count_expected(r, group);

	look_for_motion(r, group, f);
	if (serving < expected)
		FOUND(r, f->fault, "group %s %s; see cluster status", group->name,
		      serving ? "serves on fewer nodes than before" : "does not serve");
}

/* After a power cut a group may start on a node on standby, and leave when another node is ready. */
enum step_result roll_await_empty(struct runner *r)
{
	_cleanup_list_ struct group_status_list groups = wanted_groups(r);
	struct flaws f = { 0 };

	FOR_ALL(group, groups)
		FOR_ALL(on, group->nodes)
			if (streq(status_machine(r->scene->status, on->node)->name, facts(r)->node) &&
			    !streq(on->state, "OFFLINE"))
				FOUND(r, f.fault, "group %s stays on %s; see clresourcegroup explain %s",
				      group->name, on->node, group->name);
	return roll_await_whole(r) ?: await_none(r, "empty", &f);
}

/* ---- is the change good? ---- */

static bool needs_proof(const struct runner *r, const struct group_status *group)
{
	bool is_listed = false;

	FOR_ALL(on, group->nodes) {
		const char *machine = status_machine(r->scene->status, on->node)->name;

		if (streq(machine, facts(r)->node))
			is_listed = true;
		else if (roll_is_pending(r, machine))
			return false;
	}
	return is_listed && !group->has.bound && count_expected(r, group);
}

/* Changes with each move and each restart, also if the clock has stepped back. */
static int64_t sum_of_cures(const struct group_status *group)
{
	int64_t sum = group->moved_at;

	FOR_ALL(resource, group->resources)
		FOR_ALL(on, resource->nodes)
			sum += on->restarted_at;
	return sum;
}

/* A fault comes back within PROOF_MS after each cure, or else the group is well for that long. */
static enum step_result await_proof_of(struct runner *r, const struct group_status *group)
{
	const char *name = runner_text(r, "proof %s %lld", group->name, (long long)sum_of_cures(group));
	struct flaws f = { 0 };

	look_at_group(r, group, &f);
	if (runner_lasts(r, name, !f.motion && !f.fault, PROOF_MS))
		return STEP_DONE;
	r->work.progress = runner_text(r, "Watching group %s on the changed nodes", group->name);
	return STEP_WAITS;
}

/* Without a command and a reboot, the roll changes no node. */
enum step_result roll_await_proof(struct runner *r)
{
	_cleanup_list_ struct group_status_list groups = wanted_groups(r);
	const char *unproved = NULL;

	FOR_ALL(group, groups)
		if ((facts(r)->command.n || facts(r)->reboots) && needs_proof(r, group) &&
		    await_proof_of(r, group))
			unproved = unproved ?: group->name;
	if (runner_lasts(r, "unproved", unproved, ABSENCE_MS))
		return runner_fail(
			r, SCHA_ERR_STATE,
			"group %s does not stay well on the changed nodes; see cluster timeline -g %s",
			unproved, unproved);
	return runner_await(r, !unproved);
}

/* ---- jobs and backups ---- */

/* A job may run without a break.  So only the run counts that this step has seen first. */
enum step_result roll_await_work(struct runner *r)
{
	_cleanup_json_ json_t *work = node_busy_with(r->scene->status, facts(r)->node);
	const char *name, *awaited = NULL;
	json_t *run;

	json_object_foreach(work, name, run) {
		const char *first = runner_text(r, "first run of %s", name);

		if (!json_object_get(r->memory->times, first))
			json_object_set(r->memory->times, first, run);
		if (json_equal(json_object_get(r->memory->times, first), run) &&
		    !runner_lasts(r, name, true, WORK_MS))
			awaited = awaited ?: runner_text(r, "%s", name);
	}
	if (awaited) {
		r->work.progress = runner_text(r, "Waiting: %s runs on %s", awaited, facts(r)->node);
		return STEP_WAITS;
	}
	json_object_foreach(work, name, run)
		runner_note(r, "Warning: %s still runs on %s, and is interrupted", name, facts(r)->node);
	return STEP_DONE;
}

/* ---- databases ---- */

static bool is_catching_up(const struct instance_report *report)
{
	return report->role == INSTANCE_COPYING || report->role == INSTANCE_REWINDING ||
	       report->role == INSTANCE_CATCHING_UP ||
	       (report->role == INSTANCE_REPLICA && report->serves != READERS_YES);
}

/* No baseline excuses an instance: the next node may have the last good copy. */
static void look_at_database(struct runner *r, const struct database_view *db, struct flaws *f)
{
	const char *name = db->config->name;

	FOR_ALL(on, db->instances->nodes) {
		const struct instance_report report = report_read(on->values);
		bool is_faulted = streq(on->status, "FAULTED");

		if (!instance_is_up(db, on->node))
			continue;
		if (!is_faulted && is_catching_up(&report))
			FOUND(r, f->motion, "database %s is catching up on %s", name, on->node);
		else if (is_faulted || !instance_is_in_service(db, on->node, &report) ||
			 (report.protected && report.protected != SAID_YES &&
			  database_other_replicas(db, NULL)))
			FOUND(r, f->fault, "database %s is not ready on %s; see cluster database status %s",
			      name, on->node, name);
	}
}

static void look_at_databases(struct runner *r, const struct group_status *group, struct flaws *f)
{
	FOR_ALL(resource, group->resources) {
		bool is_instance = false;
		struct database_view db;

		FOR_ALL(on, resource->nodes)
			is_instance |= report_elected_by(on->values) != NULL;
		if (is_instance &&
		    database_view_find(r->scene->config, r->scene->status, resource->name, &db) &&
		    group_is_wanted(database_group(&db, db.role_config->group)))
			look_at_database(r, &db, f);
	}
}

enum step_result roll_await_whole(struct runner *r)
{
	_cleanup_list_ struct group_status_list groups = wanted_groups(r);
	struct flaws f = { 0 };

	look_at_cluster(r, &f);
	FOR_ALL(group, groups) {
		look_at_databases(r, group, &f);
		look_at_group(r, group, &f);
	}
	return await_none(r, "whole", &f);
}

/* ---- the findings of cluster check ---- */

static enum step_result run_cluster_check(struct runner *r)
{
	return runner_request(r, ju_pack("{ss}", "op", "cluster_check"), "cluster roll");
}

static const char *finding_key(struct runner *r, const struct group_status *group,
			       const struct group_finding *finding)
{
	return runner_text(r, "%s %s", group->name, finding->node);
}

/* The cluster repeats the check of an unfit node by itself. */
enum step_result roll_await_fit(struct runner *r)
{
	_cleanup_list_ struct group_status_list groups = wanted_groups(r);
	enum step_result result = run_cluster_check(r);
	struct flaws f = { 0 };

	FOR_ALL(group, groups)
		FOR_ALL(finding, group->findings)
			if (finding->unfit &&
			    streq(status_machine(r->scene->status, finding->node)->name, facts(r)->node) &&
			    !json_object_get(facts(r)->unfit, finding_key(r, group, finding)))
				FOUND(r, f.fault, "%s is no longer fit for group %s: %s", finding->node,
				      group->name, finding->text);
	return result ?: await_none(r, "fit", &f);
}

/* ---- the baseline ---- */

static void note_baseline(struct runner *r, const struct group_status *group)
{
	int64_t serving = count_serving(group);

	if (serving != 1)
		ju_set_int(facts(r)->serving, group->name, serving);
	if (!serving)
		runner_note(r, "Warning: group %s does not serve now, so the roll does not wait for it",
			    group->name);
	FOR_ALL(finding, group->findings)
		if (finding->unfit)
			ju_set_bool(facts(r)->unfit, finding_key(r, group, finding), true);
}

/* A roll that goes on after a failure keeps its baseline.  Else it would excuse the damage that has stopped
 * it, and do the same to the next node. */
enum step_result roll_take_baseline(struct runner *r)
{
	_cleanup_list_ struct group_status_list groups = wanted_groups(r);
	struct flaws f = { 0 };
	enum step_result result;

	if (facts(r)->serving)
		return STEP_DONE;
	look_at_cluster(r, &f);
	FOR_ALL(group, groups)
		look_for_motion(r, group, &f);
	result = await_none(r, "baseline", &f) ?: run_cluster_check(r);
	if (result != STEP_DONE)
		return result;
	facts(r)->serving = runner_object(r);
	facts(r)->unfit = runner_object(r);
	FOR_ALL(group, groups)
		note_baseline(r, group);
	return STEP_DONE;
}
