/* Several engines on one log: how a member reacts to other members and to its own errors. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/json.h"
#include "scha_err.h"
#include "core/ops/ops.h"
#include "core/rgm/message.h"
#include "engine_world.h"

static json_t *describe(const char *text)
{
	return ju_pack("{ss,ss,s{ss}}", "op", "group_change", "rg", "g", "props", "RG_description", text);
}

static const char *description(uint32_t id)
{
	return ju_str(ccr_table(engine_ccr(w.engine[id]), "rgm_rg_g"), "rg.prop.RG_description", "");
}

static void check_equal(void)
{
	FOR_EACH_UP(id)
		if (engine_digest(w.engine[id]) != engine_digest(w.engine[1]))
			fail_msg("nodes 1 and %u differ", id);
}

/* ---- states are compared ---- */

static void test_equal_states_live(void **state)
{
	(void)state;
	run_for(25000);
	assert_string_equal(w.panic[1], "");
	assert_string_equal(w.panic[2], "");
}

static void test_different_state_ends_the_member(void **state)
{
	json_t *m = ju_pack("{ss,si,ss,ss,ss,ss}", "t", "rgm.status", "v", 1, "rg", "g", "rs", "a", "status", "FAULTED", "msg", "x");

	(void)state;
	deliver(2, 1, m);
	json_decref(m);
	for (unsigned n = 0; n < 2500 && !w.panic[2][0]; n++)
		run_for(10);
	assert_string_equal(w.panic[1], "");
	assert_non_null(strstr(w.panic[2], "differs from the president's"));
}

/* The cluster may have continued without a node that still considers itself president.  Its request to compare states must not end a member. */
static void test_only_the_president_compares(void **state)
{
	json_t *mark = ju_pack("{ss,si,si,si}", "t", "digest.mark", "v", 1, "mark", 4711, "clock", 0);
	json_t *digest = ju_pack("{ss,si,si,ss}", "t", "digest", "v", 1, "mark", 4711, "digest", "0123456789abcdef");

	(void)state;
	deliver(1, 2, mark);
	deliver(1, 2, digest);
	json_decref(mark);
	json_decref(digest);
	assert_string_equal(w.panic[1], "");
}

/* Somebody sets the wall clock of node 2 to another time. */
static void test_wall_clocks_are_compared(void **state)
{
	json_t *report = ju_pack("{s{},s[]}", "links", "adapters"), *status;
	struct engine_update u;
	int64_t ahead;

	(void)state;
	engine_net(w.engine[2], at(2), report, &u);
	take(2, &u);
	json_decref(report);
	w.wall_step[2] = -5000;
	run_for(25000);
	FOR_EACH_UP(id)
		assert_true(!w.panic[id][0] && engine_is_ready(w.engine[id]));
	status = engine_status(w.engine[1]);
	ahead = ju_int(json_array_get(ju_arr(status, "nodes"), 1), "clock_ms", 0);
	assert_true(llabs(ahead + 5000) < 500);
	json_decref(status);
	/* The node with the wrong clock sees the difference, too. */
	report = ju_pack("{s{},s[]}", "links", "adapters");
	engine_net(w.engine[1], at(1), report, &u);
	take(1, &u);
	json_decref(report);
	run_for(100);
	status = engine_status(w.engine[2]);
	ahead = ju_int(json_array_get(ju_arr(status, "nodes"), 0), "clock_ms", 0);
	assert_true(llabs(ahead - 5000) < 500);
	json_decref(status);
}

/* ---- a node ends or leaves ---- */

static void test_nothing_is_done_after_the_lease(void **state)
{
	json_t *result = ju_pack("{si}", "exit", 0);
	struct engine_update u;

	(void)state;
	w.now += 5000;                  /* the node was frozen; the first event after that is the end of a method */
	engine_ran(w.engine[1], at(1), 4711, result, &u);
	assert_non_null(strstr(u.panic, "lease"));
	engine_update_done(&u);
	json_decref(result);
}

static void test_no_goodbye_while_a_group_runs(void **state)
{
	struct engine_update u;

	(void)state;
	engine_leave(w.engine[1], at(1), &u);
	take(1, &u);
	assert_false(w.left);
	assert_true(w.noted_error);
	assert_string_equal(ask(ju_pack("{ss,ss}", "op", "group_offline", "rg", "g")), "");
	engine_leave(w.engine[1], at(1), &u);
	take(1, &u);
	assert_true(w.left);
}

static void deliver_shutdown(void)
{
	json_t *down = ju_pack("{ss,si,ss,ss,si,si,ss}", "t", "rgm.rsp", "v", 1, "id", "x", "op", "cluster_shutdown", "to", 9, "code", 0,
			       "text", "");

	assert_string_equal(ask(ju_pack("{ss,ss}", "op", "group_offline", "rg", "g")), "");
	w.runs = 0;
	deliver(1, 1, down);
	assert_true(w.left);
	json_decref(down);
}

/* A decision to start group g here, made by a president with the same state as engine 1. */
static json_t *send_group_here(void)
{
	json_t *snapshot = rgm_snapshot(engine_rgm(w.engine[1]));
	json_t *online = ju_pack("{ss,si,ss,sI,ss,ss,si}", "t", "rgm.dec", "v", 1, "rg", "g", "ver",
				 (json_int_t)ju_int(ju_obj(ju_obj(snapshot, "groups"), "g"), "ver", 0), "do", "online", "why",
				 "it is wanted", "node", 1);

	json_decref(snapshot);
	return online;
}

/* The node joined after the groups of all nodes were stopped for the shutdown.  The president has just sent a group to it. */
static void test_a_joiner_starts_nothing_while_all_shut_down(void **state)
{
	json_t *online;

	(void)state;
	assert_string_equal(ask(ju_pack("{ss,ss}", "op", "group_offline", "rg", "g")), "");
	online = send_group_here();
	deliver_shutdown();
	deliver(1, 1, online);
	assert_int_equal(w.runs, 0);
	json_decref(online);
}

/* A node that joins a moment later still accepts groups, and another president may cancel the shutdown of the groups.  Neither may start a
 * group on a node that has shut down. */
static void test_nothing_counts_after_the_shutdown(void **state)
{
	json_t *undrain = ju_pack("{ss,si,s[i,i],sb}", "t", "rgm.drain", "v", 1, "nodes", 1, 2, "on", 0), *online;

	(void)state;
	deliver_shutdown();
	deliver(1, 2, undrain);
	online = send_group_here();
	deliver(1, 2, online);
	assert_int_equal(w.runs, 0);
	json_decref(undrain);
	json_decref(online);
}

/* ---- joining ---- */

static json_t *fault(const char *text)
{
	return ju_pack("{ss,si,ss,ss,ss,ss}", "t", "rgm.status", "v", 1, "rg", "g", "rs", "a", "status", "FAULTED", "msg", text);
}

/* The snapshot has the state at the beginning of the epoch.  Messages delivered between that moment and the snapshot also count. */
static void test_what_comes_before_the_snapshot_counts(void **state)
{
	(void)state;
	boot(3);
	w.before_snapshot = ju_pack("[i,o]", 1, fault("x"));
	view(ALL);
	run_for(1000);
	assert_null(w.before_snapshot);
	assert_true(engine_is_ready(w.engine[3]));
	check_equal();
}

static void test_ready_when_the_snapshot_is_on_the_disk(void **state)
{
	(void)state;
	boot(3);
	w.stuck[3] = "mark";
	view(ALL);
	run_for(1000);
	assert_false(nodeset_has(cmm_membership(engine_cmm(w.engine[1]))->ready, 3));
	unstick(3);
	run_for(1000);
	assert_true(nodeset_has(cmm_membership(engine_cmm(w.engine[1]))->ready, 3));
}

/* The joining node got a snapshot, but was cut off before it was ready, and missed a change.  It needs a new snapshot. */
static void test_joiner_needs_a_snapshot_of_each_epoch(void **state)
{
	(void)state;
	boot(3);
	w.stuck[3] = "mark";
	view(ALL);
	run_for(500);
	view(N12);
	run_for(500);
	assert_string_equal(ask(describe("x")), "");
	unstick(3);
	view(ALL);
	run_for(1000);
	assert_true(engine_is_ready(w.engine[3]));
	assert_string_equal(description(3), "x");
	check_equal();
}

/* A late snapshot of the previous epoch arrives.  The joining node must wait for the snapshot of the current epoch. */
static void test_a_snapshot_of_another_epoch_is_not_taken(void **state)
{
	json_t *early;

	(void)state;
	boot(3);
	w.missing_snapshots = node_bit(3);
	view(ALL);
	run_for(500);
	early = TAKE_PTR(w.snapshot);
	assert_non_null(early);
	(void)ask(describe("x"));
	assert_string_equal(description(1), "x");
	view(ALL);
	run_for(500);
	assert_non_null(w.snapshot);
	deliver(3, 1, early);
	w.missing_snapshots = 0;
	deliver(3, 1, w.snapshot);
	run_for(1000);
	assert_true(engine_is_ready(w.engine[3]));
	assert_string_equal(description(3), "x");
	check_equal();
	json_decref(early);
}

/* When a cluster forms, the snapshot may come after the next view, because the sponsor waits for tables of other nodes.  A node with this old
 * snapshot on its disk is not ready in the next epoch. */
static void test_ready_by_the_snapshot_of_this_epoch(void **state)
{
	json_t *late;

	(void)state;
	boot(3);
	w.missing_snapshots = node_bit(3);
	view(ALL);
	run_for(500);
	late = TAKE_PTR(w.snapshot);
	assert_non_null(late);
	w.stuck[3] = "epoch";
	view(ALL);
	run_for(500);
	deliver(3, 1, late);            /* written after the record of the next epoch */
	json_decref(late);
	w.missing_snapshots = 0;
	w.stuck[3] = "mark";
	work_disk(3);
	run_for(500);
	assert_non_null(w.snapshot);
	assert_string_equal(next_on_disk(3), "mark");
	finish_request(3);
	run_for(1000);
	assert_false(nodeset_has(cmm_membership(engine_cmm(w.engine[1]))->ready, 3));
	unstick(3);
	run_for(1000);
	assert_true(nodeset_has(cmm_membership(engine_cmm(w.engine[1]))->ready, 3));
	check_equal();
}

static size_t journal_entries_of_a_message(void)
{
	_cleanup_json_ json_t *m = message_write(&rgm_messages[RGM_DRAIN], &(struct rgm_drain) { .nodes = node_bit(2) });
	struct engine_update u;
	size_t entries;

	engine_deliver(w.engine[1], at(1), 2, m, &u);
	entries = json_array_size(u.journal);
	engine_update_done(&u);
	return entries;
}

/* Its sender repeats it in the next epoch, so the timeline would have it twice. */
static void test_a_message_between_epochs_is_not_in_the_journal(void **state)
{
	(void)state;
	w.log_stands = true;
	view(N12);
	assert_int_equal(journal_entries_of_a_message(), 0);
	w.log_stands = false;
	run_for(500);
	assert_int_equal(journal_entries_of_a_message(), 1);
}

/* ---- waiting for joining nodes; requests that outlive a president ---- */

/* Node 2 votes for a change and crashes before it has stored it.  Node 3 joins at that moment and must store the change instead.  Otherwise the
 * change would be acknowledged with one disk of three. */
static void test_a_joiner_is_awaited_for_what_waits(void **state)
{
	(void)state;
	w.stuck[2] = "commit";
	assert_string_equal(ask(describe("x")), "no answer");
	power_off(2);
	boot(3);
	w.stuck[3] = "mark";
	view(node_bit(1) | node_bit(3));
	run_for(1000);
	assert_int_equal(cmm_membership(engine_cmm(w.engine[1]))->members, node_bit(1) | node_bit(3));
	assert_null(w.answer);
	unstick(3);
	run_for(1000);
	assert_non_null(w.answer);
	assert_int_equal(ju_int(w.answer, "code", 1), 0);
}

/* The snapshot is on the disk of the joining node, but a later commit is not.  The answer must wait for that commit. */
static void test_a_joiner_does_not_speak_for_what_comes_later(void **state)
{
	(void)state;
	boot(3);
	w.stuck[3] = "mark";
	view(ALL);
	run_for(500);
	assert_string_equal(ask(describe("x")), "no answer");
	w.stuck[3] = "commit";
	work_disk(3);
	run_for(500);
	assert_null(w.answer);
	unstick(3);
	run_for(500);
	assert_non_null(w.answer);
	assert_int_equal(ju_int(w.answer, "code", 1), 0);
}

/* The node that sent the request sends it again to the next president. */
static void test_requests_outlive_the_president(void **state)
{
	(void)state;
	boot(3);
	view(ALL);
	run_for(1000);
	request(2, describe("x"));
	power_off(1);
	view(node_bit(2) | node_bit(3));
	run_for(1000);
	assert_non_null(w.answer);
	assert_int_equal(ju_int(w.answer, "code", 1), 0);
	assert_string_equal(description(3), "x");
}

static json_t *within(int64_t wait_ms, json_t *question)
{
	ju_set_int(question, "wait_ms", wait_ms);
	return question;
}

/* At their deadline the first request is being committed, and the second one waits for its turn. */
static void test_only_a_request_that_has_not_begun_is_withdrawn(void **state)
{
	(void)state;
	w.stuck[2] = "intent";
	request(1, within(300, describe("first")));
	run_for(50);
	request(2, within(300, describe("second")));
	run_for(400);
	assert_int_equal(ju_int(w.answer, "code", 0), OPS_WITHDRAWN);
	unstick(2);
	run_for(500);
	assert_int_equal(ju_int(w.answer, "code", 1), 0);
	assert_string_equal(description(2), "first");
}

/* The next president does not know what the last one has done for the request. */
static void test_a_repeated_request_is_not_withdrawn(void **state)
{
	(void)state;
	boot(3);
	view(ALL);
	run_for(1000);
	request(3, within(1, describe("x")));
	w.keep = "rgm.req";
	power_off(1);
	view(N23);
	run_for(1000);
	assert_int_not_equal(json_array_size(w.kept), 0);
	assert_null(json_object_get(json_array_get(w.kept, 0), "wait_ms"));
}

static void client_goes(uint32_t id)
{
	struct engine_update u;

	engine_client_gone(w.engine[id], at(id), 7, &u);
	take(id, &u);
}

/* A request to a crashed president is delivered late.  Its client is gone, so the next president must not carry it out. */
static void test_late_request_to_a_crashed_president(void **state)
{
	json_t *late;

	(void)state;
	boot(3);
	view(ALL);
	run_for(1000);
	request(3, describe("x"));
	late = json_deep_copy(json_array_get(w.log, json_array_size(w.log) - 1));
	assert_string_equal(ju_str(json_array_get(late, 1), "t", ""), "rgm.req");
	client_goes(3);
	power_off(1);
	view(node_bit(2) | node_bit(3));
	run_for(1000);
	deliver_to_all(late);
	run_for(500);
	assert_string_not_equal(description(2), "x");
	json_decref(late);
}

/* The request itself may crash each president, so it is sent to two presidents at most. */
static void test_a_request_ends_two_presidents_at_most(void **state)
{
	(void)state;
	boot(3);
	view(ALL);
	run_for(1000);
	request(3, describe("x"));
	power_off(1);
	w.stuck[2] = "intent";          /* the next president cannot finish it, either */
	view(node_bit(2) | node_bit(3));
	run_for(1000);
	assert_int_equal(cmm_membership(engine_cmm(w.engine[3]))->president, 2);
	assert_null(w.answer);
	boot(1);
	power_off(2);
	view(node_bit(1) | node_bit(3));
	run_for(1000);
	assert_non_null(w.answer);
	assert_int_equal(ju_int(w.answer, "code", 0), SCHA_ERR_FAIL);
	assert_non_null(strstr(ju_str(w.answer, "text", ""), "not given to a third one"));
	assert_string_equal(ask(describe("y")), "");
}

/* ---- formation ---- */

static void test_the_newest_copy_wins(void **state)
{
	(void)state;
	for (unsigned newer = 1; newer <= 2; newer++) {
		(void)world_done(NULL);
		make_world("1", node_bit(newer));
		for (uint32_t id = 1; id <= 2; id++)
			assert_string_equal(description(id), "newer");
		check_equal();
	}
}

/* ---- votes ---- */

static void test_votes(void **state)
{
	(void)state;
	assert_non_null(strstr(ask(ju_pack("{ss,ss}", "op", "node_maintain", "node", "n2")), "node n2 is up"));
	assert_non_null(strstr(ask(ju_pack("{ss,ss}", "op", "node_reset", "node", "n3")), "would lose its quorum"));
}

static void test_votes_are_those_in_force(void **state)
{
	(void)state;
	assert_int_equal(cmm_votes_possible(engine_cmm(w.engine[1])), 3);
	assert_string_equal(ask(ju_pack("{ss,ss}", "op", "node_maintain", "node", "n3")), "");
	for (uint32_t id = 1; id <= 2; id++)
		assert_int_equal(cmm_votes_possible(engine_cmm(w.engine[id])), 2);
}

/* The previous president has begun a change of votes.  It comes into force when the new president has already prepared its own change.  The new
 * change is then prepared again from the current table.  Both changes succeed. */
static void test_a_step_from_an_old_copy_is_made_anew(void **state)
{
	json_t *data = json_deep_copy(ccr_table(engine_ccr(w.engine[1]), "infrastructure"));
	_cleanup_json_ json_t *tables = ju_pack("{so}", "infrastructure", data);
	const struct table_commit commit = { .tx = "before", .tables = tables, .base = 1, .by = "root@n2", .cmd = "" };

	(void)state;
	ju_set_str(data, "cluster.nodes.1.properties.quorum_vote", "2");
	w.stuck[1] = w.stuck[2] = "intent";
	ju_push(w.log, ju_pack("[i,o]", 2, ccr_prepare_message(engine_ccr(w.engine[2]), &commit, 0)));
	run_for(10);
	assert_string_equal(ask(ju_pack("{ss,ss}", "op", "node_maintain", "node", "n3")), "no answer");
	unstick(1);
	unstick(2);
	run_for(500);
	assert_non_null(w.answer);
	assert_string_equal(ju_str(w.answer, "text", ""), "");
	for (uint32_t id = 1; id <= 2; id++) {
		assert_int_equal(cmm_votes(engine_cmm(w.engine[id]), 1), 2);
		assert_int_equal(cmm_votes(engine_cmm(w.engine[id]), 3), 0);
	}
}

#define T(fn) cmocka_unit_test_setup_teardown(fn, world, world_done)
#define T3(fn) cmocka_unit_test_setup_teardown(fn, world_of_three, world_done)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(test_equal_states_live), T(test_different_state_ends_the_member), T(test_only_the_president_compares),
		T(test_wall_clocks_are_compared),
		T(test_nothing_is_done_after_the_lease), T(test_no_goodbye_while_a_group_runs), T(test_a_joiner_starts_nothing_while_all_shut_down),
		T(test_nothing_counts_after_the_shutdown), T(test_votes),
		T3(test_what_comes_before_the_snapshot_counts),
		T3(test_ready_when_the_snapshot_is_on_the_disk), T3(test_joiner_needs_a_snapshot_of_each_epoch),
		T3(test_a_snapshot_of_another_epoch_is_not_taken), T3(test_ready_by_the_snapshot_of_this_epoch),
		T3(test_a_message_between_epochs_is_not_in_the_journal),
		T3(test_a_joiner_is_awaited_for_what_waits),
		T3(test_a_joiner_does_not_speak_for_what_comes_later), T3(test_requests_outlive_the_president),
		T3(test_only_a_request_that_has_not_begun_is_withdrawn), T3(test_a_repeated_request_is_not_withdrawn),
		T3(test_late_request_to_a_crashed_president), T3(test_a_request_ends_two_presidents_at_most),
		T3(test_the_newest_copy_wins), T3(test_votes_are_those_in_force), T3(test_a_step_from_an_old_copy_is_made_anew),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
