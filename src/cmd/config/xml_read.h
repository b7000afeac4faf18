/* Reads the XML of clconfiguration(5cl); in xml_input.c. */
#pragma once
#include <libxml/tree.h>

#include "base/err.h"

/* Checks the text against the DTD.  NULL: err says what is wrong.  Caller frees with xmlFreeDoc(). */
xmlDoc *xml_parse(const char *text, size_t len, struct err *err);
bool is_element(const xmlNode *node, const char *name);
const xmlNode *child(const xmlNode *node, const char *name); /* node may be NULL; NULL: there is none */
char *attribute(const xmlNode *node, const char *name);	     /* "": there is none; caller frees */

/* NOLINTBEGIN(bugprone-macro-parentheses): c is the name of a variable */
#define FOR_EACH_CHILD(c, node, element)                                          \
	for (const xmlNode *c = (node) ? (node)->children : NULL; c; c = c->next) \
		if (is_element(c, element))
/* NOLINTEND(bugprone-macro-parentheses) */

/* Names of properties of the element "cluster".  They have what the documented elements cannot say. */
#define XML_VERSION    "export_version"
#define XML_GENERATION "generation/" /* + TABLE */
#define XML_ALL_NODES  "all_nodes/"  /* + GROUP: it has no Nodelist */
#define XML_SERVICE    "service/"    /* + RESOURCE: "PART" or "PART SERVICE", as in its table */
#define XML_KEY	       "table/"	     /* + TABLE/KEY */
