/* Puts the adapters of this network namespace behind the gate.  May block. */
#pragma once
#include "network/gate/page.h"

/* All adapters, because a packet may leave by any of them, and each one answers ARP for all addresses.  An
 * adapter that has the filter costs one question to the kernel. */
int gate_adapters_guard(const struct gate_page *page, struct err *err);
/* Removes the filter from all adapters.  The cluster software must be stopped. */
int gate_adapters_release(struct err *err);
