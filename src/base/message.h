/* Messages between nodes: JSON objects on the wire, structs in the code.  Each module has a table of its kinds of messages:
 *
 *   {"t":"stored","v":1,"epoch":7}   <──>   struct cmm_stored { .epoch = 7 }
 *
 * A message that does not match its table is refused as a whole, by all nodes alike. */
#pragma once
#include "base/record.h"

struct message_kind {
	const char *name;               /* "t" on the wire; NULL ends a table */
	const struct record_field *fields;
	size_t size;                    /* of its struct */
};
#define MESSAGE_KIND(name, record, fields) { name, fields, sizeof(record) }

#define MESSAGE_VERSION  1u             /* "v" on the wire; new fields need a new version */
#define MESSAGE_BODY_MAX 6144

struct message {
	uint32_t from;                  /* node */
	const struct message_kind *kind;
	const json_t *json;             /* the whole message; the body borrows texts from it */
	alignas(max_align_t) unsigned char bytes[MESSAGE_BODY_MAX];
};

/* The table row for this message; NULL: the table has none. */
const struct message_kind *message_kind_of(const struct message_kind *kinds, const json_t *json);
/* 1: *ret is filled.  0: the message is not in this table.  -EBADMSG: a field is missing or wrong; err says which. */
int message_read(const struct message_kind *kinds, uint32_t from, const json_t *json, struct message *ret, struct err *err);
bool message_is_of(const struct message *message, const struct message_kind *kinds);
/* The struct of its kind. */
static inline const void *message_body(const struct message *message) { return message->bytes; }
/* The caller owns the result. */
json_t *message_write(const struct message_kind *kind, const void *body);
