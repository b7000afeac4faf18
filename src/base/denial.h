/* Finds what AppArmor has denied, to explain a server that does not start. */
#pragma once
#include <stdint.h>

/* The last denial on this machine from this time of the wall clock on, with its cure.  It may be that of
 * another program, so the text names the profile.  NULL: there is none.  May block.  Caller frees. */
char *denial_since(int64_t since_ms);
