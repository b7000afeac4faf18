/* Public network management: which adapter is active, and when a fault is found.  Each row is a life of a group, told by what happens to its
 * cables. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/macros.h"
#include "network/pnm/pnm.h"

/* An adapter in the test: X no carrier, s silent (nothing arrives), q quiet (answers to pings only), b busy (traffic all the time). */
struct world {
	struct pnm_group g;
	char     cable[PNM_ADAPTERS_MAX];
	uint64_t now;
	unsigned down, takedowns;               /* down: bit N is adapter N */
	unsigned pings[PNM_PING_NONE + 1];
};

static struct pnm_params params = PNM_DEFAULTS;

static void run(struct world *w, uint64_t until)
{
	uint64_t due = w->now;
	struct pnm_actions a;

	while (due <= until) {
		w->now = due;
		for (size_t i = 0; i < w->g.n; i++) {
			pnm_carrier(&w->g, i, w->cable[i] != 'X' && !(w->down & (1u << i)));
			w->g.adapter[i].in += w->cable[i] == 'b';
			w->g.adapter[i].out += w->cable[i] == 'b';
		}
		pnm_step(&w->g, &params, w->now, &a);
		pnm_check(&w->g, &a);
		if (a.ping != PNM_PING_NONE) {
			w->pings[a.ping]++;
			w->g.adapter[a.ping_on].out++;
			w->g.adapter[a.ping_on].in += w->cable[a.ping_on] == 'q';
		}
		for (size_t i = 0; i < w->g.n; i++) {
			w->g.adapter[i].out += a.try >> i & 1;
			w->g.adapter[i].in += (a.try >> i & 1) && w->cable[i] == 'q';
		}
		w->down = (w->down | a.down) & ~a.up;
		w->takedowns += a.down != 0;
		assert_true(a.due_ms > w->now);
		due = a.due_ms;
	}
	w->now = until;
}

static const struct {
	const char *before, *after;             /* the cables of eth0, eth1 ..: in the first 20 s, and then */
	uint64_t    wait_ms;                    /* after the change */
	enum pnm_status status;
	size_t      active;
} lives[] = {
	{ "b",   "b",   60000, PNM_OK,   0 },
	{ "q",   "q",   60000, PNM_OK,   0 },
	/* a carrier is lost: at once */
	{ "b",   "X",       1, PNM_DOWN, 0 },
	{ "bq",  "Xq",    101, PNM_OK,   1 },
	{ "bXq", "XXq",   101, PNM_OK,   2 },
	{ "bX",  "XX",      1, PNM_DOWN, 0 },
	/* a silent fault: at most 5 s, and 3 series of 4 + 4 + 2 s */
	{ "b",   "s",   29000, PNM_DOUBT, 0 },
	{ "b",   "s",   36000, PNM_DOWN, 0 },
	{ "bq",  "sq",  36000, PNM_OK,   1 },
	{ "bss", "sss", 96000, PNM_DOWN, 0 },
	/* a good adapter stays active when a backup comes back */
	{ "Xb",  "bb",  60000, PNM_OK,   1 },
	/* down, and back */
	{ "X",   "q",     101, PNM_OK,   0 },
	{ "XX",  "Xq",    101, PNM_OK,   1 },
	{ "ss",  "sb",  60000, PNM_OK,   1 },
};

static void test_lives(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(lives); i++) {
		struct world w = { .now = 1 };

		pnm_init(&w.g, "nafo0");
		for (size_t k = 0; lives[i].before[k]; k++) {
			char name[16];

			(void)snprintf(name, sizeof name, "eth%zu", k);
			assert_int_equal(pnm_add(&w.g, name), k);
		}
		memcpy(w.cable, lives[i].before, w.g.n);
		run(&w, 100000);
		memcpy(w.cable, lives[i].after, w.g.n);
		run(&w, 100000 + lives[i].wait_ms);
		if (w.g.status != lives[i].status || w.g.active != lives[i].active)
			fail_msg("row %zu, %s to %s: %s, eth%zu active", i, lives[i].before, lives[i].after, pnm_status_names[w.g.status],
				 w.g.active);
	}
}

/* The pings in the documented order; a busy adapter needs none. */
static void test_pings(void **state)
{
	struct world w = { .now = 1, .cable = "s" };

	(void)state;
	pnm_init(&w.g, "nafo0");
	pnm_add(&w.g, "eth0");
	run(&w, 900);
	assert_int_equal(w.pings[PNM_PING_ROUTERS], 1);
	assert_int_equal(w.pings[PNM_PING_HOSTS], 0);
	run(&w, 3900);
	assert_int_equal(w.pings[PNM_PING_HOSTS], 1);
	assert_int_equal(w.pings[PNM_PING_BROADCAST], 0);
	run(&w, 30000);
	assert_int_equal(w.pings[PNM_PING_BROADCAST], 3);
	w.cable[0] = 'b';
	run(&w, 60000);
	memset(w.pings, 0, sizeof w.pings);
	run(&w, 120000);
	assert_int_equal(w.pings[PNM_PING_ROUTERS], 0);
}

static void test_switch(void **state)
{
	struct world w = { .now = 1, .cable = "bb" };
	struct pnm_actions a;

	(void)state;
	pnm_init(&w.g, "nafo0");
	pnm_add(&w.g, "eth0");
	pnm_add(&w.g, "eth1");
	run(&w, 10000);
	pnm_switch(&w.g, 1, w.now, &a);
	assert_true(a.move && a.from == 0 && w.g.active == 1 && w.g.moved_ms == w.now);
	run(&w, 20000);
	assert_int_equal(w.g.active, 1);
	assert_int_equal(w.g.status, PNM_OK);
	pnm_switch(&w.g, 1, w.now, &a);
	assert_false(a.move);
}

static void test_a_faulty_adapter_rests(void **state)
{
	struct world w = { .now = 1, .cable = "sq" };

	(void)state;
	pnm_init(&w.g, "nafo0");
	pnm_add(&w.g, "eth0");
	pnm_add(&w.g, "eth1");
	run(&w, 34000);
	assert_true(w.g.active == 1 && w.down == 1);
	run(&w, 60000);
	assert_true(w.down == 0 && w.g.adapter[0].rest == PNM_ON_TRIAL);
	run(&w, 69000);
	assert_true(w.down == 1 && w.takedowns == 2);
	memcpy(w.cable, "qX", 2);               /* it is needed while it rests */
	run(&w, 70500);
	assert_true(w.down == 0 && w.g.active == 0 && w.g.status == PNM_OK);
	memcpy(w.cable, "sq", 2);
	run(&w, 110000);
	assert_true(w.g.active == 1 && w.takedowns == 3);
	w.cable[0] = 'q';
	run(&w, 300000);
	assert_true(w.down == 0 && w.takedowns == 3 && w.g.adapter[0].rest == PNM_IN_USE && w.g.active == 1);
}

/* A silent adapter is faulty after inactive_time, and repeat_test times (two pings and slow_network). */
static void test_parameters(void **state)
{
	static const struct { struct pnm_params params; uint64_t seconds; } rows[] = {
		{ { 5, 4, 3, 2, 0 }, 35 }, { { 9, 4, 3, 2, 0 }, 39 }, { { 5, 1, 3, 2, 0 }, 17 }, { { 5, 4, 1, 2, 0 }, 15 }, { { 5, 4, 3, 7, 0 }, 50 },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct world w = { .now = 1, .cable = "q" };
		uint64_t silent_ms;

		params = rows[i].params;
		pnm_init(&w.g, "nafo0");
		pnm_add(&w.g, "eth0");
		run(&w, 1000);
		assert_int_equal(w.g.status, PNM_OK);
		w.cable[0] = 's';
		for (silent_ms = 0; w.g.status != PNM_DOWN && silent_ms < 100000; silent_ms += 1000)
			run(&w, w.now + 1000);
		assert_in_range(silent_ms / 1000, rows[i].seconds - 1, rows[i].seconds + 1);
	}
	params = (struct pnm_params)PNM_DEFAULTS;
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_lives), cmocka_unit_test(test_pings), cmocka_unit_test(test_switch),
					    cmocka_unit_test(test_a_faulty_adapter_rests), cmocka_unit_test(test_parameters) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
