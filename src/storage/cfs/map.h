/* A hash table of structures that are found by a 64-bit number.  A structure contains its entry, so adding it allocates nothing. */
#pragma once
#include "base/macros.h"

struct map_entry {
	uint64_t key;
	struct map_entry *next;
};

struct map {
	struct map_entry **bucket;      /* NULL while the map is empty */
	size_t buckets, n;
	size_t first;                   /* the buckets before this one are empty */
};

struct map_entry *map_find(const struct map *map, uint64_t key);
void map_add(struct map *map, struct map_entry *entry, uint64_t key);  /* the key must not be in the map */
void map_remove(struct map *map, struct map_entry *entry);
/* All entries, in no order: start with NULL.  Take the next entry before you remove one. */
struct map_entry *map_next(const struct map *map, const struct map_entry *entry);
/* Any entry; NULL: the map is empty.  To remove all: map_next() would look at the empty buckets again and again. */
struct map_entry *map_any(struct map *map);
void map_done(struct map *map);         /* frees the table, not the entries */

/* The structure that contains the entry; NULL for NULL. */
#define MAP_OWNER(e, type, member) ({ struct map_entry *_e = (e); _e ? (type *)((char *)_e - offsetof(type, member)) : NULL; })
