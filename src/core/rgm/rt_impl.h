/* Shared by rtr.c, rt.c and props.c only: naming rules, limits, a system-defined property with its defaults. */
#pragma once
#include "core/rgm/rt.h"

enum {
	RGM_NAME_MAX       = 180,               /* bytes of a group or resource */
	OBJECT_NAME_MAX    = 255,               /* bytes of a property, enum literal, vendor, type or version */
	PROP_VALUE_MAX     = 4194303,           /* bytes of any value, arrays with their commas included */
	PROP_ENUM_MAX      = 1024,              /* literals of one ENUM */
	METHOD_PATH_MAX    = 4095,              /* bytes of basedir/method */
	API_VERSION_LEAST  = 1,
	API_VERSION_MOST   = 13,
	SHOWN_MAX          = 60,                /* bytes of an invalid value that a message shows */
	SHOWN_SIZE         = SHOWN_MAX + 6,     /* with quotes, dots and NUL */
};

/* Formats a value for a message: in quotes, shortened, and with '?' for unprintable bytes.  Returns buf. */
const char *value_shown(char buf[static SHOWN_SIZE], const char *value, size_t len);
/* A valid name begins with a letter, and has only letters, digits, '-' and '_'. */
bool object_name_valid(const char *name);
bool version_valid(const char *version);        /* letters, digits, '.', '-', '_'; not empty */

/* Parses a decimal integer, which may begin with '-'.  False: the text is something else, or the number is too large. */
bool int_parse(const char *text, int64_t *ret);

/* NONE < AT_CREATION < WHEN_DISABLED < ANYTIME: a lower rank restricts more. */
int tunable_rank(enum tunable tunable);

/* Returns the method to which a timeout property belongs, such as METHOD_START for Start_timeout.  METHOD_COUNT: it is another property. */
enum rt_method timeout_method(const char *name);

/* Can an RTR file declare the property?  False for properties that every resource has from the RGM: state, switches, names, version of the type. */
bool resource_prop_in_rtr(const struct prop_info *info);
/* Does a resource of this type have the property although the RTR file does not declare it? */
bool resource_prop_implied(const struct rt *rt, const struct prop_info *info, bool scalable_declared);

/* Fills *ret with the property and its defaults, as if the RTR file declared it without attributes.  The caller owns *ret: rt_param_done(). */
void rt_param_from_info(const struct prop_info *info, struct rt_param *ret);
void rt_param_done(struct rt_param *param);
