/* postmaster.opts has the command line of the last start.  Given that, the server names its files. */
#include "databases/engines/postgresql/old_server.h"

#include <ctype.h>
#include <errno.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/scan.h"
#include "databases/engines/postgresql/pg.h"
#include "databases/engines/postgresql/trial.h"

#define OPTS_MAX   65536
#define START_ONCE "start and stop its server once, in the usual way"

/* The file is: PROGRAM "ARGUMENT" "ARGUMENT", with nothing escaped.  False: there is none. */
static bool read_arguments(const struct instance *in, struct strlist *ret)
{
	_cleanup_free_ char *path = xasprintf("%s/postmaster.opts", in->data_dir), *text = NULL;
	size_t len;
	AS_USER(in);

	if (file_read(path, OPTS_MAX, &text, &len, NULL) < 0 || !len)
		return false;
	for (const char *at = strstr(text, " \""); at;) {
		const char *begin = at + 2, *next = strstr(begin, "\" \"");
		const char *end = next ?: strrchr(begin, '"') ?: begin;

		strlist_take(ret, xstrndup(begin, (size_t)(end - begin)));
		at = next ? next + 1 : NULL;
	}
	return true;
}

/* The run_dir of each database is in one directory. */
enum last_start old_server_last_start(const struct instance *in)
{
	_cleanup_free_ char *ours =
		xasprintf("--config_file=%.*s/", (int)(strrchr(in->run_dir, '/') - in->run_dir), in->run_dir);
	_cleanup_(strlist_done) struct strlist arguments = { 0 };

	if (!read_arguments(in, &arguments))
		return STARTED_NEVER;
	FOR_ALL(argument, arguments)
		if (text_after(argument, ours))
			return STARTED_BY_CLUSTER;
	return STARTED_BY_OTHERS;
}

static void add_option(struct old_server *old, const char *beginning, const char *rest)
{
	char *option = xasprintf("--%s%s", beginning, rest);

	for (char *c = option + 2; *c && *c != '='; c++)
		*c = (char)(*c == '-' ? '_' : tolower((unsigned char)*c));
	strlist_take(&old->options, option);
}

/* *ret_dir: the argument of -D, borrowed. */
static int take_options(const struct strlist *arguments, struct old_server *old, const char **ret_dir,
			struct err *err)
{
	static const char *const settings[128] = {
		['-'] = "",
		['B'] = "shared_buffers=",
		['c'] = "",
		['e'] = "datestyle=euro",
		['F'] = "fsync=off",
		['h'] = "listen_addresses=",
		['i'] = "listen_addresses=*",
		['k'] = "unix_socket_directories=",
		['l'] = "ssl=on",
		['N'] = "max_connections=",
		['p'] = "port=",
		['S'] = "work_mem=",
	};

	for (size_t i = 0; i < arguments->n; i++)
		for (const char *at = arguments->v[i] + (*arguments->v[i] == '-'); *at;) {
			char letter = *at++;
			const char *setting = settings[letter & 127], *value = "";

			if (!setting && letter != 'D')
				return err_set(err, -ENOTSUP,
					       "its server was last started with the option -%c; " START_ONCE,
					       letter);
			if (!strchr("eFil", letter)) {
				value = *at || i + 1 == arguments->n ? at : arguments->v[++i];
				at = "";
			}
			if (setting)
				add_option(old, setting, value);
			else
				*ret_dir = value;
		}
	return 0;
}

static bool has_file(const char *dir, const char *name)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", dir, name);

	return access(path, F_OK) == 0;
}

static bool is_same_file(const char *a, const char *b)
{
	struct stat st_a, st_b;

	return stat(a, &st_a) == 0 && stat(b, &st_b) == 0 && st_a.st_dev == st_b.st_dev &&
	       st_a.st_ino == st_b.st_ino;
}

/* Without a last start, the configuration is in the data directory, or in a directory of Debian that names
 * these data.  The caller frees *ret. */
static int find_config_dir(const struct instance *in, char **ret, struct err *err)
{
	_cleanup_free_ char *found = has_file(in->data_dir, "postgresql.conf") ? xstrdup(in->data_dir) : NULL;

	FOR_NAMES(version, DEBIAN_CLUSTERS)
		FOR_NAMES(name, DEBIAN_CLUSTERS "/%s", version) {
			_cleanup_free_ char *dir = xasprintf(DEBIAN_CLUSTERS "/%s/%s", version, name),
					    *data = NULL;

			if (trial_setting(in, (const char *const[]){ "-D", dir, NULL }, "data_directory",
					  &data, NULL) < 0 ||
			    !is_same_file(data, in->data_dir))
				continue;
			if (found)
				return err_set(err, -ENOTUNIQ,
					       "it has a configuration in %s and another in %s; " START_ONCE,
					       found, dir);
			found = TAKE_PTR(dir);
		}
	if (!found)
		return err_set(err, -ENOENT, "it has no postgresql.conf; " START_ONCE);
	*ret = TAKE_PTR(found);
	return 0;
}

/* -D names a directory with only the configuration, or else the data, which may have moved since. */
static int choose_config_dir(const struct instance *in, const struct old_server *old, const char *given,
			     char **ret, struct err *err)
{
	bool is_own = *given == '/' && has_file(given, "postgresql.conf") && !has_file(given, "PG_VERSION");
	bool is_known = is_own || has_file(in->data_dir, "postgresql.conf");

	FOR_ALL(option, old->options)
		is_known |= text_after(option, "--config_file=") != NULL;
	if (!is_known)
		return find_config_dir(in, ret, err);
	*ret = xstrdup(is_own ? given : in->data_dir);
	return 0;
}

int old_server_find(const struct instance *in, struct old_server *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist arguments = { 0 }, argv = { 0 };
	_cleanup_free_ char *dir = NULL;
	const char *given = "";
	int r = read_arguments(in, &arguments) ? take_options(&arguments, ret, &given, err)
							 ?: choose_config_dir(in, ret, given, &dir, err)
					       : find_config_dir(in, &dir, err);

	if (r < 0)
		return r;
	strlist_add(&argv, "-D");
	strlist_add(&argv, dir);
	FOR_ALL(option, ret->options)
		if (text_after(option, "--config_file=") || text_after(option, "--hba_file=") ||
		    text_after(option, "--ident_file="))
			strlist_add(&argv, option);
	strlist_take(&argv, xasprintf("--data_directory=%s", in->data_dir));
	r = trial_setting(in, (const char *const *)argv.v, "config_file", &ret->config_file, err);
	r = r ?: trial_setting(in, (const char *const *)argv.v, "hba_file", &ret->hba_file, err);
	r = r ?: trial_setting(in, (const char *const *)argv.v, "ident_file", &ret->ident_file, err);
	return r < 0 ? err_prefix(err, r, "the configuration of its last start must be corrected") : 0;
}

void old_server_done(struct old_server *old)
{
	free(old->config_file);
	free(old->hba_file);
	free(old->ident_file);
	strlist_done(&old->options);
}
