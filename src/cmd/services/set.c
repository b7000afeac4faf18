/* cluster service set.  Like "add", it runs the commands that an administrator would use, and prints them. */
#include <stdio.h>

#include "cmd/common/client.h"
#include "cmd/groups/client_steps.h"
#include "cmd/groups/steps.h"
#include "cmd/services/set.h"
#include "core/rgm/rt.h"
#include "observe/events/status.h"

#define READ_AT_START "Start_command User Working_directory Environment_file"

static void change_done(struct service_change *c)
{
	strlist_done(&c->properties);
	service_data_done(&c->data);
}

static void make_plan(const struct cmdline *line, const struct service_change *c, struct service_plan *ret)
{
	struct service_choice choice = service_choice_read(line);
	_cleanup_(service_facts_done) struct service_facts facts =
		service_facts_read(c->objects, &choice, c->service, &c->data);
	const struct resource_config *check = service_part(c->objects, choice.name, PART_HEALTH);
	_cleanup_free_ char *usual = service_group_name(choice.name, SERVICE_HEALTH_GROUP);
	const struct group_config *health = group_config(
		c->objects, check->has.service && !streq(check->group, facts.group) ? check->group : usual);

	if (c->storage->json) { /* it depends on its storage already, and keeps its nodes */
		choice.data = NULL;
		facts.data_nodes = NULL;
	}
	facts.program = c->service;
	facts.health_group = health->json ? health : NULL;
	facts.can_limit_outage = choice.probe && service_can_limit_outage(line, c->objects, c->service->type);
	service_plan_make(&choice, &facts, ret);
}

static bool is_program(const struct planned *item)
{
	return item->part == PART_PROGRAM;
}

static bool is_own_group(const struct planned *item)
{
	return item->action == PLAN_GROUP && item->part == PART_NONE;
}

/* A first probe leaves a limit that the service has. */
static bool is_unasked(const struct cmdline *line, const struct service_change *c, const char *name,
		       const char *word)
{
	return streq(name, "Outage_limit") && strtol(resource_prop(c->service, name)->value, NULL, 10) &&
	       !strlist_has(&line->values['p'], word);
}

/* Adds a changed property to `c`, and notes in which state the service must be for the change. */
static void weigh_property(const struct cmdline *line, struct service_change *c, const char *word)
{
	_cleanup_free_ char *name = xstrndup(word, strcspn(word, "+-={"));
	const struct property *now = resource_prop(c->service, name);
	const char *value = text_after(word + strlen(name), "=");

	if ((now->json && value && streq(value, now->value)) || is_unasked(line, c, name, word))
		return;
	strlist_add(&c->properties, "-p");
	strlist_add(&c->properties, word);
	c->mends_start |= text_has_word(PROPS_OF_RUNNING_SERVICES, " ", now->name);
	c->needs_restart |= text_has_word(READ_AT_START, " ", now->name);
	if (text_has_word(PROPS_OF_RUNNING_SERVICES, " ", now->name) && !streq(now->tunable, "ANYTIME"))
		c->needs_running = true;
	else
		c->needs_disabling |= streq(now->tunable, "WHEN_DISABLED");
}

static void weigh(const struct cmdline *line, struct service_change *c)
{
	_cleanup_(service_plan_done) struct service_plan plan = { 0 };

	c->needs_disabling = c->storage->json ? c->data.further.n > 0 : cmdline_has(line, OPT_DATA);
	c->needs_restart = cmdline_has(line, OPT_RESTART);
	make_plan(line, c, &plan);
	FOR_ALL(item, plan)
		if (is_program(item))
			FOR_ALL(word, item->properties)
				weigh_property(line, c, word);
	c->moves_address =
		cmdline_has(line, OPT_ADDRESS) && !c->adds_address &&
		!streq(cmdline_get(line, OPT_ADDRESS), resource_prop(c->address, "HostnameList")->value);
}

int service_set_group(const struct cmdline *line, const struct service_change *c)
{
	_cleanup_(service_plan_done) struct service_plan plan = { 0 };

	make_plan(line, c, &plan);
	FOR_ALL(item, plan)
		if (is_own_group(item))
			return step_planned(line, c->objects, item);
	return 0;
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
	_cleanup_(service_plan_done) struct service_plan plan = { 0 };
	int code = 0;

	make_plan(line, c, &plan);
	if (cmdline_has(line, 'n') && service_front(c->objects, c->service)) {
		line->batch->may_stop = true; /* the standbys of the nodes that it leaves */
		if (group_is_wanted(group_status(c->objects, c->service->group)))
			step_start_group(line, c->service->group);
	}
	FOR_ALL(item, plan) {
		bool keeps_address = item->action == PLAN_RESOURCE && item->part == PART_ADDRESS &&
				     item->exists && !c->moves_address;

		if (!code && !keeps_address &&
		    !(is_own_group(item) && c->data.directory && !c->storage->json))
			code = is_program(item) ? set_resource(line, c)
						: step_planned(line, c->objects, item);
	}
	return code;
}

/* What "set" cannot do; NULL: nothing. */
static const char *obstacle(const struct cmdline *line, const struct service_change *c)
{
	const struct group_config *group = group_config(c->objects, c->service->group);
	const struct group_binding *bound = &group_status(c->objects, group->name)->bound;
	bool is_plain = !service_has_joined(c->service);
	bool copies = cmdline_has(line, OPT_DATA) &&
		      (cmdline_has(line, OPT_DISK) || cmdline_has(line, OPT_SIZE) || c->storage->json);
	_cleanup_(strlist_done) struct strlist masters = { 0 };

	group_masters(c->objects, group->name, &masters);
	if (cmdline_has(line, OPT_ADDRESS) && !*cmdline_get(line, OPT_ADDRESS))
		return "an address cannot be taken away; remove the service and add it again";
	if (group_has_standbys(group) && cmdline_has(line, OPT_DATA))
		return "a service with data cannot have a hot standby; first set --no-hot-standby";
	if (group_has_standbys(group) && cmdline_has(line, OPT_HEALTH_PORT))
		return "a load balancer would send clients to its hot standbys, too; first set "
		       "--no-hot-standby";
	if (group_has_standbys(group) && cmdline_has(line, 'n') && !strpbrk(cmdline_get(line, 'n'), ", "))
		return "a hot standby needs at least two nodes; name more, or first set --no-hot-standby";
	if ((c->adds_address || cmdline_has(line, OPT_DATA) || cmdline_has(line, OPT_SIZE)) && !is_plain)
		return "a joined service gets no new address or data; remove it and add it again";
	if (c->adds_address && !cmdline_has(line, OPT_PORT))
		return "a new address needs --port";
	if (cmdline_has(line, OPT_ROUTED) && !c->adds_address)
		return "--routed is only for a new address; remove the service and add it again";
	if (cmdline_has(line, OPT_HEALTH_PORT) &&
	    service_part(c->objects, c->service->name, PART_HEALTH)->json)
		return "the service has a health port; first delete its group NAME-health-rg with clrg "
		       "delete -F";
	if (cmdline_has(line, OPT_DISK) && c->storage->json)
		return "the service has a disk, and a further directory goes there; leave out --disk";
	if (cmdline_has(line, OPT_SIZE) && !cmdline_has(line, OPT_DATA) && !c->storage->json)
		return "--size needs --data";
	if (cmdline_has(line, OPT_DISK) && !cmdline_has(line, OPT_DATA))
		return "--disk needs --data";
	if (copies && bound->json && !streq(bound->node, c->objects->status->self))
		return "its data are on the node that it is bound to; run the command there";
	if (copies && masters.n && !strlist_has(&masters, c->objects->status->self))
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
	return client_options_check(line)
	       ?: service_needs_check(line, c->objects, what)
	       ?: service_program_check(line, c->service->type) ?: service_container_check(line);
}

/* The lists of files belong to the group. */
static void warn_of_shared_list(const struct cmdline *line, const struct service_change *c, char option,
				const char *property)
{
	const char *other = service_companion(c->objects, c->service);
	_cleanup_(strlist_done) struct strlist before = { 0 }, after = { 0 };

	if (!other || !cmdline_has(line, option))
		return;
	strlist_split_list(&before, group_prop(group_config(c->objects, c->service->group), property));
	FOR_ALL(list, line->values[(unsigned char)option])
		strlist_split_list(&after, list);
	FOR_ALL(path, before)
		if (!strlist_has(&after, path))
			command_note(line, "%s shares --%s with %s, which no longer has %s", c->service->name,
				     option_find(line->command, option)->name, other, path);
}

static void warn_of_order(const struct cmdline *line, const struct service_change *c)
{
	const struct group_status *disks = FIND(c->objects->status->device_groups, name,
						resource_prop(c->storage, "GlobalDevicePaths")->value);
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	strlist_split_list(&nodes, cmdline_get(line, 'n') ?: "");
	if (disks && disks->nodes.n && nodes.n > 1 && !streq(nodes.v[0], disks->nodes.v[0]->node))
		command_note(line,
			     "%s follows its disks, which prefer %s. To change that order: cldevicegroup set "
			     "-n NODES %s",
			     c->service->name, disks->nodes.v[0]->node, disks->name);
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
	c.storage = service_part(&objects, c.service->name, PART_STORAGE);
	if (cmdline_has(line, OPT_STANDBY) && group_status(&objects, c.service->group)->has.bound)
		return command_failed(line, EXIT_STATE, what,
				      STANDBY_DATA_TEXT "; see cluster service status");
	if (cmdline_has(line, OPT_STANDBY) || cmdline_has(line, OPT_NO_STANDBY))
		return service_set_standby(line, what, &c);
	c.adds_address = cmdline_has(line, OPT_ADDRESS) && !c.address->json;
	r = check(line, what, &c) ?: service_data_check_nodes(line, &objects, what, c.storage);
	if (r == EXIT_OK && c.storage->json && (cmdline_has(line, OPT_DATA) || cmdline_has(line, OPT_SIZE)))
		r = service_data_plan_more(line, &objects, c.storage, &c.data);
	if (r != EXIT_OK)
		return r;
	if (cmdline_has(line, OPT_PROBE) && service_front(&objects, c.service))
		service_warn_of_probe(line, cmdline_get(line, OPT_PROBE),
				      resource_prop(c.address, "HostnameList")->value);
	weigh(line, &c);
	if (!c.properties.n && !c.moves_address && !c.needs_disabling && !c.needs_restart &&
	    !c.data.size_mib && !cmdline_has(line, OPT_HEALTH_PORT) && !cmdline_has(line, OPT_FILES) &&
	    !cmdline_has(line, OPT_EXCLUDE) && !cmdline_has(line, 'n')) {
		(void)puts("It has these settings already.");
		return EXIT_OK;
	}
	r = service_set_run(line, what, &c);
	if (r != EXIT_OK)
		return r;
	warn_of_order(line, &c);
	warn_of_shared_list(line, &c, OPT_FILES, "Compared_files");
	warn_of_shared_list(line, &c, OPT_EXCLUDE, "Excluded_files");
	service_review_files(line);
	return EXIT_OK;
}
