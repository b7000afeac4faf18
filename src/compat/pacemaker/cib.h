/* Reads the XML of a CIB, and remembers which parts were read.  cib_report() lists all other parts, so nothing is dropped silently.
 * Elements and texts are borrowed from the document.  The reading functions accept NULL for an element. */
#pragma once
#include <libxml/hash.h>
#include <libxml/tree.h>

#include "base/err.h"
#include "base/json.h"

#define SCORE_INFINITY 1000000

struct cib {
	xmlDoc       *doc;
	xmlNode      *configuration;
	xmlHashTable *ids;
	json_t       *notes;            /* by a key that sorts by line */
};
struct elements { xmlNode **v; size_t n; };
static inline void elements_done(struct elements *list) { free(list->v); }

int  cib_init(struct cib *cib, const char *text, size_t len, struct err *err);  /* -EINVAL; call cib_done() in any case */
void cib_done(struct cib *cib);

bool     cib_is(const xmlNode *e, const char *name);
xmlNode *cib_next(xmlNode *from, const char *name);     /* from, or a later sibling; name NULL: any element */
xmlNode *cib_child(const xmlNode *parent, const char *name);
xmlNode *cib_find(const struct cib *cib, const char *id);
#define CIB_EACH(e, parent, name) for (xmlNode *e = cib_child(parent, name); e; e = cib_next(e->next, name))

const char *cib_peek(const xmlNode *e, const char *attribute, const char *dflt);
const char *cib_take(xmlNode *e, const char *attribute, const char *dflt);      /* the same, and the attribute counts as translated */
void        cib_take_all(xmlNode *e);                                           /* the element and all below it count as translated */

/* Appends the nvpairs of the owner's sets of this kind, the set with the highest score first.  The first pair of a name overrides the
 * others.  False: a set was skipped, because it has a rule or refers to nothing. */
bool cib_pairs(const struct cib *cib, const xmlNode *owner, const char *kind, struct elements *pairs);
xmlNode    *pairs_find(const struct elements *pairs, const char *name);
void        pairs_take(const struct elements *pairs, const char *name);         /* also the overridden ones */
void        pairs_note(struct cib *cib, const struct elements *pairs, const char *name, const char *why);       /* takes it, with a note */
/* For an option that Pacemaker has renamed: the name that counts.  The new one overrides the old one. */
const char *pairs_choose(const struct elements *pairs, const char *name, const char *old_name);
/* These take the pair.  A value that is not valid gives dflt, and stays for the report. */
const char *pairs_text(const struct elements *pairs, const char *name, const char *dflt);
bool        pairs_bool(const struct elements *pairs, const char *name, bool dflt);
int         pairs_score(const struct elements *pairs, const char *name, int dflt);
int         pairs_seconds(const struct elements *pairs, const char *name, int dflt);

int  cib_truth(const char *text);               /* 1, 0; -1: neither */
bool cib_score(const char *text, int *ret);
int  cib_seconds(const char *text);             /* "90s", "2 min", "PT1M30S", as Pacemaker reads it, rounded up; -1: not a time */
int  score_add(int a, int b);                   /* -INFINITY wins over everything, INFINITY over the rest */

/* report.c.  Never pass the value of a parameter: it may be a secret. */
void cib_note(struct cib *cib, const xmlNode *e, const char *fmt, ...) _printf_(3, 4);  /* it works in another way */
void cib_lose(struct cib *cib, xmlNode *e, const char *fmt, ...) _printf_(3, 4);        /* it is left out, with all below it */
json_t *cib_report(struct cib *cib);            /* "notes" of pacemaker.h; caller decrefs */
bool cib_is_taken(const xmlNode *e);            /* by cib_take_all() */
