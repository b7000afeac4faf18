/* tls_tunnel: the process of tunnel.h. */
#include <fcntl.h>
#include <grp.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <stdio.h>
#include <sys/prctl.h>

#include "base/tls.h"
#include "base/tunnel.h"

#define NOBODY	   65534
#define SILENCE_MS 20000 /* a peer that is silent for this long counts as gone */
#define PROBE_S	   2

enum { CONNECTION, PARENT };

static bool drop_privileges(void)
{
	closefrom(STDERR_FILENO + 1);
	(void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ 0 }); /* lowering always works */
	if (geteuid() == 0 && (setgroups(0, NULL) < 0 || setgid(NOBODY) < 0 || setuid(NOBODY) < 0))
		return false;
	return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_DUMPABLE, 0) == 0;
}

static bool set_option(int level, int name, int value)
{
	return setsockopt(CONNECTION, level, name, &value, sizeof value) == 0;
}

static bool prepare_connection(void)
{
	return fcntl(CONNECTION, F_SETFL, 0) == 0 && set_option(IPPROTO_TCP, TCP_NODELAY, 1) &&
	       set_option(IPPROTO_TCP, TCP_USER_TIMEOUT, SILENCE_MS) &&
	       set_option(SOL_SOCKET, SO_KEEPALIVE, 1) && set_option(IPPROTO_TCP, TCP_KEEPIDLE, PROBE_S) &&
	       set_option(IPPROTO_TCP, TCP_KEEPINTVL, PROBE_S);
}

int main(int argc, char **argv)
{
	struct tunnel_order order;
	struct tls *tls;

	if (argc > 1 || !prepare_connection() ||
	    recv(PARENT, &order, sizeof order, MSG_WAITALL) != sizeof order) {
		(void)fputs("usage: tls_tunnel; only the programs of the cluster start it\n", stderr);
		return 2;
	}
	if (!drop_privileges()) {
		perror("tls_tunnel cannot become the user nobody");
		return 1;
	}
	tls = tls_handshake(CONNECTION, &order.keys, order.is_server ? GNUTLS_SERVER : GNUTLS_CLIENT);
	if (!tls)
		return 1;
	if (order.is_server || send(PARENT, "", 1, MSG_NOSIGNAL) == 1)
		tls_relay(tls, PARENT);
	tls_free(tls);
	return 0;
}
