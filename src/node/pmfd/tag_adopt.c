/* Takes over the tags of the previous pmfd. */
#include <errno.h>
#include <stdio.h>

#include "base/log.h"
#include "base/portable.h"
#include "base/shapes/daemons.h"
#include "node/pmfd/keep.h"
#include "node/pmfd/pmf.h"
#include "node/pmfd/retry.h"
#include "node/pmfd/stale_owner.h"
#include "node/pmfd/super.h"
#include "node/pmfd/tag.h"

static enum tag_state state_of(const char *name)
{
	for (enum tag_state s = 0; s < TAG_STATE_COUNT; s++)
		if (streq(name, tag_state_names[s]))
			return s;
	return TAG_STARTING;
}

static void retry_read(struct retry *retry, const struct kept_tag *state)
{
	retry_init(retry, (int)MIN(state->retries, (int64_t)RETRY_MAX),
		   state->has.period ? (int)state->period : RETRY_FOREVER);
	for (size_t i = 0; i < state->notes.n && i < RETRY_NOTES; i++)
		retry->notes_ms[retry->noted++] = (uint64_t)state->notes.v[i];
	retry->beyond = (uint32_t)state->beyond;
	retry->delay_s = (uint32_t)state->delay_s;
}

/* The supervisor has died while there was no pmfd; see tag_super_lost(). */
static void tag_lost(struct tag *tag, const char *id)
{
	log_err("the supervisor of tag %s died while there was no pmfd; the tag is gone and its processes "
		"are killed",
		tag->name);
	if (tag->tree.fd >= 0)
		tree_signal(&tag->tree, 0, SIGKILL);
	tree_free(&tag->tree);
	keep_remove(id);
	tag_free(tag);
}

/* The supervisor sends the rest of the state: SUPER_STATE. */
static void tag_adopt(struct pmf *pmf, const char *id, json_t *json)
{
	_cleanup_shape_ const struct kept_tag *state = kept_tag_read(json);
	struct tag *tag = xcalloc(1, sizeof *tag);

	tag->pmf = pmf;
	tag->name = xstrdup(state->tag);
	tag->action = state->has.action ? xstrdup(state->action) : NULL;
	tag->of = state->has.of ? xstrdup(state->of) : NULL;
	(void)pmf_strings(json, "argv", &tag->argv); /* written by tag_keep() */
	(void)pmf_strings(json, "env", &tag->shown_env);
	tag->level = state->has.level ? (int)state->level : SUPER_ALL_LEVELS;
	tag->owner = (uid_t)state->owner;
	tag->gid = (gid_t)state->gid;
	tag->state = state_of(state->state);
	tag->stopping = state->stopping;
	tag->was_running = state->was_running;
	tag->started_ms = (uint64_t)state->started_ms;
	tag->super_pid = (pid_t)state->super;
	retry_read(&tag->retry, state);
	(void)snprintf(tag->id, sizeof tag->id, "%s", id);
	tree_adopt(&tag->tree, state->tree);
	tree_thaw(&tag->tree); /* the previous pmfd may have died between freeze and thaw */
	tag->ctl_fd = keep_connect(id);
	tag->super_fd = tag->ctl_fd >= 0 ? pidfd_open(tag->super_pid, 0) : -1;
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
	_cleanup_json_ json_t *json = NULL;
	_cleanup_close_ int fd = -1;
	int r = keep_read(id, &json, err);
	_cleanup_shape_ const struct kept_tag *state = kept_tag_read(json);

	if (r == 0 && (!state->has.tag || state->super <= 0 || !state->has.owner || state->owner < 0))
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
