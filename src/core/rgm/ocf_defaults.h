/* Records which parameters of an OCF agent were set to their default.  The presence of a key in the table
 * cannot say that: an import of XML stores every property. */
#pragma once
#include "base/json.h"
#include "core/rgm/rt.h"

/* For a value that a person has given: adds the property to Pass_defaults of resource rs in the table of its
 * group, if it is a parameter and the value is its default.  True: the table has changed. */
bool ocf_default_note(json_t *table, const char *rs, const struct rt *rt, const struct rt_param *param,
		      const char *value);
