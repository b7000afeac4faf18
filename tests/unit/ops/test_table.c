/* The table of requests: its arguments and rights, and a check that the interface description matches.  REGOLD=1 rewrites the description. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/macros.h"
#include "core/ops/ops.h"

static const char *interface_file;

/* Returns a valid value of this Varlink type. */
static json_t *value_of(const char *type)
{
	return *type == '?' ? json_null() : strncmp(type, "[]", 2) == 0 ? json_array() : *type == '[' || streq(type, "object") ? json_object() :
	       streq(type, "string") ? json_string("x") : streq(type, "int") ? json_integer(1) : json_true();
}

static const struct op_argument *argument(const char *name)
{
	const struct op_argument *a;

	for (size_t i = 0; (a = ops_argument(i)); i++)
		if (streq(a->name, name))
			return a;
	fail_msg("argument %s is not declared", name);
	return NULL;
}

/* Returns the request with all its arguments, or only with the required ones. */
static json_t *request_of(const struct op_description *d, bool all)
{
	_cleanup_(strlist_done) struct strlist args = { 0 };
	json_t *request = ju_pack("{ss}", "op", d->name);

	strlist_split(&args, d->args, " ");
	for (size_t i = 0; i < args.n; i++) {
		char *optional = strchr(args.v[i], '?');

		if (optional)
			*optional = '\0';
		if (all || !optional)
			json_object_set_new(request, args.v[i], value_of(argument(args.v[i])->type));
	}
	return request;
}

static void check(json_t *request, const char *want)
{
	struct err err = { 0 };
	enum op_right right;

	assert_int_equal(ops_check(request, &right, &err), want ? -EINVAL : 0);
	if (want)
		assert_string_equal(err.text, want);
	json_decref(request);
}

/* Each request is accepted with its arguments.  It is refused if a required argument is missing, wrong or unknown. */
static void test_arguments(void **state)
{
	const struct op_description *d;

	(void)state;
	for (size_t i = 0; (d = ops_describe(i)); i++) {
		json_t *needed = request_of(d, false), *more = request_of(d, true);
		const char *name;
		json_t *v;

		check(request_of(d, true), NULL);
		json_object_foreach(needed, name, v) {
			_cleanup_free_ char *want = xasprintf("request %s needs the argument \"%s\"", d->name, name);
			json_t *without = json_copy(needed);

			json_object_del(without, name);
			check(without, streq(name, "op") ? "the request has no \"op\"" : want);
		}
		json_object_foreach(more, name, v) {
			if (streq(name, "op"))
				continue;
			_cleanup_free_ char *want = xasprintf("request %s: argument \"%s\" is not of type %s", d->name, name, argument(name)->type);
			json_t *wrong = json_copy(more);

			json_object_set_new(wrong, name, json_real(1.5));
			check(wrong, want);
		}
		json_object_set_new(more, "frobs", json_true());
		_cleanup_free_ char *want = xasprintf("request %s has no argument \"frobs\"%s%s", d->name, *d->args ? "; it has " : "", d->args);
		check(more, want);
		json_decref(needed);
	}
	check(ju_pack("{ss}", "op", "frob"), "there is no request \"frob\"");
}

static json_t *status_with_values(int count, int name_bytes, int value_bytes)
{
	json_t *values = json_object();

	for (int i = 0; i < count; i++) {
		_cleanup_free_ char *value = xasprintf("%*s", value_bytes, "");

		ju_set_strf(values, value, "%0*d", name_bytes, i);
	}
	return ju_pack("{ss,ss,ss,ss,ss,so}", "op", "status", "rg", "g", "rs", "a", "status", "OK", "msg", "", "values", values);
}

static void test_limits_of_values(void **state)
{
	const char *refusal = "a resource can publish at most 64 values, with names of up to 32 bytes and values of up to 256";

	(void)state;
	check(status_with_values(64, 32, 256), NULL);
	check(status_with_values(65, 2, 1), refusal);
	check(status_with_values(1, 33, 1), refusal);
	check(status_with_values(1, 1, 257), refusal);
	check(ju_pack("{ss,s{si}}", "op", "status", "values", "n", 1), "request status: argument \"values\" is not of type [string]string");
}

/* An operator may start, stop and move services.  Operators may not change the configuration, so they cannot run own programs as root. */
static void test_rights(void **state)
{
	static const char *const operates[] = {
		"group_manage", "group_unmanage", "group_bring", "group_switch", "group_offline", "group_restart", "group_suspend", "group_resume",
		"group_quiesce", "group_remaster", "evacuate", "resource_enable", "resource_disable", "resource_clear", "control",
		"resource_restart", "status", "node_unquarantine", "reconfigure", "cluster_check",
	};
	const struct op_description *d;
	size_t found = 0;

	(void)state;
	for (size_t i = 0; (d = ops_describe(i)); i++) {
		json_t *request = request_of(d, false);
		enum op_right right = OP_CONFIGURES;
		struct err err = { 0 };
		bool may = false;

		for (size_t k = 0; k < ARRAY_SIZE(operates); k++)
			may |= streq(operates[k], d->name);
		found += may;
		assert_int_equal(ops_check(request, &right, &err), 0);
		assert_int_equal(right, may ? OP_OPERATES : OP_CONFIGURES);
		json_decref(request);
	}
	assert_int_equal(found, ARRAY_SIZE(operates));
}

/* "#   NAME ARGUMENTS", then "#       HELP" on the next line. */
static void describe(struct buf *b)
{
	const struct op_description *d;
	const struct op_argument *a;

	for (size_t i = 0; (d = ops_describe(i)); i++)
		buf_printf(b, "#   %s%s%s%s\n#       %s\n", d->name, *d->args ? " " : "", d->args,
			   d->right == OP_OPERATES ? "  (cluster-operate)" : "",
			   d->help);
	buf_puts(b, "# Arguments:\n");
	for (size_t i = 0; (a = ops_argument(i)); i++)
		if (a->help)
			buf_printf(b, "#   %s: %s  %s\n", a->name, a->type, a->help);
}

static void test_interface_description(void **state)
{
	static char text[1 << 16];
	struct buf want = { 0 };
	FILE *f = fopen(interface_file, "r");
	char *from, *to;

	(void)state;
	assert_non_null(f);
	assert_true(fread(text, 1, sizeof text - 1, f) < sizeof text - 1);
	(void)fclose(f);
	from = strstr(text, "# Requests:\n");
	to = strstr(text, "method Request(");
	assert_true(from && to && from < to);
	buf_add(&want, text, (size_t)(from - text));
	buf_puts(&want, "# Requests:\n");
	describe(&want);
	buf_puts(&want, to);
	if (getenv("REGOLD")) {
		f = fopen(interface_file, "w");
		assert_non_null(f);
		assert_true(fwrite(want.s, 1, want.len, f) == want.len);
		assert_int_equal(fclose(f), 0);
	} else
		assert_string_equal(text, want.s);
	buf_done(&want);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_arguments),
		cmocka_unit_test(test_limits_of_values),
		cmocka_unit_test(test_rights),
		cmocka_unit_test(test_interface_description),
	};

	interface_file = argc > 1 ? argv[1] : "";
	return cmocka_run_group_tests(tests, NULL, NULL);
}
