/* A temporary folder for the targets whose parsers read files.  It is removed at the exit. */
#pragma once
#include <stddef.h>

const char *scratch_folder(void);
char *scratch_path(const char *name); /* caller frees */
/* Creates or replaces a file, and the folders above it. */
void scratch_write(const char *name, const void *data, size_t size);
void scratch_remove_files(void); /* the folders stay */
