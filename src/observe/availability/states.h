/* What a service is at a time, in the record of availability.  Pure. */
#pragma once
#include "base/json.h"

enum availability_state {
	STATE_UNKNOWN,
	STATE_SERVING,
	STATE_REMOVED,
	STATE_PARKED, /* no state, but a correction by a node that was cut off: it has served until then */
	/* The causes of an interruption: */
	CAUSE_NODE_FAILURE,
	CAUSE_NODE_PAUSE,
	CAUSE_SERVICE_FAILURE,
	CAUSE_DEPENDENCY,
	CAUSE_CLUSTER_DOWN,
	CAUSE_PLANNED,
	CAUSE_STOPPED,
	STATE_COUNT,
	CAUSE_FIRST = CAUSE_NODE_FAILURE
};

static const struct {
	const char *name;  /* on the disk, on the wire and in replies */
	const char *words; /* of a cause, for people */
} availability_states[STATE_COUNT] = {
	[STATE_UNKNOWN] = { "unknown" },
	[STATE_SERVING] = { "serving" },
	[STATE_REMOVED] = { "removed" },
	[STATE_PARKED] = { "parked" },
	[CAUSE_NODE_FAILURE] = { "node_failure", "a node failed" },
	[CAUSE_NODE_PAUSE] = { "node_pause", "a node paused" },
	[CAUSE_SERVICE_FAILURE] = { "service_failure", "the service failed" },
	[CAUSE_DEPENDENCY] = { "dependency", "a dependency was away" },
	[CAUSE_CLUSTER_DOWN] = { "cluster_down", "the whole cluster was down" },
	[CAUSE_PLANNED] = { "planned", "planned move or restart" },
	[CAUSE_STOPPED] = { "stopped", "stopped by an administrator" },
};

/* STATE_COUNT: there is none of that name. */
static inline enum availability_state availability_state_find(const char *name)
{
	enum availability_state state = 0;

	while (state < STATE_COUNT && !streq(availability_states[state].name, name))
		state++;
	return state;
}

/* causes: a map of a reply, from the name of a cause to its time. */
static inline int64_t cause_ms(const json_t *causes, enum availability_state cause)
{
	return json_integer_value(json_object_get(causes, availability_states[cause].name));
}

static inline bool state_is_interruption(enum availability_state state)
{
	return state >= CAUSE_FIRST && state < STATE_COUNT;
}

static inline bool state_is_planned(enum availability_state state)
{
	return state == CAUSE_PLANNED || state == CAUSE_STOPPED;
}
