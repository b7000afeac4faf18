/* sim: whole clusters in one process, with the object code of the daemons, under seeded faults.
 *
 *   sim [-n SEEDS] [-s FIRST] [-e STEP] [-j JOBS] [-t SECONDS] [-w SECONDS] [-1] [-c] [-o] [-r] [-v]    every seed is one run; a failure prints the
 *   command that repeats it.  -e: from one seed to the next; -o: sweep the operations of a database; -r: a power cut after each effect of a roll;
 *   -c: the same for each change of a service;
 *   -t: duration of the faults; -w: start no new seed after this time; -1: stop at the first failure; -v: trace all events
 *
 * What is simulated: the ordered log with views (bus), disks, quorum devices, fence agents, method runs, clocks.
 * What is real: engine, cmm, ccr, rgm, the core of failfastd.  Fault model and checks: README.md. */
#include <errno.h>
#include <getopt.h>
#include <signal.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>

#include "core/dev/disktable.h"
#include "core/dev/fencing.h"
#include "sim.h"

/* Events of an earlier life of a node are dropped, except those of quorum devices: see device_op_ended(). */
static bool is_stale(const struct ev *e)
{
	const struct sim_node *n = &w.node[e->node];

	if (e->type == EV_DATAGRAM)     /* a late datagram can reach the next life of the node */
		return !n->up;
	return e->node && e->type != EV_BOOT && e->type != EV_DEVICE && (!n->up || n->life != e->life);
}

/* EV_WATCH is here because clusterd handles it even while it waits for failfastd. */
static bool is_of_failfastd(const struct ev *e) { return e->type == EV_FAILFAST || e->type == EV_WIRE || e->type == EV_WATCH; }

/* The node does not handle this event now.  thaw(), resume() and wake_clusterd() schedule the missed work again. */
static bool sleeps_through(const struct ev *e)
{
	struct sim_node *n = &w.node[e->node];

	if (!e->node || e->type == EV_THAW || e->type == EV_RESUME || e->type == EV_BOOT || e->type == EV_TOKEN_LOST ||
	    e->type == EV_UNSTALL || e->type == EV_DEVICE || e->type == EV_DATAGRAM || e->type == EV_LONG_TOKEN)
		return false;
	if (n->frozen || is_of_failfastd(e))
		return n->frozen;
	n->waits |= awaits_answer(n);
	return n->hung || n->waits || (n->parked && e->type == EV_RAN);
}

static void drop(struct ev *e)
{
	/* The report of failfastd stays in the socket of clusterd. */
	if (e->type == EV_REPORT && !is_stale(e))
		schedule(w.now + 5, EV_REPORT, e->node, 0, NULL);
	if ((e->type == EV_HINT || e->type == EV_LOOK) && !is_stale(e)) {
		w.node[e->node].hints.blind_at = w.now;
		schedule(w.now + 20, e->type, e->node, e->arg, NULL);
	}
	/* Fence agents and containers are separate processes: clusterd sees their ends later, when it runs again. */
	if ((e->type == EV_FENCED || e->type == EV_CONTAINER) && !is_stale(e))
		schedule(w.now + 5, e->type, e->node, 0, json_incref(e->json));
	if (e->type == EV_RAN && !is_stale(e) && w.node[e->node].parked && !w.node[e->node].frozen && !w.node[e->node].hung)
		schedule(w.now + 20, EV_RAN, e->node, e->arg, NULL);    /* the method is frozen */
	json_decref(e->json);
	free(e->data);
}

static void timer(uint32_t id, uint64_t due)
{
	struct engine_update u;

	if (w.node[id].timer_due != due)
		return;
	w.node[id].timer_due = 0;
	engine_timer(w.node[id].engine, clock_of(&w.node[id]), &u);
	take(id, &u);
}

static void handle(struct ev *e)
{
	struct sim_node *n = e->node ? &w.node[e->node] : NULL;

	if (is_stale(e) || sleeps_through(e)) {
		drop(e);
		return;
	}
	switch (e->type) {
	case EV_DELIVER:    deliver_next(e->node); break;
	case EV_REFORM:     reform(); break;
	case EV_SWITCH:     switch_ring(e->node, e->arg); break;
	case EV_STORED:
		if (json_array_size(n->queue) && n->queue_due == e->at)
			stored(e->node);
		break;
	case EV_DEVICE:     device_op_ended(e->node, e->life, (uint32_t)e->arg, TAKE_PTR(e->json)); break;
	case EV_FENCED:     fence_ended(e->node, e->json); break;
	case EV_CONTAINER:  container_event(e->node, e->json); break;
	case EV_DATABASE:   database_step((uint32_t)e->arg); break;
	case EV_JOB:        job_step(); break;
	case EV_TIMER:      timer(e->node, e->arg); break;
	case EV_RAN:        ran(e->node, e->arg); break;
	case EV_FAILFAST:   failfast(e->node); break;
	case EV_WIRE:       wire_timer(e->node, e->arg); break;
	case EV_DATAGRAM:   datagram(e->node, TAKE_PTR(e->data)); break;
	case EV_REPORT:     reported(e->node); break;
	case EV_FAULT:      e->node ? cut_in_commit(e->node) : fault(); break;
	case EV_TOKEN_LOST:
		if (n->frozen)
			token_lost();
		break;
	case EV_HINT:       hints_timer(e->node, e->arg); break;
	case EV_LOOK:       hints_look(e->node); break;
	case EV_LONG_TOKEN: long_token_ends(e->node, e->arg); break;
	case EV_BOOT:       boot(e->node); break;
	case EV_THAW:       thaw(e->node); break;
	case EV_RESUME:     resume(e->node); break;
	case EV_UNSTALL:    unstall(e->node); break;
	case EV_WATCH:      watch_lease(e->node); break;
	case EV_HEAL:
		connect_all();
		trace("partition heals");
		component_changed();
		break;
	case EV_FLAP:       flap(); break;
	case EV_DEVICE_BACK:
		w.device[e->arg].lost_to = 0;
		break;
	case EV_ADMIN:      admin(e->arg == 0); break;
	case EV_LEAVE:      leave(e->node); break;
	}
	json_decref(e->json);
}

void run_until(uint64_t end)
{
	uint64_t moment = w.now;
	unsigned in_it = 0;

	while (w.heap_len && w.heap[0].at <= end && !w.failure[0]) {
		struct ev e = next_event();

		in_it = e.at == moment ? in_it + 1 : 0;
		moment = w.now = e.at;
		handle(&e);
		if (in_it > 100000)
			fail("endless loop: 100000 events within one ms, the last of type %d for node%u", (int)e.type, e.node);
	}
	w.now = end;
}

static void world_done(void)
{
	for (size_t i = 0; i < w.heap_len; i++) {
		json_decref(w.heap[i].json);
		free(w.heap[i].data);
	}
	for (uint32_t id = 1; id <= w.nodes; id++) {
		struct sim_node *n = &w.node[id];

		node_off(n);
		json_decref(n->disk);
		disk_is_honest(n);
		json_decref(n->forgotten);
		json_decref(n->queue);
		json_decref(n->unsent);
		json_decref(n->running);
		json_decref(n->truth);
		json_decref(n->serving);
		json_decref(n->prepared);
		json_decref(n->undoing);
	}
	json_decref(w.told);
	json_decref(w.denied);
	json_decref(w.admin);
	json_decref(w.epochs);
	json_decref(w.described);
	free(w.heap);
}

#define SEED_SECONDS_MAX 60u    /* of processor time; no seed needs this much */

enum total { SEEDS, DELIVERIES, DEATHS, ACKS, SIMULATED_MS, TAKES, FENCED, PARKINGS, REJOINS, UNDOS, THINGS, COMMITS, PROMOTIONS, RECORDS, LOSSES,
	     CHANGES, PLANS_UNDONE, STARTS_AHEAD, DROPS, HINTS, LONG_TOKENS, PAUSES, STALLS, BEHIND, OPERATIONS_DONE, OPERATIONS_UNDONE,
	     DRAINS, JOB_RUNS, JOB_REPEATS, AILMENTS, CURES, DEAFENED, TOTALS };

static void choose_timers(void)
{
	struct cmm_timers timers;

	w.takeover_ms = (uint32_t)(chance(50) ? TAKEOVER_TIME_DEFAULT_MS : chance(85) ? rnd_range(TAKEOVER_TIME_MIN_MS, 2000)
										      : rnd_range(2000, 8000));
	(void)cmm_timers_derive(w.takeover_ms, w.devices > 0, &timers, NULL);
	w.takeover_ms = timers.takeover_ms;
	w.heartbeat_ms = chance(60) ? MAX(w.takeover_ms, 1400u) + (uint32_t)rnd_range(PARKING_MIN_MS, 6000) : 0;
	w.lossy = chance(20);
}

/* What kind of cluster: two nodes with a device, three without, and so on. */
static void choose_cluster(void)
{
	static const struct { unsigned percent; uint32_t nodes, devices; } kinds[] = {
		{ 25, 2, 1 }, { 35, 3, 0 }, { 12, 3, 1 }, { 8, 3, 2 }, { 3, 2, 0 }, { 7, 4, 1 }, { 5, 4, 0 }, { 5, 5, 0 },
	};
	uint64_t dice = rnd_upto(100);
	size_t i = 0;

	while (dice >= kinds[i].percent)
		dice -= kinds[i++].percent;
	w.nodes = kinds[i].nodes;
	w.devices = kinds[i].devices;
	choose_timers();
	w.fencing = chance(20);
	w.fence_required = w.fencing && chance(50);
	w.mixed_levels = chance(20);
	w.disk = !chance(25) ? 0 : w.devices && w.seed / 8 % 2 ? 1 : DISK;
	w.fence_required |= w.disk && !w.mixed_levels && w.seed % 4 == 1;      /* mostly without agents */
	w.scsi2 = w.disk == DISK && !w.mixed_levels && w.seed % 7 < 3;
	w.rot = w.nodes >= 3 && w.devices == 0 && chance(30);
	w.lies = w.nodes >= 3 && w.devices == 0 && !w.rot && w.seed % 2 == 0;
}

static void make_node(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	n->disk = json_object();
	n->queue = json_array();
	n->unsent = json_array();
	n->running = json_object();
	n->truth = json_object();
	n->serving = json_object();
	n->prepared = json_object();
	n->undoing = json_object();
	initial_disk(n->disk);
	schedule(rnd_upto(1500), EV_BOOT, id, 0, NULL);
}

struct options {
	uint64_t n, first, step, faults_ms, wall_s;
	unsigned jobs, failures_max;
	bool verbose, sweeps, sweeps_roll, sweeps_services;
};
static struct options options = { .n = 1000, .first = 1, .step = 1, .faults_ms = 15000, .jobs = 2, .failures_max = 5 };

/* Groups wait for a confirmation if the absent node has no fence agent and no fenced disk.  A request may have switched off disk fencing. */
static void confirm_if_unfenceable(void)
{
	uint32_t id = w.absent == 1 ? 2 : 1;
	const struct ccr *ccr = w.node[id].up ? engine_ccr(w.node[id].engine) : NULL;

	if (ccr && w.fence_required && !fencing_is_possible(ccr_table(ccr, "infrastructure"), ccr_table(ccr, DISKTABLE), w.absent))
		admin_confirm_absent(id);
}

bool await_recovery(void)
{
	unsigned well = 0;              /* successful checks in a row */
	uint64_t end = w.now + CALM_MS;

	run_until(w.now + 2 * w.takeover_ms);   /* let the effects of the last faults end */
	while (!w.failure[0] && w.now < MAX(end, w.cable_struck_at + CALM_MS) && well < 2) {
		run_until(w.now + 400);
		well = converged(false) ? well + 1 : 0;
	}
	if (!w.failure[0] && well < 2)
		(void)converged(true);
	return !w.failure[0];
}

/* Returns true if all checks passed. */
static bool run_seed(uint64_t seed, uint64_t faults_ms, bool verbose, char failure[600], uint64_t totals[TOTALS])
{
	memset(&w, 0, sizeof w);
	w.seed = seed;
	seed_random(seed);
	w.verbose = verbose;
	choose_cluster();
	choose_shape();
	w.told = json_array();
	w.denied = json_array();
	w.admin = json_object();
	w.epochs = json_object();
	w.described = json_object();
	connect_all();
	database_begin();
	schedule_job();
	for (uint32_t id = 1; id <= w.nodes; id++)
		make_node(id);
	schedule(6000, EV_ADMIN, 0, 0, NULL);
	schedule(rnd_range(3000, 9000), EV_FAULT, 0, 0, NULL);
	run_until(faults_ms);
	if (!w.failure[0])
		calm_down();
	if (!w.failure[0] && w.absent) {
		if (w.seed % 2)
			admin_confirm_absent(random_up_node());
		run_until((w.now + w.absent_until) / 2);
		confirm_if_unfenceable();
		run_until(w.absent_until - 1);
		if (!w.failure[0])
			check_without_absent();
	}
	if (await_recovery()) {
		check_dropped_node();
		check_sides();
		try_ailment();
		try_standbys();
	}
	if (!w.failure[0] && try_stall()) {
		try_pauses();
		try_deafness();
		if (!options.sweeps_roll)
			try_operations(options.sweeps);
		if (!options.sweeps && !w.failure[0])
			try_roll(options.sweeps_roll);
		if (!options.sweeps && !options.sweeps_roll && !w.failure[0])
			try_service_change(options.sweeps_services);
	}
	memcpy(failure, w.failure, sizeof w.failure);
	totals[DELIVERIES] += w.deliveries;
	totals[DEAFENED] += w.deafened;
	totals[DEATHS] += w.deaths;
	totals[ACKS] += w.acks;
	totals[CHANGES] += w.changes;
	totals[PLANS_UNDONE] += w.plans_undone;
	totals[STARTS_AHEAD] += w.starts_ahead;
	totals[DROPS] += w.drops;
	totals[PAUSES] += w.pauses;
	totals[STALLS] += w.stalls;
	totals[BEHIND] += w.behind;
	totals[HINTS] += w.hints;
	totals[LONG_TOKENS] += w.long_tokens;
	totals[SIMULATED_MS] += w.now;
	totals[TAKES] += w.takes;
	totals[FENCED] += w.fenced;
	totals[PARKINGS] += w.parkings;
	totals[REJOINS] += w.rejoins;
	totals[UNDOS] += w.undos;
	totals[DRAINS] += w.drains;
	totals[JOB_RUNS] += w.job_runs;
	totals[JOB_REPEATS] += w.job_repeats;
	totals[AILMENTS] += w.ailments;
	totals[CURES] += w.cures;
	totals[THINGS] += w.things_taken;
	totals[COMMITS] += w.commits;
	totals[PROMOTIONS] += w.promotions;
	totals[RECORDS] += w.records;
	totals[LOSSES] += w.losses;
	totals[OPERATIONS_DONE] += w.operations_done;
	totals[OPERATIONS_UNDONE] += w.operations_undone;
	world_done();
	return !failure[0];
}

static volatile uint64_t seed_now;

static void say_failure(uint64_t seed, const char *failure)
{
	printf("seed %" PRIu64 ": %s\n  repeat: sim -n 1 -s %" PRIu64 " -t %" PRIu64 " -v%s\n", seed, failure, seed,
	       options.faults_ms / 1000, options.sweeps ? " -o" : options.sweeps_roll ? " -r" : options.sweeps_services ? " -c" : "");
	fflush(stdout);
}

/* An assertion failed, or the seed runs in an endless loop.  Print the seed, then exit at once. */
static void on_signal(int signal)
{
	say_failure(seed_now, signal == SIGPROF ? "this seed timed out" : strsignal(signal));
	_exit(1);
}

static double seconds_since(const struct timespec *begin)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (double)(now.tv_sec - begin->tv_sec) + (double)(now.tv_nsec - begin->tv_nsec) / 1e9;
}

static unsigned run_share(unsigned job, const struct timespec *begin, uint64_t totals[TOTALS])
{
	char failure[600];
	unsigned bad = 0;

	for (uint64_t i = job; i < options.n && bad < options.failures_max; i += options.jobs) {
		uint64_t s = options.first + i * options.step;

		if (options.wall_s && seconds_since(begin) > (double)options.wall_s)
			break;
		seed_now = s;
		setitimer(ITIMER_PROF, &(struct itimerval) { .it_value.tv_sec = SEED_SECONDS_MAX }, NULL);
		totals[SEEDS]++;
		if (run_seed(s, options.faults_ms, options.verbose, failure, totals))
			continue;
		bad++;
		say_failure(s, failure);
	}
	setitimer(ITIMER_PROF, &(struct itimerval) { 0 }, NULL);
	return bad;
}

static bool read_options(int argc, char **argv)
{
	int opt;

	while ((opt = getopt(argc, argv, "1corn:s:e:j:t:w:v")) != -1) {
		switch (opt) {
		case '1': options.failures_max = 1; break;
		case 'n': options.n = strtoull(optarg, NULL, 10); break;
		case 's': options.first = strtoull(optarg, NULL, 10); break;
		case 'e': options.step = strtoull(optarg, NULL, 10); break;
		case 'j': options.jobs = (unsigned)strtoul(optarg, NULL, 10); break;
		case 't': options.faults_ms = strtoull(optarg, NULL, 10) * 1000; break;
		case 'w': options.wall_s = strtoull(optarg, NULL, 10); break;
		case 'c': options.sweeps_services = true; break;
		case 'o': options.sweeps = true; break;
		case 'r': options.sweeps_roll = true; break;
		case 'v': options.verbose = true; break;
		default:
			fprintf(stderr, "usage: sim [-n SEEDS] [-s FIRST] [-e STEP] [-j JOBS] [-t SECONDS OF FAULTS] [-w SECONDS TO STOP AFTER] "
				"[-1] [-c] [-o] [-r] [-v]\n");
			return false;
		}
	}
	options.jobs = (unsigned)MIN(options.jobs, options.n);
	return options.jobs > 0;
}

int main(int argc, char **argv)
{
	uint64_t totals[TOTALS] = { 0 };
	struct timespec begin;
	unsigned failed = 0;
	int fds[2];

	clock_gettime(CLOCK_MONOTONIC, &begin);
	if (!read_options(argc, argv) || pipe(fds) < 0)
		return 2;
	setvbuf(stdout, NULL, _IOLBF, 0);
	for (unsigned j = 0; j < options.jobs; j++) {
		pid_t pid = fork();

		if (pid < 0)
			return 2;
		if (pid == 0) {
			signal(SIGABRT, on_signal);
			signal(SIGSEGV, on_signal);
			signal(SIGPROF, on_signal);
			unsigned bad = run_share(j, &begin, totals);

			if (write(fds[1], totals, sizeof totals) != sizeof totals)
				_exit(2);
			exit(bad > 0);
		}
	}
	close(fds[1]);
	for (uint64_t part[TOTALS]; read(fds[0], part, sizeof part) == sizeof part;)
		for (size_t i = 0; i < TOTALS; i++)
			totals[i] += part[i];
	for (int status; wait(&status) > 0;)
		failed += !WIFEXITED(status) || WEXITSTATUS(status) != 0;
	printf("databases: %" PRIu64 " commits, %" PRIu64 " promotions, %" PRIu64 " changes of the record, %" PRIu64 " accepted losses\n",
	       totals[COMMITS], totals[PROMOTIONS], totals[RECORDS], totals[LOSSES]);
	printf("operations: %" PRIu64 " done, %" PRIu64 " undone\n", totals[OPERATIONS_DONE], totals[OPERATIONS_UNDONE]);
	printf("changes of several tables: %" PRIu64 " made, %" PRIu64 " plans undone, %" PRIu64 " starts ahead of a plan, %" PRIu64
	       " nodes dropped\n", totals[CHANGES], totals[PLANS_UNDONE], totals[STARTS_AHEAD], totals[DROPS]);
	printf("calm rings: %" PRIu64 " hints, %" PRIu64 " waits for the long token\n", totals[HINTS], totals[LONG_TOKENS]);
	printf("draining: %" PRIu64 " planned stops have drained\n", totals[DRAINS]);
	printf("health: %" PRIu64 " conditions, %" PRIu64 " cures\n", totals[AILMENTS], totals[CURES]);
	printf("jobs: %" PRIu64 " runs, %" PRIu64 " of them repeated on request\n", totals[JOB_RUNS], totals[JOB_REPEATS]);
	printf("patience: %" PRIu64 " pauses have cost nothing\n", totals[PAUSES]);
	printf("disks: %" PRIu64 " stalls with a deadline, %" PRIu64 " epochs with a member that is behind\n", totals[STALLS], totals[BEHIND]);
	printf("firewalls: %" PRIu64 " nodes without beats have given up in time\n", totals[DEAFENED]);
	printf("kernels: %" PRIu64 " undeclared disks and addresses taken, %" PRIu64 " rejoins with data\n", totals[THINGS], totals[UNDOS]);
	printf("sim: %" PRIu64 " seeds, %.0f seeds/s, %.0f simulated hours, %" PRIu64 " deliveries, %" PRIu64 " node deaths, %" PRIu64
	       " parkings, %" PRIu64 " rejoins, %" PRIu64
	       " device takes, %" PRIu64 " fencings, %" PRIu64 " acknowledged changes: %s\n", totals[SEEDS],
	       (double)totals[SEEDS] / seconds_since(&begin), (double)totals[SIMULATED_MS] / 3600000, totals[DELIVERIES], totals[DEATHS],
	       totals[PARKINGS], totals[REJOINS], totals[TAKES], totals[FENCED], totals[ACKS], failed ? "FAILED" : "all checks held");
	return failed != 0;
}
