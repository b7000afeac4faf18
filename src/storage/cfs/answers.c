#include "storage/cfs/answers.h"

#include <endian.h>
#include <errno.h>

/* The attribute: `oldest`, then the answers one after the other, numbers in little-endian order. */
struct __attribute__((packed)) stored {
	uint64_t id, number, offset;
	uint16_t length;                /* of the bytes that follow; NO_BYTES: there are none */
};
#define NO_BYTES UINT16_MAX
static_assert(ANSWERS_SIZE_MAX == sizeof(uint64_t) + ANSWERS_MAX * (sizeof(struct stored) + ANSWER_BYTES_MAX), "the size in answers.h is wrong");

struct list {
	uint64_t oldest;                /* all older answers have reached the node */
	struct cfs_message answer[ANSWERS_MAX];
	size_t n;
};

struct answers { struct list node[NODE_ID_MAX + 1]; };

struct answers *answers_new(void) { return xcalloc(1, sizeof(struct answers)); }

struct answers *answers_free(struct answers *a)
{
	for (uint32_t node = 1; a && node <= NODE_ID_MAX; node++)
		answers_remove_node(a, node);
	free(a);
	return NULL;
}

static void drop_before(struct list *l, uint64_t oldest)
{
	size_t kept = 0;

	l->oldest = MAX(l->oldest, oldest);
	for (size_t i = 0; i < l->n; i++)
		if (l->answer[i].id < oldest)
			cfs_bytes_unref(l->answer[i].bytes);
		else
			l->answer[kept++] = l->answer[i];
	l->n = kept;
}

void answers_add(struct answers *a, uint32_t node, uint64_t oldest, const struct cfs_message *answer)
{
	struct list *l = &a->node[node];

	drop_before(l, oldest);
	assert(l->n < ANSWERS_MAX && (!answer->bytes || answer->bytes->length <= ANSWER_BYTES_MAX));
	l->answer[l->n++] = (struct cfs_message){ .kind = CFS_ANSWER, .id = answer->id, .number = answer->number, .offset = answer->offset,
		                                  .bytes = cfs_bytes_ref(answer->bytes) };
}

const struct cfs_message *answers_find(const struct answers *a, uint32_t node, uint64_t id)
{
	const struct list *l = &a->node[node];

	for (size_t i = 0; i < l->n; i++)
		if (l->answer[i].id == id)
			return &l->answer[i];
	return NULL;
}

uint64_t answers_last(const struct answers *a)
{
	uint64_t last = 0;

	for (uint32_t node = 1; node <= NODE_ID_MAX; node++)
		for (size_t i = 0; i < a->node[node].n; i++)
			last = MAX(last, a->node[node].answer[i].number);
	return last;
}

void answers_remove_node(struct answers *a, uint32_t node)
{
	drop_before(&a->node[node], UINT64_MAX);
	a->node[node].oldest = 0;
}

bool answers_complete(struct answers *a, const struct cfs_intent *intent, uint64_t now, struct cfs_bytes *bytes)
{
	struct cfs_message answer = { .id = intent->id, .number = intent->number, .bytes = bytes };

	if (!intent->node || !intent->directory || now == intent->before || intent->id < a->node[intent->node].oldest ||
	    answers_find(a, intent->node, intent->id))
		return false;
	answers_add(a, intent->node, intent->oldest, &answer);
	return true;
}

struct cfs_bytes *answers_encode(const struct answers *a, uint32_t node)
{
	const struct list *l = &a->node[node];
	struct cfs_bytes *bytes;
	unsigned char *at;
	size_t length = sizeof(uint64_t);
	uint64_t oldest = htole64(l->oldest);

	for (size_t i = 0; i < l->n; i++)
		length += sizeof(struct stored) + (l->answer[i].bytes ? l->answer[i].bytes->length : 0);
	bytes = cfs_bytes_new(NULL, length);
	memcpy(bytes->data, &oldest, sizeof oldest);
	at = bytes->data + sizeof oldest;
	for (size_t i = 0; i < l->n; i++) {
		const struct cfs_message *m = &l->answer[i];
		struct stored s = { .id = htole64(m->id), .number = htole64(m->number), .offset = htole64(m->offset),
			            .length = htole16(m->bytes ? (uint16_t)m->bytes->length : NO_BYTES) };

		memcpy(at, &s, sizeof s);
		at += sizeof s;
		if (m->bytes) {
			memcpy(at, m->bytes->data, m->bytes->length);
			at += m->bytes->length;
		}
	}
	return bytes;
}

int answers_decode(struct answers *a, uint32_t node, const void *data, size_t length)
{
	const unsigned char *at = data;
	uint64_t oldest;

	answers_remove_node(a, node);
	if (length < sizeof oldest)
		return -EBADMSG;
	memcpy(&oldest, at, sizeof oldest);
	at += sizeof oldest;
	length -= sizeof oldest;
	while (length) {
		struct cfs_message m = { 0 };
		struct stored s;
		size_t n;

		if (length < sizeof s || a->node[node].n == ANSWERS_MAX)
			goto damaged;
		memcpy(&s, at, sizeof s);
		n = le16toh(s.length) == NO_BYTES ? 0 : le16toh(s.length);
		if (n > ANSWER_BYTES_MAX || length < sizeof s + n)
			goto damaged;
		m.id = le64toh(s.id);
		m.number = le64toh(s.number);
		m.offset = le64toh(s.offset);
		if (le16toh(s.length) != NO_BYTES)
			m.bytes = cfs_bytes_new(at + sizeof s, n);
		answers_add(a, node, 0, &m);
		cfs_bytes_unref(m.bytes);
		at += sizeof s + n;
		length -= sizeof s + n;
	}
	a->node[node].oldest = le64toh(oldest);
	return 0;
damaged:
	answers_remove_node(a, node);
	return -EBADMSG;
}
