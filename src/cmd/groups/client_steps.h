/* How clients find a new service or database: the options and steps that "service add" and "database create"
 * have in common.  The steps return the exit code of their command. */
#pragma once
#include "base/type_name.h"
#include "cmd/common/objects.h"

#define OPT_ADDRESS	  '3'
#define OPT_ROUTED	  'R'
#define OPT_ROUTE_COMMAND 'C'
#define OPT_HEALTH_PORT	  'H'

/* EXIT_OK, or the exit code after an error message. */
int client_options_check(const struct cmdline *line);
/* Creates NAME-ip with the address of --address; without that option NAME-net, which watches the network. */
int step_address(const struct cmdline *line, const struct objects *objects, const char *name,
		 const char *group);
/* With --health-port: creates NAME-health, which answers for the resource NAME. */
int step_health_check(const struct cmdline *line, const struct objects *objects, const char *name,
		      const char *group);
