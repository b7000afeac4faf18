/* What a command says before it moves groups. */
#pragma once
#include "cmd/common/client.h"

/* If the last check has found a member unfit, the cluster checks again, also in a dry run.  So a node that
 * was mended does not count as unfit.  Prints nothing; without the right to check, the old findings stay. */
void findings_renew(const struct cmdline *line, const struct status_reply *status);
/* Says on stderr which groups would stay down after these requests "evacuate", and what the move waits for.
 * It sends none of them. */
void foretell_evacuation(const struct cmdline *line, const struct requests *requests);
/* Foretells the requests, and runs them. */
int evacuation_run(const struct cmdline *line, struct requests *requests);
