/* The table of all commands. */
#include "base/macros.h"
#include "cmd/cmd.h"
#include "cmd/common/options.h"

#define FAMILY(word, file)           { #word, .family = &word##_family },
#define SHORT(name, word)            { #name, .family = &word##_family, .short_for = true },
#define COMMAND(word, file)          { #word, .command = &word##_command },
#define WITH_OLDER(word, file, then) { #word, .command = &word##_command, .older = &then##_command },
#define OWN(word, file, text)        { #word, .fn = cmd_##word, .help = (text) },

const struct command_entry command_entries[] = {
#include "cmd/commands.inc"
};
const size_t command_entry_count = ARRAY_SIZE(command_entries);

const struct command_entry *command_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(command_entries); i++)
		if (streq(command_entries[i].name, name))
			return &command_entries[i];
	return NULL;
}

const char *command_summary(const struct command_entry *entry)
{
	if (entry->family)
		return entry->family->summary;
	return entry->command ? entry->command->summary : entry->help;
}
