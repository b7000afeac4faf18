#include "observe/web/http/state_text.h"

#include "base/buf.h"
#include "base/json.h"

struct writer {
	struct buf text;
	const json_t *status, *groups, *explain;
	json_t *before,
		*now; /* address of a value -> [the value, its text].  That keeps the address in use */
};

static void add_dump(struct writer *w, const json_t *value)
{
	_cleanup_free_ char *text = ju_dump(value);

	buf_puts(&w->text, text);
}

static void add_known(struct writer *w, json_t *value)
{
	char address[24];
	json_t *entry;

	text_printf(address, sizeof address, "%p", (void *)value);
	entry = json_incref(json_object_get(w->before, address));
	if (!entry) {
		_cleanup_free_ char *text = ju_dump(value);

		entry = ju_pack("[Os]", value, text);
	}
	buf_puts(&w->text, json_string_value(json_array_get(entry, 1)));
	ju_set_new(w->now, address, entry);
}

static void add_groups(struct writer *w)
{
	buf_puts(&w->text, "[");
	for (size_t i = 0; i < json_array_size(w->groups); i++) {
		buf_puts(&w->text, i ? "," : "");
		add_known(w, json_array_get(w->groups, i));
	}
	buf_puts(&w->text, "]");
}

static void add_object(struct writer *w, const json_t *object)
{
	_cleanup_free_ const char **keys = ju_keys(object);

	buf_puts(&w->text, "{");
	for (size_t i = 0; keys[i]; i++) {
		_cleanup_json_ json_t *key = ju_string(keys[i]);
		json_t *value = json_object_get(object, keys[i]);

		buf_puts(&w->text, i ? "," : "");
		add_dump(w, key);
		buf_puts(&w->text, ":");
		if (object == w->explain)
			add_known(w, value);
		else if (value == w->status || value == w->explain)
			add_object(w, value);
		else if (value == w->groups)
			add_groups(w);
		else
			add_dump(w, value);
	}
	buf_puts(&w->text, "}");
}

char *state_text(const json_t *state, json_t **known)
{
	const json_t *status = ju_obj(state, "status");
	struct writer w = { .status = status,
			    .groups = ju_arr(status, "groups"),
			    .explain = ju_obj(state, "explain"),
			    .before = *known,
			    .now = json_object() };

	add_object(&w, state);
	json_decref(*known);
	*known = w.now;
	return buf_take(&w.text);
}
