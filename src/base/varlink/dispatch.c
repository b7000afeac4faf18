/* Finds the method of a call, and answers the interface org.varlink.service. */
#include "base/varlink.h"

#include "base/json.h"
#include "base/varlink/server.h"

#define SERVICE "org.varlink.service"
static const char service_description[] =
	"# The Varlink service interface, offered by every service\n"
	"interface org.varlink.service\n\n"
	"method GetInfo() -> (vendor: string, product: string, version: string, url: string, interfaces: "
	"[]string)\n\n"
	"method GetInterfaceDescription(interface: string) -> (description: string)\n\n"
	"error InterfaceNotFound (interface: string)\n\n"
	"error MethodNotFound (method: string)\n\n"
	"error MethodNotImplemented (method: string)\n\n"
	"error InvalidParameter (parameter: string)\n\n"
	"error PermissionDenied ()\n\n"
	"error ExpectedMore ()\n";

static void call_get_info(struct vl_call *call, struct vl_server *server)
{
	vl_reply(call,
		 ju_pack("{s:s, s:s, s:s, s:s, s:[s, s]}", "vendor", "Parhelion", "product",
			 server->config.product, "version", PARHELION_VERSION, "url",
			 "https://parhelion.example.org/", "interfaces", SERVICE, server->config.interface));
}

static void call_get_description(struct vl_call *call, struct vl_server *server, json_t *params)
{
	const char *name = ju_str(params, "interface", NULL);

	if (!name)
		vl_error(call, SERVICE ".InvalidParameter", ju_pack("{s:s}", "parameter", "interface"));
	else if (streq(name, SERVICE))
		vl_reply(call, ju_pack("{s:s}", "description", service_description));
	else if (streq(name, server->config.interface))
		vl_reply(call, ju_pack("{s:s}", "description", server->config.description));
	else
		vl_error(call, SERVICE ".InterfaceNotFound", ju_pack("{s:s}", "interface", name));
}

static void call_unknown(struct vl_call *call, struct vl_server *server, const char *method)
{
	const char *dot = strrchr(method, '.');
	size_t len = dot ? (size_t)(dot - method) : 0;
	const char *known = server->config.interface;

	if ((len == strlen(known) && memcmp(method, known, len) == 0) ||
	    (len == strlen(SERVICE) && memcmp(method, SERVICE, len) == 0))
		vl_error(call, SERVICE ".MethodNotFound", ju_pack("{s:s}", "method", method));
	else
		vl_error(call, SERVICE ".InterfaceNotFound", ju_pack("{s:s%}", "interface", method, len));
}

void call_dispatch(struct vl_call *call, struct vl_server *server)
{
	static json_t *no_params; /* never changes: handlers borrow it */
	const char *method = call->request->method;
	json_t *params = json_object_get(call->request->json, "parameters"); /* also of a wrong type */

	if (json_is_null(params) || !params) {
		if (!no_params)
			no_params = json_object();
		params = no_params;
	}
	if (!json_is_object(params) || call->request->upgrade) {
		vl_error(call, SERVICE ".InvalidParameter",
			 ju_pack("{s:s}", "parameter", json_is_object(params) ? "upgrade" : "parameters"));
		return;
	}
	if (streq(method, SERVICE ".GetInfo")) {
		call_get_info(call, server);
		return;
	}
	if (streq(method, SERVICE ".GetInterfaceDescription")) {
		call_get_description(call, server, params);
		return;
	}
	for (size_t i = 0; i < server->config.method_count; i++) {
		const struct vl_method *m = &server->config.methods[i];

		if (m->name && !streq(m->name, method))
			continue;
		if (call->peer.role < m->role)
			vl_error_text(call, SERVICE ".PermissionDenied", "permission denied");
		else
			m->fn(call, params, server->config.ctx);
		return;
	}
	call_unknown(call, server, method);
}
