/* Validate and Monitor_check: check whether the server could run on this node.  They change nothing.  The disk is mounted on one node at most,
 * so only Start checks the files on it. */
#include "agent.h"

#include <libgen.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* Checks a full path.  Characters that would need quoting in command lines are not allowed. */
static int path_property(const struct agent *a, const char *name, char *value)
{
	if (property(a, name, value, TEXT_MAX) != 0)
		return fail("%s must be set", name);
	if (value[0] != '/' || strpbrk(value, " \t\n\\") || (strlen(value) > 1 && value[strlen(value) - 1] == '/'))
		return fail("%s=%s: must be a full path without spaces and without / at its end", name, value);
	return 0;
}

static int check_programs(const struct agent *a)
{
	static const char *const programs[] = { "postgres", "pg_ctl", "pg_isready", "psql" };
	char bin[TEXT_MAX], path[2 * TEXT_MAX];

	if (path_property(a, "Bin_dir", bin) != 0)
		return 1;
	for (size_t i = 0; i < sizeof programs / sizeof programs[0]; i++) {
		snprintf(path, sizeof path, "%s/%s", bin, programs[i]);
		if (access(path, X_OK) != 0)
			return fail("cannot execute %s: install the package postgresql, or correct Bin_dir", path);
	}
	return 0;
}

int validate(const struct agent *a)
{
	char user[TEXT_MAX], data[TEXT_MAX], names[TEXT_MAX];

	if (check_programs(a) != 0 || path_property(a, "Data_dir", data) != 0)
		return 1;
	if (access(dirname(data), F_OK) != 0)
		return fail("Data_dir must be in a directory that each node has, such as a mount point; create %s", data);
	if (property(a, "Db_user", user, sizeof user) != 0 || !getpwnam(user))
		return fail("Db_user=%s: there is no such user on this node", user);
	if (strcmp(user, "root") == 0)
		return fail("Db_user=root: the server refuses to run as root");
	if (port(a) == 0)
		return fail("Port_list must contain one port, for example 5432/tcp");
	if (hosts(a, names, sizeof names) != 0)
		return fail("there is no address resource in group %s: add a logical host name first", a->group);
	return 0;
}
