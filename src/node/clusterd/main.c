/* clusterd: the cluster daemon.  This file starts its parts in order, and takes the signal to stop. */
#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/breaks.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/resident.h"
#include "node/clusterd/jobs/child.h"
#include "node/clusterd/node.h"
#include "node/clusterd/disk/quarantine_file.h"
#include "node/clusterd/rejoin.h"
#include "node/clusterd/disk/space_watch.h"
#include "node/clusterd/jobs/projects.h"
#include "node/clusterd/sweep.h"
#include "node/failfastd/failfast.h"
#include "node/failfastd/panic.h"
#include "core/ops/ops.h"

#define NODEID_FILE      "/etc/cluster/nodeid"

#define STOP_WAIT_S      60             /* default of PARHELION_STOP_WAIT */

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
	else
		breaks_begin();
	if (stay_resident() < 0)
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
		node_exit(node, 0);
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
	fprintf(to, "usage: clusterd [-n | --sweep]\n\n"
		    "The cluster daemon of this node.  Needs failfastd, pmfd and corosync.\n"
		    "  -n, --no-failfast   do not register with failfastd (for tests on one machine)\n"
		    "      --sweep         remove what the stopped cluster software has left in the kernel\n"
		    "  -h, --help          this text\n");
}

/* Software for Sun Cluster looks at these to find out whether the machine is a node, and whether the cluster runs. */
static void add_old_paths(void)
{
	(void)!symlink("global/infrastructure", path_state("/etc/cluster/ccr/infrastructure"));
	(void)mkdir(path_state("/run/scrpc"), 0755);
}

static int sweep(void)
{
	struct err err = { 0 };

	if (sweep_kernel(read_node_id(), &err) == 0)
		return 0;
	(void)fprintf(stderr, "clusterd: cannot sweep: %s\n", err.text);
	return 1;
}

int main(int argc, char **argv)
{
	static const struct option options[] = { { "no-failfast", no_argument, NULL, 'n' }, { "sweep", no_argument, NULL, 's' },
						 { "help", no_argument, NULL, 'h' }, { 0 } };
	static uv_signal_t term, interrupt;
	struct node node = { .loop = uv_default_loop(), .failfast_fd = -1 };
	struct err err = { 0 };
	bool failfast = true, sweeps = false;
	int opt;

	/* libuv has 4 threads for all that may block.  The kernel can hold up each of the workers that change networks, and the disk must not wait
	 * for them. */
	(void)setenv("UV_THREADPOOL_SIZE", "16", 1);
	while ((opt = getopt_long(argc, argv, "nh", options, NULL)) != -1) {
		if (opt == 'n')
			failfast = false;
		else if (opt == 's')
			sweeps = true;
		else {
			usage(opt == 'h' ? stdout : stderr);
			return opt == 'h' ? 0 : 2;
		}
	}
	if (sweeps)
		return sweep();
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
	node_check_incarnation();
	node_load(&node);
	if (failfast && node.failfast_fd < 0)
		register_with_failfastd(&node);
	node_claim_incarnation(&node);
	quarantine_file_begin(&node);
	footprints_begin(&node);
	become_urgent();
	if (log_start_thread() < 0)
		log_warn("cannot start the log thread; a slow log disk will hold up this daemon");
	node.local = only_one_node(&node);
	node_connect_parts(&node);
	node.connect.data = term.data = interrupt.data = &node;
	uv_signal_init(node.loop, &term);
	uv_signal_init(node.loop, &interrupt);
	uv_signal_start(&term, on_signal, SIGTERM);
	uv_signal_start(&interrupt, on_signal, SIGINT);
	rejoin_allow_signals();
	node.delays = delay_watch_new(&node);
	node.watch = watch_new(&node);
	if (api_start(&node, &err) < 0) {
		log_err("cannot open the socket: %s", err.text);
		node_exit(&node, 1);
	}
	add_old_paths();
	node_watch_networks(&node);
	node.space = space_watch_start(&node);
	node.projects = projects_new(&node);
	child_configure(child_new(node.loop, PREFIX_SC "/alertd", NULL, NULL), json_object());  /* it gets no requests */
	uv_timer_init(node.loop, &node.connect);
	if (!node.starts.on)
		node_join(&node);
	log_notice("node %u starts, version " PARHELION_VERSION ", commit %s", node.self, source_commit);
	daemon_ready();
	uv_run(node.loop, UV_RUN_DEFAULT);
	return 0;
}
