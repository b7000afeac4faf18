#include "databases/engines/postgresql/trial.h"

#include <errno.h>

#include "base/file.h"
#include "databases/engines/postgresql/pg.h"

#define ANSWER_MAX (16 << 20)

char *trial_complaint(const char *output)
{
	static const char *const marks[] = { "LOG:  ", "FATAL:  ", "error: " };
	const char *said = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(marks) && !said; i++)
		for (const char *at = output; (at = strstr(at, marks[i])); at++)
			if (!text_after(at, "LOG:  skipping"))
				said = at + strlen(marks[i]);
	said = said ?: output;
	return xstrndup(said, strcspn(said, "\n"));
}

static int run(const struct instance *in, const char *const argv[], char **ret_output, struct err *err)
{
	_cleanup_free_ char *output = NULL, *why = NULL;
	int r = instance_run(in, argv, &output, err);

	if (r == 0 && ret_output)
		*ret_output = TAKE_PTR(output);
	if (r <= 0)
		return r;
	why = trial_complaint(output);
	return err_set(err, -EINVAL, "%s", why);
}

/* Notices about the files come before the value. */
int trial_setting(const struct instance *in, const char *const options[], const char *name, char **ret,
		  struct err *err)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	_cleanup_free_ char *output = NULL;
	int r;

	strlist_take(&argv, pg_program(in, "postgres"));
	strlist_add(&argv, "-C");
	strlist_add(&argv, name);
	for (size_t i = 0; options[i]; i++)
		strlist_add(&argv, options[i]);
	r = run(in, (const char *const *)argv.v, &output, err);
	if (output)
		*ret = xstrdup(strrchr(output, '\n') ? strrchr(output, '\n') + 1 : output);
	return r;
}

int trial_put(const struct trial *trial, const char *name, const char *text, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", trial->dir, name);
	AS_USER(trial->in);

	return file_replace(path, text, err);
}

int trial_begin(const struct instance *in, struct trial *ret, struct err *err)
{
	_cleanup_free_ char *initdb = pg_program(in, "initdb");
	char dir[] = "/tmp/parhelion-trial-XXXXXX";
	int r;

	*ret = (struct trial){ .in = in };
	{
		AS_USER(in);

		if (!mkdtemp(dir))
			return err_set(err, -errno, "cannot create %s: %s", dir, strerror(errno));
	}
	ret->dir = xstrdup(dir);
	r = run(in,
		(const char *const[]){ initdb, "--no-sync", "--no-locale", "--encoding=SQL_ASCII",
				       "--wal-segsize=1", "--auth=reject", dir, NULL },
		NULL, err);
	if (r < 0)
		return err_prefix(err, r, "cannot make a trial server in /tmp");
	return trial_put(ret, "postgresql.conf",
			 "shared_buffers = 1MB\nfsync = off\njit = off\nexit_on_error = on\n"
			 "log_min_messages = fatal\ninclude 'late.conf'\n",
			 err);
}

void trial_end(struct trial *trial)
{
	_cleanup_free_ char *dir = TAKE_PTR(trial->dir);

	if (dir)
		(void)run(trial->in, (const char *const[]){ "/bin/rm", "-rf", dir, NULL }, NULL, NULL);
}

static char *file_option(const struct trial *trial, const char *name, const char *path)
{
	return path && *path == '/' ? xasprintf("--%s=%s", name, path)
				    : xasprintf("--%s=%s/%s", name, trial->dir, path ?: "late.conf");
}

/* The settings come into the server's configuration only after its start. */
int trial_ask(const struct trial *trial, const struct trial_files *files, const char *query,
	      struct strlist *ret_rows, struct err *err)
{
	_cleanup_free_ char *sql = xasprintf("copy (select 'include ''asked.conf''') to '%1$s/late.conf'\n"
					     "copy (%2$s) to '%1$s/answer'\n",
					     trial->dir, query);
	_cleanup_free_ char *server = pg_program(trial->in, "postgres"), *answer = NULL;
	_cleanup_free_ char *path = xasprintf("%s/answer", trial->dir);
	_cleanup_free_ char *hba = file_option(trial, "hba_file", files->hba),
			    *ident = file_option(trial, "ident_file", files->ident);
	size_t len = 0;
	int r = trial_put(trial, "late.conf", "", err);

	r = r ?: trial_put(trial, "asked.conf", files->settings ?: "", err);
	r = r ?: trial_put(trial, "query", sql, err);
	r = r
		    ?: run(trial->in,
			   (const char *const[]){ "/bin/sh", "-c", "exec \"$@\" <\"$0/query\"", trial->dir,
						  server, "--single", "-D", trial->dir, hba, ident,
						  "postgres", NULL },
			   NULL, err);
	AS_USER(trial->in);

	r = r ?: file_read(path, ANSWER_MAX, &answer, &len, err);
	if (!answer)
		return err_prefix(err, r, "a trial server has failed");
	answer[len - (len > 0)] = '\0';
	strlist_split(ret_rows, answer, "\n");
	return 0;
}

/* A row is in the text format of COPY. */
char *trial_field(const char *row, size_t index)
{
	static const char letters[] = "bfnrtv", controls[] = "\b\f\n\r\t\v";
	struct buf text = { 0 };

	for (; index && *row; row++)
		index -= *row == '\t';
	for (; *row && *row != '\t'; row++) {
		bool escaped = *row == '\\' && row[1];
		const char *letter = escaped ? strchr(letters, *++row) : NULL;

		if (!escaped || *row != 'N')
			buf_add(&text, letter ? &controls[letter - letters] : row, 1);
	}
	return buf_take(&text);
}
