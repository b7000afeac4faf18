/* drbd_rekey: gives each pair of this node the secret that follows from the present key of the cluster.
 * clusterd runs it after a rotation.  With the old secret in its kernel, this node would refuse the other one
 * after a boot. */
#include <stdio.h>

#include "api/lib/ask.h"
#include "devicegroup/pair_config.h"

static const char *property(const struct resource_config *rs, const char *name)
{
	return (FIND(rs->properties, name, name) ?: &no_property)->value;
}

static int rekey(const struct resource_config *rs, struct err *err)
{
	_cleanup_free_ char *file = xasprintf("/etc/drbd.d/%s.res", rs->group), *started = NULL;
	_cleanup_(strlist_done) struct strlist disks = { 0 };
	_cleanup_(pair_done) struct pair pair = { 0 };
	struct devices d = { .name = rs->group };
	int r;

	if (!streq(property(rs, "Kind"), "drbd") || !strchr(property(rs, "Devices"), ':') ||
	    access(file, F_OK) < 0)
		return 0;
	strlist_split(&disks, property(rs, "Devices"), ",");
	d.disks = disks;
	(void)number_parse(property(rs, "Minor"), 0, INT32_MAX, &d.minor); /* its type is int */
	started = xasprintf("/sys/block/drbd%d", d.minor);
	r = pair_read(&d, &pair, err) ?: pair_write(&d, &pair, err);
	return r < 0 || access(started, F_OK) < 0 ? r : drbd_set_secret(d.name, &pair.link, err);
}

int main(void)
{
	_cleanup_shape_ const struct config_reply *config = NULL;
	struct err err = { 0 };
	int code = 0;

	if (access("/proc/drbd", F_OK) < 0)
		return 0;
	if (ASK_READ("Config", NULL, config_reply, &config, &err) != SCHA_ERR_NOERR) {
		(void)fprintf(stderr, "cannot read the device groups: %s\n", err.text);
		return 1;
	}
	FOR_ALL(group, config->groups)
		FOR_ALL(rs, group->resources)
			if (text_after(rs->type, "DCS.devicegroup") && rekey(rs, &err) < 0) {
				(void)fprintf(stderr, "device group %s: %s\n", rs->group, err.text);
				code = 1;
			}
	return code;
}
