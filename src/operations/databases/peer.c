/* The operations "follow", "handover" and "promote".  Pure.  Each changes the direction by one commit; the
 * keepers do the rest. */
#include <inttypes.h>

#include "databases/core/anchor.h"
#include "operations/databases/peer_checks.h"
#include "operations/databases/steps.h"

#define STUCK_MS 30000 /* a holder that is faulted so long will not mend by itself */

static bool follows(const struct runner *r)
{
	return database_follows(&r->db);
}

static bool is_writable(const struct runner *r)
{
	return !database_follows(&r->db);
}

static enum step_result commit(struct runner *r, json_t *properties)
{
	enum step_result result = runner_set(r, r->db.config->name, properties, true);

	r->failure.code = CODE_PLAIN;
	return result;
}

/* The tool runs anew in each term.  So it reads the timeline after the term, and the anchor is never too low.
 */
static enum step_result begin_following(struct runner *r, bool hands_over)
{
	const struct follow_facts *facts = RUNNER_FACTS(r, follow_facts);
	int64_t term = r->db.role->election.record.term;
	const struct tool_run run = { "peer", r->db.primary, runner_text(r, "%" PRId64, term), facts->hosts };
	const json_t *output = NULL;
	enum step_result result = await_primary(r) ?: runner_tool(r, &run, &output);
	_cleanup_shape_ const struct peer_report *report = peer_report_read(output);
	_cleanup_free_ char *handover = NULL;
	const struct peer_server *server;
	struct err err = { 0 };

	if (result)
		return result;
	server = (hands_over ? peer_to_hand_over : peer_to_follow)(report, &err);
	if (!server)
		return runner_fail(r, SCHA_ERR_STATE, "%s", err.text);
	handover = hands_over ? anchor_format((struct anchor){ server->ticket, report->timeline, term })
			      : xstrdup("");
	return commit(r, ju_pack("{ss,ss,ss,ss}", "Follows", "TRUE", "Peer", facts->hosts, "Ticket",
				 facts->ticket, "Handover", handover));
}

static enum step_result follow(struct runner *r)
{
	return begin_following(r, false);
}

static enum step_result hand_over(struct runner *r)
{
	return begin_following(r, true);
}

static enum step_result promote(struct runner *r)
{
	return commit(r, ju_pack("{ss,ss,ss,ss}", "Follows", "FALSE", "Handover", "", "Ticket", "0",
				 "Promotion", RUNNER_FACTS(r, promote_facts)->promotion));
}

static enum step_result await_turn(struct runner *r)
{
	const struct resource_on_node *on = resource_on(r->db.instances, r->db.primary ?: "");
	const struct instance_report holder = report_read(on->values);

	if (follows(r) ? holder.peer == PEER_STREAMING && holder.complete == SAID_YES
		       : holder.role == INSTANCE_PRIMARY)
		return STEP_DONE;
	if (runner_lasts(r, "stuck", streq(on->status, "FAULTED"), STUCK_MS))
		return runner_fail(
			r, SCHA_ERR_TIMEOUT,
			"that is not done yet (%s: %s); the cluster goes on, see cluster database status",
			on->node, on->message);
	return await_primary(r) ?: STEP_WAITS;
}

static enum step_result finish(struct runner *r)
{
	const struct instance_report holder = database_report(&r->db, r->db.primary);
	enum step_result result = await_replicas(r);

	if (!result && follows(r))
		runner_say(r, "Database %s is read-only, and follows %s.", r->db.config->name,
			   holder.upstream);
	else if (!result)
		runner_say(r, "Database %s is writable; its primary is %s.", r->db.config->name,
			   r->db.primary);
	return result;
}

static const struct operation_step follow_steps[] = {
	{ "turn", "checking the peer", NULL, follow },
	{ "repository", "offering the repository to the peer", NULL, backup_offer, .is_final = true },
	{ "lead", "connecting to the peer", NULL, await_turn, NULL, SHOWS_HOLDER },
	{ "replicas", "waiting for the replicas", NULL, finish, NULL, SHOWS_REPLICAS },
	{ 0 },
};

/* The peer may take the offer at any moment after the commit, so this side cannot take it back. */
static const struct operation_step handover_steps[] = {
	{ "archive", "archiving the last commits", NULL, backup_flush },
	{ "turn", "checking the peer", NULL, hand_over },
	{ "repository", "offering the repository to the peer", NULL, backup_offer, .is_final = true },
	{ "lead", "waiting for the peer to take over", NULL, await_turn, NULL, SHOWS_HOLDER },
	{ "replicas", "waiting for the replicas", NULL, finish, NULL, SHOWS_REPLICAS },
	{ 0 },
};

static const struct operation_step promote_steps[] = {
	{ "turn", "leaving the peer", NULL, promote },
	{ "start", "starting the primary", NULL, await_turn, NULL, SHOWS_HOLDER, .is_final = true },
	{ "replicas", "waiting for the replicas", NULL, finish, NULL, SHOWS_REPLICAS },
	{ 0 },
};

const struct operation_kind operation_follow = { "follow", "demote", follow_steps, &follow_facts_shape,
						 follows };
const struct operation_kind operation_handover = { "handover", "hand over", handover_steps,
						   &follow_facts_shape, follows };
const struct operation_kind operation_promote = { "promote", "promote", promote_steps, &promote_facts_shape,
						  is_writable };
