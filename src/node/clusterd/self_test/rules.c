/* A verdict changes only after several measurements in a row, and an impairment ends at a lower mark than it
 * begins.  So a value near a limit does not make the problem come and go. */
#include "node/clusterd/self_test/rules.h"

#include <errno.h>

#include "base/macros.h"

#define SLOW_MS		750
#define QUICK_MS	50
#define HIGH_PERCENT	90
#define RELIEF_PERCENT	80
#define STALLED_PERCENT 10
#define REFAULTS_PER_S	1000
#define SLOW_WEIGHT	2
#define SLOWNESS_MAX	7

/* Slowness has had its proof in weigh(), and the other faults of a disk need none. */
static unsigned streak_needed(enum impairment_kind seen)
{
	return seen == IMPAIRMENT_DISK_SLOW || impairment_stops_writes(seen) ? 1 : 2;
}

static void observe(struct verdict *verdict, enum impairment_kind seen)
{
	if (seen == verdict->kind || ++verdict->streak >= streak_needed(seen))
		*verdict = (struct verdict){ .kind = seen, .slowness = verdict->slowness };
}

/* A busy disk is slow now and then.  And on a slow one a write may end early, with the sync of another
 * process.  So no single write decides.  A hang is not followed by slowness, unless slow writes follow. */
static unsigned weigh(const struct verdict *verdict, uint64_t took_ms)
{
	if (took_ms >= DISK_HUNG_MS)
		return MAX(verdict->slowness, SLOWNESS_MAX / 2U);
	if (took_ms >= (verdict->kind == IMPAIRMENT_DISK_SLOW ? SLOW_MS / 2 : SLOW_MS))
		return MIN(verdict->slowness + SLOW_WEIGHT, (unsigned)SLOWNESS_MAX);
	return verdict->slowness ? verdict->slowness - 1 : 0;
}

static enum impairment_kind disk_state(const struct disk_sample *sample, const struct verdict *verdict)
{
	enum impairment_kind before = verdict->kind;

	if (sample->error == EROFS)
		return IMPAIRMENT_DISK_READ_ONLY;
	if (sample->error == ENOSPC || sample->error == EDQUOT)
		return IMPAIRMENT_DISK_FULL;
	if (sample->error)
		return IMPAIRMENT_DISK_FAILING;
	if (sample->took_ms >= DISK_HUNG_MS)
		return IMPAIRMENT_DISK_HUNG;
	if (space_is_exhausted(&sample->use, before == IMPAIRMENT_DISK_FULL))
		return IMPAIRMENT_DISK_FULL;
	if (verdict->slowness >= (before == IMPAIRMENT_DISK_SLOW ? SLOWNESS_MAX / 2 : SLOWNESS_MAX))
		return IMPAIRMENT_DISK_SLOW;
	return IMPAIRMENT_NONE;
}

void judge_disk(struct verdict *verdict, const struct disk_sample *sample)
{
	if (sample->error == EMFILE || sample->error == ENFILE || sample->error == ENOMEM)
		return;
	verdict->slowness = weigh(verdict, sample->took_ms);
	observe(verdict, disk_state(sample, verdict));
}

bool disk_sample_is_unclear(uint64_t took_ms)
{
	return took_ms >= QUICK_MS && took_ms < SLOW_MS;
}

bool disk_is_in_doubt(const struct verdict *verdict)
{
	return verdict->slowness &&
	       (verdict->kind != IMPAIRMENT_DISK_SLOW || verdict->slowness < SLOWNESS_MAX);
}

/* A limit may be near 2^63, so an integer product would overflow. */
static double percent(struct usage usage)
{
	return usage.limit ? (double)usage.used * 100 / (double)usage.limit : 0;
}

bool usage_is_higher(struct usage a, struct usage b)
{
	return percent(a) > percent(b);
}

static bool is_high(const struct verdict *verdict, struct usage usage)
{
	return percent(usage) >= (verdict->kind ? RELIEF_PERCENT : HIGH_PERCENT);
}

void judge_usage(struct verdict *verdict, enum impairment_kind kind, struct usage usage)
{
	observe(verdict, is_high(verdict, usage) ? kind : IMPAIRMENT_NONE);
}

static uint64_t growth(uint64_t before, uint64_t now)
{
	return now > before ? now - before : 0;
}

/* Paging alone proves nothing: a service may be at a limit of its own, or read more data than the cache
 * holds.  So the memory of the node must be short, too. */
void judge_memory(struct verdict *verdict, const struct memory_sample *before,
		  const struct memory_sample *now)
{
	uint64_t ms = growth(before->at_ms, now->at_ms) / (verdict->kind ? 2 : 1);
	bool pages =
		now->has_psi && before->has_psi
			? growth(before->stalled_us, now->stalled_us) * 100 >= ms * 1000 * STALLED_PERCENT
			: growth(before->refaults, now->refaults) * 1000 >= ms * REFAULTS_PER_S;

	if (before->at_ms && ms)
		observe(verdict, pages && is_high(verdict, now->usage) ? IMPAIRMENT_MEMORY : IMPAIRMENT_NONE);
}
