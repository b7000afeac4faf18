/* Runs methods through pmfd.
 *
 * Life of a method: methods_run() puts it into the queue -> start_waiting() takes it when the queue allows it, connects to pmfd and sends the
 * order -> on_reply() tells the engine how the method ended.  A busy pmfd refuses connections; clusterd then retries.
 *
 * Invariants
 *  1. Each method ends with exactly one engine_ran(), also if it could not be run or was killed before it started.
 *  2. methods_run() and methods_kill() only change the queue and start a timer.  They are called while an update is carried out, and the end of
 *     a method makes a new update. */
#include "base/clock.h"
#include "base/denial.h"
#include "core/rgm/drain.h"
#include "node/clusterd/jobs/writers.h"
#include "node/clusterd/node.h"

#include <inttypes.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "core/rgm/projects.h"
#include "node/clusterd/jobs/files.h"
#include "node/clusterd/jobs/methodqueue.h"
#include "node/clusterd/jobs/projects.h"

#define NAMED_MAX 5                     /* processes that a message lists */
#define RETRY_MS 20                     /* pause before a busy pmfd is asked again */
#define REFUSED_MAX_MS 10000            /* a method fails if pmfd has refused it for this time */
#define MONITORS_WAIT_MS 500            /* Monitor_start waits at most this long for services that are starting */
#define PROJECT_WAIT_MS 1000            /* a start method waits at most this long until pmfd has the settings of its project */
#define WRITERS_WAIT_MS 3000            /* the end of a Stop waits at most this long until the cluster knows its data */
#define LEFT_MS 5000                    /* processes that remain after a stop method have this time to end by themselves */

struct method {
	struct method    *next;
	struct methods   *methods;
	const struct method_run *run;
	struct vl_client *client;       /* closing it kills the method; NULL: pmfd does not have the order */
	struct vl_client *killer;       /* NULL: no kill order is in progress */
	struct vl_client *freezer;      /* NULL: no order to freeze or thaw is in progress */
	bool              frozen;       /* its group is frozen */
	bool              freeze_due;   /* pmfd still has to learn that this has changed */
	uint64_t          since_ms;     /* when pmfd was first asked to run the method */
	bool              kill;         /* the method still has to be killed */
	struct footprint_window window; /* only if the run has a watch */
	json_t           *ended;        /* its result, kept while we look at what it has done to the kernel */
	uint64_t          ended_ms;
	int64_t           ticket;       /* of writers_are_settled() */
	json_t           *result;       /* kept while we ask pmfd for leftover processes, or search for a denial */
	struct { uv_work_t work; int64_t since_ms; char *text; } denial;
};

struct methods {
	struct node        *node;
	struct method_queue queue;
	struct method      *running;
	uint64_t            release_ms; /* when the waiting Monitor_start methods may run; 0: none waits */
	uv_timer_t          timer;
};

static void start_waiting(uv_timer_t *timer);

static void step_soon(struct methods *methods, uint64_t ms)
{
	if (!uv_is_active((uv_handle_t *)&methods->timer) || uv_timer_get_due_in(&methods->timer) > ms)
		(void)uv_timer_start(&methods->timer, start_waiting, ms, 0);     /* cannot fail */
}

static struct methods *methods_of(struct node *node)
{
	struct methods *methods = node->methods;
	int r;

	if (methods)
		return methods;
	methods = node->methods = xcalloc(1, sizeof *methods);
	methods->node = node;
	method_queue_init(&methods->queue);
	r = uv_timer_init(node->loop, &methods->timer);
	assert(r == 0);
	methods->timer.data = methods;
	return methods;
}

/* The kernel of a container is that of its machine, but its mounts and addresses are not seen from here. */
static struct footprint_watch *watch_of(const struct method *m)
{
	return m->run->has.watch && !m->run->has.container ? m->methods->node->footprint : NULL;
}

/* Where a service has written decides whether its group may move.  A cluster that cannot record that must not keep the stop from ending. */
static bool awaits_writers(struct method *m)
{
	struct node *node = m->methods->node;

	if (!strieq(m->run->method, "Stop") || m->run->has.container || m->run->last || m->kill)
		return false;
	m->ended_ms = m->ended_ms ?: uv_now(node->loop);
	if (writers_are_settled(node, m->run->rs, &m->ticket) || uv_now(node->loop) - m->ended_ms >= WRITERS_WAIT_MS)
		return false;
	step_soon(m->methods, RETRY_MS);
	return true;
}

static bool has_read_files(const struct method *m)
{
	_cleanup_shape_ const struct method_result *result = method_result_read(m->ended);

	return result->has.exit && result->exit == 0 && !m->run->has.container &&
	       (strieq(m->run->method, "Start") || streq(m->run->argv.v[0], PREFIX_SC "/service_reload"));
}

static void report_end(struct method *m)
{
	struct methods *methods = m->methods;
	struct engine_update u;
	struct method **link = &methods->running;

	if (awaits_writers(m))
		return;
	if (watch_of(m) && !footprint_close(watch_of(m), &m->window, m->run->run))
		return;
	if (watch_of(m))
		footprints_tell(methods->node);
	if (m->run->has.watch && (!watch_of(m) || m->window.has_failed))
		ju_set_bool(m->ended, "unwatched", true);
	if (has_read_files(m))
		files_were_read(methods->node->files, m->run->rg);
	while (*link != m)
		link = &(*link)->next;
	*link = m->next;
	method_queue_ended(&methods->queue, m->run->json);
	engine_ran(methods->node->engine, node_time(methods->node), (uint64_t)m->run->run, m->ended, &u);
	vl_client_free(m->client);
	vl_client_free(m->killer);
	vl_client_free(m->freezer);
	shape_free(m->run);
	json_decref(m->result);
	json_decref(m->ended);
	free(m);
	node_take(methods->node, &u);
	step_soon(methods, 0);
}

static void finish_method(struct method *m, const json_t *result)
{
	m->ended = json_deep_copy(result);
	report_end(m);
}

/* The method did not run, or its result is unknown. */
static void finish_failed(struct method *m, const char *why, bool unstarted)
{
	_cleanup_json_ json_t *failed = method_result_json(&(struct method_result) { .exit = -1, .output = why, .not_run = why,
										    .unstarted = unstarted });

	log_err("%s of %s did not run: %s", m->run->method, m->run->rs, why);
	finish_method(m, failed);
}

/* A start may fail, and is tried on another node.  The failure of these would need an administrator, long after the shortage. */
static bool outlasts_shortage(const struct method *m)
{
	const char *name = m->run->method;

	return strieq(name, "Stop") || strieq(name, "Postnet_stop") || strieq(name, "Monitor_stop") || strieq(name, "Monitor_start");
}

/* pmfd has too many clients at the moment, or the node lacks something, so retry.  pmfd cannot be dead: failfastd would panic this node. */
static void refused(struct method *m, const char *why, bool unstarted)
{
	uint64_t max_ms = MAX(outlasts_shortage(m) && !m->kill ? (uint64_t)m->run->timeout * 1000 : 0, (uint64_t)REFUSED_MAX_MS);

	vl_client_free(m->client);
	m->client = NULL;
	if (uv_now(m->methods->node->loop) - m->since_ms < max_ms) {
		step_soon(m->methods, RETRY_MS);
		return;
	}
	finish_failed(m, why, unstarted);
}

/* "nginx[123], sh[130]"; the caller frees. */
static char *name_processes(struct pmf_left_list list)
{
	struct buf text = { 0 };

	for (size_t i = 0; i < list.n && i < NAMED_MAX; i++) {
		buf_printf(&text, "%s%s", i ? ", " : "", list.v[i]->name);
		if (list.v[i]->pid)
			buf_printf(&text, "[%" PRId64 "]", list.v[i]->pid);
	}
	if (list.n > NAMED_MAX)
		buf_printf(&text, " and %zu more", list.n - NAMED_MAX);
	return buf_take(&text);
}

static void on_left(void *ctx, const char *error, json_t *params, bool continues)
{
	_cleanup_shape_ const struct pmf_remains_reply *remains = pmf_remains_reply_read(params);
	_cleanup_shape_ const struct pmf_failed_error *failed = pmf_failed_error_read(params);
	struct method *m = ctx;

	(void)continues;
	if (error) {
		log_err("%s of %s: cannot find out whether any of its processes remain: %s", m->run->method, m->run->rs,
			failed->has.message ? failed->message : error);
	} else if (remains->left.n && !streq(m->run->leftovers, "keep")) {
		_cleanup_free_ char *named = name_processes(remains->left);

		ju_set_str(m->result, "left", named);
	}
	finish_method(m, m->result);
}

/* Asks pmfd for leftover processes, and has them killed if the resource wants that.  If they may stay ("keep"), the call only tells pmfd that
 * the resource is stopped. */
static void ask_what_is_left(struct method *m, const json_t *result)
{
	const struct pmf_remains_params params = { .of = m->run->of, .wait_ms = streq(m->run->leftovers, "keep") ? 0 : LEFT_MS,
						   .kill = streq(m->run->leftovers, "kill") };

	m->result = json_deep_copy(result);
	vl_client_call(m->client, "org.parhelion.Pmf.Remains", pmf_remains_params_json(&params), false, on_left, m);
}

static bool is_start(const struct method *m) { return strieq(m->run->method, "Prenet_start") || strieq(m->run->method, "Start"); }

static void read_denial(uv_work_t *work)
{
	struct method *m = work->data;

	m->denial.text = denial_since(m->denial.since_ms);
}

static void on_denial_read(uv_work_t *work, int status)
{
	struct method *m = work->data;
	_cleanup_free_ char *text = m->denial.text;

	if (text)
		ju_set_str(m->result, "denial", text);
	finish_method(m, m->result);
}

static void search_denial(struct method *m, const json_t *result)
{
	uv_loop_t *loop = m->methods->node->loop;

	m->result = json_deep_copy(result);
	m->denial.work.data = m;
	m->denial.since_ms = realtime_ms() - (int64_t)(uv_now(loop) - m->since_ms);
	uv_queue_work(loop, &m->denial.work, read_denial, on_denial_read);
}

static void on_reply(void *ctx, const char *error, json_t *params, bool continues)
{
	_cleanup_shape_ const struct pmf_run_reply *reply = pmf_run_reply_read(params);
	_cleanup_shape_ const struct pmf_failed_error *failed = pmf_failed_error_read(params);
	bool succeeded = reply->has.exit && reply->exit == 0 && !reply->timed_out;
	struct method *m = ctx;

	(void)continues;
	if (!error && succeeded && m->run->has.leftovers)
		ask_what_is_left(m, params);
	else if (!error && !succeeded && is_start(m))
		search_denial(m, params);
	else if (!error)
		finish_method(m, params);
	else if (streq(error, "org.parhelion.Disconnected"))
		refused(m, "the process monitor refuses the connection", false);
	else if (failed->shortage && outlasts_shortage(m))
		refused(m, failed->message, true);
	else
		finish_failed(m, failed->has.message ? failed->message : error, streq(error, "org.parhelion.Pmf.Failed"));
}

/* The id of the method at pmfd; caller frees. */
static char *run_id(const struct method *m)
{
	return xasprintf("clusterd-%" PRId64, m->run->run);
}

const char *methods_group_of(const struct node *node, const char *id)
{
	for (const struct method *m = node->methods && *id ? node->methods->running : NULL; m; m = m->next) {
		_cleanup_free_ char *own = run_id(m);

		if (streq(own, id) && !m->result && !m->ended && IS_ONE_OF(m->run->method, rt_method_names) && !streq(m->run->method, "Validate"))
			return m->run->rg;
	}
	return NULL;
}

/* NULL: none.  Caller frees. */
static char *project_of(const struct method *m)
{
	return m->run->has.of && !m->run->has.container ? rgm_project_of(engine_rgm(m->methods->node->engine), m->run->rs) : NULL;
}

static json_t *run_parameters(const struct method *m)
{
	_cleanup_free_ char *project = project_of(m);
	_cleanup_free_ char *name = xasprintf("%s of %s", m->run->method, m->run->rs), *id = run_id(m);
	const char *root = getenv("PARHELION_ROOT"), *path = m->run->argv.v[0], *slash = strrchr(path, '/');
	_cleanup_(strlist_done) struct strlist env = { 0 };

	strlist_add(&env, "LANG=C");
	strlist_add(&env, "HOME=/");
	strlist_add(&env, "LD_LIBRARY_PATH=" PREFIX_LIB);
	/* Methods may call programs beside them without a path; samples of the 2.x API do. */
	strlist_take(&env, xasprintf("PATH=%s:/usr/bin:/usr/sbin:/bin:/sbin:%.*s:/usr/local/bin:/usr/local/sbin", PREFIX_BIN,
				     slash ? (int)(slash - path) : 0, path));
	strlist_take(&env, xasprintf(ENV_METHOD "=%s", id));
	if (m->run->has.draft)
		strlist_take(&env, xasprintf("PARHELION_DRAFT=%s %s", m->run->draft, m->run->rs));
	if (root)
		strlist_take(&env, xasprintf("PARHELION_ROOT=%s", root));
	return pmf_run_params_json(&(struct pmf_run_params) { .argv = m->run->argv, .env = env, .timeout_ms = m->run->timeout * 1000, .name = name,
							      .id = id, .of = m->run->has.of ? m->run->of : NULL, .project = project });
}

/* The pmfd of a container is reached through its sc_zonesd. */
static int connect_pmfd(const struct method *m, struct vl_client **ret, struct err *err)
{
	_cleanup_free_ char *path = m->run->has.container ? xasprintf("%s/%s/pmfd.sock", path_state(PATH_CONTAINERS_RUN), m->run->container) : NULL;

	return vl_client_new(m->methods->node->loop, path ? path : path_state(PATH_PMFD_SOCK), ret, err);
}

static void give_order(struct method *m)
{
	struct err err = { 0 };

	if (connect_pmfd(m, &m->client, &err) < 0)
		refused(m, err.text, false);
	else
		vl_client_call(m->client, "org.parhelion.Pmf.Run", run_parameters(m), false, on_reply, m);
}

/* A killed method ends as any other, through on_reply().  0 killed: pmfd has not read the order to run it yet, so retry. */
static void on_killed(void *ctx, const char *error, json_t *params, bool continues)
{
	_cleanup_shape_ const struct pmf_kill_run_reply *reply = pmf_kill_run_reply_read(params);
	struct method *m = ctx;

	(void)continues;
	vl_client_free(m->killer);
	m->killer = NULL;
	m->kill = error || reply->killed == 0;
	if (m->kill)
		step_soon(m->methods, RETRY_MS);
}

static void give_order_to_kill(struct method *m)
{
	_cleanup_free_ char *id = run_id(m);

	if (connect_pmfd(m, &m->killer, NULL) < 0)
		step_soon(m->methods, RETRY_MS);
	else
		vl_client_call(m->killer, "org.parhelion.Pmf.KillRun", ju_pack("{ss}", "id", id), false, on_killed, m);
}

/* 0 found: pmfd has not read the order to run the method yet, so retry. */
static void on_frozen(void *ctx, const char *error, json_t *params, bool continues)
{
	_cleanup_shape_ const struct pmf_freeze_run_reply *reply = pmf_freeze_run_reply_read(params);
	struct method *m = ctx;

	(void)continues;
	m->freeze_due |= error ? streq(error, "org.parhelion.Disconnected") : reply->found == 0 && !m->result;
	vl_client_free(m->freezer);
	m->freezer = NULL;
	if (m->freeze_due)
		step_soon(m->methods, RETRY_MS);
}

static void give_order_to_freeze(struct method *m)
{
	_cleanup_free_ char *id = run_id(m);

	if (connect_pmfd(m, &m->freezer, NULL) < 0) {
		step_soon(m->methods, RETRY_MS);
		return;
	}
	m->freeze_due = false;
	vl_client_call(m->freezer, "org.parhelion.Pmf.FreezeRun", ju_pack("{ss,sb}", "id", id, "frozen", m->frozen), false, on_frozen, m);
}

static void method_begin(struct methods *methods, json_t *run /* taken */, bool kill)
{
	struct method *m = xcalloc(1, sizeof *m);

	*m = (struct method) { .next = methods->running, .methods = methods, .run = method_run_read(run),
			       .since_ms = uv_now(methods->node->loop), .kill = kill };
	json_decref(run);
	methods->running = m;
}

static void begin_all(struct methods *methods)
{
	json_t *run;

	while ((run = method_queue_next(&methods->queue)))
		method_begin(methods, run, false);
}

static void begin_waiting(struct methods *methods)
{
	uint64_t now = uv_now(methods->node->loop);

	begin_all(methods);
	if (!method_queue_holds_monitors(&methods->queue)) {
		methods->release_ms = 0;
		return;
	}
	if (!methods->release_ms)
		methods->release_ms = now + MONITORS_WAIT_MS;
	if (now < methods->release_ms) {
		step_soon(methods, methods->release_ms - now);
		return;
	}
	methods->release_ms = 0;
	method_queue_release_monitors(&methods->queue);
	begin_all(methods);
}

/* Servers count their processors when they start. */
static bool awaits_project(const struct method *m)
{
	struct node *node = m->methods->node;
	_cleanup_free_ char *project = project_of(m);

	if (!project || uv_now(node->loop) - m->since_ms >= PROJECT_WAIT_MS || projects_are_set(node->projects, project))
		return false;
	step_soon(m->methods, RETRY_MS);
	return true;
}

static bool is_first_of_stop(const struct method *m)
{
	return strieq(m->run->method, "Monitor_stop") || streq(m->run->method, DRAIN) || strieq(m->run->method, "Stop");
}

static bool awaits_files(const struct method *m)
{
	struct files *files = m->methods->node->files;
	bool stops = !m->run->last && !m->run->has.container && is_first_of_stop(m);

	if (is_start(m) ? !files_hold(files, m->run->rg) : !stops || !files_hold_stop(files, m->run->rg))
		return false;
	step_soon(m->methods, RETRY_MS);
	return true;
}

/* A scalable service can bind its address only when this node has it.  A watched method waits for a look at the kernel. */
static bool is_held(struct method *m)
{
	if ((is_start(m) && (scaler_holds(m->methods->node->scaler, m->run->rs) || awaits_project(m))) || awaits_files(m))
		return true;
	return watch_of(m) && !footprint_open(watch_of(m), &m->window, m->run->run, m->run->rs, m->run->watch);
}

static void start_waiting(uv_timer_t *timer)
{
	struct methods *methods = timer->data;

	begin_waiting(methods);
	methods_follow_freeze(methods->node);
	for (struct method *m = methods->running, *next; m; m = next) {
		next = m->next;
		if (m->ended) {
			report_end(m);
			continue;
		}
		if (m->client && m->freeze_due && !m->freezer)
			give_order_to_freeze(m);
		else if (m->freeze_due && !m->client)
			step_soon(methods, RETRY_MS);
		if (m->kill && !m->client)
			finish_failed(m, "it was killed before it started", false);
		else if (!m->client && !is_held(m))
			give_order(m);
		else if (m->kill && !m->killer)
			give_order_to_kill(m);
	}
}

void methods_run(struct node *node, const json_t *run)
{
	struct methods *methods = methods_of(node);

	method_queue_add(&methods->queue, run);
	step_soon(methods, 0);
}

void methods_follow_freeze(struct node *node)
{
	const struct rgm *rgm = engine_rgm(node->engine);
	struct method *first = node->methods ? node->methods->running : NULL;
	bool any = first && rgm_is_frozen(rgm, NULL);

	for (struct method *m = first; m; m = m->next) {
		bool frozen = any && !m->run->last && rgm_is_frozen(rgm, m->run->rg);

		if (frozen == m->frozen)
			continue;
		log_info("the time limit of %s of %s %s", m->run->method, m->run->rs,
			 frozen ? "stands still, because a cluster file system or global device fails over" : "runs again");
		m->frozen = frozen;
		m->freeze_due = true;
		step_soon(node->methods, 0);
	}
}

void methods_go_on(void *ctx)
{
	struct node *node = ctx;

	if (node->methods)
		step_soon(node->methods, 0);
}

void methods_kill(struct node *node, const struct method_kill *kill)
{
	struct methods *methods = methods_of(node);
	json_t *waiting = method_queue_take(&methods->queue, kill->run);

	if (waiting)
		method_begin(methods, waiting, true);
	for (struct method *m = methods->running; m; m = m->next)
		if (m->run->run == kill->run)
			m->kill = true;
	step_soon(methods, 0);
}
