/* cluster database follow, handover and promote.  Each looks at the peer, and then changes the direction by
 * one commit.  The keepers do the rest (src/databases/shell/keeper_leader.c), so a second run only waits. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/random.h>
#include <time.h>

#include "base/clock.h"
#include "base/shapes/commands.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/databases/backup.h"
#include "cmd/groups/steps.h"
#include "databases/core/anchor.h"
#include "observe/events/databases.h"

#define LOOK_MS	 50
#define STUCK_MS 30000 /* a holder that is faulted so long will not mend by itself */
/* A promotion skips so many timelines: the peer may have used them without this cluster's knowing. */
#define UNSEEN_TIMELINES 100
#define HANDOVER_LAG	 (INT64_C(64) << 20) /* clients would wait while the follower fetches more */

struct turn {
	const struct cmdline *line;
	const char *verb, *name;
	struct objects objects;
	struct database db;
	const struct peer_report *report;
	const char *hosts; /* of the option, or else of the property */
};

static void turn_done(struct turn *t)
{
	objects_done(&t->objects);
	shape_free(t->report);
}

static int refuse(const struct turn *t, enum command_exit code, const char *fmt, ...) _printf_(3, 4);
static int refuse(const struct turn *t, enum command_exit code, const char *fmt, ...)
{
	_cleanup_free_ char *why = XFORMAT(fmt), *what = xasprintf("%s database %s", t->verb, t->name);

	return command_failed(t->line, code, what, why);
}

static const char *property(const struct turn *t, const char *name)
{
	return resource_prop(t->db.config, name)->value;
}

static const struct resource_on_node *holder(const struct database *db)
{
	return FIND(db->instances->nodes, node, db->primary ?: "") ?: &no_resource_on_node;
}

int database_need_peers(const struct cmdline *line, const struct objects *objects, const char *type)
{
	if (!type_fits(type, "PARHELION.postgresql_replica"))
		return command_failed(line, EXIT_INVALID, "use a peer",
				      "only PostgreSQL can follow a server outside the cluster");
	return client_need_level(line, "use a peer", objects->status, 3);
}

int database_add_peer_login(const struct cmdline *line, const struct objects *objects, const char *type,
			    struct strlist *words)
{
	const char *file = cmdline_get(line, OPT_PEER_PASSWORD), *user = cmdline_get(line, OPT_PEER_USER);
	_cleanup_free_ char *path = NULL;
	int r = file || user || cmdline_has(line, OPT_PEER) ? database_need_peers(line, objects, type)
							    : EXIT_OK;

	if (r == EXIT_OK && file)
		r = database_store_secret(line, file, cmdline_has(line, OPT_SHOW_ONLY), &path);
	if (path)
		step_property(words, "Peer_password_file", path);
	if (user)
		step_property(words, "Peer_user", user);
	return r;
}

static int turn_begin(struct turn *t, const struct cmdline *line, const char *verb)
{
	int r;

	*t = (struct turn){ .line = line, .verb = verb, .name = line->operands.v[0] };
	r = database_read(line, verb, &t->objects, &t->db)
		    ?: database_need_peers(line, &t->objects, t->db.config->type);
	if (r != EXIT_OK)
		return r;
	t->hosts = cmdline_get(line, OPT_PEER) ?: property(t, "Peer");
	if (*property(t, "Upgrade"))
		return refuse(t, EXIT_STATE, "its upgrade has not ended; see cluster database status");
	if (group_status(&t->objects, t->db.role_config->group)->suspended)
		return refuse(t, EXIT_STATE, "group %s is suspended; run: clrg resume %s",
			      t->db.role_config->group, t->db.role_config->group);
	return EXIT_OK;
}

static int look_at_peer(struct turn *t)
{
	_cleanup_free_ char *output = NULL;
	_cleanup_json_ json_t *json = NULL;
	bool ok = false;
	int r = database_need_primary(t->line, t->verb, &t->db)
			?: database_run_tool(t->line, "peer", t->db.primary, t->hosts, &ok, &output);

	if (r != EXIT_OK)
		return r;
	json = ok ? json_loads(output, 0, NULL) : NULL;
	if (!json)
		return refuse(t, EXIT_STATE, "%s", output);
	t->report = peer_report_read(json);
	return EXIT_OK;
}

/* What each host has said, if none is of the wanted kind. */
static char *explain_hosts(const struct turn *t)
{
	struct buf text = { 0 };

	FOR_ALL(server, t->report->servers)
		buf_printf(&text, "%s%s: %s", text.len ? "; " : "", server->host,
			   *server->error				   ? server->error
			   : !streq(server->identity, t->report->identity) ? "it has another database"
			   : server->is_primary				   ? "it is a primary"
			   : server->leads				   ? "it is a standby leader"
									   : "it is a replica");
	return text.len ? buf_take(&text) : xstrdup("this node lacks the password of the peer");
}

static const struct peer_server *find_server(const struct turn *t, bool primary)
{
	FOR_ALL(server, t->report->servers)
		if ((primary ? server->is_primary : server->leads) &&
		    streq(server->identity, t->report->identity))
			return server;
	return NULL;
}

static char *bytes_text(int64_t bytes)
{
	_cleanup_free_ char *number = xasprintf("%" PRId64, bytes);

	return bytes < 1024 ? xasprintf("%s bytes", number) : database_bytes_text(number);
}

static int confirm(const struct turn *t)
{
	if (cmdline_has(t->line, 'y') || cmdline_has(t->line, OPT_ONLY_PRINT) || cluster_ask_to_continue())
		return EXIT_OK;
	return refuse(t, EXIT_REFUSED, "it was not confirmed; nothing was changed");
}

static int commit(const struct turn *t, struct strlist *words)
{
	strlist_add(words, t->name);
	steps_begin(t->line);
	return steps_end(t->line, step_run(t->line, words)) ? EXIT_NUMBER + 1 : EXIT_OK;
}

/* ---- waiting ---- */

static bool has_turned(const struct database *db)
{
	const struct resource_on_node *on = holder(db);

	return database_follows(db) ? streq(instance_value(on, "peer"), "streaming") &&
					      streq(instance_value(on, "complete"), "yes")
				    : streq(instance_value(on, "role"), "primary");
}

static int await_turn(struct turn *t)
{
	_cleanup_free_ char *said = xstrdup("");

	for (int64_t good_ms = monotonic_ms();;) {
		int r = database_read(t->line, "wait for", &t->objects, &t->db);
		const struct resource_on_node *on = r == EXIT_OK ? holder(&t->db) : NULL;
		_cleanup_free_ char *text = NULL;

		if (!on || has_turned(&t->db))
			return r;
		text = instance_progress(on);
		if (*text && !streq(on->status, "UNKNOWN") && !streq(instance_value(on, "role"), "primary") &&
		    !streq(said, text)) {
			(void)printf("  %s: %s\n", on->node, text);
			(void)fflush(stdout);
			free(said);
			said = xstrdup(text);
		}
		good_ms = streq(on->status, "FAULTED") || !t->db.primary ? good_ms : monotonic_ms();
		if (monotonic_ms() - good_ms > STUCK_MS || !database_pause(t->line, LOOK_MS))
			return refuse(
				t, EXIT_TIMEOUT,
				"that is not done yet; the cluster goes on, see cluster database status");
	}
}

static int finish(struct turn *t)
{
	int r;

	if (cmdline_has(t->line, OPT_ONLY_PRINT))
		return EXIT_OK;
	r = await_turn(t) ?: database_await_replicas(t->line, NULL);
	if (r == EXIT_OK && database_follows(&t->db))
		(void)printf("Database %s is read-only, and follows %s.\n", t->name,
			     instance_value(holder(&t->db), "upstream"));
	else if (r == EXIT_OK)
		(void)printf("Database %s is writable; its primary is %s.\n", t->name, t->db.primary);
	return r;
}

/* ---- follow and handover ---- */

void database_add_following(struct strlist *words, const char *hosts)
{
	_cleanup_free_ char *ticket = NULL;
	uint32_t random = 0;

	if (getrandom(&random, sizeof random, 0) != sizeof random)
		random = (uint32_t)realtime_ms();
	ticket = xasprintf("%" PRIu32, random % INT32_MAX + 1);
	step_property(words, "Follows", "TRUE");
	step_property(words, "Peer", hosts);
	step_property(words, "Ticket", ticket);
}

static int need_link(const struct turn *t)
{
	if (!*property(t, "Peer_password_file"))
		return refuse(t, EXIT_STATE,
			      "it has no password for a peer; run: cluster database set --peer-password-file "
			      "FILE %s",
			      t->name);
	return *t->hosts ? EXIT_OK
			 : refuse(t, EXIT_USAGE, "its peer is not known; name its hosts with --peer");
}

static int begin_following(const struct turn *t, const char *handover)
{
	struct strlist words = { 0 };

	step_words(&words, "clresource set");
	database_add_following(&words, t->hosts);
	step_property(&words, "Handover", handover);
	return commit(t, &words);
}

static int check_follow(const struct turn *t)
{
	const struct peer_server *primary = find_server(t, true);
	_cleanup_free_ char *hosts = explain_hosts(t);

	if (!primary)
		return refuse(t, EXIT_STATE, "its peer has no primary of this database (%s)", hosts);
	if (primary->timeline <= t->report->timeline)
		return refuse(t, EXIT_STATE,
			      "this side has timeline %" PRId64 ", and %s only %" PRId64
			      ", so that is the old side; run the command there",
			      t->report->timeline, primary->host, primary->timeline);
	(void)printf("%s is a primary on timeline %" PRId64
		     ".  Database %s will be read-only, and follow it.\n"
		     "Commits that only this side has will be taken back.  Their log is kept in %s.diverged "
		     "on each node.\n",
		     primary->host, primary->timeline, t->name, property(t, "Data_dir"));
	return confirm(t);
}

int cluster_database_follow(const struct cmdline *line)
{
	_cleanup_(turn_done) struct turn t;
	int r = turn_begin(&t, line, "demote") ?: need_link(&t);

	if (r == EXIT_OK && database_follows(&t.db) && !streq(t.hosts, property(&t, "Peer")))
		return refuse(&t, EXIT_STATE,
			      "it follows %s already; for other hosts: cluster database set -p Peer=HOST %s",
			      property(&t, "Peer"), t.name);
	if (r == EXIT_OK && !database_follows(&t.db))
		r = look_at_peer(&t) ?: check_follow(&t) ?: begin_following(&t, "");
	return r ?: finish(&t);
}

static int check_handover(const struct turn *t, const struct peer_server *leader)
{
	_cleanup_free_ char *hosts = explain_hosts(t),
			    *lag = bytes_text(t->report->lsn - (leader ? leader->lsn : 0));

	if (!leader || !leader->ticket)
		return refuse(t, EXIT_STATE, "its peer has no standby leader of this database (%s)", hosts);
	if (!leader->has_our_password)
		return refuse(t, EXIT_STATE,
			      "%s has another password, and could not log in here; give both sides the same "
			      "with cluster database set --peer-password-file",
			      leader->host);
	if (!t->report->is_followed)
		return refuse(t, EXIT_STATE,
			      "%s does not get the log of this side; see cluster database status there",
			      leader->host);
	if (t->report->lsn - leader->lsn > HANDOVER_LAG)
		return refuse(t, EXIT_STATE,
			      "%s lacks %s of the log, and clients would wait for that; try again later",
			      leader->host, lag);
	if (*instance_value(holder(&t->db), "left_behind"))
		command_note(t->line, "Warning: by a handover, database %s would lose %s", t->name,
			     instance_value(holder(&t->db), "left_behind"));
	if (strtol(instance_value(holder(&t->db), "slots"), NULL, 10))
		command_note(t->line, "Warning: replication slots stay on this side; their consumers get "
				      "nothing from the new primary");
	(void)printf("%s will become the primary when it has all commits.  This side will follow it.\n",
		     leader->host);
	return EXIT_OK;
}

/* The tool has read the timeline after this command has read the term, so the anchor is never too low. */
static int hand_over(struct turn *t)
{
	const struct peer_server *leader;
	_cleanup_free_ char *handover = NULL;
	int r = look_at_peer(t);

	if (r != EXIT_OK)
		return r;
	leader = find_server(t, false);
	r = check_handover(t, leader);
	if (r != EXIT_OK || !leader)
		return r;
	handover = anchor_format(
		(struct anchor){ leader->ticket, t->report->timeline, t->db.role->election.record.term });
	backup_flush(t->line, &t->db);
	return begin_following(t, handover);
}

int cluster_database_handover(const struct cmdline *line)
{
	_cleanup_(turn_done) struct turn t;
	int r = turn_begin(&t, line, "hand over");

	if (r != EXIT_OK)
		return r;
	if (database_follows(&t.db))
		return *property(&t, "Handover")
			       ? finish(&t)
			       : refuse(&t, EXIT_STATE,
					"it is a follower; run the command in the cluster of the primary");
	if (!streq(property(&t, "Peer_user"), "parhelion_peer"))
		return refuse(&t, EXIT_STATE,
			      "its peer is no cluster of this kind; let that one follow anew, with "
			      "Peer_user=parhelion_peer on both sides");
	return need_link(&t) ?: hand_over(&t) ?: finish(&t);
}

/* ---- promote ---- */

static void print_living_peer(const struct turn *t, const struct peer_server *primary)
{
	int64_t lacks = primary->lsn - t->report->lsn;
	_cleanup_free_ char *bytes = bytes_text(lacks);

	(void)printf("%s is still a primary.  ", primary->host);
	if (primary->timeline != t->report->timeline)
		(void)printf("It has timeline %" PRId64 ", and this copy %" PRId64
			     ", so the loss is not known.\n",
			     primary->timeline, t->report->timeline);
	else if (lacks > 0)
		(void)printf("This copy lacks %s of its log.\n", bytes);
	else
		(void)printf("This copy has all that it had a moment ago.\n");
	(void)printf(
		"Both will be writable, and its later commits will not arrive here.  To lose nothing, %s.\n",
		streq(property(t, "Peer_user"), "parhelion_peer") ? "run cluster database handover there"
								  : "shut it down first");
}

static void print_silent_peer(const struct turn *t)
{
	const time_t lost_at = strtoll(instance_value(holder(&t->db), "peer_lost_at"), NULL, 10);
	_cleanup_free_ char *hosts = explain_hosts(t);
	char when[32];
	struct tm utc;

	(void)printf("The peer has no primary that answers (%s).\n", hosts);
	if (lost_at && strftime(when, sizeof when, "%F %T", gmtime_r(&lost_at, &utc)))
		(void)printf("%s noticed at %s UTC that its log had stopped.\n", t->db.primary, when);
	if (t->report->ends_with_shutdown)
		(void)printf("The log ends with a clean shutdown.  Nothing is lost, unless the peer has had "
			     "a primary since.\n");
	else
		(void)printf(
			"Commits that the peer has made after that position are lost; how many is not "
			"known.\n"
			"If only the line is cut, the peer is still writable.  Keep its clients away.\n");
	if (*property(t, "Handover") && !lost_at)
		(void)printf("This side has handed over.  If the peer has become the primary by that, both "
			     "will be writable.\n");
}

static int promote(struct turn *t)
{
	const struct peer_server *primary = find_server(t, true);
	const struct anchor last = anchor_parse(property(t, "Promotion"));
	_cleanup_free_ char *promotion = NULL;
	struct strlist words = { 0 };
	int r;

	if (!streq(instance_value(holder(&t->db), "complete"), "yes"))
		return refuse(t, EXIT_STATE, "the copy on %s is not complete; see cluster database status",
			      t->db.primary);
	(void)printf("Database %s has the log up to %X/%X on timeline %" PRId64 "; %s%s.\n", t->name,
		     (unsigned)(t->report->lsn >> 32), (unsigned)t->report->lsn, t->report->timeline,
		     *t->report->last_commit ? "its last commit is of "
					     : "the time of its last commit is not known",
		     t->report->last_commit);
	if (primary)
		print_living_peer(t, primary);
	else
		print_silent_peer(t);
	r = confirm(t);
	if (r != EXIT_OK)
		return r;
	promotion = anchor_format((struct anchor){
		last.id + 1, MAX(t->report->timeline, primary ? primary->timeline : 0) + UNSEEN_TIMELINES,
		t->db.role->election.record.term });
	step_words(&words, "clresource set -p Follows=FALSE -p Handover= -p Ticket=0");
	step_property(&words, "Promotion", promotion);
	return commit(t, &words);
}

int cluster_database_promote(const struct cmdline *line)
{
	_cleanup_(turn_done) struct turn t;
	int r = turn_begin(&t, line, "promote");

	if (r == EXIT_OK && database_follows(&t.db))
		r = look_at_peer(&t) ?: promote(&t);
	else if (r == EXIT_OK && !*property(&t, "Promotion"))
		return refuse(&t, EXIT_STATE,
			      "it follows no peer; to move its primary: cluster database switch %s", t.name);
	return r ?: finish(&t);
}
