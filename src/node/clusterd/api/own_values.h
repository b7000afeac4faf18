/* Some types keep their state in the values of their resources: the metric of a route, the steps of an
 * upgrade, the port of a file server.  Their methods run as root and trust them, so an operator may not
 * replace them. */
#pragma once
#include "core/rgm/rgm.h"

bool request_replaces_own_values(const struct rgm *rgm, const json_t *request);
