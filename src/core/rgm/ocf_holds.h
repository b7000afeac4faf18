/* What a resource holds.  That is what its type says, except for two OCF agents whose parameters say more. */
#pragma once
#include "core/rgm/model.h"

const struct rt_holds *rs_holds(const struct rgm_rs *rs);
const char *rs_ocf_address(const struct rgm_rs *rs); /* of an IPaddr2; else "" */
