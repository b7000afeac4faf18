/* clnode rename: changes the name of a node in the tables of a machine on which the cluster does not run. */
#pragma once
#include "cmd/common/options.h"

int clnode_rename(const struct cmdline *line);
