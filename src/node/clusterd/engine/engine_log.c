/* The ordered log: what an engine sends to it, and how it applies what it reads. */
#include "node/clusterd/engine/engine.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/json.h"
#include "node/clusterd/engine/engine_state.h"

/* A larger difference of the clocks is corrected; a smaller one may be the delay of the message. */
#define CLOCK_SLACK_MS	     1000
#define JOURNAL_MEMBER_BYTES (64 << 10)

/* False: this software does not know the message, or the message is malformed.  All members refuse the same
 * messages, so they keep the same state. */
static bool read_message(struct engine *e, uint32_t from, const json_t *json, struct message *ret,
			 struct engine_update *u)
{
	static const struct message_kind *const tables[] = { cmm_messages, engine_messages, ccr_copies };
	struct err err = { 0 };
	int r = 0;

	for (size_t i = 0; i < ARRAY_SIZE(tables) && r == 0; i++)
		r = message_read(tables[i], from, json, ret, &err);
	for (size_t i = 0; i < e->core_count && r == 0; i++)
		r = message_read(e->core[i].ops->messages, from, json, ret, &err);
	if (r < 0 && cmm_read_stranger(from, json, ret))
		return true;
	e->refused += r < 0;
	if (r < 0 && (e->refused & (e->refused - 1)) == 0) { /* report only the 1st, 2nd, 4th, 8th ... */
		_cleanup_free_ char *text =
			xasprintf("%s; message ignored (%u so far)", err.text, e->refused);

		engine_note(u, "Cluster.Framework", "error", text);
	}
	return r > 0;
}

void engine_say_in_order(struct engine *e, json_t *message /* taken */)
{
	ju_set_int(message, "#", (int64_t)++e->said);
	ju_push(e->outbox, message);
}

void engine_say_all(struct engine *e, json_t **messages)
{
	json_t *v;
	size_t i;

	json_array_foreach(*messages, i, v)
		engine_say_in_order(e, json_incref(v));
	json_decref(*messages);
	*messages = NULL;
}

/* A message of this node came back while no epoch was in force.  All nodes have ignored it, so it has to be
 * sent again. */
static void say_again(struct engine *e, const json_t *message)
{
	json_array_insert(e->outbox, e->said_again++, (json_t *)message);
}

void engine_send_outbox(struct engine *e, struct engine_update *u)
{
	if (!cmm_in_force(e->cmm) || !json_array_size(e->outbox))
		return;
	core_move(&u->send, &e->outbox);
	e->outbox = json_array();
	e->said_again = 0;
}

static void on_digest(struct engine *e, const struct message *message, struct engine_update *u)
{
	const struct engine_digest *digest = message_body(message);
	uint32_t from = message->from;
	char own[20];

	(void)snprintf(own, sizeof own, "%016" PRIx64, e->own_digest);
	if (from == e->self || from != e->digest_from || digest->mark != e->digest_mark || !e->digest_mark)
		return;
	if (!streq(digest->digest, own))
		(void)snprintf(u->panic, sizeof u->panic,
			       "RGM: The state of this node differs from the president's (digest %s here, "
			       "%s on node %u); aborting.",
			       own, digest->digest, from);
}

/* Ignores the mark if its sender is not the president: a node that the others have excluded may send marks
 * until it reads their hello.  Also ignores it if this node is not ready, because its own state may be out of
 * date. */
static void on_mark(struct engine *e, struct engine_time now, const struct message *message,
		    struct engine_update *u)
{
	const struct engine_mark *mark = message_body(message);
	int64_t ahead = mark->clock - engine_clock(e, now);

	if (!engine_is_ready(e) || message->from != cmm_membership(e->cmm)->president)
		return;
	engine_compare_clocks(e, now.wall_ms - mark->clock, u);
	if (llabs(ahead) > CLOCK_SLACK_MS) /* our snapshot arrived late, or a clock is inaccurate */
		e->ahead_ms += ahead;
	e->digest_mark = mark->mark;
	e->digest_from = message->from;
	e->own_digest = engine_digest(e);
	if (message->from == e->self) {
		char text[20];

		(void)snprintf(text, sizeof text, "%016" PRIx64, e->own_digest);
		engine_say_in_order(
			e, message_write(&engine_messages[ENGINE_DIGEST],
					 &(struct engine_digest){ .mark = mark->mark, .digest = text }));
	}
}

static void note_how_fenced(struct engine *e, const struct cmm_dead *dead)
{
	if (dead->how == DEATH_FENCED)
		(void)snprintf(e->fenced[dead->node], sizeof e->fenced[0], "by %s",
			       *dead->by ? dead->by : "an agent");
	else if (*dead->by)
		(void)snprintf(e->fenced[dead->node], sizeof e->fenced[0], "from shared disk %s", dead->by);
}

static void on_dead(struct engine *e, struct engine_time now, const struct cmm_dead *dead,
		    struct engine_update *u)
{
	TELL_CORES(e, now, u, dead, dead->node, cmm_death_names[dead->how]);
	note_how_fenced(e, dead);
}

static void on_fenced(struct engine *e, struct engine_time now, const struct cmm_fenced *fenced,
		      struct engine_update *u)
{
	TELL_CORES(e, now, u, ended, fenced->node);
	note_how_fenced(e, &(struct cmm_dead){ .node = fenced->node, .how = DEATH_FENCED, .by = fenced->by });
}

static void on_ended(struct engine *e, struct engine_time now, const struct cmm_ended *ended,
		     struct engine_update *u)
{
	TELL_CORES(e, now, u, ended, ended->node);
}

static void on_ready(struct engine *e, struct engine_time now, const struct engine_ready *ready,
		     struct engine_update *u)
{
	TELL_CORES(e, now, u, ready, ready->node, ready->members, ready->ready);
	e->fenced[ready->node][0] = '\0';
}

void engine_apply_log(struct engine *e, struct engine_time now, uint32_t from, const json_t *m,
		      struct engine_update *u)
{
	struct message message;

	if (e->leaves || !read_message(e, from, m, &message, u))
		return;
	if (message.kind ==
	    &cmm_messages[CMM_DEAD]) /* cmm of a joiner learns the lost nodes only from the snapshot */
		on_dead(e, now, message_body(&message), u);
	else if (message.kind == &cmm_messages[CMM_FENCED])
		on_fenced(e, now, message_body(&message), u);
	else if (message.kind == &cmm_messages[CMM_ENDED])
		on_ended(e, now, message_body(&message), u);
	else if (message.kind == &engine_messages[ENGINE_READY])
		on_ready(e, now, message_body(&message), u);
	else if (message.kind == &engine_messages[ENGINE_MARK])
		on_mark(e, now, &message, u);
	else if (message.kind == &engine_messages[ENGINE_DIGEST])
		on_digest(e, &message, u);
	else if (message.kind != &engine_messages[ENGINE_RECEIPT])
		TELL_CORES(e, now, u, message, &message);
}

void engine_log_or_hold(struct engine *e, struct engine_time now, uint32_t from, json_t *m /* taken */,
			struct engine_update *u)
{
	if (e->synced)
		engine_apply_log(e, now, from, m, u);
	else if (e->held)
		ju_push(e->held, ju_pack("[I,O]", (json_int_t)from, m));
	json_decref(m);
}

/* Is this a message that all members must apply in the same order, while an epoch is in force? */
static bool is_ordered(const struct message *message)
{
	if (message_is_of(message, cmm_messages))
		return message->kind == &cmm_messages[CMM_READY] ||
		       message->kind == &cmm_messages[CMM_DEAD] ||
		       message->kind == &cmm_messages[CMM_FENCED] ||
		       message->kind == &cmm_messages[CMM_ENDED];
	return !message_is_of(message, ccr_copies) &&
	       (!message_is_of(message, engine_messages) || message->kind >= &engine_messages[ENGINE_READY]);
}

/* missed: other members have read the message when the epoch was in force, and this node gets it only now. */
static void apply_ordered(struct engine *e, struct engine_time now, const struct message *message,
			  bool missed, struct engine_update *u)
{
	readlog_add(&e->read, message->from, message->json);
	if (message_is_of(message, cmm_messages))
		engine_cmm_event(
			e, now,
			&(struct cmm_event){ .type = CMM_EV_MESSAGE, .message = message, .missed = missed },
			u);
	if (message->kind != &cmm_messages[CMM_READY]) /* take_cmm() passes it to the cores as ENGINE_READY */
		engine_log_or_hold(e, now, message->from, json_incref((json_t *)message->json), u);
}

static void on_tail(struct engine *e, struct engine_time now, const struct message *message,
		    struct engine_update *u)
{
	const struct engine_tail *tail = message_body(message);
	const json_t *next;

	if (cmm_in_force(e->cmm) || tail->view != cmm_view(e->cmm))
		return;
	while (engine_is_ready(e) && !u->panic[0] && (next = readlog_next(&e->read, tail))) {
		struct message missed;

		if (read_message(e, (uint32_t)json_integer_value(json_array_get(next, 0)),
				 json_array_get(next, 1), &missed, u))
			apply_ordered(e, now, &missed, true, u);
		else
			readlog_add(&e->read, (uint32_t)json_integer_value(json_array_get(next, 0)),
				    json_array_get(next, 1));
	}
	engine_cmm_event(e, now, &(struct cmm_event){ .type = CMM_EV_LEVEL }, u);
}

static void note_fork(struct engine *e, struct engine_time now, uint32_t id, struct engine_update *u)
{
	_cleanup_free_ char *text =
		xasprintf("CMM: Node %u was a member of a cluster that force-quorum has left behind.", id);

	e->forked |= node_bit(id);
	engine_note(u, "Cluster.CMM", "error", text);
	engine_journal(u, now, ju_pack("{ss,ss,ss}", "e", "cmm", "text", text, "code", ""));
}

static void on_unordered(struct engine *e, struct engine_time now, const struct message *message,
			 struct engine_update *u)
{
	if (message->kind == &cmm_messages[CMM_HELLO] && nodeset_has(~e->forked, message->from) &&
	    engine_is_forked(e, message_body(message)))
		note_fork(e, now, message->from, u);
	if (message_is_of(message, cmm_messages))
		engine_cmm_event(e, now, &(struct cmm_event){ .type = CMM_EV_MESSAGE, .message = message },
				 u);
	else if (message_is_of(message, ccr_copies))
		joining_on_copy(e, now, message, u);
	else if (message->kind == &engine_messages[ENGINE_TAIL])
		on_tail(e, now, message, u);
	else if (message->kind == &engine_messages[ENGINE_SNAPSHOT])
		joining_on_snapshot(e, now, message, u);
	else
		engine_on_net(e, now, message, u);
}

/* The journal does not record other messages: they are large, or of no interest to people.  Nor those that
 * the cores ignore between two epochs: they come again. */
static bool is_for_journal(const struct engine *e, const struct message *message)
{
	return message_is_of(message, cmm_messages) || (is_ordered(message) && cmm_in_force(e->cmm));
}

/* Subtracts about the length of its text from *room, but stops when that is used up. */
static bool fits(const json_t *value, int64_t *room)
{
	const char *key;
	json_t *part;
	size_t i;

	*room -= (int64_t)json_string_length(value) + 4;
	json_array_foreach(value, i, part)
		if (!fits(part, room))
			return false;
	json_object_foreach((json_t *)value, key, part) {
		*room -= (int64_t)strlen(key);
		if (!fits(part, room))
			return false;
	}
	return *room >= 0;
}

/* Tools and operations handle the contents of databases, which not every reader of the journal may see. */
static bool is_private(const json_t *m, const char *key)
{
	static const char *const keys[] = { "tool_input", "tool_output", "work" };

	return IS_ONE_OF(key, keys) || (streq(key, "data") && streq(ju_str(m, "table", ""), OPERATION_TABLE));
}

/* Leaves out those members, and large ones, which would displace the other entries. */
static json_t *journal_excerpt(const json_t *m)
{
	json_t *copy = NULL, *value;
	const char *key;

	json_object_foreach((json_t *)m, key, value) {
		if (!is_private(m, key) && fits(value, &(int64_t){ JOURNAL_MEMBER_BYTES }))
			continue;
		copy = copy ?: json_copy((json_t *)m);
		(void)json_object_del(copy, key);
	}
	return copy ?: json_incref((json_t *)m);
}

void engine_deliver(struct engine *e, struct engine_time now, uint32_t from, const json_t *m,
		    struct engine_update *u)
{
	struct message message;
	bool known;

	engine_begin_event(e, now, u);
	if (cmm_ignores(e->cmm, from)) {
		engine_finish_event(e, now, u);
		return;
	}
	known = read_message(e, from, m, &message, u);
	if (known && is_for_journal(e, &message))
		engine_journal(u, now,
			       ju_pack("{ss,sI,so}", "e", "msg", "from", (json_int_t)from, "msg",
				       journal_excerpt(m)));
	if (known && message.kind == &engine_messages[ENGINE_READY])
		; /* each engine makes this message itself; it is never sent */
	else if (known && !is_ordered(&message))
		on_unordered(e, now, &message, u);
	else if (known && cmm_in_force(e->cmm))
		apply_ordered(e, now, &message, false, u);
	else if (known && from == e->self && !message_is_of(&message, cmm_messages))
		say_again(e, m);
	else if (!known && cmm_in_force(e->cmm))
		readlog_add(&e->read, from, m); /* members with newer software may have understood it */
	engine_finish_event(e, now, u);
}

void engine_receipt(struct engine *e, struct engine_time now, const char *program, const char *key,
		    struct engine_update *u)
{
	engine_begin_event(e, now, u);
	if (engine_is_ready(e))
		engine_say_in_order(e, message_write(&engine_messages[ENGINE_RECEIPT],
						     &(struct engine_receipt){ program, key }));
	engine_finish_event(e, now, u);
}
