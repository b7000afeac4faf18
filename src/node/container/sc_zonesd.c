/* sc_zonesd: stands between clusterd and one container.  clusterd starts it and talks to it over descriptor 0; README.md has the protocol. */
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>

#include "base/control.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/portable.h"
#include "base/service_clock.h"
#include "base/shapes/daemons.h"
#include "base/shapes/effects.h"
#include "network/gate/cover.h"
#include "network/net/guard.h"
#include "node/container/inspect.h"
#include "node/container/relay.h"
#include "container_varlink.h"
#include "scha_err.h"

#define PING_MS   1000
#define PINGS_MAX 10            /* without an answer of its pmfd; then the container is killed, because its services could not be stopped */
#define PARKED_NS 100000000     /* a ping does not count if the machine was parked for so long since the last one */
#define CLUSTER(name) "org.parhelion.Cluster." name
#define PMF(name)     "org.parhelion.Pmf." name

enum state {
	ABSENT,
	RUNNING,
	LEFT,                   /* it runs no resource group, and gets no methods any more */
	KILLED,
	ENDED,                  /* its network namespace stays until the next "await_start", so that addresses can be removed */
};

static void on_pmfd_broken(void);

static struct {
	uv_loop_t *loop;
	char *name, *node;                      /* "web", "node1:web" */
	struct vl_server *for_container, *for_clusterd;
	enum state state;
	struct container container, next;       /* next: has asked to join */
	struct vl_call *join, *next_join;
	int64_t await_start, await_end;         /* ids of open requests; 0: none */
	uv_poll_t *end;
	uv_timer_t timer;
	struct vl_client *ping;                 /* NULL: the last one was answered */
	unsigned silent;
	uint64_t parked_ns;                     /* of the machine, at the last ping */
	struct relays methods, of_root, of_users;
} z = {
	.methods  = { .calls_max = SIZE_MAX, .reply_max_bytes = 512 * 1024, .broken = on_pmfd_broken },
	.of_root  = { .calls_max = 128, .reply_max_bytes = SIZE_MAX, .finishes = true },
	.of_users = { .calls_max = 8, .reply_max_bytes = SIZE_MAX, .finishes = true },
};

static char *own_path(const char *directory, const char *file) { return xasprintf("%s/%s/%s", path_state(directory), z.name, file); }

static void answer(int64_t *id, const char *identity)
{
	if (*id)
		control_say(device_result_json(&(struct device_result) { .id = *id, .result = "ok", .identity = identity }));
	*id = 0;
}

/* ---- parking ---- */

static char *cover_name(void) { return xasprintf("container %s", z.name); }

/* From now on the container parks with its machine.  If it cannot, the machine does not park. */
static int cover(const struct container *container, pid_t caller, struct err *err)
{
	_cleanup_free_ char *name = cover_name(), *cgroup = container_cgroup(container, caller);
	_cleanup_free_ char *network = xasprintf("/proc/%d/fd/%d", (int)getpid(), container->network);

	return gate_cover(&(struct cover_request) { .name = name, .cgroup = cgroup, .network = network,
						    .why_not = cgroup ? NULL : "it has no cgroup of its own" }, err);
}

static void uncover(void)
{
	_cleanup_free_ char *name = cover_name();

	gate_uncover(name);
}

/* For pmfd, which has killed the container before a rejoin.  Returns the exit code. */
static int clear_network(const char *path)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
	struct err err = { 0 };
	int r = fd < 0 || setns(fd, CLONE_NEWNET) < 0 ? err_set(&err, -errno, "%s", strerror(errno)) : net_guarded_withdraw(&err);

	if (r < 0)
		log_err("cannot remove the addresses of a container: %s", err.text);
	return r < 0;
}

/* ---- the end of a container ---- */

static void kill_container(const char *why)
{
	if (z.state != RUNNING)
		return;
	log_warn("container %s: %s; ending all its processes", z.name, why);
	(void)pidfd_send_signal(z.container.pidfd, SIGKILL, NULL, 0);   /* fails only if it has ended */
	z.state = KILLED;
}

static void on_pmfd_broken(void) { kill_container("its pmfd has ended"); }
static void on_poll_closed(uv_handle_t *handle) { free(handle); }

static void container_ended(void)
{
	z.state = ENDED;
	if (z.end)
		uv_close((uv_handle_t *)TAKE_PTR(z.end), on_poll_closed);
	(void)uv_timer_stop(&z.timer);
	vl_client_free(TAKE_PTR(z.ping));
	if (z.join) {
		vl_call_on_close(z.join, NULL, NULL);
		vl_error_text(TAKE_PTR(z.join), RELAY_REFUSED, "this container is no longer a node");
	}
	answer(&z.await_end, NULL);
	relays_fail(&z.methods, "the container has stopped");
}

static void on_end(uv_poll_t *poll, int status, int events) { container_ended(); }

static void forget_container(void)
{
	_cleanup_free_ char *network = own_path(PATH_CONTAINERS_RUN, "net");

	container_ended();
	(void)unlink(network);
	container_done(&z.container);
	z.state = ABSENT;
}

/* ---- its pmfd ---- */

/* As root of the container: in a user namespace, root of the machine is nobody.  NULL: pmfd accepts no connection. */
static struct vl_client *connect_pmfd(void)
{
	_cleanup_free_ char *path = xasprintf("/proc/self/fd/%d", z.container.pmfd);
	struct vl_client *client = NULL;
	int r;

	if (seteuid(z.container.root) == 0)
		(void)vl_client_new(z.loop, path, &client, NULL);
	r = seteuid(0);
	assert(r == 0);
	if (!client)
		on_pmfd_broken();
	return client;
}

static void on_pong(void *ctx, const char *error, json_t *params, bool continues)
{
	vl_client_free(TAKE_PTR(z.ping));
	if (!error)
		z.silent = 0;
}

static void on_ping_time(uv_timer_t *timer)
{
	uint64_t parked_ns = service_clock_parked_ns();

	z.silent += parked_ns < z.parked_ns + PARKED_NS;       /* a frozen pmfd cannot answer */
	z.parked_ns = parked_ns;
	if (z.silent > PINGS_MAX)
		kill_container("its pmfd does not answer");
	else if (!z.ping && (z.ping = connect_pmfd()))
		vl_client_call(z.ping, "org.varlink.service.GetInfo", NULL, false, on_pong, NULL);
}

static void method_to_pmfd(struct vl_call *call, json_t *params, void *ctx)
{
	if (z.state == ABSENT || z.state == ENDED)
		vl_error_text(call, RELAY_REFUSED, "the container has stopped");
	else
		relay_start(&z.methods, call, z.state == RUNNING ? connect_pmfd() : NULL, vl_call_method(call), params, NULL);
}

/* ---- the start of a container ---- */

static void watch_container(void)
{
	_cleanup_free_ char *link = own_path(PATH_CONTAINERS_RUN, "net"), *network = xasprintf("/proc/%d/fd/%d", (int)getpid(), z.container.network);
	int r;

	z.state = RUNNING;
	if (symlink(network, link) < 0)
		log_err("container %s can get no addresses: cannot make %s: %s", z.name, link, strerror(errno));
	z.end = xcalloc(1, sizeof *z.end);
	r = uv_poll_init(z.loop, z.end, z.container.pidfd);
	assert(r == 0);
	(void)uv_poll_start(z.end, UV_READABLE, on_end);
}

static void admit_next(void)
{
	_cleanup_free_ char *identity = container_identity(&z.next);
	struct err err = { 0 };

	if (!z.await_start || !z.next_join)
		return;
	if (cover(&z.next, vl_call_peer(z.next_join)->pid, &err) < 0) {
		vl_call_on_close(z.next_join, NULL, NULL);
		vl_error_text(TAKE_PTR(z.next_join), RELAY_REFUSED, "%s", err.text);
		container_done(&z.next);
		uncover();
		return;
	}
	z.container = z.next;
	z.next = (struct container) { 0 };
	z.join = TAKE_PTR(z.next_join);
	watch_container();
	z.silent = 0;
	(void)uv_timer_start(&z.timer, on_ping_time, PING_MS, PING_MS);
	answer(&z.await_start, identity);
	vl_reply_continues(z.join, NULL);
}

static void on_join_closed(struct vl_call *call, void *ctx)
{
	if (call == z.next_join) {
		z.next_join = NULL;
		container_done(&z.next);
		return;
	}
	z.join = NULL;
	if (z.state == LEFT)
		container_ended();
	else
		kill_container("sc_ng_zones has ended without leaving the cluster");
}

static void method_join(struct vl_call *call, json_t *params, void *ctx)
{
	const struct vl_peer *peer = vl_call_peer(call);
	struct err err = { 0 };

	if (!vl_call_more(call)) {
		vl_error_text(call, RELAY_REFUSED, "call Join with \"more\"");
	} else if (z.next_join || z.state == RUNNING) {
		vl_error_text(call, RELAY_REFUSED, "a container runs as %s already", z.node);
	} else if (container_of_caller(peer->pid, peer->uid, &z.next, &err) < 0) {
		vl_error_text(call, RELAY_REFUSED, "%s", err.text);
	} else {
		z.next_join = call;
		vl_call_on_close(call, on_join_closed, NULL);
		admit_next();
	}
}

/* ---- calls of the container ---- */

static bool is_root(const struct vl_call *call) { return z.state == RUNNING && vl_call_peer(call)->uid == z.container.root; }

static void deny(struct vl_call *call, const char *why)
{
	vl_error(call, CLUSTER("Refused"), ju_pack("{si,ss}", "code", SCHA_ERR_ACCESS, "message", why));
}

static void to_clusterd(struct vl_call *call, const char *method, json_t *params, void (*succeeded)(void))
{
	struct vl_client *client;
	struct err err = { 0 };

	ju_set_str(params, "zone", z.name);
	ju_set_bool(params, "without_role", !is_root(call));    /* the groups of a container give no role */
	if (json_dumpb(params, NULL, 0, JSON_COMPACT) > VL_REQUEST_MAX)
		deny(call, "the request is too long");
	else if (vl_client_new(z.loop, path_state(PATH_CLUSTERD_SOCK), &client, &err) < 0)
		vl_error_text(call, RELAY_REFUSED, "%s", err.text);
	else
		relay_start(is_root(call) ? &z.of_root : &z.of_users, call, client, method, params, succeeded);
}

static void method_query(struct vl_call *call, json_t *params, void *ctx) { to_clusterd(call, vl_call_method(call), params, NULL); }
static void method_not_here(struct vl_call *call, json_t *params, void *ctx) { deny(call, "this is a container: run the command on a machine"); }

static void method_request(struct vl_call *call, json_t *params, void *ctx)
{
	const char *op = ju_str(ju_obj(params, "request"), "op", "");

	if (!streq(op, "control") && !streq(op, "status"))
		method_not_here(call, params, ctx);
	else if (!is_root(call) || !streq(ju_str(params, "zone", z.name), z.name))
		deny(call, "this needs root, and a container can act only for itself");
	else
		method_query(call, params, ctx);
}

static void on_left(void)
{
	if (z.state == RUNNING)
		z.state = LEFT;
}

static void method_leave(struct vl_call *call, json_t *params, void *ctx)
{
	_cleanup_json_ json_t *leave = ju_pack("{s{ss,ss}}", "request", "op", "node_leave", "node", z.node);

	if (is_root(call))
		to_clusterd(call, CLUSTER("Request"), leave, on_left);
	else
		deny(call, "this needs root of a container that has joined");
}

/* ---- requests of clusterd ---- */

static const struct vl_method container_methods[] = {
	{ "org.parhelion.Container.Join", VL_READ, method_join }, { "org.parhelion.Container.Leave", VL_READ, method_leave },
	{ CLUSTER("Request"), VL_READ, method_request },     { CLUSTER("Status"), VL_READ, method_query },
	{ CLUSTER("Config"), VL_READ, method_query },        { CLUSTER("GetResource"), VL_READ, method_query },
	{ CLUSTER("GetGroup"), VL_READ, method_query },      { CLUSTER("GetType"), VL_READ, method_query },
	{ CLUSTER("GetCluster"), VL_READ, method_query },    { CLUSTER("Explain"), VL_READ, method_query },
	{ CLUSTER("GetTable"), VL_READ, method_query },      { CLUSTER("ListTables"), VL_READ, method_query },
	{ CLUSTER("KnownAddresses"), VL_READ, method_query },
	{ CLUSTER("History"), VL_READ, method_not_here },    { CLUSTER("Journal"), VL_READ, method_not_here },
	{ CLUSTER("Snapshot"), VL_READ, method_not_here },   { CLUSTER("PublicNetworks"), VL_READ, method_not_here },
};
static const struct vl_method clusterd_methods[] = {
	{ PMF("Run"), VL_ADMIN, method_to_pmfd }, { PMF("KillRun"), VL_ADMIN, method_to_pmfd }, { PMF("FreezeRun"), VL_ADMIN, method_to_pmfd },
	{ PMF("Remains"), VL_ADMIN, method_to_pmfd },
};

/* Users of the machine cannot reach the socket, because `directory` belongs to root alone. */
static struct vl_server *listen_in(const char *directory, const char *file, const struct vl_method *methods, size_t n)
{
	_cleanup_free_ char *path = own_path(directory, file);
	const struct vl_server_config config = { .path = path, .mode = 0666, .product = "Parhelion sc_zonesd", .interface = "org.parhelion.Container",
						 .description = container_varlink, .methods = methods, .method_count = n };
	struct vl_server *server;
	struct err err = { 0 };

	(void)path_mkdirs(path_state(directory), 0700);         /* if it fails, so does the server, with the reason */
	if (vl_server_new(z.loop, &config, &server, &err) < 0) {
		log_err("container %s: %s", z.name, err.text);
		exit(1);
	}
	return server;
}

/* node "": the container was removed from the configuration. */
static void configure(const char *node)
{
	if (z.name) {
		uncover();
		forget_container();
	}
	answer(&z.await_start, NULL);
	vl_server_free(TAKE_PTR(z.for_container));
	vl_server_free(TAKE_PTR(z.for_clusterd));
	free(z.node);
	z.node = xstrdup(node);
	z.name = *node ? strchr(z.node, ':') + 1 : NULL;
	if (!z.name)
		return;
	forget_container();             /* of an earlier sc_zonesd */
	z.for_clusterd = listen_in(PATH_CONTAINERS_RUN, "pmfd.sock", clusterd_methods, ARRAY_SIZE(clusterd_methods));
	z.for_container = listen_in(PATH_CONTAINERS, "clusterd.sock", container_methods, ARRAY_SIZE(container_methods));
}

/* The last sc_zonesd has died, and the results of methods with it.  So nobody knows what runs in the container. */
static void end_unknown(const char *identity)
{
	int r = container_find(identity, &z.container);

	if (r == -ESRCH) {
		container_ended();
	} else if (r < 0) {
		log_err("cannot find out whether container %s runs: %s", z.name, strerror(-r));
		exit(1);
	} else {
		watch_container();
		kill_container("sc_zonesd was restarted");
	}
}

static void on_request(const json_t *json)
{
	_cleanup_shape_ const struct zonesd_request *request = zonesd_request_read(json);
	const char *op = request->op;
	int64_t id = request->id;

	if (streq(op, "configure")) {
		configure(request->node);
	} else if (streq(op, "await_start")) {
		z.await_start = id;
		uncover();
		forget_container();
		admit_next();
	} else if (streq(op, "await_end")) {
		z.await_end = id;
		if (z.state == ABSENT)
			end_unknown(request->identity);
		else if (z.state == ENDED)
			answer(&z.await_end, NULL);
	} else if (streq(op, "kill")) {
		kill_container("a resource failed to stop");
		answer(&id, NULL);
	}
}

int main(int argc, char **argv)
{
	log_open("Cluster.RGM.sc_zonesd");
	if (argc == 3 && streq(argv[1], "--clear-network"))
		return clear_network(argv[2]);
	if (argc > 1) {
		fprintf(stderr, "usage: sc_zonesd; clusterd starts it, with a socket as descriptor 0\n");
		return 2;
	}
	(void)signal(SIGPIPE, SIG_IGN);
	(void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param) { 0 });  /* a container must not get real-time work done */
	z.loop = uv_default_loop();
	(void)uv_timer_init(z.loop, &z.timer);
	control_start(z.loop, on_request);
	return uv_run(z.loop, UV_RUN_DEFAULT);
}
