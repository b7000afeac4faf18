#include "databases/engines/postgresql/slot.h"

#include <inttypes.h>
#include <string.h>

#define MARK_DIGITS 8

bool slot_can_follow(const struct slot *slot)
{
	return !slot->lost && !slot->temporary && (!slot_is_logical(slot) || slot->failover);
}

bool slot_copy_is_good(const struct slot *slot, const struct slot *copy, uint64_t segment_bytes)
{
	if (!copy || !slot_can_follow(slot) || !slot_can_follow(copy) || copy->losing ||
	    !streq(copy->database, slot->database) || !streq(copy->plugin, slot->plugin))
		return false;
	/* The server never moves a synchronized copy beyond what the consumer has confirmed. */
	if (slot_is_logical(slot))
		return copy->synced;
	/* The server removes log by whole segments, so the copy may begin later within the same segment. */
	return !slot->restart ||
	       (copy->restart && copy->restart / segment_bytes <= slot->restart / segment_bytes);
}

static uint32_t mark_of(const struct slot *slot)
{
	_cleanup_free_ char *text = xasprintf("%s %s %s", slot->name, slot->plugin, slot->database);
	uint64_t hash = hash_text(HASH_START, text);

	/* Mixed, so that similar names do not give equal sums. */
	return (uint32_t)(((hash ^ (hash >> 29)) * UINT64_C(0x9e3779b97f4a7c15)) >> 32);
}

void slot_marks_add(struct slot_marks *marks, const struct slot *slot)
{
	marks->sum += mark_of(slot);
	if (marks->n < SLOT_COPIES_MAX)
		marks->first[marks->n++] = mark_of(slot);
}

char *slot_marks_text(const struct slot_marks *marks)
{
	struct buf text = { 0 };

	buf_printf(&text, "%08" PRIx32, marks->sum);
	for (size_t i = 0; i < marks->n; i++)
		buf_printf(&text, "%08" PRIx32, marks->first[i]);
	return buf_take(&text);
}

static bool is_mark(const char *text, uint32_t mark)
{
	char digits[MARK_DIGITS + 1];

	text_printf(digits, sizeof digits, "%08" PRIx32, mark);
	return strncmp(text, digits, MARK_DIGITS) == 0;
}

bool slot_marks_have(const char *text, const struct slot_marks *all, const struct slot *slot)
{
	if (!slot_can_follow(slot))
		return false;
	for (size_t at = MARK_DIGITS; at < strlen(text); at += MARK_DIGITS)
		if (is_mark(text + at, mark_of(slot)))
			return true;
	return is_mark(text, all->sum);
}
