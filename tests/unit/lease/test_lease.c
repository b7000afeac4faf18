/* The lease: which beats count as confirmed, and until when a node may act.  The rules are in src/core/lease/README.md. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/macros.h"
#include "core/lease/datagram.h"

#define MS     1000000ull
#define BEAT   50u
#define LEASE  350u
#define MARGIN 50u
#define START  (1000 * MS)

enum { NODES = 5 };
static struct lease node[NODES + 1];
static uint64_t now;

static struct lease_count count_of(uint64_t number, const uint32_t votes[NODES])
{
	struct lease_count count = { .number = number };
	uint32_t sum = 0;

	for (uint32_t id = 1; id <= NODES; id++) {
		count.node[id] = votes[id - 1];
		sum += votes[id - 1];
	}
	count.needed = sum / 2 + 1;
	return count;
}

static void stop_others(uint32_t id, uint64_t epoch, nodeset members)
{
	struct lease_members m = { .epoch = epoch, .members = members };

	for (uint32_t k = 1; k <= NODES; k++)
		m.incarnation[k] = 100 + k;
	lease_stop_others(&node[id], &m);
}

static void join(uint32_t id, uint64_t incarnation)
{
	lease_set(&node[id], now, &(struct lease_setting) { .incarnation = incarnation, .self = id, .nodes = 0x1f, .beat_ms = BEAT,
							    .lease_ms = LEASE, .margin_ms = MARGIN, .longest_ms = 700 });
}

/* All nodes are members of epoch 1 and act. */
static void world(const uint32_t votes[NODES])
{
	struct lease_count count = count_of(1, votes);

	now = START;
	for (uint32_t id = 1; id <= NODES; id++) {
		lease_init(&node[id], now);
		join(id, 100 + id);
		stop_others(id, 1, 0x1f);
		lease_recount(&node[id], now, &count);
	}
}

static bool carry(uint32_t from, uint32_t to)
{
	struct lease_beat beat = lease_beat_to(&node[from], to);

	return lease_receive(&node[to], now, &beat);
}

static void raise_lease(uint32_t id)
{
	struct lease_setting setting = node[id].setting;

	setting.beat_ms *= 10;
	setting.lease_ms *= 10;
	lease_set(&node[id], now, &setting);
}

/* Node 1 sends a beat to node 2.  True: it gets an answer at once. */
static bool is_answered(void)
{
	lease_begin_beat(&node[1], now);
	return carry(1, 2);
}

static void test_answers_at_once_while_the_lease_rises(void **state)
{
	(void)state;
	world((const uint32_t[NODES]) { 1, 1, 1, 1, 1 });
	assert_false(is_answered());
	raise_lease(2);
	assert_true(is_answered());             /* node 1 still has the short lease */
	assert_false(carry(1, 2));              /* the same beat on another link */
	raise_lease(1);
	assert_true(is_answered());             /* its first long lease must come before the short one ends */
	assert_false(is_answered());
}

static void test_an_answer_repeats_the_lease_of_its_beat(void **state)
{
	(void)state;
	world((const uint32_t[NODES]) { 1, 1, 1, 1, 1 });
	raise_lease(2);
	assert_true(is_answered());
	raise_lease(1);
	assert_false(carry(1, 2));              /* an answer of node 1, before its first long beat */
	assert_true(is_answered());
}

static void test_a_shorter_beat_counts_at_once(void **state)
{
	struct lease_setting setting;

	(void)state;
	world((const uint32_t[NODES]) { 1, 1, 1, 1, 1 });
	lease_begin_beat(&node[1], now);
	setting = node[1].setting;
	setting.beat_ms = 1;
	lease_set(&node[1], now, &setting);
	assert_true(lease_beat_due(&node[1], now + 1000000));
	assert_int_equal(lease_sent_ns(&node[1]), now);
}

/* Node 1 sends a beat, and the nodes in "by" confirm it at once. */
static void confirmed_beat(nodeset by)
{
	lease_begin_beat(&node[1], now);
	FOR_EACH_NODE(id, by) {
		(void)carry(1, id);
		lease_begin_beat(&node[id], now);
		(void)carry(id, 1);
	}
}

/* ---- the own lease ---- */

static const struct { uint32_t votes[NODES]; nodeset by; bool holds; } majorities[] = {
	{ { 1, 1, 0, 0, 0 }, 0x00, false }, { { 1, 1, 0, 0, 0 }, 0x02, true },
	{ { 1, 0, 0, 0, 0 }, 0x00, true },
	{ { 1, 1, 1, 0, 0 }, 0x02, true },  { { 1, 1, 1, 0, 0 }, 0x04, true },  { { 1, 1, 1, 0, 0 }, 0x18, false },
	{ { 1, 1, 1, 1, 0 }, 0x02, false }, { { 1, 1, 1, 1, 0 }, 0x06, true },
	{ { 1, 1, 1, 1, 1 }, 0x06, true },  { { 1, 1, 1, 1, 1 }, 0x10, false },
	{ { 1, 3, 1, 1, 1 }, 0x02, true },  { { 1, 3, 1, 1, 1 }, 0x0c, false },
	{ { 0, 1, 1, 1, 0 }, 0x02, false }, { { 0, 1, 1, 1, 0 }, 0x06, true },
};

static void test_majorities(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(majorities); i++) {
		world(majorities[i].votes);
		confirmed_beat(majorities[i].by);
		if (lease_until_ns(&node[1]) != (majorities[i].holds ? now + LEASE * MS : 0))
			fail_msg("row %zu", i);
	}
}

static const uint32_t three[NODES] = { 1, 1, 1, 0, 0 };

/* The lease begins when the beat is sent, however late the confirmation arrives.  A late confirmation never shortens it. */
static void test_counts_from_the_beat(void **state)
{
	struct lease_beat late;

	(void)state;
	world(three);
	confirmed_beat(0x02);
	late = lease_beat_to(&node[2], 1);
	now += 100 * MS;
	confirmed_beat(0x04);
	assert_int_equal(lease_until_ns(&node[1]), now + LEASE * MS);
	now += 10 * MS;
	(void)lease_receive(&node[1], now, &late);
	assert_int_equal(lease_until_ns(&node[1]), now - 10 * MS + LEASE * MS);
}

static void test_beats_that_confirm_nothing(void **state)
{
	static const struct { const char *what; struct lease_beat beat; } beats[] = {
		{ "an earlier life of this node",  { .from = 2, .to = 1, .incarnation = 102, .number = 9, .confirms_incarnation = 55,
						     .confirms = 1 } },
		{ "a beat that was never sent",    { .from = 2, .to = 1, .incarnation = 102, .number = 9, .confirms_incarnation = 101,
						     .confirms = 2 } },
		{ "sent to another node",          { .from = 2, .to = 3, .incarnation = 102, .number = 9, .confirms_incarnation = 101,
						     .confirms = 1 } },
		{ "from no node",                  { .from = 0, .to = 1, .incarnation = 102, .number = 9, .confirms_incarnation = 101,
						     .confirms = 1 } },
		{ "from a node without a setting", { .from = 9, .to = 1, .incarnation = 102, .number = 9, .confirms_incarnation = 101,
						     .confirms = 1 } },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(beats); i++) {
		world(three);
		lease_begin_beat(&node[1], now);
		(void)lease_receive(&node[1], now, &beats[i].beat);
		if (lease_until_ns(&node[1]))
			fail_msg("%s", beats[i].what);
	}
}

/* The votes of a device count only when all nodes that may have a key on it have confirmed. */
static void test_device(void **state)
{
	struct lease_count count = count_of(2, (const uint32_t[NODES]) { 1, 1, 0, 0, 0 });

	(void)state;
	count.device[1].votes = 1;
	count.device[1].keyed = 0x03;
	count.needed = 2;
	world(three);
	for (uint32_t id = 1; id <= 2; id++)
		lease_recount(&node[id], now, &count);
	confirmed_beat(0);
	assert_int_equal(lease_until_ns(&node[1]), 0);
	confirmed_beat(0x02);
	assert_int_equal(lease_until_ns(&node[1]), now + LEASE * MS);
	now += 100 * MS;
	count.number++;                         /* node 1 has taken the device, so only node 1 may have a key */
	count.device[1].keyed = 0x01;
	lease_recount(&node[1], now, &count);
	confirmed_beat(0);
	assert_int_equal(lease_until_ns(&node[1]), now + LEASE * MS);
}

/* ---- changes of the votes ---- */

static void test_a_new_count_waits_for_the_lease(void **state)
{
	struct lease_count next = count_of(2, (const uint32_t[NODES]) { 1, 1, 1, 1, 0 });
	uint64_t until;

	(void)state;
	world(three);
	confirmed_beat(0x02);
	lease_act(&node[1], true);
	until = lease_until_ns(&node[1]);
	lease_recount(&node[1], now, &next);         /* two nodes have confirmed, but the new votes need three */
	assert_int_equal(lease_report(&node[1], now).counted, 1);
	assert_int_equal(lease_until_ns(&node[1]), until);
	now += 50 * MS;
	confirmed_beat(0x02);                   /* the lease is renewed by the old votes */
	assert_int_equal(lease_until_ns(&node[1]), now + LEASE * MS);
	assert_false(lease_has_news(&node[1]));
	confirmed_beat(0x0a);
	assert_true(lease_has_news(&node[1]));
	assert_int_equal(lease_report(&node[1], now).counted, 2);
	now += 50 * MS;
	until = lease_until_ns(&node[1]);
	confirmed_beat(0x02);                   /* two confirmations are no longer enough */
	assert_int_equal(lease_until_ns(&node[1]), until);
}

/* From then on only the new votes count, even if they make the lease shorter. */
static void test_a_new_count_may_shorten_the_lease(void **state)
{
	struct lease_count next = count_of(2, (const uint32_t[NODES]) { 1, 0, 1, 0, 0 });

	(void)state;
	world(three);
	confirmed_beat(0x06);
	now += 50 * MS;
	confirmed_beat(0x02);
	lease_act(&node[1], true);
	lease_recount(&node[1], now, &next);         /* node 3 has confirmed only the first beat */
	assert_int_equal(lease_report(&node[1], now).counted, 2);
	assert_int_equal(lease_until_ns(&node[1]), now + (LEASE - 50) * MS);
}

static void test_new_votes_without_services(void **state)
{
	struct lease_count next = count_of(2, (const uint32_t[NODES]) { 1, 1, 1, 1, 0 });

	(void)state;
	world(three);
	lease_recount(&node[1], now, &next);
	assert_int_equal(lease_report(&node[1], now).counted, 2);
}

/* If no majority has confirmed the last beats, each further beat reports the nodes that have confirmed. */
static void test_silence_is_reported(void **state)
{
	(void)state;
	world(three);
	confirmed_beat(0x06);
	lease_act(&node[1], true);
	(void)lease_report(&node[1], now);
	for (unsigned beat = 1; beat <= 8; beat++) {
		now += BEAT * MS;
		confirmed_beat(0);
		assert_int_equal(lease_has_news(&node[1]), beat > LEASE_SILENT_BEATS);
		if (beat > LEASE_SILENT_BEATS)
			assert_int_equal(lease_report(&node[1], now).confirmers, 0x01);
		assert_false(lease_has_news(&node[1]));
	}
	confirmed_beat(0x08);                   /* node 4 has no vote */
	assert_int_equal(lease_report(&node[1], now).confirmers, 0x09);
	confirmed_beat(0x04);
	assert_false(lease_has_news(&node[1]));
	assert_int_equal(lease_report(&node[1], now).confirmers, 0);
}

/* ---- promises ---- */

static uint32_t promised(uint32_t by, uint32_t to) { return lease_report(&node[by], now).left_ms[to]; }

static void test_promises(void **state)
{
	(void)state;
	world(three);
	now += 2000 * MS;                       /* the promises from the start have ended */
	assert_int_equal(promised(2, 1), 0);
	confirmed_beat(0x02);
	assert_int_equal(promised(2, 1), LEASE + MARGIN + 1);
	assert_int_equal(promised(3, 1), 0);
	stop_others(2, 2, 0x06);                /* node 1 is no longer a member, so it gets no new promises */
	now += 100 * MS;
	confirmed_beat(0x02);
	assert_int_equal(promised(2, 1), LEASE + MARGIN + 1 - 100);
	assert_int_equal(lease_beat_to(&node[2], 1).confirms, 0);
	now += (LEASE + MARGIN - 100) * MS;
	assert_int_equal(promised(2, 1), 0);
}

/* Before a restart, failfastd may have given promises to any node.  So it starts with the longest promise to every node. */
static void test_promises_at_the_start(void **state)
{
	(void)state;
	world(three);
	now += 100 * MS;
	assert_int_equal(promised(2, 1), 601);
	assert_int_equal(promised(2, 5), 601);
	now += 600 * MS;
	assert_int_equal(promised(2, 1), 0);
}

/* A shorter takeover_time on this node does not shorten the lease that another node has requested, nor its margin (1 % and 37 ms). */
static void test_promise_covers_the_requested_lease(void **state)
{
	(void)state;
	world(three);
	now += 2000 * MS;
	lease_set(&node[1], now, &(struct lease_setting) { .incarnation = 101, .self = 1, .nodes = 0x1f, .beat_ms = BEAT, .lease_ms = 2000,
							   .margin_ms = MARGIN, .longest_ms = 700 });
	confirmed_beat(0x02);
	assert_int_equal(promised(2, 1), 2000 + 20 + 37 + 1);
	assert_int_equal(lease_until_ns(&node[1]), now + 2000 * MS);
}

/* After a reboot a node is no longer a member, so its beats are not confirmed until its clusterd joins again. */
static void test_another_life_is_not_confirmed(void **state)
{
	(void)state;
	world(three);
	now += 2000 * MS;
	join(1, 777);
	confirmed_beat(0x06);
	assert_int_equal(lease_until_ns(&node[1]), 0);
	assert_int_equal(promised(2, 1), 0);
	assert_int_equal(lease_heard_ns(&node[2], 1), 0);
}

/* clusterd leaves and starts again without a reboot.  Promises to other nodes stay in force, but old confirmations no longer count. */
static void test_leaving(void **state)
{
	(void)state;
	world(three);
	now += 2000 * MS;
	confirmed_beat(0x02);
	lease_leave(&node[2]);
	assert_false(lease_beat_due(&node[2], now + 1000 * MS));
	now += 50 * MS;
	(void)carry(1, 2);
	join(2, 778);
	assert_int_equal(promised(2, 1), LEASE + MARGIN + 1 - 50);
	assert_int_equal(lease_beat_to(&node[2], 1).confirms, 0);
}

/* ---- end of the lease ---- */

static void acting(nodeset by)
{
	world(three);
	confirmed_beat(by);
	lease_act(&node[1], true);
}

/* takeover_time is lowered between two beats.  One node has confirmed only the first beat, another one only the second. */
static void test_a_shorter_lease_cuts_the_earlier_beats(void **state)
{
	static const uint32_t all[NODES] = { 1, 1, 1, 1, 1 };

	(void)state;
	world(all);
	node[1].setting.lease_ms = 20 * LEASE;
	lease_begin_beat(&node[1], now);
	(void)carry(1, 2);
	(void)carry(2, 1);
	now += BEAT * MS;
	node[1].setting.lease_ms = LEASE;
	lease_begin_beat(&node[1], now);
	(void)carry(1, 3);
	(void)carry(3, 1);
	assert_int_equal(lease_until_ns(&node[1]), now + LEASE * MS);
}

static void test_the_end(void **state)
{
	char reason[LEASE_REASON_MAX];

	(void)state;
	acting(0x02);
	now += LEASE * MS - 1;
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_FINE);
	now++;
	assert_int_equal(lease_due_ns(&node[1]) <= now, true);
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_ASK);
	lease_begin_beat(&node[1], now);
	assert_true(lease_beat_to(&node[1], 2).urgent);
	now += 9 * MS;
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_FINE);
	now += 1 * MS;
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_OVER);
	assert_string_equal(reason, "Failfast: Aborting because no majority of the cluster has confirmed this node for 360 ms.");
}

/* If all machines were frozen at the same time, they all continue. */
static void test_an_urgent_beat_is_answered(void **state)
{
	char reason[LEASE_REASON_MAX];

	(void)state;
	acting(0x02);
	now += 5000 * MS;
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_ASK);
	lease_begin_beat(&node[1], now);
	assert_true(carry(1, 2));
	assert_false(carry(1, 2));              /* a duplicate gets no second answer */
	(void)carry(2, 1);
	now += 10 * MS;
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_FINE);
	assert_false(lease_beat_to(&node[1], 2).urgent);
	/* Nodes in an epoch without node 1 do not answer it. */
	stop_others(2, 2, 0x06);
	stop_others(3, 2, 0x06);
	now += 5000 * MS;
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_ASK);
	lease_begin_beat(&node[1], now);
	assert_false(carry(1, 2));
	(void)carry(2, 1);
	now += 10 * MS;
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_OVER);
}

/* The other nodes wait until their promises have ended.  This node must end before that. */
static void test_it_gives_up_before_the_promises_end(void **state)
{
	char reason[LEASE_REASON_MAX];

	(void)state;
	acting(0x02);
	now += (LEASE + MARGIN - 20) * MS;
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_ASK);
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_OVER);
}

/* The lease continues to run while a machine is suspended, and its promises do not end earlier. */
static void test_suspended(void **state)
{
	char reason[LEASE_REASON_MAX];

	(void)state;
	acting(0x02);
	now += 10 * MS;
	lease_slept(&node[1], 3600 * 1000 * MS);
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_ASK);
	lease_begin_beat(&node[1], now);
	(void)carry(1, 2);
	(void)carry(2, 1);
	assert_int_equal(lease_until_ns(&node[1]), now + LEASE * MS);
	assert_int_equal(lease_judge(&node[1], now, reason), LEASE_FINE);
}

/* ---- datagrams ---- */

/* ---- parking ---- */

#define GRACE 2000u

static void set_grace(uint32_t id, uint32_t grace_ms)
{
	struct lease_setting setting = node[id].setting;

	setting.grace_ms = grace_ms;
	lease_set(&node[id], now, &setting);
}

static enum lease_verdict judge_at(uint64_t at)
{
	char reason[LEASE_REASON_MAX];

	now = at;
	return lease_judge(&node[1], now, reason);
}

/* Node 1 acts with this load, and has just been confirmed with a grace. */
static void parking_world(enum lease_load load)
{
	world(three);
	now += 5000 * MS;
	set_grace(1, GRACE);
	lease_set_load(&node[1], load);
	confirmed_beat(0x02);
	lease_act(&node[1], true);
}

static void test_what_the_end_of_the_lease_means(void **state)
{
	static const struct { enum lease_load load; enum lease_verdict at_end, at_deadline; bool has_deadline; } rows[] = {
		{ LEASE_LOAD_NONE, LEASE_PARKED, LEASE_PARKED, false },
		{ LEASE_LOAD_DATA, LEASE_PARKED, LEASE_ASK, true },
		{ LEASE_LOAD_UNPARKABLE, LEASE_ASK, LEASE_OVER, true },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		uint64_t end;

		parking_world(rows[i].load);
		end = now + LEASE * MS;
		assert_int_equal(lease_deadline_ns(&node[1]), rows[i].has_deadline ? end + GRACE * MS : 0);
		assert_int_equal(judge_at(end - 1), LEASE_FINE);
		assert_int_equal(judge_at(end), rows[i].at_end);
		assert_int_equal(judge_at(end + GRACE * MS), rows[i].at_deadline);
		assert_int_equal(judge_at(end + (GRACE + 10) * MS), rows[i].has_deadline ? LEASE_OVER : LEASE_PARKED);
	}
}

/* Rule 14. */
static void test_the_deadline_stays_while_a_node_undoes(void **state)
{
	uint64_t deadline;

	(void)state;
	parking_world(LEASE_LOAD_DATA);
	deadline = lease_deadline_ns(&node[1]);
	lease_begin_undo(&node[1]);
	assert_int_equal(lease_deadline_ns(&node[1]), deadline);
	assert_int_equal(lease_due_ns(&node[1]), deadline);
	assert_int_equal(judge_at(deadline - 1), LEASE_FINE);
	assert_int_equal(judge_at(deadline), LEASE_OVER);
	lease_undone(&node[1]);
	assert_int_equal(judge_at(deadline), LEASE_FINE);

	parking_world(LEASE_LOAD_NONE);
	lease_begin_undo(&node[1]);
	assert_int_equal(lease_deadline_ns(&node[1]), 0);
}

static void test_a_parked_node_goes_on(void **state)
{
	(void)state;
	parking_world(LEASE_LOAD_DATA);
	(void)lease_report(&node[1], now);
	assert_int_equal(judge_at(now + 1000 * MS), LEASE_PARKED);
	assert_true(lease_has_news(&node[1]) && lease_beat_to(&node[1], 2).urgent);
	assert_int_equal(lease_report(&node[1], now).resumes, 0);
	confirmed_beat(0x04);
	assert_int_equal(judge_at(now), LEASE_FINE);
	assert_true(lease_has_news(&node[1]) && !lease_is_parked(&node[1]));
	assert_int_equal(lease_report(&node[1], now).resumes, 1);
}

static void test_a_longer_grace_must_be_promised_first(void **state)
{
	(void)state;
	parking_world(LEASE_LOAD_DATA);
	set_grace(1, 2 * GRACE);
	lease_begin_beat(&node[1], now);
	(void)carry(2, 1);              /* confirms the beat before */
	assert_int_equal(lease_deadline_ns(&node[1]), now + (LEASE + GRACE) * MS);
	confirmed_beat(0x02);
	assert_int_equal(lease_deadline_ns(&node[1]), now + (LEASE + 2 * GRACE) * MS);
	set_grace(1, 0);
	assert_false(lease_parks(&node[1]));
}

static void test_the_promise_covers_the_grace(void **state)
{
	struct lease_setting setting;

	(void)state;
	parking_world(LEASE_LOAD_DATA);
	assert_int_equal(lease_report(&node[2], now).held_ms[1], LEASE + MARGIN + GRACE + GRACE / 100 + 1);
	assert_int_equal(lease_report(&node[2], now).held_ms[3], 0);
	setting = node[2].setting;
	setting.longest_grace_ms = GRACE;
	lease_init(&node[2], now);
	lease_set(&node[2], now, &setting);
	assert_int_equal(lease_report(&node[2], now).held_ms[3], 700 + GRACE + GRACE / 100 + 1);
}

static void test_a_parked_node_keeps_its_votes(void **state)
{
	const struct lease_count alone = count_of(2, (const uint32_t[NODES]) { 1 });
	struct lease_count with_device = count_of(3, three);

	(void)state;
	parking_world(LEASE_LOAD_NONE);
	now += 1000 * MS;
	lease_begin_beat(&node[1], now);
	lease_recount(&node[1], now, &alone);
	assert_int_equal(judge_at(now), LEASE_PARKED);
	with_device.device[1].votes = 1;
	with_device.device[1].keyed = 0x01;
	lease_recount(&node[1], now, &with_device);
	assert_int_equal(judge_at(now), LEASE_FINE);
}

static void test_datagram(void **state)
{
	const struct lease_beat beat = { .from = 3, .to = 64, .incarnation = 0x0102030405060708, .number = 77, .lease_ms = 354, .urgent = true,
					 .grace_ms = 9564, .confirms_incarnation = UINT64_MAX, .confirms = 5 };
	uint8_t secret[LEASE_KEY_BYTES] = "a secret of this cluster", data[LEASE_DATAGRAM_BYTES + 1] = { 0 }, long_one[LEASE_LONG_BYTES] = { 0 };
	uint8_t again[LEASE_DATAGRAM_BYTES + 1] = { 0 };
	struct lease_key key, other;
	struct lease_beat back = { 0 };

	(void)state;
	lease_key_set(&key, secret);
	secret[0]++;
	lease_key_set(&other, secret);
	lease_encode(&key, &beat, data);
	assert_true(lease_decode(&key, data, LEASE_DATAGRAM_BYTES, &back));
	lease_encode(&key, &back, again);
	assert_memory_equal(again, data, sizeof data);
	assert_true(back.number == 77 && back.lease_ms == 354 && back.grace_ms == 9564 && back.urgent && back.confirms == 5);
	assert_false(lease_decode(&other, data, LEASE_DATAGRAM_BYTES, &back));
	assert_false(lease_decode(&key, data, LEASE_DATAGRAM_BYTES + 1, &back));
	assert_false(lease_decode(&key, data, LEASE_DATAGRAM_BYTES - 1, &back));
	assert_false(lease_decode(&key, data, 0, &back));
	for (size_t i = 0; i < LEASE_DATAGRAM_BYTES; i++) {
		data[i] ^= 1;
		if (lease_decode(&key, data, LEASE_DATAGRAM_BYTES, &back))
			fail_msg("byte %zu was changed", i);
		data[i] ^= 1;
	}
	assert_true(lease_decode(&key, data, LEASE_DATAGRAM_BYTES, &back));
	memcpy(long_one, data, LEASE_DATAGRAM_BYTES);
	assert_true(lease_decode(&key, long_one, LEASE_LONG_BYTES, &back));
	assert_false(lease_decode(&key, long_one, LEASE_LONG_BYTES - 1, &back));
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_majorities), cmocka_unit_test(test_counts_from_the_beat), cmocka_unit_test(test_beats_that_confirm_nothing),
		cmocka_unit_test(test_device), cmocka_unit_test(test_a_new_count_waits_for_the_lease),
		cmocka_unit_test(test_a_new_count_may_shorten_the_lease),
		cmocka_unit_test(test_new_votes_without_services), cmocka_unit_test(test_silence_is_reported),
		cmocka_unit_test(test_promises), cmocka_unit_test(test_promises_at_the_start),
		cmocka_unit_test(test_promise_covers_the_requested_lease), cmocka_unit_test(test_a_shorter_lease_cuts_the_earlier_beats),
		cmocka_unit_test(test_another_life_is_not_confirmed), cmocka_unit_test(test_leaving), cmocka_unit_test(test_the_end),
		cmocka_unit_test(test_an_urgent_beat_is_answered), cmocka_unit_test(test_it_gives_up_before_the_promises_end),
		cmocka_unit_test(test_suspended), cmocka_unit_test(test_datagram),
		cmocka_unit_test(test_what_the_end_of_the_lease_means), cmocka_unit_test(test_the_deadline_stays_while_a_node_undoes),
		cmocka_unit_test(test_a_parked_node_goes_on),
		cmocka_unit_test(test_a_longer_grace_must_be_promised_first), cmocka_unit_test(test_the_promise_covers_the_grace),
		cmocka_unit_test(test_a_parked_node_keeps_its_votes), cmocka_unit_test(test_answers_at_once_while_the_lease_rises),
		cmocka_unit_test(test_an_answer_repeats_the_lease_of_its_beat), cmocka_unit_test(test_a_shorter_beat_counts_at_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
