/* Requests that set the Nodelist of a group.  A name like "node1:web" in it adds that container to the cluster. */
#pragma once
#include <jansson.h>

#include "cmd/common/options.h"

/* As request_run() for group_add and group_change; takes body.  If the request fails, the new containers are removed again. */
int group_request_run(const struct cmdline *line, json_t *body, const char *verb /* "create", "change" */);
