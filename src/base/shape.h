/* Shapes: JSON of a fixed form, as C structs.  A Varlink description says the form once, and tools/shapes.py
 * makes "base/shapes/NAME.h" from it.  A misspelt member then does not compile.
 *
 *   type NodeStatus (name: string, watchdog_s: ?int)       struct node_status, struct node_status_list
 *   method Status() -> (nodes: []NodeStatus)               struct status_reply; with arguments, status_params
 *
 *   _cleanup_shape_ const struct status_reply *status = status_reply_read(json);
 *   FOR_ALL(node, status->nodes)
 *           printf("%s %lld\n", node->name, node->has.watchdog_s ? (long long)node->watchdog_s : -1);
 *
 * Reading never fails, because the writer may be another release.  A member that is missing or has another
 * type is "", 0, false, an empty list or an empty record, and `has` says so.  Maps and the type `object` stay
 * JSON, and are NULL then.  The member `json` is the object that was read; it is NULL in an empty record.
 * A keyword of C gets a "_": do_.  Messages between nodes must be checked instead: record.h. */
#pragma once
#include "base/buf.h"
#include "base/json.h"

enum shape_kind {
	SHAPE_TEXT,
	SHAPE_INT,
	SHAPE_BOOL,
	SHAPE_REAL,
	SHAPE_TEXTS,
	SHAPE_INTS,
	SHAPE_RECORD,
	SHAPE_LIST,
	SHAPE_ARRAY,
	SHAPE_OBJECT
};

struct shape_row {
	const char *key, *type; /* as in the description, without "?" */
	enum shape_kind kind;
	bool optional;
	size_t offset, has_offset;
	const struct shape_info *item; /* of the named type in `type`; NULL: there is none */
};

struct shape_info {
	size_t size;
	const void *empty;
	const struct shape_row *rows; /* the last one has no key */
};

/* A row of NAME_replies[], which ends with an empty one. */
struct shape_reply {
	const char *method;
	const struct shape_info *shape;
};

struct intlist {
	int64_t *v;
	size_t n;
};

/* These keep a reference to the JSON, which must not change until shape_free().  json may be NULL. */
const void *shape_read(const struct shape_info *shape, const json_t *json);
const void *shape_read_list(const struct shape_info *shape, const json_t *array);
/* For a record that is kept long: it needs a fraction of the memory of its JSON.  The member `json` of the
 * record and of the items of its lists is JSON's null. */
const void *shape_copy(const struct shape_info *shape, const json_t *json);
void shape_free(const void *read); /* NULL is fine */
/* An optional member is written if it is not NULL, 0 or empty, or if `has` is set.  Caller decrefs. */
json_t *shape_write(const struct shape_info *shape, const void *record);

static inline void shape_freep(const void *read)
{
	shape_free(*(const void *const *)read);
}
#define _cleanup_shape_ _cleanup_(shape_freep)

/* Declares the list type and the JSON functions of struct NAME.  A list ends with NULL, like a strlist;
 * no_NAME is the empty record. */
#define SHAPE(name)                                                                   \
	struct name##_list {                                                          \
		const struct name **v;                                                \
		size_t n;                                                             \
	};                                                                            \
	extern const struct shape_info name##_shape;                                  \
	static inline const struct name *name##_read(const json_t *json)              \
	{                                                                             \
		return shape_read(&name##_shape, json);                               \
	}                                                                             \
	static inline const struct name##_list *name##_list_read(const json_t *array) \
	{                                                                             \
		return shape_read_list(&name##_shape, array);                         \
	}                                                                             \
	static inline json_t *name##_json(const struct name *record)                  \
	{                                                                             \
		return shape_write(&name##_shape, record);                            \
	}                                                                             \
	extern const struct name no_##name

/* ---- lists of records; FOR_ALL also takes a strlist ---- */

/* NOLINTBEGIN(bugprone-macro-parentheses): `item` is declared */
#define FOR_ALL(item, list) \
	for (typeof(*(list).v) *item##_at = (list).v, item; item##_at && (item = *item##_at); item##_at++)

/* Reads one item of a JSON array after the other, so an empty array costs nothing.  Do not use break. */
#define FOR_EACH_READ(type, item, array)                                            \
	for (size_t item##_at = 0; item##_at < json_array_size(array); item##_at++) \
		for (_cleanup_shape_ const struct type *item =                      \
			     type##_read(json_array_get(array, item##_at));         \
		     item; shape_free(item), item = NULL)
/* NOLINTEND(bugprone-macro-parentheses) */

/* The first record whose text `member` has this value; NULL: none.  For chains: (FIND(...) ?: &no_NAME)->x */
#define FIND(list, member, value) \
	((typeof(*(list).v))shape_find((list).v, offsetof(typeof(**(list).v), member), value))
const void *shape_find(const void *items, size_t offset, const char *value);

/* For a list of one's own, which begins as { 0 }.  The records are borrowed. */
#define LIST_ADD(list, item)                                                    \
	do {                                                                    \
		(list).v = xrealloc((list).v, ((list).n + 2) * sizeof(void *)); \
		(list).v[(list).n++] = (item);                                  \
		(list).v[(list).n] = NULL;                                      \
	} while (0)
#define _cleanup_list_ _cleanup_(freep) /* frees the array v, which is the first member of a list */

/* The JSON of all records, as an array.  Caller decrefs. */
#define LIST_JSON(list) shape_list_json((list).v)
json_t *shape_list_json(const void *items);
