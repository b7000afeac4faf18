/* The archiver runs beside the keeper, under pmfd, because a store may hang.  It touches no store itself, but
 * starts three tasks: the schedule, anew for each role and each place; the reserve; and a recovery for a
 * restore or a trial. */
#include <errno.h>
#include <poll.h>
#include <signal.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "api/lib/group_watch.h"
#include "base/clock.h"
#include "base/log.h"
#include "databases/backups/backup.h"
#include "databases/instance/health.h"

#define LOOK_MS	     500
#define SETTLE_MS    1000 /* the first commits of a new primary come first */
#define STOP_WAIT_MS 5000

struct archiver {
	struct instance *in;
	struct group_watch cluster;
	const struct get_resource_reply *role; /* NULL: the cluster must be asked */
	json_t *duty;			       /* the request of the schedule; NULL: none is wanted */
	int64_t start_ms;
	json_t *reserve_request;
	pid_t schedule, reserve, recovery;
	enum { CLEANS, RESTORES, TRIES } work; /* of `recovery` */
	json_t *next_restore, *next_trial;
};

static char *archiver_tag(const struct method *m)
{
	return pmf_tag_of(m->rg, m->rs, 0, "archiver");
}

int archiver_start(const struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = archiver_tag(m);

	return pmf_start_program(m, tag, "archiver", err);
}

/* A process that waits for a store that hangs must not make the stop fail. */
int archiver_stop(const struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = archiver_tag(m);
	int r = pmf_stop(tag, SIGKILL, STOP_WAIT_MS, err);

	return r == -ETIMEDOUT ? 0 : r;
}

static bool is_disk_full(const struct instance *in)
{
	_cleanup_json_ json_t *backlog = run_file_read(in, "backlog", "report");

	return ju_bool(backlog, "is_full", false);
}

static json_t *place_json(const struct method *m)
{
	return ju_pack("[ssssss]", method_str(m, "Backup", ""), method_str(m, "Backup_endpoint", ""),
		       method_str(m, "Backup_region", ""), method_str(m, "Backup_key_file", ""),
		       method_str(m, "Backup_ca_file", ""), method_str(m, "Backup_passphrase_file", ""));
}

/* While there is no primary, the last one archives the end of its log. */
static json_t *find_duty(struct instance *in, const struct get_resource_reply *role)
{
	const struct keeper_report keeper = keeper_report_read(role->name);
	const struct election *election = &role->election;
	uint32_t last = instance_node(in, election->record.holder);

	if (!backup_is_active(in))
		return NULL;
	if (last && !(keeper.primary && keeper.server) && is_disk_full(in))
		return ju_pack("{si,so}", "writer", last, "place", place_json(in->m));
	if (!keeper.server)
		return NULL;
	return ju_pack("{sI,si,sb,si,so}", "since_ms", (json_int_t)keeper.since_ms, "server", keeper.server,
		       "archives", keeper.primary || (!*election->primary && last == in->self), "primary",
		       keeper.primary ? in->self : instance_node(in, election->primary), "place",
		       place_json(in->m));
}

static int look_at_cluster(struct archiver *a)
{
	struct method *m = a->in->m;

	if (a->role && !group_watch_changed(&a->cluster, m->rg, a->role->group))
		return 0;
	shape_free(TAKE_PTR(a->role));
	if (method_load(m, NULL) < 0)
		return -EIO;
	(void)ASK_READ("GetResource", ju_pack("{ss}", "resource", method_str(m, "Role", "")),
		       get_resource_reply, &a->role, NULL);
	return 0;
}

static void supervise_schedule(struct archiver *a)
{
	struct instance *in = a->in;
	_cleanup_json_ json_t *duty = find_duty(in, a->role);

	if ((duty || a->duty) && !json_equal(duty, a->duty)) {
		json_decref(a->duty);
		a->duty = TAKE_PTR(duty);
		a->start_ms = monotonic_ms() + SETTLE_MS;
		if (a->schedule)
			(void)kill(a->schedule, SIGTERM);
		run_file_write(in, "archive", "report", NULL);
		run_file_write(in, "rescue", "report", NULL);
		run_file_write(in, "archive", "gate", NULL); /* of PostgreSQL */
	}
	if (task_has_ended(&a->schedule) && a->duty && monotonic_ms() >= a->start_ms) {
		(void)instance_load_nodes(in, NULL); /* the last names will do */
		a->schedule = task_start(in, NULL, ju_int(a->duty, "writer", 0) ? rescue_run : schedule_run,
					 a->duty);
		a->start_ms = monotonic_ms() + SETTLE_MS;
	}
}

/* A server that has no room cannot drop its backlog when backups are turned off. */
static void supervise_reserve(struct archiver *a)
{
	_cleanup_json_ json_t *request = ju_pack("{sb,sI}", "archives", backup_is_active(a->in), "limit_mib",
						 (json_int_t)method_int(a->in->m, "Backup_max_backlog", 0));

	if (!task_has_ended(&a->reserve)) {
		if (!json_equal(request, a->reserve_request))
			(void)kill(a->reserve, SIGTERM);
		return;
	}
	json_decref(a->reserve_request);
	a->reserve_request = json_copy(request);
	ju_set_bool(request, "was_turned_off", !backup_is_active(a->in) && is_disk_full(a->in));
	a->reserve = task_start(a->in, NULL, reserve_run, request);
}

static void take_requests(struct archiver *a)
{
	a->next_restore = a->next_restore ?: task_take_request(a->in, "restore");
	a->next_trial = a->next_trial ?: task_take_request(a->in, "trial");
	if (a->next_trial && (a->next_restore || a->work == RESTORES)) {
		task_answer(a->in, "trial", a->next_trial,
			    &(struct err){ -EBUSY, "a restore runs on this node" });
		json_decref(TAKE_PTR(a->next_trial));
	}
}

/* A request replaces the running task, but a trial never replaces a restore. */
static void supervise_recovery(struct archiver *a)
{
	bool is_full = a->work == TRIES && trial_fills_disk(a->in), has_tried = a->work == TRIES;

	a->work = task_has_ended(&a->recovery) ? CLEANS : a->work;
	take_requests(a);
	if (a->recovery) {
		if (is_full)
			log_warn("the disk is almost full, so the trial of the backup ends");
		if (is_full || a->next_restore || a->next_trial)
			(void)kill(a->recovery, SIGTERM);
	} else if (a->next_restore) {
		a->work = RESTORES;
		a->recovery = task_start(a->in, "restore", restore_prepare, a->next_restore);
		json_decref(TAKE_PTR(a->next_restore));
	} else if (a->next_trial) {
		a->work = trial_fills_disk(a->in) ? CLEANS : TRIES; /* without room it unpacks nothing */
		a->recovery = task_start(a->in, "trial", trial_run, a->next_trial);
		json_decref(TAKE_PTR(a->next_trial));
	} else if (has_tried) {
		a->recovery = task_start(a->in, NULL, restore_remove_remains, NULL);
	}
}

int archiver_run(struct instance *in, struct err *err)
{
	struct archiver a = { .in = in };

	(void)signal(SIGPIPE, SIG_IGN);
	a.recovery = task_start(in, NULL, restore_remove_remains, NULL);
	for (;; (void)poll(NULL, 0, LOOK_MS)) {
		if (look_at_cluster(&a) < 0)
			continue;
		if (a.role)
			supervise_schedule(&a);
		if (in->db->backups->log)
			supervise_reserve(&a);
		supervise_recovery(&a);
	}
}
