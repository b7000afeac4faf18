/* Compares what "cluster create" is asked for with the cluster that exists.  Pure.
 * Each function adds one phrase to `ret` for each difference, such as "the cluster has no node node4". */
#pragma once
#include "base/buf.h"
#include "base/json.h"

/* Both are infrastructure tables.  Only what a description can say is compared. */
void difference_of_tables(const json_t *asked, const json_t *present, bool with_id, struct strlist *ret);
/* name NULL, or no networks: any will do.  The order of the nodes does not matter. */
void difference_of_names(const char *name, const struct strlist *nodes, const struct strlist *networks,
			 const json_t *present, struct strlist *ret);
void difference_of_site(const char *node, const char *site, const json_t *present, struct strlist *ret);
