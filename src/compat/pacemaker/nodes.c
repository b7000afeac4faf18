/* The nodes of the file, their attributes, and standby. */
#include <errno.h>

#include "base/infrastructure.h"
#include "compat/pacemaker/translation.h"

static int add_node(struct translation *t, xmlNode *e, struct err *err)
{
	const char *uname = cib_take(e, "uname", ""), *name = ju_str(t->input->node_names, uname, uname);
	unsigned id = t->input->infrastructure ? infra_find_node(t->infrastructure, name)
					       : (unsigned)t->node_count + 1;
	struct cib_node *node;

	if (t->node_count == CIB_NODES_MAX)
		return err_set(err, -EINVAL, "it has more than %d nodes; remove some from the file",
			       CIB_NODES_MAX);
	if (!id)
		return err_set(err, -EINVAL,
			       "line %ld: the cluster has no node %s; add it, or name another one with "
			       "--node %s=NODE",
			       xmlGetLineNo(e), name, uname);
	for (size_t i = 0; i < t->node_count; i++)
		if (streq(t->nodes[i].name, name))
			return err_set(err, -EINVAL,
				       "line %ld: two nodes would become %s; correct the file or --node",
				       xmlGetLineNo(e), name);
	node = &t->nodes[t->node_count++];
	*node = (struct cib_node){ .uname = uname, .name = name, .id = id, .xml = e };
	(void)cib_pairs(&t->cib, e, "instance_attributes",
			&node->attributes); /* the report lists skipped sets */
	return 0;
}

/* Standby would also drive away the groups that the cluster has already. */
static void read_standby(struct translation *t, struct cib_node *node)
{
	xmlNode *pair = pairs_find(&node->attributes, "standby");

	if (!pairs_bool(&node->attributes, "standby", false))
		return;
	if (t->input->has_groups) {
		cib_lose(&t->cib, pair,
			 "the cluster has groups already, which would have to leave; run \"clnode standby "
			 "--strict %s\" yourself, and remove it from the file",
			 node->name);
		return;
	}
	node->standby = true;
	infra_set_node(t->infrastructure, node->id, NODE_STANDBY, "strict");
	cib_note(&t->cib, pair, "%s runs no group until \"clnode unstandby %s\"", node->name, node->name);
}

int translate_nodes(struct translation *t, struct err *err)
{
	_cleanup_json_ json_t *unused = json_deep_copy(t->input->node_names);

	CIB_EACH(e, cib_child(t->cib.configuration, "nodes"), "node") {
		const char *type = cib_take(e, "type", "member");

		json_object_del(unused, cib_peek(e, "uname", ""));
		if (!streq(type, "member") && !streq(type, "normal"))
			cib_lose(&t->cib, e,
				 "there are no nodes of the type %s; make the machine a member with \"clnode "
				 "add\", and remove the type",
				 type);
		else if (add_node(t, e, err) < 0)
			return -EINVAL;
	}
	if (json_object_size(unused))
		return err_set(err, -EINVAL, "it has no node %s; correct --node",
			       json_object_iter_key(json_object_iter(unused)));
	for (size_t n = 0; n < t->node_count; n++)
		read_standby(t, &t->nodes[n]);
	return t->node_count ? 0
			     : err_set(err, -EINVAL,
				       "it has no nodes; write the whole CIB with \"cibadmin --query\"");
}

/* Pacemaker itself acts on these. */
static bool is_special(const char *name)
{
	return *name == '#' || streq(name, "standby") || streq(name, "maintenance") ||
	       streq(name, "terminate") || streq(name, "resource-discovery-enabled") ||
	       text_after(name, "master-");
}

void translate_node_attributes(struct translation *t)
{
	bool agents_read_them = false;

	for (size_t g = 0; g < t->group_count; g++)
		agents_read_them |= t->groups[g].promotable;
	for (size_t n = 0; n < t->node_count; n++)
		for (size_t i = 0; i < t->nodes[n].attributes.n; i++) {
			xmlNode *pair = t->nodes[n].attributes.v[i];
			const char *name = cib_peek(pair, "name", "");
			bool used = json_object_get(t->used_attributes, name);

			if (is_special(name) || (!used && agents_read_them))
				continue;
			cib_note(&t->cib, pair, "nodes have no attributes; %s",
				 used ? "the rules on this one are evaluated once, now"
				      : "no rule uses this one");
			cib_take_all(pair);
		}
}
