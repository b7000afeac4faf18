#include "cmd/agents/shell_line.h"

#include <errno.h>

#define BLANKS " \t\r\n"

struct reader {
	const char *at;
	char special; /* the first character that a shell would have acted on */
};

static void skip_continuations(struct reader *r)
{
	for (const char *rest; (rest = text_after(r->at, "\\\n") ?: text_after(r->at, "\\\r\n"));)
		r->at = rest;
}

/* escapable: what a backslash makes plain; NULL: all.  special: what a shell acts on. */
static void read_character(struct reader *r, const char *escapable, const char *special, struct buf *word)
{
	if (*r->at == '\\' && r->at[1] && (!escapable || strchr(escapable, r->at[1])))
		r->at++;
	else if (!r->special && strchr(special, *r->at))
		r->special = *r->at;
	buf_add(word, r->at++, 1);
}

static bool read_quoted(struct reader *r, struct buf *word)
{
	char quote = *r->at++;

	for (;;) {
		if (quote == '"')
			skip_continuations(r);
		if (!*r->at || *r->at == quote)
			return *r->at && r->at++;
		read_character(r, quote == '"' ? "$`\"\\" : "", quote == '"' ? "$`" : "", word);
	}
}

static bool read_word(struct reader *r, struct buf *word)
{
	if (*r->at == '~' && !r->special)
		r->special = '~';
	for (; *r->at && !strchr(BLANKS, *r->at); skip_continuations(r))
		if (*r->at != '"' && *r->at != '\'')
			read_character(r, NULL, "$`;|&<>", word);
		else if (!read_quoted(r, word))
			return false;
	return true;
}

int shell_line_split(const char *line, struct strlist *ret, struct strlist *notes, struct err *err)
{
	struct reader r = { line };

	for (skip_continuations(&r); *r.at; skip_continuations(&r)) {
		_cleanup_(buf_done) struct buf word = { 0 };

		if (strchr(BLANKS, *r.at))
			r.at++;
		else if (*r.at == '#')
			r.at += strcspn(r.at, "\n");
		else if (read_word(&r, &word))
			strlist_take(ret, buf_take(&word));
		else
			return err_set(err, -EINVAL, "missing closing quote");
	}
	if (r.special)
		strlist_take(notes, xasprintf("No shell reads this line, so the container gets \"%c\" as it "
					      "stands; write the value itself, or put it in single quotes",
					      r.special));
	return 0;
}
