/* What the keeper does at each event, in order. */
#include "databases/core/private.h"

static void look_if_changed(struct keeper *k)
{
	ORDER(k, keeper_take_view, DO_LOOK_IF_CHANGED);
}

static void look_at_role(struct keeper *k)
{
	ORDER(k, keeper_take_view, DO_LOOK_AT_ROLE);
}

static void tend(struct keeper *k)
{
	if (k->state == KEEPER_PRIMARY)
		holder_tend(k);
	else if (k->state == KEEPER_SUPERSEDED)
		peer_supersede(k);
	else
		keeper_chain(k, replica_tend, k->stance.leads ? leader_tend : NULL);
}

/* Not if the cluster has not answered. */
static void publish(struct keeper *k)
{
	if (!k->agenda.failure.code || k->agenda.failure.code == -EINPROGRESS)
		status_publish(k);
}

static void go_on(struct keeper *k)
{
	if (k->agenda.cause == KEEPER_STOP) {
		ORDER(k, NULL, DO_EXIT);
		return;
	}
	if (!k->agenda.failure.code)
		keeper_hurry(k);
	keeper_chain(k, checks_pulse, server_keep_running);
}

static void answer(struct keeper *k)
{
	const struct agenda *a = &k->agenda;

	if (a->is_answered)
		go_on(k);
	else
		ORDER(k, go_on, DO_ANSWER, .ok = !a->failure.code,
		      .text = a->failure.code ? a->failure.text : a->answer);
}

static void stop_server(struct keeper *k)
{
	server_order_stop(k, k->agenda.end_ms);
}

static void judge_if_checked(struct keeper *k)
{
	if (!k->err.code)
		data_judge(k);
}

static void update_memory(struct keeper *k)
{
	keeper_chain(k, upgrade_admit_data, judge_if_checked);
}

static void leave(struct keeper *k)
{
	ORDER(k, NULL, DO_LEAVE);
}

/* clang-format off */
static const struct routine_row begin[] = {
	{ keeper_hurry },
	{ keeper_look, MUST_PASS },
	{ restored_claim },
	{ 0 },
};

static const struct routine_row tick[] = {
	{ checks_take_probe },
	{ checks_pulse },
	{ look_if_changed, MUST_PASS },
	{ peer_adopt_direction },
	{ upgrade_tend, MUST_PASS },
	{ server_do_chores },
	{ checks_maintain_early },
	{ role_watch },
	{ peer_watch },
	{ server_retry_with_space },
	{ server_keep_running },
	{ tend },
	{ floor_raise },
	{ checks_notice_risks },
	{ tls_require_if_offered },
	{ checks_pulse },
	{ publish, ALWAYS },
	{ 0 },
};

static const struct routine_row news[] = {
	{ look_at_role, MUST_PASS },
	{ server_keep_running },
	{ replica_follow_winner },
	{ 0 },
};

static const struct routine_row ping[] = {
	{ answer },
	{ 0 },
};

static const struct routine_row position[] = {
	{ role_give_up },
	{ keeper_look, MUST_PASS },
	{ upgrade_admit_data, MUST_PASS },
	{ replica_disconnect, MUST_PASS }, /* rule 4 */
	{ answer_promise, MUST_PASS },     /* rule 5 */
	{ peer_adopt_direction },
	{ data_judge },
	{ restored_prepare_answer, MUST_PASS },
	{ answer_with_position, MUST_PASS },
	{ answer, ALWAYS },
	{ 0 },
};

static const struct routine_row promote[] = {
	{ keeper_look, MUST_PASS },
	{ role_check_elected, MUST_PASS },
	{ upgrade_admit_data, MUST_PASS },
	{ data_judge_winner, MUST_PASS },
	{ replica_disconnect, MUST_PASS },
	{ peer_adopt_direction },
	{ role_take, MUST_PASS },
	{ answer, ALWAYS },
	{ 0 },
};

static const struct routine_row demote[] = {
	{ role_give_up },
	{ answer },
	{ 0 },
};

static const struct routine_row recopy[] = {
	{ keeper_look, MUST_PASS },
	{ replica_recopy, MUST_PASS },
	{ status_publish },
	{ answer, ALWAYS },
	{ 0 },
};

static const struct routine_row stop[] = {
	{ role_give_up },
	{ job_end },
	{ stop_server },
	{ update_memory },
	{ leave },
	{ answer },
	{ 0 },
};
/* clang-format on */

const struct routine_row *const keeper_routines[] = {
	[KEEPER_BEGIN] = begin,	  [KEEPER_TICK] = tick,		[KEEPER_NEWS] = news,
	[KEEPER_PING] = ping,	  [KEEPER_POSITION] = position, [KEEPER_PROMOTE] = promote,
	[KEEPER_DEMOTE] = demote, [KEEPER_RECOPY] = recopy,	[KEEPER_STOP] = stop,
};
