#include "node/nodecheck/ruleset.h"

#define DEPTH_MAX 16 /* of jumps, as in the kernel */

enum verdict { GOES_ON, ACCEPTS, DROPS };
/* How the conditions of a rule fit the packet. */
struct fit {
	bool excluded, names_port, unknown;
};

struct walk {
	const json_t *objects, *base; /* base: the chain with the hook */
	const char *protocol;
	int port;
};

/* The object at this place of the ruleset, if it is of that kind, in the table of the base chain, and has
 * this value under the key. */
static const json_t *object_at(const struct walk *w, size_t i, const char *kind, const char *key,
			       const char *value)
{
	const json_t *o = ju_obj(json_array_get(w->objects, i), kind);

	return o && streq(ju_str(o, key, ""), value) &&
			       streq(ju_str(o, "table", ""), ju_str(w->base, "table", "")) &&
			       streq(ju_str(o, "family", ""), ju_str(w->base, "family", ""))
		       ? o
		       : NULL;
}

static bool is_port(const json_t *element, int port)
{
	const json_t *range = ju_arr(element, "range");

	if (range)
		return json_integer_value(json_array_get(range, 0)) <= port &&
		       port <= json_integer_value(json_array_get(range, 1));
	return json_integer_value(element) == port;
}

/* ports: a number, a range, a set of those, or "@" and the name of a set. */
static bool has_port(const struct walk *w, const json_t *ports)
{
	const char *name = json_string_value(ports);
	const json_t *set = ju_arr(ports, "set");

	for (size_t i = 0; name && *name == '@' && !set && i < json_array_size(w->objects); i++)
		set = ju_arr(object_at(w, i, "set", "name", name + 1), "elem");
	for (size_t i = 0; i < json_array_size(set); i++)
		if (is_port(json_array_get(set, i), w->port))
			return true;
	return is_port(ports, w->port);
}

static void take_condition(const struct walk *w, const json_t *match, struct fit *fit)
{
	const json_t *payload = ju_obj(ju_obj(match, "left"), "payload");
	const char *protocol = ju_str(payload, "protocol", ""), *op = ju_str(match, "op", "");

	if (!streq(ju_str(payload, "field", ""), "dport") || (!streq(op, "==") && !streq(op, "!=")))
		fit->unknown = true;
	else if ((streq(protocol, w->protocol) || streq(protocol, "th")) &&
		 has_port(w, json_object_get(match, "right")) == streq(op, "=="))
		fit->names_port = true;
	else
		fit->excluded = true;
}

/* certain: the packet surely gets to this chain.  If not, only rules that name the port count. */
static enum verdict walk_chain(const struct walk *w, const char *chain, bool certain, unsigned depth)
{
	enum verdict verdict = GOES_ON;

	for (size_t i = 0; depth && !verdict && i < json_array_size(w->objects); i++) {
		const json_t *parts = ju_arr(object_at(w, i, "rule", "chain", chain), "expr");
		const json_t *last = json_array_get(parts, json_array_size(parts) - 1);
		const char *target = ju_str(ju_obj(last, "jump") ?: ju_obj(last, "goto"), "target", NULL);
		struct fit fit = { 0 };
		bool applies;

		for (size_t k = 0; k + 1 < json_array_size(parts); k++) {
			const json_t *part = json_array_get(parts, k);

			if (ju_obj(part, "match"))
				take_condition(w, ju_obj(part, "match"), &fit);
			else if (!json_object_get(part, "counter") && !json_object_get(part, "log"))
				fit.unknown = true;
		}
		applies = fit.names_port || (certain && !fit.unknown);
		if (fit.excluded)
			continue;
		if (target)
			verdict = walk_chain(w, target, applies, depth - 1);
		else if (applies && json_object_get(last, "accept"))
			verdict = ACCEPTS;
		else if (applies && (json_object_get(last, "drop") || json_object_get(last, "reject")))
			verdict = DROPS;
	}
	return verdict;
}

bool ruleset_admits(const json_t *ruleset, const char *protocol, int port)
{
	struct walk w = { .objects = ju_arr(ruleset, "nftables"), .protocol = protocol, .port = port };

	for (size_t i = 0; i < json_array_size(w.objects); i++) {
		enum verdict verdict;

		w.base = ju_obj(json_array_get(w.objects, i), "chain");
		if (!streq(ju_str(w.base, "hook", ""), "input"))
			continue;
		verdict = walk_chain(&w, ju_str(w.base, "name", ""), true, DEPTH_MAX);
		if (verdict == DROPS || (verdict == GOES_ON && streq(ju_str(w.base, "policy", ""), "drop")))
			return false;
	}
	return true;
}
