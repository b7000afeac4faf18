/* One resource at a time, because the worker threads also write the disk.  Others are checked by their Start
 * alone. */
#include "node/clusterd/network/arrivals.h"

#include "base/shapes/daemons.h"
#include "base/shapes/effects.h"
#include "core/rgm/message.h"
#include "network/net/early_probe.h"

#define SAME_MOVE_MS 100 /* a second probe within this time would only make Start wait longer */

static void probe(uv_work_t *work)
{
	const struct arrivals *a = work->data;
	_cleanup_free_ struct announce_target *targets = xcalloc(a->addresses.n, sizeof *targets);
	_cleanup_(net_freep) struct net *net = NULL;
	size_t n = 0;

	if (net_new(&net, NULL) < 0)
		return;
	FOR_ALL(address, a->addresses) {
		const struct net_if *on;
		unsigned prefix;

		if (net_ip_parse(address, &targets[n].ip) &&
		    net_choose(net, &targets[n].ip, NULL, &on, &prefix, NULL) == 0)
			targets[n++].on = *on;
	}
	if (n)
		early_probe_run(a->resource, targets, n);
}

static void on_probed(uv_work_t *work, int status)
{
	struct arrivals *a = work->data;

	strlist_done(&a->addresses);
	a->busy = false;
}

static void begin(struct arrivals *a, uv_loop_t *loop, const struct rgm *rgm, const char *resource)
{
	if (a->busy ||
	    (a->resource && streq(a->resource, resource) && uv_now(loop) - a->began_ms < SAME_MOVE_MS))
		return;
	rgm_arriving_addresses(rgm, resource, &a->addresses);
	if (!a->addresses.n)
		return;
	a->busy = true;
	a->began_ms = uv_now(loop);
	free(a->resource);
	a->resource = xstrdup(resource);
	a->work.data = a;
	(void)uv_queue_work(loop, &a->work, probe, on_probed); /* fails only without a callback */
}

/* The address is free when the Stop of another node says so, and at the latest when its start begins here. */
void arrivals_look(struct arrivals *a, uv_loop_t *loop, const struct rgm *rgm,
		   const struct engine_update *update)
{
	FOR_EACH_READ(tracked_entry, entry, update->journal)
		if (streq(entry->msg.t, rgm_messages[RGM_STATUS].name) && entry->from != rgm_self(rgm) &&
		    streq(entry->msg.status, "OFFLINE"))
			begin(a, loop, rgm, entry->msg.rs);
	FOR_EACH_READ(method_run, run, update->run)
		if (streq(run->method, "Prenet_start") || streq(run->method, "Start"))
			begin(a, loop, rgm, run->rs);
}
