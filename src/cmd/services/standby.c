/* cluster service set --hot-standby and --no-hot-standby.  The address changes its group, which no other
 * command does.  So the change is made of tables: the address keeps all its properties. */
#include <stdio.h>

#include "api/dsdl/url_probe.h"
#include "cmd/config/submit.h"
#include "cmd/config/tables.h"
#include "cmd/services/order.h"
#include "cmd/services/set.h"
#include "observe/events/status.h"

struct tables_change {
	const struct service_change *c;
	const char *address;
	json_t *program, *front; /* the tables of the two groups */
};

static void set_property(json_t *table, const char *name, const char *value)
{
	_cleanup_free_ char *key = xasprintf("rg.prop.%s", name);

	if (*value)
		ju_set_str(table, key, value);
	else
		(void)json_object_del(table, key);
}

static void move_address(const struct tables_change *t, json_t *from, json_t *to)
{
	keys_replace(to, from, "rs.%s.", t->address);
	keys_replace(from, NULL, "rs.%s.", t->address);
}

/* is_needed: the program depends on the address afterwards. */
static void set_dependency(const struct tables_change *t, const struct resource_config *rs, bool is_needed)
{
	_cleanup_free_ char *key = xasprintf("rs.%s.prop.Resource_dependencies", rs->name), *list = NULL;
	_cleanup_(strlist_done) struct strlist old = { 0 }, new = { 0 };

	strlist_split(&old, resource_prop(rs, "Resource_dependencies")->value, ",");
	if (is_needed)
		strlist_add(&new, t->address);
	FOR_ALL(name, old)
		if (!streq(name, t->address))
			strlist_add(&new, name);
	list = strlist_join(&new, ",");
	if (new.n)
		ju_set_str(t->program, key, list);
	else
		(void)json_object_del(t->program, key);
}

static void set_dependencies(const struct tables_change *t, bool are_needed)
{
	FOR_ALL(rs, group_config(t->c->objects, t->c->service->group)->resources)
		if (resource_is_service(rs))
			set_dependency(t, rs, are_needed);
}

static size_t node_count(const struct service_change *c)
{
	return group_status(c->objects, c->service->group)->nodes.n;
}

/* The group of the address gets the properties that decide where the clients go. */
static void add_standbys(const struct tables_change *t)
{
	static const char *const inherited[] = { "Nodelist",	  "Failback", "Auto_start_on_new_cluster",
						 "Drain_timeout", "Site",     "Max_patience",
						 "Priority" };
	_cleanup_free_ char *count = xasprintf("%zu", node_count(t->c)),
			    *affinity = xasprintf("++%s", t->c->service->group);

	ju_set_str(t->front, "rg.managed", "TRUE");
	for (size_t i = 0; i < ARRAY_SIZE(inherited); i++)
		keys_replace(t->front, t->program, "rg.prop.%s", inherited[i]);
	set_property(t->front, "RG_affinities", affinity);
	set_property(t->program, "Hot_standby", "TRUE");
	set_property(t->program, "Maximum_primaries", count);
	set_property(t->program, "Desired_primaries", count);
	move_address(t, t->program, t->front);
	set_dependencies(t, false);
}

static void drop_standbys(const struct tables_change *t)
{
	static const char *const dropped[] = { "Hot_standby", "Maximum_primaries", "Desired_primaries" };

	for (size_t i = 0; i < ARRAY_SIZE(dropped); i++)
		set_property(t->program, dropped[i], "");
	keys_replace(t->program, t->front, "rg.prop.Failback");
	move_address(t, t->front, t->program);
	set_dependencies(t, true);
}

/* NULL: it can have one. */
static const char *obstacle(const struct service_change *c, const char *front)
{
	const struct group_config *group = group_config(c->objects, c->service->group);

	if (!c->address->json)
		return "a hot standby needs a floating address; first give the service one with --address "
		       "and --port";
	if (group_is_scalable(group))
		return "it is scalable, so it runs on all its nodes already";
	if (service_has_storage(c->objects, c->service->group))
		return STANDBY_DATA_TEXT;
	if (service_part(c->objects, c->service->name, PART_HEALTH)->json)
		return "its standbys would pass the health checks of the load balancer; first delete the "
		       "group of its health port with clrg delete -F";
	if (node_count(c) < 2)
		return "it has only one node; first give it more with -n";
	if (group_config(c->objects, front)->json)
		return "its address needs the group NAME-sa-rg, which exists already; rename or delete that";
	return group->managed ? NULL : "its group is unmanaged; first run cluster service start";
}

static json_t *copy_of(const json_t *tables, const char *name)
{
	return json_copy(ju_obj(tables, name)) ?: json_object();
}

/* The change stays, because the service is no worse off than before. */
static void tell_missing_standbys(const struct cmdline *line, const char *group)
{
	_cleanup_(objects_done) struct objects now = { 0 };

	if (objects_read(line, &now) != EXIT_OK)
		return;
	FOR_ALL(on, group_status(&now, group)->nodes)
		if (!streq(on->state, "ONLINE"))
			command_note(line, "No standby runs on %s; see clrg explain %s", on->node, group);
}

static int submit(const struct cmdline *line, const struct service_change *c, const char *front, bool adds)
{
	_cleanup_free_ char *program_table = xasprintf(GROUP_TABLE "%s", c->service->group),
			    *front_table = xasprintf(GROUP_TABLE "%s", front);
	_cleanup_json_ json_t *present = NULL, *generations = NULL, *tables = json_object(), *request = NULL;
	struct tables_change t = { c, c->address->name };
	struct submission s = { 0 };
	bool is_wanted = group_is_wanted(group_status(c->objects, c->service->group));
	int r = tables_read(line, &present, &generations);

	if (r != EXIT_OK)
		return r;
	t.program = copy_of(present, program_table);
	t.front = copy_of(present, front_table);
	(adds ? add_standbys : drop_standbys)(&t);
	ju_set_new(tables, program_table, t.program);
	ju_set_new(tables, front_table, adds ? json_incref(t.front) : json_null());
	json_decref(t.front);
	s.request = request = change_of_tables(tables, generations, present, true);
	ju_set_new(request, "start", is_wanted ? ju_pack("[s]", c->service->group) : json_array());
	if (adds && is_wanted)
		ju_push(ju_arr(request, "start"), ju_string(front));
	ju_set_bool(request, "check", cmdline_has(line, OPT_SHOW_ONLY));
	r = change_submit(line, &s);
	strlist_done(&s.refused);
	if (r != EXIT_OK && !s.changed && s.outcome)
		(void)fprintf(stderr, "%s\n", s.outcome);
	if (r == EXIT_OK && adds && is_wanted && !cmdline_has(line, OPT_SHOW_ONLY))
		tell_missing_standbys(line, c->service->group);
	return r;
}

static int check_alone(const struct cmdline *line, char own)
{
	for (const char *option = SERVICE_SET_OPTIONS; *option; option++)
		if (*option != own && *option != OPT_SHOW_ONLY && cmdline_has(line, *option))
			return command_usage(line,
					     "--%s is a change of its own; give --%s in another command",
					     option_find(line->command, own)->name,
					     option_find(line->command, *option)->name);
	return EXIT_OK;
}

int service_set_standby(const struct cmdline *line, const char *what, const struct service_change *c)
{
	bool adds = cmdline_has(line, OPT_STANDBY);
	const struct service_order order = { &operation_service_set, c->objects, c->service->name };
	_cleanup_free_ char *usual = service_group_name(c->service->name, SERVICE_ADDRESS_GROUP);
	const char *front = service_front(c->objects, c->service), *why = adds ? obstacle(c, usual) : NULL;
	int r = check_alone(line, adds ? OPT_STANDBY : OPT_NO_STANDBY);

	if (r != EXIT_OK || order_meets_open(line, &order, &r))
		return r;
	if (adds == (front != NULL)) {
		(void)puts("It has these settings already.");
		return EXIT_OK;
	}
	if (service_has_joined(c->service))
		why = "it shares the group of another service; run the command for that one";
	if (!adds && group_config(c->objects, front)->resources.n > 1)
		why = "the group of its address has other resources; first delete them";
	if (group_status(c->objects, c->service->group)->suspended)
		why = "no hot standby starts or stops while its group is suspended; first run clrg resume";
	if (why)
		return command_failed(line, EXIT_STATE, what, why);
	if (adds)
		service_warn_of_probe(line, resource_prop(c->service, "Probe_command")->value,
				      resource_prop(c->address, "HostnameList")->value);
	(void)printf(
		adds ? "The address %s goes to the new group %s, and %s gets standbys on its other nodes.\n"
		     : "The standbys stop, and the address %s goes from the group %s to %s.\n",
		c->address->name, front ?: usual, c->service->group);
	(void)fflush(stdout);
	return submit(line, c, front ?: usual, adds);
}

void service_warn_of_probe(const struct cmdline *line, const char *command, const char *hosts)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *url = url_of_probe(command);

	strlist_split_list(&names, hosts);
	FOR_ALL(name, names)
		if (!url && !probe_is_url(command) && strstr(command, name))
			command_note(
				line,
				"The probe command names %s, so a standby would test the instance that has "
				"that address. Let it ask localhost",
				name);
}
