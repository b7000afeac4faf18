/* The guard answers before each start that does not come from the method Start:
 *
 * - The resource runs on another node: the file REFUSED fails the start job.  For the script of a package,
 *   which would fail with it, SKIPPED lets the job succeed without a start.
 * - It runs on this node: no file, and the guard ends.
 * - Anything else, or no answer: no file, and the guard stays as long as the unit runs.  It stops the unit
 *   when the resource starts on another node.
 *
 * A guard that fails or hangs leaves no file, so it never keeps a service down. */
#include "compat/foreign/unit_guard.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <systemd/sd-daemon.h>
#include <systemd/sd-journal.h>

#include "api/dsdl/command.h"
#include "api/lib/ask.h"
#include "base/file.h"
#include "base/paths.h"
#include "base/type_name.h"
#include "compat/foreign/offline.h"
#include "compat/foreign/packages.h"
#include "compat/foreign/unit_parking.h"

#define UNIT_DIR "/run/systemd/system/"
#define DROP_IN	 UNIT_DIR "%s.d/zz-parhelion.conf" /* the last one in the alphabet wins */
#define GUARD	 "parhelion-guard-%.200s.service"
#define MARKS	 "/run/cluster/units/%s/"
#define REFUSED	 "the-cluster-runs-it-on-another-node" /* systemctl status shows these names */
#define SKIPPED	 "the-cluster-runs-it-elsewhere"
#define BYPASS	 "the-cluster-starts-it"
#define LOOK_MS	 2000

/* ---- the files of systemd ---- */

/* Returns 1 if the file had another text. */
static int put_file(const char *path, const char *text, struct err *err)
{
	_cleanup_free_ char *old = NULL, *dir = xstrndup(path, (size_t)(strrchr(path, '/') - path));
	_cleanup_close_ int fd = -1;

	if (file_read(path, strlen(text), &old, &(size_t){ 0 }, NULL) == 0 && streq(old, text))
		return 0;
	(void)path_mkdirs(dir, 0755); /* open() reports the error */
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
	if (fd < 0 || write(fd, text, strlen(text)) < 0)
		return err_set(err, -errno, "cannot write %s: %s", path, strerror(errno));
	return 1;
}

static int put_guard(const struct method *m, struct err *err)
{
	_cleanup_free_ char *path = xasprintf(UNIT_DIR GUARD, m->rs);
	_cleanup_free_ char *text = xasprintf(
		"[Unit]\nDescription=Parhelion: keeps resource %s on one node\n"
		"Documentation=man:systemd_types(5)\nConditionPathExists=!" MARKS BYPASS "\n"
		"DefaultDependencies=no\nConflicts=shutdown.target\nStartLimitIntervalSec=0\n"
		"[Service]\nType=notify\nTimeoutStartSec=20\nExecStart=%s/unit_guard -R %s -T %s -G %s\n",
		m->rs, m->rs, m->bin_dir, m->rs, m->rt, m->rg);

	return put_file(path, text, err);
}

/* Before=: at a shutdown, systemd leaves the unit to the cluster, which stops it in the order of its group.
 */
static int put_drop_in(const char *name, const struct method *m, const char *more, struct err *err)
{
	_cleanup_free_ char *path = xasprintf(DROP_IN, name);
	_cleanup_free_ char *text =
		xasprintf("# The cluster starts and stops this unit.\n[Unit]\nBefore=" CLUSTER_UNIT "\n"
			  "Wants=" GUARD "\nAfter=" GUARD "\n"
			  "AssertPathExists=!" MARKS REFUSED "\nConditionPathExists=!" MARKS SKIPPED "\n%s",
			  m->rs, m->rs, m->rs, m->rs, more);

	return put_file(path, text, err);
}

/* Restart=no: the cluster counts the failures and decides. */
int unit_prepare(struct unit *unit, const struct method *m, struct err *err)
{
	_cleanup_free_ char *parking = unit_parking_settings(unit), *path = xasprintf(DROP_IN, unit->name);
	_cleanup_free_ char *settings = xasprintf(
		"%s%s", text_ends_with(unit->name, ".service") ? "[Service]\nRestart=no\n" : "", parking);
	const int results[] = { put_guard(m, err), put_drop_in(unit->name, m, settings, err),
				unit->wrapper ? put_drop_in(unit->wrapper, m, "", err) : 0 };
	bool is_new = !unit_list_has(unit, "DropInPaths", path);

	for (size_t i = 0; i < ARRAY_SIZE(results); i++) {
		if (results[i] < 0)
			return results[i];
		is_new |= results[i];
	}
	return is_new ? unit_call(unit, "Reload", NULL, err, "") : 0;
}

static bool remove_drop_in(const char *name)
{
	_cleanup_free_ char *path = xasprintf(DROP_IN, name);

	return unlink(path) == 0;
}

/* The guard lists the units that have its drop-in.  A wrapper may have had other parts before. */
int unit_unprepare(struct unit *unit, const struct method *m, struct err *err)
{
	_cleanup_free_ char *name = xasprintf(GUARD, m->rs), *path = xasprintf(UNIT_DIR "%s", name);
	_cleanup_(strlist_done) struct strlist guarded = { 0 };
	_cleanup_(unit_done) struct unit guard;
	bool had_files = false;

	if (unit_init(&guard, name, NULL) == 0)
		unit_list(&guard, "WantedBy", &guarded);
	strlist_add(&guarded, unit->name);
	strlist_add(&guarded, unit->wrapper ?: unit->name);
	FOR_ALL(each, guarded)
		had_files |= remove_drop_in(each);
	(void)unit_call(unit, "StopUnit", NULL, NULL, "ss", name, "replace"); /* it may not exist */
	had_files |= unlink(path) == 0;
	return had_files ? unit_call(unit, "Reload", NULL, err, "") : 0;
}

int unit_guard_start(struct unit *unit, const struct method *m, struct err *err)
{
	_cleanup_free_ char *name = xasprintf(GUARD, m->rs);

	return unit_call(unit, "StartUnit", NULL, err, "ss", name, "replace");
}

/* ---- the marks ---- */

static int set_mark(const struct method *m, const char *mark, bool is_set, struct err *err)
{
	_cleanup_free_ char *path = xasprintf(MARKS "%s", m->rs, mark);

	if (is_set)
		return MIN(put_file(path, "", err), 0);
	(void)unlink(path); /* it may not exist */
	return 0;
}

static bool is_bypassed(const struct method *m)
{
	_cleanup_free_ char *path = xasprintf(MARKS BYPASS, m->rs);

	return access(path, F_OK) == 0;
}

static void forget_answer(const struct method *m)
{
	(void)set_mark(m, REFUSED, false, NULL);
	(void)set_mark(m, SKIPPED, false, NULL);
}

/* Start sets its mark before it removes the answer, and the guard looks for that mark after it has answered.
 * So no order of the two leaves a refusal. */
int unit_guard_bypass(const struct method *m, bool is_set, struct err *err)
{
	int r = set_mark(m, BYPASS, is_set, err);

	if (is_set)
		forget_answer(m);
	return r;
}

/* ---- the guard ---- */

enum place { PLACE_OPEN, PLACE_HERE, PLACE_ELSEWHERE };

/* *ret_node belongs to m.  While its group starts here, another unit of the group may pull this one in. */
static enum place find_place(struct method *m, const char **ret_node)
{
	_cleanup_shape_ const struct get_group_reply *group = NULL;
	const struct group_on_node *here;

	if (method_load(m, NULL) < 0 || ASK_READ("GetGroup", ju_pack("{ss}", "group", m->rg), get_group_reply,
						 &group, NULL) != SCHA_ERR_NOERR)
		return PLACE_OPEN;
	if (method_is_online(m))
		return PLACE_HERE;
	here = FIND(group->nodes, node, group->self);
	if (!offline_is_enforced(m->resource, group) || !here || !streq(here->state, "OFFLINE") ||
	    is_bypassed(m))
		return PLACE_OPEN;
	FOR_ALL(on, m->resource->nodes)
		if (!streq(on->state, "OFFLINE")) {
			*ret_node = on->node;
			return PLACE_ELSEWHERE;
		}
	return PLACE_OPEN;
}

/* systemctl status shows the message below that of the unit. */
static void tell(const char *name, const struct method *m, const char *node, const char *action)
{
	(void)sd_journal_send("MESSAGE=%s is resource %s, and the cluster runs it on %s: %s. To move it, run "
			      "\"clrg switch -n %s %s\". To use it by hand, run \"clrs disable %s\" first.",
			      name, m->rs, node, action, m->resource->self, m->rg, m->rs, "PRIORITY=%d",
			      LOG_WARNING, "SYSLOG_IDENTIFIER=parhelion", "OBJECT_SYSTEMD_UNIT=%s", name,
			      NULL);
}

static void refuse(const struct unit *unit, const struct method *m, const char *node, bool runs)
{
	(void)set_mark(m, packages_are_changing() ? SKIPPED : REFUSED, true, NULL);
	if (is_bypassed(m))
		forget_answer(m);
	if (runs)
		return;
	tell(unit->name, m, node, "it does not start here");
	if (unit->wrapper)
		tell(unit->wrapper, m, node, "it does not start here");
}

/* -ECONNRESET: call it again. */
static int watch(struct method *m, const char *name, bool *has_answered)
{
	_cleanup_(unit_done) struct unit unit;
	int r = unit_init_real(&unit, name, NULL);

	while (r >= 0 || r == -ETIMEDOUT) {
		const char *node = NULL;
		enum place place = find_place(m, &node);
		int state = unit_state(&unit, NULL);
		_cleanup_free_ char *active = unit_property(&unit, "ActiveState");
		bool runs = !text_has_word("inactive failed", " ", active);

		if (place == PLACE_ELSEWHERE && !*has_answered)
			refuse(&unit, m, node, runs);
		if (!*has_answered)
			(void)sd_notify(0, "READY=1");
		if (state < 0)
			return state;
		if (place == PLACE_ELSEWHERE && (runs || (*has_answered && state != UNIT_DOWN))) {
			tell(unit.name, m, node, "stopping it here");
			return unit_call(&unit, "StopUnit", NULL, NULL, "ss", unit.wrapper ?: unit.name,
					 "replace");
		}
		if (place != PLACE_OPEN || state == UNIT_DOWN)
			return 0;
		*has_answered = true;
		r = unit_wait(&unit, -1, clock_ms() + LOOK_MS, NULL);
	}
	return r;
}

int unit_guard_main(int argc, char **argv)
{
	_cleanup_(method_done) struct method m;
	bool has_answered = false;
	const char *name =
		method_init(&m, argc, argv, NULL) == 0 ? type_name_after(m.rt, VENDOR_SYSTEMD) : NULL;
	int r;

	if (!name)
		return 1;
	forget_answer(&m);
	while ((r = watch(&m, name, &has_answered)) == -ECONNRESET)
		(void)poll(NULL, 0, UNIT_RECONNECT_MS);
	return r < 0;
}
