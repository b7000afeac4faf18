/* A registered type gets a newer declaration, while resources use it.  Pure. */
#pragma once
#include "core/rgm/rt.h"

/* 1: *ret is the RTR text to store; caller frees.  0: it declares nothing new.  -EINVAL: the text is not
 * valid, or resources could lack a method or a value. */
[[nodiscard]] int rt_refresh(const struct rt *old, const char *rtr, char **ret, struct err *err);
