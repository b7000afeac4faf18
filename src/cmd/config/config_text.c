#include "cmd/config/config_text.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/json.h"
#include "base/text.h"

static const struct { char plain, letter; } escapes[] = { { '\n', 'n' }, { '\t', 't' }, { '\r', 'r' }, { '\\', '\\' } };

static char letter_of(char plain)
{
	for (size_t i = 0; i < ARRAY_SIZE(escapes); i++)
		if (escapes[i].plain == plain)
			return escapes[i].letter;
	return 0;
}

enum blanks { BLANKS_PLAIN, BLANKS_AT_END, BLANKS_ALL };       /* which become \s */

static void add_escaped(struct buf *b, const char *s, size_t len, enum blanks blanks)
{
	for (size_t i = 0; i < len; i++) {
		char letter = letter_of(s[i]);

		if (s[i] == ' ' && (blanks == BLANKS_ALL || (blanks == BLANKS_AT_END && i + 1 == len)))
			letter = 's';
		if (letter)
			buf_printf(b, "\\%c", letter);
		else
			buf_add(b, s + i, 1);
	}
}

char *config_text_escape(const char *value)
{
	struct buf b = { 0 };

	add_escaped(&b, value, strlen(value), BLANKS_PLAIN);
	return buf_take(&b);
}

/* -EINVAL: a broken escape. */
static int unescape(const char *s, size_t len, struct buf *b)
{
	for (size_t i = 0; i < len; i++) {
		char c = s[i];

		if (c == '\\') {
			char plain = 0;

			if (++i == len)
				return -EINVAL;
			for (size_t k = 0; k < ARRAY_SIZE(escapes); k++)
				if (escapes[k].letter == s[i])
					plain = escapes[k].plain;
			c = s[i] == 's' ? ' ' : plain;
			if (!c)
				return -EINVAL;
		}
		buf_add(b, &c, 1);
	}
	return 0;
}

/* ---- writing ---- */

static void add_lines(struct buf *b, const char *value)
{
	for (;;) {
		size_t n = strcspn(value, "\n");

		buf_puts(b, n ? "| " : "|");
		add_escaped(b, value, n, BLANKS_AT_END);
		buf_puts(b, "\n");
		if (!value[n])
			return;
		value += n + 1;
	}
}

static void add_pair(struct buf *b, const char *key, const char *value)
{
	add_escaped(b, key, strlen(key), BLANKS_ALL);
	if (strchr(value, '\n')) {
		buf_puts(b, " |\n");
		add_lines(b, value);
		return;
	}
	buf_puts(b, *value ? " = " : " =");
	add_escaped(b, value, strlen(value), BLANKS_AT_END);
	buf_puts(b, "\n");
}

void config_text_add(struct buf *b, const char *table, int64_t generation, const json_t *data)
{
	_cleanup_free_ const char **keys = ju_keys(data);

	buf_printf(b, "[%s] generation %" PRId64 "\n", table, generation);
	for (size_t i = 0; keys[i]; i++)
		add_pair(b, keys[i], ju_str(data, keys[i], ""));
}

/* ---- reading ---- */

struct parser {
	json_t *tables, *now;           /* the data of the section being read; NULL before the first */
	char   *key;                    /* of the multi-line value being read */
	struct buf value;
	bool    any_line;
	unsigned line;
	json_t *warnings;
};

static int wrong(const struct parser *p, struct err *err, const char *what)
{
	return err_set(err, -EINVAL, "line %u: %s", p->line, what);
}

static void warn(const struct parser *p, const char *what)
{
	const char *table = ju_str(json_array_get(p->tables, json_array_size(p->tables) - 1), "table", "");
	_cleanup_free_ char *text = xasprintf("line %u: %s", p->line, what);

	if (p->warnings)
		ju_push(p->warnings, ju_pack("{ss,ss,ss}", "table", table, "key", p->key, "text", text));
}

static int end_of_value(struct parser *p, struct err *err)
{
	char *value;
	int r = 0;

	if (!p->key)
		return 0;
	if (!p->any_line)
		r = wrong(p, err, "a line that begins with \"|\" was expected");
	value = buf_take(&p->value);
	ju_set_str(p->now, p->key, value);
	free(value);
	free(TAKE_PTR(p->key));
	return r;
}

static int take_section(struct parser *p, char *s, struct err *err)
{
	static const char generation[] = "generation";
	char *close = strchr(s, ']'), *text;
	const char *table = s + 1;
	int64_t base = 0;
	json_t *v;
	size_t i;

	if (!close || !strspn(close + 1, TEXT_BLANKS))
		return wrong(p, err, "a section begins with \"[TABLE] generation NUMBER\" or \"[TABLE] new\"");
	*close = '\0';
	text = close + 1 + strspn(close + 1, TEXT_BLANKS);
	if (strncasecmp(text, generation, strlen(generation)) == 0 && strspn(text + strlen(generation), TEXT_BLANKS)) {
		char *end = NULL;

		text += strlen(generation) + strspn(text + strlen(generation), TEXT_BLANKS);
		base = strtoll(text, &end, 10);
		if (*end || base <= 0 || !isdigit((unsigned char)*text))
			return wrong(p, err, "the generation is not a number");
	} else if (!strieq(text, "new")) {
		return wrong(p, err, "the name of the table is followed by \"generation NUMBER\" or \"new\"");
	}
	json_array_foreach(p->tables, i, v)
		if (streq(ju_str(v, "table", ""), table))
			return wrong(p, err, "the table has two sections");
	p->now = json_object();
	ju_push(p->tables, ju_pack("{ss,sI,so,sI}", "table", table, "base", (json_int_t)base, "data", p->now, "line", (json_int_t)p->line));
	return 0;
}

/* The names of properties of groups and resources are the same in any case. */
static bool has_key(const json_t *data, const char *key)
{
	const char *dot = strrchr(key, '.'), *other;
	json_t *v;

	if (dot && (strstr(key, ".prop.") || strstr(key, ".ext.")))
		json_object_foreach((json_t *)data, other, v)
			if (strncmp(other, key, (size_t)(dot - key)) == 0 && strieq(other, key))
				return true;
	return json_object_get(data, key);
}

/* The first word, if "=" or "|" follows it; else what comes before the first "=". */
static size_t key_length(const char *s)
{
	size_t n = strcspn(s, " \t");
	char next = s[n + strspn(s + n, " \t")];

	return next == '=' || next == '|' ? n : strcspn(s, " \t=");
}

/* An export writes the blanks at the beginning of a value, and "#", as they are.  So both belong to the value. */
static int take_value(struct parser *p, const char *s, struct err *err)
{
	s = text_after(s, TEXT_NO_BREAK_SPACE) ?: s + (*s == ' ');
	s += *s == '\t' ? strspn(s, " \t") : 0;
	if (*s == ' ')
		warn(p, "the value begins with a blank; if it should not, write only one blank behind \"=\"");
	else if (*s == '#' || text_find_comment(s))
		warn(p, "\"#\" and the rest of the line belong to the value; a comment needs a line of its own");
	if (unescape(s, strlen(s), &p->value) < 0)
		return wrong(p, err, "the value has a broken escape");
	return end_of_value(p, err);
}

/* No key has a no-break space. */
static char *with_plain_blanks_before_value(char *s)
{
	for (char *at; (at = memmem(s, strcspn(s, "=|"), TEXT_NO_BREAK_SPACE, 2));)
		at[0] = at[1] = ' ';
	return s;
}

static int take_pair(struct parser *p, char *s, struct err *err)
{
	_cleanup_(buf_done) struct buf key = { 0 };
	size_t n = key_length(with_plain_blanks_before_value(s));
	char *op = s + n + strspn(s + n, " \t");

	if (!p->now)
		return wrong(p, err, "this line is before the first section, which begins with \"[TABLE] generation NUMBER\"");
	if (*op == '|')
		text_cut_comment(op);
	if (n == 0 || s[0] == '|' || (*op != '=' && !streq(op, "|")))
		return wrong(p, err, "this is neither \"key = value\" nor \"key |\"");
	if (unescape(s, n, &key) < 0)
		return wrong(p, err, "the key has a broken escape");
	if (has_key(p->now, key.s))
		return wrong(p, err, "the key appears twice");
	p->key = buf_take(&key);
	p->any_line = *op == '=';
	return *op == '|' ? 0 : take_value(p, op + 1, err);
}

static int take_line(struct parser *p, char *s, struct err *err)
{
	int r;

	if (s[0] == '[')
		text_cut_comment(s);
	if (!text_is_utf8(s))
		return wrong(p, err, "this is not UTF-8 text; save the file as UTF-8");
	if (p->key && s[0] == '|') {
		if (s[1] && s[1] != ' ' && s[1] != '\t')
			return wrong(p, err, "\"|\" must be followed by a blank");
		if (p->any_line)
			buf_puts(&p->value, "\n");
		p->any_line = true;
		return s[1] && unescape(s + 2, strlen(s + 2), &p->value) < 0 ? wrong(p, err, "the value has a broken escape") : 0;
	}
	r = end_of_value(p, err);
	if (r < 0)
		return r;
	return s[0] == '[' ? take_section(p, s, err) : take_pair(p, s, err);
}

int config_text_parse(const char *text, json_t **ret, json_t *warnings, struct err *err)
{
	struct parser p = { .tables = json_array(), .warnings = warnings };
	int r = 0;

	FOR_TEXT_LINES(line, text) {
		p.line = line.number;
		r = take_line(&p, line.text, err);
		if (r < 0)
			break;
	}
	if (r == 0)
		r = end_of_value(&p, err);
	free(p.key);
	buf_done(&p.value);
	if (r < 0)
		json_decref(p.tables);
	else
		*ret = p.tables;
	return r;
}
