/* Checks --container, and --local for its volumes. */
#include "base/paths.h"
#include "cmd/agents/builder.h"
#include "cmd/services/service.h"

#define VOLUMES "/var/lib/containers/storage/volumes"

static bool is_given(const struct cmdline *line, char option, const char *path)
{
	_cleanup_(strlist_done) struct strlist given = { 0 };

	FOR_ALL(list, line->values[(unsigned char)option])
		strlist_split(&given, list, ",");
	return path_is_in_any(path, &given);
}

static int check_local(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist given = { 0 };

	FOR_ALL(list, line->values[OPT_LOCAL])
		strlist_split(&given, list, ",");
	FOR_ALL(path, given)
		if (*path != '/')
			return command_usage(line, "--local takes full paths, such as /var/lib/app");
	return EXIT_OK;
}

/* A new service that may move.  What else it writes shows when it runs. */
static int check_volumes(const struct cmdline *line, const struct strlist *volumes)
{
	if (line->form->run == cluster_service_set || cmdline_has(line, 'S') ||
	    cmdline_has(line, OPT_STANDBY) ||
	    (cmdline_has(line, 'n') && !strpbrk(cmdline_get(line, 'n'), ", ")))
		return EXIT_OK;
	FOR_ALL(volume, *volumes) {
		_cleanup_free_ char *path = xasprintf(VOLUMES "/%s", volume);

		if (!is_given(line, OPT_LOCAL, path) && !is_given(line, OPT_DATA, path))
			return command_usage(
				line,
				"the volume %s would not move with the service; mount a directory of --data "
				"in its place, or add --local %s if each node may have its own",
				volume, path);
	}
	return EXIT_OK;
}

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
	return check_local(line) ?: check_volumes(line, &read.written);
}
