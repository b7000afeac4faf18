/* Finds the commands "cluster service add" that make a group again.  It guesses the choice from the tables,
 * and accepts the guess only if its plan gives the same groups. */
#include "api/dsdl/url_probe.h"
#include "base/json.h"
#include "cmd/agents/template.h"
#include "cmd/config/tables.h"
#include "cmd/services/service.h"

#define ROUNDS 3 /* a property that is given may change the defaults of others */

struct search {
	const struct objects *objects;
	const json_t *tables;
	json_t *made; /* {GROUP: table}, from the plans so far */
};

struct guess {
	struct service_choice choice;
	struct service_facts facts;
	struct strlist texts; /* those that the choice has borrowed */
};

static void guess_done(struct guess *g)
{
	strlist_done(&g->choice.files);
	strlist_done(&g->choice.exclude);
	strlist_done(&g->choice.needs);
	strlist_done(&g->choice.local);
	strlist_done(&g->choice.properties);
	strlist_done(&g->texts);
	service_facts_done(&g->facts);
}

static const json_t *table_of(const struct search *s, const char *group)
{
	_cleanup_free_ char *name = xasprintf(GROUP_TABLE "%s", group);

	return ju_obj(s->tables, name);
}

/* ---- the guess ---- */

static const char *if_any(const char *text)
{
	return *text ? text : NULL;
}

static const char *setting(const struct resource_config *rs, const char *property)
{
	return if_any(resource_prop(rs, property)->value);
}

static const char *keep(struct guess *g, char *text /* taken */)
{
	if (text)
		strlist_take(&g->texts, text);
	return text;
}

static char *without_end(const char *text, const char *end)
{
	return xstrndup(text, strlen(text) - (text_ends_with(text, end) ? strlen(end) : 0));
}

static char *short_ports(const char *list, bool has_address)
{
	_cleanup_(strlist_done) struct strlist ports = { 0 }, shortened = { 0 };

	strlist_split(&ports, list, ",");
	FOR_ALL(port, ports)
		strlist_take(&shortened, without_end(port, has_address ? "/tcp" : "/tcp/0.0.0.0"));
	return strlist_join(&shortened, ",");
}

/* NULL: --probe would not give this command. */
static char *probe_of(const char *command)
{
	_cleanup_free_ char *probe = url_of_probe(command) ?: without_end(command, PROBE_END);
	_cleanup_free_ char *again = plan_probe_command(probe);

	return streq(again, command) ? TAKE_PTR(probe) : NULL;
}

static void guess_program(const struct resource_config *rs, struct guess *g)
{
	struct service_choice *choice = &g->choice;
	_cleanup_free_ char *needs = service_needs(rs);

	if (type_fits(rs->type, GENERIC_TYPE)) {
		choice->run = setting(rs, "Start_command");
		choice->user = setting(rs, "User");
		choice->dir = setting(rs, "Working_directory");
		choice->env_file = setting(rs, "Environment_file");
		choice->reload = setting(rs, "Reload_command");
	}
	choice->type = choice->run ? NULL : rs->type;
	if ((choice->run || service_type_is_unit(rs->type)) && setting(rs, "Probe_command"))
		choice->probe = keep(g, probe_of(setting(rs, "Probe_command")));
	if (setting(rs, "Local_files"))
		strlist_add(&choice->local, setting(rs, "Local_files"));
	if (*needs)
		strlist_add(&choice->needs, needs);
}

/* False: --data would not find its file system. */
static bool guess_group(const struct search *s, const struct resource_config *rs, struct guess *g,
			struct service_data *data)
{
	const struct resource_config *address = service_part(s->objects, rs->name, PART_ADDRESS);
	const struct resource_config *storage = service_part(s->objects, rs->name, PART_STORAGE);
	const json_t *table = table_of(s, rs->group);
	struct service_choice *choice = &g->choice;

	choice->nodes = if_any(group_setting(table, "Nodelist"));
	choice->has_standbys = service_front(s->objects, rs);
	choice->is_scalable = !choice->has_standbys && streq(group_setting(table, "RG_mode"), "SCALABLE");
	choice->address = setting(address, "HostnameList");
	choice->is_routed = streq(resource_prop(address, "Routed")->value, "TRUE");
	choice->route_command = choice->is_routed ? setting(address, "Route_command") : NULL;
	choice->health_port = setting(service_part(s->objects, rs->name, PART_HEALTH), "Port");
	choice->data = setting(storage, "FilesystemMountPoints");
	if (*group_setting(table, "Compared_files"))
		strlist_add(&choice->files, group_setting(table, "Compared_files"));
	if (*group_setting(table, "Excluded_files"))
		strlist_add(&choice->exclude, group_setting(table, "Excluded_files"));
	return !choice->data || service_data_find(s->objects, choice->data, data);
}

/* ---- a plan as tables ---- */

/* False: the cluster would refuse the property. */
static bool put_property(json_t *table, const struct planned *item, const struct rt *rt, const char *pair)
{
	_cleanup_free_ char *name = xstrndup(pair, strcspn(pair, "=")), *key = NULL, *canonical = NULL;
	const struct rt_param *param = rt ? rt_param_find(rt, name) : NULL;
	const struct prop_info *info = rt ? NULL : group_prop_find(name);
	const char *value = pair + strlen(name) + 1;
	struct err err = { 0 };

	if (param ? rt_param_check(param, value, &canonical, &err) < 0
		  : !info || prop_check(info, value, &canonical, &err) < 0)
		return false;
	key = param ? resource_key(item->name, param) : xasprintf("rg.prop.%s", info->name);
	if (json_object_get(table, key))
		return false;
	ju_set_str(table, key, canonical);
	return true;
}

static json_t *new_group(const struct search *s, const struct planned *item)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	json_t *table = json_object();

	strlist_split(&nodes, item->nodes ?: "", ",");
	_cleanup_free_ char *count = xasprintf("%zu", nodes.n ?: s->objects->status->nodes.n);

	if (item->nodes)
		ju_set_str(table, "rg.prop.Nodelist", item->nodes);
	if (item->is_scalable) {
		ju_set_str(table, "rg.prop.Maximum_primaries", count);
		ju_set_str(table, "rg.prop.Desired_primaries", count);
	}
	return table;
}

static bool put_item(const struct search *s, json_t *made, const struct planned *item)
{
	_cleanup_(rt_freep) struct rt *rt = item->type ? tables_type(s->tables, item->type) : NULL;
	json_t *table;
	bool fits = true;

	if (item->action == PLAN_GROUP && !item->exists)
		ju_set_new(made, item->name, new_group(s, item));
	table = ju_obj(made, item->group ?: item->name);
	if (item->action == PLAN_ONLINE)
		ju_set_str(table, "rg.managed", "TRUE");
	if (item->action == PLAN_RESOURCE) {
		if (!rt || !table)
			return false;
		ju_set_strf(table, rt->name, "rs.%s.type", item->name);
		ju_set_strf(table, "TRUE", "rs.%s.enabled", item->name);
		ju_set_strf(table, "TRUE", "rs.%s.monitored", item->name);
	}
	if (item->hosts)
		ju_set_strf(table, item->hosts, "rs.%s.ext.HostnameList", item->name);
	FOR_ALL(pair, item->properties)
		fits &= put_property(table, item, rt, pair);
	return fits;
}

/* s->made with the plan of the guess.  NULL: the cluster would refuse it.  Caller decrefs. */
static json_t *tables_of_guess(const struct search *s, const struct guess *g)
{
	_cleanup_(service_plan_done) struct service_plan plan = { 0 };
	_cleanup_json_ json_t *made = json_deep_copy(s->made);

	service_plan_make(&g->choice, &g->facts, &plan);
	FOR_ALL(item, plan)
		if (!put_item(s, made, item))
			return NULL;
	return TAKE_PTR(made);
}

/* ---- the comparison ---- */

/* A copy with the keys of its services, and with the defaults of all properties. */
static json_t *in_effect(const struct search *s, const char *group, const json_t *table)
{
	_cleanup_(strlist_done) struct strlist resources = { 0 };
	json_t *copy = json_deep_copy(table) ?: json_object();

	service_keys_complete(group, NULL, copy);
	for (size_t i = 0; i < group_prop_count(); i++)
		ju_set_strf(copy, group_setting(table, group_prop_at(i)->name), "rg.prop.%s",
			    group_prop_at(i)->name);
	group_resources(table, &resources);
	FOR_ALL(rs, resources) {
		_cleanup_(rt_freep) struct rt *rt =
			tables_type(s->tables, ju_strf(table, "", "rs.%s.type", rs));

		for (size_t i = 0; rt && i < rt->param_count; i++) {
			_cleanup_free_ char *key = resource_key(rs, &rt->params[i]);

			ju_set_str(copy, key, resource_setting(table, rs, &rt->params[i]));
		}
	}
	return copy;
}

static bool has_made_the_same(const struct search *s)
{
	const char *group;
	json_t *table;

	json_object_foreach(s->made, group, table) {
		_cleanup_json_ json_t *made = in_effect(s, group, table),
				      *is = in_effect(s, group, table_of(s, group));

		if (!json_equal(made, is))
			return false;
	}
	return true;
}

/* Gives each property of the program that the plan gets wrong as -p. */
static void correct(const struct search *s, const struct resource_config *rs, const json_t *made,
		    struct guess *g)
{
	_cleanup_(rt_freep) struct rt *rt = tables_type(s->tables, rs->type);

	for (size_t i = 0; rt && i < rt->param_count; i++) {
		const struct rt_param *param = &rt->params[i];
		const char *is = resource_setting(table_of(s, rs->group), rs->name, param);

		if (!streq(is, resource_setting(ju_obj(made, rs->group), rs->name, param)))
			plan_property(&g->choice.properties, param->name, is);
	}
}

/* Adds its plan to s->made, and its command to the text.  host: NULL, unless it has joined that service. */
static bool add_service(struct search *s, const struct resource_config *rs,
			const struct resource_config *host, const char *prefix, struct buf *text)
{
	_cleanup_(guess_done) struct guess g = { .choice = { .name = rs->name,
							     .with = host ? host->name : NULL } };
	_cleanup_(service_data_done) struct service_data data = { 0 };
	_cleanup_(strlist_done) struct strlist words = { 0 };
	const char *ports = ju_strf(table_of(s, rs->group), "", "rs.%s.prop.Port_list", rs->name);
	json_t *made;

	guess_program(rs, &g);
	if (!host && !guess_group(s, rs, &g, &data))
		return false;
	if (*ports)
		g.choice.ports = keep(&g, short_ports(ports, service_address(s->objects, rs)->json));
	g.facts = service_facts_read(s->objects, &g.choice, host, &data);
	g.facts.can_limit_outage = resource_prop(rs, "Outage_limit")->json;
	made = service_choice_fault(&g.choice) ? NULL : tables_of_guess(s, &g);
	for (int round = 0; made && round < ROUNDS; round++) {
		correct(s, rs, made, &g);
		json_decref(made);
		made = tables_of_guess(s, &g);
	}
	if (!made)
		return false;
	json_decref(s->made);
	s->made = made;
	service_choice_words(&g.choice, &words);
	buf_printf(text, "%scluster service add", prefix);
	FOR_ALL(word, words) {
		if (strpbrk(word, "\r\n"))
			return false;
		buf_puts(text, " ");
		template_shell_argument(text, word);
	}
	buf_puts(text, "\n");
	return true;
}

char *service_recipe(const struct objects *objects, const json_t *tables, const char *group,
		     const char *prefix)
{
	const struct resource_config *program = service_in_group(objects, group, PART_PROGRAM);
	struct search s = { objects, tables, json_object() };
	_cleanup_(buf_done) struct buf text = { 0 };
	bool fits = program->json && !text_after(program->type, "DCS.") &&
		    add_service(&s, program, NULL, prefix, &text);

	FOR_ALL(rs, group_config(objects, group)->resources)
		if (fits && service_has_joined(rs))
			fits = add_service(&s, rs, program, prefix, &text);
	fits = fits && has_made_the_same(&s);
	json_decref(s.made);
	return xstrdup(fits ? text.s : "");
}
