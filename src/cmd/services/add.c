/* cluster service: creates a highly available service with one command line, and removes it again.  Runs the commands that an administrator would
 * use, and prints them. */
#include <errno.h>
#include <stdio.h>

#include "base/type_name.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/common/objects.h"
#include "cmd/databases/database.h"
#include "cmd/groups/address_check.h"
#include "cmd/groups/client_steps.h"
#include "cmd/groups/steps.h"
#include "cmd/jobs/job.h"
#include "cmd/services/add.h"
#include "core/rgm/rt.h"

#define GENERIC_TYPE "SUNW.gds"

/* A scalable service without an address only runs on several nodes; a load balancer distributes its clients. */
static bool is_shared(const struct service *s) { return s->scalable && s->address; }

bool service_is_unit(const struct service *s)
{
	_cleanup_free_ char *type = type_name_canonical(s->type);

	return type_name_after(type, VENDOR_SYSTEMD);
}

/* drains: the objects of the cluster, if the group has clients to wait for; else NULL. */
static int make_a_group(const struct cmdline *line, const char *command, const char *group, const char *usual_nodes, const struct objects *drains,
			bool has_files)
{
	const char *nodes = cmdline_get(line, 'n') ?: usual_nodes;
	struct strlist words = { 0 };

	step_words(&words, command);
	if (drains)
		step_drain(&words, drains);
	if (has_files)
		service_files_words(line, false, &words);
	if (nodes) {
		strlist_add(&words, "-n");
		strlist_add(&words, nodes);
	}
	strlist_add(&words, group);
	return step_run(line, &words);
}

static int make_group(const struct cmdline *line, const struct objects *drains, const struct service *s)
{
	_cleanup_free_ char *command = is_shared(s) ? xasprintf("clresourcegroup create -S -p RG_dependencies=%s", s->address_group)
						    : xstrdup(s->scalable ? "clresourcegroup create -S" : "clresourcegroup create");

	return make_a_group(line, command, s->group, s->data.nodes, drains, true);
}

/* The group exists, so it only gets the further files. */
static int join_group(const struct cmdline *line, const struct service *s)
{
	struct strlist words = { 0 };

	if (!cmdline_has(line, OPT_FILES) && !cmdline_has(line, OPT_EXCLUDE))
		return 0;
	step_words(&words, "clresourcegroup set");
	service_files_words(line, true, &words);
	strlist_add(&words, s->group);
	return step_run(line, &words);
}

static int make_address_group(const struct cmdline *line, const struct service *s)
{
	return make_a_group(line, "clresourcegroup create", s->address_group, NULL, NULL, false);
}

static int make_shared_address(const struct cmdline *line, const struct service *s)
{
	struct strlist words = { 0 };

	step_words(&words, "clressharedaddress create -g");
	strlist_add(&words, s->address_group);
	strlist_add(&words, "-h");
	strlist_add(&words, s->address);
	strlist_add(&words, s->ip);
	return step_run(line, &words);
}

static int make_application(const struct cmdline *line, const struct objects *objects, const struct service *s)
{
	const char *ip = s->host ? service_address(objects, s->host)->name : s->address ? s->ip : "";
	_cleanup_free_ char *ports = cmdline_has(line, OPT_PORT) ? service_port_list(line, *ip) : NULL;
	_cleanup_free_ char *mark = s->host ? xasprintf(JOINED_MARK "%s", s->host->name) : NULL;
	_cleanup_free_ char *needed = service_dependencies(line, objects, s->scalable ? "" : ip);
	const struct strlist *more = &line->values['p'];
	struct strlist words = { 0 };

	step_words(&words, "clresource create -g");
	strlist_add(&words, s->group);
	strlist_add(&words, "-t");
	strlist_add(&words, s->type);
	if (is_shared(s))
		step_property(&words, "Scalable", "TRUE");
	if (mark)
		step_property(&words, "R_description", mark);
	if (s->only_logs)
		step_property(&words, "Failover_mode", "LOG_ONLY");
	if (*ip && s->scalable)
		step_property(&words, "Network_resources_used", ip);
	if (*needed)
		step_property(&words, "Resource_dependencies", needed);
	if (ports)
		step_property(&words, "Port_list", ports);
	else if (!cmdline_has(line, 't'))
		step_property(&words, "Network_aware", "FALSE");
	if (s->data.directory && !s->is_trial)
		step_property(&words, "Resource_dependencies_offline_restart", s->storage);
	else if (s->data.directory && service_is_unit(s))
		step_property(&words, "Local_files", s->data.directory);
	service_program_words(line, s->is_trial ? s->data.directory : NULL, &words);
	service_health_words(line, objects, s->type, &words);
	for (size_t i = 0; i < more->n; i++) {
		strlist_add(&words, "-p");
		strlist_add(&words, more->v[i]);
	}
	strlist_add(&words, s->name);
	return step_run(line, &words);
}

/* What this node can tell without Validate, which not every user may run. */
static int check_dry_run(const struct cmdline *line, const char *self, const char *what)
{
	const char *command = cmdline_has(line, OPT_RUN) ? cmdline_get(line, OPT_RUN) : "";
	_cleanup_free_ char *ports = cmdline_has(line, OPT_PORT) ? service_port_list(line, cmdline_has(line, OPT_ADDRESS)) : NULL, *canonical = NULL;
	_cleanup_free_ char *program = xstrndup(command, strcspn(command, " \t;&|<>"));
	_cleanup_(strlist_done) struct strlist hosts = { 0 };
	bool runs_here = steps_use_node(line, self);
	struct err err = { 0 };

	if (ports)
		(void)prop_check(resource_prop_find("Port_list"), ports, &canonical, &err);
	if (!err.code && runs_here && *program == '/' && !strpbrk(program, "$%*\\'\"") && access(program, X_OK) < 0 &&
	    (errno != EACCES || geteuid() == 0))         /* root will run it */
		(void)err_set(&err, -ENOENT, "this node has no program %s", program);
	if (cmdline_has(line, '3'))
		strlist_split(&hosts, cmdline_get(line, '3'), ",");
	for (size_t i = 0; i < hosts.n && !err.code; i++)
		(void)address_check(hosts.v[i], runs_here && !cmdline_has(line, OPT_ROUTED), &err);
	return err.code ? command_failed(line, EXIT_INVALID, what, err.text) : EXIT_OK;
}

/* The removal of a group would also end the services that have joined it. */
static int check_no_guest(const struct cmdline *line, const struct objects *objects, const struct service *s, const char *what)
{
	FOR_ALL(rs, group_config(objects, s->group)->resources)
		if (resource_is_service(objects, rs) && !streq(rs->name, s->name)) {
			_cleanup_free_ char *why = xasprintf("%s runs with it; first run: cluster service remove %s", rs->name, rs->name);

			return command_failed(line, EXIT_STATE, what, why);
		}
	return job_check_removal(line, objects, s->group, what);
}

/* Checks the arguments before the first step runs. */
static int check_service(const struct cmdline *line, const struct objects *objects, const struct service *s, bool adding)
{
	_cleanup_free_ char *what = xasprintf("%s service %s", adding ? "add" : "remove", s->name);
	_cleanup_free_ char *why = xasprintf("%s resource group %s", adding ? "there is already a" : "there is no", s->group);
	int r;

	if (client_need_current(line, what, objects->status) != EXIT_OK)
		return EXIT_NOT_MEMBER;
	r = service_needs_check(line, objects, what);
	if (r != EXIT_OK)
		return r;
	if (s->host)
		return cmdline_has(line, '5') && adding ? check_dry_run(line, objects->status->self, what) : EXIT_OK;
	if ((FIND(objects->config->groups, name, s->group) != NULL) == adding)
		return command_failed(line, adding ? EXIT_EXISTS : EXIT_NO_OBJECT, what, why);
	if (!adding)
		return database_check_service_removal(line, objects, s->name, s->group) ?: check_no_guest(line, objects, s, what);
	return cmdline_has(line, '5') ? check_dry_run(line, objects->status->self, what) : EXIT_OK;
}

/* A group of their own, because each node answers them. */
static int make_health_checks(const struct cmdline *line, const struct objects *objects, const struct service *s)
{
	int code;

	if (!cmdline_has(line, OPT_HEALTH_PORT))
		return 0;
	code = make_a_group(line, "clresourcegroup create -S", s->health_group, s->data.nodes, NULL, false)
	       ?: step_health_check(line, objects, s->name, s->health_group);
	if (!code)
		step_online(line, s->health_group);
	return code;
}

int service_add_steps(const struct cmdline *line, const struct objects *objects, const struct service *s)
{
	bool has_clients = s->address || cmdline_has(line, OPT_PORT) || cmdline_has(line, OPT_HEALTH_PORT);
	int code;

	steps_begin(line);
	code = step_register(line, objects, s->type);
	if (s->host)
		return code ?: join_group(line, s) ?: make_application(line, objects, s);
	if (is_shared(s))
		code = code ?: make_address_group(line, s) ?: make_shared_address(line, s);
	if (is_shared(s) && !code)
		step_online(line, s->address_group);
	code = code ?: make_group(line, has_clients ? objects : NULL, s);
	if (has_clients && !s->scalable)
		code = code ?: step_address(line, objects, s->name, s->group);
	if (s->data.directory && !s->is_trial)
		code = code ?: step_storage(line, objects, &s->data, s->group, s->storage);
	code = code ?: make_application(line, objects, s);
	if (!code)
		step_online(line, s->group);
	return code ?: make_health_checks(line, objects, s);
}

/* Sets host and group, for a service that joins another or has joined one. */
static int find_host(const struct cmdline *line, const struct objects *objects, bool adding, struct service *s)
{
	static const char own[] = { OPT_ADDRESS, OPT_HEALTH_PORT, OPT_DATA, 'S', 'n' };
	_cleanup_free_ char *what = xasprintf("add service %s", s->name);
	int r = EXIT_OK;

	for (size_t i = 0; i < ARRAY_SIZE(own) && cmdline_has(line, OPT_WITH); i++)
		if (cmdline_has(line, own[i]))
			return command_usage(line, "--with shares the nodes, the address and the storage of the other service; leave out --%s",
					     option_find(line->command, own[i])->name);
	if (cmdline_has(line, OPT_WITH))
		r = service_find(line, what, objects, cmdline_get(line, OPT_WITH), &s->host);
	else if (!adding && service_has_joined(objects, resource_config(objects, s->name)))
		s->host = resource_config(objects, s->name);
	if (r == EXIT_OK && s->host && adding && streq(group_prop(group_config(objects, s->host->group), "RG_mode"), "Scalable"))
		return command_usage(line, "%s is scalable, so no service can join it", s->host->name);
	if (r == EXIT_OK && s->host)
		s->group = s->host->group;
	return r;
}

/* An address in a group with other resources stays. */
static void find_groups(const struct objects *objects, struct service *s)
{
	const struct resource_config *program = service_part(objects, s->name, PART_PROGRAM), *health = service_part(objects, s->name, PART_HEALTH);
	const struct resource_config *address = service_part(objects, s->name, PART_ADDRESS);

	if (program->json)
		s->group = program->group;
	if (health->has.service && !streq(health->group, s->group))
		s->health_group = health->group;
	if (address->has.service && !streq(address->group, s->group) && group_config(objects, address->group)->resources.n == 1)
		s->address_group = address->group;
}

static int run_steps(const struct cmdline *line, bool adding)
{
	const char *name = line->operands.v[0];
	_cleanup_free_ char *group = service_group_name(name, SERVICE_GROUP), *ip = service_part_name(name, PART_ADDRESS);
	_cleanup_free_ char *address_group = service_group_name(name, SERVICE_ADDRESS_GROUP), *storage = service_part_name(name, PART_STORAGE);
	_cleanup_free_ char *health_group = service_group_name(name, SERVICE_HEALTH_GROUP);
	struct service s = { .name = name, .address = cmdline_get(line, '3'), .scalable = cmdline_has(line, 'S'), .group = group, .ip = ip,
			     .address_group = address_group, .health_group = health_group, .storage = storage,
			     .type = cmdline_has(line, 't') ? cmdline_get(line, 't') : GENERIC_TYPE };
	struct objects objects = { 0 };
	int r;

	if (s.address && !cmdline_has(line, OPT_PORT) && (s.scalable || !(service_is_unit(&s) || cmdline_has(line, OPT_PROBE))))
		return command_usage(line, "--address needs --port");
	if (s.scalable && !s.address && !cmdline_has(line, OPT_HEALTH_PORT))
		return command_usage(line, "--scalable needs --address and --port, or --health-port for a load balancer");
	if (s.scalable && cmdline_has(line, OPT_ROUTED))
		return command_usage(line, "the address of a scalable service cannot be routed; use --health-port and a load balancer");
	r = client_options_check(line) ?: objects_read(line, &objects) ?: find_host(line, &objects, adding, &s);
	if (r == EXIT_OK && !adding)
		find_groups(&objects, &s);
	if (r == EXIT_OK)
		r = check_service(line, &objects, &s, adding);
	if (r == EXIT_OK && adding)
		r = service_add_run(line, &objects, &s);
	else if (r == EXIT_OK)
		r = service_remove_run(line, &objects, &s);
	service_data_done(&s.data);
	objects_done(&objects);
	return r;
}

int cluster_service_add(const struct cmdline *line)    { return run_steps(line, true); }
int cluster_service_remove(const struct cmdline *line) { return run_steps(line, false); }
