/* The standby leader: the holder of the role while the database follows a peer.  It is a replica of that
 * peer, and keeps the record like a primary.  A change of the property Follows takes effect by an election.
 */
#include <inttypes.h>
#include <spawn.h>
#include <sys/wait.h>

#include "api/lib/scha_act.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/paths.h"
#include "databases/shell/keeper.h"

#define OFFER_MS     10000 /* an older offer is read again: the peer may have been promoted by force */
#define ASK_AGAIN_MS 3000

/* The winner has each commit that was acknowledged, and no later term writes. */
static struct offer own_offer(const struct keeper *k)
{
	const struct anchor handover = anchor_parse(method_str(k->in->m, "Handover", ""));
	const struct election_record *record = &k->role->election.record;
	int64_t highest = MAX(handover.timeline + record->term - handover.term, record->major);

	return (struct offer){ handover.id, (uint64_t)record->major, (uint64_t)record->minor,
			       (uint64_t)highest + 1 };
}

void leader_begin(struct keeper *k)
{
	k->in->peer.leads = true;
	k->in->peer.offer = own_offer(k);
	k->leader.began_ms = monotonic_ms();
	k->leader.lost_at = 0;
	k->leader.has_streamed = false;
	k->start_after_ms = k->replica.try_ms = k->chores_ms = 0;
	log_notice("this node is the standby leader of term %" PRId64, k->primary.last_term);
}

void leader_resign(struct keeper *k)
{
	k->in->peer.leads = false;
	k->chores_ms = 0;
	k->primary.ask_after_ms = monotonic_ms() + ASK_AGAIN_MS; /* the cluster knows */
	(void)replica_disconnect(k, &k->trouble);
	log_notice("this node is not the standby leader any more");
}

/* ---- a change of direction ---- */

static bool set_promoted(const struct keeper *k, struct anchor promotion)
{
	_cleanup_free_ char *text = anchor_format(promotion), *property = xasprintf("Promotion=%s", text);
	const char *const argv[] = { "clresource", "set",	"--message", "the peer has handed over",
				     "-p",	   property,	"-p",	     "Follows=FALSE",
				     "-p",	   "Handover=", "-p",	     "Ticket=0",
				     k->in->m->rs, NULL };
	int status = 0;
	pid_t pid;

	return posix_spawn(&pid, PREFIX_BIN "/clresource", NULL, NULL, (char *const *)argv, environ) == 0 &&
	       waitpid(pid, &status, 0) == pid && status == 0;
}

/* In a child, because the requests return only when this keeper has answered the methods.  promotion: NULL,
 * or the change of the configuration that must come first. */
static void ask_for_election(struct keeper *k, const struct anchor *promotion)
{
	struct err err = { 0 };
	pid_t child;

	if (k->primary.asker || k->now_ms < k->primary.ask_after_ms)
		return;
	k->primary.ask_after_ms = k->now_ms + ASK_AGAIN_MS;
	child = fork();
	k->primary.asker = MAX(child, 0);
	if (child)
		return;
	closefrom(STDERR_FILENO + 1);
	if (promotion && !set_promoted(k, *promotion))
		log_err("the peer hands over, but the property Follows cannot be changed");
	else if (act_control("RESTART", k->role->group, k->role->name, NULL, &err) != SCHA_ERR_NOERR)
		log_err("the property Follows has changed, but the role cannot restart: %s", err.text);
	_exit(0);
}

void leader_watch_direction(struct keeper *k)
{
	if (method_bool(k->in->m, "Follows", false) ? k->primary.term != 0 : k->in->peer.leads)
		ask_for_election(k, NULL);
}

/* Rule 11.  The comparison has shown that this log is a part of the peer's, or has all of it. */
static bool has_offered_log(const struct keeper *k)
{
	const struct comparison *compared = &k->replica.compared;
	const struct offer *offer = &compared->offer;
	const struct upstream *look = &k->replica.look;

	return k->standing == STANDING_COMPLETE &&
	       ((compared->own.major == offer->major && compared->own.minor >= offer->minor) ||
		(look->streaming && look->major >= offer->major && look->flushed >= offer->minor)) &&
	       primary_record_covers(k, offer->minor);
}

static void take_offer(struct keeper *k)
{
	const struct offer *offer = &k->replica.compared.offer;

	if (!offer->ticket || k->replica.node != PEER || !method_bool(k->in->m, "Follows", false))
		return;
	if (k->now_ms - k->replica.compared_ms > OFFER_MS)
		(void)replica_disconnect(k, &k->trouble);
	else if (has_offered_log(k))
		ask_for_election(k, &(struct anchor){ k->in->peer.promotion.id + 1,
						      (int64_t)offer->next_major, k->primary.last_term });
}

/* ---- each step ---- */

bool leader_streams(const struct keeper *k)
{
	return k->replica.node == PEER && k->replica.look.streaming;
}

/* The trouble with the peer is the one that a person needs to see. */
void leader_step(struct keeper *k)
{
	struct err trouble;

	replica_step(k);
	if (leader_streams(k))
		k->leader.lost_at = 0;
	else if (k->leader.has_streamed && !k->leader.lost_at)
		k->leader.lost_at = realtime_ms() / 1000;
	k->leader.has_streamed |= leader_streams(k);
	if (!k->in->server || k->served != k->in->server) {
		k->primary.look = (struct replicas){ 0 };
		k->primary.waited.marked = false; /* a job may cut the log */
		memset(k->primary.had, 0, sizeof k->primary.had);
		return;
	}
	trouble = k->trouble;
	primary_step(k);
	if (trouble.code && !leader_streams(k))
		k->trouble = trouble;
	take_offer(k);
}
