#include "operations/databases/view.h"

static const struct resource_config *find_config(const struct config_reply *config, const char *name)
{
	FOR_ALL(group, config->groups)
		if (FIND(group->resources, name, name))
			return FIND(group->resources, name, name);
	return &no_resource_config;
}

static const struct resource_status *find_status(const struct database_view *db,
						 const struct resource_config *resource)
{
	return FIND(database_group(db, resource->group)->resources, name, resource->name)
		       ?: &no_resource_status;
}

bool database_view_find(const struct config_reply *config, const struct status_reply *status,
			const char *name, struct database_view *ret)
{
	*ret = (struct database_view){ config, status, find_config(config, name) };
	ret->role_config = find_config(config, database_value(ret, "Role"));
	ret->instances = find_status(ret, ret->config);
	ret->role = find_status(ret, ret->role_config);
	FOR_ALL(on, ret->role->nodes)
		if (text_after(on->state, "ONLINE"))
			ret->primary = on->node;
	return streq(ret->role_config->type, PRIMARY_TYPE) ||
	       text_after(ret->role_config->type, PRIMARY_TYPE ":");
}

const char *stored_property(const struct resource_config *resource, const char *property)
{
	FOR_ALL(p, resource->properties)
		if (strieq(p->name, property))
			return p->value;
	return "";
}

const char *database_value(const struct database_view *db, const char *property)
{
	return stored_property(db->config, property);
}

const struct group_config *database_group_config(const struct database_view *db, const char *group)
{
	return FIND(db->cluster_config->groups, name, group) ?: &no_group_config;
}

const struct group_status *database_group(const struct database_view *db, const char *group)
{
	return FIND(db->cluster->groups, name, group) ?: &no_group_status;
}

const char *database_readers_group(const struct database_view *db)
{
	return find_config(db->cluster_config, database_value(db, "Network_resources_used"))->group;
}

const struct resource_config *database_pooler(const struct database_view *db)
{
	const struct resource_config *pooler = find_config(db->cluster_config, database_value(db, "Pooler"));

	return streq(stored_property(pooler, "Instances"), db->config->name) && pooler != db->role_config
		       ? pooler
		       : &no_resource_config;
}

bool database_follows(const struct database_view *db)
{
	return strieq(database_value(db, "Follows"), "TRUE");
}

const char *database_durability(const struct database_view *db)
{
	return durability_in_force(database_value(db, "Durability"), db->role->nodes.n);
}

bool database_always_waits(const struct database_view *db)
{
	return strieq(database_durability(db), "ALWAYS");
}

struct major_upgrade database_upgrade(const struct database_view *db)
{
	struct major_upgrade upgrade;

	(void)upgrade_parse(database_value(db, "Upgrade"), &upgrade, NULL); /* Validate has checked it */
	return upgrade;
}

/* ---- its nodes ---- */

struct instance_report database_report(const struct database_view *db, const char *node)
{
	return report_read(resource_on(db->instances, node ?: "")->values);
}

bool database_has_member(const struct database_view *db, const char *node)
{
	return status_machine(db->cluster, node ?: "")->member;
}

bool database_is_primary(const struct database_view *db, const char *node)
{
	return db->primary && node && streq(db->primary, node);
}

bool database_is_in_record(const struct database_view *db, const char *node)
{
	const struct election_record *record = &db->role->election.record;

	return node && (streq(record->holder, node) || strlist_has(&record->members, node));
}

bool instance_is_up(const struct database_view *db, const char *node)
{
	const char *state = resource_on(db->instances, node ?: "")->state;

	return database_has_member(db, node) && *state && !streq(state, "OFFLINE");
}

bool instance_is_online(const struct database_view *db, const char *node)
{
	return database_has_member(db, node) && text_after(resource_on(db->instances, node)->state, "ONLINE");
}

/* An instance whose group drains still reports that it is ready. */
static bool is_ready(const struct database_view *db, const char *node, const struct instance_report *report)
{
	return report->ready != SAID_NO &&
	       !streq(group_on(database_group(db, db->config->group), node)->state, "PENDING_OFFLINE");
}

bool instance_can_take_over(const struct database_view *db, const char *node)
{
	const struct instance_report report = database_report(db, node);

	return report.role == INSTANCE_REPLICA && is_ready(db, node, &report) &&
	       FIND(db->role->nodes, node, node);
}

size_t database_other_replicas(const struct database_view *db, const char *node)
{
	size_t count = 0;

	FOR_ALL(on, db->instances->nodes)
		count += !streq(on->node, node ?: "") && instance_can_take_over(db, on->node);
	return count;
}

const char *database_best_replica(const struct database_view *db, const struct explain_reply *told)
{
	const char *best = NULL;
	uint64_t best_lag = 0;
	int best_rank = -1;

	FOR_ALL(on, db->instances->nodes) {
		const struct instance_report report = report_read(on->values);
		bool is_spare = !(FIND(told->nodes, node, on->node) ?: &no_node_verdict)->has.no_takeover;
		bool is_fit = !group_is_unfit_on(database_group(db, db->config->group), on->node) &&
			      report.certificate != EXPIRY_PAST;
		int rank = 4 * is_ready(db, on->node, &report) + 2 * is_spare + is_fit;

		if (report.role != INSTANCE_REPLICA || *status_machine(db->cluster, on->node)->standby ||
		    !FIND(db->role->nodes, node, on->node) || rank < best_rank ||
		    (rank == best_rank && report.lag_bytes.n >= best_lag))
			continue;
		best = on->node;
		best_rank = rank;
		best_lag = report.lag_bytes.n;
	}
	return best;
}

enum upgrade_step instance_upgrade_step(const struct database_view *db, const char *node)
{
	const struct instance_report report = database_report(db, node);

	return instance_is_up(db, node) && report.upgrade == database_upgrade(db).phase ? report.upgrade_step
											: UPGRADE_STEP_NONE;
}

bool instance_is_in_service(const struct database_view *db, const char *node,
			    const struct instance_report *report)
{
	enum instance_role of_holder = database_follows(db) ? INSTANCE_STANDBY_LEADER : INSTANCE_PRIMARY;

	return report->role == (database_is_primary(db, node) ? of_holder : INSTANCE_REPLICA) &&
	       (int64_t)report->term.n == db->role->election.term && report->ready != SAID_UNKNOWN;
}
