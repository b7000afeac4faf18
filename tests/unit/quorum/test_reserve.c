/* SCSI-2 reservations on a simulated disk.  Node 1 sends the commands. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/quorum/reserve.h"

enum quirk {
	PLAIN,
	STRICT,	     /* RELEASE of another node is a conflict */
	NO_RESERVE,  /* knows neither RESERVE nor RELEASE */
	NO_RESET,    /* the reset fails */
	DEAF_RESET,  /* the reset succeeds, but the reservation stays */
	SCSI3_EMPTY, /* has persistent reservations, too, and no key */
	SCSI3_KEY,
	SILENT
};

struct target {
	unsigned holder, resets;
	enum quirk quirk;
	bool attention;
};

static void check_condition(struct pr_command *c, uint8_t key)
{
	c->status = 2;
	c->sense_key = key;
}

static int target_command(void *ctx, struct pr_command *c, struct err *err)
{
	struct target *t = ctx;
	uint8_t opcode = c->cdb[0];

	assert_int_equal(pr_cdb_bytes(c), opcode == 0x5e ? 10 : 6);
	if (t->quirk == SILENT)
		return err_set(err, -EIO, "no answer");
	if (t->attention) {
		t->attention = false;
		check_condition(c, 6);
	} else if (opcode == 0x5e && (t->quirk == SCSI3_EMPTY || t->quirk == SCSI3_KEY)) {
		c->data[7] = t->quirk == SCSI3_KEY ? 8 : 0;
		c->got = 16;
	} else if (opcode == 0x5e || (opcode && t->quirk == NO_RESERVE)) {
		check_condition(c, 5);
	} else if (t->holder == 2) {
		c->status = opcode == 0x17 && t->quirk != STRICT ? 0 : 0x18;
	} else if (opcode) {
		assert_in_range(opcode, 0x16, 0x17);
		t->holder = opcode == 0x16;
	}
	return 0;
}

static int target_reset(void *ctx, struct err *err)
{
	struct target *t = ctx;

	t->resets++;
	if (t->quirk == NO_RESET)
		return err_set(err, -EIO, "cannot reset it");
	t->holder = t->quirk == DEAF_RESET ? t->holder : 0;
	t->attention = true;
	return 0;
}

enum outcome { IN, OUT, PREEMPTED, FAILS };

static const struct row {
	struct quorum_request request;
	unsigned holder;
	enum quirk quirk;
	enum outcome outcome;
	unsigned then_holder, resets;
	const char *text;
} rows[] = {
	{ { QOP_TAKE, .protect = true }, 0, PLAIN, IN, 1, 0, "" },
	{ { QOP_TAKE, .protect = true }, 1, PLAIN, IN, 1, 0, "" },
	{ { QOP_TAKE, .protect = true }, 2, PLAIN, IN, 1, 1, "" },
	{ { QOP_TAKE, .protect = true }, 2, NO_RESET, FAILS, 2, 1, "disk: cannot reset it" },
	{ { QOP_TAKE, .protect = true }, 2, DEAF_RESET, FAILS, 2, 1, "still reserved after a reset" },
	{ { QOP_TAKE, .protect = true }, 0, NO_RESERVE, FAILS, 0, 0, "does not support SCSI-2" },
	{ { QOP_TAKE, .protect = true }, 0, SILENT, FAILS, 0, 0, "no answer" },
	{ { QOP_TAKE }, 0, PLAIN, IN, 0, 0, "" },
	{ { QOP_TAKE }, 2, PLAIN, PREEMPTED, 2, 0, "reserved by another node" },

	{ { QOP_CHECK }, 0, PLAIN, IN, 0, 0, "" },
	{ { QOP_CHECK }, 1, PLAIN, IN, 1, 0, "" },
	{ { QOP_CHECK }, 2, PLAIN, OUT, 2, 0, "" },
	{ { QOP_CHECK }, 2, SILENT, FAILS, 2, 0, "no answer" },
	{ { QOP_CHECK, .protect = true }, 0, PLAIN, IN, 1, 0, "" },
	{ { QOP_CHECK, .protect = true }, 2, PLAIN, OUT, 2, 0, "" },

	{ { QOP_REGISTER }, 1, PLAIN, IN, 0, 0, "" },
	{ { QOP_REGISTER }, 2, PLAIN, PREEMPTED, 2, 0, "" },
	{ { QOP_REGISTER }, 2, STRICT, PREEMPTED, 2, 0, "" },
	{ { QOP_REGISTER, .force = true }, 1, PLAIN, IN, 0, 0, "" },
	{ { QOP_REGISTER, .force = true }, 2, STRICT, IN, 0, 1, "" },
	{ { QOP_SCRUB }, 1, PLAIN, IN, 0, 0, "" },
	{ { QOP_SCRUB, .force = true }, 2, PLAIN, PREEMPTED, 2, 0, "" },

	{ { QOP_PREPARE }, 0, PLAIN, IN, 0, 0, "" },
	{ { QOP_PREPARE }, 0, SCSI3_EMPTY, IN, 0, 0, "" },
	{ { QOP_PREPARE }, 0, SCSI3_KEY, FAILS, 0, 0, "has SCSI-3 keys" },
	{ { QOP_PREPARE }, 0, NO_RESERVE, FAILS, 0, 0, "does not support SCSI-2" },
	{ { QOP_PREPARE }, 2, PLAIN, FAILS, 2, 0, "reserved by another machine" },
	{ { QOP_PREPARE, .force = true }, 2, PLAIN, IN, 0, 1, "" },
};

static void test_operations(void **state)
{
	static const enum quorum_result results[] = {
		[IN] = QUORUM_OK, [OUT] = QUORUM_OK, [PREEMPTED] = QUORUM_PREEMPTED, [FAILS] = QUORUM_ERROR
	};
	static const struct quorum_cluster cluster = { .self = 1 };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct row *row = &rows[i];
		struct target t = { .holder = row->holder, .quirk = row->quirk };
		struct quorum_answer a;

		reserve_run(&(struct pr_device){ &cluster, "disk", target_command, &t, target_reset },
			    &row->request, &a);
		if (a.result != results[row->outcome] || a.has_keys != (row->outcome != FAILS) ||
		    a.keys != (row->outcome == IN ? node_bit(1) : 0) || t.holder != row->then_holder ||
		    t.resets != row->resets || !strstr(a.err.text, row->text))
			fail_msg("row %zu: %s, holder %u, %u resets: %s", i, quorum_result_names[a.result],
				 t.holder, t.resets, a.err.text);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = { cmocka_unit_test(test_operations) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
