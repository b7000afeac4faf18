/* When a file system lacks room, and what the status makes of that. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/clusterd/disk/space.h"
#include "observe/events/metrics.h"

#define MIB (UINT64_C(1) << 20)
#define TIB (MIB * MIB)

static void test_limits(void **state)
{
	static const struct {
		const char *name;
		struct space_use use;
		const char *lacks;
		bool was_low, full;
	} rows[] = {
		{ "5 % free", { 100 * MIB, 5 * MIB, 100, 5 }, "" },
		{ "4 % free", { 100 * MIB, 4 * MIB, 100, 50 }, "blocks" },
		{ "6 % after less", { 100 * MIB, 6 * MIB, 100, 50 }, "blocks", true },
		{ "7 % after less", { 100 * MIB, 7 * MIB, 100, 50 }, "", true },
		{ "one block", { 100 * MIB, 4096, 100, 50 }, "blocks", .full = true },
		{ "few inodes", { 100 * MIB, 50 * MIB, 100, 4 }, "inodes" },
		{ "few blocks, no inode", { 100 * MIB, MIB, 100, 0 }, "inodes", .full = true },
		{ "no limit of inodes", { 100 * MIB, 50 * MIB }, "" },
		{ "no size, as ramfs", { 0 }, "" },
		{ "1 % of 100 TiB", { 100 * TIB, TIB }, "" },
		{ "inodes without end", { 100 * MIB, 50 * MIB, UINT64_MAX, UINT64_MAX }, "" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct low_space low = { .lacks = "" };

		if (space_is_low(&rows[i].use, rows[i].was_low, &low) != (*rows[i].lacks != 0) ||
		    !streq(low.lacks, rows[i].lacks) || low.full != rows[i].full)
			fail_msg("%s", rows[i].name);
	}
}

static void test_the_metric(void **state)
{
	_cleanup_json_ json_t *json =
		ju_pack("{sb,s{s[{ss,sb,s[{ss,ss,sb}]}]}}", "live", true, "status", "nodes", "name", "n",
			"member", true, "low_space", "path", "/data", "lacks", "inodes", "full", true);
	_cleanup_shape_ const struct mirror_state *mirror = mirror_state_read(json);
	struct metrics *metrics = metrics_new();
	_cleanup_free_ char *text = metrics_text(metrics, mirror);

	(void)state;
	assert_non_null(
		strstr(text, "_filesystem_low{full=\"true\",lacks=\"inodes\",node=\"n\",path=\"/data\"} 1"));
	metrics_free(metrics);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_limits),
					    cmocka_unit_test(test_the_metric) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
