/* What a keeper does to its data.  A job may end at any moment, and leaves the data half done then. */
#include <errno.h>

#include "database.h"

void db_identity(const struct db_copy *copy, char ret[static IDENTITY_BYTES])
{
	text_printf(ret, IDENTITY_BYTES, "%.0u", copy->identity); /* 0 gives "" */
}

static struct copy_facts inspect_copy(const struct db_copy *copy)
{
	struct copy_facts facts = { copy->version,
				    .checkpoint = copy->log.len ? (int64_t)copy->log.len - 1 : 0,
				    .shut_down = copy->shut_down, .disabled = copy->disabled };

	db_identity(copy, facts.identity);
	return facts;
}

static void swap_copies(struct db_node *n)
{
	const struct db_copy data = n->data;

	n->data = n->spare;
	n->spare = data;
	if (data.disabled && n->data.log.len) /* the switch of an upgrade has chosen the converted data */
		db.was_chosen[n->data.log.entry[n->data.log.len - 1].id] = true;
}

static void begin_job(uint32_t id, const struct keeper_action *a)
{
	struct db_node *n = &db.node[id];

	if (n->server.pid || n->job.kind)
		fail("node%u begins a job beside a server, or beside another job", id);
	n->job = (struct db_job){ a->job, a->upgrade_job, a->node,
				  w.now + (chance(15) ? rnd_range(500, 3000) : rnd_range(1, 100)) };
	if (a->job == JOB_COPY && a->node == PEER)
		n->data.identity = chance(80) ? n->data.identity : 0; /* the disk may have no room for both */
	else if (a->job == JOB_COPY || a->job == JOB_REWIND)
		n->data.is_torn = true;
	else if (a->job == JOB_UPGRADE && a->upgrade_job == UPGRADE_CONVERT)
		n->data.disabled = true;
}

static int fetch(struct db_copy *to, const struct db_node *from)
{
	if (from->server.access < ACCESS_READERS || (from == &db.peer && w.now < from->lags_until))
		return -EIO;
	*to = from->data;
	to->is_backup = true;
	to->log.len = rnd_range(MAX(to->log.len, (size_t)20) - 19, to->log.len); /* the source has gone on */
	return 0;
}

static int finish_upgrade_job(struct db_node *n)
{
	const struct db_node *source = db_node(n->job.source);

	switch (n->job.upgrade) {
	case UPGRADE_CONVERT:
		n->spare = (struct db_copy){ n->data.version + 1, ++db.identities, 1, .log = n->data.log };
		break;
	case UPGRADE_SEED:
		return fetch(&n->spare, source);
	case UPGRADE_VACATE:
		n->spare = (struct db_copy){ source->data.version };
		break;
	case UPGRADE_ENABLE:
	case UPGRADE_DROP:
		n->data.disabled = false;
		n->spare = (struct db_copy){ 0 };
		break;
	}
	return 0;
}

static int finish_job(struct db_node *n)
{
	if (!w.calm && chance(10))
		return -EIO;
	if (n->job.kind == JOB_UPGRADE)
		return finish_upgrade_job(n);
	if (n->job.kind == JOB_CREATE && !n->data.version)
		db_make_data(&n->data, DB_FIRST_VERSION);
	if (n->job.kind == JOB_COPY)
		n->copied_at = w.now;
	return n->job.kind >= JOB_REWIND ? fetch(&n->data, db_node(n->job.source)) : 0;
}

int db_act_on_data(uint32_t id, const struct keeper_action *action, struct keeper_event *ret)
{
	struct db_node *n = &db.node[id];

	switch (action->what) {
	case DO_INSPECT:
		ret->data = (struct data_facts){ n->data.version != 0, .progress = n->data.progress,
						 .is_backup = n->data.is_backup };
		db_identity(&n->data, ret->data.identity);
		return 0;
	case DO_SAVE_MEMORY:
		if (!w.calm && chance(2))
			return -EIO;
		n->memory = action->memory;
		n->loss_is_unseen = false;
		return 0;
	case DO_INSPECT_COPIES:
		ret->copies.data = inspect_copy(&n->data);
		ret->copies.spare = inspect_copy(&n->spare);
		return 0;
	case DO_SWAP_COPIES:
		swap_copies(n);
		return 0;
	case DO_BEGIN_JOB:
		begin_job(id, action);
		return 0;
	case DO_WATCH_JOB:
		ret->job.runs = w.now < n->job.ends_at;
		return ret->job.runs ? 0 : finish_job(n);
	case DO_END_JOB:
		n->job.kind = JOB_NONE;
		return 0;
	default:
		abort();
	}
}
