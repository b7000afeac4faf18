#include "cmd/common/by_name.h"

#include "base/json.h"

static const char *name_at(const void *record, size_t offset)
{
	return *(const char *const *)((const char *)record + offset);
}

static int compare_records(const void *a, const void *b, void *offset)
{
	return strcmp(name_at(*(const void *const *)a, *(size_t *)offset),
		      name_at(*(const void *const *)b, *(size_t *)offset));
}

struct name_index name_index_new(const void *records, size_t n, size_t name_offset)
{
	struct name_index index = { .sorted = xcalloc(n + 1, sizeof(void *)), .n = n, .offset = name_offset };

	if (n)
		memcpy(index.sorted, records, n * sizeof(void *));
	qsort_r(index.sorted, n, sizeof(void *), compare_records, &name_offset);
	return index;
}

void name_index_done(struct name_index *index)
{
	free(index->sorted);
	*index = (struct name_index){ 0 };
}

const void *name_index_find(const struct name_index *index, const char *name)
{
	for (size_t low = 0, high = index->n; low < high;) {
		size_t middle = (low + high) / 2;
		int order = strcmp(name, name_at(index->sorted[middle], index->offset));

		if (!order)
			return index->sorted[middle];
		if (order < 0)
			high = middle;
		else
			low = middle + 1;
	}
	return NULL;
}

struct item {
	size_t *followers, follower_count;
	size_t waits; /* for so many items */
	bool is_placed;
};

static void put_before(struct item *items, size_t first, size_t second)
{
	struct item *item = &items[first];

	item->followers = xrealloc(item->followers, (item->follower_count + 1) * sizeof *item->followers);
	item->followers[item->follower_count++] = second;
	items[second].waits++;
}

static struct item *link_items(const struct strlist *names, needs_fn *needs, const void *ctx,
			       bool users_first)
{
	struct item *items = xcalloc(names->n + 1, sizeof *items);
	_cleanup_json_ json_t *places = json_object();

	for (size_t i = 0; i < names->n; i++)
		ju_set_int(places, names->v[i], (int64_t)i);
	for (size_t i = 0; i < names->n; i++) {
		_cleanup_(strlist_done) struct strlist needed = { 0 };

		needs(ctx, names->v[i], &needed);
		for (size_t k = 0; k < needed.n; k++) {
			size_t other = (size_t)ju_int(places, needed.v[k], (int64_t)i);

			if (other != i)
				put_before(items, users_first ? i : other, users_first ? other : i);
		}
	}
	return items;
}

/* No item before `from` is free.  In a cycle none is at all; then the first one is taken. */
static size_t first_free(const struct item *items, size_t n, size_t from)
{
	size_t first = 0;

	for (size_t i = from; i < n; i++)
		if (!items[i].is_placed && !items[i].waits)
			return i;
	while (items[first].is_placed)
		first++;
	return first;
}

void names_sort_by_needs(struct strlist *names, needs_fn *needs, const void *ctx, bool users_first)
{
	_cleanup_free_ struct item *items = link_items(names, needs, ctx, users_first);
	struct strlist sorted = { 0 };

	for (size_t from = 0; sorted.n < names->n;) {
		struct item *item = &items[from = first_free(items, names->n, from)];

		strlist_add(&sorted, names->v[from]);
		item->is_placed = true;
		for (size_t i = 0; i < item->follower_count; i++)
			if (!--items[item->followers[i]].waits)
				from = MIN(from, item->followers[i]);
		free(item->followers);
	}
	strlist_done(names);
	*names = sorted;
}
