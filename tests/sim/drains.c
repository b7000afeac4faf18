/* In a fifth of the seeds all groups have a Drain_timeout. */
#include "core/rgm/drain.h"
#include "sim.h"

void put_drain_timeout(json_t *table)
{
	if (w.seed / 8 % 5 == 2 && !w.mixed_levels)
		ju_set_str(table, "rg.prop.Drain_timeout", "1");
}

static bool starts_or_stops(const json_t *run)
{
	return !ju_bool(run, "round", false) && !ju_bool(run, "last", false) &&
	       text_has_word("Prenet_start Start Monitor_start Monitor_stop Stop Postnet_stop " DRAIN, " ",
			     ju_str(run, "method", ""));
}

/* A group that drains serves: none of its resources starts or stops, and none has a monitor. */
uint64_t drain_method_begins(uint32_t id, const json_t *run)
{
	bool drains = streq(ju_str(run, "method", ""), DRAIN);
	const char *key;
	json_t *other;

	json_object_foreach(w.node[id].running, key, other)
		if (ju_int(other, "run", 0) != ju_int(run, "run", 0) &&
		    streq(ju_str(other, "rg", ""), ju_str(run, "rg", "")) && starts_or_stops(run) &&
		    starts_or_stops(other) && (drains || streq(ju_str(other, "method", ""), DRAIN)))
			fail("node%u runs %s of %s beside %s of %s", id, ju_str(run, "method", ""),
			     ju_str(run, "rs", ""), ju_str(other, "method", ""), ju_str(other, "rs", ""));
	w.drains += drains;
	return drains && chance(30) ? rnd_range(1, 1000) : 0;
}
