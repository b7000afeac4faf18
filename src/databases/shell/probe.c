/* The worker of the probe: a synced write to each disk of the database, and a new login. */
#include "databases/shell/probe.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/group_watch.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/portable.h"
#include "base/scan.h"
#include "databases/instance/health.h"

#define ROUND_MS	 1800 /* less than the default of Replica_timeout; see may_go_alone() */
#define LOOK_MS		 300  /* also the pause after a promotion, whose first commits come first */
#define IDLE_LOGIN_MS	 15000
#define LEAST_FREE_BYTES (1 << 20)
#define DISKS_MAX	 64

struct probe {
	struct instance *in;
	const char *role;
	struct probe_report report;
	struct group_watch cluster;
	bool load_is_due;
	struct {
		int64_t at_ms;
		uint32_t rest;	    /* of the keeper then */
		uint64_t processes; /* digest_of_processes() before it */
	} login;		    /* the last one */
};

char *probe_tag(const struct method *m)
{
	return pmf_tag_of(m->rg, m->rs, 0, "mon");
}

static void tell(struct probe *p)
{
	p->report.at_ms = monotonic_ms();
	probe_report_write(p->role, &p->report);
}

/* The try may never end, so the report says beforehand what that would mean. */
static void begin_try(struct probe *p, struct ailment *ailment, const char *what)
{
	ailment->since_ms = ailment->since_ms ?: monotonic_ms();
	if (!ailment->code) {
		*ailment->text = '\0';
		finding_add(ailment->text, "%s does not answer", what);
	}
	tell(p);
}

static void end_try(struct ailment *ailment, const struct err *err)
{
	*ailment = (struct ailment){ .since_ms = err->code ? ailment->since_ms : 0, .code = err->code };
	if (err->code)
		finding_add(ailment->text, "%s", err->text);
}

/* The file has no name, so no backup sees it.  Some file systems need a name for a moment. */
static int open_scratch(const char *dir)
{
	_cleanup_free_ char *path = xasprintf("%s/.parhelion-probe", dir);
	int fd = open(dir, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);

	if (fd >= 0 || errno != EOPNOTSUPP)
		return fd;
	fd = open(path, O_CREAT | O_WRONLY | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd >= 0)
		(void)unlink(path);
	return fd;
}

static int write_synced(const struct instance *in, const char *dir, struct err *err)
{
	static const char block[4096];
	struct statvfs space;
	AS_USER(in);
	_cleanup_close_ int fd = open_scratch(dir);
	int r = fd < 0 ? -errno : file_write_fd(fd, block, sizeof block);

	if (r == 0 && fdatasync(fd) < 0)
		r = -errno;
	if (r == 0 && fstatvfs(fd, &space) == 0 && space.f_blocks &&
	    space.f_bavail * space.f_frsize < LEAST_FREE_BYTES)
		r = -ENOSPC;
	if (r == -ENOSPC || r == -EDQUOT)
		return err_set(err, -ENOSPC, "the disk of %s is full", dir);
	/* A job may be replacing the directory, and the server may have one that it only reads. */
	if (r == 0 || r == -ENOENT || r == -EACCES || r == -EPERM)
		return 0;
	return err_set(err, r, "cannot write to %s: %s", dir, strerror(-r));
}

static bool is_new_disk(const char *dir, dev_t seen[DISKS_MAX], size_t *n)
{
	struct stat st;

	if (stat(dir, &st) < 0)
		return errno != ENOENT;
	for (size_t i = 0; i < *n; i++)
		if (seen[i] == st.st_dev)
			return false;
	if (*n < DISKS_MAX)
		seen[(*n)++] = st.st_dev;
	return true;
}

static void try_disks(struct probe *p)
{
	_cleanup_(strlist_done) struct strlist dirs = { 0 };
	struct err err = { 0 };
	dev_t seen[DISKS_MAX];
	size_t seen_count = 0;

	strlist_add(&dirs, p->in->data_dir);
	for (size_t i = 0; i < dirs.n && !err.code; i++) {
		_cleanup_free_ char *what = xasprintf("the disk of %s", dirs.v[i]);

		begin_try(p, &p->report.disk, what);
		if (is_new_disk(dirs.v[i], seen, &seen_count))
			(void)write_synced(p->in, dirs.v[i], &err);
		if (i == 0)
			p->in->db->list_dirs(p->in, &dirs);
	}
	end_try(&p->report.disk, &err);
}

/* 0: the first process of the server does not wait for work. */
static uint64_t digest_of_processes(pid_t server)
{
	struct process_stat process;
	uint64_t digest = HASH_START;

	if (!scan_process(server, &process) || process.state != 'S')
		return 0;
	FOR_WORDS(child, "/proc/%1$d/task/%1$d/children", server)
		digest = hash_text(hash_text(digest, child), " ");
	return digest;
}

/* A login costs the server more than all else on an idle node.  The last one holds for a while if nothing
 * has happened since.  A client that has come and hangs, or has taken the last connection, is a new process.
 */
static bool last_login_holds(const struct probe *p, const struct keeper_report *keeper, uint64_t processes)
{
	int64_t longest_ms = MIN(method_int(p->in->m, "Probe_timeout", 0) * 500, (int64_t)IDLE_LOGIN_MS);

	return keeper->rest && keeper->rest == p->login.rest && processes &&
	       processes == p->login.processes && !p->report.server.code && !*p->report.found.problem &&
	       monotonic_ms() + ROUND_MS - p->login.at_ms < longest_ms;
}

static void try_server(struct probe *p, const struct keeper_report *keeper)
{
	struct instance *in = p->in;
	int64_t end_ms = monotonic_ms() + method_int(in->m, "Probe_timeout", 0) * 1000;
	uint64_t processes = digest_of_processes(keeper->server);
	struct findings found = { 0 };
	struct err err = { 0 };

	if (last_login_holds(p, keeper, processes))
		return;
	p->login.at_ms = monotonic_ms();
	p->login.rest = keeper->rest;
	p->login.processes = processes;
	in->server = keeper->server;
	begin_try(p, &p->report.server, "the server");
	if (in->db->probe(in, keeper->primary && !keeper->leads, end_ms, &found, &err) == -EBUSY) {
		finding_add(found.problem, "%s", err.text);
		err.code = 0;
	}
	end_try(&p->report.server, &err);
	p->report.found = found;
}

static bool has_news(const struct probe_report *a, const struct probe_report *b)
{
	return a->disk.code != b->disk.code || a->server.code != b->server.code ||
	       memcmp(&a->found, &b->found, sizeof a->found) != 0;
}

static void run_round(struct probe *p, const struct keeper_report *keeper)
{
	const struct probe_report before = p->report;
	int64_t began_ms = monotonic_ms();

	if (p->report.about_ms != keeper->since_ms)
		p->report = (struct probe_report){ .about_ms = keeper->since_ms, .disk = p->report.disk };
	try_disks(p);
	if (keeper->server)
		try_server(p, keeper);
	if (!p->report.server.code && !p->report.disk.code)
		p->report.passed_ms = began_ms;
	tell(p);
	if (has_news(&before, &p->report))
		news_tell(p->role);
}

/* After a failure the last properties will do. */
static void load_properties(struct probe *p)
{
	if (group_watch_changed(&p->cluster, p->in->m->rg, NULL) || p->load_is_due)
		p->load_is_due = method_load(p->in->m, NULL) < 0;
}

void probe_run(struct instance *in, pid_t watchdog)
{
	_cleanup_free_ char *role = xstrdup(method_str(in->m, "Role", ""));
	struct probe p = { .in = in, .role = role };
	_cleanup_close_ int news = news_open(role), ended = pidfd_open(watchdog, 0);

	for (int64_t due_ms = 0; getppid() == watchdog;) {
		struct keeper_report keeper = keeper_report_read(role);
		bool is_new = keeper.server && keeper.since_ms != p.report.about_ms;
		int64_t now_ms = monotonic_ms();
		int64_t pause_ms = MAX(keeper.since_ms + LOOK_MS, is_new ? 0 : due_ms) - now_ms;

		if (pause_ms > 0) {
			news_await(news, ended, news < 0 ? MIN(pause_ms, (int64_t)LOOK_MS) : pause_ms);
			continue;
		}
		due_ms = now_ms + ROUND_MS;
		load_properties(&p);
		run_round(&p, &keeper);
	}
	group_watch_done(&p.cluster);
}
