/* The other site, as one server. */
#include "database.h"

/* The peer writes, then hands over, and may later be promoted by force. */
static void lead_at_first(void)
{
	struct db_node *p = &db.peer;

	if (!w.calm && chance(1))
		p->lags_until = w.now + rnd_range(100, 2000);
	if (p->server.promoted && chance(20))
		db_write(PEER);
	if (p->server.promoted && !p->stance.offer.ticket && db.newest_serial &&
	    rnd_upto(w.calm ? 10 : 60) == 0) {
		trace("the peer hands over after %zu entries", p->data.log.len);
		p->stance.offer = (struct offer){ DB_TICKET, 1, p->data.log.len, 5 };
		p->server.promoted = false;
		db.acked = p->data.log;
		db.last_major = 4;
		for (uint32_t id = 1; id <= w.nodes; id++)
			if (db.node[id].server.upstream == PEER)
				db.node[id].server.receiver++;
	} else if (!p->server.promoted && db.last_term && !w.calm && rnd_upto(200) == 0) {
		trace("the peer is promoted by force");
		p->server.promoted = true;
		p->server.major = 1000;
	}
}

/* ---- during the operations ---- */

void db_make_peer_follow(void)
{
	db.has_peer = db.peer_awaits_commands = !db.traits.asks_for_position;
	db.peer.server = (struct db_server){ ++db.pids, .access = ACCESS_READERS };
	db.peer.stance = (struct stance){ 0 };
	db.peer.lags_until = 0;
}

static void follow_primary(void)
{
	for (const struct db_node *n = db.node + 1; n <= db.node + w.nodes; n++)
		if (n->server.promoted && n->server.term == db.last_term)
			db.peer.data = n->data;
}

void db_promote_peer(uint32_t major)
{
	trace("the peer is promoted with the major %u", major);
	db.peer.server.promoted = true;
	db.peer.server.major = major;
	db_write(PEER);
}

static void take_offer(const struct db_node *from)
{
	const struct offer *offer = &from->stance.offer;

	db.peer.data = from->data;
	if (db_common_length(&db.acked, &from->data.log) < db.acked.len || offer->minor < db.acked.len)
		fail("a handover offers the peer less than the %zu acknowledged commits", db.acked.len);
	if (offer->next_major <= db.last_major)
		fail("a handover offers the peer the major %" PRIu64 ", after %u", offer->next_major,
		     db.last_major);
	db_promote_peer((uint32_t)offer->next_major);
}

/* A site that follows a forced peer gives up the commits that only it has. */
static void meet_leader(const struct db_node *leader)
{
	if (db.peer.server.promoted && db.takes_back) {
		db.acked.len = db_common_length(&db.acked, &db.peer.data.log);
		db.loss_term = leader->seen_term;
	} else if (!db.peer.server.promoted && leader->stance.offer.ticket == DB_TICKET &&
		   leader->server.access >= ACCESS_READERS) {
		take_offer(leader);
	}
}

void db_work_as_peer(void)
{
	if (!db.peer_awaits_commands) {
		lead_at_first();
		return;
	}
	if (w.now < db.peer.lags_until)
		return;
	if (!db.peer.server.promoted)
		follow_primary();
	else if (chance(20))
		db_write(PEER);
	for (const struct db_node *n = db.node + 1; n <= db.node + w.nodes; n++)
		if (n->stance.leads)
			meet_leader(n);
}

json_t *db_report_on_peer(uint32_t id)
{
	const struct db_server *peer = &db.peer.server;

	if (!db.node[id].server.promoted)
		return NULL;
	return ju_pack("{si,sb,s[{ss,sb,sb,si,sb,si}]}", "timeline", db.node[id].server.major, "is_followed",
		       true, "servers", "host", "peer", "is_primary", peer->promoted, "leads",
		       !peer->promoted, "ticket", DB_TICKET, "has_our_password", true, "timeline",
		       peer->major);
}
