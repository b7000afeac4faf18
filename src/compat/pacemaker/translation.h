/* The state of one translation.  Nodes, groups and resources are known by their index, in the order of the file. */
#pragma once
#include "base/buf.h"
#include "base/shape.h"
#include "compat/pacemaker/cib.h"
#include "compat/pacemaker/pacemaker.h"

#define CIB_NODES_MAX      64           /* a file with more nodes is refused */
#define CIB_PRIMITIVES_MAX 2000         /* the same */
#define CIB_OBJECTS_MAX    4000         /* groups, or resources: a promotable clone has two of each */
#define SECRETS_DIR        "/etc/cluster/secrets"
#define OFFLINE_RESTART    "Resource_dependencies_offline_restart"

#define PING_HOSTS_MAX     16           /* as PARHELION.public_network */

struct cib_node {
	const char     *uname, *name;   /* in the file; in the cluster */
	unsigned        id;
	xmlNode        *xml;
	struct elements attributes;
	bool            standby;
};

struct cib_ping {                       /* a primitive with the agent ping */
	xmlNode       *xml;
	const char    *attribute;       /* NULL: it is left out */
	struct strlist hosts;
	int            multiplier, interval_s;
};

struct cib_group {                      /* a child of <resources> */
	xmlNode *xml;
	char    *name;
	json_t  *table;
	size_t   size;                  /* imported resources; 0: the group is not created */
	bool     clone, interleave, promotable;
	bool     notify;                /* of a promotable clone */
	bool     is_role;               /* the promoted role of the group before it, with the same xml */
	int      instances, stickiness, priority;
	bool     located[CIB_NODES_MAX];        /* a location constraint names the node */
	int      score[CIB_NODES_MAX];          /* from its location constraints */
	int      wish[CIB_NODES_MAX];           /* from the groups that must run with it */
	bool     beside[CIB_NODES_MAX];         /* one of those must also run with a group that prefers this node */
};

struct cib_resource {                   /* a primitive that is no fence device and no ping */
	xmlNode *xml;
	char    *name;                  /* NULL: it is left out */
	size_t   group;
	bool     enabled;
	int      promote_s, demote_s;   /* timeouts; 0: the file has none */
};

struct edge  { size_t from, to; int score; };
struct edges { struct edge *v; size_t n; };

struct translation {
	const struct pacemaker_input *input;
	struct cib      cib;
	struct elements options;        /* of the cluster */
	json_t         *tables, *infrastructure /* one of the tables */;
	json_t         *types;          /* name -> {"rtr"} or {"error"} */
	json_t         *names;          /* the names given so far, as keys */
	json_t         *used_attributes;        /* of nodes, as keys */
	json_t         *ping_resources; /* "GROUP ATTRIBUTE" -> its resource */
	bool            fencing;        /* fencing-enabled */
	struct cib_node     nodes[CIB_NODES_MAX];
	struct cib_group    groups[CIB_OBJECTS_MAX];
	struct cib_resource resources[CIB_OBJECTS_MAX];
	xmlNode            *devices[CIB_PRIMITIVES_MAX];
	struct cib_ping     pings[CIB_PRIMITIVES_MAX];
	size_t          node_count, group_count, resource_count, device_count, ping_count;
	struct edges    strong, weak;   /* affinities of groups; strong has no circle */
	struct edges    after;          /* dependencies of resources; no circle */
	struct edges    needs;          /* a resource may only run if another one does */
};

/* The steps, in their order. */
int  translate_nodes(struct translation *t, struct err *err);
void translate_resources(struct translation *t);
void translate_constraints(struct translation *t);
void translate_fencing(struct translation *t);
void translate_node_attributes(struct translation *t);
json_t *translate_placement(struct translation *t);     /* returns "start" of an ImportResult */

/* primitive.c */
/* Writes type, parameters and operations of a named resource into the table of its group.  False: it is left out, and the report says why. */
bool translate_primitive(struct translation *t, struct cib_resource *rs, const struct elements *meta);
/* The element that has class, provider and type: the primitive or its template. */
xmlNode *primitive_agent(const struct translation *t, xmlNode *primitive);
bool primitive_pairs(const struct translation *t, xmlNode *primitive, const char *kind, struct elements *pairs);        /* as cib_pairs() */
/* Tells the administrator to write the secret into a file, and returns its path; caller frees. */
char *parameter_secret_file(struct translation *t, const xmlNode *primitive, const xmlNode *pair);
bool parameter_hides_secret(const char *value);         /* "user=a,password=b", "https://a:b@host" */

/* The RTR text of a type, borrowed.  NULL: there is none, and the report says that e is left out. */
const char *primitive_type_text(struct translation *t, xmlNode *e, const char *type);

bool primitive_add_type(struct translation *t, xmlNode *e, const char *type);   /* the same, and the import registers the type */
void primitive_take_agent(const struct translation *t, xmlNode *primitive);     /* class, provider and type count as translated */

/* rules.c */
struct rule_input {
	const struct translation *t;
	const struct cib_node    *node;
	size_t                    silent_hosts;         /* so many hosts of a ping resource do not answer */
	const struct cib_ping    *ping;                 /* result: the rule depends on this one */
	const char               *why;                  /* result: why the rule cannot be translated */
	char                      number[24];
};
bool rule_score(struct rule_input *input, xmlNode *rule, int *ret);     /* false: the rule does not hold */
const char *node_attribute(const struct translation *t, const struct cib_node *node, const char *name);         /* NULL: not set */

/* ping.c */
bool ping_is_agent(const xmlNode *agent);
void ping_add(struct translation *t, xmlNode *primitive);
const struct cib_ping *ping_find(const struct translation *t, const char *attribute);
/* The group leaves a node where fewer hosts answer than needed.  Returns why it cannot, or NULL. */
const char *ping_watch(struct translation *t, xmlNode *rule, struct cib_group *group, const struct cib_ping *ping, size_t needed);

/* promotable.c */
bool role_is_promoted(const char *role);                /* by the new name or the old one */
bool role_is_unpromoted(const char *role);
const char *promotable_why_not(struct translation *t, xmlNode *clone, const struct elements *meta);     /* NULL: it can be translated */
/* Adds the group and the resource for the role of the clone that was added last.  rtr: of the type of the role. */
void promotable_add_role(struct translation *t, size_t instance, const char *rtr);
void promotable_limit_nodes(struct translation *t);     /* a role cannot be where its instances may not */

/* resources.c */
char *name_choose(struct translation *t, xmlNode *e, const char *suffix);       /* a valid name that nothing else has; caller frees */
char *name_reserve(struct translation *t, const char *wanted);                  /* the same, without a note */
char *name_make_valid(const char *id);                  /* caller frees */
bool meta_is_for_placement(const char *name);           /* a meta attribute such as target-role */
void resource_disable(struct translation *t, struct cib_resource *rs, const char *why);
void resource_collect_meta(const struct translation *t, xmlNode *e, struct elements *meta);     /* its own, inherited ones, defaults */

/* constraints.c */
void table_append(json_t *table, const char *key, const char *head, const char *tail);  /* an item to a list */
void edges_add(struct edges *edges, size_t from, size_t to, int score);
bool edges_lead(const struct edges *edges, size_t from, size_t to);     /* is there a path? */
/* Adds a dependency to this list of the resource "then".  source: for the report. */
void resource_add_dependency(struct translation *t, xmlNode *source, size_t then, size_t first, const char *list);
