/* Replication_tls=AUTO.  Each server offers TLS if it can, and reports that after a login by TLS has worked.
 * When all nodes have done so, the holder of the role sets the property to REQUIRED.  A node that is down
 * delays that, because nobody knows whether it could replicate afterwards. */
#include "databases/core/private.h"

#define FIRST_PAUSE_MS	 5000 /* Validate may refuse the change; each further pause is twice as long */
#define LONGEST_PAUSE_MS 600000

static bool all_offer_tls(const struct instances_view *view)
{
	FOR_EACH_NODE(id, view->nodes)
		if (!nodeset_has(view->online, id) || view->reports[id].tls < TLS_OFFERED)
			return false;
	return true;
}

void tls_require_if_offered(struct keeper *k)
{
	struct holder *h = &k->holder;

	if (!k->view.tls_is_auto || !holds_role(k) || k->now_ms < h->tls_after_ms || k->facts.is_telling ||
	    !all_offer_tls(&k->view))
		return;
	h->tls_pause_ms = MIN(2 * h->tls_pause_ms ?: FIRST_PAUSE_MS, (int64_t)LONGEST_PAUSE_MS);
	h->tls_after_ms = k->now_ms + h->tls_pause_ms;
	ORDER(k, NULL, DO_REQUIRE_TLS);
}
