/* libFuzzer target: the translator of Pacemaker's configuration must take any text.  It refuses with one
 * line, or makes tables that fit the schema. */
#include <errno.h>
#include <stdio.h>

#include "compat/foreign/foreign.h"
#include "compat/pacemaker/pacemaker.h"
#include "core/ccr/schema.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Only units, because the declaration of an OCF type comes from a program of this machine. */
static int read_type(void *ctx, const char *type, char **ret_text, struct err *err)
{
	_cleanup_free_ char *note = NULL;

	if (strncmp(type, "systemd", strlen("systemd")) != 0)
		return err_set(err, -ENOENT, "the type is not installed");
	return foreign_rtr(type, ret_text, &note, err);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct pacemaker_input input = { .text = size ? (const char *)data : "",
					       .len = size,
					       .read_type = read_type };
	_cleanup_json_ json_t *result = NULL;
	struct err err = { 0 };
	const char *name;
	json_t *table;

	if (pacemaker_translate(&input, &result, &err) < 0) {
		assert(!result && err.text[0] && !strchr(err.text, '\n'));
		return 0;
	}
	json_object_foreach(ju_obj(result, "tables"), name, table)
		if (schema_check_table(name, table, &err) < 0) {
			(void)fprintf(stderr, "%s: %s\n", name, err.text);
			abort();
		}
	return 0;
}
