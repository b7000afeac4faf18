#include "core/rgm/needed_paths.h"

#include "base/disk_names.h"
#include "base/shapes/daemons.h"
#include "core/rgm/file_users.h"
#include "core/rgm/index.h"

/* Only the server of a cluster file system looks at it: on other nodes that may block. */
static bool is_served(const struct strlist *served, const char *path)
{
	FOR_ALL(point, *served) {
		const char *rest = text_after(path, point);

		if (rest && (!*rest || *rest == '/'))
			return true;
	}
	return false;
}

static void add(json_t *list, const struct rgm_rs *rs, const char *path)
{
	ju_push(list, needed_path_json(&(struct needed_path){
			      .path = path, .group = rs->rg->name, .resource = rs->name }));
}

/* A mount table also names devices. */
static void add_named(json_t *list, const struct rgm_rs *rs, const struct strlist *served)
{
	static const char *const props[] = { "FilesystemMountPoints",
					     "ServicePaths",
					     "MountPoint",
					     "Mount_point",
					     "Mount_table",
					     "Data_dir",
					     "directory",
					     "datadir",
					     "pgdata" };
	_cleanup_(strlist_done) struct strlist words = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(props); i++)
		strlist_split(&words, rs_prop(rs, props[i]) ?: "", ",; \t");
	FOR_ALL(path, words)
		if (*path == '/' && !text_after(path, "/dev/") && !is_served(served, path))
			add(list, rs, path);
}

static void add_served(json_t *list, const struct rgm_rs *server)
{
	if (!streq(rs_prop(server, "FilesystemType") ?: "", GLOBAL_DEVICE_TYPE))
		add(list, server, rs_prop(server, "MountPoint") ?: "");
}

static bool runs_here(const struct rgm_rs *rs)
{
	return IN(rs->all.on[rs->rg->rgm->self].state) &
	       (IN(RS_ONLINE) | IN(RS_ONLINE_NOT_MONITORED) | IN(RS_MONITOR_FAILED));
}

json_t *rgm_needed_paths(const struct rgm *rgm)
{
	_cleanup_(strlist_done) struct strlist served = { 0 };
	json_t *list = json_array();

	FOR_EACH_SPECIAL(rg, rgm)
	if (rg_file_server(rg))
		strlist_add(&served, rs_prop(rg_file_server(rg), "MountPoint") ?: "");
	for (size_t i = 0; i < rgm->resource_count; i++) {
		const struct rgm_rs *rs = rgm->resources[i];

		if (runs_here(rs) && rs->rt->is_filesystem && rs == rg_file_server(rs->rg))
			add_served(list, rs);
		else if (runs_here(rs))
			add_named(list, rs, &served);
	}
	return list;
}
