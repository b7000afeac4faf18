/* Command lines of the administration commands.  A command is one table: its options, and its forms, which say what options belong together, what
 * privilege they need, and what runs.  Parsing, --help, completion and the manual pages derive from the table. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

/* How a command ended; its parts return this.  A table in options.c has the exit code for the shell.  The old commands (sc*) exit with the first six
 * values as they stand here, and with EXIT_REFUSED for the others.  The families of subcommands (cluster, cl*) use the documented CL_* numbers. */
enum command_exit {
	EXIT_OK, EXIT_REFUSED, EXIT_USAGE, EXIT_DEADLINE, EXIT_NO_DAEMON, EXIT_PERMISSION,
	EXIT_NO_MEMORY, EXIT_INVALID, EXIT_NOT_MEMBER, EXIT_ACCESS, EXIT_STATE, EXIT_METHOD, EXIT_PROPERTY, EXIT_INTERNAL,
	EXIT_TIMEOUT, EXIT_IO, EXIT_NO_OBJECT, EXIT_EXISTS, EXIT_TYPE, EXIT_COUNT
};
#define EXIT_NUMBER 1000        /* add the exit code for the shell: a scha_err_t, or the exit code of another command */

#define DEADLINE_DEFAULT_S 300

/* A digit instead of a letter: the option has a long name only. */
#define OPT_HELP     '0'        /* valid with every form of every command */
#define OPT_DEADLINE '1'
#define OPT_JSON     '2'
#define OPT_DRY_RUN  '7'        /* nothing is changed; the effects are printed (simulate.h) */
#define OPT_UNFIT    '8'        /* --force of the commands that switch groups */
#define OPT_MESSAGE  '9'        /* valid with every form that changes something */

struct option_info {
	char        letter;
	const char *name;       /* long name; NULL: none */
	const char *arg;        /* name of the argument; NULL: the option takes none */
	const char *help;
	bool        repeat;     /* may be given several times */
};
#define DRY_RUN { OPT_DRY_RUN, "dry-run", NULL, "change nothing; show what would happen" }, \
	{ OPT_JSON, "json", NULL, "with --dry-run: print as JSON" }

#define FORCE_SWITCH { OPT_UNFIT, "force", NULL, "switch even to a node that is not fit for the group" }

struct batch;
struct cmdline;
struct simulate;
enum privilege { PRIVILEGE_NONE, PRIVILEGE_CHANGE };

#define OPERANDS_MANY 1000u
#define OPERAND_CLUSTER "cluster"       /* operands.what: the name must be that of this cluster, which options.c checks */
#define OPERAND_ALL   "+"       /* instead of names: all objects */

struct operands {
	const char *what;       /* such as "node"; NULL: the form takes no operands */
	unsigned    min, max;
	bool        all;        /* "+" means all of them */
};

struct form {
	const char    *need, *may;      /* option letters: all of need are required, those of may are allowed */
	const char    *any;             /* at least one of these is required; NULL: no such rule */
	enum privilege privilege;       /* CHANGE: needs root or cluster-admin, which clusterd checks */
	const char    *help;
	int          (*run)(const struct cmdline *line);        /* NULL: refused, with */
	const char    *later;           /* "zone clusters are not built yet" */
	struct operands operands;
	bool           as_one;          /* its requests are collected in the batch, and sent at the end; client.h */
	bool           plans;           /* --json needs the option 5, its --dry-run */
};

/* The role that a user of the manager needs for a subcommand.  clusterd then decides whether the user may make the change. */
enum manager_role {
	MANAGER_BY_FORMS,       /* ADMIN if a form changes something, else ANY */
	MANAGER_ANY,            /* it only talks to clusterd, so every role may try it, and may see its dry run */
	MANAGER_ADMIN,          /* it configures, looks at files or devices, or runs agents */
	MANAGER_NEVER,
};

struct command_info {
	const char *name, *summary;
	const struct option_info *options;
	size_t option_count;
	const struct form *forms;
	size_t form_count;
	/* The RMAPI in shell: exit codes are those of the library, and a wrong command line is SCHA_ERR_INVAL.  Arguments may contain any bytes.
	 * Of the common options only --help exists. */
	bool   api;
	const char *lead;       /* a word that comes before the options, such as "cluster"; NULL: none */
	bool   hads;            /* a command of the 2.x API, with exit codes of its own */
	bool   local;           /* does not talk to the cluster; of the common options only --help exists */
	enum manager_role manager;      /* of a command without subcommands: BY_FORMS means NEVER */
};

/* A command with subcommands: "clnode status".  Each subcommand is a command_info of the name "clnode status". */
struct command_family {
	const char *name, *summary;
	const struct command_info *commands;
	size_t command_count;
	const struct unbuilt { const char *word, *later; } *unbuilt;    /* documented subcommands that are not built yet */
	size_t unbuilt_count;
	const struct command_info *plain;       /* handler for a call without a subcommand; NULL: none */
	bool shell_only;                        /* the manager runs none of them */
};

struct cmdline {
	const struct command_info *command;
	const struct command_family *family;    /* NULL: none */
	const struct form *form;
	unsigned       count[128];      /* by option letter: how often it was given */
	struct strlist values[128];     /* and with which arguments */
	struct buf     order;           /* the option letters in the order of the command line */
	const char    *lead;            /* NULL: the command has none */
	struct strlist operands;
	int            deadline_s;
	uint64_t       deadline_ms;     /* CLOCK_MONOTONIC */
	char          *text;            /* the whole line, for the history of the cluster */
	int64_t        run;             /* identifies this run of the command in all its requests: its start, in ns of the wall clock */
	struct simulate **simulate;   /* --dry-run: the simulation of its requests, created by the first one */
	bool           quiet;           /* command_failed() prints nothing */
	struct batch  *batch;
};

/* Parses, finds the form, runs it; the result is the exit code. */
int command_main(const struct command_info *command, int argc, char **argv);
/* The subcommand of argv[1], or of it and argv[2].  NULL: there is none. */
const struct command_info *family_find(const struct command_family *family, int argc, char **argv);
int family_main(const struct command_family *family, int argc, char **argv);
/* The same, but its requests go to the open batch of another command. */
int family_collect(const struct command_family *family, int argc, char **argv, struct batch *batch);
int command_help(const struct cmdline *line);

/* The prefix of messages: "scconf", "clnode". */
static inline const char *command_word(const struct cmdline *line)
{
	return line->family ? line->family->name : line->command->name;
}

/* ---- what a command is, for its manual page ---- */

#define OPTIONS_MAX 40          /* per command; exceeding it is a bug in the table */

/* All options of a command, the common ones last; returns their number. */
size_t command_options(const struct command_info *command, const struct option_info *ret[OPTIONS_MAX]);
/* NULL: there is none of this letter. */
const struct option_info *option_find(const struct command_info *command, int letter);
/* "-n", "--json"; caller frees. */
char *option_name(const struct option_info *o);
/* "create" of "clresourcegroup create" */
const char *command_subword(const struct command_family *family, const struct command_info *command);

/* ---- reading ---- */

bool cmdline_has(const struct cmdline *line, char letter);
const char *cmdline_get(const struct cmdline *line, char letter);       /* the argument; NULL: not given */
/* The argument as a list, separated by commas or blanks.  -EINVAL after an error message: an element is empty. */
int cmdline_list(const struct cmdline *line, char letter, struct strlist *ret);
/* No operand, or "+". */
bool cmdline_all(const struct cmdline *line);

/* Prints "command:  Failed to WHAT - REASON." and returns code.  Subcommands print "clnode:  (C100036) Failed to ...", where the number is 100000
 * plus the exit code. */
int command_failed(const struct cmdline *line, enum command_exit code, const char *what, const char *reason);
/* The same for a request without an answer: "The request to WHAT may still take effect - REASON." */
int command_undecided(const struct cmdline *line, enum command_exit code, const char *what, const char *reason);
/* The same for one of several names, as a warning or an error that does not fail the whole command. */
void command_note(const struct cmdline *line, const char *fmt, ...) _printf_(2, 3);
/* Prints "command:  TEXT." and a hint at --help; returns EXIT_USAGE. */
int command_usage(const struct cmdline *line, const char *fmt, ...) _printf_(2, 3);
