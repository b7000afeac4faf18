/* The epoch file in both versions, torn, damaged and from the future. */
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/file.h"
#include "base/paths.h"
#include "node/clusterd/disk/epoch_file.h"

#define FILE_NAME path_state("/var/cluster/cmm/epoch")
#define MAGIC(n)  (0x45504f4348323030ULL + (n))
#define WORDS	  64 /* of a slot */

struct slot {
	uint64_t word[9];
	size_t summed; /* the checksum follows so many words; 0: none */
};

static const struct {
	const char *name;
	struct slot slot[2];
	size_t bytes;
	int state;
	struct epoch_record want;
} rows[] = {
	/* clang-format off */
	{"never written", {{{0}}}, 1024, EPOCH_FILE_GOOD, {0}},
	{"version 1", {{{MAGIC(0), 8, 7, 2, 6, 0}, 6}, {{MAGIC(0), 7, 6, 2, 6, 0}, 6}}, 1024,
	 EPOCH_FILE_VERSION_1, {.epoch = 7, .keys = 2, .synced = 6, .seen = 6}},
	{"version 2", {{{MAGIC(2), 8, 7, 2, 6, 0, 7, 99}, 8}, {{MAGIC(2), 9, 8, 0, 8, 1, 8, 77}, 8}}, 1024,
	 EPOCH_FILE_GOOD, {.epoch = 8, .synced = 8, .seen = 8, .seen_stamp = 77, .amnesia = true}},
	{"4e63efa after 3fc49cf", {{{MAGIC(0), 8, 7, 2, 6, 0}, 6}, {{MAGIC(2), 1, 1}, 8}}, 1024,
	 EPOCH_FILE_GOOD, {.epoch = 1}},
	{"a torn write", {{{MAGIC(2), 8, 7, 2, 6, 0, 7, 99}, 8}, {{MAGIC(2), 9, 8}}}, 1024,
	 EPOCH_FILE_GOOD, {.epoch = 7, .keys = 2, .synced = 6, .seen = 7, .seen_stamp = 99}},
	{"both damaged", {{{MAGIC(2), 8, 7}}, {{12345}}}, 1024, EPOCH_FILE_DAMAGED, {.amnesia = true}},
	{"cut short", {{{MAGIC(2), 8, 7}, 8}}, 600, EPOCH_FILE_DAMAGED, {.amnesia = true}},
	{"empty", {{{0}}}, 0, EPOCH_FILE_DAMAGED, {.amnesia = true}},
	{"newer", {{{MAGIC(2), 8, 7}, 8}, {{MAGIC(3), 9, 8}, 8}}, 1024, -EPROTO},
	/* clang-format on */
};

static void expect_record(const char *name, struct epoch_record want)
{
	struct epoch_record got = epoch_file_record();

	if (got.epoch != want.epoch || got.keys != want.keys || got.synced != want.synced ||
	    got.seen != want.seen || got.seen_stamp != want.seen_stamp || got.amnesia != want.amnesia)
		fail_msg("%s: wrong record, with epoch %llu", name, (unsigned long long)got.epoch);
}

static void fill(uint64_t *words, const struct slot *slot)
{
	memcpy(words, slot->word, sizeof slot->word);
	for (size_t i = 0; i < slot->summed; i++)
		words[slot->summed] = (words[slot->summed] ^ words[i]) * 0x9e3779b97f4a7c15ULL;
}

static void expect_flipped_magic_is_damage(void)
{
	uint64_t words[2 * WORDS] = { 0 };

	fill(words, &(struct slot){ { MAGIC(2), 8, 7 }, 8 });
	fill(words + WORDS, &(struct slot){ { MAGIC(2), 7, 6 }, 8 });
	words[WORDS] |= 1;
	assert_int_equal(file_write(FILE_NAME, words, sizeof words, 0600, true, NULL), 0);
	assert_int_equal(epoch_file_open(NULL), EPOCH_FILE_GOOD);
	expect_record("a flipped bit in the magic", (struct epoch_record){ .epoch = 7 });
}

/* Release 4e63efa writes only the first nine words of a slot. */
static void expect_clean_only_with_its_record(void)
{
	uint64_t words[WORDS] = { 0 };
	_cleanup_close_ int fd = -1;

	assert_int_equal(unlink(FILE_NAME), 0);
	assert_int_equal(epoch_file_open(NULL), EPOCH_FILE_GOOD);
	assert_int_equal(epoch_file_write(&(struct epoch_record){ .epoch = 4, .clean = ~3ull }), 0);
	assert_int_equal(epoch_file_open(NULL), EPOCH_FILE_GOOD);
	assert_true(epoch_file_record().clean == ~3ull);
	fill(words, &(struct slot){ { MAGIC(2), 3, 6 }, 8 });
	fd = open(FILE_NAME, O_WRONLY | O_CLOEXEC);
	assert_int_equal(pwrite(fd, words, 9 * sizeof *words, sizeof words), 9 * sizeof *words);
	assert_int_equal(epoch_file_open(NULL), EPOCH_FILE_GOOD);
	assert_int_equal(epoch_file_record().epoch, 6);
	assert_int_equal(epoch_file_record().clean, 0);
}

static void test_rows(void **state)
{
	const struct epoch_record next = {
		.epoch = 20, .keys = 4, .synced = 19, .seen = 20, .seen_stamp = 5
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		uint64_t words[2 * WORDS] = { 0 };
		_cleanup_free_ char *after = NULL;
		struct err err = { 0 };
		size_t len = 0;

		fill(words, &rows[i].slot[0]);
		fill(words + WORDS, &rows[i].slot[1]);
		assert_int_equal(file_write(FILE_NAME, words, rows[i].bytes, 0600, true, NULL), 0);
		if (epoch_file_open(&err) != rows[i].state)
			fail_msg("%s: wrong state: %s", rows[i].name, err.text);
		assert_int_equal(file_read(FILE_NAME, sizeof words, &after, &len, NULL), 0);
		if (rows[i].state != EPOCH_FILE_DAMAGED)
			assert_memory_equal(after, words, sizeof words);
		if (rows[i].state < 0)
			continue;
		expect_record(rows[i].name, rows[i].want);
		assert_true(epoch_file_open(&err) >= 0);
		expect_record(rows[i].name, rows[i].want);
		assert_int_equal(epoch_file_write(&next), 0);
		assert_int_equal(epoch_file_open(&err), EPOCH_FILE_GOOD);
		expect_record(rows[i].name, next);
	}
	expect_flipped_magic_is_damage();
	expect_clean_only_with_its_record();
	assert_int_equal(unlink(FILE_NAME), 0);
	assert_int_equal(epoch_file_open(NULL), EPOCH_FILE_GOOD);
	expect_record("a new node", (struct epoch_record){ 0 });
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_rows) };
	static const char *const made[] = { "/var/cluster/cmm/epoch", "/var/cluster/cmm/epoch.damaged",
					    "/var/cluster/cmm", "/var/cluster", "/var" };
	char root[] = "/tmp/test_epoch_file.XXXXXX";
	int failed;

	if (!mkdtemp(root) || setenv("PARHELION_ROOT", root, 1) < 0)
		return 1;
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	for (size_t i = 0; i < ARRAY_SIZE(made); i++)
		(void)remove(path_state(made[i]));
	return rmdir(root) < 0 || failed;
}
