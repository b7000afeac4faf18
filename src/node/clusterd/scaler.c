#include "node/clusterd/scaler.h"

#include <stdio.h>

#include "base/json.h"
#include "base/log.h"

#define LOOK_AGAIN_MS 2000              /* while an address is kept only for its last connections */

struct scaler {
	uv_loop_t *loop;
	uint32_t self;
	void   (*changed)(void *ctx);
	void    *ctx;
	json_t  *services, *applied;            /* as of rgm_scalable(): now, and given to the worker */
	struct dispatch_paths paths;
	bool     paths_changed, again;
	uv_timer_t timer;
	/* the worker's; the loop does not touch them while busy */
	bool     busy;
	uv_work_t work;
	struct dispatch_kernel *kernel;
	struct dispatch_plan *plan;
	struct dispatch_paths plan_paths;
	struct err err;
	char     told[sizeof ((struct err *)0)->text];  /* the last error, which is logged once; the next change tries again */
};

static void begin(struct scaler *s);

static void on_work(uv_work_t *work)
{
	struct scaler *s = work->data;

	s->err = (struct err) { 0 };
	(void)dispatch_kernel_apply(s->kernel, s->plan, &s->plan_paths, &s->err);
}

/* The kernel has no event for the end of a connection. */
static void on_timer(uv_timer_t *timer)
{
	struct scaler *s = timer->data;

	s->again = true;
	begin(s);
}

static void on_done(uv_work_t *work, int status)
{
	struct scaler *s = work->data;

	(void)status;
	if (s->err.code && !streq(s->err.text, s->told))
		log_err("Scalable services: %s", s->err.text);
	(void)snprintf(s->told, sizeof s->told, "%s", s->err.code ? s->err.text : "");
	s->plan = dispatch_plan_free(s->plan);
	s->busy = false;
	if (dispatch_kernel_waits(s->kernel))
		uv_timer_start(&s->timer, on_timer, LOOK_AGAIN_MS, 0);
	begin(s);
	s->changed(s->ctx);
}

static void begin(struct scaler *s)
{
	if (s->busy || (!s->again && json_equal(s->services, s->applied) && (!s->paths_changed || !json_array_size(s->services))))
		return;
	s->busy = true;
	s->paths_changed = s->again = false;
	json_decref(s->applied);
	s->applied = json_incref(s->services);
	s->plan = dispatch_plan_new(s->services, s->self);
	s->plan_paths = s->paths;
	uv_queue_work(s->loop, &s->work, on_work, on_done);
}

void scaler_look(struct scaler *s, const struct rgm *rgm)
{
	json_t *services = rgm_scalable(rgm);

	json_decref(s->services);
	s->services = services;
	begin(s);
}

void scaler_paths(struct scaler *s, const struct dispatch_paths *paths)
{
	if (memcmp(&s->paths, paths, sizeof *paths) == 0)
		return;
	s->paths = *paths;
	s->paths_changed = true;
	begin(s);
}

bool scaler_holds(const struct scaler *s, const char *resource)
{
	_cleanup_shape_ const struct scalable_service_list *services = s->busy ? scalable_service_list_read(s->services) : NULL;

	return services && FIND(*services, name, resource);
}

void scaler_end(struct scaler *s)
{
	const struct dispatch_plan none = { 0 };

	if (!s->busy && json_array_size(s->applied))
		(void)dispatch_kernel_apply(s->kernel, &none, &s->paths, NULL);
}

struct scaler *scaler_new(uv_loop_t *loop, uint32_t self, void (*changed)(void *ctx), void *ctx)
{
	struct scaler *s = xcalloc(1, sizeof *s);

	s->loop = loop;
	s->self = self;
	s->changed = changed;
	s->ctx = ctx;
	s->services = json_array();
	s->applied = json_array();
	s->kernel = dispatch_kernel_new();
	s->work.data = s->timer.data = s;
	uv_timer_init(loop, &s->timer);
	return s;
}
