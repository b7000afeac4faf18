/* Helpers for services of any type.  The name of the program selects one; README.md of types/ has them. */
#pragma once
#include "api/lib/method.h"

/* Returns only after a check or an error, with the exit code. */
int service_exec(int argc, char **argv);
/* The tools of the request resource_tool. */
int service_output(struct method *m, struct err *err);
int service_reload(struct method *m, struct err *err);
