/* The rules of the self-test.  Each row is a series of measurements, with the verdict after each. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/clusterd/self_test/rules.h"
#include "observe/events/metrics.h"

#define MIB	  (UINT64_C(1) << 20)
#define STEPS_MAX 11

/* One letter for each kind, in the order of the enum. */
static char letter(const struct verdict *verdict)
{
	return ".herfsmpdc"[verdict->kind];
}

static void expect(const char *name, const char *got, const char *wanted)
{
	if (!streq(got, wanted))
		fail_msg("%s: %s, not %s", name, got, wanted);
}

#define MS(ms)                  \
	{                       \
		.took_ms = (ms) \
	}
#define FAILS(errno_)             \
	{                         \
		.error = (errno_) \
	}
#define FREE(mib, all)                         \
	{                                      \
		.use = {(all)*MIB, (mib)*MIB } \
	}
#define INODES(n, all)                                        \
	{                                                     \
		.use = {.inodes = (all), .free_inodes = (n) } \
	}

static void test_disk(void **state)
{
	static const struct {
		const char *name, *verdicts;
		struct disk_sample samples[STEPS_MAX];
	} rows[] = {
		{ "hangs, and returns", ".hhhh.", { MS(2), MS(5000), MS(10000), MS(11000), MS(2), MS(2) } },
		{ "a stall of 3 s", "...", { MS(2), MS(3000), MS(2) } },
		{ "slow",
		  "...sssssss.",
		  { MS(1000), MS(1000), MS(1000), MS(1000), MS(400), MS(300), MS(300), MS(300), MS(300),
		    MS(300), MS(300) } },
		{ "slow, and some writes end early",
		  "....ssss",
		  { MS(1000), MS(1000), MS(2), MS(1000), MS(1000), MS(2), MS(2), MS(1000) } },
		{ "slow now and then",
		  "........",
		  { MS(1000), MS(1000), MS(2), MS(2), MS(2), MS(1000), MS(1000), MS(2) } },
		{ "hangs, and is slow then", "hhs", { MS(5000), MS(1000), MS(1000) } },
		{ "fails now and then", "eeee", { FAILS(EIO), MS(2), FAILS(EIO), MS(2) } },
		{ "fails, then read-only", "er", { FAILS(EIO), FAILS(EROFS) } },
		{ "no block for the test", "f", { FAILS(ENOSPC) } },
		{ "quota", "f", { FAILS(EDQUOT) } },
		{ "the test lacks something else", "...", { FAILS(EMFILE), FAILS(ENFILE), FAILS(ENOMEM) } },
		{ "that is no recovery either", "eee", { FAILS(EIO), FAILS(EMFILE), FAILS(EMFILE) } },
		{ "fills up",
		  "..ffff.",
		  { FREE(40, 1000), FREE(10, 1000), FREE(9, 1000), FREE(19, 1000), FREE(19, 1000),
		    FREE(20, 1000), FREE(20, 1000) } },
		{ "a large disk", ".f", { FREE(100, 1000000), FREE(99, 1000000) } },
		{ "inodes", ".f", { INODES(1000, 1000000), INODES(999, 1000000) } },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct verdict verdict = { 0 };
		char got[STEPS_MAX + 1] = "";

		for (size_t k = 0; rows[i].verdicts[k]; k++) {
			judge_disk(&verdict, &rows[i].samples[k]);
			got[k] = letter(&verdict);
		}
		expect(rows[i].name, got, rows[i].verdicts);
	}
}

static void test_usage(void **state)
{
	static const struct {
		const char *name, *verdicts;
		uint64_t limit, used[STEPS_MAX];
	} rows[] = {
		{ "rises and falls", "..pppp.", 100, { 89, 90, 90, 80, 80, 79, 79 } },
		{ "peaks", "....", 100, { 100, 10, 100, 10 } },
		{ "above a lowered limit", ".p", 100, { 500, 500 } },
		{ "no limit", "..", 0, { 500, 500 } },
		{ "a limit of 2^63", "..", INT64_MAX, { 500, 500 } },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct verdict verdict = { 0 };
		char got[STEPS_MAX + 1] = "";

		for (size_t k = 0; rows[i].verdicts[k]; k++) {
			judge_usage(&verdict, IMPAIRMENT_PIDS,
				    (struct usage){ rows[i].used[k], rows[i].limit });
			got[k] = letter(&verdict);
		}
		expect(rows[i].name, got, rows[i].verdicts);
	}
}

static void test_memory(void **state)
{
	static const struct {
		const char *name, *verdicts;
		bool has_psi;
		uint64_t used_percent, stalled_percent[STEPS_MAX], refaults_per_s[STEPS_MAX];
	} rows[] = {
		{ "stalls", "..mmmm.", true, 95, { 50, 10, 10, 5, 5, 4, 4 } },
		{ "a service at its own limit", "...", true, 50, { 90, 90, 90 } },
		{ "full, but calm", "...", true, 99, { 9, 9, 9 } },
		{ "refaults that stall nothing", "...", true, 95, { 0 }, { 9000, 9000, 9000 } },
		{ "refaults without PSI",
		  "..mmmm.",
		  false,
		  95,
		  { 0 },
		  { 9000, 1000, 1000, 500, 500, 499, 499 } },
		{ "more data than cache", "...", false, 50, { 0 }, { 9000, 9000, 9000 } },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct memory_sample before = { 0 };
		struct verdict verdict = { 0 };
		char got[STEPS_MAX + 1] = "";

		for (size_t k = 0; rows[i].verdicts[k]; k++) {
			const struct memory_sample now = { before.at_ms + 5000,
							   { rows[i].used_percent, 100 },
							   rows[i].has_psi,
							   before.stalled_us +
								   rows[i].stalled_percent[k] * 50000,
							   before.refaults + rows[i].refaults_per_s[k] * 5 };

			judge_memory(&verdict, &before, &now);
			got[k] = letter(&verdict);
			before = now;
		}
		expect(rows[i].name, got, rows[i].verdicts);
	}
}

static void test_the_metric(void **state)
{
	_cleanup_json_ json_t *json =
		ju_pack("{sb,s{s[{ss,sb,s[{ss,ss}]}]}}", "live", true, "status", "nodes", "name", "n",
			"member", true, "impairments", "kind", "pids", "subject", "pids.max");
	_cleanup_shape_ const struct mirror_state *mirror = mirror_state_read(json);
	struct metrics *metrics = metrics_new();
	_cleanup_free_ char *text = metrics_text(metrics, mirror);

	assert_non_null(strstr(text, "_node_impaired{kind=\"pids\",node=\"n\",subject=\"pids.max\"} 1"));
	metrics_free(metrics);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_disk), cmocka_unit_test(test_usage),
					    cmocka_unit_test(test_memory),
					    cmocka_unit_test(test_the_metric) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
