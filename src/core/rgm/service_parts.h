/* Which resources form a service of "cluster service".  Pure.
 *
 * The table of a group has two keys for such a resource:
 *
 *   rs.web-ip.service      = web
 *   rs.web-ip.service_part = address
 *
 * A resource without them counts by a convention: its name, and the description that it was created with.  A
 * request that could change that result stores it first, so a new description does not change a service. */
#pragma once
#include <jansson.h>

#include "base/err.h"

#define SERVICE_KEY	 "service"
#define SERVICE_PART_KEY "service_part"
#define JOINED_MARK	 "service-with:" /* begins the R_description of a new resource that joins a service */

/* A program has the name of its service. */
enum service_part {
	PART_NONE,
	PART_PROGRAM,
	PART_JOINED, /* a program in the group of another service */
	PART_ADDRESS,
	PART_NETWORK, /* watches the public network, if there is no address */
	PART_STORAGE,
	PART_HEALTH, /* answers load balancers */
	PART_COUNT
};
extern const char *const service_part_names[PART_COUNT];
enum service_part service_part_find(const char *name); /* PART_NONE: also an unknown name */

enum service_group { SERVICE_GROUP, SERVICE_ADDRESS_GROUP, SERVICE_HEALTH_GROUP, SERVICE_GROUP_COUNT };

/* The names that a new service gets.  Caller frees. */
char *service_part_name(const char *service, enum service_part part);
char *service_group_name(const char *service, enum service_group group);

struct service_member {
	enum service_part part;
	char *service; /* NULL with PART_NONE */
	bool is_stored;
};
/* table: of the group.  Call service_member_done(). */
struct service_member service_member_of(const char *group, const json_t *table, const char *rs);
void service_member_done(struct service_member *member);
void service_member_store(const struct service_member *member, json_t *table, const char *rs);

/* Adds the keys of new parts, and of resources whose description would mislead the convention.  before NULL:
 * the group is new. */
void service_keys_complete(const char *group, const json_t *before, json_t *after);
/* -EINVAL: the keys of the resource do not fit together. */
int service_keys_check(const json_t *table, const char *rs, struct err *err);
