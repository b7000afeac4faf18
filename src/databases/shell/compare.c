/* The command runs this tool on the primary, once for each batch of tables.  That runs it on the replicas.
 *
 * 1. All nodes read the batch at the same time, without a lock.  A table with equal digests is done.
 * 2. Another one may only have changed meanwhile.  So the primary holds its writers back, and takes a
 *    snapshot.  Each replica applies the log so far, and takes one, too.
 * 3. The primary releases the writers after a moment, whether the replicas are ready or not.  A difference
 *    counts only if both snapshots are from before that: each node tells how far its log was.  Otherwise the
 *    primary tries again with a longer moment, and in the end says that the table was not compared.
 *
 * So replication never stops, and nothing outlives the sessions of the tool.
 *
 *     to the primary   {nodes, database?, after?, seconds}
 *     its output       {tables, findings: [{table?, database?, node?, differs, why}], next?: {database,
 * after?}} to a replica     {mark, database, only} or {mark, database, after?, last?} its output {TABLE:
 * READING} a reading        {digest, rows, progress}, {error}, or {progress} for a table that is missing */
#include "databases/shell/compare.h"

#include <errno.h>
#include <inttypes.h>
#include <nettle/sha2.h>
#include <poll.h>
#include <stdio.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/digest.h"
#include "base/paths.h"
#include "base/varlink.h"

#define BATCH_READINGS 96 /* their findings must fit into the output of a tool */
#define BATCH_BYTES    (256 << 20)
#define SMALL_BYTES    (1 << 20) /* such a table is read while it is held, which needs no snapshot */
#define PAUSE_MS       200	 /* between two holds, for the writers */
#define REASON_BYTES   200

#define TOO_SLOW "it changes faster than the replica follows"

static const int holds_ms[] = { 250, 500, 1000, 1000, 1000 };

struct table *tables_add(struct tables *tables, const char *name, const char *schema, const char *bare)
{
	tables->v = xrealloc(tables->v, (tables->n + 1) * sizeof *tables->v);
	tables->v[tables->n] =
		(struct table){ .name = xstrdup(name), .schema = xstrdup(schema), .bare = xstrdup(bare) };
	return &tables->v[tables->n++];
}

static void tables_done(struct tables *tables)
{
	for (size_t i = 0; i < tables->n; i++) {
		free(tables->v[i].name);
		free(tables->v[i].schema);
		free(tables->v[i].bare);
	}
	free(tables->v);
}

void digest_add_row(struct digest *digest, const char *bytes, size_t len)
{
	uint8_t hash[sizeof digest->sum];
	struct sha256_ctx sha;

	sha256_init(&sha);
	sha256_update(&sha, len, (const uint8_t *)bytes);
	sha256_finish(&sha, sizeof hash, hash);
	for (size_t i = 0; i < sizeof hash; i++)
		digest->sum[i / 8] += (uint64_t)hash[i] << i % 8 * 8;
	digest->rows++;
}

/* ---- readings ---- */

static json_t *failed_reading(const char *why)
{
	char text[REASON_BYTES];

	text_printf(text, sizeof text, "%s", why);
	return ju_pack("{ss}", "error", text);
}

/* progress: when it was opened. */
static json_t *read_open_table(struct instance *in, const struct table *table, uint64_t progress)
{
	const struct table_reader *reader = in->db->tables;
	_cleanup_free_ char *text = NULL;
	struct digest digest = { 0 };
	struct err err = { 0 };

	if (reader->read(in, table, &digest, &err) < 0 ||
	    (!table->snapshots && reader->progress(in, &progress, &err) < 0))
		return failed_reading(err.text);
	text = xasprintf("%016" PRIx64 "%016" PRIx64, digest.sum[0], digest.sum[1]);
	return ju_pack("{ss,sI,sI}", "digest", text, "rows", (json_int_t)digest.rows, "progress",
		       (json_int_t)progress);
}

static json_t *read_table(struct instance *in, const struct table *table)
{
	const struct table_reader *reader = in->db->tables;
	struct err err = { 0 };
	uint64_t progress = 0;
	json_t *reading;

	if (table->left_out)
		return failed_reading(table->left_out);
	reading = reader->open(in, table, &err) < 0 || reader->progress(in, &progress, &err) < 0
			  ? failed_reading(err.text)
			  : read_open_table(in, table, progress);
	reader->close(in);
	return reading;
}

static bool are_equal(const json_t *ours, const json_t *theirs)
{
	return !ju_str(ours, "error", NULL) && !ju_str(theirs, "error", NULL) &&
	       streq(ju_str(ours, "digest", ""), ju_str(theirs, "digest", ""));
}

/* ---- on a replica ---- */

static int follow(struct instance *in, const json_t *input, json_t *output, struct err *err)
{
	const char *only = ju_str(input, "only", NULL), *last = ju_str(input, "last", NULL);
	const struct table_reader *reader = in->db->tables;
	_cleanup_(tables_done) struct tables tables = { 0 };
	uint64_t progress = 0;
	int r;

	reader->use(ju_str(input, "database", ""));
	r = reader->await_mark(in, ju_str(input, "mark", ""), err);
	if (r == -ETIMEDOUT)
		return err_set(err, r, "it has not applied the log of the primary within %d s",
			       COMPARE_REPLAY_S);
	r = r ?: reader->list(in, only, &tables, err) ?: reader->progress(in, &progress, err);
	if (r == 0 && only && !tables.n)
		ju_set_new(output, only, ju_pack("{sI}", "progress", (json_int_t)progress));
	for (const struct table *t = tables.v; r == 0 && t < tables.v + tables.n; t++)
		if (strcmp(t->name, ju_str(input, "after", "")) > 0 && (!last || strcmp(t->name, last) <= 0))
			(void)json_object_set_new(output, t->name, read_table(in, t));
	return r;
}

/* ---- on the primary ---- */

struct batch {
	struct instance *in;
	const char *database;
	int64_t seconds;
	json_t *findings;
	json_t *failed;		 /* nodes that have dropped out */
	struct vl_conn *request; /* to the replicas */
	bool in_vain;		 /* long holds have not helped, so further tables get only the short one */
	size_t misses;		 /* attempts that have not found the present table on the primary */
};

static void add_finding(struct batch *b, const char *table, const char *node, bool differs, const char *why)
{
	_cleanup_free_ char *name =
		xasprintf("%s%s%s", b->database, *b->database && table ? "." : "", table ?: "");
	char text[REASON_BYTES];

	text_printf(text, sizeof text, "%s", why);
	ju_push(b->findings,
		ju_pack("{ss*,ss*,ss*,sb,ss}", "table", table ? name : NULL, "database",
			!table && *name ? name : NULL, "node", node, "differs", differs, "why", text));
}

/* nodes: the keys of an object.  Takes the input. */
static int ask_replicas(struct batch *b, const json_t *nodes, json_t *taken, struct err *err)
{
	_cleanup_free_ char *socket = ask_path(PATH_CLUSTERD_SOCK), *mark = NULL, *text = NULL;
	_cleanup_json_ json_t *input = taken, *names = json_array();
	int r = b->in->db->tables->mark(b->in, &mark, err);
	const char *node;
	json_t *value;

	if (r < 0)
		return r;
	json_object_foreach((json_t *)nodes, node, value)
		ju_push(names, ju_string(node));
	ju_set_str(input, "mark", mark);
	ju_set_str(input, "database", b->database);
	text = ju_dump(input);
	return vl_conn_open(socket, ASK_TIMEOUT_MS, &b->request, err)
		       ?: vl_conn_send(b->request, ASK_CLUSTER("Request"),
				       ju_pack("{s{ss,ss,ss,ss,sO,sI}}", "request", "op", "resource_tool",
					       "rs", b->in->m->rs, "tool", "compare", "tool_input", text,
					       "nodes", names, "seconds", (json_int_t)b->seconds),
				       false, err);
}

/* Sets the value of each node to its readings.  A node that has none is dropped, and reported. */
static int await_replicas(struct batch *b, json_t *nodes, struct err *err)
{
	_cleanup_shape_ const struct request_reply *reply = NULL;
	_cleanup_json_ json_t *json = NULL;
	int r = vl_conn_recv(b->request, INT32_MAX, &json, NULL, NULL, err);
	const char *node;
	json_t *value;
	void *next;

	vl_conn_close(TAKE_PTR(b->request));
	if (r < 0)
		return r;
	reply = request_reply_read(json);
	json_object_foreach_safe(nodes, next, node, value) {
		const struct tool_result *result = FIND(reply->tool_output, node, node);
		json_t *readings = result && result->ok ? json_loads(result->output, 0, NULL) : NULL;

		if (readings) {
			ju_set_new(nodes, node, readings);
			continue;
		}
		add_finding(b, NULL, node, false,
			    !result	 ? "it has left the cluster"
			    : result->ok ? "it has far more tables than the primary"
					 : result->output);
		ju_set_bool(b->failed, node, true);
		(void)json_object_del(nodes, node);
	}
	return 0;
}

/* One try at a table that may differ. */
struct attempt {
	json_t *ours;
	uint64_t released;	     /* progress of the primary while the table was still held */
	bool ours_held, theirs_held; /* the reading was complete by then */
};

static void attempt_done(struct attempt *a)
{
	json_decref(a->ours);
}

/* -EBUSY: the table cannot be held or opened now. */
static int read_held(struct batch *b, const struct table *table, json_t *nodes, int hold_ms,
		     struct attempt *a, struct err *err)
{
	const struct table_reader *reader = b->in->db->tables;
	int64_t end_ms = monotonic_ms() + hold_ms;
	int r = reader->hold(b->in, table, err) < 0 ? -EBUSY : 0;
	struct pollfd answer = { .events = POLLIN };
	bool opened;

	r = r ?: ask_replicas(b, nodes, ju_pack("{ss}", "only", table->name), err);
	if (r < 0) {
		(void)reader->release(b->in);
		return r;
	}
	opened = reader->open(b->in, table, err) == 0;
	a->ours_held = opened && table->bytes <= SMALL_BYTES && !table->snapshots;
	if (a->ours_held)
		a->ours = read_open_table(b->in, table, 0);
	answer.fd = vl_conn_fd(b->request);
	a->theirs_held = opened && poll(&answer, 1, (int)MAX(end_ms - monotonic_ms(), INT64_C(0))) > 0;
	opened = opened && reader->progress(b->in, &a->released, err) == 0;
	if (!reader->release(b->in) && opened)
		opened = err_set(err, -EBUSY, "the server has ended the lock") == 0;
	if (opened && !a->ours)
		a->ours = read_open_table(b->in, table, 0);
	r = await_replicas(b, nodes, err);
	reader->close(b->in);
	return r ?: opened ? 0 : -EBUSY;
}

/* A table that the primary lacks cannot be held, and it may exist for a moment.  So it differs only if the
 * log has stood still, or if all attempts have found the same. */
static int read_missing(struct batch *b, const char *name, json_t *nodes, struct attempt *a, struct err *err)
{
	_cleanup_(tables_done) struct tables after = { 0 };
	int r = ask_replicas(b, nodes, ju_pack("{ss}", "only", name), err)
			?: await_replicas(b, nodes, err) ?: b->in->db->tables->list(b->in, name, &after, err);

	if (r < 0 || after.n)
		return r ?: err_set(err, -EBUSY, "it is created and dropped all the time");
	a->ours = json_object();
	a->theirs_held = ++b->misses == ARRAY_SIZE(holds_ms);
	return 0;
}

static char *describe_difference(const json_t *ours, const json_t *theirs)
{
	int64_t our_rows = ju_int(ours, "rows", 0), their_rows = ju_int(theirs, "rows", 0);

	if (!ju_str(theirs, "digest", NULL))
		return xstrdup("the table is missing");
	if (!ju_str(ours, "digest", NULL))
		return xstrdup("the primary has no such table");
	if (our_rows == their_rows)
		return xstrdup("it has as many rows as on the primary, but other contents");
	return xasprintf("it has %" PRId64 " row%s, and %" PRId64 " on the primary", their_rows,
			 their_rows == 1 ? "" : "s", our_rows);
}

/* Drops the nodes that the attempt decides.  For the others, the value becomes the reason. */
static void judge(struct batch *b, const char *name, json_t *nodes, const struct attempt *a)
{
	bool ours_counts = a->ours_held || (uint64_t)ju_int(a->ours, "progress", 0) <= a->released;
	const char *node;
	json_t *readings;
	void *next;

	json_object_foreach_safe(nodes, next, node, readings) {
		const json_t *theirs = ju_obj(readings, name);
		const char *error = ju_str(a->ours, "error", ju_str(theirs, "error", NULL));
		bool counts = theirs && ours_counts &&
			      (a->theirs_held || (uint64_t)ju_int(theirs, "progress", 0) <= a->released);
		_cleanup_free_ char *why = describe_difference(a->ours, theirs);

		if (!are_equal(a->ours, theirs) && (error || !counts)) {
			ju_set_str(nodes, node, error ?: TOO_SLOW);
			continue;
		}
		if (!are_equal(a->ours, theirs))
			add_finding(b, name, node, true, why);
		(void)json_object_del(nodes, node);
	}
}

static int try_table(struct batch *b, const char *name, json_t *nodes, int hold_ms, struct err *err)
{
	_cleanup_(tables_done) struct tables found = { 0 };
	_cleanup_(attempt_done) struct attempt a = { 0 };
	int r = b->in->db->tables->progress(b->in, &a.released, err)
			?: b->in->db->tables->list(b->in, name, &found, err);
	const char *node;
	json_t *value;

	if (r == 0 && found.n && found.v->left_out)
		r = err_set(err, -EBUSY, "%s", found.v->left_out);
	else if (r == 0)
		r = found.n ? read_held(b, found.v, nodes, hold_ms, &a, err)
			    : read_missing(b, name, nodes, &a, err);
	if (r == 0)
		judge(b, name, nodes, &a);
	if (r != -EBUSY)
		return r;
	json_object_foreach(nodes, node, value)
		ju_set_str(nodes, node, err->text);
	return 0;
}

/* nodes: those whose first reading was not equal. */
static int settle_table(struct batch *b, const char *name, json_t *nodes, struct err *err)
{
	const char *node;
	json_t *value;
	int r = 0;

	b->misses = 0;
	json_object_foreach(b->failed, node, value)
		(void)json_object_del(nodes, node);
	for (size_t i = 0; r == 0 && json_object_size(nodes) && i < ARRAY_SIZE(holds_ms); i++) {
		(void)poll(NULL, 0, i ? PAUSE_MS : 0);
		r = try_table(b, name, nodes, holds_ms[b->in_vain ? 0 : i], err);
	}
	if (r < 0)
		return r;
	json_object_foreach(nodes, node, value) {
		add_finding(b, name, node, false, json_string_value(value));
		b->in_vain |= streq(json_string_value(value), TOO_SLOW);
	}
	return 0;
}

static void add_suspect(json_t *suspects, const char *table, const char *node)
{
	if (!ju_obj(suspects, table))
		ju_set_new(suspects, table, json_object());
	ju_set_bool(ju_obj(suspects, table), node, true);
}

/* Returns {TABLE: {NODE: true}}.  A reading of null: the table is left out. */
static json_t *find_suspects(json_t *ours, json_t *nodes)
{
	json_t *suspects = json_object(), *readings, *reading;
	const char *node, *table;

	json_object_foreach(nodes, node, readings) {
		json_object_foreach(ours, table, reading)
			if (!json_is_null(reading) && !are_equal(reading, ju_obj(readings, table)))
				add_suspect(suspects, table, node);
		json_object_foreach(readings, table, reading)
			if (!json_object_get(ours, table))
				add_suspect(suspects, table, node);
	}
	return suspects;
}

/* range: the names of the tables, for the replicas; taken. */
static int compare_tables(struct batch *b, const struct tables *tables, json_t *range, json_t *nodes,
			  struct err *err)
{
	const struct table_reader *reader = b->in->db->tables;
	_cleanup_json_ json_t *ours = json_object(), *suspects = NULL, *input = range;
	int r = reader->hold(b->in, NULL, err) ?: ask_replicas(b, nodes, json_incref(input), err);
	const char *name;
	json_t *value;

	for (const struct table *t = tables->v; r == 0 && t < tables->v + tables->n; t++)
		if (json_object_set_new(ours, t->name, t->left_out ? json_null() : read_table(b->in, t)) < 0)
			add_finding(b, t->name, NULL, false, "its name is not UTF-8");
		else if (t->left_out)
			add_finding(b, t->name, NULL, false, t->left_out);
	r = r ?: await_replicas(b, nodes, err);
	(void)reader->release(b->in);
	if (r < 0)
		return r;
	suspects = find_suspects(ours, nodes);
	json_object_foreach(suspects, name, value)
		r = r ?: settle_table(b, name, value, err);
	return r;
}

static int by_name(const void *a, const void *b)
{
	return strcmp(((const struct table *)a)->name, ((const struct table *)b)->name);
}

/* The result borrows from all. */
static struct tables next_tables(struct tables *all, const char *after, size_t most)
{
	struct tables next = { all->v };
	uint64_t bytes = 0;
	size_t first = 0;

	if (!all->n)
		return next;
	qsort(all->v, all->n, sizeof *all->v, by_name);
	while (first < all->n && strcmp(all->v[first].name, after) <= 0)
		first++;
	for (next.v += first; first + next.n < all->n && next.n < most && bytes < BATCH_BYTES; next.n++)
		bytes += next.v[next.n].bytes;
	return next;
}

/* The first name from `from` on, or behind it; NULL: there is none. */
static const char *next_database(const struct strlist *databases, const char *from, bool behind)
{
	const char *next = NULL;

	FOR_ALL(name, *databases)
		if (strcmp(name, from) >= (int)behind && (!next || strcmp(name, next) < 0))
			next = name;
	return next;
}

static int compare_batch(struct batch *b, const json_t *input, json_t *output, struct err *err)
{
	const char *after =
		streq(b->database, ju_str(input, "database", "")) ? ju_str(input, "after", "") : "";
	_cleanup_(tables_done) struct tables all = { 0 };
	_cleanup_json_ json_t *nodes = json_object();
	const char *last = NULL;
	struct tables tables;
	json_t *node;
	size_t i;
	int r;

	json_array_foreach(ju_arr(input, "nodes"), i, node)
		ju_set_bool(nodes, json_string_value(node) ?: "", true);
	b->in->db->tables->use(b->database);
	r = b->in->db->tables->list(b->in, NULL, &all, err);
	if (r < 0)
		return r;
	tables = next_tables(&all, after, BATCH_READINGS / MAX(json_object_size(nodes), (size_t)1));
	if (tables.n && tables.v + tables.n < all.v + all.n)
		last = tables.v[tables.n - 1].name;
	r = compare_tables(b, &tables, ju_pack("{ss,ss*}", "after", after, "last", last), nodes, err);
	if (r < 0)
		return r;
	ju_set_int(output, "tables", (int64_t)tables.n);
	if (last)
		ju_set_new(output, "next", ju_pack("{ss,ss}", "database", b->database, "after", last));
	return 0;
}

static int lead(struct instance *in, const json_t *input, json_t *output, struct err *err)
{
	_cleanup_json_ json_t *findings = json_array(), *failed = json_object();
	struct batch b = {
		.in = in, .seconds = ju_int(input, "seconds", 1), .findings = findings, .failed = failed
	};
	_cleanup_(strlist_done) struct strlist databases = { 0 };
	int r = in->db->tables->databases(in, &databases, err);
	const char *next;

	if (r < 0)
		return r;
	b.database = next_database(&databases, ju_str(input, "database", ""), false);
	if (!b.database)
		return 0;
	if (compare_batch(&b, input, output, err) < 0)
		add_finding(&b, NULL, NULL, false, err->text);
	next = next_database(&databases, b.database, true);
	if (next && !ju_obj(output, "next"))
		ju_set_new(output, "next", ju_pack("{ss}", "database", next));
	ju_set_new(output, "findings", json_incref(findings));
	return 0;
}

int compare_run(struct instance *in, struct err *err)
{
	_cleanup_json_ json_t *input = json_loads(method_str(in->m, "Input", ""), 0, NULL);
	_cleanup_json_ json_t *output = json_object();
	_cleanup_free_ char *text = NULL;
	int r;

	if (!input)
		return err_set(err, -EINVAL, "this is a tool of the command cluster database compare");
	r = ju_str(input, "mark", NULL) ? follow(in, input, output, err) : lead(in, input, output, err);
	in->db->tables->use(NULL);
	if (r < 0)
		return r;
	text = ju_dump(output);
	(void)puts(text);
	return 0;
}
