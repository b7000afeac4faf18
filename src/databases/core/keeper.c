/* Runs the routines. */
#include "databases/core/private.h"

#define HURRY_MS 1500

struct keeper *keeper_new(const struct keeper_setup *setup)
{
	struct keeper *k = xcalloc(1, sizeof *k);

	k->setup = *setup;
	return k;
}

static void clear_effects(struct keeper *k)
{
	for (size_t i = 0; i < k->effects.note_count; i++)
		free(k->effects.notes[i].text);
	k->effects = (struct keeper_effects){ 0 };
}

struct keeper *keeper_free(struct keeper *k)
{
	if (k) {
		clear_effects(k);
		buf_done(&k->status.text);
		buf_done(&k->told.text);
	}
	free(k);
	return NULL;
}

/* ---- for the duties ---- */

static void push(struct keeper *k, duty *next)
{
	assert(k->agenda.depth < ARRAY_SIZE(k->agenda.next) && k->effects.action.what == DO_NOTHING);
	if (next)
		k->agenda.next[k->agenda.depth++] = next;
}

void keeper_order(struct keeper *k, const struct keeper_action *action, duty *next)
{
	push(k, next);
	k->effects.action = *action;
}

void keeper_chain(struct keeper *k, duty *first, duty *next)
{
	k->err.code = 0;
	push(k, next);
	push(k, first);
}

void keeper_enter(struct keeper *k, enum keeper_state state)
{
	assert(state == k->state || keeper_transition(k->state, state));
	k->state = state;
	if (state != KEEPER_FOLLOWING)
		k->replica.node = 0;
}

void keeper_note(struct keeper *k, enum note_level level, const char *fmt, ...)
{
	if (k->effects.note_count < ARRAY_SIZE(k->effects.notes))
		k->effects.notes[k->effects.note_count++] = (struct keeper_note){ level, XFORMAT(fmt) };
}

void keeper_note_trouble(struct keeper *k)
{
	if (k->err.code)
		k->trouble = k->err;
}

void keeper_hurry(struct keeper *k)
{
	k->hurry_until_ms = k->now_ms + HURRY_MS;
}

void keeper_take_view(struct keeper *k)
{
	if (!k->err.code && k->event->cluster.instances)
		instances_view_read(&k->view, k->event->cluster.instances, k->setup.names);
	if (!k->err.code && k->event->cluster.role)
		role_view_read(&k->role, k->event->cluster.role, k->setup.names);
	view_settle_durability(&k->view, &k->role);
	k->stance.always_waits = k->view.durability == DURABILITY_ALWAYS;
}

void keeper_look(struct keeper *k)
{
	ORDER(k, keeper_take_view, DO_LOOK);
}

/* ---- a step ---- */

/* README.md has the invariants, and src/core/rgm/README.md the rules. */
static void assert_invariants(const struct keeper *k)
{
	bool follows = k->state == KEEPER_FOLLOWING;

	assert(!k->facts.server || keeper_states[k->state].access != ACCESS_NOBODY);
	assert(keeper_states[k->state].job < JOB_REWIND ||
	       k->facts.memory.state == DATA_BROKEN);		   /* invariant 4 */
	assert(!k->answer.major || (!is_promoted(k) && !follows)); /* rule 4 */
	assert(!k->stance.leads || (k->stance.follows_peer && !is_promoted(k)));
	assert(!is_promoted(k) || k->holder.term >= k->promised); /* rule 5 */
	assert(!follows || k->replica.node == PEER ||
	       (k->replica.term >= k->promised && k->replica.node != k->setup.self));
}

static void take_event(struct keeper *k, const struct keeper_event *event)
{
	if (event->facts.rested_until_ms != k->facts.rested_until_ms)
		FOR_EACH_NODE(id, k->holder.look.streaming)
			k->holder.good_ms[id] = event->facts.rested_until_ms; /* each had all of the log */
	if (!k->now_ms) {
		k->data.unchecked = event->facts.memory.unchecked;
		k->server.changed_ms = event->now_ms;
	}
	k->event = event;
	k->now_ms = event->now_ms;
	k->facts = event->facts;
	k->err.code = 0;
	k->done = k->effects.action;
	clear_effects(k);
	assert((event->kind == KEEPER_DONE) == (k->agenda.row != NULL));
	if (event->kind != KEEPER_DONE) {
		k->agenda =
			(struct agenda){ event->kind, keeper_routines[event->kind], .end_ms = event->end_ms };
		keeper_chain(k, server_notice_end, k->agenda.row->run);
	} else if (event->err.code) {
		k->err = event->err;
	}
}

static void begin_next_row(struct keeper *k)
{
	struct agenda *a = &k->agenda;

	if (a->row->kind == MUST_PASS && k->err.code)
		a->failure = k->err;
	do
		a->row++;
	while (a->row->run && a->failure.code && a->row->kind != ALWAYS);
	if (a->row->run)
		keeper_chain(k, a->row->run, NULL);
	else
		a->row = NULL;
}

const struct keeper_effects *keeper_step(struct keeper *k, const struct keeper_event *event)
{
	take_event(k, event);
	while (k->agenda.row && k->effects.action.what == DO_NOTHING)
		if (k->agenda.depth)
			k->agenda.next[--k->agenda.depth](k);
		else
			begin_next_row(k);
	assert_invariants(k);
	k->event = NULL;
	k->effects.state = k->state;
	k->effects.stance = k->stance;
	return &k->effects;
}

/* ---- when the next event is due ---- */

bool keeper_hurries(const struct keeper *k, int64_t now_ms)
{
	return now_ms < k->hurry_until_ms;
}

bool keeper_awaits_winner(const struct keeper *k, int64_t now_ms)
{
	return k->answer.major && keeper_hurries(k, now_ms) && !k->role.primary;
}

static bool replica_is_idle(const struct keeper *k)
{
	const struct upstream *look = &k->replica.look;

	return k->state == KEEPER_FOLLOWING && look->streaming && !look->lag && !k->replica.lacks_ms &&
	       look->applied == look->received && !k->replica.recopy_ms;
}

/* A peer, slots and an upgrade change without a sign. */
bool keeper_is_idle(const struct keeper *k, uint64_t *ret_position)
{
	*ret_position = is_promoted(k) ? k->holder.look.flushed : k->replica.look.flushed;
	return !k->agenda.failure.code && k->checks.pulse.server && is_complete(k) && !k->trouble.code &&
	       !k->checks.err.code && !keeper_hurries(k, k->now_ms) && !k->stance.follows_peer &&
	       !k->facts.streams.busy && !k->view.upgrade.phase &&
	       (k->state == KEEPER_PRIMARY ? holder_is_idle(k) : replica_is_idle(k));
}

/* A try of the probe that hangs sends no news, and neither does a probe that has ended. */
int64_t keeper_may_sleep_until(const struct keeper *k)
{
	const struct probe_report *probe = &k->checks.probe;
	bool is_told = !k->differs_ms && k->told.level != LEVEL_UNKNOWN;

	return is_told && !probe->disk.since_ms && !probe->server.since_ms &&
			       probe->passed_ms + HEALTH_FRESH_MS > k->chores_ms
		       ? k->chores_ms
		       : 0;
}
