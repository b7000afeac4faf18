#include "api/monitor/prober.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "api/dsdl/command.h"
#include "api/dsdl/standby.h"
#include "api/dsdl/url_probe.h"
#include "base/paths.h"

#define URL_PROBE  PREFIX_LIB "/sc/service_probe"
#define OVERDUE_MS 3000 /* after its own limit, a probe has to kill its processes */

/* Returns if there is no URL, or that program is missing; the command does the same. */
static void ask_by_libcurl(const struct monitored *service, int fd)
{
	_cleanup_free_ char *url = url_of_probe(service->command ?: "");
	_cleanup_free_ char *detour = standby_probe_command(&service->s->m, service->command ?: "");
	const char *user = method_str(&service->s->m, "User", "");

	if (url && !detour && (fd == PROBER_FD ? fcntl(fd, F_SETFD, 0) : dup2(fd, PROBER_FD)) >= 0 &&
	    setenv("PROBE_URL", url, 1) == 0)
		execl(URL_PROBE, URL_PROBE, *user ? user : "nobody", (char *)NULL);
}

static void serve(const struct monitored *service, int fd)
{
	int64_t limit_ms;

	(void)prctl(PR_SET_PDEATHSIG, SIGKILL); /* else it ends after its probe */
	ask_by_libcurl(service, fd);
	while (recv(fd, &limit_ms, sizeof limit_ms, 0) == sizeof limit_ms) {
		struct probe_result result = { 0 };

		service->probe(service->ctx, limit_ms, &result);
		(void)send(fd, &result, sizeof result, MSG_NOSIGNAL);
	}
}

static void start(struct prober *p)
{
	int fds[2];
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, fds) < 0)
		return;
	pid = fork();
	if (pid == 0) {
		close(fds[0]);
		serve(p->service, fds[1]);
		_exit(0);
	}
	close(fds[1]);
	p->fd = fds[0];
	p->pid = MAX(pid, 0);
}

void prober_begin(struct prober *p, int64_t limit_ms)
{
	if (!p->pid)
		start(p);
	(void)send(p->fd, &limit_ms, sizeof limit_ms, MSG_NOSIGNAL); /* the result shows an error */
	p->end_ms = clock_ms() + limit_ms + OVERDUE_MS;
}

bool prober_has_result(struct prober *p, struct probe_result *ret)
{
	ssize_t n = p->end_ms ? recv(p->fd, ret, sizeof *ret, MSG_DONTWAIT) : 0;
	bool is_running = n < 0 && errno == EAGAIN;

	if (!p->end_ms || (is_running && clock_ms() < p->end_ms))
		return false;
	p->end_ms = 0;
	if (n == sizeof *ret && (unsigned)ret->outcome <= PROBE_SILENT) {
		ret->cause[sizeof ret->cause - 1] = '\0';
		return true;
	}
	prober_end(p);
	*ret = (struct probe_result){ is_running ? PROBE_SILENT : PROBE_BLIND };
	return true;
}

/* One that waits for a dead disk does not end, so a later call collects it. */
void prober_end(struct prober *p)
{
	if (p->pid)
		(void)kill(p->pid, SIGKILL);
	while (p->pid && waitpid(-1, NULL, WNOHANG) > 0)
		;
	closep(&p->fd);
	*p = (struct prober){ .service = p->service, .fd = -1 };
}
