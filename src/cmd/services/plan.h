/* Turns what the user has chosen for a service into groups and resources.  Pure.
 *
 * "service add" and "set" run the plan as commands (choice.c), also for a dry run and for the web page.  The
 * short export compares it with the tables (recipe.c). */
#pragma once
#include "base/buf.h"
#include "base/shapes/cluster.h"
#include "core/rgm/service_parts.h"

#define GENERIC_TYPE  "SUNW.gds"
#define USUAL_DRAIN_S "3"
#define STANDBY_DATA_TEXT \
	"a service with data cannot have a hot standby, because two programs would write them"
#define NEEDS_SCOPE "{ANY_NODE}" /* marks a dependency that --needs has made */

/* All is borrowed.  NULL: not given.  For a service that exists, "" removes a setting. */
struct service_choice {
	const char *name, *type, *with, *nodes;
	const char *address, *ports, *route_command, *health_port;
	const char *run, *container, *user, *dir, *env_file, *reload, *probe;
	const char *data;			     /* with commas */
	struct strlist files, exclude, needs, local; /* as given: each may be a list */
	struct strlist properties;		     /* NAME=VALUE */
	bool is_scalable, is_routed, has_standbys;
};

/* What the plan needs to know of the cluster.  All is borrowed. */
struct service_facts {
	const struct resource_config *program;	 /* NULL: the service is new */
	const char *group, *address;		 /* that it has or joins; NULL: none */
	const char *front;			 /* the group of that address, with a hot standby */
	const char *group_nodes;		 /* the Nodelist of that group */
	const struct group_config *health_group; /* NULL: it has none */
	struct strlist needed;			 /* the resources that `needs` stands for */
	const char *mount_point, *device_group;	 /* of the data; the second may be NULL */
	const char *directories_on;		 /* the first of several directories; else NULL */
	const char *data_nodes;			 /* that have its disks; NULL: all */
	bool lacks_data;			 /* leave out all that needs the data directory */
	bool only_logs;				 /* create the program with Failover_mode=LOG_ONLY */
	bool can_limit_outage;			 /* the type has Outage_limit */
};

enum plan_action { PLAN_TYPE, PLAN_GROUP, PLAN_RESOURCE, PLAN_ONLINE };

/* A type that must be registered, a group, a resource, or the start of a new group. */
struct planned {
	enum plan_action action;
	enum service_part part; /* of a resource; of a group PART_HEALTH, PART_ADDRESS or PART_NONE */
	bool exists;		/* it only gets the properties */
	bool is_scalable;	/* a group: on all its nodes; an address: shared */
	char *name;
	char *group, *type;	   /* of a new resource */
	char *nodes;		   /* of a new group; NULL: all */
	char *hosts;		   /* of a new address */
	struct strlist properties; /* NAME=VALUE or NAME+=VALUE */
};

/* In the order in which to make them. */
struct service_plan {
	struct planned **v;
	size_t n;
};

/* A plan begins as { 0 }.  For a service that exists it has the properties that follow from the choice, also
 * those that have this value already; it leaves out the storage. */
void service_plan_make(const struct service_choice *choice, const struct service_facts *facts,
		       struct service_plan *plan);
void service_plan_done(struct service_plan *plan);

/* Single parts, which databases have, too.  Without an address the first watches the public network. */
void service_plan_address(const struct service_choice *choice, const char *group, struct service_plan *plan);
void service_plan_health_check(const struct service_choice *choice, const char *group,
			       struct service_plan *plan);
void service_plan_storage(const char *resource, const struct service_facts *facts, const char *group,
			  struct service_plan *plan);

/* Why no new service can be made of it; NULL: no reason. */
const char *service_choice_fault(const struct service_choice *choice);
bool service_choice_sets(const struct service_choice *choice, const char *property);
bool service_type_is_unit(const char *type);

/* ---- plan_program.c ---- */

/* Appends the properties of the program. */
void service_plan_program(const struct service_choice *choice, const struct service_facts *facts,
			  const char *address, struct strlist *properties);
void plan_property(struct strlist *properties, const char *name, const char *value);
/* "80, 443/tcp" -> "80/tcp,443/tcp".  Without an address the ports are on all addresses of the node:
 * "80/tcp/0.0.0.0".  Caller frees. */
char *plan_port_list(const char *ports, bool has_address);
char *plan_probe_command(const char *probe); /* caller frees */
bool probe_is_url(const char *probe);
