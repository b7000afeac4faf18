/* sim-cfs: one cluster file system with its nodes, its server and its disk in one process, under seeded faults.
 *
 *   sim-cfs [-n SEEDS] [-s FIRST] [-j JOBS] [-w SECONDS] [-1] [-v]     every seed is one run; a failure prints the command that repeats it.
 *                                                                      -w: start no new seed after this time; -1: stop at the first failure
 *
 * Real: the code of src/storage/cfs that decides.  Simulated: programs, kernels, network, disk, membership.  See README.md. */
#include <getopt.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>

#include "sim.h"

enum { DETECTION = 400, CALM_EVENTS_MAX = 50000 };     /* times are microseconds, roughly */

enum type {
	EV_RUN, EV_SIGNAL, EV_DROP, EV_DROPPED, EV_NUDGE, EV_FRAME, EV_DISK, EV_RESULT, EV_BREAK, EV_CONNECT, EV_FAULT, EV_VIEW, EV_BOOT, EV_SERVER,
	EV_COMMIT,
};

struct sim_event {
	uint64_t at, order;
	enum type type;
	uint32_t node, life;            /* life: of the node, the connection or the server that this belongs to */
	uint64_t arg;
	bool     to_server;
	uint64_t number, confirms;      /* of a frame */
	uint64_t tag;
	struct cfs_message message;
};

struct link {
	uint32_t connection;            /* frames of an earlier one are lost */
	bool     broken;
	uint32_t epoch;                 /* the server at the other end; 0: none */
	struct stream node, server;     /* the two ends */
	uint64_t arrives[2];            /* the last frame in each direction: a connection keeps the order */
	uint64_t transmitted[2];        /* the number of that frame */
};

static struct {
	uint64_t random, seed, now, order, stamp, calm_at;
	bool     verbose, calm;
	struct sim_event *heap;
	size_t n, size;
	uint32_t nodes;
	nodeset  members;
	uint32_t epoch;
	struct server *server;          /* NULL: there is none */
	uint32_t host;                  /* its node */
	uint64_t disk_done, disk_told;  /* when the last ordered operation of the disk ends, and its result arrives */
	unsigned disk_jobs;             /* of this server, without a result so far */
	struct link link[NODES_MAX + 1];
	uint64_t last_frame;            /* the server needs two ticks after it, for orphans that linger */
} w;

/* ---- random numbers, failures ---- */

uint64_t sim_random(void)
{
	uint64_t z = w.random += 0x9e3779b97f4a7c15ULL;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9ULL;
	z = (z ^ z >> 27) * 0x94d049bb133111ebULL;
	return z ^ z >> 31;
}

static const char *program;

void sim_fail(const char *fmt, ...)
{
	va_list ap;

	printf("seed %lu: ", w.seed);
	va_start(ap, fmt);
	vprintf(fmt, ap);
	va_end(ap);
	printf("\n");
	fflush(stdout);
	_exit(1);
}

void sim_trace(const char *fmt, ...)
{
	va_list ap;

	if (!w.verbose)
		return;
	printf("%7lu %5lu  ", w.now, w.stamp);
	va_start(ap, fmt);
	vprintf(fmt, ap);
	va_end(ap);
	printf("\n");
}

uint64_t sim_stamp(void) { return ++w.stamp; }
bool sim_is_calm(void) { return w.calm; }

bool sim_keeps_names(uint32_t node)
{
	for (const struct sim_event *e = w.heap; e < w.heap + w.n; e++)
		if ((e->type == EV_DROP || e->type == EV_DROPPED) && e->node == node && e->life == node_life(node) && e->message.keep)
			return true;
	return false;
}

/* ---- events ---- */

static bool is_before(const struct sim_event *a, const struct sim_event *b) { return a->at != b->at ? a->at < b->at : a->order < b->order; }

static void schedule(uint64_t delay, struct sim_event e)
{
	size_t i = w.n++;

	if (i == w.size) {
		w.size = w.size ? w.size * 2 : 256;
		w.heap = xrealloc(w.heap, w.size * sizeof *w.heap);
	}
	e.at = w.now + delay;
	e.order = ++w.order;
	cfs_message_ref(&e.message);
	for (; i && is_before(&e, &w.heap[(i - 1) / 2]); i = (i - 1) / 2)
		w.heap[i] = w.heap[(i - 1) / 2];
	w.heap[i] = e;
}

static struct sim_event next_event(void)
{
	struct sim_event first = w.heap[0], last = w.heap[--w.n];
	size_t i = 0;

	for (size_t child; (child = 2 * i + 1) < w.n; i = child) {
		if (child + 1 < w.n && is_before(&w.heap[child + 1], &w.heap[child]))
			child++;
		if (!is_before(&w.heap[child], &last))
			break;
		w.heap[i] = w.heap[child];
	}
	w.heap[i] = last;
	return first;
}

void sim_run_later(uint32_t node, uint32_t process, uint32_t delay)
{
	schedule(delay, (struct sim_event){ .type = EV_RUN, .node = node, .life = node_life(node), .arg = process });
}

void sim_signal_later(uint32_t node, uint32_t process, uint32_t delay)
{
	schedule(delay, (struct sim_event){ .type = EV_SIGNAL, .node = node, .life = node_life(node), .arg = process });
}

/* ---- network ---- */

static void transmit(uint32_t node, bool to_server, const struct stream_message *m)
{
	struct link *l = &w.link[node];
	uint64_t at = MAX(l->arrives[to_server], w.now + 20 + below(chance(5) ? 2000 : 100));

	if (l->broken)
		return;
	l->arrives[to_server] = at;
	l->transmitted[to_server] = m->number;
	schedule(at - w.now, (struct sim_event){ .type = EV_FRAME, .node = node, .life = l->connection, .to_server = to_server, .number = m->number,
		                              .confirms = to_server ? l->node.received : l->server.received, .message = m->message });
}

/* A message that can wait is held without a time limit.  So a program hangs if no other message follows. */
static void send(uint32_t node, bool to_server, const struct cfs_message *message)
{
	struct link *l = &w.link[node];
	struct stream *stream = to_server ? &l->node : &l->server;

	if (stream_send(stream, message)->message.can_wait)
		return;
	for (const struct stream_message *m = stream->first; m; m = m->next)
		if (m->number > l->transmitted[to_server])
			transmit(node, to_server, m);
}

/* The two ends find each other again, and repeat what was lost. */
static void repair(uint32_t node)
{
	struct link *l = &w.link[node];

	l->connection++;
	l->broken = false;
	l->arrives[0] = l->arrives[1] = 0;
	stream_confirm(&l->node, l->server.received);
	stream_confirm(&l->server, l->node.received);
	for (const struct stream_message *m = l->node.first; m; m = m->next)
		transmit(node, true, m);
	for (const struct stream_message *m = l->server.first; m; m = m->next)
		transmit(node, false, m);
}

static void break_link(uint32_t node)
{
	struct link *l = &w.link[node];

	if (!node_is_up(node) || l->broken || !w.server || l->epoch != w.epoch)
		return;
	sim_trace("node %u: the connection breaks", node);
	l->broken = true;
	l->connection++;
	schedule(1 + below(1500), (struct sim_event){ .type = EV_BREAK, .node = node, .life = l->connection, .arg = 1 });
}

static void close_link(uint32_t node)
{
	struct link *l = &w.link[node];

	stream_done(&l->node);
	stream_done(&l->server);
	*l = (struct link){ .connection = l->connection + 1 };
}

/* ---- the server ---- */

static bool is_ordered(enum cfs_kind kind) { return kind != CFS_READ && kind != CFS_LOOK && kind != CFS_SYNC && kind != CFS_LOG; }

static void server_carry_out(struct cfs_output *out)
{
	if (w.server)
		server_check(w.server);
	for (size_t i = 0; i < out->n; i++) {
		const struct cfs_item *item = &out->item[i];
		const struct cfs_message *m = &item->message;
		uint64_t at = w.now + 5 + below(chance(5) ? 1500 : 60);

		if (item->to == CFS_TO_NODE) {
			if (w.link[item->node].epoch == w.epoch)
				send(item->node, false, m);
			continue;
		}
		if (is_ordered(m->kind))
			at = w.disk_done = MAX(at, w.disk_done + 1);
		w.disk_jobs++;
		schedule(at - w.now, (struct sim_event){ .type = EV_DISK, .node = item->node, .life = w.epoch, .tag = item->tag, .message = *m });
	}
	cfs_output_done(out);
}

static void start_server(void)
{
	struct cfs_output out = { 0 };

	/* It runs on a member that is up. */
	do {
		w.host = 1 + below(w.nodes);
	} while (!node_is_up(w.host) || !nodeset_has(w.members, w.host));
	w.epoch++;
	w.disk_done = w.disk_told = w.now;
	w.disk_jobs = 0;
	w.server = disk_mount(w.epoch, w.members);
	sim_trace("server %u starts on node %u, members %lx", w.epoch, w.host, w.members);
	server_members(w.server, w.members, &out);
	server_carry_out(&out);
	FOR_EACH_NODE(node, w.members)
		schedule(1 + below(300), (struct sim_event){ .type = EV_CONNECT, .node = node, .life = node_life(node), .arg = w.epoch });
}

static void server_later(uint32_t delay) { schedule(delay, (struct sim_event){ .type = EV_SERVER, .life = w.epoch }); }

static void connect_node(uint32_t node)
{
	struct cfs_output out = { 0 };

	if (!w.server || !nodeset_has(w.members, node))
		return;
	close_link(node);
	w.link[node].epoch = w.epoch;
	inflight_server(node_inflight(node), w.epoch, &out);
	sim_carry_out(node, &out);
}

/* The server process dies, and its machine may do so, too.  The disk loses power. */
static void crash_server(bool with_host)
{
	sim_trace("server %u dies%s in state %s", w.epoch, with_host ? " with its node" : "", server_state_names[server_state(w.server)]);
	if (with_host) {
		node_crash(w.host);
		close_link(w.host);
	}
	w.server = server_free(w.server);
	for (uint32_t node = 1; node <= w.nodes; node++)
		for (uint32_t life = 1; life <= node_life(node); life++)
			if (life < node_life(node) || !node_is_up(node))
				history_crash(node, life);
	disk_crash();
}

static void kill_node(uint32_t node)
{
	if (!node_is_up(node))
		return;
	if (w.server && w.host == node) {
		crash_server(true);
		server_later(DETECTION + 50 + below(300));
	} else {
		sim_trace("node %u dies", node);
		node_crash(node);
		close_link(node);
		if (!w.server || server_state(w.server) < SERVER_OPEN)  /* no server has its writes */
			history_crash(node, node_life(node));
	}
	schedule(DETECTION + below(200), (struct sim_event){ .type = EV_VIEW, .node = node });
}

static void members_changed(void)
{
	struct cfs_output out = { 0 };

	if (w.server)
		server_members(w.server, w.members, &out);
	server_carry_out(&out);
}

static void fault(void)
{
	struct cfs_output out = { 0 };
	uint32_t node = 1 + below(w.nodes), up = 0;

	for (uint32_t id = 1; id <= w.nodes; id++)
		up += node_is_up(id);
	switch (below(6)) {
	case 0:
	case 1:
		break_link(node);
		break;
	case 2:
		if (up > 1)             /* with one node left, nobody would remember anything */
			kill_node(node);
		break;
	case 3:
		if (!w.server)
			break;
		crash_server(false);
		server_later(20 + below(300));
		break;
	case 5:
		if (node_is_up(node))
			node_unmount(node);
		break;
	case 4:
		if (w.server && server_state(w.server) == SERVER_OPEN) {
			sim_trace("the administrator moves the file system");
			server_drain(w.server, &out);
			server_carry_out(&out);
		}
		break;
	}
}

/* An orderly switch: the old server has finished. */
static void check_drained(void)
{
	if (!w.server || !server_is_drained(w.server))
		return;
	sim_trace("server %u has finished", w.epoch);
	if (w.disk_jobs)
		sim_fail("the server unmounts the disk while %u of its jobs use it", w.disk_jobs);
	disk_check_drained();
	w.server = server_free(w.server);
	server_later(20 + below(200));
}

/* ---- nodes ---- */

void sim_carry_out(uint32_t node, struct cfs_output *out)
{
	struct cfs_output items = *out;

	*out = (struct cfs_output){ 0 };
	for (size_t i = 0; i < items.n; i++) {
		const struct cfs_item *item = &items.item[i];

		if (item->to == CFS_TO_SERVER)
			send(node, true, &item->message);
		else if (item->message.kind == CFS_DROP)
			schedule(below(chance(5) ? 3000 : 100), (struct sim_event){ .type = EV_DROP, .node = node, .life = node_life(node),
				                              .tag = item->tag, .arg = chance(70), .message = item->message });
		else if (item->message.kind == CFS_FAILED)
			sim_fail("an answered write of node %u fails: %s", node, strerror(-item->message.error));
		else
			node_answer(node, item->tag, &item->message);
		if (item->to == CFS_TO_KERNEL && item->message.delegate)
			schedule(below(200), (struct sim_event){ .type = EV_NUDGE, .node = node, .life = node_life(node) });
	}
	cfs_output_done(&items);
}

static void frame(const struct sim_event *e)
{
	struct link *l = &w.link[e->node];
	struct cfs_output out = { 0 };

	if (e->life != l->connection || (e->to_server && (!w.server || l->epoch != w.epoch)))
		return;
	w.last_frame = w.now;
	stream_confirm(e->to_server ? &l->server : &l->node, e->confirms);
	if (stream_receive(e->to_server ? &l->server : &l->node, e->number) <= 0)
		return;
	sim_trace("%s node %u: %s %lu, file %lu, number %lx%s", e->to_server ? "from" : "to", e->node, cfs_kind_names[e->message.kind], e->message.id,
	          e->message.file[0], e->message.number, e->message.error ? ", error" : "");
	if (e->message.kind == CFS_LOCK)
		sim_trace("  %s %s of %lu, %lu-%lu%s", (const char *[]){ "no", "shared", "exclusive" }[e->message.lock.type],
		          e->message.lock.flock ? "flock" : "fcntl", e->message.lock.owner, e->message.lock.start, e->message.lock.end,
		          e->message.lock.wait ? ", waits" : "");
	if (e->to_server) {
		if (e->message.early && server_state(w.server) == SERVER_DRAIN)
			sim_fail("the server ends without an early write of node %u", e->node);
		server_receive(w.server, e->node, &e->message, &out);
		if (server_lost_locks(w.server))
			sim_fail("two nodes say that they hold the same lock");
		server_carry_out(&out);
	} else {
		inflight_receive(node_inflight(e->node), &e->message, &out);
		sim_carry_out(e->node, &out);
	}
}

static void disk(const struct sim_event *e)
{
	bool ordered = is_ordered(e->message.kind);
	struct sim_event result = { .type = EV_RESULT, .life = e->life, .tag = e->tag, .message = disk_execute(e->node, &e->message) };

	sim_trace("disk: %s, file %lu, number %lx, node %u", cfs_kind_names[e->message.kind], e->message.file[0], e->message.number, e->node);
	if (ordered)
		w.disk_told = MAX(w.disk_told + 1, w.now + below(60));
	schedule(ordered ? w.disk_told - w.now : below(100), result);
	cfs_message_unref(&result.message);
}

static void node_event(const struct sim_event *e)
{
	struct cfs_output out = { 0 };

	if (!node_is_up(e->node) || e->life != node_life(e->node))
		return;
	switch (e->type) {
	case EV_RUN:
		node_run(e->node, (uint32_t)e->arg);
		break;
	case EV_SIGNAL:
		node_signal(e->node, (uint32_t)e->arg);
		break;
	case EV_DROP:
		if (node_writes_back(e->node, &e->message) || (e->arg && node_is_reading(e->node, &e->message))) {
			if (chance(20))
				(void)inflight_nudge(node_inflight(e->node), &out);
			schedule(20, *e);
			break;
		}
		node_drop(e->node, &e->message);
		schedule(below(60), (struct sim_event){ .type = EV_DROPPED, .node = e->node, .life = e->life, .tag = e->tag,
						        .message = e->message });
		break;
	case EV_NUDGE:
		if (inflight_nudge(node_inflight(e->node), &out))
			schedule(below(50), *e);
		break;
	case EV_DROPPED:
		inflight_dropped(node_inflight(e->node), e->tag, &out);
		break;
	case EV_CONNECT:
		if (e->arg == w.epoch)
			connect_node(e->node);
		break;
	case EV_COMMIT:
		if (w.server) {
			server_tick(w.server, &out);
			server_carry_out(&out);
		}
		inflight_commit(node_inflight(e->node), &out);
		schedule(0, (struct sim_event){ .type = EV_NUDGE, .node = e->node, .life = e->life });
		if (!w.calm || w.now < w.last_frame + 7000 || inflight_waiting(node_inflight(e->node)) ||
		    inflight_kept(node_inflight(e->node)))
			schedule(3000, *e);
		break;
	default:
		break;
	}
	sim_carry_out(e->node, &out);
}

static void boot(uint32_t node)
{
	if (nodeset_has(w.members, node)) {
		schedule(100, (struct sim_event){ .type = EV_BOOT, .node = node });
		return;
	}
	node_boot(node);
	sim_trace("node %u starts", node);
	w.members |= node_bit(node);
	members_changed();
	connect_node(node);
	schedule(3000, (struct sim_event){ .type = EV_COMMIT, .node = node, .life = node_life(node) });
}

static void handle(const struct sim_event *e)
{
	struct cfs_output out = { 0 };

	switch (e->type) {
	case EV_RUN:
	case EV_SIGNAL:
	case EV_DROP:
	case EV_DROPPED:
	case EV_NUDGE:
	case EV_CONNECT:
	case EV_COMMIT:
		node_event(e);
		break;
	case EV_FRAME:
		frame(e);
		break;
	case EV_DISK:
		if (w.server && e->life == w.epoch)
			disk(e);
		break;
	case EV_RESULT:
		if (w.server && e->life == w.epoch) {
			w.disk_jobs--;
			server_disk(w.server, e->tag, &e->message, &out);
		}
		server_carry_out(&out);
		break;
	case EV_BREAK:
		if (e->life == w.link[e->node].connection)
			repair(e->node);
		break;
	case EV_FAULT:
		if (!w.calm)
			fault();
		break;
	case EV_VIEW:
		sim_trace("node %u is declared dead", e->node);
		w.members &= ~node_bit(e->node);
		members_changed();
		schedule(100 + below(2000), (struct sim_event){ .type = EV_BOOT, .node = e->node });
		break;
	case EV_BOOT:
		boot(e->node);
		break;
	case EV_SERVER:
		if (!w.server && e->life == w.epoch)
			start_server();
		break;
	}
}

/* ---- one run ---- */

static void run_seed(uint64_t seed)
{
	uint64_t length = 6000;
	size_t calm_events = 0;

	for (uint32_t node = 1; node <= NODES_MAX; node++)
		close_link(node);
	w.server = server_free(w.server);
	w.random = seed * 0x2545f4914f6cdd1dULL;
	w.seed = seed;
	w.now = w.last_frame = w.order = w.stamp = w.epoch = 0;
	w.calm = false;
	w.members = 0;
	w.nodes = 2 + below(NODES_MAX - 1);
	disk_new();
	history_new();
	nodes_new((enum focus)below(FOCUS_COUNT));
	for (uint32_t node = 1; node <= w.nodes; node++)
		boot(node);
	server_later(0);
	for (uint32_t i = below(6); i > 0; i--) {
		uint64_t at = 500 + below((uint32_t)length - 1000);

		schedule(at, (struct sim_event){ .type = EV_FAULT });
		if (chance(40))         /* the next one follows closely */
			schedule(at + below(800), (struct sim_event){ .type = EV_FAULT });
	}
	while (w.n) {
		struct sim_event e = next_event();

		w.now = e.at;
		w.calm = w.now > length;
		if (w.calm && ++calm_events > CALM_EVENTS_MAX) {
			for (uint32_t node = 1; node <= w.nodes; node++)
				if (node_is_up(node))
					node_check_end(node);
			sim_fail("the cluster does not come to rest");
		}
		handle(&e);
		cfs_message_unref(&e.message);
		check_drained();
	}
	history_check();
	FOR_EACH_NODE(node, w.members)
		node_check_end(node);
	disk_check_end();
}

/* ---- all seeds: each job is a process, so that a failed assertion ends only one run ---- */

struct progress { uint64_t seed, done; };

static uint64_t seconds(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec;
}

static void run_job(struct progress *p, uint64_t first, uint64_t end, uint64_t step, uint64_t until)
{
	for (p->seed = first; p->seed < end && (!until || seconds() < until); p->seed += step, p->done++) {
		alarm(20);
		run_seed(p->seed);
	}
	_exit(0);
}

int main(int argc, char **argv)
{
	uint64_t seeds = 1, first = 1, jobs = 1, until = 0, failures = 0, done = 0, begin = seconds();
	bool stop = false;
	struct progress *progress;
	int c;

	program = argv[0];
	while ((c = getopt(argc, argv, "n:s:j:w:1v")) != -1)
		switch (c) {
		case 'n': seeds = strtoull(optarg, NULL, 10); break;
		case 's': first = strtoull(optarg, NULL, 10); break;
		case 'j': jobs = strtoull(optarg, NULL, 10); break;
		case 'w': until = begin + strtoull(optarg, NULL, 10); break;
		case '1': stop = true; break;
		case 'v': w.verbose = true; break;
		default:
			fprintf(stderr, "usage: %s [-n SEEDS] [-s FIRST] [-j JOBS] [-w SECONDS] [-1] [-v]\n", program);
			return 2;
		}
	if (!jobs || jobs > 64) {
		fprintf(stderr, "%s: -j must be from 1 to 64\n", program);
		return 2;
	}
	progress = mmap(NULL, jobs * sizeof *progress, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (progress == MAP_FAILED)
		return 1;
	pid_t pid[64];
	uint64_t running = jobs;

	for (uint64_t i = 0; i < jobs; i++)
		if (!(pid[i] = fork()))
			run_job(&progress[i], first + i, first + seeds, jobs, until);
	while (running) {
		int status;
		pid_t ended = wait(&status);
		uint64_t i = 0;

		while (i < jobs && pid[i] != ended)
			i++;
		if (i == jobs)
			continue;
		running--;
		if (WIFEXITED(status) && WEXITSTATUS(status) == 0)
			continue;
		failures++;
		if (WIFSIGNALED(status))
			printf("seed %lu: %s\n", progress[i].seed, WTERMSIG(status) == SIGALRM ? "does not end" : strsignal(WTERMSIG(status)));
		printf("repeat: %s -s %lu -v\n", program, progress[i].seed);
		fflush(stdout);
		if (stop || failures >= 20) {
			for (uint64_t k = 0; k < jobs; k++)
				kill(pid[k], SIGKILL);
			break;
		}
		running++;
		if (!(pid[i] = fork()))
			run_job(&progress[i], progress[i].seed + jobs, first + seeds, jobs, until);
	}
	for (uint64_t i = 0; i < jobs; i++)
		done += progress[i].done;
	begin = MAX(seconds() - begin, 1u);
	printf("%lu seeds, %lu failures, %lu seeds/s\n", done + failures, failures, done / begin);
	return failures ? 1 : 0;
}
