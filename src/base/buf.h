/* A growing string, a text of limited length, a list of strings. */
#pragma once
#include <stdarg.h>

#include "base/macros.h"

struct buf {
	char  *s;               /* NUL-terminated once anything was added; NULL while empty */
	size_t len, cap;
};

void buf_add(struct buf *b, const void *data, size_t len);
void buf_puts(struct buf *b, const char *s);
void buf_printf(struct buf *b, const char *fmt, ...) _printf_(2, 3);
char *buf_take(struct buf *b);                  /* caller frees; never NULL; b is empty afterwards */
void buf_done(struct buf *b);

/* snprintf() for UTF-8: a text that does not fit is truncated between two characters. */
void text_printf(char *text, size_t size, const char *fmt, ...) _printf_(3, 4);
void text_vprintf(char *text, size_t size, const char *fmt, va_list ap);
/* The same into an array, in a function whose parameters end with "fmt, ...". */
#define TEXT_FORMAT(array, fmt) ({ va_list _ap; va_start(_ap, fmt); text_vprintf(array, sizeof(array), fmt, _ap); va_end(_ap); })
/* Removes an incomplete character from the end of a text. */
void text_trim(char *text);

/* A NULL-terminated list of strings that it owns. */
struct strlist {
	char **v;               /* NULL-terminated once n > 0; may be NULL while empty */
	size_t n;
};

void strlist_add(struct strlist *l, const char *s);
void strlist_take(struct strlist *l, char *s);  /* takes ownership of s */
void strlist_done(struct strlist *l);
void strlist_sort(struct strlist *l);
void strlist_add_once(struct strlist *l, const char *s);        /* skips a duplicate */
bool strlist_has(const struct strlist *l, const char *s);
bool strlist_has_nocase(const struct strlist *l, const char *s);
/* Splits at every occurrence of one of seps; empty text gives an empty list; blanks are kept. */
void strlist_split(struct strlist *l, const char *text, const char *seps);
/* A list as people type it: commas or blanks separate, and blanks beside a comma do not count.  Only "a,,b" and "a," have an empty element. */
void strlist_split_list(struct strlist *l, const char *text);
char *strlist_join(const struct strlist *l, const char *sep);   /* caller frees */

const char *text_after(const char *text, const char *prefix);           /* NULL: it has another beginning */
bool text_ends_with(const char *text, const char *end);
bool text_has_word(const char *words, const char *seps, const char *word);      /* is word one of strlist_split()? */
bool text_is_one_of(const char *text, const char *const *list, size_t n);
#define IS_ONE_OF(text, array) text_is_one_of(text, array, ARRAY_SIZE(array))
/* Why a name is refused: `rule`, or that it is too long, which the rule would not explain.  The text lives until the next call. */
const char *name_cure(const char *name, size_t most, const char *rule);
int number_parse(const char *text, int min, int max, int *ret);         /* decimal digits only; -EINVAL */
