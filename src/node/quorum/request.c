#include "node/quorum/request.h"

#include <errno.h>

#include "base/shapes/daemons.h"

static int check_name(const char *text, const char *what, struct err *err)
{
	return *text && strlen(text) <= QUORUM_NAME_MAX ? 0 : err_set(err, -EINVAL, "%s must be a text of 1 to %d bytes", what, QUORUM_NAME_MAX);
}

static int parse_keys(const json_t *keys, struct quorum_cluster *ret, struct err *err)
{
	const char *name;
	json_t *value;

	if (json_object_size(keys) == 0)
		return err_set(err, -EINVAL, "keys must contain the key of each node");
	json_object_foreach((json_t *)keys, name, value) {      /* the macro only reads, but does not accept const */
		uint32_t id = quorum_node_id(name);

		if (!id)
			return err_set(err, -EINVAL, "keys: there is no node %.20s", name);
		if (!json_is_string(value) || quorum_hex(json_string_value(value), &ret->keys[id]) < 0)
			return err_set(err, -EINVAL, "keys: the key of node %u is not a hexadecimal number", id);
		for (uint32_t other = nodeset_next(ret->nodes, 0); other; other = nodeset_next(ret->nodes, other))
			if (ret->keys[other] == ret->keys[id])
				return err_set(err, -EINVAL, "keys: nodes %u and %u have the same key", other, id);
		ret->nodes |= node_bit(id);
	}
	return 0;
}

static int parse_cluster(const struct quorumd_request *o, struct quorum_cluster *ret, struct err *err)
{
	uint64_t number;
	int r = check_name(o->cluster, "cluster", err);

	if (r < 0)
		return r;
	memcpy(ret->name, o->cluster, strlen(o->cluster) + 1);
	if (quorum_hex(o->cluster_id, &number) < 0 || number > UINT32_MAX)
		return err_set(err, -EINVAL, "cluster_id must be a hexadecimal number of 32 bits");
	ret->id = (uint32_t)number;
	r = parse_keys(o->keys, ret, err);
	if (r < 0)
		return r;
	if (o->self < 1 || o->self > CMM_NODE_ID_MAX || !nodeset_has(ret->nodes, (uint32_t)o->self))
		return err_set(err, -EINVAL, "self must be a node that has a key");
	ret->self = (uint32_t)o->self;
	return 0;
}

static int parse_device(const struct quorumd_device *d, struct quorum_message *m, struct err *err)
{
	int r = check_name(d->name, "the name of a device", err);

	if (r == 0)
		r = check_name(d->type, "the type of a device", err);
	if (r < 0)
		return r;
	if (!d->properties && json_object_get(d->json, "properties"))
		return err_set(err, -EINVAL, "device %s: properties must be an object", d->name);
	for (size_t i = 0; i < m->device_count; i++)
		if (streq(m->devices[i].name, d->name))
			return err_set(err, -EINVAL, "device %s is listed twice", d->name);
	m->devices[m->device_count++] = (struct quorum_device_config) {
		xstrdup(d->name), xstrdup(d->type), d->properties ? json_incref(d->properties) : json_object(),
	};
	return 0;
}

static int parse_configure(const struct quorumd_request *o, struct quorum_message *m, struct err *err)
{
	int r = parse_cluster(o, &m->cluster, err);

	if (r < 0)
		return r;
	if (!o->has.devices || o->devices.n > QUORUM_DEVICES_MAX)
		return err_set(err, -EINVAL, "devices must be an array of at most %d", QUORUM_DEVICES_MAX);
	m->devices = xcalloc(o->devices.n, sizeof *m->devices);
	for (size_t i = 0; r == 0 && i < o->devices.n; i++)
		r = parse_device(o->devices.v[i], m, err);
	return r;
}

static int parse_operation(const struct quorumd_request *o, struct quorum_message *m, struct err *err)
{
	const char *scsi2_op = text_after(o->op, "scsi2_");
	int r;

	m->request.scsi2 = scsi2_op;
	while (m->request.op < QOP_COUNT && !streq(quorum_op_names[m->request.op], scsi2_op ?: o->op))
		m->request.op++;
	if (m->request.op == QOP_COUNT)
		return err_set(err, -EINVAL, "there is no operation %.50s", o->op);
	r = check_name(o->device, "device", err);
	if (r < 0)
		return r;
	m->device = xstrdup(o->device);
	m->request.force = o->force;
	m->request.protect = o->protect;
	return m->request.op == QOP_TAKE ? quorum_parse_keep(o->keep, &m->request.keep, err) : 0;
}

static int parse_object(const json_t *json, struct quorum_message *m, struct err *err)
{
	_cleanup_shape_ const struct quorumd_request *o = quorumd_request_read(json);

	if (!o->has.id || o->id < 0)
		return err_set(err, -EINVAL, "a request needs an id, a number of 0 or more");
	m->id = o->id;
	if (!o->has.op)
		return err_set(err, -EINVAL, "a request needs an op");
	m->configure = streq(o->op, "configure");
	return m->configure ? parse_configure(o, m, err) : parse_operation(o, m, err);
}

int quorum_message_parse(const char *line, size_t len, struct quorum_message *ret, struct err *err)
{
	json_error_t error;
	json_t *o;
	int r;

	*ret = (struct quorum_message) { .id = -1 };
	o = json_loadb(line, len, JSON_REJECT_DUPLICATES, &error);
	if (!json_is_object(o))
		r = err_set(err, -EINVAL, "a request must be a JSON object: %s", o ? "the line has another JSON type" : error.text);
	else
		r = parse_object(o, ret, err);
	json_decref(o);
	return r;
}

void quorum_message_done(struct quorum_message *m)
{
	for (size_t i = 0; i < m->device_count; i++) {
		free(m->devices[i].name);
		free(m->devices[i].type);
		json_decref(m->devices[i].properties);
	}
	free(m->devices);
	free(m->device);
	*m = (struct quorum_message) { .id = -1 };
}

char *quorum_answer_line(int64_t id, const struct quorum_answer *answer, double ms)
{
	_cleanup_free_ char *line = NULL;
	json_t *o = ju_pack("{sI,ss,sf}", "id", (json_int_t)id, "result", quorum_result_names[answer->result], "ms", ms);

	ju_set_str(o, "text", answer->err.text);
	if (answer->has_keys)
		ju_set_new(o, "keys", nodeset_to_json(answer->keys));
	line = ju_dump(o);
	json_decref(o);
	return xasprintf("%s\n", line);
}
