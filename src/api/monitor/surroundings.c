#include "api/monitor/surroundings.h"

#include "api/dsdl/outage.h"
#include "base/clock.h"
#include "base/json.h"

/* A weak dependency only orders the starts. */
static const char *const needs[] = { "Resource_dependencies", "Resource_dependencies_restart",
				     "Resource_dependencies_offline_restart" };

static void look_at_needed(const char *name, bool *ret_serves, bool *ret_is_well)
{
	_cleanup_(method_done) struct method other = { .rs = name };

	*ret_serves = *ret_is_well = method_load(&other, NULL) < 0;
	if (*ret_serves)
		return;
	FOR_ALL(on, other.resource->nodes)
		if (serving_of(on->state, on->status) != SERVING_NO) {
			*ret_serves = true;
			*ret_is_well |= streq(on->status, "OK") ||
					!json_object_get(other.resource->values, HEALTH_VALUE_FINDING);
		}
}

static void look_at_instance(const struct resource_instance *on, struct health_evidence *e)
{
	int64_t since_ms = outage_number(on->values, HEALTH_VALUE_SINCE);
	int64_t ill_ms = MAX(realtime_ms() - since_ms, INT64_C(1));

	if (since_ms)
		e->other_ill_ms = MIN(e->other_ill_ms ?: ill_ms, ill_ms);
	else
		e->has_well_instance |= streq(on->state, "ONLINE") && streq(on->status, "OK");
}

void surroundings_look(const struct method *m, struct health_evidence *e, char *ret_needed, size_t size)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	e->has_clients = m->resource->standby.has_clients;
	FOR_ALL(on, m->resource->nodes)
		if (!streq(on->node, m->resource->self))
			look_at_instance(on, e);
	for (size_t i = 0; i < ARRAY_SIZE(needs); i++)
		method_dependencies(m, needs[i], &names);
	for (size_t i = 0; i < names.n && !e->needed_is_away; i++) {
		bool serves, is_well;

		look_at_needed(names.v[i], &serves, &is_well);
		if (!is_well)
			text_printf(ret_needed, size, "%s", names.v[i]);
		e->needed_is_away = !serves;
		e->needed_ails |= !is_well;
	}
	if (!e->needed_is_away && m->resource->awaits_storage) {
		text_printf(ret_needed, size, "its storage");
		e->needed_is_away = true;
	}
}
