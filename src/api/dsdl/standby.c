#include "api/dsdl/standby.h"

#include "api/dsdl/url_probe.h"
#include "api/lib/hosts.h"
#include "base/log.h"
#include "network/net/listener.h"
#include "network/net/plumb.h"

/* 127.0.0.1 would also find a server that no client reaches. */
#define LOOPBACK_4 (INADDR_LOOPBACK + 1)
#define CURL	   "curl -qfgksS "

void standby_plumb(const struct method *m)
{
	struct err err = { 0 };

	if (!m->resource->has.standby)
		return;
	if (net_plumb(m->rs, AF_INET, &err) < 0)
		log_warn("the program cannot bind its address while another node has it: %s", err.text);
	(void)net_plumb(m->rs, AF_INET6, NULL); /* the node may have no IPv6 */
}

void standby_unplumb(const struct method *m)
{
	(void)net_unplumb(m->rs, NULL); /* after a failure the setting stays on */
}

static struct addrinfo *look_up(const char *host)
{
	struct addrinfo *list;

	return hosts_look_up(host, NULL, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &list) == 0 ? list
												       : NULL;
}

static struct net_ip ip_of(const struct addrinfo *a)
{
	struct net_ip ip;

	net_ip_from_sockaddr(a->ai_addr, &ip);
	return ip;
}

static bool have_common_address(const struct addrinfo *one, const struct addrinfo *other)
{
	for (const struct addrinfo *a = one; a; a = a->ai_next)
		for (const struct addrinfo *b = other; b; b = b->ai_next) {
			const struct net_ip x = ip_of(a), y = ip_of(b);

			if (net_ip_equal(&x, &y))
				return true;
		}
	return false;
}

/* A probe may have the address of a floating name, or another name of it. */
static bool is_floating(const struct method *m, const char *host)
{
	const struct strlist *names = &m->resource->standby.hosts;
	bool found = strlist_has_nocase(names, host);
	struct addrinfo *asked = found || !names->n || streq(host, "localhost") ? NULL : look_up(host);

	for (size_t i = 0; asked && i < names->n && !found; i++) {
		struct addrinfo *floating = look_up(names->v[i]);

		found = have_common_address(asked, floating);
		if (floating)
			freeaddrinfo(floating);
	}
	if (asked)
		freeaddrinfo(asked);
	return found;
}

void standby_redirect(const struct method *m, const char *host, struct addrinfo *list)
{
	for (struct addrinfo *a = is_floating(m, host) ? list : NULL; a; a = a->ai_next) {
		struct sockaddr_in *v4 = (void *)a->ai_addr;
		struct sockaddr_in6 *v6 = (void *)a->ai_addr;
		const struct net_ip ip = ip_of(a);

		if (net_has_listener_on(&ip, ntohs(v4->sin_port))) /* both have the port in the same place */
			continue;
		if (a->ai_family == AF_INET)
			v4->sin_addr.s_addr = htonl(LOOPBACK_4);
		else
			v6->sin6_addr = in6addr_loopback;
	}
}

static bool listens_on_absent(const char *host, int port)
{
	struct addrinfo *list = look_up(host);
	bool found = false;

	for (const struct addrinfo *a = list; a && !found; a = a->ai_next) {
		const struct net_ip ip = ip_of(a);

		found = net_has_listener_on(&ip, port) && !net_ip_is_local(&ip);
	}
	if (list)
		freeaddrinfo(list);
	return found;
}

bool standby_is_out_of_reach(const struct method *m)
{
	_cleanup_(strlist_done) struct strlist ports = { 0 };

	if (m->resource->has.standby)
		method_list(m, "Port_list", &ports);
	FOR_ALL(port, ports)
		FOR_ALL(host, m->resource->standby.hosts)
			if (listens_on_absent(host, (int)strtol(port, NULL, 10)))
				return true;
	return false;
}

/* The argument of curl's --connect-to; NULL: the name is unknown, or the program listens only there. */
static const char *detour_to(const char *host, int port)
{
	struct addrinfo *list = look_up(host);
	const char *detour = list ? "'::[::1]:'" : NULL;
	bool is_direct = false;

	for (const struct addrinfo *a = list; a; a = a->ai_next) {
		const struct net_ip ip = ip_of(a);

		is_direct |= net_has_listener_on(&ip, port);
		detour = a->ai_family == AF_INET ? "::127.0.0.2:" : detour;
	}
	if (list)
		freeaddrinfo(list);
	return is_direct ? NULL : detour;
}

char *standby_probe_command(const struct method *m, const char *command)
{
	_cleanup_free_ char *url = m->resource->has.standby ? url_of_probe(command) : NULL;
	int port = 0;
	_cleanup_free_ char *host = url ? url_host(url, &port) : NULL;
	const char *detour;

	if (!host || !is_floating(m, host))
		return NULL;
	if (listens_on_absent(host, port))
		return xstrdup("true");
	detour = detour_to(host, port);
	return detour ? xasprintf(CURL "--connect-to %s %s", detour, command + strlen(CURL))
		      : xstrdup(command);
}
