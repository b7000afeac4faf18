/* Records and messages: accepted and refused input, and a check that each kind of message describes all its members. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "core/ccr/message.h"
#include "node/clusterd/engine/message.h"
#include "core/cmm/message.h"
#include "core/ops/message.h"
#include "core/rgm/message.h"
#include "unit_message.h"

enum colour { RED, GREEN, COLOURS };
static const char *const colour_names[COLOURS] = { "red", "green" };

struct item { uint32_t node; bool good; };
struct sample {
	bool     flag;
	int64_t  number;
	uint64_t hash;
	uint32_t small;
	const char *text;
	char     name[4];
	char    *owned;
	int64_t  times[3];
	const json_t *any;
	uint32_t node;
	nodeset  nodes;
	enum colour colour;
	struct item items[2];
	size_t   items_count;
	uint64_t hashes[2];
	size_t   hashes_count;
	const char *later;
};
static const struct record_field item[] = { NODE_FIELD(struct item, node), FIELD(struct item, good, .optional = true), { 0 } };
static const struct record_field sample[] = {
	FIELD(struct sample, flag), FIELD(struct sample, number), FIELD(struct sample, hash), FIELD(struct sample, small),
	FIELD(struct sample, text), CHARS_FIELD(struct sample, name), FIELD(struct sample, owned, .optional = true),
	TIMES_FIELD(struct sample, times), FIELD(struct sample, any), NODE_FIELD(struct sample, node), NODES_FIELD(struct sample, nodes),
	NAME_FIELD(struct sample, colour, colour_names), LIST_FIELD(struct sample, items, item), LIST_FIELD(struct sample, hashes, NULL),
	FIELD(struct sample, later, .since = 2), { 0 }
};

#define SAMPLE "{\"flag\":true,\"number\":-5,\"hash\":-1,\"small\":7,\"text\":\"a b\",\"name\":\"abc\",\"owned\":\"mine\",\"times\":[3,2]," \
	       "\"any\":{\"x\":1},\"node\":64,\"nodes\":[1,3],\"colour\":\"green\",\"items\":[{\"node\":2,\"good\":true},{\"node\":3}]," \
	       "\"hashes\":[9]}"

static void test_there_and_back(void **state)
{
	json_t *json = json_loads(SAMPLE, 0, NULL), *back = json_object();
	struct sample s = { 0 };

	(void)state;
	assert_int_equal(record_read(sample, 1, json, &s, NULL), 0);
	assert_int_equal(s.hash, UINT64_MAX);
	assert_int_equal(s.nodes, node_bit(1) | node_bit(3));
	assert_int_equal(s.colour, GREEN);
	assert_int_equal(s.items_count, 2);
	assert_true(s.items[0].good && !s.items[1].good);
	assert_int_equal(s.times[1], 2);
	assert_null(s.later);
	s.later = "x";
	record_write(sample, &s, back);
	ju_set_str(json, "later", "x");
	_cleanup_free_ char *a = ju_dump(json), *b = ju_dump(back);

	assert_string_equal(a, b);
	assert_int_equal(record_read(sample, 1, json, &s, NULL), 0);            /* read into the same struct again: its old members are freed */
	free(s.owned);
	json_decref(json);
	json_decref(back);
}

static void test_refused(void **state)
{
	static const struct { const char *key, *value, *says; unsigned version; } rows[] = {
		{ "flag", NULL, "\"flag\" is missing", 1 },              { "flag", "1", "\"flag\" has a wrong value", 1 },
		{ "number", "\"5\"", "\"number\"", 1 },                { "small", "4294967296", "\"small\"", 1 },
		{ "small", "-1", "\"small\"", 1 },                      { "text", "null", "\"text\"", 1 },
		{ "name", "\"four\"", "\"name\"", 1 },                  { "node", "0", "\"node\"", 1 },
		{ "node", "65", "\"node\"", 1 },                        { "nodes", "3", "\"nodes\"", 1 },
		{ "colour", "\"blue\"", "\"colour\"", 1 },              { "times", "[1,2,3,4]", "\"times\"", 1 },
		{ "items", "[{\"node\":1},{\"node\":1},{\"node\":1}]", "\"items\"", 1 },
		{ "items", "[{}]", "\"items\" has a wrong value: \"node\" is missing", 1 },
		{ "hashes", "[\"x\"]", "\"hashes\"", 1 },               { "later", NULL, "\"later\" is missing", 2 },
		{ "owned", "7", "\"owned\"", 1 },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		json_t *json = json_loads(SAMPLE, 0, NULL);
		struct sample s = { 0 };
		struct err err = { 0 };

		if (rows[i].value)
			ju_set_new(json, rows[i].key, json_loads(rows[i].value, JSON_DECODE_ANY, NULL));
		else
			json_object_del(json, rows[i].key);
		if (record_read(sample, rows[i].version, json, &s, &err) != -EBADMSG || !strstr(err.text, rows[i].says))
			fail_msg("%s = %s: \"%s\"", rows[i].key, rows[i].value, err.text);
		free(s.owned);
		json_decref(json);
	}
}

/* ---- all kinds ---- */

static size_t size_of(const struct record_field *f)
{
	switch (f->type) {
	case FIELD_BOOL:  return sizeof(bool);
	case FIELD_UINT32: case FIELD_NODE: case FIELD_NAME: return sizeof(uint32_t);
	case FIELD_CHARS: return f->item_max;
	case FIELD_TIMES: return f->item_max * sizeof(int64_t);
	case FIELD_LIST:  return f->item_size * f->item_max;
	default:          return sizeof(uint64_t);
	}
}

/* Every member of the struct has a row; the gaps are only padding. */
static void check_covered(const struct message_kind *kind)
{
	_cleanup_free_ char *covered = xcalloc(kind->size, 1);
	size_t gap = 0;

	for (const struct record_field *f = kind->fields; f->type; f++) {
		memset(covered + f->offset, 1, size_of(f));
		if (f->type == FIELD_LIST)
			memset(covered + f->count_offset, 1, sizeof(size_t));
	}
	for (size_t i = 0; i < kind->size; i++) {
		gap = covered[i] ? 0 : gap + 1;
		if (gap >= 8)
			fail_msg("message %s: a member before byte %zu has no row", kind->name, i);
	}
}

static void test_every_kind(void **state)
{
	static const struct message_kind *const tables[] = { cmm_messages, ccr_messages, ccr_copies, rgm_messages, ops_messages, engine_messages };
	json_t *names = json_object();
	struct message m;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(tables); i++)
		for (const struct message_kind *kind = tables[i]; kind->name; kind++) {
			json_t *json = ju_pack("{ss}", "t", kind->name);
			struct err err = { 0 };

			check_covered(kind);
			assert_null(json_object_get(names, kind->name));
			ju_set_bool(names, kind->name, true);
			(void)complete_message(tables[i], json);
			for (const struct record_field *f = kind->fields; f->type; f++)
				if (f->type == FIELD_NODE && !f->optional)
					ju_set_int(json, f->key, 1);
			if (message_read(tables[i], 3, json, &m, &err) != 1)
				fail_msg("%s", err.text);
			assert_true(m.kind == kind && m.from == 3 && m.json == json);
			json_decref(json);
		}
	json_decref(names);
}

static void test_message(void **state)
{
	json_t *stored = message_write(&cmm_messages[CMM_STORED], &(struct cmm_stored) { .epoch = 7 }), *other = json_object();
	struct err err = { 0 };
	struct message m;

	(void)state;
	assert_int_equal(message_read(cmm_messages, 2, stored, &m, &err), 1);
	assert_int_equal(((const struct cmm_stored *)message_body(&m))->epoch, 7);
	assert_int_equal(message_read(rgm_messages, 2, stored, &m, &err), 0);
	assert_int_equal(message_read(cmm_messages, 2, other, &m, &err), 0);
	json_object_del(stored, "epoch");
	assert_int_equal(message_read(cmm_messages, 2, stored, &m, &err), -EBADMSG);
	assert_string_equal(err.text, "message \"stored\" from node 2: \"epoch\" is missing");
	json_decref(stored);
	json_decref(other);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_there_and_back), cmocka_unit_test(test_refused), cmocka_unit_test(test_every_kind),
		cmocka_unit_test(test_message),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
