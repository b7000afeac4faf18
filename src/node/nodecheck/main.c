/* nodecheck RESOURCE: prints what the resource would find on this node.  See README.md. */
#include <errno.h>
#include <pwd.h>
#include <stdio.h>
#include <unistd.h>

#include "api/lib/ask.h"
#include "base/paths.h"
#include "base/program.h"
#include "base/scan.h"
#include "base/shapes/daemons.h"
#include "compat/known/neighbours.h"
#include "network/net/knock.h"
#include "network/net/private.h"
#include "node/nodecheck/listener.h"
#include "node/nodecheck/ruleset.h"

/* value NULL: the subject is a fault. */
static _printf_(4, 5) void tell(const char *check, const char *value, bool harmless, const char *fmt, ...)
{
	_cleanup_free_ char *subject = XFORMAT(fmt), *line = NULL;
	_cleanup_json_ json_t *json = observation_json(&(struct observation){
		.check = check, .subject = subject, .value = value, .harmless = harmless });

	line = ju_dump(json);
	puts(line);
}

/* Our own programs differ during an upgrade, and the status says so. */
static void tell_version(const char *path)
{
	_cleanup_free_ char *version = text_after(path, PARHELION_PREFIX "/") ? NULL : program_version(path);

	if (version)
		tell("versions", version, true, "%s", path);
}

static void check_methods(const struct get_type_reply *type)
{
	_cleanup_(strlist_done) struct strlist seen = { 0 };
	const char *name;
	json_t *v;

	json_object_foreach(type->methods, name, v) {
		const char *file = json_string_value(v) ?: "";
		_cleanup_free_ char *path =
			*file == '/' ? xstrdup(file) : xasprintf("%s/%s", type->basedir, file);

		if (!*file || strlist_has(&seen, path))
			continue;
		strlist_add(&seen, path);
		if (access(path, X_OK) < 0) {
			tell("programs", NULL, false, "the method %s cannot run: %s: %s", name, path,
			     strerror(errno));
			return; /* most likely the others are missing, too */
		}
		tell_version(path);
	}
}

static const char *property(const struct get_resource_reply *rs, const char *name)
{
	return (FIND(rs->properties, name, name) ?: &no_property)->value;
}

/* Storage is a dependency.  With another id, its files would belong to another user. */
static bool may_have_storage(const struct get_resource_reply *rs)
{
	FOR_ALL(p, rs->properties) {
		_cleanup_(strlist_done) struct strlist names = { 0 };

		strlist_split(&names, text_after(p->name, "Resource_dependencies") ? p->value : "", ",");
		FOR_ALL(name, names)
			if (!strlist_has(&rs->network_resources, name))
				return true;
	}
	return false;
}

/* The property may also name an account of a database, so a user that no node knows is no fault. */
static void check_user(const struct get_resource_reply *rs, const char *name)
{
	const struct passwd *user = getpwnam(name);
	_cleanup_free_ char *value = user ? xasprintf("has the ids %u:%u", user->pw_uid, user->pw_gid) : NULL;

	tell("users", value ?: "does not exist", user && !may_have_storage(rs), "the user %s", name);
}

static void check_properties(const struct get_resource_reply *rs)
{
	_cleanup_(strlist_done) struct strlist seen = { 0 };

	FOR_ALL(p, rs->properties) {
		const char *value =
			ju_str(p->values, rs->self, NULL) ? "" : p->value; /* a value of its own may differ */
		_cleanup_free_ char *word = xstrndup(value, strcspn(value, " \t"));
		size_t n = strlen(p->name);

		if (!p->extension || !*word || strlist_has(&seen, word))
			continue;
		if (*word == '/')
			tell_version(word);
		else if (n >= strlen("user") && strieq(p->name + n - strlen("user"), "user"))
			check_user(rs, word);
		else
			continue;
		strlist_add(&seen, word);
	}
}

/* With a strong negative affinity, the other server may be that of a group that leaves first. */
static bool has_rival(const char *group)
{
	_cleanup_shape_ const struct config_reply *config = NULL;
	_cleanup_free_ char *against = xasprintf("--%s", group);

	if (ASK_READ("Config", NULL, config_reply, &config, NULL) != SCHA_ERR_NOERR)
		return false;
	FOR_ALL(other, config->groups) {
		_cleanup_(strlist_done) struct strlist affinities = { 0 };

		strlist_split(&affinities, ju_str(other->properties, "RG_affinities", ""), ",");
		FOR_ALL(affinity, affinities)
			if (streq(affinity, against) ||
			    (streq(other->name, group) && text_after(affinity, "--")))
				return true;
	}
	return false;
}

/* NULL: nftables is not installed. */
static json_t *read_ruleset(void)
{
	const char *const argv[] = { "nft", "--json", "list", "ruleset", NULL };
	FILE *out = tmpfile();
	json_t *ruleset = NULL;
	int status;

	if (!out)
		return NULL;
	if (program_run_on(argv, -1, fileno(out), -1, &status, NULL) == 0 && fseek(out, 0, SEEK_SET) == 0)
		ruleset = json_loadf(out, 0, NULL);
	(void)fclose(out);
	return ruleset;
}

/* entry: "PORT/PROTOCOL[/HOST]"; the protocol may end with 6. */
static void check_port(const struct get_resource_reply *rs, const char *entry, const json_t *ruleset)
{
	const struct resource_instance *here = FIND(rs->nodes, node, rs->self) ?: &no_resource_instance;
	_cleanup_(strlist_done) struct strlist parts = { 0 };
	_cleanup_free_ char *listener = NULL;
	const char *protocol;
	bool open;
	int port;

	strlist_split(&parts, entry, "/");
	if (parts.n < 2 || number_parse(parts.v[0], 1, 65535, &port) < 0)
		return;
	protocol = strncasecmp(parts.v[1], "udp", 3) == 0 ? "udp" : "tcp";
	listener = streq(here->state, "OFFLINE") ? listener_find(protocol, port) : NULL;
	if (listener && !has_rival(rs->group))
		tell("ports", NULL, false, "%s listens on port %d/%s of all addresses", listener, port,
		     protocol);
	open = ruleset_admits(ruleset, protocol, port);
	tell("firewall", open ? "is open" : "is closed by the firewall", open, "port %d/%s", port, protocol);
}

static void check_ports(const struct get_resource_reply *rs)
{
	_cleanup_(strlist_done) struct strlist entries = { 0 };
	_cleanup_json_ json_t *ruleset = NULL;

	strlist_split(&entries, property(rs, "Port_list"), ",");
	ruleset = entries.n ? read_ruleset() : NULL;
	FOR_ALL(entry, entries)
		check_port(rs, entry, ruleset);
}

/* The node stays fit: the other group may be elsewhere. */
static void check_sharing(const struct get_resource_reply *rs)
{
	const struct neighbour self = NEIGHBOUR_OF(rs);
	_cleanup_shape_ const struct config_reply *config = NULL;
	_cleanup_free_ char *conflict = NULL;

	if (neighbour_is_exclusive(&self) &&
	    ASK_READ("Config", NULL, config_reply, &config, NULL) == SCHA_ERR_NOERR)
		conflict = neighbour_conflict(config, &self);
	if (conflict)
		tell("sharing", NULL, true, "%s", conflict);
}

/* 0: the resource does not replicate. */
static int replication_port(const struct get_resource_reply *rs)
{
	if (text_after(rs->type, "DCS.devicegroup") && streq(property(rs, "Kind"), "drbd") &&
	    strchr(property(rs, "Devices"), ':'))
		return PORT_OF_MINOR_0 + (int)strtol(property(rs, "Minor"), NULL, 10);
	if (text_after(rs->type, "PARHELION.") && strstr(rs->type, "_replica"))
		return (int)strtol(property(rs, "Port_list"), NULL, 10);
	return 0;
}

/* Caller frees.  Without private addresses a database takes the name of the node, too. */
static char *replication_host(const struct get_resource_reply *rs, const struct node_config *node)
{
	if (!strieq(property(rs, "Network"), "PUBLIC"))
		FOR_LINES(line, PRIVATE_HOSTS) {
			const char *name = strchr(line, ' ');

			if (name && streq(name + 1, node->private_name))
				return xstrndup(line, (size_t)(name - line));
		}
	return xstrdup(node->name);
}

/* The fault is most likely on the other node, so this one stays fit. */
static void check_peers(const struct get_resource_reply *rs)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	int port = replication_port(rs);

	if (!port || ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, NULL) != SCHA_ERR_NOERR)
		return;
	FOR_ALL(node, cluster->nodes) {
		_cleanup_free_ char *host = replication_host(rs, node);
		bool is_peer = FIND(rs->nodes, node, node->name) && !streq(node->name, rs->self);
		const char *fault = is_peer && streq(node->state, "UP") ? knock(host, port) : NULL;

		if (fault)
			tell("peers", NULL, true, "a connection to %s (%s, TCP port %d) %s", node->name, host,
			     port, fault);
	}
}

int main(int argc, char **argv)
{
	_cleanup_shape_ const struct get_resource_reply *rs = NULL;
	_cleanup_shape_ const struct get_type_reply *type = NULL;
	struct err err = { 0 };

	if (argc != 2 && (argc != 4 || !streq(argv[2], "-Z"))) {
		(void)fprintf(stderr, "usage: nodecheck RESOURCE [-Z CONTAINER]\n");
		return 2;
	}
	if (ASK_READ("GetResource",
		     ju_pack("{ss,ss*}", "resource", argv[1], "zone", argc == 4 ? argv[3] : NULL),
		     get_resource_reply, &rs, &err) != SCHA_ERR_NOERR ||
	    ASK_READ("GetType", ju_pack("{ss,sb}", "type", rs->type, "brief", true), get_type_reply, &type,
		     &err) != SCHA_ERR_NOERR) {
		(void)fprintf(stderr, "cannot read the resource %s: %s\n", argv[1], err.text);
		return 1;
	}
	check_methods(type);
	check_properties(rs);
	check_ports(rs);
	check_sharing(rs);
	check_peers(rs);
	return 0;
}
