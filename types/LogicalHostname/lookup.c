/* The addresses of a host name.  The name service is asked at each start, because its answers may change.
 * But a failover must not depend on it: the addresses of the last start stand in for a missing answer. */
#include <nss.h>

#include "LogicalHostname/lh.h"
#include "api/lib/hosts.h"
#include "base/log.h"

#define PATIENCE_MS 150 /* a resolver waits 10 s and more for a server that is gone */

static const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };

void lh_use_hosts_file_only(void)
{
	(void)__nss_configure_lookup("hosts", "files"); /* if it fails, the name service is asked */
}

bool lh_names_are_known(const struct strlist *names)
{
	FOR_ALL(name, *names) {
		struct addrinfo *list;

		if (hosts_known(name, NULL, &hints, &list) != 0)
			return false;
		freeaddrinfo(list);
	}
	return true;
}

/* Without an answer, /etc/hosts is read, also for all further names: a busy machine may have caused the
 * delay. */
static int ask_briefly(const char *name, struct addrinfo **ret)
{
	static const struct timespec patience = { .tv_nsec = PATIENCE_MS * NS_PER_MS };
	static struct gaicb question; /* a thread of the C library may use it until this process ends */
	static bool gave_up;
	struct gaicb *list[] = { &question };

	if (!gave_up) {
		free((void *)(uintptr_t)question.ar_name);
		question = (struct gaicb){ .ar_name = xstrdup(name), .ar_request = &hints };
		if (getaddrinfo_a(GAI_NOWAIT, list, 1, NULL) == 0)
			(void)gai_suspend(&(const struct gaicb *){ &question }, 1, &patience);
		if (gai_error(&question) == 0 && question.ar_result) {
			*ret = question.ar_result;
			return 0;
		}
	}
	gave_up = true;
	lh_use_hosts_file_only();
	return getaddrinfo(name, NULL, &hints, ret);
}

int lh_look_up(const char *name, bool may_use_known, struct addrinfo **ret)
{
	int r = may_use_known ? ask_briefly(name, ret) : getaddrinfo(name, NULL, &hints, ret);

	if (r == 0 || !may_use_known || hosts_known(name, NULL, &hints, ret) != 0)
		return r;
	log_warn("the name service has given no address for %s within %d ms; using those of the last start",
		 name, PATIENCE_MS);
	return 0;
}
