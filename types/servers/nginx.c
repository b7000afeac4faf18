/* PARHELION.nginx: a reverse proxy or web server. */
#include "servers/server.h"

static const char *nginx(struct agent *a)
{
	return agent_text(a, "%s -e stderr -g 'daemon off;' -c %s", agent_program(a, "nginx"),
			  agent_quote(a, agent_path(a, "Confdir_list", "nginx.conf")));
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

const struct server nginx_server = {
	.name = "nginx", .tcp = PROTOCOL_HTTP, .error_marks = { "[emerg]" },
	.check_node = check_node, .check_files = check_files, .prepare = prepare,
};
