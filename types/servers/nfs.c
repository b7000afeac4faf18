/* SUNW.nfs: NFS version 4, by the server of the kernel or by NFS-Ganesha.  Clients keep their files and locks on another node because
 *   1. the file handles are the same there (dfstab.c);
 *   2. the list of clients that may reclaim their locks is on the shared disk;
 *   3. the server has the same identity.  Both servers take it from the host name, so they run with the logical one.
 * Version 3 has its locks outside of the protocol: see nfs_locks.
 *
 * Each resource has its own Ganesha, so one group's grace period or crash does not touch the clients of another.  It must not answer at the
 * address of another group, not even for a moment: those clients would find their file handles stale.  See nfs_steer.c. */
#include <errno.h>
#include <netdb.h>
#include <sys/stat.h>

#include "api/dsdl/handle.h"
#include "base/file.h"
#include "base/paths.h"
#include "compat/known/nfs.h"
#include "servers/dfstab.h"
#include "servers/server.h"

#define GANESHA "/usr/bin/ganesha.nfsd"
#define RUN_DIR "/run/cluster/nfs"
/* Of version 3.  They are fixed, for firewalls. */
#define MOUNT_PORT  "20048"
#define LOCK_PORT   "32803"
#define STATUS_PORT "662"

/* PATHPREFIX/SUNW.nfs/KIND.RESOURCE */
static const char *admin_path(struct agent *a, const char *kind)
{
	return agent_text(a, "%s/SUNW.nfs/%s.%s", scds_get_rg_pathprefix(a->h), kind, scds_get_resource_name(a->h));
}

static const char *run_path(struct agent *a, const char *kind)
{
	return agent_text(a, "%s/%s.%s", path_state(RUN_DIR), kind, scds_get_resource_name(a->h));
}

static const char *kernel_script(struct agent *a, const char *verb)
{
	return agent_text(a, SERVERS_DIR "/nfs_kernel %s %s", verb, scds_get_resource_name(a->h));
}

static bool serves_version_3(struct agent *a) { return method_bool(&scds_of(a->h)->m, "Version_3", false); }

static const char *locks_script(struct agent *a, const char *verb)
{
	return agent_text(a, SERVERS_DIR "/nfs_locks %s", verb);
}

static bool prefers_kernel(struct agent *a)
{
	const char *wanted = agent_property(a, "Server");

	return strieq(wanted, "AUTO") ? agent_run(a, kernel_script(a, "check"), NULL, NULL) == 0 : strieq(wanted, "KERNEL");
}

/* The two servers have different file handles.  So AUTO stays with the one that has run before, whatever was installed since. */
static bool uses_kernel(struct agent *a)
{
	bool kernel_ran = access(admin_path(a, "kernel"), F_OK) == 0, ganesha_ran = access(admin_path(a, "ganesha"), F_OK) == 0;

	return strieq(agent_property(a, "Server"), "AUTO") && kernel_ran != ganesha_ran ? kernel_ran : prefers_kernel(a);
}

static int check_node(struct agent *a, struct err *err)
{
	const char *prefix = scds_get_rg_pathprefix(a->h);
	bool kernel = prefers_kernel(a);

	if (!prefix || *prefix != '/' || strpbrk(prefix, "\"\\"))
		return err_set(err, -EINVAL, "the group needs a directory on its shared disk: clresourcegroup set -p Pathprefix=DIRECTORY %s",
			       scds_get_resource_group_name(a->h));
	if (serves_version_3(a) && agent_run(a, locks_script(a, "check"), NULL, err) < 0)
		return -ENOENT;
	if (a->validating)
		printf("same: the NFS server is %s\n", kernel ? "that of the kernel" : "NFS-Ganesha");
	if (kernel)
		return agent_run(a, kernel_script(a, "check"), NULL, err);
	return access(GANESHA, X_OK) == 0 ? 0 : err_set(err, -ENOENT, "cannot run " GANESHA "; install nfs-ganesha-vfs, or use nfs-kernel-server");
}

/* The kernel would export the target of a symbolic link, and clients would not find the path. */
static int check_share(const char *path, struct err *err)
{
	_cleanup_free_ char *real = realpath(path, NULL);
	struct stat st;

	if (!real || stat(real, &st) < 0 || !S_ISDIR(st.st_mode))
		return err_set(err, -ENOENT, "there is no directory %s", path);
	return streq(real, path) ? 0 : err_set(err, -EINVAL, "write the real path %s instead of %s", real, path);
}

#define DFSTAB_BYTES_MAX (16u << 20)

static int read_dfstab(struct agent *a, struct exports *exports, struct err *err)
{
	const char *path = admin_path(a, "dfstab");
	_cleanup_free_ char *text = NULL;
	struct stat st;
	int r;

	if (stat(path, &st) < 0)
		return err_set(err, -errno, "cannot read %s: %s; create it, or make the resource depend on its storage", path, strerror(errno));
	if (st.st_uid != 0 || (st.st_mode & S_IWOTH))
		return err_set(err, -EPERM, "%s: it must belong to root, and other users must not be able to write it", path);
	r = file_read_text(path, DFSTAB_BYTES_MAX, &text, err);
	if (r < 0)
		return r;
	r = dfstab_translate(text, exports, err);
	for (size_t i = 0; i < exports->paths.n && r == 0; i++)
		r = check_share(exports->paths.v[i], err);
	return r < 0 ? err_prefix(err, r, "%s", path) : 0;
}

static int check_files(struct agent *a, struct err *err)
{
	_cleanup_(exports_done) struct exports exports = { 0 };

	return read_dfstab(a, &exports, err);
}

static int write_config(const char *path, const char *text, struct err *err)
{
	FILE *file = path_mkdirs(path_state(RUN_DIR), 0755) < 0 ? NULL : fopen(path, "we");
	bool written = file && fputs(text, file) >= 0;

	if (!file || fclose(file) != 0 || !written)
		return err_set(err, -EIO, "cannot write %s: %s", path, strerror(errno));
	return 0;
}

/* From 6.1 on, Ganesha needs this setting to start without CAP_SYS_RESOURCE, as in a container.  Older ones report it as a mistake. */
static const char *flusher_setting(struct agent *a)
{
	bool is_known = agent_run(a, GANESHA " -v | grep -Eq ' = V(6\\.[1-9]|[7-9]|[1-9][0-9])'", NULL, NULL) == 0;

	return is_known ? " Allow_Set_Io_Flusher_Fail = true;" : "";
}

/* Where Ganesha listens.  Without `addresses` that is on all of them. */
struct binding { const char *addresses, *further, *setting; int port; };

/* Ganesha looks up Bind_Addr in this way.  That fails on a node without any IPv6 address, and Ganesha then listens on all addresses. */
static bool can_bind(const char *address)
{
	struct addrinfo *found;

	if (getaddrinfo(address, NULL, &(struct addrinfo) { .ai_family = AF_INET6, .ai_flags = AI_ADDRCONFIG | AI_V4MAPPED }, &found) != 0)
		return false;
	freeaddrinfo(found);
	return true;
}

static int find_free_port(int *ret, struct err *err)
{
	_cleanup_close_ int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct sockaddr_in own = { .sin_family = AF_INET };
	socklen_t size = sizeof own;

	if (bind(fd, (struct sockaddr *)&own, size) < 0 || getsockname(fd, (struct sockaddr *)&own, &size) < 0)
		return err_set(err, -errno, "cannot find a free port: %s", strerror(errno));
	*ret = ntohs(own.sin_port);
	return 0;
}

static int bind_own_addresses(struct agent *a, struct binding *binding, struct err *err)
{
	const char *addresses = agent_listen_addresses(a), *first = agent_text(a, "%.*s", (int)strcspn(addresses, ","), addresses);
	int r = agent_run(a, agent_text(a, SERVERS_DIR "/nfs_steer check %s", agent_quote(a, addresses)), NULL, err);

	if (r == 0)
		r = nfs_further_addresses(a, &binding->further, err);
	if (r == 0 && can_bind(first))
		binding->setting = agent_text(a, " Bind_Addr = %s;", first);
	else if (r == 0)
		r = find_free_port(&binding->port, err);
	if (r == 0)
		binding->addresses = addresses;
	return r;
}

static const char *ganesha_config(struct agent *a, const char *state, const struct binding *binding, const struct exports *exports)
{
	const char *grace = agent_property(a, "Grace_period"), *versions = serves_version_3(a) ? "3, 4" : "4";
	const char *more = serves_version_3(a) ? "MNT_Port = " MOUNT_PORT "; NLM_Port = " LOCK_PORT ";" : "Enable_UDP = false; Enable_NLM = false;";

	return agent_text(a, "NFS_CORE_PARAM { Protocols = %s; NFS_Port = %d;%s %s Enable_RQUOTA = false;%s }\n"
			  "NFS_KRB5 { Active_krb5 = false; }\n"
			  "NFSv4 { Grace_Period = %s; Lease_Lifetime = %s; RecoveryBackend = fs; RecoveryRoot = \"%s\"; "
			  "Only_Numeric_Owners = true; }\n"
			  "EXPORT_DEFAULTS { Protocols = %s; }\n%s", versions, binding->port, binding->setting, more, flusher_setting(a), grace,
			  grace, state, versions, exports->ganesha.s);
}

/* Ganesha records each client as a directory, and does not sync it.  A client whose record is lost in a crash loses its locks. */
static void make_synchronous(struct agent *a, const char *state)
{
	struct err why = { 0 };

	if (agent_run(a, agent_text(a, "chattr +D %s", agent_quote(a, state)), NULL, &why) < 0)
		scds_syslog(LOG_NOTICE, "New clients may lose their locks in a crash, unless %s is mounted with dirsync: %s.", state, why.text);
}

/* An NFS client reuses its source port on the next node.  If the group returns within a minute, the client's segments match the old
 * socket in TIME_WAIT here.  The kernel then sends no reset, and each segment restarts the timer of TIME_WAIT, so the client hangs. */
static void destroy_old_sockets(struct agent *a, const struct binding *binding)
{
	const char *filter = agent_text(a, "sport = :%d or sport = :" LOCK_PORT, agent_port(a)), *command;
	_cleanup_(strlist_done) struct strlist own = { 0 };
	struct err why = { 0 };

	strlist_split(&own, binding->addresses ?: "", ",");
	for (size_t i = 0; i < own.n; i++)      /* the other sockets may belong to the server of another group */
		filter = agent_text(a, "%s%ssrc [%s]:%d", i ? filter : "", i ? " or " : "", own.v[i], agent_port(a));
	command = agent_text(a, "ss -Ktn state connected exclude established '( %s )'", filter);
	if (agent_run(a, command, NULL, &why) < 0)
		scds_syslog(LOG_NOTICE, "\"ss -K\" failed, so clients that used this node in the last minute may wait for minutes: %s.", why.text);
}

static void publish_server(struct agent *a, const char *server)
{
	_cleanup_json_ json_t *values = ju_pack("{ss}", NFS_VALUE, server);

	a->status_set = true;
	method_publish(&scds_of(a->h)->m, SCHA_RSSTATUS_UNKNOWN, "Starting", NULL, values);
}

static int prepare(struct agent *a, const char **ret_command, struct err *err)
{
	_cleanup_(exports_done) struct exports exports = { 0 };
	bool kernel = uses_kernel(a);
	const char *state = admin_path(a, kernel ? "kernel" : "ganesha"), *config = run_path(a, "config"), *command;
	bool can_share = !kernel && !serves_version_3(a);
	struct binding binding = { .setting = "", .port = agent_port(a) };
	int r = read_dfstab(a, &exports, err);
	struct err why = { 0 };

	if (r < 0)
		return r;
	if (mkdir(state, 0700) < 0 && errno != EEXIST)
		return err_set(err, -errno, "cannot create %s: %s", state, strerror(errno));
	if (can_share && bind_own_addresses(a, &binding, &why) < 0)
		scds_syslog(LOG_NOTICE, "The server listens on all addresses, so no other NFS group can use this node: %s.", why.text);
	publish_server(a, kernel ? NFS_KERNEL : can_share && !binding.addresses ? NFS_GANESHA_UNBOUND : NFS_GANESHA);
	destroy_old_sockets(a, &binding);
	if (kernel) {
		command = agent_text(a, "%s %s %s %d %s%s", kernel_script(a, "run"), agent_quote(a, config), agent_quote(a, state), agent_port(a),
				     agent_property(a, "Grace_period"), serves_version_3(a) ? " " MOUNT_PORT " " LOCK_PORT : "");
	} else {
		make_synchronous(a, state);
		command = agent_text(a, GANESHA " -F -L STDERR -f %s -p %s", agent_quote(a, config), agent_quote(a, run_path(a, "pid")));
	}
	if (binding.addresses)
		command = agent_text(a, SERVERS_DIR "/nfs_steer run %s %s %d %d %s", agent_quote(a, binding.addresses),
				     agent_quote(a, binding.further), agent_port(a), binding.port, command);
	if (serves_version_3(a))
		command = agent_text(a, "%s %s %s " STATUS_PORT " %s", locks_script(a, "run"), agent_quote(a, admin_path(a, "statd")),
				     agent_quote(a, agent_listen_addresses(a)), command);
	*ret_command = agent_text(a, "unshare --uts sh -c 'hostname \"$0\" && exec \"$@\"' %s %s", agent_quote(a, a->addresses->netaddrs[0].hostname),
				  command);
	return write_config(config, kernel ? exports.kernel.s : ganesha_config(a, state, &binding, &exports), err);
}

/* Ganesha runs without the shares that it cannot export. */
static int check_output(struct agent *a, struct err *err)
{
	bool marked;
	const char *reason = output_reason(a, &marked);

	return marked ? err_set(err, -EINVAL, "the server reports %s", reason) : 0;
}

/* The threads of the kernel must end before their helpers.  The script does nothing if the resource does not own them. */
static int begin_stop(struct agent *a, int timeout_s)
{
	int code;

	(void)scds_timerun(a->h, kernel_script(a, "halt"), timeout_s, SIGKILL, &code);  /* clean_up() repeats it and reports errors */
	return SIGTERM;
}

static int clean_up(struct agent *a, struct err *err)
{
	return agent_run(a, kernel_script(a, "release"), NULL, err);
}

const struct server nfs_server = {
	.name = "nfs", .has_data = true, .tcp = PROTOCOL_NFS, .one_port = true, .error_marks = { "CONFIG :CRIT", "FATAL :" },
	.check_node = check_node, .check_files = check_files, .prepare = prepare, .finish_start = check_output,
	.begin_stop = begin_stop, .clean_up = clean_up,
};
