/* Reading and writing JSON by its description (base/shape.h). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/shapes/cluster.h"

static void test_wrong_and_missing_members_are_empty(void **state)
{
	json_t *json = ju_pack("{si,ss,s[i,{ss,si,s[s,i]}],s[i],s[]}", "self", 1, "epoch", "x", "nodes", 7,
			       "name", "a", "watchdog_s", 0, "unreachable", "b", 2, "strangers", 5, "quorum");
	_cleanup_shape_ const struct status_reply *status = status_reply_read(json);
	const struct node_status *node = FIND(status->nodes, name, "a");

	(void)state;
	json_decref(json); /* the record has its own reference */
	assert_string_equal(status->self, "");
	assert_false(status->has.self || status->has.epoch || status->has.quorum || status->quorum.json);
	assert_string_equal(status->timer_advice.cause, "");
	assert_int_equal(status->strangers.v[0], 5);
	assert_int_equal(status->nodes.n, 2);
	assert_string_equal(status->nodes.v[0]->name, "");
	assert_ptr_equal(node, status->nodes.v[1]);
	assert_true(node->has.watchdog_s && !node->has.overdue);
	assert_string_equal(node->unreachable.v[1], "");
	assert_null(FIND(status->groups, name, "a"));
}

static void test_optional_members_are_written_only_if_set(void **state)
{
	_cleanup_json_ json_t *json = disk_path_json(&(struct disk_path){ .node = "n", .fault = "" });
	_cleanup_shape_ const struct disk_path *read = disk_path_read(json);
	_cleanup_json_ json_t *again = disk_path_json(read);
	_cleanup_json_ json_t *zero = path_status_json(&(struct path_status){ .has.mtu = true });
	_cleanup_free_ char *text = ju_dump(json), *with_zero = ju_dump(zero);

	(void)state;
	assert_string_equal(text, "{\"fault\":\"\",\"node\":\"n\",\"status\":\"\"}");
	assert_true(json_equal(json, again));
	assert_string_equal(with_zero, "{\"a\":\"\",\"b\":\"\",\"link\":0,\"mtu\":0,\"status\":\"\"}");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_wrong_and_missing_members_are_empty),
					    cmocka_unit_test(test_optional_members_are_written_only_if_set) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
