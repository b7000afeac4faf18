/* Carries out the actions of the keeper.  It decides nothing. */
#include <errno.h>
#include <sys/wait.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/scan.h"
#include "databases/instance/memory.h"
#include "databases/instance/upgrade.h"
#include "databases/shell/role.h"
#include "databases/shell/shell.h"

#define LOOK_MS	   2000 /* for the answers of clusterd */
#define PUBLISH_MS 1000

/* ---- the cluster ---- */

bool shell_cluster_has_changed(struct shell *s)
{
	bool changed = group_watch_changed(&s->cluster, s->in->m->rg, s->role->group);

	s->look_is_due |= changed;
	s->nodes_are_due |= changed;
	if (changed)
		rest_end(s);
	return changed;
}

static int look_at_role(struct shell *s, struct keeper_event *e)
{
	_cleanup_json_ json_t *role = NULL;
	scha_err_t code = ask_cluster(ASK_CLUSTER("GetResource"), ju_pack("{ss}", "resource", s->setup.role),
				      LOOK_MS, &role, &e->err);

	if (code != SCHA_ERR_NOERR && code != SCHA_ERR_RSRC)
		return -EIO;
	shape_free(s->role);
	e->cluster.role = s->role = get_resource_reply_read(role);
	FOR_ALL(on, s->role->nodes)
		if (!instance_node(s->in, on->node))
			return instance_load_nodes(s->in, &e->err);
	return 0;
}

static int look(struct shell *s, struct keeper_event *e)
{
	int r = method_load(s->in->m, &e->err) ?: look_at_role(s, e);

	e->cluster.instances = s->in->m->resource;
	FOR_ALL(on, s->in->m->resource->nodes)
		if (r == 0 && !instance_node(s->in, on->node))
			r = instance_load_nodes(s->in, &e->err);
	s->look_is_due = r < 0;
	return r;
}

static int publish(const struct shell *s, const struct keeper_action *a, struct err *err)
{
	json_t *params = ju_pack("{so}", "request", keeper_status_request(&s->setup, s->in->m->rg, a));

	return ask_cluster(ASK_CLUSTER("Request"), params, PUBLISH_MS, NULL, err) == SCHA_ERR_NOERR ? 0
												    : -EIO;
}

static int await_record(struct shell *s, int64_t end_ms, struct err *err)
{
	int r = vl_conn_recv(s->record_call, (int)MAX(end_ms - monotonic_ms(), INT64_C(1)), NULL, NULL, NULL,
			     err);

	if (r != -ETIMEDOUT)
		vl_conn_close(TAKE_PTR(s->record_call));
	return r;
}

static int write_record(struct shell *s, const struct keeper_action *a, struct err *err)
{
	_cleanup_free_ char *path = ask_path(PATH_CLUSTERD_SOCK);

	vl_conn_close(TAKE_PTR(s->record_call));
	if (vl_conn_open(path, LOOK_MS, &s->record_call, err) < 0 ||
	    vl_conn_send(s->record_call, ASK_CLUSTER("Request"),
			 ju_pack("{so,ss}", "request", keeper_record_request(&s->setup, a), "cmd",
				 "change the replicas of the primary"),
			 false, err) < 0)
		return -EIO;
	return await_record(s, a->end_ms, err);
}

/* A child asks, because the answer may come only after Validate has run on all nodes.  Takes the request.
 * cmd: for the history.  failure: for the log; NULL: a refusal is no news. */
static void tell_cluster(struct shell *s, json_t *request, const char *cmd, const char *failure)
{
	_cleanup_json_ json_t *params = ju_pack("{so,ss}", "request", request, "cmd", cmd);
	struct err err = { 0 };
	pid_t child = fork();

	s->teller = MAX(child, 0);
	s->refusals += child < 0;
	if (child)
		return;
	closefrom(STDERR_FILENO + 1);
	if (ask_cluster(ASK_CLUSTER("Request"), TAKE_PTR(params), ASK_CONTROL_MS, NULL, &err) ==
	    SCHA_ERR_NOERR)
		_exit(EXIT_SUCCESS);
	if (failure)
		log_warn("%s: %s", failure, err.text);
	_exit(EXIT_FAILURE);
}

static int act_on_cluster(struct shell *s, const struct keeper_action *a, struct keeper_event *e)
{
	switch (a->what) {
	case DO_LOOK:
		return look(s, e);
	case DO_LOOK_IF_CHANGED:
		return shell_cluster_has_changed(s) || s->look_is_due ? look(s, e) : 0;
	case DO_LOOK_AT_ROLE:
		return look_at_role(s, e);
	case DO_WRITE_RECORD:
		return write_record(s, a, &e->err);
	case DO_AWAIT_RECORD:
		return await_record(s, a->end_ms, &e->err);
	case DO_PUBLISH:
		return publish(s, a, &e->err);
	case DO_MOVE_ROLE:
		s->asker = role_ask_to_move(s->role, a->text, a->in_place);
		return 0;
	case DO_RESTART_ROLE:
		s->asker = role_ask_to_restart(s->role, NULL);
		return 0;
	case DO_TAKE_HANDOVER:
		s->asker = role_ask_to_restart(s->role, keeper_handover_request(&s->setup, a));
		return 0;
	case DO_REQUIRE_TLS:
		tell_cluster(s, keeper_tls_request(&s->setup), "require TLS for replication",
			     "all servers offer TLS, but Replication_tls cannot be set to REQUIRED");
		return 0;
	case DO_NAME_PEER:
		tell_cluster(s, keeper_peer_request(&s->setup, a), "name the peer",
			     "another cluster follows, but Peer cannot be set");
		return 0;
	case DO_RECORD_FLOOR:
		tell_cluster(s, keeper_floor_request(&s->setup, a), "note the position of the primary", NULL);
		return 0;
	default:
		abort();
	}
}

/* ---- the data ---- */

static int begin_job(struct shell *s, const struct keeper_action *a, struct err *err)
{
	struct instance *in = s->in;
	pid_t pid = a->job == JOB_UPGRADE ? in->db->upgrader->begin_job(in, a->upgrade_job, a->node, err)
					  : in->db->begin_job(in, a->job, a->node, a->compared, err);

	s->job = MAX(pid, 0);
	return pid;
}

static int watch_job(const struct shell *s, uint32_t source, struct keeper_event *e)
{
	_cleanup_free_ char *why = NULL;
	int status = 0;

	e->job.runs = waitpid(s->job, &status, WNOHANG) == 0;
	if (e->job.runs && source)
		e->job.percent = s->in->db->copied_percent(s->in, source);
	if (status == 0)
		return 0;
	why = server_last_error(s->in);
	return err_set(&e->err, -EIO, "%s", why);
}

static void inspect_copies(const struct instance *in, struct keeper_event *e)
{
	_cleanup_free_ char *spare = spare_path(in, "data");

	e->copies.data = in->db->upgrader->look(in, in->data_dir);
	e->copies.spare = in->db->upgrader->look(in, spare);
}

static int act_on_data(struct shell *s, const struct keeper_action *a, struct keeper_event *e)
{
	switch (a->what) {
	case DO_INSPECT:
		return s->in->db->inspect(s->in, &e->data, &e->err);
	case DO_SAVE_MEMORY:
		return memory_save(s->in, &a->memory, &e->err);
	case DO_INSPECT_COPIES:
		inspect_copies(s->in, e);
		return 0;
	case DO_SWAP_COPIES:
		return spare_swap(s->in, &e->err);
	case DO_BEGIN_JOB:
		return begin_job(s, a, &e->err);
	case DO_WATCH_JOB:
		return watch_job(s, a->node, e);
	case DO_END_JOB:
		do
			kill_children();
		while (waitpid(-1, NULL, 0) > 0);
		s->job = 0;
		return 0;
	default:
		abort();
	}
}

/* ---- the server ---- */

static int configure(struct shell *s, struct err *err)
{
	struct instance *in = s->in;

	if (s->pulse.primary && s->nodes_are_due && !keeper_hurries(s->keeper, monotonic_ms()))
		s->nodes_are_due = instance_load_nodes(in, NULL) < 0; /* their sites may have changed */
	instance_choose_tls(in);
	peer_load_password(in);
	(void)instance_derive_secret(in, NULL); /* the key may have been rotated */
	server_limit_log(in);
	return in->server ? in->db->configure(in, err) : 0;
}

static int act_on_server(struct shell *s, const struct keeper_action *a, struct keeper_event *e)
{
	struct instance *in = s->in;
	int r = 0;

	switch (a->what) {
	case DO_CHECK_START:
		e->yes = in->db->start_loses && in->db->start_loses(in);
		return 0;
	case DO_START:
		instance_choose_tls(in);
		in->to_promote = a->to_promote;
		r = server_start(in, a->failed, &e->err);
		in->to_promote = false;
		return r;
	case DO_STOP:
		server_stop(in, a->end_ms);
		return 0;
	case DO_LEAVE:
		if (in->db->leave)
			in->db->leave(in);
		return 0;
	case DO_CONFIGURE:
		return configure(s, &e->err);
	case DO_MAINTAIN:
		r = in->db->maintain(in, a->scene->primary, &e->found, &e->err);
		return r == 0 && in->db->keep_slots ? in->db->keep_slots(in, a->scene, &e->found, &e->err)
						    : r;
	case DO_READ_DETAILS:
		finding_add(e->details.problem, "%s", in->copy_problem);
		backup_add_status(s, a, e->details.problem);
		e->details.report = &in->report;
		return 0;
	default:
		abort();
	}
}

/* A connection over a pulled cable would look sound for ten seconds. */
static int look_upstream(struct shell *s, struct keeper_event *e)
{
	int r = s->in->db->look_upstream(s->in, &e->upstream, &e->err);

	e->upstream.is_rerouted = s->upstream && instance_takes_detour(s->in, s->upstream) != s->took_detour;
	return r;
}

static int act_on_replication(struct shell *s, const struct keeper_action *a, struct keeper_event *e)
{
	struct instance *in = s->in;
	const struct database *db = in->db;

	switch (a->what) {
	case DO_DISCONNECT:
		return db->disconnect(in, &e->err);
	case DO_READ_POSITION:
		return db->position(in, &e->position, &e->err);
	case DO_COMPARE:
		return db->compare(in, a->node, a->own, &e->compared, &e->err);
	case DO_FOLLOW:
		s->upstream = a->node;
		s->took_detour = instance_takes_detour(in, a->node);
		return db->follow(in, a->node, &e->err);
	case DO_LOOK_UPSTREAM:
		return look_upstream(s, e);
	case DO_PROMOTE:
		return db->promote(in, &a->from, a->major, a->set, a->end_ms, &e->err);
	case DO_WAIT_FOR:
		return db->wait_for(in, a->set, &e->err);
	case DO_CHECK_WAITING:
		e->yes = db->waits_for(in, a->set, &e->err) > 0;
		return 0;
	case DO_LOOK_AT_REPLICAS:
		return db->look_at_replicas(in, &e->replicas, &e->err);
	case DO_SOUND_PEER:
		e->position.major = db->sound_peer(in, a->end_ms);
		return 0;
	case DO_REFUSE_WRITES:
		return db->refuse_writes(in, &e->err);
	case DO_PREPARE_STOP:
		e->yes = db->prepare_stop(in, a->end_ms);
		return 0;
	case DO_END_SESSIONS:
		e->yes = db->end_sessions && db->end_sessions(in, a->end_ms);
		return 0;
	default:
		abort();
	}
}

void shell_act(struct shell *s, const struct keeper_action *action, struct keeper_event *event)
{
	int r = 0;

	memset(event, 0, sizeof *event);
	event->kind = KEEPER_DONE;
	if (action->what == DO_SLEEP)
		(void)poll(NULL, 0, (int)MAX(action->end_ms - monotonic_ms(), INT64_C(0)));
	else if (action->what == DO_ANSWER)
		control_answer(&s->request, action->ok, action->text);
	else if (action->what < DO_INSPECT)
		r = act_on_cluster(s, action, event);
	else if (action->what < DO_CHECK_START)
		r = act_on_data(s, action, event);
	else if (action->what < DO_DISCONNECT)
		r = act_on_server(s, action, event);
	else
		r = act_on_replication(s, action, event);
	event->err.code = MIN(r, 0);
}
