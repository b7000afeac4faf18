/* Nodes have no attributes here, so a rule is evaluated once, with the attributes that the file has. */
#include <string.h>

#include "compat/pacemaker/translation.h"

static const char *own_attribute(const struct cib_node *node, const char *name)
{
	return cib_peek(pairs_find(&node->attributes, name), "value", NULL);
}

static bool is_transient(const xmlNode *e, const char *name)
{
	CIB_EACH(child, e, NULL)
		if (cib_is(child, "nvpair") ? streq(cib_peek(child, "name", ""), name)
					    : !cib_is(child, "lrm") && is_transient(child, name))
			return true;
	return false;
}

/* An attribute that no node has in the configuration is probably set by a program while the cluster runs. */
static bool is_fixed(const struct translation *t, const char *name)
{
	static const char *const built_in[] = { "#uname", "#id", "#kind", "#cluster-name", "#site-name" };
	bool found = false;

	if (IS_ONE_OF(name, built_in))
		return true;
	for (size_t n = 0; n < t->node_count; n++)
		found |= own_attribute(&t->nodes[n], name) != NULL;
	return found && !is_transient(cib_next(t->cib.configuration, "status"), name);
}

const char *node_attribute(const struct translation *t, const struct cib_node *node, const char *name)
{
	const char *cluster = cib_peek(pairs_find(&t->options, "cluster-name"), "value", NULL);

	if (streq(name, "#uname"))
		return node->uname;
	if (streq(name, "#id"))
		return cib_peek(node->xml, "id", NULL);
	if (streq(name, "#kind"))
		return "cluster";
	if (streq(name, "#cluster-name"))
		return cluster;
	if (streq(name, "#site-name"))
		return node_attribute(t, node, "site-name") ?: cluster;
	ju_set_bool(t->used_attributes, name, true);
	return own_attribute(node, name);
}

/* False: the value is not known; input->why says why. */
static bool look_up(struct rule_input *input, const char *name, const char **ret)
{
	const struct cib_ping *ping = ping_find(input->t, name);

	if (ping && input->ping && input->ping != ping) {
		input->why = "it depends on two ping resources; give each a rule of its own";
	} else if (ping) {
		size_t answers = ping->hosts.n - MIN(input->silent_hosts, ping->hosts.n);

		input->ping = ping;
		text_printf(input->number, sizeof input->number, "%lld",
			    (long long)answers * ping->multiplier);
		*ret = input->number;
	} else if (streq(name, "#is_dc")) {
		input->why = "no node is the DC; remove the rule, or name a node by #uname";
	} else if (is_fixed(input->t, name)) {
		*ret = node_attribute(input->t, input->node, name);
	} else {
		input->why =
			"it depends on a node attribute that can change while the cluster runs; if it does "
			"not, set it under <nodes> only";
	}
	return !input->why;
}

static int compare_numbers(const char *a, const char *b, bool whole)
{
	char *a_end, *b_end;
	double x = whole ? (double)strtoll(a, &a_end, 10) : strtod(a, &a_end);
	double y = whole ? (double)strtoll(b, &b_end, 10) : strtod(b, &b_end);

	return a_end == a || b_end == b ? strcasecmp(a, b) : (x > y) - (x < y);
}

/* A part that is missing counts as 0. */
static int compare_versions(const char *a, const char *b)
{
	for (;;) {
		char *a_end, *b_end;
		long x = strtol(a, &a_end, 10), y = strtol(b, &b_end, 10);

		if (x != y || (*a_end != '.' && *b_end != '.'))
			return (x > y) - (x < y);
		a = *a_end == '.' ? a_end + 1 : "";
		b = *b_end == '.' ? b_end + 1 : "";
	}
}

static int compare(const char *actual, const char *value, const char *type, bool ordered)
{
	if (!type && ordered)
		type = strchr(actual, '.') || strchr(value, '.') ? "number" : "integer";
	if (!type || strieq(type, "string"))
		return strcasecmp(actual, value);
	return strieq(type, "version") ? compare_versions(actual, value)
				       : compare_numbers(actual, value, strieq(type, "integer"));
}

static bool evaluate_expression(struct rule_input *input, const xmlNode *e)
{
	static const struct {
		const char *name;
		bool less, equal, greater;
	} operations[] = {
		{ "eq", false, true, false }, { "ne", true, false, true },  { "lt", true, false, false },
		{ "lte", true, true, false }, { "gt", false, false, true }, { "gte", false, true, true },
	};
	static const char *const types[] = { "string", "integer", "number", "version" };
	const char *operation = cib_peek(e, "operation", ""), *type = cib_peek(e, "type", NULL),
		   *actual = NULL;

	if (!streq(cib_peek(e, "value-source", "literal"), "literal"))
		input->why = "value-source is not translated; write the value into the expression";
	if (input->why || !look_up(input, cib_peek(e, "attribute", ""), &actual))
		return false;
	if (streq(operation, "defined") || streq(operation, "not_defined"))
		return (actual != NULL) == streq(operation, "defined");
	for (size_t i = 0; i < ARRAY_SIZE(operations) && (!type || IS_ONE_OF(type, types)); i++) {
		bool ordered = operations[i].less != operations[i].greater;
		int order;

		if (!streq(operation, operations[i].name))
			continue;
		if (!actual)
			return streq(operation, "ne");
		order = compare(actual, cib_peek(e, "value", ""), type, ordered);
		return order < 0   ? operations[i].less
		       : order > 0 ? operations[i].greater
				   : operations[i].equal;
	}
	input->why = "its operation or type is not one of Pacemaker; correct it";
	return false;
}

/* All parts are evaluated, so that input->why and input->ping do not depend on the node. */
static bool evaluate(struct rule_input *input, xmlNode *e)
{
	bool any = streq(cib_take(e, "boolean-op", "and"), "or"), result = !any;

	if (cib_is(e, "expression")) {
		cib_take_all(e);
		return evaluate_expression(input, e);
	}
	if (cib_is(e, "date_expression"))
		input->why = "a node list cannot depend on the time; remove the rule, and let a timer run "
			     "\"clrg switch\"";
	else if (!cib_is(e, "rule") || !cib_child(e, NULL))
		input->why = "only expressions on node attributes are translated; write them into the rule";
	CIB_EACH(part, e, NULL) {
		bool holds = evaluate(input, part);

		result = any ? result || holds : result && holds;
	}
	return result;
}

bool rule_score(struct rule_input *input, xmlNode *rule, int *ret)
{
	const char *attribute = cib_take(rule, "score-attribute", NULL), *text = cib_take(rule, "score", "");
	bool holds = evaluate(input, rule);

	if (attribute && !*text && !input->why && look_up(input, attribute, &text) && !text)
		text = "-INFINITY";
	if (!input->why && !cib_score(text, ret))
		input->why = "its score is not a number; correct it";
	return holds && !input->why;
}
