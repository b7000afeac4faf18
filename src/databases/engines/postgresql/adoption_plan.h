/* What an adoption writes into the data directory, so that each node has the configuration of the old server.
 */
#pragma once
#include "databases/instance/database.h"

struct adoption_plan {
	char *settings, *hba,
		*ident;		 /* the texts of the three files; NULL: that of the data directory stays */
	struct strlist cautions; /* what the cluster changes */
};

/* Changes nothing.  Fails if a setting or an access rule would differ, or if more clients would get in.
 * *ret begins as zeros; call adoption_plan_done() in any case. */
int adoption_plan_make(const struct instance *in, struct adoption_plan *ret, struct err *err);
void adoption_plan_done(struct adoption_plan *plan);
