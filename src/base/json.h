/* Short functions on top of jansson.  A member that is missing or has another type reads as the default.  Callers check required members. */
#pragma once
#include <jansson.h>

#include "base/macros.h"

static inline void json_decrefp_(json_t **o) { json_decref(*o); }
#define _cleanup_json_ _cleanup_(json_decrefp_)

const char *ju_str(const json_t *o, const char *key, const char *dflt);
/* The same with a formatted key: ju_strf(table, "", "rs.%s.type", name). */
const char *ju_strf(const json_t *o, const char *dflt, const char *key_fmt, ...) _printf_(3, 4);
/* The lowest id above `after`, up to `max`, whose key BEFORE ID BEHIND has a text that is not empty; 0: none. */
unsigned    ju_next_id(const json_t *o, const char *before, const char *behind, unsigned after, unsigned max);
int64_t     ju_int(const json_t *o, const char *key, int64_t dflt);
bool        ju_bool(const json_t *o, const char *key, bool dflt);
json_t     *ju_get_nocase(const json_t *o, const char *name);   /* borrowed; the first key that is name in any case */
static inline const char *ju_str_nocase(const json_t *o, const char *name) { return json_string_value(ju_get_nocase(o, name)); }
json_t     *ju_arr(const json_t *o, const char *key);   /* borrowed; NULL when missing */
json_t     *ju_obj(const json_t *o, const char *key);   /* borrowed; NULL when missing */
void        ju_set_str(json_t *o, const char *key, const char *value);
void        ju_set_strf(json_t *o, const char *value, const char *key_fmt, ...) _printf_(3, 4);
void        ju_set_int(json_t *o, const char *key, int64_t value);
void        ju_set_bool(json_t *o, const char *key, bool value);
void        ju_set_new(json_t *o, const char *key, json_t *value);      /* takes value */
void        ju_push(json_t *a, json_t *value);                          /* takes value */
/* The keys of an object in alphabetical order, terminated by NULL.  The texts are borrowed; the caller frees the array. */
const char **ju_keys(const json_t *o);
struct buf;
struct strlist;
json_t *strings_json(const struct strlist *list);
/* Appends o as compact text.  sorted: with its keys in alphabetical order. */
void        ju_write(struct buf *out, const json_t *o, bool sorted);
char       *ju_dump(const json_t *o);           /* compact, keys sorted; caller frees */
/* Makes a JSON string.  ju_set_str() and ju_pack() use it, too.  It never fails: each byte that is not UTF-8 becomes '?'.  So a text may come
 * from a program, a file or the network, and may be truncated anywhere.  (text_printf() truncates between two characters.)  Use json_string()
 * only to check for valid UTF-8. */
json_t     *ju_string(const char *s);
/* The same for bytes that may contain NUL, which also becomes '?'.  Changes s in place; s may be NULL when n is 0. */
json_t     *ju_text(char *s, size_t n);
/* The format of json_pack(): { } [ ] n b i I f s s# s% o O, with ? (NULL is null) and, in objects, * (NULL is left out). */
json_t     *ju_pack(const char *fmt, ...);
