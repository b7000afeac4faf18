/* The server that had a data directory before the cluster: its options, and the files that it reads. */
#pragma once
#include "databases/instance/database.h"

enum last_start { STARTED_NEVER, STARTED_BY_CLUSTER, STARTED_BY_OTHERS };
enum last_start old_server_last_start(const struct instance *in);

struct old_server {
	char *config_file, *hba_file, *ident_file;
	struct strlist options; /* of its command line, as "--name=value" */
};
/* *ret begins as zeros; call old_server_done() in any case. */
int old_server_find(const struct instance *in, struct old_server *ret, struct err *err);
void old_server_done(struct old_server *old);
