/* Validate: whether this node can run the server with these properties. */
#include <errno.h>
#include <stdio.h>

#include "databases/core/settings.h"
#include "databases/engines/mariadb/maria.h"

#define OLDEST_VERSION	 1011
#define NEWEST_VERSION	 1108
#define DEFAULT_MAX_LOSS 16
#define DEBIAN_DATA	 "/var/lib/mysql"
#define DEBIAN_PORT	 3306
#define DEBIAN_ENABLED	 "/etc/systemd/system/multi-user.target.wants/mariadb.service"

static int check_programs(const struct instance *in, struct err *err)
{
	static const char *const names[] = { "mariadbd", "mariadb", "mariadb-install-db" };
	_cleanup_free_ char *server = maria_program(in, "mariadbd"), *output = NULL;
	long major, minor;
	char *rest;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		_cleanup_free_ char *path = maria_program(in, names[i]);

		if (access(path, X_OK) < 0)
			return err_set(err, -ENOENT, "this node has no %s; install MariaDB, or set Bin_dir",
				       path);
	}
	if (instance_run(in, (const char *const[]){ server, "--no-defaults", "--version", NULL }, &output,
			 err) != 0 ||
	    !strstr(output, " Ver "))
		return err_set(err, -EIO, "%s does not run: %s", server, output ?: "");
	major = strtol(strstr(output, " Ver ") + strlen(" Ver "), &rest, 10);
	minor = *rest ? strtol(rest + 1, NULL, 10) : 0;
	if (major * 100 + minor < OLDEST_VERSION)
		return err_set(err, -ENOTSUP, "MariaDB %ld.%ld is too old; install version 10.11", major,
			       minor);
	if (major * 100 + minor > NEWEST_VERSION)
		(void)printf("caution: MariaDB %ld.%ld is newer than this release knows; it is tested with "
			     "10.11 and 11.8\n",
			     major, minor);
	(void)printf("same: MariaDB has the version %ld.%ld\ncompare: the server is %s\n", major, minor,
		     output);
	return 0;
}

/* A database that exists must stay manageable without the package. */
static int check_backup(const struct instance *in, struct err *err)
{
	static const char why[] =
		"this node cannot send or get a copy of the database; install mariadb-backup";

	if (maria_has_backup(in))
		return 0;
	if (in->m->create)
		return err_set(err, -ENOENT, "%s", why);
	(void)printf("caution: %s\n", why);
	return 0;
}

static int try_settings(const struct instance *in, const char *lines, char **ret_output, struct err *err)
{
	char path[] = "/run/cluster/settings-XXXXXX";
	_cleanup_close_ int fd = mkstemp(path);
	_cleanup_free_ char *server = maria_program(in, "mariadbd"),
			    *file = xasprintf("--defaults-file=%s", path);
	const char *const argv[] = { server, file, "--datadir=/nonexistent", "--help", "--verbose", NULL };
	int r = fd < 0 || dprintf(fd, "[mariadbd]\n%s", lines) < 0 || fchown(fd, in->uid, in->gid) < 0
			? err_set(err, -EIO, "cannot write %s: %s", path, strerror(errno))
			: instance_run(in, argv, ret_output, err);

	(void)unlink(path);
	return r;
}

/* The server judges the settings before it prints its help.  It needs no data for that.  It does not
 * fail for a value that it replaces, or that keeps InnoDB from starting. */
static int check_settings(const struct instance *in, struct err *err)
{
	static const char *const marks[] = { "[ERROR] ", "[Warning] option '", "warning: option '" };
	_cleanup_(buf_done) struct buf lines = { 0 };
	_cleanup_free_ char *output = NULL;
	const char *said = NULL;
	int r = maria_add_settings(in, true, &lines, err);

	if (r < 0 || !lines.len)
		return r;
	r = try_settings(in, lines.s, &output, err);
	if (r < 0)
		return r;
	instance_hide_secrets(in, &output);
	for (size_t i = 0; i < ARRAY_SIZE(marks) && !said; i++)
		said = strstr(output, marks[i]) ? strchr(strstr(output, marks[i]), ' ') + 1 : NULL;
	if (r == 0 && !said)
		return 0;
	said = said ?: strstr(output, "mariadbd: ") ?: output;
	return err_set(err, -EINVAL, "MariaDB refuses a setting: %.*s", (int)strcspn(said, "\n"), said);
}

/* The server would not start without these files.  It finds a relative path in data_dir. */
static int check_paths(const struct instance *in, struct err *err)
{
	static const char *const names[] = { "ssl_ca", "ssl_cert", "ssl_key", "tmpdir" };
	_cleanup_json_ json_t *settings = NULL;
	int r = maria_settings(in, &settings, err);
	AS_USER(in);

	for (size_t i = 0; r == 0 && i < ARRAY_SIZE(names); i++) {
		const char *path = ju_str(settings, names[i], "");

		if (*path == '/' && !strchr(path, ':') && eaccess(path, F_OK) < 0 && errno == ENOENT)
			r = err_set(err, -ENOENT, "%s names %s, which this node does not have; make it first",
				    names[i], path);
	}
	return r;
}

/* The files of the database have these built in. */
static int check_unchanged(const struct instance *in, struct err *err)
{
	static const char *const rows[][3] = { { "innodb_page_size", "innodb-page-size", "16k" },
					       { "lower_case_table_names", "lower-case-table-names", "0" } };
	_cleanup_json_ json_t *before = NULL, *after = NULL;

	if (!in->m->update || !method_given(in->m, "Settings") ||
	    settings_parse(method_old(in->m, "Settings"), &before, NULL) < 0 ||
	    maria_settings(in, &after, NULL) < 0)
		return 0;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (!strieq(ju_str(after, rows[i][0], rows[i][2]),
			    ju_str(before, rows[i][0], ju_str(before, rows[i][1], rows[i][2]))))
			return err_set(
				err, -EINVAL,
				"%s cannot change in a database that exists; make a new one, and load a dump",
				rows[i][0]);
	return 0;
}

int maria_validate(struct instance *in, struct err *err)
{
	int r;

	if (strieq(method_str(in->m, "Durability", ""), "ASYNC") ||
	    method_int(in->m, "Max_loss", DEFAULT_MAX_LOSS) != DEFAULT_MAX_LOSS)
		return err_set(
			err, -ENOTSUP,
			"MariaDB has no Durability=ASYNC and no Max_loss, because its positions count no "
			"bytes; use WHILE_POSSIBLE or ALWAYS");
	if ((in->m->create || method_is_check(in->m)) && access(DEBIAN_ENABLED, F_OK) == 0 &&
	    (in->port == DEBIAN_PORT || streq(in->data_dir, DEBIAN_DATA)))
		return err_set(err, -EADDRINUSE,
			       "Debian starts its server at each boot, with the same port or data; run: "
			       "systemctl disable --now mariadb");
	r = check_programs(in, err) ?: check_unchanged(in, err) ?: check_settings(in, err);
	r = r ?: check_paths(in, err) ?: maria_validate_tls(in, err);
	return r ?: maria_check_adoption(in, err) ?: check_backup(in, err);
}
