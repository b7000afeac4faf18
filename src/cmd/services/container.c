/* Checks --container. */
#include "cmd/agents/builder.h"
#include "cmd/services/service.h"

int service_container_check(const struct cmdline *line)
{
	const char *command = cmdline_get(line, OPT_CONTAINER), *run = cmdline_get(line, OPT_RUN) ?: "";
	_cleanup_(strlist_done) struct strlist notes = { 0 };
	_cleanup_(buf_done) struct buf arguments = { 0 };
	_cleanup_free_ char *image = NULL;
	struct err err = { 0 };

	if (strstr(run, "podman run ") || strstr(run, "docker run "))
		command_note(
			line,
			"With --run the cluster cannot stop a container or find its image; use --container");
	if (command && *run)
		return command_usage(line, "give --run or --container, not both");
	if (command && container_arguments(command, &arguments, &image, &notes, &err) < 0)
		return command_usage(line, "--container: %s", err.text);
	FOR_ALL(note, notes)
		command_note(line, "%s", note);
	return EXIT_OK;
}
