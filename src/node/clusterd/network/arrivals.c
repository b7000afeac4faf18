/* One resource at a time, because the worker threads also write the disk.  Others are checked by their Start
 * alone. */
#include "node/clusterd/network/arrivals.h"

#include "base/shapes/daemons.h"
#include "base/shapes/effects.h"
#include "core/rgm/message.h"
#include "network/net/early_probe.h"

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

	free(a->resource);
	strlist_done(&a->addresses);
	*a = (struct arrivals){ 0 };
}

static void begin(struct arrivals *a, uv_loop_t *loop, const struct rgm *rgm, const char *resource)
{
	if (a->busy)
		return;
	rgm_arriving_addresses(rgm, resource, &a->addresses);
	if (!a->addresses.n)
		return;
	a->busy = true;
	a->resource = xstrdup(resource);
	a->work.data = a;
	(void)uv_queue_work(loop, &a->work, probe, on_probed); /* fails only without a callback */
}

/* The address is free when another node has stopped it, and at the latest when its group begins here. */
void arrivals_look(struct arrivals *a, uv_loop_t *loop, const struct rgm *rgm,
		   const struct engine_update *update)
{
	FOR_EACH_READ(tracked_entry, entry, update->journal)
		if (streq(entry->msg.t, rgm_messages[RGM_REPORT].name) && entry->from != rgm_self(rgm))
			FOR_EACH_READ(ended_method, ended, entry->msg.runs)
				if (ended->ok && streq(ended->method, "Stop"))
					begin(a, loop, rgm, ended->rs);
	FOR_EACH_READ(method_run, run, update->run)
		if (streq(run->method, "Prenet_start"))
			begin(a, loop, rgm, run->rs);
}
