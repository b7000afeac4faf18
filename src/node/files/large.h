/* The digest of a file, or of a whole root, that is too large to be copied. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

/* It covers names, modes and contents.  *ret_mtime: of the newest path, in ms.  Caller frees *ret. */
[[nodiscard]] int large_digest(const char *root, const struct strlist *excluded, char **ret,
			       int64_t *ret_mtime, struct err *err);
