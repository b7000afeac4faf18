/* cluster check: prints what the set-up of the cluster does not guarantee. */
#include <stdio.h>

#include "cmd/cluster/cluster.h"
#include "observe/events/checks.h"
#include "observe/events/status.h"

static int print_findings(const json_t *status)
{
	_cleanup_json_ json_t *found = checks_find(status);
	const json_t *v;
	size_t i;

	json_array_foreach(found, i, v)
		printf("%s%s.\n  %s\n  %s\n", i ? "\n" : "", ju_str(v, "title", ""), ju_str(v, "detail", ""),
		       ju_str(v, "cure", ""));
	if (json_array_size(found))
		return EXIT_NUMBER + 1;
	puts("No findings.");
	return EXIT_OK;
}

int cluster_check(const struct cmdline *line)
{
	struct view view = { 0 };
	int r = view_read(line, false, &view);

	if (r == EXIT_OK)
		r = print_findings(view.status);
	view_done(&view);
	return r;
}
