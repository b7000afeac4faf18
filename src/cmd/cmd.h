/* The commands of the multi-call binary.  A command is a table (options.h) in a file of its own.  Commands of Sun Cluster whose arguments fit no such
 * table read them themselves. */
#pragma once
#include "base/macros.h"

struct command_family;
struct command_info;

/* Exactly one of family, command and fn is set.  argv[0] of fn is the name of the command; the result is its exit code. */
struct command_entry {
	const char *name;
	const struct command_family *family;
	const struct command_info   *command;
	const struct command_info   *older;     /* its form in the 2.x API, where the first argument is no option; NULL: none */
	int       (*fn)(int argc, char **argv);
	const char *help;       /* of fn; a table has its own summary */
	bool        short_for;  /* another name of a family */
};
extern const struct command_entry command_entries[];
extern const size_t command_entry_count;

const struct command_entry *command_find(const char *name);     /* NULL: there is none */
/* The purpose of the command, in a few words. */
const char *command_summary(const struct command_entry *entry);

#define FAMILY(word, file)           extern const struct command_family word##_family;
#define SHORT(name, word)
#define COMMAND(word, file)          extern const struct command_info word##_command;
#define WITH_OLDER(word, file, then) COMMAND(word, file) COMMAND(then, file)
#define OWN(word, file, text)        int cmd_##word(int argc, char **argv);
#include "cmd/commands.inc"
#undef FAMILY
#undef SHORT
#undef COMMAND
#undef WITH_OLDER
#undef OWN
