/* Checks the invariants after every event.  The numbers are those of README.md, "Invariants".  The simulator checks the invariants that
 * one node cannot check alone (tests/sim/checks.c). */
#include "core/cmm/state.h"

static void check_device(const struct cmm *cmm, const struct device *d)
{
	assert(!d->own || nodeset_has(d->own, cmm->config.self));                               /* 8 */
	assert(!d->in_race.alone || d->in_race.keep);
}

void cmm_check(const struct cmm *cmm)
{
	const struct cmm_membership *m = &cmm->membership;

	assert((m->ready & ~m->members) == 0);
	assert(!m->president || nodeset_has(m->ready, m->president));
	assert(!cmm->in_force || (m->members & ~cmm->view) == 0);
	assert(!cmm->in_force || !cmm->proposal);                                               /* 3 */
	assert(m->epoch <= cmm->config.epoch || nodeset_has(m->behind, cmm->config.self));      /* 2 */
	assert((m->lost & m->ready) == 0);                                                      /* 5 */
	assert((m->parked & (m->members | m->lost)) == 0 && (m->exposed & ~m->parked) == 0);    /* 12 */
	assert((cmm->dead_sent & ~m->lost) == 0);
	FOR_EACH_DEVICE(cmm, id)
		check_device(cmm, &cmm->device[id]);
}
