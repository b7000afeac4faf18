/* The settings of a database as one property: "name=value;name=value".  A backslash protects the next
 * character of a value.  Pure. */
#pragma once
#include "base/err.h"
#include "base/json.h"

/* Names become lower case.  *ret: an object of texts; caller decrefs. */
int settings_parse(const char *text, json_t **ret, struct err *err);
/* Sets one that is given as "name=value", where a backslash is an ordinary character. */
int settings_set(json_t *settings, const char *assignment, struct err *err);
/* Does the value of a switch mean "off"?  It may be in quotes. */
bool settings_is_off(const char *value);
/* Backup_keep=Nm was stored by releases up to 0.5.0.  Returns it as months, and others as they are.  Caller
 * frees. */
char *backup_keep_migrate(const char *value);
char *settings_format(const json_t *settings); /* caller frees */
