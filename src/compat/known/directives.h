/* The directives of a resource type whose RTR text lacks them.  The metadata of an OCF agent cannot have
 * them, and earlier releases have stored their types without.  Pure. */
#pragma once

/* The words of #$holds and of #$tools; NULL: nothing is known about the type. */
const char *known_holds(const char *vendor, const char *base);
const char *known_tools(const char *vendor, const char *base);
