/* What the commit of level 3 changes for the databases of release 0.2.0. */
#include "cmd/databases/database.h"
#include "databases/core/settings.h"

static void warn_of_lossy_settings(const struct cmdline *line, const struct database_view *db)
{
	const struct resource_config *config = db->config;
	_cleanup_json_ json_t *settings = NULL;
	const char *name;
	json_t *value;

	(void)settings_parse(resource_prop(config, "Settings")->value, &settings,
			     NULL); /* Validate has seen them */
	json_object_foreach(settings, name, value)
		if (database_engine(db)->setting_loses_commits(name))
			command_note(line,
				     "After the upgrade commit, the servers of database %s start without %s, "
				     "and a replica that lacks rows needs a new copy. So run \"cluster "
				     "database set -u %s %s\" then, and \"cluster database recopy\" for one "
				     "replica after the other.",
				     config->name, name, name, config->name);
}

int databases_warn_of_commit(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	struct database_view db;
	int r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(group, objects.status->groups)
		FOR_ALL(resource, group->resources)
			if (database_find(&objects, resource->name, &db) &&
			    database_engine(&db)->setting_loses_commits)
				warn_of_lossy_settings(line, &db);
	return EXIT_OK;
}
