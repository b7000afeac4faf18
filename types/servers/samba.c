/* PARHELION.samba: the file server smbd. */
#include <errno.h>

#include "base/paths.h"
#include "servers/server.h"

/* The defaults of these settings differ between nodes, so accounts would be lost at a failover. */
static const struct { const char *name, *cure; } required[] = {
	{ "netbios name", "the logical host name" },
	{ "private dir",  "a directory on the shared disk" },
};

static const char *config(struct agent *a)
{
	return agent_quote(a, agent_path(a, "Confdir_list", "smb.conf"));
}

static int check_node(struct agent *a, struct err *err)
{
	return agent_need_program(a, "smbd", err);
}

static int check_files(struct agent *a, struct err *err)
{
	const char *settings = "";              /* those that differ from the default */
	int r = agent_need_file(a, "Confdir_list", "smb.conf", err);

	if (r == 0)
		r = agent_run(a, agent_text(a, "PATH=%s:$PATH testparm -s -l %s", agent_program(a, "../bin"), config(a)), &settings, err);
	for (size_t i = 0; i < ARRAY_SIZE(required) && r == 0; i++)
		if (!strstr(settings, agent_text(a, "\t%s = ", required[i].name)))
			r = err_set(err, -EINVAL, "set \"%s\" in %s to %s; otherwise each node has other accounts", required[i].name, config(a),
				    required[i].cure);
	return r;
}

static int prepare(struct agent *a, const char **ret_command, struct err *err)
{
	int r = path_mkdirs("/run/samba", 0755);

	if (r < 0)
		return err_set(err, r, "cannot create /run/samba: %s", strerror(-r));
	*ret_command = agent_text(a, "%s --foreground --debug-stdout -s %s", agent_program(a, "smbd"), config(a));
	return 0;
}

const struct server samba_server = {
	.name = "samba", .tcp = PROTOCOL_SMB, .error_marks = { "ERROR" },
	.check_node = check_node, .check_files = check_files, .prepare = prepare,
};
