/* scdsbuilder: asks two screens of questions on the terminal, then prints and runs the resulting commands.  Answers are taken literally, without
 * shell syntax; an empty line selects the answer in brackets. */
#include <errno.h>
#include <stdio.h>

#include "base/json.h"
#include "cmd/agents/builder.h"
#include "cmd/cmd.h"
#include "cmd/common/dialogue.h"
#include "cmd/common/options.h"
#include "cmd/common/print.h"

/* ---- questions ---- */

/* Reads an answer; NULL: end of input. */
static char *ask_question(const char *question, const char *otherwise)
{
	_cleanup_free_ char *prompt = xasprintf("%s [%s]: ", question, otherwise), *line = dialogue_ask(prompt);

	if (!line)
		return NULL;
	return streq(line, "-") ? xstrdup("") : xstrdup(*line ? line : otherwise);
}

/* Asks until the setting accepts the answer.  -ECANCELED: end of input. */
static int ask_setting(struct agent *agent, enum setting setting, const char *question)
{
	for (;;) {
		_cleanup_free_ char *answer = ask_question(question, agent->values[setting]);
		struct err err = { 0 };

		if (!answer)
			return -ECANCELED;
		if (agent_set(agent, setting, answer, &err) == 0)
			return 0;
		(void)printf("  %s.\n", err.text);
	}
}

/* Asks for one of several letters, the first is the default.  '\0': end of input. */
static char ask_letter(const char *question, const char *letters)
{
	for (;;) {
		char first[2] = { letters[0], '\0' };
		_cleanup_free_ char *answer = ask_question(question, first);

		if (!answer)
			return '\0';
		if (strlen(answer) == 1 && strchr(letters, *answer))
			return *answer;
		(void)printf("  Answer with one of: %s.\n", letters);
	}
}

/* ---- commands ---- */

static void add(struct strlist *words, const char *option, const char *value)
{
	strlist_add(words, option);
	if (value)
		strlist_add(words, value);
}

/* Its exit code. */
static int run_words(const struct strlist *words)
{
	(void)printf("\n+ ");
	dialogue_print(stdout, words);
	return dialogue_run(words);
}

static int run_scdscreate(const struct agent *agent, const char *dir)
{
	_cleanup_(strlist_done) struct strlist l = { 0 };

	add(&l, "scdscreate", NULL);
	add(&l, "-V", agent->values[SET_VENDOR]);
	add(&l, "-T", agent->values[SET_NAME]);
	add(&l, "-n", agent->values[SET_VERSION]);
	add(&l, "-d", dir);
	if (agent_is(agent, SET_NETAWARE, "FALSE"))
		add(&l, "-a", NULL);
	if (agent_is(agent, SET_SCALABLE, "TRUE"))
		add(&l, "-s", NULL);
	if (!agent_is(agent, SET_LANG, "C"))
		add(&l, agent_is(agent, SET_LANG, "ksh") ? "-k" : "-g", NULL);
	return run_words(&l);
}

/* The second screen: questions and their options of scdsconfig. */
static const struct { enum setting setting; const char *question, *option; } fields[] = {
	{ SET_START,            "Start command, or a file with start commands",     "-s" },
	{ SET_START_TIMEOUT,    "  Time-out (seconds)",                 "-u" },
	{ SET_STOP,             "Stop command (- for signals)",         "-t" },
	{ SET_STOP_TIMEOUT,     "  Time-out (seconds)",                 "-v" },
	{ SET_VALIDATE,         "Validate command (- for none)",        "-e" },
	{ SET_VALIDATE_TIMEOUT, "  Time-out (seconds)",                 "-y" },
	{ SET_PROBE,            "Probe command (- for the default probe)", "-m" },
	{ SET_PROBE_TIMEOUT,    "  Time-out (seconds)",                 "-n" },
};

static int run_scdsconfig(const struct agent *agent)
{
	_cleanup_(strlist_done) struct strlist l = { 0 };

	add(&l, "scdsconfig", NULL);
	for (size_t i = 0; i < ARRAY_SIZE(fields); i++)
		add(&l, fields[i].option, agent->values[fields[i].setting]);
	add(&l, "-d", agent->dir);
	return run_words(&l);
}

/* ---- screens ---- */

enum next { NEXT, AGAIN, PREVIOUS, CANCEL };      /* AGAIN: a command failed and has printed an error */

/* The settings of an existing agent become the defaults; a new name clones them. */
static void offer_load(struct agent *agent, const char *dir)
{
	struct agent there;
	struct err err = { 0 };

	agent_init(&there);
	if (agent_load(&there, dir, &err) == 0) {
		(void)printf("  %s: the settings of %s.%s are in brackets.\n", there.dir, there.values[SET_VENDOR], there.values[SET_NAME]);
		agent_done(agent);
		*agent = there;
		return;
	}
	agent_done(&there);
}

static enum next create_screen(struct agent *agent, char **dir)
{
	static const struct { char letter; const char *lang; } languages[] = { { 'C', "C" }, { 'k', "ksh" }, { 'g', "gds" } };
	_cleanup_free_ char *load = NULL;
	char letter;

	(void)printf("\n---- Create ----\n\n");
	load = ask_question("Load the settings of an agent in this directory (- for none)", *dir);
	if (!load)
		return CANCEL;
	if (*load)
		offer_load(agent, load);
	if (ask_setting(agent, SET_VENDOR, "Vendor name") < 0 || ask_setting(agent, SET_NAME, "Application name") < 0 ||
	    ask_setting(agent, SET_VERSION, "RT version") < 0)
		return CANCEL;
	free(*dir);
	*dir = ask_question("Working directory", ".");
	if (!*dir)
		return CANCEL;
	letter = ask_letter("Failover or scalable (f, s)", agent_is(agent, SET_SCALABLE, "TRUE") ? "sf" : "fs");
	if (!letter || agent_set(agent, SET_SCALABLE, letter == 's' ? "TRUE" : "FALSE", NULL) < 0)
		return CANCEL;
	letter = ask_letter("Network aware (y, n)", agent_is(agent, SET_NETAWARE, "TRUE") ? "yn" : "ny");
	if (!letter || agent_set(agent, SET_NETAWARE, letter == 'y' ? "TRUE" : "FALSE", NULL) < 0)
		return CANCEL;
	letter = ask_letter("C, ksh or GDS (C, k, g)", agent_is(agent, SET_LANG, "C") ? "Ckg" : agent_is(agent, SET_LANG, "ksh") ? "kCg" : "gCk");
	if (!letter)
		return CANCEL;
	for (size_t i = 0; i < ARRAY_SIZE(languages); i++)
		if (languages[i].letter == letter && agent_set(agent, SET_LANG, languages[i].lang, NULL) < 0)
			return CANCEL;
	letter = ask_letter("\nCreate or cancel (c, x)", "cx");
	if (letter != 'c')
		return CANCEL;
	return run_scdscreate(agent, *dir) == 0 ? NEXT : AGAIN;
}

static enum next configure_screen(struct agent *agent, const char *dir)
{
	struct err err = { 0 };
	char letter;

	(void)printf("\n---- Configure ----\n\n");
	if (agent_place(agent, dir, &err) < 0) {
		(void)printf("  %s.\n", err.text);
		return PREVIOUS;
	}
	for (size_t i = 0; i < ARRAY_SIZE(fields); i++)
		if (ask_setting(agent, fields[i].setting, fields[i].question) < 0)
			return CANCEL;
	letter = ask_letter("\nConfigure, previous screen, or cancel (c, p, x)", "cpx");
	if (letter != 'c')
		return letter == 'p' ? PREVIOUS : CANCEL;
	return run_scdsconfig(agent) == 0 ? NEXT : AGAIN;
}

static int run_builder(const struct cmdline *line)
{
	_cleanup_free_ char *dir = xstrdup(".");
	_cleanup_(agent_done) struct agent agent;
	bool created = false;

	agent_init(&agent);
	dialogue_begin();
	(void)printf("Agent Builder.  An empty line selects the value in brackets, - means none, Ctrl-D cancels.\n");
	for (;;) {
		enum next next = created ? configure_screen(&agent, dir) : create_screen(&agent, &dir);

		if (next == CANCEL)
			return command_failed(line, EXIT_REFUSED, created ? "configure the agent" : "create an agent", "cancelled");
		if (next == NEXT && created)
			return EXIT_OK;
		if (next != AGAIN)
			created = next == NEXT;
	}
}

/* ---- all answers at once, for scripts and for the form of the manager ---- */

static const struct form_field { enum setting setting; const char *label, *help; bool required; const char *choices[4]; } form_fields[] = {
	{ SET_VENDOR,   "Vendor name",      "Prefix of the type and of the package, such as ACME.", true },
	{ SET_NAME,     "Application name", "Vendor and name together have at most 9 characters.", true },
	{ SET_VERSION,  "RT version",       "Version of the resource type." },
	{ SET_SCALABLE, "Scalable",         "The application can run on several nodes at the same time.", .choices = { "FALSE", "TRUE" } },
	{ SET_NETAWARE, "Network aware",    "Clients reach the application by an address of the cluster.", .choices = { "TRUE", "FALSE" } },
	{ SET_LANG,     "Language",         "C needs a compiler. ksh makes shell scripts. gds uses SUNW.gds.", .choices = { "C", "ksh", "gds" } },
	{ SET_START,            "Start command",     "Starts the application.", true },
	{ SET_START_TIMEOUT,    "Start time-out",    "In seconds." },
	{ SET_STOP,             "Stop command",      "Returns when the application has stopped. Empty: signals stop it." },
	{ SET_STOP_TIMEOUT,     "Stop time-out",     "In seconds." },
	{ SET_VALIDATE,         "Validate command",  "Checks the configuration, and exits with 0 if it is correct. A full path." },
	{ SET_VALIDATE_TIMEOUT, "Validate time-out", "In seconds." },
	{ SET_PROBE,            "Probe command",     "Exit code 0: healthy, 100: dead, 201: fail over. Empty: the probe connects to the ports." },
	{ SET_PROBE_TIMEOUT,    "Probe time-out",    "In seconds." },
};

static int print_fields(const struct cmdline *line)
{
	_cleanup_json_ json_t *items = json_array(), *form = ju_pack("{sO}", "fields", items);
	_cleanup_(agent_done) struct agent agent;

	agent_init(&agent);
	for (const struct form_field *f = form_fields; f < form_fields + ARRAY_SIZE(form_fields); f++) {
		json_t *choices = f->choices[0] ? json_array() : NULL;

		for (const char *const *choice = f->choices; *choice; choice++)
			ju_push(choices, ju_string(*choice));
		ju_push(items, ju_pack("{ss,ss,ss,ss,sb,so*}", "name", agent_key(f->setting), "label", f->label, "help", f->help,
				       "default", agent.values[f->setting], "required", f->required, "choices", choices));
	}
	print_json(form);
	return EXIT_OK;
}

static int take_answer(struct agent *agent, const char *pair, struct err *err)
{
	for (const struct form_field *f = form_fields; f < form_fields + ARRAY_SIZE(form_fields); f++) {
		size_t length = strlen(agent_key(f->setting));

		if (strncmp(pair, agent_key(f->setting), length) == 0 && pair[length] == '=')
			return agent_set(agent, f->setting, pair + length + 1, err) < 0 ? err_prefix(err, -EINVAL, "%s", f->label) : 0;
	}
	return err_set(err, -EINVAL, "\"%s\" is not NAME=VALUE with a name that scdsbuilder --json lists", pair);
}

static int run_with_answers(const struct cmdline *line)
{
	_cleanup_(agent_done) struct agent agent;
	struct err err = { 0 };
	int r = 0;

	agent_init(&agent);
	for (size_t i = 0; r == 0 && i < line->values['p'].n; i++)
		r = take_answer(&agent, line->values['p'].v[i], &err);
	for (const struct form_field *f = form_fields; r == 0 && f < form_fields + ARRAY_SIZE(form_fields); f++)
		if (f->required && agent_is(&agent, f->setting, ""))
			r = err_set(&err, -EINVAL, "%s (%s) is missing", f->label, agent_key(f->setting));
	if (r < 0 || agent_place(&agent, ".", &err) < 0)
		return command_failed(line, EXIT_USAGE, "create an agent", err.text);
	return run_scdscreate(&agent, ".") == 0 && run_scdsconfig(&agent) == 0 ? EXIT_OK : EXIT_REFUSED;
}

static const struct option_info options[] = {
	{ 'p', NULL, "NAME=VALUE", "the answer to a question", true },
	{ OPT_JSON, "json", NULL,  "list the questions with their names" },
};
static const struct form forms[] = {
	{ "", "", .help = "create, configure and build an agent interactively", .run = run_builder },
	{ "p", "", .help = "the same without questions, in the current directory", .run = run_with_answers },
	{ "2", "", .help = "list the questions as JSON", .run = print_fields },
};
const struct command_info scdsbuilder_command = {
	"scdsbuilder", "create an agent interactively", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms), .local = true
};
