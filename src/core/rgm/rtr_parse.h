/* Shared by the two halves of the parser of RTR files: rtr.c reads the type, rtr_prop.c the properties. */
#pragma once
#include "core/rgm/rt_impl.h"
#include "core/rgm/rtr_lex.h"

struct rtr_value {
	char *text;
	struct rtr_pos pos;
};

struct rtr_values {
	struct rtr_value *v;
	size_t n;
};

struct rtr_statement;
struct rtr_parser {
	struct rtr_lexer lexer;
	struct rtr_token token;                 /* the current token */
	struct err *err;
	struct rt *rt;
	struct rtr_statement *statements;       /* one for each row of the table of type properties */
	struct rtr_pos *statement_pos;          /* positions of the values, in the same order; line 0: not given */
	struct rtr_pos type_pos, upgrade_pos, upgrade_from_pos;
	struct rt_param *system;                /* one for each row of the property table; name NULL: not declared */
	struct rt_param *extensions;
	size_t extension_count;
};

#define rtr_fail(p, pos, ...) rtr_error((p)->lexer.file, pos, (p)->err, __VA_ARGS__)

/* Reads the next token into p->token. */
int rtr_next(struct rtr_parser *p);
bool rtr_at(const struct rtr_parser *p, enum rtr_token_type type);
bool rtr_at_word(const struct rtr_parser *p, const char *word);         /* any case */
bool rtr_at_value(const struct rtr_parser *p);
/* Reports the error "expected WANT, found TOKEN" at the current token. */
int rtr_unexpected(struct rtr_parser *p, const char *want);
int rtr_expect(struct rtr_parser *p, enum rtr_token_type type, const char *want);
const char *rtr_token_shown(char buf[static SHOWN_SIZE], const struct rtr_token *token);

void rtr_take_value(struct rtr_parser *p, struct rtr_value *ret);       /* moves the text of the token to *ret */
/* Parses the values after '=', up to and including ';'.  The list may be empty. */
int rtr_parse_values(struct rtr_parser *p, struct rtr_values *list);
void rtr_values_done(struct rtr_values *list);
/* The text of a property that takes one value; "" when the list is empty. */
int rtr_single_value(struct rtr_parser *p, const char *keyword, const struct rtr_values *list, const char **ret);
char *rtr_values_joined(const struct rtr_values *list);                 /* with commas; caller frees */

/* rtr.c: why an RTR file may not set this property of the type; NULL: it may, or there is no such property. */
const char *rtr_statement_forbidden(const char *name);
/* rtr_prop.c: parses the file from the first '{' to its end. */
int rtr_parse_brackets(struct rtr_parser *p);

/* rtr_holds.c: sets rt->holds, when the properties are known.  A wrong directive gives a warning, and the type is watched. */
void rtr_read_holds(struct rtr_parser *p);
void rtr_read_tools(struct rtr_parser *p);
