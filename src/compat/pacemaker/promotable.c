/* A promotable clone becomes two groups: a scalable one for its instances, and directly after it a failover
 * group with one resource for the promoted role. */
#include "compat/foreign/foreign.h"
#include "compat/pacemaker/translation.h"

bool role_is_promoted(const char *role)
{
	return strieq(role, "Promoted") || strieq(role, "Master");
}

bool role_is_unpromoted(const char *role)
{
	return strieq(role, "Unpromoted") || strieq(role, "Slave");
}

static const char *own_type_instead(const char *agent)
{
	if (streq(agent, "pgsql") || streq(agent, "pgsqlms"))
		return "the cluster replicates PostgreSQL itself; adopt the present primary with \"cluster "
		       "database "
		       "create --adopt NODE --data-dir DIR --address HOST NAME\"";
	if (streq(agent, "drbd"))
		return "the cluster runs DRBD itself; create a device group with \"cldevicegroup create -t "
		       "drbd\", "
		       "and mount it with SUNW.HAStoragePlus(5)";
	return NULL;
}

const char *promotable_why_not(struct translation *t, xmlNode *clone, const struct elements *meta)
{
	xmlNode *primitive = cib_child(clone, "primitive");
	const xmlNode *agent = primitive ? primitive_agent(t, primitive) : NULL;
	const char *instead = own_type_instead(cib_peek(agent, "type", ""));

	if (!primitive)
		return "only a clone of one primitive can be promoted; give each member of the group its own "
		       "clone";
	if (!streq(cib_peek(agent, "class", ""), "ocf"))
		return "only an OCF agent can be promoted; make it a plain clone";
	if (instead)
		return instead;
	if (pairs_score(meta, pairs_choose(meta, "promoted-max", "master-max"), 1) != 1 ||
	    pairs_score(meta, pairs_choose(meta, "promoted-node-max", "master-node-max"), 1) != 1)
		return "exactly one instance of a clone is promoted; set promoted-max and promoted-node-max "
		       "to 1";
	return NULL;
}

static void set_timeout(struct translation *t, const struct cib_resource *role, const char *property,
			int seconds)
{
	_cleanup_free_ char *text = xasprintf("%d", seconds);

	if (seconds)
		ju_set_strf(t->groups[role->group].table, text, "rs.%s.prop.%s", role->name, property);
}

void promotable_add_role(struct translation *t, size_t instance, const char *rtr)
{
	_cleanup_(elements_done) struct elements meta = { 0 };
	const struct cib_resource *rs = &t->resources[instance];
	const struct cib_group *clone = &t->groups[rs->group];
	size_t index = t->resource_count++, group = t->group_count++;
	struct cib_resource *role = &t->resources[index];
	json_t *table = ju_pack("{ss}", "rg.managed", "FALSE");
	_cleanup_free_ char *affinity = xasprintf("++%s", clone->name);

	t->groups[group] = (struct cib_group){ .xml = clone->xml,
					       .name = name_choose(t, clone->xml, "-promoted"),
					       .table = table,
					       .size = 1,
					       .instances = 1,
					       .priority = clone->priority,
					       .is_role = true };
	*role = (struct cib_resource){ .xml = rs->xml,
				       .name = name_choose(t, rs->xml, "-promoted"),
				       .group = group,
				       .enabled = rs->enabled };
	resource_collect_meta(t, rs->xml, &meta);
	role->enabled &= !role_is_unpromoted(pairs_text(&meta, "target-role", ""));

	ju_set_new(t->tables, "rgm_rt_" OCF_PROMOTED_TYPE, ju_pack("{ss}", "rtr", rtr));
	ju_set_strf(clone->table, role->name, "rs.%s.ext." OCF_PROMOTED_BY, rs->name);
	ju_set_str(table, "rg.prop.RG_affinities", affinity);
	ju_set_strf(table, OCF_PROMOTED_TYPE, "rs.%s.type", role->name);
	ju_set_strf(table, "TRUE", "rs.%s.monitored", role->name);
	if (t->fencing)
		ju_set_strf(table, "HARD", "rs.%s.prop.Failover_mode", role->name);
	set_timeout(t, role, "Start_timeout", rs->promote_s);
	set_timeout(t, role, "Stop_timeout", rs->demote_s);
	edges_add(&t->strong, group, rs->group, SCORE_INFINITY);
	edges_add(&t->needs, index, instance, 0);
	resource_add_dependency(t, clone->xml, index, instance, OFFLINE_RESTART);
	cib_note(&t->cib, clone->xml, "its promoted role is the group %s; see OCF(5) for the differences",
		 t->groups[group].name);
}

void promotable_limit_nodes(struct translation *t)
{
	for (size_t g = 0; g < t->group_count; g++)
		for (size_t n = 0; t->groups[g].is_role && n < t->node_count; n++) {
			struct cib_group *role = &t->groups[g];

			if (t->groups[g - 1].score[n] < 0)
				role->score[n] = -SCORE_INFINITY;
		}
}
