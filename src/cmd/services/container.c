/* Checks --container. */
#include "cmd/agents/builder.h"
#include "cmd/services/service.h"

int service_container_check(const struct cmdline *line)
{
	const char *command = cmdline_get(line, OPT_CONTAINER), *run = cmdline_get(line, OPT_RUN) ?: "";
	_cleanup_(container_line_done) struct container_line read = { 0 };
	struct err err = { 0 };

	if (strstr(run, "podman run ") || strstr(run, "docker run "))
		command_note(
			line,
			"With --run the cluster cannot stop a container or find its image; use --container");
	if (command && *run)
		return command_usage(line, "give --run or --container, not both");
	if (command && container_arguments(command, &read, &err) < 0)
		return command_usage(line, "--container: %s", err.text);
	FOR_ALL(note, read.notes)
		command_note(line, "%s", note);
	return EXIT_OK;
}
