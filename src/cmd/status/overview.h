/* The cluster on one screen: problems first, then nodes and groups. */
#pragma once
#include "base/shapes/events.h"
#include "cmd/common/view.h"

struct screen { unsigned rows, columns; bool colour; };         /* 0: unknown, or no terminal */
struct screen screen_of_stdout(void);

void overview_write(struct buf *out, const struct screen *screen, const struct view *view, const struct problem_list *problems);
/* Finds the problems, for which it asks clusterd, and prints the overview. */
void overview_print(const struct cmdline *line, const struct view *view);
