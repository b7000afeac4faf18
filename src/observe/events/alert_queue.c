#include "observe/events/alert_queue.h"

#include "observe/events/status.h"

struct entry {
	const struct event *event;      /* NULL in a list of receipts */
	uint64_t key;
	uint64_t since_ms;              /* start of the wait for its receipt; in the future after a failed try */
	unsigned tries;
};
struct entries { struct entry *v; size_t n; };

struct alert_queue {
	struct entries waiting;         /* oldest first */
	struct entries early;           /* receipts that came before their event */
	const struct event *running;
	unsigned missed, missed_told;   /* missed_told: the number in the running event */
	uint64_t missed_due_ms;
};

uint64_t alert_key(const struct event *event)
{
	const char *const fields[] = { event->kind, event->node, event->group, event->resource, event->name, event->to };
	uint64_t hash = HASH_START ^ (uint64_t)event->commit;

	for (size_t i = 0; i < ARRAY_SIZE(fields); i++)
		hash = hash_text(hash_text(hash, fields[i]), "\n");
	return hash;
}

unsigned alert_rank(const struct status_reply *status)
{
	unsigned rank = 1;

	if (streq(status->president, status->self))
		return 0;
	FOR_ALL(node, status->nodes) {
		if (streq(status->self, node->name))
			break;
		rank += node->member && !streq(status->president, node->name);
	}
	return rank;
}

/* ---- lists ---- */

static void append(struct entries *list, struct entry entry)
{
	list->v = xrealloc(list->v, (list->n + 1) * sizeof *list->v);
	list->v[list->n++] = entry;
}

static void remove_at(struct entries *list, size_t i)
{
	shape_free(list->v[i].event);
	memmove(&list->v[i], &list->v[i + 1], (--list->n - i) * sizeof *list->v);
}

/* list->n: there is none. */
static size_t find_key(const struct entries *list, uint64_t key)
{
	size_t i = 0;

	while (i < list->n && list->v[i].key != key)
		i++;
	return i;
}

/* ---- events and receipts ---- */

static void forget_old_receipts(struct alert_queue *q, uint64_t now_ms)
{
	while (q->early.n && (q->early.n >= ALERT_QUEUE_MAX || q->early.v[0].since_ms + ALERT_LIMIT_MS < now_ms))
		remove_at(&q->early, 0);
}

static void drop_least_important(struct alert_queue *q)
{
	size_t i = 0;

	while (i < q->waiting.n && !streq(q->waiting.v[i].event->severity, "info"))
		i++;
	remove_at(&q->waiting, i < q->waiting.n ? i : 0);
	q->missed++;
}

void alert_queue_add(struct alert_queue *q, const struct event *event, uint64_t now_ms)
{
	uint64_t key = alert_key(event);
	size_t receipt;

	forget_old_receipts(q, now_ms);
	receipt = find_key(&q->early, key);
	if (receipt < q->early.n) {
		remove_at(&q->early, receipt);
		return;
	}
	append(&q->waiting, (struct entry) { event_read(event->json), key, now_ms });
	if (q->waiting.n > ALERT_QUEUE_MAX)
		drop_least_important(q);
}

void alert_queue_receipt(struct alert_queue *q, uint64_t key, uint64_t now_ms)
{
	size_t i = find_key(&q->waiting, key);

	if (i == q->waiting.n) {
		forget_old_receipts(q, now_ms);
		append(&q->early, (struct entry) { .key = key, .since_ms = now_ms });
		return;
	}
	remove_at(&q->waiting, i);
	for (; i < q->waiting.n; i++)   /* the sender is at work, and these come next */
		q->waiting.v[i].since_ms = MAX(q->waiting.v[i].since_ms, now_ms);
}

void alert_queue_missed(struct alert_queue *q) { q->missed++; }

/* ---- delivery ---- */

static const struct event *missed_event(unsigned count)
{
	_cleanup_free_ char *text = xasprintf("at least %u event%s not delivered; see cluster status and cluster timeline", count,
					      count == 1 ? " was" : "s were");
	_cleanup_json_ json_t *json = ju_pack("{ss,ss,ss,si}", "kind", "missed", "severity", "error", "text", text, "count", (int)count);

	return event_read(json);
}

const struct event *alert_queue_next(struct alert_queue *q, unsigned rank, uint64_t now_ms, uint64_t *ret_due_ms)
{
	uint64_t first_ms = q->missed ? q->missed_due_ms : 0;

	*ret_due_ms = 0;
	if (q->running)
		return NULL;
	if (q->missed && q->missed_due_ms <= now_ms) {
		q->missed_told = q->missed;
		q->missed_due_ms = now_ms + ALERT_RETRY_MS;
		return q->running = missed_event(q->missed);
	}
	for (size_t i = 0; i < q->waiting.n; i++) {
		uint64_t due_ms = q->waiting.v[i].since_ms + (uint64_t)rank * ALERT_PATIENCE_MS;

		if (due_ms <= now_ms)
			return q->running = event_read(q->waiting.v[i].event->json);
		first_ms = first_ms ? MIN(first_ms, due_ms) : due_ms;
	}
	*ret_due_ms = first_ms;
	return NULL;
}

void alert_queue_done(struct alert_queue *q, bool delivered, uint64_t now_ms)
{
	_cleanup_shape_ const struct event *event = TAKE_PTR(q->running);
	size_t i = 0;

	q->missed -= delivered ? q->missed_told : 0;
	q->missed_told = 0;
	while (i < q->waiting.n && q->waiting.v[i].event->json != (event ? event->json : NULL))
		i++;
	if (i == q->waiting.n)
		return;                 /* the event "missed", or one that was removed meanwhile */
	if (!delivered && ++q->waiting.v[i].tries < ALERT_TRIES) {
		q->waiting.v[i].since_ms = now_ms + ALERT_RETRY_MS;
		return;
	}
	q->missed += !delivered;
	remove_at(&q->waiting, i);
}

struct alert_queue *alert_queue_new(void) { return xcalloc(1, sizeof(struct alert_queue)); }

struct alert_queue *alert_queue_free(struct alert_queue *q)
{
	if (!q)
		return NULL;
	while (q->waiting.n)
		remove_at(&q->waiting, q->waiting.n - 1);
	shape_free(q->running);
	free(q->waiting.v);
	free(q->early.v);
	free(q);
	return NULL;
}
