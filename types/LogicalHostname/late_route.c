/* A router without a route refuses the clients.  So after a drain the old route stays until there is a new
 * one. */
#include <fcntl.h>
#include <poll.h>

#include "LogicalHostname/route.h"
#include "base/clock.h"
#include "network/net/route_table.h"
#include "network/net/syn_hold.h"

#define LINGER_MS 10000 /* for the start on the next node */
#define ROUTED_MS 1000	/* for the routers to learn the next node */
#define LOOK_MS	  100

static bool is_drained(const struct lh_record *record)
{
	_cleanup_close_ int table = syn_holds_open();

	return syn_hold_mode(table, syn_key_of_address(&record->v[0])) == SYN_ALL;
}

/* The metric that the resource has published changes with its next start. */
static void await_next_start(struct method *m, const struct lh_record *record)
{
	_cleanup_free_ char *own = xasprintf("%u", record->metric);

	for (int64_t end_ms = monotonic_ms() + LINGER_MS; monotonic_ms() < end_ms;
	     (void)poll(NULL, 0, LOOK_MS))
		if (method_load(m, NULL) < 0 || !streq(ju_str(m->resource->values, METRIC_VALUE, ""), own))
			break;
	(void)poll(NULL, 0, ROUTED_MS);
}

bool route_remove_later(struct method *m, const struct lh_record *record)
{
	pid_t pid = record->metric && is_drained(record) ? fork() : -1;
	int null;

	if (pid)
		return pid > 0;
	(void)setsid(); /* cannot fail in a new child */
	null = open("/dev/null", O_RDWR | O_CLOEXEC);
	for (int fd = 0; fd < 3; fd++) /* so that the reader of the output sees its end */
		(void)dup2(null, fd);
	await_next_start(m, record);
	for (size_t i = 0; i < record->n; i++) /* if it stays, the next owner has a better one */
		(void)route_table_remove_metric(&record->v[i], record->metric, NULL);
	_exit(0);
}
