/* The properties of the program of a service.  Pure. */
#include "api/dsdl/url_probe.h"
#include "base/type_name.h"
#include "cmd/agents/builder.h"
#include "cmd/agents/signame.h"
#include "cmd/agents/template.h"
#include "cmd/common/objects.h"
#include "cmd/services/plan.h"
#include "compat/foreign/foreign.h"
#include "core/rgm/files.h"
#include "storage/mount/table.h"

#define PROBE_S	       "10"
#define OUTAGE_LIMIT_S "45"

/* Without cgroups of its own the container stays in that of the resource, so it parks and ends with it.
 * --replace takes over the name after a crash. */
#define RUN	       "podman run --rm --replace --name %s --pull=never --cgroups=disabled --network=host%s"
#define STOP	       "podman rm --force --ignore --time %d %s"
#define STOP_TIMEOUT_S 300 /* the default of the type, which gives four fifths to Stop_command */
#define REMOVAL_S      30
#define IMAGE_TOOL     "/usr/bin/env podman image " /* begins the Validate_command of a container */
#define VALIDATE                                                                          \
	IMAGE_TOOL "exists %s || { echo this node has no image %s: run podman pull >&2; " \
		   "exit 1; }"

void plan_property(struct strlist *properties, const char *name, const char *value)
{
	strlist_take(properties, xasprintf("%s=%s", name, value));
}

static void take_property(struct strlist *properties, const char *name, char *value /* taken */)
{
	plan_property(properties, name, value);
	free(value);
}

/* ---- how it runs ---- */

bool probe_is_url(const char *probe)
{
	return strncasecmp(probe, "http://", strlen("http://")) == 0 ||
	       strncasecmp(probe, "https://", strlen("https://")) == 0;
}

char *plan_probe_command(const char *probe)
{
	struct buf command = { 0 };

	if (probe_is_url(probe))
		buf_puts(&command, URL_PROBE_BEGIN);
	else if (strpbrk(probe, ";&#\n") || text_after(probe, "exec ") || text_after(probe, "exit "))
		buf_puts(&command, "sh -c ");
	if (command.len)
		template_shell_argument(&command, probe);
	else
		buf_puts(&command, probe);
	buf_puts(&command, PROBE_END);
	return buf_take(&command);
}

/* A signal, or a command.  Caller frees. */
static char *reload_command(const char *reload)
{
	int signal = signal_parse(text_after(reload, "SIG") ?: reload);

	return signal > 0 && sigabbrev_np(signal) ? xasprintf("kill -%s $MAINPID", sigabbrev_np(signal))
						  : xstrdup(reload);
}

static void add_container(const struct service_choice *choice, struct strlist *properties)
{
	_cleanup_free_ char *own = xasprintf("parhelion-%s", choice->name);
	_cleanup_(container_line_done) struct container_line read = { 0 };
	_cleanup_(buf_done) struct buf quoted = { 0 }, name = { 0 };
	int timeout_s;

	if (!choice->container || container_arguments(choice->container, &read, NULL) < 0)
		return;
	template_shell_argument(&name, own);
	template_shell_argument(&quoted, read.image);
	take_property(properties, "Start_command", xasprintf(RUN, name.s, read.arguments.s));
	take_property(properties, "Stop_command", xasprintf(STOP, read.stop_s, name.s));
	timeout_s = (read.stop_s + REMOVAL_S) / 4 * 5;
	if (timeout_s > STOP_TIMEOUT_S && !service_choice_sets(choice, "Stop_timeout"))
		take_property(properties, "Stop_timeout", xasprintf("%d", timeout_s));
	take_property(properties, "Validate_command", xasprintf(VALIDATE, quoted.s, quoted.s));
}

static bool is_in(const char *path, const char *absent)
{
	_cleanup_(strlist_done) struct strlist directories = { 0 };

	strlist_split(&directories, absent && path ? absent : "", ",");
	FOR_ALL(directory, directories)
		if (path_is_in(path, directory))
			return true;
	return false;
}

/* Is its program in the absent directory, or may it be? */
static bool needs(const struct service_choice *choice, const char *command, const char *absent)
{
	_cleanup_free_ char *program = xstrndup(command, strcspn(command, " \t"));

	return is_in(program, absent) ||
	       (is_in(choice->dir, absent) && *program != '/' && strchr(program, '/'));
}

/* absent: directories that the nodes do not have yet, so what needs them is left out; NULL: none. */
static void add_commands(const struct service_choice *choice, const char *absent, struct strlist *properties)
{
	const char *const plain[][2] = { { "User", choice->user },
					 { "Working_directory", choice->dir },
					 { "Environment_file", choice->env_file } };

	add_container(choice, properties);
	if (choice->run)
		plan_property(properties, "Start_command",
			      needs(choice, choice->run, absent) ? "true" : choice->run);
	for (size_t i = 0; i < ARRAY_SIZE(plain); i++)
		if (plain[i][1] && !is_in(plain[i][1], absent))
			plan_property(properties, plain[i][0], plain[i][1]);
	if (choice->reload && !needs(choice, choice->reload, absent))
		take_property(properties, "Reload_command", reload_command(choice->reload));
	if (choice->probe && !needs(choice, choice->probe, absent))
		take_property(properties, "Probe_command",
			      *choice->probe ? plan_probe_command(choice->probe) : xstrdup(""));
}

/* ---- how its health is judged ---- */

/* The types with a probe of their own.  minds_probes: it logs each probe, or starts a process for it. */
static const struct server {
	const char *type;
	bool is_database, minds_probes;
} servers[] = { { "PARHELION.nginx:1" },
		{ "PARHELION.samba:1", .minds_probes = true },
		{ "PARHELION.mariadb:1", .is_database = true, .minds_probes = true },
		{ "PARHELION.postgresql:1", .is_database = true, .minds_probes = true },
		{ NULL } };

static const struct server *server_of(const char *type)
{
	const struct server *server = servers;

	while (server->type && !type_fits(server->type, type))
		server++;
	return server;
}

static void add_default(const struct service_choice *choice, struct strlist *properties, const char *name,
			const char *value)
{
	if (!service_choice_sets(choice, name))
		plan_property(properties, name, value);
}

/* The judge chooses the times of the probes itself. */
static void add_health(const struct service_choice *choice, const struct service_facts *facts,
		       const char *type, struct strlist *properties)
{
	_cleanup_free_ char *canonical = type_name_canonical(type);
	const struct server *server = server_of(canonical);
	bool is_probed = *(choice->probe ?: "");
	bool is_limited = facts->can_limit_outage && !service_choice_sets(choice, OCF_PROMOTED_BY);
	bool is_judged = is_limited && !strlist_has_nocase(&choice->properties, "Outage_limit=0");
	bool is_quick = !is_judged && (is_probed || (is_limited && server->type));

	if (is_quick || (is_limited && server->minds_probes))
		add_default(choice, properties, "Thorough_probe_interval", PROBE_S);
	if (is_quick && !server->is_database)
		add_default(choice, properties, "Probe_timeout", PROBE_S);
	if (is_limited)
		add_default(choice, properties, "Outage_limit", OUTAGE_LIMIT_S);
}

/* ---- what it needs ---- */

char *plan_port_list(const char *given, bool has_address)
{
	_cleanup_(strlist_done) struct strlist ports = { 0 };
	struct buf b = { 0 };

	strlist_split_list(&ports, given);
	for (size_t i = 0; i < ports.n; i++) {
		const char *slash = strchr(ports.v[i], '/');

		buf_printf(&b, "%s%s%s", i ? "," : "", ports.v[i], slash ? "" : "/tcp");
		if (!has_address && slash == strrchr(ports.v[i], '/'))
			buf_puts(&b, slash && text_ends_with(slash, "6") ? "/::" : "/0.0.0.0");
	}
	return buf_take(&b);
}

/* Those of --needs, and those of `others` that it has not made.  Caller frees. */
static char *dependencies(const struct service_facts *facts, const char *others)
{
	_cleanup_(strlist_done) struct strlist old = { 0 }, all = { 0 };

	strlist_split(&old, others, ",");
	FOR_ALL(name, old)
		if (!text_ends_with(name, NEEDS_SCOPE))
			strlist_add(&all, name);
	FOR_ALL(name, facts->needed) {
		_cleanup_free_ char *word = xasprintf("%s" NEEDS_SCOPE, name);

		if (!strlist_has(&all, word))
			strlist_add(&all, word);
	}
	return strlist_join(&all, ",");
}

/* ---- all together ---- */

static void plan_new(const struct service_choice *choice, const struct service_facts *facts,
		     const char *address, struct strlist *properties)
{
	bool has_own_address = address && !choice->is_scalable && !choice->has_standbys && !facts->front;
	_cleanup_free_ char *needed = dependencies(facts, has_own_address ? address : "");
	_cleanup_(strlist_done) struct strlist local = { 0 };

	if (address && choice->is_scalable)
		plan_property(properties, "Scalable", "TRUE");
	if (choice->with)
		take_property(properties, "R_description", xasprintf(JOINED_MARK "%s", choice->with));
	if (facts->only_logs)
		plan_property(properties, "Failover_mode", "LOG_ONLY");
	if (address && choice->is_scalable)
		plan_property(properties, "Network_resources_used", address);
	if (*needed)
		plan_property(properties, "Resource_dependencies", needed);
	if (choice->ports)
		take_property(properties, "Port_list", plan_port_list(choice->ports, address));
	else if (!choice->type)
		plan_property(properties, "Network_aware", "FALSE");
	if (choice->data && !facts->lacks_data)
		take_property(properties, "Resource_dependencies_offline_restart",
			      service_part_name(choice->name, PART_STORAGE));
	else if (choice->data && service_type_is_unit(choice->type))
		strlist_add(&local, choice->data);
	FOR_ALL(paths, choice->local)
		strlist_add(&local, paths);
	if (local.n)
		take_property(properties, "Local_files", strlist_join(&local, ","));
	add_commands(choice, facts->lacks_data ? choice->data : NULL, properties);
	add_health(choice, facts, choice->type ?: GENERIC_TYPE, properties);
}

/* --local adds to those that it has, as --data does; "" removes all.  Caller frees. */
static char *more_local_files(const struct service_choice *choice, const struct resource_config *now)
{
	_cleanup_(strlist_done) struct strlist all = { 0 }, given = { 0 };

	FOR_ALL(paths, choice->local)
		strlist_split(&given, paths, ",");
	if (given.n)
		strlist_split(&all, resource_prop(now, "Local_files")->value, ",");
	FOR_ALL(path, given)
		strlist_add_once(&all, path);
	return strlist_join(&all, ",");
}

static void plan_change(const struct service_choice *choice, const struct service_facts *facts,
			const char *address, struct strlist *properties)
{
	const struct resource_config *now = facts->program;

	if (choice->ports) {
		_cleanup_free_ char *ports = plan_port_list(choice->ports, address);

		plan_property(properties, "Port_list", ports);
		if (type_fits(now->type, GENERIC_TYPE))
			plan_property(properties, "Network_aware", *ports ? "TRUE" : "FALSE");
	}
	if (choice->run && text_after(resource_prop(now, "Validate_command")->value, IMAGE_TOOL)) {
		plan_property(properties, "Stop_command", "");
		plan_property(properties, "Validate_command", "");
	}
	if (choice->needs.n)
		take_property(properties, "Resource_dependencies",
			      dependencies(facts, resource_prop(now, "Resource_dependencies")->value));
	if (address && !facts->address)
		strlist_take(properties, xasprintf("Resource_dependencies+=%s", address));
	if (choice->local.n)
		take_property(properties, "Local_files", more_local_files(choice, now));
	add_commands(choice, NULL, properties);
	if (*(choice->probe ?: "") && !*resource_prop(now, "Probe_command")->value)
		add_health(choice, facts, now->type, properties);
}

void service_plan_program(const struct service_choice *choice, const struct service_facts *facts,
			  const char *address, struct strlist *properties)
{
	(facts->program ? plan_change : plan_new)(choice, facts, address, properties);
	FOR_ALL(given, choice->properties)
		strlist_add(properties, given);
}
