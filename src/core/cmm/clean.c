/* Clean nodes are absent nodes that need no fencing: they have left in order, have been fenced, were declared
 * dead and neither have a fence agent nor are unguarded, or never were members.
 *
 * That must be known after a cold start, so the set is a part of each proposed epoch, and of its record on
 * the disk.  While the epoch is in force, the log adds nodes to it.
 *
 * The next proposal has the nodes that are clean in all records since the last epoch that was in force on a
 * node of the view.  Why that is safe: a node acts only after all members of its epoch have stored a record
 * without it, and one of them is in each later majority.  The record with the highest number alone is not
 * enough, because it may belong to an abandoned proposal.  tests/model/clean.c searches for an error in this.
 */
#include "core/cmm/state.h"

nodeset clean_agreed(const struct cmm *cmm)
{
	nodeset voters = cmm->view & cmm->config.votes.configured, clean = ~cmm->view;
	uint64_t seen = 0;

	FOR_EACH_NODE(id, voters)
		seen = MAX(seen, cmm->hello[id]->seen);
	FOR_EACH_NODE(id, voters)
		if (cmm->hello[id]->epoch >= seen)
			clean &= cmm->hello[id]->clean;
	return clean | ~cmm->config.votes.configured;
}

void clean_add(struct cmm *cmm, nodeset nodes, struct cmm_update *u)
{
	/* A newer proposal may have these nodes as members. */
	if (cmm->storing_epoch != cmm->membership.epoch || !(nodes & ~cmm->clean))
		return;
	cmm->clean |= nodes;
	cmm_store(cmm, cmm->membership.epoch, u);
}

nodeset cmm_clean(const struct cmm *cmm)
{
	return cmm->clean;
}

void cmm_set_unguarded(struct cmm *cmm, nodeset unguarded)
{
	cmm->unguarded = unguarded;
}

nodeset cmm_unconfirmed(const struct cmm *cmm, nodeset unguarded)
{
	return unguarded & ~cmm->clean & ~cmm->membership.members & ~cmm->membership.lost & ~cmm->excluded;
}
