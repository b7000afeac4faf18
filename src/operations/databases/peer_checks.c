#include "operations/databases/peer_checks.h"

#include <errno.h>
#include <inttypes.h>

#include "observe/events/databases.h"

const struct peer_server *peer_find_server(const struct peer_report *report, bool primary)
{
	FOR_ALL(server, report->servers)
		if ((primary ? server->is_primary : server->leads) &&
		    streq(server->identity, report->identity))
			return server;
	return NULL;
}

char *peer_explain_hosts(const struct peer_report *report)
{
	struct buf text = { 0 };

	FOR_ALL(server, report->servers)
		buf_printf(&text, "%s%s: %s", text.len ? "; " : "", server->host,
			   *server->error				? server->error
			   : !streq(server->identity, report->identity) ? "it has another database"
			   : server->is_primary				? "it is a primary"
			   : server->leads				? "it is a standby leader"
									: "it is a replica");
	return text.len ? buf_take(&text) : xstrdup("this node lacks the password of the peer");
}

char *peer_bytes_text(int64_t bytes)
{
	_cleanup_free_ char *number = xasprintf("%" PRId64, bytes);

	return bytes < 1024 ? xasprintf("%s bytes", number) : database_bytes_text(number);
}

const struct peer_server *peer_to_follow(const struct peer_report *report, struct err *err)
{
	const struct peer_server *primary = peer_find_server(report, true);
	_cleanup_free_ char *hosts = peer_explain_hosts(report);

	if (!primary)
		(void)err_set(err, -EAGAIN, "its peer has no primary of this database (%s)", hosts);
	else if (primary->timeline <= report->timeline)
		(void)err_set(err, -EINVAL,
			      "this side has timeline %" PRId64 ", and %s only %" PRId64
			      ", so that is the old side; run the command there",
			      report->timeline, primary->host, primary->timeline);
	else
		return primary;
	return NULL;
}

const struct peer_server *peer_to_hand_over(const struct peer_report *report, struct err *err)
{
	const struct peer_server *leader = peer_find_server(report, false) ?: &no_peer_server;
	_cleanup_free_ char *hosts = peer_explain_hosts(report),
			    *lag = peer_bytes_text(report->lsn - leader->lsn);

	if (!leader->ticket)
		(void)err_set(err, -EAGAIN, "its peer has no standby leader of this database (%s)", hosts);
	else if (!leader->has_our_password)
		(void)err_set(err, -EACCES,
			      "%s has another password, and could not log in here; give both sides the same "
			      "with cluster database set --peer-password-file",
			      leader->host);
	else if (!report->is_followed)
		(void)err_set(err, -EAGAIN,
			      "%s receives no WAL from this cluster; see cluster database status there",
			      leader->host);
	else if (*leader->obstacle)
		(void)err_set(err, -EAGAIN, "%s could not serve the clients: %s", leader->host,
			      leader->obstacle);
	else if (report->lsn - leader->lsn > HANDOVER_LAG)
		(void)err_set(err, -EAGAIN,
			      "%s lacks %s of the WAL, and clients would wait for that; try again later",
			      leader->host, lag);
	else
		return leader;
	return NULL;
}
