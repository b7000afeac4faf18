/* The checks before a major upgrade.  They change nothing. */
#include <stdio.h>
#include <time.h>

#include "base/json.h"
#include "base/plain.h"
#include "cmd/common/view.h"
#include "cmd/databases/upgrade.h"
#include "cmd/groups/resource_tool.h"

int upgrade_refuse(const struct upgrade_run *run, enum command_exit code, const char *fmt, ...)
{
	_cleanup_free_ char *why = XFORMAT(fmt);

	return command_failed(&run->line, code, run->what, why);
}

int upgrade_check_kind(const struct upgrade_run *run)
{
	if (database_engine(&run->db)->lacks.upgrade)
		return upgrade_refuse(run, EXIT_TYPE, "%s", database_engine(&run->db)->lacks.upgrade);
	return EXIT_OK;
}

/* The place for each reason why a database must not begin an upgrade, whatever its nodes say. */
static int check_database(const struct upgrade_run *run)
{
	const char *group = run->db.role_config->group;

	if (group_status(&run->objects, group)->suspended)
		return upgrade_refuse(run, EXIT_STATE,
				      "it is suspended; end that with clresourcegroup resume %s", group);
	if (database_follows(&run->db))
		return upgrade_refuse(run, EXIT_STATE,
				      "it follows a peer, and must have its version; upgrade the peer, and "
				      "create this database anew");
	if (*resource_prop(run->db.config, "Peer_password_file")->value &&
	    streq(resource_prop(run->db.config, "Peer_user")->value, "parhelion_peer"))
		command_note(&run->line, "Warning: a cluster that follows this database cannot follow the "
					 "upgrade; create its database anew afterwards");
	return database_need_primary(&run->line, "upgrade", &run->db);
}

static int check_bin_dir(const struct upgrade_run *run, struct major_upgrade *plan)
{
	const char *old = resource_prop(run->db.config, "Bin_dir")->value;
	const char *given = cmdline_get(&run->line, 'b') ?: "";

	if (*old && !*given)
		return upgrade_refuse(
			run, EXIT_INVALID,
			"its Bin_dir is %s; name the directory of the new programs with --bin-dir", old);
	if ((*given && *given != '/') || MAX(strlen(old), strlen(given)) >= UPGRADE_TEXT_BYTES)
		return upgrade_refuse(run, EXIT_INVALID,
				      "--bin-dir and Bin_dir must be full paths of less than %d bytes",
				      UPGRADE_TEXT_BYTES);
	text_printf(plan->old_bin, sizeof plan->old_bin, "%s", old);
	text_printf(plan->new_bin, sizeof plan->new_bin, "%s", given);
	return EXIT_OK;
}

static int check_instances(const struct upgrade_run *run)
{
	FOR_ALL(on, run->db.instances->nodes) {
		enum instance_role role =
			database_is_primary(&run->db, on->node) ? INSTANCE_PRIMARY : INSTANCE_REPLICA;
		const struct instance_report report = report_read(on->values);

		if (!instance_is_up(&run->db, on->node) || report.role != role || report.ready == SAID_NO)
			return upgrade_refuse(
				run, EXIT_STATE,
				"%s has no working %s now; repair it (see cluster database status), or "
				"take it out with cluster database remove-node",
				on->node, instance_role_name(role));
	}
	return EXIT_OK;
}

/* The last replica that has the room, and may be the primary, keeps the old copy. */
static void take_findings(const struct upgrade_run *run, const struct tool_result *result,
			  struct major_upgrade *plan)
{
	_cleanup_json_ json_t *json = json_loads(result->output, 0, NULL);
	_cleanup_shape_ const struct upgrade_answer *found = upgrade_answer_read(json);

	FOR_ALL(note, found->notes) {
		_cleanup_free_ char *text = plain_text(note);

		command_note(&run->line, "Warning: %s: %s", result->node, text);
	}
	if (database_is_primary(&run->db, result->node)) {
		plan->from = found->version;
		text_printf(plan->identity, sizeof plan->identity, "%s", found->identity);
		text_printf(plan->node, sizeof plan->node, "%s", result->node);
	} else if (found->room && instance_can_take_over(&run->db, result->node)) {
		text_printf(plan->kept, sizeof plan->kept, "%s", result->node);
	}
}

/* On all nodes at the same time. */
static int run_check(const struct upgrade_run *run, struct major_upgrade *plan)
{
	_cleanup_json_ json_t *input = ju_pack("{ss,sI,ss,ss}", "do", "check", "to", (json_int_t)plan->to,
					       "bin_dir", plan->new_bin, "primary", run->db.primary);
	_cleanup_free_ char *text = ju_dump(input);
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_shape_ const struct request_reply *reply = NULL;
	int r;

	FOR_ALL(on, run->db.instances->nodes)
		strlist_add(&nodes, on->node);
	r = resource_tool_run(&run->line,
			      &(struct tool_call){ run->db.config->name, "upgrade", text, &nodes, run->what },
			      &reply);
	if (r != EXIT_OK)
		return r;
	FOR_ALL(node, nodes) {
		const struct tool_result *result = FIND(reply->tool_output, node, node);

		if (result && result->ok)
			take_findings(run, result, plan);
		else
			r = upgrade_refuse(run, EXIT_STATE, "%s: %s", node,
					   result ? result->output : "the node is down; start it");
	}
	return r;
}

int upgrade_check_nodes(const struct upgrade_run *run, int to, struct major_upgrade *ret)
{
	struct major_upgrade plan = { .phase = UPGRADE_CONVERTING, .to = to };
	int r = check_bin_dir(run, &plan) ?: check_database(run) ?: check_instances(run);

	if (r != EXIT_OK)
		return r;
	(void)printf("Checking the nodes for %s %d.\n", run->title, to);
	(void)fflush(stdout);
	r = run_check(run, &plan);
	if (r != EXIT_OK)
		return r;
	if (!*plan.kept)
		return upgrade_refuse(
			run, EXIT_STATE,
			"no replica has room for the old copy beside the new one; make room for a "
			"second copy of the data on one that can be the primary");
	plan.began = time(NULL);
	*ret = plan;
	return EXIT_OK;
}
