/* Plans that wait for a slow stop.  Each gives the resources "slow" and "quick" a new Mark, for which they
 * must be disabled.  Meanwhile an administrator may drop the last node from the Nodelist of the slow one. */
#include "sim.h"

static const char *const names[] = { "slow", "quick" };

static bool has_slow_plans(void)
{
	return w.seed % 8 == 7 && !w.rot;
}

static const json_t *table_of(uint32_t id, const char *rs)
{
	_cleanup_free_ char *table = xasprintf("rgm_rg_%s-rg", rs);

	return ccr_table(engine_ccr(w.node[id].engine), table);
}

static const char *value_of(uint32_t id, const char *rs, const char *key)
{
	return ju_strf(table_of(id, rs), "", "rs.%s.%s", rs, key);
}

static unsigned mark_of(uint32_t id, const char *rs)
{
	return (unsigned)strtoul(value_of(id, rs, "ext.Mark"), NULL, 10);
}

void put_slow_plans(json_t *disk)
{
	if (!has_slow_plans())
		return;
	put_table(disk, "rgm_rt_SIM.marked",
		  ju_pack("{ss}", "rtr",
			  "RESOURCE_TYPE = marked; VENDOR_ID = SIM; RT_BASEDIR = /opt/sim; START = start; "
			  "STOP = stop; "
			  "INIT = init; BOOT = boot;\n#$holds nothing\n{ PROPERTY = Failover_mode; DEFAULT = "
			  "SOFT; }"
			  "{ PROPERTY = Mark; EXTENSION; INT; DEFAULT = 0; TUNABLE = WHEN_DISABLED; }"));
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		_cleanup_free_ char *table = xasprintf("rgm_rg_%s-rg", names[i]);
		_cleanup_free_ char *type = xasprintf("rs.%s.type", names[i]),
				    *enabled = xasprintf("rs.%s.enabled", names[i]);

		put_table(disk, table,
			  ju_pack("{ss,ss,ss}", "rg.managed", "TRUE", type, "SIM.marked", enabled, "TRUE"));
	}
}

static char *all_but_the_last_node(void)
{
	return xstrndup("node1,node2,node3,node4", (w.nodes - 1) * strlen("nodeN,") - 1);
}

static json_t *new_marks(uint32_t id)
{
	json_t *tables = json_object(), *bases = json_object();

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		_cleanup_free_ char *table = xasprintf("rgm_rg_%s-rg", names[i]),
				    *key = xasprintf("rs.%s.ext.Mark", names[i]);

		ju_set_new(tables, table, json_deep_copy(table_of(id, names[i])));
		ju_set_new(ju_obj(tables, table), key, json_sprintf("%" PRIu64, w.counter + 1));
		ju_set_int(bases, table, (int64_t)ccr_table_gen(engine_ccr(w.node[id].engine), table));
	}
	return ju_pack("{ss,sb,so,so}", "op", "config_change", "stop", true, "tables", tables, "bases",
		       bases);
}

bool administer_slow_plan(uint32_t id)
{
	_cleanup_free_ char *nodes = all_but_the_last_node();

	if (!has_slow_plans() || !chance(35) || !table_of(id, "slow") || !table_of(id, "quick"))
		return false;
	if (ccr_table(engine_ccr(w.node[id].engine), PLAN_TABLE))
		admin_request(id,
			      ju_pack("{ss,ss,sb,s{ss}}", "op", "group_change", "rg", "slow-rg", "force",
				      true, "props", "Nodelist", nodes),
			      ju_pack("{sb}", "drops", true));
	else
		admin_request(id, new_marks(id), NULL);
	return true;
}

uint64_t slow_plan_method(uint32_t id, const char *rs, const char *method)
{
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (streq(rs, names[i]) && streq(method, "Start")) {
			w.node[id].started_with[i] = mark_of(id, rs);
			w.starts_ahead += mark_of(id, "slow") != mark_of(id, "quick");
		}
	if (streq(rs, "slow") && streq(method, "Stop") && !w.calm &&
	    streq(value_of(id, rs, "enabled"), "FALSE"))
		return rnd_range(1000, 6000);
	return 0;
}

void check_slow_plans(uint32_t id)
{
	bool is_open = ccr_table(engine_ccr(w.node[id].engine), PLAN_TABLE);

	for (size_t i = 0; has_slow_plans() && i < ARRAY_SIZE(names); i++) {
		const char *rs = names[i];

		if (ju_bool(w.node[id].truth, rs, false) && w.node[id].started_with[i] != mark_of(id, rs))
			fail("%s got another Mark while it ran on node%u", rs, id);
		if (!is_open &&
		    (mark_of(id, rs) != mark_of(id, "slow") || !streq(value_of(id, rs, "enabled"), "TRUE")))
			fail("node%u has a part of a plan that has ended, in %s", id, rs);
	}
}

void check_dropped_node(void)
{
	_cleanup_free_ char *nodes = all_but_the_last_node();

	if (w.drops && !streq(ju_str(table_of(1, "slow"), "rg.prop.Nodelist", ""), nodes))
		fail("a plan has put a dropped node back into a Nodelist");
}
