/* The worker of the probe: a synced write to each disk of the database, and a new login. */
#include "replicas/probe.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "api/dsdl/pmf_client.h"
#include "base/clock.h"
#include "base/file.h"
#include "replicas/health.h"

#define ROUND_MS	 1800 /* less than the default of Replica_timeout; see may_go_alone() */
#define LOOK_MS		 300  /* also the pause after a promotion, whose first commits come first */
#define LEAST_FREE_BYTES (1 << 20)
#define DISKS_MAX	 64

struct probe {
	struct instance *in;
	const char *role;
	struct probe_report report;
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

static void try_server(struct probe *p, const struct keeper_report *keeper)
{
	struct instance *in = p->in;
	int64_t end_ms = monotonic_ms() + method_int(in->m, "Probe_timeout", 0) * 1000;
	struct findings found = { 0 };
	struct err err = { 0 };

	in->server = keeper->server;
	begin_try(p, &p->report.server, "the server");
	if (in->db->probe(in, keeper->primary && !keeper->leads, end_ms, &found, &err) == -EBUSY) {
		finding_add(found.problem, "%s", err.text);
		err.code = 0;
	}
	end_try(&p->report.server, &err);
	p->report.found = found;
}

static void run_round(struct probe *p, const struct keeper_report *keeper)
{
	int64_t began_ms = monotonic_ms();

	if (p->report.about_ms != keeper->since_ms)
		p->report = (struct probe_report){ .about_ms = keeper->since_ms, .disk = p->report.disk };
	try_disks(p);
	if (keeper->server)
		try_server(p, keeper);
	if (!p->report.server.code && !p->report.disk.code)
		p->report.passed_ms = began_ms;
	tell(p);
}

void probe_run(struct instance *in, pid_t watchdog)
{
	_cleanup_free_ char *role = xstrdup(method_str(in->m, "Role", ""));
	struct probe p = { .in = in, .role = role };

	for (int64_t due_ms = 0; getppid() == watchdog; (void)poll(NULL, 0, LOOK_MS)) {
		struct keeper_report keeper = keeper_report_read(role);
		int64_t now_ms = monotonic_ms();
		bool is_new = keeper.server && keeper.since_ms != p.report.about_ms;

		if (now_ms - keeper.since_ms < LOOK_MS || (now_ms < due_ms && !is_new))
			continue;
		due_ms = now_ms + ROUND_MS - LOOK_MS / 2;
		(void)method_load(in->m, NULL); /* the last properties will do */
		run_round(&p, &keeper);
	}
}
