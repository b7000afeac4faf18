/* Keeps the output of a resource's processes in a file, with the time in front of each line.  A supervisor
 * must not wait for a disk, so a thread writes the file.  Output that it cannot keep up with is dropped. */
#pragma once
#include <stddef.h>

/* of: "GROUP,RESOURCE".  A process has one log at most; without this call the others do nothing. */
void output_log_init(const char *of);
/* Never blocks. */
void output_log_add(const char *data, size_t len);
/* Waits until all is written. */
void output_log_finish(void);
