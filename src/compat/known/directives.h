/* The directive #$holds of a resource type whose RTR text lacks it.  The metadata of an OCF agent cannot have
 * it.  Pure. */
#pragma once

/* Its words; NULL: nothing is known about the type. */
const char *known_holds(const char *vendor, const char *base);
