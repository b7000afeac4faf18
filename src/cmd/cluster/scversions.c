/* scversions: whether an upgrade can be committed, and the commit. */
#include <stdio.h>

#include "base/json.h"
#include "cmd/cmd.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"
#include "core/ops/operation_table.h"
#include "observe/events/status.h"

static int read_status(const struct cmdline *line, const char *what, struct view *view)
{
	int r = view_read(line, false, view);

	if (r != EXIT_OK)
		return r;
	return *view->status->waiting_for ? client_need_current(line, what, view->status) : EXIT_OK;
}

static bool has_open_change(const struct status_reply *status)
{
	FOR_ALL(operation, status->operations)
		if (operation_is_open(operation))
			return true;
	return status->has.open_change;
}

static void print_as_json(const struct status_reply *status)
{
	_cleanup_json_ json_t *all = json_object();
	json_t *nodes = json_array();
	struct upgrade upgrade = status_upgrade(status);

	FOR_ALL(node, status->nodes)
		ju_push(nodes, ju_pack("{ss,sb,ss,ss,sI}", "name", node->name, "member", node->member,
				       "release", node->release, "commit", node->commit, "highest_level",
				       (json_int_t)node->highest_level));
	ju_set_int(all, "level", upgrade.level);
	ju_set_bool(all, "commit_needed", upgrade.highest > upgrade.level);
	ju_set_bool(all, "commit_possible",
		    upgrade.highest > upgrade.level && !upgrade.waits_for && !has_open_change(status));
	ju_set_new(all, "nodes", nodes);
	print_json(all);
}

static void print_nodes(const struct status_reply *status)
{
	(void)printf("\nThe cluster is at level %lld.\n\n", (long long)status->level);
	(void)printf("%-19s %-9s %-11s %-13s %s\n", "Node Name", "Status", "Release", "Commit",
		     "Highest Level");
	FOR_ALL(node, status->nodes)
		if (*node->release)
			(void)printf("%-19s %-9s %-11s %-13s %lld\n", node->name, node_status(node),
				     node->release, node->commit, (long long)node->highest_level);
		else
			(void)printf("%-19s %-9s unknown\n", node->name, node_status(node));
}

/* Caller frees. */
static char *obstacle(const struct node_status *node)
{
	if (!node->member)
		return xasprintf("node %s is not a member; start it, or remove it from the cluster",
				 node->name);
	return xasprintf("node %s runs release %s; upgrade it", node->name, node->release);
}

static void print_verdict(const struct status_reply *status)
{
	struct upgrade upgrade = status_upgrade(status);
	_cleanup_free_ char *why = upgrade.waits_for ? obstacle(upgrade.waits_for) : NULL;
	bool all_fit = true;

	FOR_ALL(node, status->nodes)
		all_fit &= !*node->excluded;
	if (upgrade.highest <= upgrade.level)
		(void)printf("Upgrade commit is NOT needed. %s\n",
			     all_fit ? "All versions match."
				     : "A node is excluded; cluster status says why.");
	else if (why)
		(void)printf("Upgrade commit cannot be performed until all cluster nodes are upgraded: %s.\n",
			     why);
	else
		(void)printf("Upgrade commit is needed.\n");
}

static int show_versions(const struct cmdline *line)
{
	_cleanup_(view_done) struct view view = { 0 };
	int r = read_status(line, "read the versions", &view);

	if (r != EXIT_OK)
		return r;
	if (cmdline_has(line, OPT_JSON)) {
		print_as_json(view.status);
		return EXIT_OK;
	}
	print_verdict(view.status);
	if (cmdline_has(line, 'v'))
		print_nodes(view.status);
	return EXIT_OK;
}

static int commit_versions(const struct cmdline *line)
{
	static const char what[] = "commit the upgrade";
	_cleanup_(view_done) struct view view = { 0 };
	struct upgrade upgrade;
	int r = read_status(line, what, &view);

	if (r != EXIT_OK)
		return r;
	upgrade = status_upgrade(view.status);
	if (upgrade.highest <= upgrade.level) {
		print_verdict(view.status);
		return EXIT_OK;
	}
	if (upgrade.waits_for) {
		_cleanup_free_ char *why = obstacle(upgrade.waits_for);

		return command_failed(line, EXIT_STATE, what, why);
	}
	r = request_run(line, ju_pack("{ss}", "op", "level_commit"), "%s", what);
	if (r == EXIT_OK)
		(void)printf("The upgrade is committed. No node can go back.\n");
	return r;
}

static const struct option_info options[] = {
	{ 'c', "commit", NULL, "commit the upgrade; after that no node can go back" },
	{ 'v', "verbose", NULL, "also list the release of each node" },
	{ OPT_JSON, "json", NULL, "print as JSON" },
};
static const struct form forms[] = {
	{ "", "v2", NULL, PRIVILEGE_NONE, "say whether an upgrade has to be committed", show_versions },
	{ "c", "", NULL, PRIVILEGE_CHANGE, "enable the features of a new release after an upgrade",
	  commit_versions },
};
const struct command_info scversions_command = {
	"scversions",	   "show or commit an upgrade", options, ARRAY_SIZE(options), forms,
	ARRAY_SIZE(forms), .manager = MANAGER_ANY,
};
