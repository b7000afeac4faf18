/* The table of the tags of the get functions.  A row has the object, the arguments, the type of the value, and its place in the answer of
 * clusterd.  Pure: no socket.  The scha_*_get functions and the commands with the same names use this table. */
#pragma once
#include <scha_types.h>

#include "base/shapes/cluster.h"

enum optag_object { OPTAG_CLUSTER, OPTAG_RESOURCE, OPTAG_GROUP, OPTAG_TYPE, OPTAG_OBJECT_COUNT };

/* Arguments before the output pointer. */
enum optag_in {
	OPTAG_IN_NONE,
	OPTAG_IN_NAME,          /* const char *: a node, zone or limit */
	OPTAG_IN_NODEID,        /* uint_t */
	OPTAG_IN_PROP,          /* const char *: an extension property */
	OPTAG_IN_PROP_NODE,     /* the same, then const char *node */
	OPTAG_IN_COUNT
};

enum optag_out {
	OPTAG_STRING, OPTAG_INT, OPTAG_UINT, OPTAG_BOOLEAN,
	OPTAG_SWITCH, OPTAG_RSSTATUS, OPTAG_RSSTATE, OPTAG_RGSTATE, OPTAG_RGMODE, OPTAG_FOMODE, OPTAG_INITNODES, OPTAG_NODESTATE,
	OPTAG_STRARRAY, OPTAG_UINTARRAY, OPTAG_STATUS, OPTAG_EXTPROP,
	OPTAG_OUT_COUNT
};

/* The answers of clusterd; NULL: it was not asked.  A tag needs only the one of its object. */
struct optag_replies {
	const struct get_cluster_reply  *cluster;
	const struct get_resource_reply *resource;
	const struct get_group_reply    *group;
	const struct get_type_reply     *type;
};
/* Replaces the answer for this object.  json is borrowed. */
void optag_replies_set(struct optag_replies *replies, enum optag_object object, const json_t *json);
void optag_replies_done(struct optag_replies *replies);
/* Finds a property without regard to case; an empty record if there is none. */
const struct property *optag_property(const struct get_resource_reply *resource, const char *name);

struct optag_query {
	struct optag_replies of;        /* borrowed */
	const char *name;       /* IN_NAME, IN_PROP_NODE */
	const char *prop;
	uint_t      nodeid;
	const char *key;        /* of the row */
	json_t     *reply;      /* the answer for the object of the row */
	scha_err_t  error;      /* why the value is missing */
};

struct optag {
	const char       *tag;
	enum optag_object object;
	enum optag_in     in;
	enum optag_out    out;
	json_t         *(*value)(struct optag_query *q);       /* NULL: documented but not supported yet: SCHA_ERR_TAG */
	const char       *key;
	bool              dynamic;      /* changes without a change of the configuration, so every get reads it again */
	bool              any_node;     /* also takes a node outside the Nodelist, if the query has the answer for the cluster */
};

/* Finds a tag without regard to case.  A resource also has the tags of its type; such a row has the object OPTAG_TYPE. */
const struct optag *optag_find(enum optag_object object, const char *tag);
size_t optag_count(void);
const struct optag *optag_at(size_t i);

/* The value as clusterd sends it: text, number, boolean, array, or for OPTAG_STATUS and OPTAG_EXTPROP an object.
 * NULL: see q->error.  The caller decrefs. */
json_t *optag_value(const struct optag *optag, struct optag_query *q);

/* Documented keywords, by the number of the enum; NULL-terminated. */
extern const char *const scha_rsstatus_names[], *const scha_rsstate_names[], *const scha_rgstate_names[],
	*const scha_failover_mode_names[];
int keyword_find(const char *const names[], const char *text);  /* without regard to case; -1: not found */
const char *optag_keyword(enum optag_out type, int n);          /* type must be an enum; NULL: it has no such value */

/* Memory for results, which are valid until the handle is closed. */
struct result;
void *result_alloc(struct result **results, size_t size);
void results_free(struct result *results);
/* Converts value to its C type and writes it to out.  SCHA_ERR_INTERNAL: the value does not match the type in the table. */
scha_err_t optag_convert(enum optag_out type, const json_t *value, struct result **results, void *out);
