/* The record of availability: its lines, its limits, its totals, and the exchange between members. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include "base/shapes/cluster.h"
#include "observe/availability/exchange.h"
#include "observe/availability/totals.h"

#include <cmocka.h>

#define DAY_MS INT64_C(86400000)
#define NOW_MS (21000 * DAY_MS)
#define NODES  3

static void add(struct transitions *all, const char *service, int64_t at, enum availability_state state)
{
	transitions_add(all, service, "g", at, state, "", NULL);
}

static void damaged_lines_are_left_out(void **state)
{
	static const char *const bad[] = {
		"5\tserving\tweb\tg\n",	       "5\tserving\tweb\tg\tx\ty\n",
		"-5\tserving\tweb\tg\t\n",     "5\tdozing\tweb\tg\t\n",
		"5\tserving\t\tg\t\n",	       "5\tserving\tweb\tg\t\033[2J\n",
		"5\tserving\tweb\tg\ttorn en", "9999999999999999\tserving\tweb\tg\t\n"
	};
	_cleanup_(transitions_done) struct transitions all = { 0 }, copy = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_int_equal(transitions_add_lines(&all, bad[i], strlen(bad[i])), 1);
	assert_int_equal(all.count, 0);
	transitions_add(&all, "web", "g", 5, CAUSE_SERVICE_FAILURE, "two\nlines\tand \xff", NULL);
	for (int twice = 0; twice < 2; twice++)
		assert_int_equal(transitions_add_lines(&copy, all.added.s, all.added.len), 0);
	assert_string_equal(copy.added.s, "5\tservice_failure\tweb\tg\ttwo\\nlines\\tand \\xff\n");
}

static void old_lines_go_but_their_state_stays(void **state)
{
	_cleanup_(transitions_done) struct transitions all = { 0 };

	add(&all, "web", NOW_MS - 500 * DAY_MS, CAUSE_PLANNED);
	add(&all, "web", NOW_MS - 450 * DAY_MS, STATE_SERVING);
	add(&all, "web", NOW_MS - 399 * DAY_MS, CAUSE_PLANNED);
	add(&all, "gone", NOW_MS - 500 * DAY_MS, STATE_SERVING);
	add(&all, "gone", NOW_MS - 401 * DAY_MS, STATE_REMOVED);
	transitions_prune(&all, NOW_MS);
	assert_null(transitions_find(&all, "gone"));
	assert_int_equal(all.count, 2);
	assert_int_equal(transitions_find(&all, "web")->v[0].state, STATE_SERVING);
}

static void services_that_flap_do_not_displace_others(void **state)
{
	_cleanup_(transitions_done) struct transitions all = { 0 };

	add(&all, "calm", NOW_MS - 300 * DAY_MS, STATE_SERVING);
	for (char name[] = "a"; *name <= 'z'; ++*name)
		for (int i = 0; i < TRANSITIONS_OF_ONE_MAX + 5; i++)
			add(&all, name, NOW_MS + i, i % 2 ? STATE_SERVING : CAUSE_SERVICE_FAILURE);
	assert_int_equal(transitions_find(&all, "a")->v[0].at, NOW_MS + 5);
	transitions_prune(&all, NOW_MS);
	assert_in_range(all.count, TRANSITIONS_MAX - 26, TRANSITIONS_MAX);
	assert_non_null(transitions_find(&all, "calm"));
	assert_int_equal(transitions_last(transitions_find(&all, "z"), INT64_MAX)->at,
			 NOW_MS + TRANSITIONS_OF_ONE_MAX + 4);
}

static void totals(void **state)
{
	static const struct {
		struct totals_query query;
		int64_t since, served, unknown, planned, failed, interruptions;
	} rows[] = {
		{ { 0, 1000, 1000 }, 100, 550, 0, 150, 100, 2 },
		{ { 250, 1000, 1000 }, 250, 450, 0, 100, 100, 2 },
		{ { 0, 1000, 900 }, 100, 450, 100, 150, 100, 2 }, /* this node has left at 900 */
		{ { 0, 350, 350 }, 100, 100, 0, 100, 50, 1 },
	};
	_cleanup_(transitions_done) struct transitions all = { 0 };

	add(&all, "web", 100, STATE_SERVING);
	add(&all, "web", 200, CAUSE_PLANNED);
	add(&all, "web", 300, CAUSE_SERVICE_FAILURE);
	add(&all, "web", 400, STATE_SERVING);
	add(&all, "web", 500, CAUSE_PLANNED);
	add(&all, "web", 550, STATE_REMOVED);
	add(&all, "web", 650, STATE_SERVING);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_json_ json_t *json = totals_of(transitions_find(&all, "web"), &rows[i].query);
		_cleanup_shape_ const struct service_availability *got = service_availability_read(json);

		assert_int_equal(got->since, rows[i].since);
		assert_int_equal(got->served_ms, rows[i].served);
		assert_int_equal(got->unknown_ms, rows[i].unknown);
		assert_int_equal(ju_int(got->lost_ms, "planned", 0), rows[i].planned);
		assert_int_equal(ju_int(got->lost_ms, "service_failure", 0), rows[i].failed);
		assert_int_equal(got->interruptions, rows[i].interruptions);
	}
}

static void a_node_that_was_cut_off_has_served_until_it_parked(void **state)
{
	_cleanup_(transitions_done) struct transitions all = { 0 };
	_cleanup_shape_ const struct service_availability *got = NULL;
	_cleanup_json_ json_t *json = NULL;

	add(&all, "web", 100, STATE_SERVING);
	add(&all, "web", 150, STATE_PARKED); /* nobody has missed it */
	add(&all, "web", 200, CAUSE_NODE_FAILURE);
	add(&all, "web", 270, STATE_PARKED);
	add(&all, "web", 280, STATE_PARKED);
	assert_int_equal(transitions_last(transitions_find(&all, "web"), 300)->state, CAUSE_NODE_FAILURE);
	add(&all, "web", 300, STATE_SERVING);
	json = totals_of(transitions_find(&all, "web"), &(struct totals_query){ 0, 400, 400 });
	got = service_availability_read(json);
	assert_int_equal(got->served_ms, 270);
	assert_int_equal(cause_ms(got->lost_ms, CAUSE_NODE_FAILURE), 30);
}

static void a_sign_of_service_that_the_next_report_takes_back_is_none(void **state)
{
	_cleanup_(transitions_done) struct transitions all = { 0 };
	_cleanup_shape_ const struct service_availability *got = NULL;
	_cleanup_json_ json_t *json = NULL;

	add(&all, "db", 100, STATE_SERVING);
	add(&all, "db", 200, CAUSE_SERVICE_FAILURE);
	add(&all, "db", 250, STATE_SERVING);
	add(&all, "db", 251, CAUSE_SERVICE_FAILURE);
	add(&all, "db", 300, STATE_SERVING);
	json = totals_of(transitions_find(&all, "db"), &(struct totals_query){ 0, 400, 400 });
	got = service_availability_read(json);
	assert_int_equal(got->interruptions, 1);
	assert_int_equal(cause_ms(got->lost_ms, CAUSE_SERVICE_FAILURE), 100);
}

/* ---- three members ---- */

struct world {
	struct transitions record[NODES + 1];
	struct exchange exchange[NODES + 1];
	struct exchange_facts facts;
	uint64_t random;
	unsigned loss_percent, messages;
};

static unsigned roll(struct world *w, unsigned n)
{
	w->random = w->random * 6364136223846793005 + 1442695040888963407;
	return (unsigned)(w->random >> 33) % n;
}

static struct exchange_facts facts_of(const struct world *w, uint32_t id)
{
	struct exchange_facts f = w->facts;

	f.self = id;
	return f;
}

/* A node that joins has only what its disk has. */
static void set_members(struct world *w, nodeset members)
{
	FOR_EACH_NODE(id, members & ~w->facts.members) {
		int64_t known_ms = w->exchange[id].known_ms;

		exchange_done(&w->exchange[id]);
		w->exchange[id] = (struct exchange){ &w->record[id], known_ms };
	}
	w->facts.has_formed = !w->facts.members;
	if (!nodeset_has(members, w->facts.president))
		w->facts.president = nodeset_next(members & w->facts.members ?: members, 0);
	w->facts.members = members;
	w->facts.epoch++;
}

static void run(struct world *w, int64_t ms)
{
	for (; ms > 0; ms -= 250) {
		w->facts.wall_ms += 250;
		w->facts.mono_ms += 250;
		FOR_EACH_NODE(from, w->facts.members) {
			struct exchange_facts f = facts_of(w, from);
			_cleanup_json_ json_t *message = exchange_step(&w->exchange[from], &f);

			w->messages += message != NULL;
			FOR_EACH_NODE(to, message ? w->facts.members : 0) {
				f = facts_of(w, to);
				if (roll(w, 100) >= w->loss_percent)
					exchange_receive(&w->exchange[to], &f, from, message);
			}
		}
	}
}

/* False: the president may not write yet. */
static bool write_line(struct world *w, const char *service, enum availability_state state)
{
	struct exchange_facts f = facts_of(w, w->facts.president);
	struct buf *outbox = exchange_outbox(&w->exchange[f.self], &f);

	if (outbox)
		transitions_add(&w->record[f.self], service, "g", f.wall_ms, state, "", outbox);
	return outbox;
}

static void world_done(struct world *w)
{
	for (uint32_t id = 1; id <= NODES; id++) {
		exchange_done(&w->exchange[id]);
		transitions_done(&w->record[id]);
	}
}

#define ALL (node_bit(1) | node_bit(2) | node_bit(3))

static void copies_become_equal_whatever_is_lost(void **state)
{
	for (uint64_t seed = 1; seed <= 200; seed++) {
		_cleanup_(world_done) struct world w = { .facts.wall_ms = NOW_MS,
							 .random = seed,
							 .loss_percent = 30 };
		size_t written = 0;

		set_members(&w, ALL);
		for (int step = 0; step < 100; step++) {
			if (roll(&w, 8) == 0)
				set_members(&w, ALL & ~node_bit(roll(&w, NODES + 1) ?: NODE_ID_MAX));
			w.facts.wall_ms += roll(&w, 3) * DAY_MS;
			run(&w, 250 + roll(&w, 2000));
			written += write_line(&w, roll(&w, 2) ? "a" : "b", CAUSE_PLANNED);
		}
		w.loss_percent = 0;
		set_members(&w, ALL);
		run(&w, 60000);
		assert_true(written > 0);
		for (uint32_t id = 1; id <= NODES; id++) {
			assert_int_equal(w.record[id].count, written);
			assert_true(w.exchange[id].is_complete);
		}
		run(&w, 3600000);
		w.messages = 0;
		run(&w, 600000);
		assert_int_equal(w.messages, NODES);
	}
}

/* Node 1 was away for long, so it knows neither the service nor the end of the cluster. */
static void a_new_cluster_records_the_time_without_one(void **state)
{
	_cleanup_(world_done) struct world w = { .facts.wall_ms = NOW_MS };
	int64_t ended_ms;

	set_members(&w, ALL);
	run(&w, 5000);
	set_members(&w, ALL & ~node_bit(1));
	assert_true(write_line(&w, "web", STATE_SERVING) && write_line(&w, "off", CAUSE_STOPPED));
	run(&w, 60000);
	ended_ms = w.facts.wall_ms;
	set_members(&w, 0);
	run(&w, 60000);
	set_members(&w, node_bit(1) | node_bit(2));
	run(&w, 5000);
	set_members(&w, ALL);
	run(&w, 5000);
	for (uint32_t id = 1; id <= NODES; id++) {
		const struct transition *last =
			transitions_last(transitions_find(&w.record[id], "web"), INT64_MAX);

		assert_int_equal(w.record[id].count, 3);
		assert_int_equal(last->state, CAUSE_CLUSTER_DOWN);
		assert_int_equal(last->at, ended_ms);
	}
}

static void without_a_sign_of_life_that_time_is_unknown(void **state)
{
	_cleanup_(world_done) struct world w = { .facts.wall_ms = NOW_MS };

	add(&w.record[1], "web", NOW_MS - DAY_MS, STATE_SERVING);
	set_members(&w, ALL);
	run(&w, 5000);
	assert_int_equal(transitions_last(transitions_find(&w.record[3], "web"), INT64_MAX)->state,
			 STATE_UNKNOWN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(damaged_lines_are_left_out),
		cmocka_unit_test(old_lines_go_but_their_state_stays),
		cmocka_unit_test(services_that_flap_do_not_displace_others),
		cmocka_unit_test(totals),
		cmocka_unit_test(a_node_that_was_cut_off_has_served_until_it_parked),
		cmocka_unit_test(a_sign_of_service_that_the_next_report_takes_back_is_none),
		cmocka_unit_test(copies_become_equal_whatever_is_lost),
		cmocka_unit_test(a_new_cluster_records_the_time_without_one),
		cmocka_unit_test(without_a_sign_of_life_that_time_is_unknown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
