#include "observe/web/root/logouts.h"

#include "base/log.h"
#include "observe/web/logout_list.h"
#include "observe/web/root/jobs.h"
#include "observe/web/root/sessions.h"
#include "observe/web/web.h"

#define KEEP_S	     (SESSION_S + 2L * TICKET_S) /* a login lasts so long on a node whose clock is late */
#define RETRY_MS     1000
#define RETRY_MAX_MS 15000
#define JOB_LIMIT_S  20
#define UNTOLD_MAX   1024 /* ids; above that, those that the answering nodes have got are not repeated */

struct logouts {
	uv_timer_t retry;
	logouts_told_fn *told;
	void *ctx;
	json_t *untold;	  /* id -> the time until which a node may need it */
	json_t *waiting;  /* requests for the next job */
	json_t *sent;	  /* the part of untold that the running job has; NULL: no job runs */
	json_t *answered; /* requests of the running job */
	uint64_t misses;  /* retries since the last logout; the pause grows with this count */
};

static void tell_nodes(struct logouts *logouts);

static void on_retry(uv_timer_t *timer)
{
	tell_nodes(timer->data);
}

static uint64_t next_pause_ms(struct logouts *logouts)
{
	uint64_t ms = RETRY_MS * (1 + (uint64_t)logouts->misses++ / TICKET_S);

	return MIN(ms, (uint64_t)RETRY_MAX_MS);
}

static void on_job_done(void *ctx, unsigned status, const char *body)
{
	struct logouts *logouts = ctx;
	_cleanup_json_ json_t *sent = TAKE_PTR(logouts->sent), *answered = TAKE_PTR(logouts->answered);
	const char *id;
	json_t *until;

	json_object_foreach(sent, id, until)
		if (status == 200 || time(NULL) > json_integer_value(until) ||
		    json_object_size(logouts->untold) > UNTOLD_MAX)
			json_object_del(logouts->untold, id);
	if (status != 200 && json_array_size(answered))
		log_notice("a logout has not reached all nodes, and is repeated: %s", body);
	for (size_t i = 0; i < json_array_size(answered); i++)
		logouts->told(logouts->ctx, json_array_get(answered, i));
	if (json_array_size(logouts->waiting))
		uv_timer_start(&logouts->retry, on_retry, 0, 0);
	else if (json_object_size(logouts->untold))
		uv_timer_start(&logouts->retry, on_retry, next_pause_ms(logouts), 0);
}

static void tell_nodes(struct logouts *logouts)
{
	_cleanup_free_ char *body = ju_dump(logouts->untold);
	_cleanup_json_ json_t *order = web_order_json(&(struct web_order){
		.user = "", .address = "", .method = "DELETE", .path = WEB_API "session", .body = body });
	int r;

	uv_timer_stop(&logouts->retry);
	logouts->sent = json_copy(logouts->untold);
	logouts->answered = logouts->waiting;
	logouts->waiting = json_array();
	r = job_start(logouts->retry.loop, order, JOB_LIMIT_S, on_job_done, logouts);
	if (r < 0)
		on_job_done(logouts, 0, strerror(-r));
}

void logouts_add(struct logouts *logouts, const struct strlist *ids, json_t *request)
{
	FOR_ALL(id, *ids) {
		int r = logout_list_add(id);

		if (r < 0)
			log_err("cannot note a logout, so its ticket stays valid on this node: %s",
				strerror(-r));
		ju_set_int(logouts->untold, id, time(NULL) + KEEP_S);
	}
	ju_push(logouts->waiting, request);
	logouts->misses = 0;
	if (!logouts->sent)
		tell_nodes(logouts);
}

void logouts_expire(void)
{
	logout_list_forget(time(NULL) - KEEP_S);
}

struct logouts *logouts_new(uv_loop_t *loop, logouts_told_fn *told, void *ctx)
{
	struct logouts *logouts = xcalloc(1, sizeof *logouts);
	int r = logout_list_create();

	if (r < 0)
		log_err("cannot create the list of logouts, so tickets outlive them: %s", strerror(-r));
	*logouts = (struct logouts){
		.told = told, .ctx = ctx, .untold = json_object(), .waiting = json_array()
	};
	uv_timer_init(loop, &logouts->retry);
	logouts->retry.data = logouts;
	return logouts;
}
