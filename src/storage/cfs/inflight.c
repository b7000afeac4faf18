/* The life of a request:
 *
 *     QUEUED ── (a change: DROPPING ── this node has no copies ──>) SENT ── answer ──> ended; a write: KEPT ── it is on the disk ──> ended
 *
 * 1. When a change is sent, this node has no copies of its files.
 * 2. A read that is on its way when copies are dropped may bring old data.  If its answer comes while the kernel still drops, the kernel gets it,
 *    because it may wait for it; then the kernel drops once more.  If it comes later, the read is sent again.
 * 3. The copies stay valid when the server dies.  It had started no change before all nodes had dropped their copies, and it had shown no data
 *    that could be lost.
 * 4. Kept writes are in the order of their numbers.  That is the order in which their answers come, because a server answers a write as soon as
 *    it was carried out.  Writes that a new server has repeated keep their numbers, and its own numbers are higher.
 * 5. While early writes to a file have no answer of the server, this node has the delegation, and no other request for that file is on its way.
 * 6. A file that programs may store into has pages in the kernel only while this node has the delegation.  Only the return of that, and a write of
 *    this node, drop them: a claim keeps its page locked while it waits for other nodes.
 * 7. A file is *new* from the answer to its create, which brings the delegation, until this node returns that or sends a change that is not early.
 *    Meanwhile the node opens it without the server, and its attributes are early.  They count as writes here. */
#include "storage/cfs/inflight.h"

#include <errno.h>

#include "storage/cfs/map.h"

#define SELF 1          /* this node in its own table of locks */
#define TURN_NUDGES 4
#define EARLY_MAX 64    /* early writes without an answer, however small: both sides search their lists of requests */

enum state { QUEUED, DROPPING, SENT, KEPT };
enum delegation { NO_DELEGATION, DELEGATED, RETURNING };        /* RETURNING: after the early writes, or the claimed pages */

struct flight {
	struct flight *next;            /* requests without an answer, by id; or kept writes of a file */
	enum state state;
	uint64_t tag;                   /* 0: the kernel does not wait for it */
	struct cfs_message request;
	bool     was_sent;              /* to this server or an earlier one */
	bool     overtaken;             /* a read: it may bring old data.  A change: copies of its files were dropped after it was sent */
	bool     cancelled;
	bool     nudged;                /* a claim that the return of the delegation waits for */
	bool     counted;               /* a write: in `bytes` */
};

struct file {
	struct map_entry map;
	struct flight *first, **last;   /* kept writes */
	unsigned opened;                /* including requests without an answer */
	bool     cached;                /* the kernel may have a copy */
	bool     paged;                 /* and pages among it, that it has got without a claim */
	bool     writable;              /* programs may store into its pages, until the last close */
	bool     mapped;                /* the kernel may have claimed pages, and changed them */
	bool     writes_back;           /* it has sent such a page since the last inflight_nudge() */
	uint64_t committed;             /* all writes of all nodes up to this number are on the disk; only if it is above that of all files */
	enum delegation delegation;
	unsigned early;                 /* early writes without an answer */
	bool     is_new;
	struct cfs_bytes *attributes;   /* of a new file, from the answer to its create or its last change; NULL: not known */
	bool     commit_follows;        /* the server commits the last kept write without being asked */
};

struct drop {                           /* the kernel is dropping copies */
	struct drop *next;
	uint64_t tag;
	struct cfs_message message;
	bool     takes_claimed;         /* also claimed pages */
	bool     again;                 /* it got an answer to a read since */
};

struct turn {                           /* a file that was just claimed.  Its programs get time to use the pages */
	struct turn *next;
	uint64_t file;
	unsigned nudges;                /* until the end */
	bool     recalled;
};

struct inflight {
	uint32_t epoch;
	bool     told, ready;           /* told: the server knows what this node holds.  ready: the server accepts requests */
	uint64_t next_id;
	size_t   limit, bytes;          /* of writes that were sent or are kept */
	size_t   window, early_bytes;
	unsigned early;
	size_t   waiting;
	bool     committing;
	uint64_t committed;             /* for all files */
	size_t   marks;                 /* files with a number of their own */
	struct flight *first, **last;
	struct drop *drops;
	struct turn *turns;
	uint64_t recorded[ANSWERS_MAX]; /* requests whose answers the disk may still have to remember */
	size_t   n_recorded;
	struct map files;               /* that are open, in the kernel, or have kept writes */
	struct locks *locks;            /* that this node certainly holds */
};

struct inflight *inflight_new(uint64_t first_id, size_t limit, size_t window)
{
	struct inflight *c = xcalloc(1, sizeof *c);

	c->next_id = first_id;
	c->limit = limit;
	c->window = window;
	c->last = &c->first;
	c->locks = locks_new();
	return c;
}

/* ---- files ---- */

static struct file *file_find(const struct inflight *c, uint64_t id) { return MAP_OWNER(map_find(&c->files, id), struct file, map); }
static struct file *file_next(const struct inflight *c, const struct file *f)
{
	return MAP_OWNER(map_next(&c->files, f ? &f->map : NULL), struct file, map);
}

static struct file *file_get(struct inflight *c, uint64_t id)
{
	struct file *f = file_find(c, id);

	if (!f) {
		f = xcalloc(1, sizeof *f);
		f->last = &f->first;
		map_add(&c->files, &f->map, id);
	}
	return f;
}

static void set_attributes(struct file *f, struct cfs_bytes *attributes)
{
	cfs_bytes_unref(f->attributes);
	f->attributes = cfs_bytes_ref(attributes);
}

static void end_new(struct file *f)
{
	f->is_new = false;
	set_attributes(f, NULL);
}

static void file_check(struct inflight *c, struct file *f)
{
	if (f->first || f->opened || f->cached || f->committed || f->delegation)
		return;
	map_remove(&c->files, &f->map);
	free(f);
}

/* ---- requests ---- */

static size_t size_of(const struct flight *r) { return sizeof *r + (r->request.bytes ? r->request.bytes->length : 0); }

static void flight_free(struct inflight *c, struct flight *r)
{
	c->bytes -= r->counted ? size_of(r) : 0;
	cfs_message_unref(&r->request);
	free(r);
}

struct inflight *inflight_free(struct inflight *c)
{
	if (!c)
		return NULL;
	for (struct flight *r; (r = c->first); ) {
		c->first = r->next;
		flight_free(c, r);
	}
	for (struct turn *t; (t = c->turns); ) {
		c->turns = t->next;
		free(t);
	}
	for (struct drop *d; (d = c->drops); ) {
		c->drops = d->next;
		free(d);
	}
	for (struct file *f; (f = MAP_OWNER(map_any(&c->files), struct file, map)); ) {
		for (struct flight *w; (w = f->first); ) {
			f->first = w->next;
			flight_free(c, w);
		}
		end_new(f);
		f->opened = 0;
		f->delegation = NO_DELEGATION;
		f->committed = f->cached = false;
		file_check(c, f);
	}
	map_done(&c->files);
	locks_free(c->locks);
	free(c);
	return NULL;
}

static struct flight *flight_find(const struct inflight *c, uint64_t id)
{
	struct flight *r = c->first;

	while (r && r->request.id != id)
		r = r->next;
	return r;
}

/* The kernel gets its answer.  A write is kept. */
static void end(struct inflight *c, struct flight *r, const struct cfs_message *answer, struct cfs_output *out)
{
	struct flight **at = &c->first;

	if (r->tag)
		cfs_output_add(out, CFS_TO_KERNEL, 0, r->tag, answer);
	else if (r->request.kind == CFS_SYNC && !r->request.file[0])
		c->committing = false;
	while (*at != r)
		at = &(*at)->next;
	*at = r->next;
	if (!r->next)
		c->last = at;
	c->waiting--;
	if (cfs_is_write(r->request.kind) && !answer->error) {
		struct file *f = file_get(c, r->request.file[0]);

		r->state = KEPT;
		r->next = NULL;
		*f->last = r;
		f->last = &r->next;
		f->commit_follows = r->request.sync_follows;
	} else {
		flight_free(c, r);
	}
}

/* ---- copies in the kernel ---- */

/* The tag of a drop says what to do when the kernel has finished. */
enum purpose { FOR_SERVER, FOR_REQUEST, FOR_RETURN, PURPOSE_COUNT };
#define CALL_BITS 40    /* of the id of a call; above it is the epoch, so that a late drop does not confirm a call of the next server */

static uint64_t drop_tag(const struct inflight *c, enum purpose purpose, uint64_t id)
{
	return (purpose == FOR_SERVER ? (uint64_t)c->epoch << CALL_BITS | id : id) * PURPOSE_COUNT + purpose;
}

static void send_drop(const struct inflight *c, struct drop *d, struct cfs_output *out)
{
	struct cfs_message m = d->message;

	for (size_t i = 0; i < CFS_FILES_MAX && m.file[i]; i++) {
		const struct file *f = file_find(c, m.file[i]);

		if (!f || !f->writable)
			m.offset = m.length = 0;
		else if (!d->takes_claimed || !f->mapped)
			m.spared |= (uint8_t)(1u << i);
	}
	cfs_output_add(out, CFS_TO_KERNEL, 0, d->tag, &m);
}

/* Does the request write data past the pages of the kernel? */
static bool bypasses_pages(const struct cfs_message *m) { return (m->kind == CFS_WRITE && !m->is_page) || m->kind == CFS_APPEND; }

/* why: a request of this node, CFS_DROP or CFS_RETURN. */
static void drop(struct inflight *c, uint64_t tag, const struct cfs_message *why, struct cfs_output *out)
{
	struct drop *d = xcalloc(1, sizeof *d);

	d->tag = tag;
	d->message = (struct cfs_message){ .kind = CFS_DROP, .keep = why->keep, .role = why->role };
	memcpy(d->message.file, why->file, sizeof why->file);
	d->takes_claimed = why->kind == CFS_RETURN || bypasses_pages(why);
	if (bypasses_pages(why) && why->bytes) {
		d->message.offset = why->offset;
		d->message.length = why->bytes->length;
	}
	d->next = c->drops;
	c->drops = d;
	send_drop(c, d, out);
}

static bool is_dropping(const struct inflight *c, uint64_t file)
{
	for (const struct drop *d = c->drops; d; d = d->next)
		if (cfs_touches(&d->message, file))
			return true;
	return false;
}

static bool shares_file(const struct cfs_message *drop, const struct cfs_message *read)
{
	return cfs_touches(drop, read->file[0]);
}

/* The copies are gone.  Requests that read these files now may bring old data. */
static void forget_copies(struct inflight *c, const struct cfs_message *dropped)
{
	for (struct flight *r = c->first; r; r = r->next)
		if ((cfs_makes_copy(&r->request) || (r->request.role == CFS_ADDS_NAME && r->was_sent)) && shares_file(dropped, &r->request))
			r->overtaken = true;
	for (size_t i = 0; i < CFS_FILES_MAX && dropped->file[i]; i++) {
		struct file *f = file_find(c, dropped->file[i]);

		if (!f)
			continue;
		f->cached &= dropped->keep;
		f->paged = false;
		file_check(c, f);
	}
}

static bool is_cached(const struct inflight *c, const struct cfs_message *m)
{
	for (size_t i = 0; i < CFS_FILES_MAX && m->file[i]; i++) {
		const struct file *f = file_find(c, m->file[i]);

		if (f && (f->cached || (f->mapped && bypasses_pages(m))))
			return true;
	}
	return false;
}

/* ---- write-behind ---- */

static void to_server(const struct cfs_message *m, struct cfs_output *out) { cfs_output_add(out, CFS_TO_SERVER, 0, 0, m); }

static bool has_early_writes(const struct inflight *c, const struct cfs_message *m)
{
	for (size_t i = 0; i < CFS_FILES_MAX && m->file[i]; i++) {
		const struct file *f = file_find(c, m->file[i]);

		if (f && f->early)
			return true;
	}
	return false;
}

/* Does this node have the delegation, and is this the only request for the file, apart from early writes? */
static bool is_exclusive(const struct inflight *c, const struct flight *r)
{
	const struct file *f = file_find(c, r->request.file[0]);

	if (!f || f->delegation != DELEGATED)
		return false;
	for (const struct flight *other = c->first; other; other = other->next)
		if (other != r && !other->request.early && cfs_touches(&other->request, f->map.key))
			return false;
	return true;
}

bool inflight_is_new(const struct inflight *c, uint64_t file)
{
	const struct file *f = file_find(c, file);

	return f && f->is_new;
}

static bool may_be_early(const struct inflight *c, const struct flight *r)
{
	if (r->request.role == CFS_SETS_ATTRIBUTES)
		return inflight_is_new(c, r->request.file[0]) && c->bytes + size_of(r) <= c->limit;
	return r->request.kind == CFS_WRITE && r->request.delegate;
}

static bool may_answer_early(const struct inflight *c, const struct flight *r)
{
	return may_be_early(c, r) && r->tag && c->early < EARLY_MAX && c->early_bytes < c->window && is_exclusive(c, r) &&
	       !file_find(c, r->request.file[0])->mapped;
}

static void answer_early(struct inflight *c, struct flight *w, struct cfs_output *out)
{
	file_find(c, w->request.file[0])->early++;
	c->early++;
	c->early_bytes += size_of(w);
	cfs_output_add(out, CFS_TO_KERNEL, 0, w->tag, &(struct cfs_message){ .kind = CFS_ANSWER, .early = true });
	w->tag = 0;
}

/* Now, or after the last early write, or when the kernel has written back and dropped its pages.  May free `f`. */
static void return_delegation(struct inflight *c, struct file *f, struct cfs_output *out)
{
	struct cfs_message notice = { .kind = CFS_RETURN, .file = { f->map.key }, .is_open = f->opened };

	end_new(f);
	if (f->mapped && f->delegation == DELEGATED)
		drop(c, drop_tag(c, FOR_RETURN, c->next_id++), &notice, out);
	if (f->early || f->mapped) {
		f->delegation = RETURNING;
	} else if (f->delegation) {
		f->delegation = NO_DELEGATION;
		for (struct flight *r = c->first; r; r = r->next)
			r->overtaken |= cfs_is_claim(&r->request) && shares_file(&notice, &r->request);
		to_server(&notice, out);
	}
	file_check(c, f);
}

static void take_delegation(struct inflight *c, const struct flight *w, struct cfs_output *out)
{
	struct file *f = file_get(c, w->request.file[0]);

	f->delegation = DELEGATED;
	if (!w->tag)            /* after inflight_abort(), no close will follow */
		return_delegation(c, f, out);
}

static void end_early_write(struct inflight *c, const struct flight *w, const struct cfs_message *answer, struct cfs_output *out)
{
	struct file *f = file_find(c, w->request.file[0]);

	f->early--;
	c->early--;
	c->early_bytes -= size_of(w);
	if (answer->error)
		cfs_output_add(out, CFS_TO_KERNEL, 0, 0, &(struct cfs_message){ .kind = CFS_FAILED, .file = { f->map.key }, .error = answer->error });
	if (f->is_new && !f->early && w->request.kind == CFS_SET)
		set_attributes(f, answer->detail);
	if (f->delegation == RETURNING || !answer->delegate)
		return_delegation(c, f, out);
}

/* A delegated file has no unsynced data of other nodes.  So fsync is complete when this node keeps no writes.  False: ask the server. */
static bool sync_here(struct inflight *c, struct flight *r, struct cfs_output *out)
{
	const struct file *f = file_find(c, r->request.file[0]);

	if (!is_exclusive(c, r))
		return false;
	if (f->first)
		return f->commit_follows;
	end(c, r, &(struct cfs_message){ .kind = CFS_ANSWER }, out);
	return true;
}

/* The server needs this CFS_ACK only for the next request of this node, or after CFS_RETURN.  So it can travel with that message. */
static bool ack_can_wait(const struct inflight *c, uint64_t file)
{
	const struct file *f = file_find(c, file);

	return f && f->delegation == DELEGATED && !f->first && !c->first;
}

/* ---- new files ---- */

/* Is this node still busy with an earlier file that had this number? */
static bool is_in_use(const struct inflight *c, uint64_t file)
{
	for (const struct flight *r = c->first; r; r = r->next)
		if (cfs_touches(&r->request, file))
			return true;
	return is_dropping(c, file);
}

static void take_new_file(struct inflight *c, const struct flight *create, const struct cfs_message *answer, struct cfs_output *out)
{
	struct file *f = file_get(c, answer->file[0]);

	f->delegation = DELEGATED;
	f->is_new = true;
	set_attributes(f, answer->detail);
	if (!create->tag || answer->is_unsure || is_in_use(c, f->map.key))
		return_delegation(c, f, out);
}

/* Ends an open or a stat of a new file.  The server hears of the open with CFS_RETURN; until then the delegation keeps the file. */
static bool answer_here(struct inflight *c, struct flight *r, struct cfs_output *out)
{
	const struct file *f = file_find(c, r->request.file[0]);

	if (!f || !f->is_new || !r->tag || (r->request.kind != CFS_OPEN && (r->request.role != CFS_GETS_ATTRIBUTES || !f->attributes)))
		return false;
	end(c, r, &(struct cfs_message){ .kind = CFS_ANSWER, .early = true, .bytes = f->attributes }, out);
	return true;
}

/* The last close of a new file.  The server has not heard of the open, and needs the delegation only when it recalls it.  False: tell it all. */
static bool close_here(struct inflight *c, struct file *f, struct cfs_output *out)
{
	if (!f->is_new || f->early || f->mapped)
		return false;
	end_new(f);
	f->delegation = NO_DELEGATION;
	f->writable = false;
	to_server(&(struct cfs_message){ .kind = CFS_RETURN, .file = { f->map.key }, .can_wait = true }, out);
	file_check(c, f);
	return true;
}

/* Before a change is sent, or when the server announces one. */
static void change_new_files(struct inflight *c, const struct cfs_message *m)
{
	for (size_t i = 0; i < CFS_FILES_MAX && m->file[i]; i++) {
		struct file *f = file_find(c, m->file[i]);

		if (f && m->early)
			set_attributes(f, NULL);
		else if (f)
			end_new(f);
	}
}

/* ---- shared mappings ---- */

/* The kernel has the answer to a claim. */
static void take_claimed(struct inflight *c, uint64_t file, struct cfs_output *out)
{
	struct file *f = file_get(c, file);

	if (!f->mapped) {
		struct turn *t = xcalloc(1, sizeof *t);

		*t = (struct turn){ .next = c->turns, .file = file, .nudges = TURN_NUDGES };
		c->turns = t;
		f->delegation = DELEGATED;
	}
	f->mapped = true;
	if (!f->writable)       /* after inflight_abort(), no close will follow */
		return_delegation(c, f, out);
}

static void recall(struct inflight *c, uint64_t file, struct cfs_output *out)
{
	struct file *f = file_find(c, file);
	struct turn *t = c->turns;

	while (t && t->file != file)
		t = t->next;
	if (t)
		t->recalled = true;
	else if (f && f->delegation)
		return_delegation(c, f, out);
	else            /* confirms nothing, but takes the CFS_RETURN of close_here() along */
		to_server(&(struct cfs_message){ .kind = CFS_ACK }, out);
}

static void end_turns(struct inflight *c, struct cfs_output *out)
{
	for (struct turn **at = &c->turns, *t; (t = *at); ) {
		if (--t->nudges) {
			at = &t->next;
			continue;
		}
		*at = t->next;
		if (t->recalled)
			recall(c, t->file, out);
		free(t);
	}
}

/* Programs that get their pages back while the kernel drops the others would keep the delegation for ever.  See inflight_nudge(). */
static bool is_held_back(const struct inflight *c, const struct flight *r)
{
	const struct file *f = r->request.kind == CFS_READ && r->request.keep ? file_find(c, r->request.file[0]) : NULL;

	return f && f->mapped && f->delegation == RETURNING && !r->nudged;
}

/* A look at the holes of a file waits until the kernel has written its pages back. */
static bool waits_for_pages(struct inflight *c, const struct cfs_message *m, struct cfs_output *out)
{
	struct file *f = m->kind == CFS_LOOK && m->delegate ? file_find(c, m->file[0]) : NULL;

	if (!f || !f->mapped)
		return false;
	return_delegation(c, f, out);
	return true;
}

/* An open that allows stores.  False: it has to wait until the kernel has no pages. */
static bool make_writable(struct inflight *c, struct flight *r, struct cfs_output *out)
{
	struct file *f = file_find(c, r->request.file[0]);

	if (!f->writable && is_dropping(c, f->map.key))
		return false;
	if (!f->writable && f->paged) {
		r->state = DROPPING;
		drop(c, drop_tag(c, FOR_REQUEST, r->request.id), &r->request, out);
		return false;
	}
	f->writable = true;
	return true;
}

/* ---- sending ---- */

static uint64_t oldest_recorded(const struct inflight *c)
{
	for (const struct flight *r = c->first; r; r = r->next)
		if (answers_needed(r->request.kind))
			return r->request.id;
	return c->next_id;
}

/* May the disk have to remember one more answer? */
static bool may_record(struct inflight *c, uint64_t id)
{
	uint64_t oldest = oldest_recorded(c);
	size_t n = 0;

	for (size_t i = 0; i < c->n_recorded; i++)
		if (c->recorded[i] >= oldest && c->recorded[i] != id)
			c->recorded[n++] = c->recorded[i];
	c->n_recorded = n;
	if (n == ANSWERS_MAX)
		return false;
	c->recorded[c->n_recorded++] = id;
	return true;
}

/* Is there memory for one more write? */
static bool may_keep(struct inflight *c, struct flight *w)
{
	if (w->counted)
		return true;
	if (c->bytes && c->bytes + size_of(w) > c->limit)
		return false;
	c->bytes += size_of(w);
	w->counted = true;
	return true;
}

static void send(struct inflight *c, struct flight *r, struct cfs_output *out)
{
	bool early = may_answer_early(c, r);

	if (early && r->request.kind == CFS_CHANGE) {
		r->request.kind = CFS_SET;
		r->request.delegate = true;
		(void)may_keep(c, r);           /* may_be_early() has seen room */
	}
	r->request.early |= early;
	if (cfs_is_write(r->request.kind) || r->request.kind == CFS_CHANGE)
		change_new_files(c, &r->request);
	r->state = SENT;
	r->overtaken = r->request.kind == CFS_CHANGE && r->was_sent;    /* its answer may be that of an earlier server */
	r->was_sent = true;
	r->request.oldest = oldest_recorded(c);
	for (size_t i = 0; r->request.keep && i < CFS_FILES_MAX && r->request.file[i]; i++)
		file_get(c, r->request.file[i])->cached = true;
	if (r->request.kind == CFS_READ && r->request.keep) {
		struct file *f = file_find(c, r->request.file[0]);

		r->request.delegate |= f->writable;
		f->paged |= !r->request.delegate;
	}
	/* Answer first, so that the program can make its next write.  Before an fsync send first, so that the disk can start. */
	if (early && !r->request.sync_follows)
		answer_early(c, r, out);
	to_server(&r->request, out);
	if (early && r->request.sync_follows)
		answer_early(c, r, out);
	if (r->cancelled)
		to_server(&(struct cfs_message){ .kind = CFS_CANCEL, .id = r->request.id }, out);
}

/* Sends what can be sent. */
static void pump(struct inflight *c, struct cfs_output *out)
{
	bool full = false;

	if (!c->ready)
		return;
	for (struct flight *r = c->first, *next; r; r = next) {
		const struct cfs_message *m = &r->request;

		next = r->next;
		if (r->state != QUEUED || (!m->early && has_early_writes(c, m) && !may_answer_early(c, r)))
			continue;
		if (is_held_back(c, r) || waits_for_pages(c, m, out) || (m->kind == CFS_OPEN && m->delegate && !make_writable(c, r, out)))
			continue;
		if ((answers_needed(m->kind) && !may_record(c, m->id)) || (m->kind == CFS_SYNC && sync_here(c, r, out)))
			continue;
		if (answer_here(c, r, out))
			continue;
		if (m->kind == CFS_FLUSH) {
			end(c, r, &(struct cfs_message){ .kind = CFS_ANSWER }, out);
		} else if (cfs_is_write(m->kind) && !may_keep(c, r)) {
			full = true;
		} else if ((cfs_is_write(m->kind) || m->kind == CFS_CHANGE) && is_cached(c, m)) {
			r->state = DROPPING;
			drop(c, drop_tag(c, FOR_REQUEST, m->id), m, out);
		} else {
			send(c, r, out);
		}
	}
	if (full || c->bytes > c->limit / 2)
		inflight_commit(c, out);
}

void inflight_request(struct inflight *c, uint64_t tag, const struct cfs_message *request, struct cfs_output *out)
{
	struct flight *r;

	if (request->kind == CFS_CLOSE || request->kind == CFS_FORGET) {
		struct file *f = file_find(c, request->file[0]);

		if (request->kind == CFS_CLOSE && (--f->opened || close_here(c, f, out)))
			return;
		if (f && request->kind == CFS_FORGET)
			f->cached = f->paged = false;
		if (f && !f->opened)
			f->writable = false;
		if (f)
			return_delegation(c, f, out);
		if (c->told)
			to_server(request, out);
		return;
	}
	if (request->kind == CFS_FLUSH && !has_early_writes(c, request)) {      /* also while there is no server */
		cfs_output_add(out, CFS_TO_KERNEL, 0, tag, &(struct cfs_message){ .kind = CFS_ANSWER });
		return;
	}
	r = xcalloc(1, sizeof *r);
	r->tag = tag;
	r->request = *request;
	r->request.id = c->next_id++;
	cfs_message_ref(request);
	*c->last = r;
	c->last = &r->next;
	c->waiting++;
	if (request->kind == CFS_OPEN)
		file_get(c, request->file[0])->opened++;
	if (request->is_page)
		file_get(c, request->file[0])->writes_back = true;
	if (request->kind == CFS_LOCK)
		locks_weaken(c->locks, SELF, request->file[0], &request->lock);
	pump(c, out);
}

void inflight_commit(struct inflight *c, struct cfs_output *out)
{
	if ((!c->bytes && !c->marks) || c->committing)
		return;
	c->committing = true;
	inflight_request(c, 0, &(struct cfs_message){ .kind = CFS_SYNC }, out);
}

static bool is_writing_back(const struct inflight *c, uint64_t file)
{
	for (const struct flight *r = c->first; r; r = r->next)
		if (r->request.is_page && r->request.file[0] == file)
			return true;
	return file_find(c, file)->writes_back;
}

bool inflight_nudge(struct inflight *c, struct cfs_output *out)
{
	for (struct flight *r = c->first; r; r = r->next)
		if (r->state == QUEUED && is_held_back(c, r) && !is_writing_back(c, r->request.file[0]))
			r->nudged = true;
	for (const struct drop *d = c->drops; d; d = d->next) {
		struct file *f = file_find(c, d->message.file[0]);

		if (f)
			f->writes_back = false;
	}
	end_turns(c, out);
	pump(c, out);
	return c->turns;
}

void inflight_cancel(struct inflight *c, uint64_t tag, struct cfs_output *out)
{
	struct flight *r = c->first;

	while (r && r->tag != tag)
		r = r->next;
	if (!r || r->request.kind != CFS_LOCK || !r->request.lock.wait || r->cancelled)
		return;
	r->cancelled = true;
	if (r->state == SENT)
		to_server(&(struct cfs_message){ .kind = CFS_CANCEL, .id = r->request.id }, out);
}

static void add_lock(void *out, uint32_t node, uint64_t file, const struct cfs_lock *lock)
{
	to_server(&(struct cfs_message){ .kind = CFS_LOCK, .file = { file }, .lock = *lock }, out);
}

static void unlock(struct inflight *c, struct cfs_message held, struct cfs_output *out)
{
	held.lock.type = CFS_UNLOCK;
	held.lock.wait = false;
	inflight_request(c, 0, &held, out);
}

void inflight_abort(struct inflight *c, struct cfs_output *out)
{
	struct cfs_output held = { 0 };

	for (struct flight *r = c->first; r; r = r->next) {
		if (!r->tag)
			continue;
		inflight_cancel(c, r->tag, out);
		cfs_output_add(out, CFS_TO_KERNEL, 0, r->tag, &(struct cfs_message){ .kind = CFS_ANSWER, .error = -ENOTCONN });
		r->tag = 0;
		r->request.delegate &= r->request.kind != CFS_OPEN;
		r->request.keep &= r->request.kind != CFS_CHANGE;       /* the kernel will not hear of it */
	}
	for (struct drop *d = c->drops; d; d = d->next)
		d->message.keep = false;
	for (struct file *f = file_next(c, NULL); f; f = file_next(c, f))
		f->writable = false;
	locks_each(c->locks, add_lock, &held);
	for (size_t i = 0; i < held.n; i++)
		unlock(c, held.item[i].message, out);
	cfs_output_done(&held);
}

/* ---- answers ---- */

static void again(struct inflight *c, struct flight *r, struct cfs_output *out)
{
	r->state = QUEUED;
	pump(c, out);
}

static void answer(struct inflight *c, struct flight *r, const struct cfs_message *m, struct cfs_output *out)
{
	struct cfs_lock lock = r->request.lock;
	struct locks_waiter none;
	bool is_claim = cfs_is_claim(&r->request);
	uint64_t file = r->request.file[0];
	struct cfs_message result = *m;

	if ((r->overtaken && r->request.kind != CFS_CHANGE) || (is_claim && !m->delegate) || (r->request.kind == CFS_APPEND && m->error == -EAGAIN)) {
		if (r->request.kind == CFS_APPEND)
			r->request.offset = m->offset;          /* the file ends elsewhere */
		again(c, r, out);
		return;
	}
	if (cfs_makes_copy(&r->request))
		for (struct drop *d = c->drops; d; d = d->next)
			d->again |= shares_file(&d->message, &r->request) && (!is_claim || d->takes_claimed);
	if (cfs_is_write(r->request.kind))
		r->request.number = m->number;
	if (r->request.kind == CFS_APPEND)
		r->request.offset = m->offset;
	if (r->request.early)
		end_early_write(c, r, m, out);
	else if (m->delegate && r->request.kind == CFS_CHANGE)
		take_new_file(c, r, m, out);
	else if (m->delegate && !is_claim)
		take_delegation(c, r, out);
	if (r->request.kind == CFS_LOCK && !m->error) {
		lock.wait = false;
		assert(locks_request(c->locks, SELF, 0, r->request.file[0], &lock) == 0);
		while (locks_next(c->locks, &none))
			;
		if (!r->tag && lock.type != CFS_UNLOCK)         /* granted after inflight_abort() */
			unlock(c, r->request, out);
	}
	if (r->request.kind == CFS_OPEN && (m->error || !r->tag))
		inflight_request(c, 0, &(struct cfs_message){ .kind = CFS_CLOSE, .file = { r->request.file[0] } }, out);
	if (r->request.role == CFS_ADDS_NAME)
		result.keep = r->request.keep && !r->overtaken && !is_dropping(c, file);
	end(c, r, &result, out);
	if (is_claim)
		take_claimed(c, file, out);
	pump(c, out);
}

static void drop_kept(struct inflight *c, struct file *f, uint64_t number)
{
	for (struct flight *w; (w = f->first) && w->request.number <= number; ) {
		f->first = w->next;
		if (!f->first)
			f->last = &f->first;
		flight_free(c, w);
	}
}

/* All writes up to `number` are on the disk: those to this file, or to all files.  The number must be remembered: another node may not have heard
 * of it when the server dies, see settle_committed().  That of all files replaces older ones. */
static void committed(struct inflight *c, uint64_t file, uint64_t number)
{
	if (file) {
		struct file *f = file_get(c, file);

		drop_kept(c, f, number);
		c->marks += !f->committed;
		f->committed = number;
		return;
	}
	c->committed = number;
	for (struct file *f = file_next(c, NULL), *next; f; f = next) {
		next = file_next(c, f);
		drop_kept(c, f, number);
		if (f->committed && f->committed <= number) {
			f->committed = 0;
			c->marks--;
		}
		file_check(c, f);
	}
}

/* ---- a new server ---- */

/* Tells the server what this node holds. */
static void tell(struct inflight *c, struct cfs_output *out)
{
	locks_each(c->locks, add_lock, out);
	for (const struct file *f = file_next(c, NULL); f; f = file_next(c, f)) {
		if (f->opened)
			to_server(&(struct cfs_message){ .kind = CFS_OPEN, .file = { f->map.key } }, out);
		if (f->cached)
			to_server(&(struct cfs_message){ .kind = CFS_READ, .file = { f->map.key } }, out);
		if (f->early || f->mapped)
			to_server(&(struct cfs_message){ .kind = CFS_RECLAIM, .file = { f->map.key } }, out);
		if (f->committed)
			to_server(&(struct cfs_message){ .kind = CFS_COMMITTED, .file = { f->map.key }, .number = f->committed }, out);
		for (const struct flight *w = f->first; w; w = w->next)
			to_server(&w->request, out);
	}
	to_server(&(struct cfs_message){ .kind = CFS_COMMITTED, .number = c->committed }, out);
	for (struct flight *r = c->first; r; r = r->next)
		if (cfs_is_write(r->request.kind) && r->was_sent && !r->request.early) {
			to_server(&r->request, out);
			if (r->request.kind != CFS_APPEND)      /* the server takes it as a request; an append must be sent again */
				r->state = SENT;
		}
	to_server(&(struct cfs_message){ .kind = CFS_TOLD }, out);
	c->told = true;
}

void inflight_server(struct inflight *c, uint32_t epoch, struct cfs_output *out)
{
	c->epoch = epoch;
	c->told = c->ready = false;
	for (struct flight *r = c->first; r; r = r->next)
		if (r->state == SENT)
			r->state = QUEUED;
	for (struct file *f = file_next(c, NULL), *next; f; f = next) {
		next = file_next(c, f);
		end_new(f);
		if (!f->mapped)
			f->delegation = f->early ? RETURNING : NO_DELEGATION;
		file_check(c, f);
	}
	tell(c, out);
}

void inflight_receive(struct inflight *c, const struct cfs_message *m, struct cfs_output *out)
{
	struct flight *r;

	switch (m->kind) {
	case CFS_READY:
		c->ready = true;
		pump(c, out);
		break;
	case CFS_ANSWER:
		r = flight_find(c, m->id);
		if (r && r->state == SENT)
			answer(c, r, m, out);
		break;
	case CFS_DROP:
		change_new_files(c, m);
		drop(c, drop_tag(c, FOR_SERVER, m->id), m, out);
		break;
	case CFS_COMMITTED:
		committed(c, m->file[0], m->number);
		pump(c, out);                   /* first, because a program may wait in fsync */
		to_server(&(struct cfs_message){ .kind = CFS_ACK, .id = m->id, .can_wait = ack_can_wait(c, m->file[0]) }, out);
		break;
	case CFS_FAILED:
		cfs_output_add(out, CFS_TO_KERNEL, 0, 0, m);
		break;
	case CFS_RECALL:
		recall(c, m->file[0], out);
		break;
	default:
		break;
	}
}

void inflight_dropped(struct inflight *c, uint64_t tag, struct cfs_output *out)
{
	uint64_t id = tag / PURPOSE_COUNT, call = id & ((1ULL << CALL_BITS) - 1);
	struct drop **at = &c->drops, *d;
	struct flight *r;

	while (*at && (*at)->tag != tag)
		at = &(*at)->next;
	d = *at;
	assert(d);
	if (d->again) {
		d->again = false;
		send_drop(c, d, out);
		return;
	}
	*at = d->next;
	forget_copies(c, &d->message);
	r = tag % PURPOSE_COUNT == FOR_REQUEST ? flight_find(c, id) : NULL;
	if (r && r->state == DROPPING) {                /* else a new server has taken it over */
		r->state = QUEUED;
		if (c->ready && r->request.kind != CFS_OPEN)
			send(c, r, out);
	} else if (tag % PURPOSE_COUNT == FOR_RETURN) {
		struct file *f = file_find(c, d->message.file[0]);

		f->mapped = false;
		return_delegation(c, f, out);
	} else if (tag == drop_tag(c, FOR_SERVER, call)) {
		to_server(&(struct cfs_message){ .kind = CFS_ACK, .id = call }, out);
	}
	free(d);
	pump(c, out);
}

size_t inflight_kept(const struct inflight *c) { return c->bytes; }
size_t inflight_waiting(const struct inflight *c) { return c->waiting; }
