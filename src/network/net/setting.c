#include "network/net/setting.h"

#include <errno.h>
#include <fcntl.h>

#include "base/scan.h"

#define SETTING_PATH "/proc/sys/net/ipv4/conf/%s/%s"

static int read_setting(const char *adapter, const char *setting)
{
	char text[16];

	scan_text(text, sizeof text, SETTING_PATH, adapter, setting);
	return (int)strtol(text, NULL, 10);
}

int net_setting_in_force(const char *adapter, const char *setting)
{
	return MAX(read_setting("all", setting), read_setting(adapter, setting));
}

int net_setting_set(const char *adapter, const char *setting, int value, struct err *err)
{
	_cleanup_free_ char *path = xasprintf(SETTING_PATH, adapter, setting);
	_cleanup_close_ int fd = -1;
	char digit = (char)('0' + value);

	if (read_setting(adapter, setting) == value)
		return 0;
	fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0 || write(fd, &digit, 1) != 1)
		return err_set(err, -errno, "cannot set %s to %d: %s", path, value, strerror(errno));
	return 1;
}
