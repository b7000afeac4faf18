/* The first election after a restore of the configuration.  No record says which nodes had all commits, and
 * no First_node brings the data.  So each copy counts for what it has, and rule 3 waits for all nodes. */
#include "databases/core/private.h"

#define PATIENCE_MS 15000 /* for the other nodes; half the default of Position_timeout */
#define LOOK_MS	    50

static bool is_restored(const struct keeper *k)
{
	return !k->role.record.term && !k->view.has_first;
}

static void claim(struct keeper *k)
{
	const struct data_facts *facts = &k->event->data;
	struct memory memory = { .state = facts->exists ? DATA_BEHIND : DATA_BROKEN,
				 .major_offset = INT32_MIN };

	if (k->err.code ||
	    (facts->exists &&
	     (!*facts->identity || streq(facts->identity, k->facts.memory.identity) || facts->is_foreign)))
		return;
	memcpy(memory.identity, facts->identity, sizeof memory.identity);
	data_remember(k, memory, keeper_note_trouble);
}

/* Only when the keeper starts: data that appear later may be a backup that is still being unpacked. */
void restored_claim(struct keeper *k)
{
	if (is_restored(k))
		ORDER(k, claim, DO_INSPECT);
}

/* Positions of different databases cannot be compared.  A node publishes the identity of its copy before it
 * answers, so of two such nodes at least one sees the other. */
static void count_copy(struct keeper *k)
{
	const char *own = data_copy_name(k);

	FOR_EACH_NODE(id, k->view.nodes)
		if (!k->err.code && report_has_copy(&k->view.reports[id]) &&
		    !streq(k->view.reports[id].copy, own))
			(void)err_set(&k->err, -EEXIST,
				      "%s has another database in %s; move the wrong one away",
				      name_of(k, id), k->setup.data_dir);
	if (!streq(k->view.reports[k->setup.self].copy, own))
		(void)err_set(&k->err, -EAGAIN, "its instance does not run yet");
	if (!k->err.code && !is_complete(k))
		data_count_as_complete(k);
}

/* A node without a copy answers after one that has a copy, so that it cannot win. */
static bool must_wait(const struct keeper *k)
{
	bool other_has_copy = false;

	FOR_EACH_NODE(id, k->view.nodes) {
		if (!nodeset_has(k->view.offline, id) && !*k->view.reports[id].copy)
			return true;
		other_has_copy |= report_has_copy(&k->view.reports[id]);
	}
	return k->data.standing < STANDING_BEHIND && !k->role.with_data && other_has_copy;
}

static duty look_again;

static void await_others(struct keeper *k)
{
	if (k->err.code || !is_restored(k))
		return;
	if (k->told_ms && must_wait(k) && k->now_ms < k->agenda.patient_until_ms) {
		checks_pulse(k);
		ORDER(k, look_again, DO_SLEEP, .end_ms = k->now_ms + LOOK_MS);
	} else if (k->data.standing >= STANDING_BEHIND) {
		count_copy(k);
	}
}

static void look_again(struct keeper *k)
{
	keeper_chain(k, keeper_look, await_others);
}

void restored_prepare_answer(struct keeper *k)
{
	k->agenda.patient_until_ms = k->now_ms + PATIENCE_MS;
	await_others(k);
}
