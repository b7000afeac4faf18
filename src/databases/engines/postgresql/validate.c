/* Validate: whether this node can run the server with these properties. */
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>

#include "base/file.h"
#include "base/plain.h"
#include "base/scan.h"
#include "databases/engines/postgresql/adoption_plan.h"
#include "databases/engines/postgresql/hba.h"
#include "databases/engines/postgresql/old_server.h"
#include "databases/engines/postgresql/peer.h"
#include "databases/engines/postgresql/rules.h"
#include "databases/engines/postgresql/trial.h"

/* Before the programs, whose directory depends on the version of the data. */
static int check_data_version(const struct instance *in, struct err *err)
{
	struct control control;
	struct err why = { 0 };
	long version = pg_data_version(in);
	AS_USER(in);

	if (version && version < OLDEST_VERSION)
		return err_set(err, -ENOTSUP,
			       "%s has data of PostgreSQL %ld; upgrade them to version %d or later",
			       in->data_dir, version, OLDEST_VERSION);
	return control_read(in->data_dir, false, &control, &why) == -ENOTSUP
		       ? err_set(err, why.code, "%s", why.text)
		       : 0;
}

static int check_version(const struct instance *in, long version, struct err *err)
{
	static const char *const options[] = { "-D", "/", "--config_file=/dev/null", NULL };
	_cleanup_free_ char *page = NULL;
	long of_data = pg_data_version(in);

	if (version < OLDEST_VERSION)
		return err_set(err, -ENOTSUP, "PostgreSQL %ld is too old; install version %d or later",
			       version, OLDEST_VERSION);
	if (version > NEWEST_VERSION)
		return err_set(
			err, -ENOTSUP,
			"this release cannot read the WAL of PostgreSQL %ld; install one of the versions "
			"%d to %d, or set Bin_dir to it",
			version, OLDEST_VERSION, NEWEST_VERSION);
	if (in->m->create && pg_adopts_here(in) && of_data && of_data != version)
		return err_set(err, -ENOTSUP,
			       "%s has data of PostgreSQL %ld, but the programs are of %ld; correct Bin_dir",
			       in->data_dir, of_data, version);
	if (in->m->create && trial_setting(in, options, "wal_block_size", &page, NULL) == 0 &&
	    !streq(page, "8192"))
		return err_set(err, -ENOTSUP,
			       "this PostgreSQL has WAL pages of %s bytes; install one with the usual 8192",
			       page);
	return 0;
}

/* A node that has several versions, and is still to get its copy, will run the version of that copy. */
static bool version_is_open(const struct instance *in)
{
	bool all_begin_empty =
		in->m->create && !method_bool(in->m, "Adopt", false) && !method_bool(in->m, "Follows", false);
	int installed = 0;

	for (long version = PG_VERSION_FIRST; version <= PG_VERSION_LAST; version++) {
		_cleanup_free_ char *dir = pg_installed_dir(version);

		installed += dir != NULL;
	}
	return installed > 1 && !all_begin_empty && !pg_data_version(in) &&
	       !*method_str(in->m, "Bin_dir", "");
}

static int check_programs(const struct instance *in, struct err *err)
{
	static const char *const names[] = { "postgres",  "initdb",	    "pg_basebackup",
					     "pg_rewind", "pg_controldata", "psql" };
	_cleanup_free_ char *server = pg_program(in, "postgres"), *output = NULL;
	long version;

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		_cleanup_free_ char *path = pg_program(in, names[i]);

		if (access(path, X_OK) < 0)
			return err_set(err, -ENOENT,
				       "this node has no %s; install PostgreSQL, or set Bin_dir", path);
	}
	if (instance_run(in, (const char *const[]){ server, "--version", NULL }, &output, err) != 0)
		return err_set(err, -EIO, "%s does not run: %s", server, output ?: "");
	version = strtol(output + strcspn(output, "0123456789"), NULL, 10);
	if (check_version(in, version, err) < 0)
		return -ENOTSUP;
	if (!version_is_open(in))
		(void)printf("same: PostgreSQL has the version %ld\ncompare: the server is %s\n", version,
			     output);
	return 0;
}

static int try_settings(const struct instance *in, const char *path, char **ret_output, struct err *err)
{
	_cleanup_free_ char *server = pg_program(in, "postgres"), *file = xasprintf("--config_file=%s", path);
	_cleanup_free_ char *script = xasprintf("%s/postgresql_data", in->m->bin_dir),
			    *bin = pg_program(in, "");
	int r = instance_run(in, (const char *const[]){ server, "-C", "port", "-D", "/", file, NULL },
			     ret_output, err);

	if (r != 0)
		return r;
	free(TAKE_PTR(*ret_output));
	return instance_run(in, (const char *const[]){ script, "check", bin, in->data_dir, path, NULL },
			    ret_output, err);
}

/* The server checks each setting.  If this node has data, the server also checks their combination. */
static int check_settings(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *output = NULL, *said = NULL;
	_cleanup_(buf_done) struct buf text = { 0 };
	char path[] = "/run/cluster/settings-XXXXXX";
	_cleanup_close_ int fd = -1;
	int r = pg_add_settings(in, &text, err);

	if (r < 0 || !text.len)
		return r;
	fd = mkstemp(path);
	if (fd < 0)
		return err_set(err, -errno, "cannot write %s: %s", path, strerror(errno));
	r = file_write_fd(fd, text.s, text.len) < 0 || fchown(fd, in->uid, in->gid) < 0
		    ? err_set(err, -EIO, "cannot write %s: %s", path, strerror(errno))
		    : try_settings(in, path, &output, err);
	(void)unlink(path);
	if (r <= 0)
		return r;
	said = trial_complaint(output ?: "");
	instance_hide_secrets(in, &said);
	return err_set(err, -EINVAL, "PostgreSQL refuses a setting: %.*s",
		       (int)((strstr(said, " in file ") ?: said + strlen(said)) - said), said);
}

/* The server loads them only when it starts, so a wrong name would show at the next failover. */
static int check_libraries(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *pg_config = pg_program(in, "pg_config"), *dir = NULL;
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_json_ json_t *settings = NULL;
	int r = instance_settings(in, &settings, err);

	strlist_split(&names, ju_str(settings, "shared_preload_libraries", ""), ", '\"");
	if (r < 0 || !names.n || json_object_get(settings, "dynamic_library_path") ||
	    instance_run(in, (const char *const[]){ pg_config, "--pkglibdir", NULL }, &dir, NULL) != 0)
		return r;
	FOR_ALL(name, names) {
		_cleanup_free_ char *path =
			*name == '/' ? xstrdup(name)
				     : xasprintf("%s/%s", dir, text_after(name, "$libdir/") ?: name);
		_cleanup_free_ char *with_suffix = xasprintf("%s.so", path);

		if (*name && access(path, R_OK) < 0 && access(with_suffix, R_OK) < 0)
			return err_set(err, -ENOENT,
				       "shared_preload_libraries: this node has no %s; install it, or "
				       "correct the name",
				       with_suffix);
	}
	return 0;
}

static bool is_network(const char *text)
{
	static const char *const words[] = { "samehost", "samenet", "all", "unedited" };
	_cleanup_free_ char *address = xstrndup(text, strcspn(text, "/"));
	bool six = strchr(text, ':');
	struct in6_addr unused;
	int bits;

	return IS_ONE_OF(text, words) ||
	       (strchr(text, '/') && inet_pton(six ? AF_INET6 : AF_INET, address, &unused) &&
		number_parse(strchr(text, '/') + 1, 0, six ? 128 : 32, &bits) == 0);
}

static int check_clients(const struct instance *in, struct err *err)
{
	_cleanup_(strlist_done) struct strlist clients = { 0 };

	method_list(in->m, "Clients", &clients);
	FOR_ALL(network, clients)
		if (!is_network(network))
			return err_set(err, -EINVAL,
				       "Clients: %s is no network; write 10.0.0.0/8, samenet or all",
				       network);
	return 0;
}

static int try_rules(const struct instance *in, struct err *err)
{
	static const char query[] = "select line_number, error from pg_hba_file_rules where type is null";
	_cleanup_(strlist_done) struct strlist rows = { 0 };
	_cleanup_(rules_done) struct rules rules = { 0 };
	_cleanup_(trial_end) struct trial trial = { 0 };
	_cleanup_free_ char *said = NULL;
	int r = rules_read_wanted(in, &rules, err) ?: trial_begin(in, &trial, err);

	r = r ?: trial_put(&trial, "rules", rules.bare.s, err);
	r = r ?: trial_ask(&trial, &(struct trial_files){ .hba = "rules" }, query, &rows, err);
	if (r < 0 || !rows.n)
		return r;
	said = trial_field(rows.v[0], 1);
	r = rules_blame(&rules, strtoul(rows.v[0], NULL, 10) - 1, said, err);
	return err_prefix(err, r, "PostgreSQL refuses the access rules");
}

/* When the property becomes empty, the file of this node counts again. */
static int check_rules(const struct instance *in, struct strlist *cautions, struct err *err)
{
	const char *value = method_str(in->m, "Access_rules", ""),
		   *clients = method_str(in->m, "Clients", "");
	bool changes = !streq(value, method_old(in->m, "Access_rules"));

	if (hba_has_secret(value))
		return err_set(err, -EINVAL,
			       "Access_rules has a password, and every user can read a property; put that "
			       "option into a file on each node, and write @/PATH/OF/FILE in its place");
	if (*clients && !streq(clients, "unedited") &&
	    ((changes && *value) || (in->m->create && pg_adopts_here(in))))
		strlist_take(cautions, xasprintf("after the access rules, Clients=%s admits all users by "
						 "password; -p Clients= ends that",
						 clients));
	return changes && (*value || pg_data_version(in)) ? try_rules(in, err) : 0;
}

/* The generic checks refuse a directory without a database, and a backup. */
static int check_adoption(struct instance *in, struct strlist *cautions, struct err *err)
{
	_cleanup_(adoption_plan_done) struct adoption_plan plan = { 0 };
	struct data_facts facts = { 0 };
	struct wal_end end;
	int r;

	if (!in->m->create || !pg_adopts_here(in))
		return 0;
	r = pg_inspect(in, &facts, err);
	if (r < 0 || !*facts.identity || facts.is_backup)
		return r;
	{
		AS_USER(in);

		r = wal_find_end(in->data_dir, 0, &end, err);
	}
	if (r < 0)
		return err_prefix(err, r, "start and stop its server once, and then adopt it");
	if (old_server_last_start(in) != STARTED_BY_CLUSTER)
		r = adoption_plan_make(in, &plan, err);
	FOR_ALL(caution, plan.cautions)
		strlist_add(cautions, caution);
	return r;
}

/* A command shows only one line of them. */
static void print_cautions(const struct strlist *cautions)
{
	_cleanup_free_ char *all = strlist_join(cautions, "; "), *line = plain_text(all);

	if (cautions->n)
		(void)printf("caution: %s\n", line);
}

/* The value of a setting in a file of postgresql-common; caller frees. */
static char *debian_setting(const char *cluster, const char *name)
{
	FOR_LINES(line, "%s/postgresql.conf", cluster) {
		const char *value = text_after(line, name);

		if (value && strchr(" =", *value)) {
			value += strspn(value, " \t='");
			return xstrndup(value, strcspn(value, "'#\t"));
		}
	}
	return xstrdup("");
}

/* The packages of Debian make a server of their own, and start it at each boot. */
static int check_debian_cluster(const struct instance *in, const char *version, const char *name,
				struct err *err)
{
	_cleanup_free_ char *dir = xasprintf(DEBIAN_CLUSTERS "/%s/%s", version, name);
	_cleanup_free_ char *port = debian_setting(dir, "port"),
			    *data = debian_setting(dir, "data_directory");

	if (strtol(port, NULL, 10) != in->port && !streq(data, in->data_dir))
		return 0;
	FOR_LINES(line, "%s/start.conf", dir)
		if (text_after(line, "auto"))
			return err_set(err, -EADDRINUSE,
				       "Debian starts its server %s/%s at each boot, with the same %s: run "
				       "pg_ctlcluster %s "
				       "%s stop, and write \"disabled\" into %s/start.conf",
				       version, name, streq(data, in->data_dir) ? "data" : "port", version,
				       name, dir);
	return 0;
}

int pg_validate(struct instance *in, struct err *err)
{
	_cleanup_(strlist_done) struct strlist cautions = { 0 };
	int r = peer_validate(in, err);

	if (r < 0 || peer_is_promotion(in)) /* clients wait for that */
		return r;
	r = check_data_version(in, err) ?: check_programs(in, err) ?: check_clients(in, err);
	r = r ?: check_libraries(in, err) ?: check_settings(in, err);
	r = r ?: pg_validate_tls(in, err);
	if (in->m->create || method_is_check(in->m))
		FOR_NAMES(version, DEBIAN_CLUSTERS)
			FOR_NAMES(name, DEBIAN_CLUSTERS "/%s", version)
				r = r ?: check_debian_cluster(in, version, name, err);
	r = r ?: unlogged_check_adoption(in, err) ?: check_adoption(in, &cautions, err) ?: check_rules(in, &cautions, err);
	if (r == 0)
		print_cautions(&cautions);
	return r;
}
