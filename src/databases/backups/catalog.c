#include "databases/backups/catalog.h"

#include "base/macros.h"

#define LONGEST_S (INT64_C(36500) * 86400)

void backups_add(struct backups *backups, const struct backup *backup)
{
	size_t at = backups->n++;

	backups->v = xrealloc(backups->v, backups->n * sizeof *backups->v);
	for (; at && backups->v[at - 1].ended > backup->ended; at--)
		backups->v[at] = backups->v[at - 1];
	backups->v[at] = *backup;
}

void backups_done(struct backups *backups)
{
	free(backups->v);
	*backups = (struct backups){ 0 };
}

static const char *const verdicts[] = { "untried", "skipped", "proved", "failed", "damaged" };

const char *verdict_name(enum verdict verdict)
{
	return verdicts[verdict];
}

enum verdict verdict_of(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(verdicts); i++)
		if (streq(verdicts[i], name))
			return (enum verdict)i;
	return VERDICT_UNTRIED;
}

bool backup_is_bad(const struct backup *backup)
{
	return backup->trial.verdict >= VERDICT_FAILED;
}

size_t backups_outdated(const struct backups *backups, int64_t oldest)
{
	size_t outdated = 0;

	for (size_t i = 0; i < backups->n && backups->v[i].ended < oldest; i++)
		if (backups->v[i].full)
			outdated = i;
	return outdated;
}

size_t backups_expired(const struct backups *backups, int64_t oldest)
{
	size_t outdated = backups_outdated(backups, oldest), kept = outdated;

	for (size_t i = 0; i < backups->n; i++)
		if (backups->v[i].trial.verdict == VERDICT_PROVED)
			kept = MIN(i, outdated);
	while (kept && (!backups->v[kept].full || backup_is_bad(&backups->v[kept])))
		kept--;
	return kept;
}

bool backups_need_full(const struct backups *backups, int64_t now, int64_t interval_s)
{
	for (size_t i = backups->n; i-- && !backup_is_bad(&backups->v[i]);)
		if (backups->v[i].full)
			return now - backups->v[i].began >= INTERVALS_PER_FULL * interval_s;
	return true;
}

int64_t duration_parse(const char *text)
{
	static const int64_t units_s[128] = { ['s'] = 1, ['m'] = 60, ['h'] = 3600, ['d'] = 86400 };
	size_t digits = strspn(text, "0123456789");
	int64_t seconds;

	if (!digits || digits > 9 || !text[digits] || text[digits + 1] || (unsigned char)text[digits] > 127)
		return 0;
	seconds = strtoll(text, NULL, 10) * units_s[(unsigned char)text[digits]];
	return seconds <= LONGEST_S ? seconds : 0;
}
