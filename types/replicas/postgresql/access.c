/* The access rules: the pg_hba.conf that the server reads. */
#include "base/file.h"
#include "replicas/postgresql/pg.h"

#define USER_FILE_MAX (1 << 20)

int pg_write_access(struct instance *in, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/pg_hba.conf", in->data_dir), *theirs = NULL;
	_cleanup_(strlist_done) struct strlist clients = { 0 };
	_cleanup_(buf_done) struct buf text = { 0 };
	size_t len;

	buf_printf(&text,
		   "# Written by the cluster, with a copy of the file in the data directory.\n"
		   "local postgres \"%s\" peer\n"
		   "host replication,postgres " REPLICATION_USER " all scram-sha-256\n"
		   "local all " REPLICATION_USER " reject\nhost all " REPLICATION_USER " all reject\n",
		   in->user);
	{
		AS_USER(in);

		(void)file_read(path, USER_FILE_MAX, &theirs, &len, NULL);
	}
	buf_printf(&text, "%s\n", theirs ?: "");
	method_list(in->m, "Clients", &clients);
	FOR_ALL(network, clients)
		buf_printf(&text, "host all all %s scram-sha-256\n", network);
	return instance_write(in, "pg_hba.conf", text.s, err);
}
