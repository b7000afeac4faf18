/* Limits of the named values that a resource publishes with its status.  Every member keeps them. */
#pragma once

enum { VALUES_MAX = 64, VALUE_NAME_BYTES = 32, VALUE_BYTES = 256 };
