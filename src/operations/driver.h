/* Connects an operation to the clusterd of this node: reads its scene, and carries out its effects. */
#pragma once
#include "base/err.h"
#include "operations/operation.h"

struct operation_driver {
	struct operation_scene scene; /* the caller sets subject and only_prints */
	json_t *table;		      /* with only_prints it is not the cluster's: the caller has made it */
	struct operation_memory memory;
	/* As of the last look: */
	const struct operation_status *operation;
	const struct operation_work *work;
	const struct operation_focus *focus;
};

int driver_look(struct operation_driver *d, struct err *err);
/* Carries out the next effect, however long that takes.  Returns the pause before the next look, in ms. */
int driver_act(struct operation_driver *d);
void driver_done(struct operation_driver *d);
