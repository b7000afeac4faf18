#pragma once
#include "cmd/common/options.h"

int clnode_set_address(const struct cmdline *line);
