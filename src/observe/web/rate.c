#include "observe/web/rate.h"

int64_t rate_wait_ms(const struct rate *rate, const char *key, int64_t now_ms)
{
	return MAX(ju_int(rate->keys, key, 0) - now_ms - (rate->burst - 1) * rate->interval_ms, (int64_t)0);
}

/* A JSON object keeps its keys in the order of insertion. */
void rate_count(struct rate *rate, const char *key, int uses, int64_t now_ms)
{
	int64_t full_ms = MAX(ju_int(rate->keys, key, 0), now_ms) + uses * rate->interval_ms;

	if (!rate->keys)
		rate->keys = json_object();
	json_object_del(rate->keys, key);
	if (json_object_size(rate->keys) >= RATE_KEYS_MAX)
		json_object_del(rate->keys, json_object_iter_key(json_object_iter(rate->keys)));
	ju_set_int(rate->keys, key, full_ms);
}

void rate_done(struct rate *rate)
{
	json_decref(TAKE_PTR(rate->keys));
}
