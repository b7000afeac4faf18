/* cluster service: creates a highly available service with one command line, and removes it again.  Runs the commands that an administrator would
 * use, and prints them. */
#include <errno.h>
#include <stdio.h>

#include "base/json.h"
#include "base/neighbours.h"
#include "base/type_name.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/common/objects.h"
#include "cmd/databases/database.h"
#include "cmd/groups/address_check.h"
#include "cmd/groups/client_steps.h"
#include "cmd/groups/job.h"
#include "cmd/groups/service.h"
#include "cmd/groups/steps.h"
#include "core/rgm/rt.h"

#define GENERIC_TYPE "SUNW.gds"

struct service {
	const char *name, *address, *type;
	bool        scalable;
	const char *group, *ip;         /* names of the group and the address resource */
	char       *address_group;      /* that of the address, if the service is scalable */
	char       *health_group, *storage;
	struct service_data data;
	const struct resource_config *host;     /* the service of --with; else NULL */
	bool        is_trial;           /* leave out the storage, which does not exist yet */
};

/* A scalable service without an address only runs on several nodes; a load balancer distributes its clients. */
static bool is_shared(const struct service *s) { return s->scalable && s->address; }

static bool is_unit(const struct service *s)
{
	_cleanup_free_ char *type = type_name_canonical(s->type);

	return type_name_after(type, VENDOR_SYSTEMD);
}

/* The first start of a service that joins must not take the group of the other one away. */
static bool is_on_trial(const struct cmdline *line, const struct service *s)
{
	return s->host && !service_sets_property(line, "Failover_mode") && (!cmdline_has(line, 't') || is_unit(s));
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
	if (is_on_trial(line, s))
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
	else if (s->data.directory && is_unit(s))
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
		if (service_has_joined(rs)) {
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

static int collect_steps(const struct cmdline *line, const struct objects *objects, const struct service *s)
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

/* A dry run of all that does not need the data, before a disk is formatted.  A type of a server reads its files in Validate. */
static int try_without_data(const struct cmdline *line, const struct objects *objects, const struct service *s)
{
	struct batch batch = { .is_trial = true };
	struct cmdline trial = *line;
	struct service without = *s;
	int code;

	trial.batch = &batch;
	trial.count[OPT_SHOW_ONLY] = 1;
	without.is_trial = true;
	code = collect_steps(&trial, objects, &without);
	if (code || !cmdline_has(line, 't') || is_unit(s))
		code = steps_end(&trial, code);
	batch_done(&batch);
	return code;
}

static int make_storage(const struct cmdline *line, const struct objects *objects, const struct service *s)
{
	int code = try_without_data(line, objects, s);

	if (!code && (code = step_device_group(line, &s->data)))
		code += EXIT_NUMBER;
	if (code && !cmdline_has(line, OPT_SHOW_ONLY))
		(void)fputs("Nothing was changed.\n", stderr);
	return code;
}

static void tell_outcome(const struct cmdline *line, const struct service *s, int code)
{
	if (code && line->batch->changed)
		(void)fprintf(stderr, "The service is configured, but it does not run.  See: clresource status -v -g %s, and: "
				      "cluster service log %s.  "
				      "Fix the problem, then run: clresourcegroup online %s; or remove the service: cluster service remove %s.\n",
			      s->group, s->name, s->group, s->name);
	else if (code && s->data.disks)
		(void)fprintf(stderr, "Only the device group %s stays, with a copy of %s.  The corrected command will use it.\n",
			      s->data.device_group, s->data.directory);
	else if (!code && cmdline_has(line, OPT_RUN) && !s->data.directory && !s->scalable && !s->host && isatty(STDERR_FILENO))
		command_note(line, "Files that the program writes stay on their node.  To move them, use cluster service set --data");
}

/* The configuration does not say on which addresses a program listens. */
static void warn_of_same_port(const struct cmdline *line, const struct service *s)
{
	const struct resource_config *other = NULL;
	struct objects now = { 0 };

	if (objects_read(line, &now) == EXIT_OK)
		FOR_ALL(rs, group_config(&now, s->group)->resources)
			if (streq(rs->name, s->name) && !neighbour_has_known_addresses(&NEIGHBOUR_OF(rs)))
				other = neighbour_with_port(now.config, &NEIGHBOUR_OF(rs));
	if (other)
		command_note(line, "%s has the same port as %s.  They can share a node only if each listens on its own address.  "
			     "Otherwise change the port, or keep them apart: clrg set -p RG_affinities+=--%s %s",
			     s->name, other->name, other->group, s->group);
	objects_done(&now);
}

/* code: of the first start of the service that joins. */
static int end_trial(const struct cmdline *line, const struct service *s, int code)
{
	if (!code)
		return step_exit(step_on(line, "clresource set -p Failover_mode=SOFT", s->name));
	if (!line->batch->changed)
		return code;
	(void)cluster_service_log(line);
	if (step_on(line, "clresource delete -F", s->name) == 0)
		(void)fprintf(stderr, "It did not start, so it was removed again; %s goes on.\n", s->host->name);
	return code;
}

static int add(const struct cmdline *line, const struct objects *objects, struct service *s)
{
	_cleanup_free_ char *type = type_name_canonical(s->type);
	int code = service_program_check(line, objects, type) ?: service_data_plan(line, objects, &s->data);

	code = code ?: service_container_check(line) ?: s->host ? EXIT_OK : service_forget_sync(line, objects, s->group);
	code = code ?: service_refresh_type(line, objects, type) ?: s->data.disks ? make_storage(line, objects, s) : EXIT_OK;
	if (code)
		return code;
	code = collect_steps(line, objects, s);
	if (s->data.disks && cmdline_has(line, OPT_SHOW_ONLY)) {        /* the cluster would miss the device group */
		batch_done(line->batch);
		return step_exit(code);
	}
	code = steps_end(line, code);
	if (is_on_trial(line, s))
		return end_trial(line, s, code);
	tell_outcome(line, s, code);
	if ((!code || line->batch->changed) && cmdline_has(line, OPT_PORT))
		warn_of_same_port(line, s);
	return code;
}

/* A service with a wrong port starts for minutes on each node.  Its removal would wait for that, and so would all later changes.  Both requests
 * go at once, because a kill alone is followed by the next start.  If they fail, the removal says why. */
int service_end_start(const struct cmdline *line, const struct objects *objects, const char *group)
{
	_cleanup_(requests_done) struct requests both = { 0 };

	if (cmdline_has(line, OPT_SHOW_ONLY) || !FIND(group_status(objects, group)->nodes, state, "PENDING_ONLINE"))
		return EXIT_OK;
	requests_add(&both, ju_pack("{ss,ss}", "op", "group_offline", "rg", group), "take %s offline", group);
	requests_add(&both, ju_pack("{ss,ss,sb}", "op", "group_quiesce", "rg", group, "kill", true), "end the start of %s", group);
	return requests_send(line, &both);
}

static int remove_groups(const struct cmdline *line, const struct objects *objects, const struct service *s)
{
	const struct group_config *health = group_config(objects, s->health_group);
	bool is_ours = health->resources.n == 1 && type_fits(health->resources.v[0]->type, HEALTH_CHECK_TYPE);
	const char *groups[] = { is_ours ? health->name : "", s->group, group_config(objects, s->address_group)->name, NULL };
	int code = service_end_start(line, objects, s->group) ?: steps_delete_groups(line, objects, groups);

	if (!code && !cmdline_has(line, OPT_SHOW_ONLY))
		service_data_tell_kept(line, objects, s->group);
	return code;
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
	else if (!adding && service_has_joined(resource_config(objects, s->name)))
		s->host = resource_config(objects, s->name);
	if (r == EXIT_OK && s->host && adding && streq(group_prop(group_config(objects, s->host->group), "RG_mode"), "Scalable"))
		return command_usage(line, "%s is scalable, so no service can join it", s->host->name);
	if (r == EXIT_OK && s->host)
		s->group = s->host->group;
	return r;
}

static int run_steps(const struct cmdline *line, bool adding)
{
	const char *name = line->operands.v[0];
	_cleanup_free_ char *group = xasprintf("%s-rg", name), *ip = xasprintf("%s-ip", name), *address_group = xasprintf("%s-sa-rg", name);
	_cleanup_free_ char *health_group = xasprintf("%s-health-rg", name), *storage = xasprintf("%s-fs", name);
	struct service s = { .name = name, .address = cmdline_get(line, '3'), .scalable = cmdline_has(line, 'S'), .group = group, .ip = ip,
			     .address_group = address_group, .health_group = health_group, .storage = storage,
			     .type = cmdline_has(line, 't') ? cmdline_get(line, 't') : GENERIC_TYPE };
	struct objects objects = { 0 };
	int r;

	if (s.address && !cmdline_has(line, OPT_PORT) && (s.scalable || !(is_unit(&s) || cmdline_has(line, OPT_PROBE))))
		return command_usage(line, "--address needs --port");
	if (s.scalable && !s.address && !cmdline_has(line, OPT_HEALTH_PORT))
		return command_usage(line, "--scalable needs --address and --port, or --health-port for a load balancer");
	if (s.scalable && cmdline_has(line, OPT_ROUTED))
		return command_usage(line, "the address of a scalable service cannot be routed; use --health-port and a load balancer");
	r = client_options_check(line) ?: objects_read(line, &objects) ?: find_host(line, &objects, adding, &s);
	if (r == EXIT_OK)
		r = check_service(line, &objects, &s, adding);
	if (r == EXIT_OK && adding)
		r = add(line, &objects, &s);
	else if (r == EXIT_OK)
		r = s.host ? step_exit(step_on(line, "clresource delete -F", name)) : remove_groups(line, &objects, &s);
	service_data_done(&s.data);
	objects_done(&objects);
	return r;
}

int cluster_service_add(const struct cmdline *line)    { return run_steps(line, true); }
int cluster_service_remove(const struct cmdline *line) { return run_steps(line, false); }
