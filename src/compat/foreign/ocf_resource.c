#include "compat/foreign/ocf_resource.h"

#include <errno.h>

#include "base/paths.h"
#include "base/secret.h"
#include "api/dsdl/command.h"
#include "api/dsdl/pmf_client.h"
#include "compat/foreign/clone_state.h"

#define FEATURE_SET "3.16.2"                   /* agents choose by it how they call the tools: as those of Pacemaker 2.1 */
#define AGENTS_DIR "/run/resource-agents"       /* agents expect it; without systemd nothing else creates it */

/* The value as the agent expects it; NULL: none.  Caller frees. */
static char *convert_value(struct ocf_resource *rs, const char *property, const char *value, const char *how)
{
	const char *slash = strchr(how, '/');
	char *secret = NULL;

	if (slash)
		return strieq(value, "TRUE") ? xstrndup(how, (size_t)(slash - how)) : xstrdup(slash + 1);
	if (!streq(how, OCF_HOW_FILE))
		return xstrdup(value);
	if (*value != '/')
		err_set(&rs->property_error, -EINVAL, "%s must be the full path of a file that contains the secret", property);
	else if (secret_file_read(value, &secret, &rs->property_error) == 0)
		strlist_add(&rs->agent.secrets, secret);
	return secret;
}

/* Removes the name from the list.  False: it was not there. */
static bool take_name(struct strlist *names, const char *name)
{
	bool found = false;

	for (size_t i = 0; i < names->n; i++)
		if (strieq(names->v[i], name)) {
			*names->v[i] = '\0';
			found = true;
		}
	return found;
}

/* A default is passed only on request, because many agents compute it from other parameters, or from the machine. */
static void add_parameter(struct ocf_resource *rs, const struct method *m, const struct type_param *param, struct strlist *defaults)
{
	const char *note = strrchr(param->description, '['), *property = param->name;
	const char *dflt = param->value, *value = method_str(m, property, dflt), *how;
	_cleanup_(strlist_done) struct strlist words = { 0 };
	_cleanup_free_ char *converted = NULL;

	if (!note || strncmp(note + 1, OCF_RESKEY, strlen(OCF_RESKEY)) != 0)
		return;
	strlist_split(&words, note + 1, ",]");
	how = words.n > 1 && *words.v[1] ? words.v[1] + 1 : "";
	if ((take_name(defaults, property) && *value) || !streq(value, dflt) || streq(how, OCF_HOW_REQUIRED))
		converted = convert_value(rs, property, value, how);
	if (converted)
		strlist_take(&rs->agent.env, xasprintf("%s=%s", words.v[0], converted));
}

/* A resource in a scalable group is an anonymous clone.  Filesystem, for example, then refuses to mount ext4. */
static void add_meta(struct strlist *env, const struct scds *s)
{
	scds_handle_t handle = (scds_handle_t)s;
	const struct get_group_reply *group = s->replies.group;
	const struct get_resource_reply *resource = s->m.resource;

	strlist_take(env, xasprintf("OCF_RESOURCE_INSTANCE=%s", s->m.rs));
	strlist_take(env, xasprintf(OCF_RESKEY "CRM_meta_on_node=%s", group->has.self ? group->self : path_hostname()));
	strlist_add(env, OCF_RESKEY "CRM_meta_globally_unique=false");
	if (scds_get_rg_rg_mode(handle) != RGMODE_SCALABLE)
		return;
	strlist_take(env, xasprintf(OCF_RESKEY "CRM_meta_clone=%d", resource->has.self_id ? (int)resource->self_id - 1 : 0));
	strlist_take(env, xasprintf(OCF_RESKEY "CRM_meta_clone_max=%d", scds_get_rg_maximum_primaries(handle)));
	strlist_add(env, OCF_RESKEY "CRM_meta_clone_node_max=1");
	strlist_add(env, OCF_RESKEY "CRM_meta_notify=false");
}

/* Only the agent of a promotable clone sees the stand-ins for the tools of Pacemaker.  Its shell library calls them through $SHELL. */
static void add_promotable(struct ocf_agent *agent, const struct method *m)
{
	static const char *const ones[] = { "promoted_max", "promoted_node_max", "master_max", "master_node_max" };
	_cleanup_free_ char *tools = xasprintf("%s/pacemaker", m->bin_dir), *path = xasprintf("%s:" OCF_PATH, tools);

	for (size_t i = 0; i < ARRAY_SIZE(ones); i++)
		strlist_take(&agent->env, xasprintf(OCF_RESKEY "CRM_meta_%s=1", ones[i]));
	ocf_agent_set(agent, OCF_RESKEY "CRM_meta_promotable", "true");
	ocf_agent_set(agent, OCF_RESKEY "CRM_meta_notify", method_bool(m, OCF_NOTIFY, false) ? "true" : "false");
	ocf_agent_set(agent, OCF_RESKEY "crm_feature_set", FEATURE_SET);
	ocf_agent_set(agent, "PATH", path);
	ocf_agent_set(agent, "HA_SBIN_DIR", tools);
	ocf_agent_set(agent, "SHELL", "/bin/bash");
	ocf_agent_set(agent, CLONE_ENV, m->rs);
}

int ocf_resource_init(struct ocf_resource *rs, const struct scds *s, struct err *err)
{
	const char *dir = path_state(OCF_STATE_DIR), *promoted_by = method_str(&s->m, OCF_PROMOTED_BY, "");
	_cleanup_shape_ const struct get_type_reply *type = NULL;
	_cleanup_(strlist_done) struct strlist defaults = { 0 };
	int r;

	*rs = (struct ocf_resource) { .tag = pmf_tag_of(s->m.rg, s->m.rs, 0, "svc"), .started_path = xasprintf("%s/%s.started", dir, s->m.rs),
				      .result_path = xasprintf("%s/%s.result", dir, s->m.rs), .m = &s->m,
				      .promoted_by = *promoted_by ? xstrdup(promoted_by) : NULL };
	r = ocf_agent_init(&rs->agent, s->m.rt, err);
	if (r < 0)
		return r;
	if (ASK_READ("GetType", ju_pack("{ss, sb}", "type", s->m.rt, "params", true), get_type_reply, &type, err) != SCHA_ERR_NOERR)
		return err_prefix(err, -EIO, "resource type %s", s->m.rt);
	method_list(&s->m, OCF_PASS_DEFAULTS, &defaults);
	FOR_ALL(param, type->params)
		add_parameter(rs, &s->m, param, &defaults);
	for (size_t i = 0; i < defaults.n; i++)
		if (*defaults.v[i])
			err_set(&rs->property_error, -EINVAL, OCF_PASS_DEFAULTS ": the agent has no parameter %s; see \"clrs list-props\"",
				defaults.v[i]);
	add_meta(&rs->agent.env, s);
	if (rs->promoted_by)
		add_promotable(&rs->agent, &s->m);
	(void)path_mkdirs(AGENTS_DIR, 0755);    /* the code that uses a directory reports the error */
	(void)path_mkdirs(dir, 0700);
	return 0;
}

void ocf_resource_done(struct ocf_resource *rs)
{
	ocf_agent_done(&rs->agent);
	free(rs->promoted_by);
	free(rs->tag);
	free(rs->started_path);
	free(rs->result_path);
}

int ocf_left_ms(int64_t end)
{
	int64_t left = MAX(end - clock_ms(), INT64_C(1));

	return (int)MIN(left, (int64_t)INT32_MAX);
}

struct ocf_call ocf_monitor_call(const struct scds *s)
{
	return (struct ocf_call) { .action = "monitor", .timeout_ms = method_int(&s->m, "Probe_timeout", 20) * 1000,
				   .interval_ms = method_int(&s->m, "Thorough_probe_interval", 10) * 1000,
				   .level = (int)method_int(&s->m, "Check_level", 0) };
}
