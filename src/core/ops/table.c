/* The requests: one row each.  docs/api/org.parhelion.Cluster.varlink has the same text, and a test compares. */
#include "base/buf.h"
#include "base/values.h"
#include "core/ops/op.h"
#include "core/ops/operation_table.h"

#include <errno.h>

#define FIELD_OF(member, ...) FIELD(struct op_args, member, .optional = true, ##__VA_ARGS__)

/* The arguments: how they are read, their Varlink type, and help. */
static const struct argument {
	struct record_field field[2];   /* with an end mark */
	struct op_argument about;
} arguments[] = {
#define ARGUMENT(member, type, help, ...) { { FIELD_OF(member, ##__VA_ARGS__), { 0 } }, { #member, type, help } }
	ARGUMENT(rg,       "string", "resource group"),
	ARGUMENT(rs,       "string", "resource"),
	ARGUMENT(type,     "string",
		 "resource type; for type_add: the name that the user gave; for a device: shared_disk, scsi3, iscsi or quorum_server"),
	ARGUMENT(node,     "string", "name or id of a node"),
	ARGUMENT(nodes,    "[]string", "nodes"),
	ARGUMENT(name,     "string", "name of a new node, a quorum device, a disk, a network adapter or a bundle of files"),
	ARGUMENT(names,    "[]string", "resources of one group; for cluster_check: only these groups"),
	ARGUMENT(props,    "[string]string", "properties and their values"),
	ARGUMENT(ext,      "[string]string", "extension properties; \"NAME{NODE}\" sets the value for one node"),
	ARGUMENT(any,      "[string]string", "standard or extension properties, for callers that do not know the kind"),
	ARGUMENT(enabled,  "bool", "for a resource: enable it when it is created; for installmode: switch the install mode on"),
	ARGUMENT(monitor,  "bool", "change only the monitors of the resources"),
	ARGUMENT(preferred, "bool", "bring the group online on the first node of its Nodelist that can take it"),
	ARGUMENT(kill,     "bool", "kill the methods that run"),
	ARGUMENT(force,    "bool", "disable an address that other resources use; add a device that has keys of another cluster; "
		 "switch to a node that is not fit; change properties without Validate, and without waiting for Update"),
	ARGUMENT(seconds,  "int", "time during which no group returns to the node by itself; for node_leave: longest wait; default: 60",
		 .absent = 60),
	ARGUMENT(strict,   "bool", "no group may start on the node, even if no other node is left"),
	ARGUMENT(yields,   "bool", "the request succeeds although a group stays on the node, because no other node can run it"),
	ARGUMENT(tag,      "string", "tag of scha_control(): RESTART, GIVEOVER, RESOURCE_RESTART ..."),
	ARGUMENT(fail_over, "bool", "with RESOURCE_RESTART: a failed start moves the group even with Failover_mode NONE"),
	ARGUMENT(status,   "string", "OK, DEGRADED, FAULTED, UNKNOWN, OFFLINE"),
	ARGUMENT(msg,      "string", "text that the status commands show beside the status"),
	ARGUMENT(found,    "string", "what the agent has looked up, as text; the status reports a difference from the last start"),
	ARGUMENT(values,   "[string]string",
		 "named values for programs; they replace those of the resource; at most 64, names up to 32 bytes, values up to 256"),
	ARGUMENT(term,     "int", "term of an election, as the status of the resource has it"),
	ARGUMENT(acks,     "int", "every acknowledged commit is on at least so many of the nodes"),
	ARGUMENT(major,    "int", "first part of a position in the log of an elected resource"),
	ARGUMENT(minor,    "int", "its second part"),
	ARGUMENT(rtr,      "string", "text of the RTR file"),
	ARGUMENT(path,     "string", "path of the RTR file"),
	ARGUMENT(installed_nodes, "string", "names of the nodes that have the type, as \"n1,n2\"; \"\": all"),
	ARGUMENT(links,    "[]object", "an address for each link of the interconnect, or {adapter, address}"),
	ARGUMENT(node_id,  "int", "id of the new node; default: the lowest free id"),
	ARGUMENT(link,     "int", "private network of the interconnect, from 1"),
	ARGUMENT(address,  "string", "IP address that the adapter has"),
	ARGUMENT(other,    "string", "the disk that remains, or the new name of a disk; the bundle of the last sync"),
	ARGUMENT(limit,    "string", "name of a load limit"),
	ARGUMENT(soft,     "string", "soft limit; \"\": none"),
	ARGUMENT(hard,     "string", "hard limit; \"\": none"),
	ARGUMENT(text,     "string", "the notice; the schedule of a job, or how its run has ended"),
	ARGUMENT(table,    "string", "table of the repository"),
	ARGUMENT(base,     "int", "generation of the table on which the change is based; 0: the table did not exist", .absent = -1),
	ARGUMENT(data,     "?[string]string", "the complete new content; null: remove the table"),
	ARGUMENT(check,    "bool", "only check whether the change would be accepted"),
	ARGUMENT(again,    "bool", "check only the groups that have findings; for a job: repeat its interrupted run"),
	ARGUMENT(running,  "bool", "a service of a shipped type takes new commands, ports, user, directory and variables while it runs"),
	ARGUMENT(due,      "int", "when a run of a job is due, in ms since 1970"),
	ARGUMENT(at,       "int", "when it begins or ends, by the clock of its node"),
	ARGUMENT(types,    "[string]string", "with check: RTR texts of resource types that are registered together with this change"),
	ARGUMENT(groups,   "[]string", "with check: resource groups that are changed together with this table"),
	ARGUMENT(steps,    "[]object", "requests about types, groups and resources, in their order"),
	ARGUMENT(tables,   "[string]?[string]string", "the complete new content of each table; null: remove it"),
	ARGUMENT(bases,    "[string]int", "base of these tables; the others may have any generation"),
	ARGUMENT(start,    "[]string", "resource groups that come online with the change"),
	ARGUMENT(stop,     "bool", "stop, move or create anew what is in the way of the change; a step may remove what runs"),
	ARGUMENT(tool,     "string", "output, reload, or one that the RTR file of the type names in #$tools"),
	ARGUMENT(tool_input, "string", "what the tool is to do; the journal does not record it"),
	ARGUMENT(kind,     "string", "of an operation, such as restore; how a run of a job has ended: ok, failed or interrupted"),
	ARGUMENT(work,     "string", "arguments and progress of an operation, in an internal format; the journal does not record it"),
	ARGUMENT(message,  "string", "why the request is made, for the history; every request may have it"),
	ARGUMENT(cmd,      "string", NULL),     /* clusterd sets this and the following ones */
	ARGUMENT(run,      "int", NULL),
	ARGUMENT(wait_ms,  "int", NULL),
	ARGUMENT(sent,     "int", NULL),
	ARGUMENT(method_of, "string", NULL),
#undef ARGUMENT
};

#define OPERATES  OP_OPERATES
#define CONFIG    OP_CONFIGURES

/* Arguments with ? may be missing. */
static const struct op_kind kinds[] = {
	{ { "type_add", "rtr path? installed_nodes? type?", "registers a resource type", CONFIG }, start_type_add, outcome_none, .is_step = true },
	{ { "type_remove", "type", "unregisters a resource type", CONFIG }, start_type_remove, outcome_none, .is_step = true },
	{ { "type_change", "type installed_nodes? props?", "changes the nodes that have the type, or RT_system", CONFIG },
	  start_type_change, outcome_none, .is_step = true },
	{ { "type_refresh", "rtr", "gives a registered type a newer declaration that has all its methods and properties", CONFIG },
	  start_type_refresh, outcome_none },
	{ { "group_add", "rg props?", "creates a resource group; it is unmanaged", CONFIG }, start_group_add, outcome_none, .is_step = true },
	{ { "group_change", "rg props force?", "sets properties of a resource group", CONFIG }, start_group_change, outcome_none,
	  .may_be_emergency = true, .is_step = true },
	{ { "group_remove", "rg", "removes a resource group without resources", CONFIG }, start_group_remove, outcome_none, .is_step = true },
	{ { "group_manage", "rg", "brings a resource group under the management of the cluster", OPERATES }, start_group_manage, outcome_none,
	  .is_step = true },
	{ { "group_unmanage", "rg", "ends the management of a resource group that is offline", OPERATES }, start_group_unmanage, outcome_none,
	  .is_step = true },
	{ { "group_bring", "rg", "manages the group, enables and monitors all its resources, brings it online", OPERATES },
	  start_group_bring, outcome_online, after_bring },
	{ { "group_switch", "rg nodes? preferred? force?", "brings the group online on these nodes and offline on all others", OPERATES },
	  start_group_switch, outcome_switch },
	{ { "group_offline", "rg", "takes the group offline everywhere", OPERATES }, start_group_offline, outcome_offline },
	{ { "group_restart", "rg nodes", "takes the group offline on these nodes and brings it online there again", OPERATES },
	  start_group_restart, outcome_restart },
	{ { "group_suspend", "rg kill?", "the cluster no longer moves or restarts the group by itself", OPERATES },
	  start_group_suspend, outcome_none, after_suspend, .is_step = true },
	{ { "group_resume", "rg", "the cluster moves and restarts the group by itself again", OPERATES },
	  start_group_resume, outcome_none, after_resume, .is_step = true },
	{ { "group_quiesce", "rg kill?", "waits for the running methods of the group; it is neither restarted nor moved", OPERATES },
	  start_group_quiesce, outcome_none },
	{ { "group_remaster", "rg", "moves the group to its best nodes, as Failback would", OPERATES }, start_group_remaster, outcome_none },
	{ { "evacuate", "node seconds? strict? yields?", "moves all groups away from a node", OPERATES }, start_evacuate, outcome_evacuate,
	  .settled = node_is_settled, .awaits_all = true },
	{ { "node_leave", "node seconds?", "moves all groups away from the node and starts none there, because clusterd will stop on it; "
	    "if that would cost the quorum, it first waits for absent nodes", CONFIG },
	  start_node_leave, outcome_node_leave, .settled = node_is_settled, .awaits_all = true },
	{ { "resource_add", "rs type rg props? ext? any? enabled?", "creates a resource", CONFIG }, start_resource_add, outcome_enable,
	  .is_step = true },
	{ { "resource_change", "rs props? ext? any? force? running?",
	    "sets properties of a resource; Type_version: moves it to that version of its type",
	    CONFIG }, start_resource_change, outcome_none, .may_be_emergency = true, .is_step = true },
	{ { "resource_remove", "rs", "removes a disabled resource", CONFIG }, start_resource_remove, outcome_none, .is_step = true },
	{ { "resource_enable", "names monitor? nodes?", "enables resources, or their monitors, on these nodes; no nodes: on all", OPERATES },
	  start_resource_enable, outcome_enable, .is_step = true },
	{ { "resource_disable", "names monitor? nodes? force?", "disables resources, or their monitors, on these nodes; no nodes: on all", OPERATES },
	  start_resource_disable, outcome_offline, .is_step = true },
	{ { "resource_restart", "rs node", "drains the group there, and restarts this resource and those of the group that depend on it", OPERATES },
	  start_resource_restart, outcome_resource_restart, .settled = resource_restart_is_settled },
	{ { "resource_clear", "rs nodes", "clears the state STOP_FAILED of a resource", OPERATES }, start_resource_clear, outcome_none },
	{ { "resource_tool", "rs tool nodes tool_input? seconds?", "runs a tool of the resource's type on these nodes, and returns its output; "
	    "seconds: its timeout", CONFIG }, start_resource_tool, outcome_none },
	{ { "control", "tag rg rs fail_over?", "scha_control() of an agent on this node", OPERATES }, start_control, outcome_control,
	  .settled = control_is_settled },
	{ { "status", "rg rs status msg found? values?", "scha_resource_setstatus() of an agent on this node", OPERATES }, .is_report = true },
	{ { "record_write", "rs term base nodes acks", "the elected node changes the members of its record; base: its serial",
	    CONFIG }, start_record_write, outcome_none, .ignores_group = true },
	{ { "record_floor", "rs term major minor", "the elected node notes a position that was acknowledged; no node behind it wins; "
	    "needs level 6", CONFIG }, start_record_floor, outcome_none, .ignores_group = true, .is_routine = true, .feature = FEATURE_FLOOR },
	{ { "accept_loss", "rs term", "an election that waits takes the best node that has answered, which may lack commits",
	    CONFIG }, start_accept_loss, outcome_online },
	{ { "record_skip", "rs term", "raises the term of the record while its group is switched off", CONFIG }, start_record_skip,
	  outcome_none, .ignores_group = true },
	{ { "operation_begin", "rs kind work base force?", "begins an operation of a database, of service:NAME or node:NAME, or a roll; base: "
	    "the serial of its last one, or 0; force: replaces an open one; cluster-operate may begin a restart or an election", CONFIG },
	  start_operation_begin, outcome_none, .ignores_group = true },
	{ { "operation_write", "rs base data work?", "its runner notes state, step, doing, pending or untold; base: its serial",
	    CONFIG }, start_operation_write, outcome_none, .ignores_group = true },
	{ { "operation_cancel", "rs base force?", "asks its runner to undo it; base: its id; force: ends it where it is", CONFIG },
	  start_operation_cancel, outcome_none, .ignores_group = true },
	{ { "roll_standby", "node enabled strict?", "begins or ends the standby of a node for a roll; that of an administrator stays",
	    CONFIG }, .aim = aim_roll_standby },
	{ { "roll_task", "node tool_input", "while a roll is open: runs its command on the node, or reboots it", CONFIG },
	  start_roll_task, outcome_none },
	{ { "identity_set", "name", "gives the cluster the identity by which it owns backups, unless it has one", CONFIG },
	  start_identity_set, outcome_none, .ignores_group = true },
	{ { "job_schedule", "rs text due", "the node of a job notes its new schedule, which counts from due on", CONFIG },
	  start_job_schedule, outcome_none, .ignores_group = true },
	{ { "job_run", "rs due", "the job runs at once; due names that run, and is no whole minute", CONFIG },
	  start_job_run, outcome_none, .ignores_group = true },
	{ { "job_begin", "rs due at again?", "records a run before it starts; refused if that run has begun before", CONFIG },
	  start_job_begin, outcome_none, .ignores_group = true },
	{ { "job_end", "rs due at kind text", "records the end of that run; text: how, for people", CONFIG }, start_job_end,
	  outcome_none, .ignores_group = true },
	{ { "files_synced", "rg name other", "all nodes of the group install this bundle of files; other: the last one, or \"\"",
	    CONFIG }, start_files_synced, outcome_none, .ignores_group = true },
	{ { "service_bind", "rs names kind?", "this node has data of the resource at these paths, so its group is bound to it; kind named: they "
	    "have the name of the host; needs level 6", CONFIG },
	  start_service_bind, outcome_none, .ignores_group = true, .feature = FEATURE_BINDINGS },
	{ { "service_unbind", "rs", "its group goes on without the data of the absent node that it is bound to; needs level 6", CONFIG },
	  start_service_unbind, outcome_none, .ignores_group = true, .feature = FEATURE_BINDINGS },
	{ { "node_guard", "kind", "this node notes what ends it when it hangs: watchdog, virtual (a watchdog in a virtual machine), or \"\"; "
	    "needs level 6", CONFIG }, start_node_guard, outcome_none, .ignores_group = true, .feature = FEATURE_GUARDS },
	{ { "service_forget", "", "drops the runs and syncs of jobs and groups that were removed, and bindings that have ended", CONFIG },
	  start_service_forget, outcome_none, .ignores_group = true },
	{ { "table_change", "table base data check? types? groups?", "replaces a table of the repository, with the checks of the other requests",
	    CONFIG },
	  start_table_change, outcome_none },
	{ { "config_change", "tables? bases? steps? start? stop? check? force?", "changes any number of tables as a whole: first by tables, then "
	    "by steps; force: without Validate; needs the rights of its steps", CONFIG },
	  .has_parts = true },
	{ { "node_add", "name links node_id?", "adds a node; all others have to be members", CONFIG }, .aim = aim_node_add },
	{ { "node_remove", "node", "removes a node that is down", CONFIG }, .aim = aim_node_remove },
	{ { "node_set", "node props", "sets privatehostname, reboot_on_path_failure, standby, site, globalzoneshares, "
	    "defaultpsetmin, fence.LEVEL.NAME", CONFIG },
	  .aim = aim_node_set },
	{ { "container_add", "name", "adds a container, such as \"node1:web\", that can be in node lists", CONFIG }, .aim = aim_container_add },
	{ { "container_remove", "name", "removes a container that is in no node list", CONFIG }, .aim = aim_container_remove },
	{ { "node_address", "node links", "changes the addresses of a node on the interconnect; it must be down, and all others members", CONFIG },
	  .aim = aim_node_address },
	{ { "link_add", "node name address link enabled", "adds an adapter of a node to a private network of the interconnect", CONFIG },
	  .aim = aim_link_add },
	{ { "link_add_public", "node name address enabled", "adds a public adapter of a node to the interconnect, as link 8",
	    CONFIG }, .aim = aim_link_add_public },
	{ { "link_remove", "node name", "removes an adapter of a node from the interconnect", CONFIG }, .aim = aim_link_remove },
	{ { "link_set", "link enabled", "brings a private network of the interconnect into use, or takes it out of use, on all nodes", CONFIG },
	  .aim = aim_link_set },
	{ { "node_maintain", "node", "removes the vote of a node that is down, and one vote of each of its quorum devices", CONFIG },
	  .aim = aim_node_maintain },
	{ { "node_confirm_off", "node", "declares that an absent node is off, so it counts as fenced", CONFIG },
	  .aim = aim_node_confirm_off },
	{ { "node_reset", "node", "gives a node its default vote again", CONFIG }, .aim = aim_node_reset },
	{ { "node_unquarantine", "node", "ends the quarantine of the node that gets the request", OPERATES } },
	{ { "loadlimit_create", "node limit soft? hard?", "creates a load limit of a node", CONFIG }, .aim = aim_limit_create },
	{ { "loadlimit_set", "node limit soft? hard?", "changes a load limit of a node: soft, hard or both", CONFIG }, .aim = aim_limit_set },
	{ { "loadlimit_delete", "node limit", "removes a load limit of a node", CONFIG }, .aim = aim_limit_delete },
	{ { "quorum_add", "name type? props? nodes? force?", "adds a quorum device: props {path} or {host, port} or {portal, target, lun}", CONFIG },
	  .aim = aim_quorum_add },
	{ { "quorum_set", "name props", "sets the site of a quorum device", CONFIG },
	  .aim = aim_quorum_set },
	{ { "quorum_remove", "name", "removes a quorum device", CONFIG }, .aim = aim_quorum_remove },
	{ { "quorum_enable", "name", "gives a quorum device its votes again", CONFIG }, .aim = aim_quorum_enable },
	{ { "quorum_disable", "name", "removes the votes of a quorum device, but not its configuration", CONFIG }, .aim = aim_quorum_disable },
	{ { "quorum_reset", "", "gives all nodes and devices their default votes", CONFIG }, .aim = aim_quorum_reset },
	{ { "disk_add", "name type? props? nodes? force?", "adds a shared disk that is fenced: props as of quorum_add, and default_fencing", CONFIG },
	  .aim = aim_disk_add, .of_disks = true },
	{ { "disk_set", "name props", "sets default_fencing of a shared disk", CONFIG }, .aim = aim_disk_set, .scrub = scrub_set, .of_disks = true },
	{ { "disk_remove", "name", "removes a shared disk", CONFIG }, .aim = aim_disk_remove, .scrub = scrub_removed, .of_disks = true },
	{ { "disk_populate", "name? nodes?", "claims the disks of the members, or one of them, and adds new paths of known ones", CONFIG },
	  .aim = aim_disk_populate, .of_disks = true, .scans = true, .may_stay_unfenced = true },
	{ { "disk_clear", "name? nodes?", "removes the paths that do not exist any more, and disks without a path", CONFIG },
	  .aim = aim_disk_clear, .scrub = scrub_cleared, .of_disks = true, .scans = true },
	{ { "disk_repair", "name node?", "accepts a replaced disk; node: where its path is read", CONFIG },
	  .aim = aim_disk_repair, .of_disks = true, .scans = true, .may_stay_unfenced = true },
	{ { "disk_rename", "name other", "changes the name of a disk", CONFIG }, .aim = aim_disk_rename, .of_disks = true, .scans = true },
	{ { "disk_combine", "name other", "declares that two device ids are one disk", CONFIG },
	  .aim = aim_disk_combine, .of_disks = true, .scans = true, .may_stay_unfenced = true },
	{ { "disk_monitor", "name nodes? enabled", "monitors the paths of a disk, or ends that; no nodes: all paths", CONFIG },
	  .aim = aim_disk_monitor, .of_disks = true },
	{ { "installmode", "enabled", "sets the install mode; when it ends, all votes are reset to their defaults", CONFIG },
	  .aim = aim_installmode },
	{ { "level_commit", "", "raises the cluster to the highest level that all nodes support; all have to be members", CONFIG },
	  .aim = aim_level_commit },
	{ { "new_nodes", "name? enabled?", "adds a name to the list of machines that may be added as nodes, or removes it; \".\": none may; "
	    "no name: removes the list", CONFIG }, .aim = aim_new_nodes },
	{ { "cluster_set", "props", "sets name, takeover_time, heartbeat_timeout, fencing_policy, fencing_action, fencing_startup_delay, "
	  "global_fencing, quarantine_deaths, quarantine_minutes, loghost_timeout, transition_timeout, min_probe_timeout, private_netaddr, "
	  "restrict_output, calm_ring, max_patience, machines_pause, accept_unencrypted_drbd, accept_unfenced_data", CONFIG },
	  .aim = aim_cluster_set, .scrub = scrub_followers },
	{ { "reconfigure", "", "calls the services of the 2.x API again on all nodes, with the present logical hosts", OPERATES }, start_reconfigure,
	  outcome_none },
	{ { "cluster_check", "again? names?", "checks whether each group would start on each of its nodes; Status has the findings",
	    OPERATES }, start_cluster_check, outcome_none, .is_routine = true },
	{ { "cluster_notice", "text", "shows a text to all users who are logged in on a node", CONFIG }, start_cluster_notice, outcome_none },
	{ { "cluster_shutdown", "", "takes all groups offline, then all nodes leave", CONFIG }, start_cluster_shutdown, outcome_shutdown,
	  .settled = all_are_settled, .awaits_all = true, .ends_cluster = true },
};

const struct op_description *ops_describe(size_t i) { return i < ARRAY_SIZE(kinds) ? &kinds[i].about : NULL; }
const struct op_argument *ops_argument(size_t i) { return i < ARRAY_SIZE(arguments) ? &arguments[i].about : NULL; }

const struct op_kind *op_kind_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (streq(kinds[i].about.name, name))
			return &kinds[i];
	return NULL;
}

bool ops_is_step(const char *op) { return op_kind_find(op) && op_kind_find(op)->is_step; }

bool ops_changes_cluster(const char *op)
{
	const struct op_kind *kind = op_kind_find(op);

	return kind && kind->aim;
}

/* ---- arguments ---- */

void op_read_args(struct op *op)
{
	for (size_t i = 0; i < ARRAY_SIZE(arguments); i++)
		(void)record_read(arguments[i].field, MESSAGE_VERSION, op->request, &op->args, NULL);   /* already checked */
}

/* Is the value of this Varlink type?  "?T": T or null; "[]T": a list of T; "[string]T": an object whose members are T. */
static bool fits(const char *type, const json_t *v)
{
	const char *key;
	json_t *one;
	size_t i;

	if (*type == '?')
		return json_is_null(v) || fits(type + 1, v);
	if (strncmp(type, "[]", 2) == 0) {
		json_array_foreach(v, i, one)
			if (!fits(type + 2, one))
				return false;
		return json_is_array(v);
	}
	if (*type == '[') {
		json_object_foreach((json_t *)v, key, one)
			if (!fits(strchr(type, ']') + 1, one))
				return false;
		return json_is_object(v);
	}
	if (streq(type, "object"))              /* or its short form */
		return json_is_object(v) || json_is_string(v);
	return streq(type, "string") ? json_is_string(v) : streq(type, "int") ? json_is_integer(v) : json_is_boolean(v);
}

/* The type of an argument; "string" if it is not in the table. */
static const char *type_of(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(arguments); i++)
		if (streq(arguments[i].about.name, name))
			return arguments[i].about.type;
	return "string";
}

static bool is_argument(const struct strlist *args, const char *name)
{
	static const char *const always[] = { "op", "message", "cmd", "run" };

	if (IS_ONE_OF(name, always))
		return true;
	for (size_t i = 0; i < args->n; i++)
		if (strncmp(args->v[i], name, strlen(name)) == 0 && streq(args->v[i] + strlen(name), args->v[i][strlen(name)] ? "?" : ""))
			return true;
	return false;
}

int op_check_args(const struct op_kind *kind, const json_t *request, bool strict, struct err *err)
{
	_cleanup_(strlist_done) struct strlist args = { 0 };
	const char *name;
	json_t *v;

	strlist_split(&args, kind->about.args, " ");
	json_object_foreach((json_t *)request, name, v) {
		if (strict && !is_argument(&args, name))
			return err_set(err, -EINVAL, "request %s has no argument \"%s\"%s%s", kind->about.name, name, args.n ? "; it has " : "",
				       kind->about.args);
		if (is_argument(&args, name) && !fits(type_of(name), v))
			return err_set(err, -EINVAL, "request %s: argument \"%s\" is not of type %s", kind->about.name, name, type_of(name));
	}
	for (size_t i = 0; i < args.n; i++)
		if (!strchr(args.v[i], '?') && !json_object_get(request, args.v[i]))
			return err_set(err, -EINVAL, "request %s needs the argument \"%s\"", kind->about.name, args.v[i]);
	return 0;
}

static int check_values(json_t *values, struct err *err)
{
	bool within = json_object_size(values) <= VALUES_MAX;
	const char *name;
	json_t *value;

	json_object_foreach(values, name, value)
		within &= strlen(name) <= VALUE_NAME_BYTES && json_string_length(value) <= VALUE_BYTES;
	return within ? 0 : err_set(err, -EINVAL, "a resource can publish at most %d values, with names of up to %d bytes and values of up to %d",
				    VALUES_MAX, VALUE_NAME_BYTES, VALUE_BYTES);
}

static int check_steps(const json_t *request, enum op_right *ret_right, struct err *err)
{
	json_t *step;
	size_t i;

	*ret_right = !json_array_size(ju_arr(request, "steps")) || json_object_get(request, "tables") || json_object_get(request, "stop") ? CONFIG
																	  : OPERATES;
	json_array_foreach(ju_arr(request, "steps"), i, step) {
		const struct op_kind *kind = op_kind_find(ju_str(step, "op", ""));

		if (!kind || !kind->is_step)
			return err_set(err, -EINVAL, "\"%s\" cannot be a step: send it as a request of its own", ju_str(step, "op", ""));
		if (op_check_args(kind, step, true, err) < 0)
			return -EINVAL;
		*ret_right = MAX(*ret_right, kind->about.right);
	}
	return 0;
}

int ops_check(const json_t *request, enum op_right *ret_right, struct err *err)
{
	const char *op = ju_str(request, "op", NULL);
	const struct op_kind *kind = op ? op_kind_find(op) : NULL;

	if (!kind)
		return op ? err_set(err, -EINVAL, "there is no request \"%s\"", op) : err_set(err, -EINVAL, "the request has no \"op\"");
	*ret_right = kind->about.right;
	if (kind->start == start_operation_begin && operation_is_of_operators(ju_str(request, "kind", "")) && !ju_bool(request, "force", false) &&
	    subject_of(ju_str(request, "rs", "")).sort != SUBJECT_SERVICE && subject_of(ju_str(request, "rs", "")).sort != SUBJECT_NODE)
		*ret_right = OPERATES;
	return op_check_args(kind, request, true, err) ?: kind->has_parts ? check_steps(request, ret_right, err)
									 : check_values(ju_obj(request, "values"), err);
}

bool ops_is_routine(const char *name)
{
	const struct op_kind *kind = op_kind_find(name);

	return kind && kind->is_routine;
}
