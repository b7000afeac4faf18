/* cluster service set.  Like "add", it runs the commands that an administrator would use, and prints them. */
#include <stdio.h>

#include "cmd/common/client.h"
#include "cmd/groups/client_steps.h"
#include "cmd/groups/steps.h"
#include "cmd/services/set.h"
#include "core/rgm/rt.h"

#define READ_AT_START "Start_command User Working_directory Environment_file"

static void change_done(struct service_change *c)
{
	strlist_done(&c->properties);
	service_data_done(&c->data);
}

static void wanted_properties(const struct cmdline *line, const struct service_change *c, struct strlist *ret)
{
	bool is_generic = type_fits(c->service->type, "SUNW.gds");

	if (cmdline_has(line, OPT_PORT)) {
		_cleanup_free_ char *ports = service_port_list(line, c->address->json || c->adds_address);

		step_property(ret, "Port_list", ports);
		if (is_generic)
			step_property(ret, "Network_aware", *ports ? "TRUE" : "FALSE");
	}
	if (cmdline_has(line, OPT_RUN) && service_is_container(c->service)) {
		step_property(ret, "Stop_command", "");
		step_property(ret, "Validate_command", "");
	}
	if (cmdline_has(line, OPT_NEEDS)) {
		_cleanup_free_ char *needed = service_dependencies(
			line, c->objects, resource_prop(c->service, "Resource_dependencies")->value);

		step_property(ret, "Resource_dependencies", needed);
	}
	if (c->adds_address) {
		strlist_add(ret, "-p");
		strlist_take(ret, xasprintf("Resource_dependencies+=%s-ip", c->service->name));
	}
	service_program_words(line, NULL, ret);
	if (*(cmdline_get(line, OPT_PROBE) ?: "") && !*resource_prop(c->service, "Probe_command")->value)
		service_health_words(line, c->objects, c->service->type, ret);
	FOR_ALL(given, line->values['p']) {
		strlist_add(ret, "-p");
		strlist_add(ret, given);
	}
}

/* A first probe leaves a limit that the service has. */
static bool is_unasked(const struct cmdline *line, const struct service_change *c, const char *name,
		       const char *word)
{
	return streq(name, "Outage_limit") && strtol(resource_prop(c->service, name)->value, NULL, 10) &&
	       !strlist_has(&line->values['p'], word);
}

static void plan(const struct cmdline *line, struct service_change *c)
{
	_cleanup_(strlist_done) struct strlist wanted = { 0 };

	c->needs_disabling = cmdline_has(line, OPT_DATA);
	c->needs_restart = cmdline_has(line, OPT_RESTART);
	wanted_properties(line, c, &wanted);
	for (size_t i = 1; i < wanted.n; i += 2) {
		const char *word = wanted.v[i];
		_cleanup_free_ char *name = xstrndup(word, strcspn(word, "+-={"));
		const struct property *now = resource_prop(c->service, name);
		const char *value = text_after(word + strlen(name), "=");

		if ((now->json && value && streq(value, now->value)) || is_unasked(line, c, name, word))
			continue;
		strlist_add(&c->properties, "-p");
		strlist_add(&c->properties, word);
		c->mends_start |= text_has_word(PROPS_OF_RUNNING_SERVICES, " ", now->name);
		c->needs_restart |= text_has_word(READ_AT_START, " ", now->name);
		if (text_has_word(PROPS_OF_RUNNING_SERVICES, " ", now->name) &&
		    !streq(now->tunable, "ANYTIME"))
			c->needs_running = true;
		else
			c->needs_disabling |= streq(now->tunable, "WHEN_DISABLED");
	}
	c->moves_address =
		cmdline_has(line, OPT_ADDRESS) && !c->adds_address &&
		!streq(cmdline_get(line, OPT_ADDRESS), resource_prop(c->address, "HostnameList")->value);
}

int service_set_group(const struct cmdline *line, const struct service_change *c)
{
	const char *nodes = cmdline_get(line, 'n') ?: c->data.nodes;
	struct strlist words = { 0 };

	if (!cmdline_has(line, OPT_FILES) && !cmdline_has(line, OPT_EXCLUDE) && !nodes)
		return 0;
	step_words(&words, "clresourcegroup set");
	if (nodes)
		step_property(&words, "Nodelist", nodes);
	service_files_words(line, false, &words);
	strlist_add(&words, c->service->group);
	return step_run(line, &words);
}

/* A node that the service leaves keeps its health check, which says that the service is not there. */
static int widen_health_checks(const struct cmdline *line, const struct group_config *group,
			       const char *given)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 }, wanted = { 0 };
	_cleanup_free_ char *list = NULL, *count = NULL;
	struct strlist words = { 0 };
	size_t before;

	strlist_split_list(&nodes, group_prop(group, "Nodelist"));
	strlist_split_list(&wanted, given);
	before = nodes.n;
	FOR_ALL(node, wanted)
		if (!strlist_has(&nodes, node))
			strlist_add(&nodes, node);
	if (!before || nodes.n == before)
		return 0;
	list = strlist_join(&nodes, ",");
	count = xasprintf("%zu", nodes.n);
	step_words(&words, "clresourcegroup set");
	step_property(&words, "Nodelist", list);
	step_property(&words, "Maximum_primaries", count);
	step_property(&words, "Desired_primaries", count);
	strlist_add(&words, group->name);
	return step_run(line, &words);
}

/* The health checks have a group of their own, on the nodes of the service. */
static int set_health_checks(const struct cmdline *line, const struct service_change *c)
{
	_cleanup_free_ char *group = xasprintf("%s-health-rg", c->service->name);
	const char *given = cmdline_get(line, 'n') ?: c->data.nodes;
	const char *nodes = given ?: group_prop(group_config(c->objects, c->service->group), "Nodelist");
	struct strlist words = { 0 };
	int code;

	if (group_config(c->objects, group)->json)
		return given ? widen_health_checks(line, group_config(c->objects, group), given) : 0;
	if (!cmdline_has(line, OPT_HEALTH_PORT))
		return 0;
	step_words(&words, "clresourcegroup create -S");
	if (*nodes)
		step_property(&words, "Nodelist", nodes);
	strlist_add(&words, group);
	code = step_run(line, &words) ?: step_health_check(line, c->objects, c->service->name, group);
	if (!code)
		step_online(line, group);
	return code;
}

static int set_address(const struct cmdline *line, const struct service_change *c)
{
	struct strlist words = { 0 };

	if (c->adds_address)
		return step_address(line, c->objects, c->service->name, c->service->group);
	if (!c->moves_address)
		return 0;
	step_words(&words, "clresource set");
	step_property(&words, "HostnameList", cmdline_get(line, OPT_ADDRESS));
	strlist_add(&words, c->address->name);
	return step_run(line, &words);
}

static int set_resource(const struct cmdline *line, const struct service_change *c)
{
	struct strlist words = { 0 };

	if (!c->properties.n)
		return 0;
	step_words(&words, c->needs_running ? "clresource set --running" : "clresource set");
	FOR_ALL(word, c->properties)
		strlist_add(&words, word);
	strlist_add(&words, c->service->name);
	return step_run(line, &words);
}

int service_set_steps(const struct cmdline *line, const struct service_change *c)
{
	int code = c->data.directory ? 0 : service_set_group(line, c);

	return code ?: set_address(line, c) ?: set_resource(line, c) ?: set_health_checks(line, c);
}

/* What "set" cannot do; NULL: nothing. */
static const char *obstacle(const struct cmdline *line, const struct service_change *c)
{
	const struct group_config *group = group_config(c->objects, c->service->group);
	bool is_plain = !service_has_joined(c->objects, c->service) &&
			!streq(group_prop(group, "RG_mode"), "Scalable");
	_cleanup_(strlist_done) struct strlist masters = { 0 };

	group_masters(c->objects, group->name, &masters);
	if (cmdline_has(line, OPT_ADDRESS) && !*cmdline_get(line, OPT_ADDRESS))
		return "an address cannot be taken away; remove the service and add it again";
	if ((c->adds_address || cmdline_has(line, OPT_DATA)) && !is_plain)
		return "a scalable or joined service gets no new address or data; remove it and add it again";
	if (c->adds_address && !cmdline_has(line, OPT_PORT))
		return "a new address needs --port";
	if (cmdline_has(line, OPT_ROUTED) && !c->adds_address)
		return "--routed is only for a new address; remove the service and add it again";
	if (cmdline_has(line, OPT_HEALTH_PORT) &&
	    service_part(c->objects, c->service->name, PART_HEALTH)->json)
		return "the service has a health port; first delete its group NAME-health-rg with clrg "
		       "delete -F";
	if (cmdline_has(line, OPT_DATA) && service_part(c->objects, c->service->name, PART_STORAGE)->json)
		return "the service has a data directory, and can have only one";
	if (cmdline_has(line, OPT_DISK) && !cmdline_has(line, OPT_DATA))
		return "--disk needs --data";
	if (cmdline_has(line, OPT_DISK) && masters.n && !strlist_has(&masters, c->objects->status->self))
		return "the files are on the node that runs the service; run the command there";
	return NULL;
}

static int check(const struct cmdline *line, const char *what, const struct service_change *c)
{
	static const char generic[] = { OPT_RUN, OPT_CONTAINER, OPT_USER, OPT_DIR, OPT_ENV_FILE, OPT_RELOAD };
	const char *why;

	for (size_t i = 0; i < ARRAY_SIZE(generic); i++)
		if (cmdline_has(line, generic[i]) && !type_fits(c->service->type, "SUNW.gds"))
			return command_usage(
				line, "%s has the type %s, which takes no --%s; set its properties with -p",
				c->service->name, c->service->type,
				option_find(line->command, generic[i])->name);
	why = obstacle(line, c);
	if (why)
		return command_failed(line, EXIT_STATE, what, why);
	return client_options_check(line) ?: client_require(line, what, c->objects->status, FEATURE_SERVICE_SET)
	       ?: service_needs_check(line, c->objects, what)
	       ?: service_program_check(line, c->objects, c->service->type) ?: service_container_check(line);
}

int cluster_service_set(const struct cmdline *line)
{
	_cleanup_free_ char *what = xasprintf("change service %s", line->operands.v[0]);
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(change_done) struct service_change c = { .objects = &objects };
	int r = objects_read(line, &objects) ?: client_need_current(line, what, objects.status)
		?: service_find(line, what, &objects, line->operands.v[0], &c.service);

	if (r != EXIT_OK)
		return r;
	c.address = service_address(&objects, c.service);
	c.adds_address = cmdline_has(line, OPT_ADDRESS) && !c.address->json;
	r = check(line, what, &c);
	if (r != EXIT_OK)
		return r;
	plan(line, &c);
	if (!c.properties.n && !c.moves_address && !c.needs_disabling && !c.needs_restart &&
	    !cmdline_has(line, OPT_HEALTH_PORT) && !cmdline_has(line, OPT_FILES) &&
	    !cmdline_has(line, OPT_EXCLUDE) && !cmdline_has(line, 'n')) {
		(void)puts("It has these settings already.");
		return EXIT_OK;
	}
	return service_set_run(line, what, &c);
}
