/* The base library: strings and lists, errors for people, JSON shorthands, paths, ids of log messages. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/dependency.h"
#include "base/err.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/lines.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/plain.h"

/* ---- buf ---- */

static void test_buf(void **state)
{
	struct buf b = { 0 };
	char *s;

	(void)state;
	s = buf_take(&b);
	assert_string_equal(s, "");             /* never NULL */
	free(s);
	buf_puts(&b, "");
	assert_string_equal(b.s, "");
	buf_puts(&b, "one");
	buf_add(&b, "\0two", 4);
	assert_int_equal(b.len, 7);
	assert_memory_equal(b.s, "one\0two", 8);
	buf_printf(&b, "%d-%s", 3, "x");
	assert_int_equal(b.len, 10);
	assert_string_equal(b.s + 7, "3-x");
	buf_done(&b);
	assert_null(b.s);
	buf_done(&b);                           /* twice is fine */
}

static void test_buf_grows(void **state)
{
	_cleanup_(buf_done) struct buf b = { 0 };

	(void)state;
	for (unsigned i = 0; i < 10000; i++)
		buf_printf(&b, "%04u", i);
	assert_int_equal(b.len, 40000);
	assert_memory_equal(b.s + 4 * 1234, "1234", 4);
	assert_int_equal(strlen(b.s), b.len);
}

/* ---- strlist ---- */

static const struct { const char *text, *seps, *joined; size_t n; } splits[] = {
	{ "",        ",",  "",          0 },
	{ "a",       ",",  "a",         1 },
	{ "a,b",     ",",  "a|b",       2 },
	{ ",",       ",",  "|",         2 },
	{ "a,,b",    ",",  "a||b",      3 },
	{ "a,",      ",",  "a|",        2 },
	{ " a , b ", ",",  " a | b ",   2 },
	{ "a b,c",   ", ", "a|b|c",     3 },
};

static void test_strlist(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(splits); i++) {
		_cleanup_(strlist_done) struct strlist l = { 0 };

		strlist_split(&l, splits[i].text, splits[i].seps);
		_cleanup_free_ char *joined = strlist_join(&l, "|");

		if (l.n != splits[i].n || !streq(joined, splits[i].joined))
			fail_msg("\"%s\" -> %zu, \"%s\"", splits[i].text, l.n, joined);
		assert_true(l.n == 0 || l.v[l.n] == NULL);
	}
}

static void test_strlist_has(void **state)
{
	_cleanup_(strlist_done) struct strlist l = { 0 };

	(void)state;
	assert_false(strlist_has(&l, ""));
	strlist_add(&l, "db");
	strlist_take(&l, xstrdup("web"));
	assert_true(strlist_has(&l, "db"));
	assert_true(strlist_has(&l, "web"));
	assert_false(strlist_has(&l, "WEB"));
	assert_true(strieq("Web", "wEB"));
}

/* ---- err ---- */

static void test_err(void **state)
{
	struct err err = { 0 };
	char text[4 * sizeof err.text];

	(void)state;
	assert_int_equal(err_set(NULL, -EINVAL, "nobody reads this"), -EINVAL);
	assert_int_equal(err_prefix(NULL, -EINVAL, "nor this"), -EINVAL);
	assert_int_equal(err_set(&err, -ERANGE, "prefix length %d is above %d", 99, 32), -ERANGE);
	assert_int_equal(err_prefix(&err, -EINVAL, "resource %s", "ip0"), -EINVAL);
	assert_int_equal(err_prefix(&err, -EINVAL, "group %s", "db"), -EINVAL);
	assert_string_equal(err.text, "group db: resource ip0: prefix length 99 is above 32");
	assert_int_equal(err.code, -EINVAL);
	/* Too long: cut, never overrun. */
	memset(text, 'x', sizeof text - 1);
	text[sizeof text - 1] = '\0';
	err_set(&err, -EINVAL, "%s", text);
	assert_int_equal(strlen(err.text), sizeof err.text - 1);
	err_prefix(&err, -EINVAL, "front");
	assert_int_equal(strncmp(err.text, "front: xxx", 10), 0);
	assert_int_equal(strlen(err.text), sizeof err.text - 1);
	err_prefix(&err, -EINVAL, "%s", text);
	assert_int_equal(strlen(err.text), sizeof err.text - 1);
}

/* ---- json ---- */

static void test_json_reads_defaults(void **state)
{
	json_t *o = ju_pack("{ss,si,sb,s[i],s{ss},sn}", "s", "text", "i", 7, "b", 1, "a", 1, "o", "k", "v", "n");

	(void)state;
	static const struct { const char *key; bool str, num, flag, arr, obj; } rows[] = {
		{ "s", true,  false, false, false, false }, { "i", false, true,  false, false, false },
		{ "b", false, false, true,  false, false }, { "a", false, false, false, true,  false },
		{ "o", false, false, false, false, true  }, { "n", false, false, false, false, false },
		{ "absent", false, false, false, false, false },
	};
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const char *k = rows[i].key;

		if (streq(ju_str(o, k, "dflt"), "text") != rows[i].str || (ju_int(o, k, -1) == 7) != rows[i].num ||
		    ju_bool(o, k, false) != rows[i].flag || (ju_arr(o, k) != NULL) != rows[i].arr ||
		    (ju_obj(o, k) != NULL) != rows[i].obj)
			fail_msg("member %s", k);
	}
	assert_null(ju_str(o, "i", NULL));
	assert_int_equal(ju_int(NULL, "i", 3), 3);      /* without an object: also the default */
	json_decref(o);
}

static void test_json_next_id(void **state)
{
	_cleanup_json_ json_t *o = ju_pack("{ss,ss,ss,ss,ss,ss,ss,si,ss}", "n.12.name", "c", "n.1.name", "a", "n.5.name", "b", "n.3.name", "",
					   "n.4.other", "x", "m.2.name", "x", "n.02.name", "x", "n.7.name", 7, "n.65.name", "x");

	assert_int_equal(ju_next_id(o, "n.", ".name", 0, 64), 1);
	assert_int_equal(ju_next_id(o, "n.", ".name", 1, 64), 5);
	assert_int_equal(ju_next_id(o, "n.", ".name", 5, 64), 12);
	assert_int_equal(ju_next_id(o, "n.", ".name", 12, 64), 0);
	assert_int_equal(ju_next_id(o, "n.", ".name", 64, 64), 0);
	assert_int_equal(ju_next_id(NULL, "n.", ".name", 0, 64), 0);
}

static void test_json_writes(void **state)
{
	json_t *o = json_object(), *a = json_array();

	(void)state;
	ju_set_str(o, "z", "1");
	ju_set_int(o, "b", INT64_MAX);
	ju_set_bool(o, "a", false);
	ju_push(a, json_integer(1));
	ju_set_new(o, "l", a);
	ju_set_str(o, "z", "2");                        /* replaces */
	_cleanup_free_ char *text = ju_dump(o);

	assert_string_equal(text, "{\"a\":false,\"b\":9223372036854775807,\"l\":[1],\"z\":\"2\"}");
	json_decref(o);
}

static const struct { const char *text, *trimmed; } trims[] = {
	{ "", "" }, { "a", "a" }, { "abcdef", "abcdef" },
	{ "a\xc3\xa9", "a\xc3\xa9" }, { "a\xc3", "a" },
	{ "a\xe6\x97\xa5", "a\xe6\x97\xa5" }, { "a\xe6\x97", "a" }, { "a\xe6", "a" }, { "\xe6\x97", "" },
	{ "\xf0\x9f\x8c\x9e", "\xf0\x9f\x8c\x9e" }, { "\xf0\x9f\x8c", "" }, { "\xf0\x9f", "" }, { "\xf0", "" },
	{ "\xe6\x97\xa5\xe6\x97", "\xe6\x97\xa5" },
};

static void test_text_trim(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(trims); i++) {
		_cleanup_free_ char *text = xstrdup(trims[i].text);

		text_trim(text);
		if (!streq(text, trims[i].trimmed))
			fail_msg("row %zu", i);
	}
}

static const struct { const char *text, *stored; } strings[] = {
	{ "", "" }, { "f\xc3\xbcr", "f\xc3\xbcr" },
	{ "f\xfcr", "f?r" },                             /* Latin-1 */
	{ "f\xc3", "f?" }, { "\xe4", "?" },
	{ "\"f\xc3\" since", "\"f?\" since" },        /* cut in two, then quoted */
	{ "\xff\xfe\x80 x", "??? x" }, { "\xc0\x80 x", "?? x" }, { "\xed\xa0\x80 x", "??? x" }, { "\xf5\x80\x80\x80 x", "???? x" },
};

static void test_text_printf(void **state)
{
	char text[6], rest[9];
	struct err err;

	(void)state;
	text_printf(text, sizeof text, "%s", "abcd\xc3\xa9");
	assert_string_equal(text, "abcd");
	text_printf(text, sizeof text, "%s", "abc\xc3\xa9");
	assert_string_equal(text, "abc\xc3\xa9");
	text_printf(rest, sizeof rest, "%s", "caf\xe9");         /* not cut: nothing is removed */
	assert_string_equal(rest, "caf\xe9");

	_cleanup_free_ char *many = xcalloc(1, 2 * sizeof err.text + 1);
	for (size_t i = 0; i < 2 * sizeof err.text; i++)
		many[i] = i % 2 ? '\xa9' : '\xc3';
	for (size_t skip = 0; skip < 3; skip++) {
		json_t *whole;

		(void)err_set(&err, -EINVAL, "%s%s", &"ab"[skip], many);
		(void)err_prefix(&err, -EINVAL, "%s", &"ab"[skip]);
		whole = json_string(err.text);
		assert_non_null(whole);
		json_decref(whole);
	}
}

/* Every way to convert foreign text to JSON succeeds. */
static void test_json_foreign_text(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(strings); i++) {
		json_t *o = ju_pack("{ss,s[s],ss#}", "a", strings[i].text, "b", strings[i].text, "c", strings[i].text,
				    (int)strlen(strings[i].text));

		ju_set_str(o, "d", strings[i].text);
		ju_set_new(o, "b", json_incref(json_array_get(ju_arr(o, "b"), 0)));
		for (const char *key = "abcd"; *key; key++)
			if (!streq(ju_str(o, (char[]){ *key, '\0' }, "none"), strings[i].stored))
				fail_msg("row %zu, member %c: \"%s\"", i, *key, ju_str(o, (char[]){ *key, '\0' }, "none"));
		json_decref(o);
	}
}

/* Random bytes, cut at a random place. */
static void test_json_random_bytes(void **state)
{
	static const char some[] = "a\"\n\x7f\x80\xbf\xc0\xc2\xe0\xa0\xed\xef\xf0\x90\xf4\xf5\xff";
	uint32_t seed = 1;

	(void)state;
	for (int round = 0; round < 100000; round++) {
		char text[9] = "";

		for (size_t i = 0; i < sizeof text - 1; i++)
			text[i] = some[(seed = seed * 1103515245u + 12345u) >> 16 & 15];
		json_decref(ju_string(text));           /* asserts that it is a JSON text */
	}
}

static void test_json_pack(void **state)
{
	json_t *kept = json_array(), *o = ju_pack("{s:s?, s:s*, s:O*, s:o*, s:[i, I, f, b, n], s:{}, ss%}", "null", NULL, "left out", NULL,
						   "kept", kept, "none", NULL, "list", 1, (json_int_t)1 << 40, 0.5, 1, "empty", "part", "text",
						   (size_t)2);
	_cleanup_free_ char *text = ju_dump(o);

	(void)state;
	assert_string_equal(text, "{\"empty\":{},\"kept\":[],\"list\":[1,1099511627776,0.5,true,null],\"null\":null,\"part\":\"te\"}");
	json_decref(o);
	json_decref(kept);
}

/* ---- paths ---- */

static void test_paths(void **state)
{
	(void)state;
	unsetenv("PARHELION_ROOT");
	assert_string_equal(path_state(PATH_CCR), PATH_CCR);
	setenv("PARHELION_ROOT", "", 1);
	assert_string_equal(path_state(PATH_CCR), PATH_CCR);
	setenv("PARHELION_ROOT", "/tmp/root", 1);
	assert_string_equal(path_state(PATH_CCR), "/tmp/root" PATH_CCR);
	assert_ptr_equal(path_state(PATH_CCR), path_state(PATH_CCR));
	assert_string_equal(path_state(PATH_JOURNAL), "/tmp/root" PATH_JOURNAL);
	unsetenv("PARHELION_ROOT");
	assert_true(*path_hostname());
}

static void test_mkdirs(void **state)
{
	char top[] = "/tmp/test-base-XXXXXX";
	struct stat st;

	(void)state;
	assert_non_null(mkdtemp(top));
	_cleanup_free_ char *a = xasprintf("%s/a", top), *deep = xasprintf("%s/b/c", a), *b = xasprintf("%s/b", a);
	_cleanup_free_ char *file = xasprintf("%s/file", top), *under = xasprintf("%s/file/x", top);

	assert_int_equal(path_mkdirs(deep, 0750), 0);
	assert_int_equal(stat(deep, &st), 0);
	assert_true(S_ISDIR(st.st_mode));
	assert_int_equal(path_mkdirs(deep, 0750), 0);   /* the directory exists already */
	FILE *f = fopen(file, "w");
	assert_non_null(f);
	fclose(f);
	assert_int_equal(path_mkdirs(under, 0750), -ENOTDIR);
	unlink(file);
	rmdir(deep);
	rmdir(b);
	rmdir(a);
	assert_int_equal(rmdir(top), 0);
}

/* ---- log ---- */

/* The ID is part of the documentation of a message.  It must stay the same as long as the text is the same. */
static const struct { const char *fmt; uint32_t id; } ids[] = {
	{ "", 665603 },
	{ "CMM: Node %u is dead (%s).", 890259 },
	{ "launching method <%s> for resource <%s>", 535768 },
};

static void test_message_id(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(ids); i++) {
		uint32_t id = log_message_id(ids[i].fmt);

		assert_in_range(id, 100000, 999999);
		assert_int_equal(id, ids[i].id);
	}
	assert_int_not_equal(log_message_id("a"), log_message_id("b"));
}

/* ---- plain text ---- */

static const struct { const char *from, *to; } plain[] = {
	{ "", "" }, { "a b~", "a b~" }, { "Gr\u00fc\u00dfe \u4f60\u597d \U0001F600", "Gr\u00fc\u00dfe \u4f60\u597d \U0001F600" },
	{ "x\nDec 17 forged\r", "x\\nDec 17 forged\\x0d" }, { "\ta\x7f", "\\ta\\x7f" }, { "\x1b[2J", "\\x1b[2J" },
	{ "\xc2\x9b" "2J", "\\xc2\\x9b2J" },                /* the same terminal control sequence in UTF-8 */
	{ "\x9b", "\\x9b" }, { "\xe2\x80\xa8", "\\xe2\\x80\\xa8" }, { "\xc3", "\\xc3" }, { "\xf0\x9f\x98", "\\xf0\\x9f\\x98" },
};

static void test_plain(void **state)
{
	char cut[6];

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(plain); i++) {
		_cleanup_free_ char *text = plain_text(plain[i].from);

		assert_string_equal(text, plain[i].to);
	}
	plain_copy(cut, sizeof cut, "abc\n\n");
	assert_string_equal(cut, "abc\\n");
	plain_copy(cut, sizeof cut, "abcd\u00fc");
	assert_string_equal(cut, "abcd");
}

/* ---- memory ---- */

static void test_take(void **state)
{
	char *p = xstrdup("x"), *q = TAKE_PTR(p);
	int fd = 7, taken = TAKE_FD(fd);

	(void)state;
	assert_null(p);
	assert_string_equal(q, "x");
	free(q);
	assert_int_equal(taken, 7);
	assert_int_equal(fd, -1);
	p = xstrndup("abcdef", 3);
	assert_string_equal(p, "abc");
	free(p);
	free(xcalloc(0, 0));                            /* never NULL */
	free(xrealloc(NULL, 0));
	assert_int_equal(MAX(1, 2) + MIN(1, 2), 3);
}

static void test_infrastructure(void **state)
{
	json_t *table = json_object(), *limits;
	char name[400];

	assert_string_equal(infra_node(table, 3, NODE_VOTES), "1");
	assert_int_equal(infra_next_node(table, 0), 0);
	infra_set_node(table, 3, NODE_NAME, "c");
	infra_set_node(table, 64, NODE_NAME, "z");
	infra_set_link(table, 3, 0, LINK_ADDRESS, "10.0.0.3");
	assert_string_equal(ju_str(table, "cluster.nodes.3.adapters.1.properties.ip_address", ""), "10.0.0.3");
	assert_int_equal(infra_next_node(table, 0), 3);
	assert_int_equal(infra_next_node(table, 3), 64);
	assert_int_equal(infra_next_node(table, 64), 0);
	infra_set_node_at(table, 3, "loadlimits.mem.soft", "5");
	infra_set_node_at(table, 3, "loadlimits.cpu.soft", "4");
	limits = infra_below_node(table, 3, "loadlimits");
	assert_string_equal(json_object_iter_key(json_object_iter(limits)), "cpu.soft");
	json_decref(limits);
	memset(name, 'x', sizeof name);                 /* a name from a user */
	name[sizeof name - 1] = '\0';
	infra_set_node_at(table, 3, name, "1");
	infra_set_node_at(table, 3, name, "");
	infra_set_device(table, 2, DEVICE_NAME, "d");
	infra_set_port(table, 2, 3);
	infra_set_port(table, 2, 64);
	infra_remove_node(table, 3);
	assert_false(infra_has_port(table, 2, 3));
	assert_true(infra_has_port(table, 2, 64));
	assert_int_equal(json_object_size(table), 3);
	json_decref(table);
}

static void test_dependencies(void **state)
{
	static const struct { const char *text, *name, *scope, *node; } good[] = {
		{ "db", "db", NULL, NULL }, { "db{LOCAL_NODE}", "db", "LOCAL_NODE", NULL }, { "db@node1", "db", NULL, "node1" },
		{ "db{ANY_NODE}@2", "db", "ANY_NODE", "2" },
	};
	static const char *const bad[] = { "", "@node1", "{ANY_NODE}", "db{", "db{ANY_NODE", "db{ANY_NODE}x", "db@", "db@a@b", "db@node1{ANY_NODE}" };
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *joined = NULL;
	struct dependency d;

	for (size_t i = 0; i < ARRAY_SIZE(good); i++) {
		assert_true(dependency_parse(good[i].text, &d));
		assert_string_equal(d.name, good[i].name);
		assert_true(good[i].scope ? streq(d.scope, good[i].scope) : !d.scope);
		assert_true(good[i].node ? streq(d.node, good[i].node) : !d.node);
		dependency_done(&d);
	}
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
		assert_false(dependency_parse(bad[i], &d));
		assert_null(d.name);
	}
	dependency_names_on("a@node1, b@2,,c{ANY_NODE}@node2,d@1,e", "node1", 1, &names);
	dependency_names("f@node2", &names);
	joined = strlist_join(&names, " ");
	assert_string_equal(joined, "a d e f");
}

/* ---- lines ---- */

static void add_line(void *ctx, const char *line, size_t length) { buf_printf(ctx, "<%.*s>", (int)length, line); }

static void test_lines(void **state)
{
	static const struct { const char *input, *lines, *rest; } rows[] = {
		{ "", "", "" }, { "a", "", "a" }, { "a\n", "<a>", "" }, { "a\n\nbc\nd", "<a><><bc>", "d" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct buf input = { 0 }, seen = { 0 };

		buf_puts(&input, rows[i].input);
		lines_read(&input, add_line, &seen);
		assert_int_equal(input.len, strlen(rows[i].rest));
		assert_memory_equal(input.len ? input.s : "", rows[i].rest, input.len);
		assert_string_equal(seen.len ? seen.s : "", rows[i].lines);
		buf_done(&input);
		buf_done(&seen);
	}
}

static void test_buf_printf_at_each_length(void **state)
{
	for (int width = 1; width < 300; width++) {
		_cleanup_free_ char *want = xasprintf("%*dend", width, 7);
		_cleanup_(buf_done) struct buf got = { 0 };

		buf_printf(&got, "%*d", width, 7);
		buf_printf(&got, "end");
		assert_string_equal(got.s, want);
	}
}

static void test_json_key_of_each_length(void **state)
{
	for (int width = 1; width < 300; width++) {
		_cleanup_json_ json_t *o = json_object();

		ju_set_strf(o, "found", "%*d", width, 7);
		assert_string_equal(ju_strf(o, "", "%*d", width, 7), "found");
	}
}

static void test_json_bad_byte_at_each_place(void **state)
{
	for (size_t at = 0; at < 20; at++) {
		char text[] = "01234567890123456789";
		_cleanup_json_ json_t *got = NULL;

		text[at] = '\x80';
		got = ju_string(text);
		text[at] = '?';
		assert_string_equal(json_string_value(got), text);
	}
}

/* Nodes compare hashes of this text, also with older releases. */
static void test_json_is_written_as_by_jansson(void **state)
{
	_cleanup_json_ json_t *o = json_loads("{\"z\":[0,-1,9223372036854775807,-9223372036854775808,1.0,-1.2345678901234567e-308,true,false,null],"
					      "\"\":{},\"ab\":[],\"a\":{\"y\":\"\\u00e9\\u20ac\",\"\\n\":\"\"},\"\\u00e9\":1}", 0, NULL);
	char ascii[128];

	(void)state;
	for (size_t i = 0; i < sizeof ascii; i++)
		ascii[i] = (char)i;
	ju_set_new(o, "ascii", json_stringn(ascii, sizeof ascii));
	for (int sorted = 0; sorted < 2; sorted++) {
		_cleanup_free_ char *want = json_dumps(o, JSON_COMPACT | (sorted ? JSON_SORT_KEYS : 0));
		_cleanup_(buf_done) struct buf got = { 0 };

		ju_write(&got, o, sorted);
		assert_string_equal(got.s, want);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_lines), cmocka_unit_test(test_buf),
		cmocka_unit_test(test_buf_grows), cmocka_unit_test(test_buf_printf_at_each_length),
		cmocka_unit_test(test_strlist),
		cmocka_unit_test(test_strlist_has),
		cmocka_unit_test(test_err),
		cmocka_unit_test(test_json_reads_defaults),
		cmocka_unit_test(test_json_next_id), cmocka_unit_test(test_json_key_of_each_length),
		cmocka_unit_test(test_json_writes), cmocka_unit_test(test_json_bad_byte_at_each_place),
		cmocka_unit_test(test_text_trim),
		cmocka_unit_test(test_text_printf), cmocka_unit_test(test_json_foreign_text), cmocka_unit_test(test_json_random_bytes),
		cmocka_unit_test(test_json_pack), cmocka_unit_test(test_json_is_written_as_by_jansson),
		cmocka_unit_test(test_paths),
		cmocka_unit_test(test_mkdirs),
		cmocka_unit_test(test_message_id), cmocka_unit_test(test_plain),
		cmocka_unit_test(test_take), cmocka_unit_test(test_dependencies), cmocka_unit_test(test_infrastructure),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
