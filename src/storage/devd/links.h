/* Directories that hold only symbolic links. */
#pragma once
#include "base/macros.h"

struct link {
	char *name, *target;
};
struct links {
	struct link *v;
	size_t n;
};

void links_add(struct links *links, char *name /* taken */, const char *target);
bool links_has(const struct links *links, const char *name);
void links_done(struct links *links);
/* Creates the links in dir, and removes every other link from dir.  Logs errors. */
void links_make(const char *dir, const struct links *links);
