/* service_reload: makes the application of a resource on this node read its configuration again.  Prints what
 * it has done. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>

#include "api/dsdl/inspect.h"
#include "api/dsdl/pmf_client.h"
#include "base/paths.h"
#include "base/program.h"
#include "base/scan.h"
#include "base/type_name.h"
#include "service/service.h"

static const struct {
	const char *type;
	int signal;
} servers[] = {
	{ "PARHELION.mariadb", SIGHUP }, { "PARHELION.nginx", SIGHUP }, { "PARHELION.postgresql", SIGHUP },
	{ "PARHELION.samba", SIGHUP },	 { "SUNW.apache", SIGUSR1 },	{ "SUNW.dns", SIGHUP },
};

static bool catches(pid_t pid, int signal)
{
	FOR_LINES(line, "/proc/%d/status", pid)
		if (text_after(line, "SigCgt:") || text_after(line, "SigBlk:")) /* blocked: for sigwait() */
			if (strtoull(line + strlen("SigCgt:"), NULL, 16) >> (signal - 1) & 1)
				return true;
	return false;
}

/* With a trap for EXIT, bash catches all signals that end a process, and then ends. */
static bool handles(pid_t pid, int signal)
{
	_cleanup_free_ char *link = xasprintf("/proc/%d/exe", pid), *program = realpath(link, NULL);

	return catches(pid, signal) && !(text_ends_with(program ?: "", "/bash") && catches(pid, SIGVTALRM));
}

static bool is_below(const struct pmf_tag *tag, pid_t pid, pid_t above)
{
	struct process_stat st;

	for (size_t depth = 0; depth < tag->pids.n && scan_process(pid, &st); depth++, pid = st.parent)
		if (st.parent == above)
			return true;
	return false;
}

/* The topmost process that handles the signal; with signal 0, that is no wrapper.  0: there is none. */
static pid_t main_process(const struct method *m, int signal)
{
	_cleanup_free_ char *name = pmf_tag_of(m->rg, m->rs, 0, "svc");
	_cleanup_shape_ const struct pmf_status_reply *status = NULL;
	const struct pmf_tag *tag =
		pmf_list(name, false, &status, NULL) == 0 ? FIND(status->tags, tag, name) : NULL;
	pid_t found = 0;

	for (size_t i = 0; tag && i < tag->pids.n; i++) {
		pid_t pid = (pid_t)tag->pids.v[i];

		if (!process_is_wrapper(pid) && (!signal || handles(pid, signal)) &&
		    (!found || is_below(tag, found, pid)))
			found = pid;
	}
	return found;
}

static int send_signal(const struct method *m, int signal, struct err *err)
{
	pid_t pid = main_process(m, signal);

	if (!pid || kill(pid, signal) < 0)
		return err_set(err, -ESRCH, "the server does not run here now; see clresource status %s",
			       m->rs);
	(void)printf("process %d got SIG%s", pid, sigabbrev_np(signal));
	return 0;
}

static int reload_unit(const char *unit, struct err *err)
{
	int r = program_do((const char *[]){ "systemctl", "reload", "--", unit, NULL }, NULL, err);

	if (r == 0)
		(void)printf("systemd has reloaded %s", unit);
	return r;
}

/* Of "kill -HUP $MAINPID"; 0: the command is another one. */
static int signal_of(const char *command)
{
	for (int signal = 1; signal < SIGRTMIN && sigabbrev_np(signal); signal++) {
		_cleanup_free_ char *plain = xasprintf("kill -%s $MAINPID", sigabbrev_np(signal));

		if (streq(command, plain) && signal != SIGKILL && signal != SIGTERM)
			return signal;
	}
	return 0;
}

/* A server that finds a mistake goes on with its old configuration, and tells only its log.  Validate says
 * what is wrong. */
static int check_configuration(const struct method *m, const char *type, struct err *err)
{
	_cleanup_free_ char *validate =
		xasprintf(PREFIX_LIB "/rgm/types/servers/%s_validate", strchr(type, '.') + 1);
	const char *const argv[] = { validate, "-u", "-R", m->rs, "-T", m->rt, "-G", m->rg, NULL };
	_cleanup_free_ char *output = NULL;
	int status, r = program_run(argv, &output, &status, err);

	return r ?: status ? err_set(err, -EINVAL, "the server goes on with its old configuration") : 0;
}

/* SUNW.gds replaces the variables of the command, and runs it as its other commands. */
static int run_command(const struct method *m, struct err *err)
{
	static const char program[] = PREFIX_LIB "/rgm/types/gds/gds_reload";
	int signal = signal_of(method_str(m, "Reload_command", ""));
	pid_t pid = main_process(m, signal);
	_cleanup_free_ char *number = xasprintf("%d", pid);

	if (!pid && main_process(m, 0))
		return err_set(err, -ENOTSUP,
			       "none of its processes handles SIG%s, so that would end it; restart it: "
			       "cluster service restart %s",
			       sigabbrev_np(signal), m->rs);
	if (!pid)
		return err_set(err, -ESRCH, "the program does not run here now; see clresource status %s",
			       m->rs);
	(void)setenv("MAINPID", number, true);
	execl(program, program, "-R", m->rs, "-T", m->rt, "-G", m->rg, (char *)NULL);
	return err_set(err, -errno, "cannot run %s: %s", program, strerror(errno));
}

int service_reload(struct method *m, struct err *err)
{
	const char *unit = type_name_after(m->rt, VENDOR_SYSTEMD);
	_cleanup_free_ char *type = xstrndup(m->rt, strcspn(m->rt, ":"));
	int r = method_load(m, err);

	if (r < 0)
		return r;
	if (!method_is_online(m))
		return err_set(err, -ESRCH, "it is not online here now; repeat the command");
	if (unit)
		return reload_unit(unit, err);
	if (*method_str(m, "Reload_command", ""))
		return run_command(m, err);
	for (size_t i = 0; i < ARRAY_SIZE(servers); i++)
		if (streq(type, servers[i].type))
			return check_configuration(m, type, err) ?: send_signal(m, servers[i].signal, err);
	if (method_prop(m, "Reload_command"))
		return err_set(err, -ENOTSUP,
			       "it has no command for that, and a signal ends most programs; set one: "
			       "clresource set -p 'Reload_command=kill -HUP $MAINPID' %s",
			       m->rs);
	return err_set(err, -ENOTSUP, "its type %s cannot reload; restart it: clresourcegroup restart %s",
		       type, m->rg);
}
