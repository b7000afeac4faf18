#include "core/rgm/files.h"

#include <errno.h>

#include "base/feature.h"
#include "base/paths.h"
#include "base/shapes/cluster.h"
#include "base/type_name.h"
#include "core/rgm/data.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/things.h"

/* The swap, lock and backup files of vim, nano, Emacs and Kate. */
#define EDITOR_FILES ".*.sw[a-p],*~,#*#,.#*,.*.kate-swp"
/* "cluster service add --container" begins the Validate_command with this, and the image. */
#define IMAGE_CHECK "/usr/bin/env podman image exists "

static const char *const commands[] = { "Start_command", "Stop_command", "Probe_command", "Reload_command",
					"Job_command" };

static const char *prop(const struct rgm_rs *rs, const char *name)
{
	return rt_param_find(rs->rt, name) ? rs_prop(rs, name) : "";
}

/* With its suffix; NULL: the resource is no unit.  Caller frees. */
static char *unit_name(const struct rgm_rs *rs)
{
	const char *unit = type_name_after(rs->rt->name, VENDOR_SYSTEMD);

	if (!unit)
		return NULL;
	return text_has_word(".service .socket .target .mount .timer .path", " ", strrchr(unit, '.') ?: "?")
		       ? xstrdup(unit)
		       : xasprintf("%s.service", unit);
}

/* The Confdir_list of other types may have data. */
static void add_known(const struct rgm_rs *rs, struct strlist *ret)
{
	_cleanup_free_ char *unit = unit_name(rs);

	if (*prop(rs, "Environment_file"))
		strlist_add(ret, prop(rs, "Environment_file"));
	if (rt_name_matches(rs->rt->name, "PARHELION.nginx") || rt_name_matches(rs->rt->name, "SUNW.apache"))
		strlist_split(ret, prop(rs, "Confdir_list"), ",");
	for (int drop_ins = 0; unit && drop_ins <= 1; drop_ins++)
		strlist_take(ret, xasprintf("/etc/systemd/system/%s%s", unit, drop_ins ? ".d" : ""));
}

static void add_commands(const struct rgm_rs *rs, json_t *list)
{
	for (size_t i = 0; i < ARRAY_SIZE(commands); i++)
		if (*prop(rs, commands[i]))
			ju_push(list, group_command_json(&(struct group_command){
					      .text = prop(rs, commands[i]),
					      .directory = prop(rs, "Working_directory") }));
}

static void add_implied(const struct rgm_rg *rg, struct strlist *known, json_t *list)
{
	for (size_t i = 0; i < rg->rs_count; i++) {
		add_known(rg->rs[i], known);
		add_commands(rg->rs[i], list);
	}
}

static void add_unit_or_container(const struct rgm_rs *rs, struct strlist *units, json_t *containers)
{
	const char *rest = text_after(prop(rs, "Validate_command"), IMAGE_CHECK);
	_cleanup_free_ char *unit = unit_name(rs), *image = rest ? xstrndup(rest, strcspn(rest, " ")) : NULL;

	if (unit)
		strlist_add(units, unit);
	if (image)
		ju_push(containers, group_container_json(&(struct group_container){
					    .command = prop(rs, "Start_command"),
					    .directory = prop(rs, "Working_directory"),
					    .image = image }));
}

static void add_web_server(const struct rgm_rs *rs, json_t *list)
{
	_cleanup_free_ char *unit = unit_name(rs);
	const char *directory = prop(rs, "Confdir_list");
	bool is_apache = rt_name_matches(rs->rt->name, "SUNW.apache") || streq(unit ?: "", "apache2.service");

	if (!is_apache && !rt_name_matches(rs->rt->name, "PARHELION.nginx") &&
	    !streq(unit ?: "", "nginx.service"))
		return;
	ju_push(list,
		group_web_server_json(&(struct group_web_server){ .is_apache = is_apache,
								  .directory = *directory  ? directory
									       : is_apache ? "/etc/apache2"
											   : "/etc/nginx" }));
}

static void add_sharing(const struct rgm_rg *rg, json_t *files)
{
	json_t *web = json_array(), *validators = json_array();

	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];

		add_web_server(rs, web);
		if (rs->rt->methods[METHOD_VALIDATE] &&
		    (*prop(rs, "Confdir_list") || *prop(rs, "Validate_command")))
			ju_push(validators,
				ju_pack("{so}", "argv",
					method_argv(rg->rgm, rs->rt, METHOD_VALIDATE, rs->name, rg->name)));
	}
	ju_set_bool(files, "shared", true);
	ju_set_new(files, "web", web);
	ju_set_new(files, "validators", validators);
}

/* Only one node has the files of storage that moves. */
static void add_storage(const struct rgm_rs *rs, struct strlist *ret)
{
	rs_mount_points(rs, ret);
	if (text_after(rs->rt->name, "OCF.heartbeat.Filesystem"))
		strlist_add(ret, prop(rs, "directory"));
}

static void add_excluded(const struct rgm_rg *rg, struct strlist *ret)
{
	const char *point;
	json_t *v;

	data_index(rg->rgm);
	strlist_split(ret, rg_prop(rg, "Excluded_files"), ",");
	json_object_foreach(rg->rgm->data.cluster_fs, point, v)
		strlist_add(ret, point);
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];

		strlist_split(ret, prop(rs, "Local_files"), ",");
		add_storage(rs, ret);
		for (size_t k = 0; k < rs->dep_count; k++)
			for (size_t n = 0; rs->deps[k].target && n < rs->deps[k].target->rg->rs_count; n++)
				if (rs->deps[k].target->rg != rg)
					add_storage(rs->deps[k].target->rg->rs[n], ret);
	}
}

bool rg_has_files(const struct rgm_rg *rg)
{
	_cleanup_(strlist_done) struct strlist known = { 0 };
	_cleanup_json_ json_t *list = json_array();

	if (!rg->managed || !rg->rs_count || rg->node_count < 2)
		return false;
	add_implied(rg, &known, list);
	return known.n || json_array_size(list) || *rg_prop(rg, "Compared_files");
}

bool rg_shares_files(const struct rgm_rg *rg)
{
	return level_has(rg->rgm->level, FEATURE_SHARED_FILES) && rg_has_files(rg);
}

const struct rgm_rs *rg_service(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->member.part == PART_PROGRAM)
			return rg->rs[i];
	return rg->rs[rg->rs_count - 1];
}

int compared_files_check(const char *paths, struct err *err)
{
	static const char *const own[] = { FILES_OF_NODE };
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split(&list, paths, ",");
	FOR_ALL(path, list) {
		if (*path != '/' || strstr(path, "//") || text_has_word(path, "/", "..") ||
		    text_has_word(path, "/", "."))
			return err_set(err, -EINVAL,
				       "%s must be a full path, without \".\", \"..\" or \"//\"", path);
		for (size_t i = 0; i < ARRAY_SIZE(own) && !path_is_in(path, PATH_ALERTS); i++)
			if (path_is_in(path, own[i]) || path_is_in(own[i], path))
				return err_set(err, -EINVAL,
					       "each node needs its own %s; instead of %s name the files "
					       "of the service",
					       own[i], path);
	}
	return 0;
}

json_t *rgm_group_files(const struct rgm *rgm, const char *group)
{
	const struct rgm_rg *rg = rg_find(rgm, group);
	struct group_files files = { 0 };
	json_t *json, *list, *containers;

	if (!rg)
		return NULL;
	list = json_array();
	strlist_split(&files.chosen, rg_prop(rg, "Compared_files"), ",");
	add_implied(rg, &files.known, list);
	add_excluded(rg, &files.excluded);
	containers = json_array();
	files.details = true;
	strlist_split(&files.excluded, EDITOR_FILES ",.*" ATTIC_SUFFIX, ",");
	for (size_t i = 0; i < rg->rs_count; i++)
		add_unit_or_container(rg->rs[i], &files.units, containers);
	FOR_EACH_READ(group_finding, finding, rg->all.findings)
		files.differ |= streq(finding->check, FILES_CHECK);
	json = group_files_json(&files);
	ju_set_new(json, "commands", list);
	ju_set_new(json, "containers", containers);
	if (level_has(rgm->level, FEATURE_SHARED_FILES))
		add_sharing(rg, json);
	strlist_done(&files.units);
	strlist_done(&files.chosen);
	strlist_done(&files.known);
	strlist_done(&files.excluded);
	return json;
}

bool rgm_may_run_here(const struct rgm *rgm, const char *group)
{
	const struct rgm_rg *rg = rg_find(rgm, group);

	return rg && nodeset_has(rg_nodelist(rg), rgm->self);
}

void rgm_groups_with_files(const struct rgm *rgm, struct strlist *ret)
{
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (nodeset_has(rg_nodelist(rgm->rgs[g]), rgm->self) && rg_has_files(rgm->rgs[g]))
			strlist_add(ret, rgm->rgs[g]->name);
}
