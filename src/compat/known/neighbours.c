#include "compat/known/neighbours.h"

#include "base/buf.h"
#include "base/json.h"
#include "base/program.h"
#include "compat/known/nfs.h"
#include "compat/known/twins.h"

#define NFS_TYPE     "SUNW.nfs"
#define READ_LIMIT_S "5"
#define REPLICA_CURE "create one of them with another port"

const char *neighbour_property(const struct neighbour *server, const char *name)
{
	for (size_t i = 0; i < server->stored_count; i++)
		if (streq(server->stored[i]->name, name))
			return server->stored[i]->value;
	return ju_str_nocase(server->given, name) ?: "";
}

/* The configuration as the checker of the server prints it; caller frees.  NULL: it cannot be read here. */
static char *read_settings(const struct neighbour *server, const char *command)
{
	const char *dir = neighbour_property(server, "Confdir_list");
	_cleanup_free_ char *script = xasprintf("exec 2>/dev/null; cd \"$0\" && exec %s", command);
	const char *const argv[] = { "timeout", "-sKILL", READ_LIMIT_S, "sh", "-c", script, dir, NULL };
	_cleanup_free_ char *output = NULL;
	int status;

	return program_run(argv, &output, &status, NULL) == 0 && status == 0 ? TAKE_PTR(output) : NULL;
}

static bool samba_binds_all(const struct neighbour *server)
{
	_cleanup_free_ char *settings = read_settings(server, "testparm -s -l ./smb.conf");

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
static bool named_binds_all(const struct neighbour *server)
{
	_cleanup_free_ char *settings = read_settings(server, "named-checkconf -px named.conf");

	return settings && (lists_any(settings, "\tlisten-on ") || lists_any(settings, "\tlisten-on-v6 "));
}

/* Whether the command prints a statement "listen" for a port of the resource on all IPv4 addresses. */
static bool prints_wildcard(const struct neighbour *server, const char *command)
{
	_cleanup_(strlist_done) struct strlist ports = { 0 };
	_cleanup_(buf_done) struct buf script = { 0 };
	_cleanup_free_ char *found = NULL;

	strlist_split(&ports, server->ports, ",");
	buf_printf(&script, "%s | grep -Ei", command);
	FOR_ALL(port, ports)
		buf_printf(&script, " -e '^[^#]*\\<listen\\s+([*]:|0.0.0.0:)?%ld(\\s|;|$)'",
			   strtol(port, NULL, 10));
	found = read_settings(server, script.s);
	return found != NULL;
}

static bool nginx_binds_all(const struct neighbour *server)
{
	return prints_wildcard(server, "/usr/sbin/nginx -T -e stderr -c \"$0/nginx.conf\"");
}

static bool apache_binds_all(const struct neighbour *server)
{
	return prints_wildcard(server,
			       "cat \"${0:-/etc/apache2}/ports.conf\" \"${0:-/etc/httpd/conf}/httpd.conf\"");
}

static bool has_kernel_nfs(void)
{
	const char *const argv[] = { "sh", "-c", "grep -qw nfsd /proc/filesystems || /sbin/modprobe -nq nfsd",
				     NULL };

	return access("/usr/sbin/rpc.nfsd", X_OK) == 0 && program_do(argv, NULL, NULL) == 0;
}

static struct nfs_server nfs_server_of(const struct neighbour *server)
{
	const char *choice = neighbour_property(server, "Server");

	return (struct nfs_server){
		.is_kernel = strieq(choice, "AUTO") ? has_kernel_nfs() : strieq(choice, "KERNEL"),
		.has_version_3 = strieq(neighbour_property(server, "Version_3"), "TRUE"),
		.port = strtol(server->ports, NULL, 10),
	};
}

static bool nfs_binds_all(const struct neighbour *server)
{
	return nfs_servers_conflict(nfs_server_of(server), nfs_server_of(server));
}

/* The resource gives the server its addresses. */
static bool never(const struct neighbour *server)
{
	return false;
}

static const struct limit {
	const char *type, *cure;
	bool (*applies)(const struct neighbour *server); /* NULL: always */
	bool fails_over; /* so an affinity can keep it away from another group */
} limits[] = {
	{ NFS_TYPE, "set Server=GANESHA and Version_3=FALSE", nfs_binds_all, true },
	{ "SUNW.dns", "name its own address, or none, in both listen-on and listen-on-v6", named_binds_all,
	  true },
	{ "PARHELION.samba", "set \"interfaces\" and \"bind interfaces only\" in its smb.conf",
	  samba_binds_all, true },
	{ "PARHELION.nginx", "name its own address in each \"listen\"", nginx_binds_all, true },
	{ "SUNW.apache", "name its own address in each \"Listen\"", apache_binds_all, true },
	{ "PARHELION.mariadb", NULL, never },
	{ "PARHELION.postgresql", NULL, never },
	{ "PARHELION.mariadb_replica", REPLICA_CURE },
	{ "PARHELION.postgresql_replica", REPLICA_CURE },
};

bool neighbour_has_type(const struct neighbour *server, const char *type)
{
	const char *version = text_after(server->type, type);

	return version && (!*version || *version == ':');
}

static const struct limit *find_limit(const struct neighbour *server)
{
	for (const struct limit *limit = limits; limit < limits + ARRAY_SIZE(limits); limit++)
		if (neighbour_has_type(server, limit->type) && (!limit->applies || limit->applies(server)))
			return limit;
	return NULL;
}

bool neighbour_has_known_addresses(const struct neighbour *server)
{
	for (size_t i = 0; i < ARRAY_SIZE(limits); i++)
		if (neighbour_has_type(server, limits[i].type))
			return true;
	return false;
}

bool neighbour_is_exclusive(const struct neighbour *server)
{
	return find_limit(server) || twins_are_possible(server);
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

/* "80/tcp" and "80/tcp6/::" match: the address of an entry does not say where the server listens. */
static bool is_same_port_number(const char *a, const char *b)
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

const struct resource_config *neighbour_with_port(const struct config_reply *config,
						  const struct neighbour *self)
{
	const struct group_config *own = FIND(config->groups, name, self->group);

	FOR_ALL(group, config->groups)
		FOR_ALL(rs, group->resources)
			if (lists_overlap(self->ports, NEIGHBOUR_OF(rs).ports, is_same_port_number) &&
			    can_meet(own, group))
				return rs;
	return NULL;
}

/* Cause and cure; caller frees.  NULL: none. */
static char *describe_limit(const struct neighbour *self, const struct neighbour *other, bool *ret_fails_over)
{
	bool both_nfs = neighbour_has_type(self, NFS_TYPE) && neighbour_has_type(other, NFS_TYPE);
	const struct limit *own, *limit;

	if (both_nfs ? !nfs_servers_conflict(nfs_server_of(self), nfs_server_of(other))
		     : !lists_overlap(self->ports, other->ports, is_same_port_number))
		return NULL;
	own = find_limit(self);
	limit = own ?: find_limit(other);
	if (!limit)
		return NULL;
	*ret_fails_over = limit->fails_over;
	if (both_nfs)
		return xasprintf("a node runs only one NFS server if that is the kernel's or serves version "
				 "3; %s for both",
				 limit->cure);
	return xasprintf("they have the same port, and %s listens on all addresses; %s",
			 own ? self->name : other->name, limit->cure);
}

static char *describe_conflict(const struct neighbour *self, const struct neighbour *other)
{
	bool fails_over = true;
	_cleanup_free_ char *cause = twins_describe(self, other) ?: describe_limit(self, other, &fails_over);
	struct buf text = { 0 };

	if (!cause)
		return NULL;
	buf_printf(&text, "%s and %s cannot share a node, because %s", self->name, other->name, cause);
	if (fails_over)
		buf_printf(&text, ", or keep them apart: clrg set -p RG_affinities+=--%s %s", other->group,
			   self->group);
	return buf_take(&text);
}

char *neighbour_conflict(const struct config_reply *config, const struct neighbour *self)
{
	const struct group_config *own = FIND(config->groups, name, self->group);
	char *text;

	FOR_ALL(group, config->groups)
		FOR_ALL(rs, group->resources)
			if (can_meet(own, group) && (text = describe_conflict(self, &NEIGHBOUR_OF(rs))))
				return text;
	return NULL;
}
