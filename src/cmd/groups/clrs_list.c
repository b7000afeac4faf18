/* clresource, clreslogicalhostname, clressharedaddress: listings. */
#include "cmd/groups/clrs.h"

#include <stdio.h>

#include "base/json.h"
#include "cmd/status/cl_blocks.h"
#include "cmd/common/print.h"
#include "cmd/groups/rgm_blocks.h"

static const struct { const char *family, *type; } family_types[] = {
	{ "clreslogicalhostname", "SUNW.LogicalHostname" },
	{ "clressharedaddress",   "SUNW.SharedAddress" },
};

const char *family_type(const struct cmdline *line)
{
	for (size_t i = 0; i < ARRAY_SIZE(family_types); i++)
		if (streq(family_types[i].family, line->family->name))
			return family_types[i].type;
	return NULL;
}

struct resource_config_list resources_picked(const struct cmdline *line, const struct objects *objects, int *ret_code)
{
	_cleanup_list_ struct resource_config_list all = objects_resources(objects);
	const char *type = family_type(line);

	LIST_DROP(rs, all, type && !type_fits(rs->type, type));
	return VIEW_PICK(line, all, "resource", ret_code);
}

typedef void print_fn(const struct cmdline *line, const struct objects *objects, const struct filter *filter,
		      const struct resource_config_list *resources);

static int listing(const struct cmdline *line, print_fn *print)
{
	struct objects objects = { 0 };
	struct filter filter = { 0 };
	_cleanup_list_ struct resource_config_list resources = { 0 };
	int missing, r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	resources = resources_picked(line, &objects, &missing);
	r = filter_read(line, &objects, &filter);
	LIST_DROP(rs, resources, !filter_resource(&filter, &objects, rs));
	if (r == EXIT_OK)
		print(line, &objects, &filter, &resources);
	filter_done(&filter);
	objects_done(&objects);
	return r ? r : missing;
}

static void print_list(const struct cmdline *line, const struct objects *objects, const struct filter *filter,
		       const struct resource_config_list *resources)
{
	(void)objects;
	(void)filter;
	if (cmdline_has(line, OPT_JSON))
		PRINT_LIST_JSON(*resources);
	else if (cmdline_has(line, 'v'))
		table_resources(resources);
	else
		FOR_ALL(rs, *resources)
			(void)printf("%s\n", rs->name);
}

static void print_show(const struct cmdline *line, const struct objects *objects, const struct filter *filter,
		       const struct resource_config_list *resources)
{
	_cleanup_(strlist_done) struct strlist props = { 0 };

	(void)filter;
	if (cmdline_has(line, OPT_JSON))
		PRINT_LIST_JSON(*resources);
	else if (resources->n && cmdline_list(line, 'p', &props) == 0)
		block_resources(objects, resources, &props, cmdline_has(line, 'v'));
}

/* ---- state ---- */

/* "enabled", "disabled", "enabled but disabled on beta"; caller frees. */
static char *switch_text(bool on, const struct strlist *off_nodes, const char *yes, const char *no)
{
	_cleanup_free_ char *joined = strlist_join(off_nodes, ", ");

	return on && off_nodes->n ? xasprintf("%s but %s on %s", yes, no, joined) : xstrdup(on ? yes : no);
}

static void print_stories(const struct resource_config_list *resources)
{
	FOR_ALL(rs, *resources) {
		_cleanup_free_ char *enabled = switch_text(rs->enabled, &rs->disabled_on, "enabled", "disabled");
		_cleanup_free_ char *monitored = switch_text(rs->monitored, &rs->unmonitored_on, "monitored", "not monitored");

		(void)printf("%s: %s, group %s, %s, %s\n", rs->name, rs->type, rs->group, enabled, monitored);
	}
	(void)printf("\n");
}

static void print_status(const struct cmdline *line, const struct objects *objects, const struct filter *filter,
			 const struct resource_config_list *resources)
{
	_cleanup_json_ json_t *json = json_array();
	_cleanup_shape_ const struct resource_status_list *status = NULL;

	FOR_ALL(rs, *resources) {
		const json_t *found = resource_status(objects, rs->name)->json;

		if (found)
			ju_push(json, on_nodes(found, &filter->nodes));
	}
	if (cmdline_has(line, OPT_JSON)) {
		print_json(json);
		return;
	}
	status = resource_status_list_read(json);
	if (status->n)
		block_resource_status(status);
	if (status->n && cmdline_has(line, 'v'))
		print_stories(resources);
	view_notes(line, &(struct view) { .status = objects->status });
}

/* ---- properties ---- */

/* -p, -x and -y select single properties; -l: extension (default), standard or all. */
static bool prop_wanted(const struct cmdline *line, const struct property *p)
{
	static const char letters[] = "pxy";
	bool extension = p->extension, named = false;
	const char *kind = cmdline_get(line, 'l');

	for (const char *s = letters; *s; s++) {
		named |= cmdline_has(line, *s);
		for (size_t i = 0; i < line->values[(unsigned char)*s].n; i++)
			if (strieq(line->values[(unsigned char)*s].v[i], p->name) && (*s == 'p' || extension == (*s == 'x')))
				return true;
	}
	if (named)
		return false;
	return !kind ? extension : streq(kind, "all") || streq(kind, extension ? "extension" : "standard");
}

static void print_props(const struct cmdline *line, const struct objects *objects, const struct filter *filter,
			const struct resource_config_list *resources)
{
	json_t *props = json_object();

	(void)objects;
	(void)filter;
	FOR_ALL(rs, *resources)
		FOR_ALL(p, rs->properties)
			if (prop_wanted(line, p))
				ju_set_str(props, p->name, p->description);
	if (cmdline_has(line, OPT_JSON))
		print_json(props);
	else
		table_props(props, "Descriptions", cmdline_has(line, 'v'));
	json_decref(props);
}

int clrs_list_props(const struct cmdline *line)
{
	static const char *const kinds[] = { "all", "extension", "standard" };
	const char *kind = cmdline_get(line, 'l');
	bool known = !kind;

	for (size_t i = 0; kind && i < ARRAY_SIZE(kinds); i++)
		known |= streq(kind, kinds[i]);
	return known ? listing(line, print_props) : command_usage(line, "-l takes all, extension or standard, not \"%s\"", kind);
}

int clrs_list(const struct cmdline *line)   { return listing(line, print_list); }
int clrs_show(const struct cmdline *line)   { return listing(line, print_show); }
int clrs_status(const struct cmdline *line) { return listing(line, print_status); }
