/* One primitive: its agent becomes a type; its parameters and operations become properties. */
#include <regex.h>

#include "base/secret.h"
#include "base/type_name.h"
#include "compat/foreign/foreign.h"
#include "compat/pacemaker/translation.h"
#include "core/rgm/ocf_defaults.h"
#include "core/rgm/rt.h"

struct primitive {
	struct translation  *t;
	struct cib_resource *rs;
	const struct rt     *rt;
	json_t              *keys;      /* for the table of the group */
	bool                 monitored, promotable, log_only;
};

xmlNode *primitive_agent(const struct translation *t, xmlNode *primitive)
{
	xmlNode *template = cib_find(&t->cib, cib_take(primitive, "template", ""));

	return cib_is(template, "template") ? template : primitive;
}

void primitive_take_agent(const struct translation *t, xmlNode *primitive)
{
	static const char *const attributes[] = { "class", "provider", "type" };

	for (size_t i = 0; i < ARRAY_SIZE(attributes); i++)
		(void)cib_take(primitive_agent(t, primitive), attributes[i], NULL);
}

bool primitive_pairs(const struct translation *t, xmlNode *primitive, const char *kind, struct elements *pairs)
{
	const xmlNode *agent = primitive_agent(t, primitive);
	bool complete = cib_pairs(&t->cib, primitive, kind, pairs);

	return (agent == primitive || cib_pairs(&t->cib, agent, kind, pairs)) && complete;
}

/* False: the type has no such property, or does not accept the value. */
static bool set_property(struct primitive *p, const char *name, const char *value)
{
	const struct rt_param *param = rt_param_find(p->rt, name);
	_cleanup_free_ char *canonical = NULL;

	if (param && param->type == PROP_BOOLEAN && cib_truth(value) >= 0)
		value = cib_truth(value) ? "TRUE" : "FALSE";
	if (!param || rt_param_check(param, value, &canonical, &(struct err) { 0 }) < 0)
		return false;
	ju_set_strf(p->keys, canonical, "rs.%s.%s.%s", p->rs->name, param->extension ? "ext" : "prop", param->name);
	(void)ocf_default_note(p->keys, p->rs->name, p->rt, param, canonical);
	return true;
}

static void set_number(struct primitive *p, const xmlNode *source, const char *name, int value)
{
	_cleanup_free_ char *text = xasprintf("%d", value);

	if (!set_property(p, name, text))
		cib_note(&p->t->cib, source, "the type %s does not take %s=%d", p->rt->name, name, value);
}

/* ---- parameters ---- */

char *parameter_secret_file(struct translation *t, const xmlNode *primitive, const xmlNode *pair)
{
	_cleanup_free_ char *owner = name_make_valid(cib_peek(primitive, "id", "")), *name = name_make_valid(cib_peek(pair, "name", ""));
	char *path = xasprintf(SECRETS_DIR "/%s.%s", owner, name);

	cib_note(&t->cib, pair, "secrets are not copied; write this one into %s on each node, with mode 0600", path);
	return path;
}

bool parameter_hides_secret(const char *value)
{
	regex_t pattern;
	int r = regcomp(&pattern, "(pass|passwd|password|passphrase|pwd|secret|token) *=|-(password|passwd|token|requirepass) |://[^/@]*:[^/@]*@",
			REG_EXTENDED | REG_ICASE | REG_NOSUB);

	assert(r == 0);
	r = regexec(&pattern, value, 0, NULL, 0);
	regfree(&pattern);
	return r == 0;
}

/* Returns why the parameter is left out, or NULL. */
static const char *set_parameter(struct primitive *p, const xmlNode *pair)
{
	const char *name = cib_peek(pair, "name", ""), *value = cib_peek(pair, "value", "");
	_cleanup_free_ char *property = ocf_property_name(name), *path = NULL;
	const struct rt_param *param = rt_param_find(p->rt, property);

	if (!param && meta_is_for_placement(name)) {
		cib_note(&p->t->cib, pair,
			 "has no effect in Pacemaker either: it is not among the meta attributes, and the agent has no such parameter");
		return NULL;
	}
	if (!param)
		return "the installed agent declares no such parameter; correct the name, or remove it";
	if (!*value)
		return NULL;            /* agents treat it like a missing one */
	if (secret_is_ocf_parameter(name))
		value = path = parameter_secret_file(p->t, p->rs->xml, pair);
	else if (parameter_hides_secret(value) || (secret_is_name(name) && param->type != PROP_BOOLEAN))
		return "the value seems to contain a secret, and every user can read the configuration; put it into a file of the application";
	return set_property(p, property, value) ? NULL : "the value does not fit the type that the agent declares for it; correct it";
}

static bool read_parameters(struct primitive *p)
{
	_cleanup_(elements_done) struct elements pairs = { 0 };
	bool complete = true;

	for (xmlNode *e = p->rs->xml; !cib_is(e, "resources"); e = e->parent)
		complete &= primitive_pairs(p->t, e, "instance_attributes", &pairs);
	for (size_t i = 0; i < pairs.n; i++) {
		xmlNode *pair = pairs.v[i];
		const char *why = pair == pairs_find(&pairs, cib_peek(pair, "name", "")) ? set_parameter(p, pair) : NULL;

		cib_take_all(pair);
		if (why)
			cib_lose(&p->t->cib, pair, "%s", why);
		complete &= !why;
	}
	for (size_t i = 0; i < p->rt->param_count; i++) {
		const struct rt_param *param = &p->rt->params[i];

		if (param->extension && !param->has_default && !ju_strf(p->keys, NULL, "rs.%s.ext.%s", p->rs->name, param->name)) {
			cib_lose(&p->t->cib, p->rs->xml, "its agent requires the parameter %s; add it", param->name);
			return false;
		}
	}
	if (!complete)
		resource_disable(p->t, p->rs, "a parameter is left out");
	return true;
}

/* ---- operations ---- */

static void read_on_fail(struct primitive *p, xmlNode *op, const char *action, const struct elements *meta)
{
	static const struct { const char *action, *on_fail, *mode; } modes[] = {
		{ "start", "restart", NULL }, { "monitor", "restart", NULL }, { "stop", "fence", "HARD" }, { "stop", "block", "SOFT" },
		{ "promote", "restart", NULL }, { "demote", "restart", NULL },
	};
	xmlNode *pair = pairs_find(meta, "on-fail");
	const char *on_fail = cib_take(op, "on-fail", pairs_text(meta, "on-fail", NULL));

	if (on_fail && streq(action, "monitor") && !p->promotable && (streq(on_fail, "ignore") || streq(on_fail, "block"))) {
		p->log_only = set_property(p, "Failover_mode", "LOG_ONLY");
		cib_note(&p->t->cib, op ? op : pair,
			 "on-fail=%s becomes Failover_mode LOG_ONLY; so a failed start or stop, too, waits for you", on_fail);
		return;
	}
	for (size_t i = 0; on_fail && i < ARRAY_SIZE(modes); i++)
		if (streq(action, modes[i].action) && streq(on_fail, modes[i].on_fail) &&
		    (!modes[i].mode || (p->log_only ? streq(on_fail, "block") : set_property(p, "Failover_mode", modes[i].mode))))
			return;
	if (on_fail && streq(on_fail, "fence") && !p->log_only && (streq(action, "start") || set_property(p, "Retry_count", "0")))
		cib_note(&p->t->cib, op ? op : pair, "on-fail=fence for %s: the group moves at the first failure%s", action,
			 p->t->fencing ? "; the node panics only if the stop fails, too" : "");
	else if (on_fail)
		cib_lose(&p->t->cib, op ? op : pair,
			 "on-fail=%s for %s has no counterpart; remove it, and choose a Failover_mode of r_properties(5)", on_fail, action);
}

/* op NULL: the file has no such operation, so only the defaults count.  property: for the timeout; may be NULL.  Returns the timeout, or 0. */
static int read_operation(struct primitive *p, xmlNode *op, const char *action, const char *property)
{
	_cleanup_(elements_done) struct elements meta = { 0 };
	struct cib *cib = &p->t->cib;

	(void)cib_pairs(cib, op, "meta_attributes", &meta);     /* the report lists skipped sets */
	(void)cib_pairs(cib, cib_child(cib->configuration, "op_defaults"), "meta_attributes", &meta);
	int timeout_s = pairs_seconds(&meta, "timeout", 0);

	if (cib_seconds(cib_peek(op, "timeout", "")) > 0)
		timeout_s = cib_seconds(cib_take(op, "timeout", ""));
	if (timeout_s && property && rt_param_find(p->rt, property))
		set_number(p, op ? op : p->rs->xml, property, timeout_s);
	read_on_fail(p, op, action, &meta);
	return timeout_s;
}

static void read_monitor(struct primitive *p, xmlNode *op)
{
	_cleanup_(elements_done) struct elements params = { 0 };

	p->monitored = true;
	(void)read_operation(p, op, "monitor", "Probe_timeout");
	if (type_name_after(p->rt->name, VENDOR_SYSTEMD)) {
		cib_note(&p->t->cib, op, "systemd reports each change of the unit, so there is no interval and no timeout");
		return;
	}
	set_number(p, op, "Thorough_probe_interval", cib_seconds(cib_peek(op, "interval", "")));
	(void)cib_pairs(&p->t->cib, op, "instance_attributes", &params);
	if (pairs_find(&params, "OCF_CHECK_LEVEL"))
		set_number(p, op, "Check_level", pairs_score(&params, "OCF_CHECK_LEVEL", 0));
}

/* Both roles have one Probe_timeout: that of the other monitor, if there is one. */
static void read_promoted_monitor(struct primitive *p, xmlNode *op)
{
	int timeout_s = read_operation(p, op, "monitor", p->monitored ? NULL : "Probe_timeout");

	set_number(p, op, OCF_PROMOTED_INTERVAL, cib_seconds(cib_peek(op, "interval", "")));
	if (!p->monitored)
		cib_note(&p->t->cib, op, "the instances that are not promoted are monitored, too");
	else if (timeout_s && timeout_s != strtol(ju_strf(p->keys, "0", "rs.%s.ext.Probe_timeout", p->rs->name), NULL, 10))
		cib_note(&p->t->cib, op, "its timeout is not used; the monitors of both roles have one Probe_timeout");
	p->monitored = true;
}

enum { OP_PROMOTE, OP_DEMOTE, OP_NOTIFY, OP_PROMOTED_MONITOR, OP_COUNT };

/* True: it is the first of its kind among the operations that only a promotable clone has. */
static bool keep_role_operation(xmlNode *ops[OP_COUNT], xmlNode *op, int interval_s)
{
	static const char *const actions[OP_COUNT] = { "promote", "demote", "notify", "monitor" };

	for (int i = 0; i < OP_COUNT; i++)
		if (!ops[i] && streq(cib_peek(op, "name", ""), actions[i]) &&
		    (i != OP_PROMOTED_MONITOR || (interval_s > 0 && role_is_promoted(cib_peek(op, "role", ""))))) {
			ops[i] = op;
			return true;
		}
	return false;
}

static void read_role_operations(struct primitive *p, xmlNode *const ops[OP_COUNT])
{
	bool notify = p->t->groups[p->rs->group].notify;

	p->rs->promote_s = read_operation(p, ops[OP_PROMOTE], "promote", NULL);
	p->rs->demote_s = read_operation(p, ops[OP_DEMOTE], "demote", NULL);
	if (ops[OP_NOTIFY] || notify)
		(void)read_operation(p, ops[OP_NOTIFY], "notify", OCF_NOTIFY_TIMEOUT);
	if (!set_property(p, OCF_NOTIFY, notify ? "TRUE" : "FALSE") && notify)
		cib_note(&p->t->cib, p->rs->xml, "gets no notifications, because its agent declares no action notify");
	if (ops[OP_PROMOTED_MONITOR])
		read_promoted_monitor(p, ops[OP_PROMOTED_MONITOR]);
}

static void read_operations(struct primitive *p)
{
	xmlNode *owners[] = { p->rs->xml, primitive_agent(p->t, p->rs->xml) }, *start = NULL, *stop = NULL, *role_ops[OP_COUNT] = { NULL };

	for (size_t i = 0; i < (owners[0] == owners[1] ? 1u : 2u); i++)
		CIB_EACH(op, cib_child(owners[i], "operations"), "op") {
			const char *action = cib_take(op, "name", "");
			int interval_s = cib_seconds(cib_take(op, "interval", "0"));
			bool enabled = cib_truth(cib_take(op, "enabled", "true")) != 0;
			const char *role = cib_take(op, "role", "Started");
			bool active = enabled && (strieq(role, "Started") || (p->promotable && role_is_unpromoted(role)));

			if (enabled && p->promotable && keep_role_operation(role_ops, op, interval_s))
				continue;
			if (active && streq(action, "start") && !start) {
				start = op;
			} else if (active && streq(action, "stop") && !stop) {
				stop = op;
			} else if (active && streq(action, "monitor") && interval_s > 0 && !p->monitored) {
				read_monitor(p, op);
			} else if (active && interval_s) {
				cib_lose(&p->t->cib, op, "%s",
					 interval_s < 0 ? "its interval is not a time such as 30s or PT1M; correct it"
							: "a resource has only one recurring operation, its first monitor; remove the others");
			} else {
				cib_note(&p->t->cib, op, "not used; only start, stop and one monitor of the running resource have settings");
				cib_take_all(op);
			}
		}
	(void)read_operation(p, start, "start", "Start_timeout");
	(void)read_operation(p, stop, "stop", "Stop_timeout");
	if (p->promotable)
		read_role_operations(p, role_ops);
	ju_set_strf(p->keys, p->monitored ? "TRUE" : "FALSE", "rs.%s.monitored", p->rs->name);
}

static void read_recovery(struct primitive *p, const struct elements *meta)
{
	int failures = pairs_score(meta, "migration-threshold", -1), forget_s = pairs_seconds(meta, "failure-timeout", 0);

	if (failures >= 0)
		set_number(p, p->rs->xml, "Retry_count", failures == SCORE_INFINITY ? -1 : failures - 1);
	if (forget_s)
		set_number(p, p->rs->xml, "Retry_interval", forget_s);
	if (p->t->fencing)      /* then Pacemaker fences a node where a stop fails */
		(void)set_property(p, "Failover_mode", "HARD");         /* every type has it */
}

/* ---- the type ---- */

static const json_t *look_up_type(struct translation *t, const char *type)
{
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };

	if (!ju_obj(t->types, type))
		ju_set_new(t->types, type, t->input->read_type(t->input->ctx, type, &text, &err) < 0 ? ju_pack("{ss}", "error", err.text)
												     : ju_pack("{ss}", "rtr", text));
	return ju_obj(t->types, type);
}

const char *primitive_type_text(struct translation *t, xmlNode *e, const char *type)
{
	const json_t *found = look_up_type(t, type);

	if (!ju_str(found, "rtr", NULL))
		cib_lose(&t->cib, e, "%s", ju_str(found, "error", ""));
	return ju_str(found, "rtr", NULL);
}

bool primitive_add_type(struct translation *t, xmlNode *e, const char *type)
{
	_cleanup_free_ char *table = xasprintf("rgm_rt_%s", type);

	if (primitive_type_text(t, e, type))
		json_object_set(t->tables, table, ju_obj(t->types, type));
	return ju_obj(t->tables, table);
}

/* NULL: the primitive is left out. */
static struct rt *load_type(struct translation *t, xmlNode *primitive, const char **ret_text)
{
	xmlNode *agent = primitive_agent(t, primitive);
	const char *class = cib_take(agent, "class", ""), *provider = cib_take(agent, "provider", ""), *name = cib_take(agent, "type", "");
	bool ocf = streq(class, "ocf");
	_cleanup_free_ char *type = ocf ? xasprintf(VENDOR_OCF ".%s.%s", provider, name) : xasprintf(VENDOR_SYSTEMD ".%s", name);
	struct err err = { 0 };
	struct rt *rt = NULL;

	if (!ocf && strchr(name, '/')) {
		cib_lose(&t->cib, primitive, "a script outside of /etc/init.d has no unit; write one, and change the class to systemd");
		return NULL;
	}
	if (streq(class, "lsb") || streq(class, "service"))
		cib_note(&t->cib, primitive, "runs as the unit %s.service, which systemd also makes for an init script", name);
	if (!ocf && !text_has_word("systemd lsb service", " ", class)) {
		cib_lose(&t->cib, primitive, "the class \"%s\" is not supported; if the service has a unit, change the class to systemd", class);
	} else if (ocf && streq(provider, "pacemaker") && !streq(name, "Dummy") && !streq(name, "Stateful")) {
		cib_lose(&t->cib, primitive, "the agent ocf:pacemaker:%s needs the daemons of Pacemaker; remove the resource", name);
	} else {
		*ret_text = primitive_type_text(t, primitive, type);
		if (*ret_text && rtr_parse(*ret_text, strlen(*ret_text), type, &rt, NULL, &err) < 0)
			cib_lose(&t->cib, primitive, "%s", err.text);
	}
	return rt;
}

bool translate_primitive(struct translation *t, struct cib_resource *rs, const struct elements *meta)
{
	const char *text = NULL, *description = cib_peek(rs->xml, "description", NULL);
	_cleanup_(rt_freep) struct rt *rt = load_type(t, rs->xml, &text);
	_cleanup_json_ json_t *keys = json_object();
	struct primitive p = { .t = t, .rs = rs, .rt = rt, .keys = keys, .promotable = t->groups[rs->group].promotable };

	if (rt && p.promotable && !rt_param_find(rt, OCF_PROMOTED_BY)) {
		cib_lose(&t->cib, rs->xml, "the type %s cannot be promoted; if its agent has the action promote, unregister the type first",
			 rt->name);
		return false;
	}
	if (!rt || !read_parameters(&p))
		return false;
	_cleanup_free_ char *table = xasprintf("rgm_rt_%s", rt->name);

	if (rt->single_instance && ju_obj(t->tables, table)) {
		cib_lose(&t->cib, rs->xml, "the type %s allows only one resource; use instances of a template unit", rt->name);
		return false;
	}
	read_recovery(&p, meta);
	read_operations(&p);
	if (description && set_property(&p, "R_description", description))
		(void)cib_take(rs->xml, "description", NULL);
	ju_set_strf(keys, rt->name, "rs.%s.type", rs->name);
	json_object_update(t->groups[rs->group].table, keys);
	ju_set_new(t->tables, table, ju_pack("{ss}", "rtr", text));
	return true;
}
