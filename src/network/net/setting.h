/* The IPv4 settings of an adapter, in /proc/sys/net/ipv4/conf.  The adapter may be "all". */
#pragma once
#include "base/err.h"

/* The higher of the adapter's value and that of "all": the kernel uses it for the settings that we read. */
int net_setting_in_force(const char *adapter, const char *setting);
/* value: 0 to 9.  1: it was changed; 0: it had this value. */
int net_setting_set(const char *adapter, const char *setting, int value, struct err *err);
