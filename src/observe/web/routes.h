/* The HTTP interface: one row for each method and path.  Routing, access checks and the OpenAPI description derive from this table.  Pure. */
#pragma once
#include "base/json.h"

enum role { ROLE_NONE, ROLE_READ, ROLE_OPERATE, ROLE_ADMIN, ROLE_COUNT };       /* each includes those before it */
extern const struct role_info { const char *name, *group; } roles[ROLE_COUNT];

enum action {
	/* webd-http answers, after webd has allowed it */
	DO_STATE, DO_EVENTS, DO_METRICS, DO_OPENAPI,
	/* webd answers */
	DO_ALIVE, DO_SESSION, DO_LOGOUT, DO_TICKET,
	/* webd-job does the work */
	DO_LOGIN, DO_QUERY, DO_REQUEST, DO_COMMAND, DO_OUTPUT, DO_NODE, DO_SPACE, DO_GROW, DO_FENCE_TEST, DO_FIELDS, DO_BUILD,
	DO_COUNT
};

struct route {
	const char *method, *path;      /* a path has at most one variable: {group} */
	enum role   role;               /* the lowest role that may use it; ROLE_NONE: no login is needed */
	enum action action;
	const char *help;
	const char *arguments;          /* "NAME:TYPE ...", with Varlink types: the query of a GET, or the body of a POST; NULL: none */
	const char *call;               /* DO_QUERY: the method of clusterd */
};
extern const struct route routes[];
extern const size_t route_count;

/* NULL: there is no such route.  method NULL: any.  variables (may be NULL): an object that gets the variable of the path. */
const struct route *route_find(const char *method, const char *path, json_t *variables);
/* {NAME: TYPE}; caller decrefs. */
json_t *route_arguments(const struct route *route);
static inline bool route_changes(const struct route *route) { return !streq(route->method, "GET"); }

/* An answer with its HTTP status.  The receiver owns the body. */
struct answer { unsigned status; json_t *body; };
struct answer answer_error(unsigned status, const char *fmt, ...) _printf_(2, 3);       /* {"error": sentence} */
struct answer answer_needs_role(enum role role);
static inline struct answer answer_ok(json_t *body) { return (struct answer) { 200, body }; }
