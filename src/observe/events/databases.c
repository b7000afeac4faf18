#include "observe/events/databases.h"

#include "databases/core/report.h"
#include "observe/events/status.h"

struct subject {
	const struct status_reply *status;
	const struct explain_reply *told;
	const struct group_status *group; /* of the role */
	const struct resource_status *instances, *role;
	const struct resource_on_node *primary; /* its instance */
	struct instance_report report;		/* of that instance */
};

char *database_bytes_text(const char *number)
{
	double bytes = strtod(number, NULL);

	if (!*number || bytes == 0)
		return xstrdup(*number ? "0" : "-");
	return bytes < 1 << 20 ? xasprintf("%.0f KiB", bytes / 1024)
			       : xasprintf("%.1f MiB", bytes / (1 << 20));
}

static char *loss_text(const struct subject *s)
{
	_cleanup_free_ char *number = xasprintf("%llu", (unsigned long long)s->report.loss_bytes.n);

	return database_bytes_text(s->report.loss_bytes.is_known ? number : "");
}

static _printf_(2, 3) json_t *answer(const char *code, const char *fmt, ...)
{
	_cleanup_free_ char *text = XFORMAT(fmt);

	return ju_pack("{ss,ss,sb}", "code", code, "text", text, "commits_wait", false);
}

static const struct group_status *group_of(const struct status_reply *status, const char *resource)
{
	FOR_ALL(group, status->groups)
		if (FIND(group->resources, name, resource))
			return group;
	return &no_group_status;
}

static json_t *unchecked(const struct subject *s, const struct resource_on_node *on)
{
	if (report_read(on->values).ready == SAID_YES)
		return NULL;
	return answer("unknown",
		      "It is not known whether a replica would take over if %s failed now: %s has not been "
		      "checked in the last seconds.",
		      s->primary->node, on->node);
}

/* The election needs the answers of the members of the record, and any of them may have the most log. */
static json_t *member_in_the_way(const struct subject *s, const char *node)
{
	const struct instance_report report = report_read(resource_on(s->instances, node)->values);
	const struct node_verdict *verdict = FIND(s->told->nodes, node, node) ?: &no_node_verdict;
	const char *why = !status_machine(s->status, node)->member ? "it is not a member"
			  : !FIND(s->role->nodes, node, node) ? "it is not in the Nodelist of the primary"
			  : report.ready == SAID_NO	      ? report.obstacle
			  : report.role != INSTANCE_REPLICA   ? "it has no replica now"
			  : strlist_has(&s->role->disabled_on, node)
				  ? "the role of the primary is disabled there"
			  : verdict->has.no_takeover ? verdict->no_takeover
						     : NULL;

	return why ? answer("waits",
			    "If %s failed now, the database might wait for it. Commits wait for %s, which "
			    "cannot take over: %s.",
			    s->primary->node, node, why)
		   : NULL;
}

static json_t *in_the_way(const struct subject *s)
{
	const struct strlist *members = &s->role->election.record.members;
	const char *node = s->primary->node;
	_cleanup_free_ char *loss = loss_text(s);
	_cleanup_json_ json_t *first = NULL;
	json_t *found = NULL;
	int64_t spare = s->role->election.record.acks - 1; /* members that an election can do without */

	if (s->group->suspended)
		return answer("waits", "If %s failed now, no replica would take over until: clrg resume %s",
			      node, s->group->name);
	if (s->report.ready == SAID_NO)
		return answer("sick", "The primary %s has a problem: %s.", node, s->report.obstacle);
	FOR_ALL(member, *members) {
		_cleanup_json_ json_t *why = member_in_the_way(s, member);

		first = first ?: json_incref(why);
		if (why && spare-- <= 0)
			return TAKE_PTR(first);
	}
	if (!members->n || s->report.protected != SAID_YES)
		return answer("waits",
			      "If %s failed now, the database would wait for it. Only it has %s of the log.",
			      node, streq(loss, "0") || streq(loss, "-") ? "the end" : loss);
	if (status_machine(s->status, node)->needed_for_quorum)
		return answer("waits",
			      "If %s failed now, the database would wait for it: the other nodes would have "
			      "no quorum.",
			      node);
	if (s->status->fencing_required && !status_machine(s->status, node)->has.fence_devices)
		return answer("waits",
			      "If %s failed now, the database would wait until it is fenced, and it has no "
			      "fence agent.",
			      node);
	found = unchecked(s, s->primary);
	FOR_ALL(member, *members)
		found = found ?: unchecked(s, resource_on(s->instances, member));
	return found;
}

static bool commits_would_wait(const struct subject *s)
{
	return FIND(s->told->vital_nodes, code, reason_rows[REASON_LAST_REPLICA].code);
}

static json_t *takeover(const struct subject *s)
{
	_cleanup_free_ char *bytes = loss_text(s);
	const char *const parts[] = { s->report.at_risk, s->report.left_behind };
	_cleanup_(buf_done) struct buf loss = { 0 };
	bool whole = streq(bytes, "0"), only_log = !*parts[0] && !*parts[1];
	bool waits = commits_would_wait(s);
	json_t *result;

	if (only_log)
		buf_printf(&loss, "and %s%s would be lost", whole ? "nothing" : "about ", whole ? "" : bytes);
	else
		buf_puts(&loss, "but it would lose ");
	if (!only_log && !whole)
		buf_printf(&loss, "about %s of the log; ", bytes);
	buf_printf(&loss, "%s%s%s", parts[0], *parts[0] && *parts[1] ? "; " : "", parts[1]);
	result = answer(
		whole && only_log ? "safe" : "loses", "If %s failed now, a replica would take over, %s.%s",
		s->primary->node, loss.s,
		waits ? " Its commits would wait until it has a replica, because Durability is ALWAYS." : "");
	ju_set_bool(result, "commits_wait", waits);
	return result;
}

static json_t *of_follower(const struct subject *s)
{
	const char *node = s->primary->node;

	if (s->report.peer != PEER_STREAMING)
		return answer("sick", "The database is read-only, and %s gets no log from its peer.", node);
	return in_the_way(s)
		       ?: answer("safe",
				 "The database is read-only, and follows %s. If %s failed now, a replica "
				 "would become the standby leader.",
				 s->report.upstream, node);
}

/* An election can do without fewer than `acks` members.  NULL: no site and no minority takes more. */
static char *exposure(const struct subject *s)
{
	const struct election_record *record = &s->role->election.record;
	const char *node = s->primary->node, *site = status_machine(s->status, node)->site;
	int64_t beside = 0, minority = ((int64_t)s->role->nodes.n - 1) / 2;
	bool with_site, with_others = record->acks < minority;
	struct buf text = { 0 };

	FOR_ALL(member, record->members)
		beside += streq(status_machine(s->status, member)->site, site);
	with_site = *site && beside >= record->acks;
	if (!record->acks || (!with_site && !with_others))
		return NULL;
	buf_puts(&text, "The database would need an administrator, and might lose its last commits, after "
			"the loss of ");
	if (with_site)
		buf_printf(&text, "site %s%s", site, with_others ? ", or of " : "");
	if (with_others)
		buf_printf(&text, "%s together with %lld replica%s", node, (long long)record->acks,
			   record->acks > 1 ? "s" : "");
	buf_puts(&text, ".");
	return buf_take(&text);
}

/* An election does not look at certificates, so any replica may win. */
static void add_certificates(const struct subject *s, json_t *forecast)
{
	_cleanup_(buf_done) struct buf text = { 0 };

	if (!text_has_word("safe loses", " ", ju_str(forecast, "code", "")))
		return;
	buf_puts(&text, ju_str(forecast, "text", ""));
	FOR_ALL(on, s->instances->nodes) {
		const struct instance_report report = report_read(on->values);
		_cleanup_free_ char *ends = NULL;

		if (on == s->primary || !report.certificate)
			continue;
		ends = expiry_text(report.certificate_until, report.certificate);
		buf_printf(&text, " The certificate of %s %s%s.", on->node, ends,
			   report.certificate == EXPIRY_PAST
				   ? ", so clients that verify it could not connect there"
				   : "");
		if (report.certificate == EXPIRY_PAST)
			ju_set_str(forecast, "code", "unknown");
	}
	ju_set_str(forecast, "text", text.s);
}

json_t *database_forecast(const struct status_reply *status, const struct explain_reply *told,
			  const struct resource_status *instances, const char *role)
{
	struct subject s = { status, told, group_of(status, role), instances };
	_cleanup_free_ char *exposed = NULL;
	json_t *result;

	s.role = FIND(s.group->resources, name, role) ?: &no_resource_status;
	if (!status_is_current(status))
		return answer("unknown", "The state of this node is not current, so there is no forecast.");
	FOR_ALL(on, s.role->nodes)
		if (text_after(on->state, "ONLINE"))
			s.primary = resource_on(instances, on->node);
	if (!s.primary)
		return answer("no_primary", "No primary: %s",
			      *s.group->why ? s.group->why : "it has not been started");
	s.report = report_read(s.primary->values);
	if (status_machine(status, s.primary->node)->member && s.report.peer)
		return of_follower(&s);
	if (!status_machine(status, s.primary->node)->member || s.report.role != INSTANCE_PRIMARY)
		return answer("no_primary", "No primary: the role is on %s, but no server there has it.",
			      s.primary->node);
	result = in_the_way(&s) ?: takeover(&s);
	add_certificates(&s, result);
	if ((exposed = exposure(&s)))
		ju_set_str(result, "exposure", exposed);
	return result;
}

json_t *database_forecasts(const struct status_reply *status, const json_t *explain)
{
	json_t *all = json_object();

	FOR_ALL(group, status->groups)
		FOR_ALL(resource, group->resources) {
			const char *role = report_elected_by(resource->values);
			_cleanup_shape_ const struct explain_reply *told = NULL;

			FOR_ALL(on, resource->nodes)
				role = role ?: report_elected_by(on->values);
			if (!role)
				continue;
			told = explain_reply_read(ju_obj(explain, group_of(status, role)->name));
			ju_set_new(all, resource->name, database_forecast(status, told, resource, role));
		}
	return all;
}
