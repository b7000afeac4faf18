/* How an instance gets its data, and follows the primary. */
#include <errno.h>
#include <signal.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/scan.h"
#include "databases/shell/keeper.h"

#define SILENCE_MS	  INT64_C(2000) /* without the log, until the replica looks for the cause */
#define SILENCE_DOUBLINGS 4
#define LEAVE_RECORD_MS	  5000 /* before a new copy; with ALWAYS the last replica never leaves */
#define RETRY_MS	  200
#define JOB_PAUSE_MS	  3000
#define STOP_MS		  60000
#define FAILURES_TO_COPY  3 /* starts of a server whose data are incomplete or diverged */

int replica_disconnect(struct keeper *k, struct err *err)
{
	int r = k->in->server && k->replica.node ? k->in->db->disconnect(k->in, err) : 0;

	if (r == 0) {
		k->replica.node = 0;
		k->replica.look.streaming = false;
	}
	return r;
}

/* The next election needs the answer of this node, and no node can give it the data. */
static bool must_ask_peer(const struct keeper *k)
{
	const struct election *election = &k->role->election;

	return k->in->peer.follows && !*election->primary && k->in->memory.state != DATA_COMPLETE &&
	       (keeper_is_first(k) || streq(election->record.holder, k->in->names[k->in->self]));
}

uint32_t replica_primary(const struct keeper *k)
{
	const struct election *election = &k->role->election;
	uint32_t id = instance_node(k->in, election->primary);

	if (k->in->peer.leads || must_ask_peer(k))
		return PEER;
	return id != k->in->self && election->term >= k->promised ? id : 0;
}

/* ---- jobs ---- */

void replica_end_job(struct keeper *k)
{
	if (k->job.kind == JOB_NONE)
		return;
	do
		kill_children();
	while (waitpid(-1, NULL, 0) > 0);
	k->job.kind = JOB_NONE;
	k->job.pid = 0;
	k->chores_ms = 0;
}

/* The memory says "broken" before a job changes the data. */
static void begin_job(struct keeper *k, enum job job)
{
	static const char *const names[] = { [JOB_CREATE] = "preparing the database",
					     [JOB_KEEP] = "saving the diverged log",
					     [JOB_REWIND] = "rewinding the data",
					     [JOB_COPY] = "copying the data of the primary" };
	struct instance *in = k->in;
	struct memory broken = { .state = DATA_BROKEN };
	pid_t pid = 0;

	keeper_stop_server(k, monotonic_ms() + STOP_MS);
	k->job.after_ms = monotonic_ms() + JOB_PAUSE_MS;
	text_printf(broken.identity, sizeof broken.identity, "%s", k->replica.compared.identity);
	if (job == JOB_REWIND || job == JOB_COPY)
		pid = memory_save(in, &broken, &k->trouble);
	if (pid == 0)
		pid = in->db->begin_job(in, job, replica_primary(k), &k->replica.compared, &k->trouble);
	if (pid < 0) {
		log_err("%s", k->trouble.text);
		k->job.after_ms = job == JOB_REWIND ? 0 : k->job.after_ms; /* a copy follows */
		k->chores_ms = 0;
		return;
	}
	log_notice("%s", names[job]);
	k->answer = (struct log_position){ 0 };
	k->job.kind = job;
	k->job.pid = pid;
	k->job.percent = -1;
	k->job.term = k->role->election.term;
	k->failed_starts = 0;
	if (job == JOB_COPY)
		k->replica.recopy_ms = 0;
}

static int remember_data(struct instance *in, int state, struct err *err)
{
	struct memory memory = { .state = state,
				 .major_offset = INT32_MIN }; /* the first promotion sets it */
	struct data_facts facts = { 0 };
	int r = in->db->inspect(in, &facts, err);

	text_printf(memory.identity, sizeof memory.identity, "%s", facts.identity);
	return r < 0 ? r : memory_save(in, &memory, err);
}

static void job_succeeded(struct keeper *k, enum job job)
{
	k->trouble.code = 0;
	k->job.after_ms = 0;
	k->job.failures = 0;
	if (job == JOB_KEEP) {
		begin_job(k, k->replica.compared.fit == FIT_DIVERGED && k->standing == STANDING_COMPLETE
				     ? JOB_REWIND
				     : JOB_COPY);
		return;
	}
	if (remember_data(k->in, job == JOB_CREATE ? DATA_COMPLETE : DATA_BEHIND, &k->trouble) == 0)
		k->replica.copied_in = job == JOB_CREATE ? 0 : k->job.term;
	k->replica.try_ms = 0;
	keeper_hurry(k);
}

static void watch_job(struct keeper *k)
{
	enum job job = k->job.kind;
	_cleanup_free_ char *why = NULL;
	int status = 0;

	if (job != JOB_CREATE && (!replica_primary(k) || k->role->election.term != k->job.term)) {
		replica_end_job(k);
		return;
	}
	if (waitpid(k->job.pid, &status, WNOHANG) == 0) {
		if (job == JOB_COPY && k->now_ms >= k->hurry_until_ms)
			k->job.percent = k->in->db->copied_percent(k->in, replica_primary(k));
		return;
	}
	replica_end_job(k);
	if (status == 0) {
		job_succeeded(k, job);
		return;
	}
	why = server_last_error(k->in);
	(void)err_set(&k->trouble, -EIO, "%s", why);
	k->job.failure = k->trouble;
	k->job.failures++;
	log_err("%s", why);
	k->job.after_ms = job == JOB_REWIND ? 0 : k->now_ms + JOB_PAUSE_MS;
}

/* ---- following ---- */

static void follow(struct keeper *k, uint32_t primary)
{
	k->answer = (struct log_position){ 0 };
	if (k->replica.term != k->role->election.term)
		k->replica.silences = 0;
	k->replica.node = primary; /* also after a failure, so that the next election disconnects */
	k->replica.term = k->role->election.term;
	k->replica.seen_ms = k->now_ms;
	k->replica.look.flushed = 0;
	k->replica.receiver = 0;
	(void)k->in->db->follow(k->in, primary, &k->trouble);
}

/* By its answer in the election, the log of this node is a part of the winner's. */
static bool is_known_to_fit(const struct keeper *k)
{
	const struct election_record *record = &k->role->election.record;

	return !peer_may_have_written(k->in) && k->answer.major && k->promised == record->term &&
	       k->answer.major == (uint64_t)record->major && k->answer.minor <= (uint64_t)record->minor;
}

bool replica_follow_winner(struct keeper *k)
{
	if (!replica_primary(k) || !k->in->server || k->standing != STANDING_COMPLETE ||
	    k->replica.recopy_ms || !is_known_to_fit(k))
		return false;
	follow(k, replica_primary(k));
	return true;
}

static void act_on_comparison(struct keeper *k, uint32_t primary)
{
	struct instance *in = k->in;
	enum fit fit = k->replica.compared.fit;

	if (fit == FIT_FOLLOWS && in->server)
		follow(k, primary);
	else if (fit == FIT_DIVERGED || fit == FIT_DIVERGED_FAR)
		begin_job(k, JOB_KEEP);
	else if (fit == FIT_TOO_OLD)
		begin_job(k, JOB_COPY);
}

/* Data of another database are never overwritten. */
static void claim_unknown(struct keeper *k)
{
	struct data_facts facts = { 0 };

	if (k->in->db->inspect(k->in, &facts, &k->trouble) < 0)
		return;
	if (streq(facts.identity, k->replica.compared.identity))
		(void)remember_data(k->in, DATA_BEHIND, &k->trouble);
	else
		(void)err_set(&k->trouble, -EEXIST, "%s has other data than the primary; move them away",
			      k->in->data_dir);
	k->chores_ms = 0;
}

int replica_recopy(struct keeper *k, struct err *err)
{
	int r = keeper_look(k, err);

	if (r < 0 || k->job.kind == JOB_COPY)
		return r;
	if (k->primary.term)
		return err_set(err, -EPERM, "this node is the primary; switch to another node first");
	if (!replica_primary(k))
		return err_set(err, -EAGAIN, "there is no primary to copy from; see cluster database status");
	if (k->standing == STANDING_UNKNOWN && k->trouble.code == -EEXIST)
		return err_set(err, -EEXIST, "%s", k->trouble.text);
	k->replica.recopy_ms = k->replica.recopy_ms ?: k->now_ms;
	return replica_disconnect(k, err);
}

/* While the record names this node, an election may need its data. */
static bool recopy_must_wait(const struct keeper *k)
{
	return k->replica.recopy_ms && k->now_ms - k->replica.recopy_ms < LEAVE_RECORD_MS &&
	       strlist_has(&k->role->election.record.members, k->in->names[k->in->self]);
}

static void attach(struct keeper *k, uint32_t primary)
{
	struct instance *in = k->in;
	bool fresh = k->replica.copied_in && k->replica.copied_in == k->role->election.term;
	bool hopeless = k->replica.recopy_ms ||
			(k->standing == STANDING_BEHIND && k->failed_starts >= FAILURES_TO_COPY);
	bool compares = k->standing >= STANDING_BEHIND && !fresh && !hopeless;
	struct err err = { 0 };
	int r;

	if (replica_follow_winner(k) || recopy_must_wait(k))
		return;
	if (k->standing < 0 || k->now_ms < MAX(k->replica.try_ms, k->job.after_ms) ||
	    (k->standing >= STANDING_BEHIND && !hopeless && !in->server))
		return;
	k->replica.try_ms = k->now_ms + (k->now_ms < k->hurry_until_ms ? RETRY_MS / 4 : RETRY_MS);
	r = in->db->compare(in, primary, compares, &k->replica.compared, &err);
	if (r == -EINPROGRESS && k->failed_starts >= FAILURES_TO_COPY) {
		k->replica.compared.fit = FIT_DIVERGED_FAR;
	} else if (r < 0) {
		if (err.code != -EINTR && !k->failed_starts)
			k->trouble = r == -EALREADY ? (struct err){ 0 } : err;
		return;
	}
	k->replica.compared_ms = monotonic_ms();
	if (k->standing == STANDING_UNKNOWN)
		claim_unknown(k);
	else if (k->standing < STANDING_BEHIND || hopeless)
		begin_job(k, JOB_COPY);
	else
		act_on_comparison(k, primary);
}

/* The majors of a peer have nothing to do with our terms. */
static void learn_offset(const struct keeper *k, uint64_t major, struct memory *memory)
{
	if (k->in->peer.follows)
		return;
	memory->major_offset = (int64_t)major - k->replica.term;
	memory->promotion = k->in->peer.promotion.id;
}

/* Rule 6: the replica counts again when it has what the primary had at the comparison. */
static void note_progress(struct keeper *k)
{
	const struct log_position *goal = &k->replica.compared.primary;
	const struct upstream *look = &k->replica.look;
	struct instance *in = k->in;
	struct memory memory = in->memory;

	if (k->standing != STANDING_BEHIND || look->flushed < goal->minor ||
	    (in->peer.follows ? look->major < goal->major : look->major != goal->major))
		return;
	memory.state = DATA_COMPLETE;
	learn_offset(k, goal->major, &memory);
	if (memory_save(in, &memory, &k->trouble) < 0)
		return;
	log_notice("this replica has caught up with %s", in->names[k->replica.node]);
	k->standing = STANDING_COMPLETE;
	follow(k, k->replica.node);
	keeper_hurry(k);
}

/* The offset changes only when the record is made anew, or a follower is promoted. */
static void note_offset(struct keeper *k)
{
	struct memory memory = k->in->memory;

	learn_offset(k, k->replica.look.major, &memory);
	if (k->standing == STANDING_COMPLETE &&
	    (memory.major_offset != k->in->memory.major_offset ||
	     memory.promotion != k->in->memory.promotion) &&
	    k->replica.look.major > (uint64_t)k->role->election.record.major)
		(void)memory_save(k->in, &memory, &k->trouble);
}

/* A slow connection must not be cut again and again, so the patience grows. */
static bool is_silent_too_long(const struct keeper *k)
{
	unsigned doublings = k->replica.look.connecting ? SILENCE_DOUBLINGS : k->replica.silences;

	return k->now_ms - k->replica.seen_ms > SILENCE_MS << doublings;
}

/* The server reconnects by itself, but in a follower the other side may have another history by then. */
static bool must_compare_again(const struct keeper *k)
{
	const char *role = k->replica.node == PEER ? "" : node_value(k, k->replica.node, "role");

	if (streq(role, k->in->peer.follows ? "primary" : "standby_leader") &&
	    strtoll(node_value(k, k->replica.node, "term"), NULL, 10) == k->replica.term)
		return true;
	return k->in->peer.follows && k->replica.receiver && k->replica.look.receiver != k->replica.receiver;
}

static void watch_upstream(struct keeper *k)
{
	struct upstream look = { 0 };
	struct err err = { 0 };

	if (k->in->db->look_upstream(k->in, &look, &err) == -EINTR)
		return;
	bool is_current = k->in->peer.follows || look.major > (uint64_t)k->role->election.record.major;

	/* A replica that has diverged asks for the end of an old history again and again. */
	look.streaming &= is_current || look.flushed > k->replica.look.flushed;
	look.flushed = MAX(look.flushed, k->replica.look.flushed);
	k->replica.look = look;
	if (look.ready) {
		k->served = k->in->server;
		lag_clock_note(&k->replica.lag, look.received, look.applied, k->now_ms);
	}
	if (look.ready && k->now_ms - k->started_ms > SILENCE_MS)
		k->failed_starts = 0;
	if (look.ready && k->replica.node && must_compare_again(k)) {
		k->replica.copied_in = 0;
		(void)replica_disconnect(k, &k->trouble);
		keeper_hurry(k);
	} else if (look.streaming && k->replica.node) {
		k->replica.receiver = look.receiver;
		k->replica.seen_ms = k->now_ms;
		k->replica.copied_in = 0;
		/* On an old timeline, the first look after each connection counts as progress. */
		if (is_current)
			k->replica.silences = 0;
		k->trouble.code = 0;
		note_progress(k);
		note_offset(k);
	} else if (look.ready && k->replica.node && is_silent_too_long(k)) {
		k->replica.silences = MIN(k->replica.silences + 1, (unsigned)SILENCE_DOUBLINGS);
		k->replica.copied_in = 0;
		(void)replica_disconnect(k, &k->trouble);
	}
}

static bool must_create(const struct keeper *k)
{
	return keeper_is_first(k) && !k->in->peer.follows && k->now_ms >= k->job.after_ms &&
	       k->standing >= 0 && k->standing != STANDING_COMPLETE &&
	       (k->standing == STANDING_EMPTY || method_bool(k->in->m, "Adopt", false));
}

void replica_step(struct keeper *k)
{
	uint32_t primary = replica_primary(k);

	if (k->job.kind != JOB_NONE) {
		watch_job(k);
		return;
	}
	if (must_create(k)) {
		begin_job(k, JOB_CREATE);
		return;
	}
	if (k->replica.node && k->replica.term != k->role->election.term)
		(void)replica_disconnect(k, &k->trouble);
	if (primary && !k->replica.node)
		attach(k, primary);
	/* During an election the server has better things to do. */
	if (k->in->server && (!k->role->election.open || k->now_ms >= k->hurry_until_ms))
		watch_upstream(k);
}
