/* scrgadm -p prints the labels of release 3.0; -pv and -pvv those of 3.1 and later, with a prefix (group:resource:property).  Scripts read the
 * labels, so they never change. */
#include "cmd/groups/scrgadm.h"

#include <ctype.h>
#include <stdio.h>

#include "base/shapes/commands.h"
#include "cmd/common/client.h"
#include "cmd/common/objects.h"
#include "cmd/common/print.h"

#define VALUE_COLUMN 51

/* How a value of the configuration is printed. */
enum show { SHOW_TEXT, SHOW_WORD, SHOW_LIST, SHOW_ALL_LIST, SHOW_INIT_NODES };

static char *show(enum show how, const char *text)
{
	char *s;

	if (how == SHOW_ALL_LIST && (!*text || streq(text, "*")))
		return xstrdup("<All>");
	if (how == SHOW_INIT_NODES)
		return xstrdup(streq(text, "RG_PRIMARIES") ? "All potential masters" : "All nodes");
	if (!*text)
		return xstrdup("<NULL>");
	if (how == SHOW_WORD)
		return word_capitalised(text);
	s = xstrdup(text);
	for (char *p = s; how != SHOW_TEXT && *p; p++)
		if (*p == ',')
			*p = ' ';
	return s;
}

static void print_row(int indent, const char *prefix, const char *label, const char *value)
{
	int n = printf("%*s%s%s%s%s:", indent, "", *prefix ? "(" : "", prefix, *prefix ? ") " : "", label);

	(void)printf("%*s%s\n", MAX(1, VALUE_COLUMN - n), "", value);
}

struct row { const char *label, *key; enum show how; };

static void print_rows(int indent, const char *prefix, const struct row *rows, size_t n, const json_t *object)
{
	for (size_t i = 0; i < n; i++) {
		_cleanup_free_ char *text = value_text(json_object_get(object, rows[i].key));
		_cleanup_free_ char *value = show(rows[i].how, text);

		print_row(indent, prefix, rows[i].label, value);
	}
}

/* ---- types ---- */

static const struct row type_rows[] = {
	{ "Res Type description",        "description",     SHOW_TEXT },
	{ "Res Type base directory",     "basedir",         SHOW_TEXT },
	{ "Res Type single instance",    "single_instance", SHOW_WORD },
	{ "Res Type init nodes",         "init_nodes",      SHOW_INIT_NODES },
	{ "Res Type failover",           "failover",        SHOW_WORD },
	{ "Res Type version",            "version",         SHOW_TEXT },
	{ "Res Type API version",        "api_version",     SHOW_TEXT },
	{ "Res Type installed on nodes", "installed_nodes", SHOW_ALL_LIST },
	{ "Res Type packages",           "pkglist",         SHOW_LIST },
	{ "Res Type system",             "system",          SHOW_WORD },
};

static void print_methods(const char *type, const json_t *methods)
{
	const char *name;
	json_t *path;

	json_object_foreach((json_t *)methods, name, path) {
		_cleanup_free_ char *label = xasprintf("Res Type %s method", name);

		for (size_t i = strlen("Res Type "); i < strlen("Res Type ") + strlen(name); i++)
			label[i] = label[i] == '_' ? ' ' : (char)toupper((unsigned char)label[i]);
		print_row(2, type, label, json_string_value(path));
	}
}

static void print_type(const struct type_config *type, unsigned level)
{
	const char *name = type->name, *description = type->description;

	if (level == 1) {
		(void)printf("RT Name: %s\n  RT Description:%s%s\n", name, *description ? " " : "", description);
		return;
	}
	(void)printf("\n");
	print_row(0, "", "Res Type name", name);
	print_rows(2, name, type_rows, ARRAY_SIZE(type_rows), type->json);
	if (level >= 3)
		print_methods(name, type->methods);
}

/* ---- resources ---- */

static const struct row resource_rows[] = {
	{ "Res resource type",       "type",         SHOW_TEXT },
	{ "Res type version",        "type_version", SHOW_TEXT },
	{ "Res resource group name", "group",        SHOW_TEXT },
	{ "Res enabled",             "enabled",      SHOW_WORD },
	{ "Res monitor enabled",     "monitored",    SHOW_WORD },
};
static const struct row dependency_rows[] = {           /* key: a property */
	{ "Res strong dependencies",  "Resource_dependencies",         SHOW_LIST },
	{ "Res weak dependencies",    "Resource_dependencies_weak",    SHOW_LIST },
	{ "Res restart dependencies", "Resource_dependencies_restart", SHOW_LIST },
};

static void print_property(const char *prefix, const struct property *p)
{
	const char *name = p->name, *type = p->type;
	_cleanup_free_ char *full = xasprintf("%s:%s", prefix, name), *type_text = xstrdup(type);
	_cleanup_free_ char *description = show(SHOW_TEXT, p->description);
	const char *node;
	json_t *v;
	_cleanup_free_ char *value = show(streq(type, "STRINGARRAY") ? SHOW_LIST : SHOW_TEXT, p->value);

	for (char *s = type_text; *s; s++)
		*s = (char)tolower((unsigned char)*s);
	(void)printf("\n");
	print_row(4, prefix, "Res property name", name);
	print_row(6, full, "Res property class", p->extension ? "extension" : "standard");
	print_row(6, full, "Res property description", description);
	print_row(6, full, "Res property type", type_text);
	print_row(6, full, "Res property value", value);
	json_object_foreach(p->values, node, v) {     /* named as it is set */
		_cleanup_free_ char *on = xasprintf("%s{%s}", full, node);
		_cleanup_free_ char *there = show(streq(type, "STRINGARRAY") ? SHOW_LIST : SHOW_TEXT, json_string_value(v) ?
						  json_string_value(v) : "");

		print_row(6, on, "Res property value", there);
	}
}

/* Values of single nodes, with the names used to set them. */
static void print_switch(const char *prefix, const char *label, const struct strlist *off_nodes)
{
	FOR_ALL(node, *off_nodes) {
		_cleanup_free_ char *on = xasprintf("%s{%s}", prefix, node);

		print_row(4, on, label, "False");
	}
}

static void print_resource_short(const struct resource_config *resource)
{
	const char *description = resource_prop(resource, "R_description")->value;

	(void)printf("    RS Name: %s\n      RS Description:%s%s\n      RS Type: %s\n      RS Resource Group: %s\n",
		     resource->name, *description ? " " : "", description, resource->type, resource->group);
}

static void print_resource(const struct resource_config *resource, unsigned level)
{
	const char *group = resource->group, *name = resource->name;
	_cleanup_free_ char *prefix = xasprintf("%s:%s", group, name);
	_cleanup_free_ char *description = show(SHOW_TEXT, resource_prop(resource, "R_description")->value);

	if (level == 1) {
		print_resource_short(resource);
		return;
	}
	(void)printf("\n");
	print_row(2, group, "Res name", name);
	print_row(4, prefix, "Res R_description", description);
	print_rows(4, prefix, resource_rows, ARRAY_SIZE(resource_rows), resource->json);
	if (resource->enabled)
		print_switch(prefix, "Res enabled", &resource->disabled_on);
	if (resource->monitored)
		print_switch(prefix, "Res monitor enabled", &resource->unmonitored_on);
	for (size_t i = 0; i < ARRAY_SIZE(dependency_rows); i++) {
		_cleanup_free_ char *value = show(dependency_rows[i].how, resource_prop(resource, dependency_rows[i].key)->value);

		print_row(4, prefix, dependency_rows[i].label, value);
	}
	if (level >= 3)
		FOR_ALL(p, resource->properties)
			print_property(prefix, p);
}

/* ---- groups ---- */

static const struct row group_rows[] = {                /* NULL: not a property */
	{ "Res Group RG_description",            "RG_description",                SHOW_TEXT },
	{ "Res Group mode",                      "RG_mode",                       SHOW_WORD },
	{ "Res Group management state",          NULL,                            SHOW_TEXT },
	{ "Res Group RG_project_name",           "RG_project_name",               SHOW_TEXT },
	{ "Res Group RG_affinities",             "RG_affinities",                 SHOW_LIST },
	{ "Res Group Auto_start_on_new_cluster", "Auto_start_on_new_cluster",     SHOW_WORD },
	{ "Res Group Failback",                  "Failback",                      SHOW_WORD },
	{ "Res Group Nodelist",                  "Nodelist",                      SHOW_LIST },
	{ "Res Group Maximum_primaries",         "Maximum_primaries",             SHOW_TEXT },
	{ "Res Group Desired_primaries",         "Desired_primaries",             SHOW_TEXT },
	{ "Res Group RG_dependencies",           "RG_dependencies",               SHOW_LIST },
	{ "Res Group network dependencies",      "Implicit_network_dependencies", SHOW_WORD },
	{ "Res Group Global_resources_used",     "Global_resources_used",         SHOW_TEXT },
	{ "Res Group Pingpong_interval",         "Pingpong_interval",             SHOW_TEXT },
	{ "Res Group Pathprefix",                "Pathprefix",                    SHOW_TEXT },
	{ "Res Group system",                    "RG_system",                     SHOW_WORD },
};

static void print_group_rows(const struct group_config *group, const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(group_rows); i++) {
		const struct row *row = &group_rows[i];
		const char *managed = group->managed ? "Managed" : "Unmanaged";
		const char *text = row->key ? ju_str(group->properties, row->key, "") : managed;
		/* For Global_resources_used empty means none and "*" all, unlike other lists. */
		_cleanup_free_ char *value = show(streq(text, "*") ? SHOW_ALL_LIST : row->how, text);

		print_row(2, name, row->label, value);
	}
}

static void print_group(const struct group_config *group, unsigned level)
{
	const char *name = group->name, *description = ju_str(group->properties, "RG_description", "");

	if (level == 1) {
		(void)printf("RG Name: %s\n  RG Description:%s%s\n", name, *description ? " " : "", description);
		return;
	}
	(void)printf("\n");
	print_row(0, "", "Res Group name", name);
	print_group_rows(group, name);
}

/* ---- selection ---- */

/* "SUNW.gds" and "gds" also match "SUNW.gds:6". */
static bool type_named(const char *full, const char *given)
{
	const char *dot = strchr(full, '.');
	_cleanup_free_ char *plain = xstrndup(full, strcspn(full, ":"));

	return streq(full, given) || streq(plain, given) ||
	       (dot && (streq(dot + 1, given) || streq(plain + (dot - full) + 1, given)));
}

static bool name_is(const char *name, const char *given)
{
	return streq(name, given);
}

/* Appends the objects that the option lists to kept.  0, or an exit code if one is missing. */
static int keep(const struct cmdline *line, char letter, const char *kind, json_t *array /* taken */,
		bool (*match)(const char *name, const char *given), json_t *kept)
{
	struct strlist names = { 0 };
	int r = cmdline_list(line, letter, &names) < 0 ? EXIT_USAGE : 0;
	json_t *v;
	size_t k;

	for (size_t i = 0; r == 0 && i < names.n; i++) {
		size_t before = json_array_size(kept);

		json_array_foreach(array, k, v)
			if (match(ju_str(v, "name", ""), names.v[i]))
				ju_push(kept, json_incref(v));
		if (json_array_size(kept) == before) {
			_cleanup_free_ char *what = xasprintf("print %s %s", kind, names.v[i]);
			_cleanup_free_ char *why = xasprintf("there is no %s %s", kind, names.v[i]);

			r = command_failed(line, EXIT_REFUSED, what, why);
		}
	}
	strlist_done(&names);
	json_decref(array);
	return r;
}

/* The configuration as selected by -t, -g and -j. */
static int select_objects(const struct cmdline *line, const struct objects *objects, const struct config_selection **ret)
{
	bool all = !cmdline_has(line, 't') && !cmdline_has(line, 'g') && !cmdline_has(line, 'j');
	const struct config_reply *config = objects->config;
	_cleanup_list_ struct resource_config_list every = objects_resources(objects);
	json_t *types = all ? LIST_JSON(config->types) : json_array(), *groups = all ? LIST_JSON(config->groups) : json_array();
	json_t *resources = json_array();
	_cleanup_json_ json_t *selected = ju_pack("{so, so, so}", "types", types, "groups", groups, "resources", resources);
	int r = keep(line, 't', "resource type", LIST_JSON(config->types), type_named, types);

	if (r == 0)
		r = keep(line, 'g', "resource group", LIST_JSON(config->groups), name_is, groups);
	if (r == 0)
		r = keep(line, 'j', "resource", LIST_JSON(every), name_is, resources);
	*ret = config_selection_read(selected);
	return r;
}

static void print_selected(const struct config_selection *selected, unsigned level)
{
	FOR_ALL(type, selected->types)
		print_type(type, level);
	FOR_ALL(group, selected->groups) {
		print_group(group, level);
		FOR_ALL(rs, group->resources)
			print_resource(rs, level);
	}
	FOR_ALL(rs, selected->resources)
		print_resource(rs, level);
}

int scrgadm_print(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_shape_ const struct config_selection *selected = NULL;
	int r = objects_read_config(line, &objects);

	if (r == EXIT_OK)
		r = select_objects(line, &objects, &selected);
	if (r == EXIT_OK && cmdline_has(line, OPT_JSON))
		print_json(selected->json);
	else if (r == EXIT_OK)
		print_selected(selected, MIN(1 + line->count['v'], 3u));
	return r;
}
