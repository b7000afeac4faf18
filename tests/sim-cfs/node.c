/* One node: programs that use the file system, the copies in the kernel, and the core that sits between the kernel and the server. */
#include <errno.h>

#include "sim.h"

enum { APPENDS_MAX = 40 };
enum { KEEP_LIMIT = 700, WINDOW = 600 };        /* bytes: a few writes, so that nodes often have to wait */

struct process {
	bool     busy;
	struct event *event;            /* in the history; NULL: a lock, an open */
	struct cfs_message request;
	bool     is_fault;              /* a page fault: the read is not part of the history */
	bool     is_void;               /* and the kernel removes that page at once */
	uint64_t looks_up;              /* since when */
	bool     maps;                  /* the open file */
	uint64_t open;                  /* file; 0: none */
	struct cfs_lock lock;           /* held */
};

struct page {
	bool     valid, dirty;
	uint64_t value;
	uint64_t writing;               /* since when the kernel writes it back; 0: it does not */
};

struct node {
	bool     up;
	uint32_t life, unmounts;
	struct inflight *inflight;
	struct process process[PROCESSES];
	struct page cell[FILES_MAX][CELLS];
	bool     names_valid, log_valid, attributes_valid[FILES_MAX];
	struct attributes attributes[FILES_MAX];
	uint64_t names[NAMES], log[LOG_MAX];
	size_t   n_log;
	unsigned changing;              /* changes of names that the kernel makes in its copy; meanwhile it asks */
};

static struct node nodes[NODES_MAX + 1];
static uint64_t next_value;
static uint32_t appends, next_file;
static enum focus focus;
static bool write_behind;               /* false: the mount option syncdir */

void nodes_new(enum focus new_focus)
{
	focus = new_focus;
	write_behind = focus == FOCUS_WRITER || focus == FOCUS_NEW_FILES || chance(50);
	for (uint32_t node = 1; node <= NODES_MAX; node++) {
		inflight_free(nodes[node].inflight);
		nodes[node] = (struct node){ 0 };
	}
	next_value = 100;
	next_file = FILE_FIRST_NEW;
	appends = 0;
}

void node_boot(uint32_t node)
{
	struct node *n = &nodes[node];

	*n = (struct node){ .up = true, .life = n->life + 1 };
	n->inflight = inflight_new((uint64_t)n->life << 20, focus == FOCUS_WRITER || focus == FOCUS_NEW_FILES ? 4 * KEEP_LIMIT : KEEP_LIMIT, WINDOW);
	for (uint32_t p = 0; p < PROCESSES; p++)
		sim_run_later(node, p, below(300));
}

void node_crash(uint32_t node)
{
	history_lose_stores(node, nodes[node].life);
	history_node_died(node, nodes[node].life);
	nodes[node].up = false;
	nodes[node].inflight = inflight_free(nodes[node].inflight);
}

bool node_is_up(uint32_t node) { return nodes[node].up; }
uint32_t node_life(uint32_t node) { return nodes[node].life; }
struct inflight *node_inflight(uint32_t node) { return nodes[node].inflight; }

bool node_has_open(uint64_t file)
{
	for (uint32_t node = 1; node <= NODES_MAX; node++)
		for (uint32_t p = 0; nodes[node].up && p < PROCESSES; p++)
			if (nodes[node].process[p].open == file)
				return true;
	return false;
}

/* ---- locks ---- */

static void check_lock(uint32_t node, uint32_t process)
{
	const struct cfs_lock *a = &nodes[node].process[process].lock;

	for (uint32_t other = 1; other <= NODES_MAX; other++)
		for (uint32_t p = 0; nodes[other].up && p < PROCESSES; p++) {
			const struct cfs_lock *b = &nodes[other].process[p].lock;

			if ((other != node || p != process) && a->type && b->type && a->flock == b->flock && a->start <= b->end &&
			    b->start <= a->end && (a->type == CFS_EXCLUSIVE || b->type == CFS_EXCLUSIVE))
				sim_fail("node %u and node %u have the same lock", node, other);
		}
}

static void choose_lock(uint32_t node, uint32_t process, struct cfs_message *m)
{
	struct cfs_lock *held = &nodes[node].process[process].lock, *lock = &m->lock;

	m->kind = CFS_LOCK;
	m->file[0] = FILE_A;
	if (held->type) {
		*lock = *held;
		lock->type = sim_is_calm() ? CFS_UNLOCK : (uint8_t)below(3);
	} else {
		*lock = (struct cfs_lock){ .owner = nodes[node].unmounts * PROCESSES + process + 1, .flock = chance(30),
			                   .type = (uint8_t)(1 + below(2)) };
		lock->start = lock->flock ? 0 : below(2) * 5;
		lock->end = lock->flock ? UINT64_MAX : lock->start + 9;
	}
	lock->wait = lock->type && chance(70);
	/* While the request is on its way, the program can only count on the weaker lock; see locks_weaken(). */
	if (held->type && (lock->flock ? lock->type != held->type : lock->type < held->type))
		held->type = lock->flock ? CFS_UNLOCK : lock->type;
	if (chance(10))
		sim_signal_later(node, process, below(3000));
}

/* ---- shared mappings ---- */

enum { PAGE_TAGS = PROCESSES + 1 };     /* the first tag of a page that is written back */

/* Meanwhile the kernel writes no page back, and the test uses none. */
static bool is_truncating(const struct node *n, uint64_t file)
{
	for (const struct process *p = n->process; p < n->process + PROCESSES; p++)
		if (p->busy && p->request.kind == CFS_TRUNCATE && p->request.file[0] == file)
			return true;
	return false;
}

/* True: one of these pages is not on the server yet. */
static bool write_back(uint32_t node, uint64_t file, uint64_t first, uint64_t count)
{
	bool any = false;

	for (uint64_t cell = first; cell < first + count; cell++) {
		struct page *page = &nodes[node].cell[file][cell];
		struct cfs_message m = { .kind = CFS_WRITE, .file = { file }, .offset = cell * 8, .is_page = true };
		struct cfs_output out = { 0 };

		any |= page->dirty || page->writing;
		if (!page->dirty || page->writing || is_truncating(&nodes[node], file))
			continue;
		page->dirty = false;
		page->writing = sim_stamp();
		m.bytes = cfs_bytes_new(&page->value, 8);
		inflight_request(nodes[node].inflight, PAGE_TAGS + file * CELLS + cell, &m, &out);
		cfs_bytes_unref(m.bytes);
		sim_carry_out(node, &out);
	}
	return any;
}

static void page_written(uint32_t node, uint64_t index, const struct cfs_message *answer)
{
	struct page *page = &nodes[node].cell[index / CELLS][index % CELLS];

	if (!answer->error)
		history_written_back(node, index / CELLS, index % CELLS, page->writing);
	else if (answer->error != -ENOTCONN)
		sim_fail("a page cannot be written back: %s", strerror(-answer->error));
	page->writing = 0;
}

static bool takes_pages(const struct cfs_message *drop, uint64_t file)
{
	for (size_t i = 0; i < CFS_FILES_MAX; i++)
		if (file && drop->file[i] == file)
			return !(drop->spared >> i & 1);
	return false;
}

bool node_writes_back(uint32_t node, const struct cfs_message *drop)
{
	bool any = false;

	for (uint64_t file = 0; file < FILES_MAX; file++)
		if (takes_pages(drop, file))
			any |= write_back(node, file, drop->offset / 8, drop->length ? 1 : CELLS);
	return any;
}

/* What the kernel does before a system call.  False: the call has to wait for that. */
static bool prepare(uint32_t node, const struct event *e, const struct cfs_message *m)
{
	const struct node *n = &nodes[node];

	if (e->what == SYNC_FILE || e->what == FLUSH_FILE)
		return !write_back(node, e->file, 0, CELLS);
	if (e->what == READ_CELL && m->keep)
		return !is_truncating(n, e->file);
	for (size_t i = 0; e->what == TRUNCATE_ALL && i < CELLS; i++)
		if (n->cell[e->file][i].writing)
			return false;
	return (e->what != READ_CELL && e->what != WRITE_CELL) || !write_back(node, e->file, e->cell, 1);
}

static void remove_pages(struct node *n, uint64_t file)
{
	for (size_t i = 0; i < CELLS; i++)
		n->cell[file][i].valid = n->cell[file][i].dirty = false;
	for (struct process *p = n->process; p < n->process + PROCESSES; p++)
		p->is_void |= p->busy && p->request.file[0] == file;
}

/* ---- programs ---- */

static void send(uint32_t node, uint32_t process, const struct cfs_message *m)
{
	struct process *p = &nodes[node].process[process];
	struct cfs_output out = { 0 };

	p->busy = true;
	p->request = *m;
	p->is_void = false;
	inflight_request(nodes[node].inflight, process + 1, m, &out);
	cfs_bytes_unref(m->bytes);
	p->request.bytes = NULL;
	sim_carry_out(node, &out);
}

/* The kernel has the answer. */
static bool read_from_cache(const struct node *n, struct event *e, const struct cfs_message *m)
{
	if (!m->keep)
		return false;
	if (e->what == READ_CELL && n->cell[e->file][e->cell].valid) {
		e->value = n->cell[e->file][e->cell].value;
	} else if (e->what == READ_LOG && n->log_valid) {
		memcpy(e->seen, n->log, sizeof e->seen);
		e->n_seen = n->n_log;
	} else if (e->what == STAT_FILE && n->attributes_valid[e->file]) {
		e->value = n->attributes[e->file].mode;
		e->is_touched = n->attributes[e->file].is_touched;
	} else if (e->what == LOOK_NAMES && n->names_valid && !n->changing) {
		memcpy(e->seen, n->names, sizeof n->names);
		e->n_seen = NAMES;
	} else {
		return false;
	}
	e->end = sim_stamp();
	return true;
}

static void choose_change(const struct node *n, const struct process *p, struct event *e, struct cfs_message *m)
{
	struct change_request *c = &e->change;

	*c = (struct change_request){ .change = (uint8_t)below(3), .name = (uint8_t)below(NAMES), .to = (uint8_t)below(NAMES) };
	if (focus == FOCUS_NEW_FILES && chance(60))
		c->change = CREATE;
	if (c->change == CREATE && next_file == FILES_MAX)
		c->change = UNLINK;
	if (c->change == CREATE)
		e->value = c->file = (uint8_t)next_file++;
	m->kind = CFS_CHANGE;
	m->file[0] = DIRECTORY;
	m->keep = chance(50);
	m->role = c->change == CREATE && m->keep && chance(50) ? CFS_ADDS_NAME : CFS_NO_ROLE;
	m->delegate = c->change == CREATE && write_behind && !p->open && chance(90);
	/* The files that the node thinks it touches; it may be wrong. */
	if (n->names_valid && n->names[c->name])
		m->file[1] = n->names[c->name];
	m->bytes = cfs_bytes_new(c, sizeof *c);
}

static void choose_attributes(struct event *e, struct cfs_message *m)
{
	if (chance(50)) {
		e->what = STAT_FILE;
		*m = (struct cfs_message){ .kind = CFS_LOOK, .file = { e->file }, .offset = LOOK_AT_ATTRIBUTES, .keep = true,
					   .role = CFS_GETS_ATTRIBUTES };
		return;
	}
	e->what = CHMOD_FILE;
	e->value = next_value++;
	*m = (struct cfs_message){ .kind = CFS_CHANGE, .file = { e->file }, .bytes = cfs_bytes_new(&e->value, 8),
				   .role = write_behind && chance(90) ? CFS_SETS_ATTRIBUTES : CFS_NO_ROLE };
}

static void choose_data(const struct process *p, struct event *e, struct cfs_message *m)
{
	uint32_t dice = below(100);

	e->file = p->open && chance(60) ? p->open : FILE_A + (focus == FOCUS_CELL ? 0 : below(2));
	if (focus == FOCUS_WRITER && chance(90))        /* two nodes mostly write to a file of their own, and so get delegations */
		e->file = p->open ? p->open : FILE_A + e->node % 2;
	if (focus == FOCUS_MAPPING && chance(70))
		e->file = FILE_A;
	if (focus == FOCUS_NEW_FILES && p->open)
		e->file = p->open;
	if ((focus == FOCUS_WRITER || focus == FOCUS_NEW_FILES) && chance(70))
		dice = 50 + below(50);
	if (chance(focus == FOCUS_NEW_FILES ? 50 : 4)) {
		choose_attributes(e, m);
		return;
	}
	e->cell = focus == FOCUS_CELL ? 0 : below(CELLS);
	m->file[0] = e->file;
	m->offset = e->cell * 8;
	m->length = 8;
	if (dice < 50) {
		e->what = READ_CELL;
		m->kind = CFS_READ;
		m->keep = chance(70);
	} else if (dice < 88) {
		e->what = WRITE_CELL;
		e->value = next_value++;
		m->kind = CFS_WRITE;
		m->sync_follows = chance(10);
		m->delegate = write_behind && chance(90);
		m->bytes = cfs_bytes_new(&e->value, 8);
	} else if (dice < 90) {
		e->what = FLUSH_FILE;
		m->kind = CFS_FLUSH;
	} else if (dice < 94) {
		e->what = TRUNCATE_ALL;
		m->kind = CFS_TRUNCATE;
		m->offset = 0;
	} else {
		e->what = SYNC_FILE;
		m->kind = CFS_SYNC;
	}
}

static void choose_log(const struct node *n, struct event *e, struct cfs_message *m)
{
	e->file = m->file[0] = FILE_LOG;
	if (chance(50) && appends < APPENDS_MAX) {
		appends++;
		e->what = APPEND_LOG;
		e->value = next_value++;
		m->kind = CFS_APPEND;
		m->sync_follows = chance(10);
		m->offset = n->log_valid ? n->n_log * 8 : below(5) * 8;
		m->bytes = cfs_bytes_new(&e->value, 8);
	} else {
		e->what = READ_LOG;
		m->kind = CFS_READ;
		m->keep = chance(70);
		m->length = sizeof e->seen;
	}
}

static void operate(uint32_t node, uint32_t process)
{
	struct node *n = &nodes[node];
	struct process *p = &n->process[process];
	struct event e = { .node = node, .life = n->life }, *in_history;
	struct cfs_message m = { 0 };
	uint32_t dice = below(100);

	if (focus == FOCUS_NEW_FILES || (focus != FOCUS_NOTHING && chance(80)))
		dice = (uint32_t[]){ [FOCUS_CELL] = 0, [FOCUS_LOG] = 50, [FOCUS_NAMES] = 75, [FOCUS_WRITER] = node <= 2 ? 0 : 75,
				     [FOCUS_MAPPING] = 0, [FOCUS_NEW_FILES] = p->open ? 0 : 75 }[focus];
	if (dice < 50) {
		choose_data(p, &e, &m);
	} else if (dice < 75) {
		choose_log(n, &e, &m);
	} else {
		e.file = m.file[0] = DIRECTORY;
		e.what = chance(focus == FOCUS_NEW_FILES ? 15 : 50) ? LOOK_NAMES : CHANGE_NAMES;
		m.kind = CFS_LOOK;
		m.keep = true;
		if (e.what == CHANGE_NAMES)
			choose_change(n, p, &e, &m);
	}
	if (!prepare(node, &e, &m)) {
		cfs_bytes_unref(m.bytes);
		sim_run_later(node, process, 1 + below(200));
		return;
	}
	n->changing += e.what == CHANGE_NAMES && m.keep;
	e.begin = sim_stamp();
	in_history = history_add(&e);
	if (read_from_cache(n, in_history, &m)) {
		sim_run_later(node, process, 1 + below(200));
		return;
	}
	p->event = in_history;
	send(node, process, &m);
}

/* A store into the mapping, or the fault before it. */
static void store(uint32_t node, uint32_t process)
{
	struct node *n = &nodes[node];
	struct process *p = &n->process[process];
	struct event e = { .what = WRITE_CELL, .node = node, .life = n->life, .file = p->open, .cell = below(CELLS), .stored = true, .dirty = true };
	struct page *page = &n->cell[e.file][e.cell];

	if (!page->valid) {
		p->is_fault = true;
		send(node, process, &(struct cfs_message){ .kind = CFS_READ, .file = { e.file }, .offset = e.cell * 8, .length = 8, .keep = true });
		return;
	}
	if (!is_truncating(n, e.file)) {
		e.value = page->value = next_value++;
		page->dirty = true;
		e.begin = sim_stamp();
		e.end = sim_stamp();
		(void)history_add(&e);
	}
	if (chance(10))
		(void)write_back(node, e.file, 0, CELLS);
	sim_run_later(node, process, 1 + below(200));
}

/* The kernel closes a mapped file after its last page is read and written. */
static bool may_close(uint32_t node, const struct process *p)
{
	return !p->maps || !(write_back(node, p->open, 0, CELLS) || node_is_reading(node, &(struct cfs_message){ .file = { p->open } }));
}

static void close_file(uint32_t node, struct process *p)
{
	struct cfs_output out = { 0 };

	inflight_request(nodes[node].inflight, 0, &(struct cfs_message){ .kind = CFS_CLOSE, .file = { p->open } }, &out);
	p->open = 0;
	p->maps = false;
	sim_carry_out(node, &out);
}

void node_unmount(uint32_t node)
{
	struct node *n = &nodes[node];
	struct cfs_output out = { 0 };

	sim_trace("node %u: umount -f", node);
	n->unmounts++;
	history_lose_stores(node, n->life);
	for (uint64_t file = 0; file < FILES_MAX; file++)
		remove_pages(n, file);
	n->names_valid = false;
	memset(n->attributes_valid, 0, sizeof n->attributes_valid);
	inflight_abort(n->inflight, &out);
	sim_carry_out(node, &out);
	for (struct process *p = n->process; p < n->process + PROCESSES; p++) {
		p->lock.type = CFS_UNLOCK;
		if (p->open)
			close_file(node, p);
	}
}

/* The kernel needs memory. */
static void forget_file(uint32_t node, uint64_t file)
{
	struct cfs_output out = { 0 };

	for (uint32_t p = 0; p < PROCESSES; p++)
		if (nodes[node].process[p].busy || nodes[node].process[p].open == file)
			return;
	node_drop(node, &(struct cfs_message){ .file = { file } });
	inflight_request(nodes[node].inflight, 0, &(struct cfs_message){ .kind = CFS_FORGET, .file = { file } }, &out);
	sim_carry_out(node, &out);
}

void node_run(uint32_t node, uint32_t process)
{
	struct node *n = &nodes[node];
	struct process *p = &n->process[process];
	struct cfs_message m = { 0 };

	if (p->busy)
		return;
	if (sim_is_calm() ? p->lock.type : chance(focus == FOCUS_NEW_FILES ? 2 : 15)) {
		choose_lock(node, process, &m);
		send(node, process, &m);
		return;
	}
	if (p->open && (sim_is_calm() || chance(10)) && may_close(node, p))
		close_file(node, p);
	if (sim_is_calm() && p->open)
		sim_run_later(node, process, 100);
	if (sim_is_calm())
		return;
	if (chance(3))
		forget_file(node, FILE_A + below(2));
	if (p->maps && chance(3)) {     /* SEEK_DATA */
		send(node, process, &(struct cfs_message){ .kind = CFS_LOOK, .file = { p->open }, .delegate = true });
		return;
	}
	if (p->maps && chance(50)) {
		store(node, process);
		return;
	}
	if (chance(focus != FOCUS_NEW_FILES ? 2 : node > 1 && !p->open ? 60 : 5)) {        /* so node 1 makes most new files */
		p->looks_up = sim_stamp();
		send(node, process, &(struct cfs_message){ .kind = CFS_LOOK, .file = { DIRECTORY }, .offset = LOOK_UP + below(NAMES) });
		return;
	}
	if (!p->open && focus == FOCUS_MAPPING && chance(20)) {
		send(node, process, &(struct cfs_message){ .kind = CFS_OPEN, .file = { FILE_A + chance(20) }, .delegate = true });
		return;
	}
	if (!p->open && n->names_valid && chance(30) && (m.file[0] = n->names[below(NAMES)])) {
		m.kind = CFS_OPEN;
		m.delegate = chance(30);
		send(node, process, &m);
		return;
	}
	operate(node, process);
}

void node_signal(uint32_t node, uint32_t process)
{
	struct cfs_output out = { 0 };

	if (nodes[node].process[process].busy)
		inflight_cancel(nodes[node].inflight, process + 1, &out);
	sim_carry_out(node, &out);
}

/* ---- answers ---- */

static uint64_t value_in(const struct cfs_message *answer)
{
	uint64_t value = 0;

	memcpy(&value, answer->bytes->data, MIN(answer->bytes->length, 8u));
	return value;
}

/* Two programs may have asked for the page; the kernel takes the first answer. */
static void fill_page(struct node *n, const struct process *p, const struct cfs_message *answer)
{
	struct page *page = &n->cell[p->request.file[0]][p->request.offset / 8];

	if (p->is_void || page->valid)
		return;
	page->valid = true;
	page->value = value_in(answer);
}

static void change_names(struct node *n, const struct change_request *c)
{
	uint64_t file = n->names[c->name];

	n->names[c->name] = c->change == CREATE ? c->file : 0;
	if (c->change == RENAME)
		n->names[c->to] = file;
}

static struct attributes see_attributes(struct event *e, const struct cfs_message *answer)
{
	struct attributes seen;

	memcpy(&seen, answer->bytes->data, sizeof seen);
	e->value = seen.mode;
	e->is_touched = seen.is_touched;
	return seen;
}

/* The kernel checks permissions against the attributes that come with a name. */
static void looked_up(uint32_t node, const struct process *p, const struct cfs_message *answer)
{
	struct event e = { .what = STAT_FILE, .node = node, .life = nodes[node].life, .file = answer->file[0], .begin = p->looks_up };

	if (!e.file || answer->is_unsure)
		return;
	(void)see_attributes(&e, answer);
	e.end = sim_stamp();
	(void)history_add(&e);
}

static void finish_event(struct node *n, const struct process *p, const struct cfs_message *answer)
{
	struct event *e = p->event;
	bool keep = p->request.keep;

	if (answer->early && !p->request.delegate && !p->request.role)
		sim_fail("a request that must wait for the server is answered early");
	e->early = answer->early && e->what != STAT_FILE;
	e->error = answer->error;
	e->end = sim_stamp();
	if (answer->error && e->what != CHANGE_NAMES)
		sim_fail("an operation on file %lu fails: %s", e->file, strerror(-answer->error));
	switch (e->what) {
	case READ_CELL:
		e->value = value_in(answer);
		if (keep)
			fill_page(n, p, answer);
		break;
	case TRUNCATE_ALL:
		remove_pages(n, e->file);
		for (size_t i = 0; i < CELLS; i++)
			history_written_back(e->node, e->file, i, e->end);
		break;
	case STAT_FILE:
		if (answer->early && disk_is_orphan(e->file))
			sim_fail("node %u shows file %lu as it was before it lost its name", e->node, e->file);
		n->attributes[e->file] = see_attributes(e, answer);
		n->attributes_valid[e->file] = !answer->early;
		e->is_exact = answer->early;
		break;
	case CHANGE_NAMES:
		if (keep && !answer->error)
			change_names(n, &e->change);
		if (p->request.role == CFS_ADDS_NAME && answer->keep && answer->detail) {       /* it has brought a copy of the directory */
			memcpy(n->names, answer->detail->data + sizeof(struct attributes), sizeof n->names);
			n->names_valid = true;
		}
		break;
	case READ_LOG:
		e->n_seen = answer->bytes->length / 8;
		memcpy(e->seen, answer->bytes->data, answer->bytes->length);
		if (keep) {
			memcpy(n->log, e->seen, sizeof n->log);
			n->n_log = e->n_seen;
			n->log_valid = true;
		}
		break;
	case LOOK_NAMES:
		e->n_seen = NAMES;
		memcpy(e->seen, answer->bytes->data, sizeof n->names);
		if (sim_keeps_names(e->node))           /* as in copies_lend_name() */
			break;
		memcpy(n->names, e->seen, sizeof n->names);
		n->names_valid = true;
		break;
	default:
		break;
	}
}

void node_answer(uint32_t node, uint64_t tag, const struct cfs_message *answer)
{
	struct node *n = &nodes[node];
	struct process *p;

	if (tag >= PAGE_TAGS) {
		page_written(node, tag - PAGE_TAGS, answer);
		return;
	}
	p = &n->process[tag - 1];
	assert(p->busy);
	p->busy = false;
	n->changing -= p->request.kind == CFS_CHANGE && p->request.keep;
	if (answer->error == -ENOTCONN) {
		p->event = NULL;        /* it may still happen */
	} else if (p->event) {
		uint64_t created = p->event->value;

		finish_event(n, p, answer);
		p->event = NULL;
		if (p->request.kind == CFS_CHANGE && p->request.delegate && !answer->error) {
			send(node, (uint32_t)tag - 1, &(struct cfs_message){ .kind = CFS_OPEN, .file = { created }, .delegate = chance(20) });
			return;
		}
	} else if (p->is_fault) {
		fill_page(n, p, answer);
	} else if (p->request.kind == CFS_LOOK) {
		assert(!answer->error);
		looked_up(node, p, answer);
	} else if (p->request.kind == CFS_OPEN) {
		p->open = answer->error ? 0 : p->request.file[0];
		p->maps = p->open && p->request.delegate;
	} else if (!answer->error) {
		p->lock = p->request.lock;
		check_lock(node, (uint32_t)tag - 1);
	} else if (answer->error != -EAGAIN && answer->error != -EDEADLK && answer->error != -EINTR) {
		sim_fail("a lock fails: %s", strerror(-answer->error));
	}
	p->is_fault = false;
	sim_run_later(node, (uint32_t)tag - 1, 1 + below(200));
}

/* The kernel has locked the pages that a program reads. */
bool node_is_reading(uint32_t node, const struct cfs_message *drop)
{
	for (uint32_t p = 0; p < PROCESSES; p++) {
		const struct process *process = &nodes[node].process[p];

		if (process->busy && process->request.kind == CFS_READ && process->request.keep &&
		    takes_pages(drop, process->request.file[0]) && (!drop->length || drop->offset == process->request.offset))
			return true;
	}
	return false;
}

void node_drop(uint32_t node, const struct cfs_message *drop)
{
	struct node *n = &nodes[node];

	for (uint64_t file = 0; file < FILES_MAX; file++)
		for (size_t i = 0; i < CELLS; i++)
			if (takes_pages(drop, file) && (!drop->length || drop->offset == i * 8))
				n->cell[file][i].valid = false;
	for (size_t i = 0; i < CFS_FILES_MAX; i++)
		n->attributes_valid[drop->file[i]] = false;
	if (cfs_touches(drop, FILE_LOG))
		n->log_valid = false;
	if (cfs_touches(drop, DIRECTORY) && !drop->keep)
		n->names_valid = false;
}

void node_check_end(uint32_t node)
{
	const struct node *n = &nodes[node];
	uint64_t cells[CELLS], log[LOG_MAX], names[NAMES];

	for (uint32_t p = 0; p < PROCESSES; p++)
		if (n->process[p].busy)
			sim_fail("a program on node %u waits for ever: %s", node, cfs_kind_names[n->process[p].request.kind]);
	if (inflight_waiting(n->inflight) || inflight_kept(n->inflight))
		sim_fail("node %u still has %zu requests and keeps %zu bytes", node, inflight_waiting(n->inflight), inflight_kept(n->inflight));
	for (uint64_t file = FILE_A; file <= FILE_B; file++) {
		disk_cells(file, cells);
		for (size_t i = 0; i < CELLS; i++)
			if (n->cell[file][i].valid && n->cell[file][i].value != cells[i])
				sim_fail("node %u has an old copy of file %lu", node, file);
	}
	if (n->log_valid && (disk_log(log) != n->n_log || memcmp(log, n->log, sizeof log[0] * n->n_log) != 0))
		sim_fail("node %u has an old copy of the log file", node);
	disk_names(names);
	if (n->names_valid && memcmp(names, n->names, sizeof names) != 0)
		sim_fail("node %u has an old copy of the directory", node);
}
