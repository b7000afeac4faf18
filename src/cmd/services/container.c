/* Translates --container into the commands of SUNW.gds. */
#include "cmd/agents/builder.h"
#include "cmd/agents/template.h"
#include "cmd/groups/steps.h"
#include "cmd/services/service.h"

/* Without cgroups of its own the container stays in that of the resource, so it parks and ends with it.
 * --replace takes over the name after a crash. */
#define RUN	   "podman run --rm --replace --name %s --pull=never --cgroups=disabled --network=host%s"
#define STOP	   "podman rm --force --ignore --time 10 %s"
#define IMAGE_TOOL "/usr/bin/env podman image "
#define VALIDATE                                                                          \
	IMAGE_TOOL "exists %s || { echo this node has no image %s: run podman pull >&2; " \
		   "exit 1; }"

bool service_is_container(const struct resource_config *service)
{
	return text_after(resource_prop(service, "Validate_command")->value, IMAGE_TOOL);
}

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

static void add_command(struct strlist *words, const char *property, char *command /* taken */)
{
	step_property(words, property, command);
	free(command);
}

void service_container_words(const struct cmdline *line, struct strlist *words)
{
	_cleanup_free_ char *own = xasprintf("parhelion-%s", line->operands.v[0]), *image = NULL;
	_cleanup_(buf_done) struct buf arguments = { 0 }, quoted = { 0 }, name = { 0 };
	_cleanup_(strlist_done) struct strlist notes = { 0 };

	if (!cmdline_has(line, OPT_CONTAINER) ||
	    container_arguments(cmdline_get(line, OPT_CONTAINER), &arguments, &image, &notes, NULL) < 0)
		return;
	template_shell_argument(&name, own);
	template_shell_argument(&quoted, image);
	add_command(words, "Start_command", xasprintf(RUN, name.s, arguments.s));
	add_command(words, "Stop_command", xasprintf(STOP, name.s));
	add_command(words, "Validate_command", xasprintf(VALIDATE, quoted.s, quoted.s));
}
