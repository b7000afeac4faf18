/* cluster create --nodes: makes bare machines a running cluster, from one of them or from another machine. */
#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <sys/random.h>

#include "base/infrastructure.h"
#include "base/paths.h"
#include "cmd/common/print.h"
#include "cmd/install/commands.h"
#include "cmd/install/creation.h"
#include "cmd/install/difference.h"
#include "cmd/install/infrastructure.h"
#include "cmd/install/networks.h"
#include "cmd/install/rollout.h"
#include "cmd/nodes/quorum_type.h"
#include "core/cmm/advice.h"

#define NODES_MAX 64

struct order {
	const char *name; /* NULL: not given */
	struct strlist nodes, networks, sites;
};

static void order_done(struct order *order)
{
	strlist_done(&order->nodes);
	strlist_done(&order->networks);
	strlist_done(&order->sites);
}

/* ---- the command line ---- */

static int read_nodes(const struct cmdline *line, struct strlist *nodes)
{
	struct err err = { 0 };

	if (cmdline_list(line, OPT_NODES, nodes) < 0)
		return EXIT_USAGE;
	if (nodes->n < 1 || nodes->n > NODES_MAX)
		return command_usage(line, "--nodes takes 1 to %d names", NODES_MAX);
	for (size_t i = 0; i < nodes->n; i++) {
		if (infrastructure_check_name("node", nodes->v[i], &err) < 0)
			return command_usage(line, "%s%s", err.text,
					     strchr(nodes->v[i], '@') ? "; name the user in ~/.ssh/config"
								      : "");
		if (strlist_has(&(struct strlist){ nodes->v, i }, nodes->v[i]))
			return command_usage(line, "--nodes names %s twice", nodes->v[i]);
	}
	return EXIT_OK;
}

static int read_networks(const struct cmdline *line, struct strlist *networks)
{
	_cleanup_(strlist_done) struct strlist given = { 0 };

	if (cmdline_list(line, OPT_NETWORKS, &given) < 0)
		return EXIT_USAGE;
	if (cmdline_has(line, OPT_NETWORKS) && (given.n < 1 || given.n > LINKS_MAX))
		return command_usage(line, "--networks takes 1 to %d networks", LINKS_MAX);
	for (size_t k = 0; k < given.n; k++) {
		_cleanup_free_ char *network = network_parse(given.v[k]);

		if (!network)
			return command_usage(line, "\"%s\" is not an IPv4 network like 10.1.0.0/24",
					     given.v[k]);
		if (strlist_has(networks, network))
			return command_usage(line, "--networks names %s twice", network);
		strlist_add(networks, network);
	}
	return EXIT_OK;
}

static int read_sites(const struct cmdline *line, struct order *order)
{
	struct err err = { 0 };

	if (cmdline_list(line, OPT_SITES, &order->sites) < 0)
		return EXIT_USAGE;
	if (cmdline_has(line, OPT_SITES) && order->sites.n != order->nodes.n)
		return command_usage(line, "--sites takes one site for each of the %zu nodes, such as a,a,b",
				     order->nodes.n);
	for (size_t i = 0; i < order->sites.n; i++)
		for (size_t k = 0; k < i; k++)
			if (strieq(order->sites.v[i], order->sites.v[k]) &&
			    !streq(order->sites.v[i], order->sites.v[k]))
				command_note(line, SITES_DIFFER_IN_CASE, order->sites.v[k],
					     order->sites.v[i]);
	FOR_ALL(site, order->sites)
		if (infrastructure_check_name("site", site, &err) < 0)
			return command_usage(line, "%s", err.text);
	return EXIT_OK;
}

static bool is_host(const char *name)
{
	struct addrinfo *found;

	if (getaddrinfo(name, NULL, NULL, &found) != 0)
		return false;
	freeaddrinfo(found);
	return true;
}

static int read_order(const struct cmdline *line, struct order *order)
{
	struct err err = { 0 };
	int code = read_nodes(line, &order->nodes);

	order->name = line->operands.n ? line->operands.v[0] : NULL;
	if (code == EXIT_OK && order->name && infrastructure_check_name("cluster", order->name, &err) < 0)
		return command_usage(line, "%s", err.text);
	if (code == EXIT_OK && order->name && order->nodes.n == 1 && !streq(order->name, order->nodes.v[0]) &&
	    is_host(order->name))
		return command_usage(line,
				     "%s is a machine, but the last operand must be the name of the cluster: "
				     "separate the nodes by commas, or choose another name",
				     order->name);
	return code ?: read_sites(line, order) ?: read_networks(line, &order->networks);
}

/* ---- the end of both cases ---- */

/* round_trip_us 0: not measured. */
static void print_result(const struct rollout *rollout, const json_t *table, bool changed,
			 int64_t round_trip_us)
{
	_cleanup_json_ json_t *nodes = json_array();
	_cleanup_json_ json_t *result = ju_pack("{sb, ss, sO}", "changed", changed, "cluster",
						infra_cluster(table, CLUSTER_NAME), "nodes", nodes);

	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id)) {
		json_t *links = json_array();

		for (size_t k = 0; k < LINKS_MAX; k++)
			if (*infra_link(table, id, k, LINK_ADDRESS))
				ju_push(links, machine_link_json(&(struct machine_link){
						       .adapter = infra_link(table, id, k, LINK_ADAPTER),
						       .address = infra_link(table, id, k, LINK_ADDRESS),
						       .public = infra_link_is_public(table, k) }));
		ju_push(nodes, ju_pack("{ss, si, so}", "name", infra_node(table, id, NODE_NAME), "id",
				       (int)id, "links", links));
	}
	ju_set_int(result, "takeover_time_ms", strtol(infra_cluster(table, CLUSTER_TAKEOVER_MS), NULL, 10));
	if (round_trip_us)
		ju_set_int(result, "round_trip_us", round_trip_us);
	if (cmdline_has(rollout->line, OPT_JSON))
		print_json(result);
}

static int start_and_wait(struct rollout *rollout)
{
	int code = rollout_start(rollout);

	if (code == EXIT_OK)
		code = rollout_wait(rollout);
	if (code != EXIT_OK)
		command_note(rollout->line, "All machines are set up as nodes. The same command starts those "
					    "that do not run yet, and waits for them");
	return code;
}

/* ---- machines that are nodes already ---- */

static void find_differences(const struct order *order, const json_t *table, struct strlist *ret)
{
	difference_of_names(order->name, &order->nodes, &order->networks, table, ret);
	for (size_t i = 0; i < order->sites.n; i++)
		difference_of_site(order->nodes.v[i], order->sites.v[i], table, ret);
}

static bool fits(const struct order *order, const json_t *table)
{
	_cleanup_(strlist_done) struct strlist differences = { 0 };

	if (table)
		find_differences(order, table, &differences);
	return table && !differences.n;
}

/* The order may describe the cluster as it is, or as it was created. */
static int check_repetition(const struct rollout *rollout, const struct order *order,
			    const struct target *node)
{
	_cleanup_(strlist_done) struct strlist differences = { 0 };
	const json_t *table = node->facts->table;
	const char *name = infra_cluster(table, CLUSTER_NAME);
	_cleanup_free_ char *list = NULL;
	bool same = false;

	FOR_EACH_TARGET(t, rollout)
		same |= fits(order, t->facts->table) || fits(order, t->facts->initial);
	if (!same) {
		find_differences(order, table, &differences);
		list = strlist_join(&differences, "; ");
		return rollout_fail(rollout, "%s already is a node of cluster %s, which differs: %s%s",
				    node->name, name, list,
				    node->facts->running
					    ? ""
					    : ". If that cluster does not exist any more, " CREATION_CLEAN_UP
					      " on that machine");
	}
	FOR_EACH_TARGET(t, rollout) {
		const json_t *own = t->facts->table;

		if (!own)
			return rollout_fail(
				rollout,
				"%s is a node of cluster %s, but %s is not set up. If the cluster runs, use "
				"clnode remove and clnode add for %s; if not, " CREATION_CLEAN_UP
				" on the other machines",
				node->name, name, t->name, t->name);
		if (!streq(infra_cluster(own, CLUSTER_ID), infra_cluster(table, CLUSTER_ID)))
			return rollout_fail(rollout,
					    "%s is a node of cluster %s, but %s is a node of another "
					    "cluster, %s: check the names",
					    node->name, name, t->name, infra_cluster(own, CLUSTER_NAME));
	}
	return EXIT_OK;
}

/* Changes something only if an earlier run could not finish, or if a unit of --disable is enabled. */
static int repeat(struct rollout *rollout, const struct order *order, const struct target *node)
{
	const json_t *table = node->facts->table;
	bool work = rollout_has_work(rollout), plan = cmdline_has(rollout->line, OPT_PLAN);
	int code = check_repetition(rollout, order, node);

	if (code == EXIT_OK && !plan)
		code = start_and_wait(rollout);
	if (code != EXIT_OK)
		return code;
	FOR_EACH_TARGET(t, rollout)
		if (t->facts->has_run && !t->facts->running)
			command_note(rollout->line,
				     "The cluster software of %s is stopped, and stays so; " PREFIX_SC
				     "/node-service start starts it",
				     t->name);
	rollout_say(rollout, "Cluster %s exists already. %s\n", infra_cluster(table, CLUSTER_NAME),
		    !work  ? "Nothing was changed."
		    : plan ? "Some of its nodes are still to be started, or have units to disable."
			   : "Its new nodes run, and the given units are disabled.");
	print_result(rollout, table, work, 0);
	return EXIT_OK;
}

/* ---- bare machines ---- */

static int choose_links(struct rollout *rollout, struct strlist *networks)
{
	_cleanup_free_ struct networked *machines = rollout_addresses(rollout);
	struct err err = { 0 };
	bool is_given = networks->n;
	int r = is_given ? 0 : networks_propose(machines, networks, &err);
	_cleanup_free_ char *public = is_given ? NULL : networks_find_public(machines, networks);

	for (size_t k = 0; r == 0 && k < networks->n; k++)
		r = network_check(machines, networks->v[k], &err);
	if (r < 0)
		return rollout_fail(rollout, "%s", err.text);
	FOR_EACH_TARGET(t, rollout)
		for (size_t k = 0; k < networks->n; k++)
			target_add_link(t, networks->v[k]);
	FOR_EACH_TARGET(t, rollout)
		if (public)
			target_add_public_link(t, public);
	if (public)
		command_note(
			rollout->line,
			"There is only one private network, so the public one, %s, is the second link. It "
			"carries only heartbeats and encrypted traffic. To do without it: --networks %s",
			public, networks->v[0]);
	else if (networks->n == 1 && rollout->n > 1)
		command_note(
			rollout->line,
			"Warning: the interconnect has only one network, %s%s. A node that loses it panics. "
			"Two private networks are safer (--networks; later: clinterconnect add)",
			networks->v[0],
			network_is_public(machines, networks->v[0]) ? ", and shares it with the clients"
								    : "");
	return EXIT_OK;
}

/* takeover_ms 0: the default. */
static int make_share(const struct rollout *rollout, const struct order *order, uint32_t takeover_ms,
		      struct share *share)
{
	_cleanup_json_ json_t *nodes = json_array();
	_cleanup_json_ json_t *description =
		ju_pack("{ss, sO}", "name", order->name ? order->name : CLUSTER_NAME_DEFAULT, "nodes", nodes);
	_cleanup_(strlist_done) struct strlist used = { 0 };
	struct err err = { 0 };

	FOR_EACH_TARGET(t, rollout)
		ju_push(nodes, ju_pack("{ss, so}", "name", t->name, "links", target_links(t)));
	for (size_t i = 0; i < order->sites.n; i++)
		ju_set_str(json_array_get(nodes, i), "site", order->sites.v[i]);
	if (takeover_ms)
		ju_set_int(description, "takeover_time_ms", takeover_ms);
	json_decref(TAKE_PTR(share->table));
	if (infrastructure_from_description(description, &share->table, &err) < 0)
		return rollout_fail(rollout, "%s", err.text);
	FOR_EACH_TARGET(t, rollout)
		FOR_ALL(network, t->facts->networks)
			strlist_add(&used, network);
	infrastructure_avoid_networks(share->table, &used);
	if (getrandom(share->key, AUTHKEY_BYTES, 0) != AUTHKEY_BYTES)
		return rollout_fail(rollout, "cannot get random numbers for a key: %s", strerror(errno));
	share->generation = 1;
	return EXIT_OK;
}

/* Raises takeover_time if the interconnect is too slow for the default.  Two nodes get a quorum device later.
 */
static int choose_timers(struct rollout *rollout, const struct order *order, struct share *share,
			 int64_t *ret_round_trip_us)
{
	struct advice_input input = { .nodes = (uint32_t)rollout->n,
				      .with_device = rollout->n == 2,
				      .parks = true };
	int code = rollout_time_links(rollout, ret_round_trip_us);
	struct advice advice;

	if (code != EXIT_OK)
		return code;
	input.takeover_ms = infra_cluster_number(share->table, CLUSTER_TAKEOVER_MS);
	input.delay_ms[DELAY_ROUND_TRIP] = (uint32_t)MIN(*ret_round_trip_us / 1000, (int64_t)UINT32_MAX);
	advice = advice_for(&input);
	if (advice.enough)
		return EXIT_OK;
	rollout_say(rollout,
		    "A round trip on the interconnect takes %u ms. So takeover_time is %u ms, not %u ms.\n",
		    input.delay_ms[DELAY_ROUND_TRIP], advice.takeover_ms, input.takeover_ms);
	return make_share(rollout, order, advice.takeover_ms, share);
}

static int create(struct rollout *rollout, struct order *order)
{
	_cleanup_(share_done) struct share share = { 0 };
	bool plan = cmdline_has(rollout->line, OPT_PLAN);
	int64_t round_trip_us = 0;
	int code = choose_links(rollout, &order->networks);

	if (code == EXIT_OK)
		code = make_share(rollout, order, 0, &share);
	if (code != EXIT_OK)
		return code;
	rollout_say(rollout, "Cluster %s, with this interconnect:\n",
		    infra_cluster(share.table, CLUSTER_NAME));
	rollout_print_plan(rollout);
	code = rollout_check(rollout, &share);
	if (code == EXIT_OK)
		code = rollout_test_links(rollout);
	if (code == EXIT_OK) /* the test may have dropped the public link */
		code = make_share(rollout, order, 0, &share);
	if (code == EXIT_OK)
		code = choose_timers(rollout, order, &share, &round_trip_us);
	if (code != EXIT_OK)
		return code;
	rollout_say(rollout, "All machines and links are checked. %s\n",
		    plan ? "Without --dry-run they get a key and the configuration, and start."
			 : "Starting the nodes.");
	if (!plan)
		code = rollout_install(rollout, &share) ?: rollout_keep(rollout, false);
	if (!plan && code == EXIT_OK)
		code = start_and_wait(rollout);
	if (code != EXIT_OK)
		return code;
	if (!plan)
		rollout_say(rollout, "The cluster has its quorum, and all nodes are members.\n");
	if (rollout->n == 2)
		(void)fputs(CREATION_PAIR_ADVICE, cmdline_has(rollout->line, OPT_JSON) ? stderr : stdout);
	print_result(rollout, share.table, true, round_trip_us);
	return EXIT_OK;
}

static const struct target *find_node(const struct rollout *rollout)
{
	FOR_EACH_TARGET(t, rollout)
		if (t->facts->table)
			return t;
	return NULL;
}

int cluster_create_nodes(const struct cmdline *line)
{
	_cleanup_(order_done) struct order order = { 0 };
	const struct target *node;
	struct rollout rollout;
	int code = read_order(line, &order);

	if (code != EXIT_OK)
		return code;
	rollout_init(&rollout, line, "create the cluster");
	for (size_t i = 0; i < order.nodes.n; i++)
		rollout_add(&rollout, order.nodes.v[i], false);
	code = rollout_open(&rollout);
	node = find_node(&rollout);
	if (code == EXIT_OK)
		code = node ? repeat(&rollout, &order, node) : create(&rollout, &order);
	rollout_close(&rollout);
	return code;
}
