#include "base/text.h"

#include <errno.h>
#include <stdint.h>

#define BYTE_ORDER_MARK "\xEF\xBB\xBF"
#define TAR_MAGIC_AT	257

/* ---- encodings ---- */

enum encoding { ENCODING_BYTES, ENCODING_UTF16_LE, ENCODING_UTF16_BE };

/* Without a byte order mark, UTF-16 shows by the NUL in each of the first two characters. */
static enum encoding find_encoding(const char *s, size_t len)
{
	if (len >= 2 && memcmp(s, "\xFF\xFE", 2) == 0)
		return ENCODING_UTF16_LE;
	if (len >= 2 && memcmp(s, "\xFE\xFF", 2) == 0)
		return ENCODING_UTF16_BE;
	if (len >= 4 && s[0] && !s[1] && s[2] && !s[3])
		return ENCODING_UTF16_LE;
	return len >= 4 && !s[0] && s[1] && !s[2] && s[3] ? ENCODING_UTF16_BE : ENCODING_BYTES;
}

static char *put_utf8(char *to, uint32_t c)
{
	static const unsigned char leads[] = { 0, 0xC0, 0xE0, 0xF0 };
	unsigned more = (c >= 0x80) + (c >= 0x800) + (c >= 0x10000);

	*to++ = (char)(leads[more] | c >> 6 * more);
	while (more--)
		*to++ = (char)(0x80 | (c >> 6 * more & 0x3F));
	return to;
}

static uint32_t unit_at(const char *s, enum encoding encoding)
{
	size_t high = encoding == ENCODING_UTF16_LE;

	return (uint32_t)(unsigned char)s[high] << 8 | (unsigned char)s[1 - high];
}

/* copy_utf16() and copy_bytes() stop at a NUL or an invalid character.  They return the bytes read. */
static size_t copy_utf16(const char *s, size_t len, enum encoding encoding, char *to)
{
	size_t i = 0;

	for (; i + 2 <= len; i += 2) {
		uint32_t c = unit_at(s + i, encoding), low = i + 4 <= len ? unit_at(s + i + 2, encoding) : 0;

		if ((c & 0xFC00) == 0xD800 && (low & 0xFC00) == 0xDC00) {
			c = 0x10000 + ((c & 0x3FF) << 10 | (low & 0x3FF));
			i += 2;
		} else if (!c || (c & 0xF800) == 0xD800) {
			break;
		}
		to = put_utf8(to, c);
	}
	*to = '\0';
	return i;
}

static size_t copy_bytes(const char *s, size_t len, char *to)
{
	size_t n = strnlen(s, len);

	memcpy(to, s, n);
	to[n] = '\0';
	return n;
}

/* CR alone ends a line only in a text without LF.  Files that were joined have a byte order mark at the
 * beginning of a later line.  Returns the number of the last line. */
static unsigned mend_lines(char *text)
{
	bool has_lf = strchr(text, '\n');
	unsigned number = 1;
	char *to = text;

	for (const char *s = text;; number++) {
		size_t n;
		char end;

		while (strncmp(s, BYTE_ORDER_MARK, strlen(BYTE_ORDER_MARK)) == 0)
			s += strlen(BYTE_ORDER_MARK);
		n = strcspn(s, has_lf ? "\n" : "\r");
		end = s[n];
		memmove(to, s, n);
		s += n + 1;
		while (n && to[n - 1] == '\r')
			n--;
		to += n;
		*to++ = end ? '\n' : '\0';
		if (!end)
			return number;
	}
}

/* The program that unpacks these bytes; NULL: they are not packed. */
static const char *unpacker_of(const char *bytes, size_t len)
{
	static const struct {
		const char *magic, *program;
	} kinds[] = {
		{ "\x1F\x8B", "gunzip" },    { "\xFD\x37zXZ", "unxz" }, { "\x28\xB5\x2F\xFD", "unzstd" },
		{ "BZh91AY&SY", "bunzip2" }, { "PK\x03\x04", "unzip" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (len >= strlen(kinds[i].magic) &&
		    memcmp(bytes, kinds[i].magic, strlen(kinds[i].magic)) == 0)
			return kinds[i].program;
	return len > TAR_MAGIC_AT + strlen("ustar") &&
			       memcmp(bytes + TAR_MAGIC_AT, "ustar", strlen("ustar")) == 0 &&
			       memchr(bytes, '\0', TAR_MAGIC_AT)
		       ? "tar -xf"
		       : NULL;
}

int text_check_unpacked(const char *bytes, size_t len, struct err *err)
{
	const char *program = unpacker_of(bytes, len);

	return program ? err_set(err, -EILSEQ, "this is a packed file; unpack it first with %s", program) : 0;
}

int text_decode_into(const char *bytes, size_t len, char *to, struct err *err)
{
	enum encoding encoding = find_encoding(bytes, len);
	size_t used = encoding == ENCODING_BYTES ? copy_bytes(bytes, len, to)
						 : copy_utf16(bytes, len, encoding, to);
	unsigned line = mend_lines(to);

	while (used < len && !bytes[used])
		used++;
	if (used == len)
		return 0;
	if (text_check_unpacked(bytes, len, err) < 0)
		return -EILSEQ;
	return err_set(err, -EILSEQ, "line %u has %s, so it is not a text file; save it as UTF-8", line,
		       encoding == ENCODING_BYTES ? "a NUL byte" : "bytes that are not UTF-16");
}

int text_decode(const char *bytes, size_t len, const char *name, char **ret, struct err *err)
{
	_cleanup_free_ char *text = xcalloc(1, TEXT_DECODED_SIZE(len));

	if (text_decode_into(bytes, len, text, err) < 0)
		return err_prefix(err, -EILSEQ, "%s", name);
	*ret = TAKE_PTR(text);
	return 0;
}

size_t utf8_length(const char *s)
{
	static const uint32_t lowest[] = { 0, 0, 0x80, 0x800, 0x10000 };
	uint32_t c = (unsigned char)*s;
	size_t n = c >= 0xF0 ? 4 : c >= 0xE0 ? 3 : 2;

	if (c < 0x80)
		return 1;
	if (c < 0xC0 || c >= 0xF8)
		return 0;
	c &= 0x7Fu >> n;
	for (size_t i = 1; i < n; i++) {
		if (((unsigned char)s[i] & 0xC0) != 0x80)
			return 0;
		c = c << 6 | ((unsigned char)s[i] & 0x3F);
	}
	return c < lowest[n] || c > 0x10FFFF || (c >= 0xD800 && c < 0xE000) ? 0 : n;
}

bool text_is_utf8(const char *text)
{
	while (*text && utf8_length(text))
		text += utf8_length(text);
	return !*text;
}

bool text_is_ascii(const char *text)
{
	while (*text && (unsigned char)*text < 0x80)
		text++;
	return !*text;
}

/* ---- lines ---- */

static void cut_at(const char *line, char *end)
{
	while (end > line && strchr(TEXT_BLANKS, end[-1]))
		end--;
	*end = '\0';
}

struct text_line text_line_first(const char *text)
{
	struct text_line line = { .copy = xstrdup(text), .size = strlen(text) };

	line.rest = line.copy;
	text_line_next(&line);
	return line;
}

void text_line_next(struct text_line *line)
{
	while ((line->text = strsep(&line->rest, "\n"))) {
		line->number++;
		line->text += strspn(line->text, TEXT_BLANKS);
		cut_at(line->text, line->text + strlen(line->text));
		if (*line->text && *line->text != '#')
			return;
	}
}

void text_line_done(struct text_line *line)
{
	explicit_bzero(line->copy, line->size);
	free(line->copy);
}

const char *text_find_comment(const char *line)
{
	for (const char *s = line; *s; s++) {
		if (*s == '\\' && s[1])
			s++;
		else if (*s == '"' || *s == '\'')
			s = strchr(s + 1, *s) ?: s;
		else if (*s == '#' && s > line && strchr(TEXT_BLANKS, s[-1]))
			return s;
	}
	return NULL;
}

void text_cut_comment(char *line)
{
	const char *comment = text_find_comment(line);

	if (comment)
		cut_at(line, line + (comment - line));
}

char *text_cut_value(char *line)
{
	char *equals = strchr(line, '=');

	if (!equals)
		return NULL;
	cut_at(line, equals);
	return equals + 1 + strspn(equals + 1, TEXT_BLANKS);
}
