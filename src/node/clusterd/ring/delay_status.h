/* The delays of all nodes and the advice from them, for Status.  Pure. */
#pragma once
#include <jansson.h>

/* Adds "timer_advice" to the status, and replaces the entry of this node in its "delays".
 * own: the report of this node (delay_meter.h); taken.  The one in the log is old while there is no ring. */
void delay_status_add(json_t *status, json_t *own);
