/* What the processes of a healthy service show, and its administrator should know.  Reads /proc. */
#pragma once
#include <sys/types.h>

#include "api/lib/method.h"

/* Paths, as values of the resource; "": none was seen. */
struct inspection {
	char replaced[257];    /* a program or script that runs, and has changed on disk since */
	char local_files[257]; /* "A, B": the service writes there, and a failover leaves that behind */
};

/* Adds what this process shows.  Files count only for a resource
 * that fails over and has the property Local_files. */
void inspect_process(struct inspection *found, const struct method *m, pid_t pid);
/* The same for a directory in which the service is known to keep its data. */
void inspect_directory(struct inspection *found, const struct method *m, const char *path);
/* The same for the files that the service has written and closed on this node, since the boot. */
void inspect_writes(struct inspection *found, const struct method *m);
/* The status message and the values of a service that is online.  The caller frees, and decrefs. */
char *inspection_text(const struct inspection *found);
json_t *inspection_values(const struct inspection *found, const struct method *m);

/* "sh -c COMMAND", which only waits for the command. */
bool process_is_wrapper(pid_t pid);
bool program_is_interpreter(const char *program); /* by its name or path */
