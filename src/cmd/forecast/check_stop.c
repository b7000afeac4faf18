/* clusterd answers whether the other members keep the quorum (Split).  A simulation of the stop shows which
 * groups find no other node. */
#include "cmd/forecast/check_stop.h"

#include <stdio.h>

#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "cmd/forecast/simulate.h"
#include "observe/events/status.h"

#define WHAT "check the stop"

static void verdict_done(struct stop_verdict *v)
{
	strlist_done(&v->nodes);
	strlist_done(&v->absent);
	strlist_done(&v->stranded);
}

static void add_once(struct strlist *names, const char *name)
{
	if (!strlist_has(names, name))
		strlist_add(names, name);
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
		add_once(ret, name);
	return r;
}

static int check_quorum(const struct cmdline *line, const struct status_reply *status, struct stop_verdict *v)
{
	_cleanup_(strlist_done) struct strlist rest = { 0 };
	_cleanup_shape_ const struct split_reply *reply = NULL;
	int r;

	FOR_ALL(node, status->nodes)
		if (!strlist_has(&v->nodes, node->name))
			strlist_add(node->member && !node->leaving ? &rest : &v->absent, node->name);
	v->keeps_quorum = false;
	if (!rest.n)
		return EXIT_OK;
	r = CLIENT_READ(line, WHAT, "Split",
			split_params_json(&(struct split_params){ .side = rest, .has.others = true }),
			split_reply, &reply);
	v->keeps_quorum = r == EXIT_OK && !streq(reply->fate, "ends");
	return r;
}

static void add_unstoppable(const struct status_reply *status, const struct group_status_list *groups,
			    struct stop_verdict *v)
{
	FOR_ALL(group, *groups)
		FOR_ALL(on, group->nodes)
			if (streq(on->state, "ERROR_STOP_FAILED") &&
			    strlist_has(&v->nodes, status_machine(status, on->node)->name))
				add_once(&v->stranded, group->name);
}

static int check_groups(const struct cmdline *line, const struct status_reply *status, struct stop_verdict *v)
{
	_cleanup_json_ json_t *json = NULL;
	_cleanup_shape_ const struct forecast *result = NULL;
	struct simulate *f = NULL;
	int r = simulate_new(line, &f);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(node, status->nodes)
		if (strlist_has(&v->nodes, node->name) && simulate_node(f, node->name))
			simulation_leave(simulate_simulation(f), simulate_node(f, node->name));
	simulate_settle(f);
	json = simulate_json(f);
	result = forecast_read(json);
	FOR_ALL(group, result->groups)
		if (forecast_strands(group))
			add_once(&v->stranded, group->group);
	simulate_free(f);
	add_unstoppable(status, &status->device_groups, v);
	add_unstoppable(status, &status->groups, v);
	return EXIT_OK;
}

static int judge(const struct cmdline *line, const struct status_reply *status, struct stop_verdict *v)
{
	bool any_member = false;
	int r;

	if (*status->waiting_for && (v->nodes.n > 1 || !strlist_has(&v->nodes, status->self)))
		return command_failed(
			line, EXIT_NOT_MEMBER, WHAT,
			"this node is not a member and knows nothing of the others; ask on a member");
	if (!*status->waiting_for && client_need_current(line, WHAT, status) != EXIT_OK)
		return EXIT_NOT_MEMBER;
	FOR_ALL(node, status->nodes)
		any_member |= node->member && strlist_has(&v->nodes, node->name);
	if (!any_member)
		return EXIT_OK;
	r = check_quorum(line, status, v);
	return r ?: check_groups(line, status, v);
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
	FOR_ALL(group, v->stranded)
		(void)printf("  No other node can take %s. For the reasons, run clrg explain %s.\n", group,
			     group);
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
	v.may_stop = v.keeps_quorum && !v.stranded.n;
	if (cmdline_has(line, OPT_JSON)) {
		_cleanup_json_ json_t *all = stop_verdict_json(&v);

		print_json(all);
	} else {
		print_verdict(view.status, &v);
	}
	return v.may_stop ? EXIT_OK : EXIT_STATE;
}
