/* --data copies a directory once, and then hides it.  These checks refuse if a write would be lost that way.
 */
#include <fts.h>
#include <pwd.h>
#include <sys/stat.h>

#include "base/paths.h"
#include "base/scan.h"
#include "base/shapes/pmf.h"
#include "base/varlink.h"
#include "cmd/services/service.h"
#include "storage/mount/table.h"

#define PMF_MS 5000

static bool leads_into(pid_t pid, const char *name, const char *directory)
{
	_cleanup_free_ char *link = xasprintf("/proc/%d/%s", pid, name), *target = realpath(link, NULL);

	return target && path_is_in(target, directory);
}

static bool is_ancestor(pid_t pid)
{
	struct process_stat st = { .parent = getpid() };

	while (st.parent != pid)
		if (!scan_process(st.parent, &st) || !st.parent)
			return false;
	return true;
}

static bool is_of_user(pid_t pid, const struct passwd *user)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d", pid);
	struct stat st;

	return user && user->pw_uid && stat(path, &st) == 0 && st.st_uid == user->pw_uid;
}

/* "cluster service set" stops the service before the copy. */
static bool is_of_service(const struct cmdline *line, pid_t pid)
{
	_cleanup_free_ char *part = xasprintf(",%s,", line->operands.v[0]);
	_cleanup_json_ json_t *reply = NULL;

	(void)vl_call_sync(path_state(PATH_PMFD_SOCK), "org.parhelion.Pmf.Status",
			   ju_pack("{ss}", "prefix", ""), PMF_MS, &reply, NULL, NULL);
	_cleanup_shape_ const struct pmf_status_reply *status = pmf_status_reply_read(reply);

	FOR_ALL(tag, status->tags)
		for (size_t i = 0; i < tag->pids.n && strstr(tag->tag, part); i++)
			if (tag->pids.v[i] == pid)
				return true;
	return false;
}

static bool is_the_program(const struct cmdline *line, pid_t pid, const char *directory,
			   const struct passwd *user)
{
	char text[4096];
	ssize_t n = scan_text(text, sizeof text, "/proc/%d/cmdline", pid);
	bool works_there = leads_into(pid, "cwd", directory);

	for (ssize_t i = 0; i + 1 < n; i++)
		text[i] = (char)(text[i] ?: ' ');
	if (cmdline_has(line, OPT_RUN) && text_ends_with(text, cmdline_get(line, OPT_RUN)) &&
	    (works_there || strstr(text, directory)))
		return true;
	return leads_into(pid, "exe", directory) || (works_there && is_of_user(pid, user));
}

int service_check_before_copy(const struct cmdline *line, const char *what, const char *directory)
{
	const char *run = cmdline_get(line, OPT_RUN) ?: "";
	const struct passwd *user =
		cmdline_has(line, OPT_USER) ? getpwnam(cmdline_get(line, OPT_USER)) : NULL;
	_cleanup_free_ char *program = xstrndup(run, strcspn(run, " \t;&|<>")), *why = NULL;
	struct process_stat st;
	int pid;

	if (geteuid() == 0 && path_is_in(program, directory) && !strpbrk(program, "$%*\\'\"") &&
	    access(program, F_OK) < 0)
		why = xasprintf("this node has no program %s; run the command on the node that has the files",
				program);
	FOR_NAMES(name, "/proc")
		if (!why && number_parse(name, 1, INT32_MAX, &pid) == 0 &&
		    is_the_program(line, pid, directory, user) && !is_ancestor(pid) &&
		    !is_of_service(line, pid) && scan_process(pid, &st))
			why = xasprintf("process %d (%s) still uses %s, so a copy would miss its next "
					"writes; stop it first",
					pid, st.name, directory);
	return why ? command_failed(line, EXIT_STATE, what, why) : EXIT_OK;
}

static bool is_later(const struct timespec *a, const struct timespec *b)
{
	return a->tv_sec != b->tv_sec ? a->tv_sec > b->tv_sec : a->tv_nsec > b->tv_nsec;
}

/* NULL: none has changed since then.  Caller frees. */
static char *changed_file(const char *directory, const struct timespec *since)
{
	FTS *walk =
		fts_open((char *[]){ (char *)directory, NULL }, FTS_PHYSICAL | FTS_NOCHDIR | FTS_XDEV, NULL);
	char *found = NULL;

	for (const FTSENT *e; walk && !found && (e = fts_read(walk));)
		if (e->fts_level > 0 && e->fts_info != FTS_NS && is_later(&e->fts_statp->st_ctim, since))
			found = xstrdup(e->fts_path);
	if (walk)
		(void)fts_close(walk);
	return found;
}

int service_check_copy(const struct cmdline *line, const char *what, const char *directory,
		       const char *device_group)
{
	_cleanup_free_ char *mark = xasprintf(PATH_COPIED "%s/time", directory),
			    *above = xasprintf("%s/..", directory);
	_cleanup_free_ char *file = NULL, *why = NULL;
	struct stat copied, top, parent;

	if (stat(mark, &copied) < 0 || stat(directory, &top) < 0 || stat(above, &parent) < 0 ||
	    top.st_dev != parent.st_dev)
		return EXIT_OK;
	file = changed_file(directory, &copied.st_mtim);
	if (!file)
		return EXIT_OK;
	why = xasprintf("%s has changed since it was copied to the device group %s.  For a new copy: "
			"cldevicegroup delete %s, "
			"empty its disks with wipefs -a, and repeat the command.  To use the old copy: move "
			"the files of %s away",
			file, device_group, device_group, directory);
	return command_failed(line, EXIT_STATE, what, why);
}
