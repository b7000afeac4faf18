#include "compat/known/twins.h"

#include <ctype.h>
#include <sys/stat.h>

#include "base/scan.h"
#include "base/type_name.h"

#define HEARTBEAT VENDOR_OCF ".heartbeat."
#define CAUSE	  "the agent %s would take one server for the other; give each its own "

static bool is_equal(const char *name, const char *other)
{
	return streq(name, other);
}

/* The stop of the instance "shop" kills ora_pmon_workshop, too. */
static bool is_suffix(const char *name, const char *other)
{
	return strlen(name) <= strlen(other) && strieq(name, other + strlen(other) - strlen(name));
}

static bool is_word_char(char c)
{
	return isalnum((unsigned char)c) || c == '_';
}

/* As grep -iw. */
static bool is_word(const char *name, const char *other)
{
	for (const char *at = other; *name && (at = strcasestr(at, name)); at++)
		if ((at == other || !is_word_char(at[-1])) && !is_word_char(at[strlen(name)]))
			return true;
	return false;
}

#define SID_RULE      .matches = is_suffix, .advice = " that is not the end of the other"
#define LISTENER_RULE .matches = is_word, .advice = " that is not a word of the other"

/* The attribute "unique" of the metadata cannot replace this table: mysql lacks it for its PID file, and has
 * it for a parameter that may be equal. */
static const struct identity {
	const char *agent, *type; /* type: one that runs the agent; NULL: that of the agent itself */
	const char *key, *scope;  /* properties; twins have the same value in both */
	const char *pid_setting;  /* key names a file, in which this setting counts instead */
	const char *pid_default;
	bool (*matches)(const char *name, const char *other);
	const char *advice;
	const char *channel; /* a property that says how the agent talks to the server; it must differ, too */
} identities[] = {
	{ "apache", NULL, "configfile", "envfiles", "PidFile" },
	{ "ids", NULL, "informixserver", "informixdir" },
	{ "ids", "SUNW.informix", "INFORMIXSERVER", "INFORMIXDIR" },
	{ "mysql", NULL, "pid", .channel = "socket" },
	{ "named", NULL, "named_pidfile", .channel = "rndc_options" },
	{ "nginx", NULL, "configfile", NULL, "pid", "/run/nginx.pid" },
	{ "oracle", NULL, "sid", SID_RULE },
	{ "oracle", "SUNW.oracle", "ORACLE_SID", SID_RULE },
	{ "oracle", "SUNW.oracle_server", "ORACLE_SID", SID_RULE },
	{ "oralsnr", NULL, "listener", LISTENER_RULE },
	{ "oralsnr", "SUNW.oracle_listener", "LISTENER_NAME", LISTENER_RULE },
	{ "pgsql", NULL, "pgdata" },
	{ "redis", NULL, "rundir", "pidfile_name" },
	{ "rsyncd", NULL, "conffile", NULL, "pid file" },
	{ "sybaseASE", NULL, "server_name", "sybase_home" },
	{ "sybaseASE", "SUNW.sybase", "Adaptive_Server_Name", "Environment_File" },
	{ "tomcat", NULL, "catalina_pid", "tomcat_name" },
};

static const struct identity *find_identity(const struct neighbour *server)
{
	for (const struct identity *id = identities; id < identities + ARRAY_SIZE(identities); id++) {
		_cleanup_free_ char *own_type = xasprintf(HEARTBEAT "%s", id->agent);

		if (neighbour_has_type(server, id->type ?: own_type))
			return id;
	}
	return NULL;
}

bool twins_are_possible(const struct neighbour *server)
{
	return find_identity(server);
}

/* Caller frees.  If the PID file is not known here, the name of the configuration stands for it. */
static char *read_key(const struct identity *id, const struct neighbour *server)
{
	const char *value = neighbour_property(server, id->key);
	struct stat st;

	if (!id->pid_setting || stat(value, &st) < 0 || !S_ISREG(st.st_mode))
		return xstrdup(value);
	FOR_LINES(line, "%s", value) {
		const char *path = text_after(line + strspn(line, " \t"), id->pid_setting);

		if (!path)
			continue;
		path += strspn(path, " \t=\"");
		return *path == '/' || *path == '$' ? xstrndup(path, strcspn(path, " \t;\""))
						    : xstrdup(value);
	}
	return xstrdup(id->pid_default ?: value);
}

char *twins_describe(const struct neighbour *a, const struct neighbour *b)
{
	const struct identity *id = find_identity(a), *other = id ? find_identity(b) : NULL;
	_cleanup_free_ char *key_a = NULL, *key_b = NULL;
	bool (*matches)(const char *, const char *);

	if (!other || !streq(id->agent, other->agent) ||
	    (id->scope && !streq(neighbour_property(a, id->scope), neighbour_property(b, other->scope))))
		return NULL;
	key_a = read_key(id, a);
	key_b = read_key(other, b);
	matches = id->matches ?: is_equal;
	if (!matches(key_a, key_b) && !matches(key_b, key_a) &&
	    !(id->channel && streq(neighbour_property(a, id->channel), neighbour_property(b, id->channel))))
		return NULL;
	if (id->channel)
		return xasprintf(CAUSE "%s and %s", id->agent, id->key, id->channel);
	return xasprintf(CAUSE "%s%s", id->agent, id->key,
			 id->pid_setting ? " and PID file" : id->advice ?: "");
}
