/* The ledger: small files of JSON in PLACE/parhelion/DATABASE, which backup_ledger reads and writes. */
#include <errno.h>

#include "base/plain.h"
#include "databases/backups/backup.h"

#define LEDGER_VERSION 1
#define TRIALS_MAX     300 /* the file is one argument of a program */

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

/* ---- the file "trials": {backups: {LABEL: {verdict, at, seconds, why}}} ---- */

/* A differential backup is no better than its full one. */
int ledger_read_trials(struct repository *repo, struct backups *backups, struct err *err)
{
	_cleanup_json_ json_t *json = NULL;
	int r = backups->n ? ledger_read(repo, "trials", &json, err) : 0;
	const struct backup *full = NULL;

	for (struct backup *b = backups->v; b < backups->v + backups->n; b++) {
		const json_t *one = ju_obj(ju_obj(json, "backups"), b->label);

		b->trial.verdict =
			b->has_bad_pages ? VERDICT_DAMAGED : verdict_of(ju_str(one, "verdict", ""));
		b->trial.at = ju_int(one, "at", 0);
		b->trial.seconds = ju_int(one, "seconds", 0);
		plain_copy(b->trial.why, sizeof b->trial.why, ju_str(one, "why", ""));
		full = b->full ? b : full;
		if (!b->trial.verdict && full && backup_is_bad(full))
			b->trial.verdict = full->trial.verdict;
	}
	return r;
}

/* A skipped trial does not replace a verdict. */
int ledger_note_trial(struct repository *repo, const char *label, const struct trial_result *result,
		      struct err *err)
{
	_cleanup_(backups_done) struct backups backups = { 0 };
	_cleanup_json_ json_t *all = json_object();
	int r = owner_check(repo, err) ?: repository_list(repo, &backups, err);
	bool has_proved = false;

	for (size_t i = backups.n; i--;) {
		const struct trial_result *t = &backups.v[i].trial;

		if (streq(backups.v[i].label, label) &&
		    (result->verdict > VERDICT_SKIPPED || t->verdict <= VERDICT_SKIPPED))
			t = result;
		if (t->at &&
		    (json_object_size(all) < TRIALS_MAX || (t->verdict == VERDICT_PROVED && !has_proved)))
			ju_set_new(all, backups.v[i].label,
				   ju_pack("{ss,sI,sI,ss}", "verdict", verdict_name(t->verdict), "at",
					   (json_int_t)t->at, "seconds", (json_int_t)t->seconds, "why",
					   t->why));
		has_proved |= t->verdict == VERDICT_PROVED;
	}
	return r ?: ledger_write(repo, "trials", ju_pack("{sO}", "backups", all), err);
}
