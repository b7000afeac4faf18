/* cluster database slots. */
#include <inttypes.h>
#include <stdio.h>

#include "base/json.h"
#include "base/plain.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/databases/database.h"
#include "observe/events/databases.h"

static char *state_text(const json_t *slot)
{
	const char *state = ju_str(slot, "state", ""), *why = ju_str(slot, "why", "");
	const json_t *missing = streq(state, "syncing") ? ju_arr(slot, "missing_on") : NULL, *node;
	struct buf text = { 0 };
	size_t i;

	buf_printf(&text, "%s%s%s", state, *why ? ": " : "", why);
	json_array_foreach(missing, i, node)
		buf_printf(&text, "%s%s", i ? ", " : " (", json_string_value(node) ?: "?");
	buf_puts(&text, json_array_size(missing) ? ")" : "");
	return buf_take(&text);
}

static void print_slots(const json_t *slots)
{
	static const struct cl_column columns[] = { { "Slot", 12 },	{ "Kind", 10 },	 { "Database", 10 },
						    { "Consumer", 11 }, { "Keeps", 11 }, { "State", 5 } };
	struct cl_table table = { columns, ARRAY_SIZE(columns) };
	const json_t *slot;
	size_t i;

	json_array_foreach(slots, i, slot) {
		_cleanup_free_ char *bytes = xasprintf("%lld", (long long)ju_int(slot, "kept_bytes", 0));
		_cleanup_free_ char *kept = database_bytes_text(bytes), *state = state_text(slot);
		_cleanup_free_ char *database = plain_text(ju_str(slot, "database", "-"));

		cl_cell(&table, ju_str(slot, "name", ""));
		cl_cell(&table, ju_str(slot, "kind", ""));
		cl_cell(&table, database);
		cl_cell(&table, ju_bool(slot, "active", false) ? "connected" : "away");
		cl_cell(&table, kept);
		cl_cell(&table, state);
	}
	cl_table_print(&table);
}

int cluster_database_slots(const struct cmdline *line)
{
	static const char verb[] = "list the slots of";
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_free_ char *output = NULL, *what = xasprintf("%s database %s", verb, line->operands.v[0]);
	_cleanup_json_ json_t *slots = NULL;
	struct database_view db;
	bool ok = false;
	int r = database_read(line, verb, &objects, &db);

	if (r == EXIT_OK && database_engine(&db)->lacks.slots)
		return command_failed(line, EXIT_STATE, what, database_engine(&db)->lacks.slots);
	if (r == EXIT_OK && database_follows(&db))
		return command_failed(line, EXIT_STATE, what,
				      "it follows a peer; run the command where the primary is");
	r = r ?: database_need_primary(line, verb, &db);
	r = r ?: database_run_tool(line, "slots", db.primary, NULL, &ok, &output);
	if (r != EXIT_OK)
		return r;
	slots = ok ? json_loads(output, 0, NULL) : NULL;
	if (!json_is_array(slots))
		return command_failed(line, EXIT_STATE, what,
				      ok ? "the list is too long; read pg_replication_slots on the primary"
					 : output);
	if (cmdline_has(line, OPT_JSON))
		print_json(slots);
	else if (json_array_size(slots))
		print_slots(slots);
	else
		(void)printf("Database %s has no replication slots.\n", db.config->name);
	return EXIT_OK;
}

void database_print_slot_summary(const struct database_view *db)
{
	const struct instance_report primary = database_report(db, db->primary);

	if (primary.slots_unsafe.n)
		(void)printf("Replication slots: %" PRIu64 ", not safe: %" PRIu64
			     ". To see why: cluster database slots %s\n",
			     primary.slots.n, primary.slots_unsafe.n, db->config->name);
	else if (primary.slots_unsafe.is_known)
		(void)printf("Replication slots: %" PRIu64 ", all safe.\n", primary.slots.n);
}
