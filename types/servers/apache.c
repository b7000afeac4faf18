/* SUNW.apache: the Apache HTTP server, run by its script apachectl. */
#include <errno.h>

#include "base/file.h"
#include "servers/server.h"

#define PID_FILE_IS "\nPidFile: \""

static bool has_debian_layout(struct agent *a)
{
	return access(agent_path(a, "Confdir_list", "apache2.conf"), F_OK) == 0;
}

static const char *apachectl(struct agent *a, const char *option)
{
	const char *dir = agent_property(a, "Confdir_list"), *command = agent_text(a, "%s %s", agent_program(a, "apachectl"), option);

	if (!*dir)
		return command;
	if (has_debian_layout(a))
		return agent_text(a, "APACHE_CONFDIR=%s %s", agent_quote(a, dir), command);
	return agent_text(a, "%s -f %s/httpd.conf", command, agent_quote(a, dir));
}

static int check_node(struct agent *a, struct err *err)
{
	return agent_need_program(a, "apachectl", err);
}

static int check_files(struct agent *a, struct err *err)
{
	int r = *agent_property(a, "Confdir_list") && !has_debian_layout(a) ? agent_need_file(a, "Confdir_list", "httpd.conf", err) : 0;

	return r < 0 ? r : agent_run(a, apachectl(a, "-t"), NULL, err);
}

/* Apache does not start if its old PID file names any process that runs. */
static int remove_stale_pid_file(struct agent *a, struct err *err)
{
	_cleanup_free_ char *pid = NULL, *program = NULL;
	const char *settings, *path;
	size_t len;

	if (agent_run(a, apachectl(a, "-t -DDUMP_RUN_CFG"), &settings, &(struct err) { 0 }) < 0 || !(path = strstr(settings, PID_FILE_IS)))
		return 0;       /* the server will say what is wrong */
	path += strlen(PID_FILE_IS);
	path = agent_text(a, "%.*s", (int)strcspn(path, "\""), path);
	if (file_read(path, 64, &pid, &len, NULL) < 0 ||
	    file_read(agent_text(a, "/proc/%ld/comm", strtol(pid, NULL, 10)), 64, &program, &len, NULL) < 0 ||
	    strstr(program, "apach") || strstr(program, "httpd"))       /* the kernel shortens "/usr/sbin/apache2" */
		return 0;
	return unlink(path) == 0 ? 0 : err_set(err, -errno, "cannot remove %s: %s", path, strerror(errno));
}

/* "apachectl start" would hand the server to systemd.  With FOREGROUND, the signals of Apache to its process group would hit our shell. */
static int prepare(struct agent *a, const char **ret_command, struct err *err)
{
	*ret_command = apachectl(a, "-DNO_DETACH");
	return remove_stale_pid_file(a, err);
}

const struct server apache_server = {
	.name = "apache", .tcp = PROTOCOL_HTTP, .error_marks = { "could not ", "Cannot " },
	.check_node = check_node, .check_files = check_files, .prepare = prepare,
};
