/* In every second seed with a patient, it has a hot standby on each node.  After the recovery, instances fall
 * ill.  Then the service loses its standbys and gets them back, mostly with a crash or a move meanwhile.
 * Otherwise its address must stay up. */
#include "database_operations.h"

#define GROUP	"patient-rg"
#define FRONT	"patient-sa-rg"
#define ADDRESS "front-ip"

bool has_standbys(void)
{
	return has_patient() && w.seed % 32 == 19;
}

static json_t *patient_table(bool with_standbys, const json_t *before)
{
	json_t *table = json_copy((json_t *)before), *value;
	const char *key;
	void *next;
	_cleanup_free_ char *count = xasprintf("%u", with_standbys ? w.nodes : 1);

	ju_set_str(table, "rg.prop.Hot_standby", with_standbys ? "TRUE" : "FALSE");
	ju_set_str(table, "rg.prop.Maximum_primaries", count);
	ju_set_str(table, "rg.prop.Desired_primaries", count);
	json_object_foreach_safe(table, next, key, value)
		if (text_after(key, "rs." ADDRESS "."))
			(void)json_object_del(table, key);
	return table;
}

static json_t *with_address(json_t *table)
{
	ju_set_str(table, "rs." ADDRESS ".type", "SUNW.LogicalHostname");
	ju_set_str(table, "rs." ADDRESS ".enabled", "TRUE");
	return table;
}

static json_t *front_table(void)
{
	return with_address(ju_pack("{ss,ss}", "rg.managed", "TRUE", "rg.prop.RG_affinities", "++" GROUP));
}

void put_standbys(json_t *disk, json_t *patient)
{
	put_table(disk, "rgm_rg_" GROUP,
		  has_standbys() ? patient_table(true, patient) : json_incref(patient));
	if (has_standbys())
		put_table(disk, "rgm_rg_" FRONT, front_table());
	json_decref(patient);
}

uint32_t node_with_clients(void)
{
	for (uint32_t id = 1; id <= w.nodes; id++)
		if (w.node[id].up && ju_bool(w.node[id].serving, ADDRESS, false))
			return id;
	return 0;
}

static unsigned instances(void)
{
	unsigned n = 0;

	for (uint32_t id = 1; id <= w.nodes; id++)
		n += w.node[id].up && ju_bool(w.node[id].serving, "patient", false);
	return n;
}

static bool is_whole(void)
{
	const struct group_status *front = FIND(seen.scene.status->groups, name, FRONT);
	const struct group_status *group = FIND(seen.scene.status->groups, name, GROUP);

	FOR_ALL(node, seen.scene.status->nodes)
		if (!node->member || *node->standby || !db_can_ask_cluster((uint32_t)node->id))
			return false;
	FOR_ALL(on, group->nodes)
		if (text_after(on->state, "PENDING"))
			return false;
	return !seen.scene.status->has.open_change && !group->suspended && node_with_clients() &&
	       ju_bool(w.node[node_with_clients()].serving, "patient", false) &&
	       (front ? FIND(front->nodes, state, "ONLINE") && !front->suspended && instances() > 1
		      : instances() == 1);
}

/* An instance that starts later, after its Boot or an evacuation, would be well. */
static bool has_all_instances(void)
{
	return is_whole() && instances() == w.nodes;
}

static void set_status(uint32_t id, const char *status)
{
	admin_request(id,
		      ju_pack("{ss,ss,ss,ss,ss}", "op", "status", "rg", GROUP, "rs", "patient", "status",
			      status, "msg", ""),
		      NULL);
}

/* The address stays while no other instance is well, and goes to the first one that is. */
static void try_illness(void)
{
	uint32_t first = node_with_clients(), well = 0;
	uint64_t upsets = w.deaths + w.rejoins;

	for (uint32_t id = 1; id <= w.nodes; id++)
		if (id != first && ju_bool(w.node[id].serving, "patient", false)) {
			set_status(id, chance(50) ? "FAULTED" : "DEGRADED");
			well = well && chance(50) ? well : id;
		}
	run_until(w.now + 3000);
	set_status(first, "FAULTED");
	run_until(w.now + 5000);
	if (upsets == w.deaths + w.rejoins && node_with_clients() != first)
		fail("the address has left node%u, although no instance is well", first);
	set_status(well, "OK");
	run_until(w.now + 9000);
	if (upsets == w.deaths + w.rejoins && node_with_clients() != well)
		fail("the address is not on node%u, which has the only instance that is well", well);
	for (uint32_t id = 1; id <= w.nodes; id++)
		if (ju_bool(w.node[id].serving, "patient", false))
			set_status(id, "OK");
	w.ailments++;
}

static unsigned address_stops;

void standby_method_begins(const char *rs, const char *method)
{
	address_stops += streq(rs, ADDRESS) && streq(method, "Stop");
}

static void move_clients(bool has_front)
{
	_cleanup_free_ char *node = xasprintf("node%u", (unsigned)rnd_range(1, w.nodes));

	admin_request(runner_node(),
		      ju_pack("{ss,ss,s[s]}", "op", chance(70) ? "group_switch" : "group_restart", "rg",
			      has_front && chance(50) ? FRONT : GROUP, "nodes", node),
		      NULL);
}

static void switch_standbys(bool to_on)
{
	const struct ccr *ccr = engine_ccr(w.node[runner_node()].engine);
	json_t *patient = patient_table(to_on, ccr_table(ccr, "rgm_rg_" GROUP));
	uint32_t first = node_with_clients();
	uint64_t upsets = w.deaths + w.rejoins;
	bool crashes = chance(50), moves = chance(40);

	address_stops = 0;
	trace("the patient %s its standbys", to_on ? "gets" : "loses");
	admin_request(runner_node(),
		      ju_pack("{ss,s{so,so},so,sb}", "op", "config_change", "tables", "rgm_rg_" GROUP,
			      to_on ? patient : with_address(patient), "rgm_rg_" FRONT,
			      to_on ? front_table() : json_null(), "start",
			      to_on ? ju_pack("[s]", FRONT) : json_array(), "stop", true),
		      NULL);
	if (moves) {
		run_until(w.now + rnd_upto(chance(80) ? 60 : 300));
		move_clients(!to_on);
	}
	run_until(w.now + rnd_upto(chance(50) ? 100 : 1500));
	if (crashes)
		crash((uint32_t)rnd_range(1, w.nodes), "power cut");
	run_until(w.now + 10000);
	mend_cables();
	if (moves && db_look()) /* a switch of the instances leaves only one */
		(void)db_ask(ju_pack("{ss,ss}", "op", "group_bring", "rg", GROUP));
	if (!db_await(is_whole, CALM_MS))
		fail("the service does not run as it is configured after the change of its standbys");
	else if (!crashes && !moves && upsets == w.deaths + w.rejoins &&
		 (address_stops || node_with_clients() != first || (instances() > 1) != to_on))
		fail("the change of the standbys was refused, or has stopped the address on node%u", first);
}

void try_standbys(void)
{
	db_record = SERVICE_SUBJECT "patient";
	if (has_standbys() && !w.stepped && plug_in_cables() && db_await(is_whole, 1000)) {
		if (db_await(has_all_instances, 6000))
			try_illness();
		if (!w.failure[0] && db_await(is_whole, CALM_MS))
			switch_standbys(false);
		if (!w.failure[0] && instances() == 1)
			switch_standbys(true);
	}
	db_runner_done();
	db_record = INSTANCE;
}
