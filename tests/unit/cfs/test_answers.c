/* The answers that the file system remembers: their attribute, damaged ones, and the last change before a crash. */
#include "output_text.h"

#include <errno.h>

#include "storage/cfs/answers.h"

static struct answers *three_answers(void)
{
	struct answers *a = answers_new();
	struct cfs_bytes *handle = cfs_bytes_new("12345678", 8);

	answers_add(a, 2, 10, &(struct cfs_message){ .id = 10, .number = 100, .offset = 4096 });
	answers_add(a, 2, 10, &(struct cfs_message){ .id = 11, .number = 101, .bytes = handle });
	answers_add(a, 2, 11, &(struct cfs_message){ .id = 15, .number = 105 });
	cfs_bytes_unref(handle);
	return a;
}

static void test_attribute(void **state)
{
	struct answers *a = three_answers(), *b = answers_new();
	struct cfs_bytes *bytes = answers_encode(a, 2);

	(void)state;
	assert_null(answers_find(a, 2, 10));            /* 11 is the oldest request without an answer */
	assert_null(answers_find(a, 1, 11));
	assert_int_equal(answers_decode(b, 2, bytes->data, bytes->length), 0);
	assert_int_equal(answers_find(b, 2, 11)->number, 101);
	assert_memory_equal(answers_find(b, 2, 11)->bytes->data, "12345678", 8);
	assert_null(answers_find(b, 2, 15)->bytes);
	assert_int_equal(answers_last(b), 105);
	for (size_t length = 0; length < bytes->length; length++)       /* truncated: either whole answers, or an error and none */
		if (answers_decode(b, 2, bytes->data, length) < 0)
			assert_int_equal(answers_last(b), 0);
	cfs_bytes_unref(bytes);
	answers_free(a);
	answers_free(b);
}

/* All answers of a node fit into one extended attribute of ext4, which has less than 4 KiB. */
static void test_size(void **state)
{
	struct answers *a = answers_new();
	struct cfs_bytes *handle = cfs_bytes_new(NULL, ANSWER_BYTES_MAX), *bytes;

	(void)state;
	for (uint64_t id = 1; id <= ANSWERS_MAX; id++)
		answers_add(a, 1, 1, &(struct cfs_message){ .id = id, .number = id, .bytes = handle });
	bytes = answers_encode(a, 1);
	assert_int_equal(bytes->length, ANSWERS_SIZE_MAX);
	cfs_bytes_unref(bytes);
	cfs_bytes_unref(handle);
	answers_free(a);
}

static const struct { uint64_t id, directory, before, now; bool adds; const char *why; } last_changes[] = {
	{ 20, 5, 0, 7, true, "created" },
	{ 20, 5, 0, 0, false, "not created" },
	{ 20, 5, 7, 0, true, "removed" },
	{ 20, 5, 7, 7, false, "not removed" },
	{ 20, 0, 0, 0, false, "chmod can be repeated" },
	{ 15, 5, 0, 7, false, "it has its answer" },
	{ 10, 5, 0, 7, false, "the node has its answer" },
};

static void test_last_change(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(last_changes); i++) {
		struct answers *a = three_answers();
		struct cfs_intent intent = { .node = 2, .id = last_changes[i].id, .oldest = 11, .number = 200, .directory = last_changes[i].directory,
			                     .before = last_changes[i].before };

		if (answers_complete(a, &intent, last_changes[i].now, NULL) != last_changes[i].adds)
			fail_msg("%s", last_changes[i].why);
		assert_int_equal(answers_last(a), last_changes[i].adds ? 200 : 105);
		answers_free(a);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_attribute), cmocka_unit_test(test_size), cmocka_unit_test(test_last_change) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
