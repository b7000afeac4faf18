/* libFuzzer target: any texts, separated by NUL, as a pg_hba.conf and two files that it can name.  The rules
 * must stay the same when they are stored in the property Access_rules, or joined in one file. */
#include <ctype.h>

#include "databases/engines/postgresql/hba.h"
#include "databases/engines/postgresql/rules.h"
#include "input.h"
#include "scratch.h"

#define HBA_FILE "data/pg_hba.conf"

/* ---- in place of the keeper ---- */

static const char *access_rules;

const char *method_str(const struct method *m, const char *name, const char *fallback)
{
	return access_rules;
}

bool instance_as_user(const struct instance *in)
{
	return false;
}

void instance_as_root(const bool *was_root) {}

/* ---- the checks ---- */

/* No name may lead out of the scratch folder, so a slash stays only after a letter or a digit. */
static char *take_file(struct input *in, const char *name)
{
	char *text = input_take_text(in);

	for (char *slash = text; (slash = strchr(slash, '/')); slash++)
		if (slash == text || !isalnum((unsigned char)slash[-1]))
			*slash = '_';
	scratch_write(name, text, strlen(text));
	return text;
}

/* property "": reads the file. */
static bool read_rules(const char *property, struct rules *ret)
{
	_cleanup_free_ char *data_dir = scratch_path("data");
	struct method method = { .resource = &(struct get_resource_reply){ 0 } };
	const struct instance instance = { .m = &method, .data_dir = data_dir };
	struct err err = { 0 };
	size_t lines = 0;

	access_rules = property;
	if (rules_read_wanted(&instance, ret, &err) < 0) {
		assert(*err.text);
		return false;
	}
	for (const char *end = ret->bare.s; (end = strchr(end, '\n')); end++)
		lines++;
	assert(lines == ret->origins.n);
	assert(rules_blame(ret, lines - 1, "wrong", &err) < 0 && *err.text);
	return true;
}

static void check_same_rules(const char *property, const struct rules *wanted)
{
	_cleanup_(rules_done) struct rules again = { 0 };

	assert(read_rules(property, &again));
	assert(streq(again.bare.s, wanted->bare.s));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_(rules_done) struct rules rules = { 0 }, typed = { 0 };
	struct input in = { data, size };
	_cleanup_free_ char *text = take_file(&in, HBA_FILE), *property = NULL;

	free(take_file(&in, "data/names"));
	free(take_file(&in, "data/more/a.conf"));
	(void)read_rules(text, &typed); /* a user can also type the property */
	if (hba_to_property(text, &property, NULL) == 0)
		assert(!hba_has_secret(property) && !strchr(property, '\n'));
	if (!read_rules("", &rules))
		return 0;
	if (property)
		check_same_rules(property, &rules);
	scratch_remove_files();
	scratch_write(HBA_FILE, rules.whole.s, rules.whole.len);
	check_same_rules("", &rules);
	return 0;
}
