/* PARHELION.mariadb.  The server accepts connections only after its crash recovery, so Start waits for that. */
#include <errno.h>

#include "base/paths.h"
#include "servers/server.h"

#define CLAIMS         "/run/cluster/sockets"
#define TAKEN          "75"
#define DEFAULT_SOCKET "/run/mysqld/mysqld.sock"
#define SOCKET_IS      "--socket="

/* This directory exists until the server has answered for the first time. */
static const char *starting_mark(struct agent *a)
{
	return agent_text(a, "%s/%s", path_state("/run/cluster/mariadb-starting"), scds_get_resource_name(a->h));
}

static int check_node(struct agent *a, struct err *err)
{
	return agent_need_program(a, "mariadbd", err);
}

static int check_files(struct agent *a, struct err *err)
{
	int r = agent_need_file(a, "Confdir_list", "my.cnf", err);

	return r < 0 ? r : agent_need_file(a, "Data_dir", "mysql", err);
}

static const char *mariadbd(struct agent *a)
{
	return agent_text(a, "%s --defaults-file=%s", agent_as_user(a, "mariadbd"), agent_quote(a, agent_path(a, "Confdir_list", "my.cnf")));
}

static const char *configured_socket(struct agent *a)
{
	const char *at, *path = DEFAULT_SOCKET;

	(void)agent_run(a, agent_text(a, "%s --print-defaults", mariadbd(a)), &at, NULL);       /* the server reports the error */
	while ((at = strstr(at, SOCKET_IS))) {
		at += strlen(SOCKET_IS);
		path = agent_text(a, "%.*s", (int)strcspn(at, " \n"), at);
	}
	return text_after(path, "/var/run/") ? path + strlen("/var") : path;
}

/* Commands of the shell that put an option for another socket into "$@" if a server of the cluster has the configured one.  The server
 * inherits the lock, so it ends with the server.  A relative path is in the data directory. */
static const char *claim_socket(struct agent *a)
{
	const char *path = configured_socket(a);
	_cleanup_free_ char *name = xstrdup(path);

	if (*path != '/' || path_mkdirs(path_state(CLAIMS), 0700) < 0)
		return "set --";
	for (char *slash = name; (slash = strchr(slash, '/'));)
		*slash = '-';
	return agent_text(a, "set --; command exec 9>%s; flock -n -E " TAKEN " 9; [ $? != " TAKEN " ] || set -- " SOCKET_IS "%s.%s",
			  agent_quote(a, agent_text(a, "%s/%s", path_state(CLAIMS), name)), agent_quote(a, path), scds_get_resource_name(a->h));
}

static int prepare(struct agent *a, const char **ret_command, struct err *err)
{
	int r = check_files(a, err);            /* the server would create files in an empty mount point */

	if (r < 0)
		return r;
	r = path_mkdirs(starting_mark(a), 0755);
	if (r < 0)
		return err_set(err, r, "cannot create %s: %s", starting_mark(a), strerror(-r));
	*ret_command = agent_text(a, "%s; %s --datadir=%s --bind-address=%s --port=%d \"$@\"", claim_socket(a), mariadbd(a),
				  agent_quote(a, agent_property(a, "Data_dir")), agent_quote(a, agent_listen_addresses(a)), agent_port(a));
	return agent_make_user_dir(a, "/run/mysqld", err);
}

static int remove_mark(struct agent *a, struct err *err)
{
	const char *mark = starting_mark(a);

	return rmdir(mark) == 0 || errno == ENOENT ? 0 : err_set(err, -errno, "cannot remove %s: %s", mark, strerror(errno));
}

/* A server that gets SIGTERM during its start may never end.  It recovers from SIGKILL as from the crash of a node. */
static int begin_stop(struct agent *a, int timeout_s)
{
	return access(starting_mark(a), F_OK) == 0 ? SIGKILL : SIGTERM;
}

const struct server mariadb_server = {
	.name = "mariadb", .has_data = true, .tcp = PROTOCOL_MARIADB, .one_port = true, .error_marks = { "[ERROR]", "error:" },
	.check_node = check_node, .check_files = check_files, .prepare = prepare, .finish_start = remove_mark,
	.begin_stop = begin_stop, .clean_up = remove_mark,
};
