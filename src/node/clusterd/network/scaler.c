#include "node/clusterd/network/scaler.h"

#include <poll.h>
#include <stdatomic.h>
#include <stdio.h>

#include "base/json.h"
#include "base/log.h"
#include "network/net/dispatch/connections.h"

#define SWEEP_MS 1000                   /* the kernel has no event for a changed setting or for the end of a connection */
#define COUNT_MS 5000                   /* between two counts of the connections; each change is a message to all nodes */
#define END_WAIT_MS 200                 /* for the worker, when the node leaves */

struct scaler {
	uv_loop_t *loop;
	uint32_t self;
	void   (*changed)(void *ctx);
	scaler_probed_fn *probed;
	void    *ctx;
	json_t  *services, *applied;            /* as of rgm_scalable(): now, and given to the worker */
	struct dispatch_paths paths;
	bool     paths_changed, again, ended;
	bool     sweeps;                        /* the worker only compares the kernel with an unchanged plan */
	uv_timer_t timer;
	json_t  *connections;                   /* scaler_connections() */
	uint64_t count_due_ms;
	/* the worker's; the loop does not touch them while busy */
	bool     busy;
	atomic_bool working;                    /* busy, and the worker has not finished */
	uv_work_t work;
	struct dispatch_kernel *kernel;
	struct dispatch_plan *plan;
	struct dispatch_paths plan_paths;
	char    *unreached[DISPATCH_GROUPS];    /* for each group of the plan */
	bool     counts, counted;               /* the worker shall count the connections; it has */
	uint32_t connection_counts[DISPATCH_GROUPS];
	struct err err;
	char     told[sizeof ((struct err *)0)->text];  /* the last error, which is logged once */
};

static void begin(struct scaler *s);

static void on_work(uv_work_t *work)
{
	struct scaler *s = work->data;

	s->err = (struct err) { 0 };
	(void)dispatch_kernel_apply(s->kernel, s->plan, &s->plan_paths, &s->err);
	/* A node that is not set up may miss the answers, and would blame another one. */
	if (!s->err.code)
		dispatch_kernel_probe(s->kernel, s->plan, s->unreached);
	s->counted = s->counts && connections_count(s->plan, s->connection_counts) == 0;
	s->working = false;
}

/* Only sweeps count, so that no start of an instance waits for it.  Until then, new services have no number. */
static void keep_connections(struct scaler *s)
{
	json_t *kept = json_object();

	for (size_t g = 0; g < s->plan->group_count; g++) {
		const char *name = s->plan->groups[g].name;

		if (s->counted)
			ju_set_int(kept, name, s->connection_counts[g]);
		else if (!s->counts && json_object_get(s->connections, name))
			ju_set_int(kept, name, ju_int(s->connections, name, 0));
	}
	json_decref(s->connections);
	s->connections = kept;
	if (s->counts)
		s->count_due_ms = uv_now(s->loop) + COUNT_MS;
}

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
	if (s->sweeps && *dispatch_kernel_repaired(s->kernel))
		log_warn("Scalable services: %s was changed by other software; it is repaired", dispatch_kernel_repaired(s->kernel));
	(void)snprintf(s->told, sizeof s->told, "%s", s->err.code ? s->err.text : "");
	for (size_t g = 0; g < s->plan->group_count; g++) {
		_cleanup_free_ char *fault = TAKE_PTR(s->unreached[g]);

		if (!s->ended)
			s->probed(s->ctx, s->plan->groups[g].name, s->plan->groups[g].probe, fault ?: "");
	}
	keep_connections(s);
	s->plan = dispatch_plan_free(s->plan);
	s->busy = false;
	if (json_array_size(s->applied) || dispatch_kernel_waits(s->kernel))
		uv_timer_start(&s->timer, on_timer, SWEEP_MS, 0);
	begin(s);
	s->changed(s->ctx);
}

static void begin(struct scaler *s)
{
	if (s->busy || s->ended || (!s->again && json_equal(s->services, s->applied) && (!s->paths_changed || !json_array_size(s->services))))
		return;
	s->busy = true;
	s->working = true;
	s->sweeps = !s->paths_changed && json_equal(s->services, s->applied);
	s->counts = s->sweeps && json_array_size(s->services) && uv_now(s->loop) >= s->count_due_ms;
	s->paths_changed = s->again = false;
	json_decref(s->applied);
	s->applied = json_incref(s->services);
	s->plan = dispatch_plan_without(s->services, s->self, s->paths.apart);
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

json_t *scaler_services(const struct scaler *s) { return s->services; }
const char *scaler_fault(const struct scaler *s) { return s->told; }
json_t *scaler_connections(const struct scaler *s) { return json_object_size(s->connections) ? s->connections : NULL; }

bool scaler_holds(const struct scaler *s, const char *resource)
{
	bool pending = s->busy && !(s->sweeps && json_equal(s->services, s->applied));
	_cleanup_shape_ const struct scalable_service_list *services = pending ? scalable_service_list_read(s->services) : NULL;

	return services && FIND(*services, name, resource);
}

void scaler_end(struct scaler *s)
{
	const struct dispatch_plan none = { 0 };

	uv_timer_stop(&s->timer);
	for (unsigned ms = 0; ms < END_WAIT_MS && s->working; ms++)
		(void)poll(NULL, 0, 1);
	s->ended = true;
	if (!s->working && json_array_size(s->applied))
		(void)dispatch_kernel_apply(s->kernel, &none, &s->paths, NULL);
}

struct scaler *scaler_new(uv_loop_t *loop, uint32_t self, void (*changed)(void *ctx), scaler_probed_fn *probed, void *ctx)
{
	struct scaler *s = xcalloc(1, sizeof *s);

	s->loop = loop;
	s->self = s->paths.self = self;         /* after a boot the services are known before the paths */
	s->changed = changed;
	s->probed = probed;
	s->ctx = ctx;
	s->services = json_array();
	s->applied = json_array();
	s->kernel = dispatch_kernel_new();
	s->work.data = s->timer.data = s;
	uv_timer_init(loop, &s->timer);
	return s;
}
