#include "node/pmfd/tree.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/random.h>
#include <sys/stat.h>

#include "base/macros.h"
#include "base/scan.h"
#include "network/gate/cgroup_owner.h"
#include "node/pmfd/cgroup.h"
#include "node/pmfd/freeze.h"
#include "storage/mount/mountinfo.h"

#define ROUNDS_MAX 64                   /* limits the work for a tree that forks faster than we read */
#define LEFT_BY "left-"                 /* the name of an owner follows */
#define ROOTS "roots"                   /* a cgroup in that of an owner, for the reapers and supervisors of its processes */

/* File scope: there is one place for the whole process, found at start. */
static struct {
	int      fd, left_fd;           /* our cgroup; the one for surviving processes of freed trees */
	char    *name, *home;           /* home: the cgroup of pmfd itself, as /proc names it */
	unsigned next;
	bool     has_projects;          /* false: there has never been one */
	void   (*on_new)(const char *name);
} place = { .fd = -1, .left_fd = -1 };

/* Takes over name. */
static bool place_take(char *name)
{
	int fd = open(name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd >= 0 && faccessat(fd, "cgroup.kill", W_OK, 0) == 0 && (mkdirat(fd, "left", 0755) == 0 || errno == EEXIST)) {
		place.fd = fd;
		place.left_fd = openat(fd, "left", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
		place.name = name;
		FOR_NAMES(each, "%s", name)
			place.has_projects |= text_after(each, TREE_PROJECT) != NULL;
		return true;
	}
	if (fd >= 0)
		close(fd);
	(void)rmdir(name);                      /* fails if it is not empty */
	free(name);
	return false;
}

static bool place_try(const char *dir)
{
	uint64_t random;
	char *name;

	if (getrandom(&random, sizeof random, 0) != sizeof random)
		return false;
	name = xasprintf("%s/pmf-%016llx", dir, (unsigned long long)random);
	if (mkdir(name, 0755) == 0)
		return place_take(name);
	free(name);
	return false;
}

bool tree_setup(const char *before)
{
	const char *own = place.home = cgroup_of(getpid());
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };
	bool found = false;

	if (own && text_ends_with(own, "/" TREE_DAEMONS))
		*strrchr(place.home, '/') = '\0';
	if (getenv("PARHELION_NO_CGROUP"))
		return false;
	if (before && place_take(xstrdup(before)))
		return true;
	(void)mountinfo_load(0, &info);
	for (size_t i = 0; i < info.n && !found; i++) {
		const struct mount_entry *m = &info.v[i];
		_cleanup_free_ char *dir = NULL;

		if (!streq(m->type, "cgroup2"))
			continue;
		dir = xasprintf("%s%s", m->point, own && !streq(own, "/") ? own : "");
		found = place_try(dir) || place_try(m->point);          /* a bind mount may not contain our own path */
	}
	return found;
}

void tree_cleanup(void)
{
	if (place.fd < 0)
		return;
	(void)unlinkat(place.fd, "left", AT_REMOVEDIR); /* fails if processes are still in it */
	FOR_NAMES(each, "%s", place.name)
		if (text_after(each, TREE_PROJECT))
			(void)unlinkat(place.fd, each, AT_REMOVEDIR);
	(void)rmdir(place.name);
	close(place.fd);
	close(place.left_fd);
	place.fd = place.left_fd = -1;
	free(place.name);
}

const char *tree_place(void)
{
	return place.fd >= 0 ? place.name : NULL;
}

int tree_place_fd(void) { return place.fd; }

void tree_on_new_cgroup(void (*fn)(const char *name)) { place.on_new = fn; }

/* False: it exists already. */
static bool make_cgroup(const char *name)
{
	if (mkdirat(place.fd, name, 0755) < 0)
		return errno != EEXIST;         /* the caller fails to open it */
	if (place.on_new && !strchr(name, '/'))
		place.on_new(name);
	return true;
}

/* The length of "project-NAME/" at the beginning of the name; 0: it is in no project. */
static int project_part(const char *name)
{
	const char *slash = text_after(name, TREE_PROJECT) ? strchr(name, '/') : NULL;

	return slash ? (int)(slash + 1 - name) : 0;
}

const char *tree_project(const char *name, char project[TREE_NAME_MAX])
{
	int n = project_part(name), prefix = n ? (int)strlen(TREE_PROJECT) : 0;

	(void)snprintf(project, TREE_NAME_MAX, "%.*s", n ? n - prefix - 1 : 0, name + prefix);
	return project;
}

void tree_new(struct tree *tree, const char *project, const char *owner)
{
	_cleanup_free_ char *dir = xasprintf("%s%s", *project ? TREE_PROJECT : "", project);

	*tree = (struct tree) { .fd = -1 };
	if (place.fd < 0)
		return;
	if (*dir) {
		place.has_projects = true;
		(void)make_cgroup(dir);
	}
	do
		(void)snprintf(tree->name, sizeof tree->name, "%s%st%u", dir, *dir ? "/" : "", place.next++);
	while (!make_cgroup(tree->name));       /* made by the previous pmfd */
	tree->fd = openat(place.fd, tree->name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	cgroup_owner_set(tree->fd, owner);
}

void tree_adopt(struct tree *tree, const char *name)
{
	*tree = (struct tree) { .fd = -1 };
	if (place.fd < 0 || !*name || strchr(name + project_part(name), '/'))
		return;
	(void)snprintf(tree->name, sizeof tree->name, "%s", name);
	tree->fd = openat(place.fd, tree->name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

static size_t read_pids(int group_fd, const char *file, pid_t *pids, size_t max)
{
	int fd = openat(group_fd, file, O_RDONLY | O_CLOEXEC);
	FILE *f = fd >= 0 ? fdopen(fd, "r") : NULL;
	size_t n = 0;
	int pid;

	while (f && n < max && fscanf(f, "%d", &pid) == 1)
		if (pid > 0)            /* 0: the process is in a pid namespace that we cannot see */
			pids[n++] = pid;
	if (f)
		(void)fclose(f);
	return n;
}

static size_t group_pids(int group_fd, pid_t *pids, size_t max) { return read_pids(group_fd, "cgroup.procs", pids, max); }

static void move_out(int group_fd, int to_fd)
{
	pid_t *pids = xcalloc(TREE_PIDS_MAX, sizeof *pids);
	size_t n = group_pids(group_fd, pids, TREE_PIDS_MAX);
	int to = openat(to_fd, "cgroup.procs", O_WRONLY | O_CLOEXEC);

	for (size_t i = 0; i < n && to >= 0; i++)
		(void)dprintf(to, "%d", pids[i]);       /* may fail if the process has ended; the next round checks again */
	if (to >= 0)
		close(to);
	free(pids);
}

/* Removes the inner cgroups that a supervisor has made (super.c, group_renew()). */
static void remove_inner(int group_fd, int to_fd)
{
	int fd = openat(group_fd, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);    /* reopened, so that readdir() has its own position */
	DIR *dir = fd >= 0 ? fdopendir(fd) : NULL;

	for (struct dirent *e; dir && (e = readdir(dir));) {
		int inner;

		if (e->d_type != DT_DIR || e->d_name[0] == '.')
			continue;
		inner = openat(group_fd, e->d_name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
		if (inner < 0)
			continue;
		(void)cgroup_freeze(inner, false);      /* never remove a frozen cgroup: see cgroup_remove() */
		move_out(inner, to_fd);
		close(inner);
		(void)unlinkat(group_fd, e->d_name, AT_REMOVEDIR);      /* if this fails, the caller retries in its next round */
	}
	if (dir)
		(void)closedir(dir);
}

/* An owner has one such cgroup: beside the first of its trees that has left processes. */
static void make_left(struct tree *left, const struct tree *beside, const char *owner)
{
	char name[TREE_NAME_MAX];

	if (!owner || left->fd >= 0)
		return;
	tree_left_by(left, owner);
	if (left->fd >= 0)
		return;
	text_printf(name, sizeof name, "%.*s" LEFT_BY "%s", project_part(beside->name), beside->name, owner);
	(void)make_cgroup(name);
	tree_adopt(left, name);
	cgroup_owner_set(left->fd, owner);
}

static void leave_root(const struct tree *left, pid_t root)
{
	_cleanup_close_ int to = -1;

	(void)mkdirat(left->fd, ROOTS, 0755);           /* may exist already */
	to = openat(left->fd, ROOTS "/cgroup.procs", O_WRONLY | O_CLOEXEC);
	(void)dprintf(to, "%d", (int)root);             /* fails if it has ended */
}

void tree_leave(struct tree *tree, pid_t root, const char *owner)
{
	struct tree left = { .fd = -1 };

	if (tree->fd < 0)
		return;
	tree_thaw(tree);                /* the supervisor may have died between freeze and thaw */
	if (owner && root && descendants_list(root, &(pid_t) { 0 }, 1)) {
		make_left(&left, tree, owner);
		leave_root(&left, root);
	}
	for (int round = 0; round < ROUNDS_MAX; round++) {
		if (unlinkat(place.fd, tree->name, AT_REMOVEDIR) == 0 || errno != EBUSY)
			break;
		make_left(&left, tree, owner);
		move_out(tree->fd, left.fd >= 0 ? left.fd : place.left_fd);
		remove_inner(tree->fd, left.fd >= 0 ? left.fd : place.left_fd);
	}
	tree_drop(&left);
	close(tree->fd);
	tree->fd = -1;
}

void tree_free(struct tree *tree) { tree_leave(tree, 0, NULL); }

void tree_left_by(struct tree *tree, const char *owner)
{
	char name[TREE_NAME_MAX];

	text_printf(name, sizeof name, LEFT_BY "%s", owner);
	tree_adopt(tree, name);
	if (tree->fd >= 0 || place.fd < 0 || !place.has_projects)
		return;
	FOR_NAMES(each, "%s", place.name)
		if (tree->fd < 0 && text_after(each, TREE_PROJECT)) {
			text_printf(name, sizeof name, "%s/" LEFT_BY "%s", each, owner);
			tree_adopt(tree, name);
		}
}

void tree_drop(struct tree *tree)
{
	if (tree->fd < 0)
		return;
	(void)unlinkat(tree->fd, ROOTS, AT_REMOVEDIR);          /* both fail while they have processes */
	(void)unlinkat(place.fd, tree->name, AT_REMOVEDIR);
	close(tree->fd);
	tree->fd = -1;
}

const char *tree_is_left(const char *name)
{
	return text_after(name + project_part(name), LEFT_BY);
}

/* A line "0::/.../pmf-0123/t7/..." */
void tree_name_of(pid_t pid, char name[TREE_NAME_MAX])
{
	_cleanup_free_ char *path = place.name ? cgroup_of(pid) : NULL;
	const char *ours = path ? strrchr(place.name, '/') : NULL, *at = ours ? strstr(path, ours) : NULL;

	*name = '\0';
	if (!at || at[strlen(ours)] != '/')
		return;
	at += strlen(ours) + 1;
	(void)snprintf(name, TREE_NAME_MAX, "%.*s", project_part(at) + (int)strcspn(at + project_part(at), "/"), at);
}

const char *tree_home(void) { return place.home; }

bool tree_is_foreign(const char *path)
{
	return path && place.name && place.home && !streq(path, place.home) && !text_ends_with(path, "/" TREE_DAEMONS) &&
	       !strstr(path, strrchr(place.name, '/'));
}

static bool has(const pid_t *pids, size_t n, pid_t pid)
{
	for (size_t i = 0; i < n; i++)
		if (pids[i] == pid)
			return true;
	return false;
}

size_t tree_pids(const struct tree *tree, pid_t root, pid_t *pids, size_t max)
{
	_cleanup_free_ pid_t *more = xcalloc(TREE_PIDS_MAX, sizeof *more);
	size_t n = root ? descendants_list(root, pids, max) : 0, count, below;

	if (tree->fd < 0)
		return n;
	count = root ? 0 : read_pids(tree->fd, ROOTS "/cgroup.procs", more, TREE_PIDS_MAX);
	for (size_t i = 0; i < count; i++)
		n += descendants_list(more[i], pids + n, max - n);
	below = n;
	count = group_pids(tree->fd, more, TREE_PIDS_MAX);
	for (size_t i = 0; i < count && n < max; i++)
		if (!has(pids, below, more[i]))
			pids[n++] = more[i];
	return n;
}

static void signal_each(const struct tree *tree, pid_t root, int sig)
{
	pid_t *met = xcalloc(TREE_PIDS_MAX, 2 * sizeof *met), *now = met + TREE_PIDS_MAX;
	size_t met_n = 0;

	for (int round = 0; round < ROUNDS_MAX; round++) {
		size_t before = met_n, n;

		n = tree_pids(tree, root, now, TREE_PIDS_MAX);
		for (size_t i = 0; i < n && met_n < TREE_PIDS_MAX; i++) {
			if (has(met, met_n, now[i]))
				continue;
			met[met_n++] = now[i];
			(void)kill(now[i], sig);        /* may fail if it has ended */
		}
		if (met_n == before)
			break;
	}
	free(met);
}

void tree_thaw(const struct tree *tree) { (void)cgroup_freeze(tree->fd, false); }       /* does nothing if the tree has no cgroup */

void tree_signal(const struct tree *tree, pid_t root, int sig)
{
	struct freeze freeze = freeze_begin(tree->fd, sig);

	if (sig == SIGKILL && tree->fd >= 0)
		(void)cgroup_kill(tree->fd);    /* all at once, also processes that are just being forked */
	signal_each(tree, root, sig);
	freeze_end(&freeze);
}

/* cgroup.kill would also kill the roots, and processes outside the cgroup could not be found any more. */
void tree_kill_left(const struct tree *tree)
{
	_cleanup_free_ pid_t *roots = xcalloc(TREE_PIDS_MAX, sizeof *roots);
	size_t n = read_pids(tree->fd, ROOTS "/cgroup.procs", roots, TREE_PIDS_MAX);

	if (n == 0)
		(void)cgroup_kill(tree->fd);
	for (size_t i = 0; i < n; i++)
		(void)kill(roots[i], REAPER_KILL);      /* may have ended */
	signal_each(tree, 0, SIGKILL);
}
