/* The operations of a service.  They have the same steps; ChangeFacts says which of them do anything. */
#pragma once
#include "operations/operation.h"

#define SERVICE_WATCH_MS 10000 /* a change is good if the service is well for this long */

extern const struct operation_kind operation_service_add, operation_service_set, operation_service_restart,
	operation_service_sync, operation_service_remove;
