/* cfs_serve: the server of one cluster file system, on its primary.  The type DCS.filesystem starts it.  It gets its orders from cfsd; README.md
 * has the protocol.
 *
 * It mounts the file system for itself alone, so the mount ends with the process, however it dies.  All decisions are in server.c; the threads of
 * pool.c wait for the disk.  An error of the disk that leaves open what is stored ends the process: the next server starts from the disk. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>

#include "base/disk_names.h"
#include "base/control.h"
#include "base/log.h"
#include "base/record.h"
#include "base/shapes/daemons.h"
#include "storage/cfs/ask.h"
#include "storage/cfs/device.h"
#include "storage/cfs/link.h"
#include "storage/cfs/pool.h"
#include "storage/cfs/port.h"
#include "storage/cfs/server.h"
#include "storage/cfs/upkeep.h"

#define TICK_MS 1000
#define STRANGERS_MAX 128       /* connections that have not proved the key; more are closed at once.  link.c closes each after 3 s */

struct peer {                   /* a node */
	struct link_end end;
	struct link *link;      /* NULL: no connection */
	uint64_t life;          /* of its cfsd; 0: it has not been here */
};

static struct {                 /* one file system in a process */
	uv_loop_t *loop;
	struct cluster_keys keys;
	struct link_hello self;
	uv_tcp_t listener;
	uv_timer_t tick;
	struct disk *disk;
	bool     is_device;     /* a global device */
	struct pool *pool;
	struct server *server;
	unsigned strangers;
	nodeset  members;
	enum server_state state;
	struct peer peer[NODE_ID_MAX + 1];
} s;

[[noreturn]] static void die(int code, const char *text)
{
	json_t *event = ju_pack("{s:s, s:s, s:i}", "event", "failed", "text", text, "error_number", -code);
	_cleanup_free_ char *line = ju_dump(event);

	log_err("%s: %s", *s.self.name ? s.self.name : "cfs_serve", text);
	/* Directly: the loop does not run any more. */
	(void)!write(STDIN_FILENO, line, strlen(line));
	(void)!write(STDIN_FILENO, "\n", 1);
	log_flush(500);
	_exit(1);
}

/* ---- what the server decides ---- */

static void report_state(void)
{
	enum server_state state = server_state(s.server);

	if (state != s.state) {
		s.state = state;
		control_say(ju_pack("{s:s, s:s, s:o}", "event", "state", "state", server_state_names[state], "missing",
		                    nodeset_to_json(server_missing(s.server))));
	}
	if (!server_is_drained(s.server))
		return;
	int r = upkeep_is_busy() ? 0 : disk_close(s.disk);      /* the end of the process stops a trim, and unmounts */

	if (r < 0)
		die(-EIO, strerror(-r));
	log_notice("%s: unmounted", s.self.name);
	(void)!write(STDIN_FILENO, "{\"event\":\"drained\"}\n", 20);
	log_flush(500);
	_exit(0);
}

static void carry_out(struct cfs_output *out)
{
	for (size_t i = 0; i < out->n; i++) {
		const struct cfs_item *item = &out->item[i];

		if (item->to == CFS_TO_DISK) {
			pool_add(s.pool, item);
		} else {
			struct peer *p = &s.peer[item->node];
			const struct stream_message *m = stream_send(&p->end.stream, &item->message);

			if (p->link)
				link_send(p->link, m);
		}
	}
	cfs_output_done(out);
	report_state();
}

static void on_disk(uint64_t tag, const struct cfs_message *result)
{
	struct cfs_output out = { 0 };

	if (result->error == -ESHUTDOWN)
		die(-EIO, s.is_device ? "this node has lost the disk; the kernel log has the reason"
		                : "the file system refuses all requests after an error; the kernel log has the reason");
	if (result->error && (result->kind == CFS_SYNC || result->kind == CFS_LOG)) {
		_cleanup_free_ char *text = xasprintf("cannot write to the disk: %s", strerror(-result->error));

		die(-EIO, text);
	}
	server_disk(s.server, tag, result, &out);
	carry_out(&out);
}

/* ---- nodes ---- */

static void forget_peer(struct peer *p)
{
	if (p->link)
		link_close(p->link, "the node is not a member any more");
	stream_done(&p->end.stream);
	*p = (struct peer){ 0 };
}

static void change_members(nodeset members)
{
	nodeset gone = s.members & ~members;
	struct cfs_output out = { 0 };

	s.members = members;
	server_members(s.server, members, &out);
	FOR_EACH_NODE(node, gone)
		forget_peer(&s.peer[node]);
	carry_out(&out);
}

static struct link_end *on_hello(void *owner, const struct link_hello *other)
{
	struct peer *p = nodeset_has(s.members, other->node) ? &s.peer[other->node] : NULL;
	bool is_for_me = streq(other->name, s.self.name) && other->epoch == s.self.epoch;

	(void)owner;
	if (is_for_me && other->node == UPKEEP_NODE && !s.is_device)
		return upkeep_hello(&s.keys, &s.self, other);
	if (!p || !is_for_me) {
		log_warn("%s: refused node %u, which asks for %s in epoch %u", s.self.name, other->node, other->name, other->epoch);
		return NULL;
	}
	if (p->life && p->life != other->life) {                /* a node has one cfsd at a time */
		log_notice("%s: cfsd of node %u has died; its locks are free", s.self.name, other->node);
		change_members(s.members & ~node_bit(other->node));
		change_members(s.members | node_bit(other->node));
	}
	if (p->link)
		link_close(p->link, "the node has made a new connection");
	p->life = other->life;
	p->end.keys = &s.keys;
	p->end.self = s.self;
	return &p->end;
}

static void on_message(void *owner, const struct link_hello *other, const struct cfs_message *message)
{
	struct cfs_message m = s.is_device ? device_message(message) : *message;
	struct cfs_output out = { 0 };

	(void)owner;
	if (other->node == UPKEEP_NODE) {
		upkeep_message(other, message);
		return;
	}
	server_receive(s.server, other->node, &m, &out);
	carry_out(&out);
}

static void on_link_closed(void *owner, struct link *link, const char *why)
{
	(void)owner;
	for (uint32_t node = 1; node <= NODE_ID_MAX; node++)
		if (s.peer[node].link == link) {
			s.peer[node].link = NULL;
			log_info("%s: no connection to node %u: %s", s.self.name, node, why);
			return;
		}
	if (!upkeep_closed(link))
		s.strangers--;
}

static void on_link_ready(void *owner, struct link *link, const struct link_hello *other)
{
	(void)owner;
	s.strangers--;
	if (other->node == UPKEEP_NODE)
		upkeep_ready(link, other);
	else
		s.peer[other->node].link = link;
}

static struct link *on_lane(void *owner, const struct link_hello *other)
{
	return nodeset_has(s.members, other->node) ? s.peer[other->node].link : NULL;
}

static const struct link_events link_events = { .hello = on_hello, .ready = on_link_ready, .message = on_message, .closed = on_link_closed,
						.lane = on_lane };

static void on_connection(uv_stream_t *listener, int status)
{
	struct link *link;

	if (status < 0)
		return;
	s.strangers++;
	link = link_accept(listener, &s.keys, &link_events, NULL);
	if (s.strangers > STRANGERS_MAX)
		link_close(link, "too many connections");
}

/* ---- requests of clusterd ---- */

static nodeset read_members(const struct intlist *ids)
{
	nodeset members = 0;

	for (size_t i = 0; i < ids->n; i++) {
		if (ids->v[i] < 1 || ids->v[i] > NODE_ID_MAX)
			die(-EIO, "clusterd has sent a node that does not exist");
		members |= node_bit((uint32_t)ids->v[i]);
	}
	return members;
}

static void add_orphan(void *arg, uint64_t file) { server_add_orphan(arg, file); }

static void listen_on(const char *address, int port)
{
	struct sockaddr_storage a;
	int fd = -1, r;

	r = uv_ip4_addr(address, port, (struct sockaddr_in *)&a);
	if (r < 0)
		r = uv_ip6_addr(address, port, (struct sockaddr_in6 *)&a);
	if (r == 0)
		r = fd = port_listen(&a, &port);
	if (r >= 0)
		r = uv_tcp_init(s.loop, &s.listener);
	if (r == 0)
		r = uv_tcp_open(&s.listener, fd);
	if (r == 0)
		r = uv_listen((uv_stream_t *)&s.listener, PORT_BACKLOG, on_connection);
	if (r < 0) {
		_cleanup_free_ char *text = xasprintf("cannot listen on %s, TCP port %d: %s", address, port, uv_strerror(r));

		die(-EIO, text);
	}
	control_say(ju_pack("{s:s, s:i, s:i, s:I}", "event", "listening", "epoch", (int)s.self.epoch, "port", port, "life",
			    (json_int_t)(uv_hrtime() / 1000)));
}

static void on_tick(uv_timer_t *timer)
{
	struct cfs_output out = { 0 };

	(void)timer;
	server_tick(s.server, &out);
	carry_out(&out);
}

static void serve(const struct cfs_server_order *request)
{
	struct disk_setting setting = { .device = request->device, .fstype = request->has.fstype ? request->fstype : "ext4",
		                        .options = request->options, .directory = request->directory, .epoch = (uint32_t)request->epoch };
	struct err err = { 0 };

	if (s.server)
		die(-EIO, "clusterd has sent \"serve\" twice");
	text_printf(s.self.name, sizeof s.self.name, "%s", request->name);
	s.self.node = (uint32_t)request->self;
	s.members = read_members(&request->members);
	if (!*s.self.name || !*setting.directory || !s.members)
		die(-EIO, "\"serve\" needs name, directory and members");
	if (cluster_keys_read(&s.keys, &err) < 0 || disk_open(&setting, &s.disk, &err) < 0)
		die(err.code, err.text);
	s.is_device = streq(setting.fstype, GLOBAL_DEVICE_TYPE);
	s.self.epoch = disk_epoch(s.disk);
	s.server = server_new(s.self.epoch, s.members, disk_answers(s.disk));
	disk_orphans(s.disk, add_orphan, s.server);
	s.pool = pool_new(s.loop, s.disk, on_disk);
	upkeep_start(s.loop, &setting);
	(void)uv_timer_init(s.loop, &s.tick);           /* always succeed */
	(void)uv_timer_start(&s.tick, on_tick, TICK_MS, TICK_MS);
	log_notice("%s: mounted %s in epoch %u", s.self.name, setting.device, s.self.epoch);
	listen_on(request->has.address ? request->address : "0.0.0.0", (int)request->port);
}

static void drain(void)
{
	struct cfs_output out = { 0 };

	server_drain(s.server, &out);
	carry_out(&out);
}

static void on_term(uv_signal_t *signal, int number)
{
	if (!s.server)
		_exit(0);
	drain();
	(void)signal;
	(void)number;
}

static void on_request(const json_t *json)
{
	_cleanup_shape_ const struct cfs_server_order *request = cfs_server_order_read(json);
	const char *op = request->op;

	if (streq(op, "serve")) {
		serve(request);
	} else if (!s.server) {
		die(-EIO, "the first request must be \"serve\"");
	} else if (streq(op, "members")) {
		change_members(read_members(&request->members));
	} else if (streq(op, "ping")) {
		control_say(ju_pack("{s:s}", "event", "pong"));
	} else if (streq(op, "drain")) {
		drain();
	} else {
		log_warn("%s: unknown request \"%s\"", s.self.name, op);
	}
}

int main(int argc, char **argv)
{
	struct err err = { 0 };
	uv_signal_t term;
	int fd = -1;

	log_open("Cluster.CFS.serve");
	if (argc > 2) {
		fprintf(stderr, "usage: cfs_serve NAME: serves this cluster file system.  Without NAME: descriptor 0 is a socket to its master\n");
		return 2;
	}
	if (argc == 2 && (fd = cfs_connect(&err)) < 0) {
		log_err("%s", err.text);
		return 1;
	}
	if (fd >= 0)
		(void)dup2(fd, STDIN_FILENO);
	closep(&fd);
	(void)signal(SIGPIPE, SIG_IGN);
	cfs_bytes_reuse_memory();
	s.loop = uv_default_loop();
	(void)uv_signal_init(s.loop, &term);
	(void)uv_signal_start(&term, on_term, SIGTERM);
	control_start(s.loop, on_request);
	if (argc == 2)
		control_say(ju_pack("{s:s, s:s}", "op", "serve", "name", argv[1]));
	return uv_run(s.loop, UV_RUN_DEFAULT);
}
