#include "base/reason.h"

const struct reason_row reason_rows[REASON_COUNT] = {
	{ "", "" },
#define REASON(name, ...) { __VA_ARGS__ },
#include "base/reasons.inc"
#undef REASON
};

enum reason_kind reason_kind(const char *code)
{
	for (enum reason_kind kind = 0; kind < REASON_COUNT; kind++)
		if (streq(reason_rows[kind].code, code))
			return kind;
	return REASON_NONE;
}

/* at: after "{".  Returns the place after "}". */
static const char *add_field(struct buf *text, const char *at, const struct reason *fields)
{
	size_t lead = strspn(at, ": "), n = strcspn(at + lead, "}");
	const struct shape_row *row = reason_shape.rows;
	const void *member;

	while (row->key && (strncmp(row->key, at + lead, n) != 0 || row->key[n]))
		row++;
	assert(row->key);
	member = (const char *)fields + row->offset;
	if (row->kind == SHAPE_INT)
		buf_printf(text, "%lld", (long long)*(const int64_t *)member);
	else if (*(const char *const *)member && **(const char *const *)member)
		buf_printf(text, "%.*s%s", (int)lead, at, *(const char *const *)member);
	return at + lead + n + 1;
}

static char *fill(const char *sentence, const struct reason *fields)
{
	struct buf text = { 0 };

	for (const char *at = sentence; *at;) {
		size_t n = strcspn(at, "{");

		buf_add(&text, at, n);
		at = at[n] ? add_field(&text, at + n + 1, fields) : at + n;
	}
	return buf_take(&text);
}

char *reason_sentence(enum reason_kind kind, const struct reason *fields)
{
	return fill(reason_rows[kind].sentence, fields);
}

json_t *reason_wait(enum reason_kind kind, const struct reason *fields)
{
	_cleanup_free_ char *what = reason_sentence(kind, fields);
	_cleanup_free_ char *cure = fill(reason_rows[kind].step, fields);

	return ju_pack("{ss,ss,ss}", "what", what, "cure", cure, "code", reason_rows[kind].code);
}

json_t *reason_new(enum reason_kind kind, const struct reason *fields)
{
	struct reason reason = *fields;

	reason.code = reason_rows[kind].code;
	return reason_json(&reason);
}
