#include "cmd/config/export_file.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/file.h"
#include "base/infrastructure.h"
#include "base/paths.h"
#include "base/secret.h"
#include "base/shapes/commands.h"
#include "base/text.h"
#include "cmd/common/output.h"
#include "cmd/common/view.h"
#include "cmd/config/config_text.h"
#include "cmd/config/xml.h"
#include "cmd/groups/rtr_file.h"
#include "cmd/services/service.h"
#include "core/ccr/schema.h"
#include "core/migration/migration.h"
#include "core/rgm/record.h"
#include "core/rgm/service_parts.h"

#define HEAD	     "# The configuration of a cluster: \"cluster apply FILE\" makes it so again."
#define VERSION_LINE "# export version "
#define END_LINE     "# end of export"
#define SHORT_LINE   "# short form: the usual resource types are left out"
#define RECIPE_LINE  "# the same as: "
#define OPT_SHORT    '6'
#define OPT_TEXT     '5'

/* ---- writing ---- */

json_t *export_data(const char *table, const json_t *data)
{
	json_t *copy = json_deep_copy(data);

	if (streq(table, INFRASTRUCTURE) || streq(table, DISKTABLE))
		secret_hide(copy);
	return copy;
}

int export_print(const struct cmdline *line, const void *text, size_t len)
{
	if (!isatty(STDOUT_FILENO))
		output_allow_controls();
	if (fwrite(text, 1, len, stdout) == len && fflush(stdout) == 0)
		return EXIT_OK;
	return command_failed(line, EXIT_IO, "write the output", strerror(errno));
}

static bool has_elections(const json_t *tables)
{
	const char *table;
	json_t *data;

	json_object_foreach((json_t *)tables, table, data) {
		const char *name = text_after(table, TYPE_TABLE);
		_cleanup_(rt_freep) struct rt *rt = name ? tables_type(tables, name) : NULL;

		if (rt && rt->methods[METHOD_POSITION])
			return true;
	}
	return false;
}

/* A short export leaves out the types that need no more than their name. */
static bool is_implied(const char *table, const json_t *data)
{
	const char *name = text_after(table, TYPE_TABLE), *path = ju_str(data, "path", "");
	_cleanup_free_ char *usual_table = NULL;
	_cleanup_json_ json_t *usual = NULL;

	return name && (!*path || text_after(path, PREFIX_RTREG "/")) &&
	       rtr_table(name, &usual_table, &usual, NULL) == 0 && streq(usual_table, table) &&
	       json_equal(usual, data);
}

/* The text has no time and no node name, so equal configurations give equal texts. */
static int export_text(const struct cmdline *line, const char *path)
{
	_cleanup_json_ json_t *tables = NULL, *generations = NULL;
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(buf_done) struct buf b = { 0 };
	struct err err = { 0 };
	int r = tables_read(line, &tables, &generations);
	const char *table;
	json_t *data;

	if (r == EXIT_OK && cmdline_has(line, OPT_SHORT))
		r = objects_read(line, &objects);
	if (r != EXIT_OK)
		return r;
	buf_printf(&b, HEAD "  A table that was changed since its\n# generation is not overwritten.\n");
	buf_printf(&b, VERSION_LINE "%d\n", EXPORT_VERSION);
	if (cmdline_has(line, OPT_SHORT))
		buf_puts(&b, SHORT_LINE "\n");
	json_object_foreach(tables, table, data) {
		_cleanup_json_ json_t *shown = export_data(table, data);

		if (cmdline_has(line, OPT_SHORT) && is_implied(table, data))
			continue;
		buf_puts(&b, "\n");
		if (cmdline_has(line, OPT_SHORT) && text_after(table, GROUP_TABLE)) {
			_cleanup_free_ char *recipe =
				service_recipe(&objects, tables, text_after(table, GROUP_TABLE), RECIPE_LINE);

			buf_puts(&b, recipe);
		}
		config_text_add(&b, table, ju_int(generations, table, 0), shown);
	}
	if (has_elections(tables))
		buf_puts(&b, "\n# The tables " RECORD_TABLE
			     "* are left out: only the running cluster knows which nodes "
			     "have the data.\n");
	buf_puts(&b, "\n" END_LINE "\n");
	if (streq(path, "-"))
		return export_print(line, b.s, b.len);
	if (getenv(ENV_NO_FILES))
		return command_failed(
			line, EXIT_PERMISSION, "use a file",
			"the manager does not allow that; run the command in a shell on a node");
	if (file_write_given(path, b.s, b.len, 0600, &err) < 0)
		return command_failed(line, EXIT_REFUSED, "write the configuration", err.text);
	return EXIT_OK;
}

/* Without options the operand is either this cluster, for XML, or a file, for text. */
int cluster_export(const struct cmdline *line)
{
	const char *operand = line->operands.n ? line->operands.v[0] : NULL;
	struct view view = { 0 };
	int r;

	if (cmdline_has(line, OPT_TEXT) || cmdline_has(line, OPT_SHORT))
		return export_text(line, operand ? operand : "-");
	if (!operand || cmdline_all(line))
		return xml_export_cluster(line);
	r = view_read(line, false, &view);
	if (r == EXIT_OK && streq(operand, view.status->cluster))
		r = xml_export_cluster(line);
	else if (r == EXIT_OK)
		r = export_text(line, operand);
	view_done(&view);
	return r;
}

/* ---- reading ---- */

bool export_lacked(const char *key)
{
	const char *dot = strrchr(key, '.'), *name = dot ? dot + 1 : key;

	return secret_has_word(name);
}

/* What follows these words at the beginning of a line; NULL: no line begins so. */
static const char *line_after(const char *text, const char *words)
{
	for (const char *at = strstr(text, words); at; at = strstr(at + 1, words)) {
		const char *start = at;

		while (start > text && strchr(TEXT_BLANKS, start[-1]))
			start--;
		if (start == text || start[-1] == '\n')
			return at + strlen(words);
	}
	return NULL;
}

static int read_version(const char *text, struct export_file *file, struct err *err)
{
	const char *number = line_after(text, VERSION_LINE);
	_cleanup_free_ char *word = number ? xstrndup(number, strcspn(number, " \t\r\n")) : xstrdup("1");

	if (number_parse(word, 1, EXPORT_VERSION, &file->version) < 0)
		return err_set(err, -EPROTONOSUPPORT,
			       "the export has version %.20s, and this release reads versions 1 to %d; "
			       "use the release that wrote it",
			       word, EXPORT_VERSION);
	file->is_old_text = !number && line_after(text, HEAD);
	file->is_cut = number && !line_after(text, END_LINE);
	if (file->is_cut && !text_ends_with(text, "\n"))
		return err_set(err, -EBADMSG,
			       "the export is cut off in the middle of a line; use a whole copy");
	return 0;
}

static int read_text(const char *text, struct export_file *file, json_t *warnings, struct err *err)
{
	_cleanup_json_ json_t *parsed = NULL;
	_cleanup_shape_ const struct config_section_list *sections = NULL;
	int r = read_version(text, file, err);

	if (r == 0)
		r = config_text_parse(text, &parsed, warnings, err);
	sections = config_section_list_read(parsed);
	FOR_ALL(v, *sections) {
		migration_drop_keys(v->data);
		if (schema_check_table(v->table, v->data, err) < 0)
			return err_prefix(err, -EINVAL, "line %" PRId64, v->line);
		json_object_set(file->tables, v->table, v->data);
		ju_set_int(file->generations, v->table, v->base);
	}
	return r;
}

/* A value that the cluster has already is meant as it is. */
static void print_warnings(const struct cmdline *line, const struct export_file *file, const json_t *warnings,
			   const json_t *present)
{
	const json_t *v;
	size_t i;

	json_array_foreach(warnings, i, v) {
		const char *table = ju_str(v, "table", ""), *key = ju_str(v, "key", "");

		if (!json_equal(json_object_get(ju_obj(file->tables, table), key),
				json_object_get(ju_obj(present, table), key)))
			command_note(line, "%s: %s", file->name, ju_str(v, "text", ""));
	}
}

/* A value that the cluster has already may stay. */
static int check_characters(const char *table, const json_t *data, const json_t *present, struct err *err)
{
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)data, key, v)
		for (const char *s = json_string_value(v); *s && !streq(key, "rtr"); s++)
			if ((unsigned char)*s < ' ' && !strchr("\n\r\t", *s) &&
			    !json_equal(v, json_object_get(present, key)))
				return err_set(err, -EINVAL,
					       "table %s: %s has the control character 0x%02X; remove it",
					       table, key, (unsigned)*s);
	return 0;
}

/* People write "node1, node2".  The elements of these lists have no blanks. */
static void tighten_lists(const char *table, json_t *data, const json_t *present)
{
	static const char lists[] =
		"Nodelist RG_dependencies RG_affinities Resource_dependencies Resource_dependencies_weak "
		"Resource_dependencies_restart Resource_dependencies_offline_restart Network_resources_used "
		"Port_list HostnameList NetIfList installed_nodes";
	const char *key;
	json_t *v;

	json_object_foreach(data, key, v) {
		_cleanup_(strlist_done) struct strlist elements = { 0 };
		_cleanup_free_ char *tight = NULL;

		if (!text_after(table, "rgm_r") || json_equal(v, json_object_get(present, key)) ||
		    !text_has_word(lists, " ", strrchr(key, '.') ? strrchr(key, '.') + 1 : key))
			continue;
		strlist_split_list(&elements, json_string_value(v));
		tight = strlist_join(&elements, ",");
		(void)json_string_set(v, tight);
	}
}

/* Takes them from the cluster, or else as a registration would make them. */
static void add_implied_types(struct export_file *file, const json_t *present, const json_t *generations)
{
	_cleanup_json_ json_t *given = json_copy(file->tables);
	const char *table, *key;
	json_t *data, *type;

	json_object_foreach((json_t *)present, table, data)
		if (!json_object_get(given, table) && is_implied(table, data)) {
			ju_set_new(file->tables, table, json_deep_copy(data));
			ju_set_int(file->generations, table, ju_int(generations, table, 0));
		}
	json_object_foreach(given, table, data)
		json_object_foreach(text_after(table, GROUP_TABLE) ? data : NULL, key, type) {
			_cleanup_free_ char *made_table = NULL;
			_cleanup_json_ json_t *made = NULL;

			if (text_after(key, "rs.") && text_ends_with(key, ".type") &&
			    rtr_table(json_string_value(type), &made_table, &made, NULL) == 0 &&
			    !json_object_get(file->tables, made_table) &&
			    !json_object_get(present, made_table)) {
				json_object_set(file->tables, made_table, made);
				ju_set_int(file->generations, made_table, 0);
			}
		}
}

/* 0: unknown.  A part of an export, or a file that was written by hand, counts as new. */
static uint32_t level_of(const struct export_file *file)
{
	const json_t *cluster = ju_obj(file->tables, INFRASTRUCTURE);

	if (file->version == 1)
		return file->is_old_text || (file->is_xml && !file->is_part);
	return cluster && !file->is_part ? infra_cluster_number(cluster, CLUSTER_LEVEL) : 0;
}

/* The shipped types and the level follow from the release that runs, and not from the file. */
static void bring_to_level(struct export_file *file, const json_t *present)
{
	const json_t *cluster = ju_obj(present, INFRASTRUCTURE);
	uint32_t level = MIN(infra_cluster_number(cluster, CLUSTER_LEVEL), (uint32_t)CMM_LEVEL);
	bool had_disks = ju_obj(file->tables, DISKTABLE);
	const char *table;
	json_t *data;

	json_object_foreach(file->tables, table, data)
		if (text_after(table, TYPE_TABLE))
			type_take_shipped(table, data, ju_obj(present, table));
	migrate(&(struct migration){ .tables = file->tables,
				     .from = level_of(file) ?: level,
				     .to = level,
				     .present = present,
				     .has_defaults = file->is_xml });
	file->has_migrated_disks = !had_disks && ju_obj(file->tables, DISKTABLE);
	if (ju_obj(file->tables, INFRASTRUCTURE))
		keys_replace(ju_obj(file->tables, INFRASTRUCTURE), cluster, "cluster.properties.level");
}

/* Until the upgrade commit the cluster has keys that the reader skips.  They are no difference. */
static void keep_dropped_keys(json_t *data, const json_t *present)
{
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)present, key, v)
		if (migration_drops(key))
			json_object_set(data, key, v);
}

/* A file that does not say to which service a resource belongs leaves that as it is. */
static void keep_service_parts(const char *table, json_t *data, const json_t *present)
{
	_cleanup_(strlist_done) struct strlist resources = { 0 };

	if (text_after(table, GROUP_TABLE))
		group_resources(data, &resources);
	FOR_ALL(rs, resources) {
		if (ju_strf(data, NULL, "rs.%s." SERVICE_KEY, rs) ||
		    ju_strf(data, NULL, "rs.%s." SERVICE_PART_KEY, rs))
			continue;
		keys_replace(data, present, "rs.%s." SERVICE_KEY, rs);	  /* the prefix of both keys */
		if (service_keys_check(data, rs, &(struct err){ 0 }) < 0) /* it gets another type */
			keys_replace(data, NULL, "rs.%s." SERVICE_KEY, rs);
	}
}

/* Quorum devices and fenced disks know the cluster by its id, and the nodes by their keys. */
static void keep_identity(const struct cmdline *line, json_t *data, const json_t *present)
{
	const char *id = infra_cluster(data, CLUSTER_ID), *own = infra_cluster(present, CLUSTER_ID);

	if (*id && *own && !strieq(id, own))
		command_note(line, "The file is from a cluster with the id %s. This cluster keeps its id %s",
			     id, own);
	keys_replace(data, present, "cluster.properties.cluster_id");
	for (unsigned node = infra_next_node(data, 0); node; node = infra_next_node(data, node))
		keys_replace(data, present, "cluster.nodes.%u.properties.quorum_resv_key", node);
}

int export_file_read(const struct cmdline *line, struct export_file *ret)
{
	_cleanup_json_ json_t *present = NULL, *generations = NULL, *warnings = json_array();
	const char *path = line->operands.v[0], *table;
	_cleanup_free_ char *bytes = NULL, *text = NULL;
	struct err err = { 0 };
	size_t len = 0;
	json_t *data;
	int code, r = file_read_given(path, CONFIG_TEXT_MAX, &bytes, &len, &err);

	*ret = (struct export_file){ .name = streq(path, "-") ? "standard input" : path,
				     .tables = json_object(),
				     .generations = json_object(),
				     .version = 1 };
	text = xcalloc(1, TEXT_DECODED_SIZE(len));
	if (r == 0)
		r = text_decode_into(bytes, len, text, &err);
	ret->is_xml = text[strspn(text, " \t\r\n")] == '<';
	if (r == 0 && !ret->is_xml)
		r = read_text(text, ret, warnings, &err);
	code = r == 0 ? tables_read(line, &present, &generations) : EXIT_OK;
	if (code != EXIT_OK)
		return code;
	print_warnings(line, ret, warnings, present);
	if (r == 0 && ret->is_xml) /* XML names its own encoding */
		r = xml_tables(bytes, len, present, generations, ret, &err);
	if (r == 0 && !ret->is_xml && line_after(text, SHORT_LINE))
		add_implied_types(ret, present, generations);
	if (r == 0 && !json_object_size(ret->tables))
		r = err_set(&err, -EINVAL, "the file has no table");
	if (r == 0)
		bring_to_level(ret, present);
	json_object_foreach(ret->tables, table, data) {
		if (r == 0 && text_after(table, RECORD_TABLE))
			r = err_set(&err, -EINVAL,
				    "the cluster keeps table %s itself, because it says which nodes have the "
				    "data now: "
				    "remove it from the file",
				    table);
		r = r == 0 ? check_characters(table, data, ju_obj(present, table), &err) : r;
		tighten_lists(table, data, ju_obj(present, table));
		keep_dropped_keys(data, ju_obj(present, table));
		keep_service_parts(table, data, ju_obj(present, table));
	}
	if (r < 0) {
		(void)err_prefix(&err, r, "%s", ret->name);
		return command_failed(line, EXIT_REFUSED, "read the configuration", err.text);
	}
	if (ju_obj(ret->tables, INFRASTRUCTURE))
		keep_identity(line, ju_obj(ret->tables, INFRASTRUCTURE), ju_obj(present, INFRASTRUCTURE));
	ret->present = TAKE_PTR(present);
	ret->present_generations = TAKE_PTR(generations);
	return EXIT_OK;
}

void export_file_done(struct export_file *file)
{
	json_decref(file->tables);
	json_decref(file->generations);
	json_decref(file->present);
	json_decref(file->present_generations);
}
