/* Tells the other nodes which sessions and tickets have ended.  The job stays root; its order comes from webd
 * itself (root/logouts.c), not from a client. */
#include "observe/web/job/job.h"
#include "observe/web/job/peers.h"
#include "observe/web/logout_list.h"

static unsigned count_listed(json_t *answers)
{
	unsigned listed = 0;
	const char *node;
	json_t *answer;

	json_object_foreach(answers, node, answer)
		listed += ju_bool(answer, "logout", false);
	return listed;
}

struct answer job_logout(const char *body)
{
	_cleanup_json_ json_t *ids = json_loads(body, 0, NULL);
	_cleanup_(peers_done) struct peers peers;
	struct err err = { 0 };
	unsigned others = 0, missed = 0;
	const char *id;
	json_t *until;

	if (peers_init(&peers, &err) < 0)
		return answer_error(500, "%s", err.text);
	FOR_EACH_NODE(node, peers.nodes)
		others++;
	json_object_foreach(ids, id, until) {
		_cleanup_json_ json_t *answers = peers_ask(&peers, LOGOUT_QUESTION, id);

		missed = MAX(missed, others - count_listed(answers));
	}
	return missed ? answer_error(503, "%u of them did not answer", missed) : answer_ok(json_object());
}
