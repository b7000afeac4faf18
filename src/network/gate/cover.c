#include "network/gate/cover.h"

#include <errno.h>

#include "base/json.h"
#include "base/paths.h"
#include "base/varlink.h"
#include "network/gate/page.h"

#define ANSWER_MS 10000 /* a pmfd that hangs for 5 s ends the node */

int gate_cover(const struct cover_request *request, struct err *err)
{
	_cleanup_(gate_page_closep) struct gate_page *page = NULL;
	int r = gate_page_open(false, &page, err);

	if (r < 0)
		return r == -ENOENT ? 0 : r;
	return vl_call_sync(path_state(PATH_PMFD_SOCK), "org.parhelion.Pmf.Cover",
			    ju_pack("{ss,ss*,ss*,ss*}", "name", request->name, "cgroup", request->cgroup,
				    "network", request->network, "why_not", request->why_not),
			    ANSWER_MS, NULL, NULL, err);
}

/* If this fails, the cgroup stays covered, which is safe. */
void gate_uncover(const char *name)
{
	_cleanup_(gate_page_closep) struct gate_page *page = NULL;

	if (gate_page_open(false, &page, NULL) == 0)
		(void)vl_call_sync(path_state(PATH_PMFD_SOCK), "org.parhelion.Pmf.Uncover",
				   ju_pack("{ss}", "name", name), ANSWER_MS, NULL, NULL, NULL);
}
