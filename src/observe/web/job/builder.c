/* Agent Builder: runs scdsbuilder in a temporary directory.  agentcheck runs with -n, so the commands of the new agent are never run here.  Its
 * namespaces share the files of the node, so a full check could start a second copy of an application on live data. */
#include <errno.h>
#include <nettle/base64.h>

#include "base/file.h"
#include "base/paths.h"
#include "observe/web/job/job.h"
#include "observe/web/web.h"

#define RUN(...) run_program((const char *const[]) { __VA_ARGS__, NULL })

/* The caller calls shape_free(). */
static const struct web_run *run_program(const char *const argv[])
{
	_cleanup_json_ json_t *json = job_run(argv);

	return web_run_read(json);
}

static struct answer not_installed(void)
{
	return answer_error(501, "Agent Builder is not installed on this node. Install the package parhelion-dev.");
}

struct answer job_fields(const struct job *job)
{
	_cleanup_shape_ const struct web_run *run = RUN("scdsbuilder", "--json");
	json_t *fields = json_loads(run->stdout, 0, NULL);

	return fields ? answer_ok(fields) : not_installed();
}

/* scdsbuilder prints each command with "+ " in front. */
static json_t *printed_commands(const char *output)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	json_t *commands = json_array();

	strlist_split(&lines, output, "\n");
	for (size_t i = 0; i < lines.n; i++)
		if (strncmp(lines.v[i], "+ ", 2) == 0)
			ju_push(commands, ju_string(lines.v[i] + 2));
	return commands;
}

/* An agent without a registration file uses SUNW.gds. */
static json_t *check_agent(const char *vendor, const char *name)
{
	_cleanup_free_ char *rtr = xasprintf("%s%s/etc/%s.%s", vendor, name, vendor, name), *bin = xasprintf("%s%s/bin", vendor, name);
	_cleanup_shape_ const struct web_run *run = access(rtr, F_OK) == 0 ? RUN("agentcheck", "-n", "-b", bin, rtr) :
						    RUN("agentcheck", "-n", "SUNW.gds");
	_cleanup_free_ char *output = xasprintf("%s%sThe methods were not run. For that, run agentcheck without -n on a test machine.\n",
						run->stdout, run->stderr);

	return ju_pack("{si,ss}", "exit", (int)run->exit, "output", output);
}

static struct answer pack_agent(const char *vendor, const char *name, const char *output)
{
	_cleanup_free_ char *directory = xasprintf("%s%s", vendor, name), *file = xasprintf("%s.tar.gz", directory), *bytes = NULL, *text = NULL;
	_cleanup_shape_ const struct web_run *tar = RUN("tar", "--owner=0", "--group=0", "-czf", file, directory);
	struct err err = { 0 };
	size_t size;

	if (tar->exit || file_read(file, WEB_ANSWER_MAX / 2, &bytes, &size, &err) < 0)
		return answer_error(500, "Cannot pack the agent: %s%s", tar->stderr, err.text);
	text = xcalloc(1, BASE64_ENCODE_RAW_LENGTH(size) + 1);
	base64_encode_raw(text, size, (const uint8_t *)bytes);
	return answer_ok(ju_pack("{ss,ss,so,so}", "file", file, "archive", text, "commands", printed_commands(output),
				 "check", check_agent(vendor, name)));
}

static struct answer build_here(json_t *values)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	_cleanup_shape_ const struct web_run *run = NULL;
	const char *name;
	json_t *value;

	strlist_add(&argv, "scdsbuilder");
	json_object_foreach(values, name, value) {
		if (!json_is_string(value) || strchr(name, '='))
			return answer_error(400, "\"%s\" must be the name of a field, and its value must be a text.", name);
		strlist_add(&argv, "-p");
		strlist_take(&argv, xasprintf("%s=%s", name, json_string_value(value)));
	}
	run = run_program((const char *const *)argv.v);
	if (run->exit)
		return answer_error(400, "%s", run->stderr);
	/* scdsbuilder has checked that these are plain names. */
	return pack_agent(ju_str(values, "RT_VENDOR", ""), ju_str(values, "RT_NAME", ""), run->stdout);
}

struct answer job_build(const struct job *job)
{
	char directory[] = "/tmp/parhelion-builder.XXXXXX";
	json_t *values = ju_obj(job->arguments, "values");
	struct answer answer;

	if (access(PREFIX_BIN "/scdsbuilder", X_OK) < 0)
		return not_installed();
	if (!json_object_size(values))
		return answer_error(400, "\"values\" must have the fields that GET " WEB_API "builder lists.");
	if (!mkdtemp(directory) || chdir(directory) < 0)
		return answer_error(500, "Cannot make a directory in /tmp: %s.", strerror(errno));
	answer = build_here(values);
	shape_free(RUN("rm", "-rf", directory));
	return answer;
}
