/* The status of an instance: a sentence for people, and the report for programs. */
#include "databases/core/private.h"

/* Each change goes into the journal of every member.  So numbers are rounded, and passing states left out. */
#define BYTES_STEP	  (UINT64_C(1) << 16)
#define NUMBERS_MS	  5000
#define SETTLE_MS	  1500
#define PROGRESS_MS	  1000
#define READERS_MS	  3000	/* a replica without a primary serves readers so long */
#define HOPELESS_FAILURES 2	/* of a job; then the next try is no progress */
#define FIRST_LOG_MS	  8000	/* a new standby leader may be without its peer so long */
#define WAITING_MS	  30000 /* for a start or a change of the primary; a longer wait is no routine */
#define ARRIVAL_MS	  1000	/* then the view has the last report */

constexpr int FAILED_NAMINGS = 2; /* after so many requests to set Peer, the status has a problem */

#define SET_TEXT(member, text) text_printf(member, sizeof(member), "%s", text)

static enum said yes_or_no(bool yes)
{
	return yes ? SAID_YES : SAID_NO;
}

static void add_problem(struct status *s, const char *problem)
{
	if (!*problem)
		return;
	buf_printf(&s->text, "; %s", problem);
	s->report.routine = false;
	if (s->level == LEVEL_OK)
		s->level = LEVEL_DEGRADED;
}

/* ---- the holder of the role ---- */

static void add_names(const struct keeper *k, struct buf *text, struct ack_set set)
{
	const char *before = "";

	if (set.acks > 1)
		buf_printf(text, "%d of ", set.acks);
	FOR_EACH_NODE(id, set.members) {
		buf_printf(text, "%s%s", before, name_of(k, id));
		before = set.acks > 1 ? ", " : " or ";
	}
}

/* What no replica has, as far as the primary knows. */
static uint64_t only_here(const struct keeper *k)
{
	uint64_t best = 0;

	FOR_EACH_NODE(id, k->view.nodes)
		best = MAX(best, k->holder.had[id]);
	best = best ?: k->role.record.minor;
	return k->holder.look.flushed - MIN(best, k->holder.look.flushed);
}

static void report_primary(const struct keeper *k, struct instance_report *report)
{
	const struct waited_set *waited = &k->holder.waited;

	report->role = INSTANCE_PRIMARY;
	report->serves = READERS_LAST;
	report->protected = yes_or_no(holder_is_protected(k));
	/* always_waits describes a takeover, and SAID_NO means that none can happen. */
	report->always_waits = k->view.durability == DURABILITY_ALWAYS && report->ready != SAID_NO;
	report->timeline = FIGURE(k->holder.major);
	if (waited->record.acks && waited->database.acks)
		report->loss_bytes = FIGURE(0);
	else if (!k->setup.traits.counts_transactions)
		report->loss_bytes = FIGURE((only_here(k) + BYTES_STEP - 1) / BYTES_STEP * BYTES_STEP);
}

/* Other access rules are a problem that the replica reports. */
static void compare_replicas(const struct keeper *k, struct status *s)
{
	const char *own_rules = s->report.access;
	bool other_settings = false, other_rules = false;

	FOR_EACH_NODE(id, holder_others(k)) {
		const struct instance_report *other = &k->view.reports[id];

		if (other->role != INSTANCE_REPLICA)
			continue;
		other_settings |= other->altered.is_known && other->altered.n != s->report.altered.n;
		other_rules |= *own_rules && *other->access && !streq(other->access, own_rules) &&
			       other->configured.n == (uint64_t)k->server.configured;
	}
	if (other_settings) {
		_cleanup_free_ char *why = why_stays(STAYS_SETTINGS, "", k->setup.name);

		add_problem(s, why);
	}
	if (!s->report.stays)
		s->report.stays = other_settings ? STAYS_SETTINGS : other_rules ? STAYS_RULES : STAYS_NOT;
}

static void of_primary(const struct keeper *k, struct status *s)
{
	const struct ack_set record = k->holder.waited.record;

	report_primary(k, &s->report);
	if (k->state == KEEPER_SUPERSEDED) {
		s->level = LEVEL_FAULTED;
		buf_printf(&s->text,
			   "Read-only, because its peer %1$s was promoted.  To follow it: cluster database "
			   "follow %2$s.  To write here, too: cluster database set -p Peer= %2$s",
			   name_of(k, PEER), k->setup.name);
	} else if (s->report.ready == SAID_NO) {
		if (k->checks.probe.disk.since_ms || k->checks.probe.server.since_ms) {
			s->level = LEVEL_FAULTED;
			s->report.silent_ms = probe_silent_ms(&k->checks.probe, k->now_ms);
		}
		buf_printf(&s->text, "Primary, but %s", s->report.obstacle);
	} else if (k->trouble.code) {
		buf_printf(&s->text, "Primary: %s", k->trouble.text);
	} else if (record.members & k->holder.look.streaming) {
		s->level = LEVEL_OK;
		buf_puts(&s->text, k->view.durability == DURABILITY_ASYNC ? "Primary; can fail over to "
									  : "Primary; commits wait for ");
		add_names(k, &s->text, record);
	} else if (k->view.durability == DURABILITY_ALWAYS) {
		s->level = LEVEL_FAULTED;
		buf_printf(&s->text,
			   "Primary without a replica: commits wait until one is back.  To go on with one "
			   "copy: cluster database set -p Durability=WHILE_POSSIBLE %s",
			   k->setup.name);
	} else {
		buf_puts(&s->text, "Primary without a replica: new commits are only on this node, so it "
				   "cannot fail over");
	}
	compare_replicas(k, s);
	if (k->holder.namings > FAILED_NAMINGS) {
		_cleanup_free_ char *problem =
			xasprintf("Peer is empty, so a promotion of the standby cluster would go unnoticed; "
				  "run: cluster database set -p Peer=HOST %s",
				  k->setup.name);

		add_problem(s, problem);
	}
}

static void report_stream(const struct keeper *k, struct instance_report *report)
{
	SET_TEXT(report->upstream, name_of(k, k->replica.node));
	report->timeline = FIGURE(k->replica.look.major);
	report->lag_bytes = FIGURE(k->replica.look.lag / BYTES_STEP * BYTES_STEP);
	report->lag_seconds = FIGURE(MAX(lag_clock_ms(&k->replica.lag, k->now_ms),
					 k->replica.lacks_ms ? k->now_ms - k->replica.lacks_ms : 0) /
				     1000);
}

static void add_link(const struct keeper *k, struct status *s)
{
	const char *offers = k->stance.offer.ticket && !k->holder.has_streamed
				     ? "it waits for its peer to take over"
				     : NULL;

	if (leader_streams(k)) {
		report_stream(k, &s->report);
		buf_printf(&s->text, "; it %s %s%s", is_complete(k) ? "follows" : "is catching up with",
			   name_of(k, PEER), k->view.encrypts ? "" : ", without encryption");
		if (upstream_is_stalled(k)) {
			buf_puts(&s->text,
				 ", but applies nothing: a long transaction, or a query or lock of a reader");
			s->level = LEVEL_DEGRADED;
		}
	} else if (!k->holder.has_streamed && k->now_ms - k->holder.began_ms < FIRST_LOG_MS) {
		buf_printf(&s->text, "; %s", offers ?: "it connects to its peer");
		s->level = LEVEL_UNKNOWN;
	} else {
		buf_printf(&s->text, "; %s%s%s", offers ?: "it gets no log from its peer",
			   k->trouble.code ? ": " : "", k->trouble.code ? k->trouble.text : "");
		s->level = k->trouble.code ? LEVEL_FAULTED : LEVEL_DEGRADED;
	}
}

static void of_leader(const struct keeper *k, struct status *s)
{
	bool is_protected = holder_is_protected(k);

	s->report.role = INSTANCE_STANDBY_LEADER;
	s->report.serves = READERS_LAST;
	s->report.protected = yes_or_no(is_protected);
	s->report.peer_lost_at = k->holder.lost_at;
	buf_puts(&s->text, is_protected ? "Standby leader" : "Standby leader without a replica");
	s->level = is_protected ? LEVEL_OK : LEVEL_DEGRADED;
	add_link(k, s);
	if (s->report.ready == SAID_NO) {
		buf_printf(&s->text, "; %s", s->report.obstacle);
		s->level = LEVEL_FAULTED;
	}
}

/* ---- the others ---- */

static void of_job(const struct keeper *k, struct status *s)
{
	bool creates = k->state == KEEPER_CREATING,
	     copies = k->state == KEEPER_COPYING || k->replica.recopy_ms;

	s->report.role = creates ? INSTANCE_CREATING : copies ? INSTANCE_COPYING : INSTANCE_REWINDING;
	buf_puts(&s->text, creates  ? "Preparing the database"
			   : copies ? "Copying the data of the primary"
				    : "Rewinding to the history of the primary");
	if (!has_job(k) && k->trouble.code) {
		buf_printf(&s->text, " cannot begin: %s", k->trouble.text);
		s->level = LEVEL_FAULTED;
	} else if (k->job.failures >= HOPELESS_FAILURES && k->job.percent <= 0) {
		buf_printf(&s->text, "; the last try has failed: %s", k->job.failure.text);
		s->level = LEVEL_FAULTED;
	}
	if (k->state == KEEPER_COPYING && k->job.percent >= 0)
		s->report.copied_percent = FIGURE(k->job.percent);
}

static void of_upgrade(const struct keeper *k, struct status *s)
{
	s->report.role = INSTANCE_UPGRADING;
	buf_puts(&s->text, upgrade_doing(k));
	if (k->upgrade.failure.code) {
		buf_printf(&s->text, ": %s", k->upgrade.failure.text);
		s->level = LEVEL_FAULTED;
	}
}

static void of_waiting(const struct keeper *k, struct status *s)
{
	bool is_ready = k->replica.look.ready;

	if (k->trouble.code) {
		buf_printf(&s->text, "No replica: %s", k->trouble.text);
		s->level = LEVEL_FAULTED;
	} else {
		buf_puts(&s->text,
			 is_ready || !k->facts.server ? "Waiting for a primary" : "The server is starting");
		s->report.starting = k->setup.traits.asks_for_position && !is_ready && !k->role.record.term &&
				     is_complete(k);
	}
	if (k->state == KEEPER_UNCHECKED)
		buf_puts(&s->text, "; closed to clients, because its last commits may be taken back");
}

static void of_replica(struct keeper *k, struct status *s)
{
	const struct upstream *look = &k->replica.look;
	bool streams = k->state == KEEPER_FOLLOWING && look->streaming, counts = streams && is_complete(k);
	bool stalled = upstream_is_stalled(k), sound = !stalled && s->report.ready != SAID_NO;
	bool close = counts && sound && look->lag <= k->view.max_reader_lag;
	bool was_close = k->replica.close_ms && k->now_ms - k->replica.close_ms < READERS_MS;

	if (close)
		k->replica.close_ms = k->now_ms;
	if (close || (!counts && sound && look->ready && was_close && k->state != KEEPER_UNCHECKED))
		s->report.serves = READERS_YES;
	s->report.role = counts		   ? INSTANCE_REPLICA
			 : look->streaming ? INSTANCE_CATCHING_UP
					   : INSTANCE_WAITING;
	if (streams) {
		report_stream(k, &s->report);
		buf_printf(&s->text, "Replica of %s%s", name_of(k, k->replica.node),
			   stalled   ? "; it applies nothing: a long transaction, or a query or lock of a "
				       "reader, or a pause"
			   : !counts ? "; it is catching up"
			   : close || !sound ? ""
					     : "; it lags by more than Max_reader_lag");
		s->level = close ? LEVEL_OK : LEVEL_DEGRADED;
	} else {
		of_waiting(k, s);
	}
	if (s->report.ready == SAID_NO) {
		buf_printf(&s->text, "; it cannot take over: %s", s->report.obstacle);
		s->level = LEVEL_FAULTED;
	}
}

/* ---- each instance ---- */

static void report_any(const struct keeper *k, const struct findings *found, struct instance_report *report)
{
	SET_TEXT(report->elected_by, k->setup.role);
	report->serves = READERS_NO;
	report->complete = yes_or_no(is_complete(k));
	report->term = FIGURE(holds_role(k) ? k->holder.term : k->replica.term);
	report->configured = FIGURE(k->server.configured);
	report->restart = k->facts.needs_restart && k->facts.server;
	SET_TEXT(report->obstacle, found->obstacle);
	SET_TEXT(report->lacks, found->lacks);
	SET_TEXT(report->left_behind, found->left_behind);
	SET_TEXT(report->at_risk, found->at_risk);
	SET_TEXT(report->access, found->access);
	report->restart_keeps = *found->left_behind && found->restart_keeps;
	report->stays = found->loses & k->view.keeps;
	if (!k->role.record.term)
		SET_TEXT(report->copy, data_copy_name(k));
	if (k->stance.leads)
		report->peer =
			leader_streams(k) && !k->replica.compared.offer.ticket ? PEER_STREAMING : PEER_ABSENT;
	report->upgrade = k->upgrade.phase;
	report->upgrade_step = k->upgrade.step;
	report->upgrade_end = k->upgrade.end;
	report->old_copy = upgrade_has_old_copy(k) ? k->view.upgrade.from : 0;
}

static bool is_routine(const struct keeper *k, enum instance_role role)
{
	switch (role) {
	case INSTANCE_CREATING:
	case INSTANCE_COPYING:
	case INSTANCE_REWINDING:
	case INSTANCE_UPGRADING:
		return true;
	case INSTANCE_CATCHING_UP:
		return !upstream_is_stalled(k);
	case INSTANCE_WAITING:
		return k->now_ms - k->waiting_ms < WAITING_MS;
	default:
		return false;
	}
}

static void describe(struct keeper *k, struct status *s)
{
	struct findings found;

	buf_done(&s->text);
	*s = (struct status){ .level = LEVEL_DEGRADED, .report = *k->event->details.report };
	s->report.ready = checks_readiness(k, &found);
	report_any(k, &found, &s->report);
	if (is_promoted(k))
		of_primary(k, s);
	else if (upgrade_doing(k))
		of_upgrade(k, s);
	else if (has_job(k) || k->replica.recopy_ms)
		of_job(k, s);
	else if (k->stance.leads)
		of_leader(k, s);
	else
		of_replica(k, s);
	k->waiting_ms = s->report.role == INSTANCE_WAITING ? k->waiting_ms ?: k->now_ms : 0;
	s->report.routine = s->level == LEVEL_DEGRADED && is_routine(k, s->report.role);
	if (holds_role(k) && k->holder.stuck_ms && k->now_ms - k->holder.stuck_ms >= SETTLE_MS)
		s->report.log_end = FIGURE(k->holder.look.flushed);
	finding_add(found.problem, "%s", k->event->details.problem);
	add_problem(s, found.problem);
	if (found.refuses_writes)
		s->level = LEVEL_FAULTED;
	if (s->report.restart)
		buf_puts(&s->text, "; needs a restart");
	if (k->server.bad_settings.code)
		add_problem(s, k->server.bad_settings.text);
	if (s->level != LEVEL_OK && keeper_hurries(k, k->now_ms) && !has_job(k))
		s->level = LEVEL_UNKNOWN; /* a change of the primary is no fault of an instance */
}

/* ---- when the cluster hears of it ---- */

/* The watchdog has spoken for this keeper, or the cluster has dropped the report. */
static bool is_overwritten(const struct keeper *k)
{
	const struct instance_report *seen = &k->view.reports[k->setup.self];

	return k->now_ms - k->told_ms > ARRIVAL_MS && !streq(seen->obstacle, k->told.report.obstacle);
}

static bool is_due(struct keeper *k, const struct status *s)
{
	enum urgency urgency = report_compare(&s->report, &k->told.report);
	bool has_new_text = !streq(k->told.text.s ?: "", s->text.s);

	k->differs_ms = urgency || has_new_text ? k->differs_ms ?: k->now_ms : 0;
	if (urgency == URGENCY_NOW || is_overwritten(k) ||
	    (k->told.level == LEVEL_UNKNOWN && s->level != LEVEL_UNKNOWN))
		return true;
	if (has_new_text || urgency == URGENCY_SETTLED)
		return s->level == LEVEL_OK || has_job(k) || k->now_ms - k->differs_ms >= SETTLE_MS;
	return urgency && k->now_ms - k->told_ms >= (k->state == KEEPER_COPYING ? PROGRESS_MS : NUMBERS_MS);
}

static void published(struct keeper *k)
{
	if (k->err.code)
		return;
	buf_done(&k->told.text);
	k->told = k->status;
	k->status.text = (struct buf){ 0 };
	k->told_ms = k->now_ms;
	k->differs_ms = 0;
}

static void publish_if_due(struct keeper *k)
{
	static const char *const levels[] = { [LEVEL_OK] = "OK",
					      [LEVEL_DEGRADED] = "DEGRADED",
					      [LEVEL_FAULTED] = "FAULTED",
					      [LEVEL_UNKNOWN] = "UNKNOWN" };
	struct status *s = &k->status;

	describe(k, s);
	if (is_due(k, s))
		ORDER(k, published, DO_PUBLISH, .level = levels[s->level], .text = s->text.s,
		      .report = &s->report);
}

void status_publish(struct keeper *k)
{
	ORDER(k, publish_if_due, DO_READ_DETAILS, .node = k->replica.node,
	      .report = &k->view.reports[k->replica.node]);
}
