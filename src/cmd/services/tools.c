/* cluster service reload, and cluster service log. */
#include <stdio.h>
#include <time.h>

#include "base/plain.h"
#include "base/stamp.h"
#include "cmd/cluster/cluster.h"
#include "cmd/groups/resource_tool.h"
#include "cmd/services/service.h"

/* A service is the resource of that name. */
static int read_service(const struct cmdline *line, const char *what, struct objects *objects,
			const struct resource_status **ret)
{
	int r = objects_read(line, objects) ?: client_need_current(line, what, objects->status);

	if (r != EXIT_OK)
		return r;
	*ret = resource_status(objects, line->operands.v[0]);
	if (!(*ret)->json)
		return command_failed(line, EXIT_NO_OBJECT, what,
				      "there is no resource of this name; clresource list shows them");
	return EXIT_OK;
}

/* ---- reload ---- */

static int report_reload(const struct cmdline *line, const char *node, const struct tool_result *result)
{
	_cleanup_free_ char *what = xasprintf("reload service %s on %s", line->operands.v[0], node);
	_cleanup_free_ char *said = tool_result_text(result);

	if (!result || !result->ok)
		return command_failed(line, EXIT_METHOD, what, said);
	if (cmdline_has(line, 'v'))
		(void)printf("%s: %s\n", node, said);
	return EXIT_OK;
}

int cluster_service_reload(const struct cmdline *line)
{
	_cleanup_free_ char *what = xasprintf("reload service %s", line->operands.v[0]);
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_shape_ const struct request_reply *reply = NULL;
	const struct resource_status *service;
	bool local = cmdline_has(line, OPT_LOCAL);
	int r = read_service(line, what, &objects, &service), first = EXIT_OK;

	if (r != EXIT_OK)
		return r;
	FOR_ALL(on, service->nodes)
		if (resource_runs_on(on) && (!local || streq(on->node, objects.status->self)))
			strlist_add(&nodes, on->node);
	if (!nodes.n)
		return local ? EXIT_OK
			     : command_failed(line, EXIT_STATE, what,
					      "it runs on no node; it reads its files when it starts");
	r = resource_tool_run(line, &(struct tool_call){ service->name, "reload", NULL, &nodes, what },
			      &reply);
	for (size_t i = 0; i < nodes.n && r == EXIT_OK; i++) {
		int one = report_reload(line, nodes.v[i], FIND(reply->tool_output, node, nodes.v[i]));

		first = first ?: one;
	}
	return r ?: first;
}

/* ---- log ---- */

struct log_line {
	int64_t at_us; /* 0: unknown */
	const char *node;
	char *text;
	size_t place;
};
struct log {
	struct log_line *v;
	size_t n;
};

/* A line without a time has that of the line before. */
static void add_lines(struct log *log, const struct tool_result *result)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	struct log_line entry = { .node = result->node };

	strlist_split(&lines, result->output, "\n");
	log->v = xrealloc(log->v, (log->n + lines.n + 1) * sizeof entry);
	for (size_t i = 0; i < lines.n && (*lines.v[i] || i + 1 < lines.n); i++) {
		char *text = (char *)(stamp_read(lines.v[i], &entry.at_us) ?: lines.v[i]);

		if (text_ends_with(text, "\r"))
			text[strlen(text) - 1] = '\0';
		for (char *tab = text; (tab = strchr(tab, '\t'));)
			*tab = ' ';
		entry.text = plain_text(text);
		entry.place = log->n;
		log->v[log->n++] = entry;
	}
}

static int by_time(const void *a, const void *b)
{
	const struct log_line *x = a, *y = b;

	return (x->at_us != y->at_us ? x->at_us < y->at_us : x->place < y->place) ? -1 : 1;
}

static void print_line(const struct log_line *entry)
{
	char when[32] = "";
	struct tm tm = { 0 };

	if (entry->at_us)
		(void)strftime(when, sizeof when, "%F %T ",
			       localtime_r(&(time_t){ entry->at_us / 1000000 }, &tm));
	(void)printf("%s%s %s\n", when, entry->node, entry->text);
}

static int print_log(const struct cmdline *line, const struct strlist *nodes,
		     const struct request_reply *reply, size_t lines)
{
	struct log log = { 0 };
	size_t answers = 0;

	FOR_ALL(node, *nodes) {
		const struct tool_result *result = FIND(reply->tool_output, node, node);
		_cleanup_free_ char *why = plain_text(result ? result->output : "it is no member now");

		if (result && result->ok)
			add_lines(&log, result);
		else
			command_note(line, "The output on %s is missing: %s", node, why);
		answers += result && result->ok;
	}
	if (log.n)
		qsort(log.v, log.n, sizeof *log.v, by_time);
	else if (answers)
		command_note(line, "No output of the service was kept");
	for (size_t i = 0; i < log.n; i++) {
		if (i + lines >= log.n)
			print_line(&log.v[i]);
		free(log.v[i].text);
	}
	free(log.v);
	return answers ? EXIT_OK : EXIT_STATE;
}

int cluster_service_log(const struct cmdline *line)
{
	_cleanup_free_ char *what = xasprintf("read the output of service %s", line->operands.v[0]);
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_shape_ const struct request_reply *reply = NULL;
	const struct resource_status *service;
	int lines, r = log_lines_wanted(line, &lines) ?: read_service(line, what, &objects, &service);

	if (r == EXIT_OK)
		r = nodes_given(line, &objects, 'n', &nodes);
	if (r != EXIT_OK)
		return r;
	if (!nodes.n)
		FOR_ALL(on, service->nodes)
			strlist_add(&nodes, on->node);
	r = resource_tool_run(line, &(struct tool_call){ service->name, "output", NULL, &nodes, what },
			      &reply);
	return r ?: print_log(line, &nodes, reply, (size_t)lines);
}
