/* cluster job add, set, log and remove. */
#include "cmd/jobs/job.h"

#include <limits.h>
#include <stdio.h>

#include "base/crontab.h"
#include "base/type_name.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/databases/database.h"
#include "cmd/groups/steps.h"
#include "cmd/services/service.h"
#include "core/ops/service_state.h"

bool resource_is_job(const struct resource_config *resource)
{
	return type_fits(resource->type, JOB_TYPE);
}

static bool follows(const struct objects *objects, const struct resource_config *job, const char *group)
{
	_cleanup_free_ char *affinity = xasprintf("++%s", group);

	return text_has_word(group_prop(group_config(objects, job->group), "RG_affinities"), ",", affinity);
}

/* The resource that a job needs to run with this service or database; an empty record if there is none. */
static const struct resource_config *needed_resource(const struct objects *objects, const char *name)
{
	struct database_view db;

	return database_find(objects, name, &db) ? db.role_config : resource_config(objects, name);
}

const char *job_partner(const struct objects *objects, const struct resource_config *job)
{
	_cleanup_list_ struct resource_config_list resources = objects_resources(objects);
	const struct resource_config *needed =
		resource_config(objects, resource_prop(job, "Resource_dependencies_offline_restart")->value);

	FOR_ALL(each, resources)
		if (*needed->name && streq(resource_prop(each, "Role")->value, needed->name))
			return each->name;
	return needed->name;
}

int job_check_removal(const struct cmdline *line, const struct objects *objects, const char *group,
		      const char *what)
{
	_cleanup_list_ struct resource_config_list resources = objects_resources(objects);

	FOR_ALL(job, resources)
		if (resource_is_job(job) && follows(objects, job, group)) {
			_cleanup_free_ char *why =
				xasprintf("job %s runs with it; first run: cluster job remove %s", job->name,
					  job->name);

			return command_failed(line, EXIT_STATE, what, why);
		}
	return EXIT_OK;
}

int job_records_read(const struct cmdline *line, const struct get_table_reply **ret)
{
	bool missing = false;

	(void)client_probe(line, "org.parhelion.Cluster.GetTable", ju_pack("{ss}", "table", SERVICE_TABLE),
			   &missing); /* the next call reports other errors */
	return missing ? EXIT_OK
		       : CLIENT_READ(line, "read the runs of the jobs", "GetTable",
				     ju_pack("{ss}", "table", SERVICE_TABLE), get_table_reply, ret);
}

/* ---- add and set ---- */

/* -1: it is no time. */
static int limit_seconds(const struct cmdline *line)
{
	static const int units[UCHAR_MAX + 1] = {
		[0] = 1, ['s'] = 1, ['m'] = 60, ['h'] = 3600, ['d'] = 86400
	};
	const char *text = cmdline_get(line, OPT_TIME_LIMIT), *unit = text + strspn(text, "0123456789");
	_cleanup_free_ char *digits = xstrndup(text, (size_t)(unit - text));
	int factor = strlen(unit) <= 1 ? units[(unsigned char)*unit] : 0, n;

	return factor && number_parse(digits, 0, INT32_MAX / factor, &n) == 0 ? n * factor : -1;
}

static int check_options(const struct cmdline *line, const char *what)
{
	static const char texts[] = { OPT_RUN, OPT_WITH, OPT_USER, OPT_DIR, OPT_ENV_FILE };
	struct crontab schedule;
	struct err err = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		const char *value = cmdline_get(line, texts[i]);

		if (value && !value[strspn(value, " \t")])
			return command_usage(line, "the argument of --%s is empty",
					     option_find(line->command, texts[i])->name);
	}
	if (cmdline_has(line, OPT_TIME_LIMIT) && limit_seconds(line) < 0)
		return command_usage(line, "--time-limit needs a time such as 90s, 30m or 2h, or 0 for none");
	if (cmdline_has(line, OPT_SCHEDULE) &&
	    crontab_parse(cmdline_get(line, OPT_SCHEDULE), &schedule, &err) < 0)
		return command_failed(line, EXIT_INVALID, what, err.text);
	return EXIT_OK;
}

static int check_names(const struct cmdline *line, const struct objects *objects, const char *group,
		       const char *what)
{
	const char *name = line->operands.v[0], *with = cmdline_get(line, OPT_WITH);
	_cleanup_free_ char *why = NULL;

	if (*resource_config(objects, name)->name)
		why = xasprintf("there is already a resource %s; choose another name", name);
	else if (*group_config(objects, group)->name)
		why = xasprintf("there is already a resource group %s; choose another name", group);
	if (why)
		return command_failed(line, EXIT_EXISTS, what, why);
	if (!with || *needed_resource(objects, with)->name)
		return EXIT_OK;
	why = xasprintf("there is no service or database %s; clresource list shows the names", with);
	return command_failed(line, EXIT_NO_OBJECT, what, why);
}

/* A group of its own, so that no fault of the job moves or stops its service.  With RG_dependencies the
 * service could not be taken offline.  Without a Nodelist the job can follow it to a node that is added
 * later, but not into a container. */
static int make_group(const struct cmdline *line, const struct group_config *partner, const char *group)
{
	const char *theirs = group_prop(partner, "Nodelist");
	const char *nodes = cmdline_get(line, 'n') ?: strchr(theirs, ':') ? theirs : NULL;
	_cleanup_free_ char *affinity = xasprintf("++%s", partner->name);
	struct strlist words = { 0 };

	step_words(&words, "clresourcegroup create");
	if (*partner->name)
		step_property(&words, "RG_affinities", affinity);
	if (nodes) {
		strlist_add(&words, "-n");
		strlist_add(&words, nodes);
	}
	strlist_add(&words, group);
	return step_run(line, &words);
}

static void add_properties(const struct cmdline *line, struct strlist *words)
{
	static const struct {
		char option;
		const char *property;
	} plain[] = { { OPT_SCHEDULE, "Schedule" },
		      { OPT_RUN, "Job_command" },
		      { OPT_USER, "User" },
		      { OPT_DIR, "Working_directory" },
		      { OPT_ENV_FILE, "Environment_file" } };

	for (size_t i = 0; i < ARRAY_SIZE(plain); i++)
		if (cmdline_has(line, plain[i].option))
			step_property(words, plain[i].property, cmdline_get(line, plain[i].option));
	if (cmdline_has(line, OPT_REPEAT))
		step_property(words, "Repeat_interrupted", "TRUE");
	if (cmdline_has(line, OPT_TIME_LIMIT)) {
		strlist_add(words, "-p");
		strlist_take(words, xasprintf("Time_limit=%d", limit_seconds(line)));
	}
}

static void add_given(const struct cmdline *line, struct strlist *words)
{
	FOR_ALL(given, line->values['p']) {
		strlist_add(words, "-p");
		strlist_add(words, given);
	}
}

/* A strong dependency would forbid disabling the service. */
static int make_job(const struct cmdline *line, const char *needed, const char *group)
{
	struct strlist words = { 0 };

	step_words(&words, "clresource create -t " JOB_TYPE " -g");
	strlist_add(&words, group);
	add_properties(line, &words);
	if (*needed)
		step_property(&words, "Resource_dependencies_offline_restart", needed);
	add_given(line, &words);
	strlist_add(&words, line->operands.v[0]);
	return step_run(line, &words);
}

static int run_steps(const struct cmdline *line, const struct objects *objects, const char *group)
{
	const struct resource_config *needed = needed_resource(objects, cmdline_get(line, OPT_WITH) ?: "");
	int code;

	steps_begin(line);
	code = step_register(line, objects, JOB_TYPE);
	code = code ?: make_group(line, group_config(objects, needed->group), group);
	code = code ?: make_job(line, needed->name, group);
	if (!code)
		step_online(line, group);
	return steps_end(line, code);
}

int cluster_job_add(const struct cmdline *line)
{
	const char *name = line->operands.v[0];
	_cleanup_free_ char *what = xasprintf("add job %s", name), *group = xasprintf("%s-rg", name);
	_cleanup_(objects_done) struct objects objects = { 0 };
	int r = check_options(line, what) ?: objects_read(line, &objects);

	r = r ?: client_need_current(line, what, objects.status);
	r = r ?: check_names(line, &objects, group, what);
	return r ?: run_steps(line, &objects, group);
}

int cluster_job_set(const struct cmdline *line)
{
	const char *name = line->operands.v[0];
	_cleanup_free_ char *what = xasprintf("change job %s", name);
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(strlist_done) struct strlist words = { 0 };
	int r = check_options(line, what) ?: job_read(line, what, &objects);
	size_t before;

	if (r != EXIT_OK)
		return r;
	step_words(&words, "clresource set");
	before = words.n;
	add_properties(line, &words);
	add_given(line, &words);
	if (words.n == before)
		return command_usage(line, "say what is to change, for example --schedule");
	strlist_add(&words, name);
	steps_begin(line);
	return steps_end(line, step_run(line, &words));
}

/* ---- log and remove ---- */

int job_read(const struct cmdline *line, const char *what, struct objects *objects)
{
	int r = objects_read(line, objects) ?: client_need_current(line, what, objects->status);

	if (r == EXIT_OK && !resource_is_job(resource_config(objects, line->operands.v[0])))
		return command_failed(line, EXIT_NO_OBJECT, what,
				      "there is no job of this name; cluster job list shows them");
	return r;
}

int cluster_job_log(const struct cmdline *line)
{
	_cleanup_free_ char *what = xasprintf("read the output of job %s", line->operands.v[0]);
	_cleanup_(objects_done) struct objects objects = { 0 };

	return job_read(line, what, &objects) ?: cluster_service_log(line);
}

int cluster_job_remove(const struct cmdline *line)
{
	const char *name = line->operands.v[0];
	_cleanup_free_ char *what = xasprintf("remove job %s", name), *why = NULL;
	_cleanup_(objects_done) struct objects objects = { 0 };
	const struct group_config *group;
	int r = job_read(line, what, &objects);

	if (r != EXIT_OK)
		return r;
	group = group_config(&objects, resource_config(&objects, name)->group);
	if (group->resources.n > 1) {
		why = xasprintf(
			"its group %s has other resources; to remove only the job: clresource delete -F %s",
			group->name, name);
		return command_failed(line, EXIT_STATE, what, why);
	}
	r = job_check_removal(line, &objects, group->name, what);
	return r ?: steps_delete_groups(line, &objects, (const char *[]){ group->name, NULL });
}
