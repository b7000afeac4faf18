/* Loans of names: their lengths, and a simulated kernel whose threads take their answers late. */
#include "output_text.h"

#include "storage/cfs/loans.h"

#define THREADS     (LOAN_THREADS_MAX + 8)
#define DIRECTORIES 3
#define FILE_OF(thread) (100 + (thread))

static void test_lengths(void **state)
{
	static const struct { unsigned lookups, length_ms; } rows[] = { { 1, 0 }, { 499, 0 }, { 500, 20 }, { 2500, 100 }, { 9000, 200 } };
	struct loans *loans = loans_new();

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		unsigned length_ms = 0;

		for (unsigned n = 0; n < rows[i].lookups; n++)
			length_ms = loans_lend(loans, &(struct loan){ 1, 9, "a", 7 }, 1000);
		assert_int_equal(length_ms, rows[i].length_ms);
		assert_true(loans_recall(loans, 2, 1000));
		assert_int_equal(loans_recall(loans, 1, 5000), !length_ms);
		assert_int_equal(loans_is_pending(loans, 9), length_ms > 0);
		loans_confirm(loans, 7, 5000);
		assert_false(loans_is_pending(loans, 9));
		assert_int_equal(loans_recall(loans, 1, 5000 + length_ms), !length_ms);
		assert_true(loans_recall(loans, 1, 5000 + length_ms + LOAN_ROUNDING_MS));
	}
	loans_free(loans);
}

static unsigned lend_long(struct loans *loans, uint64_t directory, const char *name, uint32_t thread, uint64_t now_ms)
{
	return loans_lend(loans, &(struct loan){ directory, 9, name, thread, .may_be_long = true }, now_ms);
}

/* Takes the names back, and returns them. */
static const char *take_back(struct loans *loans, uint64_t directory)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	static char text[32];

	loans_taken_back(loans, directory, loans_names(loans, directory, &names));
	for (size_t i = 0; i <= names.n; i++)
		text[i] = i < names.n ? *names.v[i] : '\0';
	return text;
}

static void test_long_loans(void **state)
{
	struct loans *loans = loans_new();

	assert_int_equal(lend_long(loans, 1, "a", 7, 1000), LOAN_LONG_MS);
	assert_int_equal(lend_long(loans, 1, "b", 7, 1000), LOAN_LONG_MS);
	assert_false(loans_recall(loans, 1, 1001));
	assert_string_equal(take_back(loans, 1), "");           /* the thread may still take "b" */
	loans_confirm(loans, 7, 1002);
	assert_string_equal(take_back(loans, 1), "ab");
	assert_true(loans_recall(loans, 1, 1003));
	assert_int_equal(lend_long(loans, 1, "a", 7, 1002 + LOAN_CALM_MS), 0);
	assert_int_equal(lend_long(loans, 1, "a", 7, 1003 + LOAN_CALM_MS), LOAN_LONG_MS);
	loans_free(loans);
}

static void test_a_rename_moves_the_loan(void **state)
{
	struct loans *loans = loans_new();

	assert_int_equal(lend_long(loans, 1, "a", 7, 1000), LOAN_LONG_MS);
	loans_move(loans, 1, 2, "b", 1001);
	assert_false(loans_recall(loans, 2, 9000));             /* the thread can start the time at any moment */
	loans_confirm(loans, 7, 9000);
	loans_move(loans, 1, 3, "c", 9001);
	loans_change(loans, 3, 8);
	assert_true(loans_is_changing(loans, 3) && !loans_is_changing(loans, 1));
	loans_confirm(loans, 8, 9002);
	assert_false(loans_is_changing(loans, 3) || loans_recall(loans, 3, 9003));
	assert_string_equal(take_back(loans, 3), "c");
	assert_true(loans_recall(loans, 3, 9004));
	loans_free(loans);
}

/* Otherwise a program that renames each second would keep a loan alive for ever. */
static void test_a_rename_does_not_prolong_the_loan(void **state)
{
	struct loans *loans = loans_new();
	const uint64_t end_ms = 1000 + LOAN_LONG_MS + LOAN_ROUNDING_MS;

	assert_int_equal(lend_long(loans, 1, "a", 7, 1000), LOAN_LONG_MS);
	loans_confirm(loans, 7, 1000);
	loans_move(loans, 1, 2, "b", 1500);
	loans_move(loans, 2, 3, "c", 1900);
	assert_false(loans_recall(loans, 3, end_ms - 1));
	assert_true(loans_recall(loans, 3, end_ms));
	loans_free(loans);
}

static struct kernel {
	unsigned seed;
	uint64_t now_ms;
	uint64_t valid_ms[DIRECTORIES];         /* names are used up to this time */
	uint64_t recalled_ms[DIRECTORIES];      /* 0: no change waits */
	struct thread { unsigned directory, length_ms; uint64_t runs_ms, run_ns; bool sleeps; } thread[THREADS];
} kernel;

static unsigned pick(unsigned n) { return (unsigned)rand_r(&kernel.seed) % n; }
static uint64_t clock_ms(void) { return kernel.now_ms; }

static enum loan_thread inspect(uint32_t id, uint64_t *ret_run_ns)
{
	*ret_run_ns = kernel.thread[id].run_ns;
	return !pick(10) ? LOAN_THREAD_UNKNOWN : kernel.thread[id].sleeps ? LOAN_THREAD_ASLEEP_OR_GONE : LOAN_THREAD_RUNNABLE;
}

static void run_thread(struct loans *loans, uint32_t id)
{
	struct thread *t = &kernel.thread[id];

	if (kernel.now_ms < t->runs_ms)
		return;
	t->run_ns += t->sleeps ? 0 : 1000000;
	if (t->length_ms) {
		assert_true(loans_is_pending(loans, FILE_OF(id)));
		kernel.valid_ms[t->directory] = MAX(kernel.valid_ms[t->directory], kernel.now_ms + t->length_ms + pick(21));
		t->length_ms = 0;
		t->sleeps = pick(2);
	} else if (!kernel.recalled_ms[t->directory = id % DIRECTORIES]) {
		t->length_ms = loans_lend(loans, &(struct loan){ t->directory, FILE_OF(id), "a", id }, kernel.now_ms);
		t->runs_ms = kernel.now_ms + (pick(50) ? 0 : pick(500));
		t->sleeps = false;
	}
}

/* No change starts while the kernel uses a name or can still get one, and none waits for ever. */
static void test_late_threads(void **state)
{
	struct loans *loans = loans_new();
	unsigned waited = 0;

	for (kernel.now_ms = 1; kernel.now_ms < 200000; kernel.now_ms++) {
		unsigned d = pick(DIRECTORIES);

		for (uint32_t id = 0; id < THREADS; id++)
			run_thread(loans, id);
		if (!pick(5))
			(void)loans_inspect(loans, inspect, clock_ms);
		if (!kernel.recalled_ms[d] && !pick(200))
			kernel.recalled_ms[d] = kernel.now_ms;
		if (!kernel.recalled_ms[d])
			continue;
		assert_in_range(kernel.now_ms - kernel.recalled_ms[d], 0, 1000);
		if (!loans_recall(loans, d, kernel.now_ms))
			continue;
		assert_true(kernel.valid_ms[d] < kernel.now_ms);
		for (uint32_t id = d; id < THREADS; id += DIRECTORIES)
			assert_int_equal(kernel.thread[id].length_ms, 0);
		waited += kernel.recalled_ms[d] < kernel.now_ms;
		kernel.recalled_ms[d] = 0;
	}
	assert_true(waited > 100);
	loans_free(loans);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_lengths), cmocka_unit_test(test_long_loans),
					    cmocka_unit_test(test_a_rename_moves_the_loan),
		cmocka_unit_test(test_a_rename_does_not_prolong_the_loan), cmocka_unit_test(test_late_threads) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
