/* What the set-up of the cluster does not guarantee: the findings of "cluster check".  Pure. */
#pragma once
#include "base/shapes/events.h"

/* An array of struct finding; caller decrefs. */
json_t *checks_find(const struct status_reply *status);
