/* Asks for packets: whoever gets these frames answers, so the counters of the adapter move.  Nobody reads the answers. */
#pragma once
#include "base/buf.h"
#include "network/pnm/pnm.h"

/* hosts: addresses of machines that are probably on the network, as text.  May block. */
void probe_send(enum pnm_ping ping, const char *adapter, const struct strlist *hosts);
