/* The loop of the keeper, and the life of its server. */
#include "databases/shell/keeper.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/log.h"
#include "databases/instance/control.h"
#include "databases/shell/probe.h"

#define LOOK_MS		  250
#define HURRY_LOOK_MS	  100
#define ELECTION_LOOK_MS  10
#define YIELD_MS	  400 /* a node with writes of its own waits so long for the answers of the others */
#define HURRY_MS	  1500
#define CHORES_MS	  1800	/* at rest also between two reports; the watchdog stirs after 2 s */
#define GOOD_RUN_MS	  10000 /* a server that ends earlier has failed to start */
#define LONGEST_PAUSE_MS  30000
#define PREPARE_MS	  120000 /* before its first start, an adoption runs a trial server */
#define CLUSTER_ANSWER_MS 2000

/* README.md has the invariants, and src/core/rgm/README.md the rules. */
static void assert_invariants(const struct keeper *k)
{
	bool job = k->job.kind != JOB_NONE;

	assert(job == (k->job.pid > 0));
	assert(!job || (!k->in->server && !k->primary.term && !k->replica.node));
	assert(!k->primary.term || (k->started_ms && !k->replica.node));	/* invariant 1 */
	assert(k->job.kind < JOB_REWIND || k->in->memory.state == DATA_BROKEN); /* invariant 4 */
	assert(!k->answer.major || (!k->primary.term && !k->replica.node));	/* rule 4 */
	assert(!k->in->peer.leads || (k->in->peer.follows && !k->primary.term));
	assert(!k->primary.term || k->primary.term >= k->promised); /* rule 5 */
	assert(!k->replica.node || (k->replica.term >= k->promised && k->replica.node != k->in->self));
}

void keeper_hurry(struct keeper *k)
{
	k->hurry_until_ms = monotonic_ms() + HURRY_MS;
}

static int look_at_role(struct keeper *k, struct err *err)
{
	_cleanup_json_ json_t *role = NULL;
	json_t *params = ju_pack("{ss}", "resource", method_str(k->in->m, "Role", ""));
	scha_err_t e = ask_cluster(ASK_CLUSTER("GetResource"), params, CLUSTER_ANSWER_MS, &role, err);

	if (e != SCHA_ERR_NOERR && e != SCHA_ERR_RSRC)
		return -EIO;
	shape_free(k->role);
	k->role = get_resource_reply_read(role);
	return 0;
}

/* The role comes last: a node that is still elected then has seen properties that are not newer (rule 9). */
int keeper_look(struct keeper *k, struct err *err)
{
	struct instance *in = k->in;
	int r = method_load(in->m, err) ?: look_at_role(k, err);

	if (r < 0)
		return r;
	k->nodes = k->online = 0;
	FOR_ALL(node, in->m->resource->nodes) {
		uint32_t id = instance_node(in, node->node);

		if (!id && instance_load_nodes(in, err) == 0)
			id = instance_node(in, node->node);
		k->nodes |= id ? node_bit(id) : 0;
		k->online |= id && state_is_online(node->state) ? node_bit(id) : 0;
	}
	return 0;
}

static bool cluster_has_changed(struct keeper *k)
{
	bool changed = group_watch_changed(&k->cluster, k->in->m->rg, k->role->group);

	k->look_is_due |= changed;
	k->nodes_are_due |= changed;
	if (changed)
		rest_end(k);
	return changed;
}

static int look_if_changed(struct keeper *k, struct err *err)
{
	int r = cluster_has_changed(k) || k->look_is_due ? keeper_look(k, err) : 0;

	k->look_is_due = r < 0;
	return r;
}

bool keeper_is_first(const struct keeper *k)
{
	return !k->role->election.record.term &&
	       instance_node(k->in, method_str(k->in->m, "First_node", "")) == k->in->self;
}

/* ---- elections ---- */

/* The first election needs an answer of each node.  But an empty node must not win it. */
static bool may_answer_empty(const struct keeper *k)
{
	bool other_has_data = *method_str(k->in->m, "First_node", "") && !keeper_is_first(k);

	FOR_ALL(answer, k->role->election.answers)
		other_has_data |= answer->major != 0;
	return !k->role->election.record.term && other_has_data;
}

/* A node that is not behind this member is not behind this node either, so rule 3 holds whatever this node
 * answers.  But the answer of the holder is enough by itself, and must be exact. */
static bool member_is_as_far(struct keeper *k)
{
	for (int64_t end_ms = monotonic_ms() + YIELD_MS; monotonic_ms() < end_ms;
	     (void)poll(NULL, 0, ELECTION_LOOK_MS)) {
		if (look_at_role(k, NULL) < 0 || k->role->election.term != k->promised ||
		    k->role->election.record.acks != 1 ||
		    streq(k->role->election.record.holder, k->in->names[k->in->self]))
			return false;
		FOR_ALL(other, k->role->election.answers)
			if (!streq(other->node, k->in->names[k->in->self]) &&
			    strlist_has(&k->role->election.record.members, other->node) &&
			    (uint64_t)other->major == k->answer.major &&
			    (uint64_t)other->minor >= k->answer.minor)
				return true;
	}
	return false;
}

int keeper_position(struct keeper *k, char **ret_line, struct err *err)
{
	int r = keeper_look(k, err) ?: upgrade_check_data(k->in, err) ?: replica_disconnect(k, err);
	bool yields;

	if (r < 0)
		return r;
	k->promised = k->role->election.term;
	k->answer = (struct log_position){ 0 };
	if (k->job.kind != JOB_NONE && k->job.kind != JOB_CREATE && replica_primary(k) != PEER)
		replica_end_job(k);
	if (k->job.kind != JOB_NONE)
		return err_set(err, -EBUSY, "the database is being created");
	peer_take_direction(k->in);
	k->standing = memory_judge(k->in, err);
	if (keeper_is_restored(k) && (r = restore_prepare_answer(k, err)) < 0)
		return r;
	if (streq(restore_copy(k), "none") && may_answer_empty(k)) {
		*ret_line = xstrdup("position: 0 0 none (no data yet)");
		return 0;
	}
	r = k->standing == STANDING_COMPLETE ? k->in->db->position(k->in, &k->answer, err) : -ENODATA;
	if (r < 0) {
		k->answer = (struct log_position){ 0 };
		return r;
	}
	yields = k->answer.differs && k->answer.minor && member_is_as_far(k);
	*ret_line =
		xasprintf("position: %" PRIu64 " %" PRIu64 " %s%s", k->answer.major, k->answer.minor - yields,
			  k->answer.text, k->answer.differs ? ", and writes of its own" : "");
	return 0;
}

/* ---- the server ---- */

static void forget_server(struct keeper *k)
{
	k->primary.term = 0;
	k->replica.node = 0;
	k->replica.look = (struct upstream){ 0 };
	k->replica.lag = (struct lag_clock){ 0 };
}

void keeper_stop_server(struct keeper *k, int64_t end_ms)
{
	keeper_report(k, "the server is stopping", end_ms);
	server_stop(k->in, end_ms);
	forget_server(k);
	k->started_ms = k->start_after_ms = 0;
}

static void pause_starts(struct keeper *k)
{
	int64_t pause_ms = k->failed_starts < 2 ? 0 : INT64_C(250) << MIN(k->failed_starts - 2, 8U);

	k->start_after_ms = k->now_ms + MIN(pause_ms, (int64_t)LONGEST_PAUSE_MS);
}

static void notice_end(struct keeper *k)
{
	_cleanup_free_ char *why = NULL;

	if (!k->started_ms || !server_has_ended(k->in, 0))
		return;
	why = server_last_error(k->in);
	(void)err_set(&k->trouble, -ECHILD, "the server has ended: %s", why);
	log_err("%s", k->trouble.text);
	k->failed_starts = k->now_ms - k->started_ms < GOOD_RUN_MS ? k->failed_starts + 1 : 0;
	k->started_ms = k->chores_ms = 0;
	forget_server(k);
	pause_starts(k);
}

/* MariaDB would look for space only once a minute. */
static void retry_start_with_space(struct keeper *k)
{
	if (!k->started_without_space || k->probe.disk.code)
		return;
	k->started_without_space = false;
	if (k->in->server && k->served != k->in->server && !k->primary.term)
		keeper_stop_server(k, 0);
}

static void start_server(struct keeper *k)
{
	int r;

	if (k->in->server || k->job.kind != JOB_NONE || k->standing < STANDING_BEHIND ||
	    k->now_ms < k->start_after_ms || upgrade_check_data(k->in, NULL) < 0)
		return;
	if (!replica_primary(k) && k->in->db->start_loses && k->in->db->start_loses(k->in))
		return;
	if (!k->primary.term)
		keeper_report(k, "the start of the server is being prepared", monotonic_ms() + PREPARE_MS);
	r = server_start(k->in, k->failed_starts, &k->trouble);
	keeper_report(k, NULL, 0);
	if (r == 0) {
		k->started_ms = k->now_ms;
		k->started_without_space = k->probe.disk.code == -ENOSPC;
		return;
	}
	log_err("%s", k->trouble.text);
	k->failed_starts++;
	pause_starts(k);
}

static void do_chores(struct keeper *k)
{
	struct err err = { 0 };

	if ((k->now_ms < k->chores_ms && k->configured == k->in->m->resource->seq) || k->job.kind != JOB_NONE)
		return;
	k->chores_ms = k->now_ms + CHORES_MS;
	if (k->primary.term && k->nodes_are_due && k->now_ms >= k->hurry_until_ms)
		k->nodes_are_due = instance_load_nodes(k->in, NULL) < 0; /* their sites may have changed */
	instance_load_level(k->in);
	peer_load_password(k->in);
	(void)instance_derive_secret(k->in, NULL); /* the key may have been rotated */
	k->standing = memory_judge(k->in, &err);
	if (k->standing < STANDING_BEHIND && k->standing != STANDING_EMPTY && !k->trouble.code)
		k->trouble = err;
	if (k->in->server && k->standing < (k->primary.term ? STANDING_COMPLETE : STANDING_BEHIND)) {
		log_err("the server is killed: %s", err.text);
		keeper_stop_server(k, 0);
	}
	err.code = 0;
	if (k->in->server)
		(void)k->in->db->configure(k->in, &err);
	if (err.code != -EINTR) {
		k->bad_settings = err;
		k->configured = k->in->m->resource->seq;
	}
	keeper_maintain(k);
	server_limit_log(k->in);
}

/* The checks of a new primary wait, because its first commits come first. */
static void check_new_server(struct keeper *k)
{
	if (k->maintained.about_ms != k->report.since_ms && !k->maintained.err.code &&
	    k->now_ms - k->report.since_ms >= LOOK_MS)
		keeper_maintain(k);
}

/* ---- the loop ---- */

static void step(struct keeper *k)
{
	struct err err = { 0 };

	k->now_ms = monotonic_ms();
	notice_end(k);
	rest_notice_signs(k);
	keeper_report(k, NULL, 0);
	news_take(k->news_fd);
	k->probe = probe_report_read(method_str(k->in->m, "Role", ""));
	if (look_if_changed(k, &err) < 0) {
		rest_end(k);
		return;
	}
	if (!k->primary.term && !k->in->peer.leads && !k->replica.node && k->job.kind == JOB_NONE)
		peer_take_direction(k->in);
	if (upgrade_step(k)) {
		rest_end(k);
		status_publish(k);
		assert_invariants(k);
		return;
	}
	do_chores(k);
	check_new_server(k);
	if (slots_are_due(k))
		keeper_maintain(k);
	primary_watch_role(k);
	leader_watch_direction(k);
	retry_start_with_space(k);
	start_server(k);
	if (k->primary.term)
		primary_step(k);
	else if (k->in->peer.leads)
		leader_step(k);
	else
		replica_step(k);
	keeper_report(k, NULL, 0);
	status_publish(k);
	rest_consider(k);
	assert_invariants(k);
}

/* False: the keeper ends. */
static bool serve(struct keeper *k, struct control_request *request)
{
	_cleanup_free_ char *text = NULL;
	bool stops = streq(request->what, "stop");
	bool ends_role = stops || streq(request->what, "demote") || streq(request->what, "position");
	struct err err = { 0 };
	int r = 0;

	k->now_ms = monotonic_ms();
	notice_end(k);
	rest_end(k);
	if (ends_role && k->in->peer.leads)
		leader_resign(k);
	if (ends_role && k->primary.term) {
		keeper_report(k, "the server is stopping", request->end_ms);
		/* Answer early, so that the address is released during the shutdown.
		 * Postnet_stop waits until the server has ended. */
		if (primary_end_sessions(k, request->end_ms) && streq(request->what, "demote"))
			control_answer(request, true, "");
		primary_demote(k, request->end_ms);
	}
	if (streq(request->what, "position"))
		r = keeper_position(k, &text, &err);
	if (streq(request->what, "promote"))
		r = primary_promote(k, request->end_ms, &err);
	if (streq(request->what, "recopy") && (r = replica_recopy(k, &err)) == 0)
		status_publish(k);
	if (stops) {
		replica_end_job(k);
		keeper_stop_server(k, request->end_ms);
		if (upgrade_check_data(k->in, NULL) == 0)
			(void)memory_judge(k->in, NULL);
		if (k->in->db->leave)
			k->in->db->leave(k->in);
	}
	if (request->fd >= 0)
		control_answer(request, r >= 0, r < 0 ? err.text : text ?: "");
	if (r >= 0)
		keeper_hurry(k);
	keeper_report(k, NULL, 0);
	assert_invariants(k);
	return !stops;
}

/* The first commit of a new primary waits until a replica follows it. */
static bool awaits_winner(const struct keeper *k)
{
	return k->answer.major && k->in->server && monotonic_ms() < k->hurry_until_ms &&
	       !*k->role->election.primary;
}

/* Returns the pause before the next step.  After an event a method may follow, which comes first. */
static int64_t sleep_at_rest(struct keeper *k, int listener)
{
	_cleanup_close_ int ended = pidfd_open(k->in->server, 0);
	struct pollfd fds[4 + ARRAY_SIZE(k->rest.fds)] = {
		{ .fd = listener, .events = POLLIN },
		{ .fd = ended, .events = POLLIN },
		{ .fd = group_watch_fd(&k->cluster), .events = POLLIN },
		{ .fd = k->news_fd, .events = POLLIN },
	};

	memcpy(fds + 4, k->rest.fds, k->rest.fd_count * sizeof *fds);
	if (poll(fds, 4 + k->rest.fd_count, (int)MAX(k->chores_ms - monotonic_ms(), INT64_C(0))) == 0)
		return 0;
	rest_end(k);
	keeper_report(k, NULL, 0);
	return HURRY_LOOK_MS;
}

/* Answers methods until the next step is due.  A step after each method would slow down a switch.
 * Returns false if the keeper must exit. */
static bool serve_until_step(struct keeper *k, int listener)
{
	int64_t pause_ms = rest_may_sleep(k)			? sleep_at_rest(k, listener)
			   : monotonic_ms() < k->hurry_until_ms ? HURRY_LOOK_MS
								: LOOK_MS;
	int64_t now_ms = monotonic_ms(), latest_ms = now_ms + LOOK_MS, due_ms = now_ms + pause_ms;

	while ((now_ms = monotonic_ms()) < due_ms) {
		pid_t child = k->in->server ?: k->job.pid;
		_cleanup_close_ int ended = child ? pidfd_open(child, 0) : -1;
		int cluster = awaits_winner(k) ? group_watch_fd(&k->cluster) : -1;
		struct pollfd fds[] = { { .fd = listener, .events = POLLIN },
					{ .fd = ended, .events = POLLIN },
					{ .fd = cluster, .events = POLLIN } };
		struct control_request request;

		(void)poll(fds, ARRAY_SIZE(fds),
			   awaits_winner(k) && cluster < 0 ? ELECTION_LOOK_MS : (int)(due_ms - now_ms));
		if (fds[0].revents && control_accept(listener, &request)) {
			if (!serve(k, &request))
				return false;
			due_ms = MIN(monotonic_ms() + HURRY_LOOK_MS, latest_ms + LOOK_MS);
			start_server(k);
		} else if (fds[1].revents) {
			break;
		} else if (awaits_winner(k) && cluster_has_changed(k) && look_at_role(k, NULL) == 0 &&
			   replica_follow_winner(k)) {
			due_ms = monotonic_ms() + HURRY_LOOK_MS;
		}
	}
	return true;
}

/* Not the task of Start: pmfd may replace a keeper that has no probe by this program. */
static int start_probe(const struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = probe_tag(m);

	return pmf_start_program(m, tag, "probe", err);
}

/* A keeper that listens and hangs would hold up the methods. */
static int listen_when_disks_answer(const char *role, struct err *err)
{
	for (struct probe_report probe = probe_report_read(role); probe_disk_hangs(&probe, monotonic_ms());
	     probe = probe_report_read(role))
		(void)poll(NULL, 0, LOOK_MS);
	return control_listen(role, err);
}

int keeper_run(struct instance *in, struct err *err)
{
	const char *role = method_str(in->m, "Role", "");
	struct keeper k = { .in = in, .role = get_resource_reply_read(NULL) };
	_cleanup_close_ int lock = control_lock(role, true, err);
	_cleanup_close_ int listener =
		lock < 0 ? lock : start_probe(in->m, err) ?: listen_when_disks_answer(role, err);

	if (listener < 0)
		return listener;
	(void)signal(SIGPIPE, SIG_IGN);
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	k.news_fd = news_open(role);
	memory_load(in);
	restore_claim(&k);
	keeper_hurry(&k);
	do {
		in->interrupt_fd = listener;
		step(&k);
		in->interrupt_fd = -1;
	} while (serve_until_step(&k, listener));
	shape_free(k.role);
	group_watch_done(&k.cluster);
	json_decref(k.told.values);
	free(k.told.text);
	return 0;
}
