/* Tells old_copies (src/node/copies) the mount points and databases that this node has. */
#include "base/line_stream.h"
#include "base/log.h"
#include "base/paths.h"
#include "core/rgm/data.h"
#include "core/rgm/files.h"
#include "core/rgm/ocf_holds.h"
#include "core/rgm/record.h"
#include "core/rgm/things.h"
#include "node/clusterd/jobs/launch.h"
#include "node/clusterd/node.h"

constexpr uint64_t RETRY_MS = 60000;

struct copies {
	struct node *node;
	uv_process_t process;
	uv_pipe_t output;
	uv_timer_t retry;
	int handles;
	struct strlist points; /* whose group has been online */
	char *told;	       /* the arguments of the last run */
};

static bool is_online(const struct rgm_rs *rs)
{
	FOR_EACH_NODE(id, rg_nodes_in(rs->rg, IN(RG_ONLINE)))
		if (IN(rs->all.on[id].state) & (IN(RS_ONLINE) | IN(RS_ONLINE_NOT_MONITORED)))
			return true;
	return false;
}

/* The files below a mount point are needed until the service has started with their copy. */
static void add_points(struct copies *c, const struct rgm_rs *rs, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist points = { 0 };
	bool has_started;

	if (!rs_holds(rs)->mounts || rg_is_scalable(rs->rg))
		return;
	has_started =
		is_online(rs) && is_online(rg_service(rs->rg)) && !ccr_table(rs->rg->rgm->ccr, PLAN_TABLE);
	rs_mount_points(rs, &points);
	FOR_ALL(point, points)
		if (*point == '/' && (has_started || strlist_has(&c->points, point)))
			strlist_add(ret, point);
}

static void add_database(const struct rgm_rs *rs, struct strlist *ret)
{
	const struct rgm *rgm = rs->rg->rgm;
	const struct rgm_rs *role = rs_prop(rs, "Data_dir") ? rs_find(rgm, rs_prop(rs, "Role") ?: "") : NULL;
	uint32_t primary = role ? record_of(role).holder : 0;

	if (primary)
		strlist_take(ret, xasprintf("%s %s", rgm_node_name(rgm, primary), rs_prop(rs, "Data_dir")));
}

static void list_arguments(struct copies *c, struct strlist *ret)
{
	struct rgm *rgm = (struct rgm *)engine_rgm(c->node->engine);
	struct strlist points = { 0 };

	data_index(rgm);
	for (size_t i = 0; i < rgm->resource_count; i++)
		if (nodeset_has(rg_nodelist(rgm->resources[i]->rg), rgm->self)) {
			add_points(c, rgm->resources[i], &points);
			add_database(rgm->resources[i], ret);
		}
	strlist_sort(&points); /* an outer one first */
	FOR_ALL(point, points)
		strlist_add(ret, point);
	strlist_done(&c->points);
	c->points = points;
}

static void on_retry(uv_timer_t *timer)
{
	struct copies *c = timer->data;

	set_text(&c->told, NULL);
	copies_look(c->node);
}

static void on_closed(uv_handle_t *handle)
{
	struct copies *c = handle->data;

	if (!--c->handles)
		copies_look(c->node);
}

static void on_end(uv_process_t *process, int64_t status, int signal)
{
	if (status || signal)
		(void)uv_timer_start(&((struct copies *)process->data)->retry, on_retry, RETRY_MS, 0);
	uv_close((uv_handle_t *)process, on_closed);
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	if (n > 0)
		log_warn("%.*s", (int)n - 1, buf->base);
	free(buf->base);
	if (n < 0)
		uv_close((uv_handle_t *)stream, on_closed);
}

static void start(struct copies *c, char **argv)
{
	c->handles = 2;
	launch_with_output(c->node->loop, &c->process, &c->output, argv, on_end);
	if (uv_read_start((uv_stream_t *)&c->output, line_stream_alloc, on_read) < 0)
		uv_close((uv_handle_t *)&c->output, on_closed);
}

void copies_look(struct node *node)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	_cleanup_free_ char *text = NULL;
	struct copies *c = node->copies;

	if (!c) {
		c = node->copies = xcalloc(1, sizeof *c);
		*c = (struct copies){ .node = node, .process.data = c, .output.data = c, .retry.data = c };
		(void)uv_timer_init(node->loop, &c->retry); /* cannot fail */
	}
	if (c->handles || node->off || node->local || !engine_is_ready(node->engine))
		return;
	strlist_add(&argv, PREFIX_SC "/old_copies");
	strlist_add(&argv, "--follow");
	list_arguments(c, &argv);
	text = strlist_join(&argv, "\n");
	if (streq(text, c->told ?: ""))
		return;
	set_text(&c->told, text);
	start(c, argv.v);
}
