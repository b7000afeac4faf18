/* Stand-ins for the tools of Pacemaker that promotable agents call.  They know one clone: that of the agent.
 */
#pragma once
#include <getopt.h>

#include "compat/foreign/clone_state.h"

/* The exit codes that agents know. */
enum crm_exit { CRM_OK, CRM_ERROR, CRM_USAGE = 64, CRM_NOT_FOUND = 105 };

struct crm_call {
	const char *rs;
	const char *given[128]; /* by the letter of an option: its argument, or ""; NULL: it is not given */
};

/* Each returns an exit code.  err is printed if it is set. */
typedef enum crm_exit crm_tool_fn(const struct crm_call *call, struct err *err);
crm_tool_fn crm_attribute, crm_master, attrd_updater; /* crm_attribute.c */
crm_tool_fn crm_node, crm_mon, cibadmin, pacemakerd;  /* crm_status.c */

/* The one of these options that is given; 0: none; -1: several. */
int crm_choice(const struct crm_call *call, const char *letters);
#define CRM_FAIL(err, code, ...) ((void)err_set(err, -EINVAL, __VA_ARGS__), code)
