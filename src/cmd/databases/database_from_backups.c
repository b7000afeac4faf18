/* cluster database create --from-backups: the database has no data yet, and gets the properties that its
 * repository has. */
#include <stdio.h>
#include <unistd.h>

#include "base/scan.h"
#include "base/shapes/backups.h"
#include "cmd/common/view.h"
#include "cmd/databases/backup.h"
#include "databases/backups/catalog.h"

char *from_backups_place(const struct cmdline *line)
{
	const char *place = cmdline_get(line, OPT_FROM_BACKUPS);
	size_t len = strlen(place);

	return xstrndup(place, len - (len > 1 && place[len - 1] == '/'));
}

/* Validate would make a repository of any directory.  A repository without a ledger has no list of names. */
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

void from_backups_add_facts(const struct cmdline *line, struct create_facts *facts)
{
	facts->has_passphrase = cmdline_has(line, OPT_BACKUP_PASSPHRASE);
	FOR_ALL(property, line->values['p'])
		strlist_take(&facts->given, xstrndup(property, strcspn(property, "=")));
	if (cmdline_has(line, 'a'))
		strlist_split(&facts->given, "Access_rules Clients", " ");
}

/* The time is that of the user's zone, which the operation does not know. */
int from_backups_print_end(const struct cmdline *line, const struct database_view *db, const char *node)
{
	_cleanup_free_ char *what = xasprintf("read the backups of database %s", db->config->name);
	_cleanup_json_ json_t *request = json_object(), *json = NULL;
	int r = backup_run_step(line, what, node, "list", request, &json);
	_cleanup_shape_ const struct backup_listing *list = backup_listing_read(json);
	_cleanup_free_ char *ended =
		list->backups.n ? backup_time_text(list->backups.v[list->backups.n - 1]->ended) : NULL;

	if (ended)
		(void)printf("The last backup in %s has ended at %s.\n", database_value(db, "Backup"), ended);
	(void)printf("Database %1$s has no data yet.  To restore them: cluster database restore --to latest "
		     "%1$s\n",
		     db->config->name);
	return r;
}
