#include "network/net/dispatch/connections.h"

#include <netinet/tcp.h>

#include "base/macros.h"
#include "network/net/tcp_sockets.h"

struct tally {
	const struct dispatch_plan *plan;
	uint32_t *counts;
};

/* The row of the port, else the one for all ports of the address, as in the kernel program.  NULL: none. */
static const struct dispatch_row *row_of(const struct dispatch_plan *plan, const struct tcp_socket *socket)
{
	const struct dispatch_ip ip = dispatch_ip_from(&socket->local);
	const struct dispatch_row *all_ports = NULL;

	for (size_t i = 0; i < plan->row_count; i++) {
		const struct dispatch_service *service = &plan->rows[i].service;

		if (memcmp(&service->ip, &ip, sizeof ip) != 0)
			continue;
		if (service->protocol == IPPROTO_TCP && service->port == socket->local_port)
			return &plan->rows[i];
		if (!service->protocol && !service->port)
			all_ports = &plan->rows[i];
	}
	return all_ports;
}

static void on_socket(const struct tcp_socket *socket, void *ctx)
{
	const struct tally *tally = ctx;
	const struct dispatch_row *row = row_of(tally->plan, socket);

	if (row)
		tally->counts[row->group]++;
}

int connections_count(const struct dispatch_plan *plan, uint32_t ret[DISPATCH_GROUPS])
{
	struct tally tally = { plan, ret };

	memset(ret, 0, DISPATCH_GROUPS * sizeof *ret);
	return tcp_sockets_list(1 << TCP_ESTABLISHED, on_socket, &tally);
}
