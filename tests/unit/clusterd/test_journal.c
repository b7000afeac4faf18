/* The journal in memory: entries that a reader gets while entries are added and dropped. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "base/json.h"
#include "node/clusterd/disk/journal.h"

#define ENTRY_BYTES 1000
#define FULL        (JOURNAL_MEMORY / ENTRY_BYTES)      /* approximate number of entries kept */

static uv_loop_t loop;
static struct journal *kept;                            /* a journal lives as long as its process */
static char dir[] = "/tmp/test-journal.XXXXXX";

static void add(struct journal *journal, int from, int to)
{
	for (int i = from; i < to; i++) {
		_cleanup_free_ char *pad = xasprintf("%*d", ENTRY_BYTES - 20, i);

		journal_add(journal, ju_pack("{si,ss}", "w", i, "x", pad));
		uv_run(&loop, UV_RUN_NOWAIT);
	}
}

/* Returns the number of the next entry; -1: end. */
static int next(struct journal_reader *reader)
{
	struct buf text = { 0 };
	int n = -1;

	while (!text.len && journal_next(reader, &text))
		;
	if (text.len) {
		json_t *entry = json_loadb(text.s, text.len, 0, NULL);

		n = (int)ju_int(entry, "w", -2);
		json_decref(entry);
	}
	buf_done(&text);
	return n;
}

static void test_readers(void **state)
{
	struct journal *journal = kept = journal_new(&loop);
	struct journal_reader *first, *second, *empty = journal_read(journal, 0);
	int n, last = 0;

	assert_int_equal(next(empty), -1);
	journal_read_done(empty);
	add(journal, 1, 101);
	first = journal_read(journal, 0);
	second = journal_read(journal, 50);
	assert_int_equal(next(first), 1);
	assert_int_equal(next(second), 50);
	add(journal, 101, 101 + 2 * FULL);              /* the entries that the readers have not read yet are dropped */
	journal_read_done(second);
	n = next(first);
	assert_true(n > 100);
	for (; n > 0; n = next(first)) {
		assert_true(last == 0 || n == last + 1);
		last = n;
	}
	assert_int_equal(last, 100 + 2 * FULL);
	journal_read_done(first);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_readers) };
	_cleanup_free_ char *clean = NULL;
	int r;

	if (!mkdtemp(dir) || setenv("PARHELION_ROOT", dir, 1) < 0 || uv_loop_init(&loop) < 0)
		return 1;
	r = cmocka_run_group_tests(tests, NULL, NULL);
	uv_run(&loop, UV_RUN_DEFAULT);                  /* the worker writes the remaining entries */
	for (unsigned i = 0; i < JOURNAL_FILES; i++) {
		_cleanup_free_ char *file = i ? xasprintf("%s/var/cluster/journal/journal.%u", dir, i)
					      : xasprintf("%s/var/cluster/journal/journal", dir);

		(void)unlink(file);
	}
	for (const char *const *d = (const char *const[]) { "/var/cluster/journal", "/var/cluster", "/var", "", NULL }; *d; d++) {
		_cleanup_free_ char *path = xasprintf("%s%s", dir, *d);

		(void)rmdir(path);
	}
	return r;
}
