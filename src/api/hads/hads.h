/* Logical hosts and data services of the 2.x API, found in what the cluster daemon reports.  Pure.
 *
 * A logical host is a resource group with a resource of type HADS.loghost, which has its file systems.  Its host names are those of its
 * LogicalHostname resources.  A data service is a resource type with Calling_convention LOGICAL_HOSTS.  It has a resource in each logical host that
 * it uses. */
#pragma once
#include "base/paths.h"
#include "base/shapes/cluster.h"

#define HADS_VENDOR     "HADS"
#define HADS_LOGHOST    HADS_VENDOR ".loghost"
#define HADS_VFSTAB_DIR "/etc/opt/SUNWcluster/conf/hanfs"
#define HADS_SUPPLIED_DIR PREFIX_LIB "/hads"    /* the methods of the services that come with the product */
#define LOGHOST_TIMEOUT_S    180        /* defaults of the properties of the cluster */
#define TRANSITION_TIMEOUT_S 720
#define MIN_PROBE_TIMEOUT_S  60

struct logical_host {
	const char *name;
	struct strlist nodes;           /* potential masters, the default master first */
	struct strlist names;           /* host names, one for each public network */
	const char *prefix;             /* mount point of the administrative file system */
	const char *master;             /* NULL: no node */
	bool     maintenance;           /* offline until haswitch brings it to a node */
	int64_t  moved;                 /* cluster key after its last move */
	const struct group_config *group;
};

struct data_service {
	const char *name;
	const struct type_config *type;
	struct strlist hosts;           /* its logical hosts */
	bool     on;                    /* on all of them */
	bool     partly;                /* on some of them only */
};

struct hads {
	const struct config_reply *config;
	const struct status_reply *status;      /* everything below points into these two */
	const char *cluster, *self;
	bool     member;                /* this node is a member */
	int64_t  key;                   /* cluster key: rises with each reconfiguration */
	struct strlist nodes;
	struct logical_host *hosts;
	size_t   host_count;
	struct data_service *services;
	size_t   service_count;
};

void hads_read(json_t *config /* taken */, json_t *status /* taken */, struct hads *ret);
void hads_done(struct hads *hads);
const struct logical_host *hads_host(const struct hads *hads, const char *name);        /* NULL: there is none */
const struct data_service *hads_service(const struct hads *hads, const char *name);
/* The resource of the service in the logical host; borrowed; NULL: the service does not use it. */
const struct resource_config *hads_resource(const struct hads *hads, const char *service, const char *host);
const struct resource_status *hads_resource_status(const struct hads *hads, const char *service, const char *host);     /* or an empty record */
static inline bool hads_is_device_group(const char *disk_group) { return *disk_group != '/'; }         /* an entry of Disk_groups */
const char *hads_property(const struct resource_config *resource, const char *name);    /* "": it has none */
char *hads_vfstab(const char *host);    /* path of its mount table; caller frees */

/* The methods of the 2.x API, in the order of the manual.  The table has the method of a resource type for each. */
struct hads_method { const char *name, *property; int timeout_s; };
extern const struct hads_method hads_methods[];
extern const size_t hads_method_count;
const struct hads_method *hads_method_find(const char *name);   /* in upper or lower case */
