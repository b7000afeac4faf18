#include "cmd/services/plan.h"

#include "base/type_name.h"
#include "cmd/common/objects.h"

#define PUBLIC_NETWORK_TYPE "PARHELION.public_network"
#define STORAGE_TYPE	    "SUNW.HAStoragePlus"

static char *copy_or_null(const char *text)
{
	return text ? xstrdup(text) : NULL;
}

static struct planned *add(struct service_plan *plan, enum plan_action action, const char *name)
{
	struct planned *item = xcalloc(1, sizeof *item);

	*item = (struct planned){ .action = action, .name = xstrdup(name) };
	LIST_ADD(*plan, item);
	return item;
}

void service_plan_done(struct service_plan *plan)
{
	FOR_ALL(item, *plan) {
		free(item->name);
		free(item->group);
		free(item->type);
		free(item->nodes);
		free(item->hosts);
		strlist_done(&item->properties);
		free(item);
	}
	free((void *)plan->v);
	*plan = (struct service_plan){ 0 };
}

static struct planned *add_group(struct service_plan *plan, const char *name, bool is_scalable,
				 const char *nodes)
{
	struct planned *group = add(plan, PLAN_GROUP, name);

	group->is_scalable = is_scalable;
	group->nodes = copy_or_null(nodes);
	return group;
}

static struct planned *add_resource(struct service_plan *plan, const char *name, enum service_part part,
				    const char *group, const char *type)
{
	struct planned *resource = add(plan, PLAN_RESOURCE, name);

	resource->part = part;
	resource->group = xstrdup(group);
	resource->type = xstrdup(type);
	return resource;
}

static struct planned *add_change(struct service_plan *plan, enum plan_action action, const char *name,
				  enum service_part part)
{
	struct planned *item = add(plan, action, name);

	item->exists = true;
	item->part = part;
	return item;
}

/* ---- the choice ---- */

bool service_choice_sets(const struct service_choice *choice, const char *property)
{
	FOR_ALL(given, choice->properties)
		if (strncasecmp(given, property, strlen(property)) == 0 && given[strlen(property)] == '=')
			return true;
	return false;
}

bool service_type_is_unit(const char *type)
{
	_cleanup_free_ char *canonical = type_name_canonical(type ?: GENERIC_TYPE);

	return type_name_after(canonical, VENDOR_SYSTEMD);
}

static const char *standby_fault(const struct service_choice *choice)
{
	if (choice->with)
		return "--with runs wherever the other service does; give --hot-standby to that one";
	if (choice->data)
		return STANDBY_DATA_TEXT;
	if (choice->is_scalable)
		return "give --scalable or --hot-standby, not both";
	if (choice->health_port)
		return "a load balancer would send clients to a hot standby, too; use --scalable behind a "
		       "load balancer";
	if (!choice->address)
		return "--hot-standby needs --address";
	if (choice->nodes && !strpbrk(choice->nodes, ", "))
		return "--hot-standby needs at least two nodes";
	return NULL;
}

const char *service_choice_fault(const struct service_choice *choice)
{
	if (choice->address && !choice->ports &&
	    (choice->is_scalable || !(service_type_is_unit(choice->type) || choice->probe)))
		return "--address needs --port";
	if (choice->is_scalable && !choice->address && !choice->health_port)
		return "--scalable needs --address and --port, or --health-port for a load balancer";
	if (choice->is_scalable && choice->is_routed)
		return "the address of a scalable service cannot be routed; use --health-port and a load "
		       "balancer";
	return choice->has_standbys ? standby_fault(choice) : NULL;
}

/* ---- parts ---- */

void service_plan_address(const struct service_choice *choice, const char *group, struct service_plan *plan)
{
	_cleanup_free_ char *name =
		service_part_name(choice->name, choice->address ? PART_ADDRESS : PART_NETWORK);
	struct planned *address;

	if (!choice->address) {
		add(plan, PLAN_TYPE, PUBLIC_NETWORK_TYPE);
		add_resource(plan, name, PART_NETWORK, group, PUBLIC_NETWORK_TYPE);
		return;
	}
	address = add_resource(plan, name, PART_ADDRESS, group,
			       choice->is_scalable ? "SUNW.SharedAddress" : "SUNW.LogicalHostname");
	address->is_scalable = choice->is_scalable;
	address->hosts = xstrdup(choice->address);
	if (choice->is_routed)
		plan_property(&address->properties, "Routed", "TRUE");
	if (choice->route_command)
		plan_property(&address->properties, "Route_command", choice->route_command);
}

void service_plan_health_check(const struct service_choice *choice, const char *group,
			       struct service_plan *plan)
{
	_cleanup_free_ char *name = service_part_name(choice->name, PART_HEALTH);
	struct planned *check;

	if (!choice->health_port)
		return;
	add(plan, PLAN_TYPE, HEALTH_CHECK_TYPE);
	check = add_resource(plan, name, PART_HEALTH, group, HEALTH_CHECK_TYPE);
	plan_property(&check->properties, "Resource", choice->name);
	plan_property(&check->properties, "Port", choice->health_port);
}

void service_plan_storage(const char *resource, const struct service_facts *facts, const char *group,
			  struct service_plan *plan)
{
	struct planned *storage;

	add(plan, PLAN_TYPE, STORAGE_TYPE);
	storage = add_resource(plan, resource, PART_STORAGE, group, STORAGE_TYPE);
	plan_property(&storage->properties, "FilesystemMountPoints", facts->mount_point);
	if (facts->directories_on)
		plan_property(&storage->properties, "Directories_on", facts->directories_on);
	if (facts->device_group)
		plan_property(&storage->properties, "GlobalDevicePaths", facts->device_group);
}

/* how: "=" or "+=". */
static void add_files(const struct service_choice *choice, const char *how, struct planned *group)
{
	_cleanup_free_ char *files = strlist_join(&choice->files, ","),
			    *exclude = strlist_join(&choice->exclude, ",");

	if (choice->files.n)
		strlist_take(&group->properties, xasprintf("Compared_files%s%s", how, files));
	if (choice->exclude.n)
		strlist_take(&group->properties, xasprintf("Excluded_files%s%s", how, exclude));
}

/* A group of their own, because each node answers them.  Returns it. */
static struct planned *add_health_group(const struct service_choice *choice, const char *nodes,
					struct service_plan *plan)
{
	_cleanup_free_ char *name = service_group_name(choice->name, SERVICE_HEALTH_GROUP);
	struct planned *group = add_group(plan, name, true, nodes);

	group->part = PART_HEALTH;
	service_plan_health_check(choice, name, plan);
	add(plan, PLAN_ONLINE, name);
	return group;
}

/* ---- a new service ---- */

static void plan_joined(const struct service_choice *choice, const struct service_facts *facts,
			struct service_plan *plan)
{
	struct planned *program;

	if (choice->files.n || choice->exclude.n)
		add_files(choice, "+=", add_change(plan, PLAN_GROUP, facts->group, PART_NONE));
	program = add_resource(plan, choice->name, PART_JOINED, facts->group, choice->type ?: GENERIC_TYPE);
	service_plan_program(choice, facts, facts->address, &program->properties);
}

/* The address follows the instances that are well (src/core/rgm/standbys.h). */
static void add_front(const struct service_choice *choice, const char *name, struct planned *instances,
		      struct service_plan *plan)
{
	struct planned *front = add_group(plan, name, false, choice->nodes);

	plan_property(&instances->properties, "Hot_standby", "TRUE");
	strlist_take(&front->properties, xasprintf("RG_affinities=++%s", instances->name));
	plan_property(&front->properties, "Drain_timeout", USUAL_DRAIN_S);
	service_plan_address(choice, name, plan);
}

/* A scalable service without an address only runs on several nodes; a load balancer distributes its clients.
 */
static void plan_new(const struct service_choice *choice, const struct service_facts *facts,
		     struct service_plan *plan)
{
	_cleanup_free_ char *name = service_group_name(choice->name, SERVICE_GROUP);
	_cleanup_free_ char *address_group = service_group_name(choice->name, SERVICE_ADDRESS_GROUP);
	_cleanup_free_ char *address = service_part_name(choice->name, PART_ADDRESS);
	_cleanup_free_ char *storage = service_part_name(choice->name, PART_STORAGE);
	bool has_clients = choice->address || choice->ports || choice->health_port;
	bool is_shared = choice->is_scalable && choice->address;
	const char *nodes = choice->nodes ?: facts->data_nodes;
	struct planned *group, *program;

	if (is_shared) {
		add_group(plan, address_group, false, choice->nodes);
		service_plan_address(choice, address_group, plan);
		add(plan, PLAN_ONLINE, address_group);
	}
	group = add_group(plan, name, choice->is_scalable || choice->has_standbys, nodes);
	if (is_shared)
		plan_property(&group->properties, "RG_dependencies", address_group);
	if (has_clients)
		plan_property(&group->properties, "Drain_timeout", USUAL_DRAIN_S);
	add_files(choice, "=", group);
	if (choice->has_standbys)
		add_front(choice, address_group, group, plan);
	else if (has_clients && !choice->is_scalable)
		service_plan_address(choice, name, plan);
	if (choice->data && !facts->lacks_data)
		service_plan_storage(storage, facts, name, plan);
	program = add_resource(plan, choice->name, PART_PROGRAM, name, choice->type ?: GENERIC_TYPE);
	service_plan_program(choice, facts, choice->address ? address : NULL, &program->properties);
	add(plan, PLAN_ONLINE, name);
	if (choice->has_standbys)
		add(plan, PLAN_ONLINE, address_group);
	if (choice->health_port)
		add_health_group(choice, nodes, plan);
}

/* ---- a service that exists ---- */

/* A node that the service leaves keeps its health check, which says that the service is not there. */
static void widen_health_group(const struct group_config *group, const char *given, struct service_plan *plan)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 }, wanted = { 0 };
	_cleanup_free_ char *list = NULL, *count = NULL;
	struct planned *change;
	size_t before;

	strlist_split_list(&nodes, group_prop(group, "Nodelist"));
	strlist_split_list(&wanted, given);
	before = nodes.n;
	FOR_ALL(node, wanted)
		if (!strlist_has(&nodes, node))
			strlist_add(&nodes, node);
	if (!before || nodes.n == before)
		return;
	list = strlist_join(&nodes, ",");
	count = xasprintf("%zu", nodes.n);
	change = add_change(plan, PLAN_GROUP, group->name, PART_HEALTH);
	plan_property(&change->properties, "Nodelist", list);
	plan_property(&change->properties, "Maximum_primaries", count);
	plan_property(&change->properties, "Desired_primaries", count);
}

static void move_standbys(const char *front, const char *given, struct planned *instances,
			  struct service_plan *plan)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	strlist_split_list(&nodes, given);
	strlist_take(&instances->properties, xasprintf("Maximum_primaries=%zu", nodes.n));
	strlist_take(&instances->properties, xasprintf("Desired_primaries=%zu", nodes.n));
	plan_property(&add_change(plan, PLAN_GROUP, front, PART_ADDRESS)->properties, "Nodelist", given);
}

static void plan_change(const struct service_choice *choice, const struct service_facts *facts,
			struct service_plan *plan)
{
	_cleanup_free_ char *new_address =
		choice->address ? service_part_name(choice->name, PART_ADDRESS) : NULL;
	const char *nodes = choice->nodes ?: facts->data_nodes;
	struct planned *item;

	if (nodes || choice->files.n || choice->exclude.n) {
		item = add_change(plan, PLAN_GROUP, facts->group, PART_NONE);
		if (nodes)
			plan_property(&item->properties, "Nodelist", nodes);
		add_files(choice, "=", item);
		if (nodes && facts->front)
			move_standbys(facts->front, nodes, item, plan);
	}
	if (choice->address && facts->address)
		plan_property(&add_change(plan, PLAN_RESOURCE, facts->address, PART_ADDRESS)->properties,
			      "HostnameList", choice->address);
	else if (choice->address)
		service_plan_address(choice, facts->group, plan);
	item = add_change(plan, PLAN_RESOURCE, choice->name, PART_PROGRAM);
	service_plan_program(choice, facts, facts->address ?: new_address, &item->properties);
	if (facts->health_group && nodes)
		widen_health_group(facts->health_group, nodes, plan);
	if (facts->health_group || !choice->health_port)
		return;
	item = add_health_group(choice, NULL, plan);
	if (*(nodes ?: facts->group_nodes))
		plan_property(&item->properties, "Nodelist", nodes ?: facts->group_nodes);
}

void service_plan_make(const struct service_choice *choice, const struct service_facts *facts,
		       struct service_plan *plan)
{
	if (facts->program) {
		plan_change(choice, facts, plan);
		return;
	}
	add(plan, PLAN_TYPE, choice->type ?: GENERIC_TYPE);
	if (choice->with)
		plan_joined(choice, facts, plan);
	else
		plan_new(choice, facts, plan);
}
