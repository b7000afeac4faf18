#include "observe/web/routes.h"

#include "base/buf.h"
#include "observe/web/web.h"

const struct role_info roles[ROLE_COUNT] = {
	[ROLE_READ]    = { "read",    "cluster-read" },
	[ROLE_OPERATE] = { "operate", "cluster-operate" },
	[ROLE_ADMIN]   = { "admin",   "cluster-admin" },
};

#define QUERY(path, call, arguments, help) { "GET", WEB_API path, ROLE_READ, DO_QUERY, help, arguments, "org.parhelion.Cluster." call }

const struct route routes[] = {
	{ "GET",    WEB_API "alive",   ROLE_NONE, DO_ALIVE,   "shows that the manager answers; member: the state of this node is current" },
	{ "POST",   WEB_API "session", ROLE_NONE, DO_LOGIN,   "logs in, with user and password or with a ticket",
	  "user:string password:string ticket:string" },
	{ "GET",    WEB_API "session", ROLE_READ, DO_SESSION, "the user, the role, the CSRF token, and the addresses of the other nodes" },
	{ "DELETE", WEB_API "session", ROLE_READ, DO_LOGOUT,  "logs out, and ends the sessions and tickets of this login on all nodes" },
	{ "POST",   WEB_API "ticket",  ROLE_READ, DO_TICKET,  "makes a short-lived ticket that logs the same user in on another node" },
	{ "GET",    WEB_API "state",   ROLE_READ, DO_STATE,   "status, reasons and problems; the last known ones if this node is not a member" },
	{ "GET",    WEB_API "events",  ROLE_READ, DO_EVENTS,
	  "Server-Sent Events: state, change, reset, beat; compressed with encoding=gzip", "encoding:string" },
	QUERY("status",                 "Status",      NULL,           "the state of nodes, quorum, groups and resources"),
	QUERY("config",                 "Config",      NULL,           "resource types, groups and resources with their properties"),
	QUERY("history",                "History",     "table:string after:int limit:int", "the changes of the configuration, newest first"),
	QUERY("journal",                "Journal",     "since_ms:int", "the journal of this node, oldest first"),
	QUERY("groups/{group}",         "GetGroup",    NULL,           "a resource group"),
	QUERY("groups/{group}/explain", "Explain",     NULL,           "why the group runs where it runs"),
	QUERY("resources/{resource}",   "GetResource", NULL,           "a resource"),
	QUERY("types/{type}",           "GetType",     NULL,           "a resource type with the declarations of its properties"),
	{ "GET",  WEB_API "node",  ROLE_READ, DO_NODE,  "the last panic of this node, and when it last ended its services to join again" },
	{ "GET",  WEB_API "space", ROLE_READ, DO_SPACE, "size and use of the file systems of the cluster that are mounted on this node" },
	{ "GET",  WEB_API "resources/{resource}/output", ROLE_ADMIN, DO_OUTPUT, "the last output of the application on this node" },
	{ "POST", WEB_API "resources/{resource}/grow", ROLE_ADMIN, DO_GROW, "runs cluster grow as root; answers like commands" },
	{ "POST", WEB_API "nodes/{node}/fence-test", ROLE_ADMIN, DO_FENCE_TEST, "runs clnode fence-test as root; answers like commands" },
	{ "POST", WEB_API "requests/{op}", ROLE_OPERATE, DO_REQUEST, "sends a request to the cluster" },
	{ "POST", WEB_API "commands",      ROLE_READ,    DO_COMMAND,
	  "runs a cluster command as the user, without a shell; no_dry_run in the answer: it does not have --dry-run",
	  "argv:[]string stdin_base64:string" },
	{ "GET",  WEB_API "builder",       ROLE_READ,    DO_FIELDS,  "the fields of Agent Builder" },
	{ "POST", WEB_API "builder",       ROLE_ADMIN,   DO_BUILD,   "builds an agent and returns it as an archive", "values:[string]string" },
	{ "GET",  WEB_API "openapi.json",  ROLE_READ,    DO_OPENAPI, "this description" },
	{ "GET",  "/metrics",              ROLE_READ,    DO_METRICS, "metrics for Prometheus" },
};
const size_t route_count = ARRAY_SIZE(routes);

static bool path_matches(const char *pattern, const char *path, json_t *variables)
{
	const char *open = strchr(pattern, '{'), *close = strchr(pattern, '}');
	size_t length;

	if (!open)
		return streq(pattern, path);
	if (strncmp(pattern, path, (size_t)(open - pattern)) != 0)
		return false;
	path += open - pattern;
	length = strcspn(path, "/");
	if (!length || !streq(close + 1, path + length))
		return false;
	if (variables) {
		_cleanup_free_ char *value = xstrndup(path, length);

		ju_set_strf(variables, value, "%.*s", (int)(close - open - 1), open + 1);
	}
	return true;
}

const struct route *route_find(const char *method, const char *path, json_t *variables)
{
	for (size_t i = 0; i < ARRAY_SIZE(routes); i++)
		if ((!method || streq(routes[i].method, method)) && path_matches(routes[i].path, path, variables))
			return &routes[i];
	return NULL;
}

json_t *route_arguments(const struct route *route)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	json_t *arguments = json_object();

	strlist_split(&words, route->arguments ?: "", " :");
	for (size_t i = 0; i < words.n; i += 2)
		ju_set_str(arguments, words.v[i], words.v[i + 1]);
	return arguments;
}

struct answer answer_error(unsigned status, const char *fmt, ...)
{
	char text[2048];

	TEXT_FORMAT(text, fmt);
	return (struct answer) { status, ju_pack("{ss}", "error", text) };
}

struct answer answer_needs_role(enum role role)
{
	return answer_error(403, "This needs the role %s: ask to be added to the group %s, then log in again.", roles[role].name, roles[role].group);
}
