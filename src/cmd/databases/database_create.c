/* cluster database create and remove: run the commands that an administrator would use, and print them. */
#include <stdio.h>

#include "cmd/common/client.h"
#include "cmd/common/dialogue.h"
#include "cmd/common/view.h"
#include "cmd/databases/backup.h"
#include "cmd/databases/operation.h"
#include "cmd/databases/pooler.h"
#include "cmd/groups/address_check.h"
#include "cmd/groups/client_steps.h"
#include "cmd/groups/steps.h"
#include "cmd/jobs/job.h"
#include "core/rgm/rt_impl.h"
#include "databases/core/settings.h"

enum { OPT_PORT = '4', OPT_READERS = '6', OPT_ADOPT = '8', OPT_EMPTY_UNLOGGED = 'U' };

struct plan {
	const struct cmdline *line;
	const struct objects *objects;
	const struct engine_profile *engine;
	const char *name, *first;
	char *group, *instances_group, *readers_group, *pooler_group, *role, *address, *readers_address;
	char *nodes, *settings, *setting_files, *access;
	struct strlist secrets; /* options of clresource */
	size_t node_count;
};

static void plan_init(struct plan *p, const struct cmdline *line, const struct objects *objects)
{
	const char *name = line->operands.v[0];

	*p = (struct plan){ .line = line,
			    .objects = objects,
			    .engine = engines[0],
			    .name = name,
			    .group = xasprintf("%s-rg", name),
			    .instances_group = xasprintf("%s-instances-rg", name),
			    .readers_group = xasprintf("%s-readers-rg", name),
			    .pooler_group = xasprintf("%s-pooler-rg", name),
			    .role = xasprintf("%s-primary", name),
			    .address = xasprintf("%s-ip", name),
			    .readers_address = xasprintf("%s-readers-ip", name) };
}

static void plan_done(struct plan *p)
{
	free(p->group);
	free(p->instances_group);
	free(p->readers_group);
	free(p->pooler_group);
	free(p->role);
	free(p->address);
	free(p->readers_address);
	free(p->nodes);
	free(p->settings);
	free(p->setting_files);
	free(p->access);
	strlist_done(&p->secrets);
}

/* ---- checks before the first step ---- */

static int choose_nodes(struct plan *p, const struct status_reply *status, const char *what)
{
	_cleanup_(strlist_done) struct strlist given = { 0 }, nodes = { 0 };
	const char *adopted = cmdline_get(p->line, OPT_ADOPT);
	struct err err = { 0 };

	if (cmdline_has(p->line, 'n') && cmdline_list(p->line, 'n', &given) < 0)
		return EXIT_USAGE;
	FOR_ALL(node, status->nodes)
		if (!cmdline_has(p->line, 'n'))
			strlist_add(&given, node->name);
	FOR_ALL(name, given) {
		const struct node_status *node = node_find(&status->nodes, name);
		_cleanup_free_ char *why =
			xasprintf(node ? "%s is not a member now; start it, or leave it out with -n"
				       : "there is no node %s; clnode list shows them",
				  name);

		if (!node || !node->member)
			return command_failed(p->line, node ? EXIT_STATE : EXIT_NO_OBJECT, what, why);
		if (strlist_has(&nodes, node->name)) {
			text_printf(err.text, sizeof err.text, "-n names %s twice; name each node once",
				    node->name);
			return command_failed(p->line, EXIT_INVALID, what, err.text);
		}
		if (adopted ? node == node_find(&status->nodes, adopted) : !p->first)
			p->first = node->name;
		strlist_add(&nodes, node->name);
	}
	p->nodes = strlist_join(&nodes, ",");
	p->node_count = nodes.n;
	if (nodes.n < 2 && !p->line->batch->is_open) /* restore --into may make a single copy */
		return command_failed(p->line, EXIT_INVALID, what,
				      "a replicated database needs two nodes at least");
	if (p->first)
		return EXIT_OK;
	text_printf(err.text, sizeof err.text, "--adopt %s is none of its nodes: %s", adopted, p->nodes);
	return command_failed(p->line, EXIT_INVALID, what, err.text);
}

static int check_backups(struct plan *p, const char *what)
{
	const struct cmdline *line = p->line;
	_cleanup_free_ char *key_file = NULL;
	int r = EXIT_OK;

	if (cmdline_has(line, OPT_FROM_BACKUPS)) {
		if (cmdline_has(line, OPT_ADOPT) || cmdline_has(line, OPT_PEER) ||
		    database_line_sets(line, "Backup="))
			return command_usage(line,
					     "--from-backups names the source of the data and the place of "
					     "the backups; leave out --adopt, --follow and -p Backup");
		r = from_backups_check(line, what, p->name);
	}
	r = r ?: backup_prepare_set(line, &key_file) ?: backup_add_passphrase(line, &p->secrets);
	if (key_file)
		step_property(&p->secrets, "Backup_key_file", key_file);
	return r;
}

static int check_plan(struct plan *p, const struct objects *objects)
{
	const char *const groups[] = { p->group, p->instances_group, p->readers_group };
	const char *const hosts[] = { cmdline_get(p->line, OPT_ADDRESS), cmdline_get(p->line, OPT_READERS) };
	_cleanup_free_ char *what = xasprintf("create database %s", p->name);
	const char *kind = cmdline_get(p->line, 't') ?: engines[0]->name;
	bool runs_here = steps_use_node(p->line, objects->status->self);
	struct err err = { 0 };
	int r;

	assert(engines[0] && engines[1]);
	for (size_t i = 0; engines[i]; i++)
		if (strieq(engines[i]->name, kind))
			p->engine = engines[i];
	if (!strieq(p->engine->name, kind))
		return command_usage(p->line, "there is no kind of database \"%s\"; use %s or %s", kind,
				     engines[0]->name, engines[1]->name);
	if (!object_name_valid(p->name))
		return command_failed(
			p->line, EXIT_INVALID, what,
			name_cure(p->name, RGM_NAME_MAX,
				  "a name has letters, digits, - and _, and begins with a letter"));
	if (cmdline_has(p->line, OPT_ADOPT) && !cmdline_has(p->line, 'd'))
		return command_usage(p->line, "--adopt needs --data-dir, the directory of the database");
	if (cmdline_has(p->line, OPT_EMPTY_UNLOGGED) &&
	    (!cmdline_has(p->line, OPT_ADOPT) || !p->engine->has_unlogged_tables))
		return command_usage(p->line, "--empty-unlogged is only for --adopt of %s",
				     engines[0]->title);
	if (cmdline_has(p->line, OPT_PEER) && cmdline_has(p->line, OPT_ADOPT))
		return command_usage(p->line, "--follow copies the data of the peer; leave out --adopt");
	for (size_t i = 0; i < ARRAY_SIZE(groups); i++) {
		_cleanup_free_ char *why = xasprintf("there is already a resource group %s", groups[i]);

		if (*group_config(objects, groups[i])->name)
			return command_failed(p->line, EXIT_EXISTS, what, why);
	}
	for (size_t i = 0; i < ARRAY_SIZE(hosts) && cmdline_has(p->line, OPT_ONLY_PRINT); i++)
		if (hosts[i] &&
		    address_check(hosts[i], runs_here && (i > 0 || !cmdline_has(p->line, OPT_ROUTED)), &err) <
			    0)
			return command_failed(p->line, EXIT_INVALID, what, err.text);
	r = pooler_check(p->line, objects, p->engine) ?: choose_nodes(p, objects->status, what);
	r = r ?: database_settings(p->line, objects, &no_resource_config, &p->settings, &p->setting_files);
	r = r ?: database_access(p->line, p->engine, &p->access);
	return r ?: database_add_peer_login(p->line, p->engine, &p->secrets) ?: check_backups(p, what);
}

/* ---- the steps; each returns the exit code of its command ---- */

static int run_words(const struct plan *p, struct strlist *words, const char *name)
{
	strlist_add(words, name);
	return step_run(p->line, words);
}

static void add_option(struct strlist *words, const char *option, const char *value)
{
	strlist_add(words, option);
	strlist_add(words, value);
}

static int make_group(struct plan *p, struct strlist *words, const char *name)
{
	add_option(words, "-n", p->nodes);
	return run_words(p, words, name);
}

static int make_readers_address(const struct plan *p)
{
	struct strlist words = { 0 };

	step_words(&words, "clressharedaddress create");
	add_option(&words, "-g", p->readers_group);
	add_option(&words, "-h", cmdline_get(p->line, OPT_READERS));
	return run_words(p, &words, p->readers_address);
}

static int make_readers(struct plan *p)
{
	struct strlist words = { 0 };

	if (!cmdline_has(p->line, OPT_READERS))
		return 0;
	step_words(&words, "clresourcegroup create");
	return make_group(p, &words, p->readers_group) ?: make_readers_address(p);
}

static int make_instances_group(struct plan *p)
{
	_cleanup_free_ char *count = xasprintf("%zu", p->node_count);
	struct strlist words = { 0 };

	step_words(&words, "clresourcegroup create");
	step_property(&words, "RG_mode", "Scalable");
	step_property(&words, "Maximum_primaries", count);
	step_property(&words, "Desired_primaries", count);
	step_drain(&words);
	if (cmdline_has(p->line, OPT_READERS))
		step_property(&words, "RG_dependencies", p->readers_group);
	return make_group(p, &words, p->instances_group);
}

static bool names_no_clients(const struct plan *p)
{
	return !p->engine->lacks.access_rules && !p->access && !database_line_sets(p->line, "Clients=");
}

/* An adopted, restored or copied pg_hba.conf says who may log in. */
static bool leaves_clients_to_data(const struct plan *p)
{
	return (cmdline_has(p->line, OPT_ADOPT) || cmdline_has(p->line, OPT_FROM_BACKUPS) ||
		cmdline_has(p->line, OPT_PEER)) &&
	       names_no_clients(p);
}

/* Caller frees. */
static char *default_data_dir(const struct plan *p)
{
	const char *home = p->engine->rpm_home;

	if (home && access(home, F_OK) == 0 && access(p->engine->debian_home, F_OK) < 0)
		return xasprintf("%s/cluster/%s", home, p->name);
	return xasprintf("%s%s", p->engine->data_dir, p->name);
}

static int make_instances(struct plan *p)
{
	const struct cmdline *line = p->line;
	_cleanup_free_ char *dir =
		cmdline_has(line, 'd') ? xstrdup(cmdline_get(line, 'd')) : default_data_dir(p);
	_cleanup_free_ char *port = xasprintf("%s/tcp", cmdline_get(line, OPT_PORT) ?: "");
	struct strlist words = { 0 };

	while (strlen(dir) > 1 && text_ends_with(dir, "/"))
		dir[strlen(dir) - 1] = '\0';
	step_words(&words, "clresource create");
	add_option(&words, "-g", p->instances_group);
	add_option(&words, "-t", p->engine->type);
	step_property(&words, "Role", p->role);
	step_property(&words, "Data_dir", dir);
	if (cmdline_has(line, OPT_FROM_BACKUPS)) {
		_cleanup_free_ char *place = from_backups_place(line);

		step_property(&words, "Backup", place);
	} else {
		step_property(&words, "First_node", p->first);
	}
	if (cmdline_has(line, OPT_ADOPT))
		step_property(&words, "Adopt", "TRUE");
	if (cmdline_has(line, OPT_PEER))
		database_add_following(&words, cmdline_get(line, OPT_PEER));
	FOR_ALL(word, p->secrets)
		strlist_add(&words, word);
	if (!database_line_sets(line, "Wait_for="))
		step_property(&words, "Wait_for", "ENOUGH_REPLICAS");
	if (!database_line_sets(line, "Replication_tls="))
		database_add_default_tls(line, p->engine, p->settings, &words);
	if (cmdline_has(line, OPT_EMPTY_UNLOGGED))
		step_property(&words, "Empty_unlogged", "TRUE");
	if (leaves_clients_to_data(p) || (p->access && !database_line_sets(line, "Clients=")))
		step_property(&words, "Clients", "");
	if (p->access)
		step_property(&words, "Access_rules", p->access);
	if (cmdline_has(line, OPT_PORT))
		step_property(&words, "Port_list", port);
	if (p->settings && *p->settings)
		step_property(&words, "Settings", p->settings);
	if (p->setting_files)
		step_property(&words, "Setting_files", p->setting_files);
	if (cmdline_has(line, OPT_READERS)) {
		step_property(&words, "Scalable", "TRUE");
		step_property(&words, "Network_resources_used", p->readers_address);
	}
	pooler_add_property(line, &words);
	FOR_ALL(property, line->values['p'])
		add_option(&words, "-p", property);
	return run_words(p, &words, p->name);
}

static int make_role(struct plan *p)
{
	_cleanup_free_ char *affinity = xasprintf("++%s", p->instances_group);
	struct strlist words = { 0 };
	int code;

	step_words(&words, "clresourcegroup create -p Pingpong_interval=60");
	step_property(&words, "RG_affinities", affinity);
	step_drain(&words);
	code = make_group(p, &words, p->group) ?: step_address(p->line, p->objects, p->name, p->group);
	if (code)
		return code;
	step_words(&words, "clresource create -t " PRIMARY_TYPE);
	add_option(&words, "-g", p->group);
	step_property(&words, "Instances", p->name);
	step_property(&words, "Resource_dependencies", p->name);
	return run_words(p, &words, p->role);
}

static int make_pooler(const struct plan *p)
{
	const char *route_command =
		cmdline_has(p->line, OPT_ROUTED) ? cmdline_get(p->line, OPT_ROUTE_COMMAND) ?: "" : NULL;

	return pooler_collect_steps(p->line, p->objects,
				    &(struct pooler_plan){ p->name, p->nodes, p->first, route_command });
}

/* All groups but that of the role come online with the change. */
static int collect_steps(struct plan *p, const struct objects *objects)
{
	const char *const types[] = { p->engine->type, PRIMARY_TYPE };
	int code = 0;

	steps_begin(p->line);
	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (code == 0 && !types_fitting(objects, types[i]))
			code = step_on(p->line, "clresourcetype register", types[i]);
	code = code ?: make_readers(p) ?: make_instances_group(p) ?: make_instances(p) ?: make_role(p);
	code = code ?: step_health_check(p->line, objects, p->name, p->instances_group) ?: make_pooler(p);
	if (!code && cmdline_has(p->line, OPT_READERS))
		step_online(p->line, p->readers_group);
	if (!code)
		step_online(p->line, p->instances_group);
	return code;
}

/* The steps of the operation see no database in a dry run. */
static void print_start(const struct plan *p)
{
	bool empties = cmdline_has(p->line, OPT_ADOPT) && (cmdline_has(p->line, OPT_EMPTY_UNLOGGED) ||
							   database_line_sets(p->line, "Empty_unlogged="));
	_cleanup_free_ char *reset = xasprintf("clresource set -p First_node= -p Adopt=FALSE%s",
					       empties ? " -p Empty_unlogged=FALSE" : "");

	step_print(p->line, "clresourcegroup online -eM", p->group);
	step_print(p->line, reset, p->name);
}

/* The operation configures the database.  The check comes first, so that a refusal names its step. */
static int hand_over_change(struct plan *p, struct create_facts *facts)
{
	struct cmdline trial = *p->line;
	int r = step_exit(collect_steps(p, p->objects));

	facts->change = change_of_batch(p->line->batch);
	trial.count[OPT_SHOW_ONLY] = 1;
	r = change_end(&trial, r);
	if (r != EXIT_OK && !exit_is_hopeless(r))
		(void)fputs("Nothing was changed.\n", stderr);
	return r;
}

/* The operation of a removed database is in nobody's way.  One that is about to make this one is. */
static bool is_being_configured(const struct operation_status *last)
{
	const struct operation_kind *kind = operation_kind_find(last);

	return kind && kind->creates && operation_step_find(last) == kind->steps;
}

static int configure_and_start(struct plan *p, const struct cmdline *patient)
{
	const char *groups[] = { cmdline_has(p->line, OPT_POOLER) ? p->pooler_group : "", p->group,
				 p->instances_group,
				 cmdline_has(p->line, OPT_READERS) ? p->readers_group : "", NULL };
	bool has_started = false;
	bool is_from_backups = cmdline_has(p->line, OPT_FROM_BACKUPS);
	struct create_facts facts = { .node = p->first,
				      .title = p->engine->title,
				      .groups = { (char **)groups, ARRAY_SIZE(groups) - 1 } };
	struct operation_order order = { is_from_backups ? &operation_create_from_backups : &operation_create,
					 .facts = ORDER_FACTS(create_facts, &facts),
					 .ret_is_final = &has_started };
	_cleanup_(objects_done) struct objects now = { 0 };
	int r = hand_over_change(p, &facts) ?: objects_read(patient, &now);
	bool may_exist = r == EXIT_OK;

	if (is_from_backups)
		from_backups_add_facts(p->line, &facts);
	if (r == EXIT_OK) {
		order.replaces = !is_being_configured(operation_last(now.status, p->name));
		r = operation_carry_out(patient, &(struct operation_target){ now.status, p->name, p->name },
					&order, false);
	}
	json_decref(facts.change);
	strlist_done(&facts.given);
	if (may_exist && !has_started && (r == EXIT_TIMEOUT || exit_is_hopeless(r)))
		return EXIT_NUMBER + 1; /* as released */
	return r;
}

static void print_ready(const struct plan *p, const struct objects *now, const struct database_view *db)
{
	const char *address = cmdline_get(p->line, OPT_ADDRESS);

	(void)printf("Database %s is ready%s%s; its %s is %s.\n", p->name, address ? " at " : "",
		     address ?: "", database_follows(db) ? "standby leader" : "primary", p->first);
	if (database_follows(db))
		(void)printf("It is read-only until: cluster database promote %s\n", p->name);
	if (leaves_clients_to_data(p))
		(void)printf(
			"Only its own pg_hba.conf says who may log in.  To admit the networks of the nodes: "
			"cluster database set -p Clients=samenet %s\n",
			p->name);
	else if ((!address || cmdline_has(p->line, OPT_ROUTED)) && names_no_clients(p))
		(void)printf("Each node admits only clients of its own subnets.  To admit other IPv4 or IPv6 "
			     "networks: "
			     "cluster database set -p Clients=NETWORK/PREFIX %s\n",
			     p->name);
	backup_print_lack(db);
	database_print_connection_strings(now, db);
}

int cluster_database_create(const struct cmdline *line)
{
	const struct cmdline patient = cmdline_without_deadline(line);
	_cleanup_(objects_done) struct objects objects = { 0 }, now = { 0 };
	_cleanup_(plan_done) struct plan p;
	struct database_view db;
	int r;

	plan_init(&p, line, &objects);
	r = client_options_check(line) ?: objects_read(line, &objects) ?: check_plan(&p, &objects);
	if (r != EXIT_OK)
		return r;
	if (line->batch->is_open) /* restore --into collects the change */
		return EXIT_NUMBER + collect_steps(&p, &objects);
	if (cmdline_has(line, OPT_ONLY_PRINT)) {
		r = steps_end(line, collect_steps(&p, &objects));
		if (r == EXIT_OK && !cmdline_has(line, OPT_FROM_BACKUPS))
			print_start(&p);
		return r;
	}
	r = configure_and_start(&p, &patient) ?: database_read(&patient, "create", &now, &db);
	if (cmdline_has(line, OPT_FROM_BACKUPS))
		return r ?: from_backups_print_end(&patient, &db, p.first);
	if (r == EXIT_OK)
		print_ready(&p, &now, &db);
	return r ?: pooler_await(&patient);
}

/* Its properties and settings are in the configuration of the cluster, not in the data. */
static void print_adoption(const struct objects *objects, const struct database_view *db,
			   const struct plan *p)
{
	static const char *const given_otherwise[] = { "Role",		 "Data_dir", "First_node", "Adopt",
						       "Empty_unlogged", "Settings", "Follows",	   "Ticket",
						       "Handover",	 "Upgrade",  "Promotion",  "Pooler" };
	_cleanup_free_ char *health = xasprintf("%s-health", p->name);
	const struct resource_config *address = resource_config(objects, p->address);
	bool is_routed = strieq(resource_prop(address, "Routed")->value, "TRUE");
	const char *const options[][2] = {
		{ "--address", resource_prop(address, "HostnameList")->value },
		{ "--route-command", is_routed ? resource_prop(address, "Route_command")->value : "" },
		{ "--health-port", resource_prop(resource_config(objects, health), "Port")->value },
		{ "--readers",
		  resource_prop(resource_config(objects, p->readers_address), "HostnameList")->value },
		{ "--pooler", pooler_host(db) },
		{ "--adopt", db->primary ?: "NODE" },
		{ "--data-dir", resource_prop(db->config, "Data_dir")->value },
		{ "-n", group_prop(group_config(objects, db->config->group), "Nodelist") },
	};
	const char *ports = resource_prop(db->config, "Port_list")->value, *name;
	_cleanup_(strlist_done) struct strlist words = { 0 };
	_cleanup_json_ json_t *settings = NULL;
	json_t *value;

	step_words(&words, "cluster database create");
	if (database_engine(db) != engines[0])
		add_option(&words, "-t", database_engine(db)->name);
	for (size_t i = 0; i < ARRAY_SIZE(options); i++)
		if (*options[i][1])
			add_option(&words, options[i][0], options[i][1]);
	if (is_routed)
		strlist_add(&words, "--routed");
	strlist_add(&words, "--port");
	strlist_take(&words, xstrndup(ports, strcspn(ports, "/")));
	FOR_ALL(property, db->config->properties)
		if (property->extension && !IS_ONE_OF(property->name, given_otherwise))
			step_property(&words, property->name, property->value);
	(void)settings_parse(resource_prop(db->config, "Settings")->value, &settings, NULL);
	json_object_foreach(settings, name, value) {
		strlist_add(&words, "-s");
		strlist_take(&words, xasprintf("%s=%s", name, json_string_value(value)));
	}
	strlist_add(&words, p->name);
	(void)printf("To use them again with the same properties and settings, empty that directory on the "
		     "other nodes, and run:\n  ");
	dialogue_print(stdout, &words);
}

/* A removal that has failed may have left the instances without their role. */
static int find_remains(const struct cmdline *line, struct objects *objects, struct database_view *db)
{
	int r = objects_read(line, objects);

	if (r != EXIT_OK || database_find(objects, line->operands.v[0], db))
		return r;
	return engine_of_type(db->config->type) ? EXIT_OK : database_read(line, "remove", objects, db);
}

int cluster_database_remove(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(plan_done) struct plan p;
	_cleanup_free_ char *what = xasprintf("remove database %s", line->operands.v[0]);
	const char *role_group, *last;
	struct database_view db;
	int r = find_remains(line, &objects, &db);

	plan_init(&p, line, &objects);
	if (r != EXIT_OK)
		return r;
	role_group = *db.role_config->group ? db.role_config->group : group_config(&objects, p.group)->name;
	r = job_check_removal(line, &objects, role_group, what);
	r = r
		    ?: steps_delete_groups(
			       line, &objects,
			       (const char *[]){ pooler_own_group(&db), role_group, db.config->group,
						 *resource_config(&objects, p.readers_address)->name
							 ? p.readers_group
							 : "",
						 NULL });
	if (r != EXIT_OK || cmdline_has(line, OPT_ONLY_PRINT))
		return r;
	last = database_follows(&db) ? NULL : db.primary;
	(void)printf("The data stay in %s on each node%s%s.\n", resource_prop(db.config, "Data_dir")->value,
		     last ? "; the last primary was " : "", last ?: "");
	if (database_follows(&db))
		(void)printf("It was a follower.  To follow again, empty that directory on each node, and "
			     "use cluster database create --follow.\n");
	else if (*db.role_config->group)
		print_adoption(&objects, &db, &p);
	return EXIT_OK;
}
