/* A hash table with chains.  An entry never changes its index, so a list or a round of waking can go on
 * while the table changes.  Index 0 ends a chain. */
#include "network/wake/hints.h"

#include "base/macros.h"

#define BUCKET_BITS  16
#define LISTS_MISSED 3 /* then a connection counts as ended; one list may miss it by a lost datagram */
#define ORPHAN_MS    (24ULL * 3600 * 1000) /* for which an orphan waits for its address to come up */
#define NOBODY	     0
#define EARLIER_MS   1000 /* an orphan that is so much older than the newest is from an earlier failure */
#define CROWD	     1000 /* connections */

/* Between two segments to one client.  Linux answers only twice a second, and frames can be lost. */
static const uint16_t pauses_ms[] = { 600, 1400, 4000, 14000 };

struct entry {
	struct connection connection;
	uint32_t next;	  /* in its bucket, or in the list of unused entries */
	uint32_t network; /* as in struct hint, if this node is the holder */
	uint64_t opened_ms, orphaned_ms, wake_ms;
	uint8_t holder;		/* NOBODY: it is an orphan */
	uint8_t missed;		/* lists of the holder that have begun since it last named the connection */
	uint8_t rounds;		/* of waking so far */
	bool used, told, fresh; /* fresh: its index is in hints.fresh */
};

struct hints {
	struct hints_config config;
	size_t count, fresh_count;
	uint32_t end, unused; /* entries from `end` on were never used */
	uint32_t wake_at;     /* where hints_wake() goes on; 0: at the beginning */
	uint64_t due_ms;      /* the earliest turn of an entry before wake_at */
	uint64_t orphaned_ms; /* of the newest orphan */
	bool wakes_earlier;   /* the second of the two passes of hints_wake() */
	uint32_t buckets[1 << BUCKET_BITS], fresh[HINTS_MAX];
	struct entry entries[HINTS_MAX + 1];
};

/* ---- the table ---- */

/* The link to the entry of the connection, or the end of its chain. */
static uint32_t *link_of(struct hints *h, const struct connection *connection)
{
	uint32_t words[sizeof *connection / 4], *link;
	uint64_t hash = h->config.seed;

	memcpy(words, connection, sizeof words);
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		hash = (hash ^ hash >> 32 ^ words[i]) * 0x9e3779b97f4a7c15;
	link = &h->buckets[hash >> (64 - BUCKET_BITS)];
	while (*link && memcmp(&h->entries[*link].connection, connection, sizeof *connection) != 0)
		link = &h->entries[*link].next;
	return link;
}

/* NULL: the table is full. */
static struct entry *add(struct hints *h, uint32_t *link, const struct connection *connection)
{
	struct entry *e;

	if (h->count == HINTS_MAX)
		return NULL;
	*link = h->unused ?: h->end++;
	e = &h->entries[*link];
	h->unused = e->next;
	h->count++;
	*e = (struct entry){ .connection = *connection, .used = true, .fresh = e->fresh };
	return e;
}

static void forget(struct hints *h, struct entry *e)
{
	uint32_t *link = link_of(h, &e->connection), index = *link;

	*link = e->next;
	e->next = h->unused;
	e->used = false;
	h->unused = index;
	h->count--;
}

#define FOR_ENTRIES(e, h)                                                                           \
	for (struct entry *e = (h)->entries + 1; (e) < (h)->entries + (h)->end; (e)++) /* NOLINT */ \
		if ((e)->used)

struct hints *hints_new(const struct hints_config *config)
{
	struct hints *h = xcalloc(1, sizeof *h);

	h->config = *config;
	h->end = 1;
	h->due_ms = HINTS_NEVER;
	return h;
}

struct hints *hints_free(struct hints *h)
{
	free(h);
	return NULL;
}

size_t hints_count(const struct hints *h)
{
	return h->count;
}

/* ---- rules ---- */

/* Do the packets of the client still reach a socket of this node?  An address may also move between its
 * containers. */
static bool lives_here(const struct hints *h, const struct entry *e)
{
	return e->holder == h->config.self &&
	       (h->config.network_of(&e->connection) == e->network || h->config.is_scalable(&e->connection));
}

static bool needs_waking(const struct hints *h, const struct entry *e)
{
	return h->config.network_of(&e->connection) && !lives_here(h, e) &&
	       (e->holder == NOBODY || !h->config.is_scalable(&e->connection));
}

static void tell(const struct hints *h, const struct entry *e, enum hint_kind kind)
{
	h->config.tell(&(struct hint){ e->connection, kind });
}

static void orphan(struct hints *h, struct entry *e, uint64_t now_ms)
{
	if (e->holder == h->config.self)
		tell(h, e, HINT_ORPHAN);
	e->holder = NOBODY;
	e->orphaned_ms = h->orphaned_ms = now_ms;
}

static void open_at(struct hints *h, struct entry *e, uint32_t node, uint32_t network, uint64_t now_ms)
{
	if (e->holder != node || e->network != network) {
		e->holder = (uint8_t)node;
		e->network = network;
		e->opened_ms = now_ms;
		e->told = false;
		e->rounds = 0;
	}
	e->missed = 0;
	if (node == h->config.self && !e->told && !e->fresh) {
		e->fresh = true;
		h->fresh[h->fresh_count++] = (uint32_t)(e - h->entries);
	}
}

/* ---- what the nodes say ---- */

void hints_take(struct hints *h, uint32_t node, const struct hint *hint, uint64_t now_ms)
{
	uint32_t *link = link_of(h, &hint->connection);
	struct entry *e = *link ? &h->entries[*link] : NULL;
	bool own = node == h->config.self, is_new = !e;

	/* The kernel also reports the end of connections that have nothing to do with the cluster. */
	if (is_new && (hint->kind == HINT_OPEN || (hint->kind == HINT_ORPHAN && !own)))
		e = add(h, link, &hint->connection);
	if (!e || (!own && lives_here(h, e)))
		return;
	if (hint->kind == HINT_OPEN) {
		open_at(h, e, node, hint->network, now_ms);
	} else if (hint->kind == HINT_WOKEN) {
		forget(h, e);
	} else if (!is_new && (e->holder != node || e->network != hint->network)) {
		return; /* an earlier connection from the same port */
	} else if (hint->kind == HINT_ORPHAN || (own && e->told && !lives_here(h, e))) {
		orphan(h, e, now_ms);
	} else if (hint->kind == HINT_CLOSED) {
		if (own && e->told)
			tell(h, e, HINT_CLOSED);
		forget(h, e);
	}
	if (e->used && !e->rounds && needs_waking(h, e))
		h->due_ms = 0;
}

void hints_tell_new(struct hints *h)
{
	for (size_t i = 0; i < h->fresh_count; i++) {
		struct entry *e = &h->entries[h->fresh[i]];

		e->fresh = false;
		if (e->used && e->holder == h->config.self) {
			e->told = true;
			tell(h, e, HINT_OPEN);
		}
	}
	h->fresh_count = 0;
}

void hints_nodes_died(struct hints *h, nodeset nodes, uint64_t now_ms)
{
	FOR_ENTRIES(e, h)
	if (nodeset_has(nodes, e->holder))
		orphan(h, e, now_ms);
	h->due_ms = 0;
}

bool hints_have_lasted(struct hints *h, uint64_t since_ms)
{
	FOR_ENTRIES(e, h)
	if (e->holder == h->config.self && !e->missed && e->opened_ms <= since_ms &&
	    !h->config.is_scalable(&e->connection))
		return true;
	return false;
}

void hints_list_begins(struct hints *h, uint32_t node, uint64_t now_ms)
{
	FOR_ENTRIES(e, h)
	{
		bool missing = e->holder == node && e->missed++ == LISTS_MISSED;

		if (missing && node == h->config.self && !lives_here(h, e))
			orphan(h, e, now_ms);
		else if (missing || (e->holder == NOBODY && now_ms - e->orphaned_ms > ORPHAN_MS))
			forget(h, e);
	}
}

bool hints_tell_list(struct hints *h, size_t *position, bool with_orphans, size_t limit)
{
	for (; *position < h->end && limit; ++*position) {
		const struct entry *e = &h->entries[*position];

		if (e->used && (e->holder == h->config.self || (e->holder == NOBODY && with_orphans))) {
			tell(h, e, e->holder == NOBODY ? HINT_ORPHAN : HINT_OPEN);
			limit--;
		}
	}
	return *position < h->end;
}

/* ---- waking ---- */

void hints_look_again(struct hints *h)
{
	h->due_ms = 0;
}

/* The other nodes keep the connection until the last round, because this node may die, too. */
static void wake(struct hints *h, struct entry *e, uint64_t now_ms)
{
	h->config.wake(&e->connection, !e->rounds && h->count > CROWD);
	if (e->rounds < ARRAY_SIZE(pauses_ms)) {
		e->wake_ms = now_ms + pauses_ms[e->rounds++];
	} else {
		tell(h, e, HINT_WOKEN);
		forget(h, e);
	}
}

/* The last owner has probably woken it already, so it must not delay the others. */
static bool is_earlier(const struct hints *h, const struct entry *e)
{
	return e->holder == NOBODY && e->orphaned_ms + EARLIER_MS < h->orphaned_ms;
}

/* Goes on with a pass over the table.  Returns what is left of the limit. */
static size_t pass(struct hints *h, uint64_t now_ms, size_t limit)
{
	for (; h->wake_at < h->end && limit; h->wake_at++) {
		struct entry *e = &h->entries[h->wake_at];

		if (!e->used || !needs_waking(h, e)) {
			e->rounds = 0;
			continue;
		}
		if (is_earlier(h, e) != h->wakes_earlier)
			continue;
		if (!e->rounds || e->wake_ms <= now_ms) {
			wake(h, e, now_ms);
			limit--;
		}
		if (e->used)
			h->due_ms = MIN(h->due_ms, e->wake_ms);
	}
	return limit;
}

void hints_wake(struct hints *h, uint64_t now_ms, size_t limit)
{
	if (now_ms < hints_wake_due_ms(h))
		return;
	if (!h->wake_at)
		h->due_ms = HINTS_NEVER;
	do {
		limit = pass(h, now_ms, limit);
		if (h->wake_at < h->end)
			return;
		h->wakes_earlier = !h->wakes_earlier;
		h->wake_at = h->wakes_earlier; /* entry 0 is never used */
	} while (h->wakes_earlier);
}

uint64_t hints_wake_due_ms(const struct hints *h)
{
	return h->wake_at ? 0 : h->due_ms;
}
