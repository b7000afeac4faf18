/* The quorum and the groups are judged by the functions of cluster simulate --leave. */
#include "cmd/forecast/check_stop.h"

#include <stdio.h>

#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "cmd/forecast/simulate.h"
#include "core/rgm/copies.h"
#include "observe/events/status.h"
#include "operations/cluster/busy.h"

#define WHAT "check the stop"

static void verdict_done(struct stop_verdict *v)
{
	strlist_done(&v->nodes);
	strlist_done(&v->absent);
	strlist_done(&v->stranded);
	strlist_done(&v->commits_wait);
	strlist_done(&v->waits_for_disks);
	strlist_done(&v->interrupted);
	free((char *)v->loss);
}

static int read_nodes(const struct cmdline *line, const struct view *view, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r = EXIT_OK;

	if (line->operands.n)
		r = VIEW_PICK_NAMES(line, view->status->nodes, "node", &names);
	else
		strlist_add(&names, view->status->self);
	FOR_ALL(name, names)
		strlist_add_once(ret, name);
	return r;
}

static int check_quorum(const struct cmdline *line, const struct simulate *f, nodeset stopped,
			struct stop_verdict *v)
{
	struct side rest = { 0 };
	int r = simulate_side(line, f, simulate_members(f) & ~stopped, 0, NULL, &rest);

	FOR_ALL(node, simulate_status(f)->nodes)
		if (!nodeset_has(rest.nodes, (uint32_t)node->id) && !strlist_has(&v->nodes, node->name))
			strlist_add(&v->absent, node->name);
	v->keeps_quorum = rest.survives;
	FOR_ALL(node, (rest.split ?: &no_split_reply)->waits_for_disks)
		strlist_add(&v->waits_for_disks, node);
	shape_free(rest.split);
	return r;
}

static void add_unstoppable(const struct status_reply *status, const struct group_status_list *groups,
			    struct stop_verdict *v)
{
	FOR_ALL(group, *groups)
		FOR_ALL(on, group->nodes)
			if (streq(on->state, "ERROR_STOP_FAILED") &&
			    strlist_has(&v->nodes, status_machine(status, on->node)->name))
				strlist_add_once(&v->stranded, group->name);
}

static void check_groups(struct simulate *f, nodeset stopped, struct stop_verdict *v)
{
	const struct status_reply *status = simulate_status(f);
	_cleanup_json_ json_t *json = NULL;
	_cleanup_shape_ const struct forecast *result = NULL;

	v->loss = rgm_why_primary_stays(simulation_rgm(simulate_simulation(f)), stopped);
	FOR_EACH_NODE(id, stopped)
		simulation_leave(simulate_simulation(f), id);
	simulate_settle(f);
	json = simulate_json(f);
	result = forecast_read(json);
	FOR_ALL(group, result->groups) {
		if (!forecast_strands(group))
			continue;
		strlist_add_once(&v->stranded, group->group);
		if (group->after.n && simulation_stalls_commits(simulate_simulation(f), group->group))
			strlist_add_once(&v->commits_wait, group->group);
	}
	add_unstoppable(status, &status->device_groups, v);
	add_unstoppable(status, &status->groups, v);
}

static void add_interrupted(const struct status_reply *status, const char *node, struct stop_verdict *v)
{
	_cleanup_json_ json_t *work = node_busy_with(status, node);
	const char *name;
	json_t *run;

	json_object_foreach(work, name, run)
		strlist_add(&v->interrupted, name);
}

static int judge(const struct cmdline *line, const struct status_reply *status, struct stop_verdict *v)
{
	struct simulate *f = NULL;
	nodeset stopped = 0;
	int r;

	if (*status->waiting_for && (v->nodes.n > 1 || !strlist_has(&v->nodes, status->self)))
		return command_failed(
			line, EXIT_NOT_MEMBER, WHAT,
			"this node is not a member and knows nothing of the others; ask on a member");
	if (!*status->waiting_for && client_need_current(line, WHAT, status) != EXIT_OK)
		return EXIT_NOT_MEMBER;
	FOR_ALL(node, status->nodes)
		if (node->member && strlist_has(&v->nodes, node->name))
			stopped |= node_bit((uint32_t)node->id);
	client_accept_stale(); /* a node that is no member may always stop */
	if (!stopped)
		return EXIT_OK;
	FOR_ALL(node, v->nodes)
		add_interrupted(status, node, v);
	r = simulate_new(line, &f) ?: check_quorum(line, f, stopped, v);
	if (r == EXIT_OK)
		check_groups(f, stopped, v);
	simulate_free(f);
	return r;
}

static void print_quorum_causes(const struct status_reply *status, const struct stop_verdict *v)
{
	bool told = false;

	(void)printf("  The cluster would lose its quorum.\n");
	FOR_ALL(node, status->nodes) {
		if (!strlist_has(&v->absent, node->name))
			continue;
		(void)printf("  %s %s.\n", *node->excluded ? "First upgrade" : "Wait for", node->name);
		told = true;
	}
	FOR_ALL(device, status->quorum.devices) {
		_cleanup_free_ char *failing = strlist_join(&device->failing, ", ");

		if (*failing)
			(void)printf("  Repair the connection from %s to quorum device %s.\n", failing,
				     device->name);
		told |= *failing != '\0';
	}
	if (!told)
		(void)printf("  To stop all of it, run cluster shutdown.\n");
}

static void print_verdict(const struct status_reply *status, const struct stop_verdict *v)
{
	_cleanup_free_ char *nodes = strlist_join(&v->nodes, ", ");

	(void)printf("%s %s be stopped now%s\n", nodes, v->may_stop ? "may" : "must not",
		     v->may_stop ? "." : ":");
	if (!v->keeps_quorum)
		print_quorum_causes(status, v);
	FOR_ALL(node, v->waits_for_disks)
		(void)printf("  The cluster would wait for the system disk of %s. Repair that first; see "
			     "cluster status.\n",
			     node);
	FOR_ALL(group, v->stranded)
		if (strlist_has(&v->commits_wait, group))
			(void)printf("  %s would not serve: %s.\n  %s\n", group,
				     reason_rows[REASON_LAST_REPLICA].sentence,
				     reason_rows[REASON_LAST_REPLICA].cure);
		else if ((FIND(status->groups, name, group) ?: &no_group_status)->has.bound)
			(void)printf("  %s would be down, because it is bound to its data in %s. See cluster "
				     "status.\n",
				     group, FIND(status->groups, name, group)->bound.places);
		else
			(void)printf("  No other node can take %s. For the reasons, run clrg explain %s.\n",
				     group, group);
	if (v->loss)
		(void)printf("  The %s\n", v->loss);
	FOR_ALL(work, v->interrupted)
		(void)printf("  The stop would interrupt %s.\n", work);
}

int check_stop_nodes(const struct cmdline *line)
{
	_cleanup_(verdict_done) struct stop_verdict v = { .keeps_quorum = true };
	_cleanup_(view_done) struct view view = { 0 };
	int r = view_read(line, false, &view);

	if (r == EXIT_OK)
		r = read_nodes(line, &view, &v.nodes);
	if (r == EXIT_OK)
		r = judge(line, view.status, &v);
	if (r != EXIT_OK)
		return r;
	v.may_stop = v.keeps_quorum && !v.waits_for_disks.n && !v.stranded.n && !v.loss;
	if (cmdline_has(line, OPT_JSON)) {
		_cleanup_json_ json_t *all = stop_verdict_json(&v);

		print_json(all);
	} else {
		print_verdict(view.status, &v);
	}
	return v.may_stop ? EXIT_OK : EXIT_STATE;
}
