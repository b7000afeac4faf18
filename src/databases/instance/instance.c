/* The properties of an instance, the nodes, and the user of the database. */
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <nettle/hmac.h>
#include <pwd.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "api/lib/ask.h"
#include "base/digest.h"
#include "base/file.h"
#include "base/infrastructure.h"
#include "base/pmf_wire.h"
#include "base/scan.h"
#include "databases/instance/control.h"
#include "databases/instance/database.h"
#include "databases/instance/dirs.h"
#include "network/net/private.h"

#define OUTPUT_MAX 65536

/* Every node has the key of the cluster, so these secrets need no file and no transfer. */
int instance_derive(const struct instance *in, const char *what, char ret[static DERIVED_BYTES],
		    struct err *err)
{
	_cleanup_free_ char *purpose = xasprintf("%s of %s", what, in->m->rs);
	uint8_t digest[SHA256_DIGEST_SIZE];
	struct hmac_sha256_ctx hmac;
	struct pmf_key key;
	int r = pmf_key_read(&key, err);

	if (r < 0)
		return r;
	hmac_sha256_set_key(&hmac, key.len, key.bytes);
	hmac_sha256_update(&hmac, strlen(purpose), (const uint8_t *)purpose);
	hmac_sha256_finish(&hmac, sizeof digest, digest);
	explicit_bzero(&key, sizeof key);
	for (size_t i = 0; i < sizeof digest; i++)
		text_printf(ret + 2 * i, 3, "%02x", digest[i]);
	return 0;
}

int instance_derive_secret(struct instance *in, struct err *err)
{
	return instance_derive(in, "replication", in->secret, err);
}

int instance_load_nodes(struct instance *in, struct err *err)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	const char *site;

	if (ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, err) != SCHA_ERR_NOERR)
		return -EIO;
	in->self = (uint32_t)cluster->self_id;
	in->beside = 0;
	site = (FIND(cluster->nodes, name, cluster->self) ?: &no_node_config)->site;
	for (size_t id = 0; id <= NODE_ID_MAX; id++) {
		free(TAKE_PTR(in->names[id]));
		free(TAKE_PTR(in->private_names[id]));
	}
	FOR_ALL(node, cluster->nodes) {
		in->names[node->id] = xstrdup(node->name);
		if (*site && streq(node->site, site) && node->id != in->self)
			in->beside |= node_bit((uint32_t)node->id);
		in->private_names[node->id] = *node->private_name
						      ? xstrdup(node->private_name)
						      : xasprintf("clusternode%d-priv", (int)node->id);
	}
	return 0;
}

int instance_init(struct instance *in, struct method *m, const struct database *db, struct err *err)
{
	const struct passwd *user;
	int r = method_load(m, err);

	*in = (struct instance){ .m = m, .db = db, .interrupt_fd = -1 };
	if (r < 0)
		return r;
	in->run_dir = control_dir(method_str(m, "Role", ""));
	in->data_dir = xstrdup(method_str(m, "Data_dir", ""));
	in->user = xstrdup(method_str(m, "User", ""));
	in->log_path = xasprintf(LOG_DIR "/%s.log", m->rs);
	in->port = (int)strtol(method_str(m, "Port_list", ""), NULL, 10);
	user = getpwnam(in->user);
	if (!user || !user->pw_uid)
		return err_set(err, -ENOENT,
			       "this node has no unprivileged user %s; install the database server",
			       in->user);
	in->uid = user->pw_uid;
	in->gid = user->pw_gid;
	return instance_load_nodes(in, err) ?: instance_derive_secret(in, err);
}

void instance_done(struct instance *in)
{
	for (size_t id = 0; id <= NODE_ID_MAX; id++) {
		free(in->names[id]);
		free(in->private_names[id]);
	}
	free(in->names[PEER]);
	free(in->peer.password);
	free(in->peer.password_path);
	free(in->run_dir);
	free(in->data_dir);
	free(in->user);
	free(in->log_path);
}

bool instance_is_unset(const struct instance *in, const char *property)
{
	_cleanup_free_ char *name = xasprintf("rgm_rg_%s", in->m->resource->group);
	_cleanup_shape_ const struct get_table_reply *table = NULL;

	return ASK_READ("GetTable", ju_pack("{ss}", "table", name), get_table_reply, &table, NULL) ==
		       SCHA_ERR_NOERR &&
	       !ju_strf(table->data, NULL, "rs.%s.ext.%s", in->m->rs, property);
}

uint32_t instance_node(const struct instance *in, const char *name)
{
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (in->names[id] && streq(in->names[id], name))
			return id;
	return 0;
}

/* The private name is not in the name service of every node, so it is looked up here. */
static char *find_private(const struct instance *in, const char *file, uint32_t node, bool pairwise)
{
	char *host = NULL;

	FOR_LINES(line, "%s", file) {
		const char *name = strchr(line, ' ');

		if (!name || !streq(name + 1, in->private_names[node]))
			continue;
		free(host);
		host = xstrndup(line, (size_t)(name - line));
		if (pairwise) /* that address comes first */
			break;
	}
	return host;
}

static bool uses_interconnect(const struct instance *in, uint32_t node)
{
	return node != PEER && strieq(method_str(in->m, "Network", ""), "INTERCONNECT");
}

char *instance_detour(const struct instance *in, uint32_t node)
{
	return uses_interconnect(in, node) ? find_private(in, PRIVATE_DETOURS, node, false) : NULL;
}

static char *detour_to(const struct instance *in, uint32_t node)
{
	return node != in->self && instance_tls(in) == TLS_REQUIRED ? instance_detour(in, node) : NULL;
}

bool instance_takes_detour(const struct instance *in, uint32_t node)
{
	_cleanup_free_ char *host = detour_to(in, node);

	return host;
}

static char *find_host(const struct instance *in, uint32_t node, bool pairwise)
{
	char *host = detour_to(in, node);

	if (!host && uses_interconnect(in, node))
		host = find_private(in, PRIVATE_HOSTS, node, pairwise);
	return host ?: xstrdup(in->names[node]);
}

char *instance_private_host(const struct instance *in, uint32_t node)
{
	return in->private_names[node] ? find_private(in, PRIVATE_HOSTS, node, false) : NULL;
}

char *instance_host(const struct instance *in, uint32_t node)
{
	return find_host(in, node, true);
}

char *instance_common_host(const struct instance *in, uint32_t node)
{
	return find_host(in, node, false);
}

int instance_write(const struct instance *in, const char *name, const char *text, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", in->run_dir, name), *old = NULL;
	_cleanup_free_ char *fresh = xasprintf("%s.new", path);
	_cleanup_close_ int fd = -1;
	size_t len;

	if (file_read(path, strlen(text), &old, &len, NULL) == 0 && streq(old, text))
		return 0;
	fd = open(fresh, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0400);
	if (fd < 0 || file_write_fd(fd, text, strlen(text)) < 0 || fchown(fd, in->uid, in->gid) < 0 ||
	    rename(fresh, path) < 0)
		return err_set(err, -EIO, "cannot write %s: %s", path, strerror(errno));
	return 1;
}

int instance_make_dir(const struct instance *in, const char *path, mode_t mode, struct err *err)
{
	return dir_make(path, mode, in->uid, in->gid, err);
}

/* ---- the user ---- */

bool instance_as_user(const struct instance *in)
{
	if (geteuid())
		return false;
	if (setegid(in->gid) < 0 || seteuid(in->uid) < 0)
		abort();
	return true;
}

void instance_as_root(const bool *was_root)
{
	int saved = errno;

	if (*was_root && (seteuid(0) < 0 || setegid(0) < 0))
		abort();
	errno = saved;
}

static void become(const struct instance *in, const char *const argv[], const char *const env[], int output,
		   int death_signal, pid_t parent)
{
	int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
	const struct passwd *user = getpwuid(in->uid);

	(void)signal(SIGPIPE, SIG_DFL);
	if (dup2(nothing, STDIN_FILENO) < 0 || dup2(output, STDOUT_FILENO) < 0 ||
	    dup2(output, STDERR_FILENO) < 0 || seteuid(0) < 0 || setsid() < 0 ||
	    initgroups(in->user, in->gid) < 0 || setgid(in->gid) < 0 || setuid(in->uid) < 0 ||
	    chdir("/") < 0 || prctl(PR_SET_PDEATHSIG, death_signal) < 0 || getppid() != parent)
		_exit(126);
	(void)setenv("HOME", user ? user->pw_dir : "/", 1);
	(void)setenv("USER", in->user, 1);
	for (size_t i = 0; env && env[i]; i++)
		(void)putenv((char *)env[i]);
	execv(argv[0], (char *const *)argv);
	(void)dprintf(STDERR_FILENO, "FATAL: cannot run %s: %s\n", argv[0], strerror(errno));
	_exit(127);
}

/* A server gets signals before it has set its handlers.  So they are blocked from before the fork. */
static pid_t spawn_to(const struct instance *in, const char *const argv[], const char *const env[],
		      int output, int death_signal, struct err *err)
{
	pid_t parent = getpid(), pid;
	sigset_t early, ours;

	sigemptyset(&early);
	sigaddset(&early, SIGHUP);
	sigaddset(&early, SIGUSR1);
	(void)sigprocmask(SIG_BLOCK, &early, &ours);
	pid = fork();
	(void)sigprocmask(SIG_SETMASK, pid == 0 ? &early : &ours, NULL);
	if (pid == 0)
		become(in, argv, env, output, death_signal, parent);
	return pid < 0 ? err_set(err, -errno, "cannot start %s: %s", argv[0], strerror(errno)) : pid;
}

pid_t instance_spawn(const struct instance *in, const char *const argv[], const char *const env[],
		     int death_signal, struct err *err)
{
	_cleanup_close_ int log = -1;

	(void)mkdir(LOG_DIR, 0755);
	log = open(in->log_path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0640);
	if (log < 0 || fchown(log, 0, in->gid) < 0)
		return err_set(err, -errno, "cannot write %s: %s", in->log_path, strerror(errno));
	return spawn_to(in, argv, env, log, death_signal, err);
}

int instance_run(const struct instance *in, const char *const argv[], char **ret_output, struct err *err)
{
	struct buf output = { 0 };
	char part[4096];
	int ends[2], status = 0;
	ssize_t n;
	pid_t pid;

	if (pipe2(ends, O_CLOEXEC) < 0)
		return err_set(err, -errno, "cannot start %s: %s", argv[0], strerror(errno));
	pid = spawn_to(in, argv, (const char *const[]){ "LC_ALL=C", NULL }, ends[1], SIGKILL, err);
	close(ends[1]);
	while (pid > 0 && (n = read(ends[0], part, sizeof part)) > 0)
		if (output.len < OUTPUT_MAX)
			buf_add(&output, part, (size_t)n);
	close(ends[0]);
	if (pid < 0)
		return pid;
	(void)waitpid(pid, &status, 0);
	while (output.len && output.s[output.len - 1] == '\n')
		output.s[--output.len] = '\0';
	*ret_output = buf_take(&output);
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128;
}
