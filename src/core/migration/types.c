/* Steps for the tables of resource types. */
#include "base/paths.h"
#include "base/type_name.h"
#include "core/migration/steps.h"
#include "core/rgm/model.h"
#include "core/rgm/refresh.h"

#define OUTAGE_LIMIT                                                                                       \
	"{ PROPERTY = Outage_limit; EXTENSION; INT; MIN = 0; MAX = 3600; DEFAULT = 0; TUNABLE = ANYTIME; " \
	"DESCRIPTION = \"Seconds within which a service that does not answer leaves its node, as for "     \
	"SUNW.gds\"; }"

enum maker { BY_USER, FOR_UNIT, FOR_OCF_AGENT, FOR_SUPPLIED_SERVICE };

/* What the types that a command makes have gained.  Each has a default, so no resource needs a key. */
static const struct {
	enum maker maker;
	const char *text;
} additions[] = {
	/* 0.2.0 */
	{ FOR_OCF_AGENT,
	  "{ PROPERTY = Pass_defaults; EXTENSION; STRINGARRAY; DEFAULT = \"\"; TUNABLE = WHEN_DISABLED; "
	  "DESCRIPTION = \"Parameters that the agent gets although they have their default value\"; }" },
	/* 0.3.0 */
	{ FOR_UNIT,
	  "{ PROPERTY = Thorough_probe_interval; MIN = 1; MAX = 3600; DEFAULT = 60; TUNABLE = ANYTIME; }" },
	{ FOR_UNIT, "{ PROPERTY = Probe_command; EXTENSION; STRING; DEFAULT = \"\"; TUNABLE = ANYTIME; "
		    "DESCRIPTION = \"Command line that checks the service, as for SUNW.gds\"; }" },
	{ FOR_UNIT, "{ PROPERTY = Probe_timeout; EXTENSION; INT; MIN = 2; DEFAULT = 30; TUNABLE = ANYTIME; "
		    "DESCRIPTION = \"Timeout of a probe, in seconds\"; }" },
	{ FOR_UNIT, "{ PROPERTY = Local_files; EXTENSION; STRINGARRAY; DEFAULT = \"\"; TUNABLE = ANYTIME; "
		    "DESCRIPTION = "
		    "\"Files and directories that the service writes, and that need not move with it\"; }" },
	/* 0.4.0 */
	{ FOR_UNIT, OUTAGE_LIMIT },
	/* 0.5.0 */
	{ FOR_OCF_AGENT, OUTAGE_LIMIT },
	{ FOR_SUPPLIED_SERVICE, "{ PROPERTY = Retry_count; DEFAULT = \"4\"; }" },
	{ FOR_SUPPLIED_SERVICE, "{ PROPERTY = Retry_interval; DEFAULT = \"3600\"; }" },
	{ FOR_SUPPLIED_SERVICE, "{ PROPERTY = Thorough_probe_interval; DEFAULT = \"10\"; }" },
};

static enum maker maker_of(const struct rt *rt, const json_t *table)
{
	const char *start = rt->methods[METHOD_START] ?: "";

	if (*ju_str(table, "path", ""))
		return BY_USER;
	if (streq(start, "unit_start"))
		return FOR_UNIT;
	if (streq(start, "ocf_start"))
		return FOR_OCF_AGENT;
	return streq(rt->basedir, PREFIX_LIB "/hads") ? FOR_SUPPLIED_SERVICE : BY_USER;
}

struct rt *migration_type(const json_t *table)
{
	const char *text = ju_str(table, "rtr", "");
	struct rt *rt = NULL;

	(void)rtr_parse(text, strlen(text), "", &rt, NULL, &(struct err){ 0 }); /* the result stays NULL */
	return rt;
}

/* The parser refuses a second declaration of a property, and then the table stays as it is. */
static void append(json_t *table, const char *line)
{
	_cleanup_json_ json_t *longer =
		ju_pack("{so}", "rtr", json_sprintf("%s\n%s\n", ju_str(table, "rtr", ""), line));
	_cleanup_(rt_freep) struct rt *rt = migration_type(longer);

	if (rt)
		(void)json_object_update(table, longer);
}

static bool lacks_tools(const struct rt *rt)
{
	return !rt->tools.n && streq(rt->vendor, "PARHELION") &&
	       (streq(rt->base, "postgresql_replica") || streq(rt->base, "mariadb_replica"));
}

void step_complete_types(const struct migration *m)
{
	const char *name;
	json_t *table;

	json_object_foreach(m->tables, name, table) {
		_cleanup_(rt_freep) struct rt *rt = text_after(name, TABLE_RT) ? migration_type(table) : NULL;

		for (size_t i = 0; rt && i < ARRAY_SIZE(additions); i++)
			if (additions[i].maker == maker_of(rt, table))
				append(table, additions[i].text);
		if (rt && lacks_tools(rt)) /* up to 0.4.0, and registered from a copy of the file */
			append(table, "#$tools backup compare log peer recopy slots upgrade");
	}
}

/* Today's methods rely on the properties of the last release, so this cannot wait until groups run. */
void step_refresh_types(const struct migration *m)
{
	const char *name;
	json_t *shipped;

	json_object_foreach((json_t *)m->shipped, name, shipped) {
		json_t *table = ju_obj(m->tables, name);
		_cleanup_(rt_freep) struct rt *old = migration_type(table);
		_cleanup_free_ char *text = NULL;

		/* If the type does not fit, clusterd asks for it again, and logs the refusal. */
		if (old && streq(ju_str(table, "path", ""), ju_str(shipped, "path", "")) &&
		    rt_refresh(old, ju_str(shipped, "rtr", ""), &text, &(struct err){ 0 }) > 0)
			ju_set_str(table, "rtr", text);
	}
}
