/* The syntax of pg_hba.conf and pg_ident.conf of PostgreSQL: lines and words.  Only the server knows their
 * meaning.  Pure. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

#define HBA_FILE_MAX (1 << 20)

struct hba_line {
	unsigned number; /* from 1; of a continued line, the first one */
	const char *raw; /* in the text, with comment and newline */
	size_t raw_len;
	struct strlist words; /* with their quotes, and with the comma that continues a list */
	unsigned newlines;    /* up to the end of this line */
};
/* Reads the next line of *text; false: none is left.  *line begins as zeros.
 * continues: a backslash at the end of a line continues it, as from PostgreSQL 14 on. */
bool hba_line_next(const char **text, bool continues, struct hba_line *line);
void hba_line_done(struct hba_line *line);

char *hba_format(const struct strlist *words); /* with single blanks; caller frees */
char *hba_unquote(const char *word);	       /* also without its comma; caller frees */
bool hba_has_secret(const char *rule);
bool hba_is_unedited(const char *text); /* its rules for TCP are those of initdb */

/* The property Access_rules has the rules without comments, separated by ";".  A backslash protects the next
 * character.  -EINVAL: there is no rule, or one that a property must not have.  The caller frees. */
int hba_to_property(const char *text, char **ret, struct err *err);
char *hba_from_property(const char *value); /* one rule a line; caller frees */
