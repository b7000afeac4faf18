/* Records: structs that are sent or stored as JSON objects.  A table has one row for each member.  The JSON key is the name of the member.
 *
 *   struct dead { uint32_t node; const char *how; };
 *   static const struct record_field dead[] = { NODE_FIELD(struct dead, node), FIELD(struct dead, how), { 0 } };
 *
 * Reading checks the JSON object against the rows.  JSON members without a row are ignored, because a newer version may send them. */
#pragma once
#include <jansson.h>
#include <stddef.h>

#include "base/err.h"
#include "base/nodeset.h"

enum field_type {
	FIELD_END,
	FIELD_BOOL,
	FIELD_INT,              /* int64_t */
	FIELD_UINT,             /* uint64_t */
	FIELD_UINT32,
	FIELD_TEXT,             /* const char *, borrowed from the JSON that was read */
	FIELD_CHARS,            /* char array; a longer text is refused */
	FIELD_OWNED,            /* char *, allocated; reading frees the old value */
	FIELD_TIMES,            /* int64_t array that ends with its first 0 */
	FIELD_JSON,             /* const json_t *, also borrowed; null reads as NULL */
	FIELD_NODE,             /* uint32_t, from 1 to NODE_ID_MAX */
	FIELD_NODES,            /* nodeset, as an array of ids */
	FIELD_NAME,             /* enum, written as one of `names` */
	FIELD_LIST,             /* array of records, or of uint64_t when item is NULL; a longer list than the array is refused */
};

struct record_field {
	const char *key;
	enum field_type type;
	size_t   offset;
	bool     optional;              /* may be missing; reads as 0, false or NULL then, and these values are not written */
	int64_t  absent;                /* INT: the value if the member is missing */
	unsigned since;                 /* first version that has this member; JSON of an older version may lack it.  0: the first */
	const char *const *names;       /* NAME */
	size_t   name_count;
	const struct record_field *item;        /* LIST */
	size_t   item_size, item_max;           /* LIST, CHARS, TIMES */
	size_t   count_offset;          /* of the size_t with the length of the array */
};

/* Rows.  More settings may follow the member: .optional = true, .since = 2.  A member with an unsupported type does not compile. */
#define FIELD(record, member, ...) \
	{ .key = #member, .offset = offsetof(record, member), .type = _Generic(((record *)0)->member, bool: FIELD_BOOL, int64_t: FIELD_INT, \
	  uint64_t: FIELD_UINT, uint32_t: FIELD_UINT32, const char *: FIELD_TEXT, char *: FIELD_OWNED, const json_t *: FIELD_JSON, \
	  json_t *: FIELD_JSON), ##__VA_ARGS__ }
#define CHARS_FIELD(record, member, ...) \
	{ .key = #member, .offset = offsetof(record, member), .type = _Generic(((record *)0)->member, char *: FIELD_CHARS), \
	  .item_max = sizeof ((record *)0)->member, ##__VA_ARGS__ }
#define TIMES_FIELD(record, member, ...) \
	{ .key = #member, .offset = offsetof(record, member), .type = _Generic(((record *)0)->member, int64_t *: FIELD_TIMES), \
	  .item_max = sizeof ((record *)0)->member / sizeof(int64_t), ##__VA_ARGS__ }
#define NODE_FIELD(record, member, ...) \
	{ .key = #member, .offset = offsetof(record, member), .type = _Generic(((record *)0)->member, uint32_t: FIELD_NODE), ##__VA_ARGS__ }
#define NODES_FIELD(record, member, ...) \
	{ .key = #member, .offset = offsetof(record, member), .type = _Generic(((record *)0)->member, nodeset: FIELD_NODES), ##__VA_ARGS__ }
#define NAME_FIELD(record, member, name_array, ...) \
	{ .key = #member, .offset = offsetof(record, member), .type = FIELD_NAME, .names = (name_array), \
	  .name_count = sizeof (name_array) / sizeof (name_array)[0], ##__VA_ARGS__ }
/* The array `member` has its length in the size_t `member`_count. */
#define LIST_FIELD(record, member, rows, ...) \
	{ .key = #member, .offset = offsetof(record, member), .type = FIELD_LIST, .item = (rows), .item_size = sizeof ((record *)0)->member[0], \
	  .item_max = sizeof ((record *)0)->member / sizeof ((record *)0)->member[0], .count_offset = offsetof(record, member##_count), \
	  ##__VA_ARGS__ }

/* Sets the members that have a row, and no others.  -EBADMSG: a member is missing or has a wrong value, and err says which; the members before
 * it are set already.  version: of the software that wrote the JSON. */
int record_read(const struct record_field *fields, unsigned version, const json_t *json, void *ret, struct err *err);
/* Adds the members to the JSON object. */
void record_write(const struct record_field *fields, const void *record, json_t *to);

json_t  *nodeset_to_json(nodeset set);
nodeset  nodeset_from_json(const json_t *array);        /* ignores elements that are not valid node ids */
/* The same for a member []int of a shape.  The list of NODESET_INTS lives until the end of the block. */
struct intlist;
nodeset  nodeset_from_ints(struct intlist ids);
struct intlist nodeset_to_ints(nodeset set, int64_t room[static NODE_ID_MAX]);
#define NODESET_INTS(set) nodeset_to_ints(set, (int64_t[NODE_ID_MAX]) { 0 })
