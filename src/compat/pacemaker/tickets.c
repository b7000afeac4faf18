/* A ticket becomes a resource that does nothing, on all nodes.  It is granted while that resource is online,
 * and all that needs the ticket depends on it. */
#include "compat/pacemaker/translation.h"

#define TICKET_TYPE "OCF.heartbeat.Dummy"

static json_t *make_table(const struct translation *t, const char *rs)
{
	_cleanup_free_ char *count = xasprintf("%zu", t->node_count), *list = NULL;
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	json_t *table;

	for (size_t n = 0; n < t->node_count; n++)
		strlist_add(&nodes, t->nodes[n].name);
	list = strlist_join(&nodes, ",");
	/* While all nodes were down, another site may have got the ticket. */
	table = ju_pack("{ss,ss,ss,ss,ss,ss}", "rg.managed", "FALSE", "rg.prop.Nodelist", list,
			"rg.prop.RG_mode", "SCALABLE", "rg.prop.Maximum_primaries", count,
			"rg.prop.Desired_primaries", count, "rg.prop.Auto_start_on_new_cluster", "FALSE");
	ju_set_strf(table, TICKET_TYPE, "rs.%s.type", rs);
	ju_set_strf(table, "FALSE", "rs.%s.enabled", rs);
	ju_set_strf(table, "FALSE", "rs.%s.monitored", rs);
	return table;
}

/* The name of its resource.  NULL: the report says why there is none. */
static const char *find_or_add(struct translation *t, xmlNode *e, const char *ticket)
{
	if (!ju_str(t->tickets, ticket, NULL) && primitive_add_type(t, e, TICKET_TYPE)) {
		_cleanup_free_ char *wanted = xasprintf("%s-ticket", ticket), *rs = name_reserve(t, wanted);
		_cleanup_free_ char *wanted_group = xasprintf("%s-rg", rs),
				    *group = name_reserve(t, wanted_group);
		_cleanup_free_ char *table = xasprintf("rgm_rg_%s", group);

		ju_set_str(t->tickets, ticket, rs);
		ju_set_new(t->tables, table, make_table(t, rs));
		cib_note(&t->cib, e,
			 "the ticket %s is not granted, and booth cannot grant it; grant it by \"clrg online "
			 "-eM %s\", revoke it by \"clrg offline %s\"",
			 ticket, group, group);
	}
	return ju_str(t->tickets, ticket, NULL);
}

static void add_dependency(struct translation *t, const struct cib_resource *rs, const char *ticket,
			   const char *list)
{
	_cleanup_free_ char *key = xasprintf("rs.%s.prop.%s", rs->name, list),
			    *item = xasprintf("%s{ANY_NODE}", ticket);
	json_t *table = t->groups[rs->group].table;

	if (!text_has_word(ju_str(table, key, ""), ",", item))
		table_append(table, key, item, "");
}

/* An affinity does not keep a group from starting beside one that waits.  So all that needs the resource gets
 * the dependency, too. */
bool ticket_require(struct translation *t, xmlNode *e, size_t resource, const char *list)
{
	const char *ticket = find_or_add(t, e, cib_take(e, "ticket", ""));
	bool needs_it[CIB_OBJECTS_MAX] = { false }, grown = true;

	if (!ticket)
		return false;
	needs_it[resource] = true;
	while (grown) {
		grown = false;
		for (size_t i = 0; i < t->needs.n; i++)
			if (needs_it[t->needs.v[i].to] && !needs_it[t->needs.v[i].from])
				grown = needs_it[t->needs.v[i].from] = true;
	}
	for (size_t i = 0; i < t->resource_count; i++)
		if (needs_it[i] && t->resources[i].name)
			add_dependency(t, &t->resources[i], ticket, list);
	return true;
}
