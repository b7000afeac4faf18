/* The disk of a node.  It can hang, be slow, full or broken, lose writes in progress, or lie about durable data. */
#include "core/ccr/bundle.h"
#include "sim.h"

static uint64_t syncs_of(const json_t *request)
{
	const char *op = ju_str(request, "op", "");

	return streq(op, "mark") || streq(op, "drop") ? 0 : streq(op, "intent") || streq(op, "write") ? 2 : 1;
}

void start_storage(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (!json_array_size(n->queue) || n->queue_due > w.now || n->disk_fault == DISK_HANGS)
		return;
	n->queue_due = w.now + (w.now < n->slow_disk_until && chance(50) ? rnd_range(20, 500) : chance(2) ? rnd_range(50, 400)
													  : rnd_range(1, 4));
	if (n->disk_fault == DISK_IS_SLOW)
		n->queue_due += 1000 * syncs_of(json_array_get(n->queue, 0));
	schedule(n->queue_due, EV_STORED, id, 0, NULL);
}

/* Returns 0 if the table is missing. */
uint64_t disk_gen(const json_t *disk, const char *table)
{
	uint64_t gen = 0;

	return sscanf(ju_str(disk, table, ""), "ccr_gennum %" SCNu64, &gen) == 1 ? gen : 0;
}

/* ---- bundles, as in src/node/clusterd/disk/bundles.c.  The disk has the committed ones in an array, oldest first. ---- */

static void unpack(struct sim_node *n, const char *bundle, bool is_lost)
{
	_cleanup_json_ json_t *files = NULL;
	const char *table;
	uint64_t gen = 0;
	json_t *text;

	if (ccr_parse(bundle, strlen(bundle), &gen, &files, NULL) < 0)
		fail("a bundle cannot be read");
	json_object_foreach(files, table, text)
		if (is_lost && streq(ju_str(n->disk, table, ""), json_string_value(text)) && chance(50))
			ju_set_str(n->disk, table, chance(50) ? "" : ju_str(ju_obj(n->disk, "replaced"), table, ""));
		else if (!is_lost && bundle_replaces(gen, json_string_value(text), ju_str(n->disk, table, NULL))) {
			ju_set_str(ju_obj(n->disk, "replaced"), table, ju_str(n->disk, table, ""));
			if (json_string_length(text))
				json_object_set(n->disk, table, text);
			else
				json_object_del(n->disk, table);
		}
}

void settle_bundles(struct sim_node *n)
{
	for (size_t i = 0; i < json_array_size(ju_arr(n->disk, "bundles")); i++)
		unpack(n, json_string_value(json_array_get(ju_arr(n->disk, "bundles"), i)), false);
	json_object_del(n->disk, "bundles");
	json_object_del(n->disk, "replaced");
}

/* The file of a table may be empty, or as it was before. */
void lose_unsynced(struct sim_node *n)
{
	for (size_t i = 0; i < json_array_size(ju_arr(n->disk, "bundles")); i++)
		unpack(n, json_string_value(json_array_get(ju_arr(n->disk, "bundles"), i)), true);
}

static void commit_bundle(struct sim_node *n, const char *text, bool is_snapshot)
{
	if (is_snapshot)
		settle_bundles(n);
	if (!ju_arr(n->disk, "bundles")) {
		ju_set_new(n->disk, "bundles", json_array());
		ju_set_new(n->disk, "replaced", json_object());
	}
	ju_push(ju_arr(n->disk, "bundles"), ju_string(text));
	unpack(n, text, false);
	json_object_del(n->disk, BUNDLE ".intent");
}

void write_disk(struct sim_node *n, const json_t *request)
{
	const char *op = ju_str(request, "op", ""), *table = ju_str(request, "table", "");
	_cleanup_free_ char *intent = xasprintf("%s.intent", table);

	if (streq(op, "epoch")) {
		ju_set_int(n->disk, "epoch", ju_int(request, "epoch", 0));
		ju_set_int(n->disk, "keys", ju_int(request, "keys", 0));
		ju_set_int(n->disk, "synced", ju_int(request, "synced", 0));
		ju_set_int(n->disk, "seen", ju_int(request, "seen", 0));
		ju_set_int(n->disk, "seen_stamp", ju_int(request, "seen_stamp", 0));
		ju_set_int(n->disk, "clean", ju_int(request, "clean", 0));
		ju_set_bool(n->disk, "amnesia", ju_bool(request, "amnesia", false));
	} else if (streq(op, "intent")) {
		ju_set_str(n->disk, intent, ju_str(request, "text", ""));
	} else if (streq(table, BUNDLE) && !streq(op, "drop")) {
		commit_bundle(n, ju_str(request, "text", ""), streq(op, "write"));
	} else if (streq(op, "commit")) {
		ju_set_str(n->disk, table, ju_str(request, "text", ""));
		json_object_del(n->disk, intent);
	} else if (streq(op, "drop")) {
		json_object_del(n->disk, intent);
	} else if (streq(op, "history")) {
		write_history(n, request);
	}
}

void stored(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	json_t *request = json_incref(json_array_get(n->queue, 0));
	struct engine_update u;
	const char *op = ju_str(request, "op", "");
	_cleanup_free_ char *intent = xasprintf("%s.intent", ju_str(request, "table", ""));
	/* A commit needs no more room if its intent is already on the disk. */
	bool needs_room = streq(op, "intent") || streq(op, "write") || (streq(op, "commit") && !ju_bool(request, "voted", false));
	/* A history that cannot be written is lost by design, so its writes fail only together with all others. */
	const char *error = n->disk_fault == DISK_IS_FULL && needs_room ? "No space left on device"
			  : streq(op, "mark") ? NULL
			  : n->disk_fault == DISK_IS_READ_ONLY ? "Read-only file system"
			  : rnd_upto(1000) < n->disk_errors && !streq(op, "history") ? "Input/output error" : NULL;

	if (streq(ju_str(request, "table", ""), BUNDLE) && chance(4))
		schedule(w.now + rnd_upto(6), EV_FAULT, id, 0, NULL);
	if (streq(op, "commit") && ju_bool(request, "voted", false) && !streq(ju_str(n->disk, intent, ""), ju_str(request, "text", "")))
		fail("node%u would rename an intent that it has not written", id);
	n->litter |= error && streq(op, "drop");
	json_array_remove(n->queue, 0);
	if (!error)
		write_disk(n, request);
	if (n->platter || (!error && streq(op, "write")) || chance(5))
		settle_bundles(n);
	n->queue_due = 0;
	engine_stored(n->engine, clock_of(n), request, error, &u);
	json_decref(request);
	take(id, &u);
	if (n->up)
		start_storage(id);
}

/* ---- a disk that lies: it reports data as durable before it has written them, and a power cut loses them ---- */

static const char *const epoch_record[] = { "epoch", "keys", "synced", "seen", "seen_stamp", "clean", "amnesia" };   /* one block */

void disk_lies(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (n->platter) {
		if (chance(70))
			crash(id, "power cut, and its disk lied");
		disk_is_honest(n);
		return;
	}
	settle_bundles(n);
	n->platter = json_deep_copy(n->disk);
	trace("node%u: disk lies from now on", id);
}

void disk_is_honest(struct sim_node *n)
{
	json_decref(n->platter);
	n->platter = NULL;
}

/* True if the nodes outside "holders" plus all devices have no majority, by the votes that any node uses. */
static bool majorities_meet(nodeset holders)
{
	for (uint32_t id = 1; id <= w.nodes; id++) {
		const struct cmm_votes *votes = &w.node[id].votes;
		unsigned possible = votes_of(votes, ~(nodeset)0, ~(uint64_t)0);

		if (possible && votes_of(votes, ~holders, ~(uint64_t)0) > possible / 2)
			return false;
	}
	return true;
}

/* Nodes believe the disk that was synced last.  So a disk with an older sync does not count, even if it has the file. */
static bool has_as_new(const json_t *disk, const json_t *as, const char *file)
{
	if (ju_int(disk, "synced", 0) < ju_int(as, "synced", 0))
		return false;
	if (streq(file, "epoch"))
		return ju_int(disk, "epoch", 0) >= ju_int(as, "epoch", 0);
	return is_history(file) ? has_last_entry(disk, as) : disk_gen(disk, file) >= disk_gen(as, file);
}

/* May this disk lose the file?  Only if every majority has another node with the file. */
static bool others_have(uint32_t id, const json_t *said, const char *file)
{
	nodeset holders = 0;

	for (uint32_t k = 1; k <= w.nodes; k++)
		if (k != id && has_as_new(w.node[k].platter ? w.node[k].platter : w.node[k].disk, said, file))
			holders |= node_bit(k);
	return majorities_meet(holders);
}

static void take_back(struct sim_node *n, const char *file)
{
	json_t *before = json_object_get(n->platter, file);

	if (before)
		ju_set_new(n->disk, file, json_incref(before));
	else
		json_object_del(n->disk, file);
}

static void forget_file(uint32_t id, const json_t *said, const char *file)
{
	struct sim_node *n = &w.node[id];
	const json_t *before = json_object_get(n->platter, file);

	if (json_equal(before, json_object_get(said, file)) || !chance(70) || !others_have(id, said, file))
		return;
	trace("node%u: disk has forgotten %s", id, file);
	if (streq(file, "epoch"))
		n->epoch_forgotten = MAX(n->epoch_forgotten, ju_int(said, file, 0));
	if (!n->forgotten)
		n->forgotten = json_object();
	ju_set_int(n->forgotten, file, MAX(ju_int(n->forgotten, file, 0), (int64_t)disk_gen(said, file)));
	take_back(n, file);
	for (size_t i = 1; streq(file, epoch_record[0]) && i < ARRAY_SIZE(epoch_record); i++)
		take_back(n, epoch_record[i]);
}

/* Power cut on a disk that lies: it may lose files.  Intents are left out because they are not read again.  The "infrastructure" table is left
 * out because the checks use its votes. */
void disk_forgets(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	json_t *said, *v;
	const char *file;

	settle_bundles(n);
	said = json_deep_copy(n->disk);
	forget_file(id, said, "epoch");
	json_object_foreach(said, file, v)
		if (json_is_string(v) && !strstr(file, ".intent") && !streq(file, "infrastructure"))
			forget_file(id, said, file);
	json_decref(said);
	disk_is_honest(n);
}
