/* Finds a database, and keeps its parts together. */
#include "cmd/databases/database.h"

#include <poll.h>

#include "cmd/common/client.h"
#include "cmd/common/view.h"

#define LAST_LOOK_MS 2000 /* before the deadline */

bool database_time_is_up(const struct cmdline *line)
{
	return client_time_left(line) < LAST_LOOK_MS;
}

bool database_pause(const struct cmdline *line, int ms)
{
	if (database_time_is_up(line))
		return false;
	(void)poll(NULL, 0, ms);
	return true;
}

bool database_line_sets(const struct cmdline *line, const char *beginning)
{
	FOR_ALL(property, line->values['p'])
		if (strncasecmp(property, beginning, strlen(beginning)) == 0)
			return true;
	return false;
}

bool database_find(const struct objects *objects, const char *name, struct database_view *ret)
{
	/* The index spares most resources of a large cluster the search. */
	bool may_be = *stored_property(resource_config(objects, name), "Role");

	return database_view_find(may_be ? objects->config : &no_config_reply,
				  may_be ? objects->status : &no_status_reply, name, ret);
}

const struct engine_profile *database_engine(const struct database_view *db)
{
	return engine_of_type(db->config->type) ?: engines[0];
}

/* Addresses and storage stop at once.  An application may wait for its clients, and they for the primary. */
static bool is_guest(const struct database_view *db, const struct resource_config *resource)
{
	static const char *const quick[] = { "SUNW.LogicalHostname",	 "SUNW.SharedAddress",
					     "SUNW.HAStorage",		 "SUNW.HAStoragePlus",
					     "PARHELION.public_network", "PARHELION.health_check" };
	_cleanup_free_ char *type = xstrndup(resource->type, strcspn(resource->type, ":"));

	return resource != db->role_config && resource->enabled && !IS_ONE_OF(type, quick);
}

char *database_describe_guests(const struct database_view *db)
{
	const char *group = db->role_config->group;
	_cleanup_(buf_done) struct buf names = { 0 };

	FOR_ALL(resource, database_group_config(db, group)->resources)
		if (is_guest(db, resource))
			buf_printf(&names, "%s%s (up to %s s)", names.len ? ", " : "", resource->name,
				   stored_property(resource, "Stop_timeout"));
	if (!names.len)
		return NULL;
	return xasprintf("each switch of database %s waits for the stop of %s in %s; a server that waits for "
			 "its clients "
			 "needs a group of its own%s",
			 db->config->name, names.s, group,
			 database_engine(db)->lacks.pooler ? "" : ", which --pooler makes for PgBouncer");
}

int database_read(const struct cmdline *line, const char *verb, struct objects *objects,
		  struct database_view *ret)
{
	_cleanup_free_ char *what = xasprintf("%s database %s", verb, line->operands.v[0]);
	int r;

	objects_done(objects);
	*objects = (struct objects){ 0 };
	r = objects_read(line, objects);
	if (r == EXIT_OK && !database_find(objects, line->operands.v[0], ret))
		return command_failed(line, EXIT_NO_OBJECT, what,
				      "there is none of this name; see cluster database status");
	return r;
}

int database_need_primary(const struct cmdline *line, const char *verb, const struct database_view *db)
{
	_cleanup_free_ char *what = xasprintf("%s database %s", verb, db->config->name);

	return db->primary ? EXIT_OK
			   : command_failed(line, EXIT_STATE, what,
					    "it has no primary; see cluster database status");
}

int database_named_node(const struct cmdline *line, const char *verb, const struct objects *objects,
			const struct database_view *db, const char **ret)
{
	const struct node_status *named = node_find(&objects->status->nodes, cmdline_get(line, 'n'));
	_cleanup_free_ char *what = xasprintf("%s database %s", verb, db->config->name);
	_cleanup_free_ char *why =
		xasprintf("%s is none of its nodes: %s", cmdline_get(line, 'n'),
			  group_prop(group_config(objects, db->config->group), "Nodelist"));

	if (!named || !FIND(db->instances->nodes, node, named->name))
		return command_failed(line, EXIT_NO_OBJECT, what, why);
	*ret = named->name;
	return EXIT_OK;
}

static int refuse_removal(const struct cmdline *line, const char *kind, const char *name,
			  const struct database_view *db)
{
	_cleanup_free_ char *what = xasprintf("%s %s", kind, name);
	_cleanup_free_ char *why =
		xasprintf("database %s needs it; to remove the database: cluster database remove %s",
			  db->config->name, db->config->name);

	return command_failed(line, EXIT_STATE, what, why);
}

static bool has_group(const struct group_config_list *groups, const char *name)
{
	return FIND(*groups, name, name);
}

int database_check_removal(const struct cmdline *line, const struct objects *objects,
			   const struct group_config_list *groups)
{
	_cleanup_list_ struct resource_config_list resources = objects_resources(objects);
	struct database_view db;

	FOR_ALL(rs, resources) {
		const char *readers, *needed, *role;

		if (!*resource_prop(rs, "Role")->value || !database_find(objects, rs->name, &db))
			continue;
		readers = database_readers_group(&db);
		role = db.role_config->group;
		if (has_group(groups, rs->group))
			needed = has_group(groups, role) ? NULL : rs->group;
		else
			needed = has_group(groups, role) ? role : has_group(groups, readers) ? readers : NULL;
		if (needed)
			return refuse_removal(line, "delete resource group", needed, &db);
	}
	return EXIT_OK;
}

int database_check_resource_removal(const struct cmdline *line, const struct objects *objects,
				    const struct strlist *names)
{
	struct database_view db;

	FOR_ALL(name, *names) {
		const char *instances = stored_property(resource_config(objects, name), "Instances");
		bool is_part = database_find(objects, name, &db) ||
			       (database_find(objects, instances, &db) && streq(db.role_config->name, name));

		if (is_part &&
		    strlist_has(names, db.config->name) != strlist_has(names, db.role_config->name))
			return refuse_removal(line, "delete resource", name, &db);
	}
	return EXIT_OK;
}

int database_check_service_removal(const struct cmdline *line, const struct objects *objects,
				   const char *service, const char *group)
{
	_cleanup_list_ struct resource_config_list resources = objects_resources(objects);
	_cleanup_free_ char *what = xasprintf("remove service %s", service), *why = NULL;
	struct database_view db;

	FOR_ALL(rs, resources) {
		if (!database_find(objects, rs->name, &db) ||
		    !(streq(group, db.role_config->group) || streq(group, rs->group) ||
		      streq(group, database_readers_group(&db)) || streq(group, database_pooler(&db)->group)))
			continue;
		why = xasprintf("it is %sa replicated database; use: cluster database remove %s",
				streq(service, rs->name) ? "" : "a part of ", rs->name);
		return command_failed(line, EXIT_STATE, what, why);
	}
	return EXIT_OK;
}
