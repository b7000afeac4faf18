/* A wrong port or URL would make the monitor fail a healthy service over, from node to node.  So "cluster
 * service set" asks the service first.  An answer that proves nothing refuses nothing. */
#include <errno.h>
#include <netdb.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "base/program.h"
#include "cmd/services/service.h"
#include "observe/events/status.h"

#define WAIT_S		3
#define CURL_BAD_URL	3
#define CURL_HTTP_ERROR 22

static bool is_refused(const char *host, const char *port)
{
	struct addrinfo *found;
	bool refused = true;

	if (getaddrinfo(host, port, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &found) != 0)
		return false;
	for (const struct addrinfo *a = found; a && refused; a = a->ai_next) {
		_cleanup_close_ int fd = socket(a->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

		refused = fd >= 0 &&
			  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){ WAIT_S },
				     sizeof(struct timeval)) == 0 &&
			  connect(fd, a->ai_addr, a->ai_addrlen) < 0 && errno == ECONNREFUSED;
	}
	freeaddrinfo(found);
	return refused;
}

/* NULL: it may listen on all new ones.  Caller frees. */
static char *closed_port(const char *host, const char *before, const char *ports)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split(&list, ports, ",");
	FOR_ALL(port, list) {
		_cleanup_free_ char *number = xstrndup(port, strcspn(port, "/"));

		if (text_ends_with(port, "/tcp") && !text_has_word(before, ",", port) &&
		    is_refused(host, number))
			return xasprintf("it does not listen on port %s; first change its configuration, "
					 "then reload it or add --restart",
					 number);
	}
	return NULL;
}

/* host: stands for "localhost", which is the node of the service. */
static bool gives_error(const char *host, const char *url)
{
	_cleanup_free_ char *detour =
		xasprintf(strchr(host, ':') ? "localhost::[%s]:" : "localhost::%s:", host);
	const char *const argv[] = { "curl",	     "-qfgks", "--noproxy", "*", "-m3",
				     "--connect-to", detour,   url,	    NULL };
	int status;

	return (text_after(url, "http://") || text_after(url, "https://")) &&
	       program_run_on(argv, -1, -1, -1, &status, NULL) == 0 && WIFEXITED(status) &&
	       (WEXITSTATUS(status) == CURL_HTTP_ERROR || WEXITSTATUS(status) == CURL_BAD_URL);
}

int service_try_checks(const struct cmdline *line, const char *what, const struct objects *objects,
		       const struct resource_config *service, const char *ports)
{
	const struct resource_config *address = service_address(objects, service);
	const char *names = resource_prop(address, "HostnameList")->value, *node = NULL;
	_cleanup_free_ char *host = NULL, *why = NULL;

	FOR_ALL(on, resource_status(objects, service->name)->nodes)
		node = resource_runs_on(on) ? on->node : node;
	if (!node)
		return EXIT_OK;
	host = *names ? xstrndup(names, strcspn(names, ",/")) : xstrdup(node);
	why = closed_port(host, resource_prop(service, "Port_list")->value, ports);
	if (!why && gives_error(host, cmdline_get(line, OPT_PROBE) ?: ""))
		why = xasprintf("it answers %s with an error; give a URL that works, or add --restart if it "
				"works only then",
				cmdline_get(line, OPT_PROBE));
	return why ? command_failed(line, EXIT_STATE, what, why) : EXIT_OK;
}
