/* The state and the words of a search for problems.  Private to problems.c and group_problems.c. */
#pragma once
#include <ctype.h>

#include "base/nodeset.h"
#include "observe/events/status.h"

#define NAMES_SHOWN 3 /* in a list; the others are counted */
#define NO_ACTION   "No action is needed."

enum level { DOWN, RISK, MOTION, LEVEL_COUNT };

/* A problem.  command: words with blanks between them.
 * of_many: the title after the names, if many groups have this problem; NULL: each is listed. */
struct draft {
	const char *title, *detail, *cure, *output, *command, *node, *group, *of_many;
	struct strlist groups;
	enum level level;
	int64_t until;
};

struct search {
	const struct status_reply *status;
	const json_t *explain;
	const struct explain_reply *told; /* about the group that is being checked */
	struct draft *found;
	size_t found_count;
	/* The groups that an absent machine affects, by slot(): they ran there; are down without it; have no
	 * other node left. */
	struct strlist waiting[NODE_ID_MAX + 1], stranded[NODE_ID_MAX + 1], exposed[NODE_ID_MAX + 1];
	struct strlist texts; /* of text() */
};

/* ---- words ---- */

/* The result lives as long as the search. */
static inline _printf_(2, 3) char *text(struct search *s, const char *fmt, ...)
{
	strlist_take(&s->texts, XFORMAT(fmt));
	return s->texts.v[s->texts.n - 1];
}

/* Makes a sentence of a reason.  A name at its beginning keeps its spelling. */
static inline const char *sentence(struct search *s, const char *reason)
{
	char *result = text(s, "%s%s", reason, *reason && reason[strlen(reason) - 1] != '.' ? "." : "");
	const char *word = text(s, "%.*s", (int)strcspn(reason, " ,"), reason);

	if (!status_machine(s->status, word)->json && !ju_obj(s->explain, word) && !strpbrk(word, "-_@") &&
	    !streq(word, "clusterd"))
		result[0] = (char)toupper((unsigned char)result[0]);
	return result;
}

static inline const char *join(struct search *s, const char *a, const char *b)
{
	return text(s, "%s%s%s", a, *a && *b ? " " : "", b);
}

/* "a", "a and b", "a, b, c and 7 more" */
static inline const char *listing(struct search *s, const struct strlist *names)
{
	size_t n = names->n;
	const char *result = "";

	for (size_t i = 0; i < n && i < NAMES_SHOWN; i++)
		result = text(s, "%s%s%s", result, i == 0 ? "" : i == n - 1 ? " and " : ", ", names->v[i]);
	return n > NAMES_SHOWN ? text(s, "%s and %zu more", result, n - NAMES_SHOWN) : result;
}

/* ---- adding problems ---- */

/* The texts must live as long as the search. */
static inline void add(struct search *s, enum level level, struct draft p)
{
	p.level = level;
	s->found = xrealloc(s->found, (s->found_count + 1) * sizeof p);
	s->found[s->found_count++] = p;
}

static inline size_t slot(const struct search *s, const struct node_status *machine)
{
	size_t i = 0;

	while (i < MIN(s->status->nodes.n, (size_t)NODE_ID_MAX) && s->status->nodes.v[i] != machine)
		i++;
	return i;
}

/* Call it before the nodes are checked: the problem of an absent node names the groups that it affects. */
void group_problems_find(struct search *s, const struct group_status *group);
