#include "base/plain.h"

#include <stdio.h>

#include "base/text.h"

size_t plain_length(const char *text)
{
	const unsigned char *s = (const unsigned char *)text;
	size_t n = utf8_length(text);

	if (n == 1)
		return *s >= ' ' && *s != 0x7f;
	if (n == 2 && *s == 0xc2 && s[1] < 0xa0)                        /* U+0080 to U+009F are control characters */
		return 0;
	if (n == 3 && *s == 0xe2 && s[1] == 0x80 && (s[2] == 0xa8 || s[2] == 0xa9))     /* line and paragraph separators */
		return 0;
	if (n == 3 && *s == 0xef && s[1] == 0xbf && s[2] >= 0xbe)       /* XML cannot have U+FFFE and U+FFFF */
		return 0;
	return n;
}

void plain_copy(char *to, size_t size, const char *from)
{
	const unsigned char *s = (const unsigned char *)from;
	char code[5];

	while (*s) {
		const char *text = (const char *)s;
		size_t n = plain_length(text), len = n;

		if (n == 0) {
			(void)snprintf(code, sizeof code, *s == '\n' ? "\\n" : *s == '\t' ? "\\t" : "\\x%02x", *s);
			text = code;
			len = strlen(code);
			n = 1;
		}
		if (len >= size)
			break;
		memcpy(to, text, len);
		to += len;
		size -= len;
		s += n;
	}
	*to = '\0';
}

char *plain_text(const char *text)
{
	size_t size = 4 * strlen(text) + 1;
	char *plain = xcalloc(1, size);

	plain_copy(plain, size, text);
	return plain;
}
