/* The last output of tags that are gone.  A resource that fails to start is stopped, and its output is needed
 * after that. */
#include "node/pmfd/pmf.h"
#include "node/pmfd/tag.h"

#define OUTPUTS_MAX 1024 /* then the oldest is dropped */

void last_output_keep(const struct tag *tag)
{
	_cleanup_free_ char *said = xstrdup(tag->said);
	struct pmf *pmf = tag->pmf;

	if (!tag->of || tag->owner != 0 || !*said)
		return;
	if (!pmf->outputs)
		pmf->outputs = json_object();
	json_object_del(pmf->outputs, tag->name); /* an object keeps the order of insertion */
	if (json_object_size(pmf->outputs) == OUTPUTS_MAX)
		json_object_del(pmf->outputs, json_object_iter_key(json_object_iter(pmf->outputs)));
	json_object_set_new(pmf->outputs, tag->name, ju_text(said, strlen(said)));
}

void pmf_call_last_output(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_last_output_params *params = pmf_last_output_params_read(json);
	const struct pmf *pmf = ctx;
	json_t *found = json_array(), *said;
	const char *name;

	json_object_foreach(pmf->outputs, name, said)
		if (strncmp(name, params->prefix, strlen(params->prefix)) == 0)
			json_array_append(found, said);
	vl_reply(call, ju_pack("{so}", "said", found));
}
