/* clnode add NODE: makes a bare machine a member of the running cluster, over ssh.
 *
 * The request "keep" to the machine decides what a kill of this command leaves.  Before it, the machine
 * undoes its installation, and the server on this node, the sponsor, removes the node again.  After it, the
 * machine starts by itself.  While that request is on its way, the sponsor waits to see which it was. */
#include <stdio.h>

#include "base/infrastructure.h"
#include "base/paths.h"
#include "cmd/common/client.h"
#include "cmd/common/view.h"
#include "cmd/install/commands.h"
#include "cmd/install/creation.h"
#include "cmd/install/infrastructure.h"
#include "cmd/install/networks.h"
#include "cmd/install/rollout.h"
#include "cmd/nodes/quorum_type.h"

#define NODE_ID_MAX 64
#define OPT_ID	    '4'
#define UNDO_MS	    30000
#define APPEAR_S    120 /* systemd may need 90 s to stop a unit of --disable */

struct addition {
	struct rollout rollout; /* this node, then the new one */
	struct view view;
	const char *name;
	int id;
};

static bool id_is_free(const json_t *table, int id)
{
	return !*infra_node(table, (unsigned)id, NODE_NAME) && !*infra_container_name(table, (unsigned)id);
}

static int check_cluster(struct addition *a)
{
	const struct cmdline *line = a->rollout.line;
	const char *cluster = cmdline_get(line, 'c'), *what = a->rollout.what;

	if (cluster && !streq(cluster, a->view.status->cluster))
		return command_failed(line, EXIT_INVALID, what, "-c is not the name of this cluster");
	if (node_find(&a->view.status->nodes, a->name))
		return command_failed(line, EXIT_EXISTS, what, "there is a node of this name already");
	FOR_ALL(node, a->view.status->nodes)
		if (!node->member)
			return rollout_fail(&a->rollout,
					    "node %s is not a member now: start it first, or remove it",
					    node->name);
	if (a->view.status->nodes.n == 1 &&
	    !streq(infra_cluster(a->view.table, CLUSTER_INSTALL_MODE), "enabled"))
		return command_failed(line, EXIT_STATE, what,
				      "the vote of a second node would cost this one its quorum: "
				      "first run cluster set -p installmode=enabled");
	if (a->id && !id_is_free(a->view.table, a->id))
		return rollout_fail(&a->rollout, "id %d is in use: choose another one", a->id);
	for (int id = 1; !a->id && id <= NODE_ID_MAX; id++)
		if (id_is_free(a->view.table, id))
			a->id = id;
	return a->id ? EXIT_OK : rollout_fail(&a->rollout, "all %d node ids are in use", NODE_ID_MAX);
}

/* A machine in another subnet is taken to have the link on the adapter of the same name.  The test of the
 * links shows whether that is true. */
static const char *network_of_link(const struct target *machine, const struct machine_address *own)
{
	const struct machine_address *namesake = FIND(machine->facts->addresses, adapter, own->adapter);

	return namesake && !*network_address(&machine->facts->addresses, own->network)->address
		       ? namesake->network
		       : own->network;
}

static void choose_public_link(struct addition *a, const struct machine_address *own)
{
	struct target *sponsor = &a->rollout.targets[0], *machine = &a->rollout.targets[1];
	const char *network = own ? network_of_link(machine, own) : "";

	if (!own || !*network_address(&machine->facts->addresses, network)->address) {
		command_note(a->rollout.line,
			     "Warning: %s has no address for the public link, so no node will use that link. "
			     "clinterconnect status then shows how to add it",
			     a->name);
		return;
	}
	sponsor->links[sponsor->link_count++] =
		(struct machine_link){ .adapter = own->adapter, .address = own->address, .public = true };
	target_add_public_link(machine, network);
}

static int choose_links(struct addition *a)
{
	struct target *sponsor = &a->rollout.targets[0], *machine = &a->rollout.targets[1];
	_cleanup_free_ struct networked *machines = rollout_addresses(&a->rollout);
	unsigned self = infra_find_node(a->view.table, sponsor->name);
	struct err err = { 0 };

	for (size_t k = 0; k < LINKS_MAX; k++) {
		const char *address = infra_link(a->view.table, self, k, LINK_ADDRESS);
		const struct machine_address *own = FIND(sponsor->facts->addresses, address, address);
		_cleanup_free_ char *both = NULL;
		const char *network;

		if (!*address)
			continue;
		if (infra_link_is_public(a->view.table, k)) {
			choose_public_link(a, own);
			continue;
		}
		if (!own)
			return rollout_fail(
				&a->rollout,
				"link %zu of this node, %s, is not an IPv4 address on an adapter that is up: "
				"name the addresses of the new node with -e",
				k, address);
		network = network_of_link(machine, own);
		both = network == own->network ? xstrdup(network) : xasprintf("%s+%s", own->network, network);
		if (network_check(machines, both, &err) < 0)
			return rollout_fail(&a->rollout, "%s, or name its addresses with -e", err.text);
		sponsor->links[sponsor->link_count++] =
			(struct machine_link){ .adapter = infra_link(a->view.table, self, k, LINK_ADAPTER),
					       .address = address };
		target_add_link(machine, network);
	}
	return EXIT_OK;
}

/* The other end of the connection runs as root, also if this command does not. */
static int fetch_key(struct addition *a, struct share *share)
{
	struct target *sponsor = &a->rollout.targets[0];
	struct err err = { 0 };
	int code;

	sponsor->request = ju_pack("{ss}", "op", "key");
	code = rollout_exchange(&a->rollout);
	if (code == EXIT_OK && key_from_hex(sponsor->reply->authkey, share->key, &err) < 0)
		return rollout_fail(&a->rollout, "%s", err.text);
	return code;
}

/* The machine is checked against the table as it will be. */
static int check_machine(struct addition *a, struct share *share)
{
	const struct target *machine = &a->rollout.targets[1];
	const json_t *present = machine->facts->table;
	int code;

	if (present)
		return rollout_fail(&a->rollout,
				    "%s already is a node of cluster %s; if it was removed there, stop its "
				    "cluster software, " CREATION_CLEAN_UP " on it, and try again",
				    a->name, infra_cluster(present, CLUSTER_NAME));
	code = fetch_key(a, share) ?: choose_links(a);
	if (code != EXIT_OK)
		return code;
	rollout_say(&a->rollout, "Node %d of cluster %s, with this interconnect:\n", a->id,
		    infra_cluster(a->view.table, CLUSTER_NAME));
	rollout_print_plan(&a->rollout);
	share->table = json_copy(a->view.table);
	share->generation = 1;
	infra_set_node(share->table, (unsigned)a->id, NODE_NAME, a->name);
	for (size_t k = 0; k < machine->link_count; k++)
		infra_set_link(share->table, (unsigned)a->id, machine->links[k].public ? PUBLIC_LINK : k,
			       LINK_ADDRESS, machine->links[k].address);
	code = rollout_check(&a->rollout, share);
	return code == EXIT_OK ? rollout_test_links(&a->rollout) : code;
}

static void take_back(const struct addition *a)
{
	struct cmdline line = *a->rollout.line;

	line.deadline_ms += (uint64_t)line.deadline_s * 1000 + UNDO_MS; /* the failure may be the deadline */
	if (request_run(&line, ju_pack("{ss, ss}", "op", "node_remove", "node", a->name),
			"remove node %s again", a->name) == EXIT_OK)
		command_note(&line, "Node %s is removed from the configuration again", a->name);
}

/* Ctrl-C does not interrupt this.  wait_s: for the node to appear, before it is removed; -1: it stays. */
static int guard_addition(struct addition *a, int wait_s)
{
	int interrupt = TAKE_FD(a->rollout.interrupt), code;

	a->rollout.targets[0].request = ju_pack("{ss, ss*, si}", "op", "guard", "name",
						wait_s < 0 ? NULL : a->name, "wait_s", wait_s);
	code = rollout_exchange(&a->rollout);
	a->rollout.interrupt = interrupt;
	return code;
}

static int install(struct addition *a, struct share *share)
{
	const struct cmdline *line = a->rollout.line;
	_cleanup_shape_ const struct get_table_reply *reply = NULL;
	int code = rollout_check_interrupt(&a->rollout);

	if (code == EXIT_OK)
		code = request_run(line,
				   ju_pack("{ss, ss, so, si}", "op", "node_add", "name", a->name, "links",
					   target_links(&a->rollout.targets[1]), "node_id", a->id),
				   "%s", a->rollout.what);
	if (code != EXIT_OK)
		return code;
	code = CLIENT_READ(line, "read the infrastructure table", "GetTable",
			   ju_pack("{ss}", "table", "infrastructure"), get_table_reply, &reply);
	if (code == EXIT_OK) {
		json_decref(share->table);
		share->table = json_incref(reply->data);
		share->generation = (uint64_t)reply->generation;
		code = rollout_install(&a->rollout, share) ?: guard_addition(a, APPEAR_S) ?: rollout_keep(&a->rollout, true);
	}
	if (code != EXIT_OK)
		take_back(a);
	return code;
}

static int start(struct addition *a)
{
	size_t before = a->view.status->nodes.n;
	int code = rollout_start(&a->rollout);

	if (code == EXIT_OK && before > 1)
		code = rollout_wait(&a->rollout);
	if (code != EXIT_OK) {
		command_note(
			a->rollout.line,
			"%s is set up as a node. If cluster status does not show it online, run " PREFIX_SC
			"/node-service start there",
			a->name);
		return code;
	}
	if (before > 1)
		rollout_say(&a->rollout, "Node %s is a member.\n", a->name);
	else
		rollout_say(
			&a->rollout,
			"Node %s has started. This cluster had one node and used no interconnect, so restart "
			"the cluster software on this node once. When both are members, end install mode:\n"
			"    " PREFIX_SC "/node-service stop\n    " PREFIX_SC "/node-service start\n"
			"    cluster set -p installmode=disabled\n" CREATION_PAIR_ADVICE,
			a->name);
	return join_tell_groups(a->rollout.line, a->name);
}

static int add(struct addition *a)
{
	_cleanup_(share_done) struct share share = { 0 };
	bool plan = cmdline_has(a->rollout.line, OPT_PLAN);
	int code = check_cluster(a);

	if (code != EXIT_OK)
		return code;
	rollout_add(&a->rollout, a->view.status->self, true);
	rollout_add(&a->rollout, a->name, false);
	code = rollout_open(&a->rollout);
	if (code == EXIT_OK)
		code = check_machine(a, &share);
	if (code != EXIT_OK)
		return code;
	rollout_say(&a->rollout, "The machine and its links are checked. %s\n",
		    plan ? "Without --dry-run it gets the key and the configuration, and starts."
			 : "Starting the node.");
	if (plan)
		return EXIT_OK;
	code = guard_addition(a, 0);
	if (code != EXIT_OK)
		return code;
	code = install(a, &share);
	(void)guard_addition(a, -1); /* a sponsor that does not answer has ended, and removes nothing */
	return code == EXIT_OK ? start(a) : code;
}

int clnode_add_machine(const struct cmdline *line)
{
	struct addition a = { .name = line->operands.v[0] };
	_cleanup_free_ char *what = xasprintf("add node %s", a.name);
	const char *id = cmdline_get(line, OPT_ID);
	struct err err = { 0 };
	int code;

	if (id && number_parse(id, 1, NODE_ID_MAX, &a.id) < 0)
		return command_usage(line, "--id takes a number from 1 to %d, not \"%s\"", NODE_ID_MAX, id);
	if (infrastructure_check_name("node", a.name, &err) < 0)
		return command_usage(line, "%s", err.text);
	code = view_read(line, true, &a.view);
	if (code != EXIT_OK)
		return code;
	rollout_init(&a.rollout, line, what);
	code = add(&a);
	rollout_close(&a.rollout);
	view_done(&a.view);
	return code;
}
