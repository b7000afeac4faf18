/* The configuration that the server reads is in run_dir, and includes that of the data directory.  So a
 * backup has nothing of the cluster in it. */
#include <errno.h>
#include <signal.h>

#include "base/clock.h"
#include "base/scan.h"
#include "databases/engines/postgresql/peer.h"
#include "databases/engines/postgresql/pgbackrest.h"
#include "databases/instance/upgrade.h"

/* The keeper sets these; so does pg_add_fixed_settings(). */
static const char *const own_names[] = { "primary_conninfo", "primary_slot_name", "synchronous_standby_names",
					 "include",	     "include_dir",	  "include_if_exists",
					 "hot_standby",	     "allow_alter_system" };
static const char *const fixed[][2] = {
	{ "listen_addresses", "*" },
	{ "fsync", "on" },
	{ "full_page_writes", "on" },
	{ "wal_log_hints", "on" },	  /* for pg_rewind */
	{ "restart_after_crash", "off" }, /* it would come back as a primary */
	{ "restore_command", "" },	  /* a replica gets its log only from its primary */
	{ "update_process_title", "on" }, /* the keeper finds processes by it */
	{ "recovery_target", "" },
	{ "recovery_target_lsn", "" },
	{ "recovery_target_name", "" },
	{ "recovery_target_time", "" },
	{ "recovery_target_xid", "" },
	{ "recovery_target_timeline", "latest" },
	{ "port" },
	{ "data_directory" },
	{ "config_file" },
	{ "hba_file" },
	{ "ident_file" },
};

long pg_data_version(const struct instance *in)
{
	AS_USER(in);

	return data_version(in->data_dir);
}

/* The version of an upgrade, or else of the data; for new data the newest one, of those that we know if
 * there are any. */
static long version_to_run(const struct instance *in)
{
	const struct major_upgrade upgrade = upgrade_read(in);
	long version = (long)upgrade_version(&upgrade) ?: pg_data_version(in), unknown = 0;

	if (version)
		return version;
	for (long found = PG_VERSION_FIRST; found <= PG_VERSION_LAST; found++) {
		_cleanup_free_ char *dir = pg_installed_dir(found);

		if (dir && found > NEWEST_VERSION)
			unknown = found;
		else if (dir)
			version = found;
	}
	return version ?: unknown;
}

char *pg_program_of(const struct instance *in, long version, const char *name)
{
	const char *given = method_str(in->m, "Bin_dir", "");
	_cleanup_free_ char *dir = *given ? xstrdup(given) : pg_bin_dir(version);

	return xasprintf("%s/%s", dir, name);
}

char *pg_program(const struct instance *in, const char *name)
{
	return pg_program_of(in, version_to_run(in), name);
}

char *pg_conninfo(const struct instance *in, uint32_t node, const char *password_file,
		  const char *application)
{
	_cleanup_free_ char *host = instance_host(in, node);
	_cleanup_free_ char *of_peer = node == PEER ? peer_conninfo(in, host, application) : NULL;

	if (of_peer)
		return xasprintf("%s passfile=%s/%s", of_peer, in->run_dir, password_file);
	return xasprintf("host=%s port=%d user=%s dbname=postgres passfile=%s/%s gssencmode=disable "
			 "connect_timeout=5 application_name=%s%s%s",
			 host, in->port, pg_replication_user(in), in->run_dir, password_file,
			 in->names[in->self], application, pg_tls_options(in, instance_tls(in)));
}

static void add_password_field(struct buf *line, const char *text, const char *after)
{
	for (; *text; text++)
		buf_printf(line, "%s%c", strchr(":\\", *text) ? "\\" : "", *text);
	buf_puts(line, after);
}

/* The password is valid for one host, so a server with an old setting cannot return to an old primary. */
int pg_write_password(const struct instance *in, const char *file, uint32_t node, struct err *err)
{
	int port;
	_cleanup_free_ char *host =
		node == PEER ? peer_split(in, in->names[PEER], &port) : instance_host(in, node);
	_cleanup_(buf_done) struct buf line = { 0 };

	add_password_field(&line, host ?: "?", ":*:*:");
	add_password_field(&line, pg_replication_user(in), ":");
	add_password_field(&line, pg_replication_password(in), "\n");
	return instance_write(in, file, line.s, err);
}

char *pg_standby_names(const struct instance *in, struct ack_set set)
{
	struct buf text = { 0 };

	FOR_EACH_NODE(id, set.members) {
		buf_printf(&text, text.len ? ", " : "ANY %d (", set.acks);
		buf_printf(&text, "\"%s\"", in->names[id] ?: "?");
	}
	buf_puts(&text, set.members ? ")" : "");
	return buf_take(&text);
}

void pg_add_line(struct buf *text, const char *name, const char *value)
{
	buf_printf(text, "%s = '", name);
	for (; *value; value++)
		buf_printf(text, "%s%c", strchr("'\\\n", *value) ? "\\" : "", *value == '\n' ? 'n' : *value);
	buf_puts(text, "'\n");
}

bool pg_is_own_setting(const char *name)
{
	bool is_own = IS_ONE_OF(name, own_names);

	for (size_t i = 0; i < ARRAY_SIZE(fixed); i++)
		is_own |= streq(fixed[i][0], name);
	return is_own;
}

static int check_setting(const char *name, const char *value, struct err *err)
{
	static const char *const durable[] = { "on", "true", "yes", "1", "remote_apply" };
	bool is_durable = false;

	for (size_t i = 0; i < ARRAY_SIZE(durable); i++)
		is_durable |= strieq(value, durable[i]);
	if (pg_is_own_setting(name))
		return err_set(err, -EINVAL, "the cluster sets %s itself; leave it out", name);
	if (streq(name, "synchronous_commit") && !is_durable)
		return err_set(
			err, -EINVAL,
			"synchronous_commit must be on or remote_apply; to commit without a replica, set "
			"Durability=ASYNC");
	if ((streq(name, "wal_level") && strieq(value, "minimal")) ||
	    (streq(name, "max_wal_senders") && strtol(value, NULL, 10) < 4))
		return err_set(err, -EINVAL, "replication does not work with %s=%s; choose a higher value",
			       name, value);
	if (streq(name, "unix_socket_directories") && *value != '/')
		return err_set(err, -EINVAL, "the cluster needs a socket: begin %s with a directory", name);
	return 0;
}

/* A value may be in quotes, as in postgresql.conf. */
int pg_add_settings(const struct instance *in, struct buf *text, struct err *err)
{
	_cleanup_json_ json_t *settings = NULL;
	int r = instance_settings(in, &settings, err);
	const char *name;
	json_t *json;

	json_object_foreach(settings, name, json) {
		const char *given = json_string_value(json);
		size_t quoted = *given == '\'' && text_ends_with(given + 1, "'");
		_cleanup_free_ char *value = xstrndup(given + quoted, strlen(given) - 2 * quoted);

		r = r ?: check_setting(name, value, err);
		pg_add_line(text, name, value);
	}
	return r;
}

/* On the command line, they win over ALTER SYSTEM. */
void pg_add_fixed_settings(const struct instance *in, struct strlist *argv)
{
	for (size_t i = 0; fixed[i][1]; i++)
		strlist_take(argv, xasprintf("--%s=%s", fixed[i][0], fixed[i][1]));
	strlist_take(argv, xasprintf("--port=%d", in->port));
	strlist_take(argv, xasprintf("--data_directory=%s", in->data_dir));
	strlist_take(argv, xasprintf("--config_file=%s/postgresql.conf", in->run_dir));
	strlist_take(argv, xasprintf("--hba_file=%s/pg_hba.conf", in->run_dir));
	strlist_take(argv, xasprintf("--ident_file=%s/pg_ident.conf", in->data_dir));
}

int pg_write_settings(struct instance *in, bool for_job, struct err *err)
{
	_cleanup_free_ char *theirs = xasprintf("%s/postgresql.conf", in->data_dir);
	_cleanup_free_ char *names = pg_standby_names(in, pg.waited), *conninfo = NULL;
	_cleanup_(buf_done) struct buf text = { 0 };
	int r;

	buf_puts(&text, "# Written by the cluster.  To change a setting: cluster database set\n"
			"wal_keep_size = 1GB\nwal_sender_timeout = 10s\nwal_receiver_timeout = 10s\n");
	if (pg.upstream && !pg.slots.copies)
		buf_puts(&text, "max_slot_wal_keep_size = 1GB\n"); /* for slots that have stayed here */
	r = peer_add_defaults(in, &text, err);
	pg_add_line(&text, "include_if_exists", theirs);
	buf_puts(&text, "synchronous_commit = on\n");
	pg_add_archive_settings(in, &text);
	r = r ?: pg_add_settings(in, &text, err);
	if (r == 0 && !for_job)
		r = pg_add_tls_settings(in, &text, err);
	peer_add_settings(in, &text);
	if (pg.upstream)
		conninfo = pg_conninfo(in, pg.upstream, PG_RECEIVER_PASSWORD,
				       in->memory.state == DATA_COMPLETE ? "" : ":behind");
	pg_add_line(&text, "primary_conninfo", conninfo ?: "");
	if (pg.hurries)
		pg_add_line(&text, "recovery_min_apply_delay", "0");
	pg_add_line(&text, "primary_slot_name", "");
	pg_add_line(&text, "synchronous_standby_names", names);
	pg_add_slot_settings(in, &text);
	pg_add_line(&text, "wal_retrieve_retry_interval",
		    !pg.upstream			 ? "5s"
		    : monotonic_ms() < pg.eager_until_ms ? "10ms"
							 : "500ms");
	return r < 0 ? r : instance_write(in, "postgresql.conf", text.s, err);
}

int pg_write_files(struct instance *in, struct err *err)
{
	int settings = pg_write_settings(in, false, err);
	int access = settings < 0 ? settings : pg_write_access(in, err);

	return access < 0 ? access : settings || access;
}

int pg_reload(struct instance *in, struct err *err)
{
	int r = pg_write_files(in, err);

	if (r > 0 && in->server)
		(void)kill(in->server, SIGHUP);
	return MIN(r, 0);
}
