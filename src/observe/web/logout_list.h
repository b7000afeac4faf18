/* The logouts from the manager that this node knows of: an empty file in /run for the id of each session or
 * ticket that has ended.  So the list outlives a restart of webd.  pmfd adds the logouts of other nodes. */
#pragma once
#include <stdint.h>

/* The owner in a struct pmf_question whose tag is an id.  The answer is {"logout": true} if it is listed. */
#define LOGOUT_QUESTION "logout 1"

/* These return 0, or a negative errno. */
int logout_list_create(void);
/* -EINVAL: the id is not hexadecimal.  Does nothing if the list does not exist: no manager has run here. */
int logout_list_add(const char *id);

bool logout_list_has(const char *id);
/* Removes the ids that were added before this second of the wall clock. */
void logout_list_forget(int64_t before);
