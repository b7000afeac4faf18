/* The files that the configuration of nginx or Apache names. */
#pragma once
#include "base/shapes/cluster.h"

struct web_files {
	struct strlist pages;  /* the directories that it serves */
	struct strlist logins; /* it reads them for each request */
	struct strlist files;  /* certificates, keys, and included files */
};

/* Adds to the lists.  A path with a variable is left out. */
void web_server_files(const struct group_web_server *server, struct web_files *ret);
