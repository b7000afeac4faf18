/* The steps of a commit:
 *
 *   prep (president) ──> every voter makes an intent file durable and sends vote
 *        ──> the last yes (or the first no) decides, at the same place in the log for all nodes
 *        ──> commit: each member renames the intent over the table and sends done ──> after the last done the caller gets its result
 *
 * All members see the outcome in the log, so no node has to store it for the others.  Voters are the members that were ready when prep was
 * delivered.  The vote of a member that leaves does not count any more.  A member that is behind (core/cmm/behind.c) is no member here.
 *
 * Invariants: 1 a node votes yes only after the intent is durable; 2 a table file is complete at any moment (rename); 3 success is
 * reported only when every member, also a joining one, has the commit on its disk: members are a quorate set, so the next formation
 * contains one of them; 4 two different contents of a table never have the same generation (the number of an aborted commit is not
 * used again within an epoch, and a snapshot replaces all tables that a node wrote alone). */
#include "core/ccr/ccr.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/shapes/daemons.h"
#include "core/ccr/bundle.h"
#include "core/ccr/history.h"

#define HISTORY_FILE_MAX (2 * CCR_HISTORY_BYTES)        /* a longer history file is rewritten with only the entries that are kept */
#define HISTORY_SUMMARY "/history"      /* key of the history in the summary; no table can have this name */
#define WAITING_MAX 64          /* commits that may wait for done at the same time; more are refused (see on_prepare) */

/* A commit that is not stored on all members yet. */
struct waiting { char tx[CCR_TX_MAX + 1]; uint64_t n; nodeset left; };

struct ccr {
	uint32_t self;
	json_t  *tables;        /* name -> SnapshotTable */
	size_t   bytes;         /* of their keys and values */
	uint64_t last;          /* the highest number seen in a prep or a table */
	nodeset  members, ready;

	json_t  *message;       /* prep message of the commit that is being voted on; NULL: none */
	struct ccr_prepare prep;/* its contents */
	char    *text;          /* its file; NULL: not made yet */
	nodeset  voters, yes;
	bool     intent_here;

	struct waiting waiting[WAITING_MAX];
	size_t   waiting_count;

	struct history history;
	json_t  *unpruned;              /* while gathering: its entries before the first pruning */
	size_t   history_on_disk;       /* bytes of its file */
	bool     history_rewrite;       /* the file is damaged or differs from `history`: rewrite it */

	json_t  *gathering;     /* formation: copies that are still missing; NULL: none */
	json_t  *gathered;      /* ... and `tables` with those that have come.  They count only together: some may be of one commit */
};

/* One update may finish several commits, for example when a member leaves. */
static void add_result(struct core_update *u, struct commit_end result)
{
	core_push(&u->finished, commit_end_json(&result));
}

static void ask_disk(json_t **requests, struct store_request request)
{
	core_push(requests, store_request_json(&request));
}

/* ---- tables ---- */

static const json_t *entry(const struct ccr *ccr, const char *table)
{
	return json_object_get(ccr->tables, table);
}

const json_t *ccr_table(const struct ccr *ccr, const char *table)
{
	return ju_obj(entry(ccr, table), "data");
}

uint64_t ccr_table_gen(const struct ccr *ccr, const char *table)
{
	return (uint64_t)ju_int(entry(ccr, table), "gen", 0);
}

uint64_t ccr_last_commit(const struct ccr *ccr) { return ccr->last; }

uint64_t ccr_tables_gen(const struct ccr *ccr, const json_t *tables)
{
	uint64_t gen = 0;
	const char *name;
	json_t *data;

	json_object_foreach((json_t *)tables, name, data)
		gen = MAX(gen, ccr_table_gen(ccr, name));
	return gen;
}

static void set_table(json_t *tables, const char *table, uint64_t gen, const json_t *data)
{
	ju_set_new(tables, table, ju_pack("{sI,so?}", "gen", (json_int_t)gen, "data", json_deep_copy(data)));
}

static size_t bytes_of(const json_t *data)
{
	const char *key;
	json_t *value;
	size_t bytes = 0;

	json_object_foreach((json_t *)data, key, value)
		bytes += strlen(key) + json_string_length(value) + strlen("\"\":\"\",");
	return bytes;
}

bool ccr_has_room(const struct ccr *ccr, const json_t *tables)
{
	size_t bytes = ccr->bytes;
	const char *name;
	json_t *data;

	json_object_foreach((json_t *)tables, name, data)
		bytes += bytes_of(data) - bytes_of(ccr_table(ccr, name));
	return bytes <= MAX(ccr->bytes, CCR_BYTES_MAX);
}

void ccr_load(struct ccr *ccr, const char *table, uint64_t gen, const json_t *data)
{
	ccr->bytes += bytes_of(data) - bytes_of(ccr_table(ccr, table));
	set_table(ccr->tables, table, gen, data);
	ccr->last = MAX(ccr->last, gen);
}

static void add_file(json_t *files, const char *table, uint64_t gen, const json_t *data)
{
	_cleanup_free_ char *text = ccr_format(gen, data);

	ju_set_str(files, table, text);
}

static void write_bundle(const json_t *files, json_t **store)
{
	_cleanup_free_ char *text = ccr_format(BUNDLE_SNAPSHOT, files);

	ask_disk(store, (struct store_request) { .op = "write", .table = BUNDLE, .text = text });
}

/* Takes over the tables of other nodes, and writes those that differ.  Compares the contents, too: this node may have stored a commit of the same
 * number that never came into force. */
static void replace_tables(struct ccr *ccr, json_t *tables /* taken */, struct core_update *u)
{
	_cleanup_json_ json_t *files = json_object(), *old = ccr->tables;
	const char *name;
	json_t *value;

	ccr->tables = tables;
	ccr->bytes = 0;
	json_object_foreach(tables, name, value) {
		ccr->bytes += bytes_of(ccr_table(ccr, name));
		ccr->last = MAX(ccr->last, ccr_table_gen(ccr, name));
		if (!json_equal(json_object_get(old, name), value))
			add_file(files, name, ccr_table_gen(ccr, name), ccr_table(ccr, name));
	}
	json_object_foreach(old, name, value)
		if (!json_object_get(tables, name))
			ju_set_str(files, name, "");
	if (json_object_size(files))
		write_bundle(files, &u->store);
}

json_t *ccr_summary(const struct ccr *ccr)
{
	json_t *o = json_object(), *value;
	const char *name;

	json_object_foreach(ccr->tables, name, value)
		ju_set_int(o, name, ju_int(value, "gen", 0));
	return o;
}

json_t *ccr_hello(const struct ccr *ccr)
{
	json_t *o = ccr_summary(ccr);
	char sum[20];

	(void)snprintf(sum, sizeof sum, "%016" PRIx64, ccr->history.sum);
	ju_set_str(o, HISTORY_SUMMARY, sum);
	return o;
}

void ccr_each(const struct ccr *ccr, void (*fn)(const char *table, const json_t *data, void *ctx), void *ctx)
{
	_cleanup_free_ const char **names = ju_keys(ccr->tables);

	for (size_t i = 0; names[i]; i++)
		if (ccr_table(ccr, names[i]))
			fn(names[i], ccr_table(ccr, names[i]), ctx);
}

/* ---- the history file ---- */

static void write_history(struct ccr *ccr, json_t **store)
{
	char *text = history_text(&ccr->history);

	ccr->history_on_disk = strlen(text);
	ccr->history_rewrite = false;
	ask_disk(store, (struct store_request) { .op = "history", .whole = true, .text = text });
	free(text);
}

static void record(struct ccr *ccr, json_t *entry /* taken */, json_t **store)
{
	_cleanup_free_ char *text = ju_dump(entry), *line = xasprintf("%s\n", text);

	if (!history_add(&ccr->history, entry))
		ccr->history_rewrite = true;    /* the history has another entry with this number */
	ccr->history_on_disk += strlen(line);
	if (ccr->history_rewrite || ccr->history_on_disk > HISTORY_FILE_MAX)
		write_history(ccr, store);
	else
		ask_disk(store, (struct store_request) { .op = "history", .text = line });
}

static uint64_t gen_in_force(void *ctx, const char *table)
{
	return ccr_table_gen(ctx, table);
}

void ccr_load_history(struct ccr *ccr, const json_t *entry, size_t bytes)
{
	ccr->history_on_disk += bytes;
	if (!entry || history_check(entry) < 0 || !history_add(&ccr->history, json_incref((json_t *)entry)))
		ccr->history_rewrite = true;
}

void ccr_history_failed(struct ccr *ccr)
{
	ccr->history_rewrite = true;
}

void ccr_rewrite(struct ccr *ccr, uint64_t from, json_t **store)
{
	_cleanup_json_ json_t *files = json_object();
	const char *name;
	json_t *value;

	json_object_foreach(ccr->tables, name, value)
		if (ccr_table_gen(ccr, name) >= from)
			add_file(files, name, ccr_table_gen(ccr, name), ccr_table(ccr, name));
	write_history(ccr, store);
	write_bundle(files, store);
}

static void prune_history(struct ccr *ccr)
{
	if (history_prune(&ccr->history, gen_in_force, ccr))
		ccr->history_rewrite = true;
}

const json_t *ccr_history(const struct ccr *ccr) { return ccr->history.entries; }

/* ---- commit ---- */

json_t *ccr_prepare_message(const struct ccr *ccr, const struct table_commit *commit, int64_t wall_ms)
{
	const char *only = json_object_size(commit->tables) == 1 ? json_object_iter_key(json_object_iter(commit->tables)) : NULL;
	const struct ccr_prepare prep = {
		.tx = commit->tx, .n = ccr->last + 1, .table = only ?: BUNDLE, .data = only ? ju_obj(commit->tables, only) : NULL,
		.tables = only ? NULL : commit->tables, .online = commit->online, .base = (uint64_t)commit->base, .by = commit->by,
		.cmd = commit->cmd, .message = commit->has.message ? commit->message : NULL, .at = wall_ms, .run = commit->run,
		.among = nodeset_from_ints(commit->among),
	};

	return message_write(&ccr_messages[CCR_PREPARE], &prep);
}

/* {name: content, or null}; caller decrefs. */
static json_t *tables_of(const struct ccr_prepare *prep)
{
	return prep->tables ? json_incref((json_t *)prep->tables) : ju_pack("{sO?}", prep->table, prep->data);
}

static bool has_valid_names(const struct ccr_prepare *prep, json_t *tables)
{
	const char *name;
	json_t *data;

	json_object_foreach(tables, name, data)
		if (!ccr_table_name_ok(name))
			return false;
	return json_object_size(tables) && streq(prep->table, BUNDLE) == (prep->tables != NULL);
}

static bool somebody_has_gone(const struct ccr *ccr, const struct ccr_prepare *prep)
{
	return (prep->among & ~ccr->ready) != 0;
}

/* Makes the text of the commit at the first call. */
static void store_commit(struct ccr *ccr, const char *op, struct core_update *u)
{
	const struct ccr_prepare *prep = &ccr->prep;
	_cleanup_json_ json_t *files = prep->tables && !ccr->text ? json_object() : NULL;
	const char *name;
	json_t *data;

	json_object_foreach(files ? (json_t *)prep->tables : NULL, name, data)
		add_file(files, name, prep->n, json_is_object(data) ? data : NULL);
	ccr->text = ccr->text ?: ccr_format(prep->n, files ?: prep->data);
	ask_disk(&u->store, (struct store_request) { .op = op, .n = (int64_t)prep->n, .table = prep->table,
						     .text = streq(op, "drop") ? NULL : ccr->text, .voted = ccr->intent_here });
}

#define MEMBERS_CHANGED "the members changed"
enum refusal { REFUSED, REFUSED_BUSY, REFUSED_STALE };

static void refuse_commit(struct core_update *u, const struct ccr_prepare *prep, const char *why, enum refusal how)
{
	add_result(u, (struct commit_end) { .tx = prep->tx, .error = why, .busy = how == REFUSED_BUSY, .stale = how == REFUSED_STALE,
					    .has = { .busy = true, .stale = true } });
}

bool ccr_busy(const struct ccr *ccr)
{
	return ccr->message || ccr->waiting_count >= WAITING_MAX;
}

static void on_prepare(struct ccr *ccr, const struct message *message, struct core_update *u)
{
	const struct ccr_prepare *prep = message_body(message);
	_cleanup_json_ json_t *tables = tables_of(prep);

	if (!has_valid_names(prep, tables)) {
		refuse_commit(u, prep, "the name of the table is not allowed", REFUSED);
		return;
	}
	if (ccr_busy(ccr) || prep->n <= ccr->last) {
		refuse_commit(u, prep, "another change was under way; try again", REFUSED_BUSY);
		return;
	}
	if (prep->base != ccr_tables_gen(ccr, tables)) {
		refuse_commit(u, prep, "somebody else changed this at the same time; try again", REFUSED_STALE);
		return;
	}
	if (somebody_has_gone(ccr, prep)) {
		refuse_commit(u, prep, MEMBERS_CHANGED, REFUSED_STALE);
		return;
	}
	ccr->last = prep->n;
	ccr->message = json_incref((json_t *)message->json);
	ccr->prep = *prep;
	ccr->voters = ccr->ready;
	ccr->yes = 0;
	ccr->intent_here = nodeset_has(ccr->voters, ccr->self);
	if (ccr->intent_here)
		store_commit(ccr, "intent", u);
}

static void forget_prep(struct ccr *ccr)
{
	json_decref(ccr->message);
	ccr->message = NULL;
	free(TAKE_PTR(ccr->text));
	ccr->voters = ccr->yes = 0;
	ccr->intent_here = false;
}

static void drop(struct ccr *ccr, const char *why, enum refusal how, struct core_update *u)
{
	refuse_commit(u, &ccr->prep, why, how);
	if (ccr->intent_here)
		store_commit(ccr, "drop", u);
	forget_prep(ccr);
}

/* The history entry is written before the table, so a node that has the table has its entry, too.  If the table never comes into force,
 * history_prune() drops the entry. */
static void take_tables(struct ccr *ccr, const struct ccr_prepare *prep, json_t *tables, struct core_update *u)
{
	json_t *parts = json_array(), *data;
	const char *name;

	json_object_foreach(tables, name, data) {
		data = json_is_object(data) ? data : NULL;
		if (!ccr_is_state(name))
			ju_push(parts, history_part(name, ccr_table_gen(ccr, name), ccr_table(ccr, name), data));
		ccr_load(ccr, name, prep->n, data);
	}
	if (json_array_size(parts))
		record(ccr, history_entry(prep, parts), &u->store);
	json_decref(parts);
}

void ccr_amend(struct ccr *ccr, json_t *tables, const char *message, int64_t wall_ms, struct core_update *u)
{
	const struct ccr_prepare prep = { .n = ccr->last + 1, .by = "cluster", .cmd = "", .message = message, .at = wall_ms };

	take_tables(ccr, &prep, tables, u);
	ccr_rewrite(ccr, prep.n, &u->store);
}

static void commit_table(struct ccr *ccr, struct core_update *u)
{
	const struct ccr_prepare *prep = &ccr->prep;
	struct waiting *waiting = &ccr->waiting[ccr->waiting_count++];
	json_t *tables = tables_of(prep);

	take_tables(ccr, prep, tables, u);
	u->change = (struct core_change) { .tables = tables, .online = json_incref((json_t *)prep->online) };
	text_printf(u->change.by, sizeof u->change.by, "%s", prep->by);
	text_printf(u->change.tx, sizeof u->change.tx, "%s", prep->tx);
	store_commit(ccr, "commit", u);
	*waiting = (struct waiting) { .n = prep->n, .left = ccr->members };
	(void)snprintf(waiting->tx, sizeof waiting->tx, "%s", prep->tx);
	forget_prep(ccr);
}

static void maybe_commit(struct ccr *ccr, struct core_update *u)
{
	if (ccr->message && ccr->voters && (ccr->voters & ~ccr->yes) == 0)
		commit_table(ccr, u);
}

static void on_vote(struct ccr *ccr, const struct message *message, struct core_update *u)
{
	const struct ccr_vote *vote = message_body(message);

	if (!ccr->message || vote->n != ccr->prep.n || !nodeset_has(ccr->voters, message->from))
		return;
	if (!vote->error) {
		ccr->yes |= node_bit(message->from);
		maybe_commit(ccr, u);
		return;
	}
	_cleanup_free_ char *why = xasprintf("node %u cannot store it: %s", message->from, vote->error);

	drop(ccr, why, REFUSED, u);
}

/* Commit n does not wait for the nodes in `gone` any more; n 0: all commits. */
static void strike_out(struct ccr *ccr, uint64_t n, nodeset gone, struct core_update *u)
{
	size_t kept = 0;

	for (size_t i = 0; i < ccr->waiting_count; i++) {
		struct waiting *w = &ccr->waiting[i];

		if (n == 0 || w->n == n)
			w->left &= ~gone;
		if (w->left)
			ccr->waiting[kept++] = *w;
		else
			add_result(u, (struct commit_end) { .tx = w->tx, .n = (int64_t)w->n });
	}
	ccr->waiting_count = kept;
}

/* ---- formation: copies for the sponsor ---- */

static char *pull_name(const char *table, uint32_t from) { return xasprintf("%u %s", from, table); }

static void on_pull(struct ccr *ccr, const struct message *message, struct core_update *u)
{
	const struct ccr_pull *pull = message_body(message);
	struct ccr_push push = { .table = pull->table, .gen = ccr_table_gen(ccr, pull->table), .data = ccr_table(ccr, pull->table) };
	json_t *entries = NULL;

	if (pull->from != ccr->self)
		return;
	if (streq(pull->table, HISTORY_SUMMARY))
		push.entries = entries = json_copy(ccr->history.entries);
	if (entry(ccr, pull->table) || entries)
		core_send(u, &ccr_copies[CCR_PUSH], &push);
	json_decref(entries);
}

/* Adds the entries of another node.  If two entries have the same number, the sponsor keeps its own, as it does with tables. */
static void read_history(struct ccr *ccr, const json_t *entries)
{
	json_t *e;
	size_t i;

	json_array_foreach(entries, i, e)
		if (history_check(e) == 0 && history_add(&ccr->history, json_incref(e)))
			ccr->history_rewrite = true;
}

static void end_gathering(struct ccr *ccr, struct core_update *u);

static void on_push(struct ccr *ccr, const struct message *message, struct core_update *u)
{
	const struct ccr_push *push = message_body(message);
	_cleanup_free_ char *name = pull_name(push->table, message->from);

	if (json_object_del(ccr->gathering, name) < 0)
		return;                 /* an answer for an earlier formation, which was interrupted */
	if (streq(push->table, HISTORY_SUMMARY))
		read_history(ccr, push->entries);
	else if (ccr_table_name_ok(push->table) && push->gen > ccr_table_gen(ccr, push->table))
		set_table(ccr->gathered, push->table, push->gen, push->data);
	end_gathering(ccr, u);
}

/* ---- the log ---- */

static void on_done(struct ccr *ccr, const struct message *message, struct core_update *u)
{
	const struct ccr_done *done = message_body(message);

	strike_out(ccr, done->n, node_bit(message->from), u);
}

void ccr_apply(struct ccr *ccr, const struct message *message, struct core_update *u)
{
	static void (*const handlers[CCR_MESSAGE_COUNT])(struct ccr *ccr, const struct message *message, struct core_update *u) = {
		[CCR_PREPARE] = on_prepare, [CCR_VOTE] = on_vote, [CCR_DONE] = on_done,
	};

	handlers[message->kind - ccr_messages](ccr, message, u);
}

void ccr_copy(struct ccr *ccr, const struct message *message, struct core_update *u)
{
	if (message->kind == &ccr_copies[CCR_PULL])
		on_pull(ccr, message, u);
	else
		on_push(ccr, message, u);
}

static void say_done(uint64_t n, struct core_update *u)
{
	core_send(u, &ccr_messages[CCR_DONE], &(struct ccr_done) { .n = n });
}

void ccr_stored(struct ccr *ccr, uint64_t n, const char *op, const char *error, struct core_update *u)
{
	if (streq(op, "intent"))
		core_send(u, &ccr_messages[CCR_VOTE], &(struct ccr_vote) { .n = n, .error = error });
	else if (streq(op, "commit") && !error)
		say_done(n, u);
}

void ccr_await(struct ccr *ccr, nodeset joiners)
{
	for (size_t i = 0; i < ccr->waiting_count; i++)
		ccr->waiting[i].left |= joiners;
}

void ccr_members(struct ccr *ccr, nodeset members, nodeset ready, struct core_update *u)
{
	nodeset gone = ccr->members & ~members;

	ccr->members = members;
	ccr->ready = ready;
	ccr->voters &= ready;
	strike_out(ccr, 0, gone, u);
	if (ccr->message && somebody_has_gone(ccr, &ccr->prep))
		drop(ccr, MEMBERS_CHANGED, REFUSED_STALE, u);
	maybe_commit(ccr, u);
	if (ccr->message && !ccr->voters)          /* all voters are gone */
		drop(ccr, MEMBERS_CHANGED, REFUSED, u);
}

/* ---- snapshot ---- */

struct snapshot {
	const json_t *tables, *history, *message;
	uint64_t last;
	nodeset  members, ready, voters, yes;
	struct waiting waiting[WAITING_MAX];
	size_t   waiting_count;
};
static const struct record_field waiting_fields[] = {
	CHARS_FIELD(struct waiting, tx), FIELD(struct waiting, n), NODES_FIELD(struct waiting, left), { 0 }
};
static const struct record_field snapshot_fields[] = {
	FIELD(struct snapshot, tables), FIELD(struct snapshot, history), FIELD(struct snapshot, message, .optional = true),
	FIELD(struct snapshot, last), NODES_FIELD(struct snapshot, members), NODES_FIELD(struct snapshot, ready),
	NODES_FIELD(struct snapshot, voters), NODES_FIELD(struct snapshot, yes),
	LIST_FIELD(struct snapshot, waiting, waiting_fields), { 0 }
};

json_t *ccr_snapshot(const struct ccr *ccr)
{
	json_t *tables = json_copy(ccr->tables), *entries = json_copy(ccr->history.entries), *o = json_object();
	struct snapshot s = { .tables = tables, .history = entries, .message = ccr->message, .last = ccr->last, .members = ccr->members,
			      .ready = ccr->ready, .voters = ccr->voters, .yes = ccr->yes, .waiting_count = ccr->waiting_count };

	memcpy(s.waiting, ccr->waiting, sizeof s.waiting);
	record_write(snapshot_fields, &s, o);
	json_decref(tables);
	json_decref(entries);
	return o;
}

/* A joiner takes over the history of the members.  It drops its other entries: they never came into force, or are too old. */
static void restore_history(struct ccr *ccr, const json_t *entries, json_t **store)
{
	uint64_t sum = ccr->history.sum;

	history_set(&ccr->history, entries);
	if (ccr->history.sum != sum || ccr->history_rewrite)
		write_history(ccr, store);
}

int ccr_restore(struct ccr *ccr, const json_t *snapshot, struct core_update *u, struct err *err)
{
	struct message message = { 0 };
	struct snapshot s = { 0 };
	int r = record_read(snapshot_fields, MESSAGE_VERSION, snapshot, &s, err);

	if (r == 0 && s.message)
		r = message_read(ccr_messages, ccr->self, s.message, &message, err);
	if (r < 0)
		return r;
	replace_tables(ccr, json_deep_copy(s.tables), u);
	ccr->last = s.last;
	ccr->members = s.members;
	ccr->ready = s.ready;
	forget_prep(ccr);
	if (s.message) {
		ccr->message = json_incref((json_t *)s.message);
		ccr->prep = *(const struct ccr_prepare *)message_body(&message);
		ccr->voters = s.voters;
		ccr->yes = s.yes;
	}
	memcpy(ccr->waiting, s.waiting, sizeof ccr->waiting);
	ccr->waiting_count = s.waiting_count;
	restore_history(ccr, s.history, &u->store);
	return 0;
}

uint64_t ccr_last_waiting(const struct ccr *ccr)
{
	return ccr->waiting_count ? ccr->waiting[ccr->waiting_count - 1].n : 0;
}

nodeset ccr_awaited(const struct ccr *ccr)
{
	nodeset nodes = ccr->voters & ~ccr->yes;

	for (size_t i = 0; i < ccr->waiting_count; i++)
		nodes |= ccr->waiting[i].left;
	return nodes;
}

bool ccr_is_stored(const struct ccr *ccr, uint64_t n)
{
	return !ccr->waiting_count || ccr->waiting[0].n > n;
}

/* Commits of the snapshot are now on this disk, too.  ccr_stored() reports later commits when they are written. */
void ccr_synced(struct ccr *ccr, uint64_t upto, struct core_update *u)
{
	for (size_t i = 0; i < ccr->waiting_count; i++)
		if (ccr->waiting[i].n <= upto && nodeset_has(ccr->waiting[i].left, ccr->self))
			say_done(ccr->waiting[i].n, u);
}

/* ---- formation ---- */

/* Only copies of nodes with the newest configuration count.  Exception: an administrator has made this copy win (ccradm -o). */
static bool counts(const struct ccr *ccr, uint32_t id, nodeset newest, json_int_t gen)
{
	return nodeset_has(newest, id) || (uint64_t)gen > ccr->last + CCR_OVERRIDE_STEP / 2;
}

static void ask_for(struct ccr *ccr, const char *table, uint32_t from, struct core_update *u)
{
	_cleanup_free_ char *name = pull_name(table, from);

	ju_set_bool(ccr->gathering, name, true);
	core_send(u, &ccr_copies[CCR_PULL], &(struct ccr_pull) { .table = table, .from = from });
}

/* Asks for each table that is newer on another node, from the node with the newest copy. */
static void ask_for_tables(struct ccr *ccr, const json_t *const hellos[CMM_NODE_ID_MAX + 1], nodeset view, nodeset newest, struct core_update *u)
{
	json_t *gens = json_object(), *holders = json_object(), *value;
	const char *name;

	FOR_EACH_NODE(id, view)
		json_object_foreach((json_t *)hellos[id], name, value)
			if (counts(ccr, id, newest, json_integer_value(value)) &&
			    json_integer_value(value) > ju_int(gens, name, (int64_t)ccr_table_gen(ccr, name))) {
				json_object_set(gens, name, value);
				ju_set_int(holders, name, id);
			}
	json_object_foreach(holders, name, value)
		ask_for(ccr, name, (uint32_t)json_integer_value(value), u);
	json_decref(gens);
	json_decref(holders);
}

/* If several nodes have the same history, only one of them is asked. */
static void ask_for_histories(struct ccr *ccr, const json_t *const hellos[CMM_NODE_ID_MAX + 1], nodeset view, struct core_update *u)
{
	json_t *own = ccr_hello(ccr), *asked = json_object();

	ju_set_bool(asked, ju_str(own, HISTORY_SUMMARY, ""), true);
	FOR_EACH_NODE(id, view) {
		const char *sum = ju_str(hellos[id], HISTORY_SUMMARY, NULL);

		if (id == ccr->self || !sum || json_object_get(asked, sum))
			continue;
		ju_set_bool(asked, sum, true);
		ask_for(ccr, HISTORY_SUMMARY, id, u);
	}
	json_decref(own);
	json_decref(asked);
}

/* When all copies are there, this node knows the tables in force, and drops the history entries of commits that never came into force. */
static void end_gathering(struct ccr *ccr, struct core_update *u)
{
	if (json_object_size(ccr->gathering))
		return;
	replace_tables(ccr, TAKE_PTR(ccr->gathered), u);
	read_history(ccr, ccr->unpruned);       /* a table may have come without its entry */
	json_decref(TAKE_PTR(ccr->unpruned));
	prune_history(ccr);
	if (ccr->history_rewrite)
		write_history(ccr, &u->store);
}

void ccr_gather(struct ccr *ccr, const json_t *const hellos[CMM_NODE_ID_MAX + 1], nodeset view, nodeset newest, struct core_update *u)
{
	ccr_stop_gathering(ccr);
	ccr->gathering = json_object();
	ccr->gathered = json_copy(ccr->tables);
	ccr->unpruned = json_copy(ccr->history.entries);
	prune_history(ccr);     /* first, so that an entry that never came into force does not replace one of another node */
	ask_for_tables(ccr, hellos, view, newest, u);
	ask_for_histories(ccr, hellos, view, u);
	end_gathering(ccr, u);
}

bool ccr_is_gathering(const struct ccr *ccr) { return json_object_size(ccr->gathering) > 0; }

void ccr_stop_gathering(struct ccr *ccr)
{
	json_decref(ccr->gathering);
	ccr->gathering = NULL;
	json_decref(TAKE_PTR(ccr->gathered));
	json_decref(TAKE_PTR(ccr->unpruned));
}

/* ---- life ---- */

struct ccr *ccr_new(uint32_t self)
{
	struct ccr *ccr = xcalloc(1, sizeof *ccr);

	ccr->self = self;
	ccr->tables = json_object();
	history_init(&ccr->history);
	return ccr;
}

struct ccr *ccr_free(struct ccr *ccr)
{
	if (!ccr)
		return NULL;
	json_decref(ccr->tables);
	forget_prep(ccr);
	ccr_stop_gathering(ccr);
	history_done(&ccr->history);
	free(ccr);
	return NULL;
}

/* ---- the core of the engine ---- */

static void on_message(void *core, const struct core_context *c, const struct message *message, struct core_update *u)
{
	(void)c;
	if (message_is_of(message, ccr_messages))
		ccr_apply(core, message, u);
}

static void on_members(void *core, const struct core_context *c, const struct cmm_membership *members, struct core_update *u)
{
	const struct ccr *ccr = core;
	nodeset writers = members->members & ~members->behind;

	(void)c;
	ccr_await(core, writers & ~(members->ready & ccr->members));
	ccr_members(core, writers, members->ready & writers, u);
}

static void on_ready(void *core, const struct core_context *c, uint32_t node, nodeset members, nodeset ready, struct core_update *u)
{
	nodeset writers = members & ((const struct ccr *)core)->members;

	(void)c;
	(void)node;
	ccr_members(core, writers, ready & writers, u);
}

static int restore(void *core, const struct core_context *c, const json_t *snapshot, struct core_update *u, struct err *err)
{
	(void)c;
	return snapshot ? ccr_restore(core, snapshot, u, err) : 0;      /* without a snapshot the tables do not change */
}

static json_t *snapshot_of(const void *core) { return ccr_snapshot(core); }

static uint64_t digest_of(const void *core)
{
	json_t *tables = ccr_summary(core);
	_cleanup_free_ char *text = ju_dump(tables);

	json_decref(tables);
	return hash_text(HASH_START, text);
}

/* The numbers refer to the section "Invariants" of README.md. */
static void check(const void *core, bool all)
{
	const struct ccr *ccr = core;
	const char *name;
	json_t *table;

	assert((ccr->ready & ~ccr->members) == 0);
	assert((ccr->voters & ~ccr->ready) == 0);                                              /* 5 */
	assert(ccr->message ? ccr->prep.n && ccr->prep.n == ccr->last : !ccr->voters);         /* 6 */
	assert(ccr->waiting_count <= WAITING_MAX);
	for (size_t i = 0; i < ccr->waiting_count; i++)
		assert(ccr->waiting[i].left && ccr->waiting[i].n <= ccr->last && (!i || ccr->waiting[i - 1].n < ccr->waiting[i].n));    /* 3 */
	if (all)
		json_object_foreach(ccr->tables, name, table)
			assert((uint64_t)ju_int(table, "gen", 0) <= ccr->last);                 /* 4 */
}

const struct core_ops ccr_core = {
	.check = check,
	.name = "ccr", .tag = "Cluster.CCR", .messages = ccr_messages, .message = on_message, .members = on_members, .ready = on_ready,
	.snapshot = snapshot_of, .restore = restore, .digest = digest_of,
};
