#include "cmd/groups/client_steps.h"

#include "cmd/services/service.h"

int client_options_check(const struct cmdline *line)
{
	int port;

	if (cmdline_has(line, OPT_ROUTED) && !cmdline_has(line, OPT_ADDRESS))
		return command_usage(line, "--routed needs --address");
	if (cmdline_has(line, OPT_ROUTE_COMMAND) && !cmdline_has(line, OPT_ROUTED))
		return command_usage(line, "--route-command needs --routed");
	if (cmdline_has(line, OPT_HEALTH_PORT) &&
	    number_parse(cmdline_get(line, OPT_HEALTH_PORT), 1, UINT16_MAX, &port) < 0)
		return command_usage(line, "--health-port needs a number from 1 to 65535");
	return EXIT_OK;
}

static struct service_choice client_choice(const struct cmdline *line, const char *name)
{
	return (struct service_choice){ .name = name,
					.address = cmdline_get(line, OPT_ADDRESS),
					.route_command = cmdline_get(line, OPT_ROUTE_COMMAND),
					.health_port = cmdline_get(line, OPT_HEALTH_PORT),
					.is_routed = cmdline_has(line, OPT_ROUTED) };
}

int step_address(const struct cmdline *line, const struct objects *objects, const char *name,
		 const char *group)
{
	struct service_choice choice = client_choice(line, name);
	struct service_plan plan = { 0 };

	service_plan_address(&choice, group, &plan);
	return step_plan(line, objects, &plan);
}

int step_health_check(const struct cmdline *line, const struct objects *objects, const char *name,
		      const char *group)
{
	struct service_choice choice = client_choice(line, name);
	struct service_plan plan = { 0 };

	service_plan_health_check(&choice, group, &plan);
	return step_plan(line, objects, &plan);
}
