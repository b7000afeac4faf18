/* The steps of a restore on one node.  Each may be repeated.  src/operations/databases/restore.c has their
 * order.
 *
 *     prepare   recovers a backup in DATA_DIR.restore, while the database runs
 *     commit    notes that the database is stopped for it
 *     yield     on each node: its data count in no election until they have followed a primary
 *     install   exchanges the directories, or gives the data to a new database
 *     finish    forgets the restore
 *     undo      takes back yield and install, unless there has been an election since
 *     discard   ends the recovery, and deletes its data
 *
 * The file RESOURCE:restore beside the memory has the state on the node that prepares. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/scan.h"
#include "databases/backups/backup.h"
#include "databases/instance/control.h"
#include "databases/instance/dirs.h"
#include "databases/instance/memory.h"

#define STATE_VERSION 1
#define SPARE_MAJORS  20 /* for elections while the restore is prepared */
#define ABANDONED_S   120

char *time_text(int64_t seconds)
{
	time_t when = (time_t)seconds;
	struct tm tm = { 0 };
	char text[40] = "";

	(void)strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S UTC", gmtime_r(&when, &tm) ?: &tm);
	return xstrdup(text);
}

static char *stage_dir(const struct instance *in)
{
	return xasprintf("%s.restore", in->data_dir);
}

static int64_t inode_of(const char *path)
{
	struct stat st;

	return lstat(path, &st) == 0 ? (int64_t)st.st_ino : 0;
}

/* ---- the state: {version, id, major, identity, inode, term}; `term` from the commit on ---- */

static char *state_path(const struct instance *in)
{
	return xasprintf("/var/cluster/replicas/%s:restore", in->m->rs);
}

static json_t *read_state(const struct instance *in, const json_t *request)
{
	_cleanup_free_ char *path = state_path(in);
	_cleanup_json_ json_t *state = json_load_file(path, 0, NULL);

	if (ju_int(state, "version", 0) != STATE_VERSION ||
	    !streq(ju_str(state, "id", ""), ju_str(request, "id", "-")))
		return NULL;
	return TAKE_PTR(state);
}

static int need_state(const struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	*ret = read_state(in, request);
	return *ret ? 0 : err_set(err, -ENOENT, "another restore has replaced this one");
}

static int write_state(const struct instance *in, const json_t *state, struct err *err)
{
	_cleanup_free_ char *path = state_path(in), *text = state ? ju_dump(state) : NULL;

	if (state)
		return file_write(path, text, strlen(text), 0644, true, err);
	if (unlink(path) < 0 && errno != ENOENT)
		return err_set(err, -errno, "cannot remove %s: %s", path, strerror(errno));
	return 0;
}

void restore_find_remains(const struct instance *in, char problem[static FINDING_BYTES])
{
	_cleanup_free_ char *stage = stage_dir(in);
	struct stat st;

	if (stat(stage, &st) == 0 && realtime_ms() / 1000 - st.st_mtime > ABANDONED_S &&
	    !task_is_running(in, "restore"))
		finding_add(problem, "a restore was not finished; run it again, or delete %s", stage);
}

struct terms {
	int64_t open, elected; /* the last election that has begun, and the last one with a winner */
	int64_t major;	       /* of that winner */
};

static int read_terms(const struct instance *in, struct terms *ret, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *role = NULL;

	if (ASK_READ("GetResource", ju_pack("{ss}", "resource", method_str(in->m, "Role", "")),
		     get_resource_reply, &role, err) != SCHA_ERR_NOERR)
		return -EIO;
	*ret = (struct terms){ MAX(role->election.term, role->election.record.term),
			       role->election.record.term, role->election.record.major };
	return 0;
}

/* `used`: no election so far can have given a higher major to this node (rule 7). */
int restore_state(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	_cleanup_free_ char *stage = stage_dir(in);
	struct terms terms = { 0 };
	int r = read_terms(in, &terms, err);

	if (r < 0)
		return r;
	memory_load(in);
	*ret = read_state(in, request) ?: json_object();
	ju_set_bool(*ret, "is_prepared", ju_int(*ret, "inode", -1) == inode_of(stage));
	ju_set_int(*ret, "used", MAX(terms.major, in->memory.major_offset + terms.open));
	return 0;
}

/* ---- plan and prepare ---- */

/* For --into: the new data directory has the same parent as data_dir. */
static char *dir_beside(const struct instance *in, const char *name)
{
	return xasprintf("%.*s/%s", (int)(strrchr(in->data_dir, '/') - in->data_dir), in->data_dir, name);
}

static bool is_mount_point(const char *path)
{
	struct statx st;

	return statx(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, 0, &st) == 0 &&
	       (st.stx_attributes & STATX_ATTR_MOUNT_ROOT);
}

/* Tries it with two empty directories. */
static int check_exchange(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *a = xasprintf("%s.restore-%d", in->data_dir, getpid()), *b = xasprintf("%sb", a);
	int r = dir_make(a, 0700, 0, 0, err) ?: dir_make(b, 0700, 0, 0, err);
	bool is_unable = r == 0 && dir_rename(a, b, RENAME_EXCHANGE, NULL) < 0;

	(void)dir_remove(a, NULL);
	(void)dir_remove(b, NULL);
	if (is_mount_point(in->data_dir))
		return err_set(err, -ENOTSUP,
			       "%s is a mount point, so it cannot be exchanged; use --into NAME, or mount "
			       "that disk one "
			       "directory higher",
			       in->data_dir);
	if (is_unable)
		return err_set(err, -ENOTSUP,
			       "the file system of %s cannot swap two directories; use --into NAME",
			       in->data_dir);
	return r;
}

static int check_target(struct instance *in, const json_t *request, const struct backup *backup,
			struct err *err)
{
	const char *into = ju_str(request, "into", NULL);
	_cleanup_free_ char *dir = into ? dir_beside(in, into) : NULL;
	struct data_facts facts = { 0 };
	struct stat st;
	int r = into ? 0 : check_exchange(in, err) ?: in->db->inspect(in, &facts, err);

	if (into && (strchr(into, '/') || *into == '.'))
		return err_set(err, -EINVAL, "%s is no name of a database", into);
	if (dir)
		FOR_NAMES(name, "%s", dir)
			return err_set(err, -EEXIST, "%s is not empty; move its data away", dir);
	if (lstat(in->data_dir, &st) == 0 && S_ISLNK(st.st_mode) && !into)
		return err_set(err, -ENOTSUP, "%s is a link, so it cannot be exchanged; use --into NAME",
			       in->data_dir);
	if (r == 0 && *facts.identity && !streq(facts.identity, backup->identity))
		return err_set(err, -EEXIST,
			       "at that time the database had another identity, as before an upgrade; "
			       "restore it with --into NAME");
	return r;
}

static int make_plan(struct repository *repo, const json_t *request, struct recovery *ret, struct err *err)
{
	struct instance *in = repo->in;
	int r = repository_plan(repo, ju_int(request, "to_us", RESTORE_TO_END),
				ju_str(request, "backup", NULL), ret, err);

	r = r ?: in->db->backups->check_recovery(in, &ret->backup, err);
	return r ?: check_target(in, request, &ret->backup, err);
}

/* `restored_since`: the database was restored once more, and the archive has no usable backup of that. */
int restore_plan(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	_cleanup_(repository_done) struct repository repo = { 0 };
	_cleanup_(recovery_done) struct recovery plan = { 0 };
	_cleanup_free_ char *stage = stage_dir(in);
	int r = repository_init(&repo, in, NULL, err) ?: make_plan(&repo, request, &plan, err);
	uint64_t newest = 0;

	if (r == 0 && plan.to_us == RESTORE_TO_END)
		r = repository_newest_major(&repo, plan.backup.series, &newest, err);
	if (r == 0 && !inode_of(stage) && !task_is_running(in, "trial"))
		r = recovery_check_room(in, plan.backup.bytes, err);
	if (r == 0)
		*ret = ju_pack("{ss,sb,ss,sI,sI}", "verdict", verdict_name(plan.backup.trial.verdict),
			       "restored_since", newest > lineage_major(&plan.lineage), "label",
			       plan.backup.label, "ended", (json_int_t)plan.backup.ended, "bytes",
			       (json_int_t)plan.backup.bytes);
	return r;
}

static int discard(struct instance *in, struct err *err)
{
	return write_state(in, NULL, err) ?: restore_remove_remains(in, NULL, err);
}

/* The result gets a major that neither an election nor the archive has. */
int restore_prepare(struct instance *in, const json_t *request, struct err *err)
{
	_cleanup_(repository_done) struct repository repo = { 0 };
	_cleanup_free_ char *stage = stage_dir(in);
	_cleanup_(recovery_done) struct recovery plan = { .dir = stage };
	_cleanup_json_ json_t *state = NULL;
	uint64_t archived = 0;
	int r;

	if (streq(ju_str(request, "do", ""), "discard"))
		return discard(in, err);
	r = repository_init(&repo, in, "restore.conf", err) ?: make_plan(&repo, request, &plan, err);
	r = r ?: repository_newest_major(&repo, plan.backup.series, &archived, err);
	r = r ?: discard(in, err);
	plan.major = MAX(archived, (uint64_t)ju_int(request, "used", 0)) + SPARE_MAJORS;
	r = r ?: recovery_run(&repo, &plan, err) ?: sync_dir(stage, err);
	if (r < 0)
		return r;
	state = ju_pack("{si,ss,sI,ss,sI}", "version", STATE_VERSION, "id", ju_str(request, "id", ""),
			"major", (json_int_t)plan.major, "identity", plan.backup.identity, "inode",
			(json_int_t)inode_of(stage));
	return write_state(in, state, err);
}

/* Without a state, the directory is what a recovery has left when its node failed. */
int restore_remove_remains(struct instance *in, const json_t *request, struct err *err)
{
	_cleanup_free_ char *stage = stage_dir(in), *state = state_path(in), *trial = trial_dir(in);
	struct repository local = { .in = in };

	return repository_remove_dir(&local, trial, err)
		       ?: access(state, F_OK) == 0 ? 0
						   : repository_remove_dir(&local, stage, err);
}

/* ---- the database is stopped ---- */

int restore_commit(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	int r = need_state(in, request, ret, err);

	if (r < 0)
		return r;
	ju_set_int(*ret, "term", ju_int(request, "term", 0));
	return write_state(in, *ret, err);
}

/* The keeper has the memory while it runs. */
static int lock_instance(struct instance *in, struct err *err)
{
	int lock = control_lock(method_str(in->m, "Role", ""), false, NULL);

	memory_load(in);
	return lock < 0 ? err_set(err, lock, "its instance still runs; run the command again") : lock;
}

/* {version, term, progress}: the data were complete in that term, until this node has stepped back. */
static char *yielded_path(const struct instance *in)
{
	return xasprintf("/var/cluster/replicas/%s:yielded", in->m->rs);
}

static int note_yield(struct instance *in, int64_t term, struct err *err)
{
	_cleanup_json_ json_t *note = ju_pack("{si,sI,sI}", "version", STATE_VERSION, "term",
					      (json_int_t)term, "progress", (json_int_t)in->memory.progress);
	_cleanup_free_ char *path = yielded_path(in), *text = ju_dump(note);
	struct data_facts facts = { 0 };

	if (in->memory.state != DATA_COMPLETE || in->db->inspect(in, &facts, NULL) < 0 || facts.is_backup)
		return 0;
	return file_write(path, text, strlen(text), 0644, true, err);
}

/* A late request must not touch data that have been elected since. */
static int need_same_term(const struct instance *in, const json_t *request, struct terms *ret,
			  struct err *err)
{
	int r = read_terms(in, ret, err);

	if (r == 0 && ret->elected != ju_int(request, "term", ret->elected))
		return err_set(err, -ESTALE,
			       "the database has had an election meanwhile; run the command again");
	return r;
}

/* From now on each promotion of this node gives a major above that of the restored data. */
static int step_back(struct instance *in, const json_t *request, struct err *err)
{
	_cleanup_json_ json_t *state = read_state(in, request);
	struct memory memory = in->memory;
	struct terms terms = { 0 };
	int r = need_same_term(in, request, &terms, err);

	if (r == 0 && inode_of(in->data_dir) != ju_int(state, "inode", -1))
		r = note_yield(in, terms.elected, err);
	memory.state = MIN(memory.state, (typeof(memory.state))DATA_BEHIND);
	memory.progress = 0;
	memory.was_complete = false;
	memory.major_offset = MAX(memory.major_offset, ju_int(request, "major", 0) - terms.open);
	return r ?: memory_save(in, &memory, err);
}

int restore_yield(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	_cleanup_close_ int lock = lock_instance(in, err);

	return lock < 0 ? lock : step_back(in, request, err);
}

/* The present data never have the name of the stage, which the next restore deletes. */
static int exchange(struct instance *in, const json_t *state, const char *kept, struct err *err)
{
	_cleanup_free_ char *stage = stage_dir(in);
	int64_t restored = ju_int(state, "inode", -1);
	int r = instance_make_dir(in, in->data_dir, 0700, err);

	if (r < 0 || inode_of(in->data_dir) == restored)
		return r;
	if (inode_of(stage) == restored && (r = dir_rename(stage, kept, RENAME_NOREPLACE, err)) < 0)
		return r;
	if (inode_of(kept) != restored)
		return err_set(err, -ENOENT, "%s is gone; restore on another node, with -n", stage);
	r = dir_rename(kept, in->data_dir, RENAME_EXCHANGE, err);
	(void)dir_remove(kept, NULL); /* if there were no data */
	return r;
}

static char *kept_dir(const struct instance *in, const json_t *state)
{
	return xasprintf("%s.before-restore-%" PRId64, in->data_dir, ju_int(state, "major", 0));
}

static int install_in_place(struct instance *in, const json_t *request, const json_t *state, char **ret_kept,
			    struct err *err)
{
	_cleanup_close_ int lock = lock_instance(in, err);
	struct memory memory;
	int r = MIN(lock, 0) ?: step_back(in, request, err);

	*ret_kept = kept_dir(in, state);
	r = r ?: exchange(in, state, *ret_kept, err) ?: sync_dir(in->data_dir, err);
	if (r == 0 && in->db->backups->forget_data)
		r = in->db->backups->forget_data(in, err);
	memory = in->memory;
	memory.state = DATA_COMPLETE;
	memory.unchecked = false;
	text_printf(memory.identity, sizeof memory.identity, "%s", ju_str(state, "identity", ""));
	return r ?: memory_save(in, &memory, err);
}

static int install_beside(const struct instance *in, const json_t *state, const char *dir, struct err *err)
{
	_cleanup_free_ char *stage = stage_dir(in);
	int r = inode_of(dir) == ju_int(state, "inode", -1) ? 0 : dir_rename(stage, dir, 0, err);

	return r ?: sync_dir(dir, err);
}

/* `dir`: that of the new database, or the one that has the former data; "": there were none. */
int restore_install(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	const char *into = ju_str(request, "into", NULL);
	_cleanup_free_ char *dir = into ? dir_beside(in, into) : NULL;
	int r = need_state(in, request, ret, err);

	r = r ?: into ? install_beside(in, *ret, dir, err) : install_in_place(in, request, *ret, &dir, err);
	if (r == 0)
		ju_set_str(*ret, "dir", inode_of(dir) ? dir : "");
	return r;
}

int restore_finish(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	*ret = read_state(in, request);
	return *ret ? write_state(in, NULL, err) : 0;
}

/* ---- the way back ---- */

static int exchange_back(struct instance *in, const json_t *state, struct err *err)
{
	_cleanup_free_ char *stage = stage_dir(in), *kept = kept_dir(in, state);
	int64_t restored = ju_int(state, "inode", -1);
	int r = 0;

	if (inode_of(in->data_dir) == restored)
		r = instance_make_dir(in, kept, 0700, err)
			    ?: dir_rename(kept, in->data_dir, RENAME_EXCHANGE, err);
	if (r < 0 || inode_of(kept) != restored)
		return r;
	return dir_rename(kept, stage, 0, err) ?: sync_dir(stage, err);
}

/* Without an election no primary has run, so data that were complete still are. */
int restore_undo(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	_cleanup_close_ int lock = lock_instance(in, err);
	_cleanup_json_ json_t *state = read_state(in, request), *note = NULL;
	_cleanup_free_ char *path = yielded_path(in);
	int r = MIN(lock, 0) ?: step_back(in, request, err) ?: exchange_back(in, state, err);
	struct memory memory = in->memory;

	note = json_load_file(path, 0, NULL);
	if (r < 0 || memory.state != DATA_BEHIND || ju_int(note, "version", 0) != STATE_VERSION ||
	    ju_int(note, "term", -1) != ju_int(request, "term", 0))
		return r;
	memory.state = DATA_COMPLETE;
	memory.unchecked |= state != NULL; /* the installation may have cleared it */
	memory.progress = (uint64_t)ju_int(note, "progress", 0);
	r = memory_save(in, &memory, err);
	if (r == 0)
		(void)unlink(path); /* the next election makes it void anyway */
	return r;
}
