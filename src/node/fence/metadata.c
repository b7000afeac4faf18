#include "node/fence/metadata.h"

#include <libxml/parser.h>

#define PARSE_OPTIONS (XML_PARSE_RECOVER | XML_PARSE_NOERROR | XML_PARSE_NOWARNING | XML_PARSE_NONET)

static char *normal_name(const char *name)
{
	char *copy = xstrdup(name);

	for (char *dash = copy; (dash = strchr(dash, '-'));)
		*dash = '_';
	return copy;
}

static bool is_element(const xmlNode *node, const char *name)
{
	return node->type == XML_ELEMENT_NODE && streq((const char *)node->name, name);
}

/* "": the element has no such attribute.  Borrowed. */
static const char *attribute(const xmlNode *element, const char *name)
{
	for (const xmlAttr *a = element->properties; a; a = a->next)
		if (streq((const char *)a->name, name) && a->children && a->children->content)
			return (const char *)a->children->content;
	return "";
}

static bool is_set(const xmlNode *element, const char *name)
{
	return streq(attribute(element, name), "1") || streq(attribute(element, name), "true");
}

static bool has_default(const xmlNode *parameter)
{
	for (const xmlNode *child = parameter->children; child; child = child->next)
		if (is_element(child, "content") && *attribute(child, "default"))
			return true;
	return false;
}

/* A renamed parameter is there twice.  The new one names the old one. */
static void read_parameter(const xmlNode *e, struct metadata *m)
{
	_cleanup_free_ char *names = xasprintf("%s %s", attribute(e, "name"), attribute(e, "obsoletes"));

	strlist_take(&m->parameters, normal_name(attribute(e, "name")));
	if (is_set(e, "required") && !is_set(e, "deprecated") && !has_default(e))
		strlist_take(&m->required, normal_name(names));
}

static void read_elements(const xmlNode *first, struct metadata *m)
{
	for (const xmlNode *e = first; e; e = e->next) {
		if (is_element(e, "parameter"))
			read_parameter(e, m);
		if (is_element(e, "action"))
			strlist_add(&m->actions, attribute(e, "name"));
		/* "required" is the old name of "automatic". */
		if (is_element(e, "action") && streq(attribute(e, "name"), "on"))
			m->unfences = is_set(e, "automatic") || is_set(e, "required");
		if (e->type == XML_ELEMENT_NODE)
			read_elements(e->children, m);
	}
}

void metadata_read(const char *text, struct metadata *ret)
{
	const char *root = strstr(text, "<resource-agent");
	_cleanup_free_ char *whole = xasprintf("<all>%s</all>", root ? root : text);
	xmlDoc *doc = xmlReadMemory(whole, (int)strlen(whole), NULL, "ISO-8859-1", PARSE_OPTIONS);

	*ret = (struct metadata){ 0 };
	read_elements(doc ? xmlDocGetRootElement(doc) : NULL, ret);
	xmlFreeDoc(doc);
}

void metadata_done(struct metadata *metadata)
{
	strlist_done(&metadata->actions);
	strlist_done(&metadata->parameters);
	strlist_done(&metadata->required);
}

bool metadata_declares(const struct metadata *metadata, const char *parameter)
{
	_cleanup_free_ char *name = normal_name(parameter);

	return strlist_has(&metadata->parameters, name);
}

static bool has_one_of(const json_t *params, const struct strlist *names)
{
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)params, key, v) {
		_cleanup_free_ char *name = normal_name(key);

		if (strlist_has(names, name))
			return true;
	}
	return false;
}

void metadata_missing(const struct metadata *metadata, const json_t *params, struct strlist *ret)
{
	for (size_t i = 0; i < metadata->required.n; i++) {
		_cleanup_(strlist_done) struct strlist names = { 0 };

		strlist_split(&names, metadata->required.v[i], " ");
		if (names.n && !streq(names.v[0], "action") && !has_one_of(params, &names))
			strlist_add(ret, names.v[0]);
	}
}
