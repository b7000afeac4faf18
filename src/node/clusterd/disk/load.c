/* Makes the engine of this node from its disk: epoch record, history and tables.  Blocks; it runs before the
 * loop. */
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "core/dev/disktable.h"
#include "core/migration/migration.h"
#include "node/clusterd/disk/epoch_file.h"
#include "node/clusterd/node.h"

static void on_table(const char *name, uint64_t gen, const json_t *data, void *ctx)
{
	struct node *node = ctx;

	engine_load(node->engine, name, gen, data);
}

static void on_history(const json_t *entry, size_t bytes, void *ctx)
{
	struct node *node = ctx;

	engine_load_history(node->engine, entry, bytes);
}

static void on_note(const char *text, void *ctx)
{
	(void)ctx;
	log_tagged("Cluster.CCR", LOG_ERR, "%s", text);
}

/* The infrastructure table is damaged or missing.  corosync.conf was made from it, and is enough to join the
 * other nodes, which have the table. */
static void load_stand_in(struct node *node)
{
	struct err err = { 0 };
	json_t *table;

	if (nodelist_read_table(&table, &err) < 0) {
		log_err("%s", err.text); /* engine_start() then reports that the table is missing */
		return;
	}
	if (store_forget() < 0)
		log_err("cannot record on disk that the infrastructure table is missing");
	/* The configured limit is unknown now, so use a high one: this start does not quarantine the node. An
	 * existing quarantine stays. */
	infra_set_cluster(table, CLUSTER_QUARANTINE_DEATHS, "100");
	log_warn("this node has no infrastructure table; it joins with its last corosync.conf and gets the "
		 "table from the others");
	engine_load_stand_in(node->engine, table);
	json_decref(table);
}

/* The tables keep their generation, so that the newest copy still wins when the cluster forms. */
static void convert_tables(struct node *node)
{
	uint64_t gen = ccr_table_gen(engine_ccr(node->engine), "infrastructure");
	_cleanup_json_ json_t *table = json_deep_copy(ccr_table(engine_ccr(node->engine), "infrastructure")),
			      *disks = migration_take_disks(table);

	if (disks) { /* first: after a power cut between the two, the conversion is repeated */
		engine_load(node->engine, DISKTABLE, gen, disks);
		store_converted(DISKTABLE, gen, disks);
	}
	engine_load(node->engine, "infrastructure", gen, table);
	store_converted("infrastructure", gen, table);
	log_notice("the configuration has format version 1; it is converted when this node joins");
}

void node_load(struct node *node)
{
	struct engine_config config = { .self = node->self,
					.incarnation = node->incarnation,
					.commit = source_commit };
	struct err err = { 0 };
	int state = epoch_file_open(&err);
	struct epoch_record record = epoch_file_record();

	if (state < 0 || state == EPOCH_FILE_DAMAGED)
		log_err("%s", err.text);
	if (state < 0)
		node_exit(node, 1);
	config.epoch = record.epoch;
	config.keys = record.keys;
	config.synced = record.synced;
	config.seen = record.seen;
	config.seen_stamp = record.seen_stamp;
	config.clean = record.clean;
	node->shipped = shipped_types_new(PREFIX_RTREG);
	config.shipped = shipped_types_tables(node->shipped);
	node->engine = engine_new(&config);
	store_history_load(on_history, on_note, node);
	if (store_load(on_table, on_note, node, &err) < 0) {
		log_err("cannot start: %s", err.text);
		node_exit(node, 1);
	}
	if (!ccr_table(engine_ccr(node->engine), "infrastructure"))
		load_stand_in(node);
	else if (state == EPOCH_FILE_VERSION_1)
		convert_tables(node);
	if (epoch_file_record().amnesia)
		engine_has_amnesia(node->engine);
	if (engine_start(node->engine, &err) < 0) {
		log_err("cannot start: %s", err.text);
		node_exit(node, 1);
	}
}
