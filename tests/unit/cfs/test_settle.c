/* Which writes does a new server repeat, and in which order? */
#include "output_text.h"

#include "storage/cfs/settle.h"

static const struct { uint32_t node; struct cfs_message write; } told[] = {
	{ 1, { .kind = CFS_WRITE, .id = 1, .file = { 5 }, .number = 30 } },
	{ 2, { .kind = CFS_WRITE, .id = 2, .file = { 5 }, .number = 10 } },     /* node 1 knows that 20 is on the disk */
	{ 2, { .kind = CFS_TRUNCATE, .id = 3, .file = { 6 }, .number = 15 } },
	{ 1, { .kind = CFS_APPEND, .id = 4, .file = { 7 } } },                  /* carried out as 40, at offset 800 */
	{ 1, { .kind = CFS_APPEND, .id = 5, .file = { 7 } } },                  /* not carried out */
	{ 3, { .kind = CFS_WRITE, .id = 6, .file = { 5 }, .number = 25 } },     /* node 3 dies */
};

static void test_order(void **state)
{
	struct answers *answers = answers_new();
	struct settle *settle = settle_new(0x7, answers);
	struct cfs_message write;
	char text[200] = "";
	uint32_t node;

	(void)state;
	answers_add(answers, 1, 0, &(struct cfs_message){ .id = 4, .number = 40, .offset = 800 });
	for (size_t i = 0; i < ARRAY_SIZE(told); i++)
		settle_add(settle, told[i].node, &told[i].write);
	settle_committed(settle, 5, 20);
	settle_told(settle, 1);
	settle_told(settle, 2);
	assert_int_equal(settle_missing(settle), 0x4);
	settle_remove_node(settle, 3);
	assert_true(settle_heard_all(settle));
	while (settle_next(settle, &node, &write))
		snprintf(text + strlen(text), sizeof text - strlen(text), "%s%s %lu of node%u at %lu; ",
		         settle_is_committed(settle, &write) ? "not " : "", cfs_kind_names[write.kind], write.id, node, write.offset);
	assert_string_equal(text, "not write 2 of node2 at 0; truncate 3 of node2 at 0; write 1 of node1 at 0; write 4 of node1 at 800; ");
	settle_free(settle);
	answers_free(answers);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_order) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
