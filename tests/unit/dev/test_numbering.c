/* Device ids: what the nodes report, and what becomes of the table.  Each case is a story of reports and requests.
 *
 *   report  "n1 sda=ID/SIZE sdb=ID"         the disks that a node has now; the path of sda is /dev/sda unless "@PATH" follows
 *   table   "d1 n1:/dev/sda n2:/dev/sdb"    all disks, in order; "d1?" is unclaimed */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "core/cmm/cmm.h"
#include "core/dev/disktable.h"
#include "core/dev/message.h"
#include "core/dev/unclaimed.h"

#define A "naa.6001405aaaaaaaaa"
#define B "naa.6001405bbbbbbbbb"
#define C "naa.6001405ccccccccc"

enum action { END, REPORT, ADD, CLEAR, REPAIR, CHECK, DISCOVER, CLAIM, BY_HAND };
struct step { enum action action; const char *what, *want; };

static const struct { const char *name; struct step steps[12]; } stories[] = {
	{ "local disks and a shared one", {
		{ REPORT, "n1 sda=naa.5000c50000000001 sdb=" A, "" }, { REPORT, "n2 sda=naa.5000c50000000002 sdc=" A, "" },
		{ ADD, "", "d1 n1:/dev/sda | d2 n1:/dev/sdb n2:/dev/sdc | d3 n2:/dev/sda" }, { CHECK, "", "" } } },
	{ "disks get names by themselves, and keep them when they are claimed", {
		{ REPORT, "n2 sdc=" A, "" }, { DISCOVER, "", "d1? n2:/dev/sdc" }, { REPORT, "n1 sda=" B " sdb=" A, "" },
		{ DISCOVER, "", "d1? n1:/dev/sdb n2:/dev/sdc | d2? n1:/dev/sda" }, { CLAIM, "d2", "d1? n1:/dev/sdb n2:/dev/sdc | d2 n1:/dev/sda" },
		{ CLAIM, "", "d1 n1:/dev/sdb n2:/dev/sdc | d2 n1:/dev/sda" }, { DISCOVER, "", "d1 n1:/dev/sdb n2:/dev/sdc | d2 n1:/dev/sda" } } },
	{ "a claimed disk gets no new path by itself, because it would be fenced then", {
		{ REPORT, "n1 sda=" A, "" }, { CLAIM, "", "d1 n1:/dev/sda" }, { REPORT, "n2 sdb=" A, "" }, { DISCOVER, "", "d1 n1:/dev/sda" },
		{ REPORT, "n1 sda=" B, "" }, { DISCOVER, "", "d1 n1:/dev/sda" } } },
	{ "the name of an unclaimed disk does not pass to another one", {
		{ REPORT, "n1 sda=" A, "" }, { DISCOVER, "", "d1? n1:/dev/sda" }, { REPORT, "n1 sda=" B, "" }, { DISCOVER, "", "d2? n1:/dev/sda" },
		{ REPORT, "n1 sda=" B " sdb=" A, "" }, { DISCOVER, "", "d1? n1:/dev/sdb | d2? n1:/dev/sda" },
		{ REPORT, "n1 sda=" A, "" }, { CLAIM, "", "d1 n1:/dev/sda" } } },
	{ "unclaimed disks swap their paths", {
		{ REPORT, "n1 vda=serial.a vdb=serial.b", "" }, { DISCOVER, "", "d1? n1:/dev/vda | d2? n1:/dev/vdb" },
		{ REPORT, "n1 vda=serial.b vdb=serial.a", "" }, { DISCOVER, "", "d1? n1:/dev/vdb | d2? n1:/dev/vda" } } },
	{ "a disk that is added by hand", {
		{ REPORT, "n1 sda=" A " sdb=" B, "" }, { DISCOVER, "", "d1? n1:/dev/sda | d2? n1:/dev/sdb" },
		{ BY_HAND, "far", "far | d2? n1:/dev/sdb | d1? n1:/dev/sda" }, { DISCOVER, "", "far | d2? n1:/dev/sdb | d1? n1:/dev/sda" },
		{ BY_HAND, "d1", "far | d1 | d2? n1:/dev/sdb" }, { DISCOVER, "", "far | d1 | d3? n1:/dev/sda | d2? n1:/dev/sdb" } } },
	{ "a disk of another size is another disk", {
		{ REPORT, "n1 sda=" A "/1000", "" }, { REPORT, "n2 sda=" A "/2000", "" }, { ADD, "", "d1 n1:/dev/sda | d2 n2:/dev/sda" } } },
	{ "cloned machines", {
		{ REPORT, "n1 vda=serial.x", "" }, { REPORT, "n2 vda=serial.x", "" }, { ADD, "", "d1 n1:/dev/vda | d2 n2:/dev/vda" },
		{ CHECK, "", "d1 and d2 have the same serial number (serial.x); if they are one disk, run cldevice combine -d d1 d2" } } },
	{ "no identity at all", {
		{ REPORT, "n1 vda= vdb=", "" }, { REPORT, "n2 vda=", "" }, { ADD, "", "d1 n1:/dev/vda | d2 n1:/dev/vdb | d3 n2:/dev/vda" },
		{ CHECK, "", "" } } },
	{ "a disk without identity is known by its path alone", {
		{ REPORT, "n1 sda=", "" }, { ADD, "", "d1 n1:/dev/sda" }, { REPORT, "n1 sdb=", "" }, { ADD, "", "d1 n1:/dev/sda | d2 n1:/dev/sdb" },
		{ CHECK, "", "d1: n1 does not have it at /dev/sda any more; if that is right, run cldevice clear d1" },
		{ CLEAR, "", "d2 n1:/dev/sdb" } } },
	{ "names change at a boot", {
		{ REPORT, "n1 sda=" A " sdb=" B, "" }, { ADD, "", "d1 n1:/dev/sda | d2 n1:/dev/sdb" },
		{ REPORT, "n1 sda=" B " sdb=" A, "" }, { CHECK, "", "" }, { ADD, "", "d1 n1:/dev/sdb | d2 n1:/dev/sda" } } },
	{ "a new node", {
		{ REPORT, "n1 sda=" A, "" }, { ADD, "", "d1 n1:/dev/sda" }, { REPORT, "n2 sdq=" A, "" },
		{ CHECK, "", "/dev/sdq on n2 has no device id; cldevice populate gives it one" }, { ADD, "", "d1 n1:/dev/sda n2:/dev/sdq" } } },
	{ "a replaced disk", {
		{ REPORT, "n1 sda=" A "/1000", "" }, { REPORT, "n2 sdb=" A "/1000", "" }, { ADD, "", "d1 n1:/dev/sda n2:/dev/sdb" },
		{ REPAIR, "1 n1", "the disk at /dev/sda on n1 was not replaced" },
		{ REPORT, "n1 sda=" B "/1000", "" }, { ADD, "", "d1 n1:/dev/sda n2:/dev/sdb" },
		{ CHECK, "", "d1: the disk was replaced, /dev/sda on n1 is another one; cldevice repair d1 accepts it" },
		{ REPAIR, "1 n1", "/dev/sdb on n2 leads to another disk, " A ": check the cables" },
		{ REPORT, "n2 sdb=" B "/1000", "" }, { REPAIR, "1 n1", "" }, { CHECK, "", "" } } },
	{ "a replacement that does not fit", {
		{ REPORT, "n1 sda=" A "/1000 sdb=" C, "" }, { ADD, "", "d1 n1:/dev/sda | d2 n1:/dev/sdb" }, { REPORT, "n1 sda=" B "/999 sdb=" C, "" },
		{ REPAIR, "1 n1", "the new disk has 999 bytes, but the old one had 1000" }, { REPAIR, "1 n2", "d1 has no path on n2" },
		{ REPORT, "n1 sdb=" C, "" }, { REPAIR, "1 n1", "n1 does not have a disk at /dev/sda" } } },
	{ "gone disks", {
		{ REPORT, "n1 sda=" A " sdb=" B, "" }, { REPORT, "n2 sda=" A, "" }, { ADD, "", "d1 n1:/dev/sda n2:/dev/sda | d2 n1:/dev/sdb" },
		{ CLEAR, "", "d1 n1:/dev/sda n2:/dev/sda | d2 n1:/dev/sdb" }, { REPORT, "n1 sda=" A, "" },
		{ CHECK, "", "d2: n1 does not have it at /dev/sdb any more; if that is right, run cldevice clear d2" },
		{ CLEAR, "d1", "d1 n1:/dev/sda n2:/dev/sda | d2 n1:/dev/sdb" }, { CLEAR, "d2", "d1 n1:/dev/sda n2:/dev/sda" },
		{ REPORT, "n1 sdc=" C, "" }, { CLEAR, "", "d1 n2:/dev/sda" }, { ADD, "", "d1 n2:/dev/sda | d2 n1:/dev/sdc" } } },
	{ "another disk has moved to the path of a gone one", {
		{ REPORT, "n1 sda=" A " sdb=" B, "" }, { ADD, "", "d1 n1:/dev/sda | d2 n1:/dev/sdb" }, { REPORT, "n1 sda=" B, "" },
		{ ADD, "", "d1 n1:/dev/sda | d2 n1:/dev/sda" },
		{ CHECK, "", "d1: n1 does not have it at /dev/sda any more; if that is right, run cldevice clear d1" },
		{ CLEAR, "", "d2 n1:/dev/sda" }, { CHECK, "", "" } } },
	{ "a disk without identity swaps paths with another one, and back", {
		{ REPORT, "n1 sda=" A " sdb=", "" }, { ADD, "", "d1 n1:/dev/sda | d2 n1:/dev/sdb" }, { REPORT, "n1 sda= sdb=" A, "" },
		{ CLEAR, "", "d1 n1:/dev/sdb" }, { ADD, "", "d1 n1:/dev/sdb | d2 n1:/dev/sda" }, { REPORT, "n1 sda=" A " sdb=", "" },
		{ ADD, "", "d1 n1:/dev/sda | d2 n1:/dev/sda | d3 n1:/dev/sdb" }, { CLEAR, "", "d1 n1:/dev/sda | d3 n1:/dev/sdb" } } },
	{ "a disk that has moved or was replaced is not gone", {
		{ REPORT, "n1 sda=" A " sdb=" B, "" }, { ADD, "", "d1 n1:/dev/sda | d2 n1:/dev/sdb" },
		{ REPORT, "n1 sdb=" A " sdc=" B, "" }, { CLEAR, "", "d1 n1:/dev/sdb | d2 n1:/dev/sdc" },
		{ REPORT, "n1 sdb=" A " sdc=" C, "" }, { CLEAR, "", "d1 n1:/dev/sdb | d2 n1:/dev/sdc" } } },
	{ "a node that is down keeps its paths", {
		{ REPORT, "n1 sda=" A, "" }, { REPORT, "n2 sda=" A, "" }, { ADD, "", "d1 n1:/dev/sda n2:/dev/sda" }, { REPORT, "n2 down", "" },
		{ CLEAR, "", "d1 n1:/dev/sda n2:/dev/sda" }, { CHECK, "", "" } } },
	{ "two paths without multipath", {
		{ REPORT, "n1 sda=" A " sdb=" A, "" }, { ADD, "", "d1 n1:/dev/sda" },
		{ CHECK, "", "d1: n1 has a second path to it, /dev/sdb, but no multipath device; install multipath-tools" } } },
};

static struct { struct inventory *inventory; json_t *table, *infrastructure; } w;

static json_t *read_report(struct strlist *words)
{
	json_t *disks = json_array();

	for (size_t i = 1; i < words->n; i++) {
		_cleanup_(strlist_done) struct strlist parts = { 0 };
		_cleanup_free_ char *path = NULL;

		strlist_split(&parts, words->v[i], "=/");
		path = xasprintf("/dev/%s", parts.v[0]);
		ju_push(disks, ju_pack("{ss,ss,ss,ss,ss}", "name", parts.v[0], "path", path, "type", "scsi3", "id", parts.v[1], "size",
				       parts.n > 2 ? parts.v[2] : "1"));
	}
	return disks;
}

static void report(const char *text)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	uint32_t node = (uint32_t)(text[1] - '0');
	struct core_update u = { 0 };

	strlist_split(&words, text, " ");
	if (streq(words.v[1], "down")) {
		inventory_core.members(w.inventory, &(struct core_context) { 0 }, &(struct cmm_membership) { .members = ~node_bit(node) }, &u);
	} else {
		json_t *disks = read_report(&words), *json = message_write(&inventory_messages[DISK_REPORT], &(struct disk_report) { disks });
		const struct core_context c = { .self = 1 };
		struct message m;

		assert_int_equal(message_read(inventory_messages, node, json, &m, NULL), 1);
		inventory_core.message(w.inventory, &c, &m, &u);
		json_decref(json);
		json_decref(disks);
	}
}

static char *table_text(const json_t *table)
{
	struct buf b = { 0 };

	for (unsigned id = disktable_next(table, 0); id; id = disktable_next(table, id)) {
		buf_printf(&b, "%s%s%s", b.len ? " | " : "", disktable_get(table, id, DISK_NAME), disktable_is_unclaimed(table, id) ? "?" : "");
		FOR_EACH_NODE(node, disktable_nodes(table, w.infrastructure, id)) {
			const char *name = infra_node(w.infrastructure, node, NODE_NAME);

			buf_printf(&b, " %s:%s", name, disktable_path(table, id, name));
		}
	}
	return buf_take(&b);
}

static json_t *unclaimed;

static struct disk_tables tables(void) { return (struct disk_tables) { w.table, unclaimed, w.infrastructure }; }

static char *present_text(const struct numbering *n)
{
	_cleanup_json_ json_t *all = unclaimed_merge(tables());

	unclaimed_drop_gone(all, n);
	return table_text(all);
}

static void discover(void)
{
	json_t *next = unclaimed_discover(tables(), w.inventory);

	json_decref(unclaimed);
	unclaimed = next;
}

static void claim(const struct numbering *n, const char *only)
{
	json_t *goal = json_deep_copy(w.table);

	assert_int_equal(unclaimed_claim(goal, tables(), n, only, "me", NULL), 0);
	json_decref(w.table);
	w.table = goal;
}

/* Returns what is compared with the expectation; caller frees. */
static char *carry_out(const struct step *step)
{
	const struct numbering n = { w.inventory, w.infrastructure, ~(nodeset)0 };
	_cleanup_(strlist_done) struct strlist notes = { 0 };
	struct err err = { 0 };

	switch (step->action) {
	case REPORT:
		report(step->what);
		return xstrdup("");
	case ADD:
		assert_int_equal(numbering_add(w.table, &n, "me", &err), 0);
		return table_text(w.table);
	case CLEAR:
		numbering_clear(w.table, &n, *step->what ? step->what : NULL);
		return table_text(w.table);
	case REPAIR:
		(void)numbering_repair(w.table, &n, (unsigned)(step->what[0] - '0'), (uint32_t)(step->what[3] - '0'), &err);
		return xstrdup(err.text);
	case CHECK:
		numbering_check(w.table, &n, &notes);
		return strlist_join(&notes, "; ");
	case DISCOVER:
		discover();
		return present_text(&n);
	case CLAIM:
		claim(&n, *step->what ? step->what : NULL);
		return present_text(&n);
	case BY_HAND:
		disktable_set(w.table, disktable_free(w.table, w.infrastructure, (char[16]) { 0 }), DISK_NAME, step->what);
		return present_text(&n);
	case END:
		break;
	}
	return NULL;
}

static void test_stories(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(stories); i++) {
		w.inventory = inventory_new();
		w.table = json_object();
		w.infrastructure = ju_pack("{ss,ss}", "cluster.nodes.1.name", "n1", "cluster.nodes.2.name", "n2");
		for (const struct step *step = stories[i].steps; step->action != END; step++) {
			_cleanup_free_ char *is = carry_out(step);

			if (!streq(is, step->want))
				fail_msg("%s, step %zu: \"%s\" instead of \"%s\"", stories[i].name, (size_t)(step - stories[i].steps) + 1, is,
					 step->want);
		}
		inventory_free(w.inventory);
		json_decref(w.table);
		json_decref(TAKE_PTR(unclaimed));
		json_decref(w.infrastructure);
	}
}

/* The table has a limit, and says so. */
static void test_many_disks(void **state)
{
	const struct numbering n = { inventory_new(), ju_pack("{ss}", "cluster.nodes.1.name", "n1"), ~(nodeset)0 };
	json_t *table = json_object();
	struct buf text = { 0 };
	struct err err = { 0 };

	(void)state;
	w.inventory = (struct inventory *)n.inventory;
	buf_puts(&text, "n1");
	for (unsigned i = 0; i <= DISKS_MAX; i++)
		buf_printf(&text, " sd%u=naa.6001405000%06u", i, i);
	report(text.s);
	assert_int_equal(numbering_add(table, &n, "me", &err), -ENOSPC);
	assert_non_null(strstr(err.text, "1024 disks already"));
	assert_int_equal(disktable_next(table, DISKS_MAX - 1), DISKS_MAX);
	buf_done(&text);
	json_decref(table);
	json_decref((json_t *)n.infrastructure);
	inventory_free(w.inventory);
}

/* Discovery comes to an end at its limit, and goes on when disks are gone. */
static void test_many_unclaimed_disks(void **state)
{
	struct buf text = { 0 };
	unsigned rounds = 0;

	(void)state;
	w.inventory = inventory_new();
	w.table = json_object();
	w.infrastructure = ju_pack("{ss}", "cluster.nodes.1.name", "n1");
	buf_puts(&text, "n1");
	for (unsigned i = 0; i < UNCLAIMED_MAX + 5; i++)
		buf_printf(&text, " sd%u=naa.6001405000%06u", i, i);
	report(text.s);
	for (size_t before = SIZE_MAX; json_object_size(unclaimed) != before; rounds++) {
		before = json_object_size(unclaimed);
		discover();
	}
	assert_int_equal(rounds, UNCLAIMED_MAX / UNCLAIMED_BATCH + 1);
	assert_int_equal(disktable_next(unclaimed, UNCLAIMED_MAX - 1), UNCLAIMED_MAX);
	assert_int_equal(disktable_next(unclaimed, UNCLAIMED_MAX), 0);
	report("n1 sdx=" A);
	discover();
	assert_string_equal(disktable_path(unclaimed, 1, "n1"), "/dev/sdx");
	buf_done(&text);
	json_decref(TAKE_PTR(unclaimed));
	json_decref(w.table);
	json_decref(w.infrastructure);
	inventory_free(w.inventory);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_stories), cmocka_unit_test(test_many_disks),
					    cmocka_unit_test(test_many_unclaimed_disks) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
