/* The named values that an agent publishes with its status. */
#include "rgm_world.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/shapes/cluster.h"

#define STATUS(more) "{'op':'status','rg':'g','rs':'a','status':'OK','msg':''" more "}"

static void begin(void)
{
	world_new(2, "g: a svc");
	world_settle();
}

static void set_status(const char *request)
{
	assert_int_equal(world_ask_text(1, request).code, 0);
}

/* want NULL: the status has no values. */
static void expect_values(uint32_t node, const char *want)
{
	_cleanup_json_ json_t *json = rgm_status(world_rgm(node)), *wanted = want ? world_json(want) : NULL;
	_cleanup_shape_ const struct status_reply *status = status_reply_read(json);
	const json_t *values = status->groups.v[0]->resources.v[0]->values;

	assert_true(wanted ? json_equal(values, wanted) : !values);
}

static void test_values_are_replaced_kept_and_cleared(void **state)
{
	static const struct {
		const char *request, *values;
	} steps[] = {
		{ STATUS(""), NULL },
		{ STATUS(",'values':{'x':'1','y':'2'}"), "{'x':'1','y':'2'}" },
		{ STATUS(""), "{'x':'1','y':'2'}" },
		{ STATUS(",'found':'f','values':{'y':'3'}"), "{'y':'3'}" },
		{ STATUS(",'found':'f'"), NULL },
		{ STATUS(",'values':{'x':''}"), "{'x':''}" },
		{ STATUS(",'values':{}"), NULL },
	};

	begin();
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		set_status(steps[i].request);
		expect_values(1, steps[i].values);
		expect_values(2, steps[i].values);
	}
}

static void test_a_joiner_gets_the_values(void **state)
{
	begin();
	world_crash(2);
	world_dead(2);
	world_settle();
	set_status(STATUS(",'values':{'x':'1'}"));
	world_boot(2);
	world_settle();
	expect_values(2, "{'x':'1'}");
	world_check_equal();
}

static void note_fingerprint(void *ctx, const char *name, uint64_t fingerprint)
{
	*(uint64_t *)ctx = fingerprint;
}

static uint64_t fingerprint_now(void)
{
	uint64_t fingerprint = 0;

	(void)rgm_changed_groups(world_rgm(1), 0, note_fingerprint, &fingerprint);
	return fingerprint;
}

/* Members of the last release compare the digest, too.  Watchers must see each change. */
static void test_values_count_in_the_fingerprint_but_not_in_the_digest(void **state)
{
	uint64_t digest, without, with;

	begin();
	set_status(STATUS(""));
	digest = rgm_digest(world_rgm(1));
	without = fingerprint_now();
	set_status(STATUS(",'values':{'x':'1'}"));
	with = fingerprint_now();
	set_status(STATUS(",'values':{'x':'2'}"));
	assert_true(with != without && with != fingerprint_now());
	assert_true(digest == rgm_digest(world_rgm(1)));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(test_values_are_replaced_kept_and_cleared, world_done),
		cmocka_unit_test_teardown(test_a_joiner_gets_the_values, world_done),
		cmocka_unit_test_teardown(test_values_count_in_the_fingerprint_but_not_in_the_digest,
					  world_done),

	};

	return cmocka_run_group_tests_name("rgm-values", tests, NULL, NULL);
}
