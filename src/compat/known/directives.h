/* What a resource type holds if its RTR text has no directive #$holds.  The metadata of an OCF agent cannot
 * say it, and an older release has stored its types without the directive. */
#pragma once

/* The words of the directive; NULL: nothing is known about the type. */
const char *known_holds(const char *vendor, const char *base);
