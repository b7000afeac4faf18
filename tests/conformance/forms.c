/* Prints the forms of the commands that change something, from their tables: one line each, with the command,
 * the options that the form needs, and its help.  For tests/cluster/test_killed_commands.py. */
#include <stdio.h>

#include "cmd/cmd.h"
#include "cmd/common/options.h"

static void print_forms(const struct command_info *command)
{
	for (size_t i = 0; command && i < command->form_count; i++) {
		const struct form *form = &command->forms[i];

		if (form->privilege != PRIVILEGE_CHANGE || !form->run)
			continue;
		(void)printf("%s", command->name);
		for (const char *letter = form->need; *letter; letter++) {
			_cleanup_free_ char *name = option_name(option_find(command, *letter));

			(void)printf(" %s", name);
		}
		(void)printf("\t%s\n", form->help);
	}
}

int main(void)
{
	for (size_t i = 0; i < command_entry_count; i++) {
		const struct command_entry *entry = &command_entries[i];

		for (size_t k = 0; entry->family && !entry->short_for && k < entry->family->command_count;
		     k++)
			print_forms(&entry->family->commands[k]);
		print_forms(entry->command);
		print_forms(entry->older);
	}
	return 0;
}
