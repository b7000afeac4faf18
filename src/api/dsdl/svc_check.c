/* Checks for Start that the application itself answers a probe, and not another program that uses its port. */
#include <errno.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>

#include "base/log.h"
#include "api/dsdl/command.h"
#include "api/dsdl/handle.h"
#include "api/dsdl/trees.h"
#include "api/lib/hosts.h"

#define CONNECT_S 1                     /* a connection to this node succeeds at once */
#define LOOK_MS   2000                  /* limit for ss(8), which is only needed for the name in the message */

static bool is_bound_here(const scds_netaddr_t *at)
{
	_cleanup_free_ char *port = xasprintf("%d", at->port_proto.port);
	struct addrinfo *list;
	bool bound = false;

	if (hosts_look_up(at->hostname, port, &(struct addrinfo) { .ai_socktype = SOCK_STREAM }, &list) != 0)
		return false;
	for (const struct addrinfo *to = list; to && !bound; to = to->ai_next) {
		_cleanup_close_ int fd = socket(to->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);

		bound = fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int) { 1 }, sizeof(int)) == 0 &&
			bind(fd, to->ai_addr, to->ai_addrlen) < 0 && errno == EADDRINUSE;
	}
	freeaddrinfo(list);
	return bound;
}

static bool is_taken(scds_handle_t handle, const scds_netaddr_t *at)
{
	int sock;

	if (at->port_proto.proto != SCDS_IPPROTO_TCP && at->port_proto.proto != SCDS_IPPROTO_TCP6)
		return false;
	if (scds_get_rs_scalable(handle) && !is_bound_here(at))         /* another node may answer */
		return false;
	if (scds_fm_tcp_connect(handle, &sock, at->hostname, at->port_proto.port, CONNECT_S) != SCHA_ERR_NOERR)
		return false;
	(void)scds_fm_tcp_disconnect(handle, sock, CONNECT_S);
	return true;
}

/* Finds the listening process with ss(8): ": nginx (process 812)"; "": not found. */
static void listener_of(int port, char *text, size_t size)
{
	_cleanup_free_ char *line = xasprintf("ss -Hltnp 'sport = :%d' 2>/dev/null", port);
	_cleanup_close_ int fd = memfd_create("listeners", MFD_CLOEXEC);
	const struct command command = { .line = line, .timeout_ms = LOOK_MS, .signal = SIGKILL, .output = fd };
	char said[4096], name[64];
	const char *users;
	int status, pid;
	ssize_t n;

	*text = '\0';
	if (fd < 0 || command_run(&command, &status) < 0)
		return;
	n = pread(fd, said, sizeof said - 1, 0);
	said[MAX(n, (ssize_t)0)] = '\0';
	users = strstr(said, "users:((\"");
	if (users && sscanf(users, "users:((\"%63[^\"]\",pid=%d", name, &pid) == 2)
		text_printf(text, size, ": %s (process %d)", name, pid);
}

scha_err_t scds_svc_check_ports(scds_handle_t handle)
{
	struct scds *s = scds_of(handle);
	scds_netaddr_list_t *list = NULL;
	scha_err_t e = SCHA_ERR_NOERR;
	struct err err = { 0 };
	char who[128];

	if (!s)
		return SCHA_ERR_INVAL;
	if (trees_refresh(s, &err) < 0 || trees_alive(s))
		return SCHA_ERR_NOERR;          /* the application runs already */
	(void)scds_get_netaddr_list(handle, &list);     /* on an error the list is empty, and there is nothing to check */
	for (int i = 0; list && i < list->num_netaddrs && e == SCHA_ERR_NOERR; i++) {
		const scds_netaddr_t *at = &list->netaddrs[i];

		if (!is_taken(handle, at))
			continue;
		listener_of(at->port_proto.port, who, sizeof who);
		log_err("Port %d of %s is used by a program that this resource has not started%s. Stop it first.%s", at->port_proto.port,
			at->hostname, who, scds_get_rs_scalable(handle) ? " Or let each service listen only on its own address." : "");
		e = SCHA_ERR_STATE;
	}
	scds_free_netaddr_list(list);
	return e;
}

scha_err_t scds_svc_check_trees(scds_handle_t handle)
{
	struct scds *s = scds_of(handle);
	struct err err = { 0 };
	int r;

	if (!s)
		return SCHA_ERR_INVAL;
	r = trees_refresh(s, &err);
	if (r < 0) {
		log_err("Cannot monitor the application: %s", err.text);
		return scds_code(r);
	}
	outage_note(&s->m, trees_dead(s));
	return trees_dead(s) ? SCHA_ERR_STATE : SCHA_ERR_NOERR;
}

bool scds_accept_failing_start(struct scds *s)
{
	scds_netaddr_list_t *list = NULL;
	bool has_tcp = false, listens = false;

	if (!outage_cure_is_vain(&s->m, &s->progress))
		return false;
	if (*method_str(&s->m, "Port_list", ""))
		(void)scds_get_netaddr_list(s, &list);          /* on an error the list is empty */
	for (int i = 0; list && i < list->num_netaddrs && !listens; i++) {
		has_tcp |= list->netaddrs[i].port_proto.proto == SCDS_IPPROTO_TCP || list->netaddrs[i].port_proto.proto == SCDS_IPPROTO_TCP6;
		listens = is_taken(s, &list->netaddrs[i]);
	}
	scds_free_netaddr_list(list);
	if (has_tcp && !listens)
		return false;
	outage_accept_start(&s->m);
	return true;
}
