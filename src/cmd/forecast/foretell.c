#include "cmd/forecast/foretell.h"

#include "api/lib/ask.h"
#include "cmd/common/view.h"
#include "cmd/forecast/simulate.h"
#include "observe/events/checks.h"

#define NAMED_MAX 10 /* groups; the others are counted */

static bool has_unfit_member(const struct status_reply *status, const struct group_status_list *groups)
{
	FOR_ALL(group, *groups)
		FOR_ALL(finding, group->findings)
			if (finding->unfit && status_machine(status, finding->node)->member)
				return true;
	return false;
}

void findings_renew(const struct cmdline *line, const struct status_reply *status)
{
	if (!status_is_current(status) ||
	    !(has_unfit_member(status, &status->groups) || has_unfit_member(status, &status->device_groups)))
		return;
	(void)ask_cluster(ASK_CLUSTER("Request"),
			  ju_pack("{s{ss,sb}}", "request", "op", "cluster_check", "again", true),
			  client_time_left(line), NULL, NULL);
}

static void tell_stranded(const struct cmdline *line, const struct forecast *forecast)
{
	size_t n = 0;

	FOR_ALL(group, forecast->groups)
		if (group->before.n && !group->after.n && ++n <= NAMED_MAX)
			command_note(line, "%s will stay down: no other node can take it", group->group);
	if (n > NAMED_MAX)
		command_note(line, "%zu more groups will stay down; --dry-run lists them", n - NAMED_MAX);
}

static void tell_unfit(const struct cmdline *line, const struct status_reply *status,
		       const struct forecast *forecast)
{
	FOR_ALL(group, forecast->groups)
		FOR_ALL(node, group->after)
			if (!strlist_has(&group->before, node) && checks_unfit(status, group->group, node))
				command_note(line, "%s may stay down: %s has failed the check \"%s\"",
					     group->group, node, checks_unfit(status, group->group, node));
}

static void tell_absent(const struct cmdline *line, const struct status_reply *status)
{
	FOR_ALL(node, status->nodes)
		if (streq(node->state, "LOST"))
			command_note(line,
				     "%s is lost. Groups that it could run keep running where they are, "
				     "until it is "
				     "fenced or known to have ended",
				     node->name);
}

/* A forecast that fails is no reason to refuse the requests, so it is silent. */
void foretell_evacuation(const struct cmdline *line, const struct requests *requests)
{
	_cleanup_(view_done) struct view view = { 0 };
	_cleanup_shape_ const struct forecast *forecast = NULL;
	_cleanup_json_ json_t *json = NULL;
	struct cmdline quiet = *line;
	struct simulate *f = NULL;

	quiet.quiet = true;
	if (view_read(&quiet, false, &view) != EXIT_OK)
		return;
	findings_renew(line, view.status);
	if (cmdline_has(line, OPT_DRY_RUN) || simulate_new(&quiet, &f) != EXIT_OK)
		return;
	for (size_t i = 0; i < requests->n; i++)
		simulate_ask(f, requests->v[i].body);
	simulate_settle(f);
	json = simulate_json(f);
	forecast = forecast_read(json);
	tell_absent(line, simulate_status(f));
	tell_stranded(line, forecast);
	tell_unfit(line, simulate_status(f), forecast);
	simulate_free(f);
}

int evacuation_run(const struct cmdline *line, struct requests *requests)
{
	foretell_evacuation(line, requests);
	return requests_run(line, requests);
}
