#include "storage/cfs/callers.h"

#include "storage/cfs/map.h"

struct file {
	struct map_entry map;
	nodeset cached;
};

struct call {
	uint64_t id, file;
	uint32_t node;
	enum cfs_kind kind;
};

struct callers {
	struct map files;
	uint64_t last;                  /* id of the last call */
	struct call *call;              /* without a confirmation, in order */
	size_t n, size;
};

struct callers *callers_new(void) { return xcalloc(1, sizeof(struct callers)); }

static struct file *file_find(const struct callers *c, uint64_t id) { return MAP_OWNER(map_find(&c->files, id), struct file, map); }

static void file_remove_node(struct callers *c, struct file *f, uint32_t node)
{
	f->cached &= ~node_bit(node);
	if (f->cached)
		return;
	map_remove(&c->files, &f->map);
	free(f);
}

struct callers *callers_free(struct callers *c)
{
	if (!c)
		return NULL;
	for (uint32_t node = 1; node <= NODE_ID_MAX; node++)
		callers_remove_node(c, node);
	map_done(&c->files);
	free(c->call);
	free(c);
	return NULL;
}

nodeset callers_with_copy(const struct callers *c, uint64_t id)
{
	const struct file *f = file_find(c, id);

	return f ? f->cached : 0;
}

void callers_cache(struct callers *c, uint64_t id, uint32_t node)
{
	struct file *f = file_find(c, id);

	if (!f) {
		f = xcalloc(1, sizeof *f);
		map_add(&c->files, &f->map, id);
	}
	f->cached |= node_bit(node);
}

void callers_forget(struct callers *c, uint64_t id, uint32_t node)
{
	struct file *f = file_find(c, id);

	if (f)
		file_remove_node(c, f, node);
}

static void call(struct callers *c, enum cfs_kind kind, uint32_t node, uint64_t file, uint64_t number, struct cfs_output *out)
{
	struct cfs_message m = { .kind = kind, .id = ++c->last, .file = { file }, .number = number };

	if (c->n == c->size) {
		c->size = c->size ? c->size * 2 : 16;
		c->call = xrealloc(c->call, c->size * sizeof *c->call);
	}
	c->call[c->n++] = (struct call){ .id = m.id, .file = file, .node = node, .kind = kind };
	cfs_output_add(out, CFS_TO_NODE, node, 0, &m);
}

uint64_t callers_drop(struct callers *c, uint64_t file, struct cfs_output *out)
{
	struct file *f = file_find(c, file);
	nodeset nodes = f ? f->cached : 0;

	FOR_EACH_NODE(node, nodes) {
		call(c, CFS_DROP, node, file, 0, out);
		file_remove_node(c, f, node);
	}
	return c->last;
}

bool callers_is_dropping(const struct callers *c, uint64_t file, uint32_t node)
{
	for (size_t i = 0; i < c->n; i++)
		if (c->call[i].file == file && c->call[i].kind == CFS_DROP && c->call[i].node == node)
			return true;
	return false;
}

uint64_t callers_tell_committed(struct callers *c, nodeset nodes, uint64_t file, uint64_t number, struct cfs_output *out)
{
	FOR_EACH_NODE(node, nodes)
		call(c, CFS_COMMITTED, node, file, number, out);
	return c->last;
}

bool callers_quiet(const struct callers *c, enum cfs_kind kind, uint64_t file, uint64_t upto, uint32_t except)
{
	for (size_t i = 0; i < c->n && c->call[i].id <= upto; i++)
		if (c->call[i].file == file && c->call[i].kind == kind && c->call[i].node != except)
			return false;
	return true;
}

static void remove_call(struct callers *c, size_t i)
{
	memmove(&c->call[i], &c->call[i + 1], (c->n - i - 1) * sizeof *c->call);
	c->n--;
}

void callers_confirm(struct callers *c, uint32_t node, uint64_t id)
{
	for (size_t i = 0; i < c->n && c->call[i].id <= id; i++)
		if (c->call[i].id == id && c->call[i].node == node) {
			remove_call(c, i);
			return;
		}
}

void callers_remove_node(struct callers *c, uint32_t node)
{
	for (struct map_entry *e = map_next(&c->files, NULL), *next; e; e = next) {
		next = map_next(&c->files, e);
		file_remove_node(c, MAP_OWNER(e, struct file, map), node);
	}
	for (size_t i = c->n; i-- > 0; )
		if (c->call[i].node == node)
			remove_call(c, i);
}
