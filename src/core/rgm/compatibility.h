/* Releases 0.3.0 and 0.4.0 give scripts and agents different answers.  Which ones does a group get?
 *
 * Its property Compatibility decides.  Without it, the cluster's property does, which the commit of an
 * upgrade sets.  So the commit changes no table of a group.  Groups that are created later get the property.
 * docs/upgrade.md lists the differences. */
#pragma once
#include <jansson.h>

struct rgm;
struct rgm_rg;

#define COMPATIBILITY	      "Compatibility"
#define COMPATIBILITY_KEY     "rg.prop." COMPATIBILITY
#define COMPATIBILITY_0_3     "0.3.0"
#define COMPATIBILITY_0_4     "0.4.0"
#define COMPATIBILITY_UNKNOWN "unknown" /* of a cluster: as 0.4.0, but its groups may be older */

/* One of the three values; a constant string. */
const char *cluster_compatibility(const json_t *infrastructure);
bool cluster_is_as_0_3(const json_t *infrastructure);
/* Stores the compatibility that follows from the old level, so call it before the level is raised.
 * history: of ccr_history(). */
void cluster_keep_compatibility(json_t *infrastructure, const json_t *history);
/* Gives the table of a new group the behaviour of this release, unless it names one. */
void group_mark_release(json_t *group, const char *release, const json_t *infrastructure);

bool rg_is_as_0_3(const struct rgm_rg *rg);
bool rgm_is_as_0_3(const struct rgm *rgm, const char *group); /* false: also if there is no such group */
