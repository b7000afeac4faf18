/* "cluster apply --exact" and "cluster restore", if they change more than types and groups.  Pure. */
#pragma once
#include "operations/operation.h"

extern const struct operation_kind operation_apply, operation_restore_export;
