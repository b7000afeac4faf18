/* Validate of an adoption.  The servers read nothing from /etc/mysql, so its settings must not go unnoticed.
 */
#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#include "databases/core/settings.h"
#include "databases/engines/mariadb/maria.h"

#define DEBIAN_DATA "/var/lib/mysql"

/* Beginnings of names.  Without these the data cannot be read, or other clients get in. */
static const char *const vital[] = {
	"lower_case_table_names",
	"innodb_page_size",
	"innodb_data_",
	"innodb_log_group_home_dir",
	"innodb_undo_directory",
	"aria_log_dir_path",
	"aria_block_size",
	"file_key_management",
	"innodb_encrypt",
	"encrypt_",
	"plugin_load",
	"ssl_",
	"tls_version",
	"require_secure_transport",
	"secure_file_priv",
	"local_infile",
	"init_connect",
};

/* Where the files are, and what is the same under the cluster. */
static const char *const unimportant[] = { "socket",	      "pid_file",	"basedir",
					   "datadir",	      "user",		"port",
					   "log_error",	      "skip_log_error", "skip_name_resolve",
					   "expire_logs_days" };
static const char *const same[] = { "character_set_server=utf8mb4",
				    "collation_server=utf8mb4_general_ci",
				    "bind_address=0.0.0.0",
				    "bind_address=*",
				    "bind_address=::",
				    "skip_networking=0",
				    "skip_networking=OFF" };

static bool is_vital(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(vital); i++)
		if (text_after(name, vital[i]))
			return true;
	return false;
}

/* The options of the old server, as an object; a later one replaces an earlier one.  Caller decrefs. */
static int read_old_settings(const struct instance *in, json_t **ret, struct err *err)
{
	_cleanup_free_ char *program = maria_program(in, "my_print_defaults"), *output = NULL;
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	int r = instance_run(in, (const char *const[]){ program, "--mysqld", NULL }, &output, err);

	if (r != 0)
		return r < 0 ? r
			     : err_set(err, -EIO, "%s cannot read /etc/mysql as the user %s", program,
				       in->user);
	*ret = json_object();
	strlist_split(&lines, output, "\n");
	FOR_ALL(line, lines) {
		_cleanup_free_ char *name = xstrndup(line, strcspn(line, "="));

		if (!text_after(line, "--"))
			continue;
		for (char *dash = name; (dash = strchr(dash, '-'));)
			*dash = '_';
		ju_set_str(*ret, text_after(name, "__loose_") ?: name + 2,
			   strchr(line, '=') ? strchr(line, '=') + 1 : "ON");
	}
	return 0;
}

static bool is_same_dir(const char *a, const char *b)
{
	struct stat sa, sb;

	return stat(a, &sa) == 0 && stat(b, &sb) == 0 && sa.st_dev == sb.st_dev && sa.st_ino == sb.st_ino;
}

static bool is_adopting(const struct instance *in)
{
	_cleanup_free_ char *identity = xasprintf("%s/parhelion_identity", in->data_dir);
	_cleanup_free_ char *terms = xasprintf("%s/mysql/parhelion_terms.frm", in->data_dir);

	return in->m->create && method_bool(in->m, "Adopt", false) &&
	       instance_node(in, method_str(in->m, "First_node", "")) == in->self &&
	       (access(identity, F_OK) < 0 || access(terms, F_OK) < 0); /* else a cluster had the data last */
}

static void add_name(struct buf *list, const char *name)
{
	buf_printf(list, "%s%s", list->len ? ", " : "", name);
}

/* name: bind_address or skip_networking. */
static bool keeps_network_out(const char *name, const char *value)
{
	return streq(name, "skip_networking")
		       ? !settings_is_off(value)
		       : text_after(value, "127.") || text_has_word("localhost ::1", " ", value);
}

/* all: else only those without a password. */
static int check_accounts(const struct instance *in, bool all, struct err *err)
{
	constexpr size_t named_most = 5;
	_cleanup_free_ char *script = xasprintf("%s/mariadb_data", in->m->bin_dir),
			    *server = maria_program(in, "mariadbd");
	_cleanup_free_ char *table = xasprintf("%s/mysql/global_priv.frm", in->data_dir), *said = NULL;
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	_cleanup_(buf_done) struct buf names = { 0 };
	size_t count = 0;

	if (method_bool(in->m, "Open_accounts", false) || access(table, F_OK) < 0)
		return 0;
	if (instance_run(in, (const char *const[]){ script, "accounts", "", in->data_dir, "", server, NULL },
			 &said, NULL) != 0)
		return err_set(err, -EIO,
			       "the server would listen on all addresses, and its accounts cannot be read "
			       "(%.200s); stop it cleanly, or add -p Open_accounts=TRUE",
			       said ?: "");
	strlist_split(&lines, said, "\n");
	FOR_ALL(line, lines) {
		const char *open = text_after(line, "open: "),
			   *name = open
					   ?: all ? text_after(line, "account: ")
						  : NULL;

		if (name && count++ < named_most)
			buf_printf(&names, "%s%.40s%s", names.len ? ", " : "", name,
				   open ? " (no password)" : "");
	}
	if (!count)
		return 0;
	return err_set(err, -EPERM,
		       "the server would listen on all addresses, which opens these accounts to the network: "
		       "%s%s; drop or lock them, or add -p Open_accounts=TRUE",
		       names.s, count > named_most ? ", and more" : "");
}

/* Values are left out, because some are secrets.  Only the first caution reaches the user. */
int maria_check_adoption(const struct instance *in, struct err *err)
{
	_cleanup_(buf_done) struct buf missing = { 0 }, dropped = { 0 };
	_cleanup_json_ json_t *old = NULL, *given = NULL, *files = instance_setting_files(in);
	bool is_its_server, was_closed = false, was_local = false;
	const char *name;
	json_t *value;
	int r;

	if (!is_adopting(in))
		return 0;
	r = read_old_settings(in, &old, err) ?: maria_settings(in, &given, err);
	if (r < 0)
		return r;
	is_its_server = is_same_dir(ju_str(old, "datadir", DEBIAN_DATA), in->data_dir);
	json_object_foreach(old, name, value) {
		_cleanup_free_ char *setting = xasprintf("%s=%s", name, json_string_value(value));

		if (json_object_get(given, name) || json_object_get(files, name) ||
		    IS_ONE_OF(name, unimportant) || IS_ONE_OF(setting, same))
			continue;
		if (streq(name, "bind_address") || streq(name, "skip_networking")) {
			was_closed = true;
			was_local |= keeps_network_out(name, json_string_value(value));
			continue;
		}
		add_name(is_its_server && is_vital(name) && !maria_is_reserved(name) ? &missing : &dropped,
			 name);
	}
	if (missing.len)
		return err_set(
			err, -EINVAL,
			"the cluster does not read /etc/mysql, and the data or their protection depend on "
			"these settings there: %s; give each one with -s NAME=VALUE, or a password with "
			"--secret-setting NAME=FILE",
			missing.s);
	r = !is_its_server || was_closed ? check_accounts(in, is_its_server && was_local, err) : 0;
	if (r < 0)
		return r;
	(void)printf(
		"caution: the server will listen on all addresses%s; accounts match no host names, unless "
		"you "
		"set skip_name_resolve=OFF%s%s%s\n",
		was_closed ? ", whatever bind_address or skip_networking say in /etc/mysql" : "",
		maria_runs_events(in) ? "; scheduled events run, unless you set event_scheduler=OFF" : "",
		dropped.len ? "; these settings of /etc/mysql are not taken over: " : "", dropped.s ?: "");
	return 0;
}
