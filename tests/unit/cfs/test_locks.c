/* Locks: against a map of single bytes, and tables for the special cases. */
#include "output_text.h"

#include <errno.h>

#include "storage/cfs/locks.h"

enum { BYTES = 12, OWNERS = 4 };

/* ---- random requests: the table must agree with one entry for each byte ---- */

static uint64_t seed;

static uint32_t below(uint32_t n)
{
	seed = seed * 6364136223846793005ULL + 1442695040888963407ULL;
	return (uint32_t)(seed >> 33) % n;
}

static uint8_t byte[OWNERS][BYTES];     /* the type of lock that each owner has */

static bool byte_conflict(uint32_t owner, const struct cfs_lock *lock)
{
	for (uint32_t other = 0; other < OWNERS; other++)
		for (uint64_t i = lock->start; i <= lock->end; i++)
			if (other != owner && byte[other][i] && lock->type && (byte[other][i] == CFS_EXCLUSIVE || lock->type == CFS_EXCLUSIVE))
				return true;
	return false;
}

static void add_up(void *arg, uint32_t node, uint64_t file, const struct cfs_lock *lock)
{
	uint8_t (*sum)[BYTES] = arg;

	for (uint64_t i = lock->start; i <= lock->end; i++)
		sum[(node - 1) * 2 + lock->owner][i] = lock->type;
}

static void test_like_single_bytes(void **state)
{
	(void)state;
	for (seed = 1; seed < 200; ) {
		struct locks *locks = locks_new();
		uint64_t first = seed;

		memset(byte, 0, sizeof byte);
		for (int step = 0; step < 200; step++) {
			uint32_t owner = below(OWNERS);
			struct cfs_lock lock = { .owner = owner % 2, .start = below(BYTES), .type = (uint8_t)below(3) };
			uint8_t sum[OWNERS][BYTES] = { 0 };
			int r;

			lock.end = lock.start + below((uint32_t)(BYTES - lock.start));
			assert_int_equal(locks_test(locks, owner / 2 + 1, 7, &lock).type != CFS_UNLOCK, byte_conflict(owner, &lock));
			r = locks_request(locks, owner / 2 + 1, 0, 7, &lock);
			assert_int_equal(r, byte_conflict(owner, &lock) ? -EAGAIN : 0);
			if (!r)
				memset(&byte[owner][lock.start], lock.type, lock.end - lock.start + 1);
			locks_check(locks);
			locks_each(locks, add_up, sum);
			assert_memory_equal(sum, byte, sizeof byte);
		}
		locks_free(locks);
		seed = first + 1;
	}
}

/* ---- tables ---- */

struct step {
	uint32_t node;
	uint64_t id, owner, start, end;
	uint8_t  type;
	bool     flock;
	int      want;
	const char *granted;            /* the requests that stop waiting, as "node.id" */
};
#define ALL 0, UINT64_MAX
#define EX CFS_EXCLUSIVE
#define SH CFS_SHARED
#define UN CFS_UNLOCK

static const struct step order[] = {            /* waiting requests are granted in their order */
	{ 1, 1, 1, 0, 9, EX, false, 0, "" },
	{ 2, 2, 1, 5, 9, SH, false, -EINPROGRESS, "" },
	{ 3, 3, 1, 0, 4, EX, false, -EINPROGRESS, "" },
	{ 2, 4, 2, 5, 5, SH, false, -EINPROGRESS, "" },
	{ 1, 5, 1, 5, 9, UN, false, 0, "2.2 2.4 " },
	{ 1, 6, 1, 0, 4, UN, false, 0, "3.3 " },
};
static const struct step circle[] = {           /* three owners, the last one would close the circle */
	{ 1, 1, 1, 0, 0, EX, false, 0, "" },
	{ 2, 2, 1, 1, 1, EX, false, 0, "" },
	{ 3, 3, 1, 2, 2, EX, false, 0, "" },
	{ 1, 4, 1, 1, 1, EX, false, -EINPROGRESS, "" },
	{ 2, 5, 1, 2, 2, EX, false, -EINPROGRESS, "" },
	{ 3, 6, 1, 0, 0, EX, false, -EDEADLK, "" },
	{ 3, 7, 1, 2, 2, UN, false, 0, "2.5 " },
};
static const struct step upgrade[] = {          /* fcntl keeps the shared lock while it waits; flock gives it up */
	{ 1, 1, 1, ALL, SH, false, 0, "" },
	{ 2, 2, 1, ALL, SH, false, 0, "" },
	{ 1, 3, 1, ALL, EX, false, -EINPROGRESS, "" },
	{ 2, 4, 1, ALL, EX, false, -EDEADLK, "" },
	{ 1, 5, 9, ALL, SH, true, 0, "" },
	{ 2, 6, 9, ALL, SH, true, 0, "" },
	{ 1, 7, 9, ALL, EX, true, -EINPROGRESS, "" },
	{ 2, 8, 9, ALL, EX, true, 0, "" },
	{ 2, 9, 9, ALL, UN, true, 0, "1.7 " },
};

static void run(const struct step *steps, size_t n)
{
	struct locks *locks = locks_new();

	for (size_t i = 0; i < n; i++) {
		const struct step *s = &steps[i];
		struct cfs_lock lock = { .owner = s->owner, .start = s->start, .end = s->end, .type = s->type, .flock = s->flock, .wait = true };
		struct locks_waiter w;
		char granted[100] = "";

		assert_int_equal(locks_request(locks, s->node, s->id, 1, &lock), s->want);
		while (locks_next(locks, &w))
			snprintf(granted + strlen(granted), sizeof granted - strlen(granted), "%u.%lu ", w.node, w.id);
		assert_string_equal(granted, s->granted);
		locks_check(locks);
	}
	locks_free(locks);
}

static void test_tables(void **state)
{
	(void)state;
	run(order, ARRAY_SIZE(order));
	run(circle, ARRAY_SIZE(circle));
	run(upgrade, ARRAY_SIZE(upgrade));
}

static void test_a_node_is_gone(void **state)
{
	struct locks *locks = locks_new();
	struct cfs_lock lock = { .owner = 1, .end = 9, .type = EX, .wait = true };
	struct locks_waiter w;

	(void)state;
	assert_int_equal(locks_request(locks, 1, 1, 1, &lock), 0);
	assert_int_equal(locks_request(locks, 2, 2, 1, &lock), -EINPROGRESS);
	assert_int_equal(locks_request(locks, 3, 3, 1, &lock), -EINPROGRESS);
	assert_int_equal(locks_request(locks, 4, 4, 1, &lock), -EINPROGRESS);
	assert_true(locks_cancel(locks, 2, 2));
	assert_false(locks_cancel(locks, 2, 2));
	locks_remove_node(locks, 3);
	locks_remove_node(locks, 1);
	assert_true(locks_next(locks, &w));
	assert_int_equal(w.node, 4);
	assert_false(locks_next(locks, &w));
	locks_free(locks);
}

/* What a node still counts on after it has sent a request. */
static const struct { uint8_t held, asked, left; bool flock; } weaker[] = {
	{ EX, UN, UN, false }, { EX, SH, SH, false }, { EX, EX, EX, false }, { SH, EX, SH, false }, { SH, UN, UN, false },
	{ EX, UN, UN, true },  { EX, SH, UN, true },  { EX, EX, EX, true },  { SH, EX, UN, true },
};

static void test_weaken(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(weaker); i++) {
		struct locks *locks = locks_new();
		struct cfs_lock lock = { .owner = 1, .end = 9, .type = weaker[i].held, .flock = weaker[i].flock };
		struct cfs_lock probe = { .owner = 2, .end = 9, .type = EX, .flock = weaker[i].flock };

		assert_int_equal(locks_request(locks, 1, 0, 1, &lock), 0);
		lock.type = weaker[i].asked;
		locks_weaken(locks, 1, 1, &lock);
		if (locks_test(locks, 1, 1, &probe).type != weaker[i].left)
			fail_msg("row %zu", i);
		locks_free(locks);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_like_single_bytes), cmocka_unit_test(test_tables), cmocka_unit_test(test_a_node_is_gone),
		cmocka_unit_test(test_weaken),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
