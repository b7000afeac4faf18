/* drbd_rekey: gives each pair of this node the secret that follows from the present key of the cluster.
 * clusterd runs it after a rotation.  With the old secret in its kernel, this node would refuse the other one
 * after a boot. */
#include <stdio.h>

#include "api/lib/ask.h"
#include "base/json.h"
#include "devicegroup/pair_config.h"

static const char *property(const struct group_status *group, const char *name)
{
	return ju_str(group->properties, name, "");
}

static int rekey(const struct group_status *group, struct err *err)
{
	_cleanup_free_ char *file = xasprintf("/etc/drbd.d/%s.res", group->name), *started = NULL;
	_cleanup_(strlist_done) struct strlist disks = { 0 };
	_cleanup_(pair_done) struct pair pair = { 0 };
	struct devices d = { .name = group->name };
	int r;

	if (!streq(property(group, "Kind"), "drbd") || !strchr(property(group, "Devices"), ':') ||
	    access(file, F_OK) < 0)
		return 0;
	strlist_split(&disks, property(group, "Devices"), ",");
	d.disks = disks;
	(void)number_parse(property(group, "Minor"), 0, INT32_MAX, &d.minor); /* its type is int */
	started = xasprintf("/sys/block/drbd%d", d.minor);
	r = pair_read(&d, &pair, err) ?: pair_write(&d, &pair, err);
	return r < 0 || access(started, F_OK) < 0 ? r : drbd_set_secret(d.name, &pair.link, err);
}

int main(void)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	struct err err = { 0 };
	int code = 0;

	if (access("/proc/drbd", F_OK) < 0)
		return 0;
	if (ASK_READ("Status", NULL, status_reply, &status, &err) != SCHA_ERR_NOERR) {
		(void)fprintf(stderr, "cannot read the device groups: %s\n", err.text);
		return 1;
	}
	FOR_ALL(group, status->device_groups)
		if (rekey(group, &err) < 0) {
			(void)fprintf(stderr, "device group %s: %s\n", group->name, err.text);
			code = 1;
		}
	return code;
}
