/* The link to the peer: how this server logs in there, and how it lets the peer in. */
#include <errno.h>
#include <inttypes.h>
#include <nettle/sha2.h>

#include "base/clock.h"
#include "base/digest.h"
#include "databases/engines/postgresql/peer.h"

#define HOST_LETTERS   "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_:"
#define ABSENT_TOLD_MS 10000

const char *pg_replication_user(const struct instance *in)
{
	return in->peer.follows ? method_str(in->m, "Peer_user", "") : REPLICATION_USER;
}

const char *pg_replication_password(const struct instance *in)
{
	return in->peer.follows ? in->peer.password ?: "" : in->secret;
}

/* ---- outwards ---- */

char *peer_split(const struct instance *in, const char *item, int *ret_port)
{
	bool brackets = *item == '[';
	const char *colon = strchr(item, ':'), *host = item + brackets;
	size_t len = brackets				    ? strcspn(host, "]")
		     : colon && colon == strrchr(item, ':') ? (size_t)(colon - item)
							    : strlen(item);
	const char *rest = host + len + (brackets && host[len]);

	*ret_port = in->port;
	if (!len || strspn(host, HOST_LETTERS) < len || (brackets && !host[len]) ||
	    (*rest && (*rest != ':' || number_parse(rest + 1, 1, UINT16_MAX, ret_port) < 0)))
		return NULL;
	return xstrndup(host, len);
}

/* The name of the application is never that of a node, because commits of the peer might wait for that. */
char *peer_conninfo(const struct instance *in, const char *item, const char *application)
{
	const char *authority = method_str(in->m, "Peer_ca_file", "");
	/* With channel binding the server proves that it knows the password. */
	bool needs_binding =
		peer_is_cluster(in) || (!*authority && method_bool(in->m, "Peer_encryption", true));
	int port;
	_cleanup_free_ char *host = peer_split(in, item, &port);

	return xasprintf("host=%s port=%d user=%s dbname=postgres gssencmode=disable connect_timeout=5 "
			 "keepalives_idle=6 keepalives_interval=2 keepalives_count=3 tcp_user_timeout=12000 "
			 "application_name=peer:%s%s sslmode=%s%s%s",
			 host ?: "?", port, method_str(in->m, "Peer_user", ""), in->names[in->self],
			 application,
			 *authority				       ? "verify-full sslrootcert="
			 : method_bool(in->m, "Peer_encryption", true) ? "require"
								       : "disable",
			 authority, needs_binding ? " channel_binding=require" : "");
}

PGconn *peer_start_login(const struct instance *in, const char *item, const char *application)
{
	static const char *const keys[] = { "dbname", "password", "options", "replication", NULL };
	_cleanup_free_ char *conninfo = peer_conninfo(in, item, application);

	return PQconnectStartParams(
		keys,
		(const char *const[]){ conninfo, in->peer.password, "-c search_path=pg_catalog", "database" },
		1);
}

/* ---- inwards ---- */

int peer_add_defaults(const struct instance *in, struct buf *text, struct err *err)
{
	_cleanup_free_ char *usual = xasprintf("%s/server.crt", in->data_dir);

	return peer_is_cluster(in) && access(usual, F_OK) < 0 ? pg_add_own_certificate(in, text, err) : 0;
}

/* Every user can read the digest, so only the long random password between clusters gets one. */
char *peer_password_digest(const struct instance *in)
{
	struct sha256_ctx sha;
	uint8_t digest[8];
	struct buf text = { 0 };

	if (!peer_is_cluster(in) || !in->peer.password)
		return xstrdup("");
	sha256_init(&sha);
	sha256_update(&sha, strlen(in->peer.password), (const uint8_t *)in->peer.password);
	sha256_finish(&sha, sizeof digest, digest);
	for (size_t i = 0; i < sizeof digest; i++)
		buf_printf(&text, "%02x", digest[i]);
	return buf_take(&text);
}

/* Other servers read the settings parhelion.*; see peer_search.c. */
void peer_add_settings(const struct instance *in, struct buf *text)
{
	bool leads = in->peer.leads && in->memory.state == DATA_COMPLETE;
	const struct offer offer = leads ? in->peer.offer : (struct offer){ 0 };
	_cleanup_free_ char *digest = peer_password_digest(in);

	if (in->is_superseded)
		pg_add_line(text, "default_transaction_read_only", "on");
	if (peer_is_cluster(in))
		pg_add_line(text, "ssl", "on");
	if (!*method_str(in->m, "Peer_password_file", ""))
		return;
	pg_add_line(text, "parhelion.digest", digest);
	fitness_add_setting(text);
	pg_add_line(text, "parhelion.knows_peer", *method_str(in->m, "Peer", "") ? "yes" : "no");
	pg_add_line(text, "parhelion.leads", leads ? "yes" : "no");
	buf_printf(text, "parhelion.ticket = '%" PRId64 "'\n", method_int(in->m, "Ticket", 0));
	buf_printf(text, "parhelion.offer = '%" PRId64 " %" PRIu64 " %" PRIu64 " %" PRIu64 "'\n",
		   offer.ticket, offer.major, offer.minor, offer.next_major);
}

/* Where the connections of the other nodes come from.  On a public network that is not known. */
static void list_node_networks(const struct instance *in, struct strlist *ret)
{
	_cleanup_free_ char *own = instance_private_host(in, in->self);

	if (!own || !strieq(method_str(in->m, "Network", ""), "INTERCONNECT")) {
		strlist_add(ret, "all");
		return;
	}
	strlist_take(ret, xasprintf("%.*s.0.0/16", (int)(strchr(strchr(own, '.') + 1, '.') - own), own));
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++) {
		_cleanup_free_ char *detour = in->names[id] ? instance_detour(in, id) : NULL;

		if (detour)
			strlist_take(ret, xasprintf("%s/%d", detour, strchr(detour, ':') ? 128 : 32));
	}
}

/* The user of a foreign server is not ours, so only the nodes may use it.  The method md5 takes both kinds of
 * stored passwords. */
char *peer_access_rules(const struct instance *in)
{
	_cleanup_(strlist_done) struct strlist networks = { 0 };
	struct buf text = { 0 };

	if (peer_is_cluster(in))
		buf_puts(&text, "hostssl replication,postgres " PEER_USER " all scram-sha-256\n");
	else if (method_bool(in->m, "Follows", false))
		list_node_networks(in, &networks);
	FOR_ALL(network, networks)
		buf_printf(&text, "%s replication,postgres \"%s\" %s md5\n", pg_tls_rule_type(in),
			   method_str(in->m, "Peer_user", ""), network);
	buf_puts(&text, "local all,replication " PEER_USER " reject\nhost all,replication " PEER_USER
			" all reject\n");
	return buf_take(&text);
}

/* PEER_USER gets the rights of REPLICATION_USER, whose place it takes when the database follows. */
static int set_up_user(struct instance *in, const char *stored, struct err *err)
{
	static char *verifier, *password;
	_cleanup_free_ char *sql = NULL, *settings = NULL;

	if (!password || !streq(password, in->peer.password)) {
		free(password);
		free(verifier);
		verifier = pg_scram_verifier(in->peer.password);
		password = verifier ? xstrdup(in->peer.password) : NULL;
	}
	if (!verifier)
		return err_set(err, -EIO, "cannot encrypt the password of the peer");
	if (stored && streq(stored, verifier))
		return 0;
	settings = pg_role_settings(in, PEER_USER);
	sql = xasprintf("%s role " PEER_USER " login replication connection limit -1 valid until 'infinity'"
			" password '%s'%s; grant execute on function " PG_COPY_FUNCTIONS " to " PEER_USER ";"
			"grant connect on database postgres to " PEER_USER,
			stored ? "alter" : "create", verifier, settings);
	return pg_ask(in, sql, NULL, err);
}

static int64_t absent_ms; /* since when no follower gets the log of this primary */

static void note_follower(struct instance *in, bool streams, struct findings *ret)
{
	absent_ms = streams ? 0 : absent_ms ?: monotonic_ms();
	in->report.follower = streams ? PEER_STREAMING : PEER_ABSENT;
	if (streams || !*method_str(in->m, "Peer", ""))
		peer_sounding_end();
	if (*method_str(in->m, "Peer", "") && !in->is_superseded && absent_ms &&
	    monotonic_ms() - absent_ms > ABSENT_TOLD_MS)
		finding_add(
			ret->problem,
			"its peer does not follow it.  If the peer is writable, too, run cluster database "
			"follow on the peer.  If the peer is gone, run: cluster database set -p Peer= %s",
			in->m->rs);
}

int peer_maintain(struct instance *in, bool primary, struct findings *ret, struct err *err)
{
	static const char look[] =
		"select case when rolcanlogin and rolreplication then coalesce(rolpassword, '') else '' end,"
		" exists (select from pg_stat_replication where usename = rolname and state = 'streaming')"
		" from pg_authid where rolname = '" PEER_USER "'";
	static const char dismiss[] =
		"alter role " PEER_USER " nologin password null;"
		"select pg_terminate_backend(pid) from pg_stat_activity where usename = '" PEER_USER "'";
	_cleanup_rows_ PGresult *row = NULL;
	const char *stored;
	int r;

	if (in->peer.trouble.code)
		finding_add(ret->problem, "%s; give it again with cluster database set --peer-password-file",
			    in->peer.trouble.text);
	if (!primary || !peer_is_cluster(in)) {
		in->report.follower = PEER_NONE;
		peer_sounding_end();
		absent_ms = 0;
	}
	if (!primary && in->peer.leads && peer_is_cluster(in))
		peer_tell_hosts(in);
	else
		peer_end_telling();
	if (!primary)
		return in->peer.leads && peer_is_cluster(in) ? fitness_answer(in, err) : 0;
	r = pg_recall(in, look, &row, err);
	if (r < 0)
		return r;
	stored = PQntuples(row) ? PQgetvalue(row, 0, 0) : NULL;
	if (!peer_is_cluster(in))
		return stored && *stored ? pg_ask(in, dismiss, NULL, err) : 0;
	note_follower(in, stored && *PQgetvalue(row, 0, 1) == 't', ret);
	return peer_hear_hosts(in, ret, err) ?: in->peer.password ? set_up_user(in, stored, err) : 0;
}
