#include "base/shape.h"

#define TEXTS_BYTES 256

/* The layout of every struct NAME_list. */
struct list {
	const void **v;
	size_t n;
};

/* What one reading has allocated.  The record or list that the caller gets is `top`. */
struct block {
	struct block *next;
	json_t *json; /* a reference; NULL: none */
	bool copies;  /* of the first block: see shape_copy() */
	char *texts;  /* where it copies texts to */
	size_t text_room;
	max_align_t top[];
};

static struct block *block_new(size_t size)
{
	return xcalloc(1, sizeof(struct block) + size);
}

static void *allocate(struct block *first, size_t size)
{
	struct block *b = block_new(size);

	b->next = first->next;
	first->next = b;
	return b->top;
}

static const char *read_text(struct block *first, const char *text)
{
	size_t size = first->copies ? strlen(text) + 1 : 0;

	if (!first->copies)
		return text;
	if (size > first->text_room) {
		first->text_room = MAX(size, (size_t)TEXTS_BYTES);
		first->texts = allocate(first, first->text_room);
	}
	first->text_room -= size;
	return memcpy(first->texts + first->text_room, text, size);
}

/* A copy keeps only this part of the JSON. */
static json_t *keep(struct block *first, json_t *json)
{
	if (first->copies) {
		(void)allocate(first, 0);
		first->next->json = json_incref(json);
	}
	return json;
}

static void read_record(struct block *first, const struct shape_info *shape, json_t *json, char *record);

/* An item of another type has empty members, and is its own `json`. */
static void read_list(struct block *first, const struct shape_info *shape, const json_t *array,
		      struct list *list)
{
	size_t n = json_array_size(array), size = shape ? shape->size : 0;

	if (!n)
		return;
	*list = (struct list){ allocate(first, (n + 1) * sizeof(void *) + n * size), n };
	for (size_t i = 0; i < n; i++) {
		char *record = (char *)&list->v[n + 1] + i * size;

		if (shape) {
			read_record(first, shape, json_array_get(array, i), record);
			*(json_t **)record = first->copies ? json_null() : json_array_get(array, i);
		}
		list->v[i] =
			shape ? record : read_text(first, json_string_value(json_array_get(array, i)) ?: "");
	}
}

static void read_ints(struct block *first, const json_t *array, struct intlist *list)
{
	list->n = json_array_size(array);
	list->v = allocate(first, list->n * sizeof *list->v);
	for (size_t i = 0; i < list->n; i++)
		list->v[i] = json_integer_value(json_array_get(array, i));
}

static bool fits(enum shape_kind kind, const json_t *value)
{
	switch (kind) {
	case SHAPE_TEXT:
		return json_is_string(value);
	case SHAPE_INT:
		return json_is_integer(value);
	case SHAPE_BOOL:
		return json_is_boolean(value);
	case SHAPE_REAL:
		return json_is_number(value);
	case SHAPE_RECORD:
	case SHAPE_OBJECT:
		return json_is_object(value);
	default:
		return json_is_array(value);
	}
}

static void read_member(struct block *first, const struct shape_row *row, json_t *value, void *member)
{
	if (row->kind == SHAPE_TEXT)
		*(const char **)member = read_text(first, json_string_value(value));
	else if (row->kind == SHAPE_INT)
		*(int64_t *)member = json_integer_value(value);
	else if (row->kind == SHAPE_BOOL)
		*(bool *)member = json_is_true(value);
	else if (row->kind == SHAPE_REAL)
		*(double *)member = json_number_value(value);
	else if (row->kind == SHAPE_INTS)
		read_ints(first, value, member);
	else if (row->kind == SHAPE_RECORD)
		read_record(first, row->item, keep(first, value), member);
	else if (row->kind == SHAPE_TEXTS || row->kind == SHAPE_LIST)
		read_list(first, row->item, value, member);
	else
		*(json_t **)member = keep(first, value);
}

static void read_record(struct block *first, const struct shape_info *shape, json_t *json, char *record)
{
	memcpy(record, shape->empty, shape->size);
	if (!json_is_object(json))
		return;
	*(json_t **)record = json;
	for (const struct shape_row *row = shape->rows; row->key; row++) {
		json_t *value = json_object_get(json, row->key);

		if (!fits(row->kind, value))
			continue;
		*(bool *)(record + row->has_offset) = true;
		read_member(first, row, value, record + row->offset);
	}
}

const void *shape_read(const struct shape_info *shape, const json_t *json)
{
	struct block *first = block_new(shape->size);

	first->json = json_incref((json_t *)json);
	read_record(first, shape, first->json, (char *)first->top);
	return first->top;
}

const void *shape_copy(const struct shape_info *shape, const json_t *json)
{
	struct block *first = block_new(shape->size);
	void *record = first->top;

	first->copies = true;
	read_record(first, shape, (json_t *)json, record);
	*(json_t **)record = json_null();
	return record;
}

const void *shape_read_list(const struct shape_info *shape, const json_t *array)
{
	struct block *first = block_new(sizeof(struct list));

	first->json = json_incref((json_t *)array);
	read_list(first, shape, array, (struct list *)first->top);
	return first->top;
}

void shape_free(const void *read)
{
	struct block *b = read ? (struct block *)((char *)read - offsetof(struct block, top)) : NULL;

	while (b) {
		struct block *next = b->next;

		json_decref(b->json);
		free(b);
		b = next;
	}
}

/* ---- writing ---- */

static json_t *write_list(const struct shape_row *row, const void *member)
{
	const struct list *list = member;
	const struct intlist *ints = member;
	json_t *array = json_array();

	for (size_t i = 0; i < (row->kind == SHAPE_INTS ? ints->n : list->n); i++)
		ju_push(array, row->kind == SHAPE_INTS ? json_integer(ints->v[i])
			       : row->item	       ? shape_write(row->item, list->v[i])
						       : ju_string(list->v[i]));
	return array;
}

static json_t *write_member(const struct shape_row *row, const void *member)
{
	switch (row->kind) {
	case SHAPE_TEXT:
		return ju_string(*(const char *const *)member ?: "");
	case SHAPE_INT:
		return json_integer(*(const int64_t *)member);
	case SHAPE_BOOL:
		return json_boolean(*(const bool *)member);
	case SHAPE_REAL:
		return json_real(*(const double *)member);
	case SHAPE_RECORD:
		return shape_write(row->item, member);
	case SHAPE_OBJECT:
		return json_incref(*(json_t *const *)member) ?: json_object();
	case SHAPE_ARRAY:
		return json_incref(*(json_t *const *)member) ?: json_array();
	default:
		return write_list(row, member);
	}
}

/* In a record that was read only `has` counts, because its missing texts are "".  A nested record counts if
 * it was read. */
static bool is_set(const struct shape_row *row, const char *record)
{
	static const char zeros[sizeof(int64_t)];
	size_t size = row->kind == SHAPE_BOOL				  ? sizeof(bool)
		      : row->kind == SHAPE_INT || row->kind == SHAPE_REAL ? sizeof(int64_t)
									  : sizeof(void *);

	return *(const bool *)(record + row->has_offset) ||
	       (!*(json_t *const *)record && memcmp(record + row->offset, zeros, size) != 0);
}

json_t *shape_write(const struct shape_info *shape, const void *record)
{
	json_t *json = json_object();

	for (const struct shape_row *row = shape->rows; row->key; row++)
		if (!row->optional || is_set(row, record))
			ju_set_new(json, row->key, write_member(row, (const char *)record + row->offset));
	return json;
}

/* ---- lists ---- */

const void *shape_find(const void *items, size_t offset, const char *value)
{
	for (const char *const *item = items; item && *item; item++)
		if (streq(*(const char *const *)(*item + offset), value))
			return *item;
	return NULL;
}

json_t *shape_list_json(const void *items)
{
	json_t *array = json_array();

	for (json_t *const *const *item = items; item && *item; item++)
		ju_push(array, json_incref(**item));
	return array;
}
