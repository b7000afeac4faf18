/* The name of a value is short, so it is a prefix and a hash.  The value of a transient attribute is
 * "NAME=VALUE".  That of a lasting one is "VERSION NAME=VALUE", or "VERSION NAME" after its deletion. */
#include "compat/foreign/clone_attributes.h"

#include <errno.h>
#include <inttypes.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"

#define LASTING_DIR    "/var/cluster/ocf"
#define FILE_BYTES     65536
#define TRANSIENT      "transient-"
#define LASTING	       "lasting-"
#define TRANSIENT_MAX  6
#define LASTING_MAX    4
#define SCORE_INFINITY 1000000LL

char *attribute_score_name(const char *rs)
{
	return xasprintf("master-%s", rs);
}

static bool is_score(const char *rs, const struct attribute *attribute)
{
	_cleanup_free_ char *name = attribute_score_name(rs);

	return attribute->node && streq(attribute->name, name);
}

static char *full_name(const struct attribute *attribute)
{
	if (attribute->lasting && attribute->node)
		return xasprintf("%s@%s", attribute->name, attribute->node);
	return xstrdup(attribute->name);
}

static char *key_of(const struct attribute *attribute)
{
	_cleanup_free_ char *name = full_name(attribute);

	return xasprintf("%s%016" PRIx64, attribute->lasting ? LASTING : TRANSIENT,
			 hash_text(HASH_START, name));
}

static bool has_room(json_t *values, const char *key)
{
	bool lasting = text_after(key, LASTING);
	int count = 0;
	const char *other;
	json_t *value;

	json_object_foreach(values, other, value)
		count += text_after(other, lasting ? LASTING : TRANSIENT) && !streq(other, key);
	return count < (lasting ? LASTING_MAX : TRANSIENT_MAX);
}

/* ---- lasting attributes ---- */

static int64_t version_of(const char *text)
{
	return strtoll(text, NULL, 10);
}

static void take_newer(json_t *into, json_t *from)
{
	const char *key;
	json_t *value;

	json_object_foreach(from, key, value) {
		const char *theirs = json_string_value(value) ?: "", *ours = ju_str(into, key, "");
		bool newer = version_of(theirs) == version_of(ours) ? strcmp(theirs, ours) > 0
								    : version_of(theirs) > version_of(ours);

		if (text_after(key, LASTING) && newer && has_room(into, key))
			ju_set_str(into, key, theirs);
	}
}

static char *disk_path(const char *rs)
{
	return xasprintf("%s/%s.attributes", path_state(LASTING_DIR), rs);
}

/* A file that is missing or damaged counts as empty: the other instances have copies. */
static json_t *read_disk(const char *rs)
{
	_cleanup_free_ char *path = disk_path(rs), *text = NULL;
	size_t len;

	if (file_read(path, FILE_BYTES, &text, &len, NULL) < 0)
		return json_object();
	return json_loadb(text, len, 0, NULL) ?: json_object();
}

static void take_newest(json_t *into, const struct get_resource_reply *clone)
{
	_cleanup_json_ json_t *stored = read_disk(clone->name);

	take_newer(into, stored);
	FOR_ALL(on, clone->nodes)
		take_newer(into, on->values);
}

int attributes_adopt(struct clone_edit *edit, struct err *err)
{
	_cleanup_json_ json_t *stored = read_disk(edit->clone->name), *newest = json_object();
	_cleanup_free_ char *path = disk_path(edit->clone->name), *text = NULL;

	take_newest(edit->values, edit->clone);
	take_newer(newest, edit->values);
	if (json_equal(stored, newest))
		return 0;
	text = ju_dump(newest);
	return file_write(path, text, strlen(text), 0600, true, err);
}

int attributes_forget(const char *rs, struct err *err)
{
	_cleanup_free_ char *path = disk_path(rs);

	if (unlink(path) < 0 && errno != ENOENT)
		return err_set(err, -errno, "cannot remove %s: %s", path, strerror(errno));
	return 0;
}

/* ---- reading and writing ---- */

char *attribute_get(const struct get_resource_reply *clone, const struct attribute *attribute)
{
	_cleanup_json_ json_t *lasting = json_object();
	_cleanup_free_ char *key = key_of(attribute);
	const json_t *values = lasting;
	const char *text;

	if (attribute->lasting)
		take_newest(lasting, clone);
	else
		values = (FIND(clone->nodes, node, attribute->node) ?: &no_resource_instance)->values;
	if (is_score(clone->name, attribute)) {
		text = ju_str(values, CLONE_SCORE, NULL);
		return text ? xstrdup(text) : NULL;
	}
	text = strchr(ju_str(values, key, ""), '=');
	return text ? xstrdup(text + 1) : NULL;
}

static int set_score(struct clone_edit *edit, const char *value, struct err *err)
{
	_cleanup_free_ char *text = NULL;
	long long score;
	char *end;

	if (!value) {
		json_object_del(edit->values, CLONE_SCORE);
		return 0;
	}
	score = strtoll(value, &end, 10);
	if (streq(value + (*value == '-' || *value == '+'), "INFINITY"))
		score = *value == '-' ? -SCORE_INFINITY : SCORE_INFINITY;
	else if (*end || end == value)
		return err_set(err, -EINVAL, "a promotion score is a whole number, INFINITY or -INFINITY");
	score = MAX(score, -SCORE_INFINITY);
	text = xasprintf("%lld", MIN(score, SCORE_INFINITY));
	ju_set_str(edit->values, CLONE_SCORE, text);
	return 0;
}

static int set_other(struct clone_edit *edit, const struct attribute *attribute, const char *value,
		     struct err *err)
{
	_cleanup_free_ char *key = key_of(attribute), *name = full_name(attribute);
	_cleanup_free_ char *old = attribute_get(edit->clone, attribute);
	_cleanup_(buf_done) struct buf text = { 0 };

	if (old && value ? streq(old, value) : !old && !value)
		return 0;
	if (!attribute->lasting && !value) {
		json_object_del(edit->values, key);
		return 0;
	}
	if (attribute->lasting) {
		/* The clock only orders changes of instances that have not seen each other. */
		take_newest(edit->values, edit->clone);
		buf_printf(&text, "%" PRId64 " ",
			   MAX(version_of(ju_str(edit->values, key, "")) + 1, realtime_ms()));
	}
	buf_printf(&text, "%s%s%s", name, value ? "=" : "", value ?: "");
	if (text.len > CLONE_VALUE_BYTES)
		return err_set(err, -E2BIG,
			       "attribute %s is %zu bytes too long; shorten its name or its value",
			       attribute->name, text.len - CLONE_VALUE_BYTES);
	if (!has_room(edit->values, key))
		return err_set(
			err, -ENOSPC,
			"there is no room for attribute %s: a clone has at most %d lasting attributes, "
			"and %d transient ones on each node",
			attribute->name, LASTING_MAX, TRANSIENT_MAX);
	ju_set_str(edit->values, key, text.s);
	return attribute->lasting ? attributes_adopt(edit, err) : 0;
}

int attribute_set(const char *rs, const struct attribute *attribute, const char *value, struct err *err)
{
	_cleanup_(clone_edit_done) struct clone_edit edit;
	int r = clone_edit_begin(&edit, rs, err);

	if (r < 0)
		return r;
	if (!attribute->lasting && !streq(attribute->node, edit.clone->self))
		return err_set(err, -EPERM, "only the instance on %s can change its transient attribute %s",
			       attribute->node, attribute->name);
	if (attribute->lasting && is_score(rs, attribute))
		return err_set(err, -ENOTSUP,
			       "a promotion score ends with its instance; use --lifetime reboot");
	r = is_score(rs, attribute) ? set_score(&edit, value, err) : set_other(&edit, attribute, value, err);
	return r < 0 ? r : clone_edit_commit(&edit, err);
}
