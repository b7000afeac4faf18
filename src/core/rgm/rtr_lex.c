#include "core/rgm/rtr_lex.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <strings.h>

#include "base/buf.h"
#include "base/plain.h"
#include "core/rgm/rt_impl.h"

int rtr_error(const char *file, struct rtr_pos pos, struct err *err, const char *fmt, ...)
{
	char text[sizeof err->text];

	TEXT_FORMAT(text, fmt);    /* a longer sentence is cut */
	return err_set(err, -EINVAL, "%s:%u:%u: %s", file, pos.line, pos.column, text);
}

void rtr_token_done(struct rtr_token *token)
{
	free(token->text);
	*token = (struct rtr_token) { 0 };
}

void rtr_warn(struct rtr_lexer *lexer, struct rtr_pos pos, const char *fmt, ...)
{
	_cleanup_free_ char *text = NULL;

	if (!lexer->warnings || lexer->warning_count++ >= RTR_WARNINGS_MAX)
		return;
	text = XFORMAT(fmt);
	strlist_take(lexer->warnings, xasprintf("%s:%u:%u: %s", lexer->file, pos.line, pos.column, text));
}

static void advance(struct rtr_lexer *lexer)
{
	if (*lexer->s++ == '\n') {
		lexer->pos.line++;
		lexer->pos.column = 1;
	} else {
		lexer->pos.column++;
	}
}

static void advance_by(struct rtr_lexer *lexer, size_t n)
{
	while (n--)
		advance(lexer);
}

static bool at_crlf(const char *s, const char *end)
{
	return s < end && *s == '\r' && (s + 1 == end || s[1] == '\n');
}

static bool at_line_end(const char *s, const char *end)
{
	return s == end || *s == '\n' || at_crlf(s, end);
}

static bool is_blank(char c)
{
	return c == ' ' || c == '\t' || c == '\v' || c == '\f';
}

static bool is_word_char(char c)
{
	return c > ' ' && c <= '~' && !strchr(";,{}\"#=", c);
}

static size_t word_length(const struct rtr_lexer *lexer)
{
	const char *s = lexer->s;
	bool is_wide = lexer->sun_values && lexer->in_value;

	while (s < lexer->end && (is_word_char(*s) || (is_wide && strchr("=#{}", *s))))
		s++;
	return (size_t)(s - lexer->s);
}

static void skip_to_line_end(struct rtr_lexer *lexer)
{
	while (lexer->s < lexer->end && *lexer->s != '\n')
		advance(lexer);
}

/* 0: the next character is not printable.  The text need not end with a NUL. */
static size_t printable_length(const struct rtr_lexer *lexer)
{
	char next[5] = "";

	memcpy(next, lexer->s, MIN((size_t)(lexer->end - lexer->s), sizeof next - 1));
	return plain_length(next);
}

static int lex_string(struct rtr_lexer *lexer, char **ret, struct err *err)
{
	_cleanup_(buf_done) struct buf text = { 0 };
	struct rtr_pos start = lexer->pos;

	advance(lexer);
	while (lexer->s < lexer->end && *lexer->s != '"') {
		char c = *lexer->s;

		if (at_line_end(lexer->s, lexer->end)) {
			if (!lexer->sun_values)
				break;
			buf_puts(&text, c == '\n' ? " " : "");  /* tables and listings have one line for a value */
			advance(lexer);
			continue;
		}
		if (!lexer->sun_values && c == '\\' && lexer->s + 1 < lexer->end && (lexer->s[1] == '"' || lexer->s[1] == '\\')) {
			advance(lexer);
			c = *lexer->s;
		}
		size_t n = c == '\t' ? 1 : printable_length(lexer);

		if (!n)
			return rtr_error(lexer->file, lexer->pos, err,
					 "byte 0x%02x in a string; remove control characters, and save the file as UTF-8", (unsigned char)c);
		buf_add(&text, lexer->s, n);
		advance_by(lexer, n);
	}
	if (at_line_end(lexer->s, lexer->end))
		return rtr_error(lexer->file, start, err, "this string has no closing '\"' on its line; add it");
	advance(lexer);
	if (text.len > PROP_VALUE_MAX)
		return rtr_error(lexer->file, start, err, "string of %zu bytes; at most %d are allowed", text.len, PROP_VALUE_MAX);
	*ret = buf_take(&text);
	return 0;
}

/* ---- directives ---- */

static void skip_blanks(struct rtr_lexer *lexer)
{
	while (lexer->s < lexer->end && is_blank(*lexer->s))
		advance(lexer);
}

static int directive_end(struct rtr_lexer *lexer, const char *name, struct err *err)
{
	skip_blanks(lexer);
	if (!at_line_end(lexer->s, lexer->end) && *lexer->s != '#')
		return rtr_error(lexer->file, lexer->pos, err, "text after #$%s; a directive ends with its line, without ';'", name);
	skip_to_line_end(lexer);
	return 0;
}

static int directive_version(struct rtr_lexer *lexer, char **ret, struct err *err)
{
	_cleanup_free_ char *version = NULL;
	char shown[SHOWN_SIZE];
	struct rtr_pos pos;
	size_t n;
	int r;

	skip_blanks(lexer);
	pos = lexer->pos;
	n = word_length(lexer);
	if (n) {
		version = xstrndup(lexer->s, n);
		advance_by(lexer, n);
	} else if (lexer->s < lexer->end && *lexer->s == '"') {
		r = lex_string(lexer, &version, err);
		if (r < 0)
			return r;
	} else {
		return rtr_error(lexer->file, pos, err, "#$upgrade_from needs a version in quotes, then a condition");
	}
	if (*version && !version_valid(version))
		return rtr_error(lexer->file, pos, err, "version %s: use at most %d letters, digits, '.', '-' and '_'",
				 value_shown(shown, version, strlen(version)), OBJECT_NAME_MAX);
	*ret = TAKE_PTR(version);
	return 0;
}

static int directive_condition(struct rtr_lexer *lexer, enum upgrade_cond *ret, struct err *err)
{
	char shown[SHOWN_SIZE];
	struct rtr_pos pos;
	size_t n;

	skip_blanks(lexer);
	pos = lexer->pos;
	n = word_length(lexer);
	for (enum upgrade_cond c = 0; c < UPGRADE_COUNT; c++)
		if (n == strlen(upgrade_cond_names[c]) && strncasecmp(lexer->s, upgrade_cond_names[c], n) == 0) {
			advance_by(lexer, n);
			*ret = c;
			return 0;
		}
	return rtr_error(lexer->file, pos, err, "upgrade condition %s: use ANYTIME, WHEN_UNMONITORED, WHEN_OFFLINE, WHEN_DISABLED, "
			 "WHEN_UNMANAGED or AT_CREATION", value_shown(shown, lexer->s, n));
}

/* It makes no token, because it may stand anywhere: for Sun Cluster it is a comment. */
static void directive_words(struct rtr_lexer *lexer, struct strlist *words)
{
	for (skip_blanks(lexer); !at_line_end(lexer->s, lexer->end) && *lexer->s != '#'; skip_blanks(lexer)) {
		const char *word = lexer->s;

		while (!at_line_end(lexer->s, lexer->end) && !is_blank(*lexer->s))
			advance(lexer);
		strlist_take(words, xstrndup(word, (size_t)(lexer->s - word)));
	}
	skip_to_line_end(lexer);
}

/* At "#$" in column 1.  Returns 1 with a token, 0 without one.  An unknown directive is a comment, with a warning. */
static int lex_directive(struct rtr_lexer *lexer, struct rtr_token *ret, struct err *err)
{
	_cleanup_(rtr_token_done) struct rtr_token token = { .pos = lexer->pos };
	_cleanup_free_ char *name = NULL;
	char shown[SHOWN_SIZE];
	size_t n;
	int r;

	advance_by(lexer, 2);
	n = word_length(lexer);
	name = xstrndup(lexer->s, n);
	advance_by(lexer, n);
	if (strieq(name, "upgrade")) {
		token.type = RTR_UPGRADE;
	} else if (strieq(name, "upgrade_from")) {
		token.type = RTR_UPGRADE_FROM;
		r = directive_version(lexer, &token.text, err);
		if (r >= 0)
			r = directive_condition(lexer, &token.cond, err);
		if (r < 0)
			return r;
	} else if (strieq(name, "holds")) {
		lexer->holds_pos = token.pos;
		directive_words(lexer, &lexer->holds);
		return 0;
	} else if (strieq(name, "tools")) {
		directive_words(lexer, &lexer->tools);
		return 0;
	} else {
		rtr_warn(lexer, token.pos, "unknown directive %s is ignored; known are #$upgrade, #$upgrade_from, #$holds and #$tools",
		     value_shown(shown, name, n));
		skip_to_line_end(lexer);
		return 0;
	}
	r = directive_end(lexer, name, err);
	if (r < 0)
		return r;
	*ret = token;
	token.text = NULL;
	return 1;
}

static int lex_comment(struct rtr_lexer *lexer, struct rtr_token *ret, struct err *err)
{
	bool dollar = lexer->s + 1 < lexer->end && lexer->s[1] == '$';
	size_t column = lexer->pos.column;

	if (dollar && column == 1)
		return lex_directive(lexer, ret, err);
	/* Without a warning, the version would silently be missing from the name of the type. */
	if (dollar && lexer->end - lexer->s >= 9 && strncasecmp(lexer->s, "#$upgrade", 9) == 0)
		rtr_warn(lexer, lexer->pos, "#$upgrade is treated as a comment; to be a directive it must begin its line");
	if (dollar && lexer->end - lexer->s >= 7 && strncasecmp(lexer->s, "#$holds", 7) == 0)
		rtr_warn(lexer, lexer->pos, "#$holds is treated as a comment; to be a directive it must begin its line");
	skip_to_line_end(lexer);
	return 0;
}

static enum rtr_token_type punctuation(char c)
{
	switch (c) {
	case '=': return RTR_EQUALS;
	case ';': return RTR_SEMICOLON;
	case ',': return RTR_COMMA;
	case '{': return RTR_OPEN;
	case '}': return RTR_CLOSE;
	default:  return RTR_TOKEN_COUNT;
	}
}

static int lex_word(struct rtr_lexer *lexer, struct rtr_token *ret, struct err *err)
{
	size_t n = word_length(lexer);

	if (n == 0)
		return rtr_error(lexer->file, lexer->pos, err, "byte 0x%02x; outside of comments and \"quotes\" only printable ASCII is allowed",
				 (unsigned char)*lexer->s);
	if (n > PROP_VALUE_MAX)
		return rtr_error(lexer->file, lexer->pos, err, "word of %zu bytes; at most %d are allowed", n, PROP_VALUE_MAX);
	*ret = (struct rtr_token) { .type = RTR_WORD, .pos = lexer->pos, .text = xstrndup(lexer->s, n) };
	advance_by(lexer, n);
	return 0;
}

int rtr_lex(struct rtr_lexer *lexer, struct rtr_token *ret, struct err *err)
{
	for (;;) {
		struct rtr_token token = { .pos = lexer->pos };
		int r;

		if (lexer->s == lexer->end) {
			*ret = token;
			return 0;
		}
		if (is_blank(*lexer->s) || *lexer->s == '\n' || at_crlf(lexer->s, lexer->end)) {
			advance(lexer);
			continue;
		}
		if (*lexer->s == '#') {
			r = lex_comment(lexer, ret, err);
			if (r == 0)
				continue;
			return MIN(r, 0);
		}
		if (*lexer->s == '"') {
			r = lex_string(lexer, &token.text, err);
			if (r < 0)
				return r;
			token.type = RTR_STRING;
			*ret = token;
			return 0;
		}
		token.type = punctuation(*lexer->s);
		if (token.type == RTR_TOKEN_COUNT)
			return lex_word(lexer, ret, err);
		if (token.type != RTR_COMMA)
			lexer->in_value = token.type == RTR_EQUALS;
		lexer->statements += token.type == RTR_SEMICOLON;
		advance(lexer);
		*ret = token;
		return 0;
	}
}
