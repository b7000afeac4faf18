/* A probe of the application: runs Probe_command, or connects to each address and port. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "gds/gds.h"

#define TIMED_OUT   (SCDS_PROBE_COMPLETE_FAILURE / 2)   /* two of them within the interval count as a complete failure */

int probe_init(scds_handle_t h, struct probe *probe)
{
	scha_err_t e = SCHA_ERR_NOERR;

	*probe = (struct probe) { .command = gds_command(h, "Probe_command"), .timeout_s = scds_get_ext_probe_timeout(h) };
	if (!*probe->command && gds_is_true(h, "Network_aware", true))
		e = scds_get_netaddr_list(h, &probe->addresses);
	if (e != SCHA_ERR_NOERR)
		scds_syslog(LOG_ERR, "the addresses of the resource are not known: %s", scds_error_string(e));
	return e != SCHA_ERR_NOERR;
}

void probe_done(struct probe *probe)
{
	free(probe->command);
	scds_free_netaddr_list(probe->addresses);
}

static bool is_tcp(const scds_netaddr_t *address)
{
	return address->port_proto.proto == SCDS_IPPROTO_TCP || address->port_proto.proto == SCDS_IPPROTO_TCP6;
}

bool probe_possible(const struct probe *probe)
{
	int n = probe->addresses ? probe->addresses->num_netaddrs : 0;

	for (int i = 0; i < n; i++)
		if (is_tcp(&probe->addresses->netaddrs[i]))
			return true;
	return *probe->command != '\0';
}

static int run_command(scds_handle_t h, struct probe *probe)
{
	char *detour = gds_standby_command(h, probe->command);
	int code = 0;
	scha_err_t e = gds_run(h, detour ?: probe->command, probe->timeout_s, &code);

	free(detour);
	probe->is_late = e == SCHA_ERR_TIMEOUT;
	if (probe->is_late)
		return TIMED_OUT;
	if (e != SCHA_ERR_NOERR)
		return SCDS_PROBE_COMPLETE_FAILURE;
	return (code >= 0 && code <= SCDS_PROBE_COMPLETE_FAILURE) || code == SCDS_PROBE_IMMEDIATE_FAILOVER ?
	       code : SCDS_PROBE_COMPLETE_FAILURE;
}

static int weight(scha_err_t e)
{
	return e == SCHA_ERR_NOERR ? 0 : e == SCHA_ERR_TIMEOUT ? TIMED_OUT : SCDS_PROBE_COMPLETE_FAILURE;
}

/* With tcp6, the application listens on IPv4 and IPv6 addresses. */
static int connect_both(scds_handle_t h, scds_netaddr_t address, int timeout)
{
	scds_socket_t slots[SCDS_MAX_IPADDR_TYPES];
	scha_err_t e = scds_fm_net_connect(h, slots, SCDS_MAX_IPADDR_TYPES, address, timeout);
	int status = weight(e);

	for (int i = 0; i < SCDS_MAX_IPADDR_TYPES && e == SCHA_ERR_NOERR; i++)
		if (slots[i].status == SCDS_FMSOCK_ERR && weight(slots[i].err) > status)
			status = weight(slots[i].err);
	if (e == SCHA_ERR_NOERR && scds_fm_net_disconnect(h, slots, SCDS_MAX_IPADDR_TYPES, timeout) != SCHA_ERR_NOERR && status == 0)
		status = TIMED_OUT;
	return status;
}

/* A connection to 0.0.0.0 goes to 127.0.0.1, so it would also find a server that no client reaches. */
static int connect_one(scds_handle_t h, const scds_netaddr_t *address, int timeout)
{
	const char *host = strcmp(address->hostname, "0.0.0.0") == 0 ? "127.0.0.2" : address->hostname;
	int sock, status = weight(scds_fm_tcp_connect(h, &sock, host, address->port_proto.port, timeout));

	if (status != 0)
		return status;
	return scds_fm_tcp_disconnect(h, sock, timeout) == SCHA_ERR_NOERR ? 0 : TIMED_OUT;
}

/* Probes the addresses in turn within Probe_timeout.  Stops at the first failure. */
static int run_connect(scds_handle_t h, const struct probe *probe)
{
	hrtime_t began = gethrtime();
	int n = probe->addresses ? probe->addresses->num_netaddrs : 0, status = 0;

	for (int i = 0; i < n && status == 0; i++) {
		const scds_netaddr_t *address = &probe->addresses->netaddrs[i];
		int left = probe->timeout_s - (int)((gethrtime() - began) / 1000000000);

		if (!is_tcp(address))
			continue;
		if (left <= 0)
			return TIMED_OUT;
		status = address->port_proto.proto == SCDS_IPPROTO_TCP6 ? connect_both(h, *address, left) : connect_one(h, address, left);
	}
	return status;
}

int probe_run(scds_handle_t h, struct probe *probe)
{
	int status = *probe->command ? run_command(h, probe) : gds_is_out_of_reach(h) ? 0 : run_connect(h, probe);

	if (!*probe->command)
		probe->is_late = status == TIMED_OUT;
	return status;
}

void probe_tell_waiting(scds_handle_t h, const struct probe *probe)
{
	int n = probe->addresses ? probe->addresses->num_netaddrs : 0;
	char text[SCDS_ARRAY_SIZE] = "The start waits until the probe succeeds; run Probe_command by hand to see why it fails";

	for (int i = n - 1; i >= 0; i--) {
		const scds_netaddr_t *at = &probe->addresses->netaddrs[i];

		if (is_tcp(at) && connect_one(h, at, 1) != 0)
			(void)snprintf(text, sizeof text, "The start waits until the program listens on port %d of %s", at->port_proto.port,
				       at->hostname);
	}
	(void)scha_resource_setstatus(scds_get_resource_name(h), scds_get_resource_group_name(h), SCHA_RSSTATUS_DEGRADED, text);
}

bool probe_explain(scds_handle_t h, const struct probe *probe)
{
	int n = probe->addresses ? probe->addresses->num_netaddrs : 0;
	char text[SCDS_ARRAY_SIZE];

	for (int i = 0; i < n; i++)
		for (int k = 0; k < n; k++) {
			const scds_netaddr_t *good = &probe->addresses->netaddrs[i], *bad = &probe->addresses->netaddrs[k];

			if (i == k || !is_tcp(good) || !is_tcp(bad) || good->port_proto.port != bad->port_proto.port ||
			    connect_one(h, good, 1) != 0 || connect_one(h, bad, 1) == 0)
				continue;
			(void)snprintf(text, sizeof text, "Port %d answers on %s, but not on %s: listen there too, or name only the addresses of "
				       "the service in Network_resources_used", good->port_proto.port, good->hostname, bad->hostname);
			gds_log(h, GDS_LOG_START, true, "%s", text);
			(void)scha_resource_setstatus(scds_get_resource_name(h), scds_get_resource_group_name(h), SCHA_RSSTATUS_FAULTED, text);
			return true;
		}
	return false;
}
