#include "core/rgm/data.h"

#include "base/buf.h"
#include "base/disk_names.h"
#include "core/rgm/file_users.h"
#include "core/rgm/holdings.h"
#include "core/rgm/things.h"
#include "core/rgm/waits.h"

static const char *prop(const struct rgm_rs *rs, const char *name)
{
	return rs_prop(rs, name) ?: "";
}

/* Of several things of one kind the first key counts, so that all members name the same. */
static void follow_resource(const struct rgm_rs *rs, struct rg_data *data)
{
	_cleanup_(taken_done) struct taken wanted = { 0 };
	const char *key;
	json_t *v;

	things_add_wanted(rs, &wanted);
	json_object_foreach(wanted.things, key, v) {
		enum data_kind kind = thing_kind(v);

		if (kind < data->kind ||
		    (kind == data->kind && (data->rs != rs || strcmp(key, data->thing) > 0)))
			continue;
		*data = (struct rg_data){ .kind = kind, .rs = rs };
		text_printf(data->thing, sizeof data->thing, "%s", key);
	}
}

void data_follow(struct rgm_rg *rg)
{
	const char *after = rg_prop(rg, "Takeover_after");

	rg->data = (struct rg_data){ .kind = strieq(after, "Heartbeat_timeout") ? DATA_DECLARED : DATA_NONE };
	for (size_t i = 0; i < rg->rs_count; i++)
		follow_resource(rg->rs[i], &rg->data);
	if (rg->data.kind != DATA_NONE && strieq(after, "Lease"))
		rg->data.kind = DATA_WAIVED;
}

static json_t *cluster_file_systems(const struct rgm *rgm)
{
	json_t *points = json_object();

	for (size_t g = 0; g < rgm->rg_count; g++)
		for (size_t i = 0; i < rgm->rgs[g]->rs_count; i++) {
			const struct rgm_rs *rs = rgm->rgs[g]->rs[i];

			if (rs->rt->is_filesystem)
				ju_set_bool(points, prop(rs, "MountPoint"),
					    !cfs_needs_server(prop(rs, "FilesystemType")));
		}
	return points;
}

void data_index(const struct rgm *constant)
{
	struct rgm *rgm = (struct rgm *)constant; /* a cache, no state */

	if (rgm->data.indexed)
		return;
	json_decref(rgm->data.cluster_fs);
	rgm->data.cluster_fs = cluster_file_systems(rgm);
	rgm->data.indexed = true;
	rgm->data.servers = NULL;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		data_follow(rgm->rgs[g]);
		if (rg_file_server(rgm->rgs[g])) {
			rgm->rgs[g]->next_server = rgm->data.servers;
			rgm->data.servers = rgm->rgs[g];
		}
	}
}

json_t *data_json(const struct rgm *rgm)
{
	_cleanup_free_ const struct rgm_rg **slowest = NULL;
	json_t *all = json_object();

	data_index(rgm);
	slowest = rgm_slowest_groups(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rg_data *data = &slowest[g]->data;

		if (data->kind != DATA_NONE)
			ju_set_new(all, rgm->rgs[g]->name,
				   ju_pack("{ss, ss, ss, ss*}", "kind", data_kind_names[data->kind], "group",
					   slowest[g]->name, "resource", data->rs ? data->rs->name : "",
					   "thing", data->rs ? data->thing : NULL));
	}
	return all;
}

static void add_paths(json_t *list, const struct rgm_rs *rs)
{
	static const char *const props[] = { "FilesystemMountPoints", "MountPoint", "ServicePaths",
					     "Mount_table", "directory" };
	_cleanup_(strlist_done) struct strlist words = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(props); i++)
		strlist_split(&words, prop(rs, props[i]), ",; \t");
	for (size_t i = 0; i < words.n; i++)
		if (*words.v[i] == '/')
			ju_push(list, ju_string(words.v[i]));
}

json_t *data_paths(const struct rgm *rgm)
{
	json_t *list = json_array();

	data_index(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++)
		for (size_t i = 0; i < rgm->rgs[g]->rs_count; i++) {
			const struct rgm_rs *rs = rgm->rgs[g]->rs[i];

			if (rs->rt->holds.text || rgm->rgs[g]->data.kind == DATA_DECLARED)
				add_paths(list, rs);
			holdings_add_points(rs, list);
		}
	return list;
}
