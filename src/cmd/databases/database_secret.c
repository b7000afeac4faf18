/* Passwords and keys of a database: the configuration has only the path of their file. */
#include "base/secret.h"
#include "base/secret_store.h"
#include "cmd/databases/database.h"

int database_store_secret(const struct cmdline *line, const char *file, bool only_form, char **ret_path)
{
	_cleanup_free_ char *secret = NULL;
	struct err err = { 0 };
	int r = secret_file_read(file, &secret, &err);

	if (r == 0 && only_form)
		secret_make_stand_in(secret);
	if (r < 0 || secret_store_put(secret, ret_path, &err) < 0)
		return command_failed(line, EXIT_INVALID, "store the secret", err.text);
	return EXIT_OK;
}
