/* What a node does with the bundle of another one. */
#pragma once
#include "node/files/changes.h"

/* Fetches the bundle, and fills c.  The lists are those of changed_paths(). */
int compare(const char *group, const char *id, struct comparison *c, struct strlist *ret_paths,
	    struct strlist *ret_staying, struct err *err);
void comparison_done(struct comparison *c);

/* The order "install".  -ECANCELED: a repetition would change nothing. */
int install(const char *group, const char *id, struct err *err);
int install_newest(const char *group, struct err *err);
/* The order "follow": installs the last sync, and fails if this node then has older files than the bundle. */
int follow(const char *group, const char *id, struct err *err);
