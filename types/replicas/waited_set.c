#include "replicas/waited_set.h"

bool waited_implies(nodeset a, nodeset b)
{
	return !b || (a && !(a & ~b));
}

static bool one_has(nodeset set, const uint64_t has[], uint64_t mark)
{
	FOR_EACH_NODE(id, set)
		if (has[id] >= mark)
			return true;
	return false;
}

enum waited_step waited_next(const struct waited_set *w, nodeset wanted, const uint64_t has[], nodeset *ret)
{
	if (w->unsure || !waited_implies(wanted, w->record) || !waited_implies(w->database, w->record)) {
		*ret = wanted && w->record && w->database ? w->record | w->database | wanted : 0;
		return WAITED_WRITE_RECORD;
	}
	*ret = wanted;
	if (w->database != wanted)
		return WAITED_TELL_DATABASE;
	if (w->record == wanted)
		return WAITED_NOTHING;
	if (!w->marked)
		return WAITED_READ_MARK;
	return one_has(wanted, has, w->mark) ? WAITED_WRITE_RECORD : WAITED_NOTHING;
}
