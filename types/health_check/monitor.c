#include "health_check/monitor.h"

#include <netinet/in.h>
#include <poll.h>
#include <scha.h>
#include <signal.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/scha_act.h"
#include "base/log.h"

#define INTERVAL_MS  4000
#define TIMEOUT_S    4
#define FAILURES_MAX 2 /* in a row */

/* /liveness needs both processes of the server. */
static bool answers(int port)
{
	static const char request[] = "GET /liveness HTTP/1.0\r\n\r\n";
	const struct sockaddr_in to = { AF_INET, htons((uint16_t)port), { htonl(INADDR_LOOPBACK) } };
	const struct timeval timeout = { .tv_sec = TIMEOUT_S };
	_cleanup_close_ int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	char reply[sizeof "HTTP/1.1 200"] = "";

	return setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout) == 0 &&
	       setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout) == 0 &&
	       connect(fd, (const struct sockaddr *)&to, sizeof to) == 0 &&
	       send(fd, request, strlen(request), MSG_NOSIGNAL) > 0 &&
	       recv(fd, reply, sizeof reply - 1, MSG_WAITALL) > 0 && text_ends_with(reply, " 200");
}

static bool serves_on(const struct method *m, const char *node)
{
	const struct resource_instance *on = FIND(m->resource->nodes, node, node);

	return on && serving_of(on->state, on->status) != SERVING_NO;
}

static void restart_server(const struct method *m)
{
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "svc");

	log_err("The server of the health checks does not answer: restarting it.");
	method_status(m, SCHA_RSSTATUS_FAULTED, "Load balancers get no answer: the server hangs.");
	(void)pmf_kill(tag, SIGKILL, 0, NULL); /* pmfd starts it again */
}

/* The responder of a replicated database names its instances.  What can move is the role of the primary. */
static void give_over(const struct method *m)
{
	_cleanup_(method_done) struct method named = { .rs = method_str(m, "Resource", "") }, service = { 0 };
	bool has_better = false;

	if (method_load(&named, NULL) < 0)
		return;
	service.rs = method_prop(&named, "Durability") ? method_str(&named, "Role", named.rs) : named.rs;
	if (method_load(&service, NULL) < 0 || !method_is_online(&service))
		return;
	FOR_ALL(on, service.resource->nodes)
		has_better |= streq(on->state, "OFFLINE") && serves_on(m, on->node);
	if (has_better &&
	    act_control(SCHA_GIVEOVER, service.resource->group, service.rs, NULL, NULL) == SCHA_ERR_NOERR)
		log_notice("%s has left this node, because load balancers get no answer here.", service.rs);
}

int health_monitor(struct method *m, struct err *err)
{
	for (unsigned failures = 0;;) {
		bool listens;

		(void)poll(NULL, 0, INTERVAL_MS);
		if (method_load(m, NULL) < 0)
			continue;
		listens = serves_on(m, m->resource->self);
		failures = listens && answers((int)method_int(m, "Port", 0)) ? 0 : failures + 1;
		if (failures < FAILURES_MAX)
			continue;
		failures = 0;
		(listens ? restart_server : give_over)(m);
	}
}
