/* What a command says before it moves groups. */
#pragma once
#include "cmd/common/client.h"

/* Says on stderr which groups would stay down after these requests "evacuate", and what the move waits for.
 * It sends none of them. */
void foretell_evacuation(const struct cmdline *line, const struct requests *requests);
/* Foretells the requests, and runs them. */
int evacuation_run(const struct cmdline *line, struct requests *requests);
