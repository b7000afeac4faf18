/* What is known of a write without an answer?  An append that was carried out has its answer on the disk, and so its place: it is repeated there.
 * Without one, it is a new request, and the node sends it again.  Any other write may have been carried out or not.  It comes last; see
 * write_checked() in server.c. */
#include "storage/cfs/settle.h"

#include "storage/cfs/map.h"

struct told {
	uint32_t node;
	struct cfs_message write;
};

struct mark {                   /* all writes to the file up to `number` are on the disk */
	struct map_entry map;
	uint64_t number;
};

struct settle {
	struct map marks;
	nodeset missing;
	const struct answers *answers;
	struct told *told;
	size_t n, size, next;
	bool sorted;
};

struct settle *settle_new(nodeset members, const struct answers *answers)
{
	struct settle *s = xcalloc(1, sizeof *s);

	s->missing = members;
	s->answers = answers;
	return s;
}

struct settle *settle_free(struct settle *s)
{
	if (!s)
		return NULL;
	for (size_t i = 0; i < s->n; i++)
		cfs_message_unref(&s->told[i].write);
	for (struct map_entry *e; (e = map_any(&s->marks)); ) {
		map_remove(&s->marks, e);
		free(MAP_OWNER(e, struct mark, map));
	}
	map_done(&s->marks);
	free(s->told);
	free(s);
	return NULL;
}

void settle_add(struct settle *s, uint32_t node, const struct cfs_message *write)
{
	struct told told = { .node = node, .write = *write };

	if (!told.write.number && told.write.kind == CFS_APPEND) {
		const struct cfs_message *answer = answers_find(s->answers, node, write->id);

		if (!answer)
			return;
		told.write.number = answer->number;
		told.write.offset = answer->offset;
	}
	if (s->n == s->size) {
		s->size = s->size ? s->size * 2 : 64;
		s->told = xrealloc(s->told, s->size * sizeof *s->told);
	}
	if (told.write.kind == CFS_APPEND)      /* its place is known now */
		told.write.kind = CFS_WRITE;
	cfs_message_ref(&told.write);
	s->told[s->n++] = told;
}

static struct mark *mark_find(const struct settle *s, uint64_t file) { return MAP_OWNER(map_find(&s->marks, file), struct mark, map); }

void settle_committed(struct settle *s, uint64_t file, uint64_t number)
{
	struct mark *mark = mark_find(s, file);

	if (!mark) {
		mark = xcalloc(1, sizeof *mark);
		map_add(&s->marks, &mark->map, file);
	}
	mark->number = MAX(mark->number, number);
}

bool settle_is_committed(const struct settle *s, const struct cfs_message *write)
{
	const struct mark *all = mark_find(s, 0), *file = mark_find(s, write->file[0]);

	return write->number && ((all && write->number <= all->number) || (file && write->number <= file->number));
}

void settle_told(struct settle *s, uint32_t node) { s->missing &= ~node_bit(node); }

void settle_remove_node(struct settle *s, uint32_t node)
{
	size_t kept = 0;

	if (s->sorted)          /* they are being carried out */
		return;
	settle_told(s, node);
	for (size_t i = 0; i < s->n; i++)
		if (s->told[i].node == node)
			cfs_message_unref(&s->told[i].write);
		else
			s->told[kept++] = s->told[i];
	s->n = kept;
}

bool settle_heard_all(const struct settle *s) { return !s->missing; }
nodeset settle_missing(const struct settle *s) { return s->missing; }

static int by_number(const void *a, const void *b)
{
	const struct cfs_message *x = &((const struct told *)a)->write, *y = &((const struct told *)b)->write;

	if (x->number != y->number)
		return x->number - 1 < y->number - 1 ? -1 : 1;          /* 0 comes last */
	return (x->id > y->id) - (x->id < y->id);
}

bool settle_next(struct settle *s, uint32_t *ret_node, struct cfs_message *ret_write)
{
	assert(settle_heard_all(s));
	if (!s->sorted && s->n)
		qsort(s->told, s->n, sizeof *s->told, by_number);
	s->sorted = true;
	if (s->next == s->n)
		return false;
	*ret_node = s->told[s->next].node;
	*ret_write = s->told[s->next++].write;
	return true;
}
