/* A major upgrade: the jobs of the keeper, and the tool for the command.  postgresql_upgrade does the work.
 */
#include "databases/instance/upgrade.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>

#include "databases/engines/postgresql/pgbackrest.h"

#define OLDEST_TARGET 15 /* from this version on, pg_upgrade keeps the names of the files */

static struct copy_facts look(const struct instance *in, const char *dir)
{
	_cleanup_free_ char *hidden = xasprintf("%s/global/pg_control.old", dir);
	struct copy_facts facts = { 0 };
	struct control control;
	AS_USER(in);

	facts.version = data_version(dir);
	if (control_read(dir, false, &control, NULL) < 0) {
		facts.disabled = access(hidden, F_OK) == 0;
		return facts;
	}
	text_printf(facts.identity, sizeof facts.identity, "%" PRIu64, control.system_id);
	facts.checkpoint = (int64_t)control.checkpoint;
	facts.shut_down = control.state == CONTROL_SHUT_DOWN;
	return facts;
}

static void add_version(struct strlist *argv, int64_t version, const char *bin_dir)
{
	strlist_take(argv, xasprintf("%" PRId64, version));
	strlist_take(argv, *bin_dir ? xstrdup(bin_dir) : pg_bin_dir((long)version));
}

static void add_script(const struct instance *in, const struct major_upgrade *u, const char *action,
		       struct strlist *argv)
{
	strlist_take(argv, xasprintf("%s/postgresql_upgrade", in->m->bin_dir));
	strlist_add(argv, action);
	strlist_add(argv, in->data_dir);
	strlist_add(argv, in->run_dir);
	add_version(argv, u->from, u->old_bin);
	add_version(argv, u->to, u->new_bin);
}

static pid_t begin_job(struct instance *in, enum upgrade_job job, uint32_t primary, struct err *err)
{
	static const char *const actions[] = { [UPGRADE_CONVERT] = "convert",
					       [UPGRADE_ENABLE] = "enable_old",
					       [UPGRADE_SEED] = "seed",
					       [UPGRADE_VACATE] = "vacate",
					       [UPGRADE_DROP] = "drop_spare" };
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	const struct major_upgrade u = upgrade_read(in);
	int r = spare_make_dirs(in, err);

	add_script(in, &u, actions[job], &argv);
	if (job == UPGRADE_SEED) {
		strlist_take(&argv, pg_conninfo(in, primary, PG_JOB_PASSWORD, ":seed"));
		strlist_add(&argv, upgrade_keeps_old_copy(in, &u) ? "copy" : "link");
		r = r ?: MIN(pg_write_password(in, PG_JOB_PASSWORD, primary, err), 0);
	}
	return r < 0 ? r : instance_spawn(in, (const char *const *)argv.v, NULL, SIGKILL, err);
}

/* ---- the tool ---- */

/* argument may be NULL.  The lines "note: TEXT" and "room: yes" of the script become members of output. */
static int run_script(const struct instance *in, const struct major_upgrade *u, const char *action,
		      const char *argument, json_t *output, struct err *err)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 }, lines = { 0 };
	_cleanup_free_ char *said = NULL;
	const char *why = "";
	int r = spare_make_dirs(in, err);

	pg_add_session_environment(in, &argv);
	add_script(in, u, action, &argv);
	if (argument)
		strlist_add(&argv, argument);
	r = r ?: instance_run(in, (const char *const *)argv.v, &said, err);
	strlist_split(&lines, said ?: "", "\n");
	FOR_ALL(line, lines) {
		const char *loss = text_after(line, "loss: "), *note = loss ?: text_after(line, "note: ");

		if (loss && !method_bool(in->m, "Drop_slots", true))
			return err_set(err, -EINVAL,
				       "%s; to give that up, run: cluster database set -p Drop_slots=TRUE %s",
				       loss, in->m->rs);
		if (note)
			ju_push(ju_arr(output, "notes"), ju_string(note));
		else if (streq(line, "room: yes"))
			ju_set_bool(output, "room", true);
		else if (!text_after(why, "error: "))
			why = line;
	}
	return r <= 0 ? r : err_set(err, -EIO, "%s", text_after(why, "error: ") ?: why);
}

static int check_versions(const struct major_upgrade *u, struct err *err)
{
	if (u->to <= u->from)
		return err_set(err, -EINVAL, "its data are of PostgreSQL %" PRId64 "; name a later version",
			       u->from);
	if (u->to < OLDEST_TARGET || u->to > NEWEST_VERSION)
		return err_set(err, -ENOTSUP,
			       "this release upgrades to PostgreSQL %d to %d; name one of these",
			       OLDEST_TARGET, NEWEST_VERSION);
	return 0;
}

static int check_unlogged(const struct instance *in, struct err *err)
{
	_cleanup_(unlogged_done) struct unlogged unlogged = { 0 };

	unlogged_find(in, &unlogged);
	if (unlogged.has_gist && unlogged.has_rows && !method_bool(in->m, "Empty_unlogged", false))
		return err_set(
			err, -EINVAL,
			"the upgrade would empty all unlogged tables, because one has a GiST index; make "
			"that one logged, or set Empty_unlogged=TRUE");
	return 0;
}

static int check(const struct instance *in, const json_t *input, json_t *output, struct err *err)
{
	const struct copy_facts data = look(in, in->data_dir);
	struct major_upgrade u = { .from = data.version, .to = ju_int(input, "to", 0) };
	bool primary = instance_node(in, ju_str(input, "primary", "")) == in->self;
	int r = check_versions(&u, err) ?: primary ? check_unlogged(in, err) : 0;

	text_printf(u.old_bin, sizeof u.old_bin, "%s", method_str(in->m, "Bin_dir", ""));
	text_printf(u.new_bin, sizeof u.new_bin, "%s", ju_str(input, "bin_dir", ""));
	ju_set_int(output, "version", data.version);
	ju_set_str(output, "identity", data.identity);
	r = r ?: backup_is_set(in) ? pgbackrest_check_version(in, (long)u.to, err) : 0;
	r = r ?: run_script(in, &u, "check", primary ? "primary" : "replica", output, err);
	r = r ?: spare_check_swap(in, err);
	spare_remove_dirs(in);
	return r;
}

/* The seed stays until the end, for nodes that were down. */
static int clean(const struct instance *in, const struct major_upgrade *u, json_t *output, struct err *err)
{
	bool ends = u->phase == UPGRADE_CONFIRMED || u->phase == UPGRADE_BACK;
	int r = upgrade_check_data(in, err);

	if (r < 0 || upgrade_keeps_old_copy(in, u))
		return r;
	r = run_script(in, u, ends ? "finish" : "drop_spare", NULL, output, err);
	spare_remove_dirs(in);
	return r;
}

static int run_action(struct instance *in, const json_t *input, json_t *output, struct err *err)
{
	const char *action = ju_str(input, "do", "");
	const struct major_upgrade u = upgrade_read(in);

	if (streq(action, "check") && !u.phase)
		return check(in, input, output, err);
	if ((streq(action, "prepare") && u.phase == UPGRADE_CONVERTING) ||
	    (streq(action, "analyze") && u.phase == UPGRADE_SWITCHED))
		return run_script(in, &u, action, NULL, output, err);
	if (streq(action, "clean") && u.phase)
		return clean(in, &u, output, err);
	return err_set(err, -EBUSY, "another command has changed the upgrade; see cluster database status");
}

static int run_tool(struct instance *in, struct err *err)
{
	_cleanup_json_ json_t *input = json_loads(method_str(in->m, "Input", ""), 0, NULL);
	_cleanup_json_ json_t *output = ju_pack("{s[]}", "notes");
	int r = run_action(in, input, output, err);
	_cleanup_free_ char *text = ju_dump(output);

	if (r == 0)
		(void)puts(text);
	return r;
}

const struct upgrader pg_upgrader = { .look = look, .begin_job = begin_job, .run_tool = run_tool };
