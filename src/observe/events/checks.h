/* What the set-up of the cluster does not guarantee: the findings of "cluster check".  Pure. */
#pragma once
#include <jansson.h>

/* status: the reply of Status.  Returns [{"node","title","detail","cure"}]; caller decrefs. */
json_t *checks_find(const json_t *status);
