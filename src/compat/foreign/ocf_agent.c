#include "compat/foreign/ocf_agent.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>

#include "base/log.h"
#include "base/paths.h"
#include "base/plain.h"
#include "base/portable.h"
#include "base/reaper.h"
#include "base/secret.h"
#include "base/type_name.h"
#include "api/dsdl/command.h"
#include "api/dsdl/outage.h"
#include "compat/foreign/foreign.h"

#define REASON_PREFIX "ocf-exit-reason:"
#define REASON_MAX    400               /* bytes */
#define LOG_LINES_MAX 50                /* the last lines of an action that are logged */
#define PIPE_BYTES    65536             /* capacity of a pipe, so one read empties it */
#define NAME_CHARS    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_."

static const struct { int code; enum ocf_state state; const char *text; } codes[] = {
	{ OCF_SUCCESS,           OCF_IS_RUNNING,  "success" },
	{ OCF_ERR_GENERIC,       OCF_IS_FAILED,   "error" },
	{ OCF_ERR_ARGS,          OCF_IS_UNUSABLE, "invalid parameter" },
	{ OCF_ERR_UNIMPLEMENTED, OCF_IS_UNUSABLE, "not implemented" },
	{ OCF_ERR_PERM,          OCF_IS_UNUSABLE, "no permission" },
	{ OCF_ERR_INSTALLED,     OCF_IS_UNUSABLE, "not installed" },
	{ OCF_ERR_CONFIGURED,    OCF_IS_UNUSABLE, "not configured" },
	{ OCF_NOT_RUNNING,       OCF_IS_STOPPED,  "not running" },
	{ OCF_RUNNING_PROMOTED,  OCF_IS_RUNNING,  "promoted" },
	{ OCF_FAILED_PROMOTED,   OCF_IS_FAILED,   "promoted and failed" },
	{ OCF_DEGRADED,          OCF_IS_DEGRADED, "degraded" },
	{ OCF_DEGRADED_PROMOTED, OCF_IS_DEGRADED, "promoted and degraded" },
};

/* The metadata does not tell these from agents such as pgsql, for which roles are optional.  Most also need more of Pacemaker than there is. */
static const struct { const char *agent, *instead; bool promotable; } need_roles[] = {
	{ "drbd",               "a device group (cldg create -t drbd) with SUNW.HAStoragePlus" },
	{ "galera",             "systemd:mariadb in a scalable group, or ocf:heartbeat:mysql with SUNW.HAStoragePlus" },
	{ "mariadb",            "ocf:heartbeat:mysql with SUNW.HAStoragePlus" },
	{ "rabbitmq-server-ha", "systemd:rabbitmq-server in a scalable group" },
	{ "conntrackd",         "systemd:conntrackd in a scalable group", true },
	{ "sg_persist",         "a device group (cldg create); the cluster itself fences shared disks" },
	{ "mpathpersist",       "a device group (cldg create); the cluster itself fences shared disks" },
	{ "Stateful",           "ocf:heartbeat:Dummy", true },
};

int ocf_agent_init(struct ocf_agent *agent, const char *type, struct err *err)
{
	static const char *const env[] = {
		"PATH=" OCF_PATH, "LC_ALL=C", "HOME=/", "OCF_ROOT=" OCF_ROOT,
		"OCF_RA_VERSION_MAJOR=1", "OCF_RA_VERSION_MINOR=1", "OCF_EXIT_REASON_PREFIX=" REASON_PREFIX,
	};
	const char *name = type_name_after(type, VENDOR_OCF), *dot = name ? strchr(name, '.') : NULL;
	const char *shipped = type_name_after(type, "SUNW");    /* types/databases */

	*agent = (struct ocf_agent) { 0 };
	if (!shipped && (!dot || dot == name || !dot[1] || dot[1] == '.' || name[strspn(name, NAME_CHARS)]))
		return err_set(err, -EINVAL, "write the name of an OCF agent as ocf:PROVIDER:AGENT, for example ocf:heartbeat:pgsql");
	agent->provider = shipped ? xstrdup("SUNW") : xstrndup(name, (size_t)(dot - name));
	agent->name = shipped ? xstrndup(shipped, strcspn(shipped, ":")) : xstrdup(dot + 1);
	agent->path = shipped ? xasprintf(PREFIX_LIB "/rgm/types/databases/%s", agent->name) :
				xasprintf(OCF_ROOT "/resource.d/%s/%s", agent->provider, agent->name);
	for (size_t i = 0; i < ARRAY_SIZE(env); i++)
		strlist_add(&agent->env, env[i]);
	if (getenv("XDG_SESSION_CLASS"))        /* pmfd sets it, so that su opens no login session */
		ocf_agent_set(agent, "XDG_SESSION_CLASS", getenv("XDG_SESSION_CLASS"));
	strlist_take(&agent->env, xasprintf("OCF_RESOURCE_PROVIDER=%s", agent->provider));
	strlist_take(&agent->env, xasprintf("OCF_RESOURCE_TYPE=%s", agent->name));
	return 0;
}

void ocf_agent_done(struct ocf_agent *agent)
{
	free(agent->provider);
	free(agent->name);
	free(agent->path);
	strlist_done(&agent->env);
	strlist_done(&agent->secrets);
}

int ocf_agent_check_installed(const struct ocf_agent *agent, struct err *err)
{
	if (access(agent->path, X_OK) == 0)
		return 0;
	return err_set(err, -ENOENT, "there is no program %s; correct the name, or install the agent (most are in the package resource-agents)",
		       agent->path);
}

int ocf_agent_check_roles(const struct ocf_agent *agent, bool promotable, struct err *err)
{
	for (size_t i = 0; i < ARRAY_SIZE(need_roles); i++) {
		if (!streq(agent->name, need_roles[i].agent))
			continue;
		if (!need_roles[i].promotable)
			return err_set(err, -ENOTSUP, "the agent %s works only as a promotable clone of Pacemaker itself; use %s", agent->name,
				       need_roles[i].instead);
		if (!promotable)
			return err_set(err, -ENOTSUP, "the agent %s works only as a promotable clone, so set " OCF_PROMOTED_BY " as in OCF(5); "
				       "use %s for a plain resource", agent->name, need_roles[i].instead);
	}
	return 0;
}

void ocf_agent_set(struct ocf_agent *agent, const char *name, const char *value)
{
	char *entry = xasprintf("%s=%s", name, value);

	for (size_t i = 0; i < agent->env.n; i++)
		if (strncmp(agent->env.v[i], entry, strlen(name) + 1) == 0) {
			free(agent->env.v[i]);
			agent->env.v[i] = entry;
			return;
		}
	strlist_take(&agent->env, entry);
}

/* ---- the process ---- */

enum { OUT, ERR, STREAM_COUNT };
struct stream { int fds[2]; struct buf text; };

static void exec_agent(const struct ocf_agent *agent, const struct ocf_call *call, const struct stream *streams)
{
	struct strlist env = agent->env;        /* this is the child's copy */

	strlist_take(&env, xasprintf(OCF_RESKEY "CRM_meta_name=%s", call->action));
	strlist_take(&env, xasprintf(OCF_RESKEY "CRM_meta_timeout=%lld", (long long)call->timeout_ms));
	strlist_take(&env, xasprintf(OCF_RESKEY "CRM_meta_interval=%lld", (long long)call->interval_ms));
	if (call->level)
		strlist_take(&env, xasprintf("OCF_CHECK_LEVEL=%d", call->level));
	(void)dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
	(void)dup2(streams[call->ret_stdout ? OUT : ERR].fds[1], STDOUT_FILENO);
	(void)dup2(streams[ERR].fds[1], STDERR_FILENO);
	execle(agent->path, agent->path, call->action, (char *)NULL, env.v);
	(void)dprintf(STDERR_FILENO, REASON_PREFIX "cannot run %s: %s\n", agent->path, strerror(errno));
	_exit(OCF_ERR_INSTALLED);
}

static void stream_close(int *fd)
{
	closep(fd);
	*fd = -1;
}

/* Reads what is in the pipe, without waiting.  Closes the pipe at its end. */
static void stream_read(struct stream *stream)
{
	char part[PIPE_BYTES];
	ssize_t n;

	if (poll(&(struct pollfd) { stream->fds[0], POLLIN }, 1, 0) <= 0)
		return;
	n = read(stream->fds[0], part, sizeof part);
	if (n <= 0) {
		stream_close(&stream->fds[0]);
		return;
	}
	if (stream->text.len > OCF_OUTPUT_MAX)
		stream->text.len = 0;
	for (char *nul = part; (nul = memchr(nul, '\0', (size_t)(part + n - nul)));)
		*nul = '?';
	buf_add(&stream->text, part, (size_t)n);
}

/* A daemon may have inherited the pipe.  Then a process discards its output from now on, so that the daemon does not die of SIGPIPE. */
static void stream_finish(struct stream *stream)
{
	char part[PIPE_BYTES];
	pid_t pid;

	stream_close(&stream->fds[1]);
	stream_read(stream);                    /* the rest */
	stream_read(stream);                    /* the end */
	pid = stream->fds[0] >= 0 ? fork() : -1;
	if (pid == 0) {
		(void)dup2(stream->fds[0], STDIN_FILENO);
		closefrom(STDOUT_FILENO);
		if (fork() == 0)
			while (read(STDIN_FILENO, part, sizeof part) > 0)
				;
		_exit(0);
	}
	if (pid > 0)
		(void)waitpid(pid, NULL, 0);
	stream_close(&stream->fds[0]);
}

/* Returns the exit code, or OCF_TIMED_OUT. */
static int wait_for_agent(const struct reaper *reaper, const struct ocf_call *call, struct stream *streams)
{
	pid_t pid = reaper->pid;
	_cleanup_close_ int pidfd = pidfd_open(pid, 0);
	int64_t end = clock_ms() + call->timeout_ms;
	int status;

	for (int64_t left = call->timeout_ms; left > 0; left = end - clock_ms()) {
		struct pollfd fds[] = {
			{ call->cancel_fd ? call->cancel_fd : -1 }, { pidfd, POLLIN },
			{ streams[OUT].fds[0], POLLIN }, { streams[ERR].fds[0], POLLIN },
		};

		if (poll(fds, ARRAY_SIZE(fds), (int)MIN(left, (int64_t)INT32_MAX)) > 0 && fds[0].revents)
			break;
		stream_read(&streams[OUT]);
		stream_read(&streams[ERR]);
		if (waitpid(pid, &status, WNOHANG) == pid)
			return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
		if (call->waits && outage_is_late(call->waits, clock_ms(), &end))
			break;
	}
	reaper_signal(reaper, SIGKILL);
	(void)poll(&(struct pollfd) { pidfd, POLLIN }, 1, 1000);        /* a process that waits for a dead disk does not end */
	(void)kill(pid, SIGKILL);
	(void)waitpid(pid, NULL, 0);
	return OCF_TIMED_OUT;
}

/* ---- the result ---- */

static void hide_secret(struct buf *text, const char *secret)
{
	_cleanup_free_ char *old = buf_take(text);
	const char *rest = old;

	for (const char *at; (at = strstr(rest, secret)); rest = at + strlen(secret))
		buf_printf(text, "%.*s" SECRET_HIDDEN, (int)(at - rest), rest);
	buf_puts(text, rest);
}

/* The last exit reason.  Many agents give none: then their last error message, or their last line. */
static const char *find_reason(const struct strlist *lines)
{
	static const char *const marks[] = { REASON_PREFIX, "ERROR: ", "INFO: ", "" };

	for (size_t m = 0; m < ARRAY_SIZE(marks); m++)
		for (size_t i = lines->n; i-- > 0;) {
			const char *at = strstr(lines->v[i], marks[m]);

			if (at && at[strlen(marks[m])])
				return at + strlen(marks[m]);
		}
	return "no reason given";
}

static struct ocf_result result_of(const struct ocf_agent *agent, const struct ocf_call *call, int code, struct buf *output)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	struct ocf_result result = { .code = code, .state = OCF_IS_FAILED };
	const char *meaning = "not an OCF exit code";
	char reason[REASON_MAX];

	for (size_t i = 0; i < agent->secrets.n; i++)
		hide_secret(output, agent->secrets.v[i]);
	strlist_split(&lines, output->s ? output->s : "", "\r\n");
	for (size_t i = lines.n - MIN(lines.n, (size_t)LOG_LINES_MAX); call->log && i < lines.n; i++)
		if (*lines.v[i] && !strstr(lines.v[i], REASON_PREFIX))
			log_info("%s %s: %s", agent->name, call->action, lines.v[i]);
	for (size_t i = 0; i < ARRAY_SIZE(codes); i++)
		if (codes[i].code == code) {
			result.state = codes[i].state;
			meaning = codes[i].text;
		}
	plain_copy(reason, sizeof reason, find_reason(&lines));
	if (code == OCF_TIMED_OUT)
		text_printf(result.text, sizeof result.text, "%s %s did not end within %.1f s", agent->name, call->action,
			    (double)call->timeout_ms / 1000);
	else
		text_printf(result.text, sizeof result.text, "%s %s: %s (exit code %d, %s)", agent->name, call->action, reason, code, meaning);
	return result;
}

struct ocf_result ocf_agent_run(const struct ocf_agent *agent, const struct ocf_call *call)
{
	struct stream streams[STREAM_COUNT] = { { .fds = { -1, -1 } }, { .fds = { -1, -1 } } };
	struct reaper reaper;
	int r = pipe2(streams[OUT].fds, O_CLOEXEC) == 0 && pipe2(streams[ERR].fds, O_CLOEXEC) == 0 ? reaper_fork(&reaper, true) : -errno;
	struct ocf_result result;
	int code = OCF_ERR_GENERIC;

	if (r == 0)
		exec_agent(agent, call, streams);
	if (r < 0)
		buf_printf(&streams[ERR].text, "cannot start a process: %s", strerror(-r));
	else
		code = wait_for_agent(&reaper, call, streams);
	stream_finish(&streams[OUT]);
	stream_finish(&streams[ERR]);
	result = result_of(agent, call, code, &streams[ERR].text);
	if (call->ret_stdout)
		*call->ret_stdout = buf_take(&streams[OUT].text);
	buf_done(&streams[OUT].text);
	buf_done(&streams[ERR].text);
	return result;
}
