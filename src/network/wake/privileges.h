/* waked reads datagrams from the network, so it gives up root after its start. */
#pragma once
#include "base/err.h"

/* Becomes the user nobody for good, with the capabilities that its work needs. */
int privileges_drop(bool enters_containers, struct err *err);
