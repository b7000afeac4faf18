/* Probes an OCF resource where it should be off.  Its state may have outlived a boot, as a link in /etc does,
 * and its agent expects the cluster to find that out. */
#pragma once
#include "compat/foreign/ocf_resource.h"

/* After each join: stops the resource if it is active here, unless it is in maintenance. */
int ocf_boot(struct scds *s, struct err *err);
/* For cluster check.  -EEXIST: it is active here, and online on another node. */
int ocf_check_off(const struct ocf_resource *rs, const struct scds *s, struct err *err);
