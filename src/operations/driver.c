#include "operations/driver.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/paths.h"
#include "base/program.h"
#include "base/varlink.h"
#include "core/ccr/ccr.h"
#include "scha_err.h"

#define METHOD(name) "org.parhelion.Cluster." name
#define QUERY_MS     60000
#define AGAIN_MS     500 /* after a request without an answer */

static int query(const char *method, json_t *params, json_t **ret, struct err *err)
{
	return vl_call_sync(path_state(PATH_CLUSTERD_SOCK), method, params, QUERY_MS, ret, NULL, err);
}

static void forget_scene(struct operation_driver *d)
{
	shape_free(TAKE_PTR(d->scene.config));
	shape_free(TAKE_PTR(d->scene.status));
	shape_free(TAKE_PTR(d->operation));
	shape_free(TAKE_PTR(d->work));
	shape_free(TAKE_PTR(d->focus));
}

/* The first operation creates the table. */
static int query_table(json_t **ret, struct err *err)
{
	_cleanup_free_ char *error = NULL;
	int r = vl_call_sync(path_state(PATH_CLUSTERD_SOCK), METHOD("GetTable"),
			     ju_pack("{ss}", "table", OPERATION_TABLE), QUERY_MS, ret, &error, err);

	return error && streq(error, METHOD("NotFound")) ? 0 : r;
}

/* The record comes first, so the view is never older than it. */
int driver_look(struct operation_driver *d, struct err *err)
{
	_cleanup_json_ json_t *table = NULL, *config = NULL, *status = NULL;
	int r = d->scene.only_prints ? 0 : query_table(&table, err);

	r = r ?: query(METHOD("Config"), NULL, &config, err) ?: query(METHOD("Status"), NULL, &status, err);
	if (r < 0)
		return r;
	forget_scene(d);
	if (table) {
		json_decref(d->table);
		d->table = json_incref(ju_obj(table, "data"));
	}
	d->scene.table = d->table;
	d->scene.config = config_reply_read(config);
	d->scene.status = status_reply_read(status);
	d->scene.now_ms = monotonic_ms();
	d->operation = operation_table_get(d->table, d->scene.subject);
	d->work = operation_work_get(d->table, d->scene.subject);
	d->focus = operation_focus_read(d->work->facts);
	return 0;
}

/* The history names the user who has begun the operation.  The commits for a service or a node are one change
 * there, so that "cluster undo" takes back all of them. */
static json_t *request_params(const struct operation_driver *d, const struct operation_effect *effect)
{
	const char *by = d->operation->by;
	const struct subject subject = subject_of(d->scene.subject);
	int64_t run = subject.sort == SUBJECT_SERVICE || subject.sort == SUBJECT_NODE
			      ? d->work->run
			      : (int64_t)clock_ns(CLOCK_REALTIME);

	if (*d->work->message)
		ju_set_str(effect->request, "message", d->work->message);
	return ju_pack("{sO,ss,sI,ss*}", "request", effect->request, "cmd", effect->cmd ?: d->work->cmd,
		       "run", (json_int_t)run, "person", *by && !text_after(by, "root@") ? by : NULL);
}

static int call(struct operation_driver *d, const struct operation_effect *effect)
{
	bool explains = effect->kind == OPERATION_EXPLAIN;
	_cleanup_json_ json_t *reply = NULL;
	struct err err = { 0 };
	int r = vl_call_sync(path_state(PATH_CLUSTERD_SOCK), explains ? METHOD("Explain") : METHOD("Request"),
			     explains ? json_incref(effect->request) : request_params(d, effect),
			     (int)MIN(effect->limit_ms ?: INT32_MAX, (int64_t)INT32_MAX), &reply, NULL, &err);
	int64_t code = r == 0 ? 0 : ju_int(reply, "code", SCHA_ERR_ACCESS);

	if (r == -ETIMEDOUT && effect->limit_ms) {
		operation_answered(&d->memory, effect, SCHA_ERR_TIMEOUT, "the time is over", NULL);
		return 0;
	}
	if (r < 0 && (r != -EREMOTEIO || code == SCHA_ERR_RECONF || effect->kind == OPERATION_WRITE))
		return AGAIN_MS;
	if (effect->kind != OPERATION_WRITE)
		operation_answered(&d->memory, effect, code, err.text, reply);
	return 0;
}

/* The verdict needs a simulation of the cluster, which only the commands have. */
static int check_stop(struct operation_driver *d, const struct operation_effect *effect)
{
	static const char clnode[] = PREFIX_BIN "/clnode";
	const char *node = ju_str(effect->request, "node", "");
	_cleanup_free_ char *output = NULL;
	_cleanup_json_ json_t *verdict = NULL;
	int status;

	if (program_run((const char *[]){ clnode, "check-stop", "--json", "--", node, NULL }, &output,
			&status, NULL) == 0)
		verdict = json_loads(output, 0, NULL);
	operation_answered(&d->memory, effect, verdict ? 0 : SCHA_ERR_STATE,
			   "clnode check-stop has given no verdict; run it to see why", verdict);
	return 0;
}

/* Only the commands can compare an export with the cluster. */
static int pass(struct operation_driver *d, const struct operation_effect *effect)
{
	static const char cluster[] = PREFIX_BIN "/cluster";
	_cleanup_free_ char *serial = xasprintf("%" PRId64, d->operation->serial);
	_cleanup_close_ int output = memfd_create("pass", MFD_CLOEXEC);
	_cleanup_json_ json_t *answer = NULL;
	struct err err = { .text = "cluster " ARG_PASS
				   " has ended without an answer; see the log of the president" };
	int status = 0;

	if (output >= 0 &&
	    program_run_on((const char *[]){ cluster, ARG_PASS, serial, NULL }, -1, output, STDERR_FILENO,
			   &status, &err) == 0 &&
	    lseek(output, 0, SEEK_SET) == 0)
		answer = json_loadfd(output, 0, NULL);
	if (WIFEXITED(status) && WEXITSTATUS(status) == PASS_AGAIN)
		return AGAIN_MS;
	operation_answered(&d->memory, effect, answer ? 0 : SCHA_ERR_INTERNAL, err.text, answer);
	return 0;
}

int driver_act(struct operation_driver *d)
{
	_cleanup_(operation_effect_done) struct operation_effect effect;

	operation_next(&d->memory, &d->scene, &effect);
	if (!effect.request)
		return effect.pause_ms;
	if (effect.kind == OPERATION_CHECK_STOP)
		return check_stop(d, &effect);
	if (effect.kind == OPERATION_PASS)
		return pass(d, &effect);
	if (effect.kind != OPERATION_WRITE || !d->scene.only_prints)
		return call(d, &effect);
	operation_table_write(d->table, effect.request, d->operation->serial + 1, realtime_ms());
	return 0;
}

void driver_done(struct operation_driver *d)
{
	forget_scene(d);
	json_decref(d->table);
	operation_memory_done(&d->memory);
}
