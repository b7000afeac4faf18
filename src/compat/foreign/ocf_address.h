/* Keeps the address of an IPaddr2 behind the gate, like a logical host name.  Nothing for other agents. */
#pragma once
#include "compat/foreign/ocf_resource.h"

int ocf_address_guard(const struct ocf_resource *rs, struct err *err); /* before the action start */
void ocf_address_started(const struct ocf_resource *rs);
void ocf_address_stopped(const struct ocf_resource *rs);
