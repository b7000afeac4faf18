/* PARHELION.nginx: a reverse proxy or web server. */
#include <errno.h>
#include <signal.h>

#include "api/dsdl/pmf_client.h"
#include "base/scan.h"
#include "servers/server.h"

static const char *nginx(struct agent *a)
{
	const char *prefix = a->follows_config ? agent_text(a, " -p %s", agent_quote(a, agent_property(a, "Confdir_list"))) : "";

	return agent_text(a, "%s -e stderr -g 'daemon off;' -c %s%s", agent_program(a, "nginx"),
			  agent_quote(a, agent_path(a, "Confdir_list", "nginx.conf")), prefix);
}

static int check_node(struct agent *a, struct err *err)
{
	return agent_need_program(a, "nginx", err);
}

static int check_files(struct agent *a, struct err *err)
{
	const char *output;
	int r = agent_need_file(a, "Confdir_list", "nginx.conf", err);

	if (r < 0)
		return r;
	r = agent_run(a, agent_text(a, "%s -t", nginx(a)), &output, err);
	/* The test ends with binding the addresses, which this node may not have yet. */
	return strstr(output, "Cannot assign requested address") ? 0 : r;
}

static int prepare(struct agent *a, const char **ret_command, struct err *err)
{
	*ret_command = nginx(a);
	return 0;
}

static pid_t find_master(const char *tag)
{
	_cleanup_shape_ const struct pmf_status_reply *status = NULL;
	char title[32];

	if (pmf_list(tag, false, &status, NULL) < 0 || !status->tags.n)
		return 0;
	for (size_t i = 0; i < status->tags.v[0]->pids.n; i++) {
		pid_t pid = (pid_t)status->tags.v[0]->pids.v[i];

		SCAN_LINE(title, sizeof title, "/proc/%d/cmdline", (int)pid);
		if (text_after(title, "nginx: master"))
			return pid;
	}
	return 0;
}

/* On SIGQUIT nginx closes its idle connections, and ends after the last request. */
static int drain(struct agent *a, struct err *err)
{
	_cleanup_free_ char *tag = pmf_tag_of(scds_get_resource_group_name(a->h), scds_get_resource_name(a->h), 0, "svc");
	pid_t master = find_master(tag);
	char unused;
	int r;

	if (!master)
		return err_set(err, -ESRCH, "nginx has no master process");
	if (dup2(STDERR_FILENO, STDOUT_FILENO) < 0 || read(STDIN_FILENO, &unused, 1) < 0)
		return err_set(err, -errno, "cannot talk to the program drain: %s", strerror(errno));
	r = pmf_stop(tag, 0, 0, err);
	if (r == 0)
		(void)kill(master, SIGQUIT);    /* it may have ended */
	return r ?: pmf_stop(tag, 0, -1, err);
}

const struct server nginx_server = {
	.name = "nginx", .tcp = PROTOCOL_HTTP, .error_marks = { "[emerg]" },
	.check_node = check_node, .check_files = check_files, .prepare = prepare, .drain = drain,
};
