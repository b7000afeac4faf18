/* cluster service: creates a highly available service with one command line, and removes it again.  Runs the commands that an administrator would
 * use, and prints them. */
#include <errno.h>
#include <stdio.h>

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

bool service_is_unit(const struct service *s)
{
	return service_type_is_unit(s->type);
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
		if (resource_is_service(rs) && !streq(rs->name, s->name)) {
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
	if (cmdline_has(line, OPT_STANDBY) && cmdline_has(line, OPT_PROBE))
		service_warn_of_probe(line, cmdline_get(line, OPT_PROBE), s->address);
	if (s->host)
		return cmdline_has(line, '5') && adding ? check_dry_run(line, objects->status->self, what) : EXIT_OK;
	if ((FIND(objects->config->groups, name, s->group) != NULL) == adding)
		return command_failed(line, adding ? EXIT_EXISTS : EXIT_NO_OBJECT, what, why);
	if (!adding)
		return database_check_service_removal(line, objects, s->name, s->group) ?: check_no_guest(line, objects, s, what);
	return cmdline_has(line, '5') ? check_dry_run(line, objects->status->self, what) : EXIT_OK;
}

int service_add_steps(const struct cmdline *line, const struct objects *objects, const struct service *s)
{
	struct service_choice choice = service_choice_read(line);
	_cleanup_(service_facts_done) struct service_facts facts = service_facts_read(objects, &choice, s->host, &s->data);
	struct service_plan plan = { 0 };

	choice.data = s->data.all; /* in its canonical form */
	facts.lacks_data = s->is_trial;
	facts.only_logs = s->only_logs;
	facts.can_limit_outage = service_can_limit_outage(line, objects, s->type);
	service_plan_make(&choice, &facts, &plan);
	steps_begin(line);
	return step_plan(line, objects, &plan);
}

/* Sets host and group, for a service that joins another or has joined one. */
static int find_host(const struct cmdline *line, const struct objects *objects, bool adding, struct service *s)
{
	static const char own[] = { OPT_ADDRESS, OPT_HEALTH_PORT, OPT_DATA, OPT_SIZE, 'S', 'n' };
	_cleanup_free_ char *what = xasprintf("add service %s", s->name);
	int r = EXIT_OK;

	for (size_t i = 0; i < ARRAY_SIZE(own) && cmdline_has(line, OPT_WITH); i++)
		if (cmdline_has(line, own[i]))
			return command_usage(line, "--with shares the nodes, the address and the storage of the other service; leave out --%s",
					     option_find(line->command, own[i])->name);
	if (cmdline_has(line, OPT_WITH))
		r = service_find(line, what, objects, cmdline_get(line, OPT_WITH), &s->host);
	else if (!adding && service_has_joined(resource_config(objects, s->name)))
		s->host = resource_config(objects, s->name);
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
	_cleanup_free_ char *group = service_group_name(name, SERVICE_GROUP);
	_cleanup_free_ char *address_group = service_group_name(name, SERVICE_ADDRESS_GROUP);
	_cleanup_free_ char *health_group = service_group_name(name, SERVICE_HEALTH_GROUP);
	struct service s = { .name = name, .address = cmdline_get(line, '3'), .scalable = cmdline_has(line, 'S'), .group = group,
			     .address_group = address_group, .health_group = health_group,
			     .type = cmdline_has(line, 't') ? cmdline_get(line, 't') : GENERIC_TYPE };
	struct service_choice choice = service_choice_read(line);
	struct objects objects = { 0 };
	int r;

	if (service_choice_fault(&choice))
		return command_usage(line, "%s", service_choice_fault(&choice));
	r = client_options_check(line) ?: objects_read(line, &objects) ?: find_host(line, &objects, adding, &s);
	if (r == EXIT_OK && !adding)
		find_groups(&objects, &s);
	if (r == EXIT_OK)
		r = check_service(line, &objects, &s, adding);
	if (r == EXIT_OK && adding)
		r = service_add_run(line, &objects, &s);
	else if (r == EXIT_OK)
		r = service_remove_run(line, &objects, &s);
	if (r == EXIT_OK && adding)
		service_review_files(line);
	service_data_done(&s.data);
	objects_done(&objects);
	return r;
}

int cluster_service_add(const struct cmdline *line)    { return run_steps(line, true); }
int cluster_service_remove(const struct cmdline *line) { return run_steps(line, false); }
