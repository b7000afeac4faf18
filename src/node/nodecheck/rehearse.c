/* rehearse RESOURCE STEPS: runs the Validate method of a resource that a dry run only plans.
 *
 * STEPS are requests, as JSON; the last one creates or changes the resource.  They run in a simulation of the
 * cluster.  When that calls Validate on this node, this process becomes the real method. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>

#include "api/lib/ask.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/shapes/forecast.h"
#include "core/ops/ops.h"
#include "core/ops/simulation.h"
#include "core/rgm/rgm.h"

#define PLAN_FD_MIN 100 /* scripts use low descriptors by number */

struct rehearsal {
	const char *resource;
	json_t *steps;
	const struct snapshot_reply *snapshot;
};

[[noreturn]] static void fail(const char *what, const char *why)
{
	(void)fprintf(stderr, "%s: %s\n", what, why);
	exit(1);
}

static void plan_group(const struct rgm *rgm, const char *name, int64_t now_ms, json_t *plan)
{
	json_t *json = rgm_group_json(rgm, name);
	_cleanup_shape_ const struct get_group_reply *group = get_group_reply_read(json);

	if (!json)
		return;
	ju_set_new(json, "params", rgm_group_params());
	ju_set_new(ju_obj(plan, "group"), name, json);
	FOR_ALL(resource, group->resources)
		ju_set_new(ju_obj(plan, "resource"), resource,
			   rgm_resource_json(rgm, resource, name, now_ms));
}

/* Agents name a type with or without its version. */
static void plan_type(const struct rgm *rgm, const char *name, json_t *plan)
{
	json_t *type = rgm_type_json(rgm, name);

	if (!type)
		return;
	ju_set_new(type, "params", rgm_type_params(rgm, name));
	ju_set_new(ju_obj(plan, "type"), name, type);
	ju_set_new(ju_obj(plan, "type"), ju_str(type, "name", ""), json_incref(type));
}

/* See ASK_PLAN. */
static void export_plan(const struct rehearsal *r, const struct rgm *rgm)
{
	_cleanup_json_ json_t *cluster = rgm_cluster_json(rgm);
	json_t *lists = ju_pack("{sO,sO}", "groups", ju_arr(cluster, "groups"), "unmanaged",
				ju_arr(cluster, "unmanaged"));
	_cleanup_json_ json_t *plan =
		ju_pack("{s{},s{},s{},so}", "resource", "group", "type", "cluster", lists);
	_cleanup_close_ int file = memfd_create("plan", MFD_CLOEXEC);
	int inherited = fcntl(file, F_DUPFD, PLAN_FD_MIN);
	_cleanup_free_ char *path = xasprintf("/proc/%d/fd/%d", getpid(), inherited);

	for (size_t i = 0; i < json_array_size(r->steps); i++) {
		plan_group(rgm, ju_str(json_array_get(r->steps, i), "rg", ""), r->snapshot->at, plan);
		plan_type(rgm, ju_str(json_array_get(r->steps, i), "type", ""), plan);
	}
	if (inherited < 0 || json_dumpfd(plan, file, JSON_COMPACT) < 0 || setenv(ASK_PLAN, path, 1) < 0)
		fail("cannot store the planned objects", strerror(errno));
}

static void on_method(void *ctx, const struct simulation_run *run, struct simulation_end *ret)
{
	const struct rehearsal *r = ctx;
	_cleanup_(strlist_done) struct strlist argv = { 0 };

	if (!streq(run->method, "Validate") || !streq(run->rs, r->resource) ||
	    !streq(run->node_name, r->snapshot->self))
		return;
	FOR_ALL(word, *run->argv)
		strlist_add(&argv, word);
	assert(argv.v);
	export_plan(r, run->rgm);
	/* As for every method, the programs beside it need no path. */
	_cleanup_free_ char *path = xasprintf("%s:%.*s", getenv("PATH") ?: "/usr/bin",
					      (int)(basename(argv.v[0]) - argv.v[0]), argv.v[0]);

	if (setenv("PATH", path, 1) == 0)
		execvp(argv.v[0], argv.v);
	fail(argv.v[0], strerror(errno));
}

static struct simulation *begin_simulation(struct rehearsal *r, int64_t level)
{
	struct simulation *simulation =
		simulation_new(&(struct simulation_config){ .wall_ms = r->snapshot->at,
							    .detect_ms = (uint32_t)r->snapshot->detect_ms,
							    .takeover_ms = (uint32_t)r->snapshot->takeover_ms,
							    .level = (uint32_t)level,
							    .method = on_method,
							    .ctx = r });
	struct err err = { 0 };

	FOR_ALL(entry, r->snapshot->tables)
		simulation_table(simulation, entry->table, (uint64_t)entry->generation, entry->data);
	if (simulation_continue(simulation, r->snapshot->state, &err) < 0)
		fail("cannot simulate the cluster", err.text);
	return simulation;
}

static void run_step(struct simulation *simulation, const json_t *step)
{
	uint32_t from = nodeset_next(simulation_members(simulation), 0);
	struct err err = { 0 };
	enum op_right right;

	if (ops_check(step, &right, &err) < 0)
		fail("a step is wrong", err.text);
	if (ops_changes_cluster(ju_str(step, "op", "")) || !from)
		fail(ju_str(step, "op", ""), "this step cannot be simulated");
	(void)simulation_request(simulation, from, step, "rehearse");
	if (simulation_settle(simulation, &err) < 0)
		fail("cannot simulate the steps", err.text);
	FOR_EACH_READ(forecast_step, fact, simulation_facts(simulation))
		if (streq(fact->e, "answer") && fact->code)
			fail("a step is refused", fact->text);
}

int main(int argc, char **argv)
{
	_cleanup_json_ json_t *steps = argc == 3 ? json_loads(argv[2], 0, NULL) : NULL;
	_cleanup_shape_ const struct snapshot_reply *snapshot = NULL;
	_cleanup_shape_ const struct status_reply *status = NULL;
	struct simulation *simulation;
	struct err err = { 0 };
	struct rehearsal r;

	if (!json_is_array(steps)) {
		(void)fprintf(stderr, "usage: rehearse RESOURCE STEPS\n");
		return 2;
	}
	if (ASK_READ("Snapshot", NULL, snapshot_reply, &snapshot, &err) != SCHA_ERR_NOERR ||
	    ASK_READ("Status", NULL, status_reply, &status, &err) != SCHA_ERR_NOERR)
		fail("cannot read the state of the cluster", err.text);
	r = (struct rehearsal){ .resource = argv[1], .steps = steps, .snapshot = snapshot };
	simulation = begin_simulation(&r, status->level);
	for (size_t i = 0; i < json_array_size(steps); i++)
		run_step(simulation, json_array_get(steps, i));
	simulation_free(simulation);
	return 0; /* the real change would run no Validate here */
}
