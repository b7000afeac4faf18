/* The pg_hba.conf that the server reads: the rules of the cluster, those of the user, and Clients.
 *
 * A server does not start with a wrong rule, so it keeps only rules that it has checked.  If the user's rules
 * are wrong or cannot be read, the last good ones stay.  Without any, only the cluster gets in. */
#include <errno.h>
#include <nettle/sha2.h>
#include <signal.h>

#include "base/clock.h"
#include "base/digest.h"
#include "base/file.h"
#include "base/log.h"
#include "databases/engines/postgresql/hba.h"
#include "databases/engines/postgresql/peer.h"
#include "databases/engines/postgresql/pooler.h"
#include "databases/engines/postgresql/rules.h"

#define RETRY_MS 30000 /* a rule may be refused only because a host name does not resolve now */

/* Each text has rules of the user; NULL: none.  They outlast a server. */
static struct {
	char *in_force; /* NULL: only the cluster gets in */
	char *good;	/* the last ones that a server has accepted */
	char *tried;	/* the last ones that a server was started with before it had checked them */
	char *refused, *refusal;
	size_t refused_index;
	size_t own_lines; /* before the rules of the user, in the last file */
	int64_t retry_ms;
} known;

static void remember(char **place, const char *text)
{
	char *copy = text ? xstrdup(text) : NULL;

	free(*place);
	*place = copy;
}

static bool is_same(const char *a, const char *b)
{
	return a && b && streq(a, b);
}

/* ---- the good rules beyond a reboot; the first line names their database ---- */

static void load_good(const struct instance *in)
{
	_cleanup_free_ char *path = xasprintf(PG_STATE_DIR "/%s:access", in->m->rs), *text = NULL;
	_cleanup_free_ char *first = xasprintf("# %s\n", in->memory.identity);
	size_t len;

	if (!known.good && file_read(path, (size_t)2 * HBA_FILE_MAX, &text, &len, NULL) == 0)
		remember(&known.good, text_after(text, first));
}

static void save_good(const struct instance *in, const char *rules)
{
	_cleanup_free_ char *path = xasprintf(PG_STATE_DIR "/%s:access", in->m->rs);
	_cleanup_free_ char *text = xasprintf("# %s\n%s", in->memory.identity, rules);
	struct err err = { 0 };

	remember(&known.good, rules);
	if (file_write(path, text, strlen(text), 0600, true, &err) < 0)
		log_warn("%s", err.text);
}

/* ---- the file ---- */

static char *with_clients(const struct instance *in, const char *rules)
{
	_cleanup_(strlist_done) struct strlist clients = { 0 };
	struct buf text = { 0 };

	if (rules)
		method_list(in->m, "Clients", &clients);
	buf_puts(&text, rules ?: "");
	FOR_ALL(network, clients)
		if (!streq(network, "unedited"))
			buf_printf(&text, "host all all %s scram-sha-256\n", network);
		else if (hba_is_unedited(rules))
			buf_puts(&text, "host all all samenet scram-sha-256\n");
	return buf_take(&text);
}

/* A connection with replication=database counts as one to that database. */
static int write_file(const struct instance *in, const char *rules, struct err *err)
{
	_cleanup_free_ char *theirs = with_clients(in, rules), *of_peer = peer_access_rules(in);
	_cleanup_free_ char *of_pooler = pooler_server_rules(in, theirs);
	_cleanup_free_ char *text =
		xasprintf("# Written by the cluster.  To change the rules: cluster database set --access\n"
			  "local postgres \"%s\" peer\n"
			  "%s replication,postgres " REPLICATION_USER " all scram-sha-256\n"
			  "local all " REPLICATION_USER " reject\n"
			  "host all,replication " REPLICATION_USER " all reject\n%s%s%s",
			  in->user, pg_tls_rule_type(in), of_peer, of_pooler, theirs);

	known.own_lines = 0;
	for (size_t i = 0, end = strlen(text) - strlen(theirs); i < end; i++)
		known.own_lines += text[i] == '\n';
	return instance_write(in, "pg_hba.conf", text, err);
}

/* The start itself checks new rules.  If that server has not come far enough to say more, the next one
 * admits nobody until it has: the older rules may admit a client that the new ones reject. */
static void choose_for_start(const struct instance *in)
{
	_cleanup_(rules_done) struct rules wanted = { 0 };

	load_good(in);
	if (rules_read_wanted(in, &wanted, NULL) < 0 || is_same(wanted.bare.s, known.good) ||
	    is_same(wanted.bare.s, known.refused)) {
		remember(&known.in_force, known.good);
		return;
	}
	remember(&known.in_force, is_same(wanted.bare.s, known.tried) ? NULL : wanted.bare.s);
	remember(&known.tried, wanted.bare.s);
}

int pg_write_access(struct instance *in, struct err *err)
{
	if (!in->server)
		choose_for_start(in);
	return write_file(in, known.in_force, err);
}

/* ---- new rules for a running server ---- */

/* The view shows the file, not the rules in force.  A rule that has an error and a type is only useless. */
static int try_rules(struct instance *in, const char *rules, struct err *err)
{
	_cleanup_rows_ PGresult *row = NULL;
	int r = MIN(write_file(in, rules, err), 0);
	_cleanup_free_ char *sql =
		xasprintf("select line_number, error from pg_hba_file_rules where type is null"
			  " order by line_number <= %zu, 1 limit 1",
			  known.own_lines);

	r = r ?: pg_ask(in, sql, &row, err);
	if (r < 0)
		return err_prefix(err, r, "the server cannot check the new ones");
	remember(&known.refused, PQntuples(row) ? rules : NULL);
	if (!known.refused) {
		save_good(in, rules);
		return 0;
	}
	known.refused_index = strtoul(PQgetvalue(row, 0, 0), NULL, 10) - known.own_lines - 1;
	remember(&known.refusal, PQgetvalue(row, 0, 1));
	known.retry_ms = monotonic_ms() + RETRY_MS;
	return 0;
}

static int take_wanted(struct instance *in, bool *ret_tried, struct err *err)
{
	_cleanup_(rules_done) struct rules wanted = { 0 };
	int r = rules_read_wanted(in, &wanted, err);

	*ret_tried = r == 0 && !is_same(wanted.bare.s, known.good) &&
		     (!is_same(wanted.bare.s, known.refused) || monotonic_ms() >= known.retry_ms);
	if (*ret_tried && (r = try_rules(in, wanted.bare.s, err)) < 0)
		return is_same(wanted.bare.s, known.in_force) ? 0 : r;
	if (r == 0 && !is_same(wanted.bare.s, known.good))
		r = rules_blame(&wanted, known.refused_index, known.refusal, err);
	if (r == 0 || !known.in_force)
		remember(&known.in_force, known.good);
	return r;
}

static void set_digest(const struct instance *in, const char *text, struct findings *ret)
{
	uint8_t digest[(sizeof ret->access - 1) / 2];
	struct sha256_ctx sha;

	sha256_init(&sha);
	sha256_update(&sha, strlen(in->secret), (const uint8_t *)in->secret); /* rules may have passwords */
	sha256_update(&sha, strlen(text), (const uint8_t *)text);
	sha256_finish(&sha, sizeof digest, digest);
	for (size_t i = 0; i < sizeof digest; i++)
		text_printf(ret->access + 2 * i, 3, "%02x", digest[i]);
}

void pg_check_access(struct instance *in, struct findings *ret)
{
	struct err err = { 0 }, unwritten = { 0 };
	bool tried;
	int r = take_wanted(in, &tried, &err), written = write_file(in, known.in_force, &unwritten);
	_cleanup_free_ char *in_force = with_clients(in, known.in_force);

	if (written > 0 || (written == 0 && tried))
		(void)kill(in->server, SIGHUP);
	if (written < 0 || pooler_offer_rules(in, in_force, &unwritten) < 0)
		finding_add(ret->problem, "%s", unwritten.text);
	else if (r < 0 && r != -EINTR)
		finding_add(ret->problem, "%s until the access rules are corrected: %s",
			    known.in_force ? "the last good rules stay" : "no client can log in", err.text);
	set_digest(in, in_force, ret);
}
