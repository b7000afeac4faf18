/* Makes the registration file (RTR) for an OCF agent or a systemd unit.  Type names are those of type_name_canonical(). */
#pragma once
#include "base/err.h"

/* The type of the promoted role of a clone, and the properties of an agent that has the action promote. */
#define OCF_PROMOTED_TYPE     "OCF.promoted"
#define OCF_PROMOTED_BY       "Promoted_by"
#define OCF_PROMOTED_INTERVAL "Promoted_probe_interval"
#define OCF_NOTIFY            "Clone_notify"
#define OCF_NOTIFY_TIMEOUT    "Clone_notify_timeout"

/* Is this the name of a type that is made from an OCF agent or a systemd unit? */
bool foreign_is_type(const char *type);
/* The text of the RTR file; runs the action meta-data of an OCF agent.  *ret_note: a sentence for the administrator, or NULL.  The caller
 * frees both.  -ENOENT: the agent is not installed; -EINVAL: the name or the metadata is wrong. */
int foreign_rtr(const char *type, char **ret_text, char **ret_note, struct err *err);

/* The name of the extension property for a parameter of an OCF agent; caller frees.  It is the name of the parameter, with these exceptions:
 *
 *   type, stop_timeout, 2nd, a.b    ocf_type, ocf_stop_timeout, ocf_2nd, ocf_a_b    the name is taken or not valid
 *   monitor_password                monitor_password_file                           the value is the path of a file with the secret */
char *ocf_property_name(const char *parameter);
