#include "api/dsdl/inspect.h"

#include <fcntl.h>
#include <limits.h>
#include <sys/stat.h>
#include <time.h>

#include "api/dsdl/local_files.h"
#include "api/dsdl/mount_alias.h"
#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/plain.h"
#include "base/scan.h"
#include "compat/known/nfs.h"

#define DELETED	  " (deleted)"
#define FILES_MAX 1000 /* of a process */

constexpr int BIND_TIMEOUT_MS = 2000;
constexpr int BIND_RETRY_MS = 60000;

struct process {
	pid_t pid;
	char program[PATH_MAX], directory[PATH_MAX], script[PATH_MAX];
	struct strlist words;
	double started; /* by the clock of the files */
};

static void read_link(char to[static PATH_MAX], pid_t pid, const char *name)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/%s", pid, name);

	to[MAX(readlink(path, to, PATH_MAX - 1), (ssize_t)0)] = '\0';
}

/* A path as the process sees it. */
static bool stat_in(const struct process *p, const char *path, struct stat *ret)
{
	_cleanup_free_ char *full = xasprintf("/proc/%d/%s/%s", p->pid, *path == '/' ? "root" : "cwd", path);

	return stat(full, ret) == 0;
}

static double seconds(struct timespec t)
{
	return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

/* Rounded up, so that a file that was written just before the start is older. */
static double start_time(const struct process_stat *st)
{
	double booted = (double)(clock_ns(CLOCK_REALTIME) - clock_ns(CLOCK_BOOTTIME)) / 1e9;

	return booted + (double)(st->start + 1) / (double)sysconf(_SC_CLK_TCK);
}

static void read_words(pid_t pid, struct strlist *ret)
{
	char text[4096];
	ssize_t n = scan_text(text, sizeof text, "/proc/%d/cmdline", pid);

	for (ssize_t at = 0; at < n; at += (ssize_t)strlen(text + at) + 1)
		strlist_add(ret, text + at);
}

static bool is_wrapper(const struct strlist *words)
{
	return words->n > 2 && text_ends_with(words->v[0], "sh") && streq(words->v[1], "-c");
}

bool process_is_wrapper(pid_t pid)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };

	read_words(pid, &words);
	return is_wrapper(&words);
}

/* ---- programs ---- */

bool program_is_interpreter(const char *program)
{
	static const char *const names[] = { "bash", "dash", "java",   "ksh",  "lua", "node",
					     "perl", "php",  "python", "ruby", "sh",  "tclsh" };
	const char *name = strrchr(program, '/') ? strrchr(program, '/') + 1 : program;
	_cleanup_free_ char *plain = xstrndup(name, strcspn(name, "0123456789."));

	return IS_ONE_OF(plain, names);
}

/* The first argument that is no option.  After -c, -e and -m it is no file. */
static void find_script(struct process *p)
{
	static const char *const inline_code[] = { "-c", "-e", "-m" };

	for (size_t i = 1; i < p->words.n && program_is_interpreter(p->program); i++) {
		const char *word = p->words.v[i];

		if (IS_ONE_OF(word, inline_code))
			return;
		if (*word == '-')
			continue;
		text_printf(p->script, sizeof p->script, "%s%s%s", *word == '/' ? "" : p->directory,
			    *word == '/' ? "" : "/", text_after(word, "./") ?: word);
		return;
	}
}

/* NULL: none.  The name of the program may be a link that leads to another release now. */
static const char *replaced_file(struct process *p)
{
	_cleanup_free_ char *running = xasprintf("/proc/%d/exe", p->pid);
	const char *name = p->words.n ? p->words.v[0] : "";
	struct stat old, now;

	if (text_after(p->program, PREFIX_LIB "/") || text_after(p->program, "/memfd:"))
		return NULL;
	if (text_ends_with(p->program, DELETED)) {
		p->program[strlen(p->program) - strlen(DELETED)] = '\0';
		return p->program;
	}
	if (*name == '/' && !text_after(name, "/proc/") && stat(running, &old) == 0 &&
	    stat_in(p, name, &now) && S_ISREG(now.st_mode) && now.st_ino != old.st_ino &&
	    seconds(now.st_ctim) > seconds(old.st_ctim) && !program_is_interpreter(p->program))
		return name;
	if (*p->script && stat_in(p, p->script, &now) && S_ISREG(now.st_mode) &&
	    seconds(now.st_ctim) > p->started)
		return p->script;
	return NULL;
}

/* ---- files ---- */

static bool looks_for_files(const struct method *m)
{
	return method_prop(m, "Local_files") && !method_bool(m, "Scalable", false);
}

/* The list takes as many as fit. */
static void add_place(char list[static PLACES_BYTES], const struct method *m, const char *path)
{
	_cleanup_(strlist_done) struct strlist known = { 0 };
	size_t length = strlen(list);

	method_list(m, "Local_files", &known);
	strlist_split(&known, list, ",");
	if (!path_is_in_any(path, &known) && length + strlen(",") + strlen(path) < PLACES_BYTES)
		text_printf(list + length, PLACES_BYTES - length, "%s%s", length ? "," : "", path);
}

void inspect_directory(struct inspection *found, const struct method *m, const char *path)
{
	if (looks_for_files(m) && !path_is_scratch(path) && path_is_local(path))
		add_place(found->places, m, path);
}

/* Only a local file is examined: another one may hang. */
static void inspect_file(struct inspection *found, const struct method *m, const char *path)
{
	_cleanup_(strlist_done) struct strlist own = { 0 };
	_cleanup_free_ char *place = NULL;
	struct stat st;

	method_list(m, "Local_files", &own);
	if (path_is_in_any(path, &own))
		return;
	if (!path_is_local(path)) {
		place = host_directory_of(path, path_hostname());
		if (place)
			add_place(found->named, m, place);
	} else if (stat(path, &st) == 0 && S_ISREG(st.st_mode)) {
		place = data_directory_of(path);
		add_place(found->places, m, place);
	}
}

/* The path of an open file on the node.  NULL: it has none.  Caller frees. */
static char *path_on_node(pid_t pid, const char *fd, const char *inside)
{
	_cleanup_(alias_done) struct alias alias = { 0 };
	char its[PATH_MAX], own[PATH_MAX];

	read_link(its, pid, "ns/mnt");
	read_link(own, getpid(), "ns/mnt");
	if (streq(its, own))
		return xstrdup(inside);
	FOR_LINES(line, "/proc/%d/fdinfo/%s", (int)pid, fd)
		if (text_after(line, "mnt_id:") &&
		    alias_find(pid, strtoull(text_after(line, "mnt_id:"), NULL, 10), &alias))
			return alias_outside(&alias, inside);
	return NULL;
}

/* The link of a descriptor has its mode. */
static void inspect_open_files(struct inspection *found, const struct method *m, pid_t pid)
{
	unsigned count = 0;

	FOR_NAMES(fd, "/proc/%d/fd", pid) {
		_cleanup_free_ char *name = xasprintf("fd/%s", fd),
				    *link = xasprintf("/proc/%d/%s", pid, name);
		_cleanup_free_ char *path = NULL;
		char inside[PATH_MAX];
		struct stat st;

		if (++count > FILES_MAX)
			return;
		if (streq(fd, "1") || streq(fd, "2") || lstat(link, &st) < 0 || !(st.st_mode & S_IWUSR))
			continue;
		read_link(inside, pid, name);
		path = path_is_scratch(inside) ? NULL : path_on_node(pid, fd, inside);
		if (path && !path_is_scratch(path))
			inspect_file(found, m, path);
	}
}

void inspect_process(struct inspection *found, const struct method *m, pid_t pid)
{
	struct process p = { .pid = pid };
	struct process_stat st;
	const char *replaced;

	if (!scan_process(pid, &st))
		return;
	p.started = start_time(&st);
	read_link(p.program, pid, "exe");
	read_link(p.directory, pid, "cwd");
	read_words(pid, &p.words);
	find_script(&p);
	replaced = *found->replaced || is_wrapper(&p.words) ? NULL : replaced_file(&p);
	if (replaced)
		plain_copy(found->replaced, sizeof found->replaced, replaced);
	if (looks_for_files(m))
		inspect_open_files(found, m, pid);
	strlist_done(&p.words);
}

char *inspection_text(const struct inspection *found)
{
	struct buf text = { 0 };

	buf_puts(&text, "Service is online.");
	if (*found->replaced)
		buf_printf(&text, " %s was replaced on disk.", found->replaced);
	return buf_take(&text);
}

json_t *inspection_values(const struct inspection *found, const struct method *m)
{
	const char *nfs_server = ju_str(m->resource->values, NFS_VALUE, NULL); /* Start has published it */

	return ju_pack("{ss*,ss*,ss*}", "seen_on", *found->replaced ? m->resource->self : NULL, "replaced",
		       *found->replaced ? found->replaced : NULL, NFS_VALUE, nfs_server);
}

static bool tell_places(const struct method *m, const char *places, const char *kind)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split(&list, places, ",");
	return !list.n || ask_cluster(ASK_CLUSTER("Request"),
				      ju_pack("{s{ss,ss,so,ss*}}", "request", "op", "service_bind", "rs",
					      m->rs, "names", strings_json(&list), "kind", kind),
				      BIND_TIMEOUT_MS, NULL, NULL) == SCHA_ERR_NOERR;
}

void inspection_bind(struct inspection *found, const struct method *m)
{
	size_t length = strlen(found->places) + strlen(found->named);

	if (length == found->told_length || monotonic_ms() < found->retry_ms)
		return;
	if (tell_places(m, found->places, NULL) && tell_places(m, found->named, "named"))
		found->told_length = length;
	else
		found->retry_ms = monotonic_ms() + BIND_RETRY_MS;
}
