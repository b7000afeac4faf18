/* clresource accept-loss: says what is known about the loss, asks, and lets an election or a bound group go
 * on. */
#include <inttypes.h>
#include <stdio.h>

#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/config/change.h"
#include "cmd/groups/clrs.h"

static void print_record(const struct election_record *record)
{
	_cleanup_free_ char *since = change_time(record->at), *members = strlist_join(&record->members, ", ");

	if (!record->term) {
		(void)puts("There has been no election yet, so any node may have the newest data.");
		return;
	}
	(void)printf("%s won the election for term %" PRId64 " at position %s.\n", record->holder,
		     record->term, record->position);
	if (record->acks)
		(void)printf("Since %s each commit is known to be on it, and on %" PRId64 " of: %s.\n", since,
			     record->acks, members);
	else
		(void)printf(
			"Since %s it has had no synchronous standby: its commits may be on no other node.\n",
			since);
}

static void print_answers(const struct election *election)
{
	(void)printf("Answers in the election for term %" PRId64 ":\n", election->term);
	FOR_ALL(answer, election->answers)
		if (streq(answer->answer, "none"))
			(void)printf("  %s: no answer\n", answer->node);
		else
			(void)printf("  %s: %s %s\n", answer->node,
				     streq(answer->answer, "given") || answer->major ? "position"
										     : "no position:",
				     answer->text);
	(void)puts("The node with the highest position becomes the primary. Commits that it lacks are lost, "
		   "and replicas will discard them.\nThe nodes without an answer must be off: an old primary "
		   "may still acknowledge commits.");
}

static bool has_position(const struct election *election)
{
	FOR_ALL(answer, election->answers)
		if (streq(answer->answer, "given") || answer->major)
			return true;
	return false;
}

static int confirm(const struct cmdline *line, const char *what)
{
	if (!cmdline_has(line, 'y') && !cluster_ask_to_continue())
		return command_failed(line, EXIT_REFUSED, what, "it was not confirmed; nothing was changed");
	return EXIT_OK;
}

static int leave_data(const struct cmdline *line, const char *what, const struct get_resource_reply *rs)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	const struct group_binding *bound;
	int r = objects_read(line, &objects) ?: client_need_current(line, what, objects.status);

	if (r != EXIT_OK)
		return r;
	bound = &group_status(&objects, rs->group)->bound;
	if (!bound->json)
		return command_failed(
			line, EXIT_REFUSED, what,
			"the resource is not bound to a node, and it has no elections; name a bound service, "
			"or the resource of a primary, such as NAME-primary");
	(void)printf(
		"%s will start without the data that %s has in %s.  They stay there, and are not merged.\n",
		rs->group, bound->node, bound->places);
	return confirm(line, what)
		       ?: request_run(line, ju_pack("{ss,ss}", "op", "service_unbind", "rs", rs->name), "%s",
				      what);
}

int clrs_accept_loss(const struct cmdline *line)
{
	const char *name = line->operands.v[0];
	_cleanup_free_ char *what = xasprintf("accept a loss for resource %s", name);
	_cleanup_shape_ const struct get_resource_reply *rs = NULL;
	int r = CLIENT_READ(line, what, "GetResource", ju_pack("{so}", "resource", ju_string(name)),
			    get_resource_reply, &rs);

	if (r != EXIT_OK)
		return r;
	if (!rs->has.election)
		return leave_data(line, what, rs);
	if (!rs->election.open)
		return command_failed(line, EXIT_REFUSED, what,
				      "no election waits; clresourcegroup explain says what its group does");
	if (!has_position(&rs->election))
		return command_failed(line, EXIT_REFUSED, what,
				      "no node has reported a position; clresourcegroup explain says why");
	print_record(&rs->election.record);
	print_answers(&rs->election);
	return confirm(line, what)
		       ?: request_run(line,
				      ju_pack("{ss,ss,sI}", "op", "accept_loss", "rs", rs->name, "term",
					      (json_int_t)rs->election.term),
				      "%s", what);
}
