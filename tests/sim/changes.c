/* Changes of several tables: each is whole or absent, on every disk after a power cut and on every member.
 *
 * Each request gives the groups g0, g1 and g2 a new Pathprefix.  Some also create or remove the resources
 * g0-y and g1-y and the group p; a removal is a plan of several commits. */
#include "scha_err.h"
#include "sim.h"

static const char *const places[] = { "g0", "g1", "p" };

static const char *value_in(const struct ccr *ccr, const char *group, const char *key)
{
	_cleanup_free_ char *table = xasprintf("rgm_rg_%s", group);

	return ju_str(ccr_table(ccr, table), key, "");
}

static const char *enabled(const struct ccr *ccr, size_t place)
{
	_cleanup_free_ char *key = xasprintf("rs.%s-y.enabled", places[place]);

	return value_in(ccr, places[place], key);
}

void administer_change(uint32_t id)
{
	_cleanup_free_ char *mark = xasprintf("/%" PRIu64, w.counter + 1);
	bool exists = *enabled(engine_ccr(w.node[id].engine), 0), only_marks = chance(30);
	json_t *steps = json_array(), *request = ju_pack("{ss,so}", "op", "config_change", "steps", steps);

	if (!only_marks && !exists) {
		ju_push(steps, ju_pack("{ss,ss}", "op", "group_add", "rg", "p"));
		ju_push(steps, ju_pack("{ss,ss}", "op", "group_manage", "rg", "p"));
		ju_set_new(request, "start", ju_pack("[s]", "p"));
	}
	for (size_t i = 0; i < ARRAY_SIZE(places) && !only_marks; i++) {
		_cleanup_free_ char *rs = xasprintf("%s-y", places[i]);

		ju_push(steps, !exists ? ju_pack("{ss,ss,ss,ss,sb}", "op", "resource_add", "rg", places[i],
						 "rs", rs, "type", "SIM.app", "enabled", true)
			       : i < 2 ? ju_pack("{ss,ss}", "op", "resource_remove", "rs", rs)
				       : ju_pack("{ss,ss}", "op", "group_remove", "rg", "p"));
	}
	for (int g = 0; g < GROUPS; g++)
		ju_push(steps, ju_pack("{ss,so,s{ss}}", "op", "group_change", "rg", json_sprintf("g%d", g),
				       "props", "Pathprefix", mark));
	ju_set_bool(request, "stop", true);
	admin_request(id, request, ju_pack("{ss}", "mark", mark));
}

void change_answered(const json_t *asked, const json_t *answer)
{
	int64_t code = ju_int(answer, "code", 0);
	bool undone = streq(ju_str(answer, "outcome", ""), "undone");

	if (!ju_str(asked, "mark", NULL))
		return;
	w.changes += code == SCHA_ERR_NOERR;
	w.plans_undone += undone;
	/* The other failures say that the result is unknown. */
	if (undone || (code && code != SCHA_ERR_FAIL))
		ju_set_bool(w.described, ju_str(asked, "mark", ""), false);
}

void check_whole(uint32_t id)
{
	const struct ccr *ccr = engine_ccr(w.node[id].engine);
	const char *mark = value_in(ccr, "g0", "rg.prop.Pathprefix");

	check_slow_plans(id);
	if (!streq(mark, value_in(ccr, "g1", "rg.prop.Pathprefix")) ||
	    !streq(mark, value_in(ccr, "g2", "rg.prop.Pathprefix")))
		fail("node%u has only a part of change %s", id, mark);
	if (json_is_false(json_object_get(w.described, mark)))
		fail("node%u has change %s, which was reported as failed", id, mark);
	for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
		_cleanup_free_ char *rs = xasprintf("%s-y", places[i]);

		if (!*enabled(ccr, i) && ju_bool(w.node[id].truth, rs, false))
			fail("%s was removed while it ran on node%u", rs, id);
		if (!ccr_table(ccr, PLAN_TABLE) && !streq(enabled(ccr, i), *enabled(ccr, 0) ? "TRUE" : ""))
			fail("node%u has a part of a plan that has ended: %s is \"%s\"", id, rs,
			     enabled(ccr, i));
	}
}
