/* The stand-ins that read and write attributes. */
#include <errno.h>
#include <stdio.h>

#include "base/secret.h"
#include "base/type_name.h"
#include "compat/foreign/clone_attributes.h"
#include "compat/foreign/crm_tools.h"

/* Every user can read an attribute. */
static bool contains_secret(const char *text)
{
	for (char **entry = environ; *entry; entry++) {
		const char *parameter = text_after(*entry, OCF_RESKEY), *equals = strchr(*entry, '=');
		_cleanup_free_ char *name = NULL;

		if (!parameter || !equals || !equals[1])
			continue;
		name = xstrndup(parameter, (size_t)(equals - parameter));
		if (secret_is_ocf_parameter(name) && strstr(text, equals + 1))
			return true;
	}
	return false;
}

static enum crm_exit check_attribute(const struct get_resource_reply *clone,
				     const struct attribute *attribute, struct err *err)
{
	if (!attribute->name || !*attribute->name || strpbrk(attribute->name, "=@"))
		return CRM_FAIL(err, CRM_USAGE, "give --name with a name that has no \"=\" and no \"@\"");
	if (attribute->node && !FIND(clone->nodes, node, attribute->node))
		return CRM_FAIL(err, CRM_NOT_FOUND, "node %s is not in the Nodelist of group %s",
				attribute->node, clone->group);
	return CRM_OK;
}

static enum crm_exit change(const char *rs, const struct attribute *attribute, const char *value,
			    struct err *err)
{
	if (contains_secret(attribute->name) || (value && contains_secret(value)))
		return CRM_FAIL(err, CRM_ERROR,
				"every user can read an attribute, so it must not contain a secret");
	return attribute_set(rs, attribute, value, err) < 0 ? CRM_ERROR : CRM_OK;
}

/* ---- crm_attribute and crm_master ---- */

/* The section of the CIB that the options mean; NULL: they are wrong. */
static const char *scope_of(const struct crm_call *call, bool score)
{
	static const char *const types[] = { "status", "nodes", "crm_config" };
	const char *lifetime = call->given['l'], *type = call->given['t'], *scope;

	if (lifetime && !streq(lifetime, "reboot") && !streq(lifetime, "forever"))
		return NULL;
	if (lifetime)
		scope = streq(lifetime, "reboot") ? "status" : "nodes";
	else
		scope = type ?: score ? "status" : call->given['N'] ? "nodes" : "crm_config";
	if (!IS_ONE_OF(scope, types) || (type && !streq(type, scope)))
		return NULL;
	return streq(scope, "crm_config") && (call->given['N'] || score) ? NULL : scope;
}

static enum crm_exit query(const struct crm_call *call, const struct get_resource_reply *clone,
			   const struct attribute *attribute, const char *scope, struct err *err)
{
	_cleanup_free_ char *stored = attribute_get(clone, attribute);
	const char *value = stored ?: call->given['d'];
	bool quiet = call->given['q'] || call->given['Q'];

	if (!quiet)
		(void)printf("scope=%s  name=%s value=%s\n", scope, call->given['n'] ?: attribute->name,
			     value ?: "(null)");
	else if (value)
		(void)puts(value);
	if (value)
		return CRM_OK;
	return quiet ? CRM_NOT_FOUND
		     : CRM_FAIL(err, CRM_NOT_FOUND, "attribute %s is not set", attribute->name);
}

static char *name_of(const struct crm_call *call, bool score)
{
	if (score)
		return attribute_score_name(call->rs);
	if (call->given['s'] && call->given['n'])
		return xasprintf("%s/%s", call->given['s'], call->given['n']);
	return xstrdup(call->given['n'] ?: "");
}

static enum crm_exit run_attribute(const struct crm_call *call, bool score, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;
	_cleanup_free_ char *name = name_of(call, score);
	const char *scope = scope_of(call, score);
	struct attribute attribute = { .name = name };
	int verb = crm_choice(call, "GvD");
	enum crm_exit code;

	if (verb < 0 || (call->given['d'] && verb && verb != 'G'))
		return CRM_FAIL(err, CRM_USAGE, "give one of --query [--default], --update and --delete");
	if (!scope)
		return CRM_FAIL(
			err, CRM_USAGE,
			"give --lifetime reboot or forever for a node, or --type crm_config for the cluster");
	if (clone_read(call->rs, &clone, err) < 0)
		return CRM_ERROR;
	attribute.lasting = !streq(scope, "status");
	attribute.node = streq(scope, "crm_config") ? NULL : call->given['N'] ?: clone->self;
	code = check_attribute(clone, &attribute, err);
	if (code != CRM_OK)
		return code;
	if (verb == 'v' || verb == 'D')
		return change(call->rs, &attribute, call->given['v'], err);
	return query(call, clone, &attribute, scope, err);
}

enum crm_exit crm_attribute(const struct crm_call *call, struct err *err)
{
	const char *of = call->given['p'];

	if (of && ((*of && !streq(of, call->rs)) || call->given['n'] || call->given['s']))
		return CRM_FAIL(err, CRM_USAGE, "--promotion means the score of %s, and takes no other name",
				call->rs);
	return run_attribute(call, of, err);
}

enum crm_exit crm_master(const struct crm_call *call, struct err *err)
{
	return run_attribute(call, true, err);
}

/* ---- attrd_updater ---- */

static enum crm_exit list_values(const struct get_resource_reply *clone, const char *name, const char *node,
				 struct err *err)
{
	bool found = false;

	FOR_ALL(on, clone->nodes) {
		_cleanup_free_ char *value =
			attribute_get(clone, &(struct attribute){ name, on->node, false });

		if (!value || (node && !streq(node, on->node)))
			continue;
		(void)printf("name=\"%s\" host=\"%s\" value=\"%s\"\n", name, on->node, value);
		found = true;
	}
	return found ? CRM_OK : CRM_FAIL(err, CRM_NOT_FOUND, "attribute %s is not set", name);
}

/* --private asks that the attribute stays out of the configuration, as all do. */
enum crm_exit attrd_updater(const struct crm_call *call, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;
	struct attribute attribute = { .name = call->given['n'] };
	int verb = crm_choice(call, "QUvD");
	enum crm_exit code;

	if (verb < 0 || (call->given['A'] && ((verb && verb != 'Q') || call->given['N'])))
		return CRM_FAIL(err, CRM_USAGE,
				"give one of --query [--all | --node], --update and --delete");
	if (clone_read(call->rs, &clone, err) < 0)
		return CRM_ERROR;
	attribute.node = call->given['N'] ?: clone->self;
	code = check_attribute(clone, &attribute, err);
	if (code != CRM_OK)
		return code;
	if (!verb || verb == 'Q')
		return list_values(clone, attribute.name, call->given['A'] ? NULL : attribute.node, err);
	return change(call->rs, &attribute, call->given['U'] ?: call->given['v'], err);
}
