/* A finding, for people.  Pure. */
#pragma once
#include "core/health/health.h"

/* awaited: a resource or an address.  error: of the last probe; "": it was silent.  Caller frees. */
char *finding_in_words(enum health_finding finding, const struct health_evidence *e, const char *awaited,
		       const char *error);
