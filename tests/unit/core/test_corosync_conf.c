/* corosync.conf, written from a table and read back. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include <errno.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "core/cmm/corosync_conf.h"

#define KEYFILE "/etc/corosync/authkey"

static json_t *make_table(const char *takeover)
{
	return ju_pack("{ss,ss,ss,ss,ss,ss,ss,ss,ss}", "cluster.name", "demo", "cluster.properties.takeover_time", takeover,
		       "cluster.nodes.1.name", "node1", "cluster.nodes.1.adapters.1.properties.ip_address", "10.0.1.1",
		       "cluster.nodes.1.adapters.2.properties.ip_address", "fd00::1", "cluster.nodes.64.name", "node64",
		       "cluster.nodes.64.adapters.1.properties.ip_address", "10.0.1.64",
		       "cluster.nodes.64.adapters.2.properties.ip_address", "fd00::64", "cluster.quorum_devices.1.name", "q");
}

/* For every takeover_time, the configuration that is read back gives the same text. */
static void test_there_and_back(void **state)
{
	static const char *const times[] = { "480", "481", "640", "647", "1000", "3001", "12345", "60000" };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(times); i++) {
		_cleanup_free_ char *text = NULL, *again = NULL;
		json_t *table = make_table(times[i]), *back = NULL;

		assert_int_equal(corosync_conf(table, KEYFILE, &text, NULL), 0);
		assert_int_equal(corosync_conf_read(text, &back, NULL), 0);
		assert_string_equal(ju_str(back, "cluster.nodes.64.name", ""), "node64");
		assert_null(json_object_get(back, "cluster.quorum_devices.1.name"));
		assert_int_equal(corosync_conf(back, KEYFILE, &again, NULL), 0);
		assert_string_equal(text, again);
		json_decref(table);
		json_decref(back);
	}
}

static void test_calm_ring(void **state)
{
	static const char *const rows[][2] = {
		{ "", "\ttoken: 1070\n" }, { "disabled", "\ttoken: 70\n" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_json_ json_t *table = make_table("220"), *back = NULL;
		_cleanup_free_ char *text = NULL, *again = NULL;

		infra_set_cluster(table, CLUSTER_CALM_RING, rows[i][0]);
		assert_int_equal(corosync_conf(table, KEYFILE, &text, NULL), 0);
		assert_non_null(strstr(text, rows[i][1]));
		assert_int_equal(corosync_conf_read(text, &back, NULL), 0);
		assert_int_equal(corosync_conf(back, KEYFILE, &again, NULL), 0);
		assert_string_equal(text, again);
		assert_string_equal(infra_cluster(back, CLUSTER_LEVEL), "5");
	}
}

/* The parser must not crash on a changed byte or on a text that is cut at any place. */
static void test_damaged_text(void **state)
{
	_cleanup_free_ char *text = NULL;
	json_t *table = make_table("640");
	size_t len;

	(void)state;
	assert_int_equal(corosync_conf(table, KEYFILE, &text, NULL), 0);
	json_decref(table);
	len = strlen(text);
	for (size_t i = 0; i < len; i++)
		for (unsigned k = 0; k < 3; k++) {
			char kept = text[i];

			text[i] = "\0\xff" "9"[k];
			table = NULL;
			(void)corosync_conf_read(text, &table, NULL);
			json_decref(table);
			text[i] = kept;
		}
	assert_int_equal(corosync_conf_read("", &table, NULL), -EINVAL);
	assert_int_equal(corosync_conf_read("totem {\n\ttoken: 1000\n}\n", &table, NULL), -EINVAL);
}

static char *conf_with(const char *key, const char *value)
{
	_cleanup_json_ json_t *table = make_table("640");
	char *text = NULL;

	ju_set_str(table, key, value);
	assert_int_equal(corosync_conf(table, KEYFILE, &text, NULL), 0);
	return text;
}

static void test_a_node_with_a_new_address_leaves_first(void **state)
{
	_cleanup_free_ char *before = conf_with("cluster.name", "demo"), *renamed = conf_with("cluster.nodes.64.name", "other");
	_cleanup_free_ char *moved = conf_with("cluster.nodes.64.adapters.1.properties.ip_address", "10.0.1.6");
	_cleanup_free_ char *first = corosync_conf_step(before, moved), *second = corosync_conf_step(first, moved);
	_cleanup_free_ char *direct = corosync_conf_step(before, renamed);

	(void)state;
	assert_null(strstr(first, "node64"));
	assert_non_null(strstr(first, "\t\tnodeid: 1\n\t}\n}\n"));
	assert_string_equal(second, moved);
	assert_string_equal(direct, renamed);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_there_and_back), cmocka_unit_test(test_damaged_text),
					    cmocka_unit_test(test_a_node_with_a_new_address_leaves_first),
					    cmocka_unit_test(test_calm_ring) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
