#include "databases/engines/mariadb/event_status.h"

#include <ctype.h>

#include "base/buf.h"

#define NAME_BYTES 260

struct lexer {
	const char *rest;
	char token[NAME_BYTES];
	bool is_quoted;
};

struct event_name {
	char database[NAME_BYTES], event[NAME_BYTES];
};

static char *key_of(const char *event)
{
	char *key = xstrdup(event);

	for (char *c = key; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	return key;
}

/* A name that is not UTF-8 stays unknown. */
void event_status_set(json_t *statuses, const char *database, const char *event, const char *status)
{
	_cleanup_free_ char *key = key_of(event);

	if (!json_object_get(statuses, database))
		(void)json_object_set_new(statuses, database, json_object());
	(void)json_object_set_new(json_object_get(statuses, database), key,
				  status ? ju_string(status) : json_null());
}

const char *event_status_get(const json_t *statuses, const char *database, const char *event)
{
	_cleanup_free_ char *key = key_of(event);

	return json_string_value(json_object_get(json_object_get(statuses, database), key));
}

/* ---- tokens ---- */

/* The text in a comment with "!" counts. */
static const char *skip_comments(const char *at)
{
	for (;;) {
		const char *code = text_after(at, "/*!") ?: text_after(at, "/*M!");

		if (code)
			at = code + strspn(code, "0123456789");
		else if (text_after(at, "/*"))
			at = strstr(at + 2, "*/") ?: "";
		else if (text_after(at, "*/"))
			at += 2;
		else if (*at == '#' || (text_after(at, "--") && isspace((unsigned char)at[2])))
			at += strcspn(at, "\n");
		else if (isspace((unsigned char)*at))
			at++;
		else
			return at;
	}
}

static bool is_in_word(char c)
{
	return isalnum((unsigned char)c) || c == '_' || c == '$' || (unsigned char)c > 127;
}

/* Returns the text after the closing quote. */
static const char *unquote(const char *at, struct buf *ret)
{
	for (char quote = *at++; *at; buf_add(ret, at++, 1)) {
		if (*at == quote && at[1] != quote)
			return at + 1;
		at += *at == quote || (*at == '\\' && quote != '`' && at[1]);
	}
	return at;
}

static void advance(struct lexer *l)
{
	_cleanup_(buf_done) struct buf token = { 0 };
	const char *at = skip_comments(l->rest);
	size_t len = *at != '\0';

	l->is_quoted = *at && strchr("`'\"", *at);
	while (is_in_word(*at) && is_in_word(at[len]))
		len++;
	if (!l->is_quoted)
		buf_add(&token, at, len);
	l->rest = l->is_quoted ? unquote(at, &token) : at + len;
	text_printf(l->token, sizeof l->token, "%s", token.s ?: "");
}

static bool take(struct lexer *l, const char *word)
{
	if (l->is_quoted || !strieq(l->token, word))
		return false;
	advance(l);
	return true;
}

/* ---- statements ---- */

static struct event_name read_name(struct lexer *l, const char *database)
{
	struct event_name name;

	text_printf(name.event, sizeof name.event, "%s", database);
	do {
		memcpy(name.database, name.event, NAME_BYTES);
		memcpy(name.event, l->token, NAME_BYTES);
		advance(l);
	} while (take(l, "."));
	return name;
}

static void skip_definer(struct lexer *l)
{
	if (!take(l, "DEFINER") || !take(l, "="))
		return;
	do
		advance(l);
	while (take(l, "@") || take(l, ".") || take(l, "("));
}

/* IF EXISTS, or IF NOT EXISTS. */
static bool take_condition(struct lexer *l)
{
	if (!take(l, "IF"))
		return false;
	(void)take(l, "NOT");
	return take(l, "EXISTS");
}

static void follow_clauses(json_t *statuses, const char *database, struct lexer *l, struct event_name name,
			   const char *before)
{
	_cleanup_free_ char *copy = before ? xstrdup(before) : NULL;
	const char *status = copy;

	event_status_set(statuses, name.database, name.event, NULL);
	while (!take(l, "DO") && !take(l, ""))
		if (take(l, "RENAME") && take(l, "TO"))
			name = read_name(l, database);
		else if (take(l, "ENABLE"))
			status = "ENABLED";
		else if (take(l, "DISABLE"))
			status = take(l, "ON") ? "SLAVESIDE_DISABLED" : "DISABLED";
		else
			advance(l);
	event_status_set(statuses, name.database, name.event, status);
}

void event_status_follow(json_t *statuses, const char *database, const char *statement)
{
	struct lexer l = { statement };
	bool creates, drops, has_condition;
	struct event_name name;
	const char *before;

	advance(&l);
	if (take(&l, "SET") && take(&l, "STATEMENT"))
		while (!take(&l, "FOR") && !take(&l, ""))
			advance(&l);
	creates = take(&l, "CREATE");
	drops = take(&l, "DROP");
	if (!creates && !drops && !take(&l, "ALTER"))
		return;
	if (drops && (take(&l, "DATABASE") || take(&l, "SCHEMA"))) {
		(void)take_condition(&l);
		(void)json_object_del(statuses, l.token);
		return;
	}
	if (take(&l, "OR"))
		advance(&l);
	skip_definer(&l);
	if (!take(&l, "EVENT"))
		return;
	has_condition = take_condition(&l);
	name = read_name(&l, database);
	before = event_status_get(statuses, name.database, name.event);
	if (!creates || !has_condition || !before)
		follow_clauses(statuses, database, &l, name, drops ? NULL : creates ? "ENABLED" : before);
}
