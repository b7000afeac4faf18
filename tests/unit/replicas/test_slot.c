/* Which copies of a replication slot count, and how a replica tells them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "databases/engines/postgresql/slot.h"

#define SEGMENT 100
#define PHYSICAL(...)                       \
	{                                   \
		"feed", "", "", __VA_ARGS__ \
	}
#define LOGICAL(...)                                    \
	{                                               \
		"feed", "shop", "pgoutput", __VA_ARGS__ \
	}
#define MANY (SLOT_COPIES_MAX + 9)

static void only_a_usable_copy_is_good(void **state)
{
	static const struct {
		struct slot slot, copy;
		bool good;
	} cases[] = {
		{ PHYSICAL(.restart = 250), PHYSICAL(.restart = 120), true },
		{ PHYSICAL(.restart = 250), PHYSICAL(.restart = 299), true },
		{ PHYSICAL(.restart = 250), PHYSICAL(.restart = 300), false },
		{ PHYSICAL(.restart = 250), PHYSICAL(.restart = 0), false },
		{ PHYSICAL(.restart = 0), PHYSICAL(.restart = 0), true },
		{ PHYSICAL(.restart = 250), PHYSICAL(.restart = 120, .losing = true), false },
		{ PHYSICAL(.lost = true), PHYSICAL(.restart = 120), false },
		{ PHYSICAL(.restart = 250), LOGICAL(.restart = 120, .failover = true, .synced = true),
		  false },
		{ LOGICAL(.failover = true), LOGICAL(.failover = true, .synced = true), true },
		{ LOGICAL(.failover = false), LOGICAL(.failover = true, .synced = true), false },
		{ LOGICAL(.failover = true), LOGICAL(.failover = true), false },
		{ LOGICAL(.failover = true), LOGICAL(.failover = true, .synced = true, .temporary = true),
		  false },
		{ LOGICAL(.failover = true), LOGICAL(.failover = true, .synced = true, .lost = true), false },
		{ LOGICAL(.failover = true),
		  { "feed", "other", "pgoutput", .failover = true, .synced = true },
		  false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		assert_int_equal(slot_copy_is_good(&cases[i].slot, &cases[i].copy, SEGMENT), cases[i].good);
		assert_false(slot_copy_is_good(&cases[i].slot, NULL, SEGMENT));
	}
}

/* The replica has a good copy of each slot but one. */
static void check_marks(size_t count, size_t lacking)
{
	struct slot_marks all = { 0 }, good = { 0 };
	_cleanup_free_ char *text = NULL;
	struct slot slots[MANY];
	char names[MANY][16];

	for (size_t i = 0; i < count; i++) {
		text_printf(names[i], sizeof names[i], "feed%zu", i);
		slots[i] = (struct slot){ names[i], "", "" };
		slot_marks_add(&all, &slots[i]);
		if (i != lacking)
			slot_marks_add(&good, &slots[i]);
	}
	text = slot_marks_text(&good);
	assert_in_range(strlen(text), 1, 256);
	for (size_t i = 0; i < count; i++) {
		bool is_listed = i != lacking && i - (i > lacking) < SLOT_COPIES_MAX;

		assert_int_equal(slot_marks_have(text, &all, &slots[i]), lacking >= count || is_listed);
		assert_false(slot_marks_have("", &all, &slots[i]));
		assert_false(slot_marks_have("unknown", &all, &slots[i]));
	}
}

static void marks_never_claim_a_missing_copy(void **state)
{
	for (size_t count = 1; count <= MANY; count++)
		for (size_t lacking = 0; lacking <= count; lacking++)
			check_marks(count, lacking);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(only_a_usable_copy_is_good),
					    cmocka_unit_test(marks_never_claim_a_missing_copy) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
