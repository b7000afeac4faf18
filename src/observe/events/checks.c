#include "observe/events/checks.h"

#include "base/buf.h"
#include "base/paths.h"
#include "observe/events/status.h"
#include "observe/events/takeover.h"

#define NOT_GUARANTEED \
	"If its kernel hangs and goes on, it may write to shared data after another node has taken over."

const struct check_row check_rows[] = {
	{ "validate",
	  "does Validate of each resource accept the node: its programs, files, adapters and disks?",
	  "Remove the cause that Validate names.", true },
	{ "lookups", "do host names, user ids, fstab lines and file systems mean the same on all nodes?",
	  "Make it the same on all nodes of the group.", true },
	{ "programs", "can the methods of each resource type run?",
	  "Install the agent on that node, or remove the node from the Nodelist.", true },
	{ "users", "do the users that the properties name exist, with the same ids?",
	  "Create the user with the same ids on all nodes of the group.", true },
	{ "versions", "are the agents and the programs of the applications the same?",
	  "Install the same version on all nodes of the group.", true },
	{ "files", "are the scripts, variables and other files of each service the same?",
	  "Run cluster service sync on the node with the right files, or exclude them. An image needs podman "
	  "pull.",
	  true },
	{ "alerts", "are the alert programs the same?", "Copy " PATH_ALERTS " to all nodes." },
	{ "ports", "is each port of Port_list free where the resource does not run?",
	  "Stop and disable that server, or let it listen on an address of its own.", true },
	{ "sharing", "can file servers, name servers and replicated databases run beside the other groups?",
	  "Change one of the two resources, or give their groups different nodes.", true },
	{ "firewall", "do the rules of nftables treat each port of Port_list alike?",
	  "Open the port on all nodes of the group.", true },
	{ "peers",
	  "does each node of a database or a DRBD pair reach the port for replication on the others?",
	  "Let the firewall of that node accept the other nodes; cluster show-netprops shows their private "
	  "network.",
	  true },
	{ "networks", "is the network of the private host names free on this node?" },
	{ "adapters", "do all public adapters work?", "Check its cable and its switch port." },
	{ "disks", "does each node reach its shared disks?",
	  "Check the connection of this node to the storage." },
	{ "clocks", "do the clocks differ by less than 2 s?",
	  "Run chronyc makestep on the node with the wrong clock." },
	{ "watchdog", "does a watchdog end a node whose kernel hangs, in time?" },
	{ "parking", "can this node stop its services without a reboot when it loses the others?" },
	{ "sites", "do the cluster and each group survive the loss of each site?" },
	{ 0 }
};

const struct check_row *check_row(const char *name)
{
	const struct check_row *row = check_rows;

	while (row->name && !streq(row->name, name))
		row++;
	return row;
}

/* Takes title and cure.  cure NULL: that of the check. */
static void add(json_t *found, const char *check, const struct node_status *node, char *title,
		const char *detail, char *cure)
{
	ju_push(found, finding_json(&(struct finding){ .check = check,
						       .node = node->name,
						       .title = title,
						       .detail = detail,
						       .cure = cure ?: check_row(check)->cure }));
	free(title);
	free(cure);
}

/* The time-out has to fit between the two deadlines, with a second for the margins of
 * src/node/failfastd/feeding.h, and one per cent for the drift of the clocks. */
static int64_t needed_heartbeat_ms(const struct status_reply *status, int64_t watchdog_s)
{
	return status->takeover_time_ms + (watchdog_s + 1) * 1010;
}

static void check_watchdog(json_t *found, const struct status_reply *status, const struct node_status *node)
{
	int64_t watchdog_s = node->watchdog_s, needed_ms = needed_heartbeat_ms(status, watchdog_s);
	const char *name = node->name;

	if (!node->has.watchdog_s && !status_is_current(status))
		add(found, "watchdog", node, xasprintf("The watchdog of %s was not checked", name),
		    "This node has no contact with the cluster.", xstrdup("Run the check on a member."));
	else if (!node->has.watchdog_s)
		add(found, "watchdog", node, xasprintf("The watchdog of %s was not checked", name),
		    "The node does not answer.", xasprintf("Start %s.", name));
	else if (watchdog_s == 0)
		add(found, "watchdog", node, xasprintf("%s has no watchdog", name), NOT_GUARANTEED,
		    xasprintf("Give %s a /dev/watchdog and boot it; if it has one, see the log of failfastd. "
			      "Disks with reservations, and fencing_policy=required, need no watchdog.",
			      name));
	else if (status->heartbeat_timeout_ms < needed_ms)
		add(found, "watchdog", node,
		    xasprintf("The watchdog of %s needs %lld s, too long for heartbeat_timeout", name,
			      (long long)watchdog_s),
		    NOT_GUARANTEED,
		    xasprintf("Run cluster set -p heartbeat_timeout=%lld, or shorten the time-out of the "
			      "watchdog.",
			      (long long)needed_ms));
}

/* Only the node that gave the status knows this. */
static void check_parking(json_t *found, const struct status_reply *status)
{
	const struct node_status *self = status_machine(status, status->self);
	_cleanup_free_ char *why = takeover_why_unparkable(status);

	if (self->json && why)
		add(found, "parking", self, xasprintf("%s cannot park", self->name), why,
		    xasprintf("Remove the cause. If this finding stays, boot %s.", self->name));
}

static void check_host(json_t *found, const struct status_reply *status, const struct node_status *node)
{
	const char *name = node->name;

	FOR_ALL(adapter, status->ipmp)
		if (streq(adapter->node, name) && streq(adapter->adapter_status, "Offline"))
			add(found, "adapters", node,
			    xasprintf("Public adapter %s of %s has failed", adapter->adapter, name),
			    "It cannot carry the addresses of a group.", NULL);
	FOR_ALL(disk, status->disks)
		if (streq((FIND(disk->paths, node, name) ?: &no_disk_path)->status, "Fail"))
			add(found, "disks", node, xasprintf("%s cannot use disk %s", name, disk->name),
			    "Services that need this storage cannot run there.", NULL);
	if (status_other_alerts(status, node))
		add(found, "alerts", node,
		    xasprintf("%s has other alert programs than %s", name,
			      status_other_alerts(status, node)->name),
		    OTHER_ALERTS, NULL);
	if (llabs(node->clock_ms) >= CLOCK_SHOWN_MS)
		add(found, "clocks", node,
		    xasprintf("The clock of %s differs from that of %s by %.1f s", name, status->self,
			      (double)llabs(node->clock_ms) / 1000),
		    "An application that moves sees the time jump.", NULL);
}

static void add_of_group(json_t *found, const struct group_status *group)
{
	FOR_ALL(f, group->findings) {
		_cleanup_free_ char *title =
			f->unfit ? xasprintf("%s is not fit for %s", f->node, group->name)
			: streq(f->check, "sharing")
				? xasprintf("%s finds a conflict between %s and another group", f->node,
					    group->name)
			: streq(f->check, "peers")
				? xasprintf("%s cannot replicate %s", f->node, group->name)
				: xasprintf("%s differs from the other nodes of %s", f->node, group->name);
		_cleanup_free_ char *detail = xasprintf("Resource %s: %s%s", f->resource, f->text,
							text_ends_with(f->text, ".") ? "" : ".");

		ju_push(found, finding_json(&(struct finding){ .check = f->check,
							       .node = f->node,
							       .group = group->name,
							       .title = title,
							       .detail = detail,
							       .cure = check_row(f->check)->cure ?: "" }));
	}
}

json_t *checks_find(const struct status_reply *status)
{
	json_t *found = json_array();

	FOR_ALL(group, status->device_groups)
		add_of_group(found, group);
	FOR_ALL(group, status->groups)
		add_of_group(found, group);
	FOR_ALL(node, status->nodes)
		if (node->member)
			check_host(found, status, node);
	if (status->nodes.n < 2)
		return found; /* no other node can take over */
	FOR_ALL(node, status->nodes)
		if (!status->fencing_required)
			check_watchdog(found, status, node);
	check_parking(found, status);
	return found;
}
