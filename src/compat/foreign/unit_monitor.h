/* The fault monitor of a unit. */
#pragma once
#include "api/dsdl/handle.h"
#include "compat/foreign/unit.h"

/* Returns only after an error. */
int unit_monitor(struct unit *unit, struct scds *s, struct err *err);
