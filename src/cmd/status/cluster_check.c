/* cluster check and list-checks: would each group start on each of its nodes, and what does the set-up not
 * guarantee? */
#include <stdio.h>

#include "base/plain.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/forecast/site_loss.h"
#include "cmd/install/networks.h"
#include "cmd/install/probe.h"
#include "observe/events/checks.h"

struct choice {
	struct strlist only, without, nodes; /* -C, -E, -n */
};

static void choice_done(struct choice *c)
{
	strlist_done(&c->only);
	strlist_done(&c->without);
	strlist_done(&c->nodes);
}

static bool wants(const struct choice *c, const char *check)
{
	return (!c->only.n || strlist_has(&c->only, check)) && !strlist_has(&c->without, check);
}

static int read_checks(const struct cmdline *line, char letter, struct strlist *ret)
{
	if (cmdline_has(line, letter) && cmdline_list(line, letter, ret) < 0)
		return EXIT_USAGE;
	FOR_ALL(name, *ret)
		if (!check_row(name)->name)
			return command_usage(line, "There is no check \"%s\"; cluster list-checks lists them",
					     name);
	return EXIT_OK;
}

static int read_nodes(const struct cmdline *line, const struct status_reply *status, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist given = { 0 };

	if (cmdline_has(line, 'n') && cmdline_list(line, 'n', &given) < 0)
		return EXIT_USAGE;
	FOR_ALL(word, given) {
		const char *name = status_find_node(status, word).name;
		_cleanup_free_ char *what = xasprintf("check node %s", word);

		if (!name)
			return command_failed(line, EXIT_NO_OBJECT, what,
					      "it is not in the configuration; clnode list lists the nodes");
		strlist_add(ret, name);
	}
	return EXIT_OK;
}

static int check_choice(const struct cmdline *line, const struct choice *c)
{
	const struct check_row *row = check_rows;

	while (row->name && !wants(c, row->name))
		row++;
	if (!row->name || (cmdline_has(line, 'C') && !c->only.n))
		return command_usage(line,
				     "These options exclude every check; cluster list-checks lists them");
	return EXIT_OK;
}

static void note_absent_nodes(const struct cmdline *line, const struct choice *c,
			      const struct status_reply *status)
{
	FOR_ALL(node, status->nodes)
		if (status_is_current(status) && !node->member &&
		    (!c->nodes.n || strlist_has(&c->nodes, node->name)))
			command_note(line,
				     "%s is not a member and was not checked; findings about it are older",
				     node->name);
}

static int check_groups(const struct cmdline *line, const struct choice *c, const struct status_reply *status)
{
	const struct check_row *row = check_rows;
	int r = EXIT_OK;

	while (row->name && !(row->of_groups && wants(c, row->name)))
		row++;
	if (!row->name)
		return EXIT_OK;
	if (*status->waiting_for)
		command_note(line, "The groups are not checked, because this node is not a member");
	else if (!status_is_current(status))
		command_note(line, "The groups are not checked, because this node has lost contact");
	else
		r = request_if_allowed(line, ju_pack("{ss}", "op", "cluster_check"), "check the groups");
	if (r != EXIT_PERMISSION)
		return r;
	command_note(line, "The findings about groups are those of the last check; root and members of "
			   "cluster-operate can run a new one");
	return EXIT_OK;
}

static void check_private_network(const struct view *view, json_t *found)
{
	const char *private_net = infra_cluster(view->table, CLUSTER_PRIVATE_NET), *clash;
	_cleanup_free_ char *title = NULL, *cure = NULL, *free_one = NULL;
	_cleanup_(strlist_done) struct strlist used = { 0 };

	probe_networks(&used);
	networks_of_links(view->table, &used);
	clash = private_network_clash(private_net, &used);
	if (!view->table || !clash)
		return;
	free_one = private_network_choose(&used);
	title = xasprintf("The network of the private host names, %s/16, overlaps %s", private_net, clash);
	cure = xasprintf(
		"Change the firewall rules to a free network, then run cluster set -p private_netaddr=%s",
		free_one ?: "NETWORK");
	ju_push(found, finding_json(&(struct finding){
			       .check = "networks",
			       .node = view->status->self,
			       .title = title,
			       .detail = "A firewall that trusts the private network opens all ports to "
					 "those machines, and the cluster may hide some of their addresses.",
			       .cure = cure }));
}

/* Returns their number. */
static size_t print_findings(const struct cmdline *line, const struct choice *c, const struct view *view,
			     const json_t *losses)
{
	const struct status_reply *status = view->status;
	_cleanup_json_ json_t *all = checks_find(status), *chosen = json_array();

	site_findings(status, losses, all);
	check_private_network(view, all);
	FOR_EACH_READ(finding, f, all) {
		_cleanup_free_ char *detail = plain_text(f->detail);

		if (!wants(c, f->check) || (c->nodes.n && !strlist_has(&c->nodes, f->node)))
			continue;
		if (!cmdline_has(line, OPT_JSON))
			printf("%s%s.\n  %s\n  %s\n", json_array_size(chosen) ? "\n" : "", f->title, detail,
			       f->cure);
		json_array_append(chosen, f->json);
	}
	if (cmdline_has(line, OPT_JSON))
		print_json(chosen);
	return json_array_size(chosen);
}

int cluster_check(const struct cmdline *line)
{
	_cleanup_(choice_done) struct choice c = { 0 };
	_cleanup_(view_done) struct view before = { 0 }, after = { 0 };
	_cleanup_json_ json_t *losses = NULL;
	int checked, r = read_checks(line, 'C', &c.only) ?: read_checks(line, 'E', &c.without);

	if (r == EXIT_OK)
		r = check_choice(line, &c) ?: view_read(line, false, &before) ?: read_nodes(line, before.status, &c.nodes);
	if (r != EXIT_OK)
		return r;
	checked = check_groups(line, &c, before.status);
	if (checked != EXIT_OK && exit_is_hopeless(checked))
		return checked;
	r = view_read(line, wants(&c, "networks"), &after);
	if (r != EXIT_OK)
		return r;
	note_absent_nodes(line, &c, after.status);
	if (wants(&c, "sites") && (r = site_losses(line, after.status, &losses)) != EXIT_OK)
		checked = r;
	if (print_findings(line, &c, &after, losses))
		return EXIT_NUMBER + 1;
	if (checked == EXIT_OK && !cmdline_has(line, OPT_JSON))
		puts("No findings.");
	return checked;
}

int cluster_list_checks(const struct cmdline *line)
{
	_cleanup_json_ json_t *all = json_array();

	for (const struct check_row *row = check_rows; row->name; row++)
		if (cmdline_has(line, OPT_JSON))
			ju_push(all, ju_pack("{ss,ss}", "name", row->name, "question", row->question));
		else
			printf("%-10s %s\n", row->name, row->question);
	if (cmdline_has(line, OPT_JSON))
		print_json(all);
	return EXIT_OK;
}
