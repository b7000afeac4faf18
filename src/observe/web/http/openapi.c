#include "observe/web/http/openapi.h"

#include <ctype.h>

#include "base/shapes/cluster.h"
#include "core/ops/ops.h"
#include "observe/web/routes.h"
#include "observe/web/web.h"

static json_t *schema_of_shape(const struct shape_info *shape);

/* The schema for a Varlink type.  named: the shape of the name in it. */
static json_t *schema_with(const char *type, const struct shape_info *named)
{
	if (*type == '?') {
		json_t *schema = schema_with(type + 1, named);

		ju_set_bool(schema, "nullable", true);
		return schema;
	}
	if (strncmp(type, "[]", 2) == 0)
		return ju_pack("{ss,so}", "type", "array", "items", schema_with(type + 2, named));
	if (*type == '[')
		return ju_pack("{ss,so}", "type", "object", "additionalProperties", schema_with(strchr(type, ']') + 1, named));
	return named ? schema_of_shape(named) : ju_pack("{ss}", "type", streq(type, "int") ? "integer" : streq(type, "bool") ? "boolean" : type);
}

static json_t *schema_of(const char *type) { return schema_with(type, NULL); }

static json_t *schema_of_shape(const struct shape_info *shape)
{
	_cleanup_json_ json_t *properties = json_object(), *required = json_array();

	for (const struct shape_row *row = shape->rows; row->key; row++) {
		ju_set_new(properties, row->key, schema_with(row->type, row->item));
		if (!row->optional)
			ju_push(required, ju_string(row->key));
	}
	return ju_pack("{ss,sO,sO*}", "type", "object", "properties", properties, "required", json_array_size(required) ? required : NULL);
}

static json_t *reply_schema(const struct route *route)
{
	for (const struct shape_reply *reply = cluster_replies; route->call && reply->method; reply++)
		if (streq(reply->method, strrchr(route->call, '.') + 1))
			return schema_of_shape(reply->shape);
	return schema_of("object");
}

static json_t *content_of(const char *media_type, json_t *schema) { return ju_pack("{s{so}}", media_type, "schema", schema); }

static json_t *security_of(const struct route *route)
{
	if (route->role == ROLE_NONE)
		return json_array();
	if (route->action == DO_METRICS)
		return ju_pack("[{s[]},{s[]}]", "token", "session");
	return route_changes(route) ? ju_pack("[{s[],s[]}]", "session", "csrf") : ju_pack("[{s[]}]", "session");
}

/* Takes over parameters and body, which may be NULL. */
static void add_operation(json_t *paths, const struct route *route, json_t *parameters, json_t *body)
{
	const char *text_type = route->action == DO_EVENTS ? "text/event-stream" : route->action == DO_METRICS ? "text/plain" : NULL;
	json_t *content = content_of(text_type ?: "application/json", text_type ? schema_of("string") : reply_schema(route));
	_cleanup_free_ char *success = route->call ? xasprintf("the reply of the Varlink method %s", route->call) : xstrdup("success");
	_cleanup_free_ char *method = xstrdup(route->method);

	for (char *c = method; *c; c++)
		*c = (char)tolower(*c);
	if (!ju_obj(paths, route->path))
		ju_set_new(paths, route->path, json_object());
	ju_set_new(ju_obj(paths, route->path), method,
		   ju_pack("{ss,ss*,so,so*,so*,s{s{ss,so},s{ss}}}", "summary", route->help, "x-role", roles[route->role].name,
			   "security", security_of(route), "parameters", parameters,
			   "requestBody", body ? ju_pack("{so}", "content", content_of("application/json", body)) : NULL,
			   "responses", "200", "description", success, "content", content, "default", "$ref", "#/components/responses/error"));
}

static void add_route(json_t *paths, const struct route *route)
{
	_cleanup_json_ json_t *arguments = route_arguments(route), *variables = json_object(), *properties = json_object();
	json_t *parameters = json_array(), *value;
	const char *name;

	(void)route_find(route->method, route->path, variables);        /* a pattern matches itself */
	json_object_foreach(variables, name, value)
		ju_push(parameters, ju_pack("{ss,ss,sb,so}", "name", name, "in", "path", "required", true, "schema", schema_of("string")));
	json_object_foreach(arguments, name, value)
		if (route_changes(route))
			ju_set_new(properties, name, schema_of(json_string_value(value)));
		else
			ju_push(parameters, ju_pack("{ss,ss,so}", "name", name, "in", "query", "schema", schema_of(json_string_value(value))));
	add_operation(paths, route, parameters, json_object_size(properties) ? ju_pack("{ss,sO}", "type", "object", "properties", properties) : NULL);
}

static void add_request(json_t *paths, const struct op_description *op)
{
	_cleanup_free_ char *path = xasprintf(WEB_API "requests/%s", op->name);
	const struct route route = { "POST", path, op->right == OP_CONFIGURES ? ROLE_ADMIN : ROLE_OPERATE, DO_REQUEST, op->help };
	_cleanup_json_ json_t *properties = json_object(), *required = json_array();
	_cleanup_(strlist_done) struct strlist names = { 0 };
	const struct op_argument *argument;

	strlist_split(&names, op->args, " ");
	strlist_add(&names, "message?");
	for (size_t i = 0; (argument = ops_argument(i)); i++) {
		_cleanup_free_ char *optional = xasprintf("%s?", argument->name);

		if (strlist_has(&names, argument->name))
			ju_push(required, ju_string(argument->name));
		else if (!strlist_has(&names, optional))
			continue;
		ju_set_new(properties, argument->name, schema_of(argument->type));
		ju_set_str(ju_obj(properties, argument->name), "description", argument->help);
	}
	add_operation(paths, &route, NULL, ju_pack("{ss,sO,sO*,sb}", "type", "object", "properties", properties,
						   "required", json_array_size(required) ? required : NULL, "additionalProperties", false));
}

json_t *openapi_describe(const char *cookie)
{
	json_t *paths = json_object();
	json_t *error = content_of("application/json", ju_pack("{ss,s{so}}", "type", "object", "properties", "error", schema_of("string")));
	json_t *schemes = ju_pack("{s{ss,ss,ss},s{ss,ss,ss},s{ss,ss}}",
				  "session", "type", "apiKey", "in", "cookie", "name", cookie,
				  "csrf", "type", "apiKey", "in", "header", "name", "X-CSRF-Token",
				  "token", "type", "http", "scheme", "bearer");

	for (size_t i = 0; i < route_count; i++)
		if (routes[i].action != DO_REQUEST)
			add_route(paths, &routes[i]);
	for (size_t i = 0; ops_describe(i); i++)
		add_request(paths, ops_describe(i));
	return ju_pack("{ss,s{ss,ss},so,s{so,s{s{ss,so}}}}", "openapi", "3.0.3", "info", "title", "Parhelion manager", "version", PARHELION_VERSION,
		       "paths", paths, "components", "securitySchemes", schemes,
		       "responses", "error", "description", "the reason, for people", "content", error);
}
