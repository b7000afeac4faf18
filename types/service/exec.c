/* service_exec run|check|check-user USER DIRECTORY FILE COMMAND: runs a command of the shell as a user, in a
 * directory, with the variables of a file.  "" leaves one out.  The file is read here, as root, so its values
 * are in no command line and no table.  For the same reason COMMAND may be "-": it is in LINE_VARIABLE. */
#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <rgm/libdsdev.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/hidden_line.h"
#include "service/env_file.h"
#include "service/service.h"

#define FILE_BYTES_MAX (1 << 20)
#define EXIT_NOT_RUN   127 /* as of the shell */

static int read_variables(const char *path, struct strlist *ret, struct err *err)
{
	_cleanup_free_ char *text = NULL;

	if (*path && *path != '/')
		return err_set(err, -EINVAL, "Environment_file: give a full path instead of %s", path);
	if (*path && file_read_text(path, FILE_BYTES_MAX, &text, err) < 0)
		return err_prefix(err, -EINVAL, "Environment_file must be on each node");
	return text && env_file_parse(text, ret, err) < 0 ? err_prefix(err, -EINVAL, "%s", path) : 0;
}

/* A program that opens /dev/stdout opens the pipe anew, which only its owner may do. */
static void hand_over_output(const struct passwd *user)
{
	struct stat st;

	for (int fd = STDOUT_FILENO; fd <= STDERR_FILENO; fd++)
		if (fstat(fd, &st) == 0 && S_ISFIFO(st.st_mode))
			(void)!fchown(fd, user->pw_uid, user->pw_gid);
}

static int become(const char *name, struct err *err)
{
	const struct passwd *user = getpwnam(name);

	if (!user)
		return err_set(err, -ENOENT,
			       "this node has no user %s; create it on each node, with the same id", name);
	hand_over_output(user);
	if (setenv("HOME", user->pw_dir, true) < 0 || setenv("USER", name, true) < 0 ||
	    setenv("LOGNAME", name, true) < 0 || initgroups(name, user->pw_gid) < 0 ||
	    setgid(user->pw_gid) < 0 || setuid(user->pw_uid) < 0)
		return err_set(err, -errno, "cannot become user %s: %s", name, strerror(errno));
	return 0;
}

static int enter(const char *user, const char *directory, const char *file, struct err *err)
{
	_cleanup_(strlist_done) struct strlist variables = { 0 };
	int r = read_variables(file, &variables, err) ?: *user ? become(user, err) : 0;
	struct stat st;

	if (r < 0)
		return r;
	if (*directory && *directory != '/')
		return err_set(err, -EINVAL, "Working_directory: give a full path instead of %s", directory);
	if (*directory && stat(directory, &st) == 0 && !(st.st_mode & ACCESSPERMS))
		return err_set(err, -EACCES,
			       "%s is sealed, because its data are on a disk that moves; add --data %s",
			       directory, directory);
	if (chdir(*directory ? directory : "/") < 0)
		return err_set(err, -errno,
			       "%s cannot enter the directory %s: %s; create it on each node, for that user",
			       *user ? user : "root", directory, strerror(errno));
	for (size_t i = 0; i < variables.n; i++) {
		char *value = strchr(variables.v[i], '=');

		*value++ = '\0';
		(void)setenv(variables.v[i], value, true);
	}
	return 0;
}

static int check_program(const char *user, const char *command, struct err *err)
{
	char program[SCDS_CMD_SIZE];

	if (scds_check_command(command, program, sizeof program) == SCHA_ERR_NOERR)
		return 0;
	return err_set(err, -ENOENT, "%s cannot be executed on this node by %s", program,
		       *user ? user : "root");
}

int service_exec(int argc, char **argv)
{
	_cleanup_free_ char *command = xstrdup(argc != 6	     ? ""
					       : streq(argv[5], "-") ? getenv(LINE_VARIABLE) ?: ""
								     : argv[5]);
	struct err err = { 0 };
	int r;

	(void)unsetenv(LINE_VARIABLE);
	if (argc != 6)
		r = err_set(&err, -EINVAL,
			    "usage: service_exec run|check|check-user USER DIRECTORY FILE COMMAND");
	else if (streq(argv[1], "check-user"))
		r = *argv[2] ? become(argv[2], &err) : 0;
	else
		r = enter(argv[2], argv[3], argv[4], &err);
	if (r == 0 && streq(argv[1], "check"))
		r = check_program(argv[2], command, &err);
	if (r == 0 && streq(argv[1], "run")) {
		line_exec(command);
		r = err_set(&err, -errno, "cannot run /bin/sh: %s", strerror(errno));
	}
	if (r < 0)
		(void)fprintf(stderr, "%s\n", err.text);
	return r < 0 ? EXIT_NOT_RUN : 0;
}
