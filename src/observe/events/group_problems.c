/* The problems of a group and its resources.  Pure. */
#include "base/type_name.h"
#include "core/health/health.h"
#include "core/ops/operation_table.h"
#include "core/rgm/files.h"
#include "observe/events/checks.h"
#include "observe/events/problem_search.h"
#include "observe/events/routine.h"
#include "observe/events/takeover.h"

#define RESUME "Resume it when the maintenance is done."
#define LONG_STOP                                                                                     \
	"If this lasts, find out there what the stop waits for. A server may wait until its clients " \
	"disconnect."

static void blame_machine(struct search *s, struct strlist *consequences, const struct group_on_node *on,
			  const struct group_status *group)
{
	strlist_add(&consequences[slot(s, status_machine(s->status, on->node))], group->name);
}

static const char *group_command(struct search *s, const struct group_status *group, const char *subcommand)
{
	return text(s, "%s %s %s", group->properties ? "cldevicegroup" : "clresourcegroup", subcommand,
		    group->name);
}

static const char *first_wait(const struct search *s, const char *otherwise)
{
	return s->told->waits.n ? s->told->waits.v[0]->what : otherwise;
}

/* The first node of the Nodelist whose machine is not a member; NULL: none. */
static const struct group_on_node *absent_node(const struct search *s, const struct group_status *group,
					       size_t *ret_count)
{
	const struct group_on_node *first = NULL;

	*ret_count = 0;
	FOR_ALL(on, group->nodes)
		if (!status_machine(s->status, on->node)->member && (*ret_count)++ == 0)
			first = on;
	return first;
}

static bool is_being_changed(const struct search *s, const char *service)
{
	FOR_ALL(one, s->status->operations)
		if (operation_is_open(one) && operation_subject(one).sort == SUBJECT_SERVICE &&
		    streq(operation_subject(one).name, service))
			return true;
	return false;
}

/* True: the resource has a problem on that node. */
static bool check_resource(struct search *s, const struct group_status *group,
			   const struct resource_status *resource, const struct resource_on_node *on)
{
	const char *g = group->name, *r = resource->name, *node = on->node;
	bool settled = group_runs_on(s->status, group_on(group, node));
	enum level level = group_primaries(s->status, group) > 1 ? RISK : DOWN;
	struct draft p = { .output = on->message, .node = node, .group = g };

	if (streq(on->state, "STOP_FAILED")) {
		p.title = text(s, "%s failed to stop on %s", g, node);
		p.detail =
			text(s, "Resource %s may still run there, so the group cannot start elsewhere.", r);
		p.cure = text(s,
			      "Remove what is left of %s on %s by hand: processes, mounts, addresses. Then "
			      "clear the error.",
			      r, node);
		p.command = text(s, "clresource clear -n %s %s", node, r);
	} else if (settled && streq(on->state, "START_FAILED")) {
		p.title = text(s, "%s of %s is down", r, g);
		p.detail = text(s, "It failed to start on %s, and the cluster does not try again.", node);
		p.cure = "Remove the cause. Then restart the group.";
		p.command = text(s, "clresourcegroup restart -n %s %s", node, g);
	} else if (settled && streq(on->state, "MONITOR_FAILED")) {
		level = RISK;
		p.title = text(s, "%s of %s is not monitored", r, g);
		p.detail = text(s,
				"Its monitor failed to start on %s. If the application fails, the cluster "
				"will not notice.",
				node);
		p.cure = "Remove the cause. Then start the monitor again.";
		p.command = text(s, "clresource monitor %s", r);
	} else if (settled && streq(on->status, "DEGRADED") &&
		   json_object_get(resource->values, "claimed_by")) {
		const char *address = ju_str(resource->values, "claimed", "");

		level = RISK;
		p.title = text(s, "Another machine claims %s of %s", address, g);
		p.detail = text(s, "Clients may reach that machine instead of %s.", node);
		p.cure = text(s, "Find the machine with the MAC address %s, and remove %s from it.",
			      ju_str(resource->values, "claimed_by", ""), address);
	} else if (settled && text_after(resource->type, JOB_TYPE) &&
		   json_object_get(resource->values, "overdue")) {
		level = RISK;
		p.title = text(s, "A run of job %s does not end", r);
		p.detail = "The next run is due, and waits for it.";
		p.cure = text(s,
			      "If it hangs, end it: clrg restart %s. To limit each run: cluster job set "
			      "--time-limit.",
			      g);
		p.command = text(s, "cluster job log %s", r);
	} else if (settled && streq(on->status, "DEGRADED") && text_after(resource->type, JOB_TYPE)) {
		level = RISK;
		p.title = text(s, "The last run of job %s has not succeeded", r);
		p.detail = "This ends with the next run that succeeds.";
		p.cure = "Look at its output.";
		p.command = text(s, "cluster job log %s", r);
	} else if (settled && (streq(on->state, "STARTING") || streq(on->state, "STOPPING"))) {
		level = MOTION;
		p.title = text(s, "%s of %s does not serve on %s", r, g, node);
		p.detail = text(s, "The cluster waits for its %s.",
				streq(on->state, "STARTING") ? "start" : "stop");
		p.output = streq(on->status, "UNKNOWN") ? NULL : on->message;
		p.cure = p.output			? "If this lasts, look at its output."
			 : streq(on->state, "STOPPING") ? LONG_STOP
							: NO_ACTION;
		p.until = on->until;
		if (streq(on->state, "STARTING") && is_being_changed(s, r))
			p.cure =
				text(s,
				     "Until then the group cannot be moved. If this lasts, read cluster "
				     "service log %s, and take the change back: cluster operation cancel %s.",
				     r, r);
		else if (resource->outage_limit && streq(on->state, "STARTING") && !group->suspended)
			p.cure = text(s,
				      "%s If it is idle and another node is healthy, it moves within %d s "
				      "after its usual start time.",
				      p.cure, (int)resource->outage_limit);
	} else if (settled && streq(on->state, "ONLINE") &&
		   serving_of(on->state, on->status) == SERVING_UNKNOWN) {
		level = RISK;
		p.title = text(s, "It is not known whether %s of %s serves", r, g);
		p.detail = text(s, "The cluster leaves it running on %s.", node);
		p.cure = "Remove the cause. The status then corrects itself.";
	} else if (settled && resource_runs_on(on) && resource_does_routine_work(on)) {
		level = MOTION;
		p.title = text(s, "%s of %s is not ready yet on %s", r, g, node);
		p.detail = "The cluster is preparing that instance.";
		p.cure = NO_ACTION;
	} else if (settled && resource_runs_on(on) &&
		   (streq(on->status, "FAULTED") || streq(on->status, "DEGRADED"))) {
		level = streq(on->status, "FAULTED") ? level : RISK;
		p.title = text(s, "%s of %s is %s", r, g,
			       streq(on->status, "FAULTED") ? "faulted" : "degraded");
		p.detail = text(s, "Its monitor on %s reports this.", node);
		p.cure =
			text(s, "If it does not recover by itself, look at the log of the application on %s.",
			     node);
		const char *until = ju_str(on->values ?: resource->values, HEALTH_VALUE_UNTIL, "0");

		p.until = group->suspended ? 0 : strtoll(until, NULL, 10);
		if (p.until)
			p.detail = join(s, p.detail, "The cluster waits before it moves or restarts it.");
		if (group->suspended) {
			p.detail = join(s, p.detail,
					text(s,
					     "Automatic recovery of %s is suspended, so it is not restarted "
					     "or moved.",
					     g));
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
			if (!streq(on->state, "OFFLINE") &&
			    (serving_of(on->state, on->status) != SERVING_YES ||
			     streq(on->status, "DEGRADED")) &&
			    status_machine(s->status, on->node)->member)
				found |= check_resource(s, group, resource, on);
	return found;
}

/* What a resource that is still starting on the node complains of; NULL: nothing. */
static const char *complaint_of_start(const struct group_status *group, const char *node)
{
	FOR_ALL(resource, group->resources)
		FOR_ALL(on, resource->nodes)
			if (streq(on->node, node) && streq(on->state, "STARTING") &&
			    streq(on->status, "DEGRADED"))
				return on->message;
	return NULL;
}

/* A group that stands for a ticket of Pacemaker: the ticket is granted while the group is online. */
static bool is_ticket(const struct group_status *group)
{
	return group->resources.n == 1 && strstr(group->resources.v[0]->name, "-ticket") &&
	       strstr(group->name, "-ticket") && streq(group->resources.v[0]->type, "OCF.heartbeat.Dummy");
}

static bool waits_for_ticket(const struct search *s, const struct group_status *group)
{
	FOR_ALL(ticket, s->status->groups)
		if (is_ticket(ticket) && !group_primaries(s->status, ticket))
			FOR_ALL(resource, group->resources)
				if (json_object_get(ju_obj(s->told->dependencies, resource->name),
						    ticket->resources.v[0]->name))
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

/* The resources that stop on that node; "": none. */
static const char *list_stopping(struct search *s, const struct group_status *group, const char *node)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	FOR_ALL(resource, group->resources)
		if (streq(resource_on(resource, node)->state, "STOPPING"))
			strlist_add(&names, resource->name);
	return listing(s, &names);
}

static bool is_about_to_run(const struct search *s, const struct group_status *group)
{
	return FIND(group->nodes, state, "PENDING_ONLINE") ||
	       (group_is_wanted(group) && !group_primaries(s->status, group) && !group->reason.has.offline);
}

/* True: the group waits only for groups that start, and so needs no action. */
static bool check_wait_for_starts(struct search *s, const struct group_status *group)
{
	FOR_ALL(wait, s->told->waits) {
		const struct group_status *other = FIND(s->status->groups, name, wait->ends_with);

		if (!other || other == group || !is_about_to_run(s, other))
			return false;
	}
	if (s->told->waits.n)
		add(s, MOTION,
		    (struct draft){ text(s, "%s waits to start", group->name), sentence(s, first_wait(s, "")),
				    NO_ACTION, .group = group->name, .of_many = "wait to start" });
	return s->told->waits.n;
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
	const char *stopping = on && !starts ? list_stopping(s, group, on->node) : "";

	if (on)
		add(s, MOTION,
		    (struct draft){
			    text(s, "%s is %s on %s", name, starts ? "starting" : "stopping", on->node),
			    join(s, sentence(s, group->why),
				 *stopping ? text(s, "It waits for the stop of %s.", stopping) : ""),
			    complaint	? "If this lasts, look at its output."
			    : *stopping ? LONG_STOP
					: NO_ACTION,
			    complaint, .node = on->node, .group = name,
			    .until = timeouts_end(group, on->node),
			    .of_many = starts ? "are starting" : "are stopping" });
	else if (blocked && !check_wait_for_starts(s, group))
		add(s, RISK,
		    (struct draft){
			    text(s, "%s runs only in part", name),
			    sentence(s, first_wait(s, "a resource waits for a resource of another group")),
			    waits_for_ticket(s, group)
				    ? "Grant its ticket only if you know that no other site has it."
				    : "Bring that resource online. The rest of the group then starts by "
				      "itself.",
			    .node = blocked->node, .group = name });
	return on || blocked;
}

static void add_failed_start(struct search *s, const struct reason *reason, struct draft p)
{
	_cleanup_(strlist_done) struct strlist tried = { 0 };
	_cleanup_free_ char *own = reason_sentence(
		REASON_START_FAILED, FIELDS(.resource = reason->resource, .node = reason->node));
	const char *cause = reason->has.resource ? own : reason->cause;
	bool retries = reason_kind(reason->code) == REASON_START_FAILED;

	FOR_ALL(on, s->told->nodes)
		if (on->failed_starts)
			strlist_add(&tried, on->node);
	p.output = reason->has.resource ? text(s, "%s", reason->detail) : NULL;
	p.detail = join(s, sentence(s, cause),
			tried.n ? text(s, "The start has failed on %s.", listing(s, &tried)) : "");
	p.detail = join(s, p.detail,
			retries ? "The cluster tries again, with pauses of up to 10 minutes."
				: "The cluster has given up.");
	add(s, DOWN, p);
}

static const char *tell_binding(struct search *s, const struct group_binding *bound)
{
	return text(s, "%s keeps its data in %s, %s %s.", bound->resource, bound->places,
		    bound->is_named ? "under the name of" : "on a disk of", bound->node);
}

static void add_bound(struct search *s, const struct group_status *group)
{
	const struct group_binding *bound = &group->bound;

	add(s, RISK,
	    (struct draft){ text(s, "%s is bound to %s", bound->resource, bound->node),
			    join(s, tell_binding(s, bound), "If that node fails, it waits for it."),
			    sentence(s, bound->cure), .node = bound->node, .group = group->name,
			    .of_many = "are bound to the nodes of their data" });
}

static void add_bound_and_down(struct search *s, const struct group_status *group)
{
	const struct group_binding *bound = &group->bound;

	add(s, DOWN,
	    (struct draft){
		    text(s, "%s waits for %s", group->name, bound->node), tell_binding(s, bound),
		    text(s, "Start %s, or end its standby. If it is gone for good: clresource accept-loss %s",
			 bound->node, bound->resource),
		    .node = bound->node, .group = group->name,
		    .of_many = "wait for the nodes of their data" });
}

/* The group should run, and is offline everywhere. */
static void check_offline(struct search *s, const struct group_status *group)
{
	const struct reason *reason = &group->reason;
	enum reason_kind kind = reason_kind(reason->code);
	bool failed = reason_kind(reason->offline) == REASON_GIVEN_UP &&
		      (kind == REASON_START_FAILED || kind == REASON_FOLLOWER_FAILED);
	const struct reason_row *row =
		group->suspended && !failed ? &reason_rows[REASON_SUSPENDED] : reason_row(reason->offline);
	struct draft p = { text(s, "%s is down", group->name), .group = group->name,
			   .cure = row->cure ?: reason_rows[REASON_NO_NODE].cure,
			   .command = row->subcommand ? group_command(s, group, row->subcommand) : NULL };
	size_t absent_count;
	const struct group_on_node *absent = absent_node(s, group, &absent_count);
	const struct node_status *home = status_machine(s->status, group->bound.node);
	const char *unconfirmed = takeover_unconfirmed_node(s->status, group);

	if (absent && absent_count == group->nodes.n) {
		blame_machine(s, s->stranded, absent, group);
	} else if (group->has.bound && (!home->member || *home->standby)) {
		add_bound_and_down(s, group);
	} else if (unconfirmed && (!reason->has.offline || group_why_offline(group) == REASON_UNCONFIRMED)) {
		add(s, DOWN,
		    (struct draft){
			    text(s, "%s waits for %s", group->name, unconfirmed),
			    text(s, "Its data are not fenced, so %s may still write them.", unconfirmed),
			    text(s, "Start %s again. Or switch it off, and then run: clnode confirm-off %s",
				 unconfirmed, unconfirmed),
			    .node = unconfirmed, .group = group->name,
			    .of_many = "wait for a node that may still write their data" });
	} else if (!reason->has.offline) {
		add(s, MOTION,
		    (struct draft){ text(s, "%s waits to start", group->name),
				    sentence(s, first_wait(s, group->why)), NO_ACTION, .group = group->name,
				    .of_many = "wait to start" });
	} else if (failed) {
		add_failed_start(s, reason, p);
	} else if (!check_wait_for_starts(s, group)) {
		p.detail = join(s, sentence(s, reason->cause),
				text(s, "It stays offline: %s.", reason->hindrances));
		add(s, DOWN, p);
	}
}

static void add_no_takeover(struct search *s, const struct group_status *group, const char *here,
			    const char *reasons, const struct reason_row *cured)
{
	struct draft p = { text(s, "No other node can take %s", group->name),
			   text(s, "If %s fails, it is down. %s", here, reasons),
			   cured->cure ?: "Remove one of these reasons, or add a node to its Nodelist.",
			   .node = here,
			   .group = group->name,
			   .of_many = "have no other node that can take them" };

	if (cured->subcommand)
		p.command = group_command(s, group, text(s, "%s -n %s", cured->subcommand, here));
	add(s, RISK, p);
}

/* The group runs on one node.  What if that one fails?  A Nodelist of one node is a choice, not a problem. */
static void check_takeover(struct search *s, const struct group_status *group)
{
	const char *name = group->name, *reasons = "", *here = "";
	const struct reason_row *cured =
		&reason_rows[REASON_NONE]; /* the first reason with a cure of its own */
	size_t absent_count;
	const struct group_on_node *absent = absent_node(s, group, &absent_count);

	if (group->has.bound && group->nodes.n > 1) {
		add_bound(s, group);
		return;
	}
	if (group->suspended) {
		add(s, RISK,
		    (struct draft){ text(s, "%s would not fail over", name),
				    "Its automatic recovery is suspended.", RESUME,
				    .command = group_command(s, group, "resume"), .group = name,
				    .of_many = "would not fail over" });
		return;
	}
	if (FIND(s->told->waits, code, reason_rows[REASON_STAYS_QUIESCED].code))
		add(s, RISK,
		    (struct draft){ text(s, "%s is quiesced", name),
				    "If a start fails, it does not move to another node.",
				    "Any command for the group ends the quiesce, for example this one.",
				    .command = group_command(s, group, "resume"), .group = name,
				    .of_many = "are quiesced" });
	FOR_ALL(on, group->nodes) {
		const struct node_verdict *verdict = FIND(s->told->nodes, node, on->node) ?: &no_node_verdict;

		if (group_runs_on(s->status, on)) {
			here = on->node;
		} else if (verdict->has.no_takeover) {
			reasons = join(s, reasons, text(s, "Not %s: %s.", on->node, verdict->no_takeover));
			cured = cured->cure ? cured : &reason_rows[reason_kind(verdict->no_takeover_code)];
		} else if (status_machine(s->status, on->node)->member) {
			return;
		}
	}
	if (absent)
		blame_machine(s, s->exposed, absent, group);
	else if (*reasons)
		add_no_takeover(s, group, here, reasons, cured);
}

/* The group runs on several nodes, but not on all that it should.  A database has problems of its own. */
static void check_instances(struct search *s, const struct group_status *group)
{
	FOR_ALL(resource, group->resources)
		if (report_elected_by(resource->values))
			return;
	FOR_ALL(on, s->told->nodes)
		if (streq(on->state, "OFFLINE") && streq(on->code, reason_rows[REASON_FAILED_STARTS].code))
			add(s, RISK,
			    (struct draft){
				    text(s, "%s has no instance on %s", group->name, on->node),
				    "It has failed to start there. The cluster tries again after a pause.",
				    "Look at its output, and remove the cause.", .node = on->node,
				    .group = group->name,
				    .of_many = text(s, "have no instance on %s", on->node) });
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
		add(s, RISK,
		    (struct draft){ text(s, "%s would not serve without %s", group->name, nodes),
				    sentence(s, vital->why), reason_row(vital->code)->cure ?: "",
				    .group = group->name,
				    .of_many = text(s, "would not serve without %s", nodes) });
	}
}

static const struct resource_switch {
	const char *state, *detail, *cure, *command, *of_many;
} switches[] = {
	{ "disabled", "A disabled resource does not run, although its group is online.",
	  "Enable it when the maintenance is done, or delete it.", "clresource enable",
	  "have disabled resources" },
	{ "not monitored",
	  "Monitoring was switched off. If the application fails, the cluster will not notice.",
	  "Switch it on when the maintenance is done.", "clresource monitor",
	  "have resources that are not monitored" },
};

static void check_switch(struct search *s, const struct group_status *group, const struct resource_switch *sw,
			 const struct strlist *names)
{
	const char *command = sw->command;
	size_t n = names->n;

	FOR_ALL(name, *names)
		command = join(s, command, name);
	if (n)
		add(s, RISK,
		    (struct draft){ text(s, "%s of %s %s %s", listing(s, names), group->name,
					 n == 1 ? "is" : "are", sw->state),
				    sw->detail, sw->cure, .command = command, .group = group->name,
				    .of_many = sw->of_many });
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
		add(s, RISK,
		    (struct draft){ text(s, "%s is not fit for %s", node, group->name),
				    text(s,
					 "Resource %s fails the check \"%s\" there. The group uses that node "
					 "only as a last resort.",
					 finding->resource, finding->check),
				    join(s, check_row(finding->check)->cure ?: "", "Then check again."),
				    finding->text, "cluster check", node, group->name,
				    text(s, "would probably not start on %s", node) });
	}
}

/* The nodes tell their part in findings of the form "NODE has SUBJECT, and OTHER has not".  Adds each NODE,
 * and each OTHER. */
static void find_nodes_with(const struct group_status *group, const char *subject, struct strlist *ret,
			    struct strlist *ret_others)
{
	FOR_ALL(finding, group->findings)
		FOR_ALL(on, group->nodes) {
			_cleanup_free_ char *head = xasprintf("%s has %s", on->node, subject);

			if (!streq(finding->check, FILES_CHECK) || !text_after(finding->text, head))
				continue;
			if (!strlist_has(ret, on->node))
				strlist_add(ret, on->node);
			FOR_ALL(other, group->nodes) {
				_cleanup_free_ char *tail = xasprintf(", and %s has not", other->node);

				if (ret_others && text_ends_with(finding->text, tail))
					strlist_add(ret_others, other->node);
			}
		}
}

static const char *files_cure(struct search *s, const struct group_status *group,
			      const struct group_finding *finding)
{
	_cleanup_(strlist_done) struct strlist stale = { 0 }, current = { 0 }, editors = { 0 };
	const char *exclude = "If they should differ, exclude them with cluster service set.";
	_cleanup_free_ char *names = NULL;

	if (text_after(finding->text, FILES_IMAGE))
		return "Pull the same image on each node; podman images shows the ids. Then run cluster "
		       "check.";
	find_nodes_with(group, FILES_MISSED, &stale, &current);
	find_nodes_with(group, FILES_EDITED, &editors, NULL);
	names = strlist_join(current.n ? &stale : &editors, " and ");
	if (current.n)
		return text(
			s,
			"The last sync has not reached %s. Run cluster service sync %s on %s. If it names "
			"an edit on both sides, add --force on the node with the right files.",
			names, finding->resource, current.v[0]);
	if (editors.n)
		return text(s,
			    "Run cluster service sync %s on %s, where the files were changed. To undo the "
			    "changes, run it with --force on another node. %s",
			    finding->resource, names, exclude);
	return text(s, "On the node with the right ones, run cluster service sync %s. %s", finding->resource,
		    exclude);
}

static void check_files(struct search *s, const struct group_status *group)
{
	FOR_ALL(finding, group->findings)
		if (streq(finding->check, "files") && status_machine(s->status, finding->node)->member) {
			add(s, RISK,
			    (struct draft){ text(s, "The nodes of %s have different files", group->name),
					    "After a move, the service may not be the same.",
					    files_cure(s, group, finding), finding->text,
					    .group = group->name,
					    .of_many = "have different files on their nodes" });
			return;
		}
}

/* The health checks of a service are in a group of their own, whose Nodelist may lack a node of the service.
 */
static void check_health_checks(struct search *s, const struct group_status *group,
				const struct resource_status *health)
{
	const char *name = NULL;

	FOR_ALL(on, health->nodes)
		name = name ?: ju_str(on->values, "answers_for", NULL);
	for (size_t g = 0; name && g < s->status->groups.n; g++)
		FOR_ALL(on,
			(FIND(s->status->groups.v[g]->resources, name, name) ?: &no_resource_status)->nodes)
			if (!FIND(group->nodes, node, on->node))
				add(s, text_after(on->state, "ONLINE") ? DOWN : RISK,
				    (struct draft){
					    text(s, "%s answers no health checks for %s", on->node, name),
					    "A load balancer sends no clients there.",
					    "Add the node to the group of the health checks.",
					    .command = group_command(s, group,
								     text(s, "add-node -S -n %s", on->node)),
					    .group = group->name });
}

static void check_inspection(struct search *s, const struct group_status *group,
			     const struct resource_status *resource)
{
	const char *g = group->name, *r = resource->name;

	FOR_ALL(on, resource->nodes) {
		const char *replaced = resource_finding(resource, on, "replaced");

		if (replaced)
			add(s, RISK,
			    (struct draft){
				    text(s, "%s runs a program that was replaced on %s", r, on->node),
				    text(s,
					 "%s has changed since the start. A restart there runs the new one.",
					 replaced),
				    "Update the other nodes, too. Then restart it at a time that suits you.",
				    .node = on->node, .group = g,
				    .command = text(s, "clresourcegroup restart -n %s %s", on->node, g),
				    .of_many = "run programs that were replaced" });
	}
}

static void check_guards(struct search *s, const struct group_status *group)
{
	const struct node_status *node = takeover_awaits_person(s->status, group);

	if (node)
		add(s, RISK,
		    (struct draft){ text(s, "%s would not fail over by itself", group->name),
				    text(s,
					 "Its data are not fenced, and %s %s. After a crash it waits for "
					 "clnode confirm-off.",
					 node->name, node->unguarded),
				    "Give each node a fence agent. Or accept that a node which hangs can "
				    "overwrite the data.",
				    .command = "cluster set -p accept_unfenced_data=yes",
				    .group = group->name, .of_many = "would not fail over by themselves" });
}

void group_problems_find(struct search *s, const struct group_status *group)
{
	_cleanup_shape_ const struct explain_reply *told =
		explain_reply_read(ju_obj(s->explain, group->name));
	unsigned primaries = group_primaries(s->status, group);

	s->told = told;
	FOR_ALL(resource, group->resources) {
		check_health_checks(s, group, resource);
		check_inspection(s, group, resource);
	}
	if (group->managed && group->admin_offline && told->has.serves && !told->online.n)
		add(s, DOWN,
		    (struct draft){
			    text(s, "%s has no server", told->serves),
			    text(s, "Its group %s was switched off. Programs that use it wait.", group->name),
			    "Bring the group online. To unmount the file system instead, disable its "
			    "resource.",
			    .command = group_command(s, group, "online"), .group = group->name });
	if (is_ticket(group))
		add(s, RISK,
		    (struct draft){
			    text(s, "Nothing keeps the ticket %s revoked", group->name),
			    "clrg online +, scswitch -z and scswitch -Z grant it, even if another site has "
			    "it.",
			    "Always name the groups in these commands, or make one cluster of both sites.",
			    .group = group->name });
	if (group_is_wanted(group)) {
		check_fitness(s, group);
		check_files(s, group);
	}
	if (!group->managed || check_resources(s, group) || check_motion(s, group) || !group_is_wanted(group))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(switches) && primaries &&
			   !strlist_has(&s->status->open_change.groups, group->name);
	     i++)
		check_switch(s, group, &switches[i],
			     i ? &told->switched_off.monitors : &told->switched_off.resources);
	if (primaries == 0)
		check_offline(s, group);
	else if (primaries == 1)
		check_takeover(s, group);
	else
		check_instances(s, group);
	check_vital_nodes(s, group);
	if (primaries)
		check_guards(s, group);
}
