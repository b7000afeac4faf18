/* clnode check-stop: may these nodes be stopped now, without costing the quorum or stranding a group? */
#pragma once
#include "cmd/common/options.h"

int check_stop_nodes(const struct cmdline *line);
