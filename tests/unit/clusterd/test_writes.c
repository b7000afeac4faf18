/* What a disk gets after a write has failed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/json.h"
#include "node/clusterd/engine/writes.h"

static void commit(struct writes *w, struct ccr *ccr, const char *table, int64_t n)
{
	_cleanup_json_ json_t *data = ju_pack("{ss}", "key", "value");

	ccr_load(ccr, table, (uint64_t)n, data);
	writes_add(w, store_request_json(
			      &(struct store_request){ .op = "commit", .n = n, .table = table, .text = "" }));
}

static void record(struct writes *w, int64_t epoch, int64_t keys)
{
	writes_add(w, store_epoch_json(&(struct store_epoch){
			      .op = "epoch", .epoch = epoch, .synced = epoch, .keys = keys }));
}

/* Caller decrefs. */
static json_t *disk_gets(struct writes *w, const char *op, bool fails)
{
	json_t *request = writes_next(w, 1);

	assert_string_equal(ju_str(request, "op", "nothing"), op);
	assert_null(writes_next(w, 1));
	writes_ended(w, fails, 2);
	return request;
}

static void expect_record(struct writes *w, int64_t epoch, int64_t synced, int64_t keys)
{
	_cleanup_json_ json_t *request = disk_gets(w, "epoch", false);

	assert_int_equal(ju_int(request, "epoch", 0), epoch);
	assert_int_equal(ju_int(request, "synced", 0), synced);
	assert_int_equal(ju_int(request, "keys", 0), keys);
}

static void expect_tables(struct writes *w, bool fails)
{
	_cleanup_json_ json_t *bundle = NULL;
	const char *text;

	json_decref(disk_gets(w, "history", false));
	bundle = disk_gets(w, "write", fails);
	text = ju_str(bundle, "text", "");
	assert_true(!strstr(text, "stored") && strstr(text, "failed") && strstr(text, "later"));
}

static void test_nothing_passes_a_failed_commit(void **state)
{
	struct writes w = { .synced = 1, .keys = 2 };
	struct ccr *ccr = ccr_new(1);

	commit(&w, ccr, "stored", 1);
	commit(&w, ccr, "failed", 2);
	record(&w, 2, 6);
	json_decref(disk_gets(&w, "commit", false));
	json_decref(disk_gets(&w, "commit", true));
	commit(&w, ccr, "later", 3);
	expect_record(&w, 2, 1, 2);
	assert_null(writes_next(&w, 1));

	writes_repair(&w, ccr);
	expect_tables(&w, true);
	expect_record(&w, 2, 1, 2);
	assert_null(writes_next(&w, 1));

	writes_repair(&w, ccr);
	expect_tables(&w, false);
	expect_record(&w, 2, 2, 6);
	json_decref(disk_gets(&w, "mark", false));
	assert_true(!w.broken && !w.missing_from);
	writes_done(&w);
	ccr_free(ccr);
}

static void test_a_hung_disk_gets_only_the_last_record(void **state)
{
	struct writes w = { .synced = 1 };
	struct ccr *ccr = ccr_new(1);

	record(&w, 2, 0);
	json_decref(writes_next(&w, 1));
	writes_break(&w);
	for (int64_t n = 3; n < 100; n++) {
		commit(&w, ccr, "table", n);
		record(&w, n, 0);
	}
	writes_ended(&w, false, 2);
	expect_record(&w, 99, 2, 0);
	assert_null(writes_next(&w, 1));
	writes_done(&w);
	ccr_free(ccr);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_nothing_passes_a_failed_commit),
					    cmocka_unit_test(test_a_hung_disk_gets_only_the_last_record) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
