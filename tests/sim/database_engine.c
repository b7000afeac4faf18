/* What a keeper does to its server.  Each action is as src/databases/instance/database.h asks of an engine.
 */
#include <errno.h>

#include "database.h"

static bool is_ready(const struct db_node *n)
{
	return n->server.pid && w.now >= n->server.ready_at;
}

static bool goes_wrong(void)
{
	return !w.calm && chance(3);
}

static int start(uint32_t id, enum access access)
{
	struct db_node *n = &db.node[id];

	if (n->server.pid || n->job.kind)
		fail("node%u starts a server beside another one, or beside a job", id);
	if (!n->data.identity || n->data.disabled || goes_wrong())
		return -EIO;
	n->server =
		(struct db_server){ ++db.pids, w.now + rnd_range(1, 200), access, n->seen_tls != TLS_OFF };
	n->data.shut_down = false;
	db_check_access(id);
	return 0;
}

/* A primary ends with a checkpoint, and sends its log to the replicas that it reaches. */
static void stop(uint32_t id, bool in_order)
{
	struct db_node *n = &db.node[id];

	if (in_order && n->server.promoted && !db.traits.asks_for_position)
		db_write(id);
	n->data.shut_down |= in_order && n->server.promoted;
	n->data.progress += in_order && n->server.pid;
	for (struct db_node *r = db.node + 1; r <= db.node + w.nodes && in_order && n->server.promoted; r++)
		if (r->server.upstream == id && r->server.streams && w.now >= r->lags_until)
			r->data.log = n->data.log;
	db_end_server(id);
}

/* ---- a replica ---- */

static int read_position(uint32_t id, struct log_position *ret)
{
	struct db_node *n = &db.node[id];

	if (n->server.promoted || n->server.upstream)
		fail("node%u reads its position while its log can grow", id);
	if ((db.traits.asks_for_position && !n->server.pid) || !n->data.identity || goes_wrong())
		return -EIO;
	*ret = db_position(&n->data.log);
	ret->differs = db.traits.asks_for_position && goes_wrong();
	n->answered = n->data.log;
	n->answered_version = n->data.version;
	n->answered_term = n->seen_term;
	return 0;
}

static bool may_be_followed(const struct db_node *by, const struct db_node *n)
{
	if (n == &db.peer)
		return w.now >= n->lags_until && (n->server.promoted || by->stance.leads);
	return is_ready(n) && (by->stance.follows_peer ? n->stance.leads && n->memory.state == DATA_COMPLETE
						       : n->server.promoted);
}

static int compare(const struct db_node *n, const struct db_node *with, bool own, struct comparison *ret)
{
	if (!may_be_followed(n, with) || goes_wrong())
		return -EAGAIN;
	ret->primary = db_position(&with->data.log);
	db_identity(&with->data, ret->identity);
	if (with == &db.peer && !with->server.promoted)
		ret->offer = with->stance.offer;
	if (!own)
		return 0;
	if (!is_ready(n))
		return -EALREADY;
	if (n->data.identity != with->data.identity)
		return -EEXIST;
	ret->own = db_position(&n->data.log);
	ret->fork = db_common_length(&n->data.log, &with->data.log);
	if (n->stance.follows_peer && ret->fork == ret->primary.minor && ret->fork < ret->own.minor)
		return -EAGAIN; /* a standby leader may only be behind */
	if (ret->fork < ret->own.minor)
		ret->fit = db.traits.asks_for_position ? FIT_DIVERGED_FAR : FIT_DIVERGED;
	else if (ret->fork < ret->primary.minor && !w.calm && chance(8))
		ret->fit = FIT_TOO_OLD;
	return 0;
}

static void follow(uint32_t id, uint32_t upstream)
{
	struct db_node *n = &db.node[id];
	const struct db_node *from = db_node(upstream);

	if (from->server.promoted && from->server.term == n->seen_term &&
	    db_common_length(&n->data.log, &from->data.log) < n->data.log.len)
		fail("node%u follows node%u with a log that has diverged", id, upstream);
	if (!n->server.pid)
		return;
	n->server.upstream = upstream;
	n->server.receiver++;
	n->server.is_counted = n->memory.state == DATA_COMPLETE;
}

static int look_upstream(const struct db_node *n, struct upstream *ret)
{
	const struct log_position end = db_position(&n->data.log);

	if (!is_ready(n))
		return -EIO;
	*ret = (struct upstream){ true, n->server.streams, .receiver = n->server.receiver,
				  .received = end.minor, .applied = end.minor };
	if (ret->streaming) {
		ret->major = end.major;
		ret->flushed = end.minor;
	}
	return 0;
}

/* ---- a primary ---- */

static int promote(uint32_t id, const struct keeper_action *a)
{
	struct db_node *n = &db.node[id];

	if (!n->server.pid || goes_wrong())
		return -ECHILD;
	if (n->data.log.len < a->from.minor)
		return -ENODATA;
	if (n->server.upstream || n->server.access < ACCESS_READERS)
		fail("node%u promotes a server that follows, or whose port is closed", id);
	trace("node%u is promoted in term %u with %zu entries", id, n->seen_term, n->data.log.len);
	n->server = (struct db_server){ n->server.pid,	      .access = ACCESS_WRITERS,	   .promoted = true,
					.term = n->seen_term, .major = (uint32_t)a->major, .waits = a->set,
					.told = a->set,	      .has_tls = n->server.has_tls };
	db_check_promotion(id);
	db_write(id);
	return 0;
}

static int wait_for(struct db_server *s, struct ack_set set)
{
	if (!s->promoted)
		return -EIO;
	s->told = set;
	s->told_until = w.now + (chance(30) ? rnd_range(100, 1500) : 0);
	return 0;
}

static int look_at_replicas(uint32_t id, struct replicas *ret)
{
	const struct db_node *n = &db.node[id];

	if (!is_ready(n) || goes_wrong())
		return -EIO;
	*ret = (struct replicas){ n->server.major, n->data.log.len, n->data.log.len, .waits_as_told = true };
	for (uint32_t k = 1; k <= w.nodes; k++) {
		const struct db_server *replica = &db.node[k].server;

		if (replica->upstream == id && replica->streams && replica->is_counted) {
			ret->streaming |= node_bit(k);
			ret->has[k] = n->server.known[k];
		}
	}
	return 0;
}

static bool settle(uint32_t id)
{
	struct db_node *n = &db.node[id];

	if (!db.traits.asks_for_position || !n->server.promoted)
		return false;
	n->server.quiet = true;
	db_acknowledge(id);
	return db.was_chosen[n->data.log.entry[n->data.log.len - 1].id];
}

static int act_as_holder(uint32_t id, const struct keeper_action *a, struct keeper_event *ret)
{
	struct db_server *s = &db.node[id].server;

	switch (a->what) {
	case DO_PROMOTE:
		return promote(id, a);
	case DO_WAIT_FOR:
		return wait_for(s, a->set);
	case DO_CHECK_WAITING:
		ret->yes = s->promoted && ack_set_equal(s->waits, a->set);
		return 0;
	case DO_LOOK_AT_REPLICAS:
		return look_at_replicas(id, &ret->replicas);
	case DO_SOUND_PEER:
		ret->position.major =
			db.peer.server.promoted && w.now >= db.peer.lags_until ? db.peer.server.major : 0;
		return 0;
	case DO_REFUSE_WRITES:
		s->quiet = true;
		return wait_for(s, one_of(node_bit(id)));
	case DO_PREPARE_STOP:
		ret->yes = settle(id);
		return 0;
	case DO_END_SESSIONS:
		ret->yes = !db.traits.asks_for_position;
		s->quiet |= ret->yes;
		return 0;
	default:
		abort();
	}
}

/* An engine like MariaDB takes up TLS only at its start. */
enum tls_state db_tls(uint32_t id)
{
	const struct db_node *n = &db.node[id];
	bool lacks_it = db.traits.asks_for_position && n->server.pid && !n->server.has_tls;

	if (lacks_it && n->seen_tls == TLS_REQUIRED)
		fail("TLS is required, but the server of node%u runs without it", id);
	return lacks_it ? MIN(n->seen_tls, (enum tls_state)TLS_NEEDS_RESTART) : n->seen_tls;
}

int db_act(uint32_t id, const struct keeper_effects *effects, struct keeper_event *ret)
{
	static struct instance_report reports[NODES_MAX + 1];
	const struct keeper_action *a = &effects->action;
	struct db_node *n = &db.node[id];

	switch (a->what) {
	case DO_CHECK_START:
	case DO_LEAVE:
	case DO_CONFIGURE:
	case DO_MAINTAIN:
		return 0;
	case DO_START:
		return start(id, keeper_states[effects->state].access);
	case DO_STOP:
		stop(id, a->end_ms != 0);
		return 0;
	case DO_READ_DETAILS:
		reports[id].follower = db.has_peer && n->server.promoted ? PEER_ABSENT : PEER_NONE;
		reports[id].tls = db_tls(id);
		ret->details.report = &reports[id];
		return 0;
	case DO_DISCONNECT:
		if (goes_wrong())
			return -ETIMEDOUT;
		n->server.upstream = n->server.streams = false;
		return 0;
	case DO_READ_POSITION:
		return read_position(id, &ret->position);
	case DO_COMPARE:
		return compare(n, db_node(a->node), a->own, &ret->compared);
	case DO_FOLLOW:
		follow(id, a->node);
		return 0;
	case DO_LOOK_UPSTREAM:
		return look_upstream(n, &ret->upstream);
	default:
		return a->what < DO_CHECK_START ? db_act_on_data(id, a, ret) : act_as_holder(id, a, ret);
	}
}
