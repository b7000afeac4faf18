#include "node/clusterd/jobs/shipped_types.h"

#include <glob.h>

#include "base/feature.h"
#include "base/file.h"
#include "base/json.h"
#include "base/log.h"
#include "core/rgm/rt.h"

#define RTR_BYTES_MAX ((size_t)1 << 20)

struct shipped_type {
	char *table, *path, *text;
	uint64_t asked_gen; /* the table was compared in this generation */
};

struct shipped_types {
	uint64_t done_commit; /* nothing was left to do after this commit */
	size_t count;
	struct shipped_type type[];
};

static void add_file(struct shipped_types *types, const char *path)
{
	_cleanup_(rt_freep) struct rt *rt = NULL;
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };
	size_t len;

	if (file_read(path, RTR_BYTES_MAX, &text, &len, &err) < 0 ||
	    rtr_parse(text, len, path, &rt, NULL, &err) < 0) {
		log_warn("%s; a resource type from this file is not refreshed", err.text);
		return;
	}
	types->type[types->count++] = (struct shipped_type){ .table = xasprintf("rgm_rt_%s", rt->name),
							     .path = xstrdup(path),
							     .text = TAKE_PTR(text) };
}

struct shipped_types *shipped_types_new(const char *directory)
{
	_cleanup_free_ char *pattern = xasprintf("%s/*", directory);
	struct shipped_types *types;
	glob_t files = { 0 };

	(void)glob(pattern, 0, NULL, &files); /* without the directory there are no files */
	types = xcalloc(1, sizeof *types + files.gl_pathc * sizeof types->type[0]);
	for (size_t i = 0; i < files.gl_pathc; i++)
		add_file(types, files.gl_pathv[i]);
	globfree(&files);
	return types;
}

json_t *shipped_types_request(struct shipped_types *types, const struct engine *engine)
{
	const struct ccr *ccr = engine_ccr(engine);
	const struct cmm *cmm = engine_cmm(engine);

	if (!engine_is_ready(engine) || !cmm_is_president(cmm) || !level_has_all(cmm_level(cmm)) ||
	    types->done_commit == ccr_last_commit(ccr))
		return NULL;
	for (size_t i = 0; i < types->count; i++) {
		struct shipped_type *type = &types->type[i];
		const json_t *table = ccr_table(ccr, type->table);

		if (!streq(ju_str(table, "path", ""), type->path) ||
		    streq(ju_str(table, "rtr", ""), type->text) ||
		    type->asked_gen == ccr_table_gen(ccr, type->table))
			continue;
		type->asked_gen = ccr_table_gen(ccr, type->table);
		return ju_pack("{ss,ss,ss}", "op", "type_refresh", "rtr", type->text, "message",
			       "the type as release " PARHELION_VERSION " ships it");
	}
	types->done_commit = ccr_last_commit(ccr);
	return NULL;
}
