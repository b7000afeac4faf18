#include "cmd/groups/client_steps.h"

#include "cmd/groups/steps.h"

#define PUBLIC_NETWORK_TYPE "PARHELION.public_network"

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

static int create(const struct cmdline *line, struct strlist *words, const char *group, const char *name,
		  const char *suffix)
{
	strlist_add(words, "-g");
	strlist_add(words, group);
	strlist_take(words, xasprintf("%s-%s", name, suffix));
	return step_run(line, words);
}

static int step_public_network(const struct cmdline *line, const struct objects *objects, const char *name,
			       const char *group)
{
	struct strlist words = { 0 };
	int code = step_register(line, objects, PUBLIC_NETWORK_TYPE);

	if (code)
		return code;
	step_words(&words, "clresource create -t " PUBLIC_NETWORK_TYPE);
	return create(line, &words, group, name, "net");
}

int step_address(const struct cmdline *line, const struct objects *objects, const char *name,
		 const char *group)
{
	struct strlist words = { 0 };

	if (!cmdline_has(line, OPT_ADDRESS))
		return step_public_network(line, objects, name, group);
	step_words(&words, "clreslogicalhostname create -g");
	strlist_add(&words, group);
	strlist_add(&words, "-h");
	strlist_add(&words, cmdline_get(line, OPT_ADDRESS));
	if (cmdline_has(line, OPT_ROUTED))
		step_property(&words, "Routed", "TRUE");
	if (cmdline_has(line, OPT_ROUTE_COMMAND))
		step_property(&words, "Route_command", cmdline_get(line, OPT_ROUTE_COMMAND));
	strlist_take(&words, xasprintf("%s-ip", name));
	return step_run(line, &words);
}

int step_health_check(const struct cmdline *line, const struct objects *objects, const char *name,
		      const char *group)
{
	struct strlist words = { 0 };
	int code;

	if (!cmdline_has(line, OPT_HEALTH_PORT))
		return 0;
	code = step_register(line, objects, HEALTH_CHECK_TYPE);
	if (code)
		return code;
	step_words(&words, "clresource create -t " HEALTH_CHECK_TYPE);
	step_property(&words, "Resource", name);
	step_property(&words, "Port", cmdline_get(line, OPT_HEALTH_PORT));
	return create(line, &words, group, name, "health");
}
