#include "node/files/attributes.h"

#include <endian.h>
#include <errno.h>
#include <grp.h>
#include <linux/limits.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <nettle/base64.h>
#include <pwd.h>
#include <sys/xattr.h>

#include "base/shape.h"
#include "base/text.h"

#define LABEL "security.selinux"

char *base64_text(const void *bytes, size_t length)
{
	char *text = xcalloc(1, BASE64_ENCODE_RAW_LENGTH(length) + 1);

	base64_encode_raw(text, length, bytes);
	return text;
}

static int damaged(struct err *err)
{
	return err_set(err, -EBADMSG, "the bundle is damaged; repeat the sync");
}

int base64_bytes(const char *text, struct buf *ret, struct err *err)
{
	size_t length = strlen(text), n = BASE64_DECODE_LENGTH(length);
	_cleanup_free_ uint8_t *bytes = xcalloc(1, n + 1);
	struct base64_decode_ctx decoder;

	base64_decode_init(&decoder);
	if (!base64_decode_update(&decoder, &n, bytes, length, text))
		return damaged(err);
	buf_add(ret, bytes, n);
	return 0;
}

static bool is_acl(const char *name)
{
	return streq(name, "system.posix_acl_access") || streq(name, "system.posix_acl_default");
}

/* The security modules and the file system of each node make the others. */
static bool is_carried(const char *name)
{
	return text_is_utf8(name) && (is_acl(name) || streq(name, "security.capability") ||
				      text_after(name, "user.") || text_after(name, "trusted."));
}

/* A line "TAG:PERMISSIONS:NAME" for each entry, sorted.  Caller frees. */
static char *acl_text(const char *bytes, size_t length)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	struct posix_acl_xattr_entry e;

	for (size_t at = sizeof(struct posix_acl_xattr_header); at + sizeof e <= length; at += sizeof e) {
		memcpy(&e, bytes + at, sizeof e);

		unsigned tag = le16toh(e.e_tag), id = le32toh(e.e_id);
		const struct passwd *user = tag == ACL_USER ? getpwuid(id) : NULL;
		const struct group *group = tag == ACL_GROUP ? getgrgid(id) : NULL;
		_cleanup_free_ char *number =
			tag == ACL_USER || tag == ACL_GROUP ? xasprintf("%u", id) : xstrdup("");

		strlist_take(&lines, xasprintf("%u:%u:%s", tag, le16toh(e.e_perm),
					       user    ? user->pw_name
					       : group ? group->gr_name
						       : number));
	}
	strlist_sort(&lines);
	return strlist_join(&lines, "\n");
}

static int acl_entry(const char *line, const char *path, struct posix_acl_xattr_entry *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };
	const struct passwd *user;
	const struct group *group;
	int tag, permissions, id = ACL_UNDEFINED_ID;

	strlist_split(&parts, line, ":");
	if (parts.n != 3 || number_parse(parts.v[0], 0, UINT16_MAX, &tag) < 0 ||
	    number_parse(parts.v[1], 0, UINT16_MAX, &permissions) < 0)
		return damaged(err);
	if (tag == ACL_USER && (user = getpwnam(parts.v[2])))
		id = (int)user->pw_uid;
	else if (tag == ACL_GROUP && (group = getgrnam(parts.v[2])))
		id = (int)group->gr_gid;
	else if (*parts.v[2] && number_parse(parts.v[2], 0, INT32_MAX, &id) < 0)
		return err_set(err, -ENOENT, "the ACL of %s names the %s %s; create it on this node", path,
			       tag == ACL_USER ? "user" : "group", parts.v[2]);
	*ret = (struct posix_acl_xattr_entry){ htole16((uint16_t)tag), htole16((uint16_t)permissions),
					       htole32((uint32_t)id) };
	return 0;
}

static int64_t acl_rank(const struct posix_acl_xattr_entry *e)
{
	return (int64_t)le16toh(e->e_tag) << 32 | le32toh(e->e_id);
}

static int acl_order(const void *a, const void *b)
{
	return (acl_rank(a) > acl_rank(b)) - (acl_rank(a) < acl_rank(b));
}

static int acl_bytes(const char *text, const char *path, struct buf *ret, struct err *err)
{
	const struct posix_acl_xattr_header header = { htole32(POSIX_ACL_XATTR_VERSION) };
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	_cleanup_free_ struct posix_acl_xattr_entry *entries = NULL;

	strlist_split(&lines, text, "\n");
	entries = xcalloc(lines.n + 1, sizeof *entries);
	for (size_t i = 0; i < lines.n; i++) {
		int r = acl_entry(lines.v[i], path, &entries[i], err);

		if (r < 0)
			return r;
	}
	qsort(entries, lines.n, sizeof *entries, acl_order);
	buf_add(ret, &header, sizeof header);
	buf_add(ret, entries, lines.n * sizeof *entries);
	return 0;
}

static int list_names(int fd, struct strlist *ret)
{
	char names[XATTR_LIST_MAX];
	ssize_t n = flistxattr(fd, names, sizeof names);

	for (ssize_t at = 0; at < n; at += (ssize_t)strlen(names + at) + 1)
		strlist_add(ret, names + at);
	return n < 0 && errno != ENOTSUP ? -errno : 0;
}

int attributes_read(int fd, json_t *ret, struct strlist *ret_own)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	char value[XATTR_SIZE_MAX];
	int r = list_names(fd, &names);

	FOR_ALL(name, names) {
		_cleanup_free_ char *text = NULL;
		ssize_t n;

		if (!is_carried(name)) {
			strlist_add(ret_own, name);
			continue;
		}
		n = fgetxattr(fd, name, value, sizeof value);
		if (n < 0 && errno != ENODATA)
			return -errno;
		if (n < 0)
			continue;
		text = is_acl(name) ? acl_text(value, (size_t)n) : base64_text(value, (size_t)n);
		ju_set_str(ret, name, text);
	}
	return r;
}

static int cannot_set(const char *name, const char *path, struct err *err)
{
	return err_set(err, -errno, "cannot set the attribute %s of %s: %s", name, path, strerror(errno));
}

/* A new file may have inherited an ACL from its directory. */
int attributes_write(int fd, const json_t *attributes, const char *path, struct err *err)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r = list_names(fd, &names);
	const char *name;
	json_t *value;

	if (r < 0)
		return err_set(err, r, "cannot list the attributes of %s: %s", path, strerror(-r));
	FOR_ALL(old, names)
		if (is_carried(old) && !json_object_get(attributes, old) && fremovexattr(fd, old) < 0)
			return cannot_set(old, path, err);
	json_object_foreach((json_t *)attributes, name, value) {
		_cleanup_(buf_done) struct buf bytes = { 0 };
		const char *text = json_string_value(value) ?: "";

		r = is_acl(name) ? acl_bytes(text, path, &bytes, err) : base64_bytes(text, &bytes, err);
		if (r < 0)
			return r;
		if (fsetxattr(fd, name, bytes.s, bytes.len, 0) < 0)
			return cannot_set(name, path, err);
	}
	return 0;
}

void attributes_keep_label(int old_fd, int new_fd)
{
	char value[XATTR_SIZE_MAX];
	ssize_t n = fgetxattr(old_fd, LABEL, value, sizeof value);

	if (n > 0)
		(void)fsetxattr(new_fd, LABEL, value, (size_t)n, 0); /* else the policy has chosen one */
}
