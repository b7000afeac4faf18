/* The conversation of a daemon with clusterd, which has started it: one JSON object per line, in both directions, over descriptor 0. */
#pragma once
#include <uv.h>

#include "base/json.h"

/* Calls `request` for each line.  The process ends at the end of the input, or when a line is not a JSON object.  Once in a process. */
void control_start(uv_loop_t *loop, void (*request)(const json_t *request));
void control_say(json_t *event /* taken */);
