/* The methods of the type OCF.promoted: the promoted role of a clone, as an elected resource. */
#pragma once
#include "compat/foreign/methods.h"

int promoted_validate(struct scds *s, struct err *err);
int promoted_position(struct scds *s, struct err *err);
int promoted_start(struct scds *s, struct err *err);
int promoted_stop(struct scds *s, struct err *err);
