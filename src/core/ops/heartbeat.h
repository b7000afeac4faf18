/* The cluster property heartbeat_timeout: the second deadline of a lost node. */
#pragma once
#include <jansson.h>

#include "base/err.h"

/* value: as an administrator gives it.  table: the infrastructure, with the takeover_time that it is for. */
int heartbeat_check(const json_t *table, const char *value, struct err *err);
/* Adjusts heartbeat_timeout in `after`, so that a new takeover_time neither ends nor begins the parking. */
void heartbeat_follow_takeover(const json_t *before, json_t *after);
/* Keeps the highest value ever set in `after`: a node that was lost long ago may still use it. */
void heartbeat_keep_highest(const json_t *before, json_t *after);
