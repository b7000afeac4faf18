#include "node/quorum/qs_message.h"

#include <errno.h>
#include <stdio.h>

#include "base/shapes/daemons.h"

#define NO_OBJECT "a message must be a JSON object"

/* The member `json` of the record is NULL if the line is no JSON object. */
static const void *load(const char *line, size_t len, const struct shape_info *shape)
{
	_cleanup_json_ json_t *o = json_loadb(line, len, JSON_REJECT_DUPLICATES, NULL);

	return shape_read(shape, o);
}

int qs_hello_parse(const char *line, size_t len, struct qs_hello *ret, struct err *err)
{
	_cleanup_shape_ const struct qs_wire_hello *o = load(line, len, &qs_wire_hello_shape);
	uint64_t id, key;

	if (!o->json)
		return err_set(err, -EINVAL, NO_OBJECT);
	if (!streq(o->op, "hello"))
		return err_set(err, -EINVAL, "the first message must be a hello");
	if (o->version != QS_VERSION)
		return err_set(err, -EINVAL, "this server supports version %d of the protocol", QS_VERSION);
	if (!*o->cluster || strlen(o->cluster) > QUORUM_NAME_MAX)
		return err_set(err, -EINVAL, "cluster must be a text of 1 to %d bytes", QUORUM_NAME_MAX);
	if (quorum_hex(o->cluster_id, &id) < 0 || id > UINT32_MAX)
		return err_set(err, -EINVAL, "cluster_id must be a hexadecimal number of 32 bits");
	if (quorum_hex(o->key, &key) < 0)
		return err_set(err, -EINVAL, "key must be a hexadecimal number");
	if (o->node < 1 || o->node > CMM_NODE_ID_MAX)
		return err_set(err, -EINVAL, "node must be a number from 1 to %d", CMM_NODE_ID_MAX);
	*ret = (struct qs_hello) { .id = (uint32_t)id, .node = (uint32_t)o->node, .key = key };
	memcpy(ret->cluster, o->cluster, strlen(o->cluster) + 1);
	return 0;
}

int qs_request_parse(const char *line, size_t len, const struct qs_hello *hello, struct qs_request *ret, struct err *err)
{
	_cleanup_shape_ const struct qs_wire_request *o = load(line, len, &qs_wire_request_shape);
	struct qs_request request = { .node = hello->node, .key = hello->key };

	if (!o->json)
		return err_set(err, -EINVAL, NO_OBJECT);
	while (request.op < QOP_COUNT && !streq(quorum_op_names[request.op], o->op))
		request.op++;
	if (request.op == QOP_COUNT)
		return err_set(err, -EINVAL, "there is no operation %.50s", o->op);
	if (request.op == QOP_TAKE) {
		int r = quorum_parse_keep(o->keep, &request.keep, err);

		if (r < 0)
			return r;
		if (!nodeset_has(request.keep, request.node))
			return err_set(err, -EINVAL, "keep must contain the sender, node %u", request.node);
	}
	*ret = request;
	return 0;
}

/* Takes o. */
static char *to_line(json_t *o)
{
	_cleanup_free_ char *text = ju_dump(o);

	json_decref(o);
	return xasprintf("%s\n", text);
}

char *qs_hello_line(const struct quorum_cluster *c)
{
	char id[16], key[24];

	(void)snprintf(id, sizeof id, "0x%08X", c->id);
	(void)snprintf(key, sizeof key, "0x%016llX", (unsigned long long)c->keys[c->self]);
	return to_line(qs_wire_hello_json(&(struct qs_wire_hello) { .op = "hello", .version = QS_VERSION, .cluster = c->name, .cluster_id = id,
								    .node = c->self, .key = key }));
}

char *qs_request_line(const struct quorum_request *request)
{
	bool takes = request->op == QOP_TAKE;

	return to_line(qs_wire_request_json(&(struct qs_wire_request) { .op = quorum_op_names[request->op],
									.keep = NODESET_INTS(takes ? request->keep : 0), .has.keep = takes }));
}

char *qs_answer_line(enum quorum_result result, const struct qs_state *state, const char *text)
{
	return to_line(qs_wire_answer_json(&(struct qs_wire_answer) { .result = quorum_result_names[result], .text = text,
								      .keys = NODESET_INTS(state ? state->nodes : 0), .has.keys = state }));
}

int qs_answer_parse(const char *line, size_t len, struct quorum_answer *ret, struct err *err)
{
	_cleanup_shape_ const struct qs_wire_answer *o = load(line, len, &qs_wire_answer_shape);
	struct quorum_answer answer = { .has_keys = o->has.keys, .keys = nodeset_from_ints(o->keys) };

	if (!o->json)
		return err_set(err, -EINVAL, NO_OBJECT);
	while (answer.result < QUORUM_RESULT_COUNT && !streq(quorum_result_names[answer.result], o->result))
		answer.result++;
	if (answer.result == QUORUM_RESULT_COUNT)
		return err_set(err, -EINVAL, "the answer has no result");
	(void)snprintf(answer.err.text, sizeof answer.err.text, "%s", o->text);
	*ret = answer;
	return 0;
}
