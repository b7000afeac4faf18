#include "core/rgm/service_parts.h"

#include <errno.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/type_name.h"
#include "core/rgm/rgm.h"
#include "core/rgm/rt_impl.h"

const char *const service_part_names[PART_COUNT] = {
	[PART_NONE] = "none",	    [PART_PROGRAM] = "program", [PART_JOINED] = "joined",
	[PART_ADDRESS] = "address", [PART_NETWORK] = "network", [PART_STORAGE] = "storage",
	[PART_HEALTH] = "health",
};

static const char *const part_suffixes[PART_COUNT] = {
	[PART_NONE] = "",	 [PART_PROGRAM] = "",	 [PART_JOINED] = "",	    [PART_ADDRESS] = "-ip",
	[PART_NETWORK] = "-net", [PART_STORAGE] = "-fs", [PART_HEALTH] = "-health",
};

static const char *const group_suffixes[SERVICE_GROUP_COUNT] = {
	[SERVICE_GROUP] = "-rg",
	[SERVICE_ADDRESS_GROUP] = "-sa-rg",
	[SERVICE_HEALTH_GROUP] = "-health-rg",
};

/* The convention.  Parts in the group of the program count only beside it, because databases have the same
 * names. */
static const struct usual {
	enum service_part part;
	enum service_group group;
} usual[] = { { PART_HEALTH, SERVICE_HEALTH_GROUP }, { PART_ADDRESS, SERVICE_ADDRESS_GROUP },
	      { PART_PROGRAM, SERVICE_GROUP },	     { PART_ADDRESS, SERVICE_GROUP },
	      { PART_NETWORK, SERVICE_GROUP },	     { PART_STORAGE, SERVICE_GROUP } };

enum service_part service_part_find(const char *name)
{
	for (enum service_part part = 0; part < PART_COUNT; part++)
		if (streq(service_part_names[part], name))
			return part;
	return PART_NONE;
}

char *service_part_name(const char *service, enum service_part part)
{
	return xasprintf("%s%s", service, part_suffixes[part]);
}

char *service_group_name(const char *service, enum service_group group)
{
	return xasprintf("%s%s", service, group_suffixes[group]);
}

/* ---- the convention ---- */

/* NULL: the table lacks it. */
static const char *value_of(const json_t *table, const char *rs, const char *key)
{
	return ju_strf(table, NULL, "rs.%s.%s", rs, key);
}

static bool has_type(const json_t *table, const char *rs, const char *type)
{
	const char *rest = text_after(value_of(table, rs, "type") ?: "", type);

	return rest && (!*rest || *rest == ':');
}

static bool may_be_program(const json_t *table, const char *rs)
{
	const char *type = value_of(table, rs, "type");
	bool is_database = type && text_after(type, "PARHELION.") && *(value_of(table, rs, "ext.Role") ?: "");

	return type && !is_database && !has_type(table, rs, JOB_TYPE) &&
	       !has_type(table, rs, HEALTH_CHECK_TYPE) && !has_type(table, rs, "DCS.devicegroup");
}

static bool is_marked_joined(const json_t *table, const char *rs)
{
	return text_after(value_of(table, rs, "prop.R_description") ?: "", JOINED_MARK) &&
	       may_be_program(table, rs);
}

static bool fits(const struct usual *row, const char *service, const json_t *table, const char *rs)
{
	const char *stored = value_of(table, service, SERVICE_PART_KEY);

	if (!streq(text_after(rs, service) ?: ".", part_suffixes[row->part]))
		return false;
	if (row->group == SERVICE_GROUP)
		return stored ? service_part_find(stored) == PART_PROGRAM : may_be_program(table, service);
	return row->part != PART_HEALTH || has_type(table, rs, HEALTH_CHECK_TYPE);
}

static struct service_member by_convention(const char *group, const json_t *table, const char *rs,
					   bool has_joined)
{
	if (has_joined)
		return (struct service_member){ PART_JOINED, xstrdup(rs) };
	for (const struct usual *row = usual; row < usual + ARRAY_SIZE(usual); row++) {
		const char *suffix = group_suffixes[row->group];
		_cleanup_free_ char *service = text_ends_with(group, suffix)
						       ? xstrndup(group, strlen(group) - strlen(suffix))
						       : NULL;

		if (service && fits(row, service, table, rs))
			return (struct service_member){ row->part, TAKE_PTR(service) };
	}
	return (struct service_member){ PART_NONE };
}

/* ---- the keys ---- */

struct service_member service_member_of(const char *group, const json_t *table, const char *rs)
{
	const char *stored = value_of(table, rs, SERVICE_PART_KEY), *service;
	enum service_part part;

	if (!stored)
		return by_convention(group, table, rs, is_marked_joined(table, rs));
	service = value_of(table, rs, SERVICE_KEY);
	part = service ? service_part_find(stored) : PART_NONE;
	return (struct service_member){ part, part == PART_NONE ? NULL : xstrdup(service), true };
}

void service_member_done(struct service_member *member)
{
	free(member->service);
	*member = (struct service_member){ PART_NONE };
}

void service_member_store(const struct service_member *member, json_t *table, const char *rs)
{
	ju_set_strf(table, service_part_names[member->part], "rs.%s." SERVICE_PART_KEY, rs);
	if (member->service)
		ju_set_strf(table, member->service, "rs.%s." SERVICE_KEY, rs);
}

/* An old resource gets no keys while the convention is right for it, so an undo gives exactly the old table.
 */
static void complete(const char *group, const json_t *before, json_t *after, const char *rs)
{
	bool is_new = !value_of(before, rs, "type"), is_marked = is_marked_joined(after, rs);
	_cleanup_(service_member_done) struct service_member was = service_member_of(group, before, rs);
	_cleanup_(service_member_done) struct service_member member =
		by_convention(group, after, rs, is_new ? is_marked : was.part == PART_JOINED);
	bool becomes_part = member.part != PART_NONE && (is_new || was.part == PART_NONE);

	if (becomes_part || is_marked != (member.part == PART_JOINED))
		service_member_store(&member, after, rs);
}

void service_keys_complete(const char *group, const json_t *before, json_t *after)
{
	_cleanup_(strlist_done) struct strlist resources = { 0 };

	group_resources(after, &resources);
	for (size_t i = 0; i < resources.n; i++)
		if (!value_of(after, resources.v[i], SERVICE_PART_KEY))
			complete(group, before, after, resources.v[i]);
}

int service_keys_check(const json_t *table, const char *rs, struct err *err)
{
	const char *service = value_of(table, rs, SERVICE_KEY),
		   *stored = value_of(table, rs, SERVICE_PART_KEY);
	enum service_part part = service_part_find(stored ?: "");
	bool is_program = part == PART_PROGRAM || part == PART_JOINED;

	if ((part == PART_NONE) != !service)
		return err_set(err, -EINVAL,
			       "resource %s: give both of its keys " SERVICE_KEY " and " SERVICE_PART_KEY
			       ", or only " SERVICE_PART_KEY " = none",
			       rs);
	if (service && !object_name_valid(service))
		return err_set(err, -EINVAL, "resource %s: \"%.200s\" is not a valid service name", rs,
			       service);
	if (is_program && !streq(service, rs))
		return err_set(err, -EINVAL, "resource %s: the program of service %s must have that name", rs,
			       service);
	if (is_program && !may_be_program(table, rs))
		return err_set(err, -EINVAL, "resource %s: its type cannot be the program of a service", rs);
	return 0;
}
