#include "databases/core/waited_set.h"

#include "base/macros.h"

bool waited_implies(struct ack_set a, struct ack_set b)
{
	return !b.acks || a.acks - __builtin_popcountll(a.members & ~b.members) >= b.acks;
}

bool ack_set_equal(struct ack_set a, struct ack_set b)
{
	return a.members == b.members && a.acks == b.acks;
}

struct ack_set one_of(nodeset members)
{
	return (struct ack_set){ members, members != 0 };
}

/* `acks` must exceed the members that can fail together with the primary. */
struct ack_set waited_enough(nodeset replicas, nodeset beside, int acks, nodeset present)
{
	struct ack_set set = { replicas & ~beside, MIN(acks, __builtin_popcountll(replicas)) };
	nodeset left = replicas & beside;

	if (!set.members)
		set.members = replicas;
	for (int room = set.acks - 1; room > 0 && left; room--) {
		set.members |= node_bit(nodeset_next((left & present) ?: left, 0));
		left &= ~set.members;
	}
	return set;
}

bool waited_have(struct ack_set set, const uint64_t has[], uint64_t mark)
{
	FOR_EACH_NODE(id, set.members)
		set.acks -= has[id] >= mark;
	return set.acks <= 0;
}

/* A set that each of the two implies. */
static struct ack_set either(struct ack_set a, struct ack_set b)
{
	return (struct ack_set){ a.acks && b.acks ? a.members | b.members : 0, MIN(a.acks, b.acks) };
}

enum waited_step waited_next(const struct waited_set *w, struct ack_set wanted, const uint64_t has[],
			     struct ack_set *ret)
{
	if (w->unsure || !waited_implies(wanted, w->record) || !waited_implies(w->database, w->record)) {
		*ret = either(either(w->record, w->database), wanted);
		return WAITED_WRITE_RECORD;
	}
	*ret = wanted;
	if (!ack_set_equal(w->database, wanted))
		return WAITED_TELL_DATABASE;
	if (ack_set_equal(w->record, wanted))
		return WAITED_NOTHING;
	if (!w->marked)
		return WAITED_READ_MARK;
	return waited_have(wanted, has, w->mark) ? WAITED_WRITE_RECORD : WAITED_NOTHING;
}
