#include "node/files/implied.h"

#include <errno.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <wordexp.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/paths.h"
#include "base/program.h"
#include "base/shapes/daemons.h"
#include "base/slow_timer.h"
#include "core/rgm/files.h"
#include "storage/mount/table.h"

#define LIMIT		"timeout", "--signal=KILL", "10" /* podman waits for the lock of its storage */
#define EXIT_NO_PROGRAM 127
#define ANSWER_BYTES	(1u << 20)
#define PACKAGE_AGE_MS	3600000
#define IMAGE_AGE_MS	60000

bool path_is_installed(const char *path)
{
	static const char *const trees[] = { "/bin", "/lib", "/lib64", "/sbin", "/usr", PARHELION_PREFIX };

	for (size_t i = 0; i < ARRAY_SIZE(trees); i++)
		if (path_is_in(path, trees[i]))
			return !path_is_in(path, "/usr/local");
	return false;
}

bool belongs_to_node(const char *path)
{
	static const char *const own[] = {
		FILES_OF_NODE, "/etc/fstab",	   "/etc/group",	  "/etc/gshadow",
		"/etc/hosts",  "/etc/init.d",	   "/etc/localtime",	  "/etc/machine-id",
		"/etc/passwd", "/etc/resolv.conf", "/etc/shadow",	  "/etc/timezone",
		"/tmp",	       "/var/cache",	   "/var/lib/containers", "/var/log",
		"/var/run",    "/var/tmp"
	};

	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		if (path_is_in(path, own[i]) || path_is_in(own[i], path))
			return true;
	return path_is_installed(path) || strstr(path, "/../");
}

/* argv begins with LIMIT.  A program that is missing, or knows no answer, prints nothing. */
static int run(const char *const *argv, char **ret, struct err *err)
{
	_cleanup_close_ int fd = memfd_create("answer", MFD_CLOEXEC);
	_cleanup_free_ char *path = xasprintf("/proc/self/fd/%d", fd);
	int status, r = program_run_on(argv, -1, fd, -1, &status, err);

	if (r == 0 && (!WIFEXITED(status) || WEXITSTATUS(status) > EXIT_NO_PROGRAM))
		return err_set(err, -ETIMEDOUT, "%s gives no answer within %s s", argv[3], argv[2]);
	return r ?: file_read(path, ANSWER_BYTES, ret, &(size_t){ 0 }, err);
}

static int ask(const char *const *argv, json_t *answers, int64_t age_ms, char **ret, struct err *err)
{
	_cleanup_(buf_done) struct buf question = { 0 };
	_cleanup_shape_ const struct program_answer *old = NULL;
	int r;

	for (const char *const *word = argv; *word; word++)
		buf_printf(&question, "%s ", *word);
	old = program_answer_read(json_object_get(answers, question.s));
	if (old->json && monotonic_ms() < old->until) {
		*ret = xstrdup(old->text);
		return 0;
	}
	r = run(argv, ret, err);
	if (r == 0 && answers)
		ju_set_new(answers, question.s,
			   program_answer_json(&(struct program_answer){ .text = *ret,
									 .until = monotonic_ms() + age_ms }));
	return r;
}

/* ---- units ---- */

/* A line of dpkg is " PATH HASH", and perhaps a flag such as "obsolete".  One of rpm is the path. */
static void add_listed(const char *listing, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };

	strlist_split(&lines, listing, "\n");
	FOR_ALL(line, lines) {
		_cleanup_free_ char *path = xstrdup(line + (*line == ' '));

		if (text_ends_with(path, " obsolete") || text_ends_with(path, " remove-on-upgrade"))
			continue;
		if (*line == ' ' && strchr(path, ' '))
			*strrchr(path, ' ') = '\0';
		if (text_after(path, "/etc/") && !belongs_to_node(path))
			strlist_add(ret, path);
	}
}

/* The output of "dpkg-query -S" has "PACKAGE: PATH", and perhaps lines about diversions.  Caller frees. */
static char *owner_of(const char *output)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };

	strlist_split(&lines, output, "\n");
	FOR_ALL(line, lines) {
		size_t n = strcspn(line, " ");

		if (n && (line[n - 1] == ':' || line[n - 1] == ','))
			return xstrndup(line, n - 1);
	}
	return NULL;
}

/* Many packages of Debian leave their configuration files to ucf, and dpkg does not list those.  A line of
 * ucfq is "PATH:PACKAGE:EXISTS:CHANGED". */
static int add_ucf_files(const char *package, json_t *answers, struct strlist *ret, struct err *err)
{
	_cleanup_free_ char *name = xstrndup(package, strcspn(package, ":")), *listing = NULL;
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	int r = ask((const char *[]){ LIMIT, "ucfq", "--with-colons", name, NULL }, answers, PACKAGE_AGE_MS,
		    &listing, err);

	if (r < 0)
		return r;
	strlist_split(&lines, listing, "\n");
	FOR_ALL(line, lines) {
		_cleanup_free_ char *path = xstrndup(line, strcspn(line, ":"));

		add_listed(path, ret);
	}
	return 0;
}

/* dpkg knows a file only by the path that its package has used, with or without /usr.  Without a file of its
 * own, a unit may come from a script of /etc/init.d. */
static int add_package_files(const char *name, json_t *answers, struct strlist *ret, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("/usr/lib/systemd/system/%s", name), *found = NULL,
			    *package = NULL, *listing = NULL;
	const char *old_path = text_after(path, "/usr");
	int r;

	if (access(path, F_OK) < 0 && access(old_path, F_OK) < 0) {
		if (!text_ends_with(name, ".service"))
			return 0;
		free(path);
		old_path = path = xasprintf("/etc/init.d/%.*s", (int)(strrchr(name, '.') - name), name);
		if (access(path, F_OK) < 0)
			return 0;
	}
	r = ask((const char *[]){ LIMIT, "dpkg-query", "-S", path, old_path, NULL }, answers, PACKAGE_AGE_MS,
		&found, err);
	if (r < 0)
		return r;
	package = owner_of(found);
	r = ask(package ? (const char *[]){ LIMIT, "dpkg-query", "-W", "-f=${Conffiles}\\n", package, NULL }
			: (const char *[]){ LIMIT, "rpm", "-qcf", path, NULL },
		answers, PACKAGE_AGE_MS, &listing, err);
	if (r == 0)
		add_listed(listing, ret);
	return r == 0 && package ? add_ucf_files(package, answers, ret, err) : r;
}

int unit_files(const char *unit, json_t *answers, struct strlist *ret, struct err *err)
{
	const char *at = strchr(unit, '@');
	_cleanup_free_ char *template =
		at ? xasprintf("%.*s@%s", (int)(at - unit), unit, strrchr(unit, '.')) : NULL;

	return add_package_files(unit, answers, ret, err)
		       ?: template ? add_package_files(template, answers, ret, err)
				   : 0;
}

/* ---- containers ---- */

int image_id(const char *image, json_t *answers, char **ret, struct err *err)
{
	int r = ask((const char *[]){ LIMIT, "podman", "image", "inspect", "--format={{.Id}}", "--", image,
				      NULL },
		    answers, slow_timer_ms("files_differ", IMAGE_AGE_MS), ret, err);

	if (r == 0)
		(*ret)[strspn(*ret, "0123456789abcdef")] = '\0';
	return r;
}

struct mounts {
	const char *directory; /* of the service */
	struct strlist read, written;
};

/* A file that the container may write is data if it is in /var. */
static void add_source(struct mounts *m, const char *given, bool is_read_only)
{
	_cleanup_free_ char *path = *given == '/'
					    ? xstrdup(given)
					    : xasprintf("%s/%s", streq(m->directory, "/") ? "" : m->directory,
							text_after(given, "./") ?: given);
	struct stat st;

	if (text_ends_with(path, "/"))
		path[strlen(path) - 1] = '\0';
	if (!*path || belongs_to_node(path) || stat(path, &st) < 0)
		return;
	strlist_add(is_read_only || (S_ISREG(st.st_mode) && !path_is_in(path, "/var")) ? &m->read
										       : &m->written,
		    path);
}

/* "SOURCE:TARGET[:OPTION,...]".  Another source than a path is the name of a volume. */
static void add_volume(struct mounts *m, const char *value)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };

	strlist_split(&parts, value, ":");
	if (parts.n >= 2 && (*value == '/' || *value == '.'))
		add_source(m, parts.v[0], parts.n > 2 && text_has_word(parts.v[2], ",", "ro"));
}

/* "type=bind,source=PATH,target=PATH[,ro]" */
static void add_mount(struct mounts *m, const char *value)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };
	const char *source = NULL;
	bool is_read_only = false;

	strlist_split(&parts, value, ",");
	FOR_ALL(part, parts) {
		source = text_after(part, "source=") ?: text_after(part, "src=") ?: source;
		is_read_only |= text_has_word("ro ro=true readonly readonly=true rw=false", " ", part);
	}
	if (source && strlist_has(&parts, "type=bind"))
		add_source(m, source, is_read_only);
}

static void add_variables(struct mounts *m, const char *value)
{
	add_source(m, value, true);
}

static void read_option(struct mounts *m, const char *word, const char *next)
{
	static const struct {
		const char *name;
		void (*add)(struct mounts *m, const char *value);
	} options[] = { { "-v", add_volume },
			{ "--volume", add_volume },
			{ "--mount", add_mount },
			{ "--env-file", add_variables } };

	for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
		const char *rest = text_after(word, options[i].name);

		if (rest && (*rest == '=' || *rest == '/'))
			options[i].add(m, rest + (*rest == '='));
		else if (rest && !*rest && next)
			options[i].add(m, next);
	}
}

void container_files(const struct group_container *container, struct strlist *ret,
		     struct strlist *ret_written)
{
	struct mounts m = { .directory = container->directory };
	wordexp_t words;

	if (wordexp(container->command, &words, WRDE_NOCMD) != 0)
		return; /* "cluster service" has not written this command */
	for (char **word = words.we_wordv; *word && !streq(*word, container->image); word++)
		read_option(&m, word[0], word[1]);
	wordfree(&words);
	FOR_ALL(path, m.read) {
		strlist_add(ret, path);
		FOR_ALL(written, m.written)
			if (path_is_in(written, path))
				strlist_add(ret_written, written);
	}
	strlist_done(&m.read);
	strlist_done(&m.written);
}
