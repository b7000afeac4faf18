/* A file of variables, as for EnvironmentFile= of systemd or --env-file of a container.  Pure. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

/* Appends "NAME=VALUE" for each line.  -EINVAL: err names the line, but not its text, which may be secret. */
int env_file_parse(const char *text, struct strlist *ret, struct err *err);
