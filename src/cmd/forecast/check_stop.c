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

struct verdict {
	json_t *nodes;	  /* the names that were asked for */
	json_t *absent;	  /* other nodes that are no members, or are being stopped */
	json_t *stranded; /* groups that would run nowhere, or cannot be stopped */
	bool keeps_quorum;
};

static void verdict_done(struct verdict *v)
{
	json_decref(v->nodes);
	json_decref(v->absent);
	json_decref(v->stranded);
}

static int read_nodes(const struct cmdline *line, const struct view *view, json_t *ret)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r = EXIT_OK;

	if (line->operands.n)
		r = view_pick_names(line, view_nodes(view), "node", &names);
	else
		strlist_add(&names, ju_str(view->status, "self", ""));
	for (size_t i = 0; i < names.n; i++)
		if (!names_have(ret, names.v[i]))
			ju_push(ret, ju_string(names.v[i]));
	return r;
}

static int check_quorum(const struct cmdline *line, const json_t *status, struct verdict *v)
{
	_cleanup_json_ json_t *rest = json_array(), *reply = NULL;
	const json_t *node;
	int r;

	FOR_EACH_IN(node, status, "nodes") {
		bool stays = ju_bool(node, "member", false) && !ju_bool(node, "leaving", false);

		if (!names_have(v->nodes, name_of(node)))
			ju_push(stays ? rest : v->absent, ju_string(name_of(node)));
	}
	v->keeps_quorum = false;
	if (!json_array_size(rest))
		return EXIT_OK;
	r = client_call(line, WHAT, "org.parhelion.Cluster.Split",
			ju_pack("{sO,s[]}", "side", rest, "others"), &reply);
	v->keeps_quorum = r == EXIT_OK && !field_is(reply, "fate", "ends");
	return r;
}

static void add_stranded(struct verdict *v, const char *group)
{
	if (!names_have(v->stranded, group))
		ju_push(v->stranded, ju_string(group));
}

static int check_groups(const struct cmdline *line, const json_t *status, struct verdict *v)
{
	static const char *const lists[] = { "device_groups", "groups" };
	_cleanup_json_ json_t *result = NULL;
	struct simulate *f = NULL;
	const json_t *node, *group, *on;
	int r = simulate_new(line, &f);

	if (r != EXIT_OK)
		return r;
	FOR_EACH_IN(node, status, "nodes")
		if (names_have(v->nodes, name_of(node)) && simulate_node(f, name_of(node)))
			simulation_leave(simulate_simulation(f), simulate_node(f, name_of(node)));
	simulate_settle(f);
	result = simulate_json(f);
	simulate_free(f);
	FOR_EACH_IN(group, result, "groups")
		if (json_array_size(ju_arr(group, "before")) && !json_array_size(ju_arr(group, "after")))
			add_stranded(v, ju_str(group, "group", ""));
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		FOR_EACH_IN(group, status, lists[i])
			FOR_EACH_IN(on, group, "nodes")
				if (field_is(on, "state", "ERROR_STOP_FAILED") &&
				    names_have(v->nodes, name_of(status_machine(status, node_of(on)))))
					add_stranded(v, name_of(group));
	return EXIT_OK;
}

static int judge(const struct cmdline *line, const json_t *status, struct verdict *v)
{
	const char *waiting = ju_str(status, "waiting_for", "");
	bool any_member = false;
	const json_t *node;
	int r;

	if (*waiting && (json_array_size(v->nodes) > 1 || !names_have(v->nodes, ju_str(status, "self", ""))))
		return command_failed(
			line, EXIT_NOT_MEMBER, WHAT,
			"this node is not a member and knows nothing of the others; ask on a member");
	FOR_EACH_IN(node, status, "nodes")
		any_member |= ju_bool(node, "member", false) && names_have(v->nodes, name_of(node));
	if (!any_member)
		return EXIT_OK;
	r = check_quorum(line, status, v);
	return r == EXIT_OK ? check_groups(line, status, v) : r;
}

static void print_quorum_causes(const json_t *status, const struct verdict *v)
{
	const json_t *node, *device;
	bool told = false;

	(void)printf("  The cluster would lose its quorum.\n");
	FOR_EACH_IN(node, status, "nodes") {
		if (!names_have(v->absent, name_of(node)))
			continue;
		(void)printf("  %s %s.\n", *ju_str(node, "excluded", "") ? "First upgrade" : "Wait for",
			     name_of(node));
		told = true;
	}
	FOR_EACH_IN(device, ju_obj(status, "quorum"), "devices") {
		_cleanup_free_ char *failing = names_joined(ju_arr(device, "failing"), ", ");

		if (*failing)
			(void)printf("  Repair the connection from %s to quorum device %s.\n", failing,
				     name_of(device));
		told |= *failing != '\0';
	}
	if (!told)
		(void)printf("  To stop all of it, run cluster shutdown.\n");
}

static void print_verdict(const json_t *status, const struct verdict *v, bool may_stop)
{
	_cleanup_free_ char *nodes = names_joined(v->nodes, ", ");
	json_t *group;
	size_t i;

	(void)printf("%s %s be stopped now%s\n", nodes, may_stop ? "may" : "must not", may_stop ? "." : ":");
	if (!v->keeps_quorum)
		print_quorum_causes(status, v);
	json_array_foreach(v->stranded, i, group)
		(void)printf("  No other node can take %s. For the reasons, run clrg explain %s.\n",
			     json_string_value(group), json_string_value(group));
}

int check_stop_nodes(const struct cmdline *line)
{
	_cleanup_(verdict_done) struct verdict v = { json_array(), json_array(), json_array(), true };
	_cleanup_(view_done) struct view view = { 0 };
	int r = view_read(line, false, &view);
	bool may_stop;

	if (r == EXIT_OK)
		r = read_nodes(line, &view, v.nodes);
	if (r == EXIT_OK)
		r = judge(line, view.status, &v);
	if (r != EXIT_OK)
		return r;
	may_stop = v.keeps_quorum && !json_array_size(v.stranded);
	if (cmdline_has(line, OPT_JSON)) {
		_cleanup_json_ json_t *all =
			ju_pack("{sO,sb,sb,sO,sO}", "nodes", v.nodes, "may_stop", may_stop, "keeps_quorum",
				v.keeps_quorum, "absent", v.absent, "stranded", v.stranded);

		print_json(all);
	} else {
		print_verdict(view.status, &v, may_stop);
	}
	return may_stop ? EXIT_OK : EXIT_STATE;
}
