#include "core/migration/journal.h"

#include <stdio.h>

static enum reason_kind old_cause(const char *cause, char resource[256], char node[256], int *ret_detail)
{
	static const struct {
		enum reason_kind kind;
		const char *words;
	} of_resources[] = { { REASON_START_FAILED, "failed to start on" },
			     { REASON_GAVE_OVER, "gave over from" },
			     { REASON_ASKED_RESTART, "asked for a restart on" } };
	int n = 0;

	if (sscanf(cause, "%255s died (%n", node, &n) == 1 && n)
		return REASON_NODE_DIED;
	node[0] = '\0';
	if (sscanf(cause, "resource %255s %n", resource, &n) != 1 || !n)
		return REASON_NONE;
	for (size_t i = 0; i < ARRAY_SIZE(of_resources); i++) {
		const char *rest = text_after(cause + n, of_resources[i].words), *detail;

		if (!rest || *rest++ != ' ')
			continue;
		detail = strstr(rest, ": ");
		text_printf(node, 256, "%.*s",
			    (int)MIN(strcspn(rest, ";"), detail ? (size_t)(detail - rest) : 255u), rest);
		*ret_detail = detail ? (int)(detail + 2 - cause) : 0;
		return of_resources[i].kind;
	}
	if (!streq(resource, "group"))
		return REASON_NONE;
	resource[0] = '\0';
	return strstr(cause, " failed to start on ") ? REASON_FOLLOWER_FAILED : REASON_NONE;
}

static enum reason_kind old_offline(const char *hindrances, bool advice)
{
	if (text_after(hindrances, "Desired_primaries is 0"))
		return REASON_NOT_DESIRED;
	if (advice)
		return REASON_GIVEN_UP;
	if (text_after(hindrances, "Suspend_automatic_recovery"))
		return REASON_SUSPENDED;
	return streq(hindrances, "the group was quiesced") ? REASON_QUIESCED : REASON_NO_NODE;
}

json_t *reason_or_old(const json_t *reason, const char *why)
{
	const char *rest = why ? strstr(why, STAYS_OFFLINE) : NULL,
		   *advice = rest ? strstr(rest, "; remove the cause") : NULL;
	_cleanup_free_ char *cause = NULL, *hindrances = NULL;
	char resource[256] = "", node[256] = "";
	enum reason_kind kind;
	int detail = 0;

	if (reason || !why)
		return json_incref((json_t *)reason);
	cause = xstrndup(why, rest ? (size_t)(rest - why) : strlen(why));
	kind = old_cause(cause, resource, node, &detail);
	if (rest) {
		rest += strlen(STAYS_OFFLINE);
		hindrances = xstrndup(rest, advice > rest ? (size_t)(advice - rest) : strlen(rest));
	}
	if (!kind && !rest && !*resource)
		return NULL;
	return reason_new(kind,
			  FIELDS(.node = *node ? node : NULL, .resource = *resource ? resource : NULL,
				 .detail = detail ? cause + detail : NULL, .cause = rest ? cause : NULL,
				 .hindrances = hindrances,
				 .offline = rest ? reason_rows[old_offline(hindrances, advice)].code : NULL));
}

const char *old_note_code(const char *text)
{
	static const char *const membership[] = { " is dead (", " reconfiguration #", ": joined cluster",
						  " has become reachable", " is down." };

	for (size_t i = 0; i < ARRAY_SIZE(membership); i++)
		if (strstr(text, membership[i]))
			return "membership";
	return strstr(text, "lost operational quorum") ? "no_quorum" : "";
}
