/* cluster database follow, handover and promote: each looks at the peer, says what will happen, and begins
 * its operation. */
#include <inttypes.h>
#include <stdio.h>
#include <sys/random.h>
#include <time.h>

#include "base/clock.h"
#include "base/shapes/commands.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/databases/operation.h"
#include "cmd/groups/steps.h"
#include "databases/core/anchor.h"
#include "operations/databases/peer_checks.h"

#define LOOK_MS	    200
#define OLD_COPY_MS 40000
/* A promotion skips so many timelines: the peer may have used them without this cluster's knowing. */
#define UNSEEN_TIMELINES 100

struct turn {
	const struct cmdline *line;
	const char *verb, *name;
	struct objects objects;
	struct database_view db;
	const struct peer_report *report;
	const char *hosts; /* of the option, or else of the property */
	struct operation_order order;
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

static struct instance_report holder(const struct turn *t)
{
	return database_report(&t->db, t->db.primary);
}

int database_need_peers(const struct cmdline *line, const struct engine_profile *engine)
{
	if (engine->lacks.peer)
		return command_failed(line, EXIT_INVALID, "use a peer", engine->lacks.peer);
	return EXIT_OK;
}

int database_add_peer_login(const struct cmdline *line, const struct engine_profile *engine,
			    struct strlist *words)
{
	const char *file = cmdline_get(line, OPT_PEER_PASSWORD), *user = cmdline_get(line, OPT_PEER_USER);
	_cleanup_free_ char *path = NULL;
	int r = file || user || cmdline_has(line, OPT_PEER) ? database_need_peers(line, engine) : EXIT_OK;

	if (r == EXIT_OK && file)
		r = database_store_secret(line, file, cmdline_has(line, OPT_SHOW_ONLY), &path);
	if (path)
		step_property(words, "Peer_password_file", path);
	if (user)
		step_property(words, "Peer_user", user);
	return r;
}

static int check_database(const struct turn *t)
{
	if (*property(t, "Upgrade"))
		return refuse(t, EXIT_STATE, "its upgrade has not ended; see cluster database status");
	if (group_status(&t->objects, t->db.role_config->group)->suspended)
		return refuse(t, EXIT_STATE, "group %s is suspended; run: clrg resume %s",
			      t->db.role_config->group, t->db.role_config->group);
	return EXIT_OK;
}

/* In a disaster, no operation that waits for the peer may keep a person from turning the database. */
static int run_turn(const struct cmdline *given, const struct operation_kind *kind,
		    int (*run)(struct turn *t))
{
	const struct cmdline line = cmdline_without_deadline(given);
	_cleanup_(turn_done) struct turn t = { &line, kind->verb, line.operands.v[0], .order.kind = kind };
	int r = database_read(&line, t.verb, &t.objects, &t.db)
			?: database_need_peers(&line, database_engine(&t.db));

	if (r != EXIT_OK)
		return r;
	t.order.goal = t.hosts = cmdline_get(&line, OPT_PEER) ?: property(&t, "Peer");
	t.order.replaces = kind == &operation_promote && database_follows(&t.db);
	return operation_preempts(&line, &t.db, &t.order, &r) ? r : check_database(&t) ?: run(&t);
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

static int confirm(const struct turn *t)
{
	if (cmdline_has(t->line, 'y') || cmdline_has(t->line, OPT_ONLY_PRINT) || cluster_ask_to_continue())
		return EXIT_OK;
	return refuse(t, EXIT_REFUSED, "it was not confirmed; nothing was changed");
}

/* A dry run has Validate check the change that the operation would commit. */
static int check_change(const struct turn *t, struct strlist *words)
{
	strlist_add(words, t->name);
	steps_begin(t->line);
	return steps_end(t->line, step_run(t->line, words)) ? EXIT_NUMBER + 1 : EXIT_OK;
}

/* The direction is right already, so the operation only waits. */
static int finish(const struct turn *t)
{
	const struct follow_facts facts = { .hosts = t->hosts };
	struct operation_order order = t->order;

	if (order.kind != &operation_promote)
		order.facts = ORDER_FACTS(follow_facts, &facts);
	return cmdline_has(t->line, OPT_ONLY_PRINT) ? EXIT_OK : operation_run(t->line, &t->db, &order);
}

/* ---- follow and handover ---- */

static char *new_ticket(void)
{
	uint32_t random = 0;

	if (getrandom(&random, sizeof random, 0) != sizeof random)
		random = (uint32_t)realtime_ms();
	return xasprintf("%" PRIu32, random % INT32_MAX + 1);
}

void database_add_following(struct strlist *words, const char *hosts)
{
	_cleanup_free_ char *ticket = new_ticket();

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
	_cleanup_free_ char *ticket = new_ticket();
	const struct follow_facts facts = { .hosts = t->hosts, .ticket = ticket };
	struct operation_order order = t->order;
	struct strlist words = { 0 };

	order.facts = ORDER_FACTS(follow_facts, &facts);
	if (!cmdline_has(t->line, OPT_ONLY_PRINT))
		return operation_run(t->line, &t->db, &order);
	step_words(&words, "clresource set");
	database_add_following(&words, t->hosts);
	step_property(&words, "Handover", handover);
	return check_change(t, &words);
}

static int check_follow(const struct turn *t)
{
	struct err err = { 0 };
	const struct peer_server *primary = peer_to_follow(t->report, &err);

	if (!primary)
		return refuse(t, EXIT_STATE, "%s", err.text);
	(void)printf("%s is a primary on timeline %" PRId64
		     ".  Database %s will be read-only, and follow it.\n"
		     "Commits that only this side has will be taken back.  Their log is kept in %s.diverged "
		     "on each node.\n",
		     primary->host, primary->timeline, t->name, property(t, "Data_dir"));
	return confirm(t);
}

static int follow(struct turn *t)
{
	int r = need_link(t);

	if (r != EXIT_OK || !database_follows(&t->db))
		return r ?: look_at_peer(t) ?: check_follow(t) ?: begin_following(t, "");
	if (!streq(t->hosts, property(t, "Peer")))
		return refuse(t, EXIT_STATE,
			      "it follows %s already; for other hosts: cluster database set -p Peer=HOST %s",
			      property(t, "Peer"), t->name);
	return finish(t);
}

int cluster_database_follow(const struct cmdline *line)
{
	return run_turn(line, &operation_follow, follow);
}

/* No slot follows to the peer. */
static int need_no_loss(const struct turn *t)
{
	const struct instance_report primary = holder(t);
	_cleanup_free_ char *why = NULL;

	if (stays_for_unlogged(primary.stays))
		why = why_stays(STAYS_UNLOGGED, primary.left_behind, t->name);
	else if (primary.slots.n && strieq(property(t, "Drop_slots"), "FALSE"))
		why = why_stays(STAYS_SLOTS, "its replication slots", t->name);
	return why ? refuse(t, EXIT_STATE, "%s", why) : EXIT_OK;
}

static int begin_handover(const struct turn *t)
{
	const struct instance_report primary = holder(t);
	struct err err = { 0 };
	const struct peer_server *leader = peer_to_hand_over(t->report, &err);
	_cleanup_free_ char *handover = NULL;

	if (!leader)
		return refuse(t, EXIT_STATE, "%s", err.text);
	if (*primary.left_behind)
		command_note(t->line, "Warning: by a handover, database %s would lose %s", t->name,
			     primary.left_behind);
	if (primary.slots.n)
		command_note(t->line, "Warning: replication slots stay on this side; their consumers get "
				      "nothing from the new primary");
	(void)printf("%s will become the primary when it has all commits.  This side will follow it.\n",
		     leader->host);
	handover = anchor_format(
		(struct anchor){ leader->ticket, t->report->timeline, t->db.role->election.record.term });
	return begin_following(t, handover);
}

static int hand_over(struct turn *t)
{
	if (database_follows(&t->db))
		return *property(t, "Handover")
			       ? finish(t)
			       : refuse(t, EXIT_STATE,
					"it is a follower; run the command in the cluster of the primary");
	if (!streq(property(t, "Peer_user"), "parhelion_peer"))
		return refuse(t, EXIT_STATE,
			      "its peer is no cluster of this kind; let that one follow anew, with "
			      "Peer_user=parhelion_peer on both sides");
	return need_link(t) ?: need_no_loss(t) ?: look_at_peer(t) ?: begin_handover(t);
}

int cluster_database_handover(const struct cmdline *line)
{
	return run_turn(line, &operation_handover, hand_over);
}

/* ---- promote ---- */

static void print_living_peer(const struct turn *t, const struct peer_server *primary)
{
	int64_t lacks = primary->lsn - t->report->lsn;
	_cleanup_free_ char *bytes = peer_bytes_text(lacks);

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
	if (streq(property(t, "Peer_user"), "parhelion_peer"))
		(void)puts(
			"If its property Peer names this side, it stops writing when it sees the promotion.");
}

static void print_silent_peer(const struct turn *t)
{
	const time_t lost_at = holder(t).peer_lost_at;
	_cleanup_free_ char *hosts = peer_explain_hosts(t->report);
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

static int begin_promotion(const struct turn *t)
{
	struct operation_order order = t->order;
	const struct peer_server *primary = peer_find_server(t->report, true);
	const struct anchor last = anchor_parse(property(t, "Promotion"));
	_cleanup_free_ char *promotion = NULL;
	struct strlist words = { 0 };
	int r;

	if (holder(t).complete != SAID_YES)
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
	const struct promote_facts facts = { .promotion = promotion };

	order.facts = ORDER_FACTS(promote_facts, &facts);
	if (!cmdline_has(t->line, OPT_ONLY_PRINT))
		return operation_run(t->line, &t->db, &order);
	step_words(&words, "clresource set -p Follows=FALSE -p Handover= -p Ticket=0");
	step_property(&words, "Promotion", promotion);
	return check_change(t, &words);
}

/* When the peer dies during a new copy, the standby leader needs a while to go back to the data that it had.
 */
static int await_complete_copy(struct turn *t)
{
	int64_t end_ms = monotonic_ms() + OLD_COPY_MS;
	bool waits = t->db.primary && holder(t).complete != SAID_YES;
	int r = EXIT_OK;

	if (waits)
		command_note(t->line, "The copy on %s is not complete; waiting for one that is",
			     t->db.primary);
	while (waits && monotonic_ms() < end_ms && database_pause(t->line, LOOK_MS)) {
		r = database_read(t->line, t->verb, &t->objects, &t->db);
		if (r != EXIT_OK)
			break;
		t->order.goal = t->hosts = property(t, "Peer");
		waits = holder(t).complete != SAID_YES || holder(t).role != INSTANCE_STANDBY_LEADER;
	}
	return r;
}

static int promote(struct turn *t)
{
	if (database_follows(&t->db))
		return await_complete_copy(t) ?: look_at_peer(t) ?: begin_promotion(t);
	if (!*property(t, "Promotion"))
		return refuse(t, EXIT_STATE,
			      "it follows no peer; to move its primary: cluster database switch %s", t->name);
	return finish(t);
}

int cluster_database_promote(const struct cmdline *line)
{
	return run_turn(line, &operation_promote, promote);
}
