/* The ledger: small files of JSON in PLACE/parhelion/DATABASE, which backup_ledger reads and writes. */
#include <errno.h>

#include "databases/backups/backup.h"

#define LEDGER_VERSION 1

/* To the other programs these lines are comments. */
void ledger_add_config(const struct repository *repo, struct buf *text)
{
	const struct method *m = repo->in->m;
	_cleanup_free_ char *dir =
		xasprintf("%s/parhelion/%s", streq(repo->path, "/") ? "" : repo->path, m->rs);

	buf_printf(text, "#ledger identity %s\n", repo->identity);
	if (repo->bucket)
		buf_printf(
			text,
			"#ledger url https://%s/%s%s\n#ledger region %s\n#ledger ca %s\n#ledger key %s:%s\n",
			method_str(m, "Backup_endpoint", ""), repo->bucket, dir,
			method_str(m, "Backup_region", ""), method_str(m, "Backup_ca_file", ""), repo->key_id,
			repo->key_secret);
	else
		buf_printf(text, "#ledger dir %s\n#ledger mark %s/" MARK_FILE "\n", dir, repo->path);
}

static int run(struct repository *repo, const char *name, const char *text, char **ret, struct err *err)
{
	_cleanup_free_ char *program = xasprintf("%s/backup_ledger", repo->in->m->bin_dir);
	const char *const argv[] = { program, repo->config, text ? "put" : "get", name, text, NULL };

	return repository_run(repo, argv, ret, err);
}

int ledger_read(struct repository *repo, const char *name, json_t **ret, struct err *err)
{
	_cleanup_free_ char *text = NULL;
	int r = run(repo, name, NULL, &text, err);
	_cleanup_json_ json_t *json = r < 0 ? NULL : json_loads(text, 0, NULL);

	if (r == 0 && *text && ju_int(json, "version", 0) != LEDGER_VERSION)
		return err_set(err, -EBADMSG,
			       "%s/parhelion/%s/%s is damaged, or of a newer release; delete it", repo->place,
			       repo->in->m->rs, name);
	*ret = TAKE_PTR(json);
	return r;
}

int ledger_write(struct repository *repo, const char *name, json_t *json, struct err *err)
{
	_cleanup_free_ char *text = NULL;

	ju_set_int(json, "version", LEDGER_VERSION);
	text = ju_dump(json);
	json_decref(json);
	return run(repo, name, text, NULL, err);
}
