/* Secrets that a property names by their file. */
#include <errno.h>

#include "base/secret.h"
#include "base/secret_store.h"
#include "databases/instance/database.h"

/* A command has put the file on its own node only.  Validate runs on all members, so they get it then. */
int instance_secret_at(const struct instance *in, const char *path, char **ret, struct err *err)
{
	for (uint32_t id = 1; id <= NODE_ID_MAX && secret_store_has_path(path) && access(path, F_OK) < 0;
	     id++) {
		_cleanup_free_ char *host = in->names[id] && id != in->self ? instance_host(in, id) : NULL;

		if (host)
			(void)secret_store_fetch(host, path, NULL);
	}
	return secret_file_read(path, ret, err);
}

int instance_secret(const struct instance *in, const char *property, char **ret, struct err *err)
{
	int r = instance_secret_at(in, method_str(in->m, property, ""), ret, err);

	return r < 0 ? err_prefix(err, -ENOENT, "%s", property) : 0;
}
