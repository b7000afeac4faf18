#include "storage/cfs/catalog.h"

#include <errno.h>

#include "storage/cfs/call.h"

static void ask_server(struct mount *m, enum file_action action, const char *name,
		       void (*done)(struct call *call, const struct cfs_message *answer))
{
	struct file_request r = { .action = action, .handle = handle_of(m->root, (struct extent){ 0 }) };
	struct call *call = xcalloc(1, sizeof *call);

	*call = (struct call){ .mount = m, .done = done };
	ask(call, &(struct cfs_message){ .kind = CFS_LOOK,
					 .file = { m->root },
					 .detail = file_request_new(&r, name, NULL, 0) });
}

static void end_reading(struct mount *m, int error)
{
	struct catalog *c = &m->catalog;

	if (!error) {
		free(c->known.v);
		c->known = (struct parts){ TAKE_PTR(c->next.v), c->next.n };
		names_forget(m->names, m->root);
	}
	free(c->next.v);
	*c = (struct catalog){ .known = c->known, .is_stale = c->is_stale };
	if (c->is_stale && (m->poll || m->mounting))
		catalog_read(m);
	else if (m->mounting)
		m->found_root(m, error);
}

static void got_handle(struct call *call, const struct cfs_message *answer);

static void find_next(struct mount *m)
{
	const struct catalog *c = &m->catalog;

	if (c->found < c->next.n)
		ask_server(m, FILE_LOOKUP, c->next.v[c->found].name, got_handle);
	else
		end_reading(m, 0);
}

static void got_handle(struct call *call, const struct cfs_message *answer)
{
	struct mount *m = call->mount;

	finish(call);
	if (answer->error || !answer->bytes || answer->bytes->length != sizeof(struct file_entry)) {
		end_reading(m, answer->error ?: -EIO);
		return;
	}
	m->catalog.next.v[m->catalog.found++].handle =
		((const struct file_entry *)answer->bytes->data)->handle;
	find_next(m);
}

/* The server of a global device lists all names in one answer, and each entry has the same size. */
static void got_names(struct call *call, const struct cfs_message *answer)
{
	const size_t name_bytes = sizeof((struct part){ 0 }.name),
		     size = sizeof(struct file_listed) + name_bytes;
	const struct cfs_bytes *bytes = answer->bytes;
	struct mount *m = call->mount;

	finish(call);
	if (answer->error || !bytes || bytes->length % size) {
		end_reading(m, answer->error ?: -EIO);
		return;
	}
	for (size_t at = 0; at < bytes->length; at += size) {
		_cleanup_free_ char *name =
			xstrndup(((const struct file_listed *)(bytes->data + at))->name, name_bytes);

		parts_add(&m->catalog.next, name, (struct file_handle_wire){ 0 });
	}
	find_next(m);
}

void catalog_read(struct mount *m)
{
	m->catalog.is_stale = m->catalog.is_reading;
	if (m->catalog.is_reading)
		return;
	m->catalog.is_reading = true;
	ask_server(m, FILE_LIST, NULL, got_names);
}

void catalog_done(struct catalog *catalog)
{
	free(catalog->known.v);
	free(catalog->next.v);
}
