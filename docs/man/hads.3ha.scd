hads(3ha)

# NAME

hads, ha_open, ha_close, ha_getconfig, ha_getcurstate, ha_getmastered, ha_getnotmastered, ha_getonoff, ha_getlogfacility - library of the 2.x API

# SYNOPSIS

*cc* ... -I/opt/SUNWcluster/include -L/opt/SUNWcluster/lib -lhads

# DESCRIPTION

These functions read the configuration and the state of the logical hosts, as *haget*(1m) does. The header *hads.h* describes the functions, structures and errors. The
libraries that were linked beside *libhads* (intl, nsl, ccd, clustm, cdb, cluster, thread) exist and are empty, so old makefiles work. A program needs no run path, because
_/usr/lib_ has a link to the library.

This node masters a logical host from the mount of its file systems until it begins to leave. So inside a method the functions agree with its
arguments. They do not depend on whether a service is on; *ha_getonoff* tells that. They are also called *ha_get_calls*.

*ha_open* reads the configuration. All memory that the other functions return belongs to the handle until *ha_close*. When the configuration has changed, they return
HA_ERECONF: close the handle, and open it again.

# EXAMPLES

```
#include <hads.h>
#include <stdio.h>

int print_mastered(void)
{
	ha_handle_t handle;
	ha_lhost_dyn_t **hosts;
	ha_error_t e = ha_open(&handle);

	if (e == HA_OK && (e = ha_getmastered(handle, &hosts)) == HA_OK)
		for (; *hosts; hosts++)
			puts((*hosts)->lhost->pathprefix);
	if (e != HA_OK)
		fprintf(stderr, "%s\\n", ha_strerror(e));
	return ha_close(handle) == HA_OK ? 0 : 1;
}
```

# SEE ALSO

*haget*(1m), *hareg*(1m)
