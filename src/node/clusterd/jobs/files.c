#include "node/clusterd/jobs/files.h"

#include "base/clock.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/reason.h"
#include "core/ops/operation_table.h"
#include "core/ops/service_state.h"
#include "core/rgm/drain.h"
#include "core/rgm/files.h"
#include "core/rgm/placement.h"
#include "node/clusterd/jobs/launch.h"
#include "node/clusterd/node.h"

#define LOOK_MS	    15000
#define GROUP_MS    50	  /* of the pause between two looks, for each group, if that is longer */
#define HOLD_MS	    10000 /* then the group starts with the files that the node has */
#define WELL_MS	    5000  /* a service that is well this long after its start vouches for its files */
#define ALERTS_LINE "alerts "

struct errand {
	struct errand *next;
	struct files *files;
	uv_process_t process;
	uv_pipe_t output;
	int handles;
	char *group;  /* NULL: the errand looks for changed files */
	char *bundle; /* that it installs; NULL: it shares the files of this node */
	uint64_t began_ms;
	int64_t status;
	size_t length;
	char text[1024];
};

struct files {
	struct node *node;
	uv_timer_t timer, well_timer;
	struct errand *errands;
	json_t *read_at; /* group -> when its service has read files that are not shared yet */
	json_t *left;	 /* the groups that have shared their files for their present stop */
	json_t *tried;	 /* group -> the bundle that needs no further try */
	json_t *failed;	 /* group -> the bundle whose failure was logged */
	uint64_t commit; /* the last one that was acted on; 0: none */
};

static void take_look(const struct errand *c)
{
	const char *line = strstr(c->text, ALERTS_LINE), *digest = line ? line + strlen(ALERTS_LINE) : "";
	_cleanup_free_ char *word = xstrndup(digest, strcspn(digest, "\n"));

	if (c->files->node->net && !c->files->node->off)
		netstate_alerts_digest(c->files->node->net, word);
}

static void take_install(struct errand *c)
{
	struct files *f = c->files;

	c->text[strcspn(c->text, "\n")] = '\0';
	if (*c->text && (!c->status || !streq(ju_str(f->failed, c->group, ""), c->bundle)))
		log_tagged("Cluster.clusterd", c->status ? LOG_ERR : LOG_NOTICE, "files of %s: %s", c->group,
			   c->text);
	ju_set_str(c->status == 0 || c->status == FILES_EXIT_FOR_GOOD ? f->tried : f->failed, c->group,
		   c->bundle);
	if (c->status == FILES_EXIT_FOR_GOOD && engine_is_ready(f->node->engine) && !f->node->off)
		node_request(f->node, ju_pack("{ss,s[s]}", "op", "cluster_check", "names", c->group));
	f->commit = streq(synced_bundle(ccr_table(engine_ccr(f->node->engine), SERVICE_TABLE), c->group),
			  c->bundle)
			    ? f->commit
			    : 0;
}

static void take_share(struct errand *c)
{
	c->text[strcspn(c->text, "\n")] = '\0';
	if (*c->text)
		log_tagged("Cluster.clusterd", c->status ? LOG_WARNING : LOG_NOTICE, "files of %s: %s",
			   c->group, c->text);
	c->files->commit = 0;
}

static void on_closed(uv_handle_t *handle)
{
	struct errand *c = handle->data, **at = &c->files->errands;

	if (--c->handles)
		return;
	while (*at != c)
		at = &(*at)->next;
	*at = c->next;
	if (c->bundle)
		take_install(c);
	else if (c->group)
		take_share(c);
	else
		take_look(c);
	files_follow(c->files);
	free(c->group);
	free(c->bundle);
	free(c);
}

static void on_end(uv_process_t *process, int64_t status, int signal)
{
	((struct errand *)process->data)->status = signal ? -1 : status;
	uv_close((uv_handle_t *)process, on_closed);
}

static void give_room(uv_handle_t *handle, size_t suggested, uv_buf_t *ret)
{
	struct errand *c = handle->data;

	*ret = uv_buf_init(c->text + c->length, (unsigned)(sizeof c->text - 1 - c->length));
}

/* A full buffer is an error, too. */
static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	if (n < 0)
		uv_close((uv_handle_t *)stream, on_closed);
	else
		((struct errand *)stream->data)->length += (size_t)n;
}

static struct errand *start(struct files *f, char **argv)
{
	struct errand *c = xcalloc(1, sizeof *c);

	*c = (struct errand){ .next = f->errands,
			      .files = f,
			      .process.data = c,
			      .output.data = c,
			      .handles = 2,
			      .began_ms = uv_now(f->node->loop) };
	f->errands = c;
	launch_with_output(f->node->loop, &c->process, &c->output, argv, on_end);
	if (uv_read_start((uv_stream_t *)&c->output, give_room, on_read) < 0)
		uv_close((uv_handle_t *)&c->output, on_closed);
	return c;
}

/* group "": the errand that looks for changed files. */
static const struct errand *errand_of(const struct files *f, const char *group)
{
	const struct errand *c = f->errands;

	while (c && !streq(c->group ?: "", group))
		c = c->next;
	return c;
}

static struct errand *start_order(struct files *f, const char *group, char *order /* taken */)
{
	struct errand *c =
		start(f, (char *[]){ (char *)PREFIX_SC "/service_files", (char *)group, order, NULL });

	free(order);
	c->group = xstrdup(group);
	return c;
}

static void install_all(struct files *f)
{
	const char *key;
	json_t *value;

	json_object_foreach((json_t *)ccr_table(engine_ccr(f->node->engine), SERVICE_TABLE), key, value) {
		const char *group = text_after(key, FILES_KEY), *bundle = json_string_value(value);

		if (group && rgm_may_run_here(engine_rgm(f->node->engine), group) && !errand_of(f, group) &&
		    !streq(ju_str(f->tried, group, ""), bundle))
			start_order(f, group, xasprintf("install %s", bundle))->bundle = xstrdup(bundle);
	}
}

/* Any commit may add this node to a Nodelist. */
void files_follow(struct files *f)
{
	uint64_t commit =
		engine_is_ready(f->node->engine) ? ccr_last_commit(engine_ccr(f->node->engine)) + 1 : 0;

	if (!commit || commit == f->commit)
		return;
	f->commit = commit;
	install_all(f);
}

static bool is_awaited(const struct errand *c)
{
	return c && uv_now(c->files->node->loop) - c->began_ms < HOLD_MS;
}

bool files_hold(const struct files *f, const char *group)
{
	const struct errand *c = errand_of(f, group);

	return is_awaited(c) && c->bundle;
}

/* A switch by hand has shared the files already, or was forced not to. */
static bool moves_as_planned(const struct rgm_rg *rg)
{
	const struct rgm *rgm = rg->rgm;

	return rg->all.on[rgm->self].state == RG_PENDING_OFFLINE && rg_reason_kind(rg) != REASON_BY_HAND &&
	       !nodeset_has(rgm_impaired_nodes(rgm), rgm->self) && stop_is_planned(rg) && rg_goal(rgm, rg) &&
	       !nodeset_has(rg_goal(rgm, rg), rgm->self);
}

bool files_hold_stop(struct files *f, const char *group)
{
	const struct rgm_rg *rg = rg_find(engine_rgm(f->node->engine), group);

	if (!json_object_get(f->left, group)) {
		if (!rg || !moves_as_planned(rg) || !rg_shares_files(rg))
			return false;
		if (!errand_of(f, group)) {
			ju_set_bool(f->left, group, true);
			(void)start_order(f, group, xstrdup("share leaves"));
		}
	}
	return is_awaited(errand_of(f, group));
}

/* An operation may still take the change back. */
static bool is_well(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++) {
		_cleanup_free_ char *subject = xasprintf(SERVICE_SUBJECT "%s", rg->rs[i]->name);
		_cleanup_shape_ const struct operation_status *operation =
			operation_table_get(ccr_table(rg->rgm->ccr, OPERATION_TABLE), subject);
		const struct rs_node *on = &rg->rs[i]->all.on[rg->rgm->self];

		if (operation_is_open(operation) || on->status == STATUS_FAULTED ||
		    on->status == STATUS_DEGRADED || on->state == RS_STARTING || on->state == RS_START_FAILED)
			return false;
	}
	return rg->all.on[rg->rgm->self].state == RG_ONLINE;
}

/* One group at a time, because a failover starts many. */
static void on_well_timer(uv_timer_t *timer)
{
	struct files *f = timer->data;
	const struct rgm *rgm = engine_rgm(f->node->engine);
	bool is_busy = !engine_is_ready(f->node->engine) || f->node->off;
	const char *group;
	json_t *at;
	void *next;

	json_object_foreach_safe(f->read_at, next, group, at) {
		const struct rgm_rg *rg = rg_find(rgm, group);

		if (rg && rg->all.on[rgm->self].state != RG_OFFLINE && rg_shares_files(rg)) {
			if (is_busy || llabs(realtime_ms() - json_integer_value(at)) < WELL_MS ||
			    errand_of(f, group) || !is_well(rg))
				continue;
			(void)start_order(f, group, xasprintf("share started %lld", json_integer_value(at)));
			is_busy = true;
		}
		json_object_del(f->read_at, group);
	}
	if (json_object_size(f->read_at))
		(void)uv_timer_start(timer, on_well_timer, WELL_MS / 20, 0);
}

void files_were_read(struct files *f, const char *group)
{
	json_object_del(f->left, group);
	ju_set_int(f->read_at, group, realtime_ms());
	if (!uv_is_active((uv_handle_t *)&f->well_timer))
		(void)uv_timer_start(&f->well_timer, on_well_timer, WELL_MS, 0);
}

static void on_timer(uv_timer_t *timer)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	struct files *f = timer->data;
	const struct node *node = f->node;

	if (engine_is_ready(node->engine) && !node->stopping && !node->local && !errand_of(f, "")) {
		install_all(f);
		strlist_add(&argv, PREFIX_SC "/service_files");
		strlist_add(&argv, "--look");
		rgm_groups_with_files(engine_rgm(node->engine), &argv);
		(void)start(f, argv.v);
	}
	(void)uv_timer_start(timer, on_timer, MAX((uint64_t)LOOK_MS, argv.n * GROUP_MS), 0);
}

struct files *files_new(struct node *node)
{
	struct files *f = xcalloc(1, sizeof *f);

	*f = (struct files){ .node = node,
			     .timer.data = f,
			     .well_timer.data = f,
			     .tried = json_object(),
			     .failed = json_object(),
			     .read_at = json_object(),
			     .left = json_object() };
	(void)uv_timer_init(node->loop, &f->timer); /* these cannot fail */
	(void)uv_timer_init(node->loop, &f->well_timer);
	(void)uv_timer_start(&f->timer, on_timer, LOOK_MS, 0);
	return f;
}
