/* cluster database compare.  The primary does the work, one batch of tables in each request
 * (src/databases/shell/compare.c).  So an interrupted command leaves at most one batch running. */
#include <stdio.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/shapes/commands.h"
#include "cmd/common/client.h"
#include "cmd/databases/database.h"

#define EXIT_DIFFERENT (EXIT_NUMBER + 1)
#define PROGRESS_MS    10000

struct comparison {
	const char *name, *primary;
	struct strlist replicas; /* that still take part */
	struct strlist differing;
	json_t *differences, *not_compared;
	int64_t tables;
};

static void comparison_done(struct comparison *c)
{
	strlist_done(&c->replicas);
	strlist_done(&c->differing);
	json_decref(c->differences);
	json_decref(c->not_compared);
}

static void leave_out(struct comparison *c, const char *node, const char *why)
{
	ju_push(c->not_compared, ju_pack("{ss*,ss}", "node", node, "why", why));
}

static void choose_replicas(struct comparison *c, const struct database_view *db)
{
	FOR_ALL(on, db->instances->nodes) {
		enum instance_role role = report_read(on->values).role;
		_cleanup_free_ char *why =
			xasprintf("it has no replica now (%s)", role ? on->message : "offline");

		if (streq(on->node, db->primary))
			continue;
		if (role == INSTANCE_REPLICA || role == INSTANCE_CATCHING_UP)
			strlist_add(&c->replicas, on->node);
		else
			leave_out(c, on->node, why);
	}
}

static void drop_replica(struct comparison *c, const char *node)
{
	struct strlist rest = { 0 };

	FOR_ALL(other, c->replicas)
		if (!streq(other, node))
			strlist_add(&rest, other);
	strlist_done(&c->replicas);
	c->replicas = rest;
}

static void take_findings(struct comparison *c, const struct compared_batch *batch)
{
	c->tables += batch->tables;
	FOR_ALL(finding, batch->findings) {
		json_t *copy = json_copy(finding->json);

		(void)json_object_del(copy, "differs");
		if (finding->has.node && !finding->has.table) {
			(void)json_object_del(copy, "database");
			drop_replica(c, finding->node);
		}
		ju_push(finding->differs ? c->differences : c->not_compared, copy);
		if (finding->differs && !strlist_has(&c->differing, finding->node))
			strlist_add(&c->differing, finding->node);
	}
}

static json_t *names_json(const struct strlist *names)
{
	json_t *array = json_array();

	FOR_ALL(name, *names)
		ju_push(array, ju_string(name));
	return array;
}

/* *place: where the batch begins, and then the next one; NULL: this was the last. */
static int compare_batch(const struct cmdline *given, struct comparison *c, int64_t term, json_t **place)
{
	_cleanup_shape_ const struct compared_batch *batch = NULL;
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_json_ json_t *input = TAKE_PTR(*place), *output = NULL;
	_cleanup_free_ char *text = NULL, *said = NULL, *why = NULL;
	struct cmdline line = *given;
	struct database_view db;
	bool ok = false;
	int r;

	line.deadline_ms = (uint64_t)monotonic_ms() + (uint64_t)line.deadline_s * 1000;
	ju_set_new(input, "nodes", names_json(&c->replicas));
	ju_set_int(input, "seconds", line.deadline_s);
	text = ju_dump(input);
	r = database_run_tool(&line, "compare", c->primary, text, &ok, &said);
	line.deadline_ms += (uint64_t)line.deadline_s * 1000;
	r = r ?: database_read(&line, "compare", &objects, &db);
	if (r != EXIT_OK)
		return r;
	output = ok ? json_loads(said, 0, NULL) : NULL;
	if (!db.primary || db.role->election.term != term) {
		leave_out(c, NULL, "the primary has changed meanwhile; run the command again");
	} else if (!output) {
		why = xasprintf("on the primary %s: %s", c->primary, said);
		leave_out(c, NULL, why);
	} else {
		batch = compared_batch_read(output);
		take_findings(c, batch);
		*place = json_copy(ju_obj(output, "next"));
	}
	return EXIT_OK;
}

static void print_findings(const char *heading, const json_t *findings)
{
	if (json_array_size(findings))
		(void)printf("%s:\n", heading);
	FOR_EACH_READ(copy_finding, f, findings) {
		const char *what = f->has.table ? f->table : f->database;

		(void)printf("  %s%s%s%s%s: %s\n", f->has.database ? "database " : "", what,
			     *what && f->has.node ? " on " : "", f->node,
			     *what || f->has.node ? "" : "the remaining tables", f->why);
	}
}

static void print_comparison(const struct comparison *c)
{
	_cleanup_free_ char *replicas = strlist_join(&c->replicas, ", ");

	print_findings("Different from the primary", c->differences);
	print_findings("Not compared", c->not_compared);
	if (c->differing.n)
		(void)printf("The copies differ.  If the primary %s has the right data, copy anew:\n",
			     c->primary);
	else if (json_array_size(c->not_compared))
		(void)printf("No difference was found, but the comparison is not complete.\n");
	else
		(void)printf("All %lld tables are equal on the primary %s and on %s.\n", (long long)c->tables,
			     c->primary, replicas);
	FOR_ALL(node, c->differing)
		(void)printf("  cluster database recopy -n %s %s\n", node, c->name);
}

static void print_as_json(const struct comparison *c)
{
	const char *result = c->differing.n			? "different"
			     : json_array_size(c->not_compared) ? "incomplete"
								: "equal";
	_cleanup_json_ json_t *json =
		ju_pack("{ss,ss,ss,so,sI,sO,sO}", "name", c->name, "result", result, "primary", c->primary,
			"replicas", names_json(&c->replicas), "tables", (json_int_t)c->tables, "differences",
			c->differences, "not_compared", c->not_compared);

	print_json(json);
}

int cluster_database_compare(const struct cmdline *line)
{
	_cleanup_(comparison_done) struct comparison c = { .name = line->operands.v[0],
							   .differences = json_array(),
							   .not_compared = json_array() };
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_json_ json_t *place = json_object();
	int64_t said_ms = monotonic_ms();
	struct database_view db;
	int r = database_read(line, "compare", &objects, &db) ?: database_need_primary(line, "compare", &db);

	if (r != EXIT_OK)
		return r;
	if (database_follows(&db))
		return command_failed(line, EXIT_STATE, "compare the copies",
				      "the database follows a peer, and only a primary can lock a table for "
				      "the comparison; compare after a handover or a promotion");
	c.primary = db.primary;
	choose_replicas(&c, &db);
	while (r == EXIT_OK && place && c.replicas.n) {
		r = compare_batch(line, &c, db.role->election.term, &place);
		if (place && !cmdline_has(line, OPT_JSON) && monotonic_ms() - said_ms >= PROGRESS_MS) {
			(void)printf("%lld tables so far ...\n", (long long)c.tables);
			(void)fflush(stdout);
			said_ms = monotonic_ms();
		}
	}
	if (r != EXIT_OK && !c.differing.n)
		return r;
	if (r != EXIT_OK)
		leave_out(&c, NULL, "the command has failed");
	if (db.instances->nodes.n < 2)
		leave_out(&c, NULL, "the database has only one node");
	if (cmdline_has(line, OPT_JSON))
		print_as_json(&c);
	else
		print_comparison(&c);
	return c.differing.n ? EXIT_DIFFERENT : json_array_size(c.not_compared) ? EXIT_STATE : EXIT_OK;
}
