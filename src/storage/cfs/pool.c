#include "storage/cfs/fileop.h"
#include "storage/cfs/pool.h"

#include <pthread.h>

#define QUICK_NS   1000000      /* a job that takes less is quick */
#define QUICK_JOBS 8            /* in a row, before the loop does such jobs itself */

enum queue { CHANGES, READS, SYNCS, FULL_SYNCS, SLOW, QUEUE_COUNT };
static const unsigned threads[QUEUE_COUNT] = { [CHANGES] = 1, [READS] = 4, [SYNCS] = 2, [FULL_SYNCS] = 1, [SLOW] = 1 };

struct job {
	struct job *next;
	struct cfs_item item;
	enum queue queue;
	struct cfs_message result;
	bool was_quick;
};

struct jobs { struct job *first, **last; };

struct worker { struct pool *pool; enum queue queue; };

struct pool {
	struct disk *disk;
	void (*done)(uint64_t tag, const struct cfs_message *result);
	uv_async_t finished;
	uv_prepare_t before_poll;
	struct jobs added;              /* since the loop last waited */
	unsigned busy[QUEUE_COUNT];     /* jobs that the threads have */
	unsigned quick[QUEUE_COUNT];    /* quick jobs in a row */
	pthread_mutex_t lock;           /* for `jobs` and `ended` */
	pthread_cond_t work[QUEUE_COUNT];
	struct jobs jobs[QUEUE_COUNT], ended;
	struct worker worker[QUEUE_COUNT];
};

static void put(struct jobs *jobs, struct job *job)
{
	job->next = NULL;
	*jobs->last = job;
	jobs->last = &job->next;
}

static struct job *take(struct jobs *jobs)
{
	struct job *job = jobs->first;

	if (job && !(jobs->first = job->next))
		jobs->last = &jobs->first;
	return job;
}

static void execute(struct pool *p, struct job *job, bool is_idle)
{
	uint64_t began_ns = uv_hrtime();

	job->result = disk_execute(p->disk, job->item.node, &job->item.message, is_idle);
	job->result.kind = job->item.message.kind;
	job->was_quick = job->queue != FULL_SYNCS && job->queue != SLOW && uv_hrtime() - began_ns < QUICK_NS;
}

static void finish(struct pool *p, struct job *job)
{
	p->quick[job->queue] = job->was_quick ? p->quick[job->queue] + 1 : 0;
	p->done(job->item.tag, &job->result);
	cfs_message_unref(&job->result);
	cfs_message_unref(&job->item.message);
	free(job);
}

static void *run(void *arg)
{
	struct worker *w = arg;
	struct pool *p = w->pool;

	pthread_mutex_lock(&p->lock);
	for (;;) {
		struct job *job = take(&p->jobs[w->queue]);

		if (!job) {
			pthread_cond_wait(&p->work[w->queue], &p->lock);
			continue;
		}
		pthread_mutex_unlock(&p->lock);
		execute(p, job, false);
		pthread_mutex_lock(&p->lock);
		put(&p->ended, job);
		(void)uv_async_send(&p->finished);      /* fails only for a handle of another type */
	}
	return NULL;
}

static void on_finished(uv_async_t *async)
{
	struct pool *p = async->data;
	struct jobs jobs;

	pthread_mutex_lock(&p->lock);
	jobs = p->ended;
	p->ended = (struct jobs){ .last = &p->ended.first };
	pthread_mutex_unlock(&p->lock);
	for (struct job *job = jobs.first, *next; job; job = next) {
		next = job->next;
		p->busy[job->queue]--;
		finish(p, job);
	}
}

static bool is_quick_and_free(const struct pool *p, enum queue q) { return !p->busy[q] && p->quick[q] >= QUICK_JOBS; }

static void start_jobs(uv_prepare_t *prepare)
{
	struct pool *p = prepare->data;

	for (struct job *job; (job = take(&p->added)); ) {
		enum queue q = job->queue;
		bool is_last = !p->added.first;

		/* Early writes come several at a time, and their data is still in the cache of this processor. */
		if ((is_last || job->item.message.early) && is_quick_and_free(p, q)) {
			execute(p, job, is_last && !p->busy[CHANGES] && is_quick_and_free(p, SYNCS));
			finish(p, job);
			continue;
		}
		p->busy[q]++;
		pthread_mutex_lock(&p->lock);
		put(&p->jobs[q], job);
		pthread_mutex_unlock(&p->lock);
		pthread_cond_signal(&p->work[q]);
	}
}

struct pool *pool_new(uv_loop_t *loop, struct disk *disk, void (*done)(uint64_t tag, const struct cfs_message *result))
{
	struct pool *p = xcalloc(1, sizeof *p);
	int r = uv_async_init(loop, &p->finished, on_finished);

	assert(r == 0);
	(void)uv_prepare_init(loop, &p->before_poll);   /* always succeed */
	(void)uv_prepare_start(&p->before_poll, start_jobs);
	p->finished.data = p->before_poll.data = p;
	p->added.last = &p->added.first;
	p->disk = disk;
	p->done = done;
	p->ended.last = &p->ended.first;
	pthread_mutex_init(&p->lock, NULL);
	for (enum queue q = 0; q < QUEUE_COUNT; q++) {
		p->jobs[q].last = &p->jobs[q].first;
		pthread_cond_init(&p->work[q], NULL);
		p->worker[q] = (struct worker){ .pool = p, .queue = q };
		for (unsigned i = 0; i < threads[q]; i++) {
			pthread_t thread;

			r = pthread_create(&thread, NULL, run, &p->worker[q]);
			assert(r == 0);
			(void)pthread_detach(thread);   /* the threads end with the process */
		}
	}
	return p;
}

static enum queue queue_for(const struct cfs_message *m)
{
	if (m->kind == CFS_READ || m->kind == CFS_LOOK)
		return file_request_is_slow(m->detail) ? SLOW : READS;
	if (m->kind == CFS_SYNC)
		return m->file[0] ? SYNCS : FULL_SYNCS;
	return m->kind == CFS_LOG ? SYNCS : CHANGES;
}

void pool_add(struct pool *p, const struct cfs_item *item)
{
	struct job *job = xcalloc(1, sizeof *job);

	job->item = *item;
	job->queue = queue_for(&item->message);
	cfs_message_ref(&item->message);
	put(&p->added, job);
}
