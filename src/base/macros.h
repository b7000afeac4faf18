/* Small language helpers used everywhere: cleanup attributes, array sizes, string equality. */
#pragma once
#include <assert.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>  /* also defines MIN and MAX, and uv.h includes it, so we include it first and redefine them */
#include <unistd.h>

#define _cleanup_(fn)    __attribute__((cleanup(fn)))
#define _printf_(f, a)   __attribute__((format(printf, f, a)))
#define _unused_         __attribute__((unused))
#define ARRAY_SIZE(a)    (sizeof(a) / sizeof((a)[0]))
#define NS_PER_MS        1000000LL      /* signed, so that a negative time stays negative */

/* For data that only say where the code comes from: the commit, line numbers.  The long suites ignore this section when they compare
 * programs, so a new comment keeps their results. */
#define _origin_ __attribute__((section(".origin")))

/* As in <assert.h>, but the line number is not part of the code. */
#undef assert
#define assert(claim) \
	((claim) ? (void)0 : ({ static const volatile unsigned _line _origin_ = __LINE__; __assert_fail(#claim, __FILE__, _line, __func__); }))

#define TAKE_PTR(p) ({ typeof(p) *_pp = &(p); typeof(p) _v = *_pp; *_pp = NULL; _v; })
#define TAKE_FD(f)  ({ int *_pp = &(f); int _v = *_pp; *_pp = -1; _v; })

#undef MIN
#undef MAX
#define MIN(a, b) ({ typeof(a) _a = (a); typeof(b) _b = (b); _a < _b ? _a : _b; })
#define MAX(a, b) ({ typeof(a) _a = (a); typeof(b) _b = (b); _a > _b ? _a : _b; })

static inline bool streq(const char *a, const char *b) { return strcmp(a, b) == 0; }
/* Property, type and keyword names are compared without regard to case. */
bool strieq(const char *a, const char *b);

static inline void freep(void *p) { free(*(void **)p); }
static inline void closep(int *fd) { if (*fd >= 0) close(*fd); }

#define _cleanup_free_  _cleanup_(freep)
#define _cleanup_close_ _cleanup_(closep)

/* These never return NULL.  If memory runs out, the process aborts, and failfastd then panics the node. */
void *xcalloc(size_t n, size_t size);
void *xrealloc(void *p, size_t size);
char *xstrdup(const char *s);
char *xstrndup(const char *s, size_t n);
char *xasprintf(const char *fmt, ...) _printf_(1, 2);
char *xvasprintf(const char *fmt, va_list ap) _printf_(1, 0);
/* In a function whose parameters end with "fmt, ...": the formatted text.  Caller frees. */
#define XFORMAT(fmt) ({ va_list _ap; va_start(_ap, fmt); char *_text = xvasprintf(fmt, _ap); va_end(_ap); _text; })

/* FNV-1a, to recognise a text; not for security.  hash: HASH_START, or the hash of the text before this one. */
#define HASH_START 1469598103934665603ULL
uint64_t hash_text(uint64_t hash, const char *text);
