#include "cmd/groups/steps.h"

#include <stdio.h>

#include "cmd/cmd.h"
#include "cmd/common/dialogue.h"
#include "cmd/groups/removal.h"
#include "cmd/services/service.h"

void steps_begin(const struct cmdline *line)
{
	line->batch->is_open = line->batch->is_printed = true;
}

static void print_step(const struct cmdline *line, const struct strlist *words)
{
	if (cmdline_has(line, OPT_JSON) || line->batch->is_trial)
		return;
	(void)printf("  ");
	dialogue_print(stdout, words);
}

void step_print(const struct cmdline *line, const char *command, const char *names)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };

	step_words(&words, command);
	step_words(&words, names);
	print_step(line, &words);
}

int step_run(const struct cmdline *line, struct strlist *words)
{
	int code = 0;

	print_step(line, words);
	if (line->batch->is_open)
		code = family_collect(command_find(words->v[0])->family, (int)words->n, words->v, line->batch);
	else if (!cmdline_has(line, OPT_SHOW_ONLY))
		code = dialogue_run(words);
	strlist_done(words);
	return code;
}

int step_in_time(const struct cmdline *line, struct strlist *words)
{
	if (cmdline_has(line, OPT_DEADLINE))
		strlist_take(words, xasprintf("--deadline=%d", client_time_left(line) / 1000 + 1));
	return step_run(line, words);
}

void step_online(const struct cmdline *line, const char *group)
{
	step_print(line, "clresourcegroup online -eM", group);
	step_start_group(line, group);
}

void step_manage(const struct cmdline *line, const char *group)
{
	step_print(line, "clresourcegroup manage", group);
	requests_add(&line->batch->steps, ju_pack("{ss,ss}", "op", "group_manage", "rg", group), "manage resource group %s", group);
}

void step_start_group(const struct cmdline *line, const char *group)
{
	requests_add(&line->batch->steps, ju_pack("{ss,ss}", "op", "group_manage", "rg", group), "bring online resource group %s", group);
	strlist_add(&line->batch->start, group);
}

int steps_end(const struct cmdline *line, int code)
{
	if (code && !cmdline_has(line, OPT_SHOW_ONLY))
		(void)fputs("Nothing was changed.\n", stderr);
	return code ? EXIT_NUMBER + code : change_submit_batch(line);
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

int step_register(const struct cmdline *line, const struct objects *objects, const char *type)
{
	return types_fitting(objects, type) ? 0 : step_on(line, "clresourcetype register", type);
}

void step_property(struct strlist *words, const char *name, const char *value)
{
	strlist_add(words, "-p");
	strlist_take(words, xasprintf("%s=%s", name, value));
}

static void name_groups(const struct cmdline *line, const struct objects *objects, const char *const *names, struct group_config_list *ret)
{
	for (; *names; names++) {
		if (!**names)
			continue;
		step_print(line, "clresourcegroup delete -F", *names);
		LIST_ADD(*ret, group_config(objects, *names));
		service_warn_of_users(line, objects, group_config(objects, *names));
	}
	steps_begin(line);
}

int steps_delete_groups(const struct cmdline *line, const struct objects *objects, const char *const *names)
{
	_cleanup_list_ struct group_config_list groups = { 0 };

	name_groups(line, objects, names, &groups);
	return groups_remove_forced(line, objects, &groups);
}

void steps_collect_deletion(const struct cmdline *line, const struct objects *objects, const char *const *names)
{
	_cleanup_list_ struct group_config_list groups = { 0 };

	name_groups(line, objects, names, &groups);
	removal_collect(line, objects, &groups, &(struct strlist) { 0 });
}

void step_drain(struct strlist *words)
{
	step_property(words, "Drain_timeout", USUAL_DRAIN_S);
}
