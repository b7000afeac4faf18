#include "compat/pacemaker/pacemaker.h"

#include <errno.h>

#include "compat/pacemaker/translation.h"

static size_t count_primitives(const xmlNode *parent)
{
	size_t count = 0;

	CIB_EACH(e, parent, NULL)
		count += cib_is(e, "primitive") ? 1 : count_primitives(e);
	return count;
}

static void note_utilization(struct translation *t, xmlNode *parent)
{
	CIB_EACH(e, parent, NULL) {
		if (!cib_is(e, "utilization")) {
			note_utilization(t, e);
			continue;
		}
		if (cib_child(e, NULL))
			cib_note(&t->cib, e, "has no effect in Pacemaker either, because placement-strategy is default");
		cib_take_all(e);
	}
}

/* Settings that another one switches off. */
static void read_idle_options(struct translation *t)
{
	static const char *const health[] = { "node-health-base", "node-health-red", "node-health-yellow", "node-health-green" };

	if (streq(cib_peek(pairs_find(&t->options, "placement-strategy"), "value", "default"), "default"))
		note_utilization(t, t->cib.configuration);
	if (streq(cib_peek(pairs_find(&t->options, "node-health-strategy"), "value", "none"), "none"))
		for (size_t i = 0; i < ARRAY_SIZE(health); i++)
			pairs_note(&t->cib, &t->options, health[i], "has no effect in Pacemaker either, because node-health-strategy is none");
}

static int translate(struct translation *t, json_t **ret, struct err *err)
{
	if (cib_init(&t->cib, t->input->text, t->input->len, err) < 0 || translate_nodes(t, err) < 0)
		return -EINVAL;
	xmlNode *resources = cib_child(t->cib.configuration, "resources");

	if (count_primitives(resources) > CIB_PRIMITIVES_MAX || xmlChildElementCount(resources) > CIB_PRIMITIVES_MAX)
		return err_set(err, -EINVAL, "it has more than %d resources; import it in parts", CIB_PRIMITIVES_MAX);
	(void)cib_pairs(&t->cib, cib_child(t->cib.configuration, "crm_config"), "cluster_property_set", &t->options);
	t->fencing = pairs_bool(&t->options, pairs_choose(&t->options, "fencing-enabled", "stonith-enabled"), true);
	read_idle_options(t);
	translate_resources(t);
	translate_constraints(t);
	translate_fencing(t);
	translate_node_attributes(t);
	json_t *start = translate_placement(t);

	*ret = ju_pack("{sO,so,so}", "tables", t->tables, "start", start, "notes", cib_report(&t->cib));
	return 0;
}

int pacemaker_translate(const struct pacemaker_input *input, json_t **ret, struct err *err)
{
	_cleanup_free_ struct translation *t = xcalloc(1, sizeof *t);
	_cleanup_json_ json_t *tables = json_object(), *types = json_object(), *names = json_object();
	_cleanup_json_ json_t *attributes = json_object(), *ping_resources = json_object();
	int r;

	t->input = input;
	t->tables = tables;
	t->types = types;
	t->names = names;
	t->used_attributes = attributes;
	t->ping_resources = ping_resources;
	t->infrastructure = input->infrastructure ? json_deep_copy(input->infrastructure) : json_object();
	ju_set_new(tables, "infrastructure", t->infrastructure);
	r = translate(t, ret, err);
	for (size_t i = 0; i < t->group_count; i++) {
		free(t->groups[i].name);
		json_decref(t->groups[i].table);
	}
	for (size_t i = 0; i < t->resource_count; i++)
		free(t->resources[i].name);
	for (size_t i = 0; i < t->node_count; i++)
		elements_done(&t->nodes[i].attributes);
	for (size_t i = 0; i < t->ping_count; i++)
		strlist_done(&t->pings[i].hosts);
	free(t->strong.v);
	free(t->weak.v);
	free(t->after.v);
	free(t->needs.v);
	elements_done(&t->options);
	cib_done(&t->cib);
	return r;
}
