/* Projects: named classes of services that share the processors of a node.  Pure. */
#pragma once
#include "base/err.h"

#define PROJECT_FILE	   "/etc/project"
#define PROJECT_NAME_MAX   200
#define PROJECT_SHARES_MAX 65535

bool project_name_ok(const char *name);

struct project_entry {
	int shares;
	int cap;	  /* in hundredths of a processor; 0: none */
	char ignored[64]; /* the first attribute that has no effect here; "": none */
};
/* Looks a project up in the text of PROJECT_FILE, whose lines are NAME:ID:COMMENT:USERS:GROUPS:ATTRIBUTES.
 * -ENOENT or -EINVAL: *ret has the defaults. */
int project_find(const char *text, const char *name, struct project_entry *ret, struct err *err);
