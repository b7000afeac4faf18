#include "node/clusterd/jobs/methodqueue.h"

#include "base/shapes/effects.h"

enum starts { STARTS_NOTHING, STARTS_SERVICE, STARTS_MONITOR, STARTS_OTHER };

static enum starts what_starts(const json_t *method)
{
	_cleanup_shape_ const struct method_run *run = method_run_read(method);

	if (streq(run->method, "Prenet_start") || streq(run->method, "Start"))
		return STARTS_SERVICE;
	if (streq(run->method, "Monitor_start"))
		return STARTS_MONITOR;
	return streq(run->method, "Init") || streq(run->method, "Boot") ? STARTS_OTHER : STARTS_NOTHING;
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
	enum starts starts = what_starts(method);
	json_t *to = starts == STARTS_MONITOR ? queue->monitors : starts == STARTS_NOTHING ? queue->others : queue->starts;

	ju_push(to, json_incref((json_t *)(uintptr_t)method));
}

static json_t *take_method(struct method_queue *queue, json_t *from, size_t i)
{
	json_t *method = json_incref(json_array_get(from, i));

	json_array_remove(from, i);
	queue->running++;
	queue->starts_running += what_starts(method) != STARTS_NOTHING;
	queue->services_starting += what_starts(method) == STARTS_SERVICE;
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
	json_t *const lists[] = { queue->starts, queue->monitors, queue->others };

	for (size_t l = 0; l < ARRAY_SIZE(lists); l++)
		for (size_t i = 0; i < json_array_size(lists[l]); i++) {
			_cleanup_shape_ const struct method_run *method = method_run_read(json_array_get(lists[l], i));

			if (method->run == run)
				return take_method(queue, lists[l], i);
		}
	return NULL;
}

void method_queue_ended(struct method_queue *queue, const json_t *method)
{
	assert(queue->running > 0);
	queue->running--;
	queue->starts_running -= what_starts(method) != STARTS_NOTHING;
	queue->services_starting -= what_starts(method) == STARTS_SERVICE;
}
