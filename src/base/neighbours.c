#include "base/neighbours.h"

#include "base/buf.h"
#include "base/json.h"
#include "base/program.h"

#define NFS_TYPE     "SUNW.nfs"
#define READ_LIMIT_S "5"
#define REPLICA_CURE "create one of them with another port"

/* The configuration as the checker of the server prints it; caller frees.  NULL: it cannot be read here. */
static char *read_settings(const char *dir, const char *command)
{
	_cleanup_free_ char *script = xasprintf("exec 2>/dev/null; cd \"$0\" && exec %s", command);
	const char *const argv[] = { "timeout", "-sKILL", READ_LIMIT_S, "sh", "-c", script, dir, NULL };
	_cleanup_free_ char *output = NULL;
	int status;

	return program_run(argv, &output, &status, NULL) == 0 && status == 0 ? TAKE_PTR(output) : NULL;
}

static bool samba_binds_all(const char *dir)
{
	_cleanup_free_ char *settings = read_settings(dir, "testparm -s -l ./smb.conf");

	return settings && !strstr(settings, "\tbind interfaces only = Yes");
}

/* Without listen-on or listen-on-v6, BIND listens on all addresses of that family. */
static bool lists_any(const char *settings, const char *statement)
{
	for (const char *at = settings; (at = strstr(at, statement)); at++)
		if (memmem(at, strcspn(at, "}"), "\t\"any\"", strlen("\t\"any\"")))
			return true;
	return !strstr(settings, statement);
}

/* BIND uses SO_REUSEPORT.  So a second one starts without an error, and gets a part of the queries. */
static bool named_binds_all(const char *dir)
{
	_cleanup_free_ char *settings = read_settings(dir, "named-checkconf -px named.conf");

	return settings && (lists_any(settings, "\tlisten-on ") || lists_any(settings, "\tlisten-on-v6 "));
}

static const struct limit {
	const char *type, *cure;
	bool (*applies)(const char *config_dir); /* NULL: always */
	bool fails_over;			 /* so an affinity can keep it away from another group */
} limits[] = {
	{ NFS_TYPE, "serve all shares by one resource", NULL, true },
	{ "SUNW.dns", "name its own address, or none, in both listen-on and listen-on-v6", named_binds_all,
	  true },
	{ "PARHELION.samba", "set \"interfaces\" and \"bind interfaces only\" in its smb.conf",
	  samba_binds_all, true },
	{ "PARHELION.mariadb_replica", REPLICA_CURE },
	{ "PARHELION.postgresql_replica", REPLICA_CURE },
};

static bool has_type(const struct neighbour *server, const char *type)
{
	const char *version = text_after(server->type, type);

	return version && (!*version || *version == ':');
}

static const struct limit *find_limit(const struct neighbour *server)
{
	for (const struct limit *limit = limits; limit < limits + ARRAY_SIZE(limits); limit++)
		if (has_type(server, limit->type) && (!limit->applies || limit->applies(server->config_dir)))
			return limit;
	return NULL;
}

bool neighbour_is_exclusive(const struct neighbour *server)
{
	return find_limit(server);
}

static bool lists_overlap(const char *a, const char *b, bool (*match)(const char *, const char *))
{
	_cleanup_(strlist_done) struct strlist left = { 0 }, right = { 0 };

	strlist_split(&left, a, ",");
	strlist_split(&right, b, ",");
	FOR_ALL(x, left)
		FOR_ALL(y, right)
			if (match(x, y))
				return true;
	return false;
}

static bool is_same_name(const char *a, const char *b)
{
	return streq(a, b);
}

/* "80/tcp" and "80/tcp6/::" are the same port. */
static bool is_same_port(const char *a, const char *b)
{
	return strncasecmp(a, b, strcspn(a, "/") + strlen("/tcp")) == 0;
}

static bool avoids(const struct group_config *group, const struct group_config *other)
{
	_cleanup_free_ char *affinity = xasprintf("--%s", other->name);

	return lists_overlap(ju_str(group->properties, "RG_affinities", ""), affinity, is_same_name);
}

static bool can_meet(const struct group_config *a, const struct group_config *b)
{
	return a && a != b && !avoids(a, b) && !avoids(b, a) &&
	       lists_overlap(ju_str(a->properties, "Nodelist", ""), ju_str(b->properties, "Nodelist", ""),
			     is_same_name);
}

static const char *property(const struct resource_config *rs, const char *name)
{
	return (FIND(rs->properties, name, name) ?: &no_property)->value;
}

const struct resource_config *neighbour_with_port(const struct config_reply *config,
						  const struct neighbour *self)
{
	const struct group_config *own = FIND(config->groups, name, self->group);

	FOR_ALL(group, config->groups)
		FOR_ALL(rs, group->resources)
			if (lists_overlap(self->ports, property(rs, "Port_list"), is_same_port) &&
			    can_meet(own, group))
				return rs;
	return NULL;
}

static char *describe_conflict(const struct neighbour *self, const struct resource_config *rs)
{
	const struct neighbour other = { rs->name, rs->group, rs->type, property(rs, "Port_list"),
					 property(rs, "Confdir_list") };
	bool both_nfs = has_type(self, NFS_TYPE) && has_type(&other, NFS_TYPE);
	const struct limit *own, *limit;
	struct buf text = { 0 };

	if (!both_nfs && !lists_overlap(self->ports, other.ports, is_same_port))
		return NULL;
	own = find_limit(self);
	limit = own ?: find_limit(&other);
	if (!limit)
		return NULL;
	buf_printf(&text, "%s and %s cannot share a node, because ", self->name, other.name);
	if (both_nfs)
		buf_puts(&text, "a node runs only one NFS server");
	else
		buf_printf(&text, "they have the same port, and %s listens on all addresses",
			   own ? self->name : other.name);
	buf_printf(&text, "; %s", limit->cure);
	if (limit->fails_over)
		buf_printf(&text, ", or keep them apart: clrg set -p RG_affinities+=--%s %s", other.group,
			   self->group);
	return buf_take(&text);
}

char *neighbour_conflict(const struct config_reply *config, const struct neighbour *self)
{
	const struct group_config *own = FIND(config->groups, name, self->group);
	char *text;

	FOR_ALL(group, config->groups)
		FOR_ALL(rs, group->resources)
			if (can_meet(own, group) && (text = describe_conflict(self, rs)))
				return text;
	return NULL;
}
