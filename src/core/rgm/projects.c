#include "core/rgm/projects.h"

#include "base/project.h"
#include "base/shapes/pmf.h"
#include "base/type_name.h"
#include "core/rgm/model.h"

#define PER_PROCESSOR 100 /* shares, and units of RG_slm_pset_min */

static bool is_automated(const struct rgm_rg *rg)
{
	return strieq(rg_prop(rg, "RG_slm_type"), "automated");
}

/* NULL: the default. */
static const char *named_project(const struct rgm_rs *rs)
{
	const char *name = rs_prop(rs, "Resource_project_name");

	return name && *name && !streq(name, "default") ? name : NULL;
}

static char *project_of(const struct rgm_rs *rs)
{
	if (is_automated(rs->rg))
		return xasprintf("SCSLM_%s", rs->rg->name);
	return named_project(rs) && project_name_ok(named_project(rs)) ? xstrdup(named_project(rs)) : NULL;
}

char *rgm_project_of(const struct rgm *rgm, const char *resource)
{
	const struct rgm_rs *rs = rs_find(rgm, resource);

	return rs ? project_of(rs) : NULL;
}

static json_t *new_project(const struct rgm_rg *rg, const char *name)
{
	struct pmf_project project = { .name = name };

	if (is_automated(rg))
		project.shares = rg_prop_int(rg, "RG_slm_CPU_SHARES");
	if (is_automated(rg) && !strieq(rg_prop(rg, "RG_slm_pset_type"), "default")) {
		project.pset = strieq(rg_prop(rg, "RG_slm_pset_type"), "weak") ? "weak" : "strong";
		project.pset_min =
			MAX((rg_prop_int(rg, "RG_slm_pset_min") + PER_PROCESSOR - 1) / PER_PROCESSOR, 1);
		project.pset_max = (project.shares + PER_PROCESSOR - 1) / PER_PROCESSOR;
	}
	return pmf_project_json(&project);
}

static void add_resource(json_t *by_name, const struct rgm_rs *rs, struct strlist *faults)
{
	_cleanup_free_ char *name = project_of(rs), *owner = xasprintf("%s,%s", rs->rg->name, rs->name);

	if (named_project(rs) && is_automated(rs->rg))
		strlist_take(faults,
			     xasprintf("the project name of %s has no effect, because RG_slm_type of %s "
				       "is automated: set it to default",
				       rs->name, rs->rg->name));
	else if (named_project(rs) && !name)
		strlist_take(faults, xasprintf("the project name of %s is not valid: use at most %d letters, "
					       "digits, -, _ and dots",
					       rs->name, PROJECT_NAME_MAX));
	if (!name)
		return;
	if (text_after(rs->rt->name, VENDOR_SYSTEMD "."))
		strlist_take(faults, xasprintf("%s is a unit of systemd, and so outside of project %s: set "
					       "CPUWeight in the unit",
					       rs->name, name));
	if (!ju_obj(by_name, name))
		ju_set_new(by_name, name, new_project(rs->rg, name));
	ju_push(ju_arr(ju_obj(by_name, name), "owners"), ju_string(owner));
}

static void check_unused(const struct rgm_rg *rg, struct strlist *faults)
{
	bool has_pset = !strieq(rg_prop(rg, "RG_slm_pset_type"), "default");

	if (!is_automated(rg) && (has_pset || rg_prop_int(rg, "RG_slm_CPU_SHARES") > 1))
		strlist_take(faults,
			     xasprintf("the RG_slm properties of %s have no effect: set RG_slm_type to "
				       "automated",
				       rg->name));
	else if (!has_pset && rg_prop_int(rg, "RG_slm_pset_min") > 0)
		strlist_take(faults, xasprintf("RG_slm_pset_min of %s has no effect: set RG_slm_pset_type to "
					       "strong or weak",
					       rg->name));
}

static void check_container(const struct rgm_rg *rg, struct strlist *faults)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (is_automated(rg) || named_project(rg->rs[i])) {
			strlist_take(faults,
				     xasprintf("%s runs in a container, where projects and shares have "
					       "no effect: set limits for the container",
					       rg->name));
			return;
		}
}

json_t *rgm_projects(const struct rgm *rgm, struct strlist *faults)
{
	_cleanup_json_ json_t *by_name = json_object();
	nodeset here = rgm_with_containers(rgm, node_bit(rgm->self));
	json_t *list = json_array(), *project;
	const char *name;

	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];
		nodeset active =
			rg_nodes_in(rg, RG_MASK_ONLINE | RG_MASK_PENDING | IN(RG_ERROR_STOP_FAILED)) & here;

		if (active)
			check_unused(rg, faults);
		if (active & rgm->containers)
			check_container(rg, faults);
		for (size_t i = 0; i < rg->rs_count && nodeset_has(active, rgm->self); i++)
			add_resource(by_name, rg->rs[i], faults);
	}
	json_object_foreach(by_name, name, project)
		json_array_append(list, project);
	return list;
}
