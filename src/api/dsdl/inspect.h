/* What the processes of a healthy service show, and its administrator should know.  Reads /proc. */
#pragma once
#include <sys/types.h>

#include "api/lib/method.h"

#define PLACES_BYTES 1024

/* Paths; "": none was seen. */
struct inspection {
	char replaced[257];	   /* a program or script that runs, and has changed on disk since */
	char places[PLACES_BYTES]; /* with commas: the service keeps data there, on a disk of this node */
	char named[PLACES_BYTES];  /* the same on other storage, but under the name of this host */
	size_t told_length;	   /* of these two, which only grow, when the cluster was last told */
	int64_t retry_ms;
};

/* Adds what this process shows.  Files count only for a resource
 * that fails over and has the property Local_files. */
void inspect_process(struct inspection *found, const struct method *m, pid_t pid);
/* The same for a directory in which the service is known to keep its data. */
void inspect_directory(struct inspection *found, const struct method *m, const char *path);
/* Has the group bound to this node, if there are new places (core/rgm/bindings.h). */
void inspection_bind(struct inspection *found, const struct method *m);
/* The status message and the values of a service that is online.  The caller frees, and decrefs. */
char *inspection_text(const struct inspection *found);
json_t *inspection_values(const struct inspection *found, const struct method *m);

/* "sh -c COMMAND", which only waits for the command. */
bool process_is_wrapper(pid_t pid);
bool program_is_interpreter(const char *program); /* by its name or path */
