/* Checks whether the program of a command line exists.  The command line is for /bin/sh, so all of these are valid: LANG=C x, cd d && x,
 * "/opt/my app/run", and ulimit -n 4096; exec x.  This code parses the words as a shell does, as far as possible without running anything. */
#include <ctype.h>
#include <unistd.h>

#include "api/dsdl/command.h"
#include "api/dsdl/handle.h"
#include "base/buf.h"

/* Words that the shell handles itself.  It also reports errors in them. */
static const char *const builtins[] = {
	"!", ".", ":", "[", "alias", "break", "case", "cd", "continue", "eval", "exit", "export", "false", "for", "getopts", "hash", "if", "kill",
	"read", "readonly", "return", "set", "shift", "test", "times", "trap", "true", "type", "ulimit", "umask", "unset", "until", "wait",
	"while", "{",
};
/* These run the next word as a program. */
static const char *const prefixes[] = { "exec", "command" };

/* Reads one word and removes its quotes.  Returns the text after it; NULL: the word has expansions that only the shell can do. */
static const char *read_word(const char *s, struct buf *word, bool *ret_assigns)
{
	char quote = '\0';

	*ret_assigns = false;
	for (; *s && (quote || !strchr(" \t\n;|&<>()", *s)); s++) {
		if ((*s == '$' || *s == '`') && quote != '\'')
			return NULL;
		if (!quote && strchr("*?[~", *s) && !(*s == '[' && word->len == 0))
			return NULL;
		if (*s == quote) {
			quote = '\0';
		} else if (!quote && (*s == '"' || *s == '\'')) {
			quote = *s;
		} else {
			if (*s == '\\' && quote != '\'' && s[1])
				s++;
			*ret_assigns |= *s == '=' && !quote && word->len > 0;
			buf_add(word, s, 1);
		}
	}
	return quote ? NULL : s;
}

bool command_is_one_program(const char *line)
{
	_cleanup_(buf_done) struct buf word = { 0 };
	bool assigns;

	for (const char *s = line; (s = strpbrk(s, ";&|\n")); s++)
		if (*s != '&' || s == line || s[-1] != '>')     /* 2>&1 */
			return false;
	return read_word(line + strspn(line, " \t"), &word, &assigns) && word.len && !assigns && !IS_ONE_OF(word.s, builtins) &&
	       !IS_ONE_OF(word.s, prefixes);
}

static bool is_in_path(const char *program)
{
	_cleanup_(strlist_done) struct strlist dirs = { 0 };
	const char *path = getenv("PATH");

	strlist_split(&dirs, path ? path : "/usr/bin:/bin", ":");
	for (size_t i = 0; i < dirs.n; i++) {
		_cleanup_free_ char *file = xasprintf("%s/%s", dirs.v[i], program);

		if (access(file, X_OK) == 0)
			return true;
	}
	return false;
}

scha_err_t scds_check_command(const char *command, char *program, size_t size)
{
	const char *s = command;

	if (!command || !program || !size)
		return SCHA_ERR_INVAL;
	for (;;) {
		_cleanup_(buf_done) struct buf word = { 0 };
		bool assigns;

		s += strspn(s, " \t\n");
		if (*s == '(')
			return SCHA_ERR_NOERR;
		s = read_word(s, &word, &assigns);
		text_printf(program, size, "%s", word.s ? word.s : "");
		if (!s || IS_ONE_OF(program, builtins))
			return SCHA_ERR_NOERR;
		if (assigns || IS_ONE_OF(program, prefixes))
			continue;
		return !*program || (strchr(program, '/') ? access(program, X_OK) == 0 : is_in_path(program)) ? SCHA_ERR_NOERR : SCHA_ERR_STATE;
	}
}
