#include "cmd/groups/steps.h"

#include <stdio.h>

#include "cmd/cmd.h"
#include "cmd/common/dialogue.h"
#include "cmd/forecast/simulate.h"

int steps_rehearse(const struct cmdline *line) { return cmdline_has(line, '5') ? simulate_new_at_level(line, line->simulate) : EXIT_OK; }

int step_run(const struct cmdline *line, struct strlist *words)
{
	int code = 0;

	(void)printf("  ");
	dialogue_print(stdout, words);
	(void)fflush(stdout);           /* a refusal on stderr follows its step */
	if (!cmdline_has(line, '5'))
		code = dialogue_run(words);
	else if (*line->simulate)
		code = family_rehearse(command_find(words->v[0])->family, (int)words->n, words->v, line->simulate);
	strlist_done(words);
	return code;
}

bool steps_use_node(const struct cmdline *line, const char *node)
{
	return !cmdline_has(line, 'n') || text_has_word(cmdline_get(line, 'n'), ", \t", node);
}

void step_words(struct strlist *words, const char *text) { strlist_split(words, text, " "); }

int step_on(const struct cmdline *line, const char *command, const char *name)
{
	struct strlist words = { 0 };

	step_words(&words, command);
	strlist_add(&words, name);
	return step_run(line, &words);
}

void step_property(struct strlist *words, const char *name, const char *value)
{
	strlist_add(words, "-p");
	strlist_take(words, xasprintf("%s=%s", name, value));
}
