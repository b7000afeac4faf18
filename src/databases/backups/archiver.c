/* The archiver runs beside the keeper, under pmfd, because a store may hang.  It touches no store itself, but
 * starts two tasks: the schedule, anew for each role and each place, and the preparation of a restore. */
#include <errno.h>
#include <poll.h>
#include <signal.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "api/lib/group_watch.h"
#include "base/clock.h"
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
	pid_t schedule, restore;
	json_t *next_restore;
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

/* While there is no primary, the last one archives the end of its log. */
static json_t *find_duty(struct instance *in, const struct get_resource_reply *role)
{
	const struct keeper_report keeper = keeper_report_read(role->name);
	const struct election *election = &role->election;
	bool was_last = !*election->primary && instance_node(in, election->record.holder) == in->self;
	const struct method *m = in->m;

	if (!backup_is_active(in) || !keeper.server)
		return NULL;
	return ju_pack("{sI,si,sb,si,s[sssss]}", "since_ms", (json_int_t)keeper.since_ms, "server",
		       keeper.server, "archives", keeper.primary || was_last, "primary",
		       keeper.primary ? in->self : instance_node(in, election->primary), "place",
		       method_str(m, "Backup", ""), method_str(m, "Backup_endpoint", ""),
		       method_str(m, "Backup_region", ""), method_str(m, "Backup_key_file", ""),
		       method_str(m, "Backup_ca_file", ""));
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
		run_file_write(in, "archive", "gate", NULL); /* of PostgreSQL */
	}
	if (task_has_ended(&a->schedule) && a->duty && monotonic_ms() >= a->start_ms) {
		(void)instance_load_nodes(in, NULL); /* the last names will do */
		a->schedule = task_start(in, NULL, schedule_run, a->duty);
		a->start_ms = monotonic_ms() + SETTLE_MS;
	}
}

/* A request for another restore replaces the one that is being prepared. */
static void supervise_restore(struct archiver *a)
{
	if (!a->next_restore && (a->next_restore = task_take_request(a->in, "restore")) && a->restore)
		(void)kill(a->restore, SIGTERM);
	if (task_has_ended(&a->restore) && a->next_restore) {
		a->restore = task_start(a->in, "restore", restore_prepare, a->next_restore);
		json_decref(TAKE_PTR(a->next_restore));
	}
}

int archiver_run(struct instance *in, struct err *err)
{
	struct archiver a = { .in = in };

	(void)signal(SIGPIPE, SIG_IGN);
	a.restore = task_start(in, NULL, restore_remove_remains, NULL);
	for (;; (void)poll(NULL, 0, LOOK_MS)) {
		if (look_at_cluster(&a) < 0)
			continue;
		if (a.role)
			supervise_schedule(&a);
		supervise_restore(&a);
	}
}
