/* Reads a pg_hba.conf or a pg_ident.conf, with the files that it names by "@" or by an include.  The result
 * names no file, so it means the same in any directory and on any node. */
#pragma once
#include "databases/instance/database.h"

struct rules {
	struct buf whole;	/* with the comments */
	struct buf bare;	/* one rule a line, without comments */
	struct strlist origins; /* of each line of `bare`, for people */
};

/* Both read with the rights of the user of the database.  *ret begins as zeros; call rules_done() in any
 * case. */
int rules_read_file(const struct instance *in, const char *path, struct rules *ret, struct err *err);
/* Those of the property Access_rules, or else of the data directory. */
int rules_read_wanted(const struct instance *in, struct rules *ret, struct err *err);
void rules_done(struct rules *rules);
/* Says where the rule with this index is, and what the server has said about it.  Returns -EINVAL. */
int rules_blame(const struct rules *rules, size_t index, const char *said, struct err *err);
