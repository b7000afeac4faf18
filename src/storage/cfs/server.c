/* The life of a request:
 *
 *     HELD ── may start ──> DROPPING ── no node has a copy ──> RUNNING ── result of the disk ──> DONE ── nothing to wait for ──> CFS_ANSWER
 *
 * Only changes and claims are DROPPING.  A claim is the read of a page that programs may store into; it gives its node the delegation.
 *
 * 1. Changes get their numbers in the order in which they go to the disk, and the disk carries them out in that order.
 * 2. While a change of a file is RUNNING, no node has a copy of the file, and none gets one.  Only its own node may keep names.
 * 3. A node sees data and early attributes of other nodes only when they are on the disk (commits.h), and all other changes of any node, too.
 * 4. An append starts only when the data of all other nodes in that file is on the disk.  Otherwise that data could be lost together with its node,
 *    and the append would stand behind a hole.  A truncate or a change of attributes waits for the data of its own node, too.  Otherwise a new server
 *    would repeat the older writes: they would need space that is used by now, set the time of the file, and clear its setuid bit.
 *    Early attributes need not wait, because they are repeated after those writes.  For that reason, a write of another node waits for them.
 * 5. What was answered by an earlier server is never done again: its answer is in `answers`.
 * 6. A node that drops its copies may have to finish a read first, because the kernel has locked the page.  So a read of such a node never waits
 *    for another node, except for the return of a delegation.
 * 7. While a node has the delegation of a file, no request of another node for it starts, and no other node has a copy or unsynced data.  That
 *    node needs no other node for its requests about this file alone, so a delegation always comes back. */
#include "storage/cfs/server.h"

#include <errno.h>

#include "storage/cfs/commits.h"
#include "storage/cfs/map.h"
#include "storage/cfs/settle.h"

const char *const server_state_names[SERVER_STATE_COUNT] = {
	[SERVER_GATHER] = "gather", [SERVER_SETTLE] = "settle", [SERVER_OPEN] = "open", [SERVER_DRAIN] = "drain",
};

enum op_state { HELD, DROPPING, RUNNING, DONE };

struct op {
	struct op *next;
	enum op_state state;
	uint32_t node;                  /* 0: it is gone */
	bool     repeated;              /* a write of an earlier server: nobody waits for the answer */
	bool     uncertain;             /* an earlier server may have carried it out; CFS_CHECK runs */
	uint64_t tag;
	struct cfs_message request, answer;
	struct cfs_message kept;        /* its files: those in which the node keeps its names */
	uint64_t began;                 /* a look: the last change that was carried out before it */
	uint64_t drops;                 /* DROPPING: until this call is confirmed */
	uint64_t after;                 /* DONE: a read may have seen the changes up to this one, so their answers go first */
	uint64_t log;                   /* then until the journal contains this change */
	uint64_t commit;                /* and for this ticket */
};

struct open_file {
	struct map_entry map;
	nodeset nodes;                  /* have it open */
	bool    orphan;                 /* it has no name any more */
	unsigned lingers;               /* calls of server_tick() until an orphan may be removed */
	uint32_t holder;                /* the node with the delegation; 0: none */
	bool    recalled;
};

struct changed { uint64_t file, number; };

struct server {
	enum server_state state;
	nodeset members, told;
	uint64_t number, executed;      /* the last number given; the last change that was carried out */
	uint64_t logged, logging;       /* changes in the journal on the disk, also after the running CFS_LOG; 0: none runs */
	uint64_t last_set;              /* the number of the last CFS_SET */
	uint64_t tag;
	bool     must_drain;            /* as soon as all delegations are back */
	uint64_t drain;                 /* ticket of the last commit */
	size_t   purging;               /* CFS_PURGE that run */
	size_t   repeating;             /* writes of earlier servers that run */
	struct op *first, **last;
	struct changed *changed;        /* names and attributes whose last change is not in the journal yet */
	size_t   n_changed, changed_size;
	struct map open;
	struct answers *answers;
	struct callers *callers;
	struct commits *commits;
	struct locks *locks;
	size_t   lost_locks;
	struct settle *settle;          /* until SERVER_OPEN */
};

struct server *server_new(uint32_t epoch, nodeset members, struct answers *answers)
{
	struct server *s = xcalloc(1, sizeof *s);

	s->number = s->executed = s->logged = (uint64_t)epoch << CFS_NUMBER_BITS;
	assert(s->number > answers_last(answers));
	s->members = members;
	s->last = &s->first;
	s->answers = answers;
	s->callers = callers_new();
	s->commits = commits_new();
	s->locks = locks_new();
	s->settle = settle_new(members, answers);
	return s;
}

static void op_free(struct op *op)
{
	cfs_message_unref(&op->request);
	cfs_message_unref(&op->answer);
	free(op);
}

struct server *server_free(struct server *s)
{
	if (!s)
		return NULL;
	for (struct op *op; (op = s->first); ) {
		s->first = op->next;
		op_free(op);
	}
	for (struct map_entry *e; (e = map_any(&s->open)); ) {
		map_remove(&s->open, e);
		free(MAP_OWNER(e, struct open_file, map));
	}
	map_done(&s->open);
	free(s->changed);
	answers_free(s->answers);
	callers_free(s->callers);
	commits_free(s->commits);
	locks_free(s->locks);
	settle_free(s->settle);
	free(s);
	return NULL;
}

/* ---- open files ---- */

static struct open_file *open_file_find(const struct server *s, uint64_t file) { return MAP_OWNER(map_find(&s->open, file), struct open_file, map); }

static struct open_file *open_file(struct server *s, uint64_t file)
{
	struct open_file *f = open_file_find(s, file);

	if (!f) {
		f = xcalloc(1, sizeof *f);
		map_add(&s->open, &f->map, file);
	}
	return f;
}

/* Forgets a file that nobody has open, and removes its data if it has no name. */
static void open_file_check(struct server *s, struct open_file *f, struct cfs_output *out)
{
	struct cfs_message purge = { .kind = CFS_PURGE, .file = { f->map.key } };

	if (f->nodes || f->holder || f->lingers || (f->orphan && s->state != SERVER_OPEN))
		return;
	if (f->orphan) {
		s->purging++;
		cfs_output_add(out, CFS_TO_DISK, 0, 0, &purge);
	}
	map_remove(&s->open, &f->map);
	free(f);
}

static void close_file(struct server *s, uint32_t node, uint64_t file, struct cfs_output *out)
{
	struct open_file *f = open_file(s, file);

	f->nodes &= ~node_bit(node);
	open_file_check(s, f, out);
}

static void recall_file(struct open_file *f, struct cfs_output *out)
{
	if (!f->recalled)
		cfs_output_add(out, CFS_TO_NODE, f->holder, 0, &(struct cfs_message){ .kind = CFS_RECALL, .file = { f->map.key } });
	f->recalled = true;
}

/* False: there is no delegation. */
static bool recall_all(struct server *s, struct cfs_output *out)
{
	bool any = false;

	for (struct map_entry *e = map_next(&s->open, NULL); e; e = map_next(&s->open, e)) {
		struct open_file *f = MAP_OWNER(e, struct open_file, map);

		if (!f->holder)
			continue;
		recall_file(f, out);
		any = true;
	}
	return any;
}

static void end_delegation(struct server *s, uint32_t node, uint64_t file, struct cfs_output *out)
{
	struct open_file *f = open_file_find(s, file);

	if (!f || f->holder != node)
		return;
	f->holder = 0;
	f->recalled = false;
	open_file_check(s, f, out);
}

void server_add_orphan(struct server *s, uint64_t file) { open_file(s, file)->orphan = true; }

/* ---- names and attributes that are not in the journal yet ---- */

static void changed_add(struct server *s, uint64_t file, uint64_t number)
{
	size_t i = 0;

	while (i < s->n_changed && s->changed[i].file != file)
		i++;
	if (i == s->changed_size) {
		s->changed_size = i ? i * 2 : 16;
		s->changed = xrealloc(s->changed, s->changed_size * sizeof *s->changed);
	}
	s->changed[i] = (struct changed){ file, number };
	s->n_changed = MAX(s->n_changed, i + 1);
}

/* The last change of the file that is not in the journal; 0: none.  File 0: of any file. */
static uint64_t changed_last(const struct server *s, uint64_t file)
{
	uint64_t last = 0;

	for (size_t i = 0; i < s->n_changed; i++)
		if (!file || s->changed[i].file == file)
			last = MAX(last, s->changed[i].number);
	return last;
}

static void changed_logged(struct server *s)
{
	size_t kept = 0;

	for (size_t i = 0; i < s->n_changed; i++)
		if (s->changed[i].number > s->logged)
			s->changed[kept++] = s->changed[i];
	s->n_changed = kept;
}

/* ---- requests ---- */

static bool is_change(enum cfs_kind kind) { return cfs_is_write(kind) || kind == CFS_CHANGE; }

static bool writes(const struct op *op) { return cfs_is_write(op->request.kind); }
static bool sets(const struct op *op) { return op->request.kind == CFS_SET; }
static bool changes(const struct op *op) { return is_change(op->request.kind); }
static bool claims(const struct op *op) { return cfs_is_claim(&op->request) && op->state == DROPPING; }
static bool keeps_names(const struct op *op) { return op->kept.file[0]; }
static bool excludes(const struct op *op) { return changes(op) || claims(op); }

/* Is the request about one file, and does its node have the delegation of that? */
static bool is_of_holder(const struct server *s, const struct op *op)
{
	const struct open_file *f = open_file_find(s, op->request.file[0]);

	return f && f->holder && f->holder == op->node && !op->request.file[1];
}

static struct op *op_new(struct server *s, uint32_t node, const struct cfs_message *request)
{
	struct op *op = xcalloc(1, sizeof *op);

	op->node = node;
	op->tag = ++s->tag;
	op->request = *request;
	if (request->kind == CFS_CHANGE && request->keep)
		memcpy(op->kept.file, request->file, sizeof request->file);
	cfs_message_ref(request);
	*s->last = op;
	s->last = &op->next;
	return op;
}

static bool shares_file(const struct cfs_message *a, const struct cfs_message *b)
{
	for (size_t i = 0; i < CFS_FILES_MAX; i++)
		if (a->file[i] && cfs_touches(b, a->file[i]))
			return true;
	return false;
}

/* Does another request change a file of this one now?  counts: which kinds of request.  except: a node that does not count, or 0. */
static bool is_changing(const struct server *s, const struct op *op, bool (*counts)(const struct op *), uint32_t except)
{
	for (const struct op *other = s->first; other; other = other->next)
		if (other != op && (other->state == DROPPING || other->state == RUNNING) && counts(other) &&
		    (!except || other->node != except) && shares_file(&other->request, &op->request))
			return true;
	return false;
}

static bool is_behind_own(const struct server *s, const struct op *op, bool (*counts)(const struct op *))
{
	for (const struct op *before = s->first; before != op; before = before->next)
		if (before->state != DONE && before->node == op->node && counts(before) && shares_file(&before->request, &op->request))
			return true;
	return false;
}

/* No drop would follow a change in which the node keeps its names. */
static bool looks_too_soon(const struct server *s, const struct op *op)
{
	return op->request.kind == CFS_LOOK && op->request.keep && is_behind_own(s, op, keeps_names);
}

/* Requests for a file start in their order, so that none waits for ever.  But a holder passes those that may wait for its delegation. */
static bool is_behind(const struct server *s, const struct op *op)
{
	bool passes = is_of_holder(s, op);

	for (const struct op *before = s->first; before != op; before = before->next)
		if (before->state == HELD && shares_file(&before->request, &op->request) &&
		    (!passes || (is_of_holder(s, before) && !looks_too_soon(s, before))))
			return true;
	return false;
}

/* Asks other nodes to return their delegations of the files of this request.  False: there are none. */
static bool recall(struct server *s, const struct op *op, struct cfs_output *out)
{
	bool any = false;

	for (size_t i = 0; i < CFS_FILES_MAX && op->request.file[i]; i++) {
		struct open_file *f = open_file_find(s, op->request.file[i]);

		if (!f || !f->holder || f->holder == op->node)
			continue;
		recall_file(f, out);
		any = true;
	}
	return any;
}

/* After a write or a create: gives its node the delegation, if no other node uses the file, or an earlier file with its number. */
static bool delegate(struct server *s, const struct op *op, uint64_t file)
{
	const struct open_file *f = open_file_find(s, file);

	if (!op->node || s->must_drain || (f && (f->holder || f->nodes & ~node_bit(op->node))))
		return false;
	for (const struct op *other = s->first; other; other = other->next)
		if (other->node != op->node && cfs_touches(&other->request, file))
			return false;
	if (callers_with_copy(s->callers, file) & ~node_bit(op->node) || commits_need(s->commits, file, op->node, false))
		return false;
	open_file(s, file)->holder = op->node;
	return true;
}

/* Is data of the file not on the disk yet?  except: a node whose data does not count, or 0. */
static bool has_unsynced_data(struct server *s, struct op *op, uint32_t except)
{
	uint64_t file = op->request.file[0];

	if (is_changing(s, op, writes, except) || !commits_done(s->commits, s->callers, file, op->commit, except))
		return true;
	op->commit = commits_need(s->commits, file, op->node, !except);
	return op->commit;
}

static bool has_unsynced_attributes(const struct server *s, const struct op *op)
{
	return commits_has_attributes(s->commits, op->request.file[0]) || is_changing(s, op, sets, op->node);
}

/* Is another node getting a copy of the file? */
static bool is_being_copied(const struct server *s, const struct op *op)
{
	for (const struct op *other = s->first; other; other = other->next)
		if (other->state != HELD && other->node != op->node && cfs_makes_copy(&other->request) && shares_file(&other->request, &op->request))
			return true;
	return false;
}

/* The holder cannot return the delegation while its claim locks a page, so it waits only for its own writes.  Any other claim lets the reads
 * before it get their answers; its drop would make them begin again, perhaps for ever. */
static bool claim_must_wait(struct server *s, struct op *op)
{
	if (is_of_holder(s, op))
		return is_behind_own(s, op, writes);
	return s->must_drain || is_behind(s, op) || is_being_copied(s, op) || is_changing(s, op, excludes, 0) || has_unsynced_data(s, op, op->node);
}

static bool must_wait(struct server *s, struct op *op)
{
	const struct cfs_message *m = &op->request;

	if (cfs_is_claim(m))
		return claim_must_wait(s, op);
	if (looks_too_soon(s, op))
		return true;
	if (m->kind == CFS_READ || m->kind == CFS_LOOK)
		return m->keep && !callers_is_dropping(s->callers, m->file[0], op->node) && (is_behind(s, op) || is_changing(s, op, excludes, 0));
	if (!is_change(m->kind))
		return false;
	if (is_behind(s, op) || is_changing(s, op, claims, 0))
		return true;
	if (keeps_names(op) && is_changing(s, op, changes, 0))       /* those would not ask for the names that it keeps */
		return true;
	if (m->kind == CFS_WRITE)
		return has_unsynced_attributes(s, op) && has_unsynced_data(s, op, op->node);
	return has_unsynced_data(s, op, m->kind == CFS_APPEND ? op->node : 0);
}

/* A node that renames or removes a new file may not know which file that is, and still has its attributes. */
static void end_new(struct server *s, uint64_t file, bool is_known)
{
	const struct open_file *f = open_file_find(s, file);

	if (!f || !f->holder)
		return;
	if (!is_known)
		callers_cache(s->callers, file, f->holder);
	for (struct op *create = s->first; create; create = create->next)       /* the drop would come before its answer */
		create->answer.is_unsure |= create->answer.delegate && create->answer.file[0] == file;
}

static void drop_copies(struct server *s, struct op *op, struct cfs_output *out)
{
	op->state = DROPPING;
	for (size_t i = 0; i < CFS_FILES_MAX && op->request.file[i]; i++) {
		uint64_t file = op->request.file[i];
		bool keeps = cfs_is_claim(&op->request) || cfs_touches(&op->kept, file);

		if (keeps)
			callers_forget(s->callers, file, op->node);
		if (i > 0)
			end_new(s, file, keeps);
		op->drops = callers_drop(s->callers, file, out);
		if (keeps)
			callers_cache(s->callers, file, op->node);
	}
}

static void start(struct server *s, struct op *op, struct cfs_output *out)
{
	struct cfs_message *m = &op->request;

	op->commit = 0;
	if (is_change(m->kind) || (cfs_is_claim(m) && !is_of_holder(s, op))) {
		drop_copies(s, op, out);
		return;
	}
	if (m->kind == CFS_SYNC) {
		op->state = DONE;
		op->log = changed_last(s, m->file[0]);
		op->commit = commits_need(s->commits, m->file[0], op->node, true);
		return;
	}
	if (m->kind == CFS_OPEN)
		open_file(s, m->file[0])->nodes |= node_bit(op->node);
	/* A node that is dropping its copies will not keep this one either; see inflight.c. */
	if (m->keep && !cfs_is_claim(m) && !callers_is_dropping(s->callers, m->file[0], op->node))
		callers_cache(s->callers, m->file[0], op->node);
	op->began = s->executed;
	op->state = RUNNING;
	cfs_output_add(out, CFS_TO_DISK, op->node, op->tag, m);
}

static bool is_dropped(const struct server *s, const struct op *op)
{
	for (size_t i = 0; i < CFS_FILES_MAX && op->request.file[i]; i++)
		if (!callers_quiet(s->callers, CFS_DROP, op->request.file[i], op->drops, 0))
			return false;
	return true;
}

static void run_change(struct server *s, struct op *op, struct cfs_output *out)
{
	op->state = RUNNING;
	op->request.number = ++s->number;
	if (sets(op))
		s->last_set = s->number;
	cfs_output_add(out, CFS_TO_DISK, op->node, op->tag, &op->request);
}

static void run_claim(struct server *s, struct op *op, struct cfs_output *out)
{
	open_file(s, op->request.file[0])->holder = op->node;
	op->state = RUNNING;
	cfs_output_add(out, CFS_TO_DISK, op->node, op->tag, &op->request);
}

static void add_unsynced(struct server *s, uint32_t node, const struct cfs_message *write)
{
	commits_add(s->commits, write->file[0], node, write->number);
	if (write->kind == CFS_SET)
		commits_add_attributes(s->commits, write->file[0]);
}

/* A change was carried out, or not. */
static void change_done(struct server *s, struct op *op, struct cfs_output *out)
{
	const struct cfs_message *m = &op->request, *answer = &op->answer;

	s->executed = m->number;
	if (m->kind == CFS_CHANGE && answer->error == -EAGAIN) {        /* it touches other files than the node thought */
		memcpy(op->request.file, answer->file, sizeof answer->file);
		op->state = op->node ? HELD : DONE;
		return;
	}
	if (answer->error) {            /* "it exists" also shows a change */
		op->log = changed_last(s, m->file[0]);
		return;
	}
	if (cfs_is_write(m->kind)) {
		add_unsynced(s, op->node, m);
		if (m->sync_follows)
			(void)commits_need(s->commits, m->file[0], op->node, true);     /* the answer does not wait for it */
		if (answer->delegate && !m->early)
			op->answer.delegate = delegate(s, op, m->file[0]);
		return;
	}
	if (answer->delegate)
		op->answer.delegate = delegate(s, op, answer->file[0]);
	op->log = m->number;
	for (size_t i = 0; i < CFS_FILES_MAX && m->file[i]; i++)
		changed_add(s, m->file[i], m->number);
	if (answer->orphan) {
		struct open_file *f = open_file(s, answer->orphan);

		f->orphan = true;
		f->lingers = answer->keep ? 2 : 0;
		open_file_check(s, f, out);
	}
}

/* A write that the last server left without an answer.  If its data is there, it happens now: that changes nothing, so nobody can notice.  If not,
 * it is a new request.  It must not be carried out blindly: a program may have seen its data already, and has replaced it since. */
static void write_checked(struct server *s, struct op *op)
{
	op->uncertain = false;
	s->repeating--;
	if (op->answer.error) {
		op->state = op->node ? HELD : DONE;
		return;
	}
	op->request.number = s->executed = ++s->number;
	commits_add(s->commits, op->request.file[0], op->node, op->request.number);
}

static void write_repeated(struct server *s, const struct op *op, struct cfs_output *out)
{
	struct cfs_message failed = { .kind = CFS_FAILED, .file = { op->request.file[0] }, .error = op->answer.error };

	s->repeating--;
	if (!failed.error)
		add_unsynced(s, op->node, &op->request);
	else if (op->node && failed.error != -ESTALE)           /* -ESTALE: the file was removed since */
		cfs_output_add(out, CFS_TO_NODE, op->node, 0, &failed);
}

/* The disk has carried out a read. */
static void read_done(struct server *s, struct op *op)
{
	op->after = is_changing(s, op, changes, 0) ? s->number : s->executed;
}

static bool is_ready(struct server *s, struct op *op)
{
	const struct cfs_message *m = &op->request;

	if (op->state != DONE || op->after > s->executed)
		return false;
	if (op->after && op->node) {
		op->after = 0;
		op->log = changed_last(s, m->file[0]);
		op->commit = commits_need(s->commits, m->file[0], op->node, false);
	}
	return op->log <= s->logged && commits_done(s->commits, s->callers, m->file[0], op->commit, op->node);
}

/* A lookup is a request for the directory.  So it has waited neither for the delegation of the file that it has found, nor for the disk. */
static bool is_unsure(const struct server *s, const struct op *op)
{
	uint64_t file = op->request.kind == CFS_LOOK ? op->answer.file[0] : 0;
	const struct open_file *f = open_file_find(s, file);

	if (!file)
		return false;
	for (const struct op *other = s->first; other; other = other->next)
		if (other->state == RUNNING && other->request.kind == CFS_CHANGE && cfs_touches(&other->request, file))
			return true;
	return (f && f->holder) || commits_has_attributes(s->commits, file) || s->last_set > op->began || changed_last(s, file);
}

/* The file whose delegation a claim or a create has got, perhaps some time ago; 0: none. */
static uint64_t granted(const struct server *s, const struct op *op)
{
	if (op->request.kind == CFS_CHANGE)
		return op->node && op->answer.delegate ? op->answer.file[0] : 0;
	return cfs_is_claim(&op->request) && is_of_holder(s, op) ? op->request.file[0] : 0;
}

static void answer(struct server *s, struct op *op, struct cfs_output *out)
{
	const struct open_file *f = open_file_find(s, granted(s, op));
	struct cfs_message m = op->answer;

	m.kind = CFS_ANSWER;
	m.id = op->request.id;
	m.number = op->request.number;
	m.can_wait = op->request.early && op->request.sync_follows && m.delegate;       /* CFS_COMMITTED follows */
	m.delegate |= f != NULL;
	m.is_unsure |= is_unsure(s, op);
	if (op->node && !op->repeated)
		cfs_output_add(out, CFS_TO_NODE, op->node, 0, &m);
	/* An earlier recall may have come before the node knew of its delegation. */
	if (f && f->recalled)
		cfs_output_add(out, CFS_TO_NODE, op->node, 0, &(struct cfs_message){ .kind = CFS_RECALL, .file = { f->map.key } });
}

static void open_server(struct server *s, struct cfs_output *out)
{
	s->state = SERVER_OPEN;
	s->settle = settle_free(s->settle);
	for (struct map_entry *e = map_next(&s->open, NULL), *next; e; e = next) {
		struct open_file *f = MAP_OWNER(e, struct open_file, map);

		/* Beside a delegation, a copy is only a read without an answer.  Its node could not drop it before that answer. */
		FOR_EACH_NODE(node, f->holder ? s->told & ~node_bit(f->holder) : 0)
			callers_forget(s->callers, e->key, node);
		next = map_next(&s->open, e);
		open_file_check(s, f, out);
	}
	FOR_EACH_NODE(node, s->told)
		cfs_output_add(out, CFS_TO_NODE, node, 0, &(struct cfs_message){ .kind = CFS_READY });
}

static void settle_work(struct server *s, struct cfs_output *out)
{
	struct cfs_message write;
	uint32_t node;

	if (s->state == SERVER_GATHER && settle_heard_all(s->settle)) {
		s->state = SERVER_SETTLE;
		while (settle_next(s->settle, &node, &write)) {
			struct op *op;

			if (settle_is_committed(s->settle, &write)) {
				/* The node still keeps it, and must learn that before anybody sees the file, also itself. */
				add_unsynced(s, node, &write);
				commits_add(s->commits, write.file[0], 0, write.number);
				continue;
			}
			op = op_new(s, node, &write);
			if (!write.number && recall(s, op, out))        /* no server has begun it, and the early writes come first */
				continue;
			op->repeated = write.number;
			op->uncertain = !write.number;
			op->state = RUNNING;
			s->repeating++;
			if (op->uncertain)
				write.kind = write.kind == CFS_TRUNCATE ? CFS_CHECK_SIZE : CFS_CHECK;
			cfs_output_add(out, CFS_TO_DISK, node, op->tag, &write);
		}
	}
	if (s->state == SERVER_SETTLE && !s->repeating)
		open_server(s, out);
}

static void op_remove(struct server *s, struct op **at)
{
	struct op *op = *at;

	*at = op->next;
	if (!op->next)
		s->last = at;
	op_free(op);
}

/* Starts requests; true: at least one. */
static bool start_requests(struct server *s, struct cfs_output *out)
{
	bool any = false;

	for (struct op *op = s->state == SERVER_OPEN ? s->first : NULL; op; op = op->next) {
		if (op->state == HELD && op->request.early)
			run_change(s, op, out);
		if (op->state == HELD && !recall(s, op, out) && !must_wait(s, op)) {
			start(s, op, out);
			any = true;
		}
		if (op->state == DROPPING && is_dropped(s, op)) {
			(claims(op) ? run_claim : run_change)(s, op, out);
			any = true;
		}
	}
	return any;
}

/* Sends the answers of changes, or of all other requests; true: at least one. */
static bool answer_requests(struct server *s, bool of_changes, struct cfs_output *out)
{
	bool any = false;

	for (struct op **at = &s->first; *at; )
		if (changes(*at) == of_changes && is_ready(s, *at)) {
			answer(s, *at, out);
			op_remove(s, at);
			any = true;
		} else {
			at = &(*at)->next;
		}
	return any;
}

/* Forgets requests that have not begun; the nodes send them to the next server.  Nobody waits for the copies that nodes still drop for them. */
static void forget_requests(struct server *s)
{
	for (struct op **at = &s->first; *at; )
		if ((*at)->state == HELD || (*at)->state == DROPPING)
			op_remove(s, at);
		else
			at = &(*at)->next;
}

static void write_journal(struct server *s, struct cfs_output *out)
{
	for (const struct op *op = s->first; op && !s->logging; op = op->next)
		if (op->state == DONE && op->log > s->logged) {
			s->logging = s->executed;
			cfs_output_add(out, CFS_TO_DISK, 0, 0, &(struct cfs_message){ .kind = CFS_LOG });
		}
}

/* Does everything that has become possible. */
static void work(struct server *s, struct cfs_output *out)
{
	struct locks_waiter waiter;
	bool any;

	if (s->must_drain && (s->state != SERVER_OPEN || !recall_all(s, out)))
		s->state = SERVER_DRAIN;
	settle_work(s, out);
	if (s->state == SERVER_DRAIN)
		forget_requests(s);
	do {
		commits_work(s->commits, s->callers, s->executed, s->told, out);
		any = start_requests(s, out);
		any |= answer_requests(s, true, out);
		any |= answer_requests(s, false, out);  /* later, because a read may show a change */
		if (s->state == SERVER_DRAIN && !s->first && !s->drain) {
			s->drain = commits_need(s->commits, 0, 0, true);
			any = true;
		}
	} while (any);
	commits_work(s->commits, s->callers, s->executed, s->told, out);        /* those that the requests have asked for */
	write_journal(s, out);
	while (locks_next(s->locks, &waiter))
		cfs_output_add(out, CFS_TO_NODE, waiter.node, 0, &(struct cfs_message){ .kind = CFS_ANSWER, .id = waiter.id });
}

static void answer_lock(struct server *s, uint32_t node, const struct cfs_message *m, struct cfs_output *out)
{
	struct cfs_message reply = { .kind = CFS_ANSWER, .id = m->id };

	if (m->kind == CFS_LOCK_TEST)
		reply.lock = locks_test(s->locks, node, m->file[0], &m->lock);
	else
		reply.error = locks_request(s->locks, node, m->id, m->file[0], &m->lock);
	if (reply.error != -EINPROGRESS)
		cfs_output_add(out, CFS_TO_NODE, node, 0, &reply);
}

/* What a node holds that has found a new server. */
static void hear(struct server *s, uint32_t node, const struct cfs_message *m, struct cfs_output *out)
{
	struct cfs_lock lock = m->lock;

	switch (m->kind) {
	case CFS_OPEN:
		open_file(s, m->file[0])->nodes |= node_bit(node);
		break;
	case CFS_READ:
		callers_cache(s->callers, m->file[0], node);
		break;
	case CFS_RECLAIM:
		open_file(s, m->file[0])->holder = node;
		break;
	case CFS_LOCK:
		lock.wait = false;
		s->lost_locks += locks_request(s->locks, node, 0, m->file[0], &lock) < 0;
		break;
	case CFS_WRITE:
	case CFS_TRUNCATE:
	case CFS_APPEND:
	case CFS_SET:
		if (s->settle)
			settle_add(s->settle, node, m);
		break;
	case CFS_COMMITTED:
		if (s->settle)
			settle_committed(s->settle, m->file[0], m->number);
		break;
	case CFS_TOLD:
		s->told |= node_bit(node);
		if (s->state == SERVER_OPEN)
			cfs_output_add(out, CFS_TO_NODE, node, 0, &(struct cfs_message){ .kind = CFS_READY });
		else if (s->settle)
			settle_told(s->settle, node);
		break;
	default:
		break;
	}
}

static void request(struct server *s, uint32_t node, const struct cfs_message *m, struct cfs_output *out)
{
	const struct cfs_message *old = answers_needed(m->kind) ? answers_find(s->answers, node, m->id) : NULL;

	switch (m->kind) {
	case CFS_LOCK:
	case CFS_LOCK_TEST:
		answer_lock(s, node, m, out);
		break;
	case CFS_CANCEL:
		if (locks_cancel(s->locks, node, m->id))
			cfs_output_add(out, CFS_TO_NODE, node, 0, &(struct cfs_message){ .kind = CFS_ANSWER, .id = m->id, .error = -EINTR });
		break;
	default:
		if (old) {
			cfs_output_add(out, CFS_TO_NODE, node, 0, old);
			if (cfs_is_write(m->kind))              /* the node keeps it from now on */
				commits_add(s->commits, m->file[0], node, old->number);
			break;
		}
		/* The node has dropped its own copies before it has sent a change. */
		for (size_t i = 0; is_change(m->kind) && !m->keep && i < CFS_FILES_MAX && m->file[i]; i++)
			callers_forget(s->callers, m->file[i], node);
		(void)op_new(s, node, m);               /* work() starts it */
	}
}

static void take_back(struct server *s, uint32_t node, const struct cfs_message *m, struct cfs_output *out)
{
	if (m->is_open)
		open_file(s, m->file[0])->nodes |= node_bit(node);
	end_delegation(s, node, m->file[0], out);
}

void server_receive(struct server *s, uint32_t node, const struct cfs_message *m, struct cfs_output *out)
{
	assert(nodeset_has(s->members, node));
	if (m->kind == CFS_ACK)
		callers_confirm(s->callers, node, m->id);
	else if (!nodeset_has(s->told, node))
		hear(s, node, m, out);
	else if (m->kind == CFS_CLOSE)
		close_file(s, node, m->file[0], out);
	else if (m->kind == CFS_RETURN)
		take_back(s, node, m, out);
	else if (m->kind == CFS_FORGET)
		callers_forget(s->callers, m->file[0], node);
	else if (s->state == SERVER_OPEN)
		request(s, node, m, out);
	work(s, out);
}

void server_disk(struct server *s, uint64_t tag, const struct cfs_message *result, struct cfs_output *out)
{
	struct op *op = s->first;

	if (result->kind == CFS_SYNC) {
		commits_synced(s->commits, tag);
	} else if (result->kind == CFS_LOG) {
		s->logged = s->logging;
		s->logging = 0;
		changed_logged(s);
	} else if (result->kind == CFS_PURGE) {
		s->purging--;
	} else {
		while (op->tag != tag)
			op = op->next;
		op->state = DONE;
		cfs_message_unref(&op->answer);
		op->answer = *result;
		cfs_message_ref(result);
		if (op->repeated) {
			write_repeated(s, op, out);
		} else if (op->uncertain) {
			write_checked(s, op);
		} else if (is_change(op->request.kind)) {
			change_done(s, op, out);
		} else if (op->request.kind != CFS_OPEN) {
			read_done(s, op);
		}
	}
	work(s, out);
}

static void remove_node(struct server *s, uint32_t node, struct cfs_output *out)
{
	if (s->settle)
		settle_remove_node(s->settle, node);
	s->told &= ~node_bit(node);
	callers_remove_node(s->callers, node);
	commits_remove_node(s->commits, node);
	locks_remove_node(s->locks, node);
	answers_remove_node(s->answers, node);
	for (struct op **at = &s->first, *op; (op = *at); ) {
		if (op->node == node && (op->state == HELD || op->state == DROPPING)) {
			op_remove(s, at);
			continue;
		}
		if (op->node == node)           /* what runs will have an effect */
			op->node = 0;
		at = &op->next;
	}
	for (struct map_entry *e = map_next(&s->open, NULL), *next; e; e = next) {
		uint64_t file = e->key;

		next = map_next(&s->open, e);
		close_file(s, node, file, out);
		end_delegation(s, node, file, out);
	}
}

void server_members(struct server *s, nodeset members, struct cfs_output *out)
{
	nodeset gone = s->members & ~members;

	s->members = members;
	FOR_EACH_NODE(node, gone)
		remove_node(s, node, out);
	work(s, out);
}

void server_tick(struct server *s, struct cfs_output *out)
{
	for (struct map_entry *e = map_next(&s->open, NULL), *next; e; e = next) {
		struct open_file *f = MAP_OWNER(e, struct open_file, map);

		next = map_next(&s->open, e);
		if (f->lingers && !--f->lingers)
			open_file_check(s, f, out);
	}
}

void server_drain(struct server *s, struct cfs_output *out)
{
	s->must_drain = true;
	work(s, out);
}

/* Also with jobs that no request waits for. */
static bool disk_is_busy(const struct server *s)
{
	return s->first || s->logging || s->purging || commits_syncing(s->commits);
}

bool server_is_drained(const struct server *s)
{
	return s->state == SERVER_DRAIN && !disk_is_busy(s) && s->drain && commits_done(s->commits, s->callers, 0, s->drain, 0);
}

enum server_state server_state(const struct server *s) { return s->state; }
nodeset server_missing(const struct server *s) { return s->settle ? settle_missing(s->settle) : 0; }
size_t server_lost_locks(const struct server *s) { return s->lost_locks; }

/* ---- invariants ---- */

/* Early writes are exempt from invariant 2: after a failover, a node reports its unanswered reads as copies, too. */
static void check_running_change(const struct server *s, const struct op *op)
{
	assert(op->request.number > s->executed && op->request.number <= s->number);                   /* 1 */
	assert(!answers_needed(op->request.kind) || !op->node || !answers_find(s->answers, op->node, op->request.id));  /* 5 */
	for (size_t i = 0; i < CFS_FILES_MAX && op->request.file[i]; i++) {
		const struct open_file *f = open_file_find(s, op->request.file[i]);
		nodeset others = callers_with_copy(s->callers, op->request.file[i]) & ~(op->request.keep && op->node ? node_bit(op->node) : 0);

		assert(op->request.early || !others);                                                   /* 2 */
		assert(!f || !f->holder || f->holder == op->node);                                      /* 7 */
	}
}

static void check_lock(void *members, uint32_t node, uint64_t file, const struct cfs_lock *lock)
{
	assert(nodeset_has(*(nodeset *)members, node));                                                 /* 8 of README.md */
}

void server_check(const struct server *s)
{
	size_t repeating = 0;

	assert(s->logged <= s->executed && s->executed <= s->number);                                   /* 1 */
	for (const struct op *op = s->first; op; op = op->next) {
		assert(!op->node || nodeset_has(s->members, op->node));
		if (op->state == RUNNING && (op->repeated || op->uncertain))
			repeating++;
		else if (op->state == RUNNING && is_change(op->request.kind))
			check_running_change(s, op);
		assert(op->state != HELD || !op->request.early || s->state != SERVER_OPEN);             /* 7 */
	}
	assert(repeating == s->repeating);
	locks_check(s->locks);
	locks_each(s->locks, check_lock, &(nodeset){ s->members });
}
