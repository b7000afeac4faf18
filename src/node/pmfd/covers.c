#include "node/pmfd/covers.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/scan.h"
#include "network/gate/cgroup.h"
#include "node/failfastd/failfast.h"
#include "node/pmfd/cgroup.h"
#include "node/pmfd/keep.h"
#include "node/pmfd/spawn.h"
#include "node/pmfd/tree.h"

#define KEPT_COVERS "covers" /* name of the file, in the directory of the tags */

struct cover {
	struct cover *next;
	char *name, *cgroup, *network, *why_not; /* as requested.  A scope has the name of its cgroup */
	char *gap;				 /* NULL: it is covered */
	int cgroup_fd;				 /* -1: it is not covered */
	int network_fd;				 /* -1: none */
};

struct covers {
	const struct gate_page *page;
	int failfast_fd;
	struct cover *first;
};

static char *copy(const char *text)
{
	return text ? xstrdup(text) : NULL;
}

static void keep(const struct covers *covers)
{
	json_t *list = json_array();

	for (const struct cover *c = covers->first; c; c = c->next)
		ju_push(list, ju_pack("{ss,ss*,ss*,ss*}", "name", c->name, "cgroup", c->cgroup, "network",
				      c->network, "why_not", c->why_not));
	keep_write(KEPT_COVERS, ju_pack("{so}", "covers", list));
}

/* ---- one cover ---- */

static int tell_failfastd(const struct covers *covers, int cgroup_fd, int mode)
{
	_cleanup_close_ int freezer = openat(cgroup_fd, "cgroup.freeze", mode | O_CLOEXEC);

	return freezer < 0 ? -errno : failfast_give_freezer(covers->failfast_fd, freezer);
}

static int attach(const struct covers *covers, struct cover *c, struct err *err)
{
	_cleanup_close_ int fd = -1;
	uint32_t freezers = 1; /* that of pmfd */
	int r;

	if (c->network && (c->network_fd = open(c->network, O_RDONLY | O_CLOEXEC)) < 0)
		return err_set(err, -errno, "cannot open its network: %s", strerror(errno));
	if (!c->cgroup)
		return err_set(err, -EINVAL, "%s", c->why_not ? c->why_not : "it has no cgroup");
	if (cgroup_contains(c->cgroup, tree_home()))
		return err_set(err, -EINVAL, "it has no cgroup of its own");
	for (const struct cover *other = covers->first; other; other = other->next)
		freezers += other->cgroup_fd >= 0 && !streq(other->name, c->name);
	if (freezers >= covers->page->freezers_max)
		return err_set(err, -ENOSPC, "failfastd cannot freeze more than %u cgroups", freezers);
	fd = cgroup_open(c->cgroup);
	if (fd < 0)
		return err_set(err, fd, "cannot open its cgroup: %s", strerror(-fd));
	r = gate_cgroup_guard(covers->page, fd, err);
	if (r < 0)
		return r;
	r = tell_failfastd(covers, fd, O_RDWR);
	if (r < 0)
		return err_set(err, r, "cannot give failfastd its cgroup.freeze: %s", strerror(-r));
	c->cgroup_fd = TAKE_FD(fd);
	return 0;
}

static bool is_used(const struct covers *covers, int cgroup_fd)
{
	struct stat wanted, st;

	for (const struct cover *c = covers->first; c; c = c->next)
		if (fstat(cgroup_fd, &wanted) == 0 && fstat(c->cgroup_fd, &st) == 0 &&
		    st.st_ino == wanted.st_ino)
			return true;
	return false;
}

static void drop(struct covers *covers, struct cover **link)
{
	struct cover *c = *link;

	*link = c->next;
	if (c->cgroup_fd >= 0 && !is_used(covers, c->cgroup_fd)) {
		(void)tell_failfastd(covers, c->cgroup_fd, O_RDONLY); /* fails if the cgroup is gone */
		gate_cgroup_unguard(covers->page, c->cgroup_fd);
	}
	closep(&c->cgroup_fd);
	closep(&c->network_fd);
	free(c->name);
	free(c->cgroup);
	free(c->network);
	free(c->why_not);
	free(c->gap);
	free(c);
}

static bool drop_named(struct covers *covers, struct cover **link, const char *name)
{
	while (*link && !streq((*link)->name, name))
		link = &(*link)->next;
	if (!*link)
		return false;
	drop(covers, link);
	return true;
}

/* The old one of this name goes last, so that there is no moment without a cover. */
static void add(struct covers *covers, const struct cover_request *request)
{
	struct cover *c = xcalloc(1, sizeof *c);
	struct err err = { 0 };

	*c = (struct cover){ .next = covers->first,
			     .name = xstrdup(request->name),
			     .cgroup = copy(request->cgroup),
			     .network = copy(request->network),
			     .why_not = copy(request->why_not),
			     .cgroup_fd = -1,
			     .network_fd = -1 };
	if (attach(covers, c, &err) < 0)
		c->gap = xasprintf("%s cannot be frozen: %s", c->name, err.text);
	covers->first = c;
	(void)drop_named(covers, &c->next, c->name);
}

/* ---- the list ---- */

struct covers *covers_new(const struct gate_page *page, int failfast_fd)
{
	struct covers *covers = xcalloc(1, sizeof *covers);
	_cleanup_json_ json_t *kept = NULL;
	struct err err = { 0 };
	json_t *one;
	size_t i;

	*covers = (struct covers){ .page = page, .failfast_fd = failfast_fd };
	if (keep_read(KEPT_COVERS, &kept, &err) < 0 && err.code != -ENOENT)
		add(covers, &(struct cover_request){ .name = "a unit or container", .why_not = err.text });
	json_array_foreach(json_object_get(kept, "covers"), i, one)
		add(covers,
		    &(struct cover_request){ ju_str(one, "name", ""), ju_str(one, "cgroup", NULL),
					     ju_str(one, "network", NULL), ju_str(one, "why_not", NULL) });
	covers_drop_ended_scopes(covers);
	return covers;
}

void covers_add(struct covers *covers, const struct cover_request *request)
{
	add(covers, request);
	keep(covers);
}

void covers_remove(struct covers *covers, const char *name)
{
	if (drop_named(covers, &covers->first, name))
		keep(covers);
}

void covers_add_scope(struct covers *covers, const char *cgroup)
{
	covers_add(covers, &(struct cover_request){ .name = cgroup, .cgroup = cgroup });
}

void covers_drop_ended_scopes(struct covers *covers)
{
	bool changed = false;

	for (struct cover **link = &covers->first; *link;) {
		if (*(*link)->name == '/' && cgroup_is_gone((*link)->cgroup_fd)) {
			drop(covers, link);
			changed = true;
		} else {
			link = &(*link)->next;
		}
	}
	if (changed)
		keep(covers);
}

bool covers_include(const struct covers *covers, const char *cgroup)
{
	for (const struct cover *c = covers->first; c; c = c->next)
		if (!cgroup_is_gone(c->cgroup_fd) && cgroup_contains(c->cgroup, cgroup))
			return true;
	return false;
}

const char *covers_gap(const struct covers *covers)
{
	for (const struct cover *c = covers->first; c; c = c->next)
		if (c->gap)
			return c->gap;
	return NULL;
}

/* ---- before a rejoin ---- */

static bool succeeds(char *const *argv)
{
	const struct spawn spawn = {
		.argv = argv, .envp = environ, .out_fd = -1, .cgroup_fd = -1, .report_fd = -1
	};
	pid_t pid = spawn_child(&spawn, NULL);
	int status = -1;

	while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR)
		;
	return status == 0;
}

static bool is_slice(const struct cover *c)
{
	return text_ends_with(c->cgroup, ".slice");
}

/* systemd removes the cgroup of a unit when it has seen that it is empty.  If we were quicker, it would wait
 * for the processes until its time-out. */
static bool is_of_systemd(const struct cover *c)
{
	return is_slice(c) || text_ends_with(c->cgroup, ".scope") || text_ends_with(c->cgroup, ".service");
}

static int shut_one(const struct covers *covers, int fd, struct err *err)
{
	return fd < 0 || gate_cgroup_shut(covers->page, fd, err) == 0 || cgroup_is_gone(fd) ? 0 : -EIO;
}

/* A slice may be used again, so only the cgroup of its unit is shut. */
static int shut(const struct covers *covers, const struct cover *c, struct err *err)
{
	if (!is_slice(c))
		return shut_one(covers, c->cgroup_fd, err);
	FOR_NAMES(name, "/proc/self/fd/%d", c->cgroup_fd) {
		_cleanup_close_ int fd = openat(c->cgroup_fd, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

		if (shut_one(covers, fd, err) < 0)
			return -EIO;
	}
	return 0;
}

/* systemd may still have a job that would start a unit after the rejoin. */
static int stop_slices(const struct covers *covers, struct err *err)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	size_t options;

	strlist_split(&argv, "/bin/systemctl --no-block stop --", " ");
	options = argv.n;
	for (const struct cover *c = covers->first; c; c = c->next)
		if (is_slice(c) && !cgroup_is_gone(c->cgroup_fd))
			strlist_take(&argv, xstrdup(strrchr(c->cgroup, '/') + 1));
	return argv.n == options || succeeds(argv.v) ? 0
						     : err_set(err, -EIO, "systemd does not stop the units");
}

int covers_shut(const struct covers *covers, struct err *err)
{
	for (const struct cover *c = covers->first; c; c = c->next) {
		if (c->gap)
			return err_set(err, -EIO, "%s", c->gap);
		if (shut(covers, c, err) < 0)
			return -EIO;
		(void)cgroup_kill(c->cgroup_fd); /* first, so that systemd tries no orderly stop */
	}
	return stop_slices(covers, err);
}

/* No packet ever leaves a cgroup after gate_cgroup_shut(), so the cgroup is removed. */
const char *covers_kill(const struct covers *covers)
{
	const char *left = NULL;

	for (const struct cover *c = covers->first; c; c = c->next) {
		(void)cgroup_kill(c->cgroup_fd); /* if this fails, the processes stay */
		if (is_of_systemd(c) ? !cgroup_is_empty(c->cgroup_fd) : !cgroup_remove(c->cgroup_fd))
			left = c->name;
	}
	return left;
}

/* A network namespace can outlive its container, and would answer for the addresses. */
static int clear_network(const struct cover *c, struct err *err)
{
	_cleanup_free_ char *network = xasprintf("/proc/%d/fd/%d", (int)getpid(), c->network_fd);
	char program[] = PREFIX_SC "/sc_zonesd", option[] = "--clear-network";

	if (!succeeds((char *const[]){ program, option, network, NULL }))
		return err_set(err, -EIO, "cannot remove the addresses of %s", c->name);
	return 0;
}

int covers_finish(struct covers *covers, struct err *err)
{
	for (; covers->first; drop(covers, &covers->first))
		if (covers->first->network_fd >= 0 && clear_network(covers->first, err) < 0)
			return -EIO;
	keep_remove(KEPT_COVERS);
	return 0;
}
