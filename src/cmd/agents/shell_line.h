/* Splits a command into words as sh does, but expands and runs nothing.  Pure. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

/* notes gets a sentence if a shell would have done more.  No note or error quotes the line, which may have a
 * password.  -EINVAL: a quote is not closed. */
int shell_line_split(const char *line, struct strlist *ret, struct strlist *notes, struct err *err);
