/* Puts the files of an adoption into the data directory, and gives the old server its own files back.
 *
 * A file that is replaced gets a suffix.  The record of that is outside the data directory, which is copied:
 *
 *     state      reached                                   a start           a stop of the keeper
 *     begun      before the first file is touched          undoes, installs  undoes
 *     installed  after the last one                        -                 undoes; after a promotion, only
 *                                                                            removes standby.signal
 *     undone     when the old files are back               installs          -
 *     over       when the node gets log or data of another -                 -
 */
#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>

#include "base/file.h"
#include "base/log.h"
#include "databases/engines/postgresql/adoption_plan.h"
#include "databases/engines/postgresql/hba.h"
#include "databases/engines/postgresql/old_server.h"
#include "databases/engines/postgresql/pg.h"

#define RECORD_VERSION 1

/* Members: version, identity, state, timeline, suffix, and files: for each name, whether it existed.
 * NULL: there is none for these data. */
static json_t *load_record(const struct instance *in)
{
	_cleanup_free_ char *path = xasprintf(PG_STATE_DIR "/%s:adoption", in->m->rs);
	_cleanup_json_ json_t *record = json_load_file(path, 0, NULL);

	if (ju_int(record, "version", 0) != RECORD_VERSION ||
	    !streq(ju_str(record, "identity", ""), in->memory.identity))
		return NULL;
	return TAKE_PTR(record);
}

static int save_record(const struct instance *in, json_t *record, const char *state, struct err *err)
{
	_cleanup_free_ char *path = xasprintf(PG_STATE_DIR "/%s:adoption", in->m->rs), *text = NULL;

	ju_set_int(record, "version", RECORD_VERSION);
	ju_set_str(record, "state", state);
	text = ju_dump(record);
	return file_write(path, text, strlen(text), 0644, true, err);
}

static bool is_in_state(const json_t *record, const char *state)
{
	return streq(ju_str(record, "state", ""), state);
}

static int open_data(const struct instance *in, struct err *err)
{
	int fd = open(in->data_dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd < 0 ? err_set(err, -errno, "cannot open %s: %s", in->data_dir, strerror(errno)) : fd;
}

static bool has_file(const struct instance *in, const char *name)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", in->data_dir, name);
	struct stat st;

	return lstat(path, &st) == 0;
}

static int64_t last_timeline(const struct instance *in) /* 0: unknown */
{
	struct wal_end end;
	AS_USER(in);

	return wal_find_end(in->data_dir, 0, &end, NULL) == 0 ? end.timeline : 0;
}

/* ---- undo ---- */

static int restore_files(const struct instance *in, const json_t *files, const char *suffix, struct err *err)
{
	AS_USER(in);
	_cleanup_close_ int dir = open_data(in, err);
	const char *name;
	json_t *existed;

	if (dir < 0)
		return dir;
	json_object_foreach((json_t *)files, name, existed) {
		_cleanup_free_ char *saved = xasprintf("%s%s", name, suffix);

		if ((json_is_true(existed) ? renameat(dir, saved, dir, name) : unlinkat(dir, name, 0)) < 0 &&
		    errno != ENOENT)
			return err_set(err, -errno, "cannot restore %s/%s: %s", in->data_dir, name,
				       strerror(errno));
	}
	return fsync(dir) < 0 ? err_set(err, -errno, "cannot sync %s: %s", in->data_dir, strerror(errno)) : 0;
}

static int undo(const struct instance *in, json_t *record, struct err *err)
{
	int r = save_record(in, record, "begun", err);

	r = r ?: restore_files(in, ju_obj(record, "files"), ju_str(record, "suffix", ""), err);
	return r ?: save_record(in, record, "undone", err);
}

void pg_leave_adoption(struct instance *in)
{
	_cleanup_json_ json_t *record = load_record(in), *signal = ju_pack("{sb}", "standby.signal", false);
	struct err err = { 0 };

	if (!is_in_state(record, "begun") && !is_in_state(record, "installed"))
		return;
	auto_conf_unlock(in);
	(void)unlogged_reveal(in, &err);
	if (last_timeline(in) == ju_int(record, "timeline", 0))
		(void)undo(in, record, &err);
	else
		(void)restore_files(in, signal, "", &err);
	if (err.code)
		log_err("%s", err.text);
}

int pg_end_adoption(const struct instance *in, struct err *err)
{
	_cleanup_json_ json_t *record = load_record(in);

	return !record || is_in_state(record, "over") ? 0 : save_record(in, record, "over", err);
}

/* ---- install ---- */

/* text NULL: the file is only moved away. */
static int replace_file(const struct instance *in, const char *name, const char *text, const char *suffix,
			struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", in->data_dir, name);
	_cleanup_free_ char *saved = xasprintf("%s%s", path, suffix);
	AS_USER(in);

	if (rename(path, saved) < 0 && errno != ENOENT)
		return err_set(err, -errno, "cannot rename %s: %s", path, strerror(errno));
	return text ? file_write(path, text, strlen(text), 0600, true, err) : 0;
}

static int read_auto_conf(const struct instance *in, char **ret, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/postgresql.auto.conf", in->data_dir);
	size_t len;
	AS_USER(in);

	return has_file(in, "postgresql.auto.conf") ? file_read(path, HBA_FILE_MAX, ret, &len, err) : 0;
}

/* The keeper and its server change the last three files. */
static int install(const struct instance *in, const struct adoption_plan *plan, const char *auto_conf,
		   struct err *err)
{
	const struct {
		const char *name, *text;
		bool changes;
	} files[] = {
		{ "postgresql.conf", plan->settings, plan->settings },
		{ "pg_hba.conf", plan->hba, plan->hba },
		{ "pg_ident.conf", plan->ident, plan->ident },
		{ "postgresql.auto.conf", auto_conf, auto_conf },
		{ "postmaster.opts", NULL, true },
		{ "standby.signal", "", !has_file(in, "standby.signal") },
	};
	_cleanup_json_ json_t *record = NULL;
	char suffix[64];
	struct tm now;
	int r;

	(void)strftime(suffix, sizeof suffix, ".before-%Y-%m-%dT%H:%M:%SZ",
		       gmtime_r(&(time_t){ time(NULL) }, &now));
	record = ju_pack("{ss,sI,ss,s{}}", "identity", in->memory.identity, "timeline",
			 (json_int_t)last_timeline(in), "suffix", suffix, "files");
	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		if (files[i].changes)
			ju_set_bool(ju_obj(record, "files"), files[i].name, has_file(in, files[i].name));
	r = save_record(in, record, "begun", err);
	for (size_t i = 0; r == 0 && i < ARRAY_SIZE(files); i++)
		if (files[i].changes)
			r = replace_file(in, files[i].name, files[i].text, suffix, err);
	return r ?: save_record(in, record, "installed", err);
}

bool pg_adopts_here(const struct instance *in)
{
	return method_bool(in->m, "Adopt", false) &&
	       instance_node(in, method_str(in->m, "First_node", "")) == in->self;
}

/* A record may be left from an earlier adoption of the same data. */
static bool must_install(const struct instance *in, const json_t *record)
{
	enum last_start last;

	if (is_in_state(record, "undone"))
		return true;
	if (!pg_adopts_here(in))
		return false;
	last = old_server_last_start(in);
	return last == STARTED_BY_OTHERS ||
	       (last == STARTED_NEVER && (!record || !has_file(in, "postgresql.conf")));
}

int pg_install_adoption(const struct instance *in, struct err *err)
{
	_cleanup_(adoption_plan_done) struct adoption_plan plan = { 0 };
	_cleanup_json_ json_t *record = load_record(in);
	_cleanup_free_ char *auto_conf = NULL;
	int r = is_in_state(record, "begun") ? undo(in, record, err) : 0;

	if (r < 0 || !must_install(in, record))
		return r;
	if (old_server_last_start(in) != STARTED_BY_CLUSTER)
		r = adoption_plan_make(in, &plan, err);
	return r ?: read_auto_conf(in, &auto_conf, err) ?: install(in, &plan, auto_conf, err);
}
