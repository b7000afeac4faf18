#include "databases/engines/postgresql/adoption_plan.h"

#include <errno.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/text.h"
#include "databases/engines/postgresql/hba.h"
#include "databases/engines/postgresql/old_server.h"
#include "databases/engines/postgresql/pg.h"
#include "databases/engines/postgresql/rules.h"
#include "databases/engines/postgresql/trial.h"

#define COMMAND_LINE "the command line"

/* Settings that name the places of the old server. */
static const char *const places[] = { "data_directory", "config_file", "hba_file", "ident_file",
				      "external_pid_file" };

/* In the order in which the server reads them, so the last one of a name counts. */
struct settings {
	struct strlist names, values, sources;
};

struct work {
	const struct instance *in;
	struct old_server old;
	struct trial trial;
	struct settings before;
	json_t *given; /* the property Settings */
	char *auto_file;
	struct adoption_plan *plan;
};

static void settings_done(struct settings *settings)
{
	strlist_done(&settings->names);
	strlist_done(&settings->values);
	strlist_done(&settings->sources);
}

static void work_done(struct work *w)
{
	old_server_done(&w->old);
	trial_end(&w->trial);
	settings_done(&w->before);
	json_decref(w->given);
	free(w->auto_file);
}

static const char *value_of(const struct settings *settings, const char *name) /* NULL: not set */
{
	for (size_t i = settings->names.n; i-- > 0;)
		if (streq(settings->names.v[i], name))
			return settings->values.v[i];
	return NULL;
}

static const char *source_of(const struct work *w, const char *name)
{
	for (size_t i = w->before.names.n; i-- > 0;)
		if (streq(w->before.names.v[i], name))
			return w->before.sources.v[i];
	return w->old.config_file;
}

/* NULL: there is none.  A link does not count, because a copy leaves it out.  The caller frees. */
static char *read_plain_file(const struct instance *in, const char *name)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", in->data_dir, name);
	char *text = NULL;
	struct stat st;
	size_t len;
	AS_USER(in);

	if (lstat(path, &st) == 0 && S_ISREG(st.st_mode))
		(void)file_read(path, HBA_FILE_MAX, &text, &len, NULL);
	return text;
}

/* ---- settings ---- */

static int ask_settings(const struct work *w, const char *config_file, struct settings *ret, struct err *err)
{
	static const char query[] = "select lower(name), setting, sourcefile from pg_file_settings"
				    " where sourcefile <> current_setting('config_file') order by seqno";
	_cleanup_(strlist_done) struct strlist rows = { 0 };
	_cleanup_(buf_done) struct buf text = { 0 };
	int r;

	pg_add_line(&text, "include", config_file);
	pg_add_line(&text, "include_if_exists", w->auto_file);
	r = trial_ask(&w->trial, &(struct trial_files){ .settings = text.s }, query, &rows, err);
	FOR_ALL(row, rows) {
		strlist_take(&ret->names, trial_field(row, 0));
		strlist_take(&ret->values, trial_field(row, 1));
		strlist_take(&ret->sources, trial_field(row, 2));
	}
	return r == 0 && strlist_has(&ret->names, "")
		       ? err_set(err, -EINVAL, "the server cannot read all of %s; correct it", config_file)
		       : r;
}

/* options: "--name=value" */
static void add_options(const struct strlist *options, struct settings *to)
{
	FOR_ALL(option, *options) {
		size_t len = strcspn(option, "=");

		strlist_take(&to->names, xstrndup(option + 2, len - 2));
		strlist_add(&to->values, option + len + (option[len] == '='));
		strlist_add(&to->sources, COMMAND_LINE);
	}
}

/* An include may name a file or a directory that has no setting now, and that other nodes lack. */
static bool is_self_contained(const struct work *w)
{
	_cleanup_free_ char *path = xasprintf("%s/postgresql.conf", w->in->data_dir);
	_cleanup_free_ char *text = read_plain_file(w->in, "postgresql.conf");

	if (!text || !streq(path, w->old.config_file))
		return false;
	FOR_TEXT_LINES(line, text)
	if (strncasecmp(line.text, "include", strlen("include")) == 0)
		return false;
	for (size_t i = 0; i < w->before.names.n; i++)
		if (streq(w->before.sources.v[i], COMMAND_LINE) && !pg_is_own_setting(w->before.names.v[i]))
			return false;
	return true;
}

static char *join_settings(const struct work *w)
{
	const struct settings *all = &w->before;
	struct buf text = { 0 };
	const char *source = "";

	buf_puts(&text, "# The settings that the server had when the cluster adopted it.\n");
	for (size_t i = 0; i < all->names.n; i++) {
		if (IS_ONE_OF(all->names.v[i], places) || streq(all->sources.v[i], w->auto_file))
			continue;
		if (!streq(source, all->sources.v[i]))
			buf_printf(&text, "\n# From %.*s\n", (int)strcspn(all->sources.v[i], "\n"),
				   all->sources.v[i]);
		source = all->sources.v[i];
		pg_add_line(&text, all->names.v[i], all->values.v[i]);
	}
	return buf_take(&text);
}

/* Values stay out of the message, because some are passwords. */
static int compare_settings(const struct work *w, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/new.conf", w->trial.dir);
	_cleanup_(settings_done) struct settings after = { 0 };
	int r = trial_put(&w->trial, "new.conf", w->plan->settings, err)
			?: ask_settings(w, path, &after, err);

	for (size_t i = w->before.names.n; r == 0 && i-- > 0;) {
		const char *name = w->before.names.v[i], *now = value_of(&after, name);

		if (!IS_ONE_OF(name, places) && !pg_is_own_setting(name) &&
		    (!now || !streq(now, value_of(&w->before, name))))
			r = err_set(
				err, -EINVAL,
				"%s would lose its value from %s; set it in one place only, for example with "
				"ALTER SYSTEM RESET",
				name, w->before.sources.v[i]);
	}
	return r;
}

static int check_replication(const struct work *w, struct err *err)
{
	const char *senders = value_of(&w->before, "max_wal_senders") ?: "10";

	if (strieq(value_of(&w->before, "wal_level") ?: "", "minimal"))
		return err_set(
			err, -EINVAL,
			"replication does not work with wal_level=minimal; set replica, then start and "
			"stop its server once");
	if (strtol(senders, NULL, 0) < 2 && !json_object_get(w->given, "max_wal_senders"))
		return err_set(
			err, -EINVAL,
			"replication does not work with max_wal_senders=%s; give -s max_wal_senders=10",
			senders);
	return 0;
}

static int name_own_settings(const struct work *w, struct err *err)
{
	static const char query[] = "select format('--%s=%s', name, boot_val) from pg_settings";
	static const char *const of_role[] = { "--hot_standby=on", "--primary_conninfo=",
					       "--primary_slot_name=", "--synchronous_standby_names=" };
	_cleanup_(strlist_done) struct strlist options = { 0 }, rows = { 0 }, changed = { 0 };
	_cleanup_(settings_done) struct settings own = { 0 }, defaults = { 0 };
	_cleanup_free_ char *list = NULL;
	int r = trial_ask(&w->trial, &(struct trial_files){ 0 }, query, &rows, err);

	add_options(&rows, &defaults);
	pg_add_fixed_settings(w->in, &options);
	for (size_t i = 0; i < ARRAY_SIZE(of_role); i++)
		strlist_add(&options, of_role[i]);
	if (!json_object_get(w->given, "synchronous_commit"))
		strlist_add(&options, "--synchronous_commit=on");
	add_options(&options, &own);
	for (size_t i = 0; i < own.names.n; i++) {
		const char *name = own.names.v[i], *value = own.values.v[i];
		const char *old = value_of(&w->before, name) ?: value_of(&defaults, name) ?: "";

		if (!IS_ONE_OF(name, places) && !strieq(old, value))
			strlist_take(&changed, xasprintf("%s%s%s", name, *value ? "=" : "", value));
	}
	list = strlist_join(&changed, ", ");
	if (changed.n)
		strlist_take(&w->plan->cautions, xasprintf("the cluster changes these settings: %s", list));
	return r;
}

static int plan_settings(struct work *w, struct err *err)
{
	int r = ask_settings(w, w->old.config_file, &w->before, err);

	add_options(&w->old.options, &w->before);
	r = r ?: check_replication(w, err) ?: name_own_settings(w, err);
	if (r < 0 || is_self_contained(w))
		return r;
	w->plan->settings = join_settings(w);
	return compare_settings(w, err);
}

/* ---- access ---- */

/* From where clients can come; the query below has the same numbers. */
enum reach { REACH_NOWHERE, REACH_THIS_HOST, REACH_SOME_NETWORKS, REACH_ALL_NETWORKS };

/* The first column is what is compared. */
static const char hba_query[] =
	"select row(type, database, user_name, address, netmask, auth_method, options), type, error,"
	" case when type = 'local' or auth_method = 'reject' then 0"
	"  when address in ('all', 'samenet') or netmask in ('0.0.0.0', '::') then 3"
	"  when address in ('samehost', 'localhost') or address like '127.%' and netmask like '255.%'"
	"   or address = '::1' and netmask like 'ffff:%' then 1 else 2 end from pg_hba_file_rules";
static const char ident_query[] = "select row(map_name, sys_name, pg_username) from pg_ident_file_mappings";

static enum reach listening_reach(const char *addresses)
{
	static const char *const everywhere[] = { "*", "0.0.0.0", "::" };
	_cleanup_(strlist_done) struct strlist list = { 0 };
	enum reach reach = REACH_NOWHERE;

	strlist_split(&list, addresses, ", \t\"");
	FOR_ALL(address, list) {
		bool is_local =
			strieq(address, "localhost") || text_after(address, "127.") || streq(address, "::1");
		enum reach one = IS_ONE_OF(address, everywhere) ? REACH_ALL_NETWORKS
				 : is_local			? REACH_THIS_HOST
								: REACH_SOME_NETWORKS;

		reach = *address ? MAX(reach, one) : reach;
	}
	return reach;
}

static int check_rule(const struct work *w, const struct rules *rules, size_t index, const char *row,
		      struct err *err)
{
	_cleanup_free_ char *type = trial_field(row, 1), *said = trial_field(row, 2),
			    *reach = trial_field(row, 3);
	const char *addresses = value_of(&w->before, "listen_addresses") ?: "localhost";

	if (!*type)
		return err_prefix(err, rules_blame(rules, index, said, err),
				  "an access rule must be corrected");
	if (strtol(reach, NULL, 10) <= (long)listening_reach(addresses) ||
	    *method_str(w->in->m, "Access_rules", ""))
		return 0;
	return err_set(err, -EACCES,
		       "%s would admit clients that listen_addresses='%s' has kept out, because the cluster "
		       "listens on all addresses; remove that rule, or set listen_addresses='*' in %s",
		       rules->origins.v[index], addresses, source_of(w, "listen_addresses"));
}

/* *ret_rows: what the server makes of the old file; as many as there are rules. */
static int compare_rules(const struct work *w, const char *path, const struct rules *rules, const char *query,
			 struct strlist *ret_rows, struct err *err)
{
	_cleanup_(strlist_done) struct strlist after = { 0 };
	int r = trial_put(&w->trial, "rules", rules->whole.s, err);

	r = r
		    ?: trial_ask(&w->trial, &(struct trial_files){ .hba = path, .ident = path }, query,
				 ret_rows, err);
	r = r
		    ?: trial_ask(&w->trial, &(struct trial_files){ .hba = "rules", .ident = "rules" }, query,
				 &after, err);
	for (size_t i = 0; r == 0 && (i < ret_rows->n || i < after.n || i < rules->origins.n); i++)
		if (i >= ret_rows->n || i >= after.n || i >= rules->origins.n ||
		    strncmp(ret_rows->v[i], after.v[i], strcspn(after.v[i], "\t") + 1) != 0)
			r = err_set(err, -EINVAL,
				    "%s would mean something else in the cluster; write that rule into %s "
				    "itself, without @ or include",
				    i < rules->origins.n ? rules->origins.v[i] : "the last rule", path);
	return r;
}

/* NULL: the data directory has that text already. */
static char *unless_there(const struct instance *in, const char *name, const char *text)
{
	_cleanup_free_ char *there = read_plain_file(in, name);

	return there && streq(there, text) ? NULL : xstrdup(text);
}

static int plan_hba(const struct work *w, struct err *err)
{
	_cleanup_(strlist_done) struct strlist rows = { 0 };
	_cleanup_(rules_done) struct rules rules = { 0 };
	int r = rules_read_file(w->in, w->old.hba_file, &rules, err);

	if (r < 0)
		return err_prefix(err, r, "hba_file must be the full path of rules that %s can read",
				  w->in->user);
	r = compare_rules(w, w->old.hba_file, &rules, hba_query, &rows, err);
	for (size_t i = 0; r == 0 && i < rows.n; i++)
		r = check_rule(w, &rules, i, rows.v[i], err);
	w->plan->hba = unless_there(w->in, "pg_hba.conf", rules.whole.s);
	return r;
}

/* A server also runs without this file.  It can show its content from version 15 on. */
static int plan_ident(const struct work *w, struct err *err)
{
	_cleanup_(strlist_done) struct strlist rows = { 0 };
	_cleanup_(rules_done) struct rules rules = { 0 };
	bool exists = access(w->old.ident_file, F_OK) == 0;
	int r = exists ? rules_read_file(w->in, w->old.ident_file, &rules, err) : 0;

	if (r == 0 && rules.origins.n && pg_data_version(w->in) >= 15)
		r = compare_rules(w, w->old.ident_file, &rules, ident_query, &rows, err);
	w->plan->ident = unless_there(w->in, "pg_ident.conf", rules.whole.s ?: "");
	return r;
}

static void name_changes(const struct work *w)
{
	const struct instance *in = w->in;
	struct strlist *cautions = &w->plan->cautions;

	if (w->plan->settings || w->plan->hba)
		strlist_take(cautions,
			     xasprintf("%s and %s are copied into %s, with the files that they include; "
				       "only the copies count then",
				       w->old.config_file, w->old.hba_file, in->data_dir));
	strlist_take(
		cautions,
		xasprintf("before all access rules, the cluster admits the system user %1$s as %1$s to the "
			  "database postgres, and its own user " REPLICATION_USER " by password",
			  in->user));
	if (*method_str(in->m, "Access_rules", ""))
		strlist_take(cautions, xasprintf("Access_rules replaces the rules of %s", w->old.hba_file));
}

int adoption_plan_make(const struct instance *in, struct adoption_plan *ret, struct err *err)
{
	_cleanup_(work_done) struct work w = {
		.in = in, .auto_file = xasprintf("%s/postgresql.auto.conf", in->data_dir), .plan = ret
	};
	int r = instance_settings(in, &w.given, err) ?: old_server_find(in, &w.old, err);

	r = r ?: trial_begin(in, &w.trial, err);
	r = r ?: plan_settings(&w, err) ?: plan_hba(&w, err) ?: plan_ident(&w, err);
	if (r < 0)
		return err_prefix(err, r, "cannot adopt %s", in->data_dir);
	name_changes(&w);
	return 0;
}

void adoption_plan_done(struct adoption_plan *plan)
{
	free(plan->settings);
	free(plan->hba);
	free(plan->ident);
	strlist_done(&plan->cautions);
}
