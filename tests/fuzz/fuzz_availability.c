/* libFuzzer target: any input as the lines of the record of availability.  What is accepted must be the same
 * after it is written and read again. */
#include "observe/availability/totals.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_(transitions_done) struct transitions first = { 0 }, again = { 0 };
	_cleanup_(buf_done) struct buf text = { 0 };
	_cleanup_json_ json_t *before = NULL, *after = NULL;

	(void)transitions_add_lines(&first, (const char *)data, size);
	transitions_write(&first, NULL, &text);
	assert(transitions_add_lines(&again, text.s, text.len) == 0);
	before = transitions_hashes(&first);
	after = transitions_hashes(&again);
	assert(json_equal(before, after));
	transitions_prune(&again, INT64_C(1800000000000));
	for (size_t i = 0; i < again.service_count; i++)
		json_decref(totals_of(&again.services[i], &(struct totals_query){ 0, INT64_C(1800000000000),
										  .wants_spans = true }));
	return 0;
}
