/* Finds and orders many records by their names, in a time that hardly grows faster than their number. */
#pragma once
#include "base/buf.h"

struct name_index {
	const void **sorted; /* borrowed records */
	size_t n, offset;
};

/* Of a list of records that have the member `name`. */
#define NAME_INDEX(list) name_index_new((list).v, (list).n, offsetof(typeof(**(list).v), name))
struct name_index name_index_new(const void *records, size_t n, size_t name_offset);
void name_index_done(struct name_index *index);
const void *name_index_find(const struct name_index *index, const char *name); /* NULL: there is none */

/* Appends the names that this one needs. */
typedef void needs_fn(const void *ctx, const char *name, struct strlist *ret);

/* Sorts the names so that each follows those that it needs; with users_first: precedes them.  Otherwise
 * they keep their order. */
void names_sort_by_needs(struct strlist *names, needs_fn *needs, const void *ctx, bool users_first);
