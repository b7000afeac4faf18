/* Takes over the tags of the previous pmfd. */
#include <errno.h>
#include <stdio.h>
#include <sys/syscall.h>

#include "base/json.h"
#include "base/log.h"
#include "node/pmfd/keep.h"
#include "node/pmfd/pmf.h"
#include "node/pmfd/retry.h"
#include "node/pmfd/super.h"
#include "node/pmfd/tag.h"

static enum tag_state state_of(const char *name)
{
	for (enum tag_state s = 0; s < TAG_STATE_COUNT; s++)
		if (streq(name, tag_state_names[s]))
			return s;
	return TAG_STARTING;
}

static void retry_read(struct retry *retry, const json_t *state)
{
	const json_t *note;
	size_t i;
	int64_t retries = ju_int(state, "retries", 0);

	retry_init(retry, (int)MIN(retries, (int64_t)RETRY_MAX), (int)ju_int(state, "period", RETRY_FOREVER));
	json_array_foreach(ju_arr(state, "notes"), i, note)
		if (i < RETRY_NOTES)
			retry->notes_ms[retry->noted++] = (uint64_t)json_integer_value(note);
	retry->beyond = (uint32_t)ju_int(state, "beyond", 0);
	retry->delay_s = (uint32_t)ju_int(state, "delay_s", 0);
}

/* The supervisor has died while there was no pmfd; see tag_super_lost(). */
static void tag_lost(struct tag *tag, const char *id)
{
	log_err("the supervisor of tag %s died while there was no pmfd; the tag is gone and its processes "
		"are killed",
		tag->name);
	if (tag->tree.fd >= 0)
		(void)tree_signal(&tag->tree, tag->super_pid, SIGKILL);
	tree_free(&tag->tree);
	keep_remove(id);
	tag_free(tag);
}

/* The supervisor sends the rest of the state: SUPER_STATE. */
static void tag_adopt(struct pmf *pmf, const char *id, json_t *state)
{
	struct tag *tag = xcalloc(1, sizeof *tag);

	tag->pmf = pmf;
	tag->name = xstrdup(ju_str(state, "tag", ""));
	tag->action = ju_str(state, "action", NULL) ? xstrdup(ju_str(state, "action", "")) : NULL;
	tag->of = ju_str(state, "of", NULL) ? xstrdup(ju_str(state, "of", "")) : NULL;
	(void)pmf_strings(state, "argv", &tag->argv); /* written by tag_keep() */
	(void)pmf_strings(state, "env", &tag->shown_env);
	tag->level = (int)ju_int(state, "level", SUPER_ALL_LEVELS);
	tag->owner = (uid_t)ju_int(state, "owner", 0);
	tag->gid = (gid_t)ju_int(state, "gid", 0);
	tag->state = state_of(ju_str(state, "state", ""));
	tag->stopping = ju_bool(state, "stopping", false);
	tag->was_running = ju_bool(state, "was_running", false);
	tag->started_ms = (uint64_t)ju_int(state, "started_ms", 0);
	tag->super_pid = (pid_t)ju_int(state, "super", 0);
	retry_read(&tag->retry, state);
	(void)snprintf(tag->id, sizeof tag->id, "%s", id);
	tree_adopt(&tag->tree, ju_str(state, "tree", ""));
	tag->ctl_fd = keep_connect(id);
	tag->super_fd = tag->ctl_fd >= 0 ? (int)syscall(SYS_pidfd_open, tag->super_pid, 0) : -1;
	if (tag->super_fd >= 0) {
		tag_watch_super(tag);
		return;
	}
	if (tag->ctl_fd >= 0)
		close(tag->ctl_fd);
	tag_lost(tag, id);
}

/* A state that cannot be read matters only while its supervisor lives: then processes run that pmfd would not
 * know. */
static int check_state(const char *id, struct err *err)
{
	_cleanup_json_ json_t *state = NULL;
	_cleanup_close_ int fd = -1;
	int r = keep_read(id, &state, err);

	if (r == 0 &&
	    (!ju_str(state, "tag", NULL) || ju_int(state, "super", 0) <= 0 || ju_int(state, "owner", -1) < 0))
		r = err_set(err, -EBADMSG,
			    KEEP_DIR "/%s.json is damaged: it names no tag, owner or supervisor", id);
	if (r == 0)
		return 0;
	fd = keep_connect(id);
	if (fd != -ENOENT && fd != -ECONNREFUSED)
		return err_prefix(err, r,
				  "pmfd does not start, because it would not know a tag that still runs; "
				  "start the pmfd that "
				  "wrote the file, or reboot");
	log_err("%s; the supervisor of that tag has ended, so the file is removed", err->text);
	keep_remove(id);
	return 0;
}

int pmf_adopt(struct pmf *pmf, struct err *err)
{
	_cleanup_(strlist_done) struct strlist ids = { 0 };
	int r = 0;

	keep_list(&ids);
	for (size_t i = 0; r == 0 && i < ids.n; i++)
		r = check_state(ids.v[i], err);
	for (size_t i = 0; r == 0 && i < ids.n; i++) {
		_cleanup_json_ json_t *state = NULL;

		if (keep_read(ids.v[i], &state, NULL) == 0)
			tag_adopt(pmf, ids.v[i], state);
	}
	return r < 0 ? r : (int)pmf->tag_count;
}
