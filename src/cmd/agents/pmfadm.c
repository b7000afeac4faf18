/* pmfadm: a thin command over org.parhelion.Pmf.
 *
 * Exit codes: 0; 1 the tag exists already, or does not exist; 2 -w expired; 3 usage; 4 no daemon;
 * 5 no permission; 255 the command cannot be started. */
#include "cmd/agents/pmfadm.h"

#include <errno.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/json.h"
#include "base/paths.h"
#include "base/pmf_wire.h"
#include "base/plain.h"
#include "base/shapes/pmf.h"
#include "base/varlink.h"
#include "cmd/cmd.h"

#define ANSWER_MS 60000                 /* for all calls except -w, which has its own time limit */

enum { EXIT_OK, EXIT_REFUSED, EXIT_EXPIRED, EXIT_USAGE, EXIT_NO_DAEMON, EXIT_PERMISSION, EXIT_FAILED = 255 };

static int usage(const char *why)
{
	(void)fprintf(stderr,
		"pmfadm: %s\n"
		"usage: pmfadm -c nametag [-n retries] [-t period] [-a action] [-e VAR=value ... | -E] [-C level] command [args]\n"
		"       pmfadm -m nametag [-n retries] [-t period] [--owner user]\n"
		"       pmfadm -s nametag [-w timeout] [--owner user] [--all-levels] [signal]\n"
		"       pmfadm -k nametag [-w timeout] [--owner user] [signal]\n"
		"       pmfadm -l nametag [-h host] [--owner user] [--json]\n"
		"       pmfadm -L [-h host] [--owner user] [--json]\n"
		"       pmfadm -q nametag [-h host] [--owner user]\n", why);
	return EXIT_USAGE;
}

static int exit_code(int r, const char *error)
{
	static const struct { const char *error; int code; } rows[] = {
		{ "org.parhelion.Pmf.NotPermitted", EXIT_PERMISSION },
		{ "org.varlink.service.PermissionDenied", EXIT_PERMISSION },
		{ "org.parhelion.Pmf.BadArgument", EXIT_USAGE },
		{ "org.parhelion.Pmf.Failed", EXIT_FAILED },
	};

	if (r != -EREMOTEIO)
		return r == -EACCES || r == -EPERM ? EXIT_PERMISSION : EXIT_NO_DAEMON;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (error && streq(rows[i].error, error))
			return rows[i].code;
	return EXIT_REFUSED;
}

static bool host_is_local(const char *host)
{
	return !host || streq(host, "localhost") || streq(host, path_hostname());
}

#define SILENCE_S 10                    /* seconds to wait for data from a host */

static int ask_host(const struct pmfadm_options *o, json_t **ret, struct err *err)
{
	struct pmf_question question = { 0 };
	struct pmf_key key;
	int r = pmf_key_read(&key, err);

	if (r < 0)
		return err_prefix(err, r, "only root on a node of the cluster can ask another host");
	if (o->tag && strlen(o->tag) >= sizeof question.tag)
		return err_set(err, -EINVAL, "a tag has %zu characters at most", sizeof question.tag - 1);
	(void)snprintf(question.tag, sizeof question.tag, "%s", o->tag ? o->tag : "");
	if (o->owner >= 0)
		(void)snprintf(question.owner, sizeof question.owner, "%lld", (long long)o->owner);
	return pmf_ask(o->host, &question, &key, SILENCE_S, ret, err);
}

/* Like call(), but to another host, which answers only which tags exist. */
static int call_host(const struct pmfadm_options *o, const char *method, json_t **ret)
{
	_cleanup_shape_ const struct pmf_status_reply *status = NULL;
	_cleanup_json_ json_t *reply = NULL;
	struct err err = { 0 };
	int r = ask_host(o, &reply, &err);

	if (r < 0) {
		(void)fprintf(stderr, "pmfadm: %s\n", err.text);
		return exit_code(r, NULL);
	}
	status = pmf_status_reply_read(reply);
	if (streq(method, "org.parhelion.Pmf.Query")) {
		ju_set_bool(reply, "present", status->tags.n);
	} else if (o->tag && !status->tags.n) {
		(void)fprintf(stderr, "pmfadm: there is no tag %s on %s\n", o->tag, o->host);
		return EXIT_REFUSED;
	}
	*ret = TAKE_PTR(reply);
	return EXIT_OK;
}

/* EXIT_OK and *ret, or the exit code after an error message. */
static int call(const struct pmfadm_options *o, const char *method, json_t *params, int timeout_ms, json_t **ret)
{
	_cleanup_free_ char *error = NULL;
	struct err err = { 0 };
	json_t *reply = NULL;
	int r;

	if (!host_is_local(o->host)) {
		json_decref(params);
		return call_host(o, method, ret);
	}
	if (o->owner >= 0)
		ju_set_int(params, "owner", o->owner);
	r = vl_call_sync(path_state(PATH_PMFD_SOCK), method, params, timeout_ms, &reply, &error, &err);
	if (r == 0) {
		*ret = reply;
		return EXIT_OK;
	}
	json_decref(reply);
	(void)fprintf(stderr, "pmfadm: %s\n", err.text);
	return exit_code(r, error);
}

static json_t *strings(char *const *v)
{
	json_t *array = json_array();

	for (; v && *v; v++) {
		json_t *s = json_string(*v);

		if (!s) {
			(void)fprintf(stderr, "pmfadm: \"%s\" is not UTF-8 text\n", *v);
			json_decref(array);
			return NULL;
		}
		ju_push(array, s);
	}
	return array;
}

static int create(const struct pmfadm_options *o)
{
	json_t *argv = strings(o->command), *env = strings(o->all_env ? environ : o->env.v), *params, *reply = NULL;
	_cleanup_free_ char *cwd = getcwd(NULL, 0);
	const char *path = getenv("PATH");
	mode_t mask = umask(0);
	int code;

	if (!argv || !env) {
		json_decref(argv);
		json_decref(env);
		return EXIT_USAGE;
	}
	params = ju_pack("{s:s, s:o, s:o, s:b, s:s, s:i}", "tag", o->tag, "argv", argv, "env", env,
			 "all_env", o->all_env, "cwd", cwd ? cwd : "/", "umask", (int)mask);
	if (o->has_retries)
		ju_set_int(params, "retries", o->retries);
	if (o->has_period)
		ju_set_int(params, "period_min", o->period);
	if (o->level >= 0)
		ju_set_int(params, "level", o->level);
	if (o->program)
		ju_set_str(params, "action", o->program);
	if (path)
		ju_set_str(params, "path", path);
	code = call(o, "org.parhelion.Pmf.Start", params, ANSWER_MS, &reply);
	json_decref(reply);
	return code;
}

static int modify(const struct pmfadm_options *o)
{
	json_t *params = ju_pack("{s:s}", "tag", o->tag), *reply = NULL;
	int code;

	if (o->has_retries)
		ju_set_int(params, "retries", o->retries);
	if (o->has_period)
		ju_set_int(params, "period", o->period);
	code = call(o, "org.parhelion.Pmf.Modify", params, ANSWER_MS, &reply);
	json_decref(reply);
	return code;
}

static int stop_or_kill(const struct pmfadm_options *o)
{
	bool kill_only = o->action == PMFADM_KILL;
	json_t *params = ju_pack("{s:s, s:i}", "tag", o->tag, "wait_ms", o->wait_s < 0 ? -1 : o->wait_s * 1000);
	_cleanup_shape_ const struct pmf_stop_reply *reply = NULL;      /* Kill has the same */
	_cleanup_json_ json_t *json = NULL;
	int code;

	if (o->signal || kill_only)
		ju_set_int(params, "signal", o->signal ? o->signal : SIGKILL);
	if (o->all_levels)
		ju_set_bool(params, "all_levels", true);
	code = call(o, kill_only ? "org.parhelion.Pmf.Kill" : "org.parhelion.Pmf.Stop", params, o->wait_s ? -1 : ANSWER_MS, &json);
	reply = pmf_stop_reply_read(json);
	return reply->expired ? EXIT_EXPIRED : code;
}

static int query(const struct pmfadm_options *o)
{
	_cleanup_json_ json_t *json = NULL;
	int code = call(o, "org.parhelion.Pmf.Query", ju_pack("{s:s}", "tag", o->tag), ANSWER_MS, &json);
	_cleanup_shape_ const struct pmf_query_reply *reply = pmf_query_reply_read(json);

	return code == EXIT_OK && !reply->present ? EXIT_REFUSED : code;
}

static void print_json(const json_t *value)
{
	_cleanup_free_ char *text = ju_dump(value);

	(void)printf("%s\n", text);
}

static void print_strings(const char *before, const struct strlist *texts, const char *after)
{
	FOR_ALL(item, *texts) {
		_cleanup_free_ char *text = plain_text(item);        /* another user may have chosen this text */

		(void)printf("%s%s%s", before, text, after);
	}
}

static void print_tag(const struct pmf_tag *tag)
{
	int64_t retries = tag->retries, period = tag->has.period ? tag->period : -1, level = tag->has.level ? tag->level : -1;
	_cleanup_free_ char *action = plain_text(tag->action);
	const struct passwd *owner = getpwuid((uid_t)tag->owner);

	(void)printf("pmfadm -c %s", tag->tag);
	if (retries != 0)
		(void)printf(" -n %lld", (long long)retries);
	if (period != -1)
		(void)printf(" -t %lld", (long long)period);
	if (tag->has.action)
		(void)printf(" -a \"%s\"", action);
	if (level >= 0)
		(void)printf(" -C %lld", (long long)level);
	print_strings(" ", &tag->argv, "");
	(void)printf("\n        environment:\n");
	print_strings("                ", &tag->env, "\n");
	(void)printf("        retries: %lld\n", (long long)tag->failures);
	if (owner)
		(void)printf("        owner: %s\n", owner->pw_name);
	else
		(void)printf("        owner: %lld\n", (long long)tag->owner);
	if (level < 0)
		(void)printf("        monitor children: all\n");
	else
		(void)printf("        monitor children: up to level %lld\n", (long long)level);
	(void)printf("        pids:");
	for (size_t i = 0; i < tag->pids.n; i++)
		(void)printf(" %lld", (long long)tag->pids.v[i]);
	(void)printf("\n");
}

static int show(const struct pmfadm_options *o)
{
	_cleanup_json_ json_t *json = NULL;
	int code = call(o, "org.parhelion.Pmf.Status", ju_pack("{s:s}", "tag", o->tag), ANSWER_MS, &json);
	_cleanup_shape_ const struct pmf_status_reply *reply = pmf_status_reply_read(json);
	const struct pmf_tag *tag = reply->tags.n ? reply->tags.v[0] : &no_pmf_tag;

	if (code != EXIT_OK)
		return code;
	if (o->json)
		print_json(tag->json);
	else
		print_tag(tag);
	return EXIT_OK;
}

static int by_name(const void *a, const void *b)
{
	return strcmp((*(const struct pmf_tag *const *)a)->tag, (*(const struct pmf_tag *const *)b)->tag);
}

/* The tags of this user, for root all tags; with --owner those of that user. */
static int list(const struct pmfadm_options *o)
{
	_cleanup_json_ json_t *json = NULL, *sorted = NULL;
	int code = call(o, "org.parhelion.Pmf.Status", json_object(), ANSWER_MS, &json);
	_cleanup_shape_ const struct pmf_status_reply *reply = pmf_status_reply_read(json);
	_cleanup_list_ struct pmf_tag_list own = { 0 };

	if (code != EXIT_OK)
		return code;
	FOR_ALL(tag, reply->tags)
		if (o->owner >= 0 || geteuid() == 0 || tag->owner == (int64_t)geteuid())
			LIST_ADD(own, tag);
	if (own.n)
		qsort(own.v, own.n, sizeof *own.v, by_name);
	if (o->json) {
		sorted = LIST_JSON(own);
		print_json(sorted);
		return EXIT_OK;
	}
	(void)printf("tags:");
	FOR_ALL(tag, own)
		(void)printf(" %s", tag->tag);
	(void)printf("\n");
	return EXIT_OK;
}

int cmd_pmfadm(int argc, char **argv)
{
	static int (*const handlers[PMFADM_ACTION_COUNT])(const struct pmfadm_options *) = {
		[PMFADM_CREATE] = create, [PMFADM_MODIFY] = modify, [PMFADM_STOP] = stop_or_kill,
		[PMFADM_KILL] = stop_or_kill, [PMFADM_SHOW] = show, [PMFADM_LIST] = list, [PMFADM_QUERY] = query,
	};
	_cleanup_(pmfadm_options_done) struct pmfadm_options o;
	struct err err = { 0 };

	if (pmfadm_options_parse(argc, argv, &o, &err) < 0)
		return usage(err.text);
	return handlers[o.action](&o);
}
