#include "node/clusterd/jobs/shipped_types.h"

#include <glob.h>

#include "base/feature.h"
#include "base/file.h"
#include "base/json.h"
#include "base/log.h"
#include "core/rgm/rt.h"

#define RTR_BYTES_MAX ((size_t)1 << 20)

struct shipped_types {
	uint64_t done_commit; /* nothing was left to do after this commit */
	json_t *tables;
	json_t *asked; /* {name: the generation in which the table was compared} */
};

static void add_file(struct shipped_types *types, const char *path)
{
	_cleanup_(rt_freep) struct rt *rt = NULL;
	_cleanup_free_ char *text = NULL, *table = NULL;
	struct err err = { 0 };
	size_t len;

	if (file_read(path, RTR_BYTES_MAX, &text, &len, &err) < 0 ||
	    rtr_parse(text, len, path, &rt, NULL, &err) < 0) {
		log_warn("%s; a resource type from this file is not refreshed", err.text);
		return;
	}
	table = xasprintf("rgm_rt_%s", rt->name);
	ju_set_new(types->tables, table, ju_pack("{ss,ss}", "path", path, "rtr", text));
}

struct shipped_types *shipped_types_new(const char *directory)
{
	_cleanup_free_ char *pattern = xasprintf("%s/*", directory);
	struct shipped_types *types = xcalloc(1, sizeof *types);
	glob_t files = { 0 };

	(void)glob(pattern, 0, NULL, &files); /* without the directory there are no files */
	types->tables = json_object();
	types->asked = json_object();
	for (size_t i = 0; i < files.gl_pathc; i++)
		add_file(types, files.gl_pathv[i]);
	globfree(&files);
	return types;
}

const json_t *shipped_types_tables(const struct shipped_types *types)
{
	return types->tables;
}

json_t *shipped_types_request(struct shipped_types *types, const struct engine *engine)
{
	const struct ccr *ccr = engine_ccr(engine);
	const struct cmm *cmm = engine_cmm(engine);
	const char *name;
	json_t *shipped;

	if (!engine_is_ready(engine) || !cmm_is_president(cmm) || !level_has_all(cmm_level(cmm)) ||
	    types->done_commit == ccr_last_commit(ccr))
		return NULL;
	json_object_foreach(types->tables, name, shipped) {
		const json_t *table = ccr_table(ccr, name);
		const char *text = ju_str(shipped, "rtr", "");
		int64_t gen = (int64_t)ccr_table_gen(ccr, name);

		if (!streq(ju_str(table, "path", ""), ju_str(shipped, "path", "")) ||
		    streq(ju_str(table, "rtr", ""), text) || ju_int(types->asked, name, 0) == gen)
			continue;
		ju_set_int(types->asked, name, gen);
		return ju_pack("{ss,ss,ss}", "op", "type_refresh", "rtr", text, "message",
			       "the type as release " PARHELION_VERSION " ships it");
	}
	types->done_commit = ccr_last_commit(ccr);
	return NULL;
}
