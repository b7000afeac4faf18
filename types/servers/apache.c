/* SUNW.apache: the Apache HTTP server, run by its script apachectl. */
#include <errno.h>

#include "base/paths.h"
#include "base/scan.h"
#include "servers/server.h"

#define RUN_DIR     "/run/cluster/apache"
#define PID_FILE_IS "\nPidFile: \""

static bool has_debian_layout(struct agent *a)
{
	return access(agent_path(a, "Confdir_list", "apache2.conf"), F_OK) == 0;
}

/* The apachectl of RHEL takes no options, and SUSE starts its server by start_apache2. */
static const char *starter(struct agent *a)
{
	if (!streq(agent_property(a, "Bin_dir"), "/usr/sbin") || access("/usr/sbin/apache2", X_OK) == 0)
		return "apachectl";
	if (access("/usr/sbin/start_apache2", X_OK) == 0)
		return "start_apache2";
	return access("/usr/sbin/httpd", X_OK) == 0 ? "httpd" : "apachectl";
}

static const char *apachectl(struct agent *a, const char *option)
{
	const char *dir = agent_property(a, "Confdir_list"), *command = agent_text(a, "%s %s", agent_program(a, starter(a)), option);

	if (!*dir)
		return command;
	if (has_debian_layout(a))
		return agent_text(a, "APACHE_CONFDIR=%s %s", agent_quote(a, dir), command);
	return agent_text(a, "%s -f %s/httpd.conf", command, agent_quote(a, dir));
}

static int check_node(struct agent *a, struct err *err)
{
	return agent_need_program(a, starter(a), err);
}

static int check_files(struct agent *a, struct err *err)
{
	int r = *agent_property(a, "Confdir_list") && !has_debian_layout(a) ? agent_need_file(a, "Confdir_list", "httpd.conf", err) : 0;

	return r < 0 ? r : agent_run(a, apachectl(a, "-t"), NULL, err);
}

/* Apache does not start if its PID file names any process that runs, and copies of a configuration name the same file. */
static const char *own_pid_file(struct agent *a)
{
	return agent_text(a, "%s/%s.pid", path_state(RUN_DIR), scds_get_resource_name(a->h));
}

/* "apachectl start" would hand the server to systemd.  With FOREGROUND, the signals of Apache to its process group would hit our shell. */
static int prepare(struct agent *a, const char **ret_command, struct err *err)
{
	const char *path = own_pid_file(a);

	(void)path_mkdirs(path_state(RUN_DIR), 0755);   /* the server reports the error */
	if (unlink(path) < 0 && errno != ENOENT)
		return err_set(err, -errno, "cannot remove %s: %s", path, strerror(errno));
	*ret_command = apachectl(a, agent_text(a, "-DNO_DETACH -c %s", agent_quote(a, agent_text(a, "PidFile %s", path))));
	return 0;
}

static bool names_an_apache(const char *pid_file)
{
	char pid[32], program[32];

	SCAN_LINE(pid, sizeof pid, "%s", pid_file);
	SCAN_LINE(program, sizeof program, "/proc/%ld/comm", strtol(pid, NULL, 10));
	return strstr(program, "apach") || strstr(program, "httpd");    /* the kernel shortens "/usr/sbin/apache2" */
}

/* apachectl and logrotate find the server by the PID file of its configuration.  The server works without that file. */
static int link_pid_file(struct agent *a, struct err *err)
{
	const char *settings, *path;

	if (agent_run(a, apachectl(a, "-t -DDUMP_RUN_CFG"), &settings, &(struct err) { 0 }) < 0 || !(path = strstr(settings, PID_FILE_IS)))
		return 0;
	path += strlen(PID_FILE_IS);
	path = agent_text(a, "%.*s", (int)strcspn(path, "\""), path);
	if (!names_an_apache(path) && ((unlink(path) < 0 && errno != ENOENT) || symlink(own_pid_file(a), path) < 0))
		scds_syslog(LOG_WARNING, "apachectl will not find this server, because %s cannot be made: %s.", path, strerror(errno));
	return 0;
}

const struct server apache_server = {
	.name = "apache", .tcp = PROTOCOL_HTTP, .error_marks = { "could not ", "Cannot " },
	.check_node = check_node, .check_files = check_files, .prepare = prepare, .finish_start = link_pid_file,
};
