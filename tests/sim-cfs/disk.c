/* A file system with a journal for names and attributes, and without one for data, like ext4.
 *
 * A power cut keeps a beginning of the journal, and any of the data writes that were not synced.  A file grows on the disk in the
 * order of its writes. */
#include <errno.h>

#include "sim.h"

enum { STEPS_MAX = 4096, WRITES_MAX = 4096 };

/* Names, attributes and extended attributes. */
struct meta {
	uint64_t name[NAMES];
	bool     exists[FILES_MAX], orphan[FILES_MAX];
	struct attributes attributes[FILES_MAX];
	struct cfs_bytes *answers[NODES_MAX + 1];
	struct cfs_intent intent;
};

struct data { uint64_t v[LOG_MAX]; size_t n; };

struct write {                  /* of data, not synced */
	enum cfs_kind kind;
	uint64_t file;
	size_t cell, step;      /* step: the state of the journal at this time */
	uint64_t value;
};

static struct {
	struct meta step[STEPS_MAX];
	size_t n_steps, durable;        /* the journal is on the disk up to this step */
	struct data now[FILES_MAX], disk[FILES_MAX];
	struct write write[WRITES_MAX];
	size_t n_writes;
	uint32_t epoch;
	uint64_t barrier[FILES_MAX];    /* the number of the last truncate or chmod */
	uint32_t setter[FILES_MAX];     /* the node whose early attributes are not synced; 0: none */
	struct answers *answers;        /* as the server process has them */
} d;

static struct meta *meta(void) { return &d.step[d.n_steps - 1]; }

/* One more entry in the journal. */
static struct meta *journal(void)
{
	if (d.n_steps == STEPS_MAX)
		sim_fail("the model of the disk is too small");
	d.step[d.n_steps] = *meta();
	for (uint32_t node = 0; node <= NODES_MAX; node++)
		cfs_bytes_ref(meta()->answers[node]);
	d.n_steps++;
	return meta();
}

static void forget_steps(size_t from, size_t to)
{
	for (size_t i = from; i < to; i++)
		for (uint32_t node = 0; node <= NODES_MAX; node++)
			cfs_bytes_unref(d.step[i].answers[node]);
	memmove(&d.step[from], &d.step[to], (d.n_steps - to) * sizeof d.step[0]);
	d.n_steps -= to - from;
}

void disk_new(void)
{
	if (d.n_steps)
		forget_steps(0, d.n_steps);
	d.answers = answers_free(d.answers);
	d.step[0] = (struct meta){ 0 };
	d.n_steps = 1;
	for (uint64_t file = FILE_A; file < FILE_FIRST_NEW; file++)
		d.step[0].exists[file] = true;
	memset(d.now, 0, sizeof d.now);
	memset(d.disk, 0, sizeof d.disk);
	memset(d.barrier, 0, sizeof d.barrier);
	memset(d.setter, 0, sizeof d.setter);
	d.n_writes = d.durable = 0;
}

static void apply(struct data *data, const struct write *w)
{
	size_t end = w->kind == CFS_TRUNCATE ? w->cell : MAX(data->n, w->cell + 1);

	if (end < data->n)
		memset(&data->v[end], 0, (data->n - end) * sizeof data->v[0]);
	if (w->kind != CFS_TRUNCATE)
		data->v[w->cell] = w->value;
	data->n = end;
}

static void sync_file(uint64_t file)
{
	size_t kept = 0;

	for (size_t i = 0; i < d.n_writes; i++)
		if (!file || d.write[i].file == file)
			apply(&d.disk[d.write[i].file], &d.write[i]);
		else
			d.write[kept++] = d.write[i];
	d.n_writes = kept;
	for (uint64_t i = 0; i < FILES_MAX; i++)
		if (!file || i == file)
			d.setter[i] = 0;
	d.durable = d.n_steps - 1;      /* this also writes the journal */
}

static void store_answers(uint32_t node)
{
	struct meta *step = journal();

	cfs_bytes_unref(step->answers[node]);
	step->answers[node] = answers_encode(d.answers, node);
}

static void store_answer(uint32_t node, const struct cfs_message *request, const struct cfs_message *answer)
{
	struct cfs_message m = *answer;

	m.id = request->id;
	m.number = request->number;
	answers_add(d.answers, node, request->oldest, &m);
	store_answers(node);
}

static struct cfs_bytes *attributes_of(uint64_t file) { return cfs_bytes_new(&meta()->attributes[file], sizeof(struct attributes)); }

static void set_attributes(const struct cfs_message *m)
{
	uint64_t mode;

	memcpy(&mode, m->bytes->data, 8);
	journal()->attributes[m->file[0]] = (struct attributes){ .mode = (uint16_t)mode };
}

static struct cfs_message data_write(uint32_t node, const struct cfs_message *m)
{
	uint64_t file = m->file[0];
	struct write w = { .kind = m->kind, .file = file, .cell = m->offset / 8 };
	struct cfs_message answer = { .offset = m->offset, .delegate = m->delegate && chance(95) };

	if (!meta()->exists[file])
		return (struct cfs_message){ .error = -ESTALE };
	if (m->number < d.barrier[file])
		sim_fail("a write to file %lu is repeated after a later truncate or chmod", file);
	if (d.setter[file] && d.setter[file] != node)
		sim_fail("node %u changes file %lu, and node %u may still repeat its attributes", node, file, d.setter[file]);
	if (m->kind == CFS_SET) {
		set_attributes(m);
		d.setter[file] = node;
		answer.detail = attributes_of(file);
		return answer;
	}
	/* A repeated truncate has set the barrier before.  Or a server has answered it after CFS_CHECK_SIZE: then it changes nothing. */
	if (m->kind == CFS_TRUNCATE && m->number >> CFS_NUMBER_BITS == d.epoch)
		d.barrier[file] = m->number;
	if (m->kind == CFS_APPEND && d.now[file].n != w.cell)
		return (struct cfs_message){ .error = -EAGAIN, .offset = d.now[file].n * 8 };
	if (m->kind == CFS_APPEND)
		store_answer(node, m, &answer);
	if (m->kind != CFS_TRUNCATE)
		memcpy(&w.value, m->bytes->data, 8);
	w.step = d.n_steps - 1;
	if (!meta()->attributes[file].is_touched)
		journal()->attributes[file].is_touched = true;
	if (w.cell >= LOG_MAX || d.n_writes == WRITES_MAX)
		sim_fail("the model of the disk is too small for cell %zu", w.cell);
	d.write[d.n_writes++] = w;
	apply(&d.now[file], &w);
	return answer;
}

/* Which entry the change replaces. */
static int plan(const struct change_request *c, struct cfs_intent *intent)
{
	const uint64_t *name = meta()->name;

	if (c->change == CREATE ? name[c->name] : !name[c->name])
		return c->change == CREATE ? -EEXIST : -ENOENT;
	intent->directory = DIRECTORY;
	intent->before = name[c->name];
	intent->name[0] = (char)('a' + c->name);
	return 0;
}

static struct cfs_message change(uint32_t node, const struct cfs_message *m)
{
	struct cfs_message answer = { 0 };
	struct cfs_intent intent = { .node = node, .id = m->id, .oldest = m->oldest, .number = m->number };
	struct change_request c;
	struct meta *step;

	if (m->file[0] != DIRECTORY) {          /* chmod */
		d.barrier[m->file[0]] = m->number;
		journal()->intent = intent;
		set_attributes(m);
		store_answer(node, m, &answer);
		return answer;
	}
	memcpy(&c, m->bytes->data, sizeof c);
	answer.error = plan(&c, &intent);
	if (answer.error)
		return answer;
	if (c.change != CREATE) {
		uint64_t touched[] = { meta()->name[c.name], c.change == RENAME ? meta()->name[c.to] : 0 };

		answer.file[0] = DIRECTORY;
		for (size_t i = 0, n = 1; i < ARRAY_SIZE(touched); i++)
			if (touched[i]) {
				answer.file[n++] = touched[i];
				answer.error = cfs_touches(m, touched[i]) ? answer.error : -EAGAIN;
			}
		if (answer.error)
			return answer;
	}
	journal()->intent = intent;
	step = journal();
	if (c.change == CREATE) {
		step->exists[c.file] = true;
		step->name[c.name] = answer.file[0] = c.file;
		answer.delegate = m->delegate && chance(95);
		answer.detail = cfs_bytes_new(NULL, sizeof(struct attributes) + sizeof step->name);     /* of the file and of the directory */
		memcpy(answer.detail->data + sizeof(struct attributes), step->name, sizeof step->name);
	} else if (c.change == UNLINK) {
		answer.orphan = step->name[c.name];
		step->name[c.name] = 0;
	} else if (c.name != c.to) {
		answer.orphan = step->name[c.to];
		step->name[c.to] = step->name[c.name];
		step->name[c.name] = 0;
	}
	answer.keep = answer.orphan % 2;
	if (answer.orphan)
		step->orphan[answer.orphan] = true;
	store_answer(node, m, &answer);
	return answer;
}

static struct cfs_message data_read(const struct cfs_message *m)
{
	const struct data *data = &d.now[m->file[0]];
	size_t from = MIN(m->offset / 8, data->n), to = MIN((m->offset + m->length) / 8, data->n);

	if (!meta()->exists[m->file[0]])
		return (struct cfs_message){ .error = -ESTALE };
	return (struct cfs_message){ .length = data->n * 8, .bytes = cfs_bytes_new(&data->v[from], (to - from) * 8) };
}

static struct cfs_message look(const struct cfs_message *m)
{
	uint64_t file = m->offset >= LOOK_UP ? meta()->name[m->offset - LOOK_UP] : 0;

	if (m->offset == LOOK_AT_NAMES)
		return (struct cfs_message){ .bytes = cfs_bytes_new(meta()->name, sizeof meta()->name) };
	return (struct cfs_message){ .file = { file }, .bytes = attributes_of(file ?: m->file[0]) };
}

/* Has this write happened already? */
static int check(const struct cfs_message *m)
{
	const struct data *data = &d.now[m->file[0]];
	size_t cell = m->offset / 8;

	if (m->kind == CFS_CHECK_SIZE)
		return data->n == cell ? 0 : -EAGAIN;
	return cell < data->n && !memcmp(&data->v[cell], m->bytes->data, 8) ? 0 : -EAGAIN;
}

struct cfs_message disk_execute(uint32_t node, const struct cfs_message *m)
{
	struct cfs_message answer = { 0 };

	switch (m->kind) {
	case CFS_READ:
		answer = data_read(m);
		break;
	case CFS_LOOK:
		answer = look(m);
		break;
	case CFS_OPEN:
		answer.error = meta()->exists[m->file[0]] ? 0 : -ESTALE;
		break;
	case CFS_WRITE:
	case CFS_TRUNCATE:
	case CFS_APPEND:
	case CFS_SET:
		answer = data_write(node, m);
		break;
	case CFS_CHECK:
	case CFS_CHECK_SIZE:
		answer.error = check(m);
		break;
	case CFS_CHANGE:
		answer = change(node, m);
		break;
	case CFS_SYNC:
		sync_file(m->file[0]);
		break;
	case CFS_LOG:
		d.durable = d.n_steps - 1;
		break;
	case CFS_PURGE:
		if (node_has_open(m->file[0]))
			sim_fail("file %lu is removed while it is open", m->file[0]);
		if (!meta()->orphan[m->file[0]])
			sim_fail("file %lu is removed although it has a name", m->file[0]);
		journal()->exists[m->file[0]] = false;
		meta()->orphan[m->file[0]] = false;
		break;
	default:
		sim_fail("the server sends %s to the disk", cfs_kind_names[m->kind]);
	}
	answer.kind = m->kind;
	return answer;
}

void disk_crash(void)
{
	uint32_t survive = below(3) * 50;       /* percent */
	size_t last = d.durable + (survive ? below((uint32_t)(d.n_steps - d.durable)) : 0);

	for (size_t i = 0; i < d.n_writes; i++) {
		const struct write *w = &d.write[i];

		if (chance(survive) && (w->kind != CFS_APPEND || w->step <= last) && (w->file != FILE_LOG || w->cell <= d.disk[w->file].n))
			apply(&d.disk[w->file], w);
	}
	sim_trace("power cut: %zu of %zu changes in the journal are lost, %u %% of %zu writes survive", d.n_steps - 1 - last,
	          d.n_steps - 1 - d.durable, survive, d.n_writes);
	d.n_writes = 0;
	memset(d.setter, 0, sizeof d.setter);
	forget_steps(last + 1, d.n_steps);
	forget_steps(0, last);
	d.durable = 0;
	memcpy(d.now, d.disk, sizeof d.now);
}

static void load(struct answers *answers)
{
	for (uint32_t node = 1; node <= NODES_MAX; node++) {
		const struct cfs_bytes *bytes = meta()->answers[node];

		if (bytes && answers_decode(answers, node, bytes->data, bytes->length) < 0)
			sim_fail("damaged answers");
	}
}

struct server *disk_mount(uint32_t epoch, nodeset members)
{
	struct cfs_intent intent = meta()->intent;
	struct answers *answers = answers_new();
	struct server *server;

	d.epoch = epoch;
	answers_free(d.answers);
	d.answers = answers_new();
	load(d.answers);
	if (answers_complete(d.answers, &intent, intent.directory ? meta()->name[intent.name[0] - 'a'] : 0, NULL)) {
		sim_trace("change %lu of node %u had happened without its answer", intent.id, intent.node);
		store_answers(intent.node);
	}
	load(answers);
	server = server_new(epoch, members, answers);
	for (uint64_t file = 0; file < FILES_MAX; file++)
		if (meta()->orphan[file])
			server_add_orphan(server, file);
	return server;
}

void disk_check_drained(void)
{
	if (d.n_writes)
		sim_fail("the server has finished, but %zu writes are not on the disk", d.n_writes);
	for (uint64_t file = 0; file < FILES_MAX; file++)
		if (d.setter[file])
			sim_fail("the server has finished, but the attributes of file %lu are not on the disk", file);
}

void disk_check_end(void)
{
	for (uint64_t file = 0; file < FILES_MAX; file++)
		if (meta()->orphan[file])
			sim_fail("file %lu has no name, nobody has it open, and its data is still there", file);
}

void disk_cells(uint64_t file, uint64_t ret_cells[CELLS]) { memcpy(ret_cells, d.now[file].v, CELLS * sizeof ret_cells[0]); }

size_t disk_log(uint64_t ret_log[LOG_MAX])
{
	memcpy(ret_log, d.now[FILE_LOG].v, sizeof d.now[FILE_LOG].v);
	return d.now[FILE_LOG].n;
}

bool disk_exists(uint64_t file) { return meta()->exists[file]; }
bool disk_is_orphan(uint64_t file) { return meta()->orphan[file]; }
struct attributes disk_attributes(uint64_t file) { return meta()->attributes[file]; }
void disk_names(uint64_t ret_names[NAMES]) { memcpy(ret_names, meta()->name, sizeof meta()->name); }
