/* SUNW.dns: BIND 9. */
#include <errno.h>

#include "servers/server.h"

static int check_node(struct agent *a, struct err *err)
{
	if (!strieq(agent_property(a, "DNS_mode"), "conf"))
		return err_set(err, -EINVAL, "BIND 9 cannot read named.boot; convert it to named.conf, and set DNS_mode=conf");
	return agent_need_program(a, "named", err);
}

static int check_files(struct agent *a, struct err *err)
{
	const char *dir = agent_quote(a, agent_property(a, "Confdir_list"));
	int r = agent_need_file(a, "Confdir_list", "named.conf", err);

	if (r < 0)
		return r;
	return agent_run(a, agent_text(a, "cd %s && PATH=%s:$PATH named-checkconf %s/named.conf", dir,
				       agent_quote(a, agent_property(a, "Bin_dir")), dir), NULL, err);
}

static int prepare(struct agent *a, const char **ret_command, struct err *err)
{
	const char *dir = agent_quote(a, agent_property(a, "Confdir_list"));

	*ret_command = agent_text(a, "cd %s && %s -f -c %s/named.conf", dir, agent_program(a, "named"), dir);
	if (!*agent_user(a))                    /* the 2.x service runs as root */
		return 0;
	*ret_command = agent_text(a, "%s -u %s", *ret_command, agent_quote(a, agent_user(a)));
	return agent_make_user_dir(a, "/run/named", err);
}

const struct server dns_server = {
	.name = "dns", .tcp = PROTOCOL_DNS_TCP, .udp = PROTOCOL_DNS_UDP,
	.check_node = check_node, .check_files = check_files, .prepare = prepare,
};
