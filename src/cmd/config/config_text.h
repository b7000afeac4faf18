/* The configuration as text, for people, diff and version control.  Pure.
 *
 *   # anything
 *   [rgm_rg_web-rg] generation 12
 *   rg.managed = TRUE
 *   rg.prop.RG_description = the web
 *   rtr |                                  a value of several lines: each line begins with "| "
 *   | RESOURCE_TYPE = gds;
 *   |
 *
 * Blanks around a line do not count.  The value is the rest of the line after " = ".
 * \n \t \r \\ are escaped, and \s is a blank at the end of the value.
 * "[name] new" begins a table that does not exist yet. */
#pragma once
#include <jansson.h>

#include "base/buf.h"
#include "base/err.h"

#define CONFIG_TEXT_MAX (64u << 20)

/* One section, keys sorted. */
void config_text_add(struct buf *b, const char *table, int64_t generation, const json_t *data);
/* *ret: array of ConfigSection (base/shapes/commands.varlink), in the order of the text.  -EINVAL: "line 7: ...".
 * The array warnings (may be NULL) gets {table, key, text} for each value that may not be meant as it is read. */
int  config_text_parse(const char *text, json_t **ret, json_t *warnings, struct err *err);
/* A value on one line; caller frees. */
char *config_text_escape(const char *value);
