/* The edge of plan.c: reads the choice from the command line and the facts from the cluster, and runs a plan
 * as commands. */
#include "cmd/groups/client_steps.h"
#include "cmd/groups/steps.h"
#include "cmd/services/service.h"

#define TEXT(option, name, member)                                    \
	{                                                             \
		option, name, offsetof(struct service_choice, member) \
	}

static const struct field {
	char option;
	const char *name;
	size_t offset;
} texts[] = {
	TEXT(OPT_WITH, "--with", with),
	TEXT('t', "--type", type),
	TEXT(OPT_RUN, "--run", run),
	TEXT(OPT_CONTAINER, "--container", container),
	TEXT(OPT_ADDRESS, "--address", address),
	TEXT(OPT_PORT, "--port", ports),
	TEXT(OPT_ROUTE_COMMAND, "--route-command", route_command),
	TEXT(OPT_HEALTH_PORT, "--health-port", health_port),
	TEXT(OPT_USER, "--user", user),
	TEXT(OPT_DIR, "--dir", dir),
	TEXT(OPT_ENV_FILE, "--env-file", env_file),
	TEXT(OPT_RELOAD, "--reload", reload),
	TEXT(OPT_PROBE, "--probe", probe),
	TEXT(OPT_DATA, "--data", data),
	TEXT('n', "-n", nodes),
}, lists[] = {
	TEXT(OPT_FILES, "--files", files),
	TEXT(OPT_EXCLUDE, "--exclude", exclude),
	TEXT(OPT_LOCAL, "--local", local),
	TEXT(OPT_NEEDS, "--needs", needs),
	TEXT('p', "-p", properties),
};

static void *member_of(const struct service_choice *choice, const struct field *field)
{
	return (char *)choice + field->offset;
}

struct service_choice service_choice_read(const struct cmdline *line)
{
	struct service_choice choice = { .name = line->operands.v[0],
					 .is_scalable = cmdline_has(line, 'S'),
					 .has_standbys = cmdline_has(line, OPT_STANDBY),
					 .is_routed = cmdline_has(line, OPT_ROUTED) };

	for (const struct field *f = texts; f < texts + ARRAY_SIZE(texts); f++)
		*(const char **)member_of(&choice, f) = cmdline_get(line, f->option);
	for (const struct field *f = lists; f < lists + ARRAY_SIZE(lists); f++)
		*(struct strlist *)member_of(&choice, f) = line->values[(unsigned char)f->option];
	return choice;
}

static void add_option(struct strlist *words, const char *name, const char *value)
{
	if (!value)
		return;
	strlist_add(words, name);
	strlist_add(words, value);
}

void service_choice_words(const struct service_choice *choice, struct strlist *words)
{
	strlist_add(words, choice->name);
	for (const struct field *f = texts; f < texts + ARRAY_SIZE(texts); f++)
		add_option(words, f->name, *(const char **)member_of(choice, f));
	if (choice->is_scalable)
		strlist_add(words, "--scalable");
	if (choice->has_standbys)
		strlist_add(words, "--hot-standby");
	if (choice->is_routed)
		strlist_add(words, "--routed");
	for (const struct field *f = lists; f < lists + ARRAY_SIZE(lists); f++)
		FOR_ALL(value, *(struct strlist *)member_of(choice, f))
			add_option(words, f->name, value);
}

struct service_facts service_facts_read(const struct objects *objects, const struct service_choice *choice,
					const struct resource_config *beside, const struct service_data *data)
{
	struct service_facts facts = { .mount_point = data->point,
				       .device_group = data->device_group,
				       .directories_on =
					       data->device_group && data->further.n ? data->directory : NULL,
				       .data_nodes = data->nodes };

	if (beside) {
		const struct resource_config *address = service_address(objects, beside);

		facts.group = beside->group;
		facts.group_nodes = group_prop(group_config(objects, beside->group), "Nodelist");
		facts.address = address->json ? address->name : NULL;
		facts.front = service_front(objects, beside);
	}
	service_needed(objects, &choice->needs, &facts.needed);
	return facts;
}

void service_facts_done(struct service_facts *facts)
{
	strlist_done(&facts->needed);
}

/* ---- a plan as commands ---- */

/* GROUP, TYPE, HOSTS and PROPERTIES stand for those of the item. */
static const char *command_of(const struct planned *item)
{
	static const char *const creators[PART_COUNT] = {
		[PART_PROGRAM] = "clresource create -g GROUP -t TYPE PROPERTIES",
		[PART_JOINED] = "clresource create -g GROUP -t TYPE PROPERTIES",
		[PART_ADDRESS] = "clreslogicalhostname create -g GROUP -h HOSTS PROPERTIES",
		[PART_NETWORK] = "clresource create -t TYPE -g GROUP PROPERTIES",
		[PART_STORAGE] = "clresource create -t TYPE -g GROUP PROPERTIES",
		[PART_HEALTH] = "clresource create -t TYPE PROPERTIES -g GROUP",
	};

	if (item->exists)
		return item->action == PLAN_GROUP ? "clresourcegroup set PROPERTIES"
						  : "clresource set PROPERTIES";
	if (item->action == PLAN_GROUP)
		return item->is_scalable ? "clresourcegroup create -S PROPERTIES"
					 : "clresourcegroup create PROPERTIES";
	return item->is_scalable ? "clressharedaddress create -g GROUP -h HOSTS PROPERTIES"
				 : creators[item->part];
}

int step_planned(const struct cmdline *line, const struct objects *objects, const struct planned *item)
{
	_cleanup_(strlist_done) struct strlist pattern = { 0 };
	struct strlist words = { 0 };

	if (item->action == PLAN_TYPE)
		return step_register(line, objects, item->name);
	if (item->action == PLAN_ONLINE) {
		step_online(line, item->name);
		return 0;
	}
	step_words(&pattern, command_of(item));
	FOR_ALL(word, pattern)
		if (streq(word, "PROPERTIES"))
			FOR_ALL(property, item->properties)
				add_option(&words, "-p", property);
		else
			strlist_add(&words, streq(word, "GROUP")   ? item->group
					    : streq(word, "TYPE")  ? item->type
					    : streq(word, "HOSTS") ? item->hosts
								   : word);
	add_option(&words, "-n", item->nodes);
	strlist_add(&words, item->name);
	return step_run(line, &words);
}

int step_plan(const struct cmdline *line, const struct objects *objects, struct service_plan *plan)
{
	int code = 0;

	FOR_ALL(item, *plan)
		code = code ?: step_planned(line, objects, item);
	service_plan_done(plan);
	return code;
}
