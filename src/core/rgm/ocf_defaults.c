#include "core/rgm/ocf_defaults.h"

#include "base/buf.h"
#include "base/type_name.h"

bool ocf_default_note(json_t *table, const char *rs, const struct rt *rt, const struct rt_param *param,
		      const char *value)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *list = NULL;

	if (!rt_param_find(rt, OCF_PASS_DEFAULTS) || !strstr(param->description, "[" OCF_RESKEY) ||
	    !param->has_default || !*value || !streq(value, param->dflt))
		return false;
	strlist_split(&names, ju_strf(table, "", "rs.%s.ext." OCF_PASS_DEFAULTS, rs), ",");
	if (strlist_has(&names, param->name))
		return false;
	strlist_add(&names, param->name);
	list = strlist_join(&names, ",");
	ju_set_strf(table, list, "rs.%s.ext." OCF_PASS_DEFAULTS, rs);
	return true;
}
