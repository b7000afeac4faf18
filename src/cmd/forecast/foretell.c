#include "cmd/forecast/foretell.h"

#include "base/json.h"
#include "cmd/forecast/simulate.h"

#define NAMED_MAX 10 /* groups; the others are counted */

static void tell_stranded(const struct cmdline *line, const struct forecast *forecast)
{
	size_t n = 0;

	FOR_ALL(group, forecast->groups) {
		if (!forecast_strands(group) || ++n > NAMED_MAX)
			continue;
		if (group->has.obstacle)
			command_note(line, "%s may stay down on %s", group->group, group->obstacle);
		else if (group->after.n)
			command_note(line, "%s will stay down: it needs a group that stays down",
				     group->group);
		else
			command_note(line, "%s will stay down: no other node can take it", group->group);
	}
	if (n > NAMED_MAX)
		command_note(line, "%zu more groups will stay down; --dry-run lists them", n - NAMED_MAX);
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
	_cleanup_shape_ const struct forecast *forecast = NULL;
	_cleanup_json_ json_t *json = NULL;
	struct cmdline quiet = *line;
	struct simulate *f = NULL;

	quiet.quiet = true;
	if (cmdline_has(line, OPT_DRY_RUN) || simulate_new(&quiet, &f) != EXIT_OK)
		return;
	for (size_t i = 0; i < requests->n; i++)
		simulate_ask(f, requests->v[i].body);
	simulate_settle(f);
	json = simulate_json(f);
	forecast = forecast_read(json);
	tell_absent(line, simulate_status(f));
	tell_stranded(line, forecast);
	simulate_free(f);
}

int evacuation_run(const struct cmdline *line, struct requests *requests)
{
	foretell_evacuation(line, requests);
	return requests_run(line, requests);
}
