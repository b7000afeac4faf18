#include "base/json.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"

const char *ju_str(const json_t *o, const char *key, const char *dflt)
{
	const json_t *v = json_object_get(o, key);

	return json_is_string(v) ? json_string_value(v) : dflt;
}

json_t *ju_get_nocase(const json_t *o, const char *name)
{
	const char *key;
	json_t *value;

	json_object_foreach((json_t *)o, key, value)
		if (strieq(key, name))
			return value;
	return NULL;
}

const char *ju_strf(const json_t *o, const char *dflt, const char *key_fmt, ...)
{
	_cleanup_free_ char *long_key = NULL;
	char key[64];           /* most keys fit, and need no allocation */
	va_list ap;

	va_start(ap, key_fmt);
	if ((size_t)vsnprintf(key, sizeof key, key_fmt, ap) >= sizeof key)
		long_key = XFORMAT(key_fmt);
	va_end(ap);
	return ju_str(o, long_key ?: key, dflt);
}

unsigned ju_next_id(const json_t *o, const char *before, const char *behind, unsigned after, unsigned max)
{
	size_t length = strlen(before);
	unsigned long lowest = 0;
	const char *key;
	json_t *value;

	if (after < max && *ju_strf(o, "", "%s%u%s", before, after + 1, behind))
		return after + 1;
	json_object_foreach((json_t *)o, key, value) {
		unsigned long id;
		char *rest;

		if (strncmp(key, before, length) != 0 || key[length] < '1' || key[length] > '9')
			continue;
		id = strtoul(key + length, &rest, 10);
		if (id > after && id <= max && (!lowest || id < lowest) && streq(rest, behind) && json_string_length(value))
			lowest = id;
	}
	return (unsigned)lowest;
}

int64_t ju_int(const json_t *o, const char *key, int64_t dflt)
{
	const json_t *v = json_object_get(o, key);

	return json_is_integer(v) ? (int64_t)json_integer_value(v) : dflt;
}

bool ju_bool(const json_t *o, const char *key, bool dflt)
{
	const json_t *v = json_object_get(o, key);

	return json_is_boolean(v) ? json_is_true(v) : dflt;
}

json_t *ju_arr(const json_t *o, const char *key)
{
	json_t *v = json_object_get(o, key);

	return json_is_array(v) ? v : NULL;
}

json_t *ju_obj(const json_t *o, const char *key)
{
	json_t *v = json_object_get(o, key);

	return json_is_object(v) ? v : NULL;
}

/* Nearly all texts are ASCII.  They need no check for UTF-8, which is slow in jansson. */
static bool is_ascii(const char *s, size_t n)
{
	uint64_t bits = 0, word;

	for (; n >= sizeof word; s += sizeof word, n -= sizeof word) {
		memcpy(&word, s, sizeof word);
		bits |= word;
	}
	while (n)
		bits |= (unsigned char)s[--n];
	return !(bits & 0x8080808080808080ULL);
}

void ju_set_new(json_t *o, const char *key, json_t *value)
{
	int r = is_ascii(key, strlen(key)) ? json_object_set_new_nocheck(o, key, value) : json_object_set_new(o, key, value);

	assert(r == 0);
}

void ju_set_str(json_t *o, const char *key, const char *value)
{
	ju_set_new(o, key, ju_string(value));
}

void ju_set_strf(json_t *o, const char *value, const char *key_fmt, ...)
{
	_cleanup_free_ char *key = XFORMAT(key_fmt);

	ju_set_str(o, key, value);
}

static int compare_texts(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

const char **ju_keys(const json_t *o)
{
	const char **keys = xcalloc(json_object_size(o) + 1, sizeof *keys), *key;
	json_t *value;
	size_t n = 0;

	json_object_foreach((json_t *)o, key, value)
		keys[n++] = key;
	qsort(keys, n, sizeof *keys, compare_texts);
	return keys;
}

void ju_set_int(json_t *o, const char *key, int64_t value)
{
	ju_set_new(o, key, json_integer(value));
}

void ju_set_bool(json_t *o, const char *key, bool value)
{
	ju_set_new(o, key, json_boolean(value));
}

void ju_push(json_t *a, json_t *value)
{
	int r = json_array_append_new(a, value);

	assert(r == 0);
}

/* ---- ju_dump() writes the same text as json_dumps(), which needs several times as long ---- */

static inline void dump_char(struct buf *out, char c)
{
	if (out->len + 1 < out->cap) {
		out->s[out->len++] = c;
		out->s[out->len] = '\0';
	} else {
		buf_add(out, &c, 1);
	}
}

static void dump_text(struct buf *out, const char *s, size_t n)
{
	static const char special[] = "\"\\\b\f\n\r\t", letters[] = "\"\\bfnrt";

	dump_char(out, '"');
	for (const char *end = s + n, *plain = s;; plain = ++s) {
		while (s < end && (unsigned char)*s >= ' ' && *s != '"' && *s != '\\')
			s++;
		buf_add(out, plain, (size_t)(s - plain));
		if (s == end)
			break;
		if (*s && strchr(special, *s))
			buf_printf(out, "\\%c", letters[strchr(special, *s) - special]);
		else
			buf_printf(out, "\\u%04X", *s);
	}
	dump_char(out, '"');
}

static void dump_integer(struct buf *out, json_int_t value)
{
	char digits[24], *at = digits + sizeof digits;
	uint64_t rest = value < 0 ? -(uint64_t)value : (uint64_t)value;

	do
		*--at = (char)('0' + rest % 10);
	while (rest /= 10);
	if (value < 0)
		*--at = '-';
	buf_add(out, at, (size_t)(digits + sizeof digits - at));
}

static void dump_object(struct buf *out, const json_t *o, bool sorted)
{
	_cleanup_free_ const char **keys = sorted && json_object_size(o) > 1 ? ju_keys(o) : NULL;
	const char *key;
	json_t *value;
	size_t i = 0;

	dump_char(out, '{');
	json_object_foreach((json_t *)o, key, value) {
		const char *name = keys ? keys[i] : key;

		if (i++ > 0)
			dump_char(out, ',');
		dump_text(out, name, strlen(name));
		dump_char(out, ':');
		ju_write(out, keys ? json_object_iter_value(json_object_key_to_iter(name)) : value, sorted);
	}
	dump_char(out, '}');
}

void ju_write(struct buf *out, const json_t *o, bool sorted)
{
	char other[32];

	if (json_is_object(o)) {
		dump_object(out, o, sorted);
	} else if (json_is_array(o)) {
		dump_char(out, '[');
		for (size_t i = 0; i < json_array_size(o); i++) {
			if (i > 0)
				dump_char(out, ',');
			ju_write(out, json_array_get(o, i), sorted);
		}
		dump_char(out, ']');
	} else if (json_is_string(o)) {
		dump_text(out, json_string_value(o), json_string_length(o));
	} else if (json_is_integer(o)) {
		dump_integer(out, json_integer_value(o));
	} else if (json_is_real(o)) {
		buf_add(out, other, json_dumpb(o, other, sizeof other, JSON_ENCODE_ANY));
	} else {
		assert(o);
		buf_puts(out, json_is_null(o) ? "null" : json_is_true(o) ? "true" : "false");
	}
}

char *ju_dump(const json_t *o)
{
	struct buf out = { 0 };

	ju_write(&out, o, true);
	return buf_take(&out);
}

json_t *ju_text(char *s, size_t n)
{
	json_t *text = NULL;

	for (size_t i = 0; i < n; i++)
		if (!s[i])
			s[i] = '?';
	if (n)
		text = json_stringn(s, n);
	for (size_t i = 0; i < n && !text;) {
		unsigned char c = (unsigned char)s[i];
		size_t len = c >= 0xf0 ? 4 : c >= 0xe0 ? 3 : c >= 0xc0 ? 2 : 1;
		json_t *one = i + len <= n ? json_stringn(s + i, len) : NULL;

		if (!one)
			s[i] = '?';
		i += one ? len : 1;
		json_decref(one);
	}
	return text ? text : json_stringn(s ? s : "", n);
}

static json_t *text_of(const char *s, size_t n)
{
	json_t *text = is_ascii(s, n) ? json_stringn_nocheck(s, n) : json_stringn(s, n);

	if (!text) {
		_cleanup_free_ char *copy = xstrndup(s, n);

		text = ju_text(copy, strlen(copy));
	}
	assert(text);
	return text;
}

json_t *ju_string(const char *s)
{
	return text_of(s, strlen(s));
}

/* ---- ju_pack() replaces json_pack() of jansson, which fails if one of the texts is not UTF-8 ---- */

struct pack {
	const char *fmt;
	va_list ap;
};

static void skip_separators(struct pack *p)
{
	while (*p->fmt == ' ' || *p->fmt == ',' || *p->fmt == ':')
		p->fmt++;
}

static bool next_is(struct pack *p, char sign)
{
	skip_separators(p);
	if (*p->fmt != sign)
		return false;
	p->fmt++;
	return true;
}

static json_t *pack_text(struct pack *p)
{
	const char *s = va_arg(p->ap, const char *);
	size_t n = next_is(p, '#') ? (size_t)va_arg(p->ap, int) : next_is(p, '%') ? va_arg(p->ap, size_t) : s ? strlen(s) : 0;

	return s ? text_of(s, n) : NULL;
}

static json_t *pack_value(struct pack *p);

static json_t *pack_object(struct pack *p)
{
	json_t *o = json_object();

	while (!next_is(p, '}')) {
		bool has_key = next_is(p, 's');

		assert(has_key);
		const char *key = va_arg(p->ap, const char *);
		json_t *value = pack_value(p);

		if (!next_is(p, '*') || value)
			ju_set_new(o, key, value);
	}
	return o;
}

static json_t *pack_array(struct pack *p)
{
	json_t *a = json_array();

	while (!next_is(p, ']'))
		ju_push(a, pack_value(p));
	return a;
}

/* Returns NULL if the argument was NULL.  Only the format "*" allows that, and the object then does not get this member. */
static json_t *pack_value(struct pack *p)
{
	json_t *value = NULL;

	skip_separators(p);
	switch (*p->fmt++) {
	case '{': return pack_object(p);
	case '[': return pack_array(p);
	case 'n': return json_null();
	case 'b': return json_boolean(va_arg(p->ap, int));
	case 'i': return json_integer(va_arg(p->ap, int));
	case 'I': return json_integer(va_arg(p->ap, json_int_t));
	case 'f': return json_real(va_arg(p->ap, double));
	case 's': value = pack_text(p); break;
	case 'o': value = va_arg(p->ap, json_t *); break;
	case 'O': value = json_incref(va_arg(p->ap, json_t *)); break;
	default:  assert(!"a format that ju_pack() knows");
	}
	return next_is(p, '?') && !value ? json_null() : value;
}

json_t *ju_pack(const char *fmt, ...)
{
	struct pack p = { .fmt = fmt };
	json_t *o;

	va_start(p.ap, fmt);
	o = pack_value(&p);
	va_end(p.ap);
	assert(o && !*p.fmt);
	return o;
}

json_t *strings_json(const struct strlist *list)
{
	json_t *array = json_array();

	for (size_t i = 0; i < list->n; i++)
		ju_push(array, ju_string(list->v[i]));
	return array;
}
