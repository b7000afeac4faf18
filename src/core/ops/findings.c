#include "core/ops/findings.h"

#include "base/shapes/cluster.h"
#include "base/shapes/daemons.h"
#include "core/ops/output.h"
#include "core/rgm/files.h"

#define TEXT_BYTES   400 /* of a finding: every member keeps it, and it is part of each status */
#define FINDINGS_MAX 64	 /* of a group */

void results_add(struct results *results, uint32_t node, const struct rgm_ran *ran)
{
	results->answered |= node_bit(node);
	if (ran->exit != 0 || ran->timed_out)
		results->failed |= node_bit(node);
	free(results->output[node]);
	results->output[node] = xstrdup(ran->timed_out ? "it has timed out" : ran->tool_output ?: ran->output);
}

void results_clear(struct results *results)
{
	FOR_EACH_NODE(id, results->answered)
		free(results->output[id]);
	*results = (struct results){ 0 };
}

static _printf_(6, 7) void add(json_t *found, const struct rgm_rs *rs, uint32_t node, const char *check,
			       bool unfit, const char *fmt, ...)
{
	char text[TEXT_BYTES];

	TEXT_FORMAT(text, fmt);
	if (json_array_size(found) < FINDINGS_MAX)
		ju_push(found,
			group_finding_json(&(struct group_finding){ .node = rgm_node_name(rs->rg->rgm, node),
								    .resource = rs->name,
								    .check = check,
								    .text = text,
								    .unfit = unfit }));
}

/* The node among these that the others are compared with. */
static uint32_t model_node(const struct rgm_rg *rg, nodeset among)
{
	nodeset best = (among & rg_nodes_in(rg, RG_MASK_ONLINE)) ?: among;

	for (size_t i = 0; i < rg->node_count; i++)
		if (nodeset_has(best, rg->nodelist[i]))
			return rg->nodelist[i];
	return 0;
}

static void add_failures(json_t *found, const struct rgm_rs *rs, const struct results *results,
			 const char *check, const char *program)
{
	FOR_EACH_NODE(id, results->failed) {
		_cleanup_free_ char *said = output_for_people(results->output[id]);

		add(found, rs, id, check, true, "%s fails%s%s", program, *said ? ": " : "", said);
	}
}

/* A node without such lines has not got that far, for example because the disk is on another node. */
static void compare_lines(json_t *found, const struct rgm_rs *rs, const struct results *results,
			  const char *beginning, const char *check, bool unfit)
{
	const struct rgm *rgm = rs->rg->rgm;
	char *lines[CMM_NODE_ID_MAX + 1] = { 0 };
	nodeset among = 0;
	uint32_t model;

	FOR_EACH_NODE(id, results->answered & ~results->failed) {
		lines[id] = output_lines(results->output[id], beginning);
		among |= lines[id] ? node_bit(id) : 0;
	}
	model = model_node(rs->rg, among);
	FOR_EACH_NODE(id, among) {
		_cleanup_free_ char *difference = output_difference(rgm_node_name(rgm, id), lines[id],
								    rgm_node_name(rgm, model), lines[model]);

		if (difference)
			add(found, rs, id, check, unfit, "%s", difference);
	}
	FOR_EACH_NODE(id, among)
		free(lines[id]);
}

void findings_of_validate(json_t *found, const struct rgm_rs *rs, const struct results *results)
{
	add_failures(found, rs, results, "validate", "Validate");
	compare_lines(found, rs, results, OUTPUT_SAME, "lookups", true);
	compare_lines(found, rs, results, OUTPUT_COMPARE, "versions", false);
}

/* The output may also have lines of libraries, which are no JSON.  The caller calls shape_free(). */
static const struct observation_list *observations(const char *output)
{
	_cleanup_json_ json_t *all = json_array();
	_cleanup_(strlist_done) struct strlist lines = { 0 };

	strlist_split(&lines, output, "\n");
	FOR_ALL(line, lines) {
		_cleanup_json_ json_t *one = json_loads(line, 0, NULL);

		if (json_is_object(one))
			json_array_append(all, one);
	}
	return observation_list_read(all);
}

static void judge(json_t *found, const struct rgm_rs *rs, uint32_t node, const struct observation *own,
		  const struct observation_list *const *seen, nodeset nodes)
{
	const struct rgm *rgm = rs->rg->rgm;
	const struct observation *right;
	nodeset among = 0;
	uint32_t model;

	if (!own->has.value) {
		add(found, rs, node, own->check, !own->harmless, "%s", own->subject);
		return;
	}
	FOR_EACH_NODE(id, nodes)
		among |= FIND(*seen[id], subject, own->subject) ? node_bit(id) : 0;
	model = model_node(rs->rg, among);
	right = model ? FIND(*seen[model], subject, own->subject) : own;
	if (!streq(own->value, right->value))
		add(found, rs, node, own->check, !own->harmless, "on %s %s %s, on %s it %s",
		    rgm_node_name(rgm, node), own->subject, own->value, rgm_node_name(rgm, model),
		    right->value);
}

void findings_of_nodecheck(json_t *found, const struct rgm_rs *rs, const struct results *results)
{
	const struct observation_list *seen[CMM_NODE_ID_MAX + 1] = { 0 };
	nodeset nodes = results->answered & ~results->failed;

	add_failures(found, rs, results, "programs", NODECHECK);
	FOR_EACH_NODE(id, nodes)
		seen[id] = observations(results->output[id]);
	FOR_EACH_NODE(id, nodes)
		FOR_ALL(own, *seen[id])
			judge(found, rs, id, own, seen, nodes);
	FOR_EACH_NODE(id, nodes)
		shape_free(seen[id]);
}

/* A value is KEY_ID:DIGEST, or "" for a path that the node lacks.  During a rotation the keys differ. */
static void compare_digests(json_t *found, const struct rgm_rs *rs, uint32_t node, uint32_t model,
			    const char *path, const struct observation_list *const *seen)
{
	const char *own = (FIND(*seen[node], subject, path) ?: &no_observation)->value,
		   *right = (FIND(*seen[model], subject, path) ?: &no_observation)->value;
	const char *here = rgm_node_name(rs->rg->rgm, node), *there = rgm_node_name(rs->rg->rgm, model);
	bool is_behind = *own && streq(path, FILES_MISSED) && rg_shares_files(rs->rg);

	if (!*own != !*right)
		add(found, rs, node, FILES_CHECK, is_behind, "%s has %s, and %s has not", *own ? here : there,
		    path, *own ? there : here);
	else if (!streq(own, right) && strncmp(own, right, strcspn(own, ":")) == 0)
		add(found, rs, node, FILES_CHECK, false, "%s differs between %s and %s", path, here, there);
}

void findings_of_files(json_t *found, const struct rgm_rs *rs, const struct results *results)
{
	const struct observation_list *seen[CMM_NODE_ID_MAX + 1] = { 0 };
	nodeset nodes = results->answered & ~results->failed;
	uint32_t model = model_node(rs->rg, nodes);

	FOR_EACH_NODE(id, results->failed) {
		_cleanup_free_ char *said = output_for_people(results->output[id]);

		add(found, rs, id, FILES_CHECK, false, "its files cannot be compared: %s", said);
	}
	FOR_EACH_NODE(id, nodes)
		seen[id] = observations(results->output[id]);
	FOR_EACH_NODE(id, nodes) {
		assert(seen[model]);
		FOR_ALL(own, *seen[id])
			compare_digests(found, rs, id, model, own->subject, seen);
		FOR_ALL(right, *seen[model])
			if (!FIND(*seen[id], subject, right->subject))
				compare_digests(found, rs, id, model, right->subject, seen);
	}
	FOR_EACH_NODE(id, nodes)
		shape_free(seen[id]);
}
