/* Makes text from outside safe for a log or a terminal: it cannot begin a new line or control the terminal.  Control characters and
 * bytes that are not UTF-8 are written as \n, \t or \x1b. */
#pragma once
#include "base/macros.h"

/* Length of the first character in bytes; 0: its first byte must be escaped. */
size_t plain_length(const char *text);
/* Truncates a text that is too long, between two characters.  Allocates no memory. */
void  plain_copy(char *to, size_t size, const char *from);
char *plain_text(const char *text);             /* caller frees */
