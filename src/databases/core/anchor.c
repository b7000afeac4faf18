#include "databases/core/anchor.h"

#include <inttypes.h>

#include "base/buf.h"

struct anchor anchor_parse(const char *text)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };
	int id, timeline, term;

	strlist_split(&parts, text, ":");
	if (parts.n != 3 || number_parse(parts.v[0], 1, INT32_MAX, &id) < 0 ||
	    number_parse(parts.v[1], 1, INT32_MAX, &timeline) < 0 ||
	    number_parse(parts.v[2], 0, INT32_MAX, &term) < 0)
		return (struct anchor){ 0 };
	return (struct anchor){ id, timeline, term };
}

char *anchor_format(struct anchor anchor)
{
	return xasprintf("%" PRId64 ":%" PRId64 ":%" PRId64, anchor.id, anchor.timeline, anchor.term);
}
