/* scstat: the state of the cluster as this node sees it.  Titles, rules and columns are documented and read by scripts, so they never change.  Works
 * in any state of the cluster while clusterd runs on this node. */
#include <stdio.h>

#include "base/json.h"
#include "base/serving.h"
#include "cmd/disks/device_groups.h"
#include "cmd/common/client.h"
#include "cmd/cmd.h"
#include "cmd/common/print.h"
#include "cmd/common/view.h"

#define RULE "------------------------------------------------------------------\n\n"

/* The reply of Status, and the node selected by -h (NULL: all).  verbose: an additional line for each object.  It begins with blanks, so that scripts
 * that search for labels ignore it. */
struct showing { const struct status_reply *status; const char *node; bool verbose; };

static bool shown(const struct showing *v, const char *node)
{
	return !v->node || streq(v->node, node);
}

static void print_more(char *story /* taken */)
{
	(void)printf("        %s\n", story);
	free(story);
}

/* ---- nodes, paths, quorum ---- */

static void print_nodes(const struct showing *view)
{
	_cleanup_shape_ const struct node_status_list *nodes = status_all_nodes(view->status);

	(void)printf("-- Cluster Nodes --\n\n"
		     "                    Node name           Status\n"
		     "                    ---------           ------\n");
	FOR_ALL(node, *nodes) {
		if (!shown(view, node->name))
			continue;
		(void)printf("  Cluster node:     ");
		print_padded(20, node->name);
		(void)printf("%s\n", node_status(node));
		if (view->verbose)
			print_more(node_story(node));
	}
	(void)printf("\n");
}

/* "node1:priv0" */
static bool is_end_at(const char *end, const char *node)
{
	size_t n = strlen(node);

	return strncmp(end, node, n) == 0 && end[n] == ':';
}

static void print_paths(const struct showing *view)
{
	(void)printf("-- Cluster Transport Paths --\n\n"
		     "                    Endpoint            Endpoint            Status\n"
		     "                    --------            --------            ------\n");
	FOR_ALL(path, view->status->paths) {
		if (view->node && !is_end_at(path->a, view->node) && !is_end_at(path->b, view->node))
			continue;
		(void)printf("  Transport path:   ");
		print_padded(20, path->a);
		print_padded(20, path->b);
		(void)printf("%s\n", path->status);
	}
	(void)printf("\n");
}

/* "  Node votes:       alpha               1        1       Online" */
static void print_votes(const char *label, const char *name, int64_t present, int64_t possible, const char *status)
{
	(void)printf("  %-18s", label);
	print_padded(20, name);
	(void)printf("%-9lld%-8lld%s\n", (long long)present, (long long)possible, status);
}

static void print_quorum_devices(const struct showing *view)
{
	(void)printf("\n-- Quorum Votes by Device --\n\n"
		     "                    Device Name         Present Possible Status\n"
		     "                    -----------         ------- -------- ------\n");
	FOR_ALL(device, view->status->quorum.devices) {
		if (view->node && !strlist_has(&device->nodes, view->node))
			continue;
		print_votes("Device votes:", *device->path ? device->path : device->name, device->votes_present, device->votes,
			    device->status);
		if (view->verbose)
			print_more(device_story(device));
	}
	(void)printf("\n");
}

static void print_quorum(const struct showing *view)
{
	const struct quorum_status *quorum = &view->status->quorum;

	(void)printf("-- Quorum Summary --\n\n"
		     "  Quorum votes possible:      %lld\n"
		     "  Quorum votes needed:        %lld\n"
		     "  Quorum votes present:       %lld\n\n", (long long)quorum->possible, (long long)quorum->needed, (long long)quorum->present);
	(void)printf("-- Quorum Votes by Node --\n\n"
		     "                    Node Name           Present Possible Status\n"
		     "                    ---------           ------- -------- ------\n");
	FOR_ALL(node, view->status->nodes) {
		if (!shown(view, node->name))
			continue;
		print_votes("Node votes:", node->name, node->votes_present, node->votes, node_status(node));
		if (view->verbose)
			print_more(node_story(node));
	}
	print_quorum_devices(view);
}

/* ---- device groups ---- */

static void print_group_cells(const char *label, const char *name, const char *first, const char *second)
{
	(void)printf("  %s", label);
	print_padded(20, name);
	if (second)
		print_padded(20, first);
	(void)printf("%s\n", second ? second : first);
}

static const char *or_dash(const char *nodes) { return streq(nodes, "--") ? "-" : nodes; }

/* Disks that several nodes use at a time do not exist; the last table has only its title. */
static void print_device_groups(const struct showing *view)
{
	const struct view all = { .status = view->status };

	(void)printf("-- Device Group Servers --\n\n"
		     "                         Device Group        Primary             Secondary\n"
		     "                         ------------        -------             ---------\n");
	FOR_ALL(group, view->status->device_groups) {
		struct device_group_roles roles = device_group_roles(&all, group);

		print_group_cells("Device group servers:  ", group->name, or_dash(roles.primary), or_dash(roles.secondary));
		device_group_roles_done(&roles);
	}
	(void)printf("\n-- Device Group Status --\n\n"
		     "                              Device Group        Status\n"
		     "                              ------------        ------\n");
	FOR_ALL(group, view->status->device_groups) {
		struct device_group_roles roles = device_group_roles(&all, group);

		print_group_cells("Device group status:        ", group->name, roles.status, NULL);
		device_group_roles_done(&roles);
	}
	(void)printf("\n-- Multi-owner Device Groups --\n"
		     "                              Device Group        Online Status\n"
		     "                              ------------        -------------\n\n");
}

/* ---- groups and resources ---- */

static void print_resource_names(const struct showing *view)
{
	(void)printf("-- Resource Groups and Resources --\n\n"
		     "            Group Name          Resources\n"
		     "            ----------          ---------\n");
	FOR_ALL(group, view->status->groups) {
		_cleanup_free_ char *names = NAMES_JOINED(group->resources, " ");

		(void)printf(" Resources: ");
		print_padded(20, group->name);
		(void)printf("%s\n", group->resources.n ? names : "-");
		if (view->verbose && *group->why)
			print_more(xstrdup(group->why));
	}
	(void)printf("\n");
}

static void print_group_states(const struct showing *view)
{
	(void)printf("-- Resource Groups --\n\n"
		     "            Group Name          Node Name           State\n"
		     "            ----------          ---------           -----\n");
	FOR_ALL(group, view->status->groups) {
		FOR_ALL(node, group->nodes) {
			_cleanup_free_ char *state = word_capitalised(group_state_keyword(node));

			if (!shown(view, node->node))
				continue;
			(void)printf("     Group: ");
			print_padded(20, group->name);
			print_padded(20, node->node);
			(void)printf("%s\n", state);
		}
		(void)printf("\n");
	}
	if (!view->status->groups.n)
		(void)printf("\n");
}

static void print_resource_states(const struct showing *view, const struct resource_status *rs)
{
	FOR_ALL(node, rs->nodes) {
		_cleanup_free_ char *state = word_capitalised(node->state);
		_cleanup_free_ char *keyword = streq(node->status, "OK") ? xstrdup("Online") : word_capitalised(node->status);

		if (!shown(view, node->node))
			continue;
		(void)printf("  Resource: ");
		print_padded(20, rs->name);
		print_padded(20, node->node);
		print_padded(10, state);
		(void)printf("%s%s%s\n", keyword, *node->message ? " - " : "", node->message);
	}
	(void)printf("\n");
}

static void print_resources(const struct showing *view)
{
	(void)printf("-- Resources --\n\n"
		     "            Resource Name       Node Name           State     Status Message\n"
		     "            -------------       ---------           -----     --------------\n");
	FOR_ALL(group, view->status->groups)
		FOR_ALL(rs, group->resources)
			print_resource_states(view, rs);
	if (!view->status->groups.n)
		(void)printf("\n");
}

static void print_groups(const struct showing *view)
{
	print_resource_names(view);
	print_group_states(view);
	print_resources(view);
}

/* ---- public networks ---- */

static void print_ipmp(const struct showing *view)
{
	(void)printf("-- IPMP Groups --\n\n"
		     "              Node Name           Group   Status         Adapter   Status\n"
		     "              ---------           -----   ------         -------   ------\n");
	FOR_ALL(group, view->status->ipmp) {
		if (!shown(view, group->node))
			continue;
		(void)printf("  IPMP Group: ");
		print_padded(20, group->node);
		print_padded(8, group->group);
		print_padded(15, group->status);
		print_padded(10, group->adapter);
		(void)printf("%s\n", group->adapter_status);
	}
	(void)printf("\n");
}

/* ---- the whole ---- */

static const struct section {
	char letter;
	void (*print)(const struct showing *view);
	const char *members[3];         /* member of the reply, for --json */
	bool has_more;                  /* -v has a meaning */
} sections[] = {
	{ 'n', print_nodes,         { "nodes" }, true },
	{ 'W', print_paths,         { "paths" } },
	{ 'q', print_quorum,        { "quorum", "nodes" }, true },
	{ 'D', print_device_groups, { "device_groups" } },
	{ 'g', print_groups,        { "groups" }, true },
	{ 'i', print_ipmp,          { "ipmp" } },
};

/* No section option, or -p: all sections. */
static bool wanted(const struct cmdline *line, const struct section *section)
{
	bool any = false;

	for (size_t i = 0; i < ARRAY_SIZE(sections); i++)
		any |= cmdline_has(line, sections[i].letter);
	return !any || cmdline_has(line, 'p') || cmdline_has(line, section->letter);
}

static void print_sections(const struct cmdline *line, const struct showing *view)
{
	size_t n = 0;

	for (size_t i = 0; i < ARRAY_SIZE(sections); i++)
		n += wanted(line, &sections[i]);
	for (size_t i = 0; i < ARRAY_SIZE(sections); i++)
		if (wanted(line, &sections[i])) {
			if (n > 1)
				(void)printf(RULE);
			sections[i].print(view);
		}
}

static void drop_unwanted(const struct cmdline *line, json_t *status)
{
	json_t *kept = json_object();

	for (size_t i = 0; i < ARRAY_SIZE(sections); i++)
		for (size_t k = 0; wanted(line, &sections[i]) && sections[i].members[k]; k++)
			ju_set_new(kept, sections[i].members[k], json_true());
	for (size_t i = 0; i < ARRAY_SIZE(sections); i++)
		for (size_t k = 0; sections[i].members[k]; k++)
			if (!json_object_get(kept, sections[i].members[k]))
				json_object_del(status, sections[i].members[k]);
	json_decref(kept);
}

/* -v is refused if no selected section has more details. */
static bool verbose_fits(const struct cmdline *line)
{
	bool fits = !cmdline_has(line, 'v');

	for (size_t i = 0; i < ARRAY_SIZE(sections); i++)
		fits |= wanted(line, &sections[i]) && sections[i].has_more;
	return fits;
}

static int run_scstat(const struct cmdline *line)
{
	const char *given = cmdline_get(line, 'h');
	_cleanup_shape_ const struct status_reply *status = NULL;
	struct showing view;
	int r;

	if (!verbose_fits(line))
		return command_usage(line, "-v has no effect with these options; use it with -n, -q or -g");
	r = CLIENT_READ(line, "read the state of the cluster", "Status", NULL, status_reply, &status);
	if (r != EXIT_OK)
		return r;
	view = (struct showing) { .status = status, .verbose = cmdline_has(line, 'v') };
	if (given)
		view.node = status_find_node(status, given).name;
	if (given && !view.node) {
		_cleanup_free_ char *what = xasprintf("show node %s", given);

		r = command_failed(line, EXIT_REFUSED, what, "the configuration has no such node");
	} else if (cmdline_has(line, OPT_JSON)) {
		_cleanup_json_ json_t *copy = json_copy(status->json);

		drop_unwanted(line, copy);
		print_json(copy);
	} else {
		print_sections(line, &view);
		(void)fflush(stdout);
		view_notes(line, &(struct view) { .status = status });
	}
	return r;
}

static const struct option_info options[] = {
	{ 'n', NULL, NULL,        "nodes" },
	{ 'W', NULL, NULL,        "transport paths" },
	{ 'q', NULL, NULL,        "quorum" },
	{ 'D', NULL, NULL,        "device groups" },
	{ 'g', NULL, NULL,        "resource groups and resources" },
	{ 'i', NULL, NULL,        "public network groups" },
	{ 'p', NULL, NULL,        "everything (default)" },
	{ 'h', NULL, "node",      "only objects on this node" },
	{ 'v', NULL, NULL,        "more details of nodes, quorum and groups", true },
	{ OPT_JSON, "json", NULL, "print as JSON" },
};

static const struct form forms[] = {
	{ "", "nWqDgiphv2", NULL, PRIVILEGE_NONE, "show the state of the cluster", run_scstat },
};

const struct command_info scstat_command = {
	"scstat", "show the state of the cluster", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms),
};
