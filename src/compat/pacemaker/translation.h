/* The state of one translation.  Nodes, groups and resources are known by their index, in the order of the file. */
#pragma once
#include "base/buf.h"
#include "compat/pacemaker/cib.h"
#include "compat/pacemaker/pacemaker.h"

#define CIB_NODES_MAX      64           /* a file with more nodes is refused */
#define CIB_PRIMITIVES_MAX 2000         /* the same */
#define CIB_OBJECTS_MAX    4000         /* groups, or resources: a promotable clone has two of each */
#define SECRETS_DIR        "/etc/cluster/secrets"
#define OFFLINE_RESTART    "Resource_dependencies_offline_restart"

struct cib_node { const char *uname, *name; unsigned id; };     /* in the file; in the cluster */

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
};

struct cib_resource {                   /* a primitive that is not a fence device */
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
	bool            fencing;        /* fencing-enabled */
	struct cib_node     nodes[CIB_NODES_MAX];
	struct cib_group    groups[CIB_OBJECTS_MAX];
	struct cib_resource resources[CIB_OBJECTS_MAX];
	xmlNode            *devices[CIB_PRIMITIVES_MAX];
	size_t          node_count, group_count, resource_count, device_count;
	struct edges    strong, weak;   /* affinities of groups; strong has no circle */
	struct edges    after;          /* dependencies of resources; no circle */
	struct edges    needs;          /* a resource may only run if another one does */
};

/* The steps, in their order. */
void translate_resources(struct translation *t);
void translate_constraints(struct translation *t);
void translate_fencing(struct translation *t);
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

/* promotable.c */
bool role_is_promoted(const char *role);                /* by the new name or the old one */
bool role_is_unpromoted(const char *role);
const char *promotable_why_not(struct translation *t, xmlNode *clone, const struct elements *meta);     /* NULL: it can be translated */
/* Adds the group and the resource for the role of the clone that was added last.  rtr: of the type of the role. */
void promotable_add_role(struct translation *t, size_t instance, const char *rtr);
void promotable_limit_nodes(struct translation *t);     /* a role cannot be where its instances may not */

/* resources.c */
char *name_choose(struct translation *t, xmlNode *e, const char *suffix);       /* a valid name that nothing else has; caller frees */
char *name_make_valid(const char *id);                  /* caller frees */
void resource_disable(struct translation *t, struct cib_resource *rs, const char *why);
void resource_collect_meta(const struct translation *t, xmlNode *e, struct elements *meta);     /* its own, inherited ones, defaults */

/* constraints.c */
void edges_add(struct edges *edges, size_t from, size_t to, int score);
bool edges_lead(const struct edges *edges, size_t from, size_t to);     /* is there a path? */
/* Adds a dependency to this list of the resource "then".  source: for the report. */
void resource_add_dependency(struct translation *t, xmlNode *source, size_t then, size_t first, const char *list);
