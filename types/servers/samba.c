/* PARHELION.samba: the file server smbd. */
#include <errno.h>

#include "base/file.h"
#include "base/paths.h"
#include "servers/server.h"

#define RUN_DIR "/run/cluster/samba"
#define FIRST   RUN_DIR "/.first"       /* a link that names the resource which uses the directories of the distribution */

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

static bool is_first(const struct agent *a)
{
	char name[256] = "";

	return readlink(FIRST, name, sizeof name - 1) > 0 && streq(name, scds_get_resource_name(a->h));
}

/* Two servers cannot share these directories.  Settings of the user come later, and win. */
static int write_own_config(struct agent *a, const char **ret_quoted, struct err *err)
{
	const char *dir = agent_text(a, RUN_DIR "/%s", scds_get_resource_name(a->h)), *path = agent_text(a, "%s/smb.conf", dir);

	(void)path_mkdirs(dir, 0755);           /* the write reports the error */
	*ret_quoted = agent_quote(a, path);
	return file_replace(path, agent_text(a, "[global]\npid directory = %1$s\nlock directory = %1$s\ncache directory = %1$s\n"
					     "ncalrpc dir = %1$s/ncalrpc\ninclude = %2$s\n", dir, agent_path(a, "Confdir_list", "smb.conf")), err);
}

/* The first Samba of a node keeps the default directories, which smbstatus and logrotate read. */
static int prepare(struct agent *a, const char **ret_command, struct err *err)
{
	const char *file = config(a);
	int r = path_mkdirs("/run/samba", 0755) ?: path_mkdirs(RUN_DIR, 0755);

	if (r < 0)
		return err_set(err, r, "cannot create a directory in /run: %s", strerror(-r));
	if (symlink(scds_get_resource_name(a->h), FIRST) < 0 && !is_first(a))
		r = write_own_config(a, &file, err);
	*ret_command = agent_text(a, "%s --foreground --debug-stdout -s %s", agent_program(a, "smbd"), file);
	return r;
}

static int clean_up(struct agent *a, struct err *err)
{
	if (is_first(a))
		(void)unlink(FIRST);
	return 0;
}

const struct server samba_server = {
	.name = "samba", .has_data = true, .tcp = PROTOCOL_SMB, .error_marks = { "ERROR" },
	.check_node = check_node, .check_files = check_files, .prepare = prepare, .clean_up = clean_up,
};
