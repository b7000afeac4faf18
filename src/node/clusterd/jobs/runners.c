#include "node/clusterd/jobs/runners.h"

#include <inttypes.h>
#include <sched.h>
#include <signal.h>

#include "base/log.h"
#include "base/paths.h"
#include "core/ops/operation_table.h"
#include "node/clusterd/jobs/launch.h"

#define RESTART_MS 1000

struct runner_process {
	uv_process_t process;
	struct runner_process *next;
	struct runners *all;
	int64_t id;
	int cancellations; /* before its start */
	bool is_wanted, has_ended;
};

struct runners {
	uv_loop_t *loop;
	const struct engine *engine;
	struct runner_process *first;
	uv_timer_t restart;
	uint64_t seen; /* the generation of the table that the processes follow; 0: this node runs none */
};

static void reconcile(struct runners *all);

static void on_restart(uv_timer_t *timer)
{
	reconcile(timer->data);
}

static void on_closed(uv_handle_t *handle)
{
	struct runner_process *p = handle->data, **at = &p->all->first;

	while (*at != p)
		at = &(*at)->next;
	*at = p->next;
	(void)uv_timer_start(&p->all->restart, on_restart, RESTART_MS, 0);
	free(p);
}

static void on_end(uv_process_t *process, int64_t status, int signal)
{
	struct runner_process *p = process->data;

	if (p->is_wanted)
		log_err("operationd ended (status %" PRId64 ", signal %d); restarting it", status, signal);
	p->has_ended = true;
	uv_close((uv_handle_t *)process, on_closed);
}

/* The runner of a service may wait minutes for a start that hangs.  A new one sees a cancellation at once. */
static int cancellations(const struct operation_status *operation)
{
	if (operation_subject(operation).sort != SUBJECT_SERVICE)
		return 0;
	return (*operation->cancelled_by != '\0') + operation->is_abandoned;
}

static void start(struct runners *all, const struct operation_status *operation)
{
	_cleanup_free_ char *id = xasprintf("%" PRId64, operation->id),
			    *title = subject_title(operation->database);
	char *argv[] = { (char *)PREFIX_SC "/operationd", (char *)operation->database, id, NULL };
	uv_stdio_container_t stdio[] = { { .flags = UV_IGNORE },
					 { .flags = UV_INHERIT_FD, .data.fd = STDERR_FILENO } };
	const uv_process_options_t options = { .file = argv[0],
					       .args = argv,
					       .exit_cb = on_end,
					       .stdio = stdio,
					       .stdio_count = ARRAY_SIZE(stdio) };
	struct runner_process *p = xcalloc(1, sizeof *p);

	*p = (struct runner_process){ .process.data = p,
				      .next = all->first,
				      .all = all,
				      .id = operation->id,
				      .cancellations = cancellations(operation),
				      .is_wanted = true };
	all->first = p;
	log_notice("running the operation %s of %s for %s", operation->kind, title, operation->by);
	if (launch(all->loop, &p->process, &options) < 0)
		on_end(&p->process, LAUNCH_FAILED, 0);
	else
		(void)sched_setscheduler(p->process.pid, SCHED_OTHER,
					 &(struct sched_param){ 0 }); /* not real-time */
}

static void keep_running(struct runners *all, const struct operation_status *operation)
{
	for (struct runner_process *p = all->first; p; p = p->next)
		if (p->id == operation->id) {
			p->is_wanted = p->cancellations == cancellations(operation);
			return;
		}
	start(all, operation);
}

static void reconcile(struct runners *all)
{
	_cleanup_json_ json_t *operations =
		operation_table_list(all->seen ? ccr_table(engine_ccr(all->engine), OPERATION_TABLE) : NULL);

	for (struct runner_process *p = all->first; p; p = p->next)
		p->is_wanted = false;
	FOR_EACH_READ(operation_status, operation, operations)
		if (operation_is_open(operation))
			keep_running(all, operation);
	for (struct runner_process *p = all->first; p; p = p->next)
		if (!p->is_wanted && !p->has_ended)
			(void)uv_process_kill(&p->process, SIGKILL);
}

void runners_look(struct runners *all)
{
	bool presides = engine_is_ready(all->engine) && cmm_is_president(engine_cmm(all->engine));
	uint64_t generation = presides ? ccr_table_gen(engine_ccr(all->engine), OPERATION_TABLE) : 0;

	if (generation == all->seen)
		return;
	all->seen = generation;
	reconcile(all);
}

struct runners *runners_new(uv_loop_t *loop, const struct engine *engine)
{
	struct runners *all = xcalloc(1, sizeof *all);

	*all = (struct runners){ .loop = loop, .engine = engine, .restart.data = all };
	(void)uv_timer_init(loop, &all->restart);
	return all;
}
