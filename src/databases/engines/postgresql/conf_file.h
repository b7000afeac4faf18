/* Reads a switch from postgresql.conf and the files that it includes, without the process of "postgres -C".
 */
#pragma once

/* The value if the line sets this name, else NULL; caller frees. */
char *conf_line_value(const char *line, const char *name);
/* By the last value in the files; the default is off.  A file that cannot be read counts as empty. */
bool conf_file_is_on(const char *path, const char *name);
