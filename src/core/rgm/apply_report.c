/* What nodes report: states of groups and resources, and the status that an agent sets (apply.h). */
#include "base/plain.h"
#include "core/rgm/apply.h"
#include "core/rgm/containers.h"
#include "core/rgm/copies.h"
#include "core/rgm/costs.h"
#include "core/rgm/deps.h"
#include "core/rgm/election.h"
#include "core/rgm/handover.h"
#include "core/rgm/holdings.h"
#include "core/rgm/last_wishes.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/reach.h"
#include "core/rgm/retry.h"
#include "core/rgm/standbys.h"
#include "scha_err.h"

static void apply_resource(struct rgm *rgm, struct rgm_rs *rs, uint32_t from, int64_t at_ms,
			   const struct rgm_resource_report *report, struct core_update *u)
{
	struct rs_node *on = &rs->all.on[from];

	if (from == rgm->self && rs->here.under_way && --rs->here.under_way == 0)
		rg_states_changed(rs->rg);
	if (report->s != on->state) {
		costs_state_changes(rs, from, report->s, at_ms);
		on->state = report->s;
		reach_state_changed(rs, on);
		if (on->state == RS_OFFLINE && !rs->rg->has_standbys) /* its next monitor needs them */
			json_decref(TAKE_PTR(on->values));
		rg_states_changed(rs->rg);
		core_note(u, "notice", "resource %s state on node %s change to R_%s", rs->name,
			  rgm_node_name(rgm, from), rs_state_names[report->s]);
	}
	if (rs->rg->has_standbys)
		rg_reconsider(rs->rg);
	if (report->m) {
		on->status = report->st;
		set_text(&on->message, report->m);
	}
}

/* A switch ends when the group is where it was switched to.  A restarted group must come back to its node. */
static void intent_progress(struct rgm_rg *rg, uint32_t from, bool failed)
{
	nodeset online = rg_nodes_in(rg, RG_MASK_ONLINE);

	if (nodeset_has(rg->all.restart, from) && rg->all.on[from].state == RG_OFFLINE) {
		nodeset nodes = online | node_bit(from) |
				(rg->all.intent == INTENT_SWITCH ? rg->all.intent_nodes : 0);

		rg->all.restart &= ~node_bit(from);
		/* A switch that is under way wins, if there is no room for both. */
		if (!failed && (rg->all.intent != INTENT_SWITCH ||
				nodeset_count(nodes) <= rg_prop_int(rg, "Maximum_primaries"))) {
			rg->all.intent_nodes = nodes;
			rg->all.intent = INTENT_SWITCH;
		}
	}
	if (rg->all.intent != INTENT_SWITCH)
		return;
	if (failed && from)
		rg->all.intent_nodes &= ~node_bit(from);
	if (online == rg->all.intent_nodes || !rg->all.intent_nodes) {
		rg->all.intent = INTENT_NONE;
		rg->all.intent_nodes = 0;
		rg_raise_version(rg); /* Failback may have waited for the end of the switch */
	}
}

/* Why the node does not panic although a stop failed; NULL: it panics. */
static const char *is_spared(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t node,
			     const struct rgm_report *report)
{
	FOR_EACH_NODE(id, rgm->configured)
		if (rgm_is_ending(rgm, id))
			return "another node is already about to panic";
	if (rg->all.ended_ms && report->at - rg->all.ended_ms < rg_prop_int(rg, "Pingpong_interval") * 1000)
		return "a node already panicked for this group within Pingpong_interval: its agent may be at "
		       "fault";
	if (!report->spare && !nodeset_has(rgm->containers, node))
		return "the other nodes would have no quorum without it";
	return NULL;
}

/* The node whose end stops the resources that failed to stop on `from`.  For a resource with Global_zone that
 * is the machine of a container. */
static uint32_t node_to_end(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t from)
{
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];
		const char *mode = rs_prop(rs, "Failover_mode");

		if (rs->all.on[from].state == RS_STOP_FAILED && runs_on_machine(rs->rt, rs) && mode &&
		    strieq(mode, "HARD"))
			return rgm_machine_of(rgm, from);
	}
	return from;
}

/* Failover_mode HARD.  Decided when the report has come back through the log: then all members know of it,
 * and one bad agent cannot make a second node panic. */
static void on_hard(struct rgm *rgm, struct rgm_rg *rg, uint32_t from, const struct rgm_report *report,
		    struct core_update *u)
{
	const char *spared = is_spared(rgm, rg, from, report), *what = report->hard;

	if (rgm->node[from].stopped)
		return;
	if (!spared) {
		_cleanup_free_ char *end = xasprintf("%s failed, and Failover_mode is HARD", what);

		rg->all.ended_ms = report->at;
		set_text(&rgm->node[from].end_why, end);
	}
	if (from == rgm->self && spared)
		core_note(u, "error",
			  "%s in group %s failed and Failover_mode is HARD; this node does not panic: %s",
			  what, rg->name, spared);
	else if (from == rgm->self) {
		_cleanup_free_ char *why =
			xasprintf("RGM: %s in group %s failed and Failover_mode is HARD; aborting this node.",
				  what, rg->name);

		wishes_begin(rgm, why, u);
	}
}

/* The reason why the group moves: the status message of the resource, or only that it failed to start. */
static void note_failed_start(struct rgm *rgm, struct rgm_rg *rg, uint32_t from,
			      const struct rgm_report *report)
{
	const struct rgm_rs *rs = rg_rs_find(rg, report->failed);
	const char *text = rs && rs->all.on[from].status == STATUS_FAULTED && rs->all.on[from].message
				   ? rs->all.on[from].message
				   : "";
	const char *said = *text && !report->no_cause ? text : NULL;
	int64_t *failures = rg->all.on[from].failures;

	memmove(failures + 1, failures, (FAILURES_PER_NODE - 1) * sizeof *failures);
	failures[0] = report->at;
	rg_because(rg, REASON_START_FAILED,
		   FIELDS(.resource = report->failed, .node = rgm_node_name(rgm, from), .detail = said));
	rg_raise_version(rg);
}

/* The server of a cluster file system fails to start where the path to its disk is broken.  Once it runs
 * again, these failures say nothing about the next fault, and programs on all nodes would wait if they ruled
 * out the last node with a path. */
static bool forgets_failures(const struct rgm_rg *rg)
{
	return rg->rs_count == 1 && rg->rs[0]->rt->is_filesystem;
}

void on_report(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_report *report = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, report->rg);
	uint32_t from = message->from;
	const char *name;
	json_t *v;

	if (!rg)
		return;
	json_object_foreach((json_t *)report->rs, name, v) {
		struct rgm_rs *rs = rg_rs_find(rg, name);
		struct rgm_resource_report of_rs = { 0 };

		if (rs && record_read(rgm_resource_report_fields, MESSAGE_VERSION, v, &of_rs, NULL) == 0)
			apply_resource(rgm, rs, from, report->at, &of_rs, u);
	}
	if (report->hard)
		on_hard(rgm, rg, node_to_end(rgm, rg, from), report, u);
	if (report->settled > rg->all.on[from].settled)
		rg_states_changed(rg);
	if (report->settled)
		rg->all.on[from].settled = report->settled;
	if (report->failed)
		note_failed_start(rgm, rg, from, report);
	if (report->state != rg->all.on[from].state && !handover_outdates(&rg->all.on[from], report)) {
		rg->all.on[from].state = report->state;
		if (report->state == RG_OFFLINE && rg->all.elected == from)
			rg->all.elected = 0;
		if (RG_MASK_ONLINE & IN(report->state))
			rg->all.ran_on = from;
		if (report->state == RG_ONLINE)
			election_target_online(rg, from);
		if (report->state == RG_ONLINE && (forgets_failures(rg) || rg->all.retries))
			clear_failures(rg);
		if (report->state == RG_ONLINE)
			retry_group_online(rg);
		rg_states_changed(rg);
		rg_raise_version(rg);
		core_note(u, "notice", "resource group %s state on node %s change to RG_%s", rg->name,
			  rgm_node_name(rgm, from), rg_state_names[report->state]);
	}
	intent_progress(rg, from, report->failed != NULL);
	end_quiesce_if_online(rg);
}

void on_prepared(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_prepared *prepared = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, prepared->rg);

	(void)u;
	if (!rg)
		return;
	rg->all.on[message->from].prepared = prepared->n;
	rg_raise_version(rg);
}

static int status_code(const struct rgm_rg *rg, const struct rgm_rs *rs, int status)
{
	return !rg ? SCHA_ERR_RG : !rs ? SCHA_ERR_RSRC : status < 0 ? SCHA_ERR_RSTATUS : SCHA_ERR_NOERR;
}

/* A resource may look something up when it starts, such as the address of a host name.  Warn if the result
 * differs from the last start. NULL: it does not. */
static char *other_than_before(const struct rgm *rgm, struct rgm_rs *rs, uint32_t from, const char *found)
{
	bool differs = *found && rs->all.found && !rs->rt->is_filesystem && !streq(rs->all.found, found);
	char *text = differs ? xasprintf("On %s %s; at its last start, on %s, %s. If that is wrong, compare "
					 "the name service and "
					 "/etc/hosts of the nodes.",
					 rgm_node_name(rgm, from), found,
					 rgm_node_name(rgm, rs->all.found_on), rs->all.found)
			     : NULL;

	if (*found) {
		set_text(&rs->all.found, found);
		rs->all.found_on = from;
	}
	return text;
}

/* A report may have only `found`; the values of an earlier start would contradict it. */
static void keep_values(struct rgm_rs *rs, uint32_t from, const struct rgm_status *said)
{
	if (!said->values && !said->found)
		return;
	if (rg_is_scalable(rs->rg)) {
		if (instance_is_ready(rs->all.on[from].values) != instance_is_ready(said->values))
			rg_reconsider(rs->rg); /* a primary on a standby node waits for a replica */
		json_decref(rs->all.on[from].values);
		rs->all.on[from].values =
			json_object_size(said->values) ? json_deep_copy(said->values) : NULL;
	}
	json_decref(rs->all.values);
	rs->all.values = json_object_size(said->values) ? json_deep_copy(said->values) : NULL;
}

void rgm_request_sent(struct rgm *rgm, const json_t *message)
{
	const struct rgm_status *said;
	struct rgm_rg *rg;
	struct rgm_rs *rs;
	struct message m;
	uint32_t from;

	if (message_read(rgm_messages, rgm->self, message, &m, NULL) <= 0 ||
	    m.kind != &rgm_messages[RGM_STATUS])
		return;
	said = message_body(&m);
	from = message_sender(rgm, &m);
	if (from != rgm->self)
		rgm = rgm->hosted[from].guest;
	rg = rgm ? rg_find(rgm, said->rg) : NULL;
	rs = rg ? rg_rs_find(rg, said->rs) : NULL;
	if (!rs || name_index(rs_status_names, STATUS_COUNT, said->status) < 0)
		return;
	rs->here.status_set = true;
	rs->here.status_by_stop = IN(rs->here.running) & (IN(METHOD_STOP) | IN(METHOD_POSTNET_STOP));
}

void on_status(struct rgm *rgm, const struct message *m, struct core_update *u)
{
	const struct rgm_status *said = message_body(m);
	struct rgm_rg *rg = rg_find(rgm, said->rg);
	struct rgm_rs *rs = rg ? rg_rs_find(rg, said->rs) : NULL;
	int status = name_index(rs_status_names, STATUS_COUNT, said->status),
	    code = status_code(rg, rs, status);
	const char *refusal = "the group, the resource in it or the status does not exist";

	if (code == SCHA_ERR_NOERR && nodeset_has(rgm->containers & ~rg_nodelist(rg), m->from)) {
		code = SCHA_ERR_NODE;
		refusal = "this container is not in the Nodelist of the group";
	}
	if (code == SCHA_ERR_NOERR) {
		_cleanup_free_ char *found = plain_text(said->found ? said->found : ""),
				    *warning = other_than_before(rgm, rs, m->from, found);
		_cleanup_free_ char *message = plain_text(said->msg); /* terminals show this text */
		const char *text = warning ? warning : message;

		status = warning ? STATUS_DEGRADED : status;
		if (!said->values || (int)rs->all.on[m->from].status != status ||
		    !streq(rs->all.on[m->from].message ?: "", text))
			core_note(u, "notice", "resource %s status on node %s change to R_FM_%s <%s>",
				  rs->name, rgm_node_name(rgm, m->from), rs_status_names[status], text);
		rs->all.on[m->from].status = (enum rs_status)status;
		set_text(&rs->all.on[m->from].message, text);
		standbys_follow_hold(rs, m->from, said->values, u);
		keep_values(rs, m->from, said);
		if (rg->has_standbys || rs->rt->is_nfs)
			rg_reconsider(rg);
		if (rs->rt->is_nfs) /* it may have said which server it runs */
			holdings_touch(rgm, rg->name);
	}
	if (rgm_machine_of(rgm, m->from) == rgm->self)
		core_push(&u->answer,
			  ju_pack("{ss,si,ss}", "id", said->id, "code", code, "text", code ? refusal : ""));
}
