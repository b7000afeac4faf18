#include "base/record.h"

#include <errno.h>

#include "base/shape.h"

json_t *nodeset_to_json(nodeset set)
{
	json_t *a = json_array();

	FOR_EACH_NODE(id, set)
		ju_push(a, json_integer(id));
	return a;
}

struct intlist nodeset_to_ints(nodeset set, int64_t room[static NODE_ID_MAX])
{
	struct intlist ids = { 0 };

	FOR_EACH_NODE(id, set)
		room[ids.n++] = id;
	ids.v = set ? room : NULL;      /* an optional member is written unless it is NULL */
	return ids;
}

nodeset nodeset_from_ints(struct intlist ids)
{
	nodeset set = 0;

	for (size_t i = 0; i < ids.n; i++)
		if (ids.v[i] >= 1 && ids.v[i] <= NODE_ID_MAX)
			set |= node_bit((uint32_t)ids.v[i]);
	return set;
}

nodeset nodeset_from_json(const json_t *array)
{
	nodeset set = 0;
	json_t *v;
	size_t i;

	json_array_foreach(array, i, v) {
		json_int_t id = json_integer_value(v);

		if (id >= 1 && id <= NODE_ID_MAX)
			set |= node_bit((uint32_t)id);
	}
	return set;
}

/* ---- reading ---- */

static bool read_number(const json_t *v, int64_t min, int64_t max, int64_t *ret)
{
	*ret = json_integer_value(v);
	return json_is_integer(v) && *ret >= min && *ret <= max;
}

static bool read_name(const struct record_field *f, const json_t *v, unsigned *ret)
{
	for (size_t i = 0; i < f->name_count && json_is_string(v); i++)
		if (f->names[i] && streq(f->names[i], json_string_value(v))) {
			*ret = (unsigned)i;
			return true;
		}
	return false;
}

static bool read_times(const struct record_field *f, const json_t *list, int64_t *times)
{
	size_t n = json_array_size(list);

	for (size_t i = 0; i < n && i < f->item_max; i++)
		times[i] = json_integer_value(json_array_get(list, i));
	if (n < f->item_max)
		times[n] = 0;
	return json_is_array(list) && n <= f->item_max;
}

static int read_list(const struct record_field *f, unsigned version, const json_t *list, char *record, struct err *err)
{
	char *item = record + f->offset;
	json_t *v;
	size_t i;

	if (!json_is_array(list) || json_array_size(list) > f->item_max)
		return -EBADMSG;
	json_array_foreach(list, i, v) {
		if (f->item ? record_read(f->item, version, v, item, err) < 0 : !json_is_integer(v))
			return -EBADMSG;
		if (!f->item)
			*(uint64_t *)item = (uint64_t)json_integer_value(v);
		item += f->item_size;
	}
	*(size_t *)(record + f->count_offset) = i;
	return 0;
}

static bool read_value(const struct record_field *f, unsigned version, const json_t *v, char *record, struct err *err)
{
	void *member = record + f->offset;
	int64_t number;

	switch (f->type) {
	case FIELD_BOOL:
		*(bool *)member = json_is_true(v);
		return json_is_boolean(v);
	case FIELD_INT:
		return read_number(v, INT64_MIN, INT64_MAX, member);
	case FIELD_UINT:        /* hashes use all 64 bits */
		*(uint64_t *)member = (uint64_t)json_integer_value(v);
		return json_is_integer(v);
	case FIELD_UINT32: case FIELD_NODE:
		if (!read_number(v, f->type == FIELD_NODE, f->type == FIELD_NODE ? NODE_ID_MAX : UINT32_MAX, &number))
			return false;
		*(uint32_t *)member = (uint32_t)number;
		return true;
	case FIELD_TEXT:
		*(const char **)member = json_string_value(v);
		return json_is_string(v);
	case FIELD_CHARS:
		if (!json_is_string(v) || json_string_length(v) >= f->item_max)
			return false;
		memcpy(member, json_string_value(v), json_string_length(v) + 1);
		return true;
	case FIELD_OWNED:
		*(char **)member = json_is_string(v) ? xstrdup(json_string_value(v)) : NULL;
		return json_is_string(v);
	case FIELD_TIMES:
		return read_times(f, v, member);
	case FIELD_JSON:
		*(const json_t **)member = json_is_null(v) ? NULL : v;
		return true;
	case FIELD_NODES:
		*(nodeset *)member = nodeset_from_json(v);
		return json_is_array(v);
	case FIELD_NAME:
		return read_name(f, v, member);
	case FIELD_LIST:
		return read_list(f, version, v, record, err) == 0;
	case FIELD_END:
		break;
	}
	return false;
}

static void clear(const struct record_field *f, char *record)
{
	static const size_t sizes[] = {
		[FIELD_BOOL] = sizeof(bool), [FIELD_INT] = sizeof(int64_t), [FIELD_UINT] = sizeof(uint64_t), [FIELD_UINT32] = sizeof(uint32_t),
		[FIELD_TEXT] = sizeof(char *), [FIELD_CHARS] = 1, [FIELD_OWNED] = sizeof(char *), [FIELD_TIMES] = sizeof(int64_t),
		[FIELD_JSON] = sizeof(json_t *), [FIELD_NODE] = sizeof(uint32_t), [FIELD_NODES] = sizeof(nodeset),
		[FIELD_NAME] = sizeof(unsigned),
	};

	if (f->type == FIELD_OWNED)
		free(*(char **)(record + f->offset));
	if (f->type == FIELD_LIST)
		*(size_t *)(record + f->count_offset) = 0;
	else if (f->type == FIELD_INT)
		*(int64_t *)(record + f->offset) = f->absent;
	else
		memset(record + f->offset, 0, sizes[f->type]);
}

int record_read(const struct record_field *fields, unsigned version, const json_t *json, void *ret, struct err *err)
{
	struct err inner = { 0 };

	for (const struct record_field *f = fields; f->type; f++) {
		const json_t *v = json_object_get(json, f->key);

		if (!v && !f->optional && f->since <= version)
			return err_set(err, -EBADMSG, "\"%s\" is missing", f->key);
		clear(f, ret);
		if (v && !read_value(f, version, v, ret, &inner))
			return err_set(err, -EBADMSG, "\"%s\" has a wrong value%s%s", f->key, inner.text[0] ? ": " : "", inner.text);
	}
	return 0;
}

/* ---- writing ---- */

static json_t *write_times(const struct record_field *f, const int64_t *times)
{
	json_t *list = json_array();

	for (size_t i = 0; i < f->item_max && times[i]; i++)
		ju_push(list, json_integer(times[i]));
	return list;
}

static json_t *write_list(const struct record_field *f, const char *record)
{
	size_t n = *(const size_t *)(record + f->count_offset);
	const char *item = record + f->offset;
	json_t *list = json_array();

	assert(n <= f->item_max);
	for (size_t i = 0; i < n; i++, item += f->item_size) {
		json_t *v = f->item ? json_object() : json_integer((json_int_t)*(const uint64_t *)item);

		if (f->item)
			record_write(f->item, item, v);
		ju_push(list, v);
	}
	return list;
}

/* NULL: the member is optional and has its zero value, so it is not written. */
static json_t *write_value(const struct record_field *f, const char *record)
{
	const void *member = record + f->offset;
	int64_t number = 0;

	switch (f->type) {
	case FIELD_BOOL:
		return *(const bool *)member || !f->optional ? json_boolean(*(const bool *)member) : NULL;
	case FIELD_INT: case FIELD_UINT:
		number = *(const int64_t *)member;
		break;
	case FIELD_UINT32: case FIELD_NODE:
		number = *(const uint32_t *)member;
		break;
	case FIELD_TIMES:
		return *(const int64_t *)member || !f->optional ? write_times(f, member) : NULL;
	case FIELD_TEXT: case FIELD_OWNED:
		return *(const char *const *)member ? ju_string(*(const char *const *)member) : NULL;
	case FIELD_CHARS:
		return *(const char *)member || !f->optional ? ju_string(member) : NULL;
	case FIELD_JSON:
		if (*(const json_t *const *)member)
			return json_incref((json_t *)*(const json_t *const *)member);
		return f->optional ? NULL : json_null();
	case FIELD_NODES:
		return *(const nodeset *)member || !f->optional ? nodeset_to_json(*(const nodeset *)member) : NULL;
	case FIELD_NAME:
		return *(const unsigned *)member || !f->optional ? ju_string(f->names[*(const unsigned *)member]) : NULL;
	case FIELD_LIST:
		return *(const size_t *)(record + f->count_offset) || !f->optional ? write_list(f, record) : NULL;
	case FIELD_END:
		break;
	}
	return number || !f->optional ? json_integer((json_int_t)number) : NULL;
}

void record_write(const struct record_field *fields, const void *record, json_t *to)
{
	for (const struct record_field *f = fields; f->type; f++) {
		json_t *v = write_value(f, record);

		assert(v || f->optional);
		if (v)
			ju_set_new(to, f->key, v);
	}
}
