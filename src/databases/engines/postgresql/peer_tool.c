/* The tool "peer": prints a PeerReport about this node and the hosts of the peer.  Its input has other hosts,
 * or nothing. */
#include <errno.h>
#include <stdio.h>

#include "base/shapes/commands.h"
#include "databases/engines/postgresql/peer.h"
#include "databases/instance/health.h"
#include "operations/databases/peer_checks.h"

#define CHECKPOINT_MS	      60000
#define CHECKPOINT_RECORD_MAX 168 /* with the header of a segment in the middle */

static json_t *server_json(struct instance *in, struct sounding *s)
{
	bool leads = !s->err.code && s->facts.in_recovery && s->facts.leads;
	_cleanup_free_ char *obstacle = leads && peer_is_cluster(in) && !method_bool(in->m, "Follows", false)
						? fitness_ask(in, &s->conn)
						: NULL;

	return peer_server_json(&(struct peer_server){ .host = s->host,
						       .error = s->err.code ? s->err.text : "",
						       .identity = s->facts.identity,
						       .is_primary = !s->err.code && !s->facts.in_recovery,
						       .leads = leads,
						       .obstacle = obstacle,
						       .ticket = s->facts.ticket,
						       .has_our_password = s->facts.has_our_password,
						       .timeline = (int64_t)s->facts.timeline,
						       .lsn = (int64_t)s->facts.lsn });
}

/* The redo point of a checkpoint is the checkpoint itself only at a shutdown.  A replica notes it on request.
 */
static bool ends_with_shutdown(struct instance *in, uint64_t end)
{
	struct control control;

	(void)pg_query(in, &pg.own, "checkpoint", CHECKPOINT_MS, NULL, NULL);
	control = pg_read_control(in);
	return control.checkpoint == control.redo && end - control.checkpoint <= CHECKPOINT_RECORD_MAX;
}

static int read_end(const struct instance *in, struct wal_end *ret, struct err *err)
{
	AS_USER(in);

	return wal_find_end(in->data_dir, 0, ret, err);
}

/* The peer is asked first, so a position that is not behind it has all that it had. */
static int make_report(struct instance *in, json_t **ret, struct err *err)
{
	static const char sql[] = "select to_char(pg_last_xact_replay_timestamp() at time zone 'UTC',"
				  " 'YYYY-MM-DD HH24:MI:SS \"UTC\"'), system_identifier,"
				  " exists (select from pg_stat_replication where usename = '" PEER_USER
				  "' and state = 'streaming')"
				  " from pg_control_system()";
	_cleanup_(peer_search_end) struct peer_search search = { 0 };
	_cleanup_json_ json_t *servers = json_array();
	_cleanup_free_ char *identity = NULL;
	_cleanup_rows_ PGresult *row = NULL;
	struct wal_end own = { 0 };
	bool answers = false;
	int r;

	r = peer_check_hosts(in, err);
	peer_load_password(in);
	if (r == 0 && in->peer.password)
		peer_search_begin(in, &search);
	peer_search_all(in, &search);
	for (size_t i = 0; i < search.count; i++) {
		ju_push(servers, server_json(in, &search.hosts[i]));
		answers |= !search.hosts[i].err.code && !search.hosts[i].facts.in_recovery;
	}
	in->server = keeper_report_read(method_str(in->m, "Role", "")).process;
	r = r ?: pg_ask(in, sql, &row, err) ?: read_end(in, &own, err);
	if (r < 0)
		return r;
	identity = xasprintf("%llu", strtoull(PQgetvalue(row, 0, 1), NULL, 10));
	*ret = ju_pack("{ss,sI,sI,ss,sb,sb,sO}", "identity", identity, "timeline", (json_int_t)own.timeline,
		       "lsn", (json_int_t)own.lsn, "last_commit", PQgetvalue(row, 0, 0), "ends_with_shutdown",
		       !answers && method_bool(in->m, "Follows", false) && ends_with_shutdown(in, own.lsn),
		       "is_followed", *PQgetvalue(row, 0, 2) == 't', "servers", servers);
	return 0;
}

int peer_tool_run(struct instance *in, struct err *err)
{
	_cleanup_json_ json_t *report = NULL;
	_cleanup_free_ char *text = NULL;
	int r;

	if (*method_str(in->m, "Input", ""))
		ju_set_str(in->m->given, "peer", method_str(in->m, "Input", ""));
	r = make_report(in, &report, err);
	if (r < 0)
		return r;
	text = ju_dump(report);
	(void)puts(text);
	return 0;
}

int peer_check_follow(struct instance *in, struct err *err)
{
	_cleanup_json_ json_t *json = NULL;
	int r = make_report(in, &json, err);
	_cleanup_shape_ const struct peer_report *report = peer_report_read(json);

	return r ?: peer_to_follow(report, err) ? 0 : -EINVAL;
}
