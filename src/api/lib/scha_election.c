/* The API functions for the election of a resource, and for its record. */
#include "api/lib/scha_election.h"

#include <errno.h>
#include <scha.h>

#include "api/lib/ask.h"

/* The texts belong to the reply. */
struct election_value {
	scha_election_t election;
	scha_record_t record;
	const struct get_resource_reply *reply;
};

static char *for_agent(const char *text)
{
	return (char *)(uintptr_t)text;
}

static scha_election_t *value_of(const struct get_resource_reply *reply /* taken */)
{
	const struct election *election = &reply->election;
	const struct election_record *record = &election->record;
	struct election_value *value = xcalloc(1, sizeof *value);

	value->reply = reply;
	value->record = (scha_record_t){
		.serial = record->serial,
		.term = record->term,
		.holder = for_agent(record->holder),
		.members = { .array_cnt = (uint_t)record->members.n, .str_array = record->members.v },
		.acks = (uint_t)record->acks,
		.forced = record->forced,
	};
	value->election = (scha_election_t){
		.term = election->term,
		.open = election->open ? B_TRUE : B_FALSE,
		.self = for_agent(reply->self),
		.primary = election->has.primary ? for_agent(election->primary) : NULL,
		.record = &value->record,
	};
	return &value->election;
}

scha_err_t election_get(const char *rname, scha_election_t **ret, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *reply = NULL;
	_cleanup_json_ json_t *json = NULL;
	scha_err_t e;

	if (!rname || !ret)
		return SCHA_ERR_INVAL;
	e = ask_unparked(ASK_CLUSTER("GetResource"), ju_pack("{so}", "resource", ju_string(rname)), &json,
			 err);
	if (e != SCHA_ERR_NOERR)
		return e;
	reply = get_resource_reply_read(json);
	if (!reply->has.election) {
		(void)err_set(err, -EINVAL,
			      "resource %s has no elections, because its type has no method Position", rname);
		return SCHA_ERR_RSRC;
	}
	*ret = value_of(TAKE_PTR(reply));
	return SCHA_ERR_NOERR;
}

scha_err_t record_set(const char *rname, const scha_record_t *base, const char *const *members, uint_t acks,
		      struct err *err)
{
	json_t *nodes;

	if (!rname || !base)
		return SCHA_ERR_INVAL;
	nodes = json_array();
	for (; members && *members; members++)
		ju_push(nodes, ju_string(*members));
	return ask_cluster(ASK_CLUSTER("Request"),
			   ju_pack("{s{ss,so,sI,sI,so,sI}}", "request", "op", "record_write", "rs",
				   ju_string(rname), "term", (json_int_t)base->term, "base",
				   (json_int_t)base->serial, "nodes", nodes, "acks", (json_int_t)acks),
			   ASK_TIMEOUT_MS, NULL, err);
}

scha_err_t scha_election_get(const char *rname, scha_election_t **election)
{
	return election_get(rname, election, NULL);
}

void scha_election_free(scha_election_t *election)
{
	struct election_value *value = (struct election_value *)election;

	if (value)
		shape_free(value->reply);
	free(value);
}

scha_err_t scha_record_set(const char *rname, const scha_record_t *base, const char *const *members,
			   uint_t acks)
{
	return record_set(rname, base, members, acks, NULL);
}
