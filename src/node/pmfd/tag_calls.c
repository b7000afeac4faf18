/* The calls that start, change, stop and watch a tag, and who may make them. */
#include <fnmatch.h>

#include "base/paths.h"
#include "base/plain.h"
#include "base/scan.h"
#include "node/pmfd/pmf.h"
#include "node/pmfd/retry.h"
#include "node/pmfd/stale_owner.h"
#include "node/pmfd/super.h"
#include "node/pmfd/tag.h"

bool pmf_strings(json_t *params, const char *key, struct strlist *list)
{
	json_t *array = json_object_get(params, key), *item;
	size_t i;

	if (!array || json_is_null(array))
		return true;
	if (!json_is_array(array))
		return false;
	json_array_foreach(array, i, item) {
		if (!json_is_string(item))
			return false;
		strlist_add(list, json_string_value(item));
	}
	return true;
}

struct tag *tag_find(struct pmf *pmf, const char *name, int64_t owner)
{
	for (struct tag *tag = pmf->tags; tag; tag = tag->next)
		if ((owner == ANY_OWNER || owner == (int64_t)tag->owner) && streq(tag->name, name))
			return tag;
	return NULL;
}

/* Is this a method, a monitored process or an action, or a descendant of one? */
static bool runs_under_pmfd(const struct pmf *pmf, pid_t pid)
{
	char tree[TREE_NAME_MAX];
	struct process_stat st;

	tree_name_of(pid, tree);
	while (!*tree && pid > 1 && scan_process(pid, &st)) {
		pid = st.parent;
		if (pid == getpid() || pmf_is_supervisor(pmf, pid))
			return true;
	}
	return *tree;
}

struct tag *tag_of_any_user(struct pmf *pmf, const char *name)
{
	struct tag *first = fnmatch("*,*,[0-9]*.*", name, 0) == 0 ? NULL : tag_find(pmf, name, ANY_OWNER);

	for (const struct tag *tag = first ? first->next : NULL; tag; tag = tag->next)
		if (streq(tag->name, name))
			return NULL;
	return first;
}

struct tag *tag_named(struct pmf *pmf, struct vl_call *call, const struct pmf_query_params *params)
{
	const struct vl_peer *peer = vl_call_peer(call);
	const char *name = params->tag;
	struct tag *tag;

	if (params->has.owner && params->owner != ANY_OWNER)
		return tag_find(pmf, name, params->owner);
	tag = tag_find(pmf, name, (int64_t)peer->uid) ?: tag_find(pmf, name, 0);
	if (tag || peer->uid != 0)
		return tag;
	tag = tag_of_any_user(pmf, name);
	return tag && !runs_under_pmfd(pmf, peer->pid) ? tag : NULL;
}

static void reply_no_tag(struct pmf *pmf, struct vl_call *call, json_t *params, const char *name)
{
	const struct tag *other = tag_find(pmf, name, ANY_OWNER);

	if (other && !json_object_get(params, "owner"))
		vl_error_text(call, PMF_ERROR("NoSuchTag"),
			      "you have no tag %s; user id %u has a tag %s: use --owner to select the user",
			      name, other->owner, name);
	else
		vl_error_text(call, PMF_ERROR("NoSuchTag"), "there is no tag %s", name);
}

struct tag *tag_of_call(struct pmf *pmf, struct vl_call *call, json_t *json, bool to_change)
{
	_cleanup_shape_ const struct pmf_query_params *params = pmf_query_params_read(json);
	struct tag *tag = params->has.tag ? tag_named(pmf, call, params) : NULL;
	uid_t uid = vl_call_peer(call)->uid;

	if (!params->has.tag)
		vl_error_text(call, PMF_ERROR("BadArgument"), "tag must be given");
	else if (!tag)
		reply_no_tag(pmf, call, json, params->tag);
	else if (to_change && uid != 0 && uid != tag->owner)
		vl_error_text(call, PMF_ERROR("NotPermitted"), "tag %s belongs to another user", params->tag);
	else
		return tag;
	return NULL;
}

static bool tag_name_ok(const char *name)
{
	char plain[PMF_TAG_LEN + 1];

	if (!*name || strlen(name) > PMF_TAG_LEN || strchr(name, ' '))
		return false;
	plain_copy(plain, sizeof plain, name);
	return streq(plain, name); /* no control characters */
}

/* Does the list define the variable of b, which is "NAME=..."? */
static bool env_defines(const struct strlist *a, const char *b)
{
	size_t n = strcspn(b, "=") + 1;

	for (size_t i = 0; i < a->n; i++)
		if (strncmp(a->v[i], b, n) == 0)
			return true;
	return false;
}

static void tag_environment(struct tag *tag, const struct pmf_start_params *params)
{
	for (size_t i = 0; i < tag->shown_env.n; i++)
		if (!text_after(tag->shown_env.v[i], ENV_METHOD "=")) /* a tag is no part of the method */
			strlist_add(&tag->env, tag->shown_env.v[i]);
	if (!params->all_env) {
		if (params->has.path && !env_defines(&tag->env, "PATH="))
			strlist_take(&tag->env, xasprintf("PATH=%s", params->path));
		for (char **e = environ; *e; e++)
			if (!env_defines(&tag->env, *e))
				strlist_add(&tag->env, *e);
	}
	if (tag->env.n == 0) /* execve() needs a list, but an empty strlist has a NULL pointer */
		strlist_add(&tag->env, "PATH=/usr/bin:/bin");
}

/* NULL: the arguments are valid; else a message with the error. */
static const char *start_arguments(struct tag *tag, const struct pmf_start_params *params, int *ret_retries,
				   int *ret_period)
{
	int64_t retries = params->retries,
		period = params->has.period_min ? params->period_min : RETRY_FOREVER;
	int64_t level = params->has.level ? params->level : SUPER_ALL_LEVELS;

	if (!tag_name_ok(params->tag))
		return "a tag must have 1 to 255 characters and no blanks";
	if (!pmf_strings(params->json, "argv", &tag->argv) || tag->argv.n == 0 || !*tag->argv.v[0])
		return "a command must be given";
	if (!pmf_strings(params->json, "env", &tag->shown_env))
		return "env must be a list of strings";
	for (size_t i = 0; i < tag->shown_env.n; i++)
		if (tag->shown_env.v[i][strcspn(tag->shown_env.v[i], "=")] != '=' ||
		    tag->shown_env.v[i][0] == '=')
			return "a variable must look like NAME=value";
	if (retries < RETRY_UNLIMITED || retries > RETRY_MAX)
		return "retries must be from -1 to 100";
	if (period < RETRY_FOREVER || period == 0 || period > INT32_MAX / 60000)
		return "the period must be -1 or at least 1 minute";
	if (level < SUPER_ALL_LEVELS || level > INT16_MAX)
		return "the level must not be negative";
	tag->level = (int)level;
	tag->action = *params->action ? xstrdup(params->action) : NULL;
	tag->cwd = xstrdup(params->has.cwd ? params->cwd : "/");
	tag->umask = params->has.umask ? (mode_t)params->umask & 0777 : 022;
	*ret_retries = (int)retries;
	*ret_period = (int)period;
	return NULL;
}

/* False: a limit of the number of tags is reached, and the call has been answered with an error. */
static bool tag_has_room(const struct pmf *pmf, struct vl_call *call, uid_t uid)
{
	size_t own = 0, others = 0;

	for (const struct tag *tag = pmf->tags; tag; tag = tag->next) {
		own += tag->owner == uid;
		others += tag->owner != 0;
	}
	if (pmf->tag_count >= PMF_TAGS_MAX)
		vl_error_text(call, PMF_ERROR("Failed"), "there are %d tags already", PMF_TAGS_MAX);
	else if (uid != 0 && own >= PMF_USER_TAGS_MAX)
		vl_error_text(call, PMF_ERROR("Failed"), "user id %u has %d tags already", uid,
			      PMF_USER_TAGS_MAX);
	else if (uid != 0 && others >= PMF_OTHERS_TAGS_MAX)
		vl_error_text(call, PMF_ERROR("Failed"),
			      "all users except root together have %d tags already", PMF_OTHERS_TAGS_MAX);
	else
		return true;
	return false;
}

static void start_caller_gone(struct vl_call *call, void *ctx)
{
	struct tag *tag = ctx;

	tag->start_call = NULL; /* keep the tag: its command may be running already */
}

void pmf_call_start(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_start_params *params = pmf_start_params_read(json);
	struct pmf *pmf = ctx;
	const struct vl_peer *peer = vl_call_peer(call);
	const char *name = params->tag, *wrong;
	struct err err = { 0 };
	int retries, period, r;
	struct tag *tag;

	if (tag_find(pmf, name, (int64_t)peer->uid)) {
		vl_error_text(call, PMF_ERROR("TagExists"), "tag %s exists already", name);
		return;
	}
	if (!tag_has_room(pmf, call, peer->uid))
		return;
	tag = xcalloc(1, sizeof *tag);
	wrong = start_arguments(tag, params, &retries, &period);
	if (wrong) {
		vl_error_text(call, PMF_ERROR("BadArgument"), "%s", wrong);
		tag_free(tag);
		return;
	}
	tag->pmf = pmf;
	tag->name = xstrdup(name);
	tag->owner = peer->uid;
	tag->gid = peer->gid;
	tag->of = stale_owner_owner(pmf, peer->pid);
	retry_init(&tag->retry, retries, period);
	tag_environment(tag, params);
	if (caller_read(peer->pid, peer->uid, &tag->caller, &err) < 0) {
		vl_error_text(call, PMF_ERROR("Failed"), "%s", err.text);
		tag_free(tag);
		return;
	}
	char callers_tree[TREE_NAME_MAX], project[TREE_NAME_MAX];

	tree_name_of(peer->pid, callers_tree);
	r = tag_fork(tag, tree_project(callers_tree, project));
	if (r < 0) {
		vl_error_text(call, PMF_ERROR("Failed"), "cannot start a supervisor: %s", strerror(-r));
		tag_free(tag);
		return;
	}
	if (tag->of)
		forget_dead(pmf, "tag", tag->name);
	tag->start_call = call;
	vl_call_on_close(call, start_caller_gone, tag);
	tag_keep(tag);
	tag_start(tag);
}

bool pmf_has_start_call(const struct pmf *pmf)
{
	for (const struct tag *tag = pmf->tags; tag; tag = tag->next)
		if (tag->start_call)
			return true;
	return false;
}

void pmf_call_modify(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_modify_params *params = pmf_modify_params_read(json);
	struct tag *tag = tag_of_call(ctx, call, json, true);
	int64_t retries, period;

	if (!tag)
		return;
	retries = params->has.retries ? params->retries : tag->retry.retries;
	period = params->has.period ? params->period : tag->retry.period_min;
	if (retries < RETRY_UNLIMITED || retries > RETRY_MAX || period < RETRY_FOREVER || period == 0 ||
	    period > INT32_MAX / 60000) {
		vl_error_text(call, PMF_ERROR("BadArgument"),
			      "retries must be from -1 to 100, the period -1 or at least 1");
		return;
	}
	retry_init(&tag->retry, (int)retries, (int)period);
	tag_keep(tag);
	vl_reply(call, NULL);
}

static void reply_expired(struct vl_call *call, bool expired)
{
	vl_reply(call, ju_pack("{s:b}", "expired", expired));
}

static bool signal_ok(struct vl_call *call, int64_t sig)
{
	if (sig >= 0 && sig <= SIGRTMAX)
		return true;
	vl_error_text(call, PMF_ERROR("BadArgument"), "there is no signal %lld", (long long)sig);
	return false;
}

bool tag_has_processes(const struct tag *tag)
{
	return tag->state != TAG_WAITING;
}

/* Must CONT follow this signal?  A stopped process handles no signal but KILL until it gets CONT. */
static bool needs_wakening(int sig)
{
	static const int without[] = { 0, SIGKILL, SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU, SIGCONT };

	for (size_t i = 0; i < ARRAY_SIZE(without); i++)
		if (sig == without[i])
			return false;
	return true;
}

static void send_stop_signal(struct tag *tag, int sig, bool all_levels)
{
	if (all_levels)
		tag_signal_all(tag, sig);
	else
		tag_order(tag, SUPER_SIGNAL, sig);
}

void pmf_call_stop(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_stop_params *params = pmf_stop_params_read(json);
	struct tag *tag = tag_of_call(ctx, call, json, true);
	int64_t sig = params->signal, wait_ms = params->wait_ms;

	if (!tag || !signal_ok(call, sig))
		return;
	tag->stopping = true;
	if (!tag_has_processes(tag)) {
		reply_expired(call, false);
		tag_gone(tag);
		return;
	}
	if (sig)
		send_stop_signal(tag, (int)sig, params->all_levels);
	if (needs_wakening((int)sig))
		send_stop_signal(tag, SIGCONT, params->all_levels);
	tag_keep(tag);
	if (wait_ms == 0)
		reply_expired(call, false);
	else
		waiter_add(tag, call, WAIT_GONE, wait_ms);
}

void pmf_call_kill(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_kill_params *params = pmf_kill_params_read(json);
	struct tag *tag = tag_of_call(ctx, call, json, true);
	int64_t sig = params->has.signal ? params->signal : SIGKILL, wait_ms = params->wait_ms;

	if (!tag || !signal_ok(call, sig))
		return;
	if (tag_has_processes(tag) && sig)
		tag_order(tag, SUPER_SIGNAL, (int)sig);
	if (wait_ms == 0 || !tag_has_processes(tag))
		reply_expired(call, false);
	else
		waiter_add(tag, call, WAIT_DIED, wait_ms);
}

void pmf_call_watch(struct vl_call *call, json_t *params, void *ctx)
{
	struct tag *tag;

	if (!vl_call_more(call)) {
		vl_error(call, "org.varlink.service.ExpectedMore", NULL);
		return;
	}
	tag = tag_of_call(ctx, call, params, false);
	if (!tag)
		return;
	waiter_add(tag, call, WAIT_WATCH, 0);
	vl_reply_continues(call, tag_event_json(tag, "present", 0));
}
