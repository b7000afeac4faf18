/* The configuration of the database, its administrator, and the checks after the faults. */
#include "database.h"

static bool accepts_losses(void)
{
	return w.seed / 8 % 3 == 0;
}

bool db_removes_role(void)
{
	return w.seed / 8 % 5 == 0;
}

/* All nodes have the data, and there is no First_node. */
bool db_begins_restored(void)
{
	return w.seed / 8 % 7 < 4 && !db.has_peer;
}

bool db_may_revert(void)
{
	return accepts_losses() && w.seed / 8 % 2 && !db.has_peer && !db_removes_role();
}

static char *declare_properties(void)
{
	const char *const defaults[][2] = {
		{ "Role", ROLE },
		{ "First_node", db_begins_restored() ? "" : "node1" },
		{ "Durability", db.is_async	      ? "ASYNC"
				: w.seed / 8 % 11 < 3 ? "ALWAYS"
				: w.seed / 8 % 11 < 6 ? "AUTO"
						      : "WHILE_POSSIBLE" },
		{ "Wait_for", "ENOUGH_REPLICAS" },
		{ "Replica_timeout", "1" },
		{ "Max_loss", "1" },
		{ "Follows", db.has_peer ? "TRUE" : "FALSE" },
		{ "Peer", db.has_peer ? "peer" : "" },
		{ "Adopt", "FALSE" },
		{ "Ticket", "0" },
		{ "Handover", "" },
		{ "Promotion", "" },
		{ "Upgrade", "" },
		{ "Replication_tls", "OFF" },
		{ "Backup", "/backups" },
	};
	struct buf text = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(defaults); i++)
		buf_printf(&text,
			   "{ PROPERTY = %s; EXTENSION; STRING; DEFAULT = \"%s\"; TUNABLE = ANYTIME; }",
			   defaults[i][0], defaults[i][1]);
	return buf_take(&text);
}

static void put_type(json_t *disk, const char *vendor, const char *name, const char *methods,
		     const char *properties)
{
	_cleanup_free_ char *table = xasprintf("rgm_rt_%s.%s", vendor, name);
	_cleanup_free_ char *rtr =
		xasprintf("RESOURCE_TYPE = %s; VENDOR_ID = %s; RT_BASEDIR = /opt/sim; %s %s"
			  "{ PROPERTY = Failover_mode; DEFAULT = SOFT; } %s",
			  name, vendor, methods, w.boots ? "INIT = init; BOOT = boot;" : "", properties);

	put_table(disk, table, ju_pack("{ss}", "rtr", rtr));
}

static void put_group(json_t *disk, const char *name, json_t *table)
{
	put_drain_timeout(table);
	put_table(disk, name, table);
}

void put_database(json_t *disk)
{
	_cleanup_free_ char *nodes = xasprintf("%u", w.nodes), *properties = declare_properties();

	if (!has_database())
		return;
	put_type(disk, "SIM", "instance", "START = start; STOP = stop;", properties);
	put_type(disk, "PARHELION", "primary",
		 "FAILOVER = TRUE; POSITION = position; PRENET_START = promote; STOP = demote; POSTNET_STOP "
		 "= demote;",
		 "");
	put_group(disk, "rgm_rg_" INSTANCES,
		  ju_pack("{ss,ss,ss,ss,ss,ss}", "rg.managed", "TRUE", "rg.prop.RG_mode", "SCALABLE",
			  "rg.prop.Maximum_primaries", nodes, "rg.prop.Desired_primaries", nodes,
			  "rs." INSTANCE ".type", "SIM.instance", "rs." INSTANCE ".enabled", "TRUE"));
	put_group(disk, "rgm_rg_" ROLES,
		  ju_pack("{ss,ss,ss,ss,ss}", "rg.managed", "TRUE", "rg.prop.RG_affinities", "++" INSTANCES,
			  "rg.prop.Failback", w.seed / 8 % 4 ? "FALSE" : "TRUE", "rs." ROLE ".type",
			  "PARHELION.primary", "rs." ROLE ".enabled", "TRUE"));
}

static json_t *of_group(const char *op, const char *rg, const char *node)
{
	return ju_pack("{ss,ss,so*}", "op", op, "rg", rg, "nodes", node ? ju_pack("[s]", node) : NULL);
}

json_t *db_add_role(void)
{
	return ju_pack("{ss,ss,ss,ss,sb}", "op", "resource_add", "rg", ROLES, "rs", ROLE, "type",
		       "PARHELION.primary", "enabled", true);
}

static json_t *accept_loss(const struct rgm_rs *rs)
{
	db.loss_asked = true;
	return ju_pack("{ss,ss,sI}", "op", "accept_loss", "rs", ROLE, "term", (json_int_t)rs->rg->all.term);
}

static json_t *change_waiting(void)
{
	return ju_pack("{ss,ss,s{ss,ss}}", "op", "resource_change", "rs", INSTANCE, "ext", "Durability",
		       db.is_async  ? "ASYNC"
		       : chance(30) ? "ALWAYS"
				    : "WHILE_POSSIBLE",
		       "Wait_for", chance(50) ? "ONE_REPLICA" : "ENOUGH_REPLICAS");
}

/* An agent that has outlived its term, or that runs on the wrong node.  Its record would be a lie. */
void db_write_wrongly(uint32_t id)
{
	const struct rgm_rs *rs = db_can_ask_cluster(id) ? db_role(id) : NULL;
	const struct replica_record record = rs ? record_of(rs) : (struct replica_record){ 0 };

	if (rs && record.term)
		admin_request(id,
			      ju_pack("{ss,ss,sI,sI,so,si}", "op", "record_write", "rs", ROLE, "term",
				      (json_int_t)record.term - (record.holder == id), "base",
				      (json_int_t)record.serial, "nodes",
				      rgm_node_names(rs->rg->rgm, rg_nodelist(rs->rg) & ~node_bit(id)),
				      "acks", 1),
			      ju_pack("{sb}", "forbidden", true));
}

json_t *database_request(uint32_t id, const char *node)
{
	const struct rgm_rs *rs = db_role(id);

	if (!engine_is_ready(w.node[id].engine) || !chance(60))
		return NULL;
	if (!rs)
		return db_add_role();
	if (!switch_nodes(rs, &rs->enabled))
		return chance(70) ? ju_pack("{ss,ss}", "op", "resource_remove", "rs", ROLE)
				  : of_group("group_bring", ROLES, NULL);
	if (rs->rg->all.term && accepts_losses() && chance(50))
		return accept_loss(rs);
	if (db_removes_role() && chance(25))
		return ju_pack("{ss,s[s]}", "op", "resource_disable", "names", ROLE);
	switch (rnd_upto(11)) {
	case 0:
		return of_group("group_offline", ROLES, NULL);
	case 1:
		return of_group("group_bring", chance(50) ? ROLES : INSTANCES, NULL);
	case 2:
	case 3:
		return of_group("group_restart", chance(50) ? ROLES : INSTANCES, node);
	case 4:
	case 5:
		return ju_pack("{ss,ss,ss,ss}", "op", "control", "tag",
			       chance(50) ? "GIVEOVER" : "RESOURCE_RESTART", "rg", ROLES, "rs", ROLE);
	case 6:
		return change_waiting();
	default:
		return of_group("group_switch", ROLES, node);
	}
}

/* ---- after the faults ---- */

/* No loss is accepted while a node in standby has all commits.  NULL: there is no such node. */
static json_t *end_standby(const struct rgm_rs *rs)
{
	const struct replica_record record = record_of(rs);

	for (uint32_t id = 1; id <= w.nodes; id++)
		if (rs->rg->rgm->node[id].standby && election_is_safe(rs, &record, id))
			return ju_pack("{ss,ss,s{ss}}", "op", "node_set", "node",
				       rgm_node_name(rs->rg->rgm, id), "props", "standby", "no");
	return NULL;
}

/* A replica keeps what a reverted primary has lost, until a person gives that up. */
static void copy_diverged_replicas(uint32_t primary)
{
	for (uint32_t id = 1; id <= w.nodes && db.node[primary].server.promoted; id++) {
		const struct db_node *n = &db.node[id];

		if (n->server.pid &&
		    db_common_length(&n->data.log, &db.node[primary].data.log) < n->data.log.len)
			db_order_copy(id);
	}
}

/* Brings the primary role back online.  In seeds that allow lost commits, also frees a waiting election. */
void db_repair(void)
{
	uint32_t id = (uint32_t)rnd_range(1, w.nodes);
	const struct rgm_rs *rs = db_role(id);

	if (w.now < db.next_repair || !w.node[id].up || !engine_is_ready(w.node[id].engine) ||
	    w.now < w.absent_until)
		return;
	db.next_repair = w.now + 1500;
	if (!rs)
		admin_request(id, db_add_role(), NULL);
	else if (rs->rg->all.admin_offline || !switch_nodes(rs, &rs->enabled))
		admin_request(id, of_group("group_bring", ROLES, NULL), NULL);
	else if (rs->rg->all.term && accepts_losses())
		admin_request(id, end_standby(rs) ?: accept_loss(rs), NULL);
	else if (db.has_reverted)
		copy_diverged_replicas(rs->rg->all.elected);
}

static bool can_answer(uint32_t id)
{
	return db_keeper_runs(id) && db.node[id].memory.state == DATA_COMPLETE;
}

/* Rule 3, by the real logs. */
static bool is_safe_choice(uint32_t id, const struct replica_record *record)
{
	const struct log_position own = db_position(&db.node[id].data.log);
	int64_t members = 0, all = 0;

	for (uint32_t k = 1; k <= w.nodes; k++) {
		const struct log_position other = db_position(&db.node[k].data.log);

		if (!can_answer(k) || other.major > own.major ||
		    (other.major == own.major && other.minor > own.minor))
			continue;
		if (k == record->holder)
			return true;
		members += nodeset_has(record->members, k);
		all++;
	}
	return record->term ? record->acks && members > nodeset_count(record->members) - record->acks
			    : all == w.nodes;
}

static bool may_take_role(const struct rgm_rg *rg, uint32_t id)
{
	const struct rg_node *on = &rg->all.on[id];

	return can_answer(id) && !rg->rgm->node[id].standby && !(w.stepped && on->held_until) &&
	       !on->failures[FAILURES_PER_NODE - 1];
}

static void check_report(uint32_t id, enum instance_role role)
{
	const struct rgm_rs *instances = rs_find(engine_rgm(w.node[1].engine), INSTANCE);
	const struct instance_report report = report_read(instances->all.on[id].values);

	if (report.role != role)
		missing("node%u reports the role \"%s\", not %s", id, instance_role_name(report.role),
			instance_role_name(role));
}

/* A peer has handed over by now. */
static void check_replicas(uint32_t primary, const struct replica_record *record)
{
	const struct db_server *server = &db.node[primary].server;
	nodeset replicas = 0;

	if (!server->promoted || record->holder != primary || record->term != server->term)
		missing("the role is online on node%u, which is not the primary of the record", primary);
	if (server->quiet != db.peer.server.promoted)
		missing("node%u must write unless its peer does", primary);
	check_report(primary, INSTANCE_PRIMARY);
	for (uint32_t id = 1; id <= w.nodes; id++)
		replicas |= id != primary && db_keeper_runs(id) ? node_bit(id) : 0;
	FOR_EACH_NODE(id, replicas) {
		if (db.node[id].server.upstream != primary || !db.node[id].server.is_counted)
			missing("node%u is no replica of node%u", id, primary);
		check_report(id, INSTANCE_REPLICA);
	}
	if (replicas && !server->quiet && record->members != replicas)
		missing("the record of node%u does not name its replicas", primary);
}

void check_database_converged(void)
{
	const struct rgm_rs *rs = db_role(1);
	struct replica_record record;
	uint32_t primary;

	if (!has_database())
		return;
	if (!rs || rs->rg->all.admin_offline || !switch_nodes(rs, &rs->enabled)) {
		missing("the role could not be created or switched on again");
		return;
	}
	record = record_of(rs);
	primary = nodeset_next(rg_nodes_in(rs->rg, IN(RG_ONLINE)), 0);
	if (rg_nodes_in(rs->rg, ~IN(RG_ONLINE) & ~IN(RG_OFFLINE)))
		missing("the role is neither online nor offline");
	if (!record.term && !db.last_term && db_keeper_runs(1) && !can_answer(1) && !db_begins_restored())
		missing("the first node has not made the database");
	if (primary)
		check_replicas(primary, &record);
	for (uint32_t id = 1; id <= w.nodes && !primary; id++)
		if (may_take_role(rs->rg, id) && (accepts_losses() || is_safe_choice(id, &record)))
			missing("node%u can take the role, but it is offline: %s", id, rs->rg->all.why ?: "");
}
