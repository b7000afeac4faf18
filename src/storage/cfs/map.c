#include "storage/cfs/map.h"

#define BUCKETS_MIN 16

static size_t bucket_of(const struct map *map, uint64_t key)
{
	return (key * 0x9e3779b97f4a7c15ULL) >> 20 & (map->buckets - 1);
}

struct map_entry *map_find(const struct map *map, uint64_t key)
{
	struct map_entry *e = map->n ? map->bucket[bucket_of(map, key)] : NULL;

	while (e && e->key != key)
		e = e->next;
	return e;
}

static void insert(struct map *map, struct map_entry *entry)
{
	size_t i = bucket_of(map, entry->key);

	entry->next = map->bucket[i];
	map->bucket[i] = entry;
	map->first = MIN(map->first, i);
}

static void grow(struct map *map)
{
	struct map old = *map;

	map->buckets = old.buckets ? old.buckets * 2 : BUCKETS_MIN;
	map->bucket = xcalloc(map->buckets, sizeof *map->bucket);
	for (size_t i = 0; i < old.buckets; i++)
		for (struct map_entry *e = old.bucket[i], *next; e; e = next) {
			next = e->next;
			insert(map, e);
		}
	free(old.bucket);
}

void map_add(struct map *map, struct map_entry *entry, uint64_t key)
{
	assert(!map_find(map, key));
	if (map->n == map->buckets)
		grow(map);
	entry->key = key;
	insert(map, entry);
	map->n++;
}

void map_remove(struct map *map, struct map_entry *entry)
{
	struct map_entry **at = &map->bucket[bucket_of(map, entry->key)];

	while (*at != entry)
		at = &(*at)->next;
	*at = entry->next;
	map->n--;
}

struct map_entry *map_next(const struct map *map, const struct map_entry *entry)
{
	if (entry && entry->next)
		return entry->next;
	for (size_t i = entry ? bucket_of(map, entry->key) + 1 : 0; i < map->buckets; i++)
		if (map->bucket[i])
			return map->bucket[i];
	return NULL;
}

struct map_entry *map_any(struct map *map)
{
	while (map->first < map->buckets && !map->bucket[map->first])
		map->first++;
	return map->first < map->buckets ? map->bucket[map->first] : NULL;
}

void map_done(struct map *map)
{
	free(map->bucket);
	*map = (struct map){ 0 };
}
