#include "api/monitor/words.h"

#include "base/buf.h"

static char *symptom(const struct health_evidence *e, const char *error)
{
	if (*error)
		return xasprintf("The probe fails: %s%s", error, text_ends_with(error, ".") ? "" : ".");
	if (e->unread >= UNREAD_CLIENTS)
		return xstrdup("Clients wait, and the server does not read their requests.");
	return xstrdup("The probe gets no answer.");
}

char *finding_in_words(enum health_finding finding, const struct health_evidence *e, const char *awaited,
		       const char *error)
{
	_cleanup_free_ char *sign = symptom(e, error);

	switch (finding) {
	case FINDING_NEEDS:
		return xasprintf("%s It needs %s, which does not serve.", sign, awaited);
	case FINDING_DISK:
	case FINDING_DISK_BLOCKS:
		return xasprintf("%s The system disk of its node does not answer.", sign);
	case FINDING_BACKEND:
		return xasprintf("%s It waits for %s.", sign, awaited);
	case FINDING_BUSY:
		return xstrdup("It is busy: the probe is slow, but clients get answers.");
	case FINDING_UNSTEADY:
		return xstrdup("It is busy: good and bad probes alternate.");
	case FINDING_EVERYWHERE:
		return xasprintf("%s Its standbys fail, too, so the address stays here.", sign);
	case FINDING_UNANSWERED:
		return xstrdup("It reads requests, but has stopped answering. Only a probe can tell whether "
			       "it hangs.");
	case FINDING_UNREAD:
	case FINDING_WORKS:
		return xasprintf("%s Its processes work or wait for a disk.", sign);
	case FINDING_SLOW_PROBE:
		return xstrdup("The probe does not end, but no client waits.");
	case FINDING_HUNG:
		return xasprintf("%s %s", sign,
				 e->work == WORK_STOPPED ? "A process of it is stopped."
							 : "Its processes do no work.");
	default:
		return TAKE_PTR(sign);
	}
}
