/* A job whose scheduler asks the cluster before each run.  This scheduler is worse than the real one: it also
 * asks for runs that its record forbids.  Half a second is a minute for it, and its
 * clock steps by days. */
#include "core/ops/job_record.h"
#include "sim.h"

#define MINUTE_MS INT64_C(60000)
#define RUNS_MAX  1000

static struct scheduler {
	uint64_t life;	  /* of the node when the scheduler started */
	uint64_t request; /* job_begin, without an answer so far */
	int64_t due_ms;
	bool is_up, again, runs;
} schedulers[NODES_MAX + 1];

static struct run {
	int64_t due_ms;
	unsigned starts;
	bool is_recorded; /* the cluster has acknowledged that it was not interrupted */
} runs[RUNS_MAX];
static size_t run_count;
static int64_t step_minutes[NODES_MAX + 1];
static struct {
	uint64_t request;
	int64_t due_ms;
} last_success;

static bool has_job(void)
{
	return w.seed % 8 == 2 && !w.mixed_levels && !w.rot;
}

void put_job(json_t *disk)
{
	if (!has_job())
		return;
	put_table(disk, "rgm_rt_PARHELION.job",
		  ju_pack("{ss}", "rtr",
			  "RESOURCE_TYPE = job; VENDOR_ID = PARHELION; RT_BASEDIR = /opt/sim; START = start; "
			  "STOP = stop; INIT = init; BOOT = boot;\n#$holds nothing\n{ PROPERTY = "
			  "Failover_mode; DEFAULT = SOFT; }"));
	put_table(disk, "rgm_rg_job-rg",
		  ju_pack("{ss,ss,ss}", "rg.managed", "TRUE", "rs.job.type", "PARHELION.job",
			  "rs.job.enabled", "TRUE"));
}

void schedule_job(void)
{
	memset(schedulers, 0, sizeof schedulers);
	memset(step_minutes, 0, sizeof step_minutes);
	run_count = last_success.request = 0;
	if (has_job())
		schedule(1000, EV_JOB, 0, 0, NULL);
}

void job_method_begins(uint32_t id, const char *rs, const char *method)
{
	if (streq(rs, "job") && text_has_word("Start Stop", " ", method))
		schedulers[id] = (struct scheduler){ w.node[id].life, .is_up = streq(method, "Start") };
}

static bool is_alive(uint32_t id)
{
	return schedulers[id].is_up && schedulers[id].life == w.node[id].life &&
	       ju_bool(w.node[id].truth, "job", false);
}

static struct run *find_run(int64_t due_ms)
{
	for (size_t i = 0; i < run_count; i++)
		if (runs[i].due_ms == due_ms)
			return &runs[i];
	assert(run_count < RUNS_MAX);
	runs[run_count] = (struct run){ due_ms };
	return &runs[run_count++];
}

static void start_run(uint32_t id)
{
	struct scheduler *s = &schedulers[id];
	struct run *run = find_run(s->due_ms);

	trace("node%u starts the run of minute %" PRId64, id, s->due_ms / MINUTE_MS);
	if (run->starts && (!s->again || run->is_recorded))
		fail("node%u starts the run of minute %" PRId64 " a second time", id, s->due_ms / MINUTE_MS);
	if (++run->starts > JOB_TRIES)
		fail("node%u starts a run for the %uth time", id, run->starts);
	for (uint32_t other = 1; other <= w.nodes; other++)
		if (schedulers[other].runs && is_alive(other) && can_act(other) && can_act(id))
			fail("node%u starts a run while node%u has one", id, other);
	s->runs = true;
	w.job_runs++;
	w.job_repeats += s->again;
}

void job_answered(uint32_t id, uint64_t request, int64_t code)
{
	if (request && request == last_success.request && !code)
		find_run(last_success.due_ms)->is_recorded = true;
	if (!request || request != schedulers[id].request)
		return;
	schedulers[id].request = 0;
	if (!code && is_alive(id) && can_act(id)) /* a node may park before it gives the answer */
		start_run(id);
}

static void ask_to_begin(uint32_t id, int64_t due_ms, bool again)
{
	schedulers[id].request = w.counter + 1;
	schedulers[id].due_ms = due_ms;
	schedulers[id].again = again;
	admin_request(id,
		      ju_pack("{ss,si,ss,sI,sb}", "op", "job_begin", "at", 1, "rs", "job", "due",
			      (json_int_t)due_ms, "again", again),
		      NULL);
}

static void ask_to_end(uint32_t id, int64_t due_ms, const char *outcome)
{
	admin_request(id,
		      ju_pack("{ss,si,ss,sI,ss,ss}", "op", "job_end", "at", 2, "rs", "job", "due",
			      (json_int_t)due_ms, "kind", outcome, "text", ""),
		      NULL);
}

static void end_run(uint32_t id)
{
	schedulers[id].runs = false;
	last_success.request = w.counter + 1;
	last_success.due_ms = schedulers[id].due_ms;
	ask_to_end(id, schedulers[id].due_ms, JOB_OK);
}

static void take_step(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	_cleanup_shape_ const struct job_record *record =
		job_record_get(ccr_table(engine_ccr(n->engine), SERVICE_TABLE), "job");
	int64_t due_ms = ((int64_t)w.now / 500 + step_minutes[id]) * MINUTE_MS;

	if (run_count && chance(20))
		ask_to_begin(id, runs[chance(50) ? run_count - 1 : rnd_upto(run_count)].due_ms, chance(30));
	else if (streq(record->outcome, JOB_RUNNING))
		ask_to_end(id, record->due, JOB_INTERRUPTED);
	else if (record->requested)
		ask_to_begin(id, record->requested, false);
	else if (job_may_repeat(record) && chance(70))
		ask_to_begin(id, record->due, true);
	else if (job_may_begin(record, due_ms))
		ask_to_begin(id, due_ms, false);
}

/* The job rests in the calm phase, so that the tables of all nodes become equal. */
void job_step(void)
{
	_cleanup_free_ char *node = xasprintf("node%u", (unsigned)rnd_range(1, w.nodes));
	uint32_t asker = random_up_node();

	if (w.calm)
		return;
	schedule(w.now + rnd_range(10, 150), EV_JOB, 0, 0, NULL);
	if (chance(10))
		step_minutes[rnd_range(1, w.nodes)] = chance(50) ? 0 : (int64_t)rnd_upto(5000);
	if (asker && chance(5))
		admin_request(asker,
			      ju_pack("{ss,ss,s[s]}", "op", "group_switch", "rg", "job-rg", "nodes", node),
			      NULL);
	if (asker && chance(10))
		admin_request(asker,
			      ju_pack("{ss,ss,sI}", "op", "job_run", "rs", "job", "due",
				      (json_int_t)w.now * (MINUTE_MS / 500) | 1),
			      NULL);
	for (uint32_t id = 1; id <= w.nodes; id++) {
		const struct sim_node *n = &w.node[id];

		if (!is_alive(id) || n->frozen || n->parked || n->hung || n->waits || schedulers[id].request)
			continue;
		if (!schedulers[id].runs)
			take_step(id);
		else if (chance(30))
			end_run(id);
	}
}
