#include "node/clusterd/methodqueue.h"

#include "base/json.h"

static bool is_one_of(const json_t *method, const char *const *names)
{
	for (; *names; names++)
		if (streq(ju_str(method, "method", ""), *names))
			return true;
	return false;
}

static bool starts_service(const json_t *method)
{
	return is_one_of(method, (const char *const[]) { "Prenet_start", "Start", NULL });
}

static bool starts_monitor(const json_t *method)
{
	return is_one_of(method, (const char *const[]) { "Monitor_start", NULL });
}

static bool starts_something(const json_t *method)
{
	return starts_service(method) || starts_monitor(method) || is_one_of(method, (const char *const[]) { "Init", "Boot", NULL });
}

void method_queue_init(struct method_queue *queue)
{
	*queue = (struct method_queue) { .starts = json_array(), .monitors = json_array(), .others = json_array() };
}

void method_queue_done(struct method_queue *queue)
{
	json_decref(queue->starts);
	json_decref(queue->monitors);
	json_decref(queue->others);
}

void method_queue_add(struct method_queue *queue, const json_t *method)
{
	json_t *to = starts_monitor(method) ? queue->monitors : starts_something(method) ? queue->starts : queue->others;

	ju_push(to, json_incref((json_t *)(uintptr_t)method));
}

static json_t *take_method(struct method_queue *queue, json_t *from, size_t i)
{
	json_t *method = json_incref(json_array_get(from, i));

	json_array_remove(from, i);
	queue->running++;
	queue->starts_running += starts_something(method);
	queue->services_starting += starts_service(method);
	return method;
}

json_t *method_queue_next(struct method_queue *queue)
{
	if (queue->running >= METHODS_MAX)
		return NULL;
	if (json_array_size(queue->others) > 0)
		return take_method(queue, queue->others, 0);
	if (queue->starts_running >= METHODS_STARTS_MAX)
		return NULL;
	if (json_array_size(queue->starts) > 0)
		return take_method(queue, queue->starts, 0);
	if (json_array_size(queue->monitors) > 0 && !queue->services_starting)
		return take_method(queue, queue->monitors, 0);
	return NULL;
}

bool method_queue_holds_monitors(const struct method_queue *queue)
{
	return json_array_size(queue->monitors) > 0 && queue->services_starting;
}

void method_queue_release_monitors(struct method_queue *queue)
{
	json_array_extend(queue->starts, queue->monitors);
	json_array_clear(queue->monitors);
}

json_t *method_queue_take(struct method_queue *queue, int64_t run)
{
	json_t *const lists[] = { queue->starts, queue->monitors, queue->others }, *method;
	size_t i;

	for (size_t l = 0; l < ARRAY_SIZE(lists); l++)
		json_array_foreach(lists[l], i, method)
			if (ju_int(method, "run", 0) == run)
				return take_method(queue, lists[l], i);
	return NULL;
}

void method_queue_ended(struct method_queue *queue, const json_t *method)
{
	assert(queue->running > 0);
	queue->running--;
	queue->starts_running -= starts_something(method);
	queue->services_starting -= starts_service(method);
}
