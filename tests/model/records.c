/* records-model: searches all runs of three members that exchange the record of availability.
 *
 * The members run the real src/observe/availability/exchange.c.  From each state that the search reaches,
 * the faults may end.  Then all members must get the same record, with each line that one of them had.
 *
 * There is no time here: a summary is always due, and the patience of a node may be over at any step. */
#include <stdio.h>

#include "observe/availability/exchange.h"

enum { NODES = 3, ALL_NODES = (1 << NODES) - 1, LINES = 2, ALL_LINES = (1 << LINES) - 1 };
enum { MESSAGES_MAX = 32, ROUNDS_MAX = 6, TABLE_BITS = 23, ANY_NUMBER = UINT8_MAX };
#define NOW_MS (LINES * TRANSITIONS_PERIOD_MS)

enum rule { THE_RULES, PRESIDENT_IS_MUTE, MEMBER_IS_MUTE, ONE_SUMMARY, PRESIDENT_IS_RIGHT };

/* A struct exchange.  A set of lines is a bit mask; node i has the id i + 1. */
struct node {
	uint8_t record, written, repeated;
	uint8_t summary_of[NODES]; /* 1 + the lines of the last one; 0: none */
	uint8_t complete, is_complete;
	uint8_t has_sent_summary; /* in this epoch; only for ONE_SUMMARY */
};

struct letter {
	uint8_t from;
	uint8_t message; /* an index of search.messages; 0: none */
};

struct state {
	struct node node[NODES]; /* one that is down has only the record on its disk */
	uint8_t members, president;
	uint8_t lines, crashes; /* so far */
	struct letter delayed;
};

/* One call of the real code: exchange_receive() if there is a letter, else exchange_step(). */
struct call {
	struct node node;
	uint8_t self, members, president, is_late;
	struct letter letter;
	/* The result: */
	struct node after;
	uint8_t sent, sent_summary;
};

/* The items keep their order, so the set of states is also the queue of the search. */
struct set {
	size_t key_bytes, item_bytes, count;
	uint8_t *items;
	uint32_t *slots; /* open addressing: 1 + an index; 0: free */
};

struct limits {
	unsigned crashes;
	bool delays;	  /* one message at a time may come late, or twice */
	bool has_periods; /* the lines are in different ones */
};

struct search {
	enum rule rule;
	struct limits limits;
	struct set states, calls;
	json_t *messages[MESSAGES_MAX];
	bool has_dropped_line;
};

static char *text_of[ALL_LINES + 1];
static json_t *hashes_of[ALL_LINES + 1];

static bool has(unsigned set, unsigned i)
{
	return set >> i & 1;
}

/* ---- sets ---- */

static struct set set_new(size_t key_bytes, size_t item_bytes)
{
	return (struct set){ key_bytes, item_bytes, 0, xcalloc((size_t)1 << TABLE_BITS, item_bytes),
			     xcalloc((size_t)1 << TABLE_BITS, sizeof(uint32_t)) };
}

/* Returns the item with that key.  If there was none, `count` has grown. */
static void *set_add(struct set *set, const void *key)
{
	const size_t mask = ((size_t)1 << TABLE_BITS) - 1;
	uint64_t hash = 0;
	size_t at;

	for (size_t i = 0; i < set->key_bytes; i++)
		hash = (hash ^ hash >> 32 ^ ((const uint8_t *)key)[i]) * 0x9e3779b97f4a7c15u;
	for (at = hash >> (64 - TABLE_BITS); set->slots[at]; at = (at + 1) & mask) {
		uint8_t *item = set->items + (set->slots[at] - 1) * set->item_bytes;

		if (memcmp(item, key, set->key_bytes) == 0)
			return item;
	}
	assert(set->count < mask);
	set->slots[at] = (uint32_t)++set->count;
	return memcpy(set->items + (set->count - 1) * set->item_bytes, key, set->key_bytes);
}

static void set_done(struct set *set)
{
	free(set->items);
	free(set->slots);
}

/* ---- the real code ---- */

static void make_lines(int64_t apart_ms)
{
	for (unsigned lines = 0; lines <= ALL_LINES; lines++) {
		_cleanup_(transitions_done) struct transitions all = { 0 };

		for (unsigned i = 0; i < LINES; i++)
			if (has(lines, i))
				transitions_add(&all, "web", "g", 1 + i * apart_ms, CAUSE_PLANNED, "", NULL);
		free(text_of[lines]);
		json_decref(hashes_of[lines]);
		text_of[lines] = buf_take(&all.added);
		hashes_of[lines] = transitions_hashes(&all);
	}
}

static uint8_t lines_of_hashes(const json_t *hashes)
{
	uint8_t lines = 0;

	while (lines <= ALL_LINES && !json_equal(hashes, hashes_of[lines]))
		lines++;
	assert(lines <= ALL_LINES);
	return lines;
}

static uint8_t lines_of_record(const struct transitions *record)
{
	_cleanup_json_ json_t *hashes = transitions_hashes(record);

	return lines_of_hashes(hashes);
}

static uint8_t lines_of_text(const struct buf *text)
{
	_cleanup_(transitions_done) struct transitions all = { 0 };

	(void)transitions_add_lines(&all, text->s, text->len);
	return lines_of_record(&all);
}

static void unpack(const struct node *n, struct exchange *x)
{
	(void)transitions_add_lines(x->record, text_of[n->record], strlen(text_of[n->record]));
	buf_puts(&x->written, text_of[n->written]);
	buf_puts(&x->repeated, text_of[n->repeated]);
	for (unsigned i = 0; i < NODES; i++)
		x->hashes[i + 1] = n->summary_of[i] ? json_incref(hashes_of[n->summary_of[i] - 1]) : NULL;
	x->complete = n->complete;
	x->is_complete = n->is_complete;
}

static struct node pack(const struct exchange *x)
{
	struct node n = { lines_of_record(x->record), lines_of_text(&x->written), lines_of_text(&x->repeated),
			  .complete = (uint8_t)x->complete, .is_complete = x->is_complete };

	for (unsigned i = 0; i < NODES; i++)
		n.summary_of[i] = x->hashes[i + 1] ? 1 + lines_of_hashes(x->hashes[i + 1]) : 0;
	return n;
}

/* Summaries are kept only to become complete.  A record grows, so it never again equals a smaller one. */
static void forget_the_useless(struct node *n)
{
	for (unsigned i = 0; i < NODES; i++)
		if (n->is_complete || (n->summary_of[i] && n->record & ~(n->summary_of[i] - 1)))
			n->summary_of[i] = 0;
	n->complete = n->is_complete ? 0 : n->complete;
}

static uint8_t number_message(struct search *search, json_t *message)
{
	uint8_t i = 1;

	while (search->messages[i] && !json_equal(search->messages[i], message))
		i++;
	assert(i < MESSAGES_MAX - 1);
	search->messages[i] = search->messages[i] ?: json_incref(message);
	return i;
}

static bool is_summary(const json_t *message)
{
	return json_object_get(message, "hashes");
}

/* The real code has no switches, so a trap undoes the effect of a rule. */
static void break_rule(const struct search *search, struct call *c)
{
	bool got_summary = is_summary(search->messages[c->letter.message]);

	if (search->rule == (c->self == c->president ? PRESIDENT_IS_MUTE : MEMBER_IS_MUTE))
		c->after.repeated = 0;
	if (search->rule == PRESIDENT_IS_RIGHT && got_summary && c->letter.from == c->president) {
		c->after.record &= (uint8_t)(c->after.summary_of[c->president] - 1);
		c->after.repeated = 0;
	}
	if (search->rule == ONE_SUMMARY) {
		c->sent = c->sent_summary && c->node.has_sent_summary ? 0 : c->sent;
		c->after.has_sent_summary = c->node.has_sent_summary || c->sent_summary;
	}
}

static void run_real_code(struct search *search, struct call *c)
{
	_cleanup_(transitions_done) struct transitions record = { 0 };
	_cleanup_(exchange_done) struct exchange x = { &record, NOW_MS, .began_ms = 1 };
	_cleanup_json_ json_t *message = NULL;
	struct exchange_facts f = { .self = c->self + 1u,
				    .president = c->president + 1u,
				    .members = c->members,
				    .epoch = 1,
				    .wall_ms = NOW_MS,
				    .mono_ms = 1 + (c->is_late ? EXCHANGE_PATIENCE_MS : 0) };

	unpack(&c->node, &x);
	if (c->letter.message)
		exchange_receive(&x, &f, c->letter.from + 1u, search->messages[c->letter.message]);
	else
		message = exchange_step(&x, &f);
	c->after = pack(&x);
	c->sent = message ? number_message(search, message) : 0;
	c->sent_summary = is_summary(message);
	break_rule(search, c);
	search->has_dropped_line |= (c->node.record & ~c->after.record) != 0;
	forget_the_useless(&c->after);
}

/* The code is pure, so each call runs only once. */
static const struct call *call(struct search *search, struct state *s, unsigned i, bool is_late,
			       struct letter letter)
{
	size_t known = search->calls.count;
	struct call *c = set_add(&search->calls, &(struct call){ s->node[i], (uint8_t)i, s->members,
								 s->president, is_late, letter });

	if (search->calls.count > known)
		run_real_code(search, c);
	s->node[i] = c->after;
	return c;
}

static void deliver(struct search *search, struct state *s, struct letter letter, unsigned receivers)
{
	for (unsigned i = 0; i < NODES && letter.message; i++)
		if (has(receivers & s->members, i) && i != letter.from)
			(void)call(search, s, i, false, letter);
}

/* ---- the check ---- */

static bool is_settled(const struct state *s, unsigned lines)
{
	for (unsigned i = 0; i < NODES; i++)
		if (has(s->members, i) && (s->node[i].record != lines || !s->node[i].is_complete))
			return false;
	return true;
}

/* The pauses between summaries grow, so in the end a member has the time to send all its lines in one. */
static void take_turn(struct search *search, struct state *s, unsigned i)
{
	const struct call *c;

	do {
		c = call(search, s, i, false, (struct letter){ 0 });
		deliver(search, s, (struct letter){ (uint8_t)i, c->sent }, ALL_NODES);
	} while (!c->sent_summary);
}

/* Nothing is lost any more, and no node loses its patience. */
static bool settles(struct search *search, struct state s)
{
	unsigned lines = 0;

	for (unsigned i = 0; i < NODES; i++)
		lines |= has(s.members, i) ? s.node[i].record : 0;
	for (unsigned turn = 0; turn < ROUNDS_MAX * NODES && !is_settled(&s, lines); turn++)
		if (has(s.members, turn % NODES))
			take_turn(search, &s, turn % NODES);
	return is_settled(&s, lines);
}

/* ---- the steps ---- */

static void reach(struct search *search, struct state s)
{
	(void)set_add(&search->states, &s);
}

/* Each member may miss the message, or get it late. */
static void try_to_send(struct search *search, struct state s, struct letter letter)
{
	for (unsigned receivers = 0; receivers <= ALL_NODES; receivers++) {
		struct state next = s;

		if (receivers & ~s.members || has(receivers, letter.from))
			continue;
		deliver(search, &next, letter, receivers);
		reach(search, next);
		if (search->limits.delays && !s.delayed.message && letter.message) {
			next.delayed = letter;
			reach(search, next);
		}
	}
}

static void try_to_step(struct search *search, struct state s, unsigned i, bool is_late)
{
	const struct call *c = call(search, &s, i, is_late, (struct letter){ 0 });

	try_to_send(search, s, (struct letter){ (uint8_t)i, c->sent });
}

/* The president writes states, and any member may write that it has parked. */
static void try_to_write(struct search *search, struct state s, unsigned i)
{
	if (s.lines == LINES)
		return;
	s.node[i].record |= (uint8_t)(1 << s.lines);
	s.node[i].written |= (uint8_t)(1 << s.lines++);
	forget_the_useless(&s.node[i]);
	reach(search, s);
}

/* Any member may be the president of the new epoch. */
static void try_epoch(struct search *search, struct state s, unsigned members)
{
	s.members = (uint8_t)members;
	for (unsigned i = 0; i < NODES; i++)
		s.node[i].has_sent_summary = false;
	/* NOLINTNEXTLINE(bugprone-too-small-loop-variable): NODES fits into uint8_t */
	for (s.president = 0; s.president < NODES; s.president++)
		if (has(members ?: 1, s.president))
			reach(search, s);
}

/* Its disk may have missed any of the lines. */
static void try_to_crash(struct search *search, struct state s, unsigned i)
{
	unsigned lines = s.node[i].record;

	if (s.crashes == search->limits.crashes)
		return;
	s.crashes += search->limits.crashes != ANY_NUMBER;
	for (unsigned kept = 0; kept <= ALL_LINES; kept++) {
		s.node[i] = (struct node){ (uint8_t)kept };
		if (!(kept & ~lines))
			try_epoch(search, s, s.members & ~(1u << i));
	}
}

static void try_all_steps(struct search *search, struct state s)
{
	struct letter delayed = s.delayed;

	for (unsigned i = 0; i < NODES; i++) {
		if (!has(s.members, i)) {
			try_epoch(search, s, s.members | 1u << i);
			continue;
		}
		try_to_step(search, s, i, false);
		try_to_step(search, s, i, true);
		try_to_write(search, s, i);
		try_to_crash(search, s, i);
	}
	s.delayed = (struct letter){ 0 };
	if (delayed.message)
		try_to_send(search, s, delayed);
}

static bool ends_as_expected(const char *name, enum rule rule, struct limits limits)
{
	struct search search = { rule, limits, set_new(sizeof(struct state), sizeof(struct state)),
				 set_new(offsetof(struct call, after), sizeof(struct call)) };
	const struct state *states = (const struct state *)search.states.items;
	struct state first = { .members = ALL_NODES };
	bool fault = false;

	make_lines(limits.has_periods ? TRANSITIONS_PERIOD_MS : 1);
	for (unsigned i = 0; i < NODES; i++)
		first.node[i].is_complete = true;
	reach(&search, first);
	for (size_t i = 0; i < search.states.count && !fault; i++) {
		try_all_steps(&search, states[i]);
		fault = !settles(&search, states[i]) || search.has_dropped_line;
	}
	printf("%10zu states  %s: %s\n", search.states.count, name, fault ? "fault found" : "no fault");
	set_done(&search.states);
	set_done(&search.calls);
	for (size_t i = 0; i < MESSAGES_MAX; i++)
		json_decref(search.messages[i]);
	return fault == (rule != THE_RULES);
}

int main(int argc, char **argv)
{
	const struct limits small = { .crashes = 1, .has_periods = true };
	bool is_long = argc == 2 && streq(argv[1], "--long"), good = true;

	if (argc > 1 && !is_long) {
		(void)fputs("usage: records-model [--long]\n", stderr);
		return 2;
	}
	good &= ends_as_expected("the president does not answer a summary", PRESIDENT_IS_MUTE, small);
	good &= ends_as_expected("only the president answers a summary", MEMBER_IS_MUTE, small);
	good &= ends_as_expected("one summary in each epoch is enough", ONE_SUMMARY, small);
	good &= ends_as_expected("a member takes the copy of the president", PRESIDENT_IS_RIGHT, small);
	good &= ends_as_expected("the rules, a crash", THE_RULES, small);
	good &= ends_as_expected("the rules, a crash, one period", THE_RULES, (struct limits){ 1 });
	if (is_long) {
		good &= ends_as_expected("the rules, a crash, late messages", THE_RULES,
					 (struct limits){ 1, .delays = true });
		good &= ends_as_expected("the rules, any number of crashes", THE_RULES,
					 (struct limits){ ANY_NUMBER, .has_periods = true });
	}
	return !good;
}
