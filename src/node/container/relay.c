#include "node/container/relay.h"

struct relay {
	struct relay *next;
	struct relays *relays;
	struct vl_call *call;           /* NULL: the caller has gone */
	struct vl_client *server;
	void (*succeeded)(void);
};

static void relay_free(struct relay *r)
{
	struct relay **at = &r->relays->first;

	while (*at != r)
		at = &(*at)->next;
	*at = r->next;
	r->relays->calls--;
	vl_client_free(r->server);
	free(r);
}

static void on_caller_gone(struct vl_call *call, void *ctx)
{
	struct relay *r = ctx;

	r->call = NULL;
	if (!r->relays->finishes)
		relay_free(r);
}

static void on_reply(void *ctx, const char *error, json_t *params, bool continues)
{
	struct relay *r = ctx;
	size_t bytes = json_dumpb(params, NULL, 0, JSON_COMPACT) + (error ? strlen(error) : 0);

	if (error && streq(error, "org.parhelion.Disconnected") && r->relays->broken) {
		r->relays->broken();
		return;
	}
	if (!error && r->succeeded)
		r->succeeded();
	if (r->call) {
		vl_call_on_close(r->call, NULL, NULL);
		if (bytes > r->relays->reply_max_bytes)
			vl_error_text(r->call, RELAY_REFUSED, "the reply has %zu bytes, which is too long", bytes);
		else if (error)
			vl_error(r->call, error, json_incref(params));
		else
			vl_reply(r->call, json_incref(params));
	}
	relay_free(r);
}

void relay_start(struct relays *relays, struct vl_call *call, struct vl_client *server, const char *method, json_t *params, void (*succeeded)(void))
{
	struct relay *r;

	if (relays->calls == relays->calls_max) {
		vl_client_free(server);
		vl_error_text(call, RELAY_REFUSED, "too many requests at once; try again");
		return;
	}
	r = xcalloc(1, sizeof *r);
	*r = (struct relay) { .next = relays->first, .relays = relays, .call = call, .server = server, .succeeded = succeeded };
	relays->first = r;
	relays->calls++;
	vl_call_on_close(call, on_caller_gone, r);
	if (server)
		vl_client_call(server, method, json_incref(params), false, on_reply, r);
}

void relays_fail(struct relays *relays, const char *why)
{
	while (relays->first) {
		struct vl_call *call = relays->first->call;

		relay_free(relays->first);
		if (!call)
			continue;
		vl_call_on_close(call, NULL, NULL);
		vl_error_text(call, RELAY_REFUSED, "%s", why);
	}
}
