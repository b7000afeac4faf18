/* One binary contains all commands.  The name by which it is called selects the command; if that is "parhelion", the first argument does. */
#include <libgen.h>
#include <stdio.h>

#include "base/macros.h"
#include "base/paths.h"
#include "cmd/cmd.h"
#include "cmd/common/options.h"
#include "cmd/common/output.h"
#include "cmd/config/converge.h"

static int usage(FILE *to)
{
	(void)fprintf(to, "usage: parhelion COMMAND [ARGUMENT ...]\n\n");
	for (size_t i = 0; i < command_entry_count; i++) {
		const struct command_entry *entry = &command_entries[i];

		(void)fprintf(to, "  %-14s %s%s\n", entry->name, entry->short_for ? "short for " : "",
			      entry->short_for ? entry->family->name : command_summary(entry));
	}
	return to == stdout ? 0 : 2;
}

static int run_command(const struct command_entry *entry, int argc, char **argv)
{
	if (entry->family || (entry->command && !entry->command->api))  /* agents read exact values */
		output_escape_controls();
	if (entry->family)
		return family_main(entry->family, argc, argv);
	if (entry->older && argc > 1 && argv[1][0] != '-')
		return command_main(entry->older, argc, argv);
	return entry->command ? command_main(entry->command, argc, argv) : entry->fn(argc, argv);
}

/* argv: a command, and at least one word. */
static enum manager_role needed_role(int argc, char **argv)
{
	const struct command_entry *entry = command_find(argv[0]);
	const struct command_info *command = entry ? entry->command : NULL;

	if (command && command->manager)        /* scversions; its first option selects the form */
		return streq(argv[1], "-c") ? MANAGER_ADMIN : streq(argv[1], "-v") || streq(argv[1], "--json") ? MANAGER_ANY : MANAGER_NEVER;
	command = entry && entry->family && !entry->family->shell_only ? family_find(entry->family, argc, argv) : NULL;
	if (!command || command->manager)
		return command ? command->manager : MANAGER_NEVER;
	for (size_t i = 0; i < command->form_count; i++)
		if (command->forms[i].privilege == PRIVILEGE_CHANGE)
			return MANAGER_ADMIN;
	return MANAGER_ANY;
}

int main(int argc, char **argv)
{
	_cleanup_free_ char *copy = xstrdup(argc > 0 ? argv[0] : "parhelion");
	const struct command_entry *entry = command_find(basename(copy));

	if (entry && entry->family && argc > 3 && streq(argv[1], ARG_TELL_ROLE)) {
		enum manager_role role = needed_role(argc - 2, argv + 2);

		return fputs(role == MANAGER_ANY ? "read" : role == MANAGER_ADMIN ? "admin" : "", stdout) < 0;
	}
	if (entry && entry->family == &cluster_family && argc == 3 && streq(argv[1], ARG_PASS))
		return converge_pass(argv[2]);
	if (entry)
		return run_command(entry, argc, argv);
	if (argc < 2)
		return usage(stderr);
	if (streq(argv[1], "--help") || streq(argv[1], "help"))
		return usage(stdout);
	entry = command_find(argv[1]);
	if (entry)
		return run_command(entry, argc - 1, argv + 1);
	(void)fprintf(stderr, "parhelion: there is no command %s\n", argv[1]);
	return usage(stderr);
}
