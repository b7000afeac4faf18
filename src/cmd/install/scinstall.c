/* scinstall without options: asks what "cluster create --nodes" or "clnode add" needs, shows the plan, and
 * runs the command. */
#include <stdio.h>

#include "base/paths.h"
#include "cmd/common/dialogue.h"
#include "cmd/install/commands.h"

/* Returns the words of the answer, joined by commas; caller frees.  NULL: the input has ended.
 * preset NULL: the question is repeated until it has an answer. */
static char *ask(const char *question, const char *preset)
{
	_cleanup_free_ char *prompt =
		preset && *preset ? xasprintf("%s [%s]: ", question, preset) : xasprintf("%s: ", question);

	for (;;) {
		_cleanup_(strlist_done) struct strlist parts = { 0 }, words = { 0 };
		_cleanup_free_ char *answer = dialogue_ask(prompt);

		if (!answer)
			return NULL;
		strlist_split(&parts, answer, ", \t\r");
		for (size_t i = 0; i < parts.n; i++)
			if (*parts.v[i])
				strlist_add(&words, parts.v[i]);
		if (words.n)
			return strlist_join(&words, ",");
		if (preset)
			return xstrdup(preset);
	}
}

struct question {
	const char *text, *preset, *option; /* option NULL: the answer is the operand */
};

#define ASK_UNITS                                                                                          \
	{                                                                                                  \
		"Systemd units to disable because the cluster will run them, such as nginx (empty: none)", \
			"", "--disable"                                                                    \
	}

static const struct question create_questions[] = {
	{ "Names of all machines", NULL, "--nodes" },
	{ "Networks of the interconnect, such as 10.1.0.0/24 (empty: find them)", "", "--networks" },
	ASK_UNITS,
	{ "Name of the cluster", CLUSTER_NAME_DEFAULT, NULL },
	{ NULL },
};
static const struct question add_questions[] = {
	ASK_UNITS,
	{ "Name of the new machine", NULL, NULL },
	{ NULL },
};

static bool ask_all(const struct question *questions, struct strlist *words)
{
	for (const struct question *q = questions; q->text; q++) {
		_cleanup_free_ char *answer = ask(q->text, q->preset);

		if (!answer)
			return false;
		if (*answer && (q->option || *answer == '-'))
			strlist_add(words, q->option ? q->option : "--");
		if (*answer)
			strlist_add(words, answer);
	}
	return true;
}

static int run(bool adding, bool plan, const struct strlist *arguments)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };

	strlist_split(&words, adding ? "clnode add" : "cluster create", " ");
	if (plan)
		strlist_add(&words, "--dry-run");
	for (size_t i = 0; i < arguments->n; i++)
		strlist_add(&words, arguments->v[i]);
	(void)printf("\n");
	dialogue_print(stdout, &words);
	return dialogue_run(&words) == 0 ? EXIT_OK : EXIT_REFUSED;
}

int scinstall_dialogue(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist arguments = { 0 };
	bool adding = access(path_state("/etc/cluster/nodeid"), F_OK) == 0;
	const char *what = adding ? "add a node" : "create the cluster";
	_cleanup_free_ char *answer = NULL;

	dialogue_begin();
	(void)printf("%s\nEach machine needs the packages of Parhelion, and must let you in by ssh.\n"
		     "Nothing is changed before you have seen the plan.\n\n",
		     adding ? "This machine is a node of a cluster. This dialogue adds another machine to it."
			    : "This dialogue creates a cluster.");
	if (!ask_all(adding ? add_questions : create_questions, &arguments))
		return command_failed(line, EXIT_REFUSED, what, "the input has ended; nothing was changed");
	if (run(adding, true, &arguments) != EXIT_OK)
		return EXIT_REFUSED;
	answer = ask("\nGo ahead? (yes/no)", "no");
	if (!answer || !(strieq(answer, "yes") || strieq(answer, "y")))
		return command_failed(line, EXIT_REFUSED, what,
				      "the answer was not yes; nothing was changed");
	return run(adding, false, &arguments);
}
