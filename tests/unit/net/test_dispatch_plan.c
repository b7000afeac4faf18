/* Which node gets which packets of a scalable service. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <arpa/inet.h>
#include <cmocka.h>

#include "base/buf.h"
#include "base/json.h"
#include "network/net/dispatch/plan.h"

struct weights { uint32_t of[DISPATCH_NODES + 1]; };

static uint32_t total(const struct weights *w)
{
	uint32_t sum = 0;

	for (uint32_t id = 1; id <= DISPATCH_NODES; id++)
		sum += w->of[id];
	return sum;
}

/* Shares follow the weights exactly, and a change moves hardly more than the buckets that have to move. */
static void test_buckets(void **state)
{
	static const struct { struct weights before, after; unsigned more; } rows[] = {          /* more: buckets that move without need */
		{ { { 0, 1, 1, 1 } }, { { 0, 1, 1, 0 } }, 80 },
		{ { { 0, 1, 2, 1 } }, { { 0, 1, 2, 1 } }, 0 },
		{ { { 0, 1, 1, 1 } }, { { 0, 1, 3, 2 } }, 250 },
		{ { { 0, 1 } }, { { 0, 1, 1, 1, 1, 1, 1, 1, 1 } }, 0 },
		{ { { 0, 1, 1, 1, 1, 1, 1, 1, 1 } }, { { 0, 1, 1, 1, 1, 0, 1, 1, 1 } }, 160 },
		{ { { 0, 0, 1000000, 1 } }, { { 0, 0, 0, 1 } }, 0 },
		{ { { 0 } }, { { 0 } }, 0 },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		uint8_t before[DISPATCH_BUCKETS], after[DISPATCH_BUCKETS];
		int has[DISPATCH_NODES + 1] = { 0 }, had[DISPATCH_NODES + 1] = { 0 };
		unsigned moved = 0, needed = 0;

		dispatch_fill(rows[i].before.of, before);
		dispatch_fill(rows[i].after.of, after);
		for (size_t b = 0; b < DISPATCH_BUCKETS; b++) {
			had[before[b]]++;
			has[after[b]]++;
			moved += before[b] != after[b];
		}
		for (uint32_t id = 1; id <= DISPATCH_NODES; id++) {
			double share = total(&rows[i].after) ? (double)rows[i].after.of[id] / total(&rows[i].after) * DISPATCH_BUCKETS : 0;

			if (abs(has[id] - (int)(share + 0.5)) > 1)
				fail_msg("row %zu: node %u has %d buckets instead of %.1f", i, id, has[id], share);
			needed += (unsigned)MAX(has[id] - had[id], 0);
		}
		if (moved > needed + rows[i].more)
			fail_msg("row %zu: %u buckets moved, but only %u had to", i, moved, needed);
	}
}

static void test_turns(void **state)
{
	const struct weights w = { { 0, 1, 2, 1 } };
	uint8_t turn[DISPATCH_TURNS];
	unsigned has[4] = { 0 };

	(void)state;
	dispatch_take_turns(w.of, turn);
	for (size_t i = 0; i < DISPATCH_TURNS; i++)
		has[turn[i]]++;
	assert_true(has[1] == DISPATCH_TURNS / 4 && has[2] == DISPATCH_TURNS / 2 && has[3] == DISPATCH_TURNS / 4);
	for (size_t i = 0; i + 4 <= DISPATCH_TURNS; i += 4)             /* everybody in each round */
		assert_int_equal(turn[i] + turn[i + 1] + turn[i + 2] + turn[i + 3], 1 + 2 + 2 + 3);
}

/* "10.0.0.5:80/6=0": this address, port and protocol lead to group 0. */
static void check_rows(const char *what, const struct dispatch_plan *plan, const char *want)
{
	_cleanup_(buf_done) struct buf b = { 0 };

	for (size_t i = 0; i < plan->row_count; i++) {
		const struct dispatch_service *s = &plan->rows[i].service;
		char text[INET6_ADDRSTRLEN];

		if (s->ip.word[2] == htonl(0xffff) && !s->ip.word[0])
			(void)inet_ntop(AF_INET, &s->ip.word[3], text, sizeof text);
		else
			(void)inet_ntop(AF_INET6, &s->ip, text, sizeof text);
		buf_printf(&b, "%s%s:%u/%u=%zu", b.len ? " " : "", text, ntohs(s->port), s->protocol, plan->rows[i].group);
	}
	if (!streq(b.len ? b.s : "", want))
		fail_msg("%s: %s", what, b.s);
}

static void test_services(void **state)
{
	static const struct { const char *what, *service, *rows; unsigned flags, own; } rows[] = {
		{ "plain", "'addresses':['host name www is 10.0.0.5'],'ports':'80/tcp,53/udp','policy':'LB_WEIGHTED'",
		  "10.0.0.5:80/6=0 10.0.0.5:53/17=0", DISPATCH_OPEN, 0 },
		{ "IPv6", "'addresses':['host name www is 10.0.0.5 and fd00::5'],'ports':'80/tcp,443/tcp6','here':true",
		  "10.0.0.5:80/6=0 10.0.0.5:443/6=0 fd00::5:80/6=0 fd00::5:443/6=0", DISPATCH_STICKY | DISPATCH_STRONG | DISPATCH_OPEN, 2 },
		{ "one port for one host name", "'addresses':['host name a is 10.0.0.5, host name b is 10.0.0.6'],'ports':'80/tcp/b,81/tcp'",
		  "10.0.0.5:81/6=0 10.0.0.6:80/6=0 10.0.0.6:81/6=0", DISPATCH_STICKY | DISPATCH_STRONG | DISPATCH_OPEN, 0 },
		{ "all ports", "'addresses':['host name www is 10.0.0.5'],'ports':'21/tcp','policy':'lb_sticky_wild','weak':true",
		  "10.0.0.5:21/6=0 10.0.0.5:0/0=0", DISPATCH_STICKY | DISPATCH_OPEN, 0 },
		{ "follow-up connections",
		  "'addresses':['host name www is 10.0.0.5'],'ports':'21/tcp','policy':'LB_STICKY','generic':true,'udp':true",
		  "10.0.0.5:21/6=0 10.0.0.5:0/0=0", DISPATCH_STICKY | DISPATCH_STRONG | DISPATCH_UDP | DISPATCH_OPEN, 0 },
		{ "no address known yet", "'addresses':[],'ports':'80/tcp','policy':'LB_WEIGHTED','round_robin':true", "",
		  DISPATCH_ROUND_ROBIN | DISPATCH_OPEN, 0 },
		{ "nonsense", "'addresses':['host name 300.1.1.1 is'],'ports':'0/tcp,x,80','policy':'LB_WEIGHTED'", "", DISPATCH_OPEN, 0 },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_free_ char *text = xasprintf("[{'name':'web','members':7,'weights':{'1':1,'2':0,'3':2},%s}]", rows[i].service);
		_cleanup_(dispatch_plan_freep) struct dispatch_plan *plan = NULL;
		json_t *services;

		for (char *c = text; *c; c++)
			*c = *c == '\'' ? '"' : *c;
		services = json_loads(text, 0, NULL);
		assert_non_null(services);
		plan = dispatch_plan_new(services, 3);
		json_decref(services);
		check_rows(rows[i].what, plan, rows[i].rows);
		assert_int_equal(plan->group_count, 1);
		if (plan->groups[0].map.flags != rows[i].flags || plan->own_count != rows[i].own)
			fail_msg("%s: flags %u, %zu own addresses", rows[i].what, plan->groups[0].map.flags, plan->own_count);
		assert_true(plan->groups[0].map.members == 3 && plan->groups[0].map.next == 1);
	}
}

/* Two resources want the same port: the first one has it.  More services than the kernel program has room for: the others are left out. */
static void test_limits(void **state)
{
	json_t *services = json_array();
	struct dispatch_plan *plan;

	(void)state;
	for (int i = 0; i < DISPATCH_GROUPS + 2; i++)
		ju_push(services, ju_pack("{ss,ss,s[s]}", "name", "x", "ports", "80/tcp", "addresses", "host name a is 10.0.0.5"));
	plan = dispatch_plan_new(services, 1);
	assert_int_equal(plan->group_count, DISPATCH_GROUPS);
	assert_int_equal(plan->row_count, 1);
	assert_int_equal(plan->rows[0].group, 0);
	dispatch_plan_free(plan);
	json_decref(services);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_buckets), cmocka_unit_test(test_turns), cmocka_unit_test(test_services), cmocka_unit_test(test_limits),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
