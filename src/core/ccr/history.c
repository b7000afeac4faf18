#include "core/ccr/history.h"

#include <errno.h>

#include "base/shapes/cluster.h"

void history_init(struct history *history)
{
	*history = (struct history) { .entries = json_array() };
}

void history_done(struct history *history)
{
	json_decref(history->entries);
	history->entries = NULL;
}

static uint64_t number_of(const json_t *entry)
{
	return (uint64_t)ju_int(entry, "n", 0);
}

/* ---- an entry ---- */

json_t *history_difference(const json_t *old_data, const json_t *new_data)
{
	json_t *set = json_object(), *value;
	const char *key;

	json_object_foreach((json_t *)old_data, key, value)
		if (!json_equal(value, json_object_get(new_data, key)))
			ju_set_new(set, key, ju_pack("[O,O?]", value, json_object_get(new_data, key)));
	json_object_foreach((json_t *)new_data, key, value)
		if (!json_object_get(old_data, key))
			ju_set_new(set, key, ju_pack("[n,O]", value));
	return set;
}

json_t *history_part(const char *table, uint64_t was, const json_t *old_data, const json_t *new_data)
{
	return ju_pack("{ss,sI,so,so*,so*}", "table", table, "was", (json_int_t)was, "set", history_difference(old_data, new_data),
		       "made", old_data ? NULL : json_true(), "removed", new_data ? NULL : json_true());
}

static bool is_too_long(const json_t *entry)
{
	return json_dumpb(entry, NULL, 0, JSON_COMPACT) > (size_t)CCR_HISTORY_ENTRY_BYTES * (ju_arr(entry, "more") ? 4 : 1);
}

json_t *history_entry(const struct ccr_prepare *prep, const json_t *parts)
{
	_cleanup_free_ char *kept = xstrndup(prep->message ? prep->message : "", CCR_MESSAGE_MAX);
	json_t *e = ju_pack("{sI,sI,ss,ss}", "n", (json_int_t)prep->n, "at", (json_int_t)prep->at, "by", prep->by, "cmd", prep->cmd), *part;
	_cleanup_json_ json_t *more = json_copy((json_t *)parts);
	size_t i;

	json_object_update(e, json_array_get(more, 0));
	json_array_remove(more, 0);
	if (json_array_size(more))
		json_object_set(e, "more", more);
	text_trim(kept);
	if (*kept)
		ju_set_str(e, "message", kept);
	if (prep->run)
		ju_set_int(e, "run", prep->run);
	if (!is_too_long(e))
		return e;
	json_object_del(e, "set");
	json_array_foreach(more, i, part)
		json_object_del(part, "set");
	ju_set_bool(e, "large", true);
	if (strlen(prep->cmd) > CCR_HISTORY_ENTRY_BYTES / 2)
		ju_set_str(e, "cmd", "(too long to be kept)");
	if (is_too_long(e))
		json_object_del(e, "more");
	return e;
}

json_t *history_by_table(const json_t *entry)
{
	json_t *first = json_copy((json_t *)entry), *all = ju_pack("[o]", first), *part;
	size_t i;

	json_object_del(first, "more");
	json_array_foreach(ju_arr(entry, "more"), i, part) {
		json_t *one = json_copy(first);

		json_object_del(one, "made");
		json_object_del(one, "removed");
		json_object_update(one, part);
		ju_push(all, one);
	}
	return all;
}

int history_check(const json_t *json)
{
	_cleanup_shape_ const struct history_entry *entry = history_entry_read(json);
	const char *key;
	json_t *pair;

	if (entry->n <= 0 || !entry->has.was || entry->was < 0 || !*entry->table)
		return -EINVAL;
	json_object_foreach(entry->set, key, pair)
		if (json_array_size(pair) != 2)
			return -EINVAL;
	return 0;
}

/* ---- the list ---- */

static void account(struct history *history, const json_t *entry, bool in)
{
	_cleanup_free_ char *text = ju_dump(entry);

	if (in)
		history->bytes += strlen(text) + 1;
	else
		history->bytes -= strlen(text) + 1;
	history->sum ^= hash_text(HASH_START, text);
}

static void drop(struct history *history, size_t at)
{
	account(history, json_array_get(history->entries, at), false);
	json_array_remove(history->entries, at);
}

bool history_add(struct history *history, json_t *entry)
{
	uint64_t n = number_of(entry);
	size_t at = json_array_size(history->entries);

	while (at && number_of(json_array_get(history->entries, at - 1)) > n)
		at--;
	if (at && number_of(json_array_get(history->entries, at - 1)) == n) {
		json_decref(entry);
		return false;
	}
	json_array_insert(history->entries, at, entry);
	account(history, entry, true);
	json_decref(entry);
	while (json_array_size(history->entries) > CCR_HISTORY_ENTRIES || history->bytes > CCR_HISTORY_BYTES) {
		drop(history, 0);
		if (at-- == 0)
			return false;
	}
	return true;
}

void history_set(struct history *history, const json_t *entries)
{
	json_t *e;
	size_t i;

	history_done(history);
	history_init(history);
	json_array_foreach(entries, i, e)
		if (history_check(e) == 0)
			(void)history_add(history, json_incref(e));     /* it ignores duplicates */
}

/* Goes from the newest entry to the oldest.  wanted[table] is the next number in the chain of the table.  If an entry has a
 * higher number, it never came into force: only some nodes had written it.  If it has a lower number, an entry in between was lost, and the
 * chain continues with this one. */
bool history_prune(struct history *history, uint64_t (*gen)(void *ctx, const char *table), void *ctx)
{
	json_t *wanted = json_object();
	bool dropped = false;

	for (size_t i = json_array_size(history->entries); i > 0; i--) {
		_cleanup_shape_ const struct history_entry *e = history_entry_read(json_array_get(history->entries, i - 1));
		uint64_t next = (uint64_t)ju_int(wanted, e->table, (int64_t)gen(ctx, e->table));

		if ((uint64_t)e->n > next) {
			drop(history, i - 1);
			dropped = true;
			continue;
		}
		ju_set_int(wanted, e->table, e->was);
		FOR_EACH_READ(history_entry, part, ju_arr(e->json, "more"))
			ju_set_int(wanted, part->table, part->was);
	}
	json_decref(wanted);
	return dropped;
}

char *history_text(const struct history *history)
{
	struct buf b = { 0 };
	json_t *e;
	size_t i;

	json_array_foreach(history->entries, i, e) {
		_cleanup_free_ char *text = ju_dump(e);

		buf_puts(&b, text);
		buf_puts(&b, "\n");
	}
	return buf_take(&b);
}
