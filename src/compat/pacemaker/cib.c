#include "compat/pacemaker/cib.h"

#include <ctype.h>
#include <errno.h>
#include <libxml/parser.h>

/* Marks, in the member _private that libxml2 leaves to its users.  NULL: not read. */
static char taken, taken_whole;

static void index_ids(struct cib *cib, xmlNode *parent)
{
	CIB_EACH(e, parent, NULL) {
		/* These use "id" for a reference, or have ids of their own kind. */
		if (!cib_is(e, "resource_ref") && !cib_is(e, "obj_ref") && !cib_is(e, "node") && *cib_peek(e, "id", ""))
			(void)xmlHashAddEntry(cib->ids, (const xmlChar *)cib_peek(e, "id", ""), e);     /* the first one counts */
		index_ids(cib, e);
	}
}

int cib_init(struct cib *cib, const char *text, size_t len, struct err *err)
{
	*cib = (struct cib) { .notes = json_object(), .ids = xmlHashCreate(0) };
	cib->doc = xmlReadMemory(text, (int)len, NULL, NULL, XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_BIG_LINES);
	if (!cib->doc)          /* the message of the parser may quote a password */
		return err_set(err, -EINVAL, "line %d is not well-formed XML; write the file with \"cibadmin --query\"",
			       xmlGetLastError() ? xmlGetLastError()->line : 1);
	if (cib->doc->intSubset)
		return err_set(err, -EINVAL, "a CIB has no DOCTYPE; write the file with \"cibadmin --query\"");
	xmlNode *root = xmlDocGetRootElement(cib->doc);

	cib->configuration = cib_is(root, "cib") ? cib_child(root, "configuration") : root;
	if (!cib_is(cib->configuration, "configuration"))
		return err_set(err, -EINVAL, "it has no <cib> with a <configuration>; write the file with \"cibadmin --query\"");
	index_ids(cib, cib->configuration);
	return 0;
}

void cib_done(struct cib *cib)
{
	xmlHashFree(cib->ids, NULL);
	xmlFreeDoc(cib->doc);
	json_decref(cib->notes);
}

bool cib_is(const xmlNode *e, const char *name)
{
	return e && e->type == XML_ELEMENT_NODE && (!name || streq((const char *)e->name, name));
}

xmlNode *cib_next(xmlNode *from, const char *name)
{
	while (from && !cib_is(from, name))
		from = from->next;
	return from;
}

xmlNode *cib_child(const xmlNode *parent, const char *name) { return parent ? cib_next(parent->children, name) : NULL; }
xmlNode *cib_find(const struct cib *cib, const char *id)    { return xmlHashLookup(cib->ids, (const xmlChar *)id); }
bool cib_is_taken(const xmlNode *e)                         { return e->_private == &taken_whole; }

/* Without a DOCTYPE there are no entities, so a value is one piece of text. */
const char *cib_peek(const xmlNode *e, const char *attribute, const char *dflt)
{
	const xmlAttr *a = xmlHasProp(e, (const xmlChar *)attribute);

	return a && a->children && a->children->content ? (const char *)a->children->content : dflt;
}

const char *cib_take(xmlNode *e, const char *attribute, const char *dflt)
{
	xmlAttr *a = xmlHasProp(e, (const xmlChar *)attribute);

	if (a)
		a->_private = &taken;
	if (e && !e->_private)
		e->_private = &taken;
	return cib_peek(e, attribute, dflt);
}

void cib_take_all(xmlNode *e)
{
	if (e)
		e->_private = &taken_whole;
}

/* ---- sets of names and values ---- */

static void elements_add(struct elements *list, xmlNode *e)
{
	list->v = xrealloc(list->v, (list->n + 1) * sizeof(xmlNode *));
	list->v[list->n++] = e;
}

static int set_score(xmlNode *set)
{
	int score;

	if (streq(cib_peek(set, "id", ""), "cib-bootstrap-options"))
		return SCORE_INFINITY + 1;
	return cib_score(cib_take(set, "score", "0"), &score) ? score : 0;
}

static bool add_pairs(const struct cib *cib, xmlNode *set, struct elements *pairs)
{
	bool complete = true;

	CIB_EACH(pair, set, "nvpair") {
		const xmlNode *source = cib_find(cib, cib_peek(pair, "id-ref", ""));

		/* A reference under another name stays untranslated, because that name could hide a secret. */
		if (cib_is(source, "nvpair") && source != pair && !cib_peek(pair, "name", NULL)) {
			xmlSetProp(pair, (const xmlChar *)"name", (const xmlChar *)cib_peek(source, "name", ""));
			xmlSetProp(pair, (const xmlChar *)"value", (const xmlChar *)cib_peek(source, "value", ""));
		}
		if (!cib_peek(pair, "value", NULL))
			complete &= !cib_peek(pair, "id-ref", NULL);
		else if (strieq(cib_peek(pair, "value", ""), "#default"))
			cib_take_all(pair);
		else
			elements_add(pairs, pair);
	}
	return complete;
}

bool cib_pairs(const struct cib *cib, const xmlNode *owner, const char *kind, struct elements *pairs)
{
	_cleanup_(elements_done) struct elements sets = { 0 };
	bool complete = true;

	CIB_EACH(e, owner, kind) {
		xmlNode *set = cib_peek(e, "id-ref", NULL) ? cib_find(cib, cib_peek(e, "id-ref", "")) : e;
		size_t at = sets.n;

		if (!cib_is(set, kind) || cib_child(set, "rule")) {
			complete = false;
			continue;
		}
		(void)cib_take(e, "id-ref", NULL);
		elements_add(&sets, set);
		for (int score = set_score(set); at > 0 && set_score(sets.v[at - 1]) < score; at--)
			sets.v[at] = sets.v[at - 1];
		sets.v[at] = set;
	}
	for (size_t i = 0; i < sets.n; i++)
		complete &= add_pairs(cib, sets.v[i], pairs);
	return complete;
}

xmlNode *pairs_find(const struct elements *pairs, const char *name)
{
	for (size_t i = 0; i < pairs->n; i++)
		if (streq(cib_peek(pairs->v[i], "name", ""), name))
			return pairs->v[i];
	return NULL;
}

void pairs_take(const struct elements *pairs, const char *name)
{
	for (size_t i = 0; i < pairs->n; i++)
		if (streq(cib_peek(pairs->v[i], "name", ""), name))
			cib_take_all(pairs->v[i]);
}

void pairs_note(struct cib *cib, const struct elements *pairs, const char *name, const char *why)
{
	if (pairs_find(pairs, name))
		cib_note(cib, pairs_find(pairs, name), "%s", why);
	pairs_take(pairs, name);
}

const char *pairs_choose(const struct elements *pairs, const char *name, const char *old_name)
{
	if (!pairs_find(pairs, name))
		return old_name;
	pairs_take(pairs, old_name);
	return name;
}

const char *pairs_text(const struct elements *pairs, const char *name, const char *dflt)
{
	pairs_take(pairs, name);
	return cib_peek(pairs_find(pairs, name), "value", dflt);
}

static int take_number(const struct elements *pairs, const char *name, int (*parse)(const char *), int dflt)
{
	int value = parse(cib_peek(pairs_find(pairs, name), "value", ""));

	if (value < 0)
		return dflt;
	pairs_take(pairs, name);
	return value;
}

bool pairs_bool(const struct elements *pairs, const char *name, bool dflt)  { return take_number(pairs, name, cib_truth, dflt); }
int pairs_seconds(const struct elements *pairs, const char *name, int dflt) { return take_number(pairs, name, cib_seconds, dflt); }

int pairs_score(const struct elements *pairs, const char *name, int dflt)
{
	if (cib_score(cib_peek(pairs_find(pairs, name), "value", ""), &dflt))
		pairs_take(pairs, name);
	return dflt;
}

/* ---- values ---- */

int cib_truth(const char *text)
{
	static const char *const words[] = { "false", "true", "no", "yes", "off", "on", "n", "y", "0", "1" };

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (strieq(text, words[i]))
			return (int)(i % 2);
	return -1;
}

#define BLANKS " \t\r\n"

bool cib_score(const char *text, int *ret)
{
	const char *sign = text + strspn(text, BLANKS), *digits = sign + (*sign == '-' || *sign == '+');
	size_t len = strspn(digits, "0123456789");
	const char *end = digits + len + (digits[len] == '.' ? strspn(digits + len, ".0123456789") : 0);        /* Pacemaker ignores a fraction */
	long long n = SCORE_INFINITY;

	if (len && !end[strspn(end, BLANKS)])
		n = MIN(strtoll(digits, NULL, 10), n);
	else if (!strieq(digits, "INFINITY"))
		return false;
	*ret = (int)(*sign == '-' ? -n : n);
	return true;
}

/* ISO 8601, after the P.  Before the T, M is a month, which has no fixed length; Pacemaker accepts H and S there. */
static long long period_seconds(const char *text)
{
	static const char units[] = "WDHMS";
	static const long long seconds[] = { 7 * 86400, 86400, 3600, 60, 1 };
	long long sum = 0;
	bool after_t = false;

	do {
		after_t |= *text == 'T';
		text += *text == 'T';
		char *end;
		long long n = strtoll(text, &end, 10);
		const char *unit = *end ? strchr(units, toupper((unsigned char)*end)) : NULL;

		if (!isdigit((unsigned char)*text) || n > INT32_MAX || sum > INT32_MAX || !unit || (*unit == 'M' && !after_t))
			return -1;
		sum += n * seconds[unit - units];
		text = end + 1;
	} while (*text);
	return sum;
}

/* Pacemaker ignores a fraction, and reads only the first letters of the unit: "1.5 minutes" and "1m30s" are one minute. */
static long long plain_seconds(const char *text)
{
	static const struct { const char *name; long long us; } units[] = {
		{ "us", 1 }, { "ms", 1000 }, { "s", 1000000 }, { "m", 60000000 }, { "h", 3600000000 },
	};
	char *unit;
	long long n = strtoll(text, &unit, 10);

	if (unit == text || n < 0 || n > INT32_MAX)
		return -1;
	unit += strspn(unit, ".0123456789");
	unit += strspn(unit, BLANKS);
	for (size_t i = 0; i < ARRAY_SIZE(units); i++)
		if (strncasecmp(unit, units[i].name, strlen(units[i].name)) == 0)
			return (n * units[i].us + 999999) / 1000000;
	return *unit ? -1 : n;
}

int cib_seconds(const char *text)
{
	long long seconds = *text == 'P' ? period_seconds(text + 1) : plain_seconds(text);

	return seconds >= INT32_MAX ? -1 : (int)seconds;
}

int score_add(int a, int b)
{
	if (a <= -SCORE_INFINITY || b <= -SCORE_INFINITY || a + b <= -SCORE_INFINITY)
		return -SCORE_INFINITY;
	return a >= SCORE_INFINITY || b >= SCORE_INFINITY ? SCORE_INFINITY : MIN(a + b, SCORE_INFINITY);
}
