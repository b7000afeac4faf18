/* libFuzzer target: any input as the answer of each server, as the address of a page, and as a dfstab. */
#include "servers/dfstab.h"
#include "servers/protocol.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_free_ char *text = xstrndup(size ? (const char *)data : "", size);
	_cleanup_(exports_done) struct exports exports = { 0 };
	_cleanup_(page_done) struct page page = { 0 };

	for (int id = PROTOCOL_NONE + 1; id < PROTOCOL_COUNT; id++) {
		struct err why = { 0 };
		enum health health = protocols[id].judge(data, size, &why);

		assert(health <= HEALTH_GOOD || (why.text[0] && !strpbrk(why.text, "\r\n\033")));
		if (protocols[id].reply)
			assert(protocols[id].reply(data, size, (uint8_t[REPLY_MAX]) { 0 }) <= REPLY_MAX);
	}
	if (page_parse(text, &page, NULL) == 0)
		assert(page.port > 0 && !strpbrk(text, " \r\n"));
	if (dfstab_translate(text, &exports, NULL) == 0)
		assert(!strpbrk(exports.kernel.s, "\"';{}$`\\"));
	return 0;
}
