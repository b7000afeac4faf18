/* Chooses the stand-in by the name of the program, and reads its options. */
#include <errno.h>
#include <stdio.h>

#include "compat/foreign/crm_tools.h"

#define FLAG(name, letter)                      \
	{                                       \
		name, no_argument, NULL, letter \
	}
#define VALUE(name, letter)                           \
	{                                             \
		name, required_argument, NULL, letter \
	}

static const struct option attribute_options[] = {
	VALUE("name", 'n'),
	VALUE("attr-name", 'n'),
	VALUE("type", 't'),
	VALUE("set-name", 's'),
	{ "promotion", optional_argument, NULL, 'p' },
	FLAG("query", 'G'),
	FLAG("get-value", 'G'),
	VALUE("update", 'v'),
	VALUE("attr-value", 'v'),
	FLAG("delete", 'D'),
	FLAG("delete-attr", 'D'),
	VALUE("node", 'N'),
	VALUE("lifetime", 'l'),
	VALUE("default", 'd'),
	FLAG("quiet", 'q'),
	{ 0 },
};
#define MASTER_OPTIONS (attribute_options + 5) /* from --query */

static const struct option updater_options[] = {
	VALUE("name", 'n'), VALUE("update", 'U'), FLAG("query", 'Q'),	FLAG("delete", 'D'),
	VALUE("node", 'N'), FLAG("all", 'A'),	  FLAG("private", 'p'), { 0 },
};
static const struct option node_options[] = {
	FLAG("name", 'n'), FLAG("cluster-id", 'i'), FLAG("list", 'l'), FLAG("partition", 'p'), { 0 },
};
static const struct option mon_options[] = {
	FLAG("one-shot", '1'),
	FLAG("as-xml", 'X'),
	VALUE("output-as", 'o'),
	{ 0 },
};
static const struct option cib_options[] = { FLAG("query", 'Q'), { 0 } };

static const struct option daemon_options[] = { FLAG("version", '$'), { 0 } };

static const struct tool {
	const char *name, *letters;
	const struct option *options;
	crm_tool_fn *run;
} tools[] = {
	{ "crm_attribute", ":n:t:s:p::Gv:DN:l:d:qQ", attribute_options, crm_attribute },
	{ "crm_master", ":Gv:DN:l:d:qQ", MASTER_OPTIONS, crm_master },
	{ "attrd_updater", ":n:U:v:QDN:Ap", updater_options, attrd_updater },
	{ "crm_node", ":nilp", node_options, crm_node },
	{ "crm_mon", ":1X", mon_options, crm_mon },
	{ "cibadmin", ":Q", cib_options, cibadmin },
	{ "pacemakerd", ":$", daemon_options, pacemakerd },
};

int crm_choice(const struct crm_call *call, const char *letters)
{
	int choice = 0;

	for (; *letters; letters++)
		if (call->given[(unsigned char)*letters])
			choice = choice ? -1 : (unsigned char)*letters;
	return choice;
}

/* No message repeats an argument, which may be a secret. */
static enum crm_exit read_options(const struct tool *tool, int argc, char **argv, struct crm_call *call,
				  struct err *err)
{
	for (int c; (c = getopt_long(argc, argv, tool->letters, tool->options, NULL)) != -1;) {
		const char letter[] = { '-', (char)optopt, '\0' }, *word = optopt ? letter : argv[optind - 1];

		if (c == ':')
			return CRM_FAIL(err, CRM_USAGE, "the option %s needs a value", argv[optind - 1]);
		if (c == '?')
			return CRM_FAIL(
				err, CRM_USAGE,
				"this stand-in for the tool of Pacemaker has no option %.*s; OCF(5) lists "
				"those that an agent can use",
				(int)strcspn(word, "="), word);
		/* Pacemaker takes the next word for an optional argument; getopt() does not. */
		if (c == 'p' && tool->run == crm_attribute && !optarg && optind < argc &&
		    *argv[optind] != '-')
			optarg = argv[optind++];
		call->given[c] = optarg ?: "";
	}
	return optind < argc ? CRM_FAIL(err, CRM_USAGE, "it takes only options; see OCF(5)") : CRM_OK;
}

static enum crm_exit run(const char *name, int argc, char **argv, struct err *err)
{
	struct crm_call call = { .rs = getenv(CLONE_ENV) };

	if (!call.rs)
		return CRM_FAIL(err, CRM_USAGE,
				"only the agent of a promotable clone can call this; use \"clrs status\"");
	for (size_t i = 0; i < ARRAY_SIZE(tools); i++)
		if (streq(name, tools[i].name))
			return read_options(&tools[i], argc, argv, &call, err) ?: tools[i].run(&call, err);
	return CRM_FAIL(err, CRM_USAGE, "this tool of Pacemaker has no stand-in; OCF(5) lists those that do");
}

/* As opposed to a missing attribute, or a cluster that does not answer now. */
static bool is_refusal(enum crm_exit code, const struct err *err)
{
	return code != CRM_NOT_FOUND &&
	       (err->code == -EINVAL || err->code == -EPERM || err->code == -ENOTSUP || err->code == -E2BIG ||
		err->code == -ENOSPC);
}

int main(int argc, char **argv)
{
	struct err err = { 0 };
	enum crm_exit code = run(program_invocation_short_name, argc, argv, &err);

	if (err.code)
		(void)fprintf(stderr, "%s: %s\n", program_invocation_short_name, err.text);
	if (getenv(CLONE_ENV) && is_refusal(code, &err))
		clone_record_refusal(getenv(CLONE_ENV), program_invocation_short_name, err.text);
	return fflush(stdout) == 0 ? (int)code : CRM_ERROR;
}
