/* The tool "slots". */
#include <errno.h>
#include <poll.h>
#include <stdio.h>

#include "base/clock.h"
#include "databases/shell/shell.h"

#define TOOL_LOOK_MS 50

int slots_tool_run(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/" SLOTS_FILE, in->run_dir);

	for (int64_t began_ms = monotonic_ms(); monotonic_ms() < began_ms + HEALTH_FRESH_MS;
	     (void)poll(NULL, 0, TOOL_LOOK_MS)) {
		_cleanup_json_ json_t *look = json_load_file(path, 0, NULL);
		_cleanup_free_ char *text = NULL;

		if (ju_int(look, "at_ms", 0) < began_ms)
			continue;
		text = ju_dump(ju_arr(look, "slots"));
		(void)puts(text);
		return 0;
	}
	return err_set(err, -ETIMEDOUT,
		       "the primary has not checked the replication slots of this node for %d s; see cluster "
		       "database status",
		       HEALTH_FRESH_MS / 1000);
}
