#include "databases/engines/postgresql/conf_file.h"

#include "base/scan.h"
#include "base/shape.h"
#include "databases/core/settings.h"

#define DEPTH_MAX 10 /* as in the server, which refuses more */

char *conf_line_value(const char *line, const char *name)
{
	line += strspn(line, " \t");
	if (strncasecmp(line, name, strlen(name)) != 0 || !strspn(line + strlen(name), " \t='"))
		return NULL;
	line += strlen(name);
	line += strspn(line, " \t=");
	return *line == '\'' ? xstrndup(line + 1, strcspn(line + 1, "'"))
			     : xstrndup(line, strcspn(line, " \t\r#"));
}

static char *path_beside(const char *file, const char *name)
{
	return *name == '/' ? xstrdup(name)
			    : xasprintf("%.*s/%s", (int)(strrchr(file, '/') - file), file, name);
}

static void list_included(const char *path, const char *line, struct strlist *ret)
{
	_cleanup_free_ char *file =
		conf_line_value(line, "include") ?: conf_line_value(line, "include_if_exists");
	_cleanup_free_ char *given = conf_line_value(line, "include_dir"), *dir = NULL;

	if (file)
		strlist_take(ret, path_beside(path, file));
	if (!given)
		return;
	dir = path_beside(path, given);
	FOR_NAMES(name, "%s", dir)
		if (text_ends_with(name, ".conf"))
			strlist_take(ret, xasprintf("%s/%s", dir, name));
	strlist_sort(ret);
}

/* False: the files include each other. */
static bool read_switch(const char *path, const char *name, int depth, bool *is_on)
{
	if (depth > DEPTH_MAX)
		return false;
	FOR_LINES(line, "%s", path) {
		_cleanup_(strlist_done) struct strlist included = { 0 };
		_cleanup_free_ char *value = conf_line_value(line, name);

		if (value)
			*is_on = !settings_is_off(value);
		list_included(path, line, &included);
		FOR_ALL(file, included)
			if (!read_switch(file, name, depth + 1, is_on))
				return false;
	}
	return true;
}

bool conf_file_is_on(const char *path, const char *name)
{
	bool is_on = false;

	return read_switch(path, name, 0, &is_on) && is_on;
}
