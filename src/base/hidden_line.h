/* Every user can read the arguments of a process, but not its environment.  So a shell gets a line that sets
 * variables, such as PGPASSWORD, from there. */
#pragma once

#define LINE_VARIABLE "PARHELION_LINE"
#define LINE_READER   "eval \"unset " LINE_VARIABLE "; $" LINE_VARIABLE "\"" /* for sh -c */

bool line_sets_variable(const char *line);
/* Replaces this process by a shell that runs the line.  Returns only after an error; see errno. */
void line_exec(const char *line);
