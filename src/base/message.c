#include "base/message.h"

#include "base/json.h"

static const char *message_name(const json_t *json) { return ju_str(json, "t", ""); }

const struct message_kind *message_kind_of(const struct message_kind *kinds, const json_t *json)
{
	const char *name = message_name(json);

	while (kinds->name && (kinds->name[0] != name[0] || !streq(kinds->name, name)))
		kinds++;
	return kinds->name ? kinds : NULL;
}

bool message_is_of(const struct message *message, const struct message_kind *kinds)
{
	while (kinds->name && kinds != message->kind)
		kinds++;
	return kinds->name != NULL;
}

int message_read(const struct message_kind *kinds, uint32_t from, const json_t *json, struct message *ret, struct err *err)
{
	const struct message_kind *kind = message_kind_of(kinds, json);
	int r;

	if (!kind)
		return 0;
	assert(kind->size <= sizeof ret->bytes);
	ret->from = from;
	ret->kind = kind;
	ret->json = json;
	memset(ret->bytes, 0, kind->size);
	r = record_read(kind->fields, (unsigned)ju_int(json, "v", MESSAGE_VERSION), json, ret->bytes, err);
	return r < 0 ? err_prefix(err, r, "message \"%s\" from node %u", kind->name, from) : 1;
}

json_t *message_write(const struct message_kind *kind, const void *body)
{
	json_t *json = ju_pack("{ss,si}", "t", kind->name, "v", (int)MESSAGE_VERSION);

	record_write(kind->fields, body, json);
	return json;
}
