/* After the recovery, a service with an Outage_limit gets a condition of patient.h.  The real judge watches
 * it, and its cure is a real request. */
#include "core/rgm/placement.h"
#include "patient.h"
#include "sim.h"

#define LASTS_MS 12000
#define CURED_MS 9000 /* the patience, and methods that take up to 0.9 s each */

bool has_patient(void)
{
	return w.seed % 16 == 3 && !w.mixed_levels && !w.rot;
}

void put_patient(json_t *disk)
{
	if (!has_patient())
		return;
	put_table(disk, "rgm_rt_SIM.patient",
		  ju_pack("{ss}", "rtr",
			  "RESOURCE_TYPE = patient; VENDOR_ID = SIM; RT_BASEDIR = /opt/sim; START = start; "
			  "STOP = stop; INIT = init; BOOT = boot;\n#$holds nothing\n"
			  "{ PROPERTY = Failover_mode; DEFAULT = SOFT; }\n"
			  "{ PROPERTY = Outage_limit; EXTENSION; INT; DEFAULT = 45; }\n"
			  "{ PROPERTY = Version; EXTENSION; INT; DEFAULT = 0; TUNABLE = ANYTIME; }\n"
			  "{ PROPERTY = Fixed; EXTENSION; INT; DEFAULT = 0; TUNABLE = WHEN_DISABLED; }"));
	put_standbys(disk, ju_pack("{ss,ss,ss}", "rg.managed", "TRUE", "rs.patient.type", "SIM.patient",
				   "rs.patient.enabled", "TRUE"));
}

static uint32_t serving_node(void)
{
	for (uint32_t id = 1; id <= w.nodes; id++)
		if (w.node[id].up && ju_bool(w.node[id].serving, "patient", false))
			return id;
	return 0;
}

static const struct rgm *rgm_of(uint32_t id)
{
	return engine_rgm(w.node[id].engine);
}

static unsigned published_cures(uint32_t id)
{
	_cleanup_json_ json_t *resource = rgm_resource_json(rgm_of(id), "patient", NULL, 0);

	return (unsigned)strtoul(ju_str(ju_obj(resource, "values"), HEALTH_VALUE_CURES, "0"), NULL, 10);
}

static void ask_for_cure(uint32_t id, unsigned cures)
{
	_cleanup_free_ char *count = xasprintf("%u", cures + 1);

	trace("node%u: the judge demands a cure", id);
	admin_request(id,
		      ju_pack("{ss,ss,ss,ss,ss,s{ss}}", "op", "status", "rg", "patient-rg", "rs", "patient",
			      "status", "FAULTED", "msg", "ill", "values", HEALTH_VALUE_CURES, count),
		      NULL);
	admin_request(id,
		      ju_pack("{ss,ss,ss,ss}", "op", "control", "tag", "GIVEOVER", "rg", "patient-rg", "rs",
			      "patient"),
		      NULL);
	w.cures++;
}

static bool has_spare_node(uint32_t id)
{
	const struct rgm_rg *rg = rg_find(rgm_of(id), "patient-rg");

	return !rg_prop_bool(rg, "Suspend_automatic_recovery") &&
	       rg_giveover_target(rgm_of(id), rg, id, &(struct giveover){ .by = rg->rs[0] });
}

void try_ailment(void)
{
	static const enum condition conditions[] = { FAILS_ONCE,     IS_OVERLOADED, SHEDS,
						     AWAITS_BACKEND, LACKS_NEEDED,  SPINS,
						     IS_DEADLOCKED,  IS_STOPPED,    IS_BROKEN,
						     IS_BROKEN };
	uint32_t first, at;
	uint64_t began, moves = 0, deaths, moved_at = 0;
	enum condition condition;
	bool is_everywhere;
	struct patient p;

	if (!has_patient() || has_standbys() || !plug_in_cables() || !(at = first = serving_node()) ||
	    !has_spare_node(first))
		return;
	condition = conditions[rnd_upto(ARRAY_SIZE(conditions))];
	is_everywhere = condition != IS_STOPPED && chance(50);
	p = patient_new(PROBE_REQUEST, 0, w.seed);
	patient_start(&p, (int64_t)w.now, 0);
	(void)patient_step(&p, (int64_t)w.now);
	patient_fall(&p, (int64_t)w.now, condition);
	trace("node%u: the patient has the condition %d%s", at, condition,
	      is_everywhere ? ", on all nodes" : "");
	for (began = w.now, deaths = w.deaths + w.rejoins; w.now < began + LASTS_MS && !w.failure[0];) {
		uint32_t id;

		run_until(w.now + PATIENT_STEP_MS);
		id = serving_node();
		if (deaths != w.deaths + w.rejoins)
			return;
		if (id && id != at) {
			at = id;
			moves++;
			moved_at = w.now;
			patient_fall(&p, (int64_t)w.now, is_everywhere ? condition : IS_WELL);
			patient_start(&p, (int64_t)w.now, published_cures(id));
		}
		if (id && patient_step(&p, (int64_t)w.now)) {
			if (condition < IS_DEADLOCKED || moves)
				fail("the judge on node%u demands a needless cure of the condition %d", id,
				     condition);
			ask_for_cure(id, p.health.cures);
		}
	}
	w.ailments++;
	if (condition >= IS_DEADLOCKED && (moves != 1 || moved_at > began + CURED_MS))
		fail("the ill service of node%u has not moved once within %d ms", first, CURED_MS);
}
