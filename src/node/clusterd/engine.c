/* The state of the cluster changes only while an epoch is in force.  Between two epochs all nodes ignore messages for ccr and rgm, and each
 * node sends its own messages again afterwards (outbox).  So members that were separated for some views still have the same state, except
 * for the last messages before the break (readlog.h).
 *
 * Order of work on every event: cmm first, because it may stop this node; then the results for ccr and rgm; then, if this node is
 * president, decisions.  A node that has no snapshot yet queues the messages for ccr and rgm until it has one (held).  It never queues
 * messages of cmm. */
#include "node/clusterd/engine.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/json.h"
#include "node/clusterd/engine_state.h"
#include "node/clusterd/status.h"
#include "core/cmm/config.h"
#include "core/ops/ops.h"
#include "scha_err.h"

#define DIGEST_INTERVAL_MS 10000        /* the members compare their states this often */
#define WALL_SLACK_MS      300
#define CLOCK_SLACK_MS     1000          /* a larger difference of the clocks is corrected; a smaller one may be the delay of the message */
#define OVERDUE_MS         60000         /* a node that is still lost this long after takeover_time needs a person */
#define PENDING_MAX 1024                /* open requests of this node's clients; further ones are refused */
#define PRESIDENTS_MAX 2                /* a request is given to at most this many presidents, then refused: it may be the reason why they crash */
#define GIVEN_UP "two presidents of the cluster failed while they worked on this request, so it is not given to a third one; read their " \
		 "last log messages and check what is already done before you try again"

/* ---- update ---- */

void engine_update_done(struct engine_update *u)
{
	json_decref(u->store);
	json_decref(u->send);
	json_decref(u->device);
	json_decref(u->fence);
	json_decref(u->run);
	json_decref(u->kill);
	json_decref(u->answer);
	json_decref(u->notes);
	json_decref(u->journal);
	*u = (struct engine_update) { 0 };
}

static void note(struct engine_update *u, const char *tag, const char *level, const char *text)
{
	core_push(&u->notes, ju_pack("{ss,ss,ss}", "tag", tag, "level", level, "text", text));
}

static void journal(struct engine_update *u, struct engine_time now, json_t *entry)
{
	ju_set_int(entry, "w", now.wall_ms);
	ju_set_int(entry, "m", (int64_t)now.mono_ms);
	core_push(&u->journal, entry);
}

/* False: this software does not know the message, or the message is malformed.  All members refuse the same messages, so they keep the same state. */
static bool read_message(struct engine *e, uint32_t from, const json_t *json, struct message *ret, struct engine_update *u)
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
	if (r < 0 && (e->refused & (e->refused - 1)) == 0) {            /* report only the 1st, 2nd, 4th, 8th ... */
		_cleanup_free_ char *text = xasprintf("%s; message ignored (%u so far)", err.text, e->refused);

		note(u, "Cluster.Framework", "error", text);
	}
	return r > 0;
}

/* ---- sending messages to the log ---- */

static void say_in_order(struct engine *e, json_t *message /* taken */)
{
	ju_set_int(message, "#", (int64_t)++e->said);
	ju_push(e->outbox, message);
}

static void say_all(struct engine *e, json_t **messages)
{
	json_t *v;
	size_t i;

	json_array_foreach(*messages, i, v)
		say_in_order(e, json_incref(v));
	json_decref(*messages);
	*messages = NULL;
}

/* A message of this node came back while no epoch was in force.  All nodes have ignored it, so it has to be sent again. */
static void say_again(struct engine *e, const json_t *message)
{
	json_array_insert(e->outbox, e->said_again++, (json_t *)message);
}

static void send_outbox(struct engine *e, struct engine_update *u)
{
	if (!cmm_in_force(e->cmm) || !json_array_size(e->outbox))
		return;
	core_move(&u->send, &e->outbox);
	e->outbox = json_array();
	e->said_again = 0;
}

/* ---- reading ---- */

const struct cmm *engine_cmm(const struct engine *e) { return e->cmm; }
const struct ccr *engine_ccr(const struct engine *e) { return e->ccr; }
const struct rgm *engine_rgm(const struct engine *e) { return e->rgm; }
const struct fencing *engine_fencing(const struct engine *e) { return e->fencing; }
const struct inventory *engine_inventory(const struct engine *e) { return e->inventory; }
int64_t engine_clock(const struct engine *e, struct engine_time now) { return (int64_t)now.mono_ms + e->ahead_ms; }
bool engine_is_ready(const struct engine *e) { return e->synced && cmm_is_ready(e->cmm) && !e->leaves; }

uint64_t engine_digest(const struct engine *e)
{
	uint64_t digest = 0;

	for (size_t i = 0; i < e->core_count; i++)
		if (e->core[i].ops->digest)
			digest = digest * 31 + e->core[i].ops->digest(e->core[i].state);
	return digest;
}

void engine_check(const struct engine *e, bool all)
{
	assert(!e->synced || !e->held);
	assert(!e->commit_sent || json_array_size(e->commits));
	cmm_check(e->cmm);
	for (size_t i = 0; i < e->core_count; i++)
		CORE_TELL(&e->core[i], check, all);
}

/* ---- life ---- */

static void add_core(struct engine *e, const struct core_ops *ops, void *state)
{
	assert(e->core_count < CORES_MAX);
	e->core[e->core_count++] = (struct core) { ops, state };
}

struct engine *engine_new(const struct engine_config *config)
{
	struct engine *e = xcalloc(1, sizeof *e);

	e->self = config->self;
	e->config = *config;
	e->ccr = ccr_new(config->self);
	e->rgm = rgm_new(config->self);
	e->fencing = fencing_new();
	e->inventory = inventory_new();
	e->ops = ops_new(e->rgm, e->fencing, e->inventory);
	e->net = netview_new();
	add_core(e, &ccr_core, e->ccr);
	add_core(e, &fencing_core, e->fencing);
	add_core(e, &inventory_core, e->inventory);
	add_core(e, &ops_core, e->ops);
	add_core(e, &rgm_core, e->rgm);
	if (config->more.ops)
		add_core(e, config->more.ops, config->more.state);
	e->context = (struct core_context) { .self = e->self, .ccr = e->ccr };
	e->pending = json_object();
	e->commits = json_array();
	e->outbox = json_array();
	return e;
}

void engine_has_amnesia(struct engine *e) { e->amnesia = true; }

void engine_load(struct engine *e, const char *table, uint64_t gen, const json_t *data)
{
	ccr_load(e->ccr, table, gen, data);
}

void engine_load_stand_in(struct engine *e, const json_t *infrastructure)
{
	ccr_load(e->ccr, "infrastructure", 0, infrastructure);
	e->amnesia = true;
}

void engine_load_history(struct engine *e, const json_t *entry, size_t bytes)
{
	ccr_load_history(e->ccr, entry, bytes);
}

int engine_start(struct engine *e, struct err *err)
{
	struct cmm_config config = { .self = e->self, .incarnation = e->config.incarnation, .epoch = e->config.epoch,
				     .keys = e->config.keys, .synced = e->config.synced, .seen = e->config.seen, .seen_stamp = e->config.seen_stamp,
				     .clean = e->config.clean, .amnesia = e->amnesia, .commit = e->config.commit,
				     .level_min = e->config.level_min, .level_max = e->config.level_max };
	struct engine_update u = { 0 };
	int r = cmm_config_read(ccr_table(e->ccr, "infrastructure"), ccr_table_gen(e->ccr, "infrastructure"), e->self,
				&config.votes, err);

	if (r < 0)
		return r;
	e->cmm = cmm_new(&config);
	e->hello_stale = true;
	r = joining_restore(e, (struct engine_time) { 0 }, NULL, &u, err);
	engine_update_done(&u);
	return r;
}

struct engine *engine_free(struct engine *e)
{
	if (!e)
		return NULL;
	cmm_free(e->cmm);
	ccr_free(e->ccr);
	ops_free(e->ops);
	fencing_free(e->fencing);
	inventory_free(e->inventory);
	rgm_free(e->rgm);
	netview_free(e->net);
	readlog_reset(&e->read);
	json_decref(e->outbox);
	json_decref(e->held);
	json_decref(e->commits);
	json_decref(e->pending);
	json_decref(e->fence_answers);
	json_decref(e->park.run);
	json_decref(e->park.kill);
	free(e);
	return NULL;
}

/* ---- taking over the updates of the cores ---- */

static void answer_client(struct engine *e, const char *id, int64_t code, const char *text, struct engine_update *u)
{
	const json_t *p = json_object_get(e->pending, id);

	if (!p)
		return;
	core_push(&u->answer, ju_pack("{sI,sI,ss}", "client", (json_int_t)ju_int(p, "client", 0), "code", (json_int_t)code, "text",
				 text));
	json_object_del(e->pending, id);
}

void engine_configure_cmm(struct engine *e)
{
	struct cmm_votes votes;

	cmm_votes_read(ccr_table(e->ccr, "infrastructure"), ccr_table_gen(e->ccr, "infrastructure"), &votes);
	cmm_configure(e->cmm, &votes);
	e->configured = true;
}

static void tell_committed(struct engine *e, const struct core_commit *commit)
{
	for (size_t i = 0; i < e->core_count; i++)
		CORE_TELL(&e->core[i], committed, &e->context, commit);
}

/* The first commit of e->commits has ended, or a commit of another president. */
static void commit_ended(struct engine *e, const json_t *ended)
{
	const struct core_commit commit = { .tx = ju_str(ended, "tx", ""), .n = (uint64_t)ju_int(ended, "n", 0),
					    .error = ju_str(ended, "error", NULL),
					    .stale = ju_bool(ended, "stale", false) };

	if (json_array_size(e->commits) && streq(ju_str(json_array_get(e->commits, 0), "tx", ""), commit.tx)) {
		e->commit_sent = false;
		if (ju_bool(ended, "busy", false))
			return;         /* the log had a change of the previous president first; ours is sent again */
		json_array_remove(e->commits, 0);
	}
	tell_committed(e, &commit);
}

static void shut_down(struct engine *e, struct engine_time now, struct engine_update *u);
static void wake_at(struct engine_update *u, uint64_t due_ms);

void engine_take(struct engine *e, struct engine_time now, const struct core *core, struct core_update *c, struct engine_update *u)
{
	json_t *v;
	size_t i;

	say_all(e, &c->send);
	core_move(&u->store, &c->store);
	core_move(&u->run, &c->run);
	core_move(&u->kill, &c->kill);
	core_move(&u->device, &c->device);
	core_move(&e->commits, &c->commit);
	json_array_foreach(c->answer, i, v)
		answer_client(e, ju_str(v, "id", ""), ju_int(v, "code", SCHA_ERR_INTERNAL), ju_str(v, "text", ""), u);
	json_array_foreach(c->notes, i, v)
		note(u, ju_str(v, "tag", core->ops->tag), ju_str(v, "level", "notice"), ju_str(v, "text", ""));
	if (c->panic[0] && !u->panic[0]) {
		(void)snprintf(u->panic, sizeof u->panic, "%s", c->panic);
		e->park.expelled = c->expelled;
	}
	wake_at(u, c->due_ms);
	e->confirmed |= c->confirmed;
	e->hello_stale |= core->state == e->ccr;
	if (c->table[0])
		TELL_CORES(e, now, u, table, c->table, c->tx);
	if (streq(c->table, "infrastructure"))
		engine_configure_cmm(e);
	json_array_foreach(c->finished, i, v)
		commit_ended(e, v);
	if (c->shutdown)
		shut_down(e, now, u);
	core_update_done(c);
}

/* ---- the log ---- */

static void on_digest(struct engine *e, const struct message *message, struct engine_update *u)
{
	const struct engine_digest *digest = message_body(message);
	uint32_t from = message->from;
	char own[20];

	(void)snprintf(own, sizeof own, "%016" PRIx64, e->own_digest);
	if (from == e->self || from != e->digest_from || digest->mark != e->digest_mark || !e->digest_mark)
		return;
	if (!streq(digest->digest, own))
		(void)snprintf(u->panic, sizeof u->panic, "RGM: The state of this node differs from the president's (digest %s here, "
			       "%s on node %u); aborting.", own, digest->digest, from);
}

static void send_net(struct engine *e, struct engine_update *u);

/* The clock of the president is the same for all, so the others can compare.  They learn only larger changes. */
static void compare_clocks(struct engine *e, int64_t ahead_ms, struct engine_update *u)
{
	if (llabs(ahead_ms - e->wall_ahead_ms) < WALL_SLACK_MS)
		return;
	e->wall_ahead_ms = ahead_ms;
	send_net(e, u);
}

/* Ignores the mark if its sender is not the president: a node that the others have excluded may send marks until it reads their hello.  Also
 * ignores it if this node is not ready, because its own state may be out of date. */
static void on_mark(struct engine *e, struct engine_time now, const struct message *message, struct engine_update *u)
{
	const struct engine_mark *mark = message_body(message);
	int64_t ahead = mark->clock - engine_clock(e, now);

	if (!engine_is_ready(e) || message->from != cmm_membership(e->cmm)->president)
		return;
	compare_clocks(e, now.wall_ms - mark->clock, u);
	if (llabs(ahead) > CLOCK_SLACK_MS)      /* our snapshot arrived late, or a clock is inaccurate */
		e->ahead_ms += ahead;
	e->digest_mark = mark->mark;
	e->digest_from = message->from;
	e->own_digest = engine_digest(e);
	if (message->from == e->self) {
		char text[20];

		(void)snprintf(text, sizeof text, "%016" PRIx64, e->own_digest);
		say_in_order(e, message_write(&engine_messages[ENGINE_DIGEST], &(struct engine_digest) { .mark = mark->mark, .digest = text }));
	}
}

/* A last check: a node that leaves the cluster must not run any group. */
static bool serves_here(const struct engine *e, const char *what, struct engine_update *u)
{
	if (!nodeset_has(rgm_serving(e->rgm), e->self))
		return false;
	_cleanup_free_ char *text = xasprintf("%s: a resource group is still running here", what);

	note(u, "Cluster.RGM.rgmd", "error", text);
	return true;
}

/* Every group is offline, and every member is at this place in the log. */
static void shut_down(struct engine *e, struct engine_time now, struct engine_update *u)
{
	if (serves_here(e, "this node stays up", u))
		return;
	e->leaves = true;
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_LEAVE, .view = cmm_membership(e->cmm)->ready & ~rgm_serving(e->rgm) }, u);
	core_push(&u->store, ju_pack("{ss,ss,si}", "op", "mark", "what", "shutdown", "epoch", 0));
}

static void note_how_fenced(struct engine *e, const struct cmm_dead *dead)
{
	if (dead->how == DEATH_FENCED)
		(void)snprintf(e->fenced[dead->node], sizeof e->fenced[0], "by %s", *dead->by ? dead->by : "an agent");
	else if (*dead->by)
		(void)snprintf(e->fenced[dead->node], sizeof e->fenced[0], "from shared disk %s", dead->by);
}

static void on_dead(struct engine *e, struct engine_time now, const struct cmm_dead *dead, struct engine_update *u)
{
	TELL_CORES(e, now, u, dead, dead->node, cmm_death_names[dead->how]);
	note_how_fenced(e, dead);
}

static void on_fenced(struct engine *e, struct engine_time now, const struct cmm_fenced *fenced, struct engine_update *u)
{
	TELL_CORES(e, now, u, ended, fenced->node);
	note_how_fenced(e, &(struct cmm_dead) { .node = fenced->node, .how = DEATH_FENCED, .by = fenced->by });
}

static void on_ended(struct engine *e, struct engine_time now, const struct cmm_ended *ended, struct engine_update *u)
{
	TELL_CORES(e, now, u, ended, ended->node);
}

static void on_ready(struct engine *e, struct engine_time now, const struct engine_ready *ready, struct engine_update *u)
{
	TELL_CORES(e, now, u, ready, ready->node, ready->members, ready->ready);
	e->fenced[ready->node][0] = '\0';
}

void engine_apply_log(struct engine *e, struct engine_time now, uint32_t from, const json_t *m, struct engine_update *u)
{
	struct message message;

	if (e->leaves || !read_message(e, from, m, &message, u))
		return;
	if (message.kind == &cmm_messages[CMM_DEAD])    /* cmm of a joiner learns the lost nodes only from the snapshot */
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

static void log_or_hold(struct engine *e, struct engine_time now, uint32_t from, json_t *m /* taken */,
			struct engine_update *u)
{
	if (e->synced)
		engine_apply_log(e, now, from, m, u);
	else if (e->held)
		ju_push(e->held, ju_pack("[I,O]", (json_int_t)from, m));
	json_decref(m);
}

/* ---- membership ---- */

/* Has another member been in the cluster since before this node was restarted? */
static bool others_went_on(const struct engine *e)
{
	const struct cmm_membership *ms = cmm_membership(e->cmm);

	FOR_EACH_NODE(id, ms->ready & ~node_bit(e->self))
		if (ms->member[id].since <= e->config.epoch)
			return true;
	return false;
}

static void activated(struct engine *e, struct engine_time now, struct engine_update *u)
{
	const struct cmm_membership *ms = cmm_membership(e->cmm);
	bool newcomers = (ms->members & ~ms->ready) != 0;

	journal(u, now, ju_pack("{ss,sI,so,so,so,sI,sb,sI}", "e", "epoch", "epoch", (json_int_t)ms->epoch, "members",
				nodeset_to_json(ms->members), "ready", nodeset_to_json(ms->ready), "lost",
				nodeset_to_json(ms->lost), "president", (json_int_t)ms->president, "formed", ms->formed,
				"held", (json_int_t)ms->held));
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		e->lost_ms[id] = !nodeset_has(ms->lost, id) ? 0 : e->lost_ms[id] ? e->lost_ms[id] : now.mono_ms;
	readlog_reset(&e->read);
	json_decref(e->held);
	e->held = NULL;
	e->gathers = false;
	ccr_stop_gathering(e->ccr);
	if (!cmm_is_ready(e->cmm)) {
		json_array_clear(e->outbox);
		e->said_again = 0;
		u->returned = others_went_on(e);
		e->synced = false;
		e->held = json_array();
		if (ms->formed && ms->sponsor == e->self)
			joining_form(e, now, u);
		return;
	}
	TELL_CORES(e, now, u, members, ms);
	if (newcomers && ms->sponsor == e->self && cmm_in_force(e->cmm))
		joining_send_snapshot(e, now, u);
}

/* Sends the newest network report of this node to the other nodes in the view. */
static void send_net(struct engine *e, struct engine_update *u)
{
	const json_t *own = netview_get(e->net, e->self);

	if (own && cmm_view(e->cmm))
		core_push(&u->send, message_write(&engine_messages[ENGINE_NET], &(struct engine_net) { .links = ju_obj(own, "links"),
												  .adapters = ju_arr(own, "adapters"),
												  .measured = ju_obj(own, "measured"),
												  .clock = e->wall_ahead_ms,
												  .fence = e->fence_answers,
												  .failing = e->failing }));
}

static void view_changed(struct engine *e, struct engine_time now, struct engine_update *u)
{
	nodeset view = cmm_view(e->cmm), gone = e->view & ~view;
	json_t *silent = json_object();

	for (uint32_t id = nodeset_next(gone, 0); id; id = nodeset_next(gone, id)) {
		_cleanup_free_ char *key = xasprintf("%u", id);

		if (now.lease && now.lease->heard_ms[id])
			ju_set_int(silent, key, (int64_t)(now.mono_ms - now.lease->heard_ms[id]));
		if (id != e->self)
			netview_set(e->net, id, NULL);
	}
	journal(u, now, ju_pack("{ss,so,so,sb}", "e", "view", "nodes", nodeset_to_json(view), "silent", silent, "first", !e->view));
	e->view = view;
}

static void take_cmm(struct engine *e, struct engine_time now, struct cmm_update *c, struct engine_update *u)
{
	const struct cmm_membership *ms = cmm_membership(e->cmm);
	json_t *v;
	size_t i;

	if (c->view_changed)
		view_changed(e, now, u);
	if (c->panic[0]) {
		/* A node that is not a member yet runs no services, so it need not panic. */
		char *to = engine_is_ready(e) ? u->panic : u->stop;

		(void)snprintf(to, sizeof u->panic, "%s", c->panic);
		e->park.expelled = c->expelled;
	}
	if (c->store)
		core_push(&u->store, ju_pack("{ss,sI,sI,sI,sI,sI,sb,sI}", "op", "epoch", "epoch", (json_int_t)c->store_epoch, "keys",
					(json_int_t)c->store_keys, "synced", (json_int_t)c->store_synced, "seen",
					(json_int_t)c->store_seen, "seen_stamp", (json_int_t)c->store_seen_stamp, "amnesia",
					c->store_amnesia, "clean", (json_int_t)c->store_clean));
	for (i = 0; i < c->device_count; i++)
		core_push(&u->device, ju_pack("{sI,ss,ss,so}", "device", (json_int_t)c->device[i].device, "name",
					      cmm_config_votes(e->cmm)->device[c->device[i].device].name, "op", cmm_device_op_names[c->device[i].op],
					      "keep", nodeset_to_json(c->device[i].keep)));
	engine_fence_orders(e, c, u);
	json_array_foreach(c->notes, i, v) {
		note(u, "Cluster.CMM", "notice", json_string_value(v));
		journal(u, now, ju_pack("{ss,ss}", "e", "cmm", "text", json_string_value(v)));
	}
	core_move(&u->send, &c->send);
	if (c->view_changed)    /* a node may be new, or may have missed the last report */
		send_net(e, u);
	u->withdraw |= c->withdraw;
	u->tell_setting |= c->tell_setting;
	u->tell_members |= c->tell_members;
	u->tell_count |= c->tell_count;
	u->acts = e->acts = c->acts;
	u->timer_ms = e->timer_ms = c->timer_ms;
	if (c->tail)
		core_push(&u->send, readlog_tail(&e->read, c->tail_from, cmm_view(e->cmm)));
	if (c->activated)
		activated(e, now, u);
	if (c->became_ready)
		log_or_hold(e, now, c->became_ready, message_write(&engine_messages[ENGINE_READY], &(struct engine_ready) {
			    .node = c->became_ready, .members = ms->members, .ready = ms->ready }), u);
	cmm_update_done(c);
}

/* ---- president ---- */

/* 0: never. */
static void wake_at(struct engine_update *u, uint64_t due_ms)
{
	if (due_ms && (!u->timer_ms || due_ms < u->timer_ms))
		u->timer_ms = due_ms;
}

/* How many votes the commit changes; see cmm_configure().  0 for a change that was made from an old copy of the table: the CCR refuses it, and
 * it is made again from the new copy. */
static uint32_t votes_changed(const struct engine *e, const json_t *commit)
{
	struct cmm_votes votes;

	if (!streq(ju_str(commit, "table", ""), "infrastructure") ||
	    (uint64_t)ju_int(commit, "base", 0) != ccr_table_gen(e->ccr, "infrastructure"))
		return 0;
	cmm_votes_read(json_object_get(commit, "data"), 0, &votes);
	return cmm_votes_distance(cmm_config_votes(e->cmm), &votes);
}

/* The votes may change again only when the leases of all nodes are counted with the current votes. */
static bool votes_may_change(const struct engine *e, struct engine_time now, struct engine_update *u)
{
	uint64_t settled_ms = cmm_votes_settled_ms(e->cmm);

	if (settled_ms > now.mono_ms)
		wake_at(u, settled_ms);
	return settled_ms && settled_ms <= now.mono_ms;
}

static void start_next_commit(struct engine *e, struct engine_time now, struct engine_update *u)
{
	json_t *first = json_array_get(e->commits, 0), *data;
	const struct ccr_origin origin = { .by = ju_str(first, "by", ""), .cmd = ju_str(first, "cmd", ""), .run = ju_int(first, "run", 0),
					   .message = ju_str(first, "message", NULL), .wall_ms = now.wall_ms,
					   .among = nodeset_from_json(ju_arr(first, "among")) };
	uint32_t votes;

	if (!first || e->commit_sent || ccr_busy(e->ccr))
		return;
	data = json_object_get(first, "data");
	votes = votes_changed(e, first);
	if (votes == 1 && !votes_may_change(e, now, u))
		return;
	if (votes > 1) {
		const char *tx = ju_str(first, "tx", ""), *why = "it would change more than one vote at once; see clquorum";

		tell_committed(e, &(struct core_commit) { .tx = tx, .error = why });
		json_array_remove(e->commits, 0);
		return;
	}
	say_in_order(e, ccr_prepare_message(e->ccr, ju_str(first, "tx", ""), ju_str(first, "table", ""),
					   (uint64_t)ju_int(first, "base", 0), json_is_object(data) ? data : NULL, &origin));
	e->commit_sent = true;
}

/* A lost node whose lease has expired counts as dead when all cores agree. */
static void isolate(struct engine *e, struct engine_time now, struct engine_update *u)
{
	uint64_t due_ms = 0;

	FOR_EACH_NODE(id, cmm_expired(e->cmm)) {
		struct buf how = { 0 };
		bool isolated = true, exposed = false;

		for (size_t i = 0; i < e->core_count; i++) {
			struct core_update c = { 0 };

			if (e->core[i].ops->isolate)
				isolated &= e->core[i].ops->isolate(e->core[i].state, &e->context, id, &how, &c);
			exposed |= c.exposed;
			due_ms = c.due_ms && (!due_ms || c.due_ms < due_ms) ? c.due_ms : due_ms;
			engine_take(e, now, &e->core[i], &c, u);
		}
		if (isolated)
			engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_ISOLATED, .node = id, .how = how.len ? how.s : "",
								       .exposed = exposed }, u);
		buf_done(&how);
	}
	wake_at(u, due_ms);             /* last, because engine_cmm_event() overwrites the timer */
}

static void confirm(struct engine *e, struct engine_time now, struct engine_update *u)
{
	uint64_t due_ms = u->timer_ms;

	FOR_EACH_NODE(id, e->confirmed)
		engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_CONFIRMED, .node = id }, u);
	e->confirmed = 0;
	wake_at(u, due_ms);
}

static void preside(struct engine *e, struct engine_time now, struct engine_update *u)
{
	bool president = engine_is_ready(e) && cmm_is_president(e->cmm);

	if (president && !cmm_in_force(e->cmm))
		return;         /* the nodes are still agreeing on the members */
	if (!president) {
		json_array_clear(e->commits);
		e->commit_sent = false;
	}
	TELL_CORES(e, now, u, preside, president);
	if (!president)
		return;
	start_next_commit(e, now, u);
	if (now.mono_ms >= e->digest_due_ms) {
		e->digest_due_ms = now.mono_ms + DIGEST_INTERVAL_MS;
		say_in_order(e, message_write(&engine_messages[ENGINE_MARK],
					      &(struct engine_mark) { .mark = now.mono_ms, .clock = engine_clock(e, now) }));
	}
	wake_at(u, e->digest_due_ms);
}

static void ask_president(struct engine *e, const char *id, const json_t *request, const char *by)
{
	say_in_order(e, ops_request_message(request, id, by, cmm_membership(e->cmm)->president));
}

/* The new president does not know the requests that the old one was working on, so they are sent again.  But a request may be the reason why
 * a president crashes.  It must not crash all nodes, so only PRESIDENTS_MAX presidents get it. */
static void resend_requests(struct engine *e, struct engine_update *u)
{
	uint32_t president = cmm_membership(e->cmm)->president;
	const char *id;
	json_t *p;
	void *tmp;

	if (!engine_is_ready(e) || president == e->last_president || !president)
		return;
	e->last_president = president;
	json_object_foreach_safe(e->pending, tmp, id, p) {
		int64_t presidents = ju_int(p, "presidents", 0);

		if (presidents >= PRESIDENTS_MAX) {
			answer_client(e, id, SCHA_ERR_FAIL, GIVEN_UP, u);
			continue;
		}
		ju_set_int(p, "presidents", presidents + 1);
		ask_president(e, id, ju_obj(p, "request"), ju_str(p, "by", ""));
	}
}

void engine_cmm_event(struct engine *e, struct engine_time now, struct cmm_event *event, struct engine_update *u)
{
	struct cmm_update c;

	cmm_set_place(e->cmm, &e->read.place);
	if (e->hello_stale && event->type != CMM_EV_TIMER) {
		json_t *summary = ccr_hello(e->ccr);

		cmm_set_hello_tables(e->cmm, summary);
		json_decref(summary);
		e->hello_stale = false;
	}
	event->now_ms = now.mono_ms;
	cmm_step(e->cmm, event, &c);
	take_cmm(e, now, &c, u);
}

static void work(struct engine *e, struct engine_time now, struct engine_update *u)
{
	e->context.cut_off = netview_cut_off(e->net);
	if (u->panic[0] || u->stop[0])
		return;
	if (e->shutdown) {
		u->left = u->off = true;
		return;
	}
	if (e->configured) {
		e->configured = false;
		engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_TIMER }, u);
	}
	if (e->failing != cmm_failing_devices(e->cmm)) {
		e->failing = cmm_failing_devices(e->cmm);
		send_net(e, u);
	}
	resend_requests(e, u);
	isolate(e, now, u);
	if (e->synced && !e->leaves)
		TELL_CORES(e, now, u, work);
	preside(e, now, u);
	confirm(e, now, u);
	engine_park_await(e, now, u);
	send_outbox(e, u);
	engine_check(e, false);
}

static void finish_event(struct engine *e, struct engine_time now, struct engine_update *u)
{
	work(e, now, u);
	engine_park_finish(e, now, u);
}

static void begin_event(struct engine *e, struct engine_time now, struct engine_update *u)
{
	if (!e->ahead_ms)
		e->ahead_ms = now.wall_ms - (int64_t)now.mono_ms;
	*u = (struct engine_update) { .acts = e->acts, .load = e->park.load, .parked = e->park.parked, .timer_ms = e->timer_ms };
	if (now.lease)
		cmm_show_lease(e->cmm, now.lease);
	if (cmm_lease_is_over(e->cmm, now.mono_ms) && !cmm_parks(e->cmm))
		(void)snprintf(u->panic, sizeof u->panic, "%s", CMM_LEASE_OVER);
	e->context.now_ms = now.mono_ms;
	e->context.clock_ms = engine_clock(e, now);
	e->context.cmm = e->cmm;
}

/* ---- networks ---- */

static void note_net(struct engine *e, const json_t *news, struct engine_update *u)
{
	const char *self = rgm_node_name(e->rgm, e->self);
	json_t *v;
	size_t i;

	json_array_foreach(ju_arr(news, "paths"), i, v) {
		bool up = ju_bool(v, "up", false);
		_cleanup_free_ char *text = xasprintf("Path %s:%s to %s is %s", self, ju_str(v, "adapter", ""),
						      rgm_node_name(e->rgm, (uint32_t)ju_int(v, "to", 0)), up ? "online" : "faulted");

		note(u, "Cluster.Transport", up ? "notice" : "warning", text);
	}
	json_array_foreach(ju_arr(news, "adapters"), i, v) {
		bool up = ju_bool(v, "up", false);
		_cleanup_free_ char *text = xasprintf("Public adapter %s %s", ju_str(v, "name", ""), up ? "is online" : "has no link");

		note(u, "Cluster.PNM", up ? "notice" : "warning", text);
	}
}

static void on_net(struct engine *e, struct engine_time now, const struct message *message, struct engine_update *u)
{
	uint32_t from = message->from;
	json_t *news;

	if (!nodeset_has(cmm_view(e->cmm), from))
		return;
	cmm_set_failing_devices(e->cmm, from, ((const struct engine_net *)message_body(message))->failing);
	if (from != e->self)            /* our own copy is newer than the one that comes back from the log */
		netview_set(e->net, from, message->json);
	news = netview_news(e->net, from, cmm_view(e->cmm), message->json, ccr_table(e->ccr, "infrastructure"));
	if (!news)
		return;
	if (from == e->self)
		note_net(e, news, u);
	journal(u, now, news);
}

/* ---- events ---- */

void engine_view(struct engine *e, struct engine_time now, nodeset view, uint64_t ring, struct engine_update *u)
{
	begin_event(e, now, u);
	cmm_set_serving(e->cmm, rgm_serving(e->rgm));
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_VIEW, .view = view, .ring = ring }, u);
	finish_event(e, now, u);
}

/* Is this a message that all members must apply in the same order, while an epoch is in force? */
static bool is_ordered(const struct message *message)
{
	if (message_is_of(message, cmm_messages))
		return message->kind == &cmm_messages[CMM_READY] || message->kind == &cmm_messages[CMM_DEAD] ||
		       message->kind == &cmm_messages[CMM_FENCED] || message->kind == &cmm_messages[CMM_ENDED];
	return !message_is_of(message, ccr_copies) && (!message_is_of(message, engine_messages) || message->kind >= &engine_messages[ENGINE_READY]);
}

/* missed: other members have read the message when the epoch was in force, and this node gets it only now. */
static void apply_ordered(struct engine *e, struct engine_time now, const struct message *message, bool missed, struct engine_update *u)
{
	readlog_add(&e->read, message->from, message->json);
	if (message_is_of(message, cmm_messages))
		engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_MESSAGE, .message = message, .missed = missed }, u);
	if (message->kind != &cmm_messages[CMM_READY])        /* take_cmm() passes it to the cores as ENGINE_READY */
		log_or_hold(e, now, message->from, json_incref((json_t *)message->json), u);
}

static void on_tail(struct engine *e, struct engine_time now, const struct message *message, struct engine_update *u)
{
	const struct engine_tail *tail = message_body(message);
	const json_t *next;

	if (cmm_in_force(e->cmm) || tail->view != cmm_view(e->cmm))
		return;
	while (engine_is_ready(e) && !u->panic[0] && (next = readlog_next(&e->read, tail))) {
		struct message missed;

		if (read_message(e, (uint32_t)json_integer_value(json_array_get(next, 0)), json_array_get(next, 1), &missed, u))
			apply_ordered(e, now, &missed, true, u);
		else
			readlog_add(&e->read, (uint32_t)json_integer_value(json_array_get(next, 0)), json_array_get(next, 1));
	}
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_LEVEL }, u);
}

static void note_fork(struct engine *e, struct engine_time now, uint32_t id, struct engine_update *u)
{
	_cleanup_free_ char *text = xasprintf("CMM: Node %u was a member of a cluster that force-quorum has left behind.", id);

	e->forked |= node_bit(id);
	note(u, "Cluster.CMM", "error", text);
	journal(u, now, ju_pack("{ss,ss}", "e", "cmm", "text", text));
}

static void on_unordered(struct engine *e, struct engine_time now, const struct message *message, struct engine_update *u)
{
	if (message->kind == &cmm_messages[CMM_HELLO] && !nodeset_has(e->forked, message->from) && engine_is_forked(e, message_body(message)))
		note_fork(e, now, message->from, u);
	if (message_is_of(message, cmm_messages))
		engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_MESSAGE, .message = message }, u);
	else if (message_is_of(message, ccr_copies))
		joining_on_copy(e, now, message, u);
	else if (message->kind == &engine_messages[ENGINE_TAIL])
		on_tail(e, now, message, u);
	else if (message->kind == &engine_messages[ENGINE_SNAPSHOT])
		joining_on_snapshot(e, now, message, u);
	else
		on_net(e, now, message, u);
}

/* The journal does not record other messages: they are large, or of no interest to people. */
static bool is_for_journal(const struct message *message)
{
	return is_ordered(message) || message_is_of(message, cmm_messages);
}

void engine_deliver(struct engine *e, struct engine_time now, uint32_t from, const json_t *m, struct engine_update *u)
{
	struct message message;
	bool known;

	begin_event(e, now, u);
	if (cmm_ignores(e->cmm, from)) {
		finish_event(e, now, u);
		return;
	}
	known = read_message(e, from, m, &message, u);
	if (known && is_for_journal(&message))
		journal(u, now, ju_pack("{ss,sI,sO}", "e", "msg", "from", (json_int_t)from, "msg", (json_t *)m));
	if (known && message.kind == &engine_messages[ENGINE_READY])
		;                               /* each engine makes this message itself; it is never sent */
	else if (known && !is_ordered(&message))
		on_unordered(e, now, &message, u);
	else if (known && cmm_in_force(e->cmm))
		apply_ordered(e, now, &message, false, u);
	else if (known && from == e->self && !message_is_of(&message, cmm_messages))
		say_again(e, m);
	else if (!known && cmm_in_force(e->cmm))
		readlog_add(&e->read, from, m); /* members with newer software may have understood it */
	finish_event(e, now, u);
}

void engine_lease(struct engine *e, struct engine_time now, const struct lease_report *report, struct engine_update *u)
{
	begin_event(e, now, u);
	cmm_set_serving(e->cmm, rgm_serving(e->rgm));
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_REPORT, .report = report }, u);
	finish_event(e, now, u);
}

void engine_stored(struct engine *e, struct engine_time now, const json_t *request, const char *error,
		   struct engine_update *u)
{
	const char *op = ju_str(request, "op", "");
	struct core_update c = { 0 };

	begin_event(e, now, u);
	if (streq(op, "epoch")) {
		engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_STORED, .epoch = (uint64_t)ju_int(request, "epoch", 0),
							.keys = (uint64_t)ju_int(request, "keys", 0),
							.seen = (uint64_t)ju_int(request, "seen", 0), .error = error }, u);
	} else if (streq(op, "mark") && streq(ju_str(request, "what", ""), "shutdown")) {
		e->shutdown = true;
	} else if (streq(op, "mark")) {
		if (e->synced && (uint64_t)ju_int(request, "epoch", 0) == cmm_membership(e->cmm)->epoch) {
			ccr_synced(e->ccr, (uint64_t)ju_int(request, "commits", 0), &c);
			engine_take(e, now, &e->core[0], &c, u);
			engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_SYNCED }, u);
		}
	} else if (error && streq(op, "history")) {
		_cleanup_free_ char *text = xasprintf("the history of the configuration cannot be written: %s; the change itself is safe",
						      error);

		ccr_history_failed(e->ccr);
		note(u, "Cluster.CCR", "warning", text);
	} else if (error && !streq(op, "intent") && !streq(op, "drop")) {
		/* This node has already voted yes, or it needs the tables of the snapshot.  It cannot go on without the copy. */
		char *to = engine_is_ready(e) ? u->panic : u->stop;

		(void)snprintf(to, sizeof u->panic, "CCR: Cannot write table %.100s: %.100s; aborting.",
			       ju_str(request, "table", ""), error);
	} else if (ju_int(request, "n", 0)) {
		ccr_stored(e->ccr, (uint64_t)ju_int(request, "n", 0), op, error, &c);
		engine_take(e, now, &e->core[0], &c, u);
	}
	finish_event(e, now, u);
}

void engine_device(struct engine *e, struct engine_time now, const json_t *request, const json_t *result,
		   struct engine_update *u)
{
	static const char *const results[] = { [DEVICE_OK] = "ok", [DEVICE_PREEMPTED] = "preempted" };
	struct cmm_event event = { .type = CMM_EV_DEVICE, .device = (uint32_t)ju_int(request, "device", 0),
				   .result = DEVICE_ERROR, .error = ju_str(result, "text", ""), .wall_ms = now.wall_ms,
				   .keys_seen = nodeset_from_json(ju_arr(result, "keys")) };
	const char *core = ju_str(request, "core", NULL);       /* NULL: the request came from cmm */

	for (size_t i = 0; i < ARRAY_SIZE(results); i++)
		if (streq(results[i], ju_str(result, "result", "")))
			event.result = (enum cmm_device_result)i;
	for (int op = 0; op < DEVICE_OP_COUNT; op++)
		if (streq(cmm_device_op_names[op], ju_str(request, "op", "")))
			event.op = (enum cmm_device_op)op;
	const struct core_worked worked = { .request = request, .result = result, .error = event.result == DEVICE_OK ? NULL : event.error,
					    .preempted = event.result == DEVICE_PREEMPTED, .keys = event.keys_seen, .wall_ms = now.wall_ms };

	begin_event(e, now, u);
	engine_park_worked(e, request);
	for (size_t i = 0; core && i < e->core_count; i++)
		if (streq(core, e->core[i].ops->name)) {
			struct core_update c = { 0 };

			CORE_TELL(&e->core[i], worked, &e->context, &worked, &c);
			engine_take(e, now, &e->core[i], &c, u);
		}
	if (event.result != DEVICE_OK || !(event.op == DEVICE_CHECK || (core && (streq(core, inventory_core.name) || streq(core, rgm_core.name)))))
		journal(u, now, ju_pack("{ss,sO,sO}", "e", "quorum", "request", (json_t *)request, "result", (json_t *)result));
	if (!core)
		engine_cmm_event(e, now, &event, u);
	finish_event(e, now, u);
}

void engine_fenced(struct engine *e, struct engine_time now, const json_t *request, const char *how, const char *error,
		   struct engine_update *u)
{
	enum cmm_event_type type = streq(ju_str(request, "op", ""), "unfence") ? CMM_EV_UNFENCED : CMM_EV_FENCED;

	begin_event(e, now, u);
	journal(u, now, ju_pack("{ss,sO,ss,ss}", "e", "fence", "request", (json_t *)request, "how", how ? how : "", "error",
				error ? error : ""));
	engine_cmm_event(e, now, &(struct cmm_event) { .type = type, .node = (uint32_t)ju_int(request, "node", 0),
						.epoch = (uint64_t)ju_int(request, "epoch", 0),
						.incarnation = (uint64_t)ju_int(request, "inc", 0), .how = how, .error = error }, u);
	finish_event(e, now, u);
}

void engine_fence_answers(struct engine *e, struct engine_time now, const json_t *answers, struct engine_update *u)
{
	begin_event(e, now, u);
	json_decref(e->fence_answers);
	e->fence_answers = json_object_size(answers) ? json_deep_copy(answers) : NULL;
	send_net(e, u);
	finish_event(e, now, u);
}

void engine_ran(struct engine *e, struct engine_time now, uint64_t run, const json_t *result, struct engine_update *u)
{
	begin_event(e, now, u);
	TELL_CORES(e, now, u, ran, run, result);
	finish_event(e, now, u);
}

void engine_request(struct engine *e, struct engine_time now, int64_t client, const json_t *request, const char *by,
		    struct engine_update *u)
{
	struct err err = { 0 };
	char id[64];

	begin_event(e, now, u);
	if (!engine_is_ready(e) || json_object_size(e->pending) >= PENDING_MAX) {
		_cleanup_free_ char *waiting = cmm_waiting_for(e->cmm);
		_cleanup_free_ char *text = waiting     ? xasprintf("this node is not a member of the cluster: %s", waiting)
					    : e->leaves ? xstrdup("the cluster is being shut down")
							: xstrdup("too many requests at once; try again");

		core_push(&u->answer, ju_pack("{sI,si,ss}", "client", (json_int_t)client, "code", SCHA_ERR_RECONF, "text", text));
		return;
	}
	if (ops_need_level(ju_str(request, "op", ""), cmm_level(e->cmm), &err) < 0) {   /* an older president could not say why */
		core_push(&u->answer, ju_pack("{sI,si,ss}", "client", (json_int_t)client, "code", SCHA_ERR_STATE, "text", err.text));
		return;
	}
	(void)snprintf(id, sizeof id, "%u-%" PRIu64 "-%" PRIu64, e->self, e->config.incarnation, ++e->request_counter);
	ju_set_new(e->pending, id, ju_pack("{sI,sO,ss,si}", "client", (json_int_t)client, "request", (json_t *)request, "by", by,
				       "presidents", 1));
	ask_president(e, id, request, by);
	finish_event(e, now, u);
}

void engine_client_gone(struct engine *e, int64_t client)
{
	const char *id;
	json_t *p;
	void *tmp;

	json_object_foreach_safe(e->pending, tmp, id, p)
		if (ju_int(p, "client", 0) == client)
			json_object_del(e->pending, id);
}

void engine_public_addresses(const struct engine *e, struct strlist *ret) { netview_addresses(e->net, e->self, ret); }

void engine_net(struct engine *e, struct engine_time now, const json_t *report, struct engine_update *u)
{
	begin_event(e, now, u);
	netview_set(e->net, e->self, report);
	send_net(e, u);
	finish_event(e, now, u);
}

void engine_receipt(struct engine *e, struct engine_time now, const char *program, const char *key, struct engine_update *u)
{
	begin_event(e, now, u);
	if (engine_is_ready(e))
		say_in_order(e, message_write(&engine_messages[ENGINE_RECEIPT], &(struct engine_receipt) { program, key }));
	finish_event(e, now, u);
}

void engine_timer(struct engine *e, struct engine_time now, struct engine_update *u)
{
	begin_event(e, now, u);
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_TIMER }, u);
	finish_event(e, now, u);
}

void engine_leave(struct engine *e, struct engine_time now, struct engine_update *u)
{
	begin_event(e, now, u);
	if (serves_here(e, "this node does not leave", u))
		return;
	engine_cmm_event(e, now, &(struct cmm_event) { .type = CMM_EV_LEAVE }, u);
	u->left = true;
}

/* ---- status ---- */

static int64_t wall_ahead(const struct engine *e, uint32_t id)
{
	const json_t *report = id <= CMM_NODE_ID_MAX && id != e->self ? netview_get(e->net, id) : NULL;

	return ju_int(report, "clock", e->wall_ahead_ms);
}

static json_t *add_cluster(const struct engine *e, json_t *status)
{
	json_t *nodes = ju_arr(status, "nodes"), *v;
	const json_t *infrastructure = ccr_table(e->ccr, "infrastructure");
	const struct cmm_membership *ms = cmm_membership(e->cmm);
	_cleanup_free_ char *waiting = cmm_waiting_for(e->cmm);
	size_t i;

	json_array_foreach(nodes, i, v) {
		uint32_t id = (uint32_t)ju_int(v, "id", 0);

		status_add_votes(v, e->cmm, infrastructure, id);
		status_add_release(v, e->cmm, id);
		engine_fence_status(e, id, v);
		ju_set_str(v, "fenced", id <= CMM_NODE_ID_MAX ? e->fenced[id] : "");
		if (nodeset_has(ms->lost, id) && e->lost_ms[id] && e->context.now_ms > e->lost_ms[id] + cmm_timers(e->cmm)->takeover_ms + OVERDUE_MS)
			ju_set_bool(v, "overdue", true);
		ju_set_int(v, "clock_ms", wall_ahead(e, id) - wall_ahead(e, e->self));
	}
	ju_set_new(status, "quorum", status_quorum(e->cmm, infrastructure, e->rgm));
	ju_set_new(status, "disks", status_disks(e->cmm, e->ccr, e->fencing, e->inventory, e->rgm, e->self));
	ju_set_new(status, "paths", netview_paths(e->net, infrastructure));
	ju_set_new(status, "delays", netview_delays(e->net, infrastructure));
	ju_set_new(status, "ipmp", netview_ipmp(e->net, infrastructure));
	ju_set_str(status, "self", rgm_node_name(e->rgm, e->self));
	/* Between a new view and its epoch there is no president. */
	ju_set_str(status, "president", nodeset_has(cmm_view(e->cmm), ms->president) ? rgm_node_name(e->rgm, ms->president) : "");
	ju_set_int(status, "epoch", (int64_t)ms->epoch);
	ju_set_int(status, "level", cmm_level(e->cmm));
	ju_set_bool(status, "fencing_required", cmm_config_votes(e->cmm)->fence_required);
	ju_set_bool(status, "ready", engine_is_ready(e));
	ju_set_str(status, "waiting_for", waiting ? waiting : "");
	ju_set_int(status, "takeover_time_ms", cmm_timers(e->cmm)->takeover_ms);
	ju_set_int(status, "heartbeat_timeout_ms", cmm_heartbeat_ms(e->cmm));
	ju_set_bool(status, "parked", e->park.parked);
	ju_set_bool(status, "device_race", cmm_has_race(cmm_config_votes(e->cmm)));
	return status;
}

json_t *engine_status(const struct engine *e)      { return add_cluster(e, rgm_status(e->rgm)); }
json_t *engine_status_head(const struct engine *e) { return add_cluster(e, rgm_status_head(e->rgm)); }
