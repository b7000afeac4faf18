#include "observe/events/problems.h"

#include "base/expiry.h"
#include "base/fence_agent.h"
#include "base/impairment.h"
#include "core/ops/operation_table.h"
#include "observe/events/checks.h"
#include "observe/events/patience_text.h"
#include "observe/events/problem_search.h"
#include "observe/events/timer_warning.h"

#define DEAF_CURE "Let the firewalls of all nodes pass UDP port 5404 on the interconnect, in both directions."

static const char *const level_names[LEVEL_COUNT] = { [DOWN] = "down", [RISK] = "risk", [MOTION] = "motion" };

/* A dead node or a command for all groups would fill the list.  The first problem then stands for all that are alike. */
static void fold_alike(struct search *s, struct draft *first, struct strlist *names)
{
	const struct draft *end = s->found + s->found_count;

	for (const struct draft *p = first; p < end; p++)
		if (p->of_many && streq(p->of_many, first->of_many))
			strlist_add(names, p->group);
	for (struct draft *p = first + 1; p < end; p++)
		if (p->of_many && streq(p->of_many, first->of_many)) {
			p->title = names->n > NAMES_SHOWN ? NULL : p->title;
			p->of_many = NULL;
		}
	if (names->n <= NAMES_SHOWN)
		return;
	first->groups = *names;
	first->title = join(s, listing(s, names), first->of_many);
	first->detail = text(s, "For example %s: %s", first->group, first->detail);
}

static void check_open_change(struct search *s)
{
	const struct open_change *change = &s->status->open_change;

	if (change->groups.n)
		add(s, MOTION, (struct draft) { text(s, "%s is changing %s", change->by, listing(s, &change->groups)),
						  "It waits for a method of these groups. Until then, other changes of them are refused.",
						  "Wait until it ends. cluster history shows its steps.", .groups = change->groups });
}

/* The terminal of a roll may have ended with its node.  So a failure is a problem until somebody has seen it, and while it keeps a node empty. */
static void check_roll(struct search *s, const struct operation_status *roll)
{
	const char *left = roll->pending.n ? text(s, "It has not finished %s.", listing(s, &roll->pending)) : "", *node = NULL;

	FOR_ALL(one, s->status->nodes)
		node = one->standby_by_roll ? one->name : node;
	if (operation_is_open(roll))
		add(s, MOTION, (struct draft) { text(s, "%s rolls the cluster", roll->by), join(s, text(s, "The roll is %s.", roll->doing), left),
						  "Wait until it ends. cluster operation wait " ROLL_RECORD " shows its progress." });
	else if (node || (*roll->untold && !*roll->cancelled_by && !streq(roll->state, OPERATION_DONE)))
		add(s, RISK, (struct draft) { text(s, "The roll of %s has stopped", roll->by),
						join(s, left, node ? text(s, "%s stays on standby.", node) : ""),
						"cluster operation wait " ROLL_RECORD " shows the cause, and how to go on.", .node = node });
}

static void check_operation(struct search *s, const struct operation_status *one)
{
	const struct subject subject = operation_subject(one);
	const char *title = subject.sort == SUBJECT_CLUSTER ? "the cluster" : text(s, "%s %s", subject.noun, subject.name);

	if (streq(one->database, ROLL_RECORD))
		check_roll(s, one);
	else if (operation_is_open(one) && !streq(one->kind, OPERATION_VERIFY))
		add(s, MOTION, (struct draft) { text(s, "%s runs the operation %s on %s", one->by, one->kind, title),
						  text(s, "It is %s.", streq(one->state, OPERATION_UNDOING) ? "being undone" : one->doing),
						  text(s, "Wait until it ends. cluster operation wait %s shows its progress.", subject.name) });
}

/* ---- nodes and votes ---- */

/* Would the loss of one more member end the quorum? */
static const char *quorum_warning(const struct search *s)
{
	FOR_ALL(node, s->status->nodes)
		if (node->needed_for_quorum)
			return "If another node fails, the cluster loses its quorum and stops.";
	return "";
}

/* The node stays out of the cluster, because it reaches only some of the other nodes. */
static struct draft partly_connected(struct search *s, const struct node_status *node)
{
	const char *name = node->name, *others = listing(s, &node->unreachable);

	return (struct draft) { text(s, "%s cannot reach %s", name, others),
				  text(s, "No link of the interconnect works between them, so %s stays out of the cluster.", name),
				  text(s, "Check the cables and switch ports of %s, and those of %s. %s then joins by itself.", name, others, name),
				  .node = name };
}

static void add_down_node(struct search *s, const struct node_status *node)
{
	const char *name = node->name, *fenced = node->fenced;
	const struct strlist *stranded = &s->stranded[slot(s, node)], *exposed = &s->exposed[slot(s, node)];
	bool quarantined = node->quarantined, one = stranded->n == 1;
	struct draft p = { text(s, "%s is %s", name, quarantined ? "quarantined" : "down"), *fenced ? text(s, "It was fenced %s.", fenced) : "",
			     quarantined ? text(s, "Find out why it crashes. Then run clnode unquarantine %s on it.", name)
					 : text(s, "Start %s. It joins the cluster by itself. If it runs already, check its interconnect.", name),
			     .node = name };

	if (node->has.unreachable)
		p = partly_connected(s, node);
	if (node->has.forced_out)
		p.cure = text(s, "If it is gone for good: clnode remove -F %s. Else start the absent nodes one at a time; together they can form a "
			      "second cluster.", name);
	if (node->may_hold_data && json_object_size(s->status->group_data))
		p.detail = join(s, p.detail, "It may be parked, so groups with unfenced data wait until heartbeat_timeout is over.");
	else if (streq(node->fencing, "PENDING") && !node->may_hold_data && (quarantined || node->has.forced_out))
		p.detail = join(s, p.detail, "Its fence agents have not worked yet.");          /* the cure names the command */
	else if (streq(node->fencing, "PENDING") && !node->may_hold_data)
		p.detail = join(s, p.detail, text(s, "Its fence agents have not worked yet. If you know that it is off: clnode confirm-off %s.",
						  name));
	if (strlist_has(&s->status->key.differs, name)) {
		p.title = text(s, "%s has another key", name);
		p.cure = text(s, "It runs, but cannot join. Give it the key of the cluster: clnode copy-key %s", name);
	}
	if (*node->excluded) {
		p.title = text(s, "%s is excluded", name);
		p.cure = sentence(s, node->excluded);
	}
	if (stranded->n) {
		p.detail = join(s, text(s, "%s, and no other node can take %s.", p.title, one ? "the group" : "these groups"), p.detail);
		p.title = text(s, "%s %s down", listing(s, stranded), one ? "is" : "are");
		p.group = one ? listing(s, stranded) : NULL;
		p.groups = one ? p.groups : *stranded;
	}
	if (exposed->n)
		p.detail = join(s, p.detail, text(s, "Until it is back, no other node can take %s.", listing(s, exposed)));
	p.detail = join(s, p.detail, quorum_warning(s));
	if (!*p.detail)
		p.detail = "The cluster can still lose another node.";
	add(s, stranded->n ? DOWN : RISK, p);
}

static void add_awaited_node(struct search *s, const struct node_status *node)
{
	_cleanup_free_ char *reason = patience_reason(&node->patience);

	add(s, MOTION, (struct draft) { text(s, "%s does not answer", node->name),
					  text(s, "It may be pausing. The others wait up to %g s for it, because %s.",
					       (double)node->patience.ms / 1000, reason), NO_ACTION, .node = node->name });
}

static void check_manager(struct search *s, const struct node_status *node)
{
	const struct manager_certificate *c = &node->manager_certificate;
	_cleanup_free_ char *ends = expiry_text(c->until, streq(c->state, expiry_state_names[EXPIRY_PAST]) ? EXPIRY_PAST : EXPIRY_NEAR);

	if (c->has.fault)
		add(s, RISK, (struct draft) { text(s, "The manager on %s keeps an old certificate, which %s", node->name, ends),
					      text(s, "%s.", c->fault), "Correct the files. The manager loads them by itself.", .node = node->name });
	else if (*c->state)
		add(s, RISK, (struct draft) { text(s, "The certificate of the manager on %s %s", node->name, ends),
					      "Browsers and Prometheus refuse an expired certificate.",
					      text(s, "Renew %s. The manager loads it by itself.", c->path), .node = node->name });
}

static bool awaits_disk(const struct status_reply *status)
{
	FOR_ALL(node, status->nodes)
		if (node->disk_awaited)
			return true;
	return false;
}

static void check_node(struct search *s, const struct node_status *node)
{
	const char *name = node->name;
	const char *services = s->waiting[slot(s, node)].n ? listing(s, &s->waiting[slot(s, node)]) : "services";
	int64_t ahead_ms = node->clock_ms;

	if (node->deaf) {
		add(s, RISK, (struct draft) { text(s, "The heartbeats of %s are lost", name),
						"The other messages of the cluster arrive. Without heartbeats a node runs no services.",
						text(s, DEAF_CURE " %s then goes on by itself.", name), .node = name });
	} else if (node->member) {
		if (node->has.dispatch_fault)
			add(s, RISK, (struct draft) { text(s, "Scalable services may lose clients on %s", name), sentence(s, node->dispatch_fault),
							"Remove the cause. The cluster tries again each second.", .node = name });
		if (node->has.network_fault)
			add(s, RISK, (struct draft) { text(s, "%s lacks an address or a route", name), sentence(s, node->network_fault),
							"Remove the cause. The cluster tries again each second.", .node = name });
		FOR_ALL(lost, node->lost_bond_ports)
			add(s, RISK, (struct draft) { text(s, "Bond %s of %s has lost its port %s", lost->bond, name, lost->port),
							"Another port carries the traffic.", "Check its cable and its switch port.", .node = name });
		if (node->has.manager_certificate)
			check_manager(s, node);
		if (node->has.file_fault)
			add(s, RISK, (struct draft) { text(s, "A file on %s has an error", name), text(s, "%s.", node->file_fault),
							"Correct the file. After a change of a mount table, run cluster mount --all there.",
							.node = name });
		FOR_ALL(fault, node->cpu_faults)
			add(s, RISK, (struct draft) { text(s, "A setting for the processors has no effect on %s", name), text(s, "%s.", fault),
							"Services run without it until that is corrected.", .node = name });
		if (llabs(ahead_ms) >= CLOCK_SHOWN_MS)
			add(s, RISK, (struct draft) { text(s, "The clock of %s is %.1f s %s that of %s", name, (double)llabs(ahead_ms) / 1000,
							     ahead_ms > 0 ? "ahead of" : "behind", s->status->self),
							"An application that moves sees the time jump.",
							"Run chronyc makestep on the node with the wrong clock.", .node = name });
	} else if (streq(node->state, "JOINING")) {
		add(s, MOTION, (struct draft) { text(s, "%s is joining", name), "It gets the configuration from a member.",
						  NO_ACTION, .node = name });
	} else if (streq(node->state, "DOWN")) {
		add_down_node(s, node);
	} else if (s->status->patience.waits && patience_delays(s->status, node)) {
		add_awaited_node(s, node);
	} else if (streq(node->fencing, "DELAYED") && s->status->fencing_required) {
		add(s, DOWN, (struct draft) { text(s, "%s has not joined since the cluster started", name),
						"It may still run services, so they do not start here. It is fenced after fencing_startup_delay.",
						text(s, "Start %s. If you know that it is off: clnode confirm-off %s", name, name), .node = name });
	} else if (node->overdue || streq(node->fencing, "IMPOSSIBLE")) {
		add(s, DOWN, (struct draft) { text(s, "%s cannot be fenced", name),
						text(s, "It does not answer, and may still run %s. So no other node takes over.", services),
						text(s, "Repair the fencing; the timeline says why it fails. Or switch %s off yourself, "
						     "then run: clnode confirm-off %s", name, name), .node = name });
	} else if (streq(node->fencing, "PENDING") && s->status->fencing_required) {
		add(s, MOTION, (struct draft) { text(s, "%s is not fenced yet", name),
						  text(s, "It does not answer, and may still run %s. So no other node takes over yet.",
						       services),
						  text(s, "The timeline shows each attempt to fence it. If you know that it is off: "
						       "clnode confirm-off %s",
						       name), .node = name });
	} else if (awaits_disk(s->status)) {
		add(s, DOWN, (struct draft) { text(s, "%s does not answer", name),
						text(s, "No other node can take over %s while the cluster waits for a system disk.", services),
						text(s, "Repair that disk, or start %s again.", name), .node = name });
	} else {
		add(s, MOTION, (struct draft) { text(s, "%s does not answer", name),
						  text(s, "It may still run %s. Other nodes take over when it is fenced or its lease has ended.",
						       services), NO_ACTION, .node = name });
	}
}

/* The devices of level 1 are named "fence.1", "fence.1.2" and so on. */
static bool level_fences(const struct node_status *node, const struct fence_device_status *member)
{
	FOR_ALL(device, node->fence_devices)
		if (strncmp(device->name, member->name, strlen("fence.1")) == 0 && !fence_agent_is_heuristic(device->agent))
			return true;
	return false;
}

static void check_fencing(struct search *s, const struct node_status *node)
{
	const char *name = node->name;
	bool member = node->member;

	if (member && streq(node->fencing, "IMPOSSIBLE"))
		add(s, RISK, (struct draft) { text(s, "There is no way to fence %s", name), "But fencing_policy is required.",
						text(s, "Give it a fence agent: clnode set -p fence.1.agent=... %s", name), .node = name });
	FOR_ALL(device, node->fence_devices) {
		const char *which = text(s, "%s (%s) of %s", device->agent, device->name, name);

		if (!level_fences(node, device))
			add(s, RISK, (struct draft) { text(s, "Fence device %s fences nothing", which),
							"It is a heuristic, and its level has no other device. So that level always fails.",
							"Add a real device to the level, or remove it, with clnode set.", .node = name });
		if (device->has.unknown)
			add(s, RISK, (struct draft) { text(s, "Fence device %s has an unknown setting", which),
							text(s, "The agent does not declare %s, and may ignore it.", device->unknown),
							"Correct its name, or remove it.", .node = name,
							.command = text(s, "clnode set -p %s.%s= %s", device->name, device->unknown, name) });
		if (device->failing.n)
			add(s, RISK, (struct draft) { text(s, "Fence device %s does not work", which),
							text(s, "%s could not use it.", listing(s, &device->failing)),
							text(s, "Repair it, or its settings. Then run clnode fence-test %s on %s.", name,
							     listing(s, &device->failing)),
							device->message, .node = name });
	}
}

static void check_forced_out(struct search *s, const struct node_status *node)
{
	const char *name = node->name;

	if (streq(node->forced_out, "FORKED"))
		add(s, DOWN, (struct draft) { text(s, "%s has run as a separate cluster (split brain)", name),
						"It was absent at a force-quorum. Its changes of the configuration are lost, and services may "
						"have run twice.", "Check the data of the services. Then run clquorum reset.", .node = name });
	else if (node->has.forced_out && node->member)
		add(s, RISK, (struct draft) { text(s, "%s has no vote since force-quorum", name),
						"The cluster stops when the nodes with a vote fail.",
						"Give all nodes their votes again.", .command = "clquorum reset", .node = name });
}

static void check_strangers(struct search *s)
{
	for (size_t i = 0; i < s->status->strangers.n; i++)
		add(s, DOWN, (struct draft) { text(s, "The removed node %d runs the cluster software", (int)s->status->strangers.v[i]),
						"With other removed nodes it forms a second cluster, which uses the same addresses and disks.",
						"Switch it off, or run /usr/cluster/lib/sc/node-service stop there." });
}

static void check_key(struct search *s)
{
	if (s->status->key.unfinished)
		add(s, RISK, (struct draft) { text(s, "The rotation of the key is not finished on %s", s->status->self),
						"The old key is still valid.", "Run cluster rotate-key on that node.", .node = s->status->self });
}

static void check_container(struct search *s, const struct container *container)
{
	const char *name = container->name;

	if (!container->member && status_machine(s->status, name)->member)
		add(s, RISK, (struct draft) { text(s, "Container %s is down", name), "No group can move into it.",
						"Start the container. It joins the cluster by itself.", .node = name });
}

static void check_quorum(struct search *s)
{
	const struct quorum_status *quorum = &s->status->quorum;

	FOR_ALL(device, quorum->devices)
		if (device->enabled && !streq(device->status, "Online"))
			add(s, RISK, (struct draft) { text(s, "Quorum device %s is offline", device->name),
							"If a node fails now, the votes of the device may be missing, and the cluster may stop.",
							"Repair the device or its connection. The cluster then uses it again by itself.",
							device->message });
		else if (device->enabled && device->failing.n)
			add(s, RISK, (struct draft) { text(s, "%s cannot use quorum device %s", listing(s, &device->failing),
							     device->name), "If another node fails or is stopped now, the cluster may stop.",
							"Repair the connection to the device. clquorum status on that node has the error." });
	if (status_needs_quorum_device(s->status))
		add(s, RISK, (struct draft) { "The cluster has two nodes and no quorum device", "When one node fails, the other one stops, too.",
						"Add a quorum server or a shared disk with clquorum add." });
}

/* ---- networks and disks ---- */

static bool is_broken(const struct search *s, const struct path_status *path)
{
	return streq(path->status, "Path faulted") && path_joins_members(s->status, path);
}

static const char *machine_at(const struct search *s, const char *end) { return status_machine(s->status, end)->name; }

static unsigned links_left(const struct search *s, const struct path_status *broken, bool public)
{
	const char *a = machine_at(s, broken->a), *b = machine_at(s, broken->b);
	unsigned n = 0;

	FOR_ALL(path, s->status->paths)
		n += streq(path->status, "Path online") && path->public == public &&
		     streq(machine_at(s, path->a), a) && streq(machine_at(s, path->b), b);
	return n;
}

/* One problem for a private network.  If several paths are broken and all end at one adapter, its cable is the cause. */
static void add_broken_link(struct search *s, const struct path_status *first)
{
	const char *a = first->a, *b = first->b;
	int link = (int)first->link;
	unsigned broken = 0, at_a = 0, at_b = 0;
	unsigned private = links_left(s, first, false), public = links_left(s, first, true);
	struct draft p = { .detail = private + public > 1 ? "Other links carry the traffic."
				     : !public ? "If the last link fails, too, a node must leave the cluster."
				     : "The public network carries the heartbeats and the cluster file systems. Replication, private host names, "
				       "global devices and forwarded clients of scalable services need the private link." };

	FOR_ALL(path, s->status->paths)
		if (path->link == link && is_broken(s, path)) {
			broken++;
			at_a += streq(path->a, a) || streq(path->b, a);
			at_b += streq(path->a, b) || streq(path->b, b);
		}
	if (broken == 1) {
		p.title = text(s, "The link between %s and %s is broken", a, b);
		p.cure = "Check the cables and switch ports of both adapters.";
	} else if (at_a == broken || at_b == broken) {
		p.node = machine_at(s, at_a == broken ? a : b);
		p.title = text(s, "%s has lost link %d of the interconnect", p.node, link);
		p.cure = text(s, "Check the cable and the switch port of %s.", at_a == broken ? a : b);
	} else {
		p.title = text(s, "Link %d of the interconnect is broken between several nodes", link);
		p.cure = "Check its switch. clinterconnect status lists the broken paths.";
	}
	add(s, RISK, p);
}

static void check_links(struct search *s)
{
	uint64_t reported = 0;

	FOR_ALL(path, s->status->paths) {
		uint64_t link = (uint64_t)1 << (path->link & 63);

		if (reported & link || !is_broken(s, path))
			continue;
		reported |= link;
		add_broken_link(s, path);
	}
}

static void check_adapter(struct search *s, const struct adapter_status *adapter)
{
	const char *node = adapter->node, *name = adapter->adapter;

	if (streq(adapter->adapter_status, "Offline") && status_machine(s->status, node)->member)
		add(s, RISK, (struct draft) { text(s, "Public adapter %s of %s has failed", name, node),
						streq(adapter->status, "Online") ? "Another adapter carries the traffic."
										      : text(s, "Clients on that network cannot reach %s.", node),
						"Check its cable and its switch port.", .node = node });
}

static void check_disks(struct search *s, const char *node)
{
	_cleanup_(strlist_done) struct strlist lost = { 0 };
	const char *fault = NULL;

	FOR_ALL(disk, s->status->disks) {
		const struct disk_path *path = FIND(disk->paths, node, node) ?: &no_disk_path;

		if (!streq(path->status, "Fail"))
			continue;
		strlist_add(&lost, disk->name);
		fault = path->fault;
	}
	if (fault && status_machine(s->status, node)->member)
		add(s, RISK, (struct draft) { text(s, "%s cannot use disk%s %s", node, lost.n > 1 ? "s" : "", listing(s, &lost)),
						"Services that need this storage cannot run there.",
						"Check the connection of this node to the storage. cldevice status lists all paths.",
						fault, .node = node });
}

static void check_alerts(struct search *s, const struct node_status *node)
{
	const struct node_status *other = status_other_alerts(s->status, node);

	if (other)
		add(s, RISK, (struct draft) { text(s, "%s has other alert programs than %s", node->name, other->name), OTHER_ALERTS,
					      check_row("alerts")->cure, .node = node->name });
}

#define LAST_CHOICE "The node gets new groups only if no other node can take them."

/* The problem of the space then tells both. */
static bool is_full_system_disk(const struct node_status *node, const char *path)
{
	FOR_ALL(found, node->impairments)
		if (impairment_kind_of(found->kind) == IMPAIRMENT_DISK_FULL && streq(found->subject, path))
			return FIND(node->low_space, path, path);
	return false;
}

static void check_impairments(struct search *s, const struct node_status *node)
{
	FOR_ALL(found, node->impairments) {
		enum impairment_kind kind = impairment_kind_of(found->kind);
		const struct impairment_words *words = &impairment_words[kind];
		const char *cause = text(s, kind < IMPAIRMENT_MEMORY ? "It holds %s." : "The limit is %s.", found->subject);

		if (kind && node->member && !is_full_system_disk(node, found->subject))
			add(s, RISK, (struct draft) { text(s, "%s %s", node->name, words->state),
						      join(s, join(s, cause, words->effect), LAST_CHOICE), words->cure, found->error,
						      .node = node->name });
	}
}

static void check_writer(struct search *s, const struct node_status *node)
{
	const char *name = node->name, *cure = "Repair that disk, or the storage below it. The cluster then goes on by itself.";

	if (node->disk_awaited)
		add(s, DOWN, (struct draft) { text(s, "The cluster waits for the system disk of %s", name),
						"Too few nodes can write. Nothing is stopped, but changes and failovers wait.", cure, .node = name });
	else if (node->disk_behind)
		add(s, RISK, (struct draft) { text(s, "The cluster goes on without the system disk of %s", name),
						"Its copy of the configuration may be out of date. So it cannot carry on alone if other nodes fail.",
						"Repair that disk, or the storage below it. It then catches up by itself.", .node = name });
}

static void check_space(struct search *s, const struct node_status *node)
{
	FOR_ALL(low, node->low_space) {
		bool inodes = streq(low->lacks, "inodes"), own = !low->has.resource;
		const char *state = inodes ? low->full ? "has no inode left" : "has few inodes left" : low->full ? "is full" : "is nearly full";
		const char *left = low->full ? "" : text(s, "Less than %d %% are free.", (int)low->free_percent + 1);
		const char *need = own ? "The cluster needs it. Without room there, this node cannot store changes."
				       : text(s, "Resource %s of %s needs it.", low->resource, low->group);

		if (is_full_system_disk(node, low->path))
			need = join(s, need, LAST_CHOICE);
		if (node->member)
			add(s, low->full && !own ? DOWN : RISK,
			    (struct draft) { text(s, "%s on %s %s", low->path, node->name, state), join(s, left, need),
					     text(s, "Remove files from that file system, or enlarge it. df %s %s shows its use.",
						  inodes ? "-i" : "-h", low->path), .node = node->name });
	}
}

/* True: there is a problem. */
static bool check_timers(struct search *s)
{
	_cleanup_shape_ const struct problem *p = timer_warning(s->status);
	_cleanup_free_ char *command = p ? strlist_join(&p->command, " ") : NULL;

	if (p)
		add(s, streq(p->level, level_names[DOWN]) ? DOWN : RISK,
		    (struct draft) { text(s, "%s", p->title), text(s, "%s", p->detail), text(s, "%s", p->cure), .command = text(s, "%s", command) });
	return p;
}

/* ---- the list ---- */

static json_t *finish(struct search *s, struct draft *p)
{
	_cleanup_(strlist_done) struct strlist words = { 0 }, alike = { 0 };

	if (p->of_many)
		fold_alike(s, p, &alike);
	strlist_split(&words, p->command ?: "", " ");
	return problem_json(&(struct problem) { .level = level_names[p->level], .title = p->title, .detail = p->detail, .cure = p->cure,
						.output = p->output && *p->output ? p->output : NULL, .command = words, .node = p->node,
						.group = p->group, .groups = p->groups, .until = p->until });
}

static json_t *search_end(struct search *s)
{
	json_t *all = json_array();

	for (enum level level = 0; level < LEVEL_COUNT; level++)
		for (size_t i = 0; i < s->found_count; i++)
			if (s->found[i].level == level && s->found[i].title)
				ju_push(all, finish(s, &s->found[i]));
	for (size_t id = 0; id <= NODE_ID_MAX; id++) {
		strlist_done(&s->waiting[id]);
		strlist_done(&s->stranded[id]);
		strlist_done(&s->exposed[id]);
	}
	free(s->found);
	strlist_done(&s->texts);
	return all;
}

json_t *problems_of_outsider(const struct status_reply *status, const char *why)
{
	const struct stale *stale = &status->stale;
	enum reason_kind kind = reason_kind(stale->code);
	struct search s = { status };
	const char *self = status->self;
	const struct node_status *own = status_machine(status, self);
	struct draft p = { "This node is not a member", join(&s, sentence(&s, why), "It does not know what the other nodes run."),
			     "Look at another node. If the others are down, start them; if not, check the interconnect.",
			     .node = status->json ? self : NULL };

	if ((!status->ready || status->timer_advice.has.no_ring) && check_timers(&s))
		return search_end(&s);
	if (status->key.differs.n) {
		p.title = text(&s, "This node has another key than %s", listing(&s, &status->key.differs));
		p.detail = "Nodes with different keys cannot form a cluster. The key may have been rotated while this node was away.";
		p.cure = text(&s, "On a member, run: clnode copy-key %s", self);
	} else if (kind == REASON_PARKED) {
		p.title = "This node is parked";
		p.detail = "No majority confirms it, so its services stand still. Other nodes may have taken them over.";
		p.cure = own->deaf ? DEAF_CURE : "Look at another node. Check the interconnect; this node then goes on or joins again by itself.";
	} else if (kind == REASON_NO_QUORUM || kind == REASON_NO_RING) {
		p.title = "This node has lost contact with the cluster";
		p.cure = "Look at another node, and check the interconnect.";
	} else if (!status->json) {
		p.title = "The state of the cluster is unknown";
		p.detail = sentence(&s, why);
		p.cure = "Look at another node. On this one, see systemctl status parhelion-clusterd.";
	} else if (own->has.unreachable) {
		p = partly_connected(&s, own);
	} else if (*own->excluded) {
		p.title = "This node is excluded";
		p.detail = "Its release is not compatible with that of the other nodes.";
		p.cure = sentence(&s, why);
	} else if (own->quarantined) {
		p.cure = "Find out why it crashes. Then let it join again.";
		p.command = text(&s, "clnode unquarantine %s", self);
	} else if (status->quorum.present < status->quorum.needed) {
		p.cure = join(&s, p.cure, "If they are gone for good: cluster force-quorum.");
	}
	add(&s, DOWN, p);
	return search_end(&s);
}

json_t *problems_find(const struct status_reply *status, const json_t *explain)
{
	const struct stale *stale = &status->stale;
	struct search s = { status, explain };

	if (stale->json)
		return problems_of_outsider(status, stale->what);
	FOR_ALL(v, status->device_groups)
		group_problems_find(&s, v);
	FOR_ALL(v, status->groups)
		group_problems_find(&s, v);
	FOR_ALL(v, status->nodes) {
		check_node(&s, v);
		check_fencing(&s, v);
		check_forced_out(&s, v);
		check_disks(&s, v->name);
		check_impairments(&s, v);
		check_space(&s, v);
		check_writer(&s, v);
		check_alerts(&s, v);
	}
	FOR_ALL(v, status->containers)
		check_container(&s, v);
	check_open_change(&s);
	FOR_ALL(v, status->operations)
		check_operation(&s, v);
	check_strangers(&s);
	check_key(&s);
	check_quorum(&s);
	check_links(&s);
	(void)check_timers(&s);
	FOR_ALL(v, status->ipmp)
		check_adapter(&s, v);
	return search_end(&s);
}
