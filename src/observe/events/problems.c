#include "observe/events/problems.h"

#include <ctype.h>

#include "base/buf.h"
#include "observe/events/status.h"
#include "observe/events/timer_warning.h"

#define CLOCK_SHOWN_MS 2000             /* a smaller difference between two nodes does no harm */
#define NAMES_SHOWN    3                /* in a list; the others are counted */
#define NO_ACTION      "No action is needed."
#define RESUME         "Resume it when the maintenance is done."

enum level { DOWN, RISK, MOTION, LEVEL_COUNT };
static const char *const level_names[LEVEL_COUNT] = { [DOWN] = "down", [RISK] = "risk", [MOTION] = "motion" };

struct search {
	const json_t *status, *explain;
	json_t *found[LEVEL_COUNT];
	/* Consequences of absent machines, which the problem of the machine names: {machine: [group]}. */
	json_t *waiting, *stranded, *exposed;   /* the group ran there; is down without it; has no other node left */
	json_t *alike;                  /* {of_many: [problem]} */
	struct strlist texts;           /* of text() */
};

/* command: words with blanks between them.  of_many: the title after the names, if many groups have this problem; NULL: each is listed. */
struct problem { const char *title, *detail, *cure, *output, *command, *node, *group, *of_many; const json_t *groups; };

/* ---- words ---- */

/* The result lives as long as the search. */
static _printf_(2, 3) char *text(struct search *s, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	strlist_take(&s->texts, xvasprintf(fmt, ap));
	va_end(ap);
	return s->texts.v[s->texts.n - 1];
}

/* Makes a sentence of a reason.  A name at its beginning keeps its spelling. */
static const char *sentence(struct search *s, const char *reason)
{
	char *result = text(s, "%s%s", reason, *reason && reason[strlen(reason) - 1] != '.' ? "." : "");
	const char *word = text(s, "%.*s", (int)strcspn(reason, " ,"), reason);

	if (!status_machine(s->status, word) && !ju_obj(s->explain, word) && !strpbrk(word, "-_@") && !streq(word, "clusterd"))
		result[0] = (char)toupper((unsigned char)result[0]);
	return result;
}

static const char *join(struct search *s, const char *a, const char *b) { return text(s, "%s%s%s", a, *a && *b ? " " : "", b); }

/* "a", "a and b", "a, b, c and 7 more" */
static const char *listing(struct search *s, const json_t *names)
{
	size_t n = json_array_size(names);
	const char *result = "";

	for (size_t i = 0; i < n && i < NAMES_SHOWN; i++)
		result = text(s, "%s%s%s", result, i == 0 ? "" : i == n - 1 ? " and " : ", ", json_string_value(json_array_get(names, i)));
	return n > NAMES_SHOWN ? text(s, "%s and %zu more", result, n - NAMES_SHOWN) : result;
}

/* ---- adding problems ---- */

static void add_to_list(json_t *lists, const char *key, json_t *item /* taken */)
{
	if (!ju_arr(lists, key))
		ju_set_new(lists, key, json_array());
	ju_push(ju_arr(lists, key), item);
}

static void add(struct search *s, enum level level, struct problem p)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	json_t *argv = p.command ? json_array() : NULL, *problem;

	strlist_split(&words, p.command ? p.command : "", " ");
	for (size_t i = 0; i < words.n; i++)
		ju_push(argv, ju_string(words.v[i]));
	problem = ju_pack("{ss,ss,ss,ss,ss*,so*,ss*,ss*,sO*}", "level", level_names[level], "title", p.title, "detail", p.detail,
			  "cure", p.cure, "output", p.output && *p.output ? p.output : NULL, "command", argv, "node", p.node,
			  "group", p.group, "groups", (json_t *)p.groups);
	ju_push(s->found[level], problem);
	if (p.of_many)
		add_to_list(s->alike, p.of_many, json_incref(problem));
}

/* A dead node or a command for all groups would fill the list.  The first problem then stands for all that are alike. */
static void fold_alike(struct search *s)
{
	json_t *problems, *problem;
	const char *of_many;
	size_t i;

	json_object_foreach(s->alike, of_many, problems) {
		_cleanup_json_ json_t *names = json_array();
		json_t *first = json_array_get(problems, 0);

		if (json_array_size(problems) <= NAMES_SHOWN)
			continue;
		json_array_foreach(problems, i, problem) {
			ju_push(names, ju_string(ju_str(problem, "group", "")));
			if (problem != first)
				json_object_clear(problem);
		}
		ju_set_new(first, "groups", json_incref(names));
		ju_set_str(first, "title", join(s, listing(s, names), of_many));
		ju_set_str(first, "detail", text(s, "For example %s: %s", ju_str(first, "group", ""), ju_str(first, "detail", "")));
	}
}

/* ---- groups ---- */

static void blame_machine(struct search *s, json_t *consequences, const json_t *on, const json_t *group)
{
	add_to_list(consequences, name_of(status_machine(s->status, node_of(on))), ju_string(name_of(group)));
}

static const char *group_command(struct search *s, const json_t *group, const char *subcommand)
{
	return text(s, "%s %s %s", ju_obj(group, "properties") ? "cldevicegroup" : "clresourcegroup", subcommand, name_of(group));
}

static const json_t *first_wait(const struct search *s, const json_t *group)
{
	return json_array_get(ju_arr(ju_obj(s->explain, name_of(group)), "waits"), 0);
}

/* The first node of the Nodelist whose machine is not a member; NULL: none. */
static const json_t *absent_node(const struct search *s, const json_t *group, size_t *ret_count)
{
	const json_t *on, *first = NULL;

	*ret_count = 0;
	FOR_EACH_IN(on, group, "nodes")
		if (!status_is_member(s->status, node_of(on)) && (*ret_count)++ == 0)
			first = on;
	return first;
}

/* True: the resource has a problem on that node. */
static bool check_resource(struct search *s, const json_t *group, const json_t *resource, const json_t *on)
{
	const char *g = name_of(group), *r = name_of(resource), *node = node_of(on);
	bool settled = group_runs_on(s->status, find_in(group, "nodes", "node", node));
	enum level level = group_primaries(s->status, group) > 1 ? RISK : DOWN;
	struct problem p = { .output = ju_str(on, "message", ""), .node = node, .group = g };

	if (field_is(on, "state", "STOP_FAILED")) {
		p.title = text(s, "%s failed to stop on %s", g, node);
		p.detail = text(s, "Resource %s may still run there, so the group cannot start elsewhere.", r);
		p.cure = text(s, "Kill leftover processes of %s on %s by hand. Then clear the error.", r, node);
		p.command = text(s, "clresource clear -n %s %s", node, r);
	} else if (settled && field_is(on, "state", "START_FAILED")) {
		p.title = text(s, "%s of %s is down", r, g);
		p.detail = text(s, "It failed to start on %s, and the cluster does not try again.", node);
		p.cure = "Remove the cause. Then restart the group.";
		p.command = text(s, "clresourcegroup restart -n %s %s", node, g);
	} else if (settled && field_is(on, "state", "MONITOR_FAILED")) {
		level = RISK;
		p.title = text(s, "%s of %s is not monitored", r, g);
		p.detail = text(s, "Its monitor failed to start on %s. If the application fails, the cluster will not notice.", node);
		p.cure = text(s, "Remove the cause. Then run clresource unmonitor %s, and clresource monitor %s.", r, r);
	} else if (settled && resource_runs_on(on)) {
		level = field_is(on, "status", "FAULTED") ? level : RISK;
		p.title = text(s, "%s of %s is %s", r, g, field_is(on, "status", "FAULTED") ? "faulted" : "degraded");
		p.detail = text(s, "Its monitor on %s reports this.", node);
		p.cure = text(s, "If it does not recover by itself, look at the log of the application on %s.", node);
		if (ju_bool(group, "suspended", false)) {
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

static bool check_resources(struct search *s, const json_t *group)
{
	const json_t *resource, *on;
	bool found = false;

	FOR_EACH_IN(resource, group, "resources")
		FOR_EACH_IN(on, resource, "nodes")
			if ((field_is(on, "status", "FAULTED") || field_is(on, "status", "DEGRADED") || strstr(ju_str(on, "state", ""), "_FAILED")) &&
			    status_is_member(s->status, node_of(on)))
				found |= check_resource(s, group, resource, on);
	return found;
}

/* True: the group is on its way, or waits for something. */
static bool check_motion(struct search *s, const json_t *group)
{
	const json_t *starts = find_in(group, "nodes", "state", "PENDING_ONLINE"), *stops = find_in(group, "nodes", "state", "PENDING_OFFLINE");
	const json_t *blocked = find_in(group, "nodes", "state", "PENDING_ONLINE_BLOCKED"), *wait = first_wait(s, group), *on;
	const char *name = name_of(group);

	FOR_EACH_IN(on, group, "nodes")
		if (!field_is(on, "state", "OFFLINE") && !status_is_member(s->status, node_of(on))) {
			blame_machine(s, s->waiting, on, group);
			return true;
		}
	on = starts ? starts : stops;
	if (on)
		add(s, MOTION, (struct problem) { text(s, "%s is %s on %s", name, starts ? "starting" : "stopping", node_of(on)),
						  sentence(s, ju_str(group, "why", "")), NO_ACTION, .node = node_of(on), .group = name,
						  .of_many = starts ? "are starting" : "are stopping" });
	else if (blocked)
		add(s, RISK, (struct problem) { text(s, "%s runs only in part", name),
						sentence(s, ju_str(wait, "what", "a resource waits for a resource of another group")),
						"Bring that resource online. The rest of the group then starts by itself.",
						.node = node_of(blocked), .group = name });
	return on || blocked;
}

/* cause: "resource R failed to start on N", perhaps with ": " and the words of the application. */
static void add_failed_start(struct search *s, const json_t *group, char *cause, struct problem p)
{
	_cleanup_json_ json_t *tried = json_array();
	char *words = strstr(cause, ": ");
	const json_t *on;

	if (words) {
		*words = '\0';
		p.output = words + strlen(": ");
	}
	FOR_EACH_IN(on, ju_obj(s->explain, p.group), "nodes")
		if (ju_int(on, "failed_starts", 0))
			ju_push(tried, ju_string(node_of(on)));
	p.detail = join(s, sentence(s, cause), json_array_size(tried) ? text(s, "The cluster has tried %s, and has given up.", listing(s, tried))
								      : "The cluster has given up.");
	p.cure = "Remove the cause. Then bring the group online.";
	p.command = group_command(s, group, "online");
	add(s, DOWN, p);
}

/* The group should run, and is offline everywhere. */
static void check_offline(struct search *s, const json_t *group)
{
	const char *name = name_of(group), *why = ju_str(group, "why", ""), *rest = strstr(why, STAYS_OFFLINE), *reasons, *advice;
	struct problem p = { text(s, "%s is down", name), .group = name };
	size_t absent_count;
	const json_t *absent = absent_node(s, group, &absent_count);
	char *cause;

	if (absent && absent_count == json_array_size(ju_arr(group, "nodes"))) {
		blame_machine(s, s->stranded, absent, group);
		return;
	}
	if (!rest) {
		add(s, MOTION, (struct problem) { text(s, "%s waits to start", name), sentence(s, ju_str(first_wait(s, group), "what", why)),
						  NO_ACTION, .group = name, .of_many = "wait to start" });
		return;
	}
	cause = text(s, "%.*s", (int)(rest - why), why);
	reasons = rest + strlen(STAYS_OFFLINE);
	advice = strstr(reasons, "; remove the cause");
	if (advice && strstr(cause, " failed to start on ")) {
		add_failed_start(s, group, cause, p);
		return;
	}
	if (advice)
		reasons = text(s, "%.*s", (int)(advice - reasons), reasons);
	p.detail = join(s, sentence(s, cause), text(s, "It stays offline: %s.", reasons));
	if (ju_bool(group, "suspended", false)) {
		p.cure = "Resume its automatic recovery.";
		p.command = group_command(s, group, "resume");
	} else if (advice || strstr(reasons, "quiesced")) {
		p.cure = "Remove the cause. Then bring the group online.";
		p.command = group_command(s, group, "online");
	} else {
		p.cure = "Remove one of these reasons. The group then starts by itself.";
	}
	add(s, DOWN, p);
}

static void add_no_takeover(struct search *s, const json_t *group, const char *here, const char *reasons)
{
	struct problem p = { text(s, "No other node can take %s", name_of(group)), text(s, "If %s fails, it is down. %s", here, reasons),
			     "Remove one of these reasons, or add a node to its Nodelist.", .node = here, .group = name_of(group),
			     .of_many = "have no other node that can take them" };

	if (strstr(reasons, " failed starts ")) {
		p.cure = "Remove the cause of the failed starts. Then clear their count: switch the group to the node where it is. It keeps running.";
		p.command = group_command(s, group, text(s, "switch -n %s", here));
	}
	add(s, RISK, p);
}

/* The group runs on one node.  What if that one fails?  A Nodelist of one node is a choice, not a problem. */
static void check_takeover(struct search *s, const json_t *group)
{
	const char *name = name_of(group), *reasons = "", *here = "";
	const json_t *explain = ju_obj(s->explain, name), *on;
	size_t absent_count;
	const json_t *absent = absent_node(s, group, &absent_count);

	if (ju_bool(group, "suspended", false)) {
		add(s, RISK, (struct problem) { text(s, "%s would not fail over", name), "Its automatic recovery is suspended.", RESUME,
						.command = group_command(s, group, "resume"), .group = name, .of_many = "would not fail over" });
		return;
	}
	FOR_EACH_IN(on, group, "nodes") {
		const char *why = ju_str(find_in(explain, "nodes", "node", node_of(on)), "no_takeover", NULL);

		if (group_runs_on(s->status, on))
			here = node_of(on);
		else if (why)
			reasons = join(s, reasons, text(s, "Not %s: %s.", node_of(on), why));
		else if (status_is_member(s->status, node_of(on)))
			return;
	}
	if (absent)
		blame_machine(s, s->exposed, absent, group);
	else if (*reasons)
		add_no_takeover(s, group, here, reasons);
}

/* list: a member of "switched_off" in the reply of Explain. */
static const struct resource_switch { const char *list, *state, *detail, *cure, *command, *of_many; } switches[] = {
	{ "resources", "disabled", "A disabled resource does not run, although its group is online.",
	  "Enable it when the maintenance is done, or delete it.", "clresource enable", "have disabled resources" },
	{ "monitors", "not monitored", "Monitoring was switched off. If the application fails, the cluster will not notice.",
	  "Switch it on when the maintenance is done.", "clresource monitor", "have resources that are not monitored" },
};

static void check_switch(struct search *s, const json_t *group, const struct resource_switch *sw)
{
	const json_t *names = ju_arr(ju_obj(ju_obj(s->explain, name_of(group)), "switched_off"), sw->list);
	const char *command = sw->command;
	size_t n = json_array_size(names);

	for (size_t i = 0; i < n; i++)
		command = join(s, command, json_string_value(json_array_get(names, i)));
	if (n)
		add(s, RISK, (struct problem) { text(s, "%s of %s %s %s", listing(s, names), name_of(group), n == 1 ? "is" : "are", sw->state),
						sw->detail, sw->cure, .command = command, .group = name_of(group), .of_many = sw->of_many });
}

static void check_group(struct search *s, const json_t *group)
{
	unsigned primaries = group_primaries(s->status, group);

	if (!ju_bool(group, "managed", false) || check_resources(s, group) || check_motion(s, group) || !group_is_wanted(group))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(switches) && primaries; i++)
		check_switch(s, group, &switches[i]);
	if (primaries == 0)
		check_offline(s, group);
	else if (primaries == 1)
		check_takeover(s, group);
}

/* ---- nodes and votes ---- */

/* Would the loss of one more member end the quorum? */
static const char *quorum_warning(const struct search *s)
{
	const json_t *quorum = ju_obj(s->status, "quorum"), *node;

	FOR_EACH_IN(node, s->status, "nodes")
		if (ju_bool(node, "member", false) && ju_int(quorum, "present", 0) - ju_int(node, "votes", 0) < ju_int(quorum, "needed", 0))
			return "If another node fails, the cluster loses its quorum and stops.";
	return "";
}

/* The node stays out of the cluster, because it reaches only some of the other nodes. */
static struct problem partly_connected(struct search *s, const json_t *node)
{
	const char *name = name_of(node), *others = listing(s, ju_arr(node, "unreachable"));

	return (struct problem) { text(s, "%s cannot reach %s", name, others),
				  text(s, "No link of the interconnect works between them, so %s stays out of the cluster.", name),
				  text(s, "Check the cables and switch ports of %s, and those of %s. %s then joins by itself.", name, others, name),
				  .node = name };
}

static void add_down_node(struct search *s, const json_t *node)
{
	const char *name = name_of(node), *fenced = ju_str(node, "fenced", "");
	const json_t *stranded = ju_arr(s->stranded, name), *exposed = ju_arr(s->exposed, name);
	bool quarantined = ju_bool(node, "quarantined", false), one = json_array_size(stranded) == 1;
	struct problem p = { text(s, "%s is %s", name, quarantined ? "quarantined" : "down"), *fenced ? text(s, "It was fenced %s.", fenced) : "",
			     quarantined ? text(s, "Find out why it crashes. Then run clnode unquarantine %s on it.", name)
					 : text(s, "Start %s. It joins the cluster by itself. If it runs already, check its interconnect.", name),
			     .node = name };

	if (ju_arr(node, "unreachable"))
		p = partly_connected(s, node);
	if (ju_str(node, "forced_out", NULL))
		p.cure = text(s, "If it is gone for good: clnode remove -F %s. Else start the absent nodes one at a time; together they can form a "
			      "second cluster.", name);
	if (ju_bool(node, "may_hold_data", false) && json_object_size(ju_obj(s->status, "group_data")))
		p.detail = join(s, p.detail, "It may be parked, so groups with unfenced data wait until heartbeat_timeout is over.");
	else if (field_is(node, "fencing", "PENDING") && !ju_bool(node, "may_hold_data", false))
		p.detail = join(s, p.detail, text(s, "Its fence agents have not worked yet. If you know that it is off: clnode confirm-off %s.",
						  name));
	if (*ju_str(node, "excluded", "")) {
		p.title = text(s, "%s is excluded", name);
		p.cure = sentence(s, ju_str(node, "excluded", ""));
	}
	if (stranded) {
		p.detail = join(s, text(s, "%s, and no other node can take %s.", p.title, one ? "the group" : "these groups"), p.detail);
		p.title = text(s, "%s %s down", listing(s, stranded), one ? "is" : "are");
		p.group = one ? listing(s, stranded) : NULL;
		p.groups = one ? NULL : stranded;
	}
	if (exposed)
		p.detail = join(s, p.detail, text(s, "Until it is back, no other node can take %s.", listing(s, exposed)));
	p.detail = join(s, p.detail, quorum_warning(s));
	if (!*p.detail)
		p.detail = "The cluster can still lose another node.";
	add(s, stranded ? DOWN : RISK, p);
}

static void check_node(struct search *s, const json_t *node)
{
	const char *name = name_of(node);
	const char *services = ju_arr(s->waiting, name) ? listing(s, ju_arr(s->waiting, name)) : "services";
	int64_t ahead_ms = ju_int(node, "clock_ms", 0);

	if (ju_bool(node, "member", false)) {
		if (llabs(ahead_ms) >= CLOCK_SHOWN_MS)
			add(s, RISK, (struct problem) { text(s, "The clock of %s is %.1f s %s that of %s", name, (double)llabs(ahead_ms) / 1000,
							     ahead_ms > 0 ? "ahead of" : "behind", ju_str(s->status, "self", "")),
							"An application that moves sees the time jump.",
							"Run chronyc makestep on the node with the wrong clock.", .node = name });
	} else if (field_is(node, "state", "JOINING")) {
		add(s, MOTION, (struct problem) { text(s, "%s is joining", name), "It gets the configuration from a member.",
						  NO_ACTION, .node = name });
	} else if (field_is(node, "state", "DOWN")) {
		add_down_node(s, node);
	} else if (field_is(node, "fencing", "DELAYED") && ju_bool(s->status, "fencing_required", false)) {
		add(s, DOWN, (struct problem) { text(s, "%s has not joined since the cluster started", name),
						"It may still run services, so they do not start here. It is fenced after fencing_startup_delay.",
						text(s, "Start %s. If you know that it is off: clnode confirm-off %s", name, name), .node = name });
	} else if (ju_bool(node, "overdue", false) || field_is(node, "fencing", "IMPOSSIBLE")) {
		add(s, DOWN, (struct problem) { text(s, "%s cannot be fenced", name),
						text(s, "It does not answer, and may still run %s. So no other node takes over.", services),
						text(s, "Repair the fencing; cluster timeline says why it fails. Or switch %s off yourself, "
						     "then run: clnode confirm-off %s", name, name), .node = name });
	} else if (field_is(node, "fencing", "PENDING") && ju_bool(s->status, "fencing_required", false)) {
		add(s, MOTION, (struct problem) { text(s, "%s is not fenced yet", name),
						  text(s, "It does not answer, and may still run %s. So no other node takes over yet.",
						       services),
						  text(s, "cluster timeline shows each attempt to fence it. If you know that it is off: "
						       "clnode confirm-off %s",
						       name), .node = name });
	} else {
		add(s, MOTION, (struct problem) { text(s, "%s does not answer", name),
						  text(s, "It may still run %s. Other nodes take over when it is fenced or its lease has ended.",
						       services), NO_ACTION, .node = name });
	}
}

static void check_fencing(struct search *s, const json_t *node)
{
	const char *name = name_of(node);
	bool member = ju_bool(node, "member", false);
	const json_t *device;

	if (member && field_is(node, "fencing", "IMPOSSIBLE"))
		add(s, RISK, (struct problem) { text(s, "There is no way to fence %s", name), "But fencing_policy is required.",
						text(s, "Give it a fence agent: clnode set -p fence.1.agent=... %s", name), .node = name });
	FOR_EACH_IN(device, node, "fence_devices") {
		const char *which = text(s, "%s (%s) of %s", ju_str(device, "agent", ""), name_of(device), name);

		if (json_array_size(ju_arr(device, "failing")))
			add(s, RISK, (struct problem) { text(s, "Fence device %s does not work", which),
							text(s, "%s could not use it.", listing(s, ju_arr(device, "failing"))),
							text(s, "Repair it, or its settings. Then run clnode fence-test %s on %s.", name,
							     listing(s, ju_arr(device, "failing"))),
							ju_str(device, "message", ""), .node = name });
	}
}

static void check_forced_out(struct search *s, const json_t *node)
{
	const char *name = name_of(node);

	if (field_is(node, "forced_out", "FORKED"))
		add(s, DOWN, (struct problem) { text(s, "%s has run a cluster without the nodes that went on", name),
						"That was before or after force-quorum. Its changes of the configuration are lost, and services may "
						"have run twice.", "Check the data of the services. Then run clquorum reset.", .node = name });
	else if (ju_str(node, "forced_out", NULL) && ju_bool(node, "member", false))
		add(s, RISK, (struct problem) { text(s, "%s has no vote since force-quorum", name),
						"The cluster stops when the nodes with a vote fail.",
						"Give all nodes their votes again.", .command = "clquorum reset", .node = name });
}

static void check_strangers(struct search *s)
{
	const json_t *id;

	FOR_EACH_IN(id, s->status, "strangers")
		add(s, DOWN, (struct problem) { text(s, "The removed node %d runs the cluster software", (int)json_integer_value(id)),
						"With other removed nodes it forms a second cluster, which uses the same addresses and disks.",
						"Switch it off, or run /usr/cluster/lib/sc/node-service stop there." });
}

static void check_container(struct search *s, const json_t *container)
{
	const char *name = name_of(container);

	if (!ju_bool(container, "member", false) && status_is_member(s->status, name))
		add(s, RISK, (struct problem) { text(s, "Container %s is down", name), "No group can move into it.",
						"Start the container. It joins the cluster by itself.", .node = name });
}

static void check_quorum(struct search *s)
{
	const json_t *quorum = ju_obj(s->status, "quorum"), *device;

	FOR_EACH_IN(device, quorum, "devices")
		if (ju_bool(device, "enabled", true) && !field_is(device, "status", "Online"))
			add(s, RISK, (struct problem) { text(s, "Quorum device %s is offline", name_of(device)),
							"If a node fails now, the votes of the device may be missing, and the cluster may stop.",
							"Repair the device or its connection. The cluster then uses it again by itself.",
							ju_str(device, "message", "") });
		else if (ju_bool(device, "enabled", true) && json_array_size(ju_arr(device, "failing")))
			add(s, RISK, (struct problem) { text(s, "%s cannot use quorum device %s", listing(s, ju_arr(device, "failing")),
							     name_of(device)), "If another node fails or is stopped now, the cluster may stop.",
							"Repair the connection to the device. clquorum status on that node has the error." });
	if (status_needs_quorum_device(s->status))
		add(s, RISK, (struct problem) { "The cluster has two nodes and no quorum device", "When one node fails, the other one stops, too.",
						"Add a quorum server or a shared disk with clquorum add." });
}

/* ---- networks and disks ---- */

static bool is_broken(const struct search *s, const json_t *path)
{
	return field_is(path, "status", "Path faulted") && path_joins_members(s->status, path);
}

static const char *machine_at(const struct search *s, const json_t *path, const char *end)
{
	return name_of(status_machine(s->status, ju_str(path, end, "")));
}

static unsigned links_left(const struct search *s, const json_t *broken)
{
	const char *a = machine_at(s, broken, "a"), *b = machine_at(s, broken, "b");
	const json_t *path;
	unsigned n = 0;

	FOR_EACH_IN(path, s->status, "paths")
		n += field_is(path, "status", "Path online") && streq(machine_at(s, path, "a"), a) && streq(machine_at(s, path, "b"), b);
	return n;
}

/* One problem for a private network.  If several paths are broken and all end at one adapter, its cable is the cause. */
static void add_broken_link(struct search *s, const json_t *first)
{
	const char *a = ju_str(first, "a", ""), *b = ju_str(first, "b", "");
	int link = (int)ju_int(first, "link", 0);
	unsigned broken = 0, at_a = 0, at_b = 0;
	struct problem p = { .detail = links_left(s, first) > 1 ? "Other links carry the traffic."
								: "If the last link fails, too, a node must leave the cluster." };
	const json_t *path;

	FOR_EACH_IN(path, s->status, "paths")
		if (ju_int(path, "link", 0) == link && is_broken(s, path)) {
			broken++;
			at_a += field_is(path, "a", a) || field_is(path, "b", a);
			at_b += field_is(path, "a", b) || field_is(path, "b", b);
		}
	if (broken == 1) {
		p.title = text(s, "The link between %s and %s is broken", a, b);
		p.cure = "Check the cables and switch ports of both adapters.";
	} else if (at_a == broken || at_b == broken) {
		p.node = machine_at(s, first, at_a == broken ? "a" : "b");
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
	const json_t *path;
	uint64_t reported = 0;

	FOR_EACH_IN(path, s->status, "paths") {
		uint64_t link = (uint64_t)1 << (ju_int(path, "link", 0) & 63);

		if (reported & link || !is_broken(s, path))
			continue;
		reported |= link;
		add_broken_link(s, path);
	}
}

static void check_adapter(struct search *s, const json_t *adapter)
{
	const char *node = node_of(adapter), *name = ju_str(adapter, "adapter", "");

	if (field_is(adapter, "adapter_status", "Offline") && status_is_member(s->status, node))
		add(s, RISK, (struct problem) { text(s, "Public adapter %s of %s has failed", name, node),
						field_is(adapter, "status", "Online") ? "Another adapter carries the traffic."
										      : text(s, "Clients on that network cannot reach %s.", node),
						"Check its cable and its switch port.", .node = node });
}

static void check_disks(struct search *s, const char *node)
{
	_cleanup_json_ json_t *lost = json_array();
	const char *fault = NULL;
	const json_t *disk;

	FOR_EACH_IN(disk, s->status, "disks") {
		const json_t *path = find_in(disk, "paths", "node", node);

		if (!field_is(path, "status", "Fail"))
			continue;
		ju_push(lost, ju_string(name_of(disk)));
		fault = ju_str(path, "fault", "");
	}
	if (fault && status_is_member(s->status, node))
		add(s, RISK, (struct problem) { text(s, "%s cannot use disk%s %s", node, json_array_size(lost) > 1 ? "s" : "", listing(s, lost)),
						"Services that need this storage cannot run there.",
						"Check the connection of this node to the storage. cldevice status lists all paths.",
						fault, .node = node });
}

/* True: there is a problem. */
static bool check_timers(struct search *s)
{
	json_t *problem = timer_warning(s->status);

	if (problem)
		ju_push(s->found[field_is(problem, "level", "down") ? DOWN : RISK], problem);
	return problem;
}

/* ---- the list ---- */

static struct search search_begin(const json_t *status, const json_t *explain)
{
	return (struct search) { status, explain, { json_array(), json_array(), json_array() },
				 json_object(), json_object(), json_object(), json_object() };
}

static json_t *search_end(struct search *s)
{
	json_t *all = json_array(), *problem;
	size_t i;

	fold_alike(s);
	for (enum level level = 0; level < LEVEL_COUNT; level++) {
		json_array_foreach(s->found[level], i, problem)
			if (json_object_size(problem))
				ju_push(all, json_incref(problem));
		json_decref(s->found[level]);
	}
	json_decref(s->waiting);
	json_decref(s->stranded);
	json_decref(s->exposed);
	json_decref(s->alike);
	strlist_done(&s->texts);
	return all;
}

json_t *problems_of_outsider(const json_t *status, const char *why)
{
	struct search s = search_begin(status, NULL);
	const char *self = ju_str(status, "self", "");
	struct problem p = { "This node is not a member", join(&s, sentence(&s, why), "It does not know what the other nodes run."),
			     "Look at another node. If the others are down, start them; if not, check the interconnect.",
			     .node = status ? self : NULL };

	if (check_timers(&s))
		return search_end(&s);
	if (!status) {
		p.title = "The state of the cluster is unknown";
		p.detail = sentence(&s, why);
		p.cure = "Look at another node. On this one, see systemctl status parhelion-clusterd.";
	} else if (ju_arr(status_machine(status, self), "unreachable")) {
		p = partly_connected(&s, status_machine(status, self));
	} else if (*ju_str(status_machine(status, self), "excluded", "")) {
		p.title = "This node is excluded";
		p.detail = "Its release does not fit that of the other nodes.";
		p.cure = sentence(&s, why);
	} else if (ju_bool(status_machine(status, self), "quarantined", false)) {
		p.cure = "Find out why it crashes. Then let it join again.";
		p.command = text(&s, "clnode unquarantine %s", self);
	} else if (ju_int(ju_obj(status, "quorum"), "present", 0) < ju_int(ju_obj(status, "quorum"), "needed", 0)) {
		p.cure = join(&s, p.cure, "If they are gone for good: cluster force-quorum.");
	}
	add(&s, DOWN, p);
	return search_end(&s);
}

json_t *problems_find(const json_t *status, const json_t *explain)
{
	struct search s;
	const json_t *v;

	if (*ju_str(status, "waiting_for", ""))
		return problems_of_outsider(status, ju_str(status, "waiting_for", ""));
	s = search_begin(status, explain);
	if (ju_bool(status, "parked", false)) {
		if (ju_obj(ju_obj(status, "timer_advice"), "no_ring") && check_timers(&s))
			return search_end(&s);
		add(&s, DOWN, (struct problem) { "This node is parked",
						 "No majority confirms it, so its services stand still. What it shows may be out of date.",
						 "Check the interconnect. The node goes on or joins again by itself.",
						 .node = ju_str(status, "self", "") });
		return search_end(&s);
	}
	FOR_EACH_IN(v, status, "device_groups")
		check_group(&s, v);
	FOR_EACH_IN(v, status, "groups")
		check_group(&s, v);
	FOR_EACH_IN(v, status, "nodes") {
		check_node(&s, v);
		check_fencing(&s, v);
		check_forced_out(&s, v);
		check_disks(&s, name_of(v));
	}
	FOR_EACH_IN(v, status, "containers")
		check_container(&s, v);
	check_strangers(&s);
	check_quorum(&s);
	check_links(&s);
	(void)check_timers(&s);
	FOR_EACH_IN(v, status, "ipmp")
		check_adapter(&s, v);
	return search_end(&s);
}
