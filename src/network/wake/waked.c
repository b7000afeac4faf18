/* waked: wakes the clients that wait on a dead connection.  clusterd starts it, and tells it which nodes live
 * and which services are scalable.  Its request "await_session" is answered when a connection has lasted;
 * "release" ends the hold of new connections. */
#include <errno.h>
#include <sched.h>
#include <sys/stat.h>

#include "base/control.h"
#include "base/log.h"
#include "base/portable.h"
#include "network/gate/page.h"
#include "network/net/dispatch/plan.h"
#include "network/wake/held.h"
#include "network/wake/notify.h"
#include "network/wake/peers.h"
#include "network/wake/places.h"
#include "network/wake/privileges.h"
#include "network/wake/tracker.h"

/* The interval of reports on a busy node.  A connection that opens and closes within it is not reported. */
#define GATHER_MS    10
#define BURST	     200   /* reports that may follow each other at once, after a quiet time */
#define LIST_MS	     10000 /* the interval at which all connections are sent again */
#define SESSION_MS   5000  /* a connection of this age is a session */
#define LIST_STEP_MS 10
#define LIST_STEP    256 /* connections */
#define WAKE_STEP_MS 1
#define WAKE_STEP    100 /* clients */
#define ROUTED_MS    50	 /* the answer of a client must take the new route; the next try is 600 ms later */
#define PARKED_MS    100 /* the interval at which a closed gate is checked */

static struct {
	uint32_t self;
	uv_timer_t timer;
	uv_poll_t kernel_poll, peers_poll, methods_poll, held_poll;
	struct gate_page *gate;
	struct hints *hints;
	struct places *places;
	struct tracker *tracker; /* NULL: only the lists find the connections */
	struct peers *peers;	 /* NULL: this node is alone */
	struct held *held;	 /* NULL: this node holds no client */
	struct dispatch_plan *plan;
	int methods_fd;
	uint64_t gather_ms, list_ms, wake_ms; /* when the next step of each is due; gather_ms: or 0 */
	uint64_t routed_ms;		      /* when the routers know of the last new address */
	int64_t paid_ms;
	bool lists, with_orphans, orphans_wanted;
	bool enters_containers;
	size_t list_position;
	int64_t session_request; /* its id; 0: none is open */
} w;

static uint64_t now_ms(void)
{
	return uv_now(uv_default_loop());
}

/* ---- for the table ---- */

static uint32_t network_of(const struct connection *connection)
{
	return places_network_of(w.places, connection);
}

/* NULL: the connection is not for a scalable service. */
static const struct dispatch_group *scalable_group(const struct connection *connection)
{
	for (size_t i = 0; i < w.plan->row_count; i++) {
		const struct dispatch_service *service = &w.plan->rows[i].service;

		if (memcmp(&service->ip, connection->server, sizeof service->ip) == 0 &&
		    (!service->port ||
		     (service->protocol == IPPROTO_TCP && service->port == connection->server_port)))
			return &w.plan->groups[w.plan->rows[i].group].map;
	}
	return NULL;
}

static bool is_scalable(const struct connection *connection)
{
	return scalable_group(connection);
}

static void tell(const struct hint *hint)
{
	if (w.peers)
		peers_tell(w.peers, hint);
}

static void wake(const struct connection *connection, bool briefly)
{
	places_wake(w.places, connection, briefly);
}

static void on_own_hint(const struct hint *hint)
{
	hints_take(w.hints, w.self, hint, now_ms());
}

static void note_held(const struct connection *connection)
{
	if (w.held)
		held_add(w.held, connection, now_ms());
}

static void on_own_held(const struct hint *hint, bool is_dropped)
{
	const struct dispatch_group *group = scalable_group(&hint->connection);

	if (!is_dropped && group && (group->flags & DISPATCH_OPEN))
		return; /* the instance on this node answers the SYN */
	note_held(&hint->connection);
	tell(hint);
}

static void on_socket(const struct tcp_socket *socket, void *ctx)
{
	struct dispatch_ip server = dispatch_ip_from(&socket->local),
			   client = dispatch_ip_from(&socket->remote);
	struct hint hint = { { .server_port = socket->local_port, .client_port = socket->remote_port },
			     HINT_OPEN,
			     *(const uint32_t *)ctx };

	memcpy(hint.connection.server, &server, sizeof server);
	memcpy(hint.connection.client, &client, sizeof client);
	if (network_of(&hint.connection) == hint.network || is_scalable(&hint.connection))
		on_own_hint(&hint);
}

/* ---- steps ---- */

static void step(void);

static void on_timer(uv_timer_t *timer)
{
	step();
}

static void on_kernel(uv_poll_t *poll, int status, int events)
{
	uv_poll_stop(poll);
	w.gather_ms = now_ms();
	step();
}

/* Each report moves paid_ms on, and the next one waits until the clock has reached it. */
static void gather(void)
{
	if (tracker_read(w.tracker))
		w.paid_ms = MAX(w.paid_ms, (int64_t)now_ms() - (int64_t)BURST * GATHER_MS) + GATHER_MS;
	hints_tell_new(w.hints);
	w.gather_ms = w.paid_ms > (int64_t)now_ms() ? (uint64_t)w.paid_ms : 0;
	if (!w.gather_ms)
		uv_poll_start(&w.kernel_poll, UV_READABLE, on_kernel);
}

static void begin_list(void)
{
	w.lists = true;
	w.list_position = 0;
	w.with_orphans = w.orphans_wanted;
	w.orphans_wanted = false;
	if (w.peers)
		peers_begin_list(w.peers, w.with_orphans);
	places_expire(w.places);
	hints_look_again(w.hints);
	hints_list_begins(w.hints, w.self, now_ms());
	places_list_sockets(w.places, on_socket);
	if (w.session_request && hints_have_lasted(w.hints, now_ms() - SESSION_MS)) {
		control_say(ju_pack("{sI,ss}", "id", (json_int_t)w.session_request, "result", "ok"));
		w.session_request = 0;
	}
}

static void list(void)
{
	if (!w.lists)
		begin_list();
	w.lists = hints_tell_list(w.hints, &w.list_position, w.with_orphans, LIST_STEP);
	w.list_ms = now_ms() + (w.lists || w.orphans_wanted ? LIST_STEP_MS : LIST_MS);
}

static void wake_some(void)
{
	bool parked = atomic_load(&w.gate->closed);

	if (!parked)
		hints_wake(w.hints, now_ms(), WAKE_STEP);
	w.wake_ms = now_ms() + (parked ? PARKED_MS : WAKE_STEP_MS);
}

static uint64_t wake_due_ms(void)
{
	return MAX(w.wake_ms, hints_wake_due_ms(w.hints));
}

static void warn_if_full(void)
{
	static bool warned;
	size_t count = hints_count(w.hints);

	if (count == HINTS_MAX && !warned)
		log_warn("The cluster has more than %d connections; further clients are not woken after a "
			 "failure",
			 HINTS_MAX);
	warned = count == HINTS_MAX || (warned && count > HINTS_MAX / 2);
}

static void step(void)
{
	uint64_t now = now_ms(), next;

	if (w.gather_ms && now >= w.gather_ms)
		gather();
	if (now >= wake_due_ms())
		wake_some();
	if (now >= w.list_ms)
		list();
	if (w.held && now >= w.routed_ms && !atomic_load(&w.gate->closed))
		held_wake(w.held, w.places, now);
	warn_if_full();
	next = w.peers ? peers_flush(w.peers, now) : HINTS_NEVER;
	next = MIN(next, w.gather_ms ?: HINTS_NEVER);
	next = MIN(next, w.list_ms);
	next = MIN(next, wake_due_ms());
	next = MIN(next, w.routed_ms > now ? w.routed_ms : HINTS_NEVER);
	uv_timer_start(&w.timer, on_timer, next > now ? next - now : 0, 0);
}

/* ---- events ---- */

static void on_peers(uv_poll_t *poll, int status, int events)
{
	if (peers_receive(w.peers, now_ms())) {
		w.orphans_wanted = true;
		w.list_ms = MIN(w.list_ms, now_ms() + LIST_STEP_MS);
	}
	step();
}

static void on_methods(uv_poll_t *poll, int status, int events)
{
	uint8_t routed;

	while (recv(w.methods_fd, &routed, 1, 0) >= 0)
		if (routed)
			w.wake_ms = w.routed_ms = now_ms() + ROUTED_MS;
	places_expire(w.places);
	hints_look_again(w.hints);
	step();
}

static void on_held(uv_poll_t *poll, int status, int events)
{
	held_read(w.held);
	step();
}

/* The method that has added the address may not have been heard yet. */
static void release(const struct waked_request *request)
{
	if (w.held) {
		held_release(w.held, &request->release);
		held_read(w.held);
		on_methods(&w.methods_poll, 0, UV_READABLE);
	}
	control_say(ju_pack("{sI,ss}", "id", (json_int_t)request->id, "result", "ok"));
}

/* ---- start ---- */

static void watch(uv_poll_t *poll, int fd, uv_poll_cb readable)
{
	uv_poll_init(uv_default_loop(), poll, fd);
	uv_poll_start(poll, UV_READABLE, readable);
}

static void listen_to_methods(void)
{
	struct sockaddr_un address = wake_socket_address();

	w.methods_fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	(void)unlink(address.sun_path);
	if (w.methods_fd < 0 || bind(w.methods_fd, (struct sockaddr *)&address, sizeof address) < 0)
		log_err("Clients are woken up to 10 s late: cannot use %s: %s", address.sun_path,
			strerror(errno));
	else
		watch(&w.methods_poll, w.methods_fd, on_methods);
}

/* False: without the table of the gate, the logical addresses are not known. */
static bool start(void)
{
	struct hints_config config = { w.self, 0, network_of, is_scalable, tell, wake };
	int addresses = gate_page_open(false, &w.gate, NULL) ?: gate_page_object(w.gate, GATE_ADDRESSES);
	struct err err = { 0 };

	if (addresses < 0) {
		log_warn(
			"Cannot open the gate of this node, so its clients are not woken after a failure: %s",
			strerror(-addresses));
		return false;
	}
	config.seed = random_u64();
	w.hints = hints_new(&config);
	w.places = places_new(addresses);
	uv_timer_init(uv_default_loop(), &w.timer);
	listen_to_methods();
	if (tracker_new(addresses, on_own_hint, &w.tracker, &err) < 0)
		log_warn("Clients whose connection is younger than 10 s may not be woken: %s", err.text);
	else
		watch(&w.kernel_poll, tracker_fd(w.tracker), on_kernel);
	if (held_new(w.gate, on_own_held, &w.held, &err) < 0)
		log_warn("New clients are refused while a group starts or stops here: %s", err.text);
	else
		watch(&w.held_poll, held_fd(w.held), on_held);
	return true;
}

static void meet_peers(const struct waked_request *config)
{
	struct err err = { 0 };

	if (!w.peers && config->peers.n) {
		if (peers_new(config, w.hints, note_held, &w.peers, &err) < 0)
			log_err("Clients are not woken when another node fails: %s", err.text);
		else
			watch(&w.peers_poll, peers_fd(w.peers), on_peers);
	}
	if (w.peers)
		peers_configure(w.peers, config, now_ms());
}

/* Privileges never return.  So the first container of a node needs a new process, which clusterd starts. */
static void confine(const struct waked_request *config, bool is_first)
{
	bool has_containers = config->has_containers || !config->has.has_containers;
	struct err err = { 0 };

	if (is_first) {
		w.enters_containers = has_containers;
		if (privileges_drop(has_containers, &err) < 0)
			log_warn("waked keeps its privileges: %s", err.text);
	} else if (has_containers && !w.enters_containers) {
		log_notice(
			"This node has a container now, so waked starts again with the rights to enter it");
		_exit(0);
	}
}

static void on_request(const json_t *json)
{
	_cleanup_shape_ const struct waked_request *config = waked_request_read(json);
	bool is_first = !w.self;

	if (streq(config->op, "await_session")) {
		w.session_request = config->id;
		return;
	}
	if (streq(config->op, "release")) {
		release(config);
		return;
	}
	w.self = (uint32_t)config->self;
	if (is_first ? !start() : !w.hints)
		return;
	confine(config, is_first);
	dispatch_plan_free(w.plan);
	w.plan = dispatch_plan_new(ju_arr(json, "services"), w.self);
	meet_peers(config);
	hints_look_again(w.hints);
	step();
}

int main(int argc, char **argv)
{
	log_open("Cluster.waked");
	if (argc > 1) {
		log_err("usage: waked; clusterd starts it, with a socket as descriptor 0");
		return 2;
	}
	/* The clients decide how much work there is, so it must not have real-time priority. */
	(void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ 0 });
	umask(077);
	control_start(uv_default_loop(), on_request);
	return uv_run(uv_default_loop(), UV_RUN_DEFAULT);
}
