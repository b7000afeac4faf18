/* The status of an instance, and its values for programs.  docs/databases-health.md lists them. */
#include <inttypes.h>

#include "api/lib/ask.h"
#include "api/lib/optag.h"
#include "databases/backups/backup.h"
#include "databases/shell/keeper.h"

/* Each change goes into the journal of every member.  So numbers are rounded, and passing states left out. */
#define BYTES_STEP	  (UINT64_C(1) << 16)
#define NUMBERS_MS	  5000
#define SETTLE_MS	  1500
#define PROGRESS_MS	  1000
#define READERS_MS	  3000 /* a replica without a primary serves readers so long */
#define HOPELESS_FAILURES 2    /* of a job; then the next try is no progress */
#define FIRST_LOG_MS	  8000 /* a new standby leader may be without its peer so long */
#define PUBLISH_MS	  1000

struct status {
	const char *level;
	struct buf text;
	json_t *values;
	enum readiness readiness;
	struct findings found;
};

static void set_number(json_t *values, const char *name, uint64_t number)
{
	_cleanup_free_ char *text = xasprintf("%" PRIu64, number);

	ju_set_str(values, name, text);
}

static void add_names(struct buf *text, const struct instance *in, struct ack_set set)
{
	const char *before = "";

	if (set.acks > 1)
		buf_printf(text, "%d of ", set.acks);
	FOR_EACH_NODE(id, set.members) {
		buf_printf(text, "%s%s", before, in->names[id] ?: "?");
		before = set.acks > 1 ? ", " : " or ";
	}
}

/* What no replica has, as far as the primary knows. */
static uint64_t only_here(const struct keeper *k)
{
	uint64_t best = 0;

	FOR_EACH_NODE(id, k->nodes)
		best = MAX(best, k->primary.had[id]);
	best = best ?: (uint64_t)k->role->election.record.minor;
	return k->primary.look.flushed - MIN(best, k->primary.look.flushed);
}

static void of_primary(const struct keeper *k, struct status *s)
{
	const struct waited_set *waited = &k->primary.waited;
	bool async = keeper_durability(k) == DURABILITY_ASYNC;
	nodeset present = waited->record.members & k->primary.look.streaming;

	ju_set_str(s->values, "role", "primary");
	ju_set_str(s->values, "serves", "last");
	ju_set_str(s->values, "protected", primary_is_protected(k) ? "yes" : "no");
	/* With an obstacle there is no takeover, and nodes of 0.2.0 take only 16 values. */
	if (keeper_durability(k) == DURABILITY_ALWAYS && s->readiness != READY_NO)
		ju_set_str(s->values, "always_waits", "yes");
	set_number(s->values, "timeline", k->primary.look.major);
	if (waited->record.acks && waited->database.acks)
		set_number(s->values, "loss_bytes", 0);
	else if (!k->in->db->counts_transactions)
		set_number(s->values, "loss_bytes",
			   (only_here(k) + BYTES_STEP - 1) / BYTES_STEP * BYTES_STEP);
	s->level = present && !k->trouble.code ? "OK" : "DEGRADED";
	if (s->readiness == READY_NO) {
		s->level = k->probe.disk.since_ms || k->probe.server.since_ms ? "FAULTED" : "DEGRADED";
		buf_printf(&s->text, "Primary, but %s", s->found.obstacle);
	} else if (k->trouble.code) {
		buf_printf(&s->text, "Primary: %s", k->trouble.text);
	} else if (present) {
		buf_puts(&s->text, async ? "Primary; can fail over to " : "Primary; commits wait for ");
		add_names(&s->text, k->in, waited->record);
	} else if (keeper_durability(k) == DURABILITY_ALWAYS) {
		s->level = "FAULTED";
		buf_puts(&s->text, "Primary without a replica: commits wait until one is back");
	} else {
		buf_puts(&s->text, "Primary without a replica: new commits are only on this node, so it "
				   "cannot fail over");
	}
}

static void add_link(const struct keeper *k, struct status *s)
{
	const struct upstream *look = &k->replica.look;
	bool offers = k->in->peer.offer.ticket && !k->leader.has_streamed;

	if (k->leader.lost_at)
		set_number(s->values, "peer_lost_at", (uint64_t)k->leader.lost_at);
	if (!leader_streams(k) && !k->leader.has_streamed && k->now_ms - k->leader.began_ms < FIRST_LOG_MS) {
		buf_puts(&s->text,
			 offers ? "; it waits for its peer to take over" : "; it connects to its peer");
		s->level = "UNKNOWN";
		return;
	}
	if (!leader_streams(k)) {
		buf_printf(&s->text, "; %s%s%s",
			   offers ? "it waits for its peer to take over" : "it gets no log from its peer",
			   k->trouble.code ? ": " : "", k->trouble.code ? k->trouble.text : "");
		s->level = k->trouble.code ? "FAULTED" : "DEGRADED";
		return;
	}
	ju_set_str(s->values, "upstream", k->in->names[PEER]);
	set_number(s->values, "timeline", look->major);
	set_number(s->values, "lag_bytes", look->lag / BYTES_STEP * BYTES_STEP);
	set_number(s->values, "lag_seconds", (uint64_t)lag_clock_ms(&k->replica.lag, k->now_ms) / 1000);
	buf_printf(&s->text, "; it %s %s%s",
		   k->standing == STANDING_COMPLETE ? "follows" : "is catching up with", k->in->names[PEER],
		   method_bool(k->in->m, "Peer_encryption", true) ? "" : ", without encryption");
	if (replica_is_stalled(k)) {
		buf_puts(&s->text,
			 ", but applies nothing: a long transaction, or a query or lock of a reader");
		s->level = "DEGRADED";
	}
}

static void of_leader(const struct keeper *k, struct status *s)
{
	bool is_protected = primary_is_protected(k);

	ju_set_str(s->values, "role", "standby_leader");
	ju_set_str(s->values, "serves", "last");
	ju_set_str(s->values, "protected", is_protected ? "yes" : "no");
	buf_puts(&s->text, is_protected ? "Standby leader" : "Standby leader without a replica");
	s->level = is_protected ? "OK" : "DEGRADED";
	add_link(k, s);
	if (s->readiness == READY_NO) {
		buf_printf(&s->text, "; %s", s->found.obstacle);
		s->level = "FAULTED";
	}
}

static void of_job(const struct keeper *k, struct status *s)
{
	bool creates = k->job.kind == JOB_CREATE, copies = k->job.kind == JOB_COPY || k->replica.recopy_ms;

	ju_set_str(s->values, "role", creates ? "creating" : copies ? "copying" : "rewinding");
	buf_puts(&s->text, creates  ? "Preparing the database"
			   : copies ? "Copying the data of the primary"
				    : "Rewinding to the history of the primary");
	if (k->job.kind == JOB_NONE && k->trouble.code) {
		buf_printf(&s->text, " cannot begin: %s", k->trouble.text);
		s->level = "FAULTED";
	} else if (k->job.failures >= HOPELESS_FAILURES && k->job.percent <= 0) {
		buf_printf(&s->text, "; the last try has failed: %s", k->job.failure.text);
		s->level = "FAULTED";
	}
	if (k->job.kind == JOB_COPY && k->job.percent >= 0)
		set_number(s->values, "copied_percent", (uint64_t)k->job.percent);
}

static void of_upgrade(const struct keeper *k, struct status *s)
{
	ju_set_str(s->values, "role", "upgrading");
	buf_puts(&s->text, k->upgrade.doing);
	if (k->upgrade.failure.code) {
		buf_printf(&s->text, ": %s", k->upgrade.failure.text);
		s->level = "FAULTED";
	}
}

static void of_replica(struct keeper *k, struct status *s)
{
	const struct upstream *look = &k->replica.look;
	bool follows = k->replica.node && look->streaming && k->standing == STANDING_COMPLETE;
	bool stalled = replica_is_stalled(k), sound = !stalled && s->readiness != READY_NO;
	bool close =
		follows && sound && look->lag <= (uint64_t)method_int(k->in->m, "Max_reader_lag", 0) << 20;

	if (close)
		k->replica.close_ms = k->now_ms;
	if (close || (!follows && sound && look->ready && k->replica.close_ms &&
		      k->now_ms - k->replica.close_ms < READERS_MS))
		ju_set_str(s->values, "serves", "yes");
	ju_set_str(s->values, "role", follows ? "replica" : look->streaming ? "catching_up" : "waiting");
	if (look->streaming && k->replica.node) {
		ju_set_str(s->values, "upstream", k->in->names[k->replica.node]);
		set_number(s->values, "timeline", look->major);
		set_number(s->values, "lag_bytes", look->lag / BYTES_STEP * BYTES_STEP);
		set_number(s->values, "lag_seconds",
			   (uint64_t)lag_clock_ms(&k->replica.lag, k->now_ms) / 1000);
		buf_printf(
			&s->text, "Replica of %s%s", k->in->names[k->replica.node],
			stalled ? "; it applies nothing: a long transaction, or a query or lock of a reader"
			: !follows	  ? "; it is catching up"
			: close || !sound ? ""
					  : "; it lags by more than Max_reader_lag");
		s->level = close ? "OK" : "DEGRADED";
	} else if (k->trouble.code) {
		buf_printf(&s->text, "No replica: %s", k->trouble.text);
		s->level = "FAULTED";
	} else {
		buf_puts(&s->text,
			 look->ready || !k->in->server ? "Waiting for a primary" : "The server is starting");
		if (k->in->db->asks_for_position && !look->ready && !k->role->election.record.term &&
		    k->standing == STANDING_COMPLETE)
			ju_set_str(s->values, "starting", "yes");
	}
	if (s->readiness == READY_NO) {
		buf_printf(&s->text, "; it cannot take over: %s", s->found.obstacle);
		s->level = "FAULTED";
	}
}

static void set_text(json_t *values, const char *name, const char *text)
{
	if (*text)
		ju_set_str(values, name, text);
}

static void add_checks(struct status *s)
{
	static const char *const words[] = {
		[READY_NO] = "no", [READY_UNKNOWN] = "unknown", [READY_YES] = "yes"
	};

	ju_set_str(s->values, "ready", words[s->readiness]);
	set_text(s->values, "obstacle", s->found.obstacle);
	set_text(s->values, "left_behind", s->found.left_behind);
	set_text(s->values, "at_risk", s->found.at_risk);
	set_text(s->values, "access", s->found.access);
	if (*s->found.left_behind && s->found.restart_keeps)
		ju_set_str(s->values, "restart_keeps", "yes");
	if (*s->found.problem) {
		buf_printf(&s->text, "; %s", s->found.problem);
		s->level = streq(s->level, "OK") ? "DEGRADED" : s->level;
	}
}

/* The watchdog has spoken for this keeper. */
static bool is_overwritten(const struct keeper *k)
{
	return k->now_ms - k->told.at_ms > PUBLISH_MS &&
	       !streq(node_value(k, k->in->self, "obstacle"), ju_str(k->told.values, "obstacle", ""));
}

static bool differs(const json_t *a, const json_t *b, const char *name)
{
	return !streq(ju_str(a, name, ""), ju_str(b, name, ""));
}

static bool is_due(struct keeper *k, const struct status *s)
{
	static const char *const urgent[] = { "serves", "restart",	 "configured",	 "complete",
					      "ready",	"obstacle",	 "left_behind",	 "at_risk",
					      "access", "restart_keeps", "always_waits", "copy",
					      "peer",	"starting" };
	bool new_text = !k->told.text || !streq(k->told.text, s->text.s), good = streq(s->level, "OK");
	const char *name;
	json_t *value;

	if (is_overwritten(k))
		return true;
	if (!new_text && json_equal(s->values, k->told.values)) {
		k->told.differs_ms = 0;
		return false;
	}
	k->told.differs_ms = k->told.differs_ms ?: k->now_ms;
	for (size_t i = 0; i < ARRAY_SIZE(urgent); i++)
		if (differs(s->values, k->told.values, urgent[i]))
			return true;
	json_object_foreach(k->in->values, name, value)
		if (differs(s->values, k->told.values, name))
			return true;
	if (differs(s->values, k->told.values, "protected") && (k->primary.term || k->in->peer.leads))
		return true;
	if (new_text || differs(s->values, k->told.values, "timeline") ||
	    differs(s->values, k->told.values, "term"))
		return good || k->job.kind != JOB_NONE || k->now_ms - k->told.differs_ms >= SETTLE_MS;
	return k->now_ms - k->told.at_ms >= (k->job.kind == JOB_COPY ? PROGRESS_MS : NUMBERS_MS);
}

void status_publish(struct keeper *k)
{
	_cleanup_json_ json_t *values = ju_pack("{ss}", "serves", "no");
	struct status s = { .level = "DEGRADED", .values = values };
	const struct method *m = k->in->m;

	s.readiness = keeper_readiness(k, &s.found);
	if (k->primary.term)
		of_primary(k, &s);
	else if (k->upgrade.doing)
		of_upgrade(k, &s);
	else if (k->job.kind != JOB_NONE || k->replica.recopy_ms)
		of_job(k, &s);
	else if (k->in->peer.leads)
		of_leader(k, &s);
	else
		of_replica(k, &s);
	if (k->in->peer.leads)
		ju_set_str(values, "peer",
			   leader_streams(k) && !k->replica.compared.offer.ticket ? "streaming" : "absent");
	backup_add_status(k, &s.found);
	add_checks(&s);
	(void)json_object_update(values, k->in->values);
	if (k->in->needs_restart && k->in->server) {
		ju_set_str(values, "restart", "needed");
		buf_puts(&s.text, "; needs a restart");
	}
	if (k->bad_settings.code) {
		buf_printf(&s.text, "; %s", k->bad_settings.text);
		s.level = streq(s.level, "OK") ? "DEGRADED" : s.level;
	}
	if (!k->role->election.record.term)
		ju_set_str(values, "copy", restore_copy(k));
	ju_set_str(values, "elected_by", method_str(m, "Role", ""));
	ju_set_str(values, "complete", k->standing == STANDING_COMPLETE ? "yes" : "no");
	set_number(values, "term",
		   (uint64_t)(k->primary.term || k->in->peer.leads ? k->primary.last_term : k->replica.term));
	set_number(values, "configured", (uint64_t)k->configured);
	if (!streq(s.level, "OK") && k->now_ms < k->hurry_until_ms && k->job.kind == JOB_NONE)
		s.level = "UNKNOWN"; /* a change of the primary is no fault of an instance */
	if (is_due(k, &s) || (k->told.passing && !streq(s.level, "UNKNOWN"))) {
		json_t *request = ju_pack("{ss,ss,ss,ss,ss,sO}", "op", "status", "rg", m->rg, "rs", m->rs,
					  "status", s.level, "msg", s.text.s, "values", values);

		if (ask_cluster(ASK_CLUSTER("Request"), ju_pack("{so}", "request", request), PUBLISH_MS, NULL,
				NULL) == SCHA_ERR_NOERR) {
			free(k->told.text);
			json_decref(k->told.values);
			k->told.text = buf_take(&s.text);
			k->told.values = json_incref(values);
			k->told.passing = streq(s.level, "UNKNOWN");
			k->told.at_ms = k->now_ms;
			k->told.differs_ms = 0;
		}
	}
	buf_done(&s.text);
}
