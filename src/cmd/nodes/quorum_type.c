#include "cmd/nodes/quorum_type.h"

#include <errno.h>

#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"
#include "cmd/disks/disks.h"
#include "cmd/nodes/quorum_disk.h"

static const struct { const char *given, *type, *documented; } types[] = {
	{ "shared_disk",   "shared_disk",   "shared_disk" },
	{ "scsi",          "shared_disk",   "shared_disk" },            /* of scconf */
	{ "scsi3",         "scsi3",         "shared_disk" },
	{ "iscsi",         "iscsi",         "shared_disk" },
	{ "quorum_server", "quorum_server", "quorum_server" },
	{ "netapp_nas",    NULL,            "netapp_nas" },
};

int quorum_type_read(const char *given, const char **ret, struct err *err)
{
	for (size_t i = 0; i < ARRAY_SIZE(types); i++) {
		if (!streq(types[i].given, given))
			continue;
		if (!types[i].type)
			return err_set(err, -ENOTSUP, "quorum devices of type %s are not built yet", given);
		*ret = types[i].type;
		return 0;
	}
	return err_set(err, -EINVAL, "\"%s\" is not a type of quorum device; use shared_disk, scsi3, iscsi or quorum_server",
		       given);
}

const char *quorum_type_documented(const char *type)
{
	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (streq(types[i].given, type))
			return types[i].documented;
	return type;
}

char *quorum_device_name(const char *given)
{
	const char *slash = strrchr(given, '/');

	return xstrdup(slash && slash[1] ? slash + 1 : given);
}

static bool is_did(const char *name)
{
	return name[0] == 'd' && name[1] && strspn(name + 1, "0123456789") == strlen(name + 1);
}

void quorum_device_props(const char *given, const char *type, json_t *props)
{
	_cleanup_free_ char *did = xasprintf("/dev/did/rdsk/%ss2", given);
	const char *host = ju_str(props, "qshost", NULL);

	if (host) {
		ju_set_str(props, "host", host);
		json_object_del(props, "qshost");
	}
	if ((!streq(type, "shared_disk") && !streq(type, "scsi3")) || json_object_get(props, "path"))
		return;
	if (*given == '/')
		ju_set_str(props, "path", given);
	else if (is_did(given))
		ju_set_str(props, "path", did);
}

/* The disk that the request names by its device id, and by no other path; NULL: none. */
static const struct disk_status *disk_of(const struct view *view, const json_t *request)
{
	const char *name = ju_str(request, "name", ""), *path = ju_str(ju_obj(request, "props"), "path", "");
	_cleanup_free_ char *whole = xasprintf("/dev/did/rdsk/%s", name), *slice = xasprintf("%ss2", whole);

	return streq(path, whole) || streq(path, slice) ? FIND(view->status->disks, name, name) : NULL;
}

int quorum_device_add(const struct cmdline *line, json_t *request, const char *what)
{
	_cleanup_json_ json_t *body = request;
	_cleanup_(view_done) struct view before = { 0 }, after = { 0 };
	int r = view_read(line, false, &before);
	const struct disk_status *disk = r == EXIT_OK ? disk_of(&before, body) : NULL;

	if (disk && disk->unclaimed) {          /* only then is it known whether the disk is fenced */
		r = disk_claim(line, disk);
		if (r == EXIT_OK)
			r = view_read(line, false, &after);
		disk = r == EXIT_OK ? disk_of(&after, body) : NULL;
	}
	if (disk && *disk->identity && !json_object_get(body, "nodes") && disk->nodes.n < before.status->nodes.n)
		ju_set_new(body, "nodes", strings_json(&disk->nodes));
	if (disk)
		quorum_disk_place(disk, body);
	return r == EXIT_OK ? request_run(line, json_incref(body), "%s", what) : r;
}
