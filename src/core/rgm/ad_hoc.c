#include "core/rgm/ad_hoc.h"

#include "base/paths.h"
#include "core/rgm/boot.h"
#include "core/rgm/containers.h"
#include "core/rgm/election.h"
#include "core/rgm/files.h"
#include "core/rgm/holdings.h"

struct ad_hoc {
	struct ad_hoc *next; /* a later request */
	uint64_t run;
	char *id, *rs, *rg, *draft;
	enum rt_method method; /* METHOD_COUNT: `program` runs */
	const char *program;
	json_t *waiting; /* its arguments; NULL: the method runs */
	int64_t timeout;
	uint64_t asked; /* of Position; see struct rg_node */
	bool on_machine, yields, yielded;
};

static void ad_hoc_free(struct ad_hoc *what)
{
	free(what->id);
	free(what->draft);
	json_decref(what->waiting);
	free(what->rg);
	free(what->rs);
	free(what);
}

void exec_free(struct rgm *rgm)
{
	json_decref(TAKE_PTR(rgm->run_groups));
	while (rgm->ad_hoc) {
		struct ad_hoc *what = rgm->ad_hoc;

		rgm->ad_hoc = what->next;
		ad_hoc_free(what);
	}
}

static const char *ad_hoc_name(const struct ad_hoc *what)
{
	return what->program ?: rt_method_names[what->method];
}

/* A resource that is being created has its properties only in the arguments of Validate. */
static bool has_argument(const json_t *argv, const char *text)
{
	for (size_t i = 0; i < json_array_size(argv); i++)
		if (json_is_string(json_array_get(argv, i)) &&
		    strieq(json_string_value(json_array_get(argv, i)), text))
			return true;
	return false;
}

/* These wait for their turn on the node, because the president does not know which methods run here.  An
 * Update beside Monitor_stop would start the monitor again. */
static bool takes_turns(const struct ad_hoc *what)
{
	return what->method == METHOD_MONITOR_CHECK || what->method == METHOD_UPDATE ||
	       what->method == METHOD_POSITION || what->yields;
}

void exec_make_way(struct rgm *rgm, const char *rs, struct core_update *u)
{
	for (struct ad_hoc *what = rgm->ad_hoc; what; what = what->next)
		if (what->yields && !what->yielded && !what->waiting && streq(what->rs, rs)) {
			what->yielded = true;
			core_push(&u->kill,
				  method_kill_json(&(struct method_kill){ .run = (int64_t)what->run }));
		}
}

bool exec_is_checking(const struct rgm *rgm, const char *rs)
{
	for (const struct ad_hoc *what = rgm->ad_hoc; what; what = what->next)
		if (takes_turns(what) && !what->waiting && streq(what->rs, rs))
			return true;
	return false;
}

static bool runs_method(const struct rgm *rgm, const struct ad_hoc *what)
{
	const struct rgm_rs *rs = rs_find(rgm, what->rs);
	const struct rgm_rg *rg = rs ? rs->rg : rg_find(rgm, what->rg);

	return exec_is_checking(rgm, what->rs) || (rs && rs->here.running != METHOD_COUNT) ||
	       (rg && boot_has_job(rg, what->rs));
}

/* A resource that has stopped meanwhile needs no Update: its next start reads the new values. */
void ad_hoc_launch(struct rgm *rgm, struct core_update *u)
{
	for (struct ad_hoc **at = &rgm->ad_hoc, *what; (what = *at);) {
		bool is_due = what->waiting && !(takes_turns(what) && runs_method(rgm, what));
		const struct rgm_rs *rs =
			is_due && what->method == METHOD_UPDATE ? rs_find(rgm, what->rs) : NULL;

		if (rs && rs->here.phase < PHASE_UP) {
			u_send(u, RGM_RAN, &(struct rgm_ran){ .id = what->id, .output = "" });
			*at = what->next;
			ad_hoc_free(what);
			continue;
		}
		if (what->waiting && takes_turns(what) && !what->yields)
			exec_make_way(rgm, what->rs, u);
		if (is_due && (!rs || holdings_allow(rs))) {
			_cleanup_json_ json_t *watch = rs ? holdings_watch(rs, METHOD_UPDATE) : NULL;

			exec_launch(rgm, what->on_machine,
				    (struct method_run){ .run = (int64_t)what->run,
							 .rg = what->rg,
							 .rs = what->rs,
							 .method = ad_hoc_name(what),
							 .timeout = what->timeout,
							 .watch = watch,
							 .draft = what->draft },
				    TAKE_PTR(what->waiting), u);
		}
		at = &what->next;
	}
}

void exec_go_on(struct rgm *rgm, struct rgm_rg *rg, struct core_update *u)
{
	exec_run_next(rgm, rg, u);
	ad_hoc_launch(rgm, u);
}

static void add_ad_hoc(struct rgm *rgm, struct ad_hoc *what, struct core_update *u)
{
	struct ad_hoc **tail = &rgm->ad_hoc;

	while (*tail)
		tail = &(*tail)->next;
	*tail = what;
	ad_hoc_launch(rgm, u);
}

static json_t *program_argv(const struct rgm_run *run, const struct rt *rt, const char *program)
{
	if (!streq(program, TOOL))
		return ju_pack("[o,s]", json_sprintf(PREFIX_SC "/%s", program), run->rs);
	if (streq(run->mode, TOOL_OF_ROLL))
		return ju_pack("[s,s]", PREFIX_SC "/" TOOL_OF_ROLL, run->tool_input ?: "");
	assert(rt); /* only the tool of a roll runs without a type */
	if (streq(run->mode, FILES_CHECK))
		return ju_pack("[s,s,s]", PREFIX_SC "/service_files", run->rg, run->tool_input ?: "digest");
	if (tool_is_common(run->mode))
		return ju_pack("[o,s,s,s,s,s,s]", json_sprintf(PREFIX_SC "/service_%s", run->mode), "-R",
			       run->rs, "-T", rt->name, "-G", run->rg);
	return ju_pack("[o,s,s,s,s,s,s,s,o]", json_sprintf("%s/%s_%s", rt->basedir, rt->base, run->mode),
		       "-R", run->rs, "-T", rt->name, "-G", run->rg, "-x",
		       json_sprintf("Input=%s", run->tool_input ?: ""));
}

void exec_run_for_request(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_run *run = message_body(message);
	const struct rt *rt =
		type_find(nodeset_has(run->nodes, rgm->self) ? rgm_draft(rgm, run->draft) : rgm, run->type);
	const char *program =
		streq(run->method, NODECHECK)							  ? NODECHECK
		: streq(run->method, TOOL) && run->mode && (rt || streq(run->mode, TOOL_OF_ROLL)) ? TOOL
												  : NULL;
	int method = program ? METHOD_COUNT : name_index(rt_method_names, METHOD_COUNT, run->method);
	struct ad_hoc *what;
	json_t *argv, *extra;
	size_t i;

	if (!nodeset_has(run->nodes, rgm->self) || rgm->node[rgm->self].stopped)
		return;
	if (!program && (method < 0 || !rt || !rt->methods[method])) {
		u_send(u, RGM_RAN,
		       &(struct rgm_ran){
			       .id = run->id, .exit = 1, .output = "this node does not know the method" });
		return;
	}
	argv = program ? program_argv(run, rt, program)
		       : method_argv(rgm, rt, (enum rt_method)method, run->rs, run->rg);
	if (method == METHOD_VALIDATE) /* -c or -u comes before -R, the properties after -G */
		json_array_insert_new(argv, 1, ju_string(run->mode ? run->mode : "-c"));
	json_array_foreach(run->args, i, extra)
		json_array_append(argv, extra);
	what = xcalloc(1, sizeof *what);
	*what = (struct ad_hoc){ .run = ++rgm->run_counter,
				 .id = xstrdup(run->id),
				 .method = (enum rt_method)method,
				 .rs = xstrdup(run->rs),
				 .rg = xstrdup(run->rg),
				 .waiting = argv,
				 .timeout = run->timeout,
				 .yields = run->yields,
				 .program = program };
	set_text(&what->draft, run->draft);
	what->on_machine = rt && runs_on_machine(rt, rs_find(rgm, run->rs)) &&
			   !has_argument(argv, "Global_zone_override=FALSE");
	add_ad_hoc(rgm, what, u);
}

void exec_position(struct rgm *rgm, const struct rgm_rs *rs, uint64_t asked, struct core_update *u)
{
	struct ad_hoc *what = xcalloc(1, sizeof *what);

	*what = (struct ad_hoc){ .run = ++rgm->run_counter,
				 .method = METHOD_POSITION,
				 .rs = xstrdup(rs->name),
				 .rg = xstrdup(rs->rg->name),
				 .waiting = method_argv(rgm, rs->rt, METHOD_POSITION, rs->name, rs->rg->name),
				 .asked = asked,
				 .timeout = rs_method_timeout(rs, METHOD_POSITION) };
	add_ad_hoc(rgm, what, u);
}

bool ad_hoc_ran(struct rgm *rgm, uint64_t run, const struct method_result *result, struct core_update *u)
{
	struct ad_hoc **at = &rgm->ad_hoc, *what;
	char said[OUTPUT_IN_REPORT];
	struct rgm_rg *rg;

	while (*at && (*at)->run != run)
		at = &(*at)->next;
	what = *at;
	if (!what)
		return false;
	note_stuck(ad_hoc_name(what), what->rs, result, u);
	last_words(result, said);
	if (what->asked)
		election_ran(rgm, what->rg, what->asked, result, failure_cause(result) ?: said, u);
	else if (streq(ad_hoc_name(what), TOOL))
		u_send(u, RGM_RAN,
		       &(struct rgm_ran){ .id = what->id,
					  .exit = result_exit(result),
					  .timed_out = result->timed_out,
					  .output = "",
					  .tool_output = result->output });
	else
		u_send(u, RGM_RAN,
		       &(struct rgm_ran){ .id = what->id,
					  .exit = result_exit(result),
					  .timed_out = result->timed_out,
					  .output = result->output,
					  .stuck = result_stuck(result),
					  .yielded = what->yielded });
	*at = what->next;
	rg = takes_turns(what) ? rg_find(rgm, what->rg) : NULL;
	if (rg) {
		boot_advance(rgm, rg, u);
		exec_run_next(rgm, rg, u);
	}
	ad_hoc_free(what);
	return true;
}
