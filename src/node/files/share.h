/* The order "share": makes the files of this node the common version, if there is evidence for them. */
#pragma once
#include "base/err.h"

/* when:  "started MS"  the service has read its files at that time, and is well
 *        "changed"     all members have them
 *        "leaves"      the group is about to move; the files must pass Validate
 *        "to NODE..."  the same; it fails if one of these nodes then has older files
 * Without that evidence, a node that serves still shares what is in use without a reload: pages and logins.
 */
int share(const char *group, const char *when, struct err *err);
