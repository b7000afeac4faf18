#include "api/dsdl/mount_alias.h"

#include <unistd.h>

#include "base/scan.h"

/* The columns of /proc/PID/mountinfo, up to the mount point. */
enum { ID, PARENT, DEVICE, ROOT, POINT, COLUMNS };

static bool read_columns(const char *line, struct strlist *ret)
{
	strlist_split(ret, line, " ");
	return ret->n >= COLUMNS;
}

/* "/" is "", so that a path can follow.  libdsdev does without libmount, so this reads \040 itself.  Caller
 * frees. */
static char *directory_in(const char *column)
{
	char *path = xstrdup(streq(column, "/") ? "" : column), *to = path;

	for (const char *at = path; *at; to++) {
		bool is_octal = *at == '\\' && strspn(at + 1, "01234567") >= 3;

		*to = (char)(is_octal ? (at[1] & 7) << 6 | (at[2] & 7) << 3 | (at[3] & 7) : *at);
		at += is_octal ? 4 : 1;
	}
	*to = '\0';
	return path;
}

static const char *rest_of(const char *path, const char *directory)
{
	const char *rest = text_after(path, directory);

	return rest && (!*rest || *rest == '/') ? rest : NULL;
}

/* The first mount is the one from the boot. */
static char *own_path(const char *device, const char *root)
{
	FOR_LINES(line, "/proc/%d/mountinfo", (int)getpid()) {
		_cleanup_(strlist_done) struct strlist own = { 0 };

		if (read_columns(line, &own) && streq(own.v[DEVICE], device)) {
			_cleanup_free_ char *top = directory_in(own.v[ROOT]),
					    *point = directory_in(own.v[POINT]);

			if (rest_of(root, top))
				return xasprintf("%s%s", point, rest_of(root, top));
		}
	}
	return NULL;
}

bool alias_find(pid_t pid, uint64_t mount, struct alias *ret)
{
	FOR_LINES(line, "/proc/%d/mountinfo", (int)pid) {
		_cleanup_(strlist_done) struct strlist its = { 0 };

		if (strtoull(line, NULL, 10) == mount && read_columns(line, &its)) {
			_cleanup_free_ char *root = directory_in(its.v[ROOT]);
			char *outside = own_path(its.v[DEVICE], root);

			if (outside)
				*ret = (struct alias){ mount, directory_in(its.v[POINT]), outside };
			return outside;
		}
	}
	return false;
}

void alias_done(struct alias *alias)
{
	free(alias->inside);
	free(alias->outside);
	*alias = (struct alias){ 0 };
}

char *alias_outside(const struct alias *alias, const char *path)
{
	const char *rest = rest_of(path, alias->inside);

	return rest ? xasprintf("%s%s", alias->outside, rest) : NULL;
}
