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

/* Completes the projects that are defined in the file of this node. */
static void read_file(json_t *list, struct strlist *faults)
{
	_cleanup_free_ char *text = NULL;
	struct project_entry entry;
	struct err err = { 0 };

	FOR_EACH_READ(pmf_project, project, list) {
		if (project->shares)
			continue;
		if (!text && file_read_text(path_state(PROJECT_FILE), FILE_MAX, &text, &err) < 0) {
			if (err.code != -ENOENT)
				strlist_add(faults, err.text);
			text = xstrdup("");
		}
		if (project_find(text, project->name, &entry, &err) < 0)
			strlist_add(faults, err.text);
		if (*entry.ignored)
			strlist_take(faults,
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

static void on_round(uv_timer_t *timer)
{
	struct projects *p = timer->data;
	struct node *node = p->node;
	_cleanup_json_ json_t *list = NULL;

	if (node->off || p->client || !engine_is_ready(node->engine) ||
	    p->idle_at == rgm_changes(engine_rgm(node->engine)))
		return;
	strlist_done(&p->faults);
	strlist_done(&p->sent);
	list = rgm_projects(engine_rgm(node->engine), &p->faults);
	p->idle_at = json_array_size(list) || p->set.n ? 0 : rgm_changes(engine_rgm(node->engine));
	if (p->idle_at) {
		report(p);
		return;
	}
	read_file(list, &p->faults);
	FOR_EACH_READ(pmf_project, project, list)
		strlist_add(&p->sent, project->name);
	if (vl_client_new(node->loop, path_state(PATH_PMFD_SOCK), &p->client, NULL) == 0)
		vl_client_call(p->client, "org.parhelion.Pmf.SetProjects",
			       ju_pack("{sO,si,si}", "projects", list, "other_shares",
				       node_number(node, "globalzoneshares"), "other_processors",
				       node_number(node, "defaultpsetmin")),
			       false, on_reply, p);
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
	p->timer.data = p;
	uv_timer_init(node->loop, &p->timer);
	uv_timer_start(&p->timer, on_round, ROUND_MS, ROUND_MS);
	return p;
}
