/* Which nodes of a view can work together, by the software that they run.
 *
 * Each hello begins with a greeting that all releases can read (message.h).  When the greetings of a view
 * are in, each node chooses the same level from them.  The nodes that support it go on with a view of their
 * own: to them the others are behind a partition, and the rules of the lease hold as in any partition.  The
 * other nodes withdraw from the log, so that no node of an older release waits for them. */
#include "core/cmm/state.h"

#include "base/buf.h"

static bool supports(const struct cmm_greeting *g, uint32_t level)
{
	return g->level_min <= level && level <= g->level_max;
}

/* Members count first.  When a cluster forms, a node does not ask for less than the level in its tables. */
static unsigned support_for(const struct cmm_greeting *greetings, nodeset nodes, uint32_t level)
{
	unsigned members = 0, able = 0, willing = 0;
	bool forms = true;

	FOR_EACH_NODE(id, nodes) {
		const struct cmm_greeting *g = &greetings[id];

		forms &= !g->ready;
		if (!supports(g, level))
			continue;
		members += g->ready;
		able++;
		willing += level >= MIN(g->level, g->level_max);
	}
	return forms ? willing : members * (CMM_NODE_ID_MAX + 1) + able;
}

nodeset cmm_compatible(const struct cmm_greeting *greetings, nodeset nodes)
{
	uint32_t best = 0;
	unsigned best_support = 0;
	nodeset set = 0;

	FOR_EACH_NODE(id, nodes) {
		uint32_t level = greetings[id].level_max;
		unsigned support = support_for(greetings, nodes, level);

		if (support > best_support || (support == best_support && level > best)) {
			best = level;
			best_support = support;
		}
	}
	FOR_EACH_NODE(id, nodes)
		if (supports(&greetings[id], best))
			set |= node_bit(id);
	return set;
}

struct cmm_greeting greeting_of_self(const struct cmm *cmm)
{
	struct cmm_greeting g = {
		.level_min = cmm->config.level_min,
		.level_max = cmm->config.level_max,
		.level = cmm->config.votes.level,
		.ready = cmm_is_ready(cmm),
		.view = cmm->view,
		.ring = cmm->ring,
	};

	text_printf(g.release, sizeof g.release, "%s", PARHELION_VERSION);
	text_printf(g.commit, sizeof g.commit, "%s", cmm->config.commit ? cmm->config.commit : "unknown");
	/* A node with old tables joins no node of the last release, which would not migrate them. */
	if (g.ready)
		g.level_min = MAX(g.level_min, cmm_level(cmm));
	else if (g.level < g.level_min)
		g.level_min = g.level_max;
	return g;
}

uint32_t cmm_level(const struct cmm *cmm)
{
	uint32_t stored = MAX(cmm->config.votes.level, cmm->config.level_min);

	return cmm->membership.level ? MIN(stored, cmm->membership.level) : stored;
}

bool cmm_greeting(const struct cmm *cmm, uint32_t id, struct cmm_greeting *ret)
{
	if (id != cmm->config.self && !nodeset_has(cmm->known, id))
		return false;
	*ret = id == cmm->config.self ? greeting_of_self(cmm) : cmm->greeting[id];
	return true;
}

nodeset cmm_excluded(const struct cmm *cmm)
{
	return cmm->excluded & cmm->config.votes.configured;
}

bool cmm_ignores(const struct cmm *cmm, uint32_t id)
{
	return nodeset_has(cmm->heard & ~cmm->view, id);
}

static void add_software(struct buf *b, const struct cmm_greeting *g)
{
	buf_printf(b, "release %s (commit %s, level %u", g->release, g->commit, g->level_min);
	if (g->level_max != g->level_min)
		buf_printf(b, " to %u", g->level_max);
	buf_puts(b, ")");
}

char *cmm_why_excluded(const struct cmm *cmm, uint32_t id)
{
	const struct cmm_greeting *out = &cmm->greeting[id], *in = &cmm->greeting[cmm->kept];
	struct buf b = { 0 };

	buf_printf(&b, "node %u runs ", id);
	add_software(&b, out);
	buf_printf(&b, " and node %u runs ", cmm->kept);
	add_software(&b, in);
	buf_puts(&b, ", which cannot run together; ");
	if (out->level_max < in->level_max)
		buf_printf(&b, "install the release of node %u on node %u", cmm->kept, id);
	else
		buf_printf(
			&b,
			"node by node, a cluster upgrades only from the last release, after \"scversions "
			"-c\": go back to the release of node %u on node %u, or run \"cluster shutdown\" on "
			"node %u and upgrade all nodes",
			cmm->kept, id, cmm->kept);
	return buf_take(&b);
}

static void note_excluded(const struct cmm *cmm, uint32_t id, struct cmm_update *u)
{
	_cleanup_free_ char *why = cmm_why_excluded(cmm, id);

	if (id == cmm->config.self)
		cmm_note(u, "CMM: This node cannot join: %s.", why);
	else
		cmm_note(u, "CMM: Node %u is excluded: %s.", id, why);
}

static void keep_greeting(struct cmm *cmm, uint32_t from, const struct cmm_greeting *greeting)
{
	struct cmm_greeting *g = &cmm->greeting[from];

	*g = *greeting;
	if (!g->release[0]) {
		text_printf(g->release, sizeof g->release, "unknown");
		text_printf(g->commit, sizeof g->commit, "unknown");
	}
	cmm->greeted |= node_bit(from);
	cmm->known |= node_bit(from);
}

bool greeting_take(struct cmm *cmm, uint32_t from, const struct cmm_greeting *greeting, struct cmm_update *u)
{
	nodeset nodes = cmm->view & cmm->config.votes.configured, kept;
	uint32_t self = cmm->config.self;

	if (!(nodes & ~cmm->greeted))
		return true;
	keep_greeting(cmm, from, greeting);
	if (nodes & ~cmm->greeted)
		return true;
	kept = cmm_compatible(cmm->greeting, nodes);
	cmm->excluded = (cmm->excluded & ~cmm->heard) | (cmm->heard & ~cmm->view) | (nodes & ~kept);
	cmm->kept = nodeset_has(kept, self) ? self : nodeset_next(kept, 0);
	if (kept == nodes)
		return true;
	if (nodeset_has(kept, self)) {
		FOR_EACH_NODE(id, nodes & ~kept)
			note_excluded(cmm, id, u);
		cmm_begin_view(cmm, cmm->view & ~(nodes & ~kept), u);
	} else if (!cmm_is_ready(cmm)) { /* a member that was left behind ends with its lease */
		note_excluded(cmm, self, u);
		cmm_begin_view(cmm, 0, u);
		u->withdraw = true;
	}
	return false;
}

void greeting_on_stranger(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	struct cmm_greeting g = *(const struct cmm_greeting *)message_body(event->message);
	uint32_t from = event->message->from;

	if (g.view != cmm->view || (g.ring && g.ring != cmm->ring) ||
	    !nodeset_has(cmm->config.votes.configured, from))
		return;
	/* It claims a level of this software, but its hello proves otherwise. */
	if (g.level_min <= cmm->config.level_max && g.level_max >= cmm->config.level_min)
		g.level_min = g.level_max = 0;
	(void)greeting_take(cmm, from, &g, u); /* there is no hello to go on with */
}
