/* Where the log of PostgreSQL ends, in a segment that was used before. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/file.h"
#include "databases/engines/postgresql/wal.h"

enum { SEGMENT = 1 << 20, OLD = 2 * SEGMENT, NEW = 3 * SEGMENT, FIRST = 40, RECORD = 32 };
#define CONTROL_FILE "global/pg_control"
#define SEGMENT_FILE "pg_wal/000000010000000000000003"

static char segment[SEGMENT];

static uint32_t crc32c(uint32_t crc, const char *bytes, size_t len)
{
	while (len--) {
		crc ^= (uint8_t)*bytes++;
		for (int bit = 0; bit < 8; bit++)
			crc = crc >> 1 ^ (crc & 1 ? 0x82F63B78 : 0);
	}
	return crc;
}

static void put_records(uint64_t base, size_t count)
{
	memcpy(segment + 8, &base, sizeof base);
	for (size_t i = 0; i < count; i++) {
		char *record = segment + FIRST + i * RECORD;
		uint64_t previous = base + FIRST + i * RECORD - RECORD;
		uint32_t length = RECORD, crc;

		memcpy(record, &length, sizeof length);
		memcpy(record + 8, &previous, sizeof previous);
		crc = ~crc32c(crc32c(UINT32_MAX, record + 24, RECORD - 24), record, 20);
		memcpy(record + 20, &crc, sizeof crc);
	}
}

static void test_old_records_do_not_count(void **state)
{
	const struct control control = { .version = 1300, .checkpoint = NEW + FIRST, .timeline = 1 };

	put_records(OLD, 9);
	put_records(NEW, 4);
	assert_int_equal(file_write(CONTROL_FILE, (const char *)&control, sizeof control, 0600, false, NULL),
			 0);
	assert_int_equal(file_write(SEGMENT_FILE, segment, sizeof segment, 0600, false, NULL), 0);
	for (uint64_t replayed = 0; replayed <= 4; replayed++) {
		struct wal_end end = { 0 };

		assert_int_equal(wal_find_end(".", NEW + FIRST + replayed * RECORD, &end, NULL), 0);
		assert_int_equal(end.lsn, NEW + FIRST + 4 * RECORD);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_old_records_do_not_count) };
	char dir[] = "/tmp/test_wal.XXXXXX";
	int failed;

	if (!mkdtemp(dir) || chdir(dir) < 0 || mkdir("global", 0700) < 0 || mkdir("pg_wal", 0700) < 0)
		return 1;
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	return failed || unlink(CONTROL_FILE) || unlink(SEGMENT_FILE) || rmdir("global") || rmdir("pg_wal") ||
	       rmdir(dir);
}
