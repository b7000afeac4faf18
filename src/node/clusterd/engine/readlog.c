#include "node/clusterd/engine/readlog.h"

#include "base/json.h"

#define HASH_PRIME 1099511628211ULL

/* Sender and number identify a message (engine_log.c numbers them). */
static uint64_t hash_of(uint64_t hash, uint32_t from, const json_t *message)
{
	hash = (hash ^ from) * HASH_PRIME;
	return (hash ^ (uint64_t)ju_int(message, "#", 0)) * HASH_PRIME;
}

void readlog_reset(struct readlog *log)
{
	json_decref(log->last);
	*log = (struct readlog) { 0 };
}

void readlog_add(struct readlog *log, uint32_t from, const json_t *message)
{
	uint64_t *hash = log->place.hash;

	memmove(hash + 1, hash, (CMM_PLACE_KEPT - 1) * sizeof *hash);
	hash[0] = hash_of(hash[1], from, message);
	log->place.count++;
	if (!log->last)
		log->last = json_array();
	else if (json_array_size(log->last) == CMM_PLACE_KEPT)
		json_array_remove(log->last, 0);
	ju_push(log->last, ju_pack("[I,O]", (json_int_t)from, message));
}

json_t *readlog_tail(const struct readlog *log, uint64_t after, nodeset view)
{
	size_t kept = json_array_size(log->last), missing = (size_t)MIN(log->place.count - after, kept);
	json_t *rest = json_array(), *message;

	for (size_t i = kept - missing; i < kept; i++)
		json_array_append(rest, json_array_get(log->last, i));
	message = message_write(&engine_messages[ENGINE_TAIL], &(struct engine_tail) { .view = view, .end = log->place.count, .log = rest });
	json_decref(rest);
	return message;
}

const json_t *readlog_next(const struct readlog *log, const struct engine_tail *tail)
{
	int64_t missing = (int64_t)(tail->end - log->place.count);
	size_t n = json_array_size(tail->log);

	return missing > 0 && (size_t)missing <= n ? json_array_get(tail->log, n - (size_t)missing) : NULL;
}
