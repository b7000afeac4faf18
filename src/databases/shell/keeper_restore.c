/* The first election after a restore of the configuration.  No record says which nodes had all commits, and
 * no First_node brings the data.  So each copy counts for what it has, and rule 3 waits for all nodes. */
#include <errno.h>
#include <poll.h>

#include "base/clock.h"
#include "databases/shell/keeper.h"

#define PATIENCE_MS 15000 /* for the other nodes; half the default of Position_timeout */
#define LOOK_MS	    50

bool keeper_is_restored(const struct keeper *k)
{
	return !k->role->election.record.term && !*method_str(k->in->m, "First_node", "");
}

/* Only when the keeper starts: data that appear later may be a backup that is still being unpacked. */
void restore_claim(struct keeper *k)
{
	struct memory memory = { .major_offset = INT32_MIN };
	struct data_facts facts = { 0 };

	if (keeper_look(k, NULL) < 0 || !keeper_is_restored(k) || k->in->db->inspect(k->in, &facts, NULL) < 0)
		return;
	if (facts.exists &&
	    (!*facts.identity || streq(facts.identity, k->in->memory.identity) || facts.is_foreign))
		return;
	memory.state = facts.exists ? DATA_BEHIND : DATA_BROKEN;
	text_printf(memory.identity, sizeof memory.identity, "%s", facts.identity);
	(void)memory_save(k->in, &memory, &k->trouble);
}

const char *restore_copy(const struct keeper *k)
{
	return k->standing >= STANDING_BEHIND					 ? k->in->memory.identity
	       : k->standing == STANDING_EMPTY || k->standing == STANDING_BROKEN ? "none"
										 : "unknown";
}

static bool is_copy(const char *value)
{
	return *value && !streq(value, "none") && !streq(value, "unknown");
}

/* A node without a copy answers after one that has a copy, so that it cannot win. */
static bool must_wait(const struct keeper *k)
{
	bool needs_answer = k->standing < STANDING_BEHIND, other_has_copy = false;

	FOR_ALL(answer, k->role->election.answers)
		needs_answer &= !answer->major;
	FOR_ALL(on, k->in->m->resource->nodes) {
		if (!streq(on->state, "OFFLINE") && !*ju_str(on->values, "copy", ""))
			return true;
		other_has_copy |= is_copy(ju_str(on->values, "copy", ""));
	}
	return needs_answer && other_has_copy;
}

/* Positions of different databases cannot be compared.  A node publishes the identity of its copy before it
 * answers, so of two such nodes at least one sees the other. */
int restore_prepare_answer(struct keeper *k, struct err *err)
{
	int64_t end_ms = monotonic_ms() + PATIENCE_MS;
	const char *own = restore_copy(k);
	int r = 0;

	while (r == 0 && k->told.text && must_wait(k) && monotonic_ms() < end_ms) {
		keeper_report(k, NULL, 0);
		(void)poll(NULL, 0, LOOK_MS);
		r = keeper_look(k, err);
	}
	if (r < 0 || !is_copy(own))
		return r;
	if (!streq(node_value(k, k->in->self, "copy"), own))
		return err_set(err, -EAGAIN, "its instance does not run yet");
	FOR_EACH_NODE(id, k->nodes)
		if (is_copy(node_value(k, id, "copy")) && !streq(node_value(k, id, "copy"), own))
			return err_set(err, -EEXIST, "%s has another database in %s; move the wrong one away",
				       k->in->names[id], k->in->data_dir);
	if (k->standing == STANDING_BEHIND && (r = memory_set_state(k->in, DATA_COMPLETE, err)) == 0)
		k->standing = memory_judge(k->in, err);
	return r;
}
