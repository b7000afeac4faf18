/* Init, Fini and Boot.  Private to the resource group manager and src/core/ops. */
#pragma once
#include "core/rgm/model.h"

struct managed_list;
struct managed_list *boot_before(struct rgm *rgm, struct rgm_rg *rg);   /* rg NULL: all groups */
void boot_after(struct rgm *rgm, struct rgm_rg *rg, struct managed_list *before /* taken */, struct core_update *u);
void boot_joined(struct rgm *rgm, uint32_t id, struct core_update *u);
void boot_advance(struct rgm *rgm, struct rgm_rg *rg, struct core_update *u);
bool boot_ran(struct rgm_rg *rg, uint64_t run, const struct method_result *result, struct core_update *u);
void boot_forget(struct rgm_rg *rg);
nodeset rs_init_nodes(const struct rgm_rg *rg, const struct rt *rt);
bool rg_unprepared(const struct rgm_rg *rg, uint32_t id);
nodeset rg_unprepared_nodes(const struct rgm_rg *rg);   /* members of the Nodelist */
json_t *boot_leaving(const struct rgm *rgm, const char *name, const char *group);  /* data of a resource whose Fini runs here; caller decrefs */
bool boot_holds(const struct rgm_rs *rs);
bool boot_has_job(const struct rgm_rg *rg, const char *rs);     /* also Fini of a resource that is removed already */
