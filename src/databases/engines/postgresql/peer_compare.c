/* Compares a log that a peer may have written with that of the server to follow (rule 10).  A peer may use
 * the number of a timeline twice, so the last bytes are compared, too.  Needs only the right to replicate. */
#include <errno.h>
#include <inttypes.h>

#include "base/clock.h"
#include "databases/engines/postgresql/peer.h"

#define SEARCH_MS    1000 /* at a time; the keeper has other work */
#define STALE_MS     3000
#define XLOG_HEADER  25 /* of a message with log: 'w', two positions and a time */
#define FILE_IS_GONE "58P01"

static struct peer_search search;
static int64_t searched_ms, searched_seq;

void peer_compare_end(void)
{
	peer_search_end(&search);
}

/* ---- the server to follow; it is in pg.remote afterwards ---- */

static bool offers_handover(const struct instance *in, const struct server_facts *facts)
{
	return in->peer.leads && facts->in_recovery && facts->offer.ticket &&
	       facts->offer.ticket == method_int(in->m, "Ticket", 0);
}

static int find_peer(struct instance *in, struct server_facts *ret, struct err *err)
{
	int64_t end_ms = monotonic_ms() + SEARCH_MS;
	struct sounding *found;

	if (!in->peer.password)
		return err_set(err, -ENOENT, "%s", in->peer.trouble.text);
	if (!search.count || searched_seq != in->m->resource->seq ||
	    monotonic_ms() - searched_ms > STALE_MS) {
		peer_search_end(&search);
		peer_search_begin(in, &search);
		searched_seq = in->m->resource->seq;
	}
	while ((found = peer_search_next(in, &search, end_ms)) &&
	       (found->err.code || (found->facts.in_recovery && !offers_handover(in, &found->facts))))
		;
	searched_ms = monotonic_ms();
	if (!found) {
		peer_explain(&search, err);
		return -EAGAIN;
	}
	*ret = found->facts;
	pg_close(&pg.remote);
	pg.remote = TAKE_PTR(found->conn);
	pg.remote_node = PEER;
	free(in->names[PEER]);
	in->names[PEER] = xstrdup(found->host);
	peer_search_end(&search);
	return 0;
}

static int find_node(struct instance *in, uint32_t node, struct server_facts *ret, struct err *err)
{
	_cleanup_rows_ PGresult *row = NULL;
	int r = pg_connect_sender(in, node, err) ?: server_facts_read(in, &pg.remote, ret, err);

	if (r < 0)
		return r;
	if (in->peer.follows ? !ret->in_recovery || !ret->leads : ret->in_recovery)
		return err_set(err, -EAGAIN, "%s is not the %s yet", in->names[node],
			       in->peer.follows ? "standby leader" : "primary");
	r = pg_query(in, &pg.remote, "IDENTIFY_SYSTEM", PG_ANSWER_MS, &row, err);
	if (r == 0) {
		ret->timeline = strtoull(PQgetvalue(row, 0, 1), NULL, 10);
		ret->lsn = lsn_parse(PQgetvalue(row, 0, 2));
	}
	return r;
}

/* ---- the comparison ---- */

/* -ENOENT: it does not have that part of its log any more. */
static int fetch_log(struct instance *in, uint32_t timeline, const struct wal_tail *tail, char *to,
		     struct err *err)
{
	_cleanup_free_ char *start =
		xasprintf("START_REPLICATION PHYSICAL " LSN_FORMAT " TIMELINE %u", LSN(tail->from), timeline);
	int64_t end_ms = monotonic_ms() + PEER_ANSWER_MS;
	_cleanup_rows_ PGresult *result = NULL;
	int r = PQsendQuery(pg.remote, start) ? pg_next_result(in, pg.remote, end_ms, &result) : -EIO;
	size_t len = 0;

	while (r == 0 && len < tail->len && PQresultStatus(result) == PGRES_COPY_BOTH) {
		char *message = NULL;
		int n = PQgetCopyData(pg.remote, &message, true);

		if (n > XLOG_HEADER && *message == 'w') {
			size_t part = MIN((size_t)n - XLOG_HEADER, tail->len - len);

			memcpy(to + len, message + XLOG_HEADER, part);
			len += part;
		}
		PQfreemem(message);
		if (n == 0)
			r = pg_await_input(in, pg.remote, end_ms);
		if (n < 0) {
			PQclear(TAKE_PTR(result));
			r = pg_next_result(in, pg.remote, end_ms, &result) ?: -EIO;
		}
	}
	if (len == tail->len)
		return 0;
	if (streq(PQresultErrorField(result, PG_DIAG_SQLSTATE) ?: "", FILE_IS_GONE))
		return -ENOENT;
	return err_set(err, r ?: -EIO, "cannot read the WAL of %s: %s", in->names[pg.remote_node],
		       PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY) ?: "the connection has ended");
}

static int compare_content(struct instance *in, struct comparison *c, struct err *err)
{
	struct wal_tail tail;
	char theirs[sizeof tail.bytes];
	int r;

	{
		AS_USER(in);

		r = wal_read_tail(in->data_dir, (struct wal_end){ (uint32_t)c->own.major, c->own.minor },
				  MIN(c->own.minor, c->fork), &tail, err);
	}
	if (r < 0)
		return r;
	r = fetch_log(in, (uint32_t)c->own.major, &tail, theirs, err);
	pg_close(&pg.remote);
	if (r == -ENOENT) {
		c->fit = FIT_TOO_OLD;
		return 0;
	}
	if (r == 0 && memcmp(theirs, tail.bytes, tail.len) != 0) {
		c->fit = FIT_DIVERGED_FAR;
		c->fork = 0;
	}
	return r;
}

static int find_fork(struct instance *in, struct comparison *c, struct err *err)
{
	_cleanup_free_ char *command = xasprintf("TIMELINE_HISTORY %" PRIu64, c->primary.major);
	_cleanup_rows_ PGresult *row = NULL;
	int r;

	c->fork = c->own.major == c->primary.major ? c->primary.minor : 0;
	if (c->own.major >= c->primary.major)
		return 0;
	r = pg_query(in, &pg.remote, command, PEER_ANSWER_MS, &row, err);
	if (r == 0 && PQntuples(row))
		c->fork = history_end_of(PQgetvalue(row, 0, 1), (uint32_t)c->own.major);
	return r;
}

/* A server in recovery may only be behind.  A primary on an earlier timeline may have been replaced. */
static int check_not_ahead(const struct instance *in, uint32_t upstream, const struct server_facts *facts,
			   const struct comparison *c, struct err *err)
{
	bool later = c->own.major > c->primary.major;
	bool longer = c->own.major == c->primary.major && c->own.minor > c->primary.minor;

	if (!in->peer.follows || !(later || (longer && facts->in_recovery && upstream != PEER)))
		return 0;
	return err_set(err, -EAGAIN,
		       "this node has %s, and %s only %s; if that stays so: cluster database recopy -n %s %s",
		       c->own.text, in->names[upstream], c->primary.text, in->names[in->self], in->m->rs);
}

/* Only a cluster gives each timeline one history, and pg_rewind the rights that it needs. */
static int find_fit(struct instance *in, uint32_t upstream, const struct server_facts *facts,
		    struct comparison *c, struct err *err)
{
	int r = pg_position(in, &c->own, err);

	if (r == -ENODATA && in->memory.state != DATA_COMPLETE) {
		c->fit = FIT_TOO_OLD;
		return 0;
	}
	r = r ?: check_not_ahead(in, upstream, facts, c, err) ?: find_fork(in, c, err);
	if (r < 0)
		return r;
	if (c->own.minor <= c->fork || (c->offer.ticket && c->own.major == c->primary.major))
		return compare_content(in, c, err);
	c->fit = FIT_DIVERGED_FAR;
	if (!c->fork || c->own.major == c->primary.major || facts->in_recovery || !peer_is_cluster(in))
		return 0;
	c->fit = FIT_DIVERGED;
	return pg_check_rewind(in, facts->checkpoint_timeline == c->primary.major, err);
}

int peer_compare(struct instance *in, uint32_t upstream, bool own, struct comparison *ret, struct err *err)
{
	struct server_facts facts = { 0 };
	int r = upstream == PEER ? find_peer(in, &facts, err) : find_node(in, upstream, &facts, err);

	if (r < 0)
		return r;
	if (!own && pg.upstream == PEER) /* nothing follows that would free this WAL sender of the peer */
		pg_close(&pg.remote);
	*ret = (struct comparison){ .fit = FIT_FOLLOWS };
	pg_set_position(&ret->primary, facts.timeline, facts.lsn);
	if (upstream == PEER && facts.in_recovery) {
		ret->offer = facts.offer;
		pg_set_position(&ret->primary, facts.offer.major, facts.offer.minor);
	}
	text_printf(ret->identity, sizeof ret->identity, "%s", facts.identity);
	if (*in->memory.identity && (own || upstream == PEER) && pg_data_version(in) &&
	    !streq(facts.identity, in->memory.identity))
		return err_set(err, -EEXIST, "%s has another database than %s; %s", in->data_dir,
			       in->names[upstream],
			       upstream == PEER ? "if the peer was upgraded, create this database anew; else "
						  "correct the property Peer"
						: "move it away");
	return own ? find_fit(in, upstream, &facts, ret, err) : 0;
}
