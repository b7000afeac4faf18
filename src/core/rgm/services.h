/* Data services of the 2.x API: types with Calling_convention LOGICAL_HOSTS.  Private to the resource group manager. */
#pragma once
#include "core/rgm/model.h"

static inline bool rt_is_service(const struct rt *rt) { return rt->convention == CALL_LOGICAL_HOSTS; }

/* The arguments of a method.  called: the resource for which it runs; NULL: none. */
json_t *service_argv(const struct rgm *rgm, const struct rt *rt, enum rt_method method, const struct rgm_rs *called);
/* May the resource run its next method now?  Another method of the service may be running, or its fault monitor must stop first. */
bool service_may_run(struct rgm_rs *rs, enum rt_method method, struct core_update *u);
bool service_waits(const struct rgm_rs *rs);    /* the resource waits only for another method of its service */
void service_ended(struct rgm *rgm, const struct rt *rt, struct core_update *u);        /* a method has ended: others may run */
void services_tell(struct rgm *rgm, struct core_update *u);     /* after each event: begins a round, or runs its next method */
bool services_ran(struct rgm *rgm, uint64_t run, const struct method_result *result, struct core_update *u);    /* false: not of a round */
void services_simulate(struct rgm *rgm);        /* the services know the present state already */
