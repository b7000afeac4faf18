/* PARHELION.health_check: the methods, and the start of the two processes of the server. */
#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "base/log.h"
#include "health_check/facts.h"
#include "health_check/http.h"
#include "health_check/monitor.h"

#define LISTEN_AGAIN_MS 1000

/* On IPv4 and IPv6, or only on IPv4 if the kernel has no IPv6.  Returns the socket. */
static int listen_on(int port, struct err *err)
{
	const int type = SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK;
	const struct sockaddr_in6 any6 = { .sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port) };
	const struct sockaddr_in any = { .sin_family = AF_INET, .sin_port = any6.sin6_port };
	_cleanup_close_ int fd = socket(AF_INET6, type, 0);
	bool six = fd >= 0;

	if (!six)
		fd = socket(AF_INET, type, 0);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int)) < 0 ||
	    (six && setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &(int){ 0 }, sizeof(int)) < 0) ||
	    bind(fd, six ? (const void *)&any6 : &any, six ? sizeof any6 : sizeof any) < 0 ||
	    listen(fd, SOMAXCONN) < 0)
		return err_set(err, -errno, "cannot listen on port %d: %s", port, strerror(errno));
	return TAKE_FD(fd);
}

/* A port that is taken must not fail Start: the resource may be in one group with a database. */
static int await_port(const struct method *m)
{
	int port = (int)method_int(m, "Port", 0), fd;
	_cleanup_free_ char *good = xasprintf("Answers health checks on port %d.", port);
	_cleanup_json_ json_t *values = ju_pack("{ss}", "answers_for", method_str(m, "Resource", ""));
	struct err why = { 0 };

	for (bool is_told = false; (fd = listen_on(port, &why)) < 0; is_told = true) {
		_cleanup_free_ char *bad = xasprintf("Load balancers get no answer: %s.", why.text);

		if (!is_told)
			method_status(m, SCHA_RSSTATUS_FAULTED, bad);
		(void)poll(NULL, 0, LISTEN_AGAIN_MS);
	}
	method_publish(m, SCHA_RSSTATUS_OK, good, NULL, values);
	return fd;
}

/* When one process ends, so does the other, and pmfd starts this program again. */
static int server(struct method *m, struct err *err)
{
	int r = method_load(m, err), listener, channel[2];
	pid_t child;

	if (r < 0)
		return r;
	listener = await_port(m);
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel) < 0 || (child = fork()) < 0)
		return err_set(err, -errno, "cannot start the HTTP server: %s", strerror(errno));
	close(channel[child ? 1 : 0]);
	if (child == 0)
		return http_serve(listener, channel[1], err);
	close(listener);
	facts_serve(m, channel[0]);
	return err_set(err, -ECHILD, "the HTTP server has ended");
}

static int start(struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "svc"),
			    *monitor = pmf_tag_of(m->rg, m->rs, 0, "mon");

	return pmf_start_program(m, tag, "server", err) ?: pmf_start_program(m, monitor, "monitor", err);
}

static int stop(struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "svc"),
			    *monitor = pmf_tag_of(m->rg, m->rs, 0, "mon");

	return pmf_stop(monitor, SIGKILL, -1, err) ?: pmf_stop(tag, SIGKILL, -1, err);
}

static int check_port(const struct method *m, const struct get_resource_reply *subject, struct err *err)
{
	int port = (int)method_int(m, "Port", 0);
	_cleanup_(strlist_done) struct strlist ports = { 0 };
	_cleanup_close_ int fd = -1;

	strlist_split(&ports, (FIND(subject->properties, name, "Port_list") ?: &no_property)->value, ",");
	FOR_ALL(entry, ports)
		if (strtol(entry, NULL, 10) == port && strcasestr(entry, "/tcp"))
			return err_set(err, -EADDRINUSE,
				       "%s uses port %d itself; choose another port for the health checks",
				       subject->name, port);
	if (streq(method_old(m, "Port"), method_str(m, "Port", "")))
		return 0;
	fd = listen_on(port, err);
	if (fd == -EADDRINUSE)
		return err_set(err, fd,
			       "a server uses port %d already; choose another port for the health checks",
			       port);
	return MIN(fd, 0);
}

static int validate(struct method *m, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *subject = NULL;
	int r = method_load(m, err);

	if (r < 0)
		return r;
	if (ASK_READ("GetResource", ju_pack("{ss}", "resource", method_str(m, "Resource", "")),
		     get_resource_reply, &subject, err) != SCHA_ERR_NOERR)
		return err_prefix(err, -ENOENT, "Resource");
	return check_port(m, subject, err);
}

int main(int argc, char **argv)
{
	static const struct method_row methods[] = {
		{ "health_check_start", start },
		{ "health_check_stop", stop },
		{ "health_check_validate", validate },
		{ "health_check_server", server },
		{ "health_check_monitor", health_monitor },
	};

	return method_main(argc, argv, methods, ARRAY_SIZE(methods));
}
