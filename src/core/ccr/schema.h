/* The schema of the tables: one row per kind of key.  It checks changes that are made as text (cluster apply, ccradm).  Whether the values
 * fit together is checked by the parts that use the table (rgm, engine). */
#pragma once
#include <jansson.h>

#include "base/err.h"

enum schema_type { SCHEMA_INVALID, SCHEMA_TEXT, SCHEMA_NAME, SCHEMA_NUMBER, SCHEMA_HEX, SCHEMA_WORD, SCHEMA_ADDRESS,
		   SCHEMA_TYPE_COUNT };

struct schema_row {
	const char *table;              /* name of the table; a * at the end stands for any text */
	const char *key;                /* <...> stands for a part without a dot; <id>, <n>: a number, 1 or higher */
	enum schema_type type;
	int64_t     min, max;           /* NUMBER */
	const char *values;             /* WORD: "enabled,disabled" */
	const char *meaning;
};

size_t schema_count(void);
const struct schema_row *schema_at(size_t i);

/* Does the key match this pattern?  Patterns: see schema_row.key. */
bool schema_key_fits(const char *pattern, const char *key);
bool schema_knows_table(const char *table);
/* -ENOENT: no such table or key (err names the most similar key); -EINVAL: the value is not valid for this key. */
int schema_check(const char *table, const char *key, const char *value, struct err *err);
/* Checks all pairs of a table; -EINVAL also when data is not an object of strings. */
int schema_check_table(const char *table, const json_t *data, struct err *err);
