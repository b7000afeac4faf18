#include "base/buf.h"

#include <errno.h>
#include <stdio.h>

#define FIRST_CAP 120u                  /* most texts fit, and need no realloc() */

static void buf_need(struct buf *b, size_t more)
{
	if (b->len + more + 1 <= b->cap)
		return;
	b->cap = MAX(b->len + more + 1, b->cap ? b->cap * 2 : FIRST_CAP);
	b->s = xrealloc(b->s, b->cap);
}

void buf_add(struct buf *b, const void *data, size_t len)
{
	buf_need(b, len);
	memcpy(b->s + b->len, data, len);
	b->len += len;
	b->s[b->len] = '\0';
}

void buf_puts(struct buf *b, const char *s)
{
	buf_add(b, s, strlen(s));
}

void buf_printf(struct buf *b, const char *fmt, ...)
{
	va_list ap, ap2;
	int n;

	buf_need(b, 0);
	va_start(ap, fmt);
	va_copy(ap2, ap);
	n = vsnprintf(b->s + b->len, b->cap - b->len, fmt, ap);
	va_end(ap);
	assert(n >= 0);
	if ((size_t)n >= b->cap - b->len) {
		buf_need(b, (size_t)n);
		(void)vsnprintf(b->s + b->len, (size_t)n + 1, fmt, ap2);
	}
	va_end(ap2);
	b->len += (size_t)n;
}

char *buf_take(struct buf *b)
{
	char *s = b->s ? b->s : xstrdup("");

	*b = (struct buf) { 0 };
	return s;
}

void buf_done(struct buf *b)
{
	free(b->s);
	*b = (struct buf) { 0 };
}

void strlist_take(struct strlist *l, char *s)
{
	l->v = xrealloc(l->v, (l->n + 2) * sizeof *l->v);
	l->v[l->n++] = s;
	l->v[l->n] = NULL;
}

void text_trim(char *text)
{
	size_t len = strlen(text), n = 1;
	unsigned char lead;

	while (n < len && n < 4 && ((unsigned char)text[len - n] & 0xc0) == 0x80)
		n++;
	if (len == 0 || !((lead = (unsigned char)text[len - n]) & 0x80))
		return;
	if (n < (size_t)(lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : lead >= 0xc0 ? 2 : 0))
		text[len - n] = '\0';
}

void text_vprintf(char *text, size_t size, const char *fmt, va_list ap)
{
	int n = vsnprintf(text, size, fmt, ap);

	if (n < 0)
		text[0] = '\0';
	else if ((size_t)n >= size)
		text_trim(text);
}

void text_printf(char *text, size_t size, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	text_vprintf(text, size, fmt, ap);
	va_end(ap);
}

void strlist_add(struct strlist *l, const char *s)
{
	strlist_take(l, xstrdup(s));
}

void strlist_done(struct strlist *l)
{
	for (size_t i = 0; i < l->n; i++)
		free(l->v[i]);
	free(l->v);
	*l = (struct strlist) { 0 };
}

static int by_name(const void *a, const void *b) { return strcmp(*(char *const *)a, *(char *const *)b); }

void strlist_sort(struct strlist *l)
{
	if (l->n)
		qsort(l->v, l->n, sizeof *l->v, by_name);
}

bool strlist_has(const struct strlist *l, const char *s) { return text_is_one_of(s, (const char *const *)l->v, l->n); }

void strlist_add_once(struct strlist *l, const char *s)
{
	if (!strlist_has(l, s))
		strlist_add(l, s);
}

bool strlist_has_nocase(const struct strlist *l, const char *s)
{
	for (size_t i = 0; i < l->n; i++)
		if (strieq(l->v[i], s))
			return true;
	return false;
}

void strlist_split(struct strlist *l, const char *text, const char *seps)
{
	if (!*text)
		return;
	for (;;) {
		size_t n = strcspn(text, seps);

		strlist_take(l, xstrndup(text, n));
		if (!text[n])
			return;
		text += n + 1;
	}
}

void strlist_split_list(struct strlist *l, const char *text)
{
	for (text += strspn(text, " \t"); *text;) {
		size_t n = strcspn(text, ", \t");

		strlist_take(l, xstrndup(text, n));
		text += n + strspn(text + n, " \t");
		if (*text != ',')
			continue;
		text += 1 + strspn(text + 1, " \t");
		if (!*text)
			strlist_add(l, "");
	}
}

char *strlist_join(const struct strlist *l, const char *sep)
{
	struct buf b = { 0 };

	for (size_t i = 0; i < l->n; i++) {
		if (i)
			buf_puts(&b, sep);
		buf_puts(&b, l->v[i]);
	}
	return buf_take(&b);
}

bool text_ends_with(const char *text, const char *end)
{
	return strlen(text) >= strlen(end) && streq(text + strlen(text) - strlen(end), end);
}

bool text_has_word(const char *words, const char *seps, const char *word)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split(&list, words, seps);
	return strlist_has(&list, word);
}

bool text_is_one_of(const char *text, const char *const *list, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (streq(list[i], text))
			return true;
	return false;
}

const char *name_cure(const char *name, size_t most, const char *rule)
{
	static _Thread_local char text[80];

	if (strlen(name) <= most)
		return rule;
	text_printf(text, sizeof text, "it has %zu bytes; choose a name with at most %zu", strlen(name), most);
	return text;
}

int number_parse(const char *text, int min, int max, int *ret)
{
	char *end;
	long n;

	if (!(*text >= '0' && *text <= '9') && !(*text == '-' && text[1] >= '0' && text[1] <= '9'))
		return -EINVAL;
	errno = 0;
	n = strtol(text, &end, 10);
	if (*end || errno || n < min || n > max)
		return -EINVAL;
	*ret = (int)n;
	return 0;
}

const char *text_after(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0 ? text + strlen(prefix) : NULL;
}
