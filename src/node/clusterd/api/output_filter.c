/* Output gets into the replicated state in three ways: as the output of a method; as the status message of a
 * resource with a fault, where agents quote their application; and as the refusal of a Position method.  The
 * members that hold these are replaced as a whole.  Sentences that quote them are cut.  They cannot be made
 * anew from their reasons, because an entry of the journal may have only the sentence. */
#include "node/clusterd/api/output_filter.h"

#include "base/reason.h"
#include "base/secret.h"
#include "core/rgm/rgm.h"
#include "core/rgm/rt.h"

/* The members that hold sentences of the cluster. */
static const char *const sentence_keys[] = { "why", "cause", "what", "text", "message", "m", "msg" };
/* In a sentence, the name of a node, ": " and output follow these words. */
static const char *const before_node[] = { " failed to start on ", " gave over from ",
					   "Validate refused the change on ", "Update failed on " };

static bool member_is(const json_t *object, const char *key, const char *value)
{
	return streq(ju_str(object, key, ""), value);
}

/* A snapshot has the status as a number. */
static bool is_fault(const json_t *object, const char *key)
{
	int64_t number = ju_int(object, key, STATUS_OK);

	return number == STATUS_FAULTED || number == STATUS_DEGRADED || member_is(object, key, "FAULTED") ||
	       member_is(object, key, "DEGRADED");
}

static void hide(json_t *object, const char *key)
{
	if (*ju_str(object, key, ""))
		ju_set_str(object, key, OUTPUT_HIDDEN);
}

/* Hides the bytes of the member from `from` up to `rest`.  from NULL: nothing. */
static void hide_part(json_t *object, const char *key, const char *from, const char *rest)
{
	const char *text = ju_str(object, key, "");
	_cleanup_free_ char *shown =
		from ? xasprintf("%.*s" OUTPUT_HIDDEN "%s", (int)(from - text), text, rest) : NULL;

	if (shown)
		ju_set_str(object, key, shown);
}

/* What follows these words; NULL: the text does not have them. */
static const char *after(const char *text, const char *words)
{
	const char *at = text ? strstr(text, words) : NULL;

	return at ? at + strlen(words) : NULL;
}

static const char *earlier(const char *a, const char *b)
{
	return a && (!b || a < b) ? a : b;
}

/* NULL: the sentence quotes no output. */
static const char *find_output(const char *sentence)
{
	const char *first = after(after(sentence, " fails the check "), " fails: ");

	for (size_t i = 0; i < ARRAY_SIZE(before_node); i++)
		for (const char *node = sentence; (node = after(node, before_node[i]));) {
			const char *blank = strchr(node, ' ');

			if (blank && blank[-1] == ':')
				first = earlier(first, blank + 1);
		}
	for (int method = 0; method < METHOD_COUNT && strstr(sentence, " failed: "); method++) {
		_cleanup_free_ char *words = xasprintf("%s failed: ", rt_method_names[method]);

		first = earlier(first, after(sentence, words));
	}
	return first;
}

/* The part of a "why" that says why the group stays offline; "": it has none. */
static const char *find_hindrances(const char *why)
{
	const char *last = "";

	for (const char *at = why; (at = strstr(at, STAYS_OFFLINE)); at++)
		last = at;
	return last;
}

/* What an election waits for comes first; then the refusals of the nodes follow. */
static void hide_refusals(json_t *object, const char *key, const char *hindrances)
{
	hide_part(object, key, after(hindrances, "; "), "");
}

static void filter_sentences(json_t *object)
{
	const json_t *reason = ju_obj(object, "reason");
	const char *election = reason_rows[REASON_ELECTION].code;

	if (member_is(reason, "offline", election))
		hide_refusals(object, "why", after(ju_str(object, "why", ""), STAYS_OFFLINE));
	if (member_is(object, "offline", election))
		hide_refusals(object, "hindrances", ju_str(object, "hindrances", ""));
	if (member_is(object, "code", reason_rows[REASON_WAITS_ELECTION].code))
		hide_refusals(object, "what", ju_str(object, "what", ""));
	if (json_object_get(object, "check"))
		hide_part(object, "text", after(ju_str(object, "text", ""), " fails: "), "");
	for (size_t i = 0; i < ARRAY_SIZE(sentence_keys); i++) {
		const char *output = find_output(ju_str(object, sentence_keys[i], ""));
		bool stays_offline =
			output && streq(sentence_keys[i], "why") && json_object_get(reason, "offline");

		hide_part(object, sentence_keys[i], output, stays_offline ? find_hindrances(output) : "");
	}
}

/* Is its "why" the output of a method, a status message, or a command? */
static bool is_event_with_output(const json_t *object)
{
	return member_is(object, "kind", "method") || member_is(object, "kind", "config") ||
	       (member_is(object, "kind", "status") && is_fault(object, "to")) ||
	       (member_is(object, "kind", "resource") && !json_object_get(object, "reason"));
}

/* A message of the log may have properties, whole tables, and the command that has set them. */
static void filter_message(json_t *message)
{
	static const char *const keys[] = { "props", "ext", "any", "args", "data", "tables", "steps" };

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		(void)json_object_del(message, keys[i]);
	hide(message, "cmd");
}

static void filter_members(json_t *object)
{
	if (json_object_get(object, "t"))
		filter_message(object);
	hide(object, "output");
	hide(object, "said");
	hide(object, "no_position");
	if (is_fault(object, "status") || is_fault(object, "st")) {
		hide(object, "message");
		hide(object, "msg");
		hide(object, "m");
	}
	if (json_object_get(object, "code") && json_object_get(object, "resource"))
		hide(object, "detail");
	if (member_is(object, "answer", "refused") ||
	    (member_is(object, "t", "rgm.position") && !ju_bool(object, "given", false)))
		hide(object, "text");
	if (is_event_with_output(object))
		hide(object, "why");
}

static void filter(json_t *json) /* NOLINT(misc-no-recursion): as deep as the JSON, which jansson limits */
{
	const char *key;
	json_t *value;

	for (size_t i = 0; i < json_array_size(json); i++)
		filter(json_array_get(json, i));
	if (!json_is_object(json))
		return;
	filter_sentences(json);
	filter_members(json);
	json_object_foreach(json, key, value)
		filter(value);
}

json_t *output_filter(json_t *reply)
{
	json_t *copy = json_deep_copy(reply); /* parts of a reply belong to the engine */

	json_decref(reply);
	filter(copy);
	return copy;
}

void output_filter_text(struct buf *text, size_t from)
{
	_cleanup_json_ json_t *json = NULL;
	_cleanup_free_ char *filtered = NULL;

	if (text->len == from)
		return;
	json = json_loadb(text->s + from, text->len - from, 0, NULL);
	filter(json);
	filtered = json ? ju_dump(json) : xstrdup("{}");
	text->len = from;
	buf_puts(text, filtered);
}
