#include "observe/web/http/last_state.h"

#include "base/file.h"
#include "base/log.h"
#include "observe/web/http/state_text.h"
#include "observe/web/web.h"

#define STATE_FILE WEB_STATE_DIR "/state.json"
#define SAVE_MS    30000        /* while nothing changes, the time in the file is at most this old */

void last_state_init(struct last_state *last, uv_loop_t *loop)
{
	_cleanup_json_ json_t *json = json_load_file(STATE_FILE, 0, NULL);

	*last = (struct last_state) { .loop = loop, .state = saved_state_read(json), .work.data = last };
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
	last->writing = TAKE_PTR(last->next);
	if (last->writing)
		uv_queue_work(last->loop, work, write_file, write_next);
}

static bool is_worth_saving(const struct mirror_state *state, const struct saved_state *saved)
{
	return !saved->has.n || state->n != saved->n || llabs(state->since - saved->since) >= SAVE_MS;
}

char *last_state_merge(struct last_state *last, const struct mirror_state *state)
{
	_cleanup_json_ json_t *shown = json_copy(state->json);
	char *text;

	if (!state->since && last->state->has.status)
		json_object_update_new(shown, ju_pack("{sI,sO,sO*}", "since", (json_int_t)last->state->since, "status", last->state->status,
						      "explain", last->state->explain));
	text = state_text(shown, &last->known);
	if (state->live && is_worth_saving(state, last->state)) {
		shape_free(last->state);
		last->state = saved_state_read(state->json);
		free(last->next);
		last->next = xstrdup(text);
		if (!last->writing)
			write_next(&last->work, 0);
	}
	return text;
}
