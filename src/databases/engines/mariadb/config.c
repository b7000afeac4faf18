/* The options of the server.  It reads nothing from /etc/mysql. */
#include <errno.h>
#include <stdio.h>

#include "base/file.h"
#include "base/portable.h"
#include "databases/core/settings.h"
#include "databases/engines/mariadb/maria.h"
#include "databases/engines/mariadb/setting_names.h"

#define DEFAULT_PORT 3306
#define SETTINGS_MAX (1 << 20)

static const char *const fixed[] = {
	"log_bin=binlog", "relay_log=relay", "binlog_format=ROW", "sync_binlog=1",
	"innodb_flush_log_at_trx_commit=1", "log_slave_updates=ON", "gtid_strict_mode=ON", "read_only=ON",
	"transaction_read_only=ON", /* read_only does not stop an administrator */
	"init_slave=set session transaction read write", "skip_slave_start=ON",
	"slave_parallel_threads=0", /* all logs have one order, also across domains */
	"slave_net_timeout=10",
	"rpl_semi_sync_slave_kill_conn_timeout=1", /* a replica tries so long to take leave of a dead primary
						    */
	/* Otherwise the recovery from a crash cuts the log, with commits that were acknowledged. */
	"rpl_semi_sync_slave_enabled=OFF", "init_rpl_role=MASTER",
	"loose_slave_connections_needed_for_purge=0", /* from 11.4 on; see own_writes.c */
};

/* Beginnings of further names that replication or the keeper depend on. */
static const char *const reserved[] = {
	"rpl_",		"gtid_",	   "replicate_",   "binlog_do_db", "binlog_ignore_db",
	"slave_skip",	"slave_exec",	   "relay_log_",   "master_",	   "log_bin_index",
	"log_basename", "log_error",	   "server_id",	   "datadir",	   "port",
	"socket",	"pid_file",	   "bind_address", "wsrep",	   "init_file",
	"init_slave",	"skip_networking", "skip_grant",   "skip_log_bin", "defaults_",
	"no_defaults",	"loose_",	   "help",	   "bootstrap",	   "binlog_alter_two",
	"tx_read_only",
};

char *maria_program(const struct instance *in, const char *name)
{
	const char *dir = method_str(in->m, "Bin_dir", "");

	if (!*dir && streq(name, "mariadbd")) /* RHEL has it in /usr/libexec */
		dir = access("/usr/sbin/mariadbd", X_OK) < 0 && access("/usr/libexec/mariadbd", X_OK) == 0
			      ? "/usr/libexec"
			      : "/usr/sbin";
	return xasprintf("%s/%s", *dir ? dir : "/usr/bin", name);
}

char *maria_socket(const struct instance *in)
{
	return in->port == DEFAULT_PORT ? xstrdup("/run/mysqld/mysqld.sock")
					: xasprintf("/run/mysqld/mysqld-%d.sock", in->port);
}

/* The server also takes the beginning of a name. */
bool maria_is_reserved(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(fixed); i++)
		if (text_after(fixed[i], name))
			return true;
	for (size_t i = 0; i < ARRAY_SIZE(reserved); i++)
		if (text_after(name, reserved[i]) || text_after(reserved[i], name))
			return true;
	return streq(name, "user");
}

int maria_settings(const struct instance *in, json_t **ret, struct err *err)
{
	_cleanup_json_ json_t *given = NULL;
	int r = instance_settings(in, &given, err);
	const char *spelled;
	json_t *value;

	*ret = json_object();
	json_object_foreach(given, spelled, value) {
		_cleanup_free_ char *name = settings_mariadb_name(spelled);

		ju_set_new(*ret, name, json_incref(value));
	}
	return r;
}

/* For Validate: the database has this setting already, or is being restored from an export. */
static bool is_stored(const struct instance *in, const char *spelled, const json_t *value)
{
	_cleanup_json_ json_t *before = NULL;

	if (!in->m->update)
		return !*method_str(in->m, "First_node", "");
	(void)settings_parse(method_old(in->m, "Settings"), &before, NULL); /* Validate has seen them */
	return json_equal(json_object_get(before, spelled), value);
}

/* Stored settings may have a reserved name with dashes.  Those that lose commits are left out. */
static int list_options(const struct instance *in, bool validates, struct strlist *ret, struct err *err)
{
	_cleanup_json_ json_t *settings = NULL;
	int r = instance_settings(in, &settings, err);
	const char *spelled;
	json_t *value;

	json_object_foreach(settings, spelled, value) {
		_cleanup_free_ char *name = settings_mariadb_name(spelled);
		bool loses_commits = settings_mariadb_loses_commits(spelled);

		if (maria_is_reserved(spelled) ||
		    (validates && loses_commits && !is_stored(in, spelled, value)))
			return err_set(err, -EINVAL, "the cluster sets %s itself; leave it out", spelled);
		if (validates && (loses_commits || maria_is_reserved(name)))
			(void)printf("caution: the cluster sets %s itself; leave it out\n", spelled);
		if (!loses_commits)
			strlist_take(ret, xasprintf("%s=%s", spelled, json_string_value(value)));
	}
	return r;
}

void maria_check_settings(const struct instance *in, struct findings *ret)
{
	_cleanup_json_ json_t *settings = NULL;
	const char *spelled;
	json_t *value;

	(void)settings_parse(method_str(in->m, "Settings", ""), &settings, NULL); /* Validate has seen them */
	json_object_foreach(settings, spelled, value)
		if (settings_mariadb_loses_commits(spelled)) {
			finding_add(
				ret->problem,
				"the setting %.60s is ignored, and replicas may lack rows; remove it, and "
				"recopy each replica",
				spelled);
			return;
		}
}

void maria_setting_dirs(const struct instance *in, struct strlist *dirs)
{
	static const char *const names[] = { "innodb_data_home_dir", "innodb_log_group_home_dir",
					     "innodb_undo_directory", "aria_log_dir_path" };
	_cleanup_json_ json_t *settings = NULL;

	(void)maria_settings(in, &settings, NULL); /* Validate has seen them */
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		const char *dir = ju_str(settings, names[i], "");

		if (*dir)
			strlist_take(dirs,
				     *dir == '/' ? xstrdup(dir) : xasprintf("%s/%s", in->data_dir, dir));
	}
}

bool maria_runs_events(const struct instance *in)
{
	_cleanup_json_ json_t *settings = NULL;
	const char *value;

	(void)maria_settings(in, &settings, NULL);
	value = ju_str(settings, "event_scheduler", "ON");
	return strieq(value, "ON") || streq(value, "1");
}

int maria_add_settings(const struct instance *in, bool validates, struct buf *text, struct err *err)
{
	_cleanup_(strlist_done) struct strlist options = { 0 };
	int r = list_options(in, validates, &options, err);

	FOR_ALL(option, options) {
		const char *value = strchr(option, '=') + 1;

		buf_printf(text, "%.*s\"", (int)(value - option), option);
		for (; *value; value++)
			buf_printf(text, "%s%c", strchr("\"\\\n", *value) ? "\\" : "",
				   *value == '\n' ? 'n' : *value);
		buf_puts(text, "\"\n");
	}
	return r;
}

static int settings_text(const struct instance *in, struct buf *text, struct err *err)
{
	buf_puts(text,
		 "# Written by the cluster.  To change a setting: cluster database set\n[mariadbd]\n"
		 "character_set_server=utf8mb4\nskip_name_resolve=ON\nbinlog_expire_logs_seconds=259200\n");
	return maria_add_settings(in, false, text, err);
}

int maria_write_settings(const struct instance *in, struct err *err)
{
	_cleanup_(buf_done) struct buf text = { 0 };
	int r = settings_text(in, &text, err) ?: instance_write(in, "my.cnf", text.s, err);

	return MIN(r, 0);
}

bool maria_settings_differ(const struct instance *in)
{
	_cleanup_free_ char *path = xasprintf("%s/my.cnf", in->run_dir), *written = NULL;
	_cleanup_(buf_done) struct buf text = { 0 };
	size_t len;

	return settings_text(in, &text, NULL) < 0 ||
	       file_read(path, SETTINGS_MAX, &written, &len, NULL) < 0 || !streq(written, text.s);
}

/* A replica skips transactions with its own id, also those that it has lost.  So each start takes a new id.
 */
void maria_add_fixed_settings(const struct instance *in, struct strlist *argv)
{
	_cleanup_free_ char *socket = maria_socket(in);
	uint32_t id = (uint32_t)random_u64();

	for (size_t i = 0; i < ARRAY_SIZE(fixed); i++)
		strlist_take(argv, xasprintf("--%s", fixed[i]));
	strlist_add(argv, "--event_scheduler=OFF"); /* until the promotion */
	strlist_take(argv, xasprintf("--gtid_domain_id=%u", MARIA_OWN_DOMAIN));
	strlist_take(argv, xasprintf("--init_file=%s/init.sql", in->run_dir));
	strlist_take(argv, xasprintf("--server_id=%u", id ?: 1));
	strlist_take(argv, xasprintf("--port=%d", in->port));
	strlist_take(argv, xasprintf("--socket=%s", socket));
	strlist_take(argv, xasprintf("--datadir=%s", in->data_dir));
	strlist_take(argv, xasprintf("--pid_file=%s/server/pid", in->run_dir));
	strlist_take(argv,
		     xasprintf("--master_info_file=%s/server/master.info", in->run_dir)); /* the password */
	strlist_take(argv, xasprintf("--relay_log_info_file=%s/server/relay.info", in->run_dir));
}
