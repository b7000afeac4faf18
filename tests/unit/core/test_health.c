/* The judge of health.  Each row is tried with many seeds, and its condition begins at a random time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "../../sim/patient.h"
#include "api/dsdl/url_probe.h"
#include "base/macros.h"

#define SEEDS	200
#define NEVER	0
#define WATCH_S 700

struct row {
	const char *name;
	enum probe_kind kind;
	enum condition condition;
	int lasts_s; /* 0: for ever */
	int reported_s, cured_from_s, cured_by_s;
	int start_s, timeout_s, interval_s;
	unsigned cures;
	bool has_data, is_at_once, disk_stalls;
};

static const struct row rows[] = {
	{ "one failed probe", PROBE_REQUEST, FAILS_ONCE, 0, NEVER, NEVER },
	{ "overload", PROBE_REQUEST, IS_OVERLOADED, 0, 30, NEVER },
	{ "shedding", PROBE_REQUEST, SHEDS, 0, 60, NEVER },
	{ "a backend hangs", PROBE_REQUEST, AWAITS_BACKEND, 240, 4, NEVER },
	{ "that excuse may be wrong", PROBE_REQUEST, AWAITS_BACKEND, 0, 4, 300, 302 },
	{ "a declared one is not", PROBE_REQUEST, LACKS_NEEDED, 0, 3, NEVER },
	{ "a long request", PROBE_REQUEST, SPINS, 35, 4, NEVER },
	{ "an endless loop", PROBE_REQUEST, SPINS, 0, 4, 42, 44 },
	{ "it waits for the system disk", PROBE_REQUEST, SPINS, 600, 4, NEVER, .disk_stalls = true },
	{ "that excuses no deadlock", PROBE_REQUEST, IS_DEADLOCKED, 0, 4, 3, 5, .disk_stalls = true },
	{ "and no errors", PROBE_REQUEST, IS_BROKEN, 0, 3, 3, 5, .disk_stalls = true },
	{ "a deadlock", PROBE_REQUEST, IS_DEADLOCKED, 0, 4, 3, 5 },
	{ "stopped", PROBE_REQUEST, IS_STOPPED, 0, 4, 3, 5 },
	{ "broken", PROBE_REQUEST, IS_BROKEN, 0, 3, 3, 5 },
	{ "by a command", PROBE_COMMAND, IS_DEADLOCKED, 0, 4, 3, 5 },
	{ "as long as a start", PROBE_REQUEST, IS_DEADLOCKED, 0, 4, 8, 10, .start_s = 8 },
	{ "a shorter stall", PROBE_REQUEST, IS_DEADLOCKED, 7, 4, NEVER, .start_s = 8 },
	{ "within the limit", PROBE_REQUEST, IS_BROKEN, 0, 3, 42, 44, .start_s = 600 },
	{ "with data", PROBE_REQUEST, IS_STOPPED, 0, 4, 10, 12, .has_data = true },
	{ "a chosen timeout", PROBE_REQUEST, IS_DEADLOCKED, 0, 22, 20, 22, .timeout_s = 20 },
	{ "clients hurry a rare probe", PROBE_REQUEST, IS_DEADLOCKED, 0, 6, 3, 7, .interval_s = 600 },
	{ "before the first probe", PROBE_REQUEST, IS_STOPPED, 0, 4, 3, 5, .is_at_once = true },
	{ "a cure has not helped", PROBE_REQUEST, IS_BROKEN, 0, 3, 84, 85, .cures = 1 },
	{ "nor has the second", PROBE_REQUEST, IS_BROKEN, 0, 3, 168, 169, .cures = 2 },
	{ "no probe: a deadlock", PROBE_CONNECT, IS_DEADLOCKED, 0, 10, 30, 42 },
	{ "no probe: stopped", PROBE_CONNECT, IS_STOPPED, 0, 10, 10, 14 },
	{ "no probe: it works", PROBE_CONNECT, SPINS, 0, 10, NEVER },
	{ "no probe: overload", PROBE_CONNECT, IS_OVERLOADED, 0, NEVER, NEVER },
	{ "no probe: a long poll", PROBE_CONNECT, POLLS_LONG, 0, 15, NEVER },
	{ "no probe: a receiver", PROBE_CONNECT, RECEIVES, 0, NEVER, NEVER },
};

static void try_row(const struct row *row, uint64_t seed)
{
	struct patient p = patient_new(row->kind, row->start_s * INT64_C(1000), seed);
	int64_t began_ms = row->cures || row->is_at_once ? 1 : 5001 + (int64_t)(seed % 40) * PATIENT_STEP_MS;
	int64_t reported_ms = -1, cured_ms = -1;

	p.disk_stalls = row->disk_stalls;
	p.config.has_data = row->has_data;
	p.config.timeout_is_chosen = row->timeout_s;
	p.config.timeout_ms = row->timeout_s ? row->timeout_s * INT64_C(1000) : p.config.timeout_ms;
	p.config.interval_ms = row->interval_s ? row->interval_s * INT64_C(1000) : p.config.interval_ms;
	patient_start(&p, 1, row->cures);
	for (int64_t now_ms = 1; now_ms < WATCH_S * INT64_C(1000) && cured_ms < 0;
	     now_ms += PATIENT_STEP_MS) {
		if (now_ms == began_ms || now_ms == began_ms + row->lasts_s * INT64_C(1000))
			patient_fall(&p, now_ms, now_ms == began_ms ? row->condition : IS_WELL);
		if (patient_step(&p, now_ms))
			cured_ms = now_ms - began_ms;
		if (reported_ms < 0 && p.verdict.action != HEALTH_WAIT)
			reported_ms = now_ms - began_ms;
	}
	if (row->reported_s ? reported_ms < 0 || reported_ms > row->reported_s * INT64_C(1000)
			    : reported_ms >= 0)
		fail_msg("%s, seed %d: reported after %d ms", row->name, (int)seed, (int)reported_ms);
	if (row->cured_from_s ? cured_ms < row->cured_from_s * INT64_C(1000) ||
					cured_ms > row->cured_by_s * INT64_C(1000)
			      : cured_ms >= 0)
		fail_msg("%s, seed %d: cured after %d ms", row->name, (int)seed, (int)cured_ms);
	if (row->lasts_s && p.verdict.finding != FINDING_WELL)
		fail_msg("%s, seed %d: it is not well in the end", row->name, (int)seed);
}

static void test_rows(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		for (uint64_t seed = 1; seed <= SEEDS; seed++)
			try_row(&rows[i], seed);
}

static void test_an_overload_stays_reported_and_a_hang_after_it_is_cured(void **state)
{
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct patient p = patient_new(PROBE_REQUEST, 0, seed);
		int64_t now_ms = 1;

		patient_start(&p, now_ms, 0);
		for (; now_ms < 200000; now_ms += PATIENT_STEP_MS) {
			if (now_ms == 5001)
				patient_fall(&p, now_ms, IS_OVERLOADED);
			assert_false(patient_step(&p, now_ms));
			assert_true(now_ms < 15000 || p.verdict.action == HEALTH_REPORT);
		}
		patient_fall(&p, now_ms, IS_STOPPED);
		for (; !patient_step(&p, now_ms); now_ms += PATIENT_STEP_MS)
			assert_in_range(now_ms, 0, 205000);
	}
}

static void test_probes_take_their_share(void **state)
{
	static const struct {
		enum probe_kind kind;
		int64_t took_ms, chosen_ms, pause_ms;
	} cases[] = { { PROBE_REQUEST, 2, 0, 1000 },	{ PROBE_REQUEST, 30, 0, 3000 },
		      { PROBE_REQUEST, 900, 0, 10000 }, { PROBE_COMMAND, 4, 0, 4000 },
		      { PROBE_REQUEST, 2, 7000, 7000 }, { PROBE_REQUEST, 900, 1000, 1000 } };

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct patient p = patient_new(cases[i].kind, 0, 1);

		p.config.interval_ms = cases[i].chosen_ms;
		patient_start(&p, 1, 0);
		for (int k = 0; k < 10; k++) {
			health_probe_began(&p.health, 1);
			health_probe_ended(&p.health, &p.config, 1 + cases[i].took_ms, PROBE_PASSED);
		}
		assert_int_equal(health_probe_due(&p.health, &p.config),
				 1 + cases[i].took_ms + cases[i].pause_ms);
	}
}

static void test_a_well_instance_makes_the_cure_cheap(void **state)
{
	const struct health_evidence e = { .is_close = true, .work = WORK_NONE, .has_well_instance = true };
	struct patient p = patient_new(PROBE_REQUEST, 30000, 1);

	patient_start(&p, 1, 0);
	health_probe_began(&p.health, 1);
	health_probe_ended(&p.health, &p.config, 1, PROBE_FAILED);
	assert_int_equal(health_judge(&p.health, &p.config, 1501, &e).action, HEALTH_WITHDRAW);
	assert_int_equal(health_judge(&p.health, &p.config, 3001, &e).action, HEALTH_CURE);
}

/* Times are from the beginning of the fault.  The standby's own begins and ends a little later. */
static const struct standby_row {
	const char *name;
	enum condition active, standby;
	int64_t lasts_ms, sessions_ms;
	int64_t least_ms, most_ms; /* until the clients leave; 0: they stay */
} standby_rows[] = {
	{ "errors on this node", IS_BROKEN, IS_WELL, 20000, 2400, 600, 1300 },
	{ "stopped", IS_STOPPED, IS_WELL, 20000, 0, 1000, 1900 },
	{ "stopped, with sessions", IS_STOPPED, IS_WELL, 20000, 2400, 2400, 3100 },
	{ "a stall, with sessions", IS_STOPPED, IS_WELL, 2000, 2400 },
	{ "a deadlock", IS_DEADLOCKED, IS_WELL, 20000, 0, 2000, 2700 },
	{ "a loop", SPINS, IS_WELL, 60000, 0, 40000, 44000 },
	{ "one failed probe", FAILS_ONCE, IS_WELL, 20000 },
	{ "an overload", IS_OVERLOADED, IS_WELL, 60000 },
	{ "a backend hangs", AWAITS_BACKEND, IS_WELL, 30000 },
	{ "errors everywhere", IS_BROKEN, IS_BROKEN, 60000 },
};

static void play_standby_row(const struct standby_row *row, uint64_t seed)
{
	struct patient active = patient_new(PROBE_REQUEST, 8000, seed), standby = active;
	int64_t began_ms = 10001 + (int64_t)(seed % 10) * PATIENT_STEP_MS, left_ms = 0;
	int64_t standby_from_ms = 1 + (int64_t)(seed / 10) * PATIENT_STEP_MS;

	active.config.policy = standby.config.policy = &policy_of_standbys;
	active.config.sessions_ms = row->sessions_ms;
	active.other = &standby;
	active.has_clients = true;
	patient_start(&active, 1, 0);
	patient_start(&standby, standby_from_ms, 0);
	for (int64_t now_ms = 1; now_ms < began_ms + row->lasts_ms + 5000 && !left_ms;
	     now_ms += PATIENT_STEP_MS) {
		if (now_ms == began_ms || now_ms == began_ms + row->lasts_ms) {
			patient_fall(&active, now_ms, now_ms == began_ms ? row->active : IS_WELL);
			patient_fall(&standby, now_ms, now_ms == began_ms ? row->standby : IS_WELL);
		}
		if (now_ms >= standby_from_ms)
			(void)patient_step(&standby, now_ms);
		if (patient_step(&active, now_ms))
			fail_msg("%s, seed %d: it is cured while it has the clients", row->name, (int)seed);
		left_ms = active.verdict.action == HEALTH_WITHDRAW ? now_ms - began_ms : 0;
	}
	if (left_ms < row->least_ms || left_ms > row->most_ms)
		fail_msg("%s, seed %d: the clients leave after %d ms", row->name, (int)seed, (int)left_ms);
}

static void test_the_clients_leave_only_for_a_standby_that_helps(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(standby_rows); i++)
		for (uint64_t seed = 0; seed < 100; seed++)
			play_standby_row(&standby_rows[i], seed);
}

static void test_the_host_of_a_url(void **state)
{
	static const struct {
		const char *url, *host;
		int port;
	} cases[] = { { "http://app1", "app1", 80 },
		      { "HTTPS://me:pw@app1/a@b:1", "app1", 443 },
		      { "http://[fd88::1]:81?x", "fd88::1", 81 },
		      { "http://[", "", 80 } };

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		int port;
		_cleanup_free_ char *host = url_host(cases[i].url, &port);

		assert_string_equal(host, cases[i].host);
		assert_int_equal(port, cases[i].port);
	}
}

static void test_a_pause_of_the_node_is_no_hang(void **state)
{
	const struct health_evidence e = { .is_close = true, .work = WORK_NONE };
	struct patient p = patient_new(PROBE_REQUEST, 0, 1);

	patient_start(&p, 1, 0);
	(void)patient_step(&p, 1);
	health_probe_began(&p.health, 1001);
	assert_int_not_equal(health_judge(&p.health, &p.config, 60000, &e).action, HEALTH_CURE);
}

static void test_only_a_plain_url_probe_is_recognised(void **state)
{
	static const char *const cases[][2] = {
		{ URL_PROBE_BEGIN "http://localhost:80/a" PROBE_END, "http://localhost:80/a" },
		{ URL_PROBE_BEGIN "'https://[::1]/?a b&c='\\''d'" PROBE_END, "https://[::1]/?a b&c='d" },
		{ URL_PROBE_BEGIN "http://$HOST/" PROBE_END },
		{ URL_PROBE_BEGIN "http://a/ -u me" PROBE_END },
		{ URL_PROBE_BEGIN "'http://a/" PROBE_END },
		{ URL_PROBE_BEGIN "http://a/" },
		{ "" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_free_ char *url = url_of_probe(cases[i][0]);

		assert_string_equal(url ?: "none", cases[i][1] ?: "none");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_rows),
		cmocka_unit_test(test_an_overload_stays_reported_and_a_hang_after_it_is_cured),
		cmocka_unit_test(test_probes_take_their_share),
		cmocka_unit_test(test_a_well_instance_makes_the_cure_cheap),
		cmocka_unit_test(test_the_clients_leave_only_for_a_standby_that_helps),
		cmocka_unit_test(test_the_host_of_a_url),
		cmocka_unit_test(test_a_pause_of_the_node_is_no_hang),
		cmocka_unit_test(test_only_a_plain_url_probe_is_recognised),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
