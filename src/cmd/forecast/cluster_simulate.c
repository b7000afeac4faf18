/* cluster simulate: nodes or a site crash; nodes are cut off, or leave.  clusterd answers which side survives (Split), by the present votes and
 * quorum devices.  A simulation shows what happens to the groups (simulate.h). */
#include <stdio.h>

#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/cluster/cluster.h"
#include "cmd/forecast/simulate.h"
#include "cmd/forecast/site_loss.h"
#include "cmd/common/print.h"
#include "observe/events/status.h"

static const struct { char letter; const char *kind; } events[] = { { '3', "crash" }, { '4', "cut" }, { '6', "leave" }, { '8', "crash" } };

#define SIDES 2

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

/* The members and the quorum devices of a site. */
static int read_site(const struct cmdline *line, const struct simulate *f, const char *site, nodeset *ret, json_t *devices)
{
	const struct status_reply *status = simulate_status(f);
	_cleanup_free_ char *reason = xasprintf("no node or quorum device is in site \"%s\"; clnode show lists the sites", site);

	if (!*site || (!FIND(status->nodes, site, site) && !FIND(status->quorum.devices, site, site)))
		return command_failed(line, EXIT_NO_OBJECT, "simulate", reason);
	FOR_ALL(node, status->nodes)
		*ret |= streq(node->site, site) ? node_bit((uint32_t)node->id) & simulate_members(f) : 0;
	FOR_ALL(device, status->quorum.devices)
		if (streq(device->site, site))
			ju_push(devices, ju_string(device->name));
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
	if (side->survives)
		FOR_ALL(node, split->waits_for_disks)
			(void)printf("    but it waits for the system disk of %s: until then no group moves, and no change is made\n", node);
}

/* The fate of the nodes; *ret_dead: nodes that die, at once or because their side has no quorum. */
static int decide_fates(const struct cmdline *line, const struct simulate *f, char event, nodeset nodes, json_t *lost, struct side sides[SIDES],
			nodeset *ret_dead)
{
	nodeset rest = simulate_members(f) & ~nodes;
	int r = simulate_side(line, f, rest, event == '4' ? nodes : 0, lost, &sides[0]);

	if (r == EXIT_OK && event == '4')
		r = simulate_side(line, f, nodes, rest, lost, &sides[1]);
	*ret_dead = (sides[0].survives ? 0 : rest) | (sides[1].survives ? 0 : nodes);
	return r;
}

static bool waits_for_disks(const struct side sides[SIDES])
{
	for (size_t i = 0; i < SIDES; i++)
		if (sides[i].survives && sides[i].split->waits_for_disks.n)
			return true;
	return false;
}

static void simulate_event(struct simulate *f, char event, nodeset nodes, nodeset dead, bool stalls)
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
	if (stalls)
		simulation_stall(r);
	simulate_settle(f);
}

static json_t *sides_json(const struct simulate *f, const struct side sides[SIDES])
{
	json_t *list = json_array();

	for (size_t i = 0; i < SIDES; i++)
		if (sides[i].nodes) {
			json_t *side = json_copy(sides[i].split->json);

			ju_set_new(side, "nodes", simulate_node_names(f, sides[i].nodes));
			ju_set_bool(side, "survives", sides[i].survives);
			ju_push(list, side);
		}
	return list;
}

struct outcome { struct simulate *f; nodeset nodes; struct side sides[SIDES]; };

static void outcome_done(struct outcome *o)
{
	for (size_t i = 0; i < SIDES; i++)
		shape_free(o->sides[i].split);
	simulate_free(o->f);
}

/* site: NULL, unless the event is its loss. */
static int find_outcome(const struct cmdline *line, char event, const char *site, struct outcome *o)
{
	_cleanup_json_ json_t *lost = json_array();
	nodeset dead = 0;
	int r = site ? read_site(line, o->f, site, &o->nodes, lost) : read_nodes(line, o->f, event, &o->nodes);

	if (r == EXIT_OK && event == '4' && o->nodes == simulate_members(o->f))
		r = command_usage(line, "--cut needs the nodes of one side; these are all members");
	if (r == EXIT_OK)
		r = decide_fates(line, o->f, event, o->nodes, lost, o->sides, &dead);
	if (r == EXIT_OK)
		simulate_event(o->f, event, o->nodes, dead, waits_for_disks(o->sides));
	return r;
}

static json_t *outcome_json(const struct outcome *o, const char *kind, const char *site)
{
	json_t *sum = simulate_json(o->f);

	ju_set_str(sum, "event", kind);
	if (site)
		ju_set_str(sum, "site", site);
	ju_set_new(sum, "nodes", simulate_node_names(o->f, o->nodes));
	ju_set_new(sum, "sides", sides_json(o->f, o->sides));
	return sum;
}

static void print_outcome(const struct outcome *o, const char *kind, const char *site)
{
	_cleanup_free_ char *names = text_of(o->f, o->nodes);

	if (site)
		(void)printf("Site %s is lost%s%s. This is a simulation.\n", site, o->nodes ? ", with " : "", names);
	else
		(void)printf("%s: %s. This is a simulation.\n", kind, names);
	(void)printf("Quorum:\n");
	for (size_t i = 0; i < SIDES; i++)
		if (o->sides[i].nodes)
			print_side(o->f, &o->sides[i]);
	if (!o->sides[0].nodes && !o->sides[1].nodes)
		(void)printf("  no node is left\n");
	simulate_print(o->f);
}

int simulate_site(const struct cmdline *line, const char *site, json_t **ret)
{
	_cleanup_(outcome_done) struct outcome o = { 0 };
	int r = simulate_new_untimed(line, &o.f) ?: find_outcome(line, '8', site, &o);

	if (r == EXIT_OK)
		*ret = outcome_json(&o, "crash", site);
	return r;
}

int cluster_simulate(const struct cmdline *line)
{
	_cleanup_(outcome_done) struct outcome o = { 0 };
	_cleanup_json_ json_t *sum = NULL;
	const char *site = cmdline_get(line, '8');
	size_t e = 0;
	int r;

	while (!cmdline_has(line, events[e].letter))
		e++;
	r = simulate_new(line, &o.f) ?: find_outcome(line, events[e].letter, site, &o);
	if (r == EXIT_OK && cmdline_has(line, OPT_JSON))
		print_json(sum = outcome_json(&o, events[e].kind, site));
	else if (r == EXIT_OK)
		print_outcome(&o, events[e].kind, site);
	return r;
}
