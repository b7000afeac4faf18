#include "observe/events/problems.h"

#include <ctype.h>

#include "base/fence_agent.h"
#include "base/nodeset.h"
#include "observe/events/checks.h"
#include "observe/events/patience_text.h"
#include "observe/events/status.h"
#include "observe/events/timer_warning.h"

#define NAMES_SHOWN    3                /* in a list; the others are counted */
#define NO_ACTION      "No action is needed."
#define RESUME         "Resume it when the maintenance is done."

enum level { DOWN, RISK, MOTION, LEVEL_COUNT };
static const char *const level_names[LEVEL_COUNT] = { [DOWN] = "down", [RISK] = "risk", [MOTION] = "motion" };

/* A problem.  command: words with blanks between them.
 * of_many: the title after the names, if many groups have this problem; NULL: each is listed. */
struct draft {
	const char *title, *detail, *cure, *output, *command, *node, *group, *of_many;
	struct strlist groups;
	enum level level;
	int64_t until;
};

struct search {
	const struct status_reply *status;
	const json_t *explain;
	const struct explain_reply *told;       /* about the group that is being checked */
	struct draft *found;
	size_t found_count;
	/* The groups that an absent machine affects, by slot(): they ran there; are down without it; have no other node left. */
	struct strlist waiting[NODE_ID_MAX + 1], stranded[NODE_ID_MAX + 1], exposed[NODE_ID_MAX + 1];
	struct strlist texts;           /* of text() */
};

/* ---- words ---- */

/* The result lives as long as the search. */
static _printf_(2, 3) char *text(struct search *s, const char *fmt, ...)
{
	strlist_take(&s->texts, XFORMAT(fmt));
	return s->texts.v[s->texts.n - 1];
}

/* Makes a sentence of a reason.  A name at its beginning keeps its spelling. */
static const char *sentence(struct search *s, const char *reason)
{
	char *result = text(s, "%s%s", reason, *reason && reason[strlen(reason) - 1] != '.' ? "." : "");
	const char *word = text(s, "%.*s", (int)strcspn(reason, " ,"), reason);

	if (!status_machine(s->status, word)->json && !ju_obj(s->explain, word) && !strpbrk(word, "-_@") && !streq(word, "clusterd"))
		result[0] = (char)toupper((unsigned char)result[0]);
	return result;
}

static const char *join(struct search *s, const char *a, const char *b) { return text(s, "%s%s%s", a, *a && *b ? " " : "", b); }

/* "a", "a and b", "a, b, c and 7 more" */
static const char *listing(struct search *s, const struct strlist *names)
{
	size_t n = names->n;
	const char *result = "";

	for (size_t i = 0; i < n && i < NAMES_SHOWN; i++)
		result = text(s, "%s%s%s", result, i == 0 ? "" : i == n - 1 ? " and " : ", ", names->v[i]);
	return n > NAMES_SHOWN ? text(s, "%s and %zu more", result, n - NAMES_SHOWN) : result;
}

/* ---- adding problems ---- */

/* The texts must live as long as the search. */
static void add(struct search *s, enum level level, struct draft p)
{
	p.level = level;
	s->found = xrealloc(s->found, (s->found_count + 1) * sizeof p);
	s->found[s->found_count++] = p;
}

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

/* ---- groups ---- */

static size_t slot(const struct search *s, const struct node_status *machine)
{
	size_t i = 0;

	while (i < MIN(s->status->nodes.n, (size_t)NODE_ID_MAX) && s->status->nodes.v[i] != machine)
		i++;
	return i;
}

static void blame_machine(struct search *s, struct strlist *consequences, const struct group_on_node *on, const struct group_status *group)
{
	strlist_add(&consequences[slot(s, status_machine(s->status, on->node))], group->name);
}

static const char *group_command(struct search *s, const struct group_status *group, const char *subcommand)
{
	return text(s, "%s %s %s", group->properties ? "cldevicegroup" : "clresourcegroup", subcommand, group->name);
}

static const char *first_wait(const struct search *s, const char *otherwise) { return s->told->waits.n ? s->told->waits.v[0]->what : otherwise; }

/* The first node of the Nodelist whose machine is not a member; NULL: none. */
static const struct group_on_node *absent_node(const struct search *s, const struct group_status *group, size_t *ret_count)
{
	const struct group_on_node *first = NULL;

	*ret_count = 0;
	FOR_ALL(on, group->nodes)
		if (!status_machine(s->status, on->node)->member && (*ret_count)++ == 0)
			first = on;
	return first;
}

/* True: the resource has a problem on that node. */
static bool check_resource(struct search *s, const struct group_status *group, const struct resource_status *resource,
			   const struct resource_on_node *on)
{
	const char *g = group->name, *r = resource->name, *node = on->node;
	bool settled = group_runs_on(s->status, group_on(group, node));
	enum level level = group_primaries(s->status, group) > 1 ? RISK : DOWN;
	struct draft p = { .output = on->message, .node = node, .group = g };

	if (streq(on->state, "STOP_FAILED")) {
		p.title = text(s, "%s failed to stop on %s", g, node);
		p.detail = text(s, "Resource %s may still run there, so the group cannot start elsewhere.", r);
		p.cure = text(s, "Remove what is left of %s on %s by hand: processes, mounts, addresses. Then clear the error.", r, node);
		p.command = text(s, "clresource clear -n %s %s", node, r);
	} else if (settled && streq(on->state, "START_FAILED")) {
		p.title = text(s, "%s of %s is down", r, g);
		p.detail = text(s, "It failed to start on %s, and the cluster does not try again.", node);
		p.cure = "Remove the cause. Then restart the group.";
		p.command = text(s, "clresourcegroup restart -n %s %s", node, g);
	} else if (settled && streq(on->state, "MONITOR_FAILED")) {
		level = RISK;
		p.title = text(s, "%s of %s is not monitored", r, g);
		p.detail = text(s, "Its monitor failed to start on %s. If the application fails, the cluster will not notice.", node);
		p.cure = "Remove the cause. Then start the monitor again.";
		p.command = text(s, "clresource monitor %s", r);
	} else if (settled && streq(on->status, "DEGRADED") && json_object_get(resource->values, "claimed_by")) {
		const char *address = ju_str(resource->values, "claimed", "");

		level = RISK;
		p.title = text(s, "Another machine claims %s of %s", address, g);
		p.detail = text(s, "Clients may reach that machine instead of %s.", node);
		p.cure = text(s, "Find the machine with the MAC address %s, and remove %s from it.", ju_str(resource->values, "claimed_by", ""),
			      address);
	} else if (settled && (streq(on->state, "STARTING") || streq(on->state, "STOPPING"))) {
		level = MOTION;
		p.title = text(s, "%s of %s does not serve on %s", r, g, node);
		p.detail = text(s, "The cluster waits for its %s.", streq(on->state, "STARTING") ? "start" : "stop");
		p.output = streq(on->status, "UNKNOWN") ? NULL : on->message;
		p.cure = p.output ? "If this lasts, look at its output." : NO_ACTION;
		p.until = on->until;
		if (resource->outage_limit && streq(on->state, "STARTING") && !group->suspended)
			p.cure = text(s, "%s If it is idle and another node is healthy, it moves within %d s after its usual start time.", p.cure,
				      (int)resource->outage_limit);
	} else if (settled && streq(on->state, "ONLINE") && serving_of(on->state, on->status) == SERVING_UNKNOWN) {
		level = RISK;
		p.title = text(s, "It is not known whether %s of %s serves", r, g);
		p.detail = text(s, "The cluster leaves it running on %s.", node);
		p.cure = "Remove the cause. The status then corrects itself.";
	} else if (settled && resource_runs_on(on) && (streq(on->status, "FAULTED") || streq(on->status, "DEGRADED"))) {
		level = streq(on->status, "FAULTED") ? level : RISK;
		p.title = text(s, "%s of %s is %s", r, g, streq(on->status, "FAULTED") ? "faulted" : "degraded");
		p.detail = text(s, "Its monitor on %s reports this.", node);
		p.cure = text(s, "If it does not recover by itself, look at the log of the application on %s.", node);
		if (group->suspended) {
			p.detail = join(s, p.detail, text(s, "Automatic recovery of %s is suspended, so it is not restarted or moved.", g));
			p.cure = RESUME;
			p.command = group_command(s, group, "resume");
		}
	} else {
		return false;
	}
	add(s, level, p);
	return true;
}

static bool check_resources(struct search *s, const struct group_status *group)
{
	bool found = false;

	FOR_ALL(resource, group->resources)
		FOR_ALL(on, resource->nodes)
			if (!streq(on->state, "OFFLINE") && (serving_of(on->state, on->status) != SERVING_YES || streq(on->status, "DEGRADED")) &&
			    status_machine(s->status, on->node)->member)
				found |= check_resource(s, group, resource, on);
	return found;
}

/* What a resource that is still starting on the node complains of; NULL: nothing. */
static const char *complaint_of_start(const struct group_status *group, const char *node)
{
	FOR_ALL(resource, group->resources)
		FOR_ALL(on, resource->nodes)
			if (streq(on->node, node) && streq(on->state, "STARTING") && streq(on->status, "DEGRADED"))
				return on->message;
	return NULL;
}

/* Release 0.3.0 has imported a ticket of Pacemaker as such a group. */
static bool is_ticket(const struct group_status *group)
{
	return group->resources.n == 1 && strstr(group->resources.v[0]->name, "-ticket") && strstr(group->name, "-ticket") &&
	       streq(group->resources.v[0]->type, "OCF.heartbeat.Dummy");
}

static bool waits_for_ticket(const struct search *s, const struct group_status *group)
{
	FOR_ALL(ticket, s->status->groups)
		if (is_ticket(ticket) && !group_primaries(s->status, ticket))
			FOR_ALL(resource, group->resources)
				if (json_object_get(ju_obj(s->told->dependencies, resource->name), ticket->resources.v[0]->name))
					return true;
	return false;
}

/* When the last method of the group on that node times out; 0: not known. */
static int64_t timeouts_end(const struct group_status *group, const char *node)
{
	int64_t until = 0;

	FOR_ALL(resource, group->resources)
		until = MAX(until, resource_on(resource, node)->until);
	return until;
}

/* True: the group is on its way, or waits for something. */
static bool check_motion(struct search *s, const struct group_status *group)
{
	const struct group_on_node *starts = FIND(group->nodes, state, "PENDING_ONLINE");
	const struct group_on_node *on = starts ?: FIND(group->nodes, state, "PENDING_OFFLINE");
	const struct group_on_node *blocked = FIND(group->nodes, state, "PENDING_ONLINE_BLOCKED");
	const char *name = group->name;

	FOR_ALL(each, group->nodes)
		if (!streq(each->state, "OFFLINE") && !status_machine(s->status, each->node)->member) {
			blame_machine(s, s->waiting, each, group);
			return true;
		}
	const char *complaint = starts ? complaint_of_start(group, starts->node) : NULL;

	if (on)
		add(s, MOTION, (struct draft) { text(s, "%s is %s on %s", name, starts ? "starting" : "stopping", on->node),
						  sentence(s, group->why), complaint ? "If this lasts, look at its output." : NO_ACTION,
						  complaint, .node = on->node, .group = name, .until = timeouts_end(group, on->node),
						  .of_many = starts ? "are starting" : "are stopping" });
	else if (blocked)
		add(s, RISK, (struct draft) { text(s, "%s runs only in part", name),
						sentence(s, first_wait(s, "a resource waits for a resource of another group")),
						waits_for_ticket(s, group) ? "Grant its ticket only if you know that no other site has it." :
						"Bring that resource online. The rest of the group then starts by itself.",
						.node = blocked->node, .group = name });
	return on || blocked;
}

static void add_failed_start(struct search *s, const struct reason *reason, struct draft p)
{
	_cleanup_(strlist_done) struct strlist tried = { 0 };
	_cleanup_free_ char *own = reason_sentence(REASON_START_FAILED, FIELDS(.resource = reason->resource, .node = reason->node));
	const char *cause = reason->has.resource ? own : reason->cause;

	FOR_ALL(on, s->told->nodes)
		if (on->failed_starts)
			strlist_add(&tried, on->node);
	p.output = reason->has.resource ? text(s, "%s", reason->detail) : NULL;
	p.detail = join(s, sentence(s, cause), tried.n ? text(s, "The cluster has tried %s, and has given up.", listing(s, &tried))
						       : "The cluster has given up.");
	if (s->status->level >= 2 && reason_kind(reason->code) == REASON_START_FAILED)
		p.detail = join(s, p.detail, "It tries again after a pause.");
	add(s, DOWN, p);
}

/* The group should run, and is offline everywhere. */
static void check_offline(struct search *s, const struct group_status *group)
{
	_cleanup_shape_ const struct reason *reason = group_reason(group);
	enum reason_kind kind = reason_kind(reason->code);
	bool failed = reason_kind(reason->offline) == REASON_GIVEN_UP && (kind == REASON_START_FAILED || kind == REASON_FOLLOWER_FAILED);
	const struct reason_row *row = group->suspended && !failed ? &reason_rows[REASON_SUSPENDED] : reason_row(reason->offline);
	struct draft p = { text(s, "%s is down", group->name), .group = group->name, .cure = row->cure ?: reason_rows[REASON_NO_NODE].cure,
			   .command = row->subcommand ? group_command(s, group, row->subcommand) : NULL };
	size_t absent_count;
	const struct group_on_node *absent = absent_node(s, group, &absent_count);

	if (absent && absent_count == group->nodes.n) {
		blame_machine(s, s->stranded, absent, group);
	} else if (!reason->has.offline) {
		add(s, MOTION, (struct draft) { text(s, "%s waits to start", group->name), sentence(s, first_wait(s, group->why)), NO_ACTION,
						.group = group->name, .of_many = "wait to start" });
	} else if (failed) {
		add_failed_start(s, reason, p);
	} else {
		p.detail = join(s, sentence(s, reason->cause), text(s, "It stays offline: %s.", reason->hindrances));
		add(s, DOWN, p);
	}
}

static void add_no_takeover(struct search *s, const struct group_status *group, const char *here, const char *reasons,
			    const struct reason_row *cured)
{
	struct draft p = { text(s, "No other node can take %s", group->name), text(s, "If %s fails, it is down. %s", here, reasons),
			     cured->cure ?: "Remove one of these reasons, or add a node to its Nodelist.", .node = here, .group = group->name,
			     .of_many = "have no other node that can take them" };

	if (cured->subcommand)
		p.command = group_command(s, group, text(s, "%s -n %s", cured->subcommand, here));
	add(s, RISK, p);
}

/* The group runs on one node.  What if that one fails?  A Nodelist of one node is a choice, not a problem. */
static void check_takeover(struct search *s, const struct group_status *group)
{
	const char *name = group->name, *reasons = "", *here = "";
	const struct reason_row *cured = &reason_rows[REASON_NONE];     /* the first reason with a cure of its own */
	size_t absent_count;
	const struct group_on_node *absent = absent_node(s, group, &absent_count);

	if (group->suspended) {
		add(s, RISK, (struct draft) { text(s, "%s would not fail over", name), "Its automatic recovery is suspended.", RESUME,
						.command = group_command(s, group, "resume"), .group = name, .of_many = "would not fail over" });
		return;
	}
	if (FIND(s->told->waits, code, reason_rows[REASON_STAYS_QUIESCED].code))
		add(s, RISK, (struct draft) { text(s, "%s is quiesced", name), "If a start fails, it does not move to another node.",
						"End that with any request for the group, such as this one.",
						.command = group_command(s, group, "resume"), .group = name, .of_many = "are quiesced" });
	FOR_ALL(on, group->nodes) {
		const struct node_verdict *verdict = FIND(s->told->nodes, node, on->node) ?: &no_node_verdict;

		if (group_runs_on(s->status, on)) {
			here = on->node;
		} else if (verdict->has.no_takeover) {
			reasons = join(s, reasons, text(s, "Not %s: %s.", on->node, verdict->no_takeover));
			cured = cured->cure ? cured : &reason_rows[no_takeover_or_old(verdict)];
		} else if (status_machine(s->status, on->node)->member) {
			return;
		}
	}
	if (absent)
		blame_machine(s, s->exposed, absent, group);
	else if (*reasons)
		add_no_takeover(s, group, here, reasons, cured);
}

/* One problem for each reason. */
static void check_vital_nodes(struct search *s, const struct group_status *group)
{
	FOR_ALL(vital, s->told->vital_nodes) {
		const char *nodes = "";

		if (FIND(s->told->vital_nodes, why, vital->why) != vital)
			continue;
		FOR_ALL(other, s->told->vital_nodes)
			if (streq(other->why, vital->why))
				nodes = text(s, "%s%s%s", nodes, *nodes ? " or " : "", other->node);
		add(s, RISK, (struct draft) { text(s, "%s would not serve without %s", group->name, nodes), sentence(s, vital->why),
						reason_row(vital->code)->cure ?: "", .group = group->name,
						.of_many = text(s, "would not serve without %s", nodes) });
	}
}

static const struct resource_switch { const char *state, *detail, *cure, *command, *of_many; } switches[] = {
	{ "disabled", "A disabled resource does not run, although its group is online.",
	  "Enable it when the maintenance is done, or delete it.", "clresource enable", "have disabled resources" },
	{ "not monitored", "Monitoring was switched off. If the application fails, the cluster will not notice.",
	  "Switch it on when the maintenance is done.", "clresource monitor", "have resources that are not monitored" },
};

static void check_switch(struct search *s, const struct group_status *group, const struct resource_switch *sw, const struct strlist *names)
{
	const char *command = sw->command;
	size_t n = names->n;

	FOR_ALL(name, *names)
		command = join(s, command, name);
	if (n)
		add(s, RISK, (struct draft) { text(s, "%s of %s %s %s", listing(s, names), group->name, n == 1 ? "is" : "are", sw->state),
						sw->detail, sw->cure, .command = command, .group = group->name, .of_many = sw->of_many });
}

/* One problem for each node that cluster check has found unfit. */
static void check_fitness(struct search *s, const struct group_status *group)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	FOR_ALL(finding, group->findings) {
		const char *node = finding->node;

		if (!finding->unfit || strlist_has(&nodes, node) || !status_machine(s->status, node)->member)
			continue;
		strlist_add(&nodes, node);
		add(s, RISK, (struct draft) { text(s, "%s is not fit for %s", node, group->name),
						text(s, "Resource %s fails the check \"%s\" there. The group goes there last.", finding->resource,
						     finding->check),
						join(s, check_row(finding->check)->cure ?: "", "Then check again."), finding->text,
						"cluster check", node, group->name, text(s, "would hardly start on %s", node) });
	}
}

/* The health checks of a service are in a group of their own, whose Nodelist may lack a node of the service. */
static void check_health_checks(struct search *s, const struct group_status *group, const struct resource_status *health)
{
	const char *name = NULL;

	FOR_ALL(on, health->nodes)
		name = name ?: ju_str(on->values, "answers_for", NULL);
	for (size_t g = 0; name && g < s->status->groups.n; g++)
		FOR_ALL(on, (FIND(s->status->groups.v[g]->resources, name, name) ?: &no_resource_status)->nodes)
			if (!FIND(group->nodes, node, on->node))
				add(s, text_after(on->state, "ONLINE") ? DOWN : RISK,
				    (struct draft) { text(s, "%s answers no health checks for %s", on->node, name),
						     "A load balancer sends no clients there.", "Add the node to the group of the health checks.",
						     .command = group_command(s, group, text(s, "add-node -S -n %s", on->node)),
						     .group = group->name });
}

static void check_inspection(struct search *s, const struct group_status *group, const struct resource_status *resource)
{
	const char *g = group->name, *r = resource->name;

	FOR_ALL(on, resource->nodes) {
		const char *replaced = resource_finding(resource, on, "replaced"), *files = resource_finding(resource, on, "local_files");

		if (replaced)
			add(s, RISK, (struct draft) { text(s, "%s runs a program that was replaced on %s", r, on->node),
							text(s, "%s has changed since the start. A restart there runs the new one.",
							     replaced),
							"Update the other nodes, too. Then restart it at a time that suits you.",
							.node = on->node, .group = g,
							.command = text(s, "clresourcegroup restart -n %s %s", on->node, g),
							.of_many = "run programs that were replaced" });
		if (files && group->nodes.n > 1)
			add(s, RISK, (struct draft) { text(s, "%s has files that do not move with it", r),
							text(s, "%s is on a disk of %s alone, so after a failover the service has other files.",
							     files, on->node),
							text(s, "Remove the service, and add it with --data. If it does not need them, "
							     "add the path to the property Local_files of %s.", r),
							.node = on->node, .group = g, .of_many = "have files that do not move with them" });
	}
}

static void check_group(struct search *s, const struct group_status *group)
{
	_cleanup_shape_ const struct explain_reply *told = explain_reply_read(ju_obj(s->explain, group->name));
	unsigned primaries = group_primaries(s->status, group);

	s->told = told;
	FOR_ALL(resource, group->resources) {
		check_health_checks(s, group, resource);
		check_inspection(s, group, resource);
	}
	if (group->managed && group->admin_offline && told->has.serves && !told->online.n)
		add(s, DOWN, (struct draft) { text(s, "%s has no server", told->serves),
						text(s, "Its group %s was switched off. Programs that use it wait.", group->name),
						"Bring the group online. To unmount the file system instead, disable its resource.",
						.command = group_command(s, group, "online"), .group = group->name });
	if (is_ticket(group))
		add(s, RISK, (struct draft) { text(s, "Nothing keeps the ticket %s revoked", group->name),
						"clrg online +, scswitch -z and scswitch -Z grant it, even if another site has it.",
						"Always name the groups in these commands, or make one cluster of both sites.",
						.group = group->name });
	if (group_is_wanted(group))
		check_fitness(s, group);
	if (!group->managed || check_resources(s, group) || check_motion(s, group) || !group_is_wanted(group))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(switches) && primaries && !strlist_has(&s->status->open_change.groups, group->name); i++)
		check_switch(s, group, &switches[i], i ? &told->switched_off.monitors : &told->switched_off.resources);
	if (primaries == 0)
		check_offline(s, group);
	else if (primaries == 1)
		check_takeover(s, group);
	check_vital_nodes(s, group);
}

static void check_open_change(struct search *s)
{
	const struct open_change *change = &s->status->open_change;

	if (change->groups.n)
		add(s, MOTION, (struct draft) { text(s, "%s is changing %s", change->by, listing(s, &change->groups)),
						  "It waits for a method of these groups. Until then, other changes of them are refused.",
						  "Wait for that. cluster history shows its steps.", .groups = change->groups });
}

/* ---- nodes and votes ---- */

/* Would the loss of one more member end the quorum? */
static const char *quorum_warning(const struct search *s)
{
	FOR_ALL(node, s->status->nodes)
		if (status_quorum_needs(s->status, node))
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

static void check_node(struct search *s, const struct node_status *node)
{
	const char *name = node->name;
	const char *services = s->waiting[slot(s, node)].n ? listing(s, &s->waiting[slot(s, node)]) : "services";
	int64_t ahead_ms = node->clock_ms;

	if (node->member) {
		if (node->has.dispatch_fault)
			add(s, RISK, (struct draft) { text(s, "Scalable services may lose clients on %s", name), sentence(s, node->dispatch_fault),
							"Remove the cause. The cluster tries again each second.", .node = name });
		if (node->has.network_fault)
			add(s, RISK, (struct draft) { text(s, "%s lacks an address or a route", name), sentence(s, node->network_fault),
							"Remove the cause. The cluster tries again each second.", .node = name });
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
		add(s, DOWN, (struct draft) { text(s, "%s has run a cluster without the nodes that went on", name),
						"That was before or after force-quorum. Its changes of the configuration are lost, and services may "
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
		if ((device->enabled || !device->has.enabled) && !streq(device->status, "Online"))
			add(s, RISK, (struct draft) { text(s, "Quorum device %s is offline", device->name),
							"If a node fails now, the votes of the device may be missing, and the cluster may stop.",
							"Repair the device or its connection. The cluster then uses it again by itself.",
							device->message });
		else if ((device->enabled || !device->has.enabled) && device->failing.n)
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

static unsigned links_left(const struct search *s, const struct path_status *broken)
{
	const char *a = machine_at(s, broken->a), *b = machine_at(s, broken->b);
	unsigned n = 0;

	FOR_ALL(path, s->status->paths)
		n += streq(path->status, "Path online") && streq(machine_at(s, path->a), a) && streq(machine_at(s, path->b), b);
	return n;
}

/* One problem for a private network.  If several paths are broken and all end at one adapter, its cable is the cause. */
static void add_broken_link(struct search *s, const struct path_status *first)
{
	const char *a = first->a, *b = first->b;
	int link = (int)first->link;
	unsigned broken = 0, at_a = 0, at_b = 0;
	struct draft p = { .detail = links_left(s, first) > 1 ? "Other links carry the traffic."
								: "If the last link fails, too, a node must leave the cluster." };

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

static void check_space(struct search *s, const struct node_status *node)
{
	FOR_ALL(low, node->low_space) {
		bool inodes = streq(low->lacks, "inodes"), own = !low->has.resource;
		const char *state = inodes ? low->full ? "has no inode left" : "has few inodes left" : low->full ? "is full" : "is nearly full";
		const char *left = low->full ? "" : text(s, "Less than %d %% are free.", (int)low->free_percent + 1);
		const char *need = own ? "The cluster needs it. Without room there, changes fail, and the node may have to leave."
				       : text(s, "Resource %s of %s needs it.", low->resource, low->group);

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
	_cleanup_shape_ const struct stale *stale = status_stale(status);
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
		p.cure = "Look at another node. Check the interconnect; this node then goes on or joins again by itself.";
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
		p.detail = "Its release does not fit that of the other nodes.";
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
	_cleanup_shape_ const struct stale *stale = status_stale(status);
	struct search s = { status, explain };

	if (stale->json)
		return problems_of_outsider(status, stale->what);
	FOR_ALL(v, status->device_groups)
		check_group(&s, v);
	FOR_ALL(v, status->groups)
		check_group(&s, v);
	FOR_ALL(v, status->nodes) {
		check_node(&s, v);
		check_fencing(&s, v);
		check_forced_out(&s, v);
		check_disks(&s, v->name);
		check_space(&s, v);
	}
	FOR_ALL(v, status->containers)
		check_container(&s, v);
	check_open_change(&s);
	check_strangers(&s);
	check_key(&s);
	check_quorum(&s);
	check_links(&s);
	(void)check_timers(&s);
	FOR_ALL(v, status->ipmp)
		check_adapter(&s, v);
	return search_end(&s);
}
