/* scswitch: moves groups, enables resources, manages groups.  Each group is one request, and the cluster works on them at the same time.  Resources
 * of one group share a request, because their dependencies are checked together. */
#include <stdio.h>

#include "base/json.h"
#include "cmd/disks/device_groups.h"
#include "cmd/common/client.h"
#include "cmd/forecast/foretell.h"
#include "cmd/common/objects.h"
#include "cmd/common/props.h"
#include "cmd/cmd.h"

/* ---- groups ---- */

/* The groups of -g, without -g all managed groups.  0, or the exit code after an error message. */
static int groups_given(const struct cmdline *line, struct strlist *ret)
{
	_cleanup_shape_ const struct config_reply *config = NULL;
	int r;

	if (cmdline_has(line, 'g')) {
		if (cmdline_list(line, 'g', ret) < 0)
			return EXIT_USAGE;
		return ret->n ? 0 : command_usage(line, "-g is empty");
	}
	r = CLIENT_READ(line, "read which groups are managed", "Config", NULL, config_reply, &config);
	FOR_ALL(group, (config ?: &no_config_reply)->groups)
		if (group->managed)
			strlist_add(ret, group->name);
	return r;
}

/* Sends one request for each group.  extra: further members of the request, borrowed, may be NULL. */
static int each_group(const struct cmdline *line, const char *op, const char *before, const char *after, const json_t *extra)
{
	_cleanup_(requests_done) struct requests requests = { 0 };
	_cleanup_(strlist_done) struct strlist groups = { 0 };
	int r = groups_given(line, &groups);

	for (size_t i = 0; r == 0 && i < groups.n; i++) {
		json_t *body = ju_pack("{ss, ss}", "op", op, "rg", groups.v[i]);

		json_object_update(body, (json_t *)extra);
		requests_add(&requests, body, "%s resource group %s%s", before, groups.v[i], after);
	}
	return r ? r : requests_run(line, &requests);
}

/* -z: online on exactly these nodes; -h "": on none; without -h: on the preferred nodes. */
static int switch_groups(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_free_ char *after = NULL;
	bool preferred = !cmdline_has(line, 'h');
	json_t *extra;
	int r;

	if (!preferred && !cmdline_has(line, 'g'))
		return command_usage(line, "-z with -h needs -g");
	if (cmdline_list(line, 'h', &nodes) < 0)
		return EXIT_USAGE;
	_cleanup_free_ char *joined = strlist_join(&nodes, ", ");

	after = preferred ? xstrdup(" to its preferred node") : nodes.n ? xasprintf(" to %s", joined) : xstrdup(" off");
	extra = with_force(line, ju_pack("{so, sb}", "nodes", strings_json(&nodes), "preferred", preferred));
	r = each_group(line, "group_switch", "switch", after, extra);
	json_decref(extra);
	return r;
}

static int bring_groups(const struct cmdline *line)    { return each_group(line, "group_bring", "bring", " online", NULL); }
static int offline_groups(const struct cmdline *line)  { return each_group(line, "group_offline", "take", " offline", NULL); }
static int manage_groups(const struct cmdline *line)   { return each_group(line, "group_manage", "manage", "", NULL); }
static int unmanage_groups(const struct cmdline *line) { return each_group(line, "group_unmanage", "unmanage", "", NULL); }

/* With -k, running methods are killed. */
static int each_group_or_kill(const struct cmdline *line, const char *op, const char *verb)
{
	json_t *extra = cmdline_has(line, 'k') ? ju_pack("{sb}", "kill", true) : NULL;
	int r = each_group(line, op, verb, "", extra);

	json_decref(extra);
	return r;
}

static int suspend_groups(const struct cmdline *line)  { return each_group_or_kill(line, "group_suspend", "suspend"); }
static int resume_groups(const struct cmdline *line)   { return each_group(line, "group_resume", "resume", "", NULL); }
static int quiesce_groups(const struct cmdline *line)  { return each_group_or_kill(line, "group_quiesce", "quiesce"); }

static int restart_groups(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_free_ char *joined = NULL, *after = NULL;
	json_t *extra;
	int r;

	if (cmdline_list(line, 'h', &nodes) < 0)
		return EXIT_USAGE;
	if (!nodes.n)
		return command_usage(line, "-h is empty");
	joined = strlist_join(&nodes, ", ");
	after = xasprintf(" on %s", joined);
	extra = ju_pack("{so}", "nodes", strings_json(&nodes));
	r = each_group(line, "group_restart", "restart", after, extra);
	json_decref(extra);
	return r;
}

static int evacuate(const struct cmdline *line, const char *node, json_t *request /* taken */)
{
	_cleanup_(requests_done) struct requests one = { 0 };

	requests_add(&one, request, "evacuate node %s", node);
	return evacuation_run(line, &one);
}

static int evacuate_node(const struct cmdline *line)
{
	const char *node = cmdline_get(line, 'h');

	if (!*node || strpbrk(node, ", "))
		return command_usage(line, "-S takes one node after -h");
	return evacuate(line, node, ju_pack("{ss, ss}", "op", "evacuate", "node", node));
}

#define HOLD_MOST_S 65535       /* documented */

static int evacuate_and_hold(const struct cmdline *line)
{
	const char *node = cmdline_get(line, 'h'), *text = cmdline_get(line, 'K');
	char *end;
	long seconds = strtol(text, &end, 10);

	if (!*node || strpbrk(node, ", "))
		return command_usage(line, "-S takes one node after -h");
	if (!*text || *end || seconds < 0 || seconds > HOLD_MOST_S)
		return command_usage(line, "-K takes seconds, 0 to %d", HOLD_MOST_S);
	return evacuate(line, node, ju_pack("{ss, ss, sI}", "op", "evacuate", "node", node, "seconds", (json_int_t)seconds));
}

/* ---- resources ---- */

/* {group: [resources]}, groups in the order of their start.  0, or the exit code after an error message. */
static int resources_by_group(const struct cmdline *line, const char *verb, json_t *ret)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_(objects_done) struct objects objects = { 0 };
	int r;

	if (cmdline_list(line, 'j', &names) < 0)
		return EXIT_USAGE;
	if (!names.n)
		return command_usage(line, "-j is empty");
	r = objects_read_config(line, &objects);
	for (size_t i = 0; r == 0 && i < names.n; i++) {
		const char *group = resource_config(&objects, names.v[i])->group;

		if (*group) {
			if (!ju_arr(ret, group))
				ju_set_new(ret, group, json_array());
			ju_push(ju_arr(ret, group), ju_string(names.v[i]));
		} else {
			_cleanup_free_ char *what = xasprintf("%s resource %s", verb, names.v[i]);
			_cleanup_free_ char *why = xasprintf("resource %s does not exist; nothing was changed", names.v[i]);

			r = command_failed(line, EXIT_REFUSED, what, why);
		}
	}
	return r;
}

static int switch_resources(const struct cmdline *line, const char *op, const char *verb)
{
	_cleanup_(requests_done) struct requests requests = { 0 };
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	json_t *by_group, *names;
	const char *group;
	int r;

	if (cmdline_list(line, 'h', &nodes) < 0)
		return EXIT_USAGE;
	if (cmdline_has(line, 'h') && !nodes.n)
		return command_usage(line, "-h is empty");
	_cleanup_free_ char *on = strlist_join(&nodes, ", ");

	by_group = json_object();
	r = resources_by_group(line, verb, by_group);
	if (r == 0)
		json_object_foreach(by_group, group, names) {
			_cleanup_(strlist_done) struct strlist list = { 0 };
			json_t *v;
			size_t i;

			json_array_foreach(names, i, v)
				strlist_add(&list, json_string_value(v));
			_cleanup_free_ char *joined = strlist_join(&list, ", ");

			requests_add(&requests, ju_pack("{ss, sO, sb, so*}", "op", op, "names", names, "monitor", cmdline_has(line, 'M'),
							"nodes", nodes.n ? strings_json(&nodes) : NULL),
				     "%s %sresource%s %s%s%s", verb, cmdline_has(line, 'M') ? "the monitor of " : "",
				     list.n > 1 ? "s" : "", joined, nodes.n ? " on " : "", on);
		}
	json_decref(by_group);
	return r ? r : requests_run(line, &requests);
}

static int enable_resources(const struct cmdline *line)  { return switch_resources(line, "resource_enable", "enable"); }
static int disable_resources(const struct cmdline *line) { return switch_resources(line, "resource_disable", "disable"); }

static const char *const reserved_flags[] = { "BOOT_FAILED", "INIT_FAILED", "FINI_FAILED", "UPDATE_FAILED" };

static int clear_resources(const struct cmdline *line)
{
	_cleanup_(requests_done) struct requests requests = { 0 };
	_cleanup_(strlist_done) struct strlist nodes = { 0 }, names = { 0 };
	const char *flag = cmdline_get(line, 'f');

	for (size_t i = 0; i < ARRAY_SIZE(reserved_flags); i++)
		if (strieq(flag, reserved_flags[i]))
			return command_usage(line, "%s is reserved; only STOP_FAILED can be cleared", reserved_flags[i]);
	if (!strieq(flag, "STOP_FAILED"))
		return command_usage(line, "-f \"%s\": only STOP_FAILED can be cleared", flag);
	if (cmdline_list(line, 'h', &nodes) < 0 || cmdline_list(line, 'j', &names) < 0)
		return EXIT_USAGE;
	if (!nodes.n || !names.n)
		return command_usage(line, "-%c is empty", nodes.n ? 'j' : 'h');
	_cleanup_free_ char *joined = strlist_join(&nodes, ", ");

	for (size_t i = 0; i < names.n; i++)
		requests_add(&requests, ju_pack("{ss, ss, so}", "op", "resource_clear", "rs", names.v[i], "nodes",
						strings_json(&nodes)), "clear STOP_FAILED of resource %s on %s", names.v[i], joined);
	return requests_run(line, &requests);
}

/* ---- the table ---- */

/* ---- device groups ---- */

static int each_device_group(const struct cmdline *line, enum device_group_action action, const char *node)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int first = EXIT_OK, r = EXIT_OK;

	if (cmdline_list(line, 'D', &names) < 0)
		return EXIT_USAGE;
	for (size_t i = 0; i < names.n && !exit_is_hopeless(r); i++) {
		r = device_group_do(line, action, names.v[i], node);
		first = first ? first : r;
	}
	return first;
}

/* Also ends the maintenance of the group. */
static int switch_device_groups(const struct cmdline *line)
{
	const char *node = cmdline_get(line, 'h');

	return *node ? each_device_group(line, DG_ENABLE, node) : each_device_group(line, DG_OFFLINE, NULL);
}

static int offline_device_groups(const struct cmdline *line)  { return each_device_group(line, DG_OFFLINE, NULL); }
static int maintain_device_groups(const struct cmdline *line) { return each_device_group(line, DG_DISABLE, NULL); }

static const struct option_info options[] = {
	{ 'z', NULL, NULL,         "switch" },
	{ 'Z', NULL, NULL,         "bring online: managed, all resources and monitors enabled" },
	{ 'F', NULL, NULL,         "take offline on all nodes" },
	{ 'S', NULL, NULL,         "evacuate a node" },
	{ 'R', NULL, NULL,         "restart" },
	{ 'e', NULL, NULL,         "enable" },
	{ 'n', NULL, NULL,         "disable" },
	{ 'M', NULL, NULL,         "only the monitors" },
	{ 'o', NULL, NULL,         "manage" },
	{ 'u', NULL, NULL,         "unmanage" },
	{ 'c', NULL, NULL,         "clear an error flag" },
	{ 'm', NULL, NULL,         "maintenance" },
	{ 'Q', NULL, NULL,         "quiesce" },
	{ 's', NULL, NULL,         "suspend" },
	{ 'r', NULL, NULL,         "resume" },
	{ 'k', NULL, NULL,         "kill running methods" },
	{ 'g', NULL, "RG[,..]",    "resource groups" },
	{ 'j', NULL, "R[,..]",     "resources" },
	{ 'D', NULL, "DG[,..]",    "device groups" },
	{ 'h', NULL, "node[,..]",  "nodes; \"\" with -z: none" },
	{ 'f', NULL, "FLAG",       "STOP_FAILED" },
	{ 'K', NULL, "seconds",    "seconds during which no group returns automatically" },
	FORCE_SWITCH,
};

static const struct form forms[] = {
	{ "z",    "gh8", NULL, PRIVILEGE_CHANGE, "bring groups online on exactly these nodes; without -h on their preferred nodes", switch_groups },
	{ "Z",    "g",   NULL, PRIVILEGE_CHANGE, "manage, enable and bring online; without -g all managed groups", bring_groups },
	{ "Fg",   "",    NULL, PRIVILEGE_CHANGE, "take groups offline on all nodes", offline_groups },
	{ "Sh",   "",    NULL, PRIVILEGE_CHANGE, "move all groups away from a node", evacuate_node },
	{ "Rhg",  "",    NULL, PRIVILEGE_CHANGE, "stop and start groups on the nodes where they are online", restart_groups },
	{ "ej",   "M",   NULL, PRIVILEGE_CHANGE, "enable resources, or only their monitors", enable_resources },
	{ "nj",   "M",   NULL, PRIVILEGE_CHANGE, "disable resources, or only their monitors", disable_resources },
	{ "og",   "",    NULL, PRIVILEGE_CHANGE, "manage groups", manage_groups },
	{ "ug",   "",    NULL, PRIVILEGE_CHANGE, "unmanage groups; all their resources must be disabled", unmanage_groups },
	{ "chjf", "",    NULL, PRIVILEGE_CHANGE, "clear STOP_FAILED after you have killed the leftover processes", clear_resources },
	{ "ejh",  "M",   NULL, PRIVILEGE_CHANGE, "enable resources, or only their monitors, on these nodes", enable_resources },
	{ "njh",  "M",   NULL, PRIVILEGE_CHANGE, "disable resources, or only their monitors, on these nodes", disable_resources },
	{ "ShK",  "",    NULL, PRIVILEGE_CHANGE, "the same, and no group returns automatically for this time", evacuate_and_hold },
	{ "zDh",  "8",   NULL, PRIVILEGE_CHANGE, "switch device groups to a node", switch_device_groups },
	{ "FD",   "",    NULL, PRIVILEGE_CHANGE, "take device groups offline", offline_device_groups },
	{ "mD",   "",    NULL, PRIVILEGE_CHANGE, "take device groups offline for maintenance, until they are switched to a node again",
	  maintain_device_groups },
	{ "Q",    "g",   NULL, PRIVILEGE_CHANGE, "wait for running methods and start no new ones; without -g all managed groups", quiesce_groups },
	{ "s",    "g",   NULL, PRIVILEGE_CHANGE, "suspend automatic recovery; without -g of all managed groups", suspend_groups },
	{ "r",    "g",   NULL, PRIVILEGE_CHANGE, "resume automatic recovery; without -g of all managed groups", resume_groups },
	{ "Qk",   "g",   NULL, PRIVILEGE_CHANGE, "quiesce groups, and kill their methods", quiesce_groups },
	{ "sk",   "g",   NULL, PRIVILEGE_CHANGE, "suspend automatic recovery, and kill the methods", suspend_groups },
};

const struct command_info scswitch_command = {
	"scswitch", "switch resource groups, enable and disable resources",
	options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms),
};
