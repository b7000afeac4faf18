#include "base/type_name.h"

#include "base/macros.h"

char *type_name_canonical(const char *given)
{
	const char *first = strchr(given, ':'), *last = strrchr(given, ':');

	if (strncmp(given, "systemd:", strlen("systemd:")) == 0)
		return xasprintf(VENDOR_SYSTEMD ".%s", first + 1);
	if (strncmp(given, "ocf:", strlen("ocf:")) != 0)
		return xstrdup(given);
	if (first == last)
		return xasprintf(VENDOR_OCF ".%s", first + 1);
	return xasprintf(VENDOR_OCF ".%.*s.%s", (int)(last - first - 1), first + 1, last + 1);
}

const char *type_name_after(const char *type, const char *vendor)
{
	size_t n = strlen(vendor);

	return strncmp(type, vendor, n) == 0 && type[n] == '.' ? type + n + 1 : NULL;
}
