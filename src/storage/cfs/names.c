#include "storage/cfs/names.h"

#include "storage/cfs/map.h"

struct entry {
	struct map_entry map;           /* by the hash of the name */
	struct file_handle_wire handle; /* file 0: there is no such name */
	char name[];
};

#define NAME_BYTES 64                   /* of a listing count as one name */

struct part {
	struct map_entry map;           /* by position */
	struct listing listing;
};

struct directory {
	struct map_entry map;
	struct map entries, parts;
	bool is_complete;               /* a name without an entry does not exist */
};

struct names {
	struct map directories;
	size_t n;
};

struct names *names_new(void) { return xcalloc(1, sizeof(struct names)); }

static struct directory *directory_find(const struct names *n, uint64_t id)
{
	return MAP_OWNER(map_find(&n->directories, id), struct directory, map);
}

static struct entry *entry_find(const struct directory *d, const char *name)
{
	return d ? MAP_OWNER(map_find(&d->entries, hash_text(HASH_START, name)), struct entry, map) : NULL;
}

static void entry_free(struct names *n, struct directory *d, struct entry *e)
{
	map_remove(&d->entries, &e->map);
	free(e);
	n->n--;
}

static size_t weight(struct listing listing) { return 1 + (listing.at ? 0 : listing.bytes->length / NAME_BYTES); }

static void forget_listings(struct names *n, struct directory *d)
{
	for (struct part *p; (p = MAP_OWNER(map_any(&d->parts), struct part, map)); ) {
		map_remove(&d->parts, &p->map);
		n->n -= weight(p->listing);
		cfs_bytes_unref(p->listing.bytes);
		free(p);
	}
}

static void directory_free(struct names *n, struct directory *d)
{
	forget_listings(n, d);
	map_done(&d->parts);
	for (struct map_entry *e; (e = map_any(&d->entries)); )
		entry_free(n, d, MAP_OWNER(e, struct entry, map));
	map_done(&d->entries);
	map_remove(&n->directories, &d->map);
	free(d);
}

static void forget_all(struct names *n)
{
	for (struct map_entry *e; (e = map_any(&n->directories)); )
		directory_free(n, MAP_OWNER(e, struct directory, map));
}

struct names *names_free(struct names *n)
{
	if (!n)
		return NULL;
	forget_all(n);
	map_done(&n->directories);
	free(n);
	return NULL;
}

/* Makes room for one more. */
static struct directory *directory_get(struct names *n, uint64_t id)
{
	struct directory *d;

	if (n->n >= NAMES_MAX)
		forget_all(n);
	d = directory_find(n, id);
	if (!d) {
		d = xcalloc(1, sizeof *d);
		map_add(&n->directories, &d->map, id);
	}
	return d;
}

void names_put_listing(struct names *n, uint64_t directory, uint64_t position, struct listing listing)
{
	struct part *p;

	if (names_find_listing(n, directory, position).bytes)
		return;
	p = xcalloc(1, sizeof *p);
	p->listing = (struct listing){ cfs_bytes_ref(listing.bytes), listing.at };
	map_add(&directory_get(n, directory)->parts, &p->map, position);
	n->n += weight(p->listing);
}

struct listing names_find_listing(const struct names *n, uint64_t directory, uint64_t position)
{
	const struct directory *d = directory_find(n, directory);
	const struct part *p = d ? MAP_OWNER(map_find(&d->parts, position), struct part, map) : NULL;

	return p ? p->listing : (struct listing){ 0 };
}

void names_put(struct names *n, uint64_t directory, const char *name, const struct file_handle_wire *handle)
{
	struct directory *d = directory_get(n, directory);
	struct entry *e = entry_find(d, name);

	if (e) {                        /* or another name with the same hash */
		d->is_complete &= streq(e->name, name);
		entry_free(n, d, e);
	}
	e = xcalloc(1, sizeof *e + strlen(name) + 1);
	memcpy(e->name, name, strlen(name));
	if (handle)
		e->handle = *handle;
	map_add(&d->entries, &e->map, hash_text(HASH_START, name));
	n->n++;
}

void names_put_empty(struct names *n, uint64_t directory) { directory_get(n, directory)->is_complete = true; }

void names_begin_adding(struct names *n, uint64_t directory)
{
	struct directory *d = directory_find(n, directory);

	if (d && d->is_complete)
		forget_listings(n, d);
	else if (d)
		directory_free(n, d);
}

enum names_result names_find(const struct names *n, uint64_t directory, const char *name, struct file_handle_wire *ret_handle)
{
	const struct directory *d = directory_find(n, directory);
	const struct entry *e = entry_find(d, name);

	if (!e && d && d->is_complete && strlen(name) <= NAME_MAX)      /* a longer one is an error of another kind */
		return NAMES_ABSENT;
	if (!e || !streq(e->name, name))
		return NAMES_UNKNOWN;
	if (!e->handle.file)
		return NAMES_ABSENT;
	*ret_handle = e->handle;
	return NAMES_PRESENT;
}

void names_forget(struct names *n, uint64_t directory)
{
	struct directory *d = directory_find(n, directory);

	if (d)
		directory_free(n, d);
}
