/* rtrdump FILE: prints the declarations of an RTR file as JSON, for agentcheck.  Instead of a file it takes the name of an OCF agent or a
 * systemd unit; the answer then has the generated file as "text".
 *
 *     {"type": ..., "warnings": ["FILE:LINE:COLUMN: TEXT"]}       type: from rgm_rt_json()
 *     {"error": "FILE:LINE:COLUMN: TEXT"}                         with exit status 1 */
#include <errno.h>
#include <stdio.h>

#include "base/json.h"
#include "base/err.h"
#include "base/type_name.h"
#include "compat/foreign/foreign.h"
#include "core/rgm/rgm.h"

#define TEXT_MAX (8 << 20)              /* the limit of the parser, which reports a longer file */

static char *read_file(const char *path, size_t *ret_len)
{
	FILE *f = fopen(path, "re");
	struct buf b = { 0 };
	char chunk[16384];
	size_t n;

	if (!f)
		return NULL;
	while (b.len <= TEXT_MAX && (n = fread(chunk, 1, sizeof chunk, f)) > 0)
		buf_add(&b, chunk, n);
	if (ferror(f)) {
		buf_done(&b);
		(void)fclose(f);
		return NULL;
	}
	(void)fclose(f);
	*ret_len = b.len;
	return buf_take(&b);
}

static json_t *dump(const char *path, const char *text, size_t len)
{
	_cleanup_(strlist_done) struct strlist warnings = { 0 };
	_cleanup_(rt_freep) struct rt *rt = NULL;
	struct err err = { 0 };
	json_t *list = json_array();

	if (rtr_parse(text, len, path, &rt, &warnings, &err) < 0) {
		json_decref(list);
		return ju_pack("{ss}", "error", err.text);
	}
	for (size_t i = 0; i < warnings.n; i++)
		ju_push(list, ju_string(warnings.v[i]));
	return ju_pack("{so,so}", "type", rgm_rt_json(rt, path), "warnings", list);
}

static json_t *dump_file(const char *path, struct err *err)
{
	size_t len = 0;
	_cleanup_free_ char *text = read_file(path, &len);

	if (!text)
		err_set(err, -errno, "cannot read %s: %s", path, strerror(errno));
	return text ? dump(path, text, len) : NULL;
}

static json_t *dump_foreign(const char *given, const char *type, struct err *err)
{
	_cleanup_free_ char *text = NULL, *note = NULL;
	json_t *o;

	if (foreign_rtr(type, &text, &note, err) < 0)
		return NULL;
	o = dump(given, text, strlen(text));
	ju_set_str(o, "text", text);
	return o;
}

int main(int argc, char **argv)
{
	_cleanup_free_ char *type = NULL;
	struct err err = { 0 };
	json_t *o;
	int r;

	if (argc != 2) {
		(void)fprintf(stderr, "usage: rtrdump FILE\n");
		return 2;
	}
	type = type_name_canonical(argv[1]);
	o = foreign_is_type(type) ? dump_foreign(argv[1], type, &err) : dump_file(argv[1], &err);
	if (!o) {
		(void)fprintf(stderr, "%s\n", err.text);
		return 2;
	}
	r = json_object_get(o, "error") ? 1 : 0;
	if (json_dumpf(o, stdout, 0) < 0 || fflush(stdout) != 0)
		r = 2;
	json_decref(o);
	return r;
}
