/* A primary finds out whether its peer was promoted, and then stops writing. */
#include <errno.h>

#include "databases/engines/postgresql/peer.h"

static struct peer_search search;
static int64_t searched_seq;

void peer_sounding_end(void)
{
	peer_search_end(&search);
}

static bool all_have_answered(void)
{
	for (size_t i = 0; i < search.count; i++)
		if (!search.hosts[i].is_done)
			return false;
	return true;
}

uint64_t peer_sound(struct instance *in, int64_t end_ms)
{
	const struct sounding *found;

	if (!in->peer.password)
		return 0;
	if (!search.count || searched_seq != in->m->resource->seq) {
		peer_search_end(&search);
		peer_search_begin(in, &search);
		searched_seq = in->m->resource->seq;
	}
	while ((found = peer_search_next(in, &search, end_ms))) {
		if (!found->err.code && !found->facts.in_recovery &&
		    streq(found->facts.identity, in->memory.identity)) {
			free(in->names[PEER]);
			in->names[PEER] = xstrdup(found->host);
			return found->facts.timeline;
		}
		if (all_have_answered())
			break;
	}
	return 0;
}

/* A session can switch default_transaction_read_only off.  Its commit then waits for a replica that does not
 * exist. */
int pg_refuse_writes(struct instance *in, struct err *err)
{
	static const char sql[] = "select pg_terminate_backend(pid) from pg_stat_activity"
				  " where backend_type = 'client backend' and pid <> pg_backend_pid()";

	peer_sounding_end();
	return pg_wait_for(in, one_of(node_bit(in->self)), err) ?: pg_ask(in, sql, NULL, err);
}
