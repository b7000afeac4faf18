/* Restarts a server that hangs.  If it cannot answer at all, moves the service to a node where one does. */
#pragma once
#include "api/lib/method.h"

int health_monitor(struct method *m, struct err *err); /* never returns */
