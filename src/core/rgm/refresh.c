#include "core/rgm/refresh.h"

#include <errno.h>

/* Resources may use all that the old declaration has.  A new property needs a value for them. */
static int check_fits(const struct rt *old, const struct rt *new, struct err *err)
{
	for (int m = 0; m < METHOD_COUNT; m++)
		if (old->methods[m] && !new->methods[m])
			return err_set(err, -EINVAL, "resource type %s would lose its method %s", old->name,
				       rt_method_names[m]);
	for (size_t i = 0; i < old->param_count; i++) {
		const struct rt_param *p = rt_param_find(new, old->params[i].name);

		if (!p || p->type != old->params[i].type)
			return err_set(err, -EINVAL, "resource type %s would lose its property %s", old->name,
				       old->params[i].name);
	}
	for (size_t i = 0; i < new->param_count; i++)
		if (!new->params[i].has_default && !rt_param_find(old, new->params[i].name))
			return err_set(err, -EINVAL, "the new property %s of resource type %s has no default",
				       new->params[i].name, old->name);
	return 0;
}

int rt_refresh(const struct rt *old, const char *rtr, char **ret, struct err *err)
{
	_cleanup_(rt_freep) struct rt *rt = NULL;
	bool system_differs;

	if (rtr_parse(rtr, strlen(rtr), "RTR file", &rt, NULL, err) < 0 || check_fits(old, rt, err) < 0)
		return -EINVAL;
	system_differs = rt->rt_system != old->rt_system;
	rt->rt_system = old->rt_system; /* the choice of the administrator stays */
	if (rt_same_declaration(old, rt))
		return 0;
	*ret = system_differs ? rt_to_rtr(rt) : xstrdup(rtr);
	return 1;
}
