#include "core/ops/limittable.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <strings.h>

#include "base/infrastructure.h"
#include "base/macros.h"

#define NAME_LIMIT 63           /* characters; LIMIT_NAME of the RGM, without the NUL */

struct values { int64_t soft, hard; };          /* soft 0, hard -1: none */

static bool name_ok(const char *name)
{
	size_t n = strlen(name);

	return n >= 1 && n <= NAME_LIMIT && isalpha((unsigned char)name[0]) &&
	       strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") == n;
}

/* Finds the limit without regard to case, and returns its name as the table has it.  NULL: the node has no such limit.  Caller frees. */
static char *find_limit(const json_t *table, uint32_t node, const char *name)
{
	_cleanup_json_ json_t *limits = infra_below_node(table, node, "loadlimits");
	size_t n = strlen(name);
	const char *key;
	json_t *v;

	json_object_foreach(limits, key, v)
		if (strncasecmp(key, name, n) == 0 && key[n] == '.')
			return xstrndup(key, n);
	return NULL;
}

static struct values read_values(const json_t *table, uint32_t node, const char *name)
{
	_cleanup_json_ json_t *limits = infra_below_node(table, node, "loadlimits");

	return (struct values) {
		.soft = strtoll(ju_strf(limits, "0", "%s.soft", name), NULL, 10),
		.hard = strtoll(ju_strf(limits, "-1", "%s.hard", name), NULL, 10),
	};
}

static int read_number(const char *what, const char *text, int64_t none, int64_t *value, struct err *err)
{
	size_t digits;

	if (!text)
		return 0;
	digits = strspn(text, "0123456789");
	if (text[digits] || digits > 10 || (digits && strtoll(text, NULL, 10) > INT32_MAX))
		return err_set(err, -EINVAL, "%s is a number from 0 to %d, or empty for none, not \"%s\"", what, INT32_MAX, text);
	*value = digits ? strtoll(text, NULL, 10) : none;
	return 0;
}

static int apply(const struct limit_wanted *wanted, struct values *v, struct err *err)
{
	int r = read_number("softlimit", wanted->soft, 0, &v->soft, err);

	if (r == 0)
		r = read_number("hardlimit", wanted->hard, -1, &v->hard, err);
	if (r == 0 && v->hard >= 0 && v->soft > v->hard)
		r = err_set(err, -EINVAL, "the soft limit of %s, %lld, would be above its hard limit, %lld", wanted->name,
			    (long long)v->soft, (long long)v->hard);
	return r;
}

/* v NULL: removes the limit. */
static void put_limit(json_t *table, uint32_t node, const char *name, const struct values *v)
{
	_cleanup_free_ char *soft_key = xasprintf("loadlimits.%s.soft", name), *hard_key = xasprintf("loadlimits.%s.hard", name);
	_cleanup_free_ char *soft = v ? xasprintf("%lld", (long long)v->soft) : NULL;
	_cleanup_free_ char *hard = v && v->hard >= 0 ? xasprintf("%lld", (long long)v->hard) : NULL;

	infra_set_node_at(table, node, soft_key, soft ? soft : "");
	infra_set_node_at(table, node, hard_key, hard ? hard : "");
}

static int missing(const char *name, struct err *err)
{
	return err_set(err, -ENOENT, "the node has no load limit %s; create it with clnode create-loadlimit", name);
}

int limittable_create(json_t *table, uint32_t node, const struct limit_wanted *wanted, struct err *err)
{
	_cleanup_free_ char *there = find_limit(table, node, wanted->name);
	struct values v = { .hard = -1 }, old = { 0 };
	int r;

	if (!name_ok(wanted->name))
		return err_set(err, -EINVAL, "\"%s\" is not a valid name for a load limit: use letters, digits, - and _, beginning with a letter, "
			       "at most %d", wanted->name, NAME_LIMIT);
	r = apply(wanted, &v, err);
	if (r < 0)
		return r;
	if (there)
		old = read_values(table, node, there);
	if (there && (old.soft != v.soft || old.hard != v.hard))
		return err_set(err, -EEXIST, "the node has a load limit %s already; change it with clnode set-loadlimit", there);
	put_limit(table, node, there ? there : wanted->name, &v);
	return 0;
}

int limittable_set(json_t *table, uint32_t node, const struct limit_wanted *wanted, struct err *err)
{
	_cleanup_free_ char *there = find_limit(table, node, wanted->name);
	struct values v;
	int r;

	if (!there)
		return missing(wanted->name, err);
	v = read_values(table, node, there);
	r = apply(wanted, &v, err);
	if (r == 0)
		put_limit(table, node, there, &v);
	return r;
}

int limittable_delete(json_t *table, uint32_t node, const char *name, struct err *err)
{
	_cleanup_free_ char *there = find_limit(table, node, name);

	if (!there)
		return missing(name, err);
	put_limit(table, node, there, NULL);
	return 0;
}
