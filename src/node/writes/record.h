/* The files in PATH_WRITES. */
#pragma once
#include "base/buf.h"

/* The file replaces an earlier one of its directory, or else the oldest one of a full record. */
void record_add(const char *resource, const char *file);
/* Removes the records of all other resources. */
void records_keep(const struct strlist *resources);
