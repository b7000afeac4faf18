/* The names of resource types that are made from an OCF agent or a systemd unit. */
#pragma once

#define VENDOR_OCF     "OCF"
#define VENDOR_SYSTEMD "systemd"

#define OCF_RESKEY        "OCF_RESKEY_"         /* in the description of each property that is a parameter of the agent */
#define OCF_PASS_DEFAULTS "Pass_defaults"       /* a property: the parameters that the agent gets although they have their default */

/* "ocf:heartbeat:pgsql" -> "OCF.heartbeat.pgsql", "systemd:cron" -> "systemd.cron".  Other names are copied.  Caller frees. */
char *type_name_canonical(const char *given);
/* The part of a canonical name after "VENDOR."; NULL: the type has another vendor. */
const char *type_name_after(const char *type, const char *vendor);

#define JOB_TYPE          "PARHELION.job"
#define HEALTH_CHECK_TYPE "PARHELION.health_check"
