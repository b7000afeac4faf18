/* cluster check: prints what the set-up of the cluster does not guarantee. */
#include <stdio.h>

#include "cmd/cluster/cluster.h"
#include "observe/events/checks.h"

static int print_findings(const struct status_reply *status)
{
	_cleanup_json_ json_t *json = checks_find(status);
	_cleanup_shape_ const struct finding_list *found = finding_list_read(json);

	FOR_ALL(v, *found)
		printf("%s%s.\n  %s\n  %s\n", v == found->v[0] ? "" : "\n", v->title, v->detail, v->cure);
	if (found->n)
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
