/* cluster simulate: nodes crash, are cut off, or leave.  clusterd answers which side survives (Split), by the present votes and quorum devices.  A
 * simulation shows what happens to the groups (simulate.h). */
#include <stdio.h>

#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/cluster/cluster.h"
#include "cmd/forecast/simulate.h"
#include "cmd/common/print.h"
#include "observe/events/status.h"

static const struct { char letter; const char *kind; } events[] = { { '3', "crash" }, { '4', "cut" }, { '6', "leave" } };

/* The nodes that can reach each other, and the answer of clusterd about them.  Without nodes there is no answer. */
struct side { nodeset nodes; const struct split_reply *split; bool survives; };
#define SIDES 2

static json_t *names_of(const struct simulate *f, nodeset set)
{
	json_t *names = json_array();

	for (uint32_t id = nodeset_next(set, 0); id; id = nodeset_next(set, id))
		ju_push(names, ju_string(simulate_node_name(f, id)));
	return names;
}

static char *text_of(const struct simulate *f, nodeset set)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	for (uint32_t id = nodeset_next(set, 0); id; id = nodeset_next(set, id))
		strlist_add(&names, simulate_node_name(f, id));
	return strlist_join(&names, ", ");
}

static int read_nodes(const struct cmdline *line, const struct simulate *f, char letter, nodeset *ret)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	*ret = 0;
	if (cmdline_list(line, letter, &names) < 0)
		return EXIT_USAGE;
	for (size_t i = 0; i < names.n; i++) {
		uint32_t id = simulate_node(f, names.v[i]);
		_cleanup_free_ char *reason = id ? NULL : xasprintf("%s is not a member of the cluster now", names.v[i]);

		if (!id)
			return command_failed(line, EXIT_NO_OBJECT, "simulate", reason);
		if (letter == '4' && !nodeset_has(simulate_members(f), id))
			return command_failed(line, EXIT_INVALID, "simulate", "a container has no interconnect: name its machine, or use --crash");
		*ret |= node_bit(id);
	}
	return EXIT_OK;
}

static int ask_split(const struct cmdline *line, const struct simulate *f, nodeset nodes, nodeset others, struct side *ret)
{
	const char *fate;
	int r;

	if (!nodes)
		return EXIT_OK;
	r = CLIENT_READ(line, "ask which side survives", "Split", ju_pack("{so,so}", "side", names_of(f, nodes), "others", names_of(f, others)),
			split_reply, &ret->split);
	if (r != EXIT_OK)
		return r;
	fate = ret->split->fate;
	ret->nodes = nodes;
	ret->survives = streq(fate, "goes_on") || streq(fate, "takes_device") || (streq(fate, "races") && ret->split->favoured);
	return EXIT_OK;
}

static void print_side(const struct simulate *f, const struct side *side)
{
	const struct split_reply *split = side->split;
	_cleanup_free_ char *nodes = text_of(f, side->nodes), *devices = strlist_join(&split->devices, ", ");
	int64_t sure = split->node_votes + split->device_votes;

	(void)printf("  %s: %lld vote%s, %lld needed", nodes, (long long)sure, sure == 1 ? "" : "s", (long long)split->needed);
	if (streq(split->fate, "goes_on"))
		(void)printf(": the cluster continues here\n");
	else if (streq(split->fate, "takes_device"))
		(void)printf(": the cluster continues here after it has taken %s (%lld), which no other node can take\n", devices,
			     (long long)split->reachable_votes);
	else if (streq(split->fate, "races"))
		(void)printf(": %s decides (%lld); this side asks %s\n", devices, (long long)split->reachable_votes,
			     split->favoured ? "first, so the cluster continues here" : "second, so it ends here");
	else if (status_nodes_park(simulate_status(f)))
		(void)printf(": no quorum, these nodes park and end their services\n");
	else
		(void)printf(": no quorum, these nodes panic\n");
}

/* The fate of the nodes; *ret_dead: nodes that die, at once or because their side has no quorum. */
static int decide_fates(const struct cmdline *line, const struct simulate *f, char event, nodeset nodes, struct side sides[SIDES], nodeset *ret_dead)
{
	nodeset rest = simulate_members(f) & ~nodes;
	int r = ask_split(line, f, rest, event == '4' ? nodes : 0, &sides[0]);

	if (r == EXIT_OK && event == '4')
		r = ask_split(line, f, nodes, rest, &sides[1]);
	*ret_dead = (sides[0].survives ? 0 : rest) | (sides[1].survives ? 0 : nodes);
	return r;
}

static void simulate_event(struct simulate *f, char event, nodeset nodes, nodeset dead)
{
	struct simulation *r = simulate_simulation(f);

	if (event != '6') {
		simulation_lose(r, dead);
	} else {
		for (uint32_t id = nodeset_next(nodes, 0); id; id = nodeset_next(nodes, id))
			simulation_leave(r, id);
		simulate_await(f);
		simulation_lose(r, dead & ~nodes);
	}
	simulate_settle(f);
}

static json_t *sides_json(const struct simulate *f, const struct side sides[SIDES])
{
	json_t *list = json_array();

	for (size_t i = 0; i < SIDES; i++)
		if (sides[i].nodes) {
			json_t *side = json_copy(sides[i].split->json);

			ju_set_new(side, "nodes", names_of(f, sides[i].nodes));
			ju_set_bool(side, "survives", sides[i].survives);
			ju_push(list, side);
		}
	return list;
}

static void print_all(const struct cmdline *line, const struct simulate *f, const char *kind, nodeset nodes, const struct side sides[SIDES])
{
	_cleanup_free_ char *names = text_of(f, nodes);

	if (cmdline_has(line, OPT_JSON)) {
		json_t *sum = simulate_json(f);

		ju_set_str(sum, "event", kind);
		ju_set_new(sum, "nodes", names_of(f, nodes));
		ju_set_new(sum, "sides", sides_json(f, sides));
		print_json(sum);
		json_decref(sum);
		return;
	}
	(void)printf("%s: %s. This is a simulation.\n", kind, names);
	(void)printf("Quorum:\n");
	for (size_t i = 0; i < SIDES; i++)
		if (sides[i].nodes)
			print_side(f, &sides[i]);
	if (!sides[0].nodes && !sides[1].nodes)
		(void)printf("  no node is left\n");
	simulate_print(f);
}

int cluster_simulate(const struct cmdline *line)
{
	struct simulate *f = NULL;
	struct side sides[SIDES] = { 0 };
	nodeset nodes = 0, dead = 0;
	size_t e = 0;
	int r = simulate_new(line, &f);

	while (!cmdline_has(line, events[e].letter))
		e++;
	if (r == EXIT_OK)
		r = read_nodes(line, f, events[e].letter, &nodes);
	if (r == EXIT_OK && events[e].letter == '4' && nodes == simulate_members(f))
		r = command_usage(line, "--cut needs the nodes of one side; these are all members");
	if (r == EXIT_OK)
		r = decide_fates(line, f, events[e].letter, nodes, sides, &dead);
	if (r == EXIT_OK) {
		simulate_event(f, events[e].letter, nodes, dead);
		print_all(line, f, events[e].kind, nodes, sides);
	}
	for (size_t i = 0; i < SIDES; i++)
		shape_free(sides[i].split);
	simulate_free(f);
	return r;
}
