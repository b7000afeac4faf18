/* Splits an RTR file into tokens.  Drops comments and blanks; "#$" lines become tokens of their own. */
#pragma once
#include "core/rgm/rt.h"

enum rtr_token_type {
	RTR_END, RTR_WORD, RTR_STRING, RTR_EQUALS, RTR_SEMICOLON, RTR_COMMA, RTR_OPEN, RTR_CLOSE,
	RTR_UPGRADE, RTR_UPGRADE_FROM, RTR_TOKEN_COUNT
};

struct rtr_pos { unsigned line, column; };      /* from 1; columns are bytes */

struct rtr_token {
	enum rtr_token_type type;
	struct rtr_pos pos;
	char *text;                     /* WORD, STRING (without quotes, escapes resolved), UPGRADE_FROM (the version) */
	enum upgrade_cond cond;         /* UPGRADE_FROM */
};

struct rtr_lexer {
	const char *file;               /* for messages */
	const char *s, *end;            /* the rest of the text */
	struct rtr_pos pos;             /* of *s */
	struct strlist *warnings;       /* may be NULL */
	unsigned warning_count;
	struct strlist holds;           /* the words of all #$holds lines so far; the parser frees them */
	struct rtr_pos holds_pos;
	struct strlist tools;           /* the same of #$tools */
	bool sun_values;                /* strings may span lines and have no escapes; bare values may contain = # { } */
	bool in_value;                  /* between '=' and ';' */
	unsigned statements;            /* number of ';' so far */
};

enum { RTR_WARNINGS_MAX = 100 };        /* further warnings are dropped, because they usually repeat the same mistake */

/* Puts the next token into *ret.  -EINVAL: no token begins here; *ret is untouched. */
int rtr_lex(struct rtr_lexer *lexer, struct rtr_token *ret, struct err *err);
void rtr_warn(struct rtr_lexer *lexer, struct rtr_pos pos, const char *fmt, ...) _printf_(3, 4);
void rtr_token_done(struct rtr_token *token);
/* Sets err to "file:line:column: sentence", and returns -EINVAL. */
int rtr_error(const char *file, struct rtr_pos pos, struct err *err, const char *fmt, ...) _printf_(4, 5);
