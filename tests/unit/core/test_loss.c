/* What the loss of one side of a split costs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "core/ccr/ccr.h"
#include "core/patience/loss.h"
#include "core/rgm/model.h"

#define OUTAGE (1 << 24)

static const struct row {
	const char *what, *nodelist, *after;
	nodeset online;
	enum standby standby; /* of n2 */
	uint64_t cost;	      /* of losing n1, if n2 goes on */
} rows[] = {
	{ "it moves", "n1,n2", "Auto", 0x1, .cost = 1 },
	{ "it runs on the other side", "n1,n2", "Auto", 0x2, .cost = 0 },
	{ "it runs on both sides", "n1,n2", "Auto", 0x3, .cost = 0 },
	{ "it is offline", "n1,n2", "Auto", 0, .cost = 0 },
	{ "it waits for heartbeat_timeout", "n1,n2", "Heartbeat_timeout", 0x1, .cost = 4 },
	{ "its other node is on no side", "n1,n3", "Auto", 0x1, .cost = OUTAGE },
	{ "its other node takes no group", "n1,n2", "Auto", 0x1, STANDBY_STRICT, OUTAGE },
};

static void load(struct rgm *rgm, struct ccr *ccr, const char *table, json_t *data)
{
	ccr_load(ccr, table, 1, data);
	assert_true(rgm_load_table(rgm, table, 1, data, NULL, NULL) >= 0);
	json_decref(data);
}

static uint64_t cost_of(const struct row *row)
{
	struct ccr *ccr = ccr_new(1);
	struct rgm *rgm = rgm_new(1);
	uint64_t cost;

	rgm_set_ccr(rgm, ccr);
	load(rgm, ccr, "infrastructure",
	     ju_pack("{ss, ss, ss}", "cluster.nodes.1.name", "n1", "cluster.nodes.2.name", "n2",
		     "cluster.nodes.3.name", "n3"));
	load(rgm, ccr, "rgm_rg_a",
	     ju_pack("{ss, ss, ss}", "rg.managed", "TRUE", "rg.prop.Takeover_after", row->after,
		     "rg.prop.Nodelist", row->nodelist));
	FOR_EACH_NODE(id, row->online)
		rgm->rgs[0]->all.on[id].state = RG_ONLINE;
	rgm->node[2].standby = row->standby;
	cost = loss_of_side(rgm, node_bit(1), node_bit(2));
	rgm_free(rgm);
	ccr_free(ccr);
	return cost;
}

static void test_costs(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (cost_of(&rows[i]) != rows[i].cost)
			fail_msg("%s: %llu", rows[i].what, (unsigned long long)cost_of(&rows[i]));
}

int main(void)
{
	static const struct CMUnitTest tests[] = { cmocka_unit_test(test_costs) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
