/* The file SEEN has {NAME: {digest, changed}}.  changed: the time of the first change that no check has
 * followed; 0: there is none.  The name of the alert programs is "".  ANSWERS is that of implied.h. */
#include "node/files/look.h"

#include <errno.h>
#include <stdio.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/paths.h"
#include "base/slow_timer.h"
#include "core/ops/service_state.h"
#include "node/files/bundle.h"
#include "node/files/share.h"

#define SEEN	 "/run/cluster/files-seen.json"
#define ANSWERS	 "/run/cluster/files-answers.json"
#define LASTS_MS 60000

/* Notes the digest in `now`.  Returns since when it is new; 0: it is not. */
static int64_t note(const json_t *before, json_t *now, const char *name, const char *digest,
		    const char *usual)
{
	const json_t *old = ju_obj(before, name);
	int64_t changed = ju_int(old, "changed", 0);

	if (!changed && !streq(ju_str(old, "digest", usual), digest))
		changed = monotonic_ms();
	ju_set_new(now, name, ju_pack("{ss,sI}", "digest", digest, "changed", (json_int_t)changed));
	return changed;
}

static bool has_lasted(int64_t changed)
{
	return changed && monotonic_ms() - changed >= slow_timer_ms("files_differ", LASTS_MS);
}

/* A difference that is known may have ended, so that needs no wait.  An error is for the check to report. */
static bool is_due(const json_t *before, json_t *now, json_t *answers, const char *group,
		   const struct pmf_key *key)
{
	_cleanup_(group_tree_done) struct group_tree t = { 0 };
	_cleanup_free_ char *installed = store_installed(group), *digest = NULL;
	int64_t changed;

	if (group_tree_read(group, key, answers, &t, NULL) == 0) {
		if (*installed) /* the check also compares with this bundle */
			ju_set_str(t.digests, "installed", installed);
		digest = ju_dump(t.digests);
	}
	changed = note(before, now, group, digest ?: "", "{}");
	return has_lasted(changed) || (changed && t.group && t.group->files.differ);
}

static void tell_alerts(const json_t *before, json_t *now, const struct pmf_key *key)
{
	_cleanup_json_ json_t *tree = json_object();
	_cleanup_free_ char *digest = NULL;
	int64_t changed;

	(void)tree_add(tree, PATH_ALERTS, &(struct strlist){ 0 }, NULL, NULL); /* then they count as none */
	json_object_del(tree, PATH_ALERTS);
	digest = tree_digest(tree, key, false);
	changed = note(before, now, "", digest, json_object_size(tree) ? "" : digest);
	if (changed && !has_lasted(changed))
		return;
	ju_set_int(ju_obj(now, ""), "changed", 0);
	(void)printf("alerts %s\n", digest);
}

static void tidy(void)
{
	_cleanup_shape_ const struct get_table_reply *table = NULL;

	if (access(PATH_FILES, F_OK) == 0 && ASK_READ("GetTable", ju_pack("{ss}", "table", SERVICE_TABLE),
						      get_table_reply, &table, NULL) == SCHA_ERR_NOERR)
		store_tidy(table->data);
}

int look_for_changes(char *const *groups, struct err *err)
{
	_cleanup_json_ json_t *before = json_load_file(SEEN, 0, NULL), *now = json_object(),
			      *due = json_array(),
			      *answers = json_load_file(ANSWERS, 0, NULL) ?: json_object();
	_cleanup_free_ char *text = NULL, *asked = NULL;
	struct pmf_key key;

	if (pmf_key_read(&key, err) < 0)
		return -EIO;
	tell_alerts(before, now, &key);
	if (!freopen("/dev/null", "w", stdout)) /* clusterd reads only that line */
		return err_set(err, -errno, "cannot open /dev/null: %s", strerror(errno));
	for (; *groups; groups++)
		if (is_due(before, now, answers, *groups, &key)) {
			(void)share(*groups, "changed", NULL); /* the check reports what still differs */
			ju_push(due, ju_string(*groups));
		}
	if (json_array_size(due) &&
	    ask_cluster(ASK_CLUSTER("Request"),
			ju_pack("{s{ss,sO}}", "request", "op", "cluster_check", "names", due), ASK_TIMEOUT_MS,
			NULL, NULL) == SCHA_ERR_NOERR)
		for (size_t i = 0; i < json_array_size(due); i++)
			ju_set_int(ju_obj(now, json_string_value(json_array_get(due, i))), "changed", 0);
	tidy();
	text = ju_dump(now);
	asked = ju_dump(answers);
	return file_replace(SEEN, text, err) ?: file_replace(ANSWERS, asked, err);
}
