/* The names of resource types that are made from an OCF agent or a systemd unit. */
#pragma once

#define VENDOR_OCF     "OCF"
#define VENDOR_SYSTEMD "systemd"

/* "ocf:heartbeat:pgsql" -> "OCF.heartbeat.pgsql", "systemd:cron" -> "systemd.cron".  Other names are copied.  Caller frees. */
char *type_name_canonical(const char *given);
/* The part of a canonical name after "VENDOR."; NULL: the type has another vendor. */
const char *type_name_after(const char *type, const char *vendor);
