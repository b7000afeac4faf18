/* Connects the engine to the parts of clusterd: carries out its updates in order, and gives it the results as
 * events.  All blocking work is elsewhere: disk and journal on worker threads, methods in pmfd, panic in
 * failfastd. */
#include "node/clusterd/node.h"

#include <errno.h>

#include "base/clock.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/log.h"
#include "core/ccr/bundle.h"
#include "core/dev/disktable.h"
#include "core/dev/inventory.h"
#include "core/dev/unclaimed.h"
#include "node/clusterd/api/availability.h"
#include "node/clusterd/disk/quarantine_file.h"
#include "node/clusterd/disk/space_watch.h"
#include "node/clusterd/jobs/boot_mounts.h"
#include "node/clusterd/jobs/files.h"
#include "node/clusterd/jobs/runners.h"
#include "node/clusterd/jobs/writers.h"
#include "node/clusterd/network/knocker.h"
#include "node/clusterd/network/waker.h"
#include "node/clusterd/rejoin.h"
#include "node/clusterd/ring/key_watch.h"
#include "node/clusterd/waiting_room.h"

struct engine_time node_now(void)
{
	return (struct engine_time){ .mono_ms = clock_ms(CLOCK_MONOTONIC), .wall_ms = realtime_ms() };
}

struct engine_time node_time(struct node *node)
{
	struct engine_time now;
	const struct cmm_lease *lease = leaselink_show(node->lease); /* first: it may wait */

	now = node_now();
	now.lease = lease;
	return now;
}

static void on_timer(uv_timer_t *timer)
{
	struct node *node = timer->data;
	struct engine_update u;

	node->timer_ms = 0;
	engine_timer(node->engine, node_time(node), &u);
	node_take(node, &u);
}

static void set_timer(struct node *node, uint64_t due_ms)
{
	uint64_t now = node_now().mono_ms;

	if (due_ms == node->timer_ms)
		return;
	node->timer_ms = due_ms;
	if (!due_ms) {
		uv_timer_stop(&node->timer);
		return;
	}
	uv_update_time(node->loop);
	uv_timer_start(&node->timer, on_timer, due_ms > now ? due_ms - now : 0, 0);
}

static int log_level(const char *name)
{
	static const struct {
		const char *name;
		int level;
	} levels[] = {
		{ "emerg", LOG_EMERG },	  { "error", LOG_ERR }, { "warning", LOG_WARNING },
		{ "notice", LOG_NOTICE }, { "info", LOG_INFO },
	};

	for (size_t i = 0; i < ARRAY_SIZE(levels); i++)
		if (streq(levels[i].name, name))
			return levels[i].level;
	return LOG_NOTICE;
}

static void stop_answered(struct node *node, const struct client_answer *answer)
{
	struct engine_update u;

	if (answer->code != 0) {
		log_err("this node does not stop: its resource groups could not be moved to other nodes: %s",
			answer->text);
		node->stopping = false;
		return;
	}
	if (*answer->text)
		log_warn("%s", answer->text);
	engine_leave(node->engine, node_time(node), &u);
	node_take(node, &u);
}

static void refresh_types(struct node *node)
{
	_cleanup_json_ json_t *request = shipped_types_request(node->shipped, node->engine);
	struct engine_update u;

	if (!request)
		return;
	engine_request(node->engine, node_time(node), REFRESH_CLIENT, request, "clusterd", &u);
	node_take(node, &u);
}

static void check_groups(struct node *node)
{
	const struct cmm *cmm = engine_cmm(node->engine);
	const struct rgm *rgm = engine_rgm(node->engine);
	const struct inventory *disks = engine_inventory(node->engine);
	_cleanup_json_ json_t *request = NULL;
	struct engine_update u;

	if (!engine_is_ready(node->engine) || node->stopping)
		return;
	request = check_schedule_request(
		&node->checks, &(struct check_facts){ .now_ms = uv_now(node->loop),
						      .commit = ccr_last_commit(engine_ccr(node->engine)),
						      .nodes = rgm_running_nodes(rgm),
						      .presides = cmm_is_president(cmm),
						      .has_findings = rgm_has_findings(rgm),
						      .disk_losses = inventory_losses(disks),
						      .disk_gains = inventory_gains(disks) });
	if (!request)
		return;
	engine_request(node->engine, node_time(node), CHECK_CLIENT, request, "clusterd", &u);
	node_take(node, &u);
}

static void refresh_answered(const struct client_answer *answer)
{
	if (answer->code != 0)
		log_warn("a resource type keeps its old declaration: %s", answer->text);
}

static const json_t *infrastructure(const struct node *node)
{
	return ccr_table(engine_ccr(node->engine), "infrastructure");
}

static void on_device(void *ctx, const json_t *request, const json_t *result)
{
	struct node *node = ctx;
	struct engine_update u;

	engine_device(node->engine, node_time(node), request, result, &u);
	node_take(node, &u);
}

static void on_lease_report(void *ctx, const struct lease_report *report)
{
	struct node *node = ctx;
	struct engine_update u;

	engine_lease(node->engine, node_time(node), report, &u);
	node_take(node, &u);
}

static void on_long_packets(void *ctx, size_t link, uint32_t from, bool lost)
{
	struct node *node = ctx;
	const struct rgm *rgm = engine_rgm(node->engine);
	const char *address = infra_link(infrastructure(node), node->self, link, LINK_ADDRESS);

	if (lost)
		log_tagged(
			"Cluster.Transport", LOG_WARNING,
			"Link %zu of the interconnect (%s) loses packets of 1500 bytes from %s, while "
			"shorter "
			"ones arrive: look for a switch port or an interface on this path with a smaller MTU",
			link + 1, address, rgm_node_name(rgm, from));
	else
		log_tagged("Cluster.Transport", LOG_NOTICE,
			   "Link %zu of the interconnect (%s): packets of 1500 bytes from %s arrive again",
			   link + 1, address, rgm_node_name(rgm, from));
}

static void on_lease_over(void *ctx, const char *reason)
{
	node_panic_now(ctx, reason);
}

static void on_fenced(void *ctx, const struct fence_order *order, const struct fencer_answer *answer)
{
	const char *by = answer->has.by ? answer->by : NULL;
	const char *error = by ? NULL : answer->has.error ? answer->error : "no reason";
	struct node *node = ctx;
	struct engine_update u;

	if (streq(order->op, "fence"))
		log_tagged("Cluster.CMM", by ? LOG_NOTICE : LOG_ERR, "Node %d is %sfenced: %s",
			   (int)order->node, by ? "" : "not ", by ? by : error);
	engine_fenced(node->engine, node_time(node), order->json, by, error, &u);
	node_take(node, &u);
}

static void on_fence_answers(void *ctx, const json_t *answers)
{
	struct node *node = ctx;
	struct engine_update u;

	engine_fence_answers(node->engine, node_time(node), answers, &u);
	node_take(node, &u);
}

static bool fence_is_wanted(void *ctx, const struct fence_order *order)
{
	const struct node *node = ctx;

	return engine_fence_wanted(node->engine, order->json);
}

static void touch_devices(struct node *node, const json_t *requests, const json_t *orders)
{
	const struct ccr *ccr = engine_ccr(node->engine);
	uint64_t gen = ccr_table_gen(ccr, "infrastructure") + ccr_table_gen(ccr, DISKTABLE) +
		       ccr_table_gen(ccr, UNCLAIMED_TABLE);
	json_t *v;
	size_t i;

	if (gen != node->devices_gen)
		devices_configure(node->devices, ccr);
	node->devices_gen = gen;
	FOR_EACH_READ(device_work, work, requests)
		devices_request(node->devices, ccr, work);
	fence_cancel(node->fence, fence_is_wanted, node);
	json_array_foreach(orders, i, v)
		fence_order(node->fence, infrastructure(node), v);
	fence_watch_look(node->fence_watch, infrastructure(node), ccr_table_gen(ccr, "infrastructure"),
			 !engine_is_ready(node->engine) || cmm_membership(engine_cmm(node->engine))->lost);
}

static void on_mount_fault(void *ctx, const char *text)
{
	struct node *node = ctx;

	if (node->net)
		netstate_mount_fault(node->net, text);
}

void node_take(struct node *node, struct engine_update *u)
{
	struct engine_update update = *u; /* a copy, because the calls below may lead to further updates */
	json_t *v;
	size_t i;

	*u = (struct engine_update){ 0 };
	if (node->off) {
		engine_update_done(&update);
		return;
	}
	FOR_EACH_READ(log_note, note, update.notes)
		log_tagged(note->tag, log_level(note->level), "%s", note->text);
	json_array_foreach(update.journal, i, v)
		journal_add(node->journal, json_incref(v));
	if (update.panic[0]) {
		footprints_log_strays(node);
		node_panic_now(node, update.panic);
	}
	if (update.rejoin[0]) {
		rejoin_begin(node, update.rejoin, update.undo);
		engine_update_done(&update);
		return;
	}
	if (update.stop[0]) {
		log_err("%s", update.stop);
		if (waiting_room_lacks_space())
			rejoin_with_space(node);
		node_exit(node, 1);
	}
	if (update.returned)
		quarantine_file_returned(node);
	leaselink_take(node->lease, engine_cmm(node->engine), infrastructure(node),
		       ccr_table_gen(engine_ccr(node->engine), "infrastructure"), &update);
	json_array_foreach(update.store, i, v)
		store_queue_add(node->store, json_incref(v));
	json_array_foreach(update.send, i, v)
		node_send(node, v);
	if (update.withdraw) {
		node->log_state = LOG_LEAVING;
		node_join(node);
	}
	touch_devices(node, update.device, update.fence);
	scaler_look(node->scaler, engine_rgm(node->engine));
	waker_look(node);
	writers_look(node);
	upkeep_look(node);
	json_array_foreach(update.release, i, v)
		waker_release(node, v);
	arrivals_look(&node->arrivals, node->loop, engine_rgm(node->engine), &update);
	devices_park(node->devices, update.parked);
	devices_filesystems(node->devices, engine_ccr(node->engine), engine_rgm(node->engine),
			    cmm_level(engine_cmm(node->engine)));
	FOR_EACH_READ(method_run, run, update.run)
		if (streq(run->method, rt_method_names[METHOD_VALIDATE])) /* a command waits for it */
			space_watch_test_disk(node->space);
	json_array_foreach(update.run, i, v)
		methods_run(node, v);
	FOR_EACH_READ(method_kill, order, update.kill)
		methods_kill(node, order);
	methods_follow_freeze(node);
	storage_wait_note(&node->storage_wait, rgm_is_frozen(engine_rgm(node->engine), NULL),
			  node_now().mono_ms);
	runners_look(node->runners);
	files_follow(node->files);
	set_timer(node, update.timer_ms);
	watch_look(node->watch, update.journal);
	availability_look(node->availability, update.journal);
	FOR_EACH_READ(client_answer, answer, update.answer) {
		if (answer->client == STOP_CLIENT)
			stop_answered(node, answer);
		else if (answer->client == REFRESH_CLIENT)
			refresh_answered(answer);
		else if (answer->client == CHECK_CLIENT)
			check_schedule_answered(&node->checks, uv_now(node->loop), answer->code == 0);
		else if (answer->client != HINT_CLIENT)
			api_answer(node, answer);
	}
	if (update.left) {
		log_notice("left the cluster in order");
		if (!update.off)
			node_exit(node, 0);
		node_switch_off(node);
	}
	engine_update_done(&update);
	refresh_types(node);
	check_groups(node);
	if (engine_is_ready(node->engine) && !node->stopping)
		boot_mounts_start(node->loop, on_mount_fault, node);
}

static const json_t *on_infrastructure(void *ctx)
{
	return infrastructure(ctx);
}

static void on_net(void *ctx, const json_t *report)
{
	struct node *node = ctx;
	struct engine_update u;

	devices_links(node->devices, report);
	engine_net(node->engine, node_time(node), report, &u);
	node_take(node, &u);
	api_networks_changed(node);
}

static void on_paths(void *ctx, const struct dispatch_paths *paths)
{
	scaler_paths(((struct node *)ctx)->scaler, paths);
}

static void on_scaled(void *ctx)
{
	struct node *node = ctx;

	if (node->net)
		netstate_scaled(node->net, scaler_fault(node->scaler), scaler_connections(node->scaler));
	methods_go_on(node);
}

static void on_probed(void *ctx, const char *resource, uint32_t probed, const char *fault)
{
	struct node *node = ctx;
	json_t *message = rgm_reach_message(engine_rgm(node->engine), resource, probed, fault);
	struct engine_update u;

	if (!message)
		return;
	engine_reach(node->engine, node_time(node), message, &u);
	node_take(node, &u);
}

static void on_peers(void *ctx, struct strlist *ret)
{
	engine_public_addresses(((struct node *)ctx)->engine, ret);
}

void node_watch_networks(struct node *node)
{
	const struct netstate_config config = {
		.loop = node->loop,
		.self = node->self,
		.corosync = !node->local,
		.infrastructure = on_infrastructure,
		.peers = on_peers,
		.changed = on_net,
		.paths = on_paths,
		.delays = node->delays,
		.ctx = node,
	};
	struct err err = { 0 };

	if (netstate_new(&config, &node->net, &err) < 0)
		log_err("%s", err.text);
}

static void on_stored(const struct store_request *request, const char *error, void *ctx)
{
	struct node *node = ctx;
	struct engine_time now = node_time(node);
	struct engine_update u;

	engine_stored(node->engine, now, request->json, error, &u);
	node_take(node, &u);
	if (error || (!streq(request->table, "infrastructure") && !streq(request->table, BUNDLE)))
		return;
	if (node->nodelist)
		nodelist_update(node->nodelist, on_infrastructure(node));
	secrets_update(node->secrets, on_infrastructure(node));
	if (node->net)
		netstate_configured(node->net);
}

void node_connect_parts(struct node *node)
{
	struct cluster_keys keys = { 0 };
	struct err err = { 0 };
	int r = node->failfast_fd < 0 ? 0 : cluster_keys_read(&keys, &err);

	/* Without a key this is a cluster of one node, which sends no packets. */
	if ((r < 0 && r != -ENOENT) ||
	    leaselink_new(node->loop, node->failfast_fd, &keys.own, on_lease_report, on_lease_over,
			  on_long_packets, node, &node->lease, &err) < 0) {
		log_err("%s", err.text);
		node_exit(node, 1);
	}
	node->runners = runners_new(node->loop, node->engine);
	node->files = files_new(node);
	node->mesh = meshlink_new(node);
	node->hinter = hinter_new(node);
	node->store = store_queue_new(node->loop, on_stored, node);
	node->journal = journal_new(node->loop);
	node->availability = availability_new(node);
	node->devices = devices_new(node->loop, node->self, on_device, node);
	node->fence = fence_new(node->loop, on_fenced, node);
	node->fence_watch = fence_watch_new(node->loop, node->self, on_fence_answers, node);
	node->secrets = secrets_new(node->loop, node->self);
	secrets_update(node->secrets, on_infrastructure(node));
	node->scaler = scaler_new(node->loop, node->self, on_scaled, on_probed, node);
	knocker_start(node, on_probed);
	if (!node->local)
		node->nodelist = nodelist_new(node->loop, on_infrastructure(node));
	if (keys.own.len)
		node->keys = key_watch_new(node, &keys);
	node->timer.data = node;
	uv_timer_init(node->loop, &node->timer);
}
