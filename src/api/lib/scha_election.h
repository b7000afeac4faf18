/* The functions for elections with an error text, which the API does not have.  err may be NULL. */
#pragma once
#include <scha_types.h>

#include "base/err.h"

scha_err_t election_get(const char *rname, scha_election_t **ret, struct err *err);
scha_err_t record_set(const char *rname, const scha_record_t *base, const char *const *members, uint_t acks,
		      struct err *err);
