#include "databases/engines/postgresql/hba.h"

#include <errno.h>

#include "base/plain.h"
#include "base/shape.h"

#define BLANKS		   " \t\r"
#define NO_BREAK_SPACE	   "\xc2\xa0"
#define PROPERTY_MAX_BYTES 32768 /* each keeper reads the properties four times a second */

static void split(const char *at, struct strlist *words)
{
	while (*(at += strspn(at, BLANKS ",")) && *at != '#') {
		const char *begin = at;
		bool quoted = false;

		for (; *at && (quoted || !strchr(BLANKS ",#", *at)); at++)
			quoted ^= *at == '"';
		at += *at == ',';
		strlist_take(words, xasprintf("%.*s%s", (int)(at - begin), begin, quoted ? "\"" : ""));
	}
}

bool hba_line_next(const char **text, bool continues, struct hba_line *line)
{
	_cleanup_(buf_done) struct buf joined = { 0 };
	bool goes_on = true;

	strlist_done(&line->words);
	if (!**text)
		return false;
	line->raw = *text;
	line->number = line->newlines + 1;
	while (goes_on && **text) {
		const char *begin = *text;
		size_t len = strcspn(begin, "\n");

		*text += len + (begin[len] == '\n');
		line->newlines++;
		while (len && begin[len - 1] == '\r')
			len--;
		goes_on = continues && len && begin[len - 1] == '\\';
		buf_add(&joined, begin, len - goes_on);
	}
	line->raw_len = (size_t)(*text - line->raw);
	split(joined.s ?: "", &line->words);
	return true;
}

void hba_line_done(struct hba_line *line)
{
	strlist_done(&line->words);
}

char *hba_format(const struct strlist *words)
{
	struct buf text = { 0 };

	FOR_ALL(word, *words)
		buf_printf(&text, "%s%s", text.len && text.s[text.len - 1] != ',' ? " " : "", word);
	/* The server would take a backslash at the end for a continuation. */
	buf_puts(&text, text.len && text.s[text.len - 1] == '\\' ? " " : "");
	return buf_take(&text);
}

char *hba_unquote(const char *word)
{
	struct buf text = { 0 };
	bool quoted = false;

	for (; *word && (quoted || *word != ','); word++)
		if (*word != '"')
			buf_add(&text, word, 1);
		else if (quoted && word[1] == '"')
			buf_add(&text, word++, 1);
		else
			quoted = !quoted;
	return buf_take(&text);
}

bool hba_has_secret(const char *rule)
{
	return strcasestr(rule, "ldapbindpass") || strcasestr(rule, "radiussecret");
}

bool hba_is_unedited(const char *text)
{
	constexpr size_t rules_of_initdb = 4;
	_cleanup_(hba_line_done) struct hba_line line = { 0 };
	size_t count = 0;

	while (hba_line_next(&text, false, &line)) {
		char *const *word = line.words.v;

		if (!line.words.n || streq(word[0], "local"))
			continue;
		if (line.words.n != 5 || !streq(word[0], "host") ||
		    !text_has_word("all replication", " ", word[1]) || !streq(word[2], "all") ||
		    !text_has_word("127.0.0.1/32 ::1/128", " ", word[3]))
			return false;
		count++;
	}
	return count == rules_of_initdb;
}

static int add_rule(struct buf *value, const struct hba_line *line, struct err *err)
{
	_cleanup_free_ char *rule = hba_format(&line->words), *plain = plain_text(rule);

	if (hba_has_secret(rule))
		return err_set(
			err, -EINVAL,
			"line %u has a password, and every user can read a property; put that option into "
			"a file on each node, and write @/PATH/OF/FILE in its place",
			line->number);
	FOR_ALL(word, line->words)
		if (strstr(word, NO_BREAK_SPACE) && !strchr(word, '"'))
			return err_set(err, -EINVAL, "line %u has a no-break space; type a plain one",
				       line->number);
	if (!streq(rule, plain))
		return err_set(err, -EINVAL,
			       "line %u has a character that is not printable UTF-8; remove it, or save the "
			       "file as UTF-8",
			       line->number);
	buf_puts(value, value->len ? "; " : "");
	for (const char *c = rule; *c; c++)
		buf_printf(value, "%s%c", strchr(";\\", *c) ? "\\" : "", *c);
	return 0;
}

int hba_to_property(const char *text, char **ret, struct err *err)
{
	_cleanup_(hba_line_done) struct hba_line line = { 0 };
	_cleanup_(buf_done) struct buf value = { 0 };

	while (hba_line_next(&text, true, &line))
		if (line.words.n && add_rule(&value, &line, err) < 0)
			return -EINVAL;
	if (!value.len)
		return err_set(
			err, -EINVAL,
			"there is no rule; to use the pg_hba.conf of each node, give -p Access_rules=");
	if (value.len > PROPERTY_MAX_BYTES)
		return err_set(err, -EINVAL,
			       "the rules have more than %d bytes; join users in roles, and addresses in "
			       "networks",
			       PROPERTY_MAX_BYTES);
	*ret = buf_take(&value);
	return 0;
}

char *hba_from_property(const char *value)
{
	struct buf text = { 0 };

	for (; *value; value++) {
		bool protected = *value == '\\' && value[1];

		value += protected;
		buf_add(&text, *value == ';' && !protected ? "\n" : value, 1);
	}
	return buf_take(&text);
}
