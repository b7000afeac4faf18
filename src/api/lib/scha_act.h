/* scha_control() and scha_resource_setstatus() with an error text, which the API does not have. */
#pragma once
#include <jansson.h>
#include <scha_types.h>

#include "base/err.h"

/* err (may be NULL) is set if the cluster gave a reason.  zone: a running container of this machine, else SCHA_ERR_NODE; NULL, "" or
 * "global": the node of the caller. */
scha_err_t act_control(const char *tag, const char *rgname, const char *rname, const char *zone, struct err *err);
/* The same for a caller whose reason is unknown.  While global storage fails over, a restart or a giveover gets SCHA_ERR_RECONF. */
scha_err_t act_control_of_agent(const char *tag, const char *rgname, const char *rname, const char *zone, struct err *err);
/* RESOURCE_RESTART.  If the start fails and another node can take the group, it moves even with Failover_mode NONE. */
scha_err_t act_restart_or_fail_over(const char *rgname, const char *rname, struct err *err);
/* values: name -> text, which replace those of the resource; borrowed; NULL: they stay. */
scha_err_t act_setstatus(const char *rname, const char *rgname, const char *zone, scha_rsstatus_t status,
			 const char *status_msg, json_t *values, struct err *err);
