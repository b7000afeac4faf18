/* Each child of <resources> becomes a resource group: a group, a single primitive, or a clone of one of them. */
#include <ctype.h>

#include "compat/foreign/foreign.h"
#include "compat/pacemaker/translation.h"

#define NAME_MAX_CHARS 100

char *name_make_valid(const char *id)
{
	char *name = xasprintf("%s%.*s", isalpha((unsigned char)*id) ? "" : "r", NAME_MAX_CHARS, id);

	for (char *s = name; *s; s++)
		if (!isalnum((unsigned char)*s) && *s != '-')
			*s = '_';
	return name;
}

char *name_reserve(struct translation *t, const char *wanted)
{
	_cleanup_free_ char *valid = name_make_valid(wanted);
	char *name = xstrdup(valid);

	for (int n = 2; json_object_get(t->names, name); n++) {
		free(name);
		name = xasprintf("%s-%d", valid, n);
	}
	ju_set_bool(t->names, name, true);
	return name;
}

char *name_choose(struct translation *t, xmlNode *e, const char *suffix)
{
	_cleanup_free_ char *wanted = xasprintf("%s%s", cib_take(e, "id", ""), suffix);
	char *name = name_reserve(t, wanted);

	if (!streq(name, wanted))
		cib_note(&t->cib, e, "the name %s is taken or not valid, and becomes %s", wanted, name);
	return name;
}

void resource_disable(struct translation *t, struct cib_resource *rs, const char *why)
{
	if (rs->enabled && rs->name)
		cib_note(&t->cib, rs->xml, "is created disabled, because %s", why);
	rs->enabled = false;
}

void resource_collect_meta(const struct translation *t, xmlNode *e, struct elements *meta)
{
	/* The report lists skipped sets. */
	for (; !cib_is(e, "resources"); e = e->parent)
		(void)primitive_pairs(t, e, "meta_attributes", meta);
	(void)cib_pairs(&t->cib, cib_child(t->cib.configuration, "rsc_defaults"), "meta_attributes", meta);
}

/* A group or a clone that is stopped stops its members, whatever they say. */
static bool is_stopped(const struct elements *meta)
{
	bool stopped = strieq(pairs_text(meta, "target-role", ""), "Stopped");

	for (size_t i = 0; i < meta->n; i++) {
		const xmlNode *pair = meta->v[i], *owner = pair->parent->parent;

		if (streq(cib_peek(pair, "name", ""), "target-role") && (cib_is(owner, "group") || cib_is(owner, "clone") || cib_is(owner, "master")))
			stopped |= strieq(cib_peek(pair, "value", ""), "Stopped");
	}
	return stopped;
}

static void read_meta(struct translation *t, struct cib_resource *rs, const struct elements *meta)
{
	struct cib_group *group = &t->groups[rs->group];
	bool managed = pairs_bool(meta, "is-managed", true);

	managed &= !pairs_bool(meta, "maintenance", false);
	managed &= !pairs_bool(&t->options, "maintenance-mode", false);
	rs->enabled &= !is_stopped(meta);
	rs->enabled &= !pairs_bool(&t->options, "stop-all-resources", false);
	if (!managed)
		resource_disable(t, rs, "Pacemaker does not manage it");
	group->stickiness = score_add(group->stickiness, pairs_score(meta, "resource-stickiness", 0));
	int priority = pairs_score(meta, "priority", 0);

	group->priority = group->size ? MAX(group->priority, priority) : priority;
}

static bool is_device(const struct translation *t, xmlNode *e) { return streq(cib_peek(primitive_agent(t, e), "class", ""), "stonith"); }

/* e has only fence devices and ping resources, so nothing of it is started or placed. */
static bool has_only_helpers(const struct translation *t, xmlNode *e)
{
	bool found = false;

	if (cib_is(e, "primitive"))
		return is_device(t, e) || ping_is_agent(primitive_agent(t, e));
	CIB_EACH(child, e, NULL)
		if (cib_is(child, "primitive") || cib_is(child, "group")) {
			if (!has_only_helpers(t, child))
				return false;
			found = true;
		}
	return found;
}

/* With their old spellings, such as target_role. */
bool meta_is_for_placement(const char *name)
{
	_cleanup_free_ char *plain = xstrdup(name);

	for (char *s = plain; (s = strchr(s, '_'));)
		*s = '-';
	return text_has_word("target-role priority resource-stickiness is-managed migration-threshold failure-timeout allow-migrate "
			     "multiple-active clone-max clone-node-max globally-unique interleave ordered notify", " ", plain);
}

static void note_placement_of_helpers(struct translation *t, xmlNode *e)
{
	_cleanup_(elements_done) struct elements pairs = { 0 };

	(void)cib_pairs(&t->cib, e, "meta_attributes", &pairs);
	if (!cib_is(e, "primitive"))
		(void)cib_pairs(&t->cib, e, "instance_attributes", &pairs);
	for (size_t i = 0; i < pairs.n; i++)
		if (meta_is_for_placement(cib_peek(pairs.v[i], "name", "")))
			pairs_note(&t->cib, &pairs, cib_peek(pairs.v[i], "name", ""),
				   "fence devices and ping are no resources here, so they are not placed or restarted");
	CIB_EACH(child, e, NULL)
		if (cib_is(child, "primitive") || cib_is(child, "group"))
			note_placement_of_helpers(t, child);
}

static void add_primitive(struct translation *t, xmlNode *e, bool lost)
{
	_cleanup_(elements_done) struct elements meta = { 0 };
	size_t index = t->resource_count;
	struct cib_resource *rs = &t->resources[index];

	if (is_device(t, e)) {
		t->devices[t->device_count++] = e;
		return;
	}
	if (ping_is_agent(primitive_agent(t, e))) {
		ping_add(t, e);
		return;
	}
	t->resource_count++;
	*rs = (struct cib_resource) { .xml = e, .group = t->group_count };
	if (lost)
		return;
	rs->name = name_choose(t, e, "");
	rs->enabled = true;
	resource_collect_meta(t, e, &meta);
	if (!translate_primitive(t, rs, &meta)) {
		free(TAKE_PTR(rs->name));
		rs->enabled = false;
		return;
	}
	read_meta(t, rs, &meta);
	t->groups[rs->group].size++;
	while (index-- > 0 && t->resources[index].group == rs->group) {
		edges_add(&t->needs, t->resource_count - 1, index, 0);
		resource_add_dependency(t, e, t->resource_count - 1, index, OFFLINE_RESTART);
		if (t->resources[index].name)
			break;
	}
}

static void add_members(struct translation *t, xmlNode *e, bool lost)
{
	if (cib_is(e, "primitive")) {
		add_primitive(t, e, lost);
		return;
	}
	(void)cib_take(e, "id", NULL);
	CIB_EACH(child, e, NULL)
		if (cib_is(child, "primitive") || cib_is(child, "group"))
			add_members(t, child, lost);
}

/* Returns why the clone cannot be translated, or NULL. */
static const char *read_clone(struct translation *t, struct cib_group *group)
{
	_cleanup_(elements_done) struct elements meta = { 0 };

	resource_collect_meta(t, group->xml, &meta);
	group->promotable = pairs_bool(&meta, "promotable", false) || cib_is(group->xml, "master");
	const char *why = group->promotable ? promotable_why_not(t, group->xml, &meta) : NULL;

	if (why)
		return why;
	group->notify = group->promotable && pairs_bool(&meta, "notify", false);
	if (pairs_bool(&meta, "globally-unique", false) || pairs_score(&meta, "clone-node-max", 1) != 1)
		return "the instances of a scalable group are all alike, and a node runs one of them; write a primitive for each instance";
	group->clone = true;
	group->interleave = pairs_bool(&meta, "interleave", false);
	group->instances = pairs_score(&meta, "clone-max", (int)t->node_count);
	return NULL;
}

static void add_group(struct translation *t, xmlNode *e)
{
	struct cib_group *group = &t->groups[t->group_count];
	const char *why_lost = NULL;

	*group = (struct cib_group) { .xml = e, .table = ju_pack("{ss}", "rg.managed", "FALSE"), .instances = 1 };
	if (cib_is(e, "bundle"))
		why_lost = "there are no bundles; scdscreate(1ha) makes a type for a container";
	else if (has_only_helpers(t, e))
		note_placement_of_helpers(t, e);
	else if (cib_is(e, "clone") || cib_is(e, "master"))
		why_lost = read_clone(t, group);
	if (why_lost)
		cib_lose(&t->cib, e, "%s", why_lost);
	add_members(t, e, why_lost);
	if (group->size) {
		group->name = name_choose(t, e, cib_is(e, "primitive") ? "-rg" : "");
		if (cib_take(e, "description", NULL))
			ju_set_str(group->table, "rg.prop.RG_description", cib_peek(e, "description", ""));
	} else if (!why_lost && !cib_is(e, "primitive")) {
		cib_note(&t->cib, e, "no group is created, because it would have no resources");
	}
	t->group_count++;
	const char *rtr = group->promotable && group->size ? primitive_type_text(t, e, OCF_PROMOTED_TYPE) : NULL;

	if (rtr)
		promotable_add_role(t, t->resource_count - 1, rtr);
}

static void note_unused_defaults(struct translation *t)
{
	static const char *const kinds[] = { "rsc_defaults", "op_defaults" };

	for (size_t g = 0; g < t->group_count; g++)
		if (t->groups[g].size)
			return;
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		xmlNode *e = cib_child(t->cib.configuration, kinds[i]);

		if (cib_child(e, NULL))
			cib_note(&t->cib, e, "no imported resource uses them");
		cib_take_all(e);
	}
}

void translate_resources(struct translation *t)
{
	CIB_EACH(e, cib_child(t->cib.configuration, "resources"), NULL)
		if (cib_is(e, "primitive") || cib_is(e, "group") || cib_is(e, "clone") || cib_is(e, "master") || cib_is(e, "bundle"))
			add_group(t, e);
	note_unused_defaults(t);
}
