/* Is a missing key a reservation conflict, or the late effect of a request that a member made before this
 * node joined?  For one disk.
 *
 * The state of the cluster has a mark, which rises with each epoch and table.  A member is idle when it has
 * finished an operation that it began under the present mark: then all its older ones are over.  A key is
 * settled when a later check has found it beside the keys of idle members only.  From then on no member
 * removes it while this node is one. */
#pragma once
#include "base/nodeset.h"

struct conflict {
	bool settled; /* the key of this node */
	uint64_t mark;
	nodeset idle;		  /* members that have said so */
	nodeset idle_before;	  /* when the running operation began */
	bool began, worked, said; /* under this mark */
};

/* Call it before the other functions. */
static inline void conflict_at(struct conflict *c, uint64_t mark)
{
	if (c->mark != mark)
		*c = (struct conflict){ .settled = c->settled, .mark = mark };
}

static inline void conflict_begin(struct conflict *c)
{
	c->began = true;
	c->idle_before = c->idle;
}

/* An operation has worked.  keys: on the disk, without those of nodes that are known to do nothing. */
static inline void conflict_worked(struct conflict *c, uint32_t self, nodeset keys)
{
	c->worked |= c->began;
	c->settled |= c->began && nodeset_has(keys, self) && !(keys & ~c->idle_before);
}

/* True: tell the members now that this node is idle.  They do so only if a node waits for it. */
static inline bool conflict_say_idle(struct conflict *c)
{
	bool now = c->worked && !c->said && (!c->settled || c->idle);

	c->said |= now;
	return now;
}
