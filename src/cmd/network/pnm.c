/* pnmset, pnmstat, pnmptor, pnmrtop: the public networks of a node.  Names and output are those of Sun Cluster 3.0. */
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <time.h>

#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "cmd/cmd.h"
#include "cmd/common/client.h"
#include "cmd/common/dialogue.h"
#include "network/pnm/config.h"

#define INTERFACE "org.parhelion.Cluster."
#define FILE_MAX  65536

/* ---- reading ---- */

static int read_adapters(const struct cmdline *line, const struct status_reply **ret)
{
	return CLIENT_READ(line, "read the state of the public networks", "Status", NULL, status_reply, ret);
}

static bool is_in(const struct adapter_status *v, const char *node, const char *group)
{
	return streq(v->node, node) && (!group || streq(v->nafo, group));
}

static void print_group(const struct adapter_status_list *adapters, const char *node, const char *group, const char *status, int64_t moved)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *time_text = moved ? xasprintf("%lld", (long long)(time(NULL) - moved / 1000)) : xstrdup("NEVER"), *all = NULL;
	const char *active = "";

	FOR_ALL(v, *adapters)
		if (is_in(v, node, group)) {
			strlist_add(&names, v->adapter);
			active = v->active ? v->adapter : active;
		}
	all = strlist_join(&names, ":");
	(void)printf("%-6s %-14s %-7s %-10s %s\n", group, all, status, time_text, active);
}

/* Prints the groups if wanted.  EXIT_OK: all of them work. */
static int report(const struct cmdline *line, bool print)
{
	const char *group = cmdline_get(line, 'c'), *node = cmdline_get(line, 'h');
	_cleanup_(strlist_done) struct strlist seen = { 0 };
	_cleanup_shape_ const struct status_reply *status = NULL;
	bool good = true;
	int r = read_adapters(line, &status);

	if (r != EXIT_OK)
		return r;
	node = node ? node : status->self;
	if (print)
		(void)printf("group  adapters       status  fo_time    act_adp\n");
	FOR_ALL(v, status->ipmp) {
		const char *name = v->nafo;

		if (!is_in(v, node, group) || strlist_has(&seen, name))
			continue;
		strlist_add(&seen, name);
		good &= streq(v->nafo_status, pnm_status_names[PNM_OK]);
		if (print)
			print_group(&status->ipmp, node, name, v->nafo_status, v->moved);
	}
	if (!seen.n) {
		_cleanup_free_ char *why = xasprintf("%s has no group%s%s", node, group ? " " : " of public adapters", group ? group : "");

		return command_failed(line, EXIT_NO_OBJECT, "read the state of the public networks", why);
	}
	return good ? EXIT_OK : EXIT_STATE;
}

static int stat_list(const struct cmdline *line) { return report(line, true); }
static int stat_quiet(const struct cmdline *line) { return report(line, cmdline_has(line, 'c')); }

/* Prints the active adapter of the group that the operand names, or the group of the adapter. */
static int translate(const struct cmdline *line, bool to_adapter)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	int r = read_adapters(line, &status);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(v, status->ipmp)
		if (is_in(v, status->self, NULL) && streq(to_adapter ? v->nafo : v->adapter, line->operands.v[0]) && (!to_adapter || v->active)) {
			(void)printf("%s\n", to_adapter ? v->adapter : v->nafo);
			return EXIT_OK;
		}
	return command_failed(line, EXIT_NO_OBJECT, "find it", "there is no such group or public adapter on this node; see pnmstat -l");
}

static int group_to_adapter(const struct cmdline *line) { return translate(line, true); }
static int adapter_to_group(const struct cmdline *line) { return translate(line, false); }

/* ---- changing ---- */

static int refuse(const struct cmdline *line, enum command_exit code, char *why /* taken */)
{
	int r = command_failed(line, code, "change the groups of public adapters", why);

	free(why);
	return r;
}

static int read_config(const struct cmdline *line, struct pnm_config *ret)
{
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };
	int r = file_read_text(path_state(PNM_CONFIG), FILE_MAX, &text, &err);

	ret->n = 0;
	if (r == 0 && pnm_config_read(text, ret, &err) < 0)
		r = err_prefix(&err, -EINVAL, PNM_CONFIG);
	return r < 0 && r != -ENOENT ? refuse(line, EXIT_INVALID, xstrdup(err.text)) : EXIT_OK;
}

static struct pnm_group *find(struct pnm_config *config, const char *name)
{
	for (size_t i = 0; i < config->n; i++)
		if (streq(config->group[i].name, name))
			return &config->group[i];
	return NULL;
}

static size_t index_of(const struct pnm_group *g, const char *adapter)
{
	size_t i = 0;

	while (i < g->n && !streq(g->adapter[i].name, adapter))
		i++;
	return i;
}

static bool has_address(const char *adapter)
{
	struct ifaddrs *list, *i;

	if (getifaddrs(&list) < 0)
		return false;
	for (i = list; i; i = i->ifa_next)
		if (streq(i->ifa_name, adapter) && i->ifa_addr &&
		    (i->ifa_addr->sa_family == AF_INET || (i->ifa_addr->sa_family == AF_INET6 &&
		     !IN6_IS_ADDR_LINKLOCAL(&((const struct sockaddr_in6 *)(const void *)i->ifa_addr)->sin6_addr))))
			break;
	freeifaddrs(list);
	return i != NULL;
}

/* The addresses of a group move between its adapters.  So only the first adapter may have some, and it must be a public one. */
static int check_addresses(const struct cmdline *line, const struct pnm_group *g)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	int r = read_adapters(line, &status);

	for (size_t i = 0; i < line->operands.n && r == EXIT_OK; i++) {
		const char *name = line->operands.v[i];
		bool public = false;

		FOR_ALL(v, status->ipmp)
			public |= is_in(v, status->self, NULL) && streq(v->adapter, name);
		if (has_address(name) && !public)
			r = refuse(line, EXIT_STATE, xasprintf("%s is not a public adapter: it belongs to the interconnect or to this machine alone",
							       name));
		else if (has_address(name) && (i || g->n))
			r = refuse(line, EXIT_STATE, xasprintf("%s has an address of its own; a backup adapter must have none, because it gets "
							       "those of the active one", name));
	}
	return r;
}

static int check_adapters(const struct cmdline *line, struct pnm_config *config)
{
	for (size_t i = 0; i < line->operands.n; i++) {
		if (!if_nametoindex(line->operands.v[i]))
			return refuse(line, EXIT_NO_OBJECT, xasprintf("this node has no adapter %s", line->operands.v[i]));
		for (size_t g = 0; g < config->n; g++)
			if (index_of(&config->group[g], line->operands.v[i]) < config->group[g].n)
				return refuse(line, EXIT_EXISTS, xasprintf("%s is in group %s already", line->operands.v[i], config->group[g].name));
	}
	return EXIT_OK;
}

static int add(const struct cmdline *line, struct pnm_config *config, struct pnm_group *g)
{
	int r = check_adapters(line, config);

	if (r == EXIT_OK)
		r = check_addresses(line, g);
	for (size_t i = 0; i < line->operands.n && r == EXIT_OK; i++)
		if (pnm_add(g, line->operands.v[i]) == PNM_ADAPTERS_MAX)
			r = refuse(line, EXIT_INVALID, xasprintf("a group has at most %d adapters", PNM_ADAPTERS_MAX));
	return r;
}

static int op_create(const struct cmdline *line, struct pnm_config *config, struct pnm_group *g)
{
	if (g)
		return refuse(line, EXIT_EXISTS, xasprintf("there is a group %s already", g->name));
	if (config->n == PNM_GROUPS_MAX)
		return refuse(line, EXIT_INVALID, xasprintf("a node has at most %d groups", PNM_GROUPS_MAX));
	g = &config->group[config->n++];
	pnm_init(g, cmdline_get(line, 'c'));
	return add(line, config, g);
}

static int op_add(const struct cmdline *line, struct pnm_config *config, struct pnm_group *g) { return add(line, config, g); }

static int op_delete(const struct cmdline *line, struct pnm_config *config, struct pnm_group *g)
{
	(void)line;
	memmove(g, g + 1, (size_t)(&config->group[config->n] - (g + 1)) * sizeof *g);
	config->n--;
	return EXIT_OK;
}

/* The active adapter stays: it has the addresses. */
static int op_remove(const struct cmdline *line, struct pnm_config *config, struct pnm_group *g)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	int r = read_adapters(line, &status);

	(void)config;
	for (size_t i = 0; i < line->operands.n && r == EXIT_OK; i++) {
		const char *name = line->operands.v[i];
		size_t at = index_of(g, name);
		bool active = false;

		FOR_ALL(v, status->ipmp)
			active |= is_in(v, status->self, g->name) && streq(v->adapter, name) && v->active;
		if (active)
			r = refuse(line, EXIT_STATE, xasprintf("%s is the active adapter; make another one active first: pnmset -c %s -o switch "
							       "ADAPTER", name, g->name));
		else if (at == g->n)
			r = refuse(line, EXIT_NO_OBJECT, xasprintf("%s is not in group %s", name, g->name));
		else
			memmove(&g->adapter[at], &g->adapter[at + 1], (--g->n - at) * sizeof g->adapter[0]);
	}
	return r;
}

static int tell_cluster(const struct cmdline *line, const char *what, json_t *params /* taken */)
{
	json_t *reply = NULL;
	int r = client_call(line, what, INTERFACE "ChangeNetworks", params, &reply);

	json_decref(reply);
	return r;
}

static int apply(const struct cmdline *line, const struct pnm_config *config)
{
	_cleanup_free_ char *text = pnm_config_text(config);
	struct err err;

	if (file_write(path_state(PNM_CONFIG), text, strlen(text), 0644, true, &err) < 0)
		return refuse(line, EXIT_IO, xstrdup(err.text));
	return tell_cluster(line, "read the new groups", NULL);
}

static const struct {
	const char *name;
	bool exists;            /* the group must exist */
	size_t min;             /* adapters */
	int (*change)(const struct cmdline *line, struct pnm_config *config, struct pnm_group *g);
} ops[] = {
	{ "create", false, 1, op_create }, { "delete", true, 0, op_delete }, { "add", true, 1, op_add }, { "remove", true, 1, op_remove },
};

static int change(const struct cmdline *line)
{
	const char *op = cmdline_get(line, 'o'), *group = cmdline_get(line, 'c');
	struct pnm_config *config;
	size_t i = 0;
	int r;

	if (streq(op, "switch"))
		return line->operands.n != 1 ? command_usage(line, "switch takes one adapter") :
			tell_cluster(line, "switch the adapter", ju_pack("{ss,ss}", "group", group, "adapter", line->operands.v[0]));
	while (i < ARRAY_SIZE(ops) && !streq(ops[i].name, op))
		i++;
	if (i == ARRAY_SIZE(ops))
		return command_usage(line, "-o takes create, delete, add, remove or switch, not \"%s\"", op);
	if (!pnm_name_ok(group))
		return command_usage(line, "a group has a name from nafo0 to nafo255, not \"%s\"", group);
	if (line->operands.n < ops[i].min)
		return command_usage(line, "%s needs an adapter", op);
	config = xcalloc(1, sizeof *config);
	r = read_config(line, config);
	if (r == EXIT_OK && ops[i].exists && !find(config, group))
		r = refuse(line, EXIT_NO_OBJECT, xasprintf("%s is not in " PNM_CONFIG "; create it with: pnmset -c %s -o create ADAPTER ...", group,
							   group));
	if (r == EXIT_OK)
		r = ops[i].change(line, config, find(config, group));
	if (r == EXIT_OK)
		r = apply(line, config);
	free(config);
	return r;
}

/* ---- pnmset without options asks ---- */

/* Asks until `good` accepts the answer.  NULL: an empty answer, or the end of the input. */
static char *ask(const char *prompt, bool (*good)(const char *answer), const char *hint)
{
	for (;;) {
		_cleanup_free_ char *answer = dialogue_ask(prompt);

		if (!answer || !*answer)
			return NULL;
		if (good(answer))
			return TAKE_PTR(answer);
		(void)printf("\"%s\" is not valid: %s.\n", answer, hint);
	}
}

static bool is_operation(const char *text)
{
	for (size_t i = 0; i < ARRAY_SIZE(ops); i++)
		if (streq(ops[i].name, text))
			return true;
	return streq(text, "switch");
}

static bool is_anything(const char *text) { return *text != '\0'; }

static int ask_and_change(const struct cmdline *line)
{
	int code = EXIT_OK;

	dialogue_begin();
	(void)printf("Groups of public adapters on this node:\n\n");
	(void)report(line, true);
	for (;;) {
		_cleanup_free_ char *group = ask("\nGroup to create or change, nafo0 to nafo255 (empty: end)? ", pnm_name_ok,
						 "type a name such as nafo0");
		_cleanup_free_ char *op = !group ? NULL : ask("Operation: create, delete, add, remove or switch? ", is_operation,
							      "type one of these words");
		_cleanup_free_ char *adapters = op && !streq(op, "delete") ? ask("Adapters, separated by blanks? ", is_anything, "") : NULL;
		_cleanup_(strlist_done) struct strlist words = { 0 };

		if (!op || (!adapters && !streq(op, "delete")))
			return code;
		strlist_split(&words, "pnmset -c", " ");
		strlist_add(&words, group);
		strlist_add(&words, "-o");
		strlist_add(&words, op);
		strlist_split(&words, adapters ? adapters : "", " ");
		(void)printf("Command: ");
		dialogue_print(stdout, &words);
		code = dialogue_run(&words);
		if (code == EXIT_OK)
			(void)printf("Done.\n");
	}
}

/* ---- the tables ---- */

static const struct option_info set_options[] = {
	{ 'c', NULL, "group", "the group, nafo0 to nafo255" },
	{ 'o', NULL, "operation", "create, delete, add, remove or switch" },
	{ 'p', NULL, NULL,    "print the groups" },
};
static const struct form set_forms[] = {
	{ "co", "", NULL, PRIVILEGE_CHANGE, "create a group, change it, or make another adapter active", change,
	  .operands = { "adapter", 0, OPERANDS_MANY } },
	{ "p", "", NULL, PRIVILEGE_NONE, "print the groups", stat_list },
	{ "", "", NULL, PRIVILEGE_CHANGE, "ask what to change", ask_and_change },
};
const struct command_info pnmset_command = {
	"pnmset", "groups of public adapters that stand in for each other", set_options, ARRAY_SIZE(set_options), set_forms, ARRAY_SIZE(set_forms),
};

static const struct option_info stat_options[] = {
	{ 'l', NULL, NULL,    "all groups" },
	{ 'c', NULL, "group", "only this group" },
	{ 'h', NULL, "node",  "of another node" },
	{ 's', NULL, NULL,    "has no effect: the answers always come over the interconnect" },
};
static const struct form stat_forms[] = {
	{ "", "chs", NULL, PRIVILEGE_NONE, "exit status 0 if all groups work", stat_quiet },
	{ "l", "chs", NULL, PRIVILEGE_NONE, "print the state of the groups", stat_list },
};
const struct command_info pnmstat_command = {
	"pnmstat", "state of the public networks of a node", stat_options, ARRAY_SIZE(stat_options), stat_forms, ARRAY_SIZE(stat_forms),
};

static const struct form ptor_forms[] = {
	{ "", "", NULL, PRIVILEGE_NONE, "print the active adapter of a group", group_to_adapter, .operands = { "group", 1, 1 } },
};
const struct command_info pnmptor_command = { "pnmptor", "active adapter of a group", NULL, 0, ptor_forms, ARRAY_SIZE(ptor_forms) };

static const struct form rtop_forms[] = {
	{ "", "", NULL, PRIVILEGE_NONE, "print the group of an adapter", adapter_to_group, .operands = { "adapter", 1, 1 } },
};
const struct command_info pnmrtop_command = { "pnmrtop", "group of an adapter", NULL, 0, rtop_forms, ARRAY_SIZE(rtop_forms) };
