#include "databases/engines/postgresql/programs.h"

#include <sys/stat.h>

#include "base/buf.h"
#include "base/program.h"

#define PLAIN_DIR "/usr/bin" /* RHEL's own packages have one version, and it is here */

static const struct {
	const char *before, *after; /* the version */
} layouts[] = {
	{ "/usr/lib/postgresql/", "/bin" }, /* Debian */
	{ "/usr/pgsql-", "/bin" },	    /* the rpm packages of postgresql.org (PGDG) */
	{ "/usr/lib/postgresql", "/bin" },  /* SUSE */
};

/* 0: there is none.  The program is asked again only when it has been replaced. */
static long plain_version(void)
{
	static struct stat asked;
	static long version;
	_cleanup_free_ char *output = NULL;
	struct stat st;
	int status;

	if (stat(PLAIN_DIR "/postgres", &st) < 0)
		return 0;
	if (version && st.st_ino == asked.st_ino && st.st_ctime == asked.st_ctime)
		return version;
	if (program_run((const char *const[]){ PLAIN_DIR "/postgres", "--version", NULL }, &output, &status,
			NULL) < 0 ||
	    status)
		return 0;
	asked = st;
	version = strtol(output + strcspn(output, "0123456789"), NULL, 10);
	return version;
}

char *pg_installed_dir(long version)
{
	for (size_t i = 0; i < ARRAY_SIZE(layouts); i++) {
		_cleanup_free_ char *dir = xasprintf("%s%ld%s", layouts[i].before, version, layouts[i].after);
		_cleanup_free_ char *server = xasprintf("%s/postgres", dir);

		if (access(server, X_OK) == 0)
			return TAKE_PTR(dir);
	}
	return version && version == plain_version() ? xstrdup(PLAIN_DIR) : NULL;
}

char *pg_bin_dir(long version)
{
	return pg_installed_dir(version)
		       ?: xasprintf("%s%ld%s", layouts[0].before, version, layouts[0].after);
}
