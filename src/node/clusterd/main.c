/* clusterd: the cluster daemon.  This file connects one engine to bus, disk, clock, pmfd, failfastd and clients, and carries
 * out its updates in order (node_take).  All blocking work is elsewhere: disk and journal on worker threads, methods in
 * pmfd, panic in failfastd. */
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <inttypes.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "node/clusterd/child.h"
#include "node/clusterd/launch.h"
#include "node/clusterd/node.h"
#include "node/clusterd/quarantine_file.h"
#include "node/clusterd/rejoin.h"
#include "core/dev/disktable.h"
#include "node/failfastd/failfast.h"
#include "node/failfastd/panic.h"
#include "core/ops/ops.h"

#define NODEID_FILE      "/etc/cluster/nodeid"
#define INCARNATION_FILE "/run/cluster/incarnation"
#define BUS_RETRY_MS     20             /* while corosync starts */
#define BUS_RETRIES      3000
#define RETURN_MS        2000           /* a withdrawn node tries again when a new ring has lasted so long */
#define STOP_WAIT_S      60             /* default of PARHELION_STOP_WAIT */
#define HALT_HOOK        PREFIX_SC "/node-halt"
#define LAST_ANSWERS_MS  1000           /* for clients to read their answers before the machine is switched off */
#define FAILFASTD_PANIC_MS 200          /* time for failfastd to panic this node; after that, clusterd does it */

struct engine_time node_now(void)
{
	struct timespec mono, wall;

	clock_gettime(CLOCK_MONOTONIC, &mono);
	clock_gettime(CLOCK_REALTIME, &wall);
	return (struct engine_time) {
		.mono_ms = (uint64_t)mono.tv_sec * 1000 + (uint64_t)mono.tv_nsec / 1000000,
		.wall_ms = (int64_t)wall.tv_sec * 1000 + wall.tv_nsec / 1000000,
	};
}

struct engine_time node_time(struct node *node)
{
	struct engine_time now;
	const struct cmm_lease *lease = leaselink_show(node->lease);    /* first: it may wait */

	now = node_now();
	now.lease = lease;
	return now;
}

void node_panic_now(struct node *node, const char *reason)
{
	log_tagged(NULL, LOG_CRIT, "%s", reason);
	if (node->failfast_fd < 0) {
		log_flush(20);
		_exit(1);
	}
	if (failfast_panic(node->failfast_fd, reason) == 0)
		(void)poll(NULL, 0, FAILFASTD_PANIC_MS);        /* failfastd panics this node within this time */
	node_panic(reason);             /* failfastd is dead, or hangs */
}

/* Leaves the cluster and unregisters from failfastd.  After that, this process may exit without a panic of the machine. */
static void let_go(struct node *node)
{
	if (node->bus)
		bus_free(node->bus, true);
	node->bus = NULL;
	if (node->lease)
		leaselink_stop(node->lease);
	if (node->failfast_fd >= 0)
		(void)failfast_goodbye(node->failfast_fd);
	(void)unlink(path_state(INCARNATION_FILE));
}

/* Ends the daemon, but does not stop the machine.  Call it only when this node runs no services. */
static void end_process(struct node *node, int code)
{
	let_go(node);                   /* first: writing the disk may take longer than the lease lasts */
	if (code == 0)
		quarantine_file_end(node);
	if (node->scaler)
		scaler_end(node->scaler);
	log_flush(1000);
	exit(code);
}

/* Replaces this process by the halt hook.  In tests it only exits, so that a developer's machine stays on. */
static void halt_machine(struct node *node)
{
	struct sched_param param = { 0 };

	log_flush(1000);
	if (node->failfast_fd < 0 || getenv("PARHELION_ROOT"))
		exit(0);
	(void)sched_setscheduler(0, SCHED_OTHER, &param);       /* the hook must not inherit real-time priority */
	execl(HALT_HOOK, HALT_HOOK, (char *)NULL);
	log_err("this machine stays on: cannot run %s: %s", HALT_HOOK, strerror(errno));
	log_flush(1000);
	exit(1);
}

static void on_drained(void *ctx)               { halt_machine(ctx); }
static void on_drain_time_out(uv_timer_t *timer) { halt_machine(timer->data); }

/* Waits until the clients have their answers, then switches the machine off. */
static void switch_off(struct node *node)
{
	log_notice("the cluster is shut down; switching this machine off");
	node->off = true;
	let_go(node);                   /* first: writing the disk may take longer than the lease lasts */
	quarantine_file_end(node);
	uv_timer_stop(&node->connect);
	uv_timer_start(&node->timer, on_drain_time_out, LAST_ANSWERS_MS, 0);
	vl_server_drain(node->server, on_drained, node);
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
	static const struct { const char *name; int level; } levels[] = {
		{ "emerg", LOG_EMERG }, { "error", LOG_ERR }, { "warning", LOG_WARNING }, { "notice", LOG_NOTICE }, { "info", LOG_INFO },
	};

	for (size_t i = 0; i < ARRAY_SIZE(levels); i++)
		if (streq(levels[i].name, name))
			return levels[i].level;
	return LOG_NOTICE;
}

static void send_all(struct node *node, json_t *messages)
{
	json_t *v;
	size_t i;

	json_array_foreach(messages, i, v) {
		_cleanup_free_ char *text = ju_dump(v);

		if (bus_send(node->bus, text, strlen(text)) < 0)
			log_err("message of %zu bytes could not be sent", strlen(text));
	}
}

static void stop_answered(struct node *node, const json_t *answer)
{
	struct engine_update u;

	if (ju_int(answer, "code", 1) != 0) {
		log_err("this node does not stop: its resource groups could not be moved to other nodes: %s", ju_str(answer, "text", ""));
		node->stopping = false;
		return;
	}
	if (*ju_str(answer, "text", ""))
		log_warn("%s", ju_str(answer, "text", ""));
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

static void refresh_answered(const json_t *answer)
{
	if (ju_int(answer, "code", 1) != 0)
		log_warn("a resource type keeps its old declaration: %s", ju_str(answer, "text", ""));
}

/* ---- quorum devices and fence agents ---- */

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
		log_tagged("Cluster.Transport", LOG_WARNING, "Link %zu of the interconnect (%s) loses packets of 1500 bytes from %s, while shorter "
			   "ones arrive: look for a switch port or an interface on this path with a smaller MTU", link + 1, address,
			   rgm_node_name(rgm, from));
	else
		log_tagged("Cluster.Transport", LOG_NOTICE, "Link %zu of the interconnect (%s): packets of 1500 bytes from %s arrive again", link + 1,
			   address, rgm_node_name(rgm, from));
}

static void on_lease_over(void *ctx, const char *reason) { node_panic_now(ctx, reason); }

static void on_fenced(void *ctx, const json_t *order, const json_t *answer)
{
	const char *by = ju_str(answer, "by", NULL), *error = by ? NULL : ju_str(answer, "error", "no reason");
	struct node *node = ctx;
	struct engine_update u;

	if (streq(ju_str(order, "op", ""), "fence"))
		log_tagged("Cluster.CMM", by ? LOG_NOTICE : LOG_ERR, "Node %d is %sfenced: %s", (int)ju_int(order, "node", 0), by ? "" : "not ",
			   by ? by : error);
	engine_fenced(node->engine, node_time(node), order, by, error, &u);
	node_take(node, &u);
}

static void on_fence_answers(void *ctx, const json_t *answers)
{
	struct node *node = ctx;
	struct engine_update u;

	engine_fence_answers(node->engine, node_time(node), answers, &u);
	node_take(node, &u);
}

static bool fence_is_wanted(void *ctx, const json_t *order)
{
	const struct node *node = ctx;

	return engine_fence_wanted(node->engine, order);
}

static void touch_devices(struct node *node, const json_t *requests, const json_t *orders)
{
	const struct ccr *ccr = engine_ccr(node->engine);
	uint64_t gen = ccr_table_gen(ccr, "infrastructure") + ccr_table_gen(ccr, DISKTABLE);
	json_t *v;
	size_t i;

	if (gen != node->devices_gen)
		devices_configure(node->devices, ccr);
	node->devices_gen = gen;
	json_array_foreach(requests, i, v)
		devices_request(node->devices, ccr, v);
	fence_cancel(node->fence, fence_is_wanted, node);
	json_array_foreach(orders, i, v)
		fence_order(node->fence, infrastructure(node), v);
	fence_watch_look(node->fence_watch, infrastructure(node), ccr_table_gen(ccr, "infrastructure"),
			 !engine_is_ready(node->engine) || cmm_membership(engine_cmm(node->engine))->lost);
}

void node_take(struct node *node, struct engine_update *u)
{
	struct engine_update update = *u;       /* a copy, because the calls below may lead to further updates */
	json_t *v;
	size_t i;

	*u = (struct engine_update) { 0 };
	if (node->off) {
		engine_update_done(&update);
		return;
	}
	json_array_foreach(update.notes, i, v)
		log_tagged(ju_str(v, "tag", NULL), log_level(ju_str(v, "level", "")), "%s", ju_str(v, "text", ""));
	json_array_foreach(update.journal, i, v)
		journal_add(node->journal, json_incref(v));
	if (update.panic[0])
		node_panic_now(node, update.panic);
	if (update.rejoin[0]) {
		rejoin_begin(node, update.rejoin);
		engine_update_done(&update);
		return;
	}
	if (update.stop[0]) {
		log_err("%s", update.stop);
		end_process(node, 1);
	}
	if (update.returned)
		quarantine_file_returned(node);
	leaselink_take(node->lease, engine_cmm(node->engine), infrastructure(node), ccr_table_gen(engine_ccr(node->engine), "infrastructure"),
		       &update);
	json_array_foreach(update.store, i, v)
		store_queue_add(node->store, json_incref(v));
	send_all(node, update.send);
	if (update.withdraw) {
		node->log_state = LOG_LEAVING;
		node_join(node);
	}
	touch_devices(node, update.device, update.fence);
	scaler_look(node->scaler, engine_rgm(node->engine));
	devices_park(node->devices, update.parked);
	devices_filesystems(node->devices, engine_ccr(node->engine), engine_rgm(node->engine));
	json_array_foreach(update.run, i, v)
		methods_run(node, v);
	json_array_foreach(update.kill, i, v)
		methods_kill(node, v);
	set_timer(node, update.timer_ms);
	watch_look(node->watch, update.journal);
	json_array_foreach(update.answer, i, v) {
		if (ju_int(v, "client", 0) == STOP_CLIENT)
			stop_answered(node, v);
		else if (ju_int(v, "client", 0) == REFRESH_CLIENT)
			refresh_answered(v);
		else
			api_answer(node, v);
	}
	if (update.left) {
		log_notice("left the cluster in order");
		if (!update.off)
			end_process(node, 0);
		switch_off(node);
	}
	engine_update_done(&update);
	refresh_types(node);
}

/* ---- networks ---- */

static const json_t *on_infrastructure(void *ctx)
{
	return infrastructure(ctx);
}

static void on_net(void *ctx, const json_t *report)
{
	struct node *node = ctx;
	struct engine_update u;

	engine_net(node->engine, node_time(node), report, &u);
	node_take(node, &u);
	api_networks_changed(node);
}

static void on_paths(void *ctx, const struct dispatch_paths *paths) { scaler_paths(((struct node *)ctx)->scaler, paths); }

static void on_peers(void *ctx, struct strlist *ret) { engine_public_addresses(((struct node *)ctx)->engine, ret); }

/* If this fails, the cluster works, but listings lack the state of the networks. */
static void watch_networks(struct node *node)
{
	const struct netstate_config config = {
		.loop = node->loop, .self = node->self, .corosync = !node->local, .infrastructure = on_infrastructure,
		.peers = on_peers, .changed = on_net, .paths = on_paths, .delays = node->delays, .ctx = node,
	};
	struct err err = { 0 };

	if (netstate_new(&config, &node->net, &err) < 0)
		log_err("%s", err.text);
}

/* ---- bus ---- */

static void on_return(uv_timer_t *timer)
{
	struct node *node = timer->data;

	node->log_state = LOG_JOINED;
	bus_free(TAKE_PTR(node->bus), true);
	node_join(node);
}

static void on_view(void *ctx, const uint32_t *nodes, size_t n, uint64_t ring)
{
	struct node *node = ctx;
	struct engine_update u;
	nodeset view = 0;
	bool new_ring = ring != node->ring;

	if (node->log_state != LOG_JOINED) {    /* other software can come only with a new corosync, so with a new ring */
		if (new_ring && ring && node->log_state == LOG_LEFT) {
			node->ring = ring;
			uv_timer_start(&node->connect, on_return, RETURN_MS, 0);
		}
		return;
	}
	node->ring = ring;
	for (size_t i = 0; i < n; i++)
		if (nodes[i] >= 1 && nodes[i] <= CMM_NODE_ID_MAX)
			view |= node_bit(nodes[i]);
	engine_view(node->engine, node_time(node), view, ring, &u);
	node_take(node, &u);
	if (node->net)
		netstate_links(node->net);
}

static void on_deliver(void *ctx, uint32_t from, const char *data, size_t len)
{
	struct node *node = ctx;
	struct engine_update u;
	json_error_t error;
	json_t *m;

	if (node->log_state != LOG_JOINED)
		return;
	m = json_loadb(data, len, 0, &error);
	if (!json_is_object(m)) {
		log_err("a message from node %u is not a JSON object: %s", from, error.text);
		json_decref(m);
		return;
	}
	engine_deliver(node->engine, node_time(node), from, m, &u);
	json_decref(m);
	node_take(node, &u);
}

/* Panics also while this node is joining.  Else the machine would stay up outside the cluster until a person repairs it. */
static void on_down(void *ctx, const char *why)
{
	struct node *node = ctx;
	char reason[200];

	(void)snprintf(reason, sizeof reason, "The interconnect is lost on this node (%.120s); aborting.", why);
	node_panic_now(node, reason);
}

static const struct bus_callbacks bus_callbacks = { on_view, on_deliver, on_down };

/* Corosync may still be starting, so this retries.  Commands are answered meanwhile. */
static void on_connect(uv_timer_t *timer)
{
	struct node *node = timer->data;
	struct err err = { 0 };
	int r;

	bus_free(TAKE_PTR(node->bus), true);    /* the log, if this node has withdrawn from it */
	if (node->log_state == LOG_LEAVING)
		node->log_state = LOG_LEFT;
	r = node->local ? bus_local_new(node->loop, node->self, &bus_callbacks, node, &node->bus, &err)
			: bus_cpg_new(node->loop, node->self, node->log_state == LOG_LEFT ? BUS_GROUP_OUTSIDE : BUS_GROUP, &bus_callbacks,
				      node, &node->bus, &err);
	if (r == 0) {
		node->bus_tries = 0;
		uv_timer_stop(timer);
		return;
	}
	if (++node->bus_tries == 1)
		log_notice("waiting for corosync: %s", err.text);
	if ((r != -EAGAIN && r != -ECONNREFUSED) || node->bus_tries == BUS_RETRIES) {
		log_err("cannot join the cluster: %s", err.text);
		end_process(node, 1);
	}
}

void node_join(struct node *node)
{
	uv_timer_start(&node->connect, on_connect, 0, BUS_RETRY_MS);
}

/* ---- disk ---- */

static void on_stored(const json_t *request, const char *error, void *ctx)
{
	struct node *node = ctx;
	struct engine_update u;

	engine_stored(node->engine, node_time(node), request, error, &u);
	node_take(node, &u);
	if (node->nodelist && !error && streq(ju_str(request, "table", ""), "infrastructure"))
		nodelist_update(node->nodelist, on_infrastructure(node));
	if (!error && streq(ju_str(request, "table", ""), "infrastructure"))
		secrets_update(node->secrets, on_infrastructure(node));
	if (node->net && !error && streq(ju_str(request, "table", ""), "infrastructure"))
		netstate_configured(node->net);
}

/* ---- start ---- */

static uint32_t read_node_id(void)
{
	FILE *f = fopen(path_state(NODEID_FILE), "re");
	unsigned id = 0;

	if (!f || fscanf(f, "%u", &id) != 1 || id < 1 || id > CMM_NODE_ID_MAX) {
		log_err("%s does not contain a node ID (1 to %d): this machine is not a cluster node yet; see cluster create",
			path_state(NODEID_FILE), CMM_NODE_ID_MAX);
		exit(1);
	}
	fclose(f);
	return id;
}

static void refuse_second_life(int error)
{
	log_err("cannot start: %s: %s. Another clusterd has run since this machine was booted and was not stopped cleanly; reboot the machine, "
		"because services that it started may still run", path_state(INCARNATION_FILE), strerror(error));
	exit(1);
}

/* Makes sure that only one clusterd per boot starts services, because those of an earlier clusterd may still run.  /run is empty after a boot,
 * and an orderly stop removes the file.  The file is created after the registration with failfastd.  So if clusterd dies before that, it has
 * started nothing and may be started again.  If it dies later, failfastd panics the node. */
static void claim_incarnation(struct node *node)
{
	int fd;

	(void)path_mkdirs(path_state("/run/cluster"), 0755);
	fd = open(path_state(INCARNATION_FILE), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	if (fd < 0) {
		int error = errno;

		if (node->failfast_fd >= 0)
			(void)failfast_goodbye(node->failfast_fd);
		refuse_second_life(error);
	}
	dprintf(fd, "%" PRIu64 "\n", node->incarnation);
	close(fd);
}

static void register_with_failfastd(struct node *node)
{
	struct err err = { 0 };

	node->failfast_fd = failfast_register("clusterd", 0, &err);
	if (node->failfast_fd < 0) {
		log_err("cannot register with failfastd: %s", err.text);
		exit(1);
	}
	if (node_panic_init(getenv("PARHELION_PANIC"), &err) < 0) {
		log_err("%s", err.text);
		(void)failfast_goodbye(node->failfast_fd);
		exit(1);
	}
}

/* clusterd must react in time on a loaded machine, too.  The threads of libuv's pool are created later and inherit the priority.  They need
 * it: a thread with a lower one could be preempted in the middle of uv_async_send(), while the loop spins and waits for it (seen: one second,
 * until the kernel throttled the loop). */
static void become_urgent(void)
{
	struct sched_param param = { .sched_priority = 10 };

	if (sched_setscheduler(0, SCHED_RR, &param) < 0)
		log_warn("cannot get real-time priority: %s", strerror(errno));
	if (mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) < 0)
		log_info("cannot lock memory: %s", strerror(errno));
}

static bool only_one_node(const struct node *node)
{
	const json_t *data = ccr_table(engine_ccr(node->engine), "infrastructure");
	unsigned first = infra_next_node(data, 0);

	return first && !infra_next_node(data, first);
}

static int64_t stop_wait_s(void)
{
	const char *text = getenv("PARHELION_STOP_WAIT");
	char *end = NULL;
	long seconds = text ? strtol(text, &end, 10) : STOP_WAIT_S;

	if (!text || (*text && !*end && seconds >= 0 && seconds <= LEAVE_WAIT_MAX_S))
		return seconds;
	log_warn("PARHELION_STOP_WAIT must be a number of seconds from 0 to %d; using %d", LEAVE_WAIT_MAX_S, STOP_WAIT_S);
	return STOP_WAIT_S;
}

static void on_signal(uv_signal_t *handle, int signum)
{
	struct node *node = handle->data;
	struct engine_update u;
	json_t *request;

	(void)signum;
	if (!engine_is_ready(node->engine) && cmm_in_force(engine_cmm(node->engine))) {         /* else the members would fence it */
		engine_leave(node->engine, node_time(node), &u);
		node_take(node, &u);
	}
	if (!engine_is_ready(node->engine))
		end_process(node, 0);
	if (node->stopping)
		return;
	node->stopping = true;
	log_notice("asked to stop: moving resource groups to other nodes");
	if (cmm_leaving_ends_quorum(engine_cmm(node->engine), node_bit(node->self)))
		log_warn("without this node the others lose the quorum and stop; it first waits up to %lld s for absent nodes",
			 (long long)stop_wait_s());
	request = ju_pack("{ss,ss,sI}", "op", "node_leave", "node", rgm_node_name(engine_rgm(node->engine), node->self), "seconds",
			  (json_int_t)stop_wait_s());
	engine_request(node->engine, node_time(node), STOP_CLIENT, request, "clusterd", &u);
	json_decref(request);
	node_take(node, &u);
}

static void usage(FILE *to)
{
	fprintf(to, "usage: clusterd [-n]\n\n"
		    "The cluster daemon of this node.  Needs failfastd, pmfd and corosync.\n"
		    "  -n, --no-failfast   do not register with failfastd (for tests on one machine)\n"
		    "  -h, --help          this text\n");
}

int main(int argc, char **argv)
{
	static const struct option options[] = { { "no-failfast", no_argument, NULL, 'n' }, { "help", no_argument, NULL, 'h' }, { 0 } };
	static uv_signal_t term, interrupt;
	struct node node = { .loop = uv_default_loop(), .failfast_fd = -1 };
	struct err err = { 0 };
	bool failfast = true;
	int opt;

	/* libuv has 4 threads for all that may block.  The kernel can hold up each of the workers that change networks, and the disk must not wait
	 * for them. */
	(void)setenv("UV_THREADPOOL_SIZE", "16", 1);
	launch_become(argc, argv);
	while ((opt = getopt_long(argc, argv, "nh", options, NULL)) != -1) {
		if (opt == 'n')
			failfast = false;
		else {
			usage(opt == 'h' ? stdout : stderr);
			return opt == 'h' ? 0 : 2;
		}
	}
	log_open("Cluster.clusterd");
	umask(022);
	(void)signal(SIGPIPE, SIG_IGN);         /* a fence agent or a helper may end before it has read its input */
	rejoin_prepare(&node, argv);
	rejoin_finish(&node);
	if (names_new(node.loop, &node.names, &err) < 0) {
		log_err("cannot start: %s", err.text);
		return 1;
	}
	node.self = read_node_id();
	node.incarnation = (uint64_t)node_now().wall_ms;
	if (access(path_state(INCARNATION_FILE), F_OK) == 0)
		refuse_second_life(EEXIST);
	node_load(&node);
	if (failfast && node.failfast_fd < 0)
		register_with_failfastd(&node);
	claim_incarnation(&node);
	quarantine_file_begin(&node);
	become_urgent();
	if (log_start_thread() < 0)
		log_warn("cannot start the log thread; a slow log disk will hold up this daemon");
	if (leaselink_new(node.loop, node.failfast_fd, on_lease_report, on_lease_over, on_long_packets, &node, &node.lease, &err) < 0) {
		log_err("%s", err.text);
		end_process(&node, 1);
	}
	node.mesh = meshlink_new(&node);
	node.local = only_one_node(&node);
	node.store = store_queue_new(node.loop, on_stored, &node);
	node.journal = journal_new(node.loop);
	node.devices = devices_new(node.loop, node.self, on_device, &node);
	node.fence = fence_new(node.loop, on_fenced, &node);
	node.fence_watch = fence_watch_new(node.loop, node.self, on_fence_answers, &node);
	node.secrets = secrets_new(node.loop, node.self);
	secrets_update(node.secrets, on_infrastructure(&node));
	node.scaler = scaler_new(node.loop, node.self, methods_go_on, &node);
	if (!node.local)
		node.nodelist = nodelist_new(node.loop, on_infrastructure(&node));
	node.timer.data = node.connect.data = term.data = interrupt.data = &node;
	uv_timer_init(node.loop, &node.timer);
	uv_signal_init(node.loop, &term);
	uv_signal_init(node.loop, &interrupt);
	uv_signal_start(&term, on_signal, SIGTERM);
	uv_signal_start(&interrupt, on_signal, SIGINT);
	rejoin_allow_signals();
	node.delays = delay_watch_new(&node);
	node.watch = watch_new(&node);
	if (api_start(&node, &err) < 0) {
		log_err("cannot open the socket: %s", err.text);
		end_process(&node, 1);
	}
	watch_networks(&node);
	child_configure(child_new(node.loop, PREFIX_SC "/alertd", NULL, NULL), json_object());  /* it gets no requests */
	uv_timer_init(node.loop, &node.connect);
	if (!node.starts.on)
		node_join(&node);
	log_notice("node %u starts, version " PARHELION_VERSION ", commit %s", node.self, source_commit);
	daemon_ready();
	uv_run(node.loop, UV_RUN_DEFAULT);
	return 0;
}
