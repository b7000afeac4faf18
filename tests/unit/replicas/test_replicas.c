/* The pure parts of the keeper: the steps of rules 1 and 2, the text of the settings, and the lag as a time.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "databases/core/lag_clock.h"
#include "databases/core/settings.h"
#include "databases/core/waited_set.h"
#include "databases/engines/mariadb/setting_names.h"

enum { NODES = 4, SUBSETS = 1 << NODES, SETS = SUBSETS * (NODES + 1) };

/* False: that number is no set. */
static bool set_of(unsigned number, struct ack_set *ret)
{
	*ret = (struct ack_set){ number % SUBSETS, (int)(number / SUBSETS) };
	return ret->acks <= __builtin_popcountll(ret->members) && !ret->acks == !ret->members;
}

static bool satisfies(nodeset answered, struct ack_set set)
{
	return __builtin_popcountll(answered & set.members) >= set.acks;
}

static bool keeps_promise(struct ack_set database, struct ack_set record)
{
	for (nodeset answered = 0; answered < SUBSETS; answered++)
		if (satisfies(answered, database) && !satisfies(answered, record))
			return false;
	return true;
}

/* Carries out the steps; these replicas have the mark.  Returns the state at the end. */
static struct waited_set walk(struct waited_set w, struct ack_set wanted, nodeset caught_up)
{
	uint64_t has[NODE_ID_MAX + 1] = { 0 };
	enum waited_step step;
	struct ack_set set;

	FOR_EACH_NODE(id, caught_up)
		has[id] = 9;
	for (int steps = 0; (step = waited_next(&w, wanted, has, &set)) != WAITED_NOTHING; steps++) {
		assert_in_range(steps, 0, 3);
		assert_true(step == WAITED_WRITE_RECORD || !w.unsure);
		if (step == WAITED_WRITE_RECORD && !keeps_promise(w.record, set))
			assert_true(satisfies(caught_up, set) && w.marked); /* rule 2 */
		if (step == WAITED_WRITE_RECORD)
			w = (struct waited_set){ w.database, set, false, w.marked, w.mark };
		else if (step == WAITED_TELL_DATABASE)
			w = (struct waited_set){ set, w.record };
		else
			w = (struct waited_set){ w.database, w.record, false, true, 9 };
		assert_true(keeps_promise(w.database, w.record)); /* rule 1 */
	}
	return w;
}

static void test_each_change_keeps_the_promise_and_ends(void **state)
{
	for (unsigned i = 0; i < SETS * SETS * SETS; i++) {
		struct waited_set before = { 0 }, after;
		struct ack_set wanted;

		if (!set_of(i % SETS, &before.database) || !set_of(i / SETS % SETS, &before.record) ||
		    !set_of(i / SETS / SETS, &wanted))
			continue;
		for (unsigned k = 0; k < 2 * (NODES + 1); k++) {
			nodeset caught_up = (1U << k / 2) - 1;

			before.unsure = k & 1;
			after = walk(before, wanted, caught_up);
			assert_true(ack_set_equal(after.database, wanted));
			assert_true(!satisfies(caught_up, wanted) || ack_set_equal(after.record, wanted));
		}
	}
}

static void test_enough_replicas(void **state)
{
	static const struct {
		nodeset replicas, beside, present;
		int acks;
		struct ack_set set;
	} rows[] = {
		{ 0x06, 0x00, 0, 1, { 0x06, 1 } },    /* three nodes */
		{ 0x06, 0x02, 0, 1, { 0x04, 1 } },    /* 2 + 1 */
		{ 0x1e, 0x00, 0, 2, { 0x1e, 2 } },    /* five nodes */
		{ 0x1e, 0x02, 0, 2, { 0x1e, 2 } },    /* 2 + 2 + 1 */
		{ 0x1e, 0x02, 0, 1, { 0x1c, 1 } },    /* the same, if the database cannot count */
		{ 0x3e, 0x06, 0, 2, { 0x3a, 2 } },    /* 3 + 3 */
		{ 0x3e, 0x06, 0x3c, 2, { 0x3c, 2 } }, /* a member stays */
		{ 0x06, 0x06, 0, 2, { 0x06, 2 } },    /* the other site is lost */
		{ 0x10, 0x02, 0, 2, { 0x10, 1 } },    /* one replica is left */
		{ 0x00, 0x02, 0, 2, { 0x00, 0 } },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct ack_set set =
			waited_enough(rows[i].replicas, rows[i].beside, rows[i].acks, rows[i].present);

		assert_int_equal(set.members, rows[i].set.members);
		assert_int_equal(set.acks, rows[i].set.acks);
	}
}

static void test_settings(void **state)
{
	static const struct {
		const char *text, *again; /* NULL: it is refused */
	} rows[] = {
		{ "", "" },
		{ " Work_Mem = 4MB ;; a=b, c ; ", "a=b, c;work_mem=4MB" },
		{ "a=x\\;y\\\\;b=", "a=x\\;y\\\\;b=" },
		{ "a=1;a=2", "a=2" },
		{ "a", NULL },
		{ "=1", NULL },
		{ "a b=1", NULL },
		{ "a=1\nb=2", NULL },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_json_ json_t *settings = NULL;
		_cleanup_free_ char *again =
			settings_parse(rows[i].text, &settings, NULL) < 0 ? NULL : settings_format(settings);

		if (!streq(again ?: "(refused)", rows[i].again ?: "(refused)"))
			fail_msg("%s: %s", rows[i].text, again ?: "(refused)");
	}
}

static void test_settings_that_lose_commits(void **state)
{
	static const struct {
		const char *name;
		bool loses;
	} rows[] = {
		{ "replicate-ignore-db", true }, { "loose-binlog-ignore-db", true },
		{ "binlog-ign", true },		 { "slave-skip_errors", true },
		{ "binlog-cache-size", false },	 { "max_connections", false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (settings_mariadb_loses_commits(rows[i].name) != rows[i].loses)
			fail_msg("%s", rows[i].name);
}

static void test_a_steady_lag_is_told_closely(void **state)
{
	static const int64_t lags_ms[] = { 0, 250, 3000, 60000, 3600000 };

	for (size_t i = 0; i < ARRAY_SIZE(lags_ms); i++) {
		struct lag_clock clock = { 0 };

		for (int64_t now_ms = 0; now_ms < 4 * lags_ms[i] + 1000; now_ms += 250) {
			int64_t real_ms = MIN(now_ms, lags_ms[i]);

			lag_clock_note(&clock, (uint64_t)now_ms, (uint64_t)(now_ms - real_ms), now_ms);
			assert_true(lag_clock_ms(&clock, now_ms) >= real_ms - 250);
			assert_true(lag_clock_ms(&clock, now_ms) <= 2 * real_ms);
		}
	}
}

static void test_only_a_replica_with_work_is_stalled(void **state)
{
	struct lag_clock clock = { 0 };

	lag_clock_note(&clock, 5, 5, 1000);
	assert_int_equal(lag_clock_stalled_ms(&clock, 9000), 0);
	lag_clock_note(&clock, 9, 5, 9000);
	assert_int_equal(lag_clock_stalled_ms(&clock, 12000), 3000);
	lag_clock_note(&clock, 9, 6, 12000);
	assert_int_equal(lag_clock_stalled_ms(&clock, 13000), 1000);
	assert_int_equal(lag_clock_ms(&clock, 13000), 4000);
	lag_clock_note(&clock, 9, 9, 13000);
	assert_int_equal(lag_clock_ms(&clock, 14000), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_each_change_keeps_the_promise_and_ends),
		cmocka_unit_test(test_enough_replicas),
		cmocka_unit_test(test_settings),
		cmocka_unit_test(test_settings_that_lose_commits),
		cmocka_unit_test(test_a_steady_lag_is_told_closely),
		cmocka_unit_test(test_only_a_replica_with_work_is_stalled),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
