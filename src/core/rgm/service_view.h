/* Which services serve their clients, by the replicated state.  It changes nothing.
 *
 * A service here is a program of "cluster service", a replicated database, or a group that has neither.  It
 * serves if its program is well where its address is.  If the cluster distributes its packets, the two may be
 * on different nodes. */
#pragma once
#include "base/reason.h"
#include "base/serving.h"
#include "core/rgm/rgm.h"

/* Why it does not serve. */
enum service_obstacle {
	OBSTACLE_DECISION, /* the cluster stops, starts or moves it; see `reason` */
	OBSTACLE_ILL,
	OBSTACLE_NEEDS, /* something that it depends on is away */
	OBSTACLE_SWITCHED_OFF,
};

/* The texts are valid during the callback. */
struct service_view {
	const char *name, *group;
	enum serving serving;

	/* Unless that is SERVING_NO: */
	uint32_t node; /* the first one where it runs */
	nodeset vital; /* the machines without which it would not */

	/* Else: */
	enum service_obstacle obstacle;
	enum reason_kind reason;
	const char *why;
	int64_t silent_ms; /* from the last sign that it served to the report of its monitor */
};

typedef void service_view_fn(void *ctx, const struct service_view *view);
/* Calls fn for each service that may have changed since rgm_changes() was `since`; 0: for all.  True: those
 * were all that exist.  A cluster that is forming has none yet, and returns false. */
bool rgm_view_services(const struct rgm *rgm, uint64_t since, service_view_fn *fn, void *ctx);
/* Is a node about to leave in order? */
bool rgm_has_leaving_node(const struct rgm *rgm);
