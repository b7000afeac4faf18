/* The one reader of text that people write: encodings, line ends, blanks and comments.  Pure; file.h has
 * file_read_text(). */
#pragma once
#include "base/err.h"

#define TEXT_BLANKS " \t\r\v\f"
/* Text that was copied from a web page or a document has it for a blank. */
#define TEXT_NO_BREAK_SPACE "\xC2\xA0"
/* Bytes that text_decode_into() may write. */
#define TEXT_DECODED_SIZE(len) ((len) + (len) / 2 + 1)

/* Turns the bytes of a file into a text with LF at the end of its lines.  UTF-16 becomes UTF-8.  Byte order
 * marks, and NUL bytes at the end, are dropped.  Other bytes stay, also those that are not UTF-8: a comment,
 * a path or a password may have them.  Allocates no memory. -EILSEQ: this is not text; err names the line,
 * and `to` has what came before the error. */
int text_decode_into(const char *bytes, size_t len, char *to, struct err *err);
/* The same; err begins with the name of the file.  Caller frees. */
int text_decode(const char *bytes, size_t len, const char *name, char **ret, struct err *err);
/* -EILSEQ: gzip, tar or the like has made these bytes; err names the cure. */
int text_check_unpacked(const char *bytes, size_t len, struct err *err);

/* Bytes of the UTF-8 character at s; 0: there is none. */
size_t utf8_length(const char *s);
bool text_is_utf8(const char *text);
bool text_is_ascii(const char *text);

struct text_line {
	char *text;	 /* without blanks at either end; the loop may change it */
	unsigned number; /* from 1 */
	char *rest, *copy;
	size_t size;
};
struct text_line text_line_first(const char *text);
void text_line_next(struct text_line *line);
void text_line_done(struct text_line *line); /* wipes the copy, which may have secrets */
/* Declares v, and visits each line that is not empty and does not begin with "#". */
#define FOR_TEXT_LINES(v, all)                                                                           \
	for (_cleanup_(text_line_done) struct text_line v = text_line_first(all); (v).text; /* NOLINT */ \
	     text_line_next(&(v)))

/* Where the comment at the end of a line begins: a "#" behind a blank, outside of quotes.  NULL: none. */
const char *text_find_comment(const char *line);
/* These change the line in place. */
void text_cut_comment(char *line);
/* Splits "name = value", without the blanks around "=".  Returns the value; NULL: there is no "=". */
char *text_cut_value(char *line);
