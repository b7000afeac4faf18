#include "storage/cfs/upkeep.h"

#include <errno.h>

#include "base/buf.h"
#include "base/log.h"
#include "storage/cfs/space.h"

struct visitor {
	struct visitor *next;
	uint64_t life; /* from its hello; tells visitors apart */
	struct link_end end;
	struct link *link;
};

static const struct job {
	const char *name;
	int (*run)(const struct space *space, char **ret, struct err *err);
} jobs[] = { { "grow", space_grow }, { "trim", space_trim } };

static struct {
	uv_loop_t *loop;
	struct space space;
	struct visitor *visitors;
	/* One job at a time, on a thread. */
	const struct job *job; /* NULL: none */
	struct link_hello asker;
	uv_work_t work;
	char *text;
	struct err err;
} u;

static struct visitor *find(uint64_t life)
{
	struct visitor *v = u.visitors;

	while (v && v->life != life)
		v = v->next;
	return v;
}

static void answer(uint64_t life, int error, const char *text)
{
	struct cfs_message m = { .kind = CFS_ANSWER,
				 .error = error,
				 .bytes = cfs_bytes_new(text, strlen(text)) };
	struct visitor *v = find(life);

	if (v)
		link_send(v->link, stream_send(&v->end.stream, &m));
	cfs_message_unref(&m);
}

static void on_thread(uv_work_t *work)
{
	(void)u.job->run(&u.space, &u.text, &u.err);
}

static void on_done(uv_work_t *work, int status)
{
	_cleanup_free_ char *text = TAKE_PTR(u.text);

	log_notice("%s: %s: %s", u.asker.name, u.job->name, text ?: u.err.text);
	answer(u.asker.life, u.err.code, text ?: u.err.text);
	u.job = NULL;
}

static const struct job *job_named(const struct cfs_bytes *name)
{
	for (size_t i = 0; name && i < ARRAY_SIZE(jobs); i++)
		if (name->length == strlen(jobs[i].name) &&
		    memcmp(name->data, jobs[i].name, name->length) == 0)
			return &jobs[i];
	return NULL;
}

void upkeep_message(const struct link_hello *other, const struct cfs_message *message)
{
	const struct job *job = job_named(message->bytes);

	if (!job) {
		answer(other->life, -EOPNOTSUPP, "the release of the primary lacks this command: upgrade it");
	} else if (u.job) {
		answer(other->life, -EBUSY, "it is being grown or trimmed: try again when that has ended");
	} else {
		u.job = job;
		u.asker = *other;
		u.err = (struct err){ 0 };
		(void)uv_queue_work(u.loop, &u.work, on_thread, on_done); /* always succeeds */
	}
}

struct link_end *upkeep_hello(struct cluster_keys *keys, const struct link_hello *self,
			      const struct link_hello *other)
{
	struct visitor *v;

	if (find(other->life))
		return NULL;
	v = xcalloc(1, sizeof *v);
	*v = (struct visitor){ .next = u.visitors,
			       .life = other->life,
			       .end = { .keys = keys, .self = *self } };
	u.visitors = v;
	return &v->end;
}

void upkeep_ready(struct link *link, const struct link_hello *other)
{
	find(other->life)->link = link;
}

bool upkeep_closed(const struct link *link)
{
	for (struct visitor **at = &u.visitors, *v; (v = *at); at = &v->next)
		if (v->link == link) {
			*at = v->next;
			stream_done(&v->end.stream);
			free(v);
			return true;
		}
	return false;
}

bool upkeep_is_busy(void)
{
	return u.job;
}

void upkeep_start(uv_loop_t *loop, const struct disk_setting *setting)
{
	u.loop = loop;
	u.space = (struct space){ xstrdup(setting->device), xstrdup(setting->fstype),
				  xstrdup(setting->directory) };
}
