#include "observe/web/http/last_state.h"

#include "base/file.h"
#include "base/log.h"
#include "observe/web/web.h"

#define STATE_FILE WEB_STATE_DIR "/state.json"
#define SAVE_MS    30000        /* while nothing changes, the time in the file is at most this old */

void last_state_init(struct last_state *last, uv_loop_t *loop)
{
	*last = (struct last_state) { .loop = loop, .state = json_load_file(STATE_FILE, 0, NULL), .work.data = last };
}

/* Without fsync, so that it does not compete with clusterd for the disk during a failover.  A file that a crash has damaged is ignored. */
static void write_file(uv_work_t *work)
{
	const struct last_state *last = work->data;
	struct err err = { 0 };

	if (file_replace(STATE_FILE, last->writing, &err) < 0)
		log_debug("%s", err.text);
}

static void write_next(uv_work_t *work, int status)
{
	struct last_state *last = work->data;

	free(TAKE_PTR(last->writing));
	if (!last->changed)
		return;
	last->changed = false;
	last->writing = ju_dump(last->state);
	uv_queue_work(last->loop, work, write_file, write_next);
}

static bool is_worth_saving(const json_t *state, const json_t *saved)
{
	return ju_int(state, "n", 0) != ju_int(saved, "n", -1) || llabs(ju_int(state, "since", 0) - ju_int(saved, "since", 0)) >= SAVE_MS;
}

json_t *last_state_merge(struct last_state *last, const json_t *state)
{
	static const char *const kept[] = { "since", "status", "explain" };
	json_t *shown = json_copy((json_t *)state);

	if (ju_bool(state, "live", false) && is_worth_saving(state, last->state)) {
		json_decref(last->state);
		last->state = json_incref(shown);
		last->changed = true;
		if (!last->writing)
			write_next(&last->work, 0);
	}
	if (!ju_int(state, "since", 0) && ju_obj(last->state, "status"))
		for (size_t i = 0; i < ARRAY_SIZE(kept); i++)
			json_object_set(shown, kept[i], json_object_get(last->state, kept[i]));
	return shown;
}
