/* cluster database create --from-backups: the database has no data yet, and gets the properties that its
 * repository has. */
#include <stdio.h>
#include <unistd.h>

#include "base/scan.h"
#include "cmd/common/view.h"
#include "cmd/databases/backup.h"
#include "cmd/groups/steps.h"
#include "databases/backups/catalog.h"
#include "databases/core/settings.h"

char *from_backups_place(const struct cmdline *line)
{
	const char *place = cmdline_get(line, OPT_FROM_BACKUPS);
	size_t len = strlen(place);

	return xstrndup(place, len - (len > 1 && place[len - 1] == '/'));
}

/* Validate would make a repository of any directory.  One of release 0.3.0 has no list of names. */
int from_backups_check(const struct cmdline *line, const char *what, const char *name)
{
	_cleanup_free_ char *place = from_backups_place(line), *mark = xasprintf("%s/" MARK_FILE, place);
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *list = NULL, *why = NULL;

	if (text_after(place, "s3://"))
		return EXIT_OK;
	FOR_NAMES(other, "%s/parhelion", place)
		strlist_add(&names, other);
	strlist_sort(&names);
	list = strlist_join(&names, ", ");
	if (*place != '/')
		why = xstrdup("--from-backups takes s3://BUCKET/PATH, or the full path of a directory");
	else if (access(mark, F_OK) < 0)
		why = xasprintf("%s is no repository, because it has no file " MARK_FILE
				"; check the path, and mount it on all nodes",
				place);
	else if (names.n && !strlist_has(&names, name))
		why = xasprintf("%s has no database of that name, only %s; use the old name", place, list);
	return why ? command_failed(line, EXIT_NO_OBJECT, what, why) : EXIT_OK;
}

int from_backups_read(const struct cmdline *line, const struct database_view *db, const char *node,
		      json_t **ret_stored)
{
	const char *name = db->config->name, *place = database_value(db, "Backup");
	_cleanup_free_ char *what = xasprintf("read the backups of database %s", name), *text = NULL;
	_cleanup_json_ json_t *request = json_object(), *list = NULL;
	int r = backup_run_step(line, what, node, "list", request, &list);
	size_t count = json_array_size(ju_arr(list, "backups"));

	if (r != EXIT_OK) {
		command_note(line, cmdline_has(line, OPT_BACKUP_PASSPHRASE)
					   ? "The file of --backup-passphrase may have another passphrase "
					     "than the repository, or that may not be encrypted"
					   : "If the repository is encrypted, give --backup-passphrase FILE");
		return r;
	}
	if (!count) {
		text = xasprintf("%s has no %s backup of that name; check the name, and the option -t", place,
				 database_engine(db)->title);
		return command_failed(line, EXIT_NO_OBJECT, what, text);
	}
	text = backup_time_text(ju_int(json_array_get(ju_arr(list, "backups"), count - 1), "ended", 0));
	(void)printf("The last backup in %s has ended at %s.\n", place, text);
	return backup_run_step(line, what, node, "properties", request, ret_stored);
}

static json_t *parsed(const char *settings)
{
	json_t *json = NULL;

	(void)settings_parse(settings, &json, NULL); /* Validate has seen them */
	return json ?: json_object();
}

static void merge_settings(const struct cmdline *line, const struct database_view *db, json_t *stored)
{
	_cleanup_json_ json_t *settings = parsed(ju_str(stored, "Settings", "")),
			      *given = parsed(database_value(db, "Settings"));
	_cleanup_json_ json_t *secrets = parsed(ju_str(stored, "Setting_files", "")),
			      *given_secrets = parsed(database_value(db, "Setting_files"));
	_cleanup_free_ char *text = NULL;
	const char *name;
	json_t *value;

	(void)json_object_update(settings, given);
	text = settings_format(settings);
	ju_set_str(stored, "Settings", text);
	json_object_foreach(secrets, name, value)
		if (!json_object_get(given_secrets, name))
			command_note(line,
				     "Warning: no backup has the secret setting %1$s.  Before the restore, "
				     "run: cluster database set --secret-setting %1$s=FILE %2$s",
				     name, db->config->name);
	(void)json_object_del(stored, "Setting_files");
}

/* Only create can set the port. */
static void compare_ports(const struct cmdline *line, const struct database_view *db, json_t *stored)
{
	long is = strtol(resource_prop(db->config, "Port_list")->value, NULL, 10),
	     was = strtol(ju_str(stored, "Port_list", ""), NULL, 10);

	if (was && was != is)
		command_note(line, "Warning: it had the port %ld, and has %ld now; --port chooses another",
			     was, is);
	(void)json_object_del(stored, "Port_list");
}

static bool is_given(const struct cmdline *line, const char *property)
{
	_cleanup_free_ char *beginning = xasprintf("%s=", property);

	return database_line_sets(line, beginning) ||
	       (cmdline_has(line, 'a') && text_has_word("Access_rules Clients", " ", property));
}

int from_backups_configure(const struct cmdline *line, const struct database_view *db, json_t *stored)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	const char *name = db->config->name, *property;
	json_t *value;
	int code = 0;

	if (!json_object_size(stored))
		command_note(line, "Warning: this repository does not have the settings and access rules.  "
				   "Give them, and Backup_keep, with cluster database set");
	merge_settings(line, db, stored);
	compare_ports(line, db, stored);
	step_words(&words, "clresource set");
	json_object_foreach(stored, property, value)
		if (!is_given(line, property) &&
		    !streq(json_string_value(value), resource_prop(db->config, property)->value))
			step_property(&words, property, json_string_value(value));
	if (strlist_has(&words, "-p")) {
		strlist_add(&words, name);
		code = step_run(line, &words);
	}
	if (code)
		command_note(line, "The stored properties do not fit these nodes.  Remove the cause, and "
				   "repeat that clresource command before the restore");
	(void)printf("Database %1$s has no data yet.  To restore them: cluster database restore --to latest "
		     "%1$s\n",
		     name);
	return code ? EXIT_NUMBER + code : EXIT_OK;
}
