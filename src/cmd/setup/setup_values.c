/* Types of answers, one row each: the help for "?", the existing objects, and the check of the text. */
#include <ctype.h>
#include <errno.h>

#include "cmd/common/objects.h"
#include "cmd/setup/setup.h"
#include "cmd/common/view.h"

/* ---- objects ---- */

#define ADD_NAMES(list, ret) FOR_ALL(item, list) strlist_add(ret, item->name)

static void groups(const struct objects *objects, struct strlist *ret) { ADD_NAMES(objects->config->groups, ret); }
static void types(const struct objects *objects, struct strlist *ret)  { ADD_NAMES(objects->config->types, ret); }

static void resources(const struct objects *objects, struct strlist *ret)
{
	FOR_ALL(group, objects->config->groups)
		ADD_NAMES(group->resources, ret);
}

static void stop_failed(const struct objects *objects, struct strlist *ret)
{
	FOR_ALL(group, objects->config->groups)
		FOR_ALL(rs, group->resources)
			if (FIND(resource_status(objects, rs->name)->nodes, state, "STOP_FAILED"))
				strlist_add(ret, rs->name);
}

static void nodes(const struct view *view, struct strlist *ret)   { ADD_NAMES(view->status->nodes, ret); }
static void devices(const struct view *view, struct strlist *ret) { ADD_NAMES(view->status->quorum.devices, ret); }
static void disks(const struct view *view, struct strlist *ret)   { ADD_NAMES(view->status->disks, ret); }

static void voters(const struct view *view, struct strlist *ret)
{
	devices(view, ret);
	nodes(view, ret);
}

/* ---- texts ---- */

static bool any(const char *s)    { return *s != '\0'; }
static bool is_number(const char *s) { return *s && s[strspn(s, "0123456789")] == '\0'; }

/* One word that does not begin with "-". */
static bool word(const char *s)
{
	return *s && *s != '-' && !strpbrk(s, " \t,");
}

static bool name(const char *s)
{
	return isalnum((unsigned char)*s) && s[strspn(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.:")] == '\0';
}

static bool property(const char *s)
{
	const char *equals = strchr(s, '=');

	return equals && equals > s && isalnum((unsigned char)*s);
}

/* ---- the table ---- */

static const struct row {
	const char *what, *help;
	void (*of_rgm)(const struct objects *objects, struct strlist *ret);
	void (*of_cluster)(const struct view *view, struct strlist *ret);
	bool (*fits)(const char *text);
	const char *form;               /* name of the type in error messages */
} rows[SETUP_VALUE_COUNT] = {
	[SETUP_GROUP]       = { "resource group", "The name of a resource group, or its number in the list.", groups, NULL, name },
	[SETUP_RESOURCE]    = { "resource", "The name of a resource, or its number in the list.", resources, NULL, name },
	[SETUP_STOP_FAILED] = { "resource in STOP_FAILED", "The name of a resource, or its number in the list. First kill the processes that it "
				"has left.", stop_failed, NULL, name },
	[SETUP_TYPE]        = { "registered resource type", "The name of a registered type, or its number in the list.", types, NULL, name },
	[SETUP_NODE]        = { "node", "The name of a node, or its number in the list.", NULL, nodes, name },
	[SETUP_DEVICE]      = { "quorum device", "The name of a quorum device, or its number in the list.", NULL, devices, name },
	[SETUP_VOTER]       = { "quorum device or node", "The name of a quorum device or of a node, or its number in the list.", NULL, voters,
				name },
	[SETUP_DISK]        = { "disk", "The name of a disk, or its number in the list.", NULL, disks, name },
	[SETUP_CHOICE]      = { "choice", "A name in the list, or its number.", NULL, NULL, word },
	[SETUP_NAME]        = { "name", "A letter or digit, then letters, digits, - and _.", NULL, NULL, name,
				"a name: a letter or digit, then letters, digits, dots, - and _" },
	[SETUP_PROPERTY]    = { "property", "NAME=VALUE. An empty line ends the properties.", NULL, NULL, property,
				"a property as NAME=VALUE" },
	[SETUP_NUMBER]      = { "number", "A number.", NULL, NULL, is_number, "a number" },
	[SETUP_WORDS]       = { "word", "A word, without blanks.", NULL, NULL, word, "a word without blanks that does not begin with -" },
	[SETUP_TEXT]        = { "text", "Any text.", NULL, NULL, any, "a text" },
	[SETUP_FLAG]        = { "answer", "yes or no.", NULL, NULL, any, "yes or no" },
};

const char *setup_value_what(enum setup_value value) { return rows[value].what; }
const char *setup_value_help(enum setup_value value) { return rows[value].help; }
bool setup_value_is_object(enum setup_value value)   { return rows[value].of_rgm || rows[value].of_cluster; }

int setup_value_names(const struct cmdline *line, const struct setup_step *step, struct strlist *ret)
{
	const struct row *row = &rows[step->value];
	struct objects objects = { 0 };
	struct view view = { 0 };
	int r = EXIT_OK;

	if (row->of_rgm) {
		r = objects_read(line, &objects);
		if (r == EXIT_OK)
			row->of_rgm(&objects, ret);
		objects_done(&objects);
	} else if (row->of_cluster) {
		r = view_read(line, false, &view);
		if (r == EXIT_OK)
			row->of_cluster(&view, ret);
		view_done(&view);
	} else if (step->choices) {
		strlist_split(ret, step->choices, ",");
	}
	return r;
}

int setup_value_check(const struct setup_step *step, const struct strlist *names, const char *text, struct err *err)
{
	const struct row *row = &rows[step->value];
	bool known = strlist_has(names, text), of_list = setup_value_is_object(step->value) || step->choices;

	if (step->fresh && known)
		return err_set(err, -EINVAL, "%s %s already exists", row->what, text);
	if (step->fresh && !name(text))
		return err_set(err, -EINVAL, "\"%s\" is not %s", text, rows[SETUP_NAME].form);
	if (!step->fresh && of_list && !known)
		return err_set(err, -EINVAL, "there is no %s \"%s\"", row->what, text);
	if (!of_list && !row->fits(text))
		return err_set(err, -EINVAL, "\"%s\" is not %s", text, row->form);
	return 0;
}
