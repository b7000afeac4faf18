/* Creates the infrastructure table from a description of the cluster.  Pure. */
#pragma once
#include <jansson.h>

#include "base/buf.h"
#include "base/err.h"

/* kind: "node" or "cluster".  -EINVAL: err says which names are valid. */
int infrastructure_check_name(const char *kind, const char *name, struct err *err);
/* -EINVAL: the description is wrong, err says why.  *ret: caller decrefs. */
int infrastructure_from_description(const json_t *description, json_t **ret, struct err *err);
/* Gives the private host names a network that overlaps none of these, if there is one. */
void infrastructure_avoid_networks(json_t *table, const struct strlist *used);
