/* When the server starts and stops. */
#include "databases/core/private.h"

#define CHORES_MS	 1800  /* at rest also between two pulses; the watchdog stirs after 2 s */
#define GOOD_RUN_MS	 10000 /* a server that ends earlier has failed to start */
#define LONGEST_PAUSE_MS 30000
#define PREPARE_MS	 120000 /* before its first start, an adoption runs a trial server */
#define ELECTION_MS	 1500	/* a former primary waits so long for a winner, to save itself a restart */

/* ---- its end ---- */

static void forget_server(struct keeper *k)
{
	if (k->state != KEEPER_STOPPED)
		k->server.changed_ms = k->now_ms;
	keeper_enter(k, KEEPER_STOPPED);
	k->replica.look = (struct upstream){ 0 };
	k->replica.lag = (struct lag_clock){ 0 };
	k->server.start_after_ms = 0;
}

void server_order_stop(struct keeper *k, int64_t end_ms)
{
	assert(!has_job(k));
	checks_announce(k, "the server is stopping", end_ms);
	ORDER(k, forget_server, DO_STOP, .end_ms = end_ms);
}

void server_kill(struct keeper *k)
{
	server_order_stop(k, 0);
}

void server_shut_down(struct keeper *k)
{
	server_order_stop(k, k->now_ms + STOP_MS);
}

static void pause_starts(struct keeper *k, unsigned failed_starts)
{
	int64_t pause_ms = failed_starts < 2 ? 0 : INT64_C(250) << MIN(failed_starts - 2, 8U);

	keeper_note(k, NOTE_ERROR, "%s", k->trouble.text);
	forget_server(k);
	k->server.failed_starts = failed_starts;
	k->server.start_after_ms = k->now_ms + MIN(pause_ms, (int64_t)LONGEST_PAUSE_MS);
}

void server_notice_end(struct keeper *k)
{
	if (k->facts.server || keeper_states[k->state].access == ACCESS_NOBODY)
		return;
	(void)err_set(&k->trouble, -ECHILD, "the server has ended: %s", k->event->err.text);
	k->chores_ms = 0;
	pause_starts(k, k->now_ms - k->server.changed_ms < GOOD_RUN_MS ? k->server.failed_starts + 1 : 0);
}

/* A server may look for space only once a minute. */
void server_retry_with_space(struct keeper *k)
{
	if (!k->server.started_without_space || k->checks.probe.disk.code)
		return;
	k->server.started_without_space = false;
	if (k->facts.server && k->server.served != k->facts.server && !is_promoted(k))
		server_kill(k);
}

/* ---- its start ---- */

static void started(struct keeper *k)
{
	k->server.changed_ms = k->now_ms;
	k->server.started_without_space = !k->err.code && k->checks.probe.disk.code == -ENOSPC;
	keeper_note_trouble(k);
	if (k->err.code)
		pause_starts(k, k->server.failed_starts + 1);
	checks_pulse(k);
}

static void start(struct keeper *k)
{
	k->server.is_held_back = false;
	keeper_enter(k, k->data.unchecked ? KEEPER_UNCHECKED : KEEPER_DETACHED);
	checks_announce(k, "the start of the server is being prepared", k->now_ms + PREPARE_MS);
	ORDER(k, started, DO_START, .failed = k->server.failed_starts != 0);
}

static void start_unless_it_loses(struct keeper *k)
{
	k->server.is_held_back = k->event->yes;
	if (!k->event->yes)
		start(k);
}

static void start_if_allowed(struct keeper *k)
{
	bool may_learn_soon = k->data.unchecked && !k->setup.traits.asks_for_position &&
			      k->now_ms - k->server.changed_ms < ELECTION_MS;

	if (k->err.code)
		return;
	if (replica_upstream(k))
		start(k);
	else if (!may_learn_soon)
		ORDER(k, start_unless_it_loses, DO_CHECK_START);
}

void server_keep_running(struct keeper *k)
{
	if (k->stance.leads || replica_fits_winner(k))
		k->data.unchecked = false;
	if (k->state == KEEPER_UNCHECKED && !k->data.unchecked)
		keeper_chain(k, server_shut_down, server_keep_running);
	else if (k->state == KEEPER_STOPPED && k->data.standing >= STANDING_BEHIND &&
		 k->now_ms >= k->server.start_after_ms)
		keeper_chain(k, upgrade_admit_data, start_if_allowed);
}

/* ---- every two seconds, and after a change of the properties ---- */

static void configured(struct keeper *k)
{
	if (k->err.code != -EINTR) {
		k->server.bad_settings = k->err;
		k->server.configured = k->view.generation;
	}
	checks_maintain(k);
}

static void configure(struct keeper *k)
{
	ORDER(k, configured, DO_CONFIGURE);
}

static void act_on_standing(struct keeper *k)
{
	enum standing standing = k->data.standing;

	if (standing < STANDING_BEHIND && standing != STANDING_EMPTY && !k->trouble.code)
		k->trouble = k->data.flaw;
	if (k->facts.server && standing < (is_promoted(k) ? STANDING_COMPLETE : STANDING_BEHIND)) {
		keeper_note(k, NOTE_ERROR, "the server is killed: %s", k->data.flaw.text);
		keeper_chain(k, server_kill, configure);
	} else {
		configure(k);
	}
}

void server_do_chores(struct keeper *k)
{
	if ((k->now_ms < k->chores_ms && k->server.configured == k->view.generation) || has_job(k))
		return;
	k->chores_ms = k->now_ms + CHORES_MS;
	keeper_chain(k, data_judge, act_on_standing);
}
