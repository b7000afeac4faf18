/* Keeps control characters in names, values and messages from reaching a terminal. */
#pragma once

/* From now on stdout and stderr write them as text: \x1b, \u009b.  Only newline and tab stay. */
void output_escape_controls(void);
/* Gives stdout back to a command that uses colours or must print exact bytes.  Such a command makes its texts
 * safe itself (base/plain.h). */
void output_allow_controls(void);
