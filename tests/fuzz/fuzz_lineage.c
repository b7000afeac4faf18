/* libFuzzer target: any text as a history file.  The lineage must be the same after it is written and read
 * again, and the reader of WAL must understand the written file in the same way. */
#include <inttypes.h>

#include "base/buf.h"
#include "databases/backups/lineage.h"
#include "databases/engines/postgresql/wal.h"
#include "input.h"

#define MAJOR 1000

static char *format_history(const struct lineage *lineage)
{
	struct buf text = { 0 };

	for (size_t i = 0; i + 1 < lineage->n; i++)
		buf_printf(&text, "%" PRIu64 "\t" LSN_FORMAT "\tno reason\n", lineage->v[i].major,
			   LSN(lineage->v[i].end));
	return buf_take(&text);
}

/* As a server writes it: each major is higher than the one before, and ends later. */
static bool is_ordered(const struct lineage *lineage)
{
	for (size_t i = 1; i < lineage->n; i++)
		if (lineage->v[i].major <= lineage->v[i - 1].major ||
		    lineage->v[i].end <= lineage->v[i - 1].end)
			return false;
	return lineage->v[0].end > 0;
}

static void check_forks(const struct lineage *lineage, const char *history)
{
	for (size_t i = 0; i + 1 < lineage->n; i++) {
		struct branch branch = lineage->v[i];

		assert(lineage_has(lineage, branch.major, branch.end));
		assert(!lineage_has(lineage, branch.major, branch.end + 1));
		assert(lineage_major_at(lineage, branch.end - 1) == branch.major);
		assert(lineage_major_at(lineage, branch.end) == lineage->v[i + 1].major);
		assert(history_end_of(history, (uint32_t)branch.major) == branch.end);
	}
	assert(!lineage_has(lineage, MAJOR + 1, 0));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_free_ char *text = input_take_text(&(struct input){ data, size }), *history = NULL,
			    *restored = NULL;
	_cleanup_(lineage_done) struct lineage lineage = { 0 }, again = { 0 };

	lineage_parse(text, MAJOR, &lineage);
	assert(lineage_major(&lineage) == MAJOR && lineage_major_at(&lineage, LINEAGE_OPEN) == MAJOR);
	history = format_history(&lineage);
	restored = xasprintf("%s\n" LINEAGE_RESTORED "\n%s", text, history);
	lineage_parse(restored, MAJOR, &again);
	assert(again.n == lineage.n && memcmp(again.v, lineage.v, lineage.n * sizeof *lineage.v) == 0);
	if (is_ordered(&lineage))
		check_forks(&lineage, history);
	return 0;
}
