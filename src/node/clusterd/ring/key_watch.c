#include "node/clusterd/ring/key_watch.h"

#include <errno.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/paths.h"
#include "node/clusterd/jobs/launch.h"
#include "node/clusterd/node.h"
#include "node/failfastd/failfast.h"

#define SETTLED_MS    1000 /* between two looks */
#define ROTATING_MS   100
#define OLD_KEY_MS    5000  /* it is accepted for so long after corosync has the new one */
#define UNFINISHED_MS 30000 /* then the status says that a rotation is stuck */
#define FOREIGN_MS    10000 /* after the last beat; longer than the longest pause between two */
#define DRBD_REKEY    PREFIX_LIB "/rgm/types/devicegroup/drbd_rekey"

typedef int step_fn(struct err *err);

struct key_watch {
	struct node *node;
	const struct failfast_keying *shown;
	struct cluster_keys keys; /* failfastd was told these */
	uint64_t number;	  /* with this number */
	bool ring_is_behind;	  /* corosync may have another key */
	bool drbd_is_behind, drbd_runs;
	uint64_t changed_ms, ring_ms; /* when the keys have changed; when corosync was last behind or busy */
	nodeset foreign;
	struct err told;
	uv_timer_t timer;
	uv_process_t drbd;
	/* The worker owns the rest while it runs. */
	uv_work_t work;
	step_fn *step; /* NULL: it only reads */
	struct cluster_keys read;
	struct err err;
};

static bool is_switched(const struct key_watch *w)
{
	return w->keys.other.len && !w->keys.is_staged;
}

static bool failfastd_has_keys(const struct key_watch *w)
{
	return atomic_load(&w->shown->number) == w->number;
}

static void tell_keys(struct key_watch *w)
{
	w->changed_ms = uv_now(w->node->loop);
	w->number = clock_ns(CLOCK_MONOTONIC); /* differs from those before a rejoin, too */
	leaselink_tell_keys(w->node->lease, &w->keys, w->number);
}

/* ---- what derives from the key ---- */

static void on_drbd_closed(uv_handle_t *process)
{
	((struct key_watch *)process->data)->drbd_runs = false;
}

static void on_drbd_end(uv_process_t *process, int64_t status, int signal)
{
	if (status || signal)
		log_err("a DRBD pair keeps its old secret, and may not connect again: run " DRBD_REKEY);
	uv_close((uv_handle_t *)process, on_drbd_closed);
}

/* A node that is no member sets up its pairs anew when it joins. */
static void rekey_drbd(struct key_watch *w)
{
	static char *argv[] = { (char *)"drbd_rekey", NULL };
	const uv_process_options_t options = { .file = DRBD_REKEY, .args = argv, .exit_cb = on_drbd_end };

	if (!w->drbd_is_behind || w->drbd_runs || !engine_is_ready(w->node->engine))
		return;
	w->drbd_is_behind = false;
	w->drbd_runs = true;
	w->drbd.data = w;
	if (launch(w->node->loop, &w->drbd, &options) < 0)
		on_drbd_end(&w->drbd, LAUNCH_FAILED, 0);
}

/* A reload makes all nodes of the ring read their key files.  So it waits until all members have switched. */
static void update_ring(struct key_watch *w, bool others_have_switched)
{
	const struct cmm *cmm = engine_cmm(w->node->engine);
	nodeset others = cmm_membership(cmm)->members & ~node_bit(w->node->self);
	bool all_have_switched = failfastd_has_keys(w) && !(others & ~atomic_load(&w->shown->signs_own));
	struct nodelist *list = w->node->nodelist;

	if (list && w->ring_is_behind && all_have_switched)
		nodelist_reload(list);
	if (w->ring_is_behind || (list && nodelist_is_busy(list)))
		w->ring_ms = uv_now(w->node->loop);
	w->ring_is_behind &= !all_have_switched;
	if (list)
		nodelist_hold(list, w->ring_is_behind || others_have_switched);
}

/* ---- the files ---- */

/* A key that somebody has put there by hand waits for the next start: the other nodes would not know it. */
static bool follows_from(const struct cluster_keys *now, const struct cluster_keys *before)
{
	return key_equal(&now->own, &before->own) ||
	       (before->is_staged && key_equal(&now->own, &before->other)) ||
	       (!now->is_staged && key_equal(&now->other, &before->own));
}

static void take_keys(struct key_watch *w)
{
	if (!w->err.code && !follows_from(&w->read, &w->keys))
		(void)err_set(&w->err, -EINVAL,
			      PMF_KEY_FILE
			      " was replaced by hand: put the old file back, and use cluster rotate-key");
	if (w->err.code && !streq(w->err.text, w->told.text))
		log_err("%s", w->err.text);
	w->told = w->err;
	if (w->err.code ||
	    (key_equal(&w->read.own, &w->keys.own) && key_equal(&w->read.other, &w->keys.other)))
		return;
	if (!key_equal(&w->read.own, &w->keys.own)) {
		log_notice("this node now has the key %s", key_id_of(&w->read.own).text);
		w->ring_is_behind = w->drbd_is_behind = true;
	}
	w->keys = w->read;
	tell_keys(w);
}

static void look_for_foreign_keys(struct key_watch *w)
{
	uint64_t raw_ms = clock_ms(CLOCK_MONOTONIC_RAW);
	const struct cmm *cmm = engine_cmm(w->node->engine);
	nodeset now = 0;

	FOR_EACH_NODE(id, cmm_config_votes(cmm)->configured & ~cmm_view(cmm)) {
		uint64_t heard_ms = atomic_load(&w->shown->foreign_ns[id]) / NS_PER_MS;

		now |= heard_ms && heard_ms + FOREIGN_MS > raw_ms ? node_bit(id) : 0;
	}
	FOR_EACH_NODE(id, now & ~w->foreign)
		log_tagged("Cluster.CMM", LOG_ERR, "Node %s runs, but has another key than this node",
			   rgm_node_name(engine_rgm(w->node->engine), id));
	w->foreign = now;
}

static void work(uv_work_t *work)
{
	struct key_watch *w = work->data;

	w->err = (struct err){ 0 };
	if (!w->step || w->step(&w->err) == 0)
		(void)cluster_keys_read(&w->read, &w->err);
}

static void on_timer(uv_timer_t *timer);

static void on_worked(uv_work_t *work, int status)
{
	struct key_watch *w = work->data;
	bool others_have_switched;

	if (w->node->off)
		return;
	take_keys(w);
	others_have_switched =
		w->keys.is_staged && failfastd_has_keys(w) && atomic_load(&w->shown->signs_other);
	update_ring(w, others_have_switched);
	rekey_drbd(w);
	look_for_foreign_keys(w);
	if (others_have_switched)
		w->step = cluster_keys_switch;
	else if (is_switched(w) && uv_now(work->loop) >= w->ring_ms + OLD_KEY_MS)
		w->step = cluster_keys_settle;
	else
		w->step = NULL;
	(void)uv_timer_start(&w->timer, on_timer, w->keys.other.len ? ROTATING_MS : SETTLED_MS, 0);
}

static void on_timer(uv_timer_t *timer)
{
	struct key_watch *w = timer->data;

	(void)uv_queue_work(timer->loop, &w->work, work, on_worked); /* fails only without a callback */
}

struct key_watch *key_watch_new(struct node *node, const struct cluster_keys *keys)
{
	struct key_watch *w = xcalloc(1, sizeof *w);

	w->node = node;
	w->shown = &leaselink_shown(node->lease)->keying;
	w->keys = *keys;
	w->ring_is_behind = is_switched(w); /* corosync may have started before the switch */
	w->timer.data = w->work.data = w;
	if (keys->other.len)
		tell_keys(w);
	(void)uv_timer_init(node->loop, &w->timer);
	(void)uv_timer_start(&w->timer, on_timer, ROTATING_MS, 0);
	return w;
}

void key_watch_status(const struct key_watch *w, json_t *status)
{
	_cleanup_(strlist_done) struct strlist differs = { 0 };
	struct key_id own = key_id_of(&w->keys.own), other = key_id_of(&w->keys.other);
	bool has_other = w->keys.other.len && failfastd_has_keys(w);

	FOR_EACH_NODE(id, w->foreign & ~cmm_view(engine_cmm(w->node->engine)))
		strlist_add(&differs, rgm_node_name(engine_rgm(w->node->engine), id));
	ju_set_new(status, "key",
		   key_status_json(&(struct key_status){
			   .id = own.text,
			   .next_id = has_other && w->keys.is_staged ? other.text : NULL,
			   .old_id = is_switched(w) ? other.text : NULL,
			   .unfinished =
				   w->keys.other.len && uv_now(w->node->loop) > w->changed_ms + UNFINISHED_MS,
			   .differs = differs }));
}
