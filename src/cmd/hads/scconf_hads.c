/* scconf in the form of the 2.x API: the first argument is the name of the cluster.  Makes logical hosts, and sets time limits.
 *
 *     scconf CLUSTER -L hahost1 -n node1,node2 -g /dev/sdb1 -i eth0,eth0,hahost1
 *
 * A logical host is a resource group: a resource of type HADS.loghost for its file systems, and a LogicalHostname for each public network. */
#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/json.h"
#include "cmd/install/machine.h"
#include "cmd/cmd.h"
#include "cmd/common/objects.h"
#include "cmd/config/submit.h"
#include "cmd/groups/removal.h"
#include "cmd/groups/rtr_file.h"
#include "cmd/hads/actions.h"
#include "cmd/hads/disk_sets.h"
#include "cmd/hads/hads_client.h"
#include "storage/mount/table.h"

#define PINGPONG_S "300"        /* a logical host does not come back to a node that it left within this time */
#define ADDRESS    "SUNW.LogicalHostname"

static int wrong_cluster(const struct cmdline *line, const struct hads *hads)
{
	_cleanup_free_ char *why = xasprintf("this cluster has the name \"%s\"", hads->cluster);

	return streq(line->lead, hads->cluster) ? EXIT_OK : command_failed(line, EXIT_NO_OBJECT, "change the configuration", why);
}

/* The state of the cluster, if the first operand is its name. */
static int begin(const struct cmdline *line, struct hads *ret)
{
	int r = hads_fetch(line, "change the configuration", ret);

	return r == EXIT_OK ? wrong_cluster(line, ret) : r;
}

/* ---- making a logical host ---- */

static int add_group(const struct cmdline *line, const char *host)
{
	_cleanup_free_ char *prefix = xasprintf("/%s", host);

	return request_run(line, ju_pack("{ss,ss,s{ss,ss,ss,ss,ss}}", "op", "group_add", "rg", host, "props", "Nodelist", cmdline_get(line, 'n'),
					 "Pathprefix", prefix, "Failback", cmdline_has(line, 'm') ? "FALSE" : "TRUE", "Pingpong_interval", PINGPONG_S,
					 "RG_description", "Logical host (2.x API)"), "create logical host %s", host);
}

static int add_disks(const struct cmdline *line, const char *host)
{
	_cleanup_free_ char *name = xasprintf("%s-disks", host);
	const char *disks = cmdline_has(line, 'g') ? cmdline_get(line, 'g') : "";

	return request_run(line,
			   ju_pack("{ss,ss,ss,ss,sb,s{ss}}", "op", "resource_add", "rs", name, "type", HADS_LOGHOST, "rg", host, "enabled", true,
				   "ext", "Disk_groups", disks),
			   "add the disks of logical host %s", host);
}

/* Whatever can be checked before the first step. */
static int check_new_host(const struct cmdline *line, const struct hads *hads, const char *host, const struct strlist *nodes)
{
	const struct logical_host *old = hads_host(hads, host);
	_cleanup_free_ char *why = NULL;

	if (old)
		why = old->names.n ? xstrdup("there is a logical host with this name already") :
				     xasprintf("there is a logical host with this name already, without an address; remove it: scconf %s -L %s -r",
					       hads->cluster, host);
	else if (strlist_has(&hads->nodes, host))
		why = xasprintf("%s is the name of a physical host", host);
	for (size_t i = 0; i < line->values['i'].n && !why; i++) {
		_cleanup_(strlist_done) struct strlist words = { 0 };

		strlist_split(&words, line->values['i'].v[i], ",");
		if (words.n != nodes->n + 1)
			return command_usage(line, "-i takes an interface for each of the %zu nodes of -n, then the host name; for two nodes such as "
					     "eth0,eth1,%s", nodes->n, host);
		if (strlist_has(&hads->nodes, words.v[nodes->n]))
			why = xasprintf("%s is the address of a physical host; a logical host needs one of its own", words.v[nodes->n]);
	}
	return !why ? EXIT_OK : command_failed(line, old ? EXIT_EXISTS : EXIT_INVALID, "create a logical host", why);
}

/* "if1,if2,address": the interface of each node, then the host name. */
static int add_address(const struct cmdline *line, const char *host, size_t number, const struct strlist *nodes)
{
	_cleanup_free_ char *name = xasprintf("%s-net%zu", host, number + 1);
	_cleanup_(strlist_done) struct strlist words = { 0 }, interfaces = { 0 };

	strlist_split(&words, line->values['i'].v[number], ",");
	for (size_t i = 0; i < nodes->n; i++)
		strlist_take(&interfaces, xasprintf("%s@%s", words.v[i], nodes->v[i]));
	_cleanup_free_ char *list = strlist_join(&interfaces, ",");

	return request_run(line, ju_pack("{ss,ss,ss,ss,sb,s{ss,ss}}", "op", "resource_add", "rs", name, "type", ADDRESS, "rg", host, "enabled", true,
					 "ext", "HostnameList", words.v[nodes->n], "NetIfList", list), "add address %s to logical host %s",
			   words.v[nodes->n], host);
}

static int remove_group(const struct cmdline *line, const char *host)
{
	struct objects objects;
	int r = objects_read(line, &objects);
	const struct group_config *group = r == EXIT_OK ? FIND(objects.config->groups, name, host) : NULL;

	if (group)
		r = groups_remove_forced(line, &objects, &(struct group_config_list) { (const struct group_config *[]) { group, NULL }, 1 });
	objects_done(&objects);
	return r;
}

static bool names_device_group(const struct hads *hads, const char *disks)
{
	FOR_ALL(set, hads->status->device_groups)
		if (text_has_word(disks, ",", set->name))
			return true;
	return false;
}

/* Its device groups move before it starts.  *rest: the requests for that, which follow the change. */
static int make_host(const struct cmdline *line, const struct hads *hads, const char *disks, const struct strlist *nodes, struct requests *rest)
{
	const char *host = cmdline_get(line, 'L');
	int r;

	(void)batch_set_open(line, true);
	r = rtr_register_once(line, HADS_LOGHOST) ?: rtr_register_once(line, ADDRESS) ?: add_group(line, host) ?: add_disks(line, host);
	for (size_t i = 0; r == EXIT_OK && i < line->values['i'].n; i++)
		r = add_address(line, host, i, nodes);
	if (r == EXIT_OK && names_device_group(hads, disks)) {
		r = disk_sets_adopt(line, hads, disks, nodes, !cmdline_has(line, 'm'), rest);
		requests_add(rest, ju_pack("{ss,ss}", "op", "group_bring", "rg", host), "bring logical host %s online", host);
		batch_set_sequel(line->batch, host, rest);
		client_finish_steps();
	} else if (r == EXIT_OK) {
		r = request_run(line, ju_pack("{ss,ss}", "op", "group_manage", "rg", host), "bring logical host %s online", host);
		strlist_add(&line->batch->start, host);
	}
	r = change_end(line, r);
	if (r != EXIT_OK && !line->batch->changed && !exit_is_hopeless(r))
		command_note(line, "Logical host %s was not created; nothing was changed.", host);
	return r;
}

static int create_host(const struct cmdline *line)
{
	const char *host = cmdline_get(line, 'L'), *disks = cmdline_has(line, 'g') ? cmdline_get(line, 'g') : "";
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_(requests_done) struct requests rest = { 0 };
	struct hads hads;
	int r = cmdline_list(line, 'n', &nodes) < 0 ? EXIT_USAGE : begin(line, &hads);

	if (r == EXIT_USAGE)
		return r;
	if (r == EXIT_OK)
		r = check_new_host(line, &hads, host, &nodes);
	if (r == EXIT_OK)
		r = disk_sets_check(line, &hads, disks, &nodes);
	r = r ?: make_host(line, &hads, disks, &nodes, &rest);
	bool is_made = line->batch->changed;

	r = r ?: requests_run_in_turn(line, host, &rest);
	hads_done(&hads);
	if (r != EXIT_OK && is_made)
		command_note(line, "Logical host %s is configured, but not online.  Remove the cause, then run: haswitch %s %s; or remove the "
			     "logical host: scconf %s -L %s -r.", host, nodes.v[0], host, line->lead, host);
	return r;
}

static int remove_host(const struct cmdline *line)
{
	const char *host = cmdline_get(line, 'L');
	const struct logical_host *found;
	struct hads hads;
	int r = begin(line, &hads);

	found = r == EXIT_OK ? hads_need_host(line, &hads, "remove a logical host", host) : NULL;
	for (size_t i = 0; found && r == EXIT_OK && i < hads.service_count; i++)
		if (strlist_has(&hads.services[i].hosts, host)) {
			_cleanup_free_ char *why = xasprintf("service %s uses it; remove it there first: scconf %s -s -r %s %s",
							     hads.services[i].name, hads.cluster, hads.services[i].name, host);

			r = command_failed(line, EXIT_STATE, "remove a logical host", why);
		}
	hads_done(&hads);
	if (r == EXIT_OK && !found)
		r = EXIT_NO_OBJECT;
	return r == EXIT_OK ? remove_group(line, host) : r;
}

/* ---- its administrative file system ---- */

/* A file system that exists is never replaced: blkid finds it. */
static int make_file_system(const struct cmdline *line, const char *disk)
{
	_cleanup_free_ char *why = NULL, *output = NULL;
	struct stat st;

	if (stat(disk, &st) < 0) {
		why = xasprintf("%s: %s", disk, strerror(errno));
		return command_failed(line, EXIT_NO_OBJECT, "create the administrative file system", why);
	}
	if (machine_run((const char *const[]) { "blkid", "-p", "-u", "filesystem", disk, NULL }, NULL) == 0) {
		command_note(line, "%s has a file system already; it is used as it is.", disk);
		return EXIT_OK;
	}
	if (machine_run_with((const char *const[]) { "mkfs.ext4", "-q", "-F", disk, NULL }, NULL, &output) == 0)
		return EXIT_OK;
	why = xasprintf("mkfs.ext4 failed on %s: %.*s", disk, (int)strcspn(output ? output : "", "\n"), output ? output : "");
	return command_failed(line, EXIT_IO, "create the administrative file system", why);
}

/* A mount table that was copied from a 2.x cluster is taken over. */
static char *table_of_old_cluster(const char *host)
{
	_cleanup_free_ char *path = hads_vfstab(host), *text = NULL;
	_cleanup_(mount_table_done) struct mount_table table = { 0 };

	if (file_read_text(path, 65536, &text, NULL) < 0 || mount_table_read(text, "\n", &table, NULL) < 0 || !table.n)
		return NULL;
	return mount_table_text(&table, ";");
}

static int make_table(const struct cmdline *line, const struct hads *hads, const char *host, const struct resource_config *resource, char **ret)
{
	_cleanup_(strlist_done) struct strlist disks = { 0 };
	_cleanup_free_ char *volume = NULL;
	const char *disk;
	int r;

	*ret = table_of_old_cluster(host);
	if (*ret)
		return EXIT_OK;
	strlist_split(&disks, hads_property(resource, "Disk_groups"), ",");
	disk = line->operands.n ? line->operands.v[0] : disks.n ? disks.v[0] : NULL;
	if (!disk)
		return command_usage(line, "logical host %s has no disk; name one after -F %s", host, host);
	if (hads_is_device_group(disk) && strlist_has(&disks, disk)) {
		r = disk_set_volume(line, hads, hads_host(hads, host), disk, &volume);
		if (r != EXIT_OK)
			return r;
		disk = volume;
	}
	*ret = xasprintf("%s - /%s ext4 - no -", disk, host);
	return make_file_system(line, disk);
}

static int create_file_system(const struct cmdline *line)
{
	const char *host = cmdline_get(line, 'F');
	const struct resource_config *resource = &no_resource_config;
	_cleanup_free_ char *table = NULL;
	const struct logical_host *found;
	struct hads hads;
	int r = begin(line, &hads);

	found = r == EXIT_OK ? hads_need_host(line, &hads, "create the administrative file system", host) : NULL;
	if (r == EXIT_OK && !found)
		r = EXIT_NO_OBJECT;
	FOR_ALL(rs, (found ? found->group : &no_group_config)->resources)
		resource = streq(rs->type, HADS_LOGHOST) ? rs : resource;
	if (r == EXIT_OK && *hads_property(resource, "Mount_table"))
		r = command_failed(line, EXIT_EXISTS, "create the administrative file system", "the logical host has a mount table already");
	if (r == EXIT_OK)
		r = make_table(line, &hads, host, resource, &table);
	if (r == EXIT_OK)
		r = request_run(line, ju_pack("{ss,ss,s{ss}}", "op", "resource_change", "rs", resource->name, "ext", "Mount_table", table),
				"set the mount table of logical host %s", host);
	hads_done(&hads);
	return r;
}

/* ---- services and time limits ---- */

static int change_service(const struct cmdline *line)
{
	const char *service = line->operands.v[0], *host = line->operands.v[1];
	struct hads hads;
	int r = begin(line, &hads);

	if (r == EXIT_OK && (!hads_need_service(line, &hads, "change a service", service) || !hads_need_host(line, &hads, "change a service", host)))
		r = EXIT_NO_OBJECT;
	if (r == EXIT_OK && !cmdline_has(line, 'r') && hads_resource(&hads, service, host))
		r = command_failed(line, EXIT_EXISTS, "change a service", "it uses this logical host already");
	if (r == EXIT_OK)
		r = cmdline_has(line, 'r') ? hads_detach(line, &hads, service, host) : hads_attach(line, &hads, service, host);
	hads_done(&hads);
	return r;
}

static int set_timeout(const struct cmdline *line)
{
	char letter = cmdline_has(line, 'l') ? 'l' : 'T';
	struct hads hads;
	int r = begin(line, &hads), seconds = 0;

	if (r == EXIT_OK && number_parse(cmdline_get(line, letter), 1, INT32_MAX, &seconds) < 0)
		r = command_usage(line, "-%c takes seconds, not \"%s\"", letter, cmdline_get(line, letter));
	if (r == EXIT_OK && letter == 'l')
		r = hads_check_timeouts(line, &hads, seconds);
	hads_done(&hads);
	if (r != EXIT_OK)
		return r;
	r = request_run(line, ju_pack("{ss,s{ss}}", "op", "cluster_set", "props", letter == 'l' ? "loghost_timeout" : "transition_timeout",
				      cmdline_get(line, letter)), "set the %s timeout", letter == 'l' ? "logical host" : "transition");
	if (r == EXIT_OK && letter == 'T' && seconds <= 100)
		command_note(line, "A transition of 100 s or less may be too short for a file system that must be checked.");
	return r;
}

static int print(const struct cmdline *line)
{
	struct hads hads;
	int r = begin(line, &hads);

	if (r == EXIT_OK) {
		_cleanup_free_ char *nodes = strlist_join(&hads.nodes, " ");

		(void)printf("Cluster Name: %s\nConfigured Hosts: %s\nLogical Host Timeout Value: %d\nTransition Step Timeout Value: %d\n",
			     hads.cluster, nodes, hads_seconds(line, CLUSTER_LOGHOST_TIMEOUT, LOGHOST_TIMEOUT_S),
			     hads_seconds(line, CLUSTER_TRANSITION_TIMEOUT, TRANSITION_TIMEOUT_S));
	}
	for (size_t i = 0; r == EXIT_OK && i < hads.host_count; i++) {
		const struct logical_host *host = &hads.hosts[i];
		_cleanup_free_ char *masters = strlist_join(&host->nodes, " "), *names = strlist_join(&host->names, " ");

		(void)printf("\nLogical Host: %s\n        Node List: %s\n        Logical Address: %s\n        Administrative File System: %s\n"
			     "        Automatic Switchback: %s\n", host->name, masters, names, host->prefix,
			     strieq(ju_str(host->group->properties, "Failback", ""), "TRUE") ? "yes" : "no (manual mode)");
	}
	hads_done(&hads);
	return r;
}

/* ---- the table ---- */

static const struct option_info options[] = {
	{ 'L', NULL, "logicalhost", "a logical host" },
	{ 'n', NULL, "node,node",   "its potential masters; the first one is the default master" },
	{ 'g', NULL, "disk[,..]",   "its disks: device groups, or full paths of block devices or disk images" },
	{ 'i', NULL, "if,if,name",  "for each public network: the interface of each node, then the host name", true },
	{ 'm', NULL, NULL,          "manual mode: the logical host does not return to its default master by itself" },
	{ 'r', NULL, NULL,          "remove" },
	{ 's', NULL, NULL,          "a service and its logical hosts" },
	{ 'l', NULL, "seconds",     "time in which a logical host moves (default: 180); methods may take less than half of it" },
	{ 'T', NULL, "seconds",     "how long commands wait for a change of the cluster (default: 720)" },
	{ 'F', NULL, "logicalhost", "create its administrative file system, or take over the vfstab file of a 2.x cluster" },
	{ 'p', NULL, NULL,          "print the configuration" },
	{ 'H', NULL, "host",        "architecture and console of a host" },
	{ 'd', NULL, "arch",        "architecture" },
	{ 't', NULL, "console",     "terminal concentrator" },
};
static const struct form forms[] = {
	{ "Lni", "gm", NULL, PRIVILEGE_CHANGE, "create a logical host", create_host },
	{ "Lr", "", NULL, PRIVILEGE_CHANGE, "remove a logical host", remove_host },
	{ "s", "r", NULL, PRIVILEGE_CHANGE, "a service uses a logical host, too, or no longer (-r)", change_service,
	  .operands = { "service logicalhost", 2, 2 } },
	{ "l", "", NULL, PRIVILEGE_CHANGE, "set the logical host timeout", set_timeout },
	{ "T", "", NULL, PRIVILEGE_CHANGE, "set the transition timeout", set_timeout },
	{ "F", "", NULL, PRIVILEGE_CHANGE, "create the administrative file system of a logical host", create_file_system,
	  .operands = { "disk", 0, 1 } },
	{ "p", "", NULL, PRIVILEGE_NONE, "print logical hosts and timeouts", print },
	{ "Hdt", "", NULL, PRIVILEGE_CHANGE, "set the console of a host", NULL,
	  "there are no terminal concentrators here; see clnode set for fencing" },
};
const struct command_info scconf_hads_command = {
	"scconf", "configure logical hosts (2.x API)", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms), .lead = "cluster", .hads = true,
};
