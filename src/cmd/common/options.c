#include "cmd/common/options.h"

#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/forecast/simulate.h"
#include "cmd/common/view.h"

#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/secret.h"
#include "cmd/agents/template.h"

#define LONG_ONLY(letter) isdigit((unsigned char)(letter))

static const struct option_info common_options[] = {
	{ OPT_HELP,     "help",     NULL,      "print the usage" },
	{ OPT_DEADLINE, "deadline", "SECONDS", "stop waiting after this time (default 300); a change that has begun goes on" },
	{ OPT_MESSAGE,  "message",  "TEXT",    "reason of the change, for the history" },
};

/* Every subcommand takes it.  It changes nothing, because there is only the global cluster; so the help leaves it out. */
static const struct option_info zone_cluster_option = { 'Z', "zoneclustername", "CLUSTER", "global or all" };

/* ---- exit codes ---- */

/* ha: commands of the 2.x API: 1 wrong command line, 2 refused, 3 not permitted, 4 no member of a cluster, 7 not finished in time. */
static const struct { unsigned char sc, cl, api, ha; } exit_codes[EXIT_COUNT] = {
	[EXIT_OK]         = { 0, 0 },
	[EXIT_REFUSED]    = { 1, 37, 0, 2 },    /* CL_EOP */
	[EXIT_USAGE]      = { 2, 3, 3, 1 },     /* CL_EINVAL, SCHA_ERR_INVAL */
	[EXIT_DEADLINE]   = { 3, 31, 0, 7 },    /* there is no CL_ name for it; the number is SCHA_ERR_TIMEOUT */
	[EXIT_NO_DAEMON]  = { 4, 51, 0, 4 },    /* CL_ENOTCLMODE */
	[EXIT_PERMISSION] = { 5, 6, 0, 3 },     /* CL_EACCESS */
	[EXIT_NO_MEMORY]  = { 1, 1, 0, 2 },     /* CL_ENOMEM */
	[EXIT_INVALID]    = { 1, 3, 0, 2 },     /* CL_EINVAL, reported by the cluster */
	[EXIT_NOT_MEMBER] = { 1, 5, 0, 4 },     /* CL_ERECONF */
	[EXIT_ACCESS]     = { 1, 6, 0, 3 },     /* CL_EACCESS, reported by the cluster */
	[EXIT_STATE]      = { 1, 9, 0, 2 },     /* CL_ESTATE */
	[EXIT_METHOD]     = { 1, 10, 0, 5 },    /* CL_EMETHOD */
	[EXIT_PROPERTY]   = { 1, 15, 0, 2 },    /* CL_EPROP */
	[EXIT_INTERNAL]   = { 1, 18, 0, 2 },    /* CL_EINTERNAL */
	[EXIT_TIMEOUT]    = { 1, 31, 0, 7 },
	[EXIT_IO]         = { 1, 35, 18, 2 },   /* CL_EIO, SCHA_ERR_INTERNAL */
	[EXIT_NO_OBJECT]  = { 1, 36, 0, 2 },    /* CL_ENOENT */
	[EXIT_EXISTS]     = { 1, 39, 0, 2 },    /* CL_EEXIST */
	[EXIT_TYPE]       = { 1, 41, 0, 2 },    /* CL_ETYPE */
};

static int exit_number(const struct cmdline *line, int code)
{
	if (code >= EXIT_NUMBER)
		return code - EXIT_NUMBER;
	assert(code >= 0 && code < EXIT_COUNT);
	if (line->family)
		return exit_codes[code].cl;
	if (line->command->hads)
		return exit_codes[code].ha;
	return line->command->api ? exit_codes[code].api : exit_codes[code].sc;
}

const struct option_info *option_find(const struct command_info *command, int letter)
{
	for (size_t i = 0; i < command->option_count; i++)
		if (command->options[i].letter == letter)
			return &command->options[i];
	for (size_t i = 0; i < ARRAY_SIZE(common_options); i++)
		if (common_options[i].letter == letter)
			return &common_options[i];
	return NULL;
}

static bool is_common(const struct command_info *command, const struct form *form, int letter)
{
	if (command->api || command->local)
		return letter == OPT_HELP;
	return letter == OPT_HELP || letter == OPT_DEADLINE || (letter == OPT_MESSAGE && form->privilege == PRIVILEGE_CHANGE);
}

static bool has_common(const struct command_info *command, int letter)
{
	for (size_t i = 0; i < command->form_count; i++)
		if (is_common(command, &command->forms[i], letter))
			return true;
	return false;
}

size_t command_options(const struct command_info *command, const struct option_info *ret[OPTIONS_MAX])
{
	size_t n = 0;

	assert(command->option_count + ARRAY_SIZE(common_options) <= OPTIONS_MAX);
	for (size_t i = 0; i < command->option_count; i++)
		ret[n++] = &command->options[i];
	for (size_t i = 0; i < ARRAY_SIZE(common_options); i++)
		if (has_common(command, common_options[i].letter) && option_find(command, common_options[i].letter) == &common_options[i])
			ret[n++] = &common_options[i];
	return n;
}

/* ---- help ---- */

char *option_name(const struct option_info *o)
{
	return LONG_ONLY(o->letter) ? xasprintf("--%s", o->name) : xasprintf("-%c", o->letter);
}

static void add_option(struct buf *b, const struct option_info *o, bool with_long)
{
	_cleanup_free_ char *name = option_name(o);

	buf_puts(b, name);
	if (with_long && o->name && !LONG_ONLY(o->letter))
		buf_printf(b, ", --%s", o->name);
	if (o->arg)
		buf_printf(b, " %s", o->arg);
	if (o->arg && o->repeat)
		buf_puts(b, " ...");
}

/* " {+ | node ...}" */
static void add_operands(struct buf *b, const struct operands *operands)
{
	if (!operands->what)
		return;
	buf_printf(b, " %s%s%s%s%s", operands->min == 0 ? "[" : operands->all ? "{" : "", operands->all ? OPERAND_ALL " | " : "", operands->what,
		   operands->max > 1 && !strchr(operands->what, ' ') ? " ..." : "", operands->min == 0 ? "]" : operands->all ? "}" : "");
}

static char *form_usage(const struct command_info *command, const struct form *form)
{
	struct buf b = { 0 };

	buf_printf(&b, "%s%s%s", command->name, command->lead ? " " : "", command->lead ? command->lead : "");
	for (const char *s = form->need; *s; s++) {
		buf_puts(&b, " ");
		add_option(&b, option_find(command, *s), false);
	}
	for (const char *s = form->may; *s; s++) {
		buf_puts(&b, " [");
		add_option(&b, option_find(command, *s), false);
		buf_puts(&b, "]");
	}
	add_operands(&b, &form->operands);
	return buf_take(&b);
}

static void print_option(const struct option_info *o)
{
	struct buf b = { 0 };

	add_option(&b, o, true);
	(void)printf("  %-24s %s\n", b.s, o->help);
	buf_done(&b);
}

int command_help(const struct cmdline *line)
{
	const struct command_info *command = line->command;
	const struct option_info *options[OPTIONS_MAX];
	size_t n = command_options(command, options);

	(void)printf("%s: %s\n\n", command->name, command->summary);
	for (size_t i = 0; i < command->form_count; i++) {
		const struct form *form = &command->forms[i];
		_cleanup_free_ char *usage = form_usage(command, form);

		(void)printf("%s %s\n            %s%s%s\n", i ? "      " : "usage:", usage, form->help,
			     form->run ? "" : " (not built yet)", form->privilege == PRIVILEGE_CHANGE ? " (root)" : "");
	}
	(void)printf("\n");
	for (size_t i = 0; i < n; i++)
		print_option(options[i]);
	return EXIT_OK;
}

/* ---- complaints ---- */

static const char *period(const char *text)
{
	size_t n = strlen(text);

	return n && strchr(".?!", text[n - 1]) ? "" : ".";
}

/* The prefix of messages. */
static void print_head(const struct cmdline *line, int code)
{
	(void)fflush(stdout);
	if (line->family)
		(void)fprintf(stderr, "%s:  (C%06d) ", line->family->name, 100000 + exit_number(line, code));
	else
		(void)fprintf(stderr, "%s:  ", line->command->name);
}

static int print_end(const struct cmdline *line, enum command_exit code, bool failed, const char *what, const char *reason)
{
	_cleanup_free_ char *text = line->family ? cl_words(reason) : xstrdup(reason);

	if (line->quiet)
		return (int)code;
	print_head(line, (int)code);
	(void)fprintf(stderr, failed ? "Failed to %s - %s%s\n" : "The request to %s may still take effect - %s%s\n", what, text, period(text));
	return (int)code;
}

int command_failed(const struct cmdline *line, enum command_exit code, const char *what, const char *reason)
{
	return print_end(line, code, true, what, reason);
}

int command_undecided(const struct cmdline *line, enum command_exit code, const char *what, const char *reason)
{
	return print_end(line, code, false, what, reason);
}

void command_note(const struct cmdline *line, const char *fmt, ...)
{
	va_list ap;

	print_head(line, EXIT_OK);
	va_start(ap, fmt);
	(void)vfprintf(stderr, fmt, ap);
	va_end(ap);
	(void)fputs("\n", stderr);
}

int command_usage(const struct cmdline *line, const char *fmt, ...)
{
	_cleanup_free_ char *text = NULL;
	va_list ap;

	va_start(ap, fmt);
	if (vasprintf(&text, fmt, ap) < 0)
		text = NULL;
	va_end(ap);
	print_head(line, EXIT_USAGE);
	(void)fprintf(stderr, "%s%s\n", text ? text : fmt, period(text ? text : fmt));
	if (line->form) {
		_cleanup_free_ char *usage = form_usage(line->command, line->form);

		(void)fprintf(stderr, "usage: %s\n", usage);
	}
	(void)fprintf(stderr, "%s --help lists all forms.\n", line->command->name);
	return EXIT_USAGE;
}

/* ---- which form is it? ---- */

static bool needs_met(const struct cmdline *line, const struct form *form)
{
	for (const char *s = form->need; *s; s++)
		if (!line->count[(unsigned char)*s])
			return false;
	return true;
}

/* The first option that does not belong to the form; 0: none. */
static int stranger(const struct cmdline *line, const struct form *form)
{
	for (int letter = 1; letter < 128; letter++)
		if (line->count[letter] && !is_common(line->command, form, letter) && !strchr(form->need, letter) && !strchr(form->may, letter))
			return letter;
	return 0;
}

static bool any_met(const struct cmdline *line, const struct form *form)
{
	if (!form->any)
		return true;
	for (const char *s = form->any; *s; s++)
		if (line->count[(unsigned char)*s])
			return true;
	return false;
}

static size_t needs_matched(const struct cmdline *line, const struct form *form)
{
	size_t n = 0;

	for (const char *s = form->need; *s; s++)
		n += line->count[(unsigned char)*s] != 0;
	return n;
}

/* No form matches.  Explain the error by the form that comes closest. */
static int complain(struct cmdline *line)
{
	const struct command_info *command = line->command;
	const struct form *best = NULL;
	size_t most = 0;

	if (command->form_count == 1 || line->family)   /* a subcommand without options means its first form */
		best = &command->forms[0];
	for (size_t i = 0; i < command->form_count; i++) {
		const struct form *form = &command->forms[i];
		size_t n = 2 * needs_matched(line, form) + needs_met(line, form);

		if (n > most || (n == most && best && n && stranger(line, best) && !stranger(line, form))) {
			most = n;
			best = form;
		}
	}
	line->form = best;
	if (!best)
		return command_usage(line, "The options do not say what to do");
	for (const char *s = best->need; *s; s++)
		if (!line->count[(unsigned char)*s]) {
			_cleanup_free_ char *missing = option_name(option_find(command, *s));

			return command_usage(line, "%s is missing", missing);
		}
	int extra = stranger(line, best);

	if (!extra) {
		struct buf names = { 0 };
		int r;

		for (const char *s = best->any; *s; s++) {
			_cleanup_free_ char *name = option_name(option_find(command, *s));

			buf_printf(&names, "%s%s", s == best->any ? "" : s[1] ? ", " : " or ", name);
		}
		r = command_usage(line, "%s must be given", names.s);
		buf_done(&names);
		return r;
	}
	_cleanup_free_ char *name = option_name(option_find(command, extra));

	return command_usage(line, "%s does not go with the other options", name);
}

static int check_operands(const struct cmdline *line)
{
	const struct operands *operands = &line->form->operands;

	if (line->operands.n < operands->min)
		return command_usage(line, "%s is missing%s", operands->what, operands->all ? "; \"+\" stands for all" : "");
	if (!operands->what || line->operands.n > operands->max)
		return line->operands.n == 0 ? 0 :
			command_usage(line, "\"%s\" is not expected here", line->operands.v[operands->what ? operands->max : 0]);
	if (line->operands.n > 1 && operands->all && strlist_has(&line->operands, OPERAND_ALL))
		return command_usage(line, "\"+\" stands for all, so it must be the only operand");
	return 0;
}

static int find_form(struct cmdline *line)
{
	for (size_t i = 0; i < line->command->form_count; i++) {
		const struct form *form = &line->command->forms[i];

		if (!needs_met(line, form) || stranger(line, form) || !any_met(line, form))
			continue;
		line->form = form;
		return check_operands(line);
	}
	return complain(line);
}

/* The tables call each such argument FILE or DIRECTORY.  The file "-" is standard input or output. */
static bool is_file_argument(const char *name, const struct strlist *values)
{
	for (size_t i = 0; name && i < values->n; i++)
		if (strcasestr(name, "DIR") || (strcasestr(name, "FILE") && !streq(values->v[i], "-")))
			return true;
	return false;
}

static bool names_file(const struct cmdline *line)
{
	for (size_t i = 0; i < line->order.len; i++)
		if (is_file_argument(option_find(line->command, line->order.s[i])->arg, &line->values[(int)line->order.s[i]]))
			return true;
	return is_file_argument(line->form->operands.what, &line->operands);
}

/* ---- parsing ---- */

struct getopt_tables { char letters[3 * OPTIONS_MAX + 4]; struct option longs[OPTIONS_MAX + 1]; };

static void add_row(struct getopt_tables *t, size_t *n, const struct option_info *o)
{
	assert(*n < OPTIONS_MAX);
	if (!LONG_ONLY(o->letter)) {
		char *end = t->letters + strlen(t->letters);

		*end++ = o->letter;
		if (o->arg)
			*end++ = ':';
		*end = '\0';
	}
	if (o->name)
		t->longs[(*n)++] = (struct option) { o->name, o->arg ? required_argument : no_argument, NULL, o->letter };
}

static void fill_tables(const struct command_info *command, bool with_zone_cluster, struct getopt_tables *t)
{
	size_t n = 0;

	/* Agents pass on texts from elsewhere, so an argument may begin with "-". */
	*t = (struct getopt_tables) { .letters = "+:" };
	if (!command->api)
		memmove(t->letters, t->letters + 1, strlen(t->letters));
	for (size_t i = 0; i < command->option_count; i++)
		add_row(t, &n, &command->options[i]);
	for (size_t i = 0; i < ARRAY_SIZE(common_options); i++)
		add_row(t, &n, &common_options[i]);
	if (with_zone_cluster)
		add_row(t, &n, &zone_cluster_option);
}

/* The command line with shell quoting, for the history. */
static char *line_text(int argc, char **argv)
{
	struct buf b = { 0 };

	for (int i = 0; i < argc; i++) {
		buf_puts(&b, i ? " " : "");
		template_shell_argument(&b, argv[i]);
	}
	return buf_take(&b);
}

static bool is_utf8(const char *text)
{
	json_t *s = json_string(text);

	json_decref(s);
	return s != NULL;
}

static int take_option(struct cmdline *line, int letter, const char *arg)
{
	const struct option_info *o = option_find(line->command, letter);

	if (line->count[letter] && o->arg && !o->repeat) {
		_cleanup_free_ char *name = option_name(o);

		return command_usage(line, "%s is given twice", name);
	}
	line->count[letter]++;
	buf_add(&line->order, &(char){ (char)letter }, 1);
	if (arg)
		strlist_add(&line->values[letter], arg);
	if (letter == OPT_DEADLINE && number_parse(arg, 1, INT32_MAX / 1000, &line->deadline_s) < 0)
		return command_usage(line, "--deadline takes a number of seconds from 1 on, not \"%s\"", arg);
	return 0;
}

static int parse_line(struct cmdline *line, int argc, char **argv)
{
	struct getopt_tables t;
	int letter, r = 0;

	fill_tables(line->command, line->family != NULL, &t);
	for (int i = 0; i < argc && !line->command->api; i++)
		if (!is_utf8(argv[i]))
			return command_usage(line, "Argument %d is not UTF-8 text", i);
	optind = 0;                     /* makes getopt(3) of glibc start again */
	opterr = 0;
	while (r == 0 && (letter = getopt_long(argc, argv, t.letters, t.longs, NULL)) >= 0) {
		if (letter == ':')
			return command_usage(line, "%s needs an argument", argv[optind - 1]);
		if (letter == '?' && optopt == '?' && line->family)
			return take_option(line, OPT_HELP, NULL);
		if (letter == '?')
			return optopt ? command_usage(line, "There is no option -%c", optopt)
				      : command_usage(line, "There is no option %s", argv[optind - 1]);
		if (!line->family || letter != zone_cluster_option.letter)
			r = take_option(line, letter, optarg);
		else if (!streq(optarg, "global") && !streq(optarg, "all"))
			r = command_usage(line, "-Z takes global or all, because zone clusters are not built yet");
	}
	for (; r == 0 && optind < argc; optind++)
		strlist_add(&line->operands, argv[optind]);
	return r;
}

/* Every user can see the arguments of a process.  The command line has copies of them. */
static void wipe_fence_passwords(int argc, char **argv)
{
	for (int i = 0; i < argc; i++) {
		char *secret = strstr(argv[i], "fence.") ? (char *)secret_in_command(argv[i]) : NULL;

		if (secret)
			explicit_bzero(secret, strlen(secret));
	}
}

static void cmdline_done(struct cmdline *line)
{
	for (size_t i = 0; i < ARRAY_SIZE(line->values); i++)
		strlist_done(&line->values[i]);
	strlist_done(&line->operands);
	buf_done(&line->order);
	free(line->text);
}

/* No handler needs the name of the cluster, so none would notice a wrong one. */
static int check_cluster_name(const struct cmdline *line)
{
	struct view view = { 0 };
	int r;

	if (cmdline_all(line) || !streq(line->form->operands.what, OPERAND_CLUSTER))
		return EXIT_OK;
	_cleanup_free_ char *what = xasprintf("find cluster %s", line->operands.v[0]);

	r = view_read(line, false, &view);
	if (r == EXIT_OK && !streq(line->operands.v[0], view.status->cluster))
		r = command_failed(line, EXIT_NO_OBJECT, what, "this node belongs to another cluster");
	view_done(&view);
	return r;
}

static bool has_option(const struct command_info *command, const char *name)
{
	for (size_t i = 0; i < command->option_count; i++)
		if (command->options[i].name && streq(command->options[i].name, name))
			return true;
	return false;
}

/* text_argc, text_argv: the whole line for the history, with the subcommand as its second word. */
static int line_run(struct cmdline *line, int argc, char **argv, int text_argc, char **text_argv)
{
	_cleanup_(batch_done) struct batch batch = { 0 };
	struct simulate *simulate = NULL;
	int r;

	if (getenv(ENV_LACKS_OPTION))
		return has_option(line->command, getenv(ENV_LACKS_OPTION)) ? EXIT_USAGE : EXIT_OK;
	if (line->command->api)
		line->form = &line->command->forms[0];
	r = parse_line(line, argc, argv);
	if (r)
		return r;
	if (cmdline_has(line, OPT_HELP))
		return command_help(line);
	r = find_form(line);
	if (r)
		return r;
	if (cmdline_has(line, OPT_JSON) && (strchr(line->form->may, OPT_DRY_RUN) ? !cmdline_has(line, OPT_DRY_RUN)
									       : line->form->plans && !cmdline_has(line, '5')))
		return command_usage(line, "--json needs --dry-run");
	if (!line->form->run)
		return command_failed(line, EXIT_REFUSED, line->form->help, line->form->later);
	if (getenv(ENV_NO_FILES) && names_file(line))
		return command_failed(line, EXIT_PERMISSION, "use a file", "the manager does not allow that; run the command in a shell on a node");
	line->deadline_ms = clock_ms(CLOCK_MONOTONIC) + (uint64_t)line->deadline_s * 1000;
	line->text = line_text(text_argc, text_argv);
	wipe_fence_passwords(argc, argv);
	line->run = (int64_t)clock_ns(CLOCK_REALTIME);
	line->simulate = &simulate;
	batch.is_open = line->form->as_one && !line->batch && !cmdline_has(line, OPT_DRY_RUN);
	line->batch = line->batch ?: &batch;
	r = check_cluster_name(line);
	if (r == EXIT_OK)
		r = line->form->run(line);
	if (line->form->as_one && batch.is_open) {
		int sent = batch_run(line);

		r = r ?: sent;
	}
	simulate_settle(simulate);
	if (cmdline_has(line, OPT_DRY_RUN) && (simulate || r == EXIT_OK))
		(cmdline_has(line, OPT_JSON) ? simulate_print_json : simulate_print)(simulate);
	simulate_free(simulate);
	if (fflush(stdout) != 0 && r == EXIT_OK)
		return command_failed(line, EXIT_IO, "write the output", strerror(errno));
	return client_end_stale(line, r);
}

int command_main(const struct command_info *command, int argc, char **argv)
{
	_cleanup_(cmdline_done) struct cmdline line = { .command = command, .deadline_s = DEADLINE_DEFAULT_S };

	int words = command->lead ? 1 : 0;

	assert(argc > words);
	line.lead = command->lead ? argv[1] : NULL;
	return exit_number(&line, line_run(&line, argc - words, argv + words, argc, argv));
}

/* ---- families ---- */

const char *command_subword(const struct command_family *family, const struct command_info *command)
{
	return command->name + strlen(family->name) + 1;
}

static int family_usage(const struct command_family *family, FILE *to)
{
	(void)fprintf(to, "usage: %s SUBCOMMAND [OPTION ...] [OPERAND ...]\n", family->name);
	for (size_t i = 0; family->plain && i < family->plain->form_count; i++) {
		_cleanup_free_ char *usage = form_usage(family->plain, &family->plain->forms[i]);

		(void)fprintf(to, "       %s\n", usage);
	}
	(void)fprintf(to, "\n");
	for (size_t i = 0; i < family->command_count; i++) {
		const char *word = command_subword(family, &family->commands[i]);

		/* Two blanks end a subcommand of two words. */
		(void)fprintf(to, strchr(word, ' ') ? "  %-15s  %s\n" : "  %-16s %s\n", word, family->commands[i].summary);
	}
	for (size_t i = 0; i < family->unbuilt_count; i++)
		(void)fprintf(to, "  %-16s (not built yet)\n", family->unbuilt[i].word);
	(void)fprintf(to, "\n%s SUBCOMMAND --help tells more.\n", family->name);
	return to == stdout ? EXIT_OK : EXIT_USAGE;
}

/* Prints the usage of each subcommand that begins with this word, such as "cluster service".  False: there is none.  to may be NULL. */
static bool group_usage(const struct command_family *family, const char *word, FILE *to)
{
	const char *head = "usage:";
	size_t n = strlen(word);

	for (size_t i = 0; i < family->command_count; i++) {
		const struct command_info *command = &family->commands[i];
		const char *subword = command_subword(family, command);

		for (size_t k = 0; k < command->form_count && strncmp(subword, word, n) == 0 && subword[n] == ' '; k++) {
			_cleanup_free_ char *usage = form_usage(command, &command->forms[k]);

			if (to)
				(void)fprintf(to, "%6s %s\n            %s\n", head, usage, command->forms[k].help);
			head = "";
		}
	}
	return !*head;
}

static int unknown_subcommand(const struct command_family *family, struct cmdline *line, const char *word)
{
	_cleanup_free_ char *what = xasprintf("%s %s", family->name, word);
	struct command_info none = { .name = family->name };

	line->command = &none;
	for (size_t i = 0; i < family->unbuilt_count; i++)
		if (streq(word, family->unbuilt[i].word)) {
			_cleanup_free_ char *doing = xasprintf("run %s", what);

			return command_failed(line, EXIT_REFUSED, doing, family->unbuilt[i].later);
		}
	print_head(line, EXIT_USAGE);
	(void)fprintf(stderr, "There is no subcommand \"%s\".\n", word);
	return family_usage(family, stderr);
}

static bool asks_for_help(const char *word) { return streq(word, "--help") || streq(word, "-?") || streq(word, "help"); }

const struct command_info *family_find(const struct command_family *family, int argc, char **argv)
{
	_cleanup_free_ char *two_words = xasprintf("%s %s", argv[1], argc > 2 ? argv[2] : "");

	for (size_t i = 0; i < family->command_count; i++) {
		const char *subword = command_subword(family, &family->commands[i]);

		if (streq(subword, argv[1]) || streq(subword, two_words))
			return &family->commands[i];
	}
	return NULL;
}

int family_main(const struct command_family *family, int argc, char **argv) { return family_collect(family, argc, argv, NULL); }

int family_collect(const struct command_family *family, int argc, char **argv, struct batch *batch)
{
	_cleanup_(cmdline_done) struct cmdline line = { .family = family, .deadline_s = DEADLINE_DEFAULT_S, .batch = batch };
	const char *word = argc < 2 ? NULL : argv[1];
	_cleanup_free_ char *two_words = argc > 2 ? xasprintf("%s %s", argv[1], argv[2]) : NULL;        /* "service add" */

	if (!word)
		return exit_number(&line, family_usage(family, stderr));
	if (asks_for_help(word))
		return family_usage(family, stdout);
	if (argc == 2 && (streq(word, "-V") || streq(word, "--version"))) {
		(void)printf("%s %s\n", family->name, PARHELION_VERSION);
		return EXIT_OK;
	}
	if (*word == '-' && family->plain)
		return command_main(family->plain, argc, argv);
	line.command = family_find(family, argc, argv);
	if (line.command) {
		int words = streq(word, command_subword(family, line.command)) ? 1 : 2;

		return exit_number(&line, line_run(&line, argc - words, argv + words, argc, argv));
	}
	if (argc > 2 && !asks_for_help(argv[2]) && group_usage(family, word, NULL))
		(void)fprintf(stderr, "%s:  There is no subcommand \"%s\".\n", family->name, two_words);
	if (group_usage(family, word, argc > 2 && asks_for_help(argv[2]) ? stdout : stderr))
		return exit_number(&line, argc > 2 && asks_for_help(argv[2]) ? EXIT_OK : EXIT_USAGE);
	return exit_number(&line, unknown_subcommand(family, &line, word));
}

/* ---- reading ---- */

bool cmdline_has(const struct cmdline *line, char letter)
{
	return line->count[(unsigned char)letter] != 0;
}

const char *cmdline_get(const struct cmdline *line, char letter)
{
	const struct strlist *values = &line->values[(unsigned char)letter];

	return values->n ? values->v[0] : NULL;
}

int cmdline_list(const struct cmdline *line, char letter, struct strlist *ret)
{
	const char *text = cmdline_get(line, letter);

	strlist_split_list(ret, text ? text : "");
	for (size_t i = 0; i < ret->n; i++)
		if (!*ret->v[i]) {
			_cleanup_free_ char *name = option_name(option_find(line->command, letter) ?: &(struct option_info) { .letter = letter });

			(void)command_usage(line, "%s \"%s\": a name is empty", name, text);
			return -EINVAL;
		}
	return 0;
}

bool cmdline_all(const struct cmdline *line)
{
	return !line->operands.n || streq(line->operands.v[0], OPERAND_ALL);
}
