/* Init, Fini and Boot: methods that run on the nodes of Init_nodes, whether the group is online there or not.
 *
 *   Init   the resource becomes managed, or the node joins its node set; runs on the present members
 *   Fini   the resource becomes unmanaged or is removed, or the node leaves its node set
 *   Boot   a node has joined the cluster; groups in RG_dependencies go first
 *
 * Every member works out from the same table or event which nodes have methods to run.  It counts them for each group and node: `owed`.
 * The node runs them, batch after batch, and reports how far it is: `prepared`.  While the two differ, the group does not start on the
 * node (placement.c), and the request that caused the methods is not answered.  A failure is only logged.  When Fini runs, the resource
 * has left the table already.  So a job has a copy of its arguments, and of the resource's properties, which Fini may ask for. */
#include "core/rgm/boot.h"
#include "core/rgm/containers.h"
#include "core/rgm/deps.h"
#include "core/rgm/method_exec.h"

#include <stdio.h>

struct rg_job {
	enum rt_method method;
	char          *rs;
	json_t        *argv;
	json_t        *answer;          /* Fini: the result of rgm_resource_json() before the removal; else NULL */
	int64_t        timeout, started_ms;
	uint64_t       run;             /* 0: waits */
	unsigned       batch;
	bool           on_machine;
};

struct managed { char *name; const struct rt *rt; nodeset nodes; int64_t fini_timeout; struct rgm_rg *rg; json_t *answer; bool on_machine; };
struct managed_list { struct managed *v; size_t n; };

/* ---- which resources are managed, and on which nodes ---- */

nodeset rs_init_nodes(const struct rgm_rg *rg, const struct rt *rt)
{
	const struct rgm *rgm = rg->rgm;
	nodeset set = 0;

	if (rt->init_nodes == INIT_RG_PRIMARIES)
		set = rg_nodelist(rg);
	else if (!rt->installed_nodes.n)
		return rgm->configured | rg_nodelist(rg);
	for (size_t i = 0; rt->init_nodes != INIT_RG_PRIMARIES && i < rt->installed_nodes.n; i++) {
		uint32_t id = rgm_node_id(rgm, rt->installed_nodes.v[i]);

		set |= id ? node_bit(id) : 0;
	}
	return set;
}

static void add_managed(struct managed_list *list, struct rgm_rg *rg)
{
	for (size_t i = 0; rg->managed && !rg->rgm->is_draft && i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];
		bool asked = rs->rt->methods[METHOD_FINI] && nodeset_has(rs_init_nodes(rg, rs->rt), rg->rgm->self);

		if (!rs->rt->methods[METHOD_INIT] && !rs->rt->methods[METHOD_FINI])
			continue;
		list->v = xrealloc(list->v, (list->n + 1) * sizeof *list->v);
		list->v[list->n++] = (struct managed) { .name = xstrdup(rs->name), .rt = rs->rt, .nodes = rs_init_nodes(rg, rs->rt),
							.fini_timeout = rs_method_timeout(rs, METHOD_FINI), .rg = rg,
							.on_machine = runs_on_machine(rs->rt, rs),
							.answer = asked ? rgm_resource_json(rg->rgm, rs->name, NULL, rg->rgm->now_ms) : NULL };
	}
}

struct managed_list *boot_before(struct rgm *rgm, struct rgm_rg *rg)
{
	struct managed_list *list = xcalloc(1, sizeof *list);

	if (rg)
		add_managed(list, rg);
	for (size_t g = 0; !rg && g < rgm->rg_count; g++)
		add_managed(list, rgm->rgs[g]);
	return list;
}

static nodeset nodes_in(const struct managed_list *list, const struct rgm_rg *rg, const char *name)
{
	for (size_t i = 0; i < list->n; i++)
		if (list->v[i].rg == rg && streq(list->v[i].name, name))
			return list->v[i].nodes;
	return 0;
}

/* ---- jobs of this node ---- */

static void job_done(struct rg_job *job)
{
	free(job->rs);
	json_decref(job->argv);
	json_decref(job->answer);
}

void boot_forget(struct rgm_rg *rg)
{
	while (rg->here.job_count)
		job_done(&rg->here.jobs[--rg->here.job_count]);
	free(rg->here.jobs);
	rg->here.jobs = NULL;
}

/* The types of OCF agents and units have methods that they do not declare.  Returns the program; NULL: none. */
static const char *implied_program(const struct rt *rt, enum rt_method method)
{
	const char *start = rt->methods[method] ? "" : rt->methods[METHOD_START] ?: "";

	if (method == METHOD_BOOT && streq(start, "ocf_start"))
		return "ocf_boot";
	if ((method == METHOD_BOOT || method == METHOD_INIT) && streq(start, "unit_start"))
		return "unit_boot";
	return NULL;
}

static json_t *job_argv(const struct rgm_rg *rg, const struct rt *rt, const char *rs, enum rt_method method)
{
	const char *implied = implied_program(rt, method);
	json_t *argv = method_argv(rg->rgm, rt, implied ? METHOD_START : method, rs, rg->name);

	if (implied)
		json_array_set_new(argv, 0, json_sprintf("%s/%s", rt->basedir, implied));
	return argv;
}

static void add_job(struct rgm_rg *rg, const struct rt *rt, const char *rs, enum rt_method method, int64_t timeout,
		    const struct managed *was)
{
	bool on_machine = was ? was->on_machine : runs_on_machine(rt, rg_rs_find(rg, rs));

	rg->here.jobs = xrealloc(rg->here.jobs, (rg->here.job_count + 1) * sizeof *rg->here.jobs);
	rg->here.jobs[rg->here.job_count++] = (struct rg_job) { .method = method, .rs = xstrdup(rs),
						      .argv = job_argv(rg, rt, rs, method), .timeout = timeout,
						      .answer = was ? json_incref(was->answer) : NULL, .batch = rg->here.job_batch,
						      .on_machine = on_machine };
}

/* Notes that the method must run on these nodes, and adds a job if this node is one of them.  was: for Fini; else NULL. */
static void owe(struct rgm_rg *rg, const struct rt *rt, const char *rs, enum rt_method method, nodeset nodes, int64_t timeout,
		const struct managed *was, nodeset *owing)
{
	nodes &= rgm_running_nodes(rg->rgm);
	if (!(rt->methods[method] || implied_program(rt, method)) || !nodes)
		return;
	*owing |= nodes;
	if (nodeset_has(nodes, rg->rgm->self))
		add_job(rg, rt, rs, method, timeout, was);
}

static void count(struct rgm_rg *rg, nodeset owing)
{
	for (uint32_t id = nodeset_next(owing, 0); id; id = nodeset_next(owing, id))
		rg->all.on[id].owed++;
	if (owing)
		rg_raise_version(rg);
	rg->here.job_batch++;
}

static void compare_group(struct rgm_rg *rg, const struct managed_list *before, const struct managed_list *after)
{
	nodeset owing = 0;

	for (size_t i = 0; i < before->n; i++) {
		const struct managed *m = &before->v[i];
		nodeset gone = m->nodes & ~nodes_in(after, rg, m->name);

		if (m->rg == rg)
			owe(rg, m->rt, m->name, METHOD_FINI, gone, m->fini_timeout, m, &owing);
	}
	if (owing)
		rg->here.job_batch++;        /* all Fini methods end before the first Init */
	for (size_t i = 0; i < after->n; i++) {
		const struct managed *m = &after->v[i];
		const struct rgm_rs *rs = m->rg == rg ? rg_rs_find(rg, m->name) : NULL;

		if (rs)
			owe(rg, m->rt, m->name, METHOD_INIT, m->nodes & ~nodes_in(before, rg, m->name),
			    rs_method_timeout(rs, METHOD_INIT), NULL, &owing);
	}
	count(rg, owing);
}

static void managed_free(struct managed_list *list)
{
	for (size_t i = 0; i < list->n; i++) {
		free(list->v[i].name);
		json_decref(list->v[i].answer);
	}
	free(list->v);
	free(list);
}

/* rg: the group that has a new table; NULL: any may have changed. */
void boot_after(struct rgm *rgm, struct rgm_rg *rg, struct managed_list *before, struct core_update *u)
{
	struct managed_list *after = boot_before(rgm, rg);

	if (rg && (before->n || after->n))
		compare_group(rg, before, after);
	for (size_t g = 0; !rg && g < rgm->rg_count && (before->n || after->n); g++)
		compare_group(rgm->rgs[g], before, after);
	managed_free(before);
	managed_free(after);
	if (u && rg && rg->here.job_count)
		boot_advance(rgm, rg, u);
	for (size_t g = 0; u && !rg && g < rgm->rg_count; g++)
		if (rgm->rgs[g]->here.job_count)
			boot_advance(rgm, rgm->rgs[g], u);
}

void boot_joined(struct rgm *rgm, uint32_t id, struct core_update *u)
{
	deps_index(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];
		nodeset owing = 0;

		for (size_t i = 0; rg->managed && i < rg->rs_count; i++)
			owe(rg, rg->rs[i]->rt, rg->rs[i]->name, METHOD_BOOT, rs_init_nodes(rg, rg->rs[i]->rt) & node_bit(id),
			    rs_method_timeout(rg->rs[i], METHOD_BOOT), NULL, &owing);
		count(rg, owing);
	}
	for (size_t g = 0; g < rgm->rg_count; g++)
		boot_advance(rgm, rgm->rgs[g], u);
}

/* ---- running ---- */

static bool boots(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->here.job_count; i++)
		if (rg->here.jobs[i].method == METHOD_BOOT)
			return true;
	return false;
}

static bool waits_for_group(const struct rgm_rg *rg)
{
	if (rg->here.jobs[0].method == METHOD_BOOT)
		deps_index(rg->rgm);
	for (size_t i = 0; rg->here.jobs[0].method == METHOD_BOOT && i < rg->link_count; i++)
		if (rg->links[i].kind == LINK_DEPENDENCY && rg->links[i].target && boots(rg->links[i].target))
			return true;
	return false;
}

static void launch_job(struct rgm *rgm, struct rgm_rg *rg, struct rg_job *job, struct core_update *u)
{
	job->run = exec_begin_run(rg);
	job->started_ms = rgm->now_ms;
	core_note(u, "notice", "launching method <%s> for resource <%s>, resource group <%s>, timeout <%lld> seconds",
	       rt_method_names[job->method], job->rs, rg->name, (long long)job->timeout);
	exec_launch(rgm, job->on_machine, (struct method_run) { .run = (int64_t)job->run, .rg = rg->name, .rs = job->rs,
		    .method = rt_method_names[job->method], .timeout = job->timeout }, json_incref(job->argv), u);
}

/* Runs one batch after the other, each in parallel.  After the last one the node reports how far it is. */
void boot_advance(struct rgm *rgm, struct rgm_rg *rg, struct core_update *u)
{
	uint64_t owed = rg->all.on[rgm->self].owed;

	if (!rg->here.job_count && owed != rg->all.on[rgm->self].prepared && owed != rg->here.told_prepared) {
		rg->here.told_prepared = owed;
		u_send(u, RGM_PREPARED, &(struct rgm_prepared) { .rg = rg->name, .n = owed });
	}
	if (!rg->here.job_count || waits_for_group(rg))
		return;
	for (size_t i = 0; i < rg->here.job_count && rg->here.jobs[i].batch == rg->here.jobs[0].batch; i++)
		if (exec_is_checking(rgm, rg->here.jobs[i].rs))
			exec_make_way(rgm, rg->here.jobs[i].rs, u);
		else if (!rg->here.jobs[i].run)
			launch_job(rgm, rg, &rg->here.jobs[i], u);
}

static void note_job(const struct rgm_rg *rg, const struct rg_job *job, const struct method_result *result, struct core_update *u)
{
	if (result->timed_out || result_exit(result) != 0)
		core_note(u, "error", "Method <%s> of resource <%s>, resource group <%s> %s; the cluster takes no further action",
		       rt_method_names[job->method], job->rs, rg->name, result->timed_out ? "timed out" : "failed");
	note_stuck(rt_method_names[job->method], job->rs, result, u);
	if (*result->output)
		core_note(u, "notice", "method <%s> of resource <%s> wrote: %.800s", rt_method_names[job->method], job->rs, result->output);
}

static void end_job(struct rgm *rgm, struct rgm_rg *rg, size_t at, const struct method_result *result, struct core_update *u)
{
	bool boot = rg->here.jobs[at].method == METHOD_BOOT;

	note_job(rg, &rg->here.jobs[at], result, u);
	job_done(&rg->here.jobs[at]);
	memmove(rg->here.jobs + at, rg->here.jobs + at + 1, (--rg->here.job_count - at) * sizeof *rg->here.jobs);
	boot_advance(rgm, rg, u);
	for (size_t i = 0; boot && !boots(rg) && i < rg->linked_by_count; i++)
		boot_advance(rgm, rg->linked_by[i], u);
	exec_run_next(rgm, rg, u);
}

bool boot_ran(struct rgm_rg *rg, uint64_t run, const struct method_result *result, struct core_update *u)
{
	for (size_t i = 0; i < rg->here.job_count; i++)
		if (rg->here.jobs[i].run == run) {
			end_job(rg->rgm, rg, i, result, u);
			return true;
		}
	return false;
}

/* ---- asking ---- */

bool rg_unprepared(const struct rgm_rg *rg, uint32_t id)
{
	return rg->all.on[id].owed != rg->all.on[id].prepared;
}

nodeset rg_unprepared_nodes(const struct rgm_rg *rg)
{
	nodeset set = 0;

	for (size_t i = 0; i < rg->node_count; i++)
		if (rg_unprepared(rg, rg->nodelist[i]))
			set |= node_bit(rg->nodelist[i]);
	return set & rgm_up_nodes(rg->rgm);
}

json_t *boot_leaving(const struct rgm *rgm, const char *name, const char *group)
{
	for (size_t g = 0; g < rgm->rg_count; g++)
		for (size_t i = 0; i < rgm->rgs[g]->here.job_count; i++) {
			const struct rg_job *job = &rgm->rgs[g]->here.jobs[i];

			if (job->answer && streq(job->rs, name) && (!group || streq(group, rgm->rgs[g]->name)))
				return json_incref(job->answer);
		}
	return NULL;
}

/* Does a resource with this name have an Init, Fini or Boot method on this node that waits or runs? */
bool boot_holds(const struct rgm_rs *rs) { return boot_has_job(rs->rg, rs->name); }

bool boot_has_job(const struct rgm_rg *rg, const char *rs)
{
	for (size_t i = 0; i < rg->here.job_count; i++)
		if (streq(rg->here.jobs[i].rs, rs))
			return true;
	return false;
}
