/* The files that the configuration of nginx or Apache names. */
#pragma once
#include "base/shapes/cluster.h"

/* Adds the directories that it serves to ret_pages; its certificates, keys, logins and included files to
 * ret_files.  A path with a variable is left out. */
void web_server_files(const struct group_web_server *server, struct strlist *ret_pages,
		      struct strlist *ret_files);
