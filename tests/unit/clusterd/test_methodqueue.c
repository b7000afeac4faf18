/* The order of methods when more methods are waiting than may run at the same time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/json.h"
#include "node/clusterd/jobs/methodqueue.h"

static void add(struct method_queue *q, int run, const char *name)
{
	json_t *method = ju_pack("{si,ss}", "run", run, "method", name);

	method_queue_add(q, method);
	json_decref(method);
}

/* Returns the number of the next method; 0: none. */
static int next(struct method_queue *q)
{
	json_t *method = method_queue_next(q);
	int run = (int)ju_int(method, "run", 0);

	json_decref(method);
	return run;
}

static void ended(struct method_queue *q, const char *name)
{
	json_t *method = ju_pack("{ss}", "method", name);

	method_queue_ended(q, method);
	json_decref(method);
}

static void test_all_get_their_turn(void **state)
{
	struct method_queue q;

	method_queue_init(&q);
	for (int i = 1; i <= 300; i++)
		add(&q, i, "Start");
	for (int i = 1; i <= METHODS_STARTS_MAX; i++)
		assert_int_equal(next(&q), i);
	for (int i = METHODS_STARTS_MAX + 1; i <= 300; i++) {
		assert_int_equal(next(&q), 0);
		ended(&q, "Start");
		assert_int_equal(next(&q), i);
	}
	for (int i = 0; i < METHODS_STARTS_MAX; i++)
		ended(&q, "Start");
	assert_int_equal(next(&q), 0);
	assert_int_equal(q.running + q.starts_running, 0);
	method_queue_done(&q);
}

/* Hanging start methods do not delay stop methods, nor Validate for an administrator. */
static void test_stops_do_not_wait_for_starts(void **state)
{
	static const char *const others[] = { "Stop", "Monitor_stop", "Postnet_stop", "Fini", "Validate", "Monitor_check", "Update" };
	static const char *const starts[] = { "Start", "Prenet_start", "Monitor_start", "Init", "Boot" };
	struct method_queue q;

	method_queue_init(&q);
	for (int i = 1; i <= METHODS_MAX; i++)
		add(&q, i, starts[(size_t)i % ARRAY_SIZE(starts)]);
	add(&q, 1000, "Stop");
	assert_int_equal(next(&q), 1000);                       /* the newest method */
	while (next(&q))
		;
	assert_int_equal(q.starts_running, METHODS_STARTS_MAX);
	for (int i = 0; i < METHODS_MAX; i++)
		add(&q, 2000 + i, others[(size_t)i % ARRAY_SIZE(others)]);
	for (int i = 0; i < METHODS_MAX - METHODS_STARTS_MAX - 1; i++)
		assert_int_equal(next(&q), 2000 + i);
	assert_int_equal(next(&q), 0);
	assert_int_equal(q.running, METHODS_MAX);
	method_queue_done(&q);
}

static void test_one_that_waits_can_be_taken(void **state)
{
	struct method_queue q;
	json_t *taken;

	method_queue_init(&q);
	for (int i = 1; i <= METHODS_STARTS_MAX + 2; i++)
		add(&q, i, "Start");
	while (next(&q))
		;
	assert_null(method_queue_take(&q, 1));                  /* it runs already */
	assert_null(method_queue_take(&q, 5000));
	taken = method_queue_take(&q, METHODS_STARTS_MAX + 1);
	assert_int_equal(ju_int(taken, "run", 0), METHODS_STARTS_MAX + 1);
	method_queue_ended(&q, taken);
	json_decref(taken);
	ended(&q, "Start");
	assert_int_equal(next(&q), METHODS_STARTS_MAX + 2);
	method_queue_done(&q);
}

static void test_monitors_wait_for_services(void **state)
{
	struct method_queue q;

	method_queue_init(&q);
	add(&q, 1, "Monitor_start");
	add(&q, 2, "Start");
	assert_int_equal(next(&q), 2);
	assert_int_equal(next(&q), 0);
	assert_true(method_queue_holds_monitors(&q));
	ended(&q, "Start");
	assert_false(method_queue_holds_monitors(&q));
	assert_int_equal(next(&q), 1);
	ended(&q, "Monitor_start");

	add(&q, 3, "Start");
	add(&q, 4, "Monitor_start");
	assert_int_equal(next(&q), 3);
	assert_int_equal(next(&q), 0);
	method_queue_release_monitors(&q);                      /* the service takes long to start */
	assert_int_equal(next(&q), 4);
	method_queue_done(&q);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_all_get_their_turn), cmocka_unit_test(test_stops_do_not_wait_for_starts),
		cmocka_unit_test(test_one_that_waits_can_be_taken), cmocka_unit_test(test_monitors_wait_for_services),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
