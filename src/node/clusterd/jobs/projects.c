#include "node/clusterd/jobs/projects.h"

#include <errno.h>

#include "base/file.h"
#include "base/infrastructure.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/project.h"
#include "base/shapes/pmf.h"
#include "core/rgm/projects.h"
#include "node/clusterd/node.h"

#define ROUND_MS     2000
#define FILE_MAX     (1u << 20)
#define REPORTED_MAX 8

struct projects {
	struct node *node;
	uv_timer_t timer;
	uv_work_t work;
	struct {
		char *path, *text;
		struct err error;
	} file;			  /* belongs to the worker while that runs */
	json_t *list;		  /* of this round; not NULL while the worker runs */
	struct vl_client *client; /* NULL: no call is open */
	struct strlist sent, set; /* names: in the open call; in the last one that pmfd has answered */
	struct strlist faults;	  /* of this round */
	struct strlist reported;
	uint64_t idle_at; /* rgm_changes() when there was nothing to do; 0: there is */
};

static void report(struct projects *p)
{
	_cleanup_json_ json_t *list = json_array();

	for (size_t i = 0; i < p->faults.n && i < REPORTED_MAX; i++) {
		if (!strlist_has(&p->reported, p->faults.v[i]))
			log_warn("%s", p->faults.v[i]);
		ju_push(list, ju_string(p->faults.v[i]));
	}
	strlist_done(&p->reported);
	p->reported = p->faults;
	p->faults = (struct strlist){ 0 };
	if (p->node->net && !p->node->off)
		netstate_cpu_faults(p->node->net, list);
}

static void on_reply(void *ctx, const char *error, json_t *params, bool continues)
{
	_cleanup_shape_ const struct pmf_set_projects_reply *reply = pmf_set_projects_reply_read(params);
	struct projects *p = ctx;

	(void)continues;
	FOR_ALL(fault, reply->faults)
		strlist_add(&p->faults, fault);
	if (!error || !streq(error, "org.parhelion.Disconnected")) { /* else pmfd is busy */
		if (error)
			strlist_take(&p->faults,
				     xasprintf("pmfd does not take the projects (%s): reload it", error));
		strlist_done(&p->set);
		p->set = p->sent;
		p->sent = (struct strlist){ 0 };
		report(p);
	}
	vl_client_free(TAKE_PTR(p->client));
}

/* On a worker. */
static void read_file(uv_work_t *work)
{
	struct projects *p = work->data;

	(void)file_read_text(p->file.path, FILE_MAX, &p->file.text, &p->file.error); /* see error */
}

static void complete_from_file(struct projects *p)
{
	struct project_entry entry;
	struct err err = { 0 };

	if (p->file.error.code && p->file.error.code != -ENOENT)
		strlist_add(&p->faults, p->file.error.text);
	FOR_EACH_READ(pmf_project, project, p->list) {
		if (project->shares)
			continue;
		if (project_find(p->file.text ?: "", project->name, &entry, &err) < 0)
			strlist_add(&p->faults, err.text);
		if (*entry.ignored)
			strlist_take(&p->faults,
				     xasprintf("%s of project %s has no effect on Linux: remove it from %s",
					       entry.ignored, project->name, PROJECT_FILE));
		ju_set_int(project->json, "shares", entry.shares);
		if (entry.cap)
			ju_set_int(project->json, "cap", entry.cap);
	}
}

static int node_number(const struct node *node, const char *property)
{
	const json_t *table = ccr_table(engine_ccr(node->engine), "infrastructure");
	int n;

	return number_parse(infra_node_property(table, node->self, property, ""), 1, PROJECT_SHARES_MAX, &n) <
			       0
		       ? 1
		       : n;
}

static void tell_pmfd(struct projects *p)
{
	struct node *node = p->node;
	_cleanup_json_ json_t *list = TAKE_PTR(p->list);

	if (!node->off && vl_client_new(node->loop, path_state(PATH_PMFD_SOCK), &p->client, NULL) == 0)
		vl_client_call(p->client, "org.parhelion.Pmf.SetProjects",
			       ju_pack("{sO,si,si}", "projects", list, "other_shares",
				       node_number(node, "globalzoneshares"), "other_processors",
				       node_number(node, "defaultpsetmin")),
			       false, on_reply, p);
}

static void on_file_read(uv_work_t *work, int status)
{
	struct projects *p = work->data;

	(void)status;
	complete_from_file(p);
	free(TAKE_PTR(p->file.text));
	p->file.error = (struct err){ 0 };
	tell_pmfd(p);
}

static void on_round(uv_timer_t *timer)
{
	struct projects *p = timer->data;
	struct node *node = p->node;
	bool needs_file = false;

	if (node->off || p->list || p->client || !engine_is_ready(node->engine) ||
	    p->idle_at == rgm_changes(engine_rgm(node->engine)))
		return;
	strlist_done(&p->faults);
	strlist_done(&p->sent);
	p->list = rgm_projects(engine_rgm(node->engine), &p->faults);
	FOR_EACH_READ(pmf_project, project, p->list) {
		strlist_add(&p->sent, project->name);
		needs_file |= !project->shares;
	}
	p->idle_at = p->sent.n || p->set.n ? 0 : rgm_changes(engine_rgm(node->engine));
	if (needs_file) {
		uv_queue_work(node->loop, &p->work, read_file, on_file_read);
	} else if (p->sent.n || p->set.n) {
		tell_pmfd(p);
	} else {
		json_decref(TAKE_PTR(p->list));
		report(p);
	}
}

bool projects_are_set(struct projects *p, const char *name)
{
	if (strlist_has(&p->set, name))
		return true;
	uv_timer_start(&p->timer, on_round, 0, ROUND_MS);
	return false;
}

struct projects *projects_new(struct node *node)
{
	struct projects *p = xcalloc(1, sizeof *p);

	p->node = node;
	p->timer.data = p->work.data = p;
	p->file.path = xstrdup(path_state(PROJECT_FILE));
	uv_timer_init(node->loop, &p->timer);
	uv_timer_start(&p->timer, on_round, ROUND_MS, ROUND_MS);
	return p;
}
