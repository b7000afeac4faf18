#include "compat/pacemaker/pacemaker.h"

#include <errno.h>

#include "base/infrastructure.h"
#include "compat/pacemaker/translation.h"

static int add_node(struct translation *t, xmlNode *e, struct err *err)
{
	const char *uname = cib_take(e, "uname", ""), *name = ju_str(t->input->node_names, uname, uname);
	unsigned id = t->input->infrastructure ? infra_find_node(t->infrastructure, name) : (unsigned)t->node_count + 1;

	if (t->node_count == CIB_NODES_MAX)
		return err_set(err, -EINVAL, "it has more than %d nodes", CIB_NODES_MAX);
	if (!id)
		return err_set(err, -EINVAL, "line %ld: the cluster has no node %s; add it, or name another one with --node %s=NODE",
			       xmlGetLineNo(e), name, uname);
	for (size_t i = 0; i < t->node_count; i++)
		if (streq(t->nodes[i].name, name))
			return err_set(err, -EINVAL, "line %ld: two nodes would become %s; correct the file or --node", xmlGetLineNo(e), name);
	t->nodes[t->node_count++] = (struct cib_node) { uname, name, id };
	return 0;
}

static int read_nodes(struct translation *t, struct err *err)
{
	_cleanup_json_ json_t *unused = json_deep_copy(t->input->node_names);

	CIB_EACH(e, cib_child(t->cib.configuration, "nodes"), "node") {
		const char *type = cib_take(e, "type", "member");

		json_object_del(unused, cib_peek(e, "uname", ""));
		if (!streq(type, "member") && !streq(type, "normal"))
			cib_lose(&t->cib, e, "there are no nodes of the type %s", type);
		else if (add_node(t, e, err) < 0)
			return -EINVAL;
	}
	if (json_object_size(unused))
		return err_set(err, -EINVAL, "it has no node %s; correct --node", json_object_iter_key(json_object_iter(unused)));
	return t->node_count ? 0 : err_set(err, -EINVAL, "it has no nodes; write the whole CIB with \"cibadmin --query\"");
}

static size_t count_primitives(const xmlNode *parent)
{
	size_t count = 0;

	CIB_EACH(e, parent, NULL)
		count += cib_is(e, "primitive") ? 1 : count_primitives(e);
	return count;
}

static int translate(struct translation *t, json_t **ret, struct err *err)
{
	if (cib_init(&t->cib, t->input->text, t->input->len, err) < 0 || read_nodes(t, err) < 0)
		return -EINVAL;
	xmlNode *resources = cib_child(t->cib.configuration, "resources");

	if (count_primitives(resources) > CIB_PRIMITIVES_MAX || xmlChildElementCount(resources) > CIB_PRIMITIVES_MAX)
		return err_set(err, -EINVAL, "it has more than %d resources; import it in parts", CIB_PRIMITIVES_MAX);
	(void)cib_pairs(&t->cib, cib_child(t->cib.configuration, "crm_config"), "cluster_property_set", &t->options);
	t->fencing = pairs_bool(&t->options, pairs_choose(&t->options, "fencing-enabled", "stonith-enabled"), true);
	translate_resources(t);
	translate_constraints(t);
	translate_fencing(t);
	json_t *start = translate_placement(t);

	*ret = ju_pack("{sO,so,so}", "tables", t->tables, "start", start, "notes", cib_report(&t->cib));
	return 0;
}

int pacemaker_translate(const struct pacemaker_input *input, json_t **ret, struct err *err)
{
	_cleanup_free_ struct translation *t = xcalloc(1, sizeof *t);
	_cleanup_json_ json_t *tables = json_object(), *types = json_object(), *names = json_object();
	int r;

	t->input = input;
	t->tables = tables;
	t->types = types;
	t->names = names;
	t->infrastructure = input->infrastructure ? json_deep_copy(input->infrastructure) : json_object();
	ju_set_new(tables, "infrastructure", t->infrastructure);
	r = translate(t, ret, err);
	for (size_t i = 0; i < t->group_count; i++) {
		free(t->groups[i].name);
		json_decref(t->groups[i].table);
	}
	for (size_t i = 0; i < t->resource_count; i++)
		free(t->resources[i].name);
	free(t->strong.v);
	free(t->weak.v);
	free(t->after.v);
	free(t->needs.v);
	elements_done(&t->options);
	cib_done(&t->cib);
	return r;
}
