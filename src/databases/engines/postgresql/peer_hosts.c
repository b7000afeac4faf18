/* A follower tells its peer where to find it, so that the peer can notice a promotion.
 *
 * The clusters share only the link.  So the standby leader keeps a session there whose last query has its
 * hosts, until the setting parhelion.knows_peer says that the primary has stored them. */
#include <arpa/inet.h>

#include "api/lib/ask.h"
#include "api/lib/hosts.h"
#include "base/clock.h"
#include "databases/engines/postgresql/peer.h"

#define QUERY "select current_setting('parhelion.knows_peer', true) -- hosts: "

constexpr int64_t AGAIN_MS = 60000;

/* ---- the standby leader ---- */

static struct {
	PGconn *conn;
	char *query;
	int64_t after_ms;
} told;

/* The peer may not be able to resolve our names. */
static void add_address(const struct instance *in, const struct sockaddr *address, socklen_t len,
			struct strlist *hosts)
{
	char text[INET6_ADDRSTRLEN];

	if (hosts->n < PEER_HOSTS_MAX &&
	    getnameinfo(address, len, text, sizeof text, NULL, 0, NI_NUMERICHOST) == 0 &&
	    !text_after(text, "127.") && !streq(text, "::1"))
		strlist_take(hosts, xasprintf(strchr(text, ':') ? "[%s]:%d" : "%s:%d", text, in->port));
}

static void add_host(const struct instance *in, const char *name, int family, struct strlist *hosts)
{
	struct addrinfo *found;

	if (hosts_look_up(name, NULL, &(struct addrinfo){ .ai_family = family, .ai_socktype = SOCK_STREAM },
			  &found) != 0)
		return;
	add_address(in, found->ai_addr, found->ai_addrlen, hosts);
	freeaddrinfo(found);
}

/* The address of the writers, or else those of the nodes. */
static char *list_hosts(const struct instance *in)
{
	_cleanup_free_ char *name = xasprintf("%s-ip", in->m->rs);
	_cleanup_shape_ const struct get_resource_reply *writers = NULL;
	_cleanup_(strlist_done) struct strlist hosts = { 0 };
	struct sockaddr_storage own = { 0 };
	socklen_t len = sizeof own;

	(void)getsockname(PQsocket(told.conn), (struct sockaddr *)&own, &len);
	if (ASK_READ("GetResource", ju_pack("{ss}", "resource", name), get_resource_reply, &writers, NULL) ==
	    SCHA_ERR_NOERR)
		add_host(in, (FIND(writers->properties, name, "HostnameList") ?: &no_property)->value,
			 own.ss_family, &hosts);
	if (hosts.n)
		return xstrdup(hosts.v[0]);
	add_address(in, (struct sockaddr *)&own, len, &hosts);
	FOR_ALL(on, in->m->resource->nodes)
		if (instance_node(in, on->node) != in->self)
			add_host(in, on->node, own.ss_family, &hosts);
	return strlist_join(&hosts, ",");
}

void peer_end_telling(void)
{
	pg_close(&told.conn);
	free(TAKE_PTR(told.query));
}

void peer_tell_hosts(struct instance *in)
{
	_cleanup_rows_ PGresult *row = NULL;

	if (!told.conn) {
		_cleanup_free_ char *hosts = NULL;

		if (monotonic_ms() < told.after_ms || !pg.upstream || pg.hurries)
			return;
		told.after_ms = monotonic_ms() + PEER_ANSWER_MS;
		if (pg_connect_peer(in, ":hosts", &told.conn, NULL) < 0)
			return;
		hosts = list_hosts(in);
		told.query = xasprintf(QUERY "%s", hosts);
	}
	if (pg_query(in, &told.conn, told.query, PG_ANSWER_MS, &row, NULL) < 0) {
		peer_end_telling();
	} else if (!PQntuples(row) || !streq(PQgetvalue(row, 0, 0), "no")) {
		peer_end_telling();
		told.after_ms = monotonic_ms() + AGAIN_MS;
	}
}

/* ---- the primary ---- */

int peer_hear_hosts(struct instance *in, struct findings *ret, struct err *err)
{
	static const char sql[] =
		"select query from pg_stat_activity where usename = '" PEER_USER "'"
		" and application_name like '%:hosts' and starts_with(query, $$" QUERY "$$)";
	_cleanup_rows_ PGresult *row = NULL;
	int r = *method_str(in->m, "Peer", "") ? 0 : pg_ask(in, sql, &row, err);

	if (row && PQntuples(row))
		finding_add(ret->peer_hosts, "%s", PQgetvalue(row, 0, 0) + strlen(QUERY));
	return r;
}
