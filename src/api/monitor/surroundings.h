/* What the cluster knows that bears on the health of a resource. */
#pragma once
#include "api/lib/method.h"
#include "core/health/health.h"

/* Sets needed_ails, needed_is_away and has_well_instance.  With one of the first two, ret_needed is what the
 * resource waits for. */
void surroundings_look(const struct method *m, struct health_evidence *e, char *ret_needed, size_t size);
