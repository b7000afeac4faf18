/* Recovers a backup in a directory beside the data, for a restore or a trial. */
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <inttypes.h>
#include <sched.h>
#include <signal.h>
#include <sys/statvfs.h>

#include "base/log.h"
#include "base/scan.h"
#include "databases/backups/backup.h"
#include "databases/instance/dirs.h"

#define OPEN_DIRS 16

struct room recovery_room(const struct instance *in)
{
	_cleanup_close_ int parent = dir_open_parent(in->data_dir, NULL);
	struct statvfs space;

	if (parent < 0 || fstatvfs(parent, &space) < 0)
		return (struct room){ UINT64_MAX, UINT64_MAX };
	return (struct room){ space.f_bavail * space.f_frsize, space.f_blocks * space.f_frsize };
}

int recovery_check_room(const struct instance *in, uint64_t bytes, struct err *err)
{
	if (recovery_room(in).free > bytes + bytes / 8)
		return 0;
	return err_set(
		err, -ENOSPC, "the disk of %.*s has no room for %" PRIu64 " MiB beside the present data",
		(int)(dir_last_name(in->data_dir) - in->data_dir), in->data_dir, (bytes + bytes / 8) >> 20);
}

int sync_dir(const char *dir, struct err *err)
{
	_cleanup_close_ int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd < 0 || syncfs(fd) < 0 ? err_set(err, -errno, "cannot sync %s: %s", dir, strerror(errno))
					: 0;
}

pid_t spawn_without_network(const struct instance *in, const char *const argv[], struct err *err)
{
	_cleanup_close_ int network = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	pid_t pid;

	if (network < 0 || unshare(CLONE_NEWNET) < 0)
		return err_set(err, -ENOTSUP, "this node cannot make a network namespace: %s",
			       strerror(errno));
	pid = instance_spawn(in, argv, NULL, SIGKILL, err);
	if (setns(network, CLONE_NEWNET) < 0)
		abort();
	return pid;
}

static uint64_t counted_bytes; /* nftw() passes no context */

static int count_file(const char *path, const struct stat *st, int type, struct FTW *ftw)
{
	counted_bytes += type == FTW_F ? (uint64_t)st->st_blocks * 512 : 0;
	return 0;
}

static void tell_percent(struct repository *repo)
{
	const struct recovery *plan = repo->tick_data;

	counted_bytes = 0;
	(void)nftw(plan->dir, count_file, OPEN_DIRS, FTW_PHYS);
	task_progress("unpacking the backup: %" PRIu64 " %%",
		      MIN(counted_bytes * 100 / (plan->backup.bytes + 1), UINT64_C(99)));
}

/* Certificates, keys and the configuration do not go back in time. */
static int copy_own_files(struct repository *repo, const struct recovery *plan, struct err *err)
{
	static const char *const ends[] = { ".conf", ".crl", ".crt", ".key", ".keytab", ".pem" };
	struct data_facts facts = { 0 };
	int r = repo->in->db->inspect(repo->in, &facts, err);

	FOR_NAMES(name, "%s", repo->in->data_dir) {
		_cleanup_free_ char *path = xasprintf("%s/%s", repo->in->data_dir, name);

		if (r == 0 && streq(facts.identity, plan->backup.identity) && strrchr(name, '.') &&
		    IS_ONE_OF(strrchr(name, '.'), ends))
			r = repository_run(repo,
					   (const char *const[]){ "/bin/cp", "-d", "--remove-destination",
								  "--preserve=mode", path, plan->dir, NULL },
					   NULL, err);
	}
	return r;
}

int recovery_unpack(struct repository *repo, const struct recovery *plan, struct err *err)
{
	int r = repository_remove_dir(repo, plan->dir, err)
			?: recovery_check_room(repo->in, plan->backup.bytes, err);

	repo->tick = tell_percent;
	repo->tick_data = plan;
	r = r ?: instance_make_dir(repo->in, plan->dir, 0700, err) ?: repo->in->db->backups->unpack(repo, plan, err);
	repo->tick = NULL;
	return r ?: copy_own_files(repo, plan, err);
}

static int recover(struct repository *repo, const struct recovery *plan, struct err *err)
{
	return recovery_unpack(repo, plan, err) ?: repo->in->db->backups->replay(repo, plan, err);
}

/* A fault in the log after one backup is also in the way of all older ones. */
int recovery_run(struct repository *repo, struct recovery *plan, struct err *err)
{
	const struct backup first = plan->backup;
	int failure = recover(repo, plan, err), r = failure;
	int64_t hopeless_until = 0;

	for (size_t i = 0; r < 0 && r != -ENOSPC && r != -ENOTSUP && i < plan->spares.n; i++) {
		struct err why = { 0 };

		hopeless_until = r == -ENODATA ? plan->backup.ended : hopeless_until;
		if (plan->spares.v[i].ended <= hopeless_until)
			continue;
		plan->backup = plan->spares.v[i];
		r = recover(repo, plan, &why);
		log_warn("the backup %s in place of %s: %s", plan->backup.label, first.label,
			 r < 0 ? why.text : "recovered");
	}
	if (r < 0)
		(void)repository_remove_dir(repo, plan->dir, NULL); /* the first error counts */
	else if (failure)
		task_remark("Warning: the backup %s was used, because %s cannot be restored: %s",
			    plan->backup.label, first.label, err->text);
	return r < 0 ? failure : 0;
}
