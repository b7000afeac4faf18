/* Keeps the last live state on the disk.  A node that loses quorum reboots, and afterwards the page should still show what the node knew. */
#pragma once
#include <uv.h>

#include "base/shapes/events.h"
#include "base/shapes/web.h"

struct last_state {
	uv_loop_t *loop;
	const struct saved_state *state;        /* empty: none is known */
	char      *writing;     /* the text that a worker is writing; NULL: none */
	char      *next;        /* the text to write after that; NULL: none */
	json_t    *known;       /* for state_text() */
	uv_work_t  work;
};

void last_state_init(struct last_state *last, uv_loop_t *loop);
/* Takes note of a state of the mirror.  Returns the text of the state to show; caller frees. */
char *last_state_merge(struct last_state *last, const struct mirror_state *state);
