#include "node/fence/agent.h"

#include <errno.h>

#include "base/paths.h"
#include "base/plain.h"
#include "base/secret.h"
#include "base/secret_store.h"
#include "node/fence/process.h"

#define STATUS_IS_OFF 2 /* exit code of the action "status" */
#define FILE_SUFFIX   "_file"
#define USAGE_HINT    "Please use '-h' for usage" /* the last line of each error of the package fence-agents */

/* ---- running it ---- */

/* The action comes last, because the last value of a name counts. */
static struct process_result run(const struct agent *a, const char *action)
{
	struct process_result result;
	struct buf input = { 0 };
	const char *name;
	json_t *v;

	json_object_foreach(a->input, name, v)
		buf_printf(&input, "%s=%s\n", name, json_string_value(v));
	buf_printf(&input, "action=%s\n", action);
	result = process_run(a->path, input.s, a->device.timeout_s);
	explicit_bzero(input.s, input.len);
	buf_done(&input);
	return result;
}

/* Changes the output in place.  It may contain NUL bytes. */
static char *last_line(struct buf *output)
{
	for (size_t end = output->len; end > 0;) {
		char *newline = memrchr(output->s, '\n', end), *line = newline ? newline + 1 : output->s;

		output->s[end] = '\0';
		for (size_t n = strlen(line); n && strchr("\r ", line[n - 1]); n--)
			line[n - 1] = '\0';
		if (*line && !strstr(line, USAGE_HINT))
			return line;
		end = newline ? (size_t)(newline - output->s) : 0;
	}
	return NULL;
}

/* An agent may quote its input. */
static char *without_secrets(const struct agent *a, const char *line)
{
	char *text = xstrdup(line);
	const char *name;
	json_t *v;

	json_object_foreach(a->input, name, v) {
		const char *secret = json_string_value(v), *rest = text;
		struct buf b = { 0 };

		if (!secret_is_name(name) || !*secret)
			continue;
		for (const char *at; (at = strstr(rest, secret)); rest = at + strlen(secret))
			buf_printf(&b, "%.*s" SECRET_HIDDEN, (int)(at - rest), rest);
		buf_puts(&b, rest);
		free(text);
		text = buf_take(&b);
	}
	return text;
}

static int failed(const struct agent *a, struct process_result *result, struct err *err)
{
	const char *line = last_line(&result->all);
	_cleanup_free_ char *hidden = without_secrets(a, line ? line : "no output"),
			    *text = plain_text(hidden);

	if (result->timed_out)
		return err_set(err, -ETIMEDOUT, "no answer within %u s", a->device.timeout_s);
	return err_set(err, -EIO, "%s", text);
}

int agent_do(const struct agent *a, const char *action, struct err *err)
{
	_cleanup_(process_result_done) struct process_result result = run(a, action);

	return result.code == 0 ? 0 : failed(a, &result, err);
}

int agent_status(const struct agent *a, struct err *err)
{
	_cleanup_(process_result_done) struct process_result result = { 0 };

	if (!agent_can(a, "status"))
		return POWER_UNKNOWN;
	result = run(a, "status");
	return result.code == 0		      ? POWER_ON
	       : result.code == STATUS_IS_OFF ? POWER_OFF
					      : failed(a, &result, err);
}

/* ---- its parameters ---- */

bool agent_can(const struct agent *a, const char *action)
{
	return strlist_has(&a->metadata.actions, action);
}

/* "passwd" for "passwd_file"; NULL: the parameter is not the file of a secret.  Caller frees. */
static char *secret_of(const char *parameter)
{
	size_t n = strlen(parameter), suffix = strlen(FILE_SUFFIX);
	_cleanup_free_ char *name = NULL;

	if (n <= suffix || !streq(parameter + n - suffix, FILE_SUFFIX))
		return NULL;
	name = xstrndup(parameter, n - suffix);
	return secret_is_name(name) ? TAKE_PTR(name) : NULL;
}

bool agent_needs_secret(const struct agent *a, const char *parameter, const char *value)
{
	_cleanup_free_ char *name = secret_of(parameter);

	return name && (secret_store_has_path(value) || !metadata_declares(&a->metadata, parameter));
}

bool agent_takes(const struct agent *a, const char *parameter)
{
	_cleanup_free_ char *secret = secret_of(parameter);

	return !a->metadata.parameters.n || streq(parameter, "nodename") ||
	       metadata_declares(&a->metadata, parameter) ||
	       (secret && metadata_declares(&a->metadata, secret));
}

const char *agent_unknown_parameter(const struct agent *a)
{
	const char *name;
	json_t *v;

	json_object_foreach(a->device.params, name, v)
		if (!agent_takes(a, name))
			return name;
	return NULL;
}

int agent_check(const struct agent *a, struct err *err)
{
	_cleanup_(strlist_done) struct strlist missing = { 0 };

	metadata_missing(&a->metadata, a->input, &missing);
	return missing.n ? err_set(err, -EINVAL, "it needs a parameter; set %s.%s", a->device.name,
				   missing.v[0])
			 : 0;
}

/* A file wins over the password that an old table has. */
static int add_parameter(struct agent *a, const char *name, json_t *value, struct err *err)
{
	_cleanup_free_ char *secret_name = secret_of(name), *secret = NULL;
	int r;

	if (strchr(name, '\n') || strchr(json_string_value(value), '\n'))
		return err_set(err, -EINVAL, "a parameter of %s has more than one line", a->device.name);
	if (!agent_needs_secret(a, name, json_string_value(value))) {
		if (!json_object_get(a->input, name))
			(void)json_object_set(a->input, name, value);
		return 0;
	}
	r = secret_file_read(json_string_value(value), &secret, err);
	if (r == 0)
		ju_set_new(a->input, secret_name, json_string_nocheck(secret)); /* any bytes */
	return r;
}

/* An agent that needs the plug of a machine gets the name of the node, unless one is configured. */
static void name_the_node(struct agent *a, const char *node)
{
	_cleanup_(strlist_done) struct strlist missing = { 0 };

	if (!json_object_get(a->input, "nodename"))
		ju_set_str(a->input, "nodename", node);
	metadata_missing(&a->metadata, a->input, &missing);
	if (strlist_has(&missing, "plug") || strlist_has(&missing, "port"))
		ju_set_str(a->input, strlist_has(&missing, "plug") ? "plug" : "port", node);
}

static int add_parameters(struct agent *a, struct err *err)
{
	const char *name;
	json_t *v;
	int r = 0;

	json_decref(a->input);
	a->input = json_object();
	/* The agents log a parameter that they do not know, with its value. */
	json_object_foreach(a->device.params, name, v)
		if (r == 0 && (agent_takes(a, name) || !secret_has_word(name)))
			r = add_parameter(a, name, v, err);
	return r;
}

int agent_prepare(struct agent *a, const char *node, struct err *err)
{
	int r = add_parameters(a, err);

	name_the_node(a, node);
	return r;
}

/* ---- life ---- */

static int find_program(struct agent *a, struct err *err)
{
	const char *const folders[] = { "/usr/sbin", path_state(FENCE_OWN_AGENTS) };

	if (!fence_agent_name_ok(a->device.agent))
		return err_set(err, -EINVAL, "the name of a fence agent begins with fence_");
	for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
		free(a->path);
		a->path = xasprintf("%s/%s", folders[i], a->device.agent);
		if (access(a->path, X_OK) == 0)
			return 0;
	}
	return err_set(err, -ENOENT,
		       "there is no such program in /usr/sbin or " FENCE_OWN_AGENTS
		       ": check the name, or install the package fence-agents");
}

int agent_describe(struct agent *a, struct err *err)
{
	_cleanup_(process_result_done) struct process_result result = { 0 };
	int r = find_program(a, err);

	if (r < 0)
		return r;
	result = run(a, "metadata");
	/* The agent of an administrator may need its parameters for every action. */
	if (result.code > 0 && add_parameters(a, NULL) == 0) {
		process_result_done(&result);
		result = run(a, "metadata");
	}
	if (result.code != 0)
		return err_prefix(err, failed(a, &result, err), "cannot read the agent's metadata");
	metadata_read(result.out.s ? result.out.s : "", &a->metadata);
	return 0;
}

void agent_close(struct agent *a)
{
	fence_device_done(&a->device);
	metadata_done(&a->metadata);
	json_decref(a->input);
	free(a->path);
	*a = (struct agent){ 0 };
}
