/* -i: turns an XML file into command lines. */
#include "cmd/config/xml.h"
#include "core/migration/migration.h"

#include <errno.h>
#include <libxml/parser.h>
#include <libxml/valid.h>
#include <strings.h>

#include "base/dependency.h"
#include "base/file.h"
#include "base/json.h"
#include "cluster_dtd.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"
#include "cmd/config/xml_read.h"
#include "cmd/groups/clrg.h"
#include "cmd/groups/clrs.h"
#include "cmd/groups/clrt.h"

#define FILE_MAX ((size_t)64 << 20)

/* ---- reading ---- */

#if LIBXML_VERSION >= 21200
typedef const xmlError xml_error;
#else
typedef xmlError xml_error;
#endif

/* Keeps the first error only: later ones are consequences. */
static void note_complaint(void *ctx, xml_error *error)
{
	struct err *err = ctx;
	_cleanup_free_ char *text = xstrdup(error->message ? error->message : "it is damaged");

	text[strcspn(text, "\n")] = '\0';
	if (!err->text[0])
		(void)err_set(err, -EINVAL, "line %d: %s", error->line, text);
}

static bool is_valid(xmlDoc *doc)
{
	xmlParserInputBuffer *in = xmlParserInputBufferCreateMem(cluster_dtd, (int)strlen(cluster_dtd), XML_CHAR_ENCODING_NONE);
	xmlDtd *dtd = xmlIOParseDTD(NULL, in, XML_CHAR_ENCODING_NONE);
	xmlValidCtxt *ctxt = xmlNewValidCtxt();
	bool valid;

	assert(dtd && ctxt);
	valid = xmlValidateDtd(ctxt, doc, dtd) == 1;
	xmlFreeValidCtxt(ctxt);
	xmlFreeDtd(dtd);
	return valid;
}

/* Reads only the text itself: no DTD of its own, no entities, no network. */
xmlDoc *xml_parse(const char *text, size_t len, struct err *err)
{
	xmlDoc *doc;

	xmlSetStructuredErrorFunc(err, note_complaint);
	doc = xmlReadMemory(text, (int)len, NULL, NULL, XML_PARSE_NONET | XML_PARSE_NOWARNING);
	if (doc && !is_valid(doc)) {
		xmlFreeDoc(doc);
		doc = NULL;
	}
	xmlSetStructuredErrorFunc(NULL, NULL);
	if (!doc && !err->text[0])
		(void)err_set(err, -EINVAL, "it is not an XML file");
	return doc;
}

/* NULL after an error message. */
static xmlDoc *read_file(const struct cmdline *line, const char *path, int *ret_code)
{
	_cleanup_free_ char *what = xasprintf("read %s", path), *text = NULL;
	struct err err = { 0 };
	xmlDoc *doc = NULL;
	size_t len = 0;
	int r = file_read_given(path, FILE_MAX, &text, &len, &err);

	if (r < 0) {
		*ret_code = command_failed(line, r == -ENOENT ? EXIT_NO_OBJECT : EXIT_IO, what, err.text);
		return NULL;
	}
	doc = xml_parse(text, len, &err);
	if (!doc)
		*ret_code = command_failed(line, EXIT_INVALID, what, err.text);
	return doc;
}

bool is_element(const xmlNode *node, const char *name)
{
	return node->type == XML_ELEMENT_NODE && streq((const char *)node->name, name);
}

const xmlNode *child(const xmlNode *node, const char *name)
{
	for (const xmlNode *c = node ? node->children : NULL; c; c = c->next)
		if (is_element(c, name))
			return c;
	return NULL;
}

char *attribute(const xmlNode *node, const char *name)
{
	xmlChar *value = node ? xmlGetNoNsProp(node, BAD_CAST name) : NULL;
	char *ret = xstrdup(value ? (const char *)value : "");

	xmlFree(value);
	return ret;
}

/* ---- options ---- */

static void add_option(struct cmdline *sub, char letter, const char *value)
{
	sub->count[(unsigned char)letter]++;
	if (value)
		strlist_add(&sub->values[(unsigned char)letter], value);
}

/* Adds the option, unless the command line has it. */
static void add_single(struct cmdline *sub, char letter, const char *value)
{
	if (!cmdline_has(sub, letter) && *value)
		add_option(sub, letter, value);
}

/* Is the property given on the line, by -p, -x or -y? */
static bool is_given(const struct cmdline *line, const char *name)
{
	static const char letters[] = "pxy";
	size_t n = strlen(name);

	for (const char *l = letters; *l; l++)
		for (size_t i = 0; i < line->values[(unsigned char)*l].n; i++) {
			const char *v = line->values[(unsigned char)*l].v[i];

			if (strncasecmp(v, name, n) == 0 && v[n] == '=')
				return true;
		}
	return false;
}

static void add_property(const struct cmdline *line, struct cmdline *sub, const char *name, const char *value)
{
	_cleanup_free_ char *text = xasprintf("%s=%s", name, value);

	if (!is_given(line, name))
		add_option(sub, 'p', text);
}

/* Some properties are options of the commands that create addresses: adds the option.  False: it is not such a property. */
static bool add_address(struct cmdline *sub, const char *name, const char *value)
{
	static const struct { const char *name; char letter; } rows[] = {
		{ "HostnameList", 'h' }, { "NetIfList", 'N' }, { "AuxNodeList", 'X' },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (strieq(name, rows[i].name) && strchr(sub->form->may, rows[i].letter)) {
			add_single(sub, rows[i].letter, value);
			return true;
		}
	return false;
}

/* From every propertyList, the properties that can be set. */
static void add_properties(const xmlNode *node, const struct cmdline *line, struct cmdline *sub)
{
	FOR_EACH_CHILD(list, node, "propertyList") {
		_cleanup_free_ char *fixed = attribute(list, "readonly");

		if (streq(fixed, "true"))
			continue;
		FOR_EACH_CHILD(property, list, "property") {
			_cleanup_free_ char *name = attribute(property, "name"), *value = attribute(property, "value");
			_cleanup_free_ char *readonly = attribute(property, "readonly");

			if (streq(name, "added_by"))    /* the cluster sets it, and an export of a quorum disk has it */
				continue;
			if (xmlStrEqual(node->name, BAD_CAST "resourcegroup") && migration_drops_property(name))
				continue;
			if (!streq(readonly, "true") && !(family_type(line) && add_address(sub, name, value)))
				add_property(line, sub, name, value);
		}
	}
}

/* Adds the nodeRef of each child with this element name as option -n. */
static void add_nodes(const xmlNode *list, const char *element, struct cmdline *sub)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	FOR_EACH_CHILD(c, list, element)
		strlist_take(&names, attribute(c, "nodeRef"));
	_cleanup_free_ char *joined = strlist_join(&names, ",");

	add_single(sub, 'n', joined);
}

typedef void options_fn(const xmlNode *node, const struct cmdline *line, struct cmdline *sub);

static void type_options(const xmlNode *node, const struct cmdline *line, struct cmdline *sub)
{
	_cleanup_free_ char *file = attribute(child(node, "resourcetypeRTRFile"), "name");

	add_single(sub, 'f', file);
	if (!cmdline_has(line, 'N'))
		add_nodes(child(node, "resourcetypeNodeList"), "resourcetypeNode", sub);
	add_properties(node, line, sub);
}

static void group_options(const xmlNode *node, const struct cmdline *line, struct cmdline *sub)
{
	_cleanup_free_ char *mode = attribute(child(node, "failoverMode"), "value");

	if (*mode && !cmdline_has(line, 'S'))
		add_property(line, sub, "RG_mode", streq(mode, "scalable") ? "Scalable" : "Failover");
	if (!is_given(line, "Nodelist"))
		add_nodes(child(node, "resourcegroupNodeList"), "resourcegroupNode", sub);
	add_properties(node, line, sub);
}

/* The nodes where this element has this value. */
static void nodes_said(const xmlNode *nodes, const char *element, const char *value, struct strlist *ret)
{
	FOR_EACH_CHILD(node, nodes, "resourceNode") {
		_cleanup_free_ char *is = attribute(child(node, element), "value");

		if (streq(is, value))
			strlist_take(ret, attribute(node, "nodeRef"));
	}
}

/* Settings of single nodes.  on: enabled; off: disabled; unmonitored.  Caller frees all three. */
struct said { struct strlist on, off, unmonitored; };

static struct said switches_said(const xmlNode *resource)
{
	const xmlNode *nodes = child(resource, "resourceNodeList");
	struct said said = { 0 };

	nodes_said(nodes, "state", "enabled", &said.on);
	nodes_said(nodes, "state", "disabled", &said.off);
	nodes_said(nodes, "monitoredState", "false", &said.unmonitored);
	return said;
}

static void said_done(struct said *said)
{
	strlist_done(&said->on);
	strlist_done(&said->off);
	strlist_done(&said->unmonitored);
}

/* No nodes: on all. */
static int switch_said(const struct cmdline *line, const char *op, const char *verb, const char *name, bool monitor,
		       const struct strlist *nodes)
{
	_cleanup_free_ char *joined = strlist_join(nodes, ", ");

	return request_run(line, ju_pack("{ss, s[s], sb, so*}", "op", op, "names", name, "monitor", monitor, "nodes", nodes->n ?
					 strings_json(nodes) : NULL), "%s %sresource %s%s%s", verb, monitor ? "the monitor of " : "", name,
			   nodes->n ? " on " : "", joined);
}

/* A new resource is created disabled.  This enables it on the nodes of the file, and disables monitors there.  off: disabled by the command line. */
static int resource_after(const xmlNode *node, const struct cmdline *line, const struct cmdline *sub, bool off)
{
	_cleanup_(said_done) struct said said = switches_said(node);
	const char *name = sub->operands.v[0];
	int r = EXIT_OK;

	if (!strchr(sub->form->may, 'd'))
		return EXIT_OK;
	if (said.unmonitored.n)
		r = switch_said(line, "resource_disable", "disable", name, true, &said.unmonitored);
	if (r == EXIT_OK && !off && (said.off.n || said.unmonitored.n) && (said.on.n || !said.off.n))
		r = switch_said(line, "resource_enable", "enable", name, false, &said.on);
	return r;
}

static void resource_options(const xmlNode *node, const struct cmdline *line, struct cmdline *sub)
{
	_cleanup_free_ char *group = attribute(node, "resourcegroupRef"), *type = attribute(node, "resourcetypeRef");
	_cleanup_(said_done) struct said said = switches_said(node);

	if (strchr(sub->form->need, 'g') || strchr(sub->form->may, 'g'))
		add_single(sub, 'g', group);
	if (strchr(sub->form->need, 't'))
		add_single(sub, 't', type);
	if (strchr(sub->form->may, 'd') && !cmdline_has(sub, 'd') && (said.off.n || said.unmonitored.n))
		add_option(sub, 'd', NULL);
	add_properties(node, line, sub);
}

static void quorum_options(const xmlNode *node, const struct cmdline *line, struct cmdline *sub)
{
	_cleanup_free_ char *type = attribute(node, "type");

	add_single(sub, 't', type);
	add_nodes(child(node, "quorumDevicePathList"), "quorumDevicePath", sub);
	add_properties(node, line, sub);
}

static void device_group_options(const xmlNode *node, const struct cmdline *line, struct cmdline *sub)
{
	_cleanup_free_ char *type = attribute(node, "type"), *joined = NULL;
	_cleanup_(strlist_done) struct strlist devices = { 0 };

	FOR_EACH_CHILD(member, child(node, "memberDeviceList"), "memberDevice")
		strlist_take(&devices, attribute(member, "name"));
	joined = strlist_join(&devices, ",");
	add_single(sub, 't', type);
	add_single(sub, 'd', joined);
	add_nodes(child(node, "devicegroupNodeList"), "devicegroupNode", sub);
	add_properties(node, line, sub);
}

/* Adapters of the interconnect: NAME=ADDRESS. */
static void node_options(const xmlNode *node, const struct cmdline *line, struct cmdline *sub)
{
	_cleanup_free_ char *name = attribute(node, "name"), *id = attribute(node, "id");
	const xmlNode *transport = child(child(node->parent->parent, "clusterTransport"), "transportNodeList");
	_cleanup_(strlist_done) struct strlist links = { 0 };

	(void)line;
	add_single(sub, '4', id);
	FOR_EACH_CHILD(own, transport, "transportNode") {
		_cleanup_free_ char *of = attribute(own, "nodeRef");

		if (!streq(of, name))
			continue;
		FOR_EACH_CHILD(adapter, own, "transportAdapter")
			FOR_EACH_CHILD(property, child(adapter, "propertyList"), "property") {
				_cleanup_free_ char *key = attribute(property, "name"), *value = attribute(property, "value");
				_cleanup_free_ char *device = attribute(adapter, "name");

				if (streq(key, "ip_address"))
					strlist_take(&links, *device ? xasprintf("%s=%s", device, value) : xstrdup(value));
			}
	}
	_cleanup_free_ char *joined = strlist_join(&links, ",");

	add_single(sub, 'e', joined);
}

/* ---- the objects of a family ---- */

static const struct kind {
	const char *family, *what, *path[3], *element;
	options_fn *options;
	int (*after)(const xmlNode *node, const struct cmdline *line, const struct cmdline *sub, bool off);     /* when it was done */
} kinds[] = {
	{ "clnode", "node", { "nodeList" }, "node", node_options, NULL },
	{ "clquorum", "quorum device", { "clusterQuorum", "quorumDeviceList" }, "quorumDevice", quorum_options, NULL },
	{ "cldevicegroup", "device group", { "devicegroupList" }, "devicegroup", device_group_options, NULL },
	{ "clresourcetype", "resource type", { "resourcetypeList" }, "resourcetype", type_options, NULL },
	{ "clresourcegroup", "resource group", { "resourcegroupList" }, "resourcegroup", group_options, NULL },
	{ "clresource", "resource", { "resourceList" }, "resource", resource_options, resource_after },
	{ "clreslogicalhostname", "logical host", { "resourceList" }, "resource", resource_options, resource_after },
	{ "clressharedaddress", "shared address", { "resourceList" }, "resource", resource_options, resource_after },
};

static const struct kind *kind_named(const char *family)
{
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (streq(kinds[i].family, family))
			return &kinds[i];
	abort();
}

static const struct kind *kind_of(const struct cmdline *line)
{
	return kind_named(line->family->name);
}

static const xmlNode *list_of(xmlDoc *doc, const struct kind *kind)
{
	const xmlNode *list = xmlDocGetRootElement(doc);

	for (size_t i = 0; i < ARRAY_SIZE(kind->path) && kind->path[i]; i++)
		list = child(list, kind->path[i]);
	return list;
}

/* True if it belongs to this family: a logical hostname is not a shared address. */
static bool is_of_family(const struct cmdline *line, const xmlNode *node)
{
	_cleanup_free_ char *type = attribute(node, "resourcetypeRef");

	return !*type || !family_type(line) || type_fits(type, family_type(line));
}

/* Runs the command as if the command line had all options.  options: those of the command line. */
static int run_form(const struct cmdline *line, const struct form *form, const struct kind *kind, const xmlNode *node, bool options)
{
	struct cmdline sub = { .command = line->command, .family = line->family, .form = form,
			       .deadline_s = line->deadline_s, .deadline_ms = line->deadline_ms, .text = line->text, .batch = line->batch };
	_cleanup_free_ char *name = attribute(node, "name"), *what = xasprintf("read %s %s from the file", kind->what, name);
	int r = EXIT_OK;
	bool off;

	for (size_t l = 0; l < ARRAY_SIZE(sub.count); l++) {
		if (l == 'i' || l == 'a' || !options)
			continue;
		sub.count[l] = line->count[l];
		for (size_t i = 0; i < line->values[l].n; i++)
			strlist_add(&sub.values[l], line->values[l].v[i]);
	}
	strlist_add(&sub.operands, name);
	off = cmdline_has(&sub, 'd');
	kind->options(node, line, &sub);
	for (const char *need = sub.form->need; r == EXIT_OK && *need; need++)
		if (!cmdline_has(&sub, *need)) {
			_cleanup_free_ char *why = xasprintf("neither the file nor the command line says -%c", *need);

			r = command_failed(line, EXIT_INVALID, what, why);
		}
	if (r == EXIT_OK)
		r = sub.form->run ? sub.form->run(&sub) : command_failed(line, EXIT_REFUSED, what, sub.form->later);
	if (r == EXIT_OK && kind->after)
		r = kind->after(node, line, &sub, off);
	for (size_t l = 0; l < ARRAY_SIZE(sub.values); l++)
		strlist_done(&sub.values[l]);
	strlist_done(&sub.operands);
	return r;
}

/* A file has the addresses of a node, so the form with -e runs, and not the one that finds them over ssh. */
static int run_one(const struct cmdline *line, const struct kind *kind, const xmlNode *node)
{
	const struct form *form = line->command->forms;

	for (size_t i = 0; kind->options == node_options && i < line->command->form_count; i++)
		if (streq(line->command->forms[i].need, "e"))
			form = &line->command->forms[i];
	return run_form(line, form, kind, node, true);
}

/* NULL: there is none. */
static const xmlNode *find(const struct kind *kind, const xmlNode *list, const char *name)
{
	FOR_EACH_CHILD(node, list, kind->element) {
		_cleanup_free_ char *is = attribute(node, "name");

		if (streq(is, name))
			return node;
	}
	return NULL;
}

static int not_there(const struct cmdline *line, const struct kind *kind, const char *name)
{
	_cleanup_free_ char *what = xasprintf("find %s %s", kind->what, name);

	return command_failed(line, EXIT_NO_OBJECT, what, "the file has no object of this name");
}

static int run_named(const struct cmdline *line, const struct kind *kind, const xmlNode *list, const char *name)
{
	const xmlNode *node = find(kind, list, name);

	return node && is_of_family(line, node) ? run_one(line, kind, node) : not_there(line, kind, name);
}

int xml_input(const struct cmdline *line)
{
	const struct kind *kind = kind_of(line);
	int first = EXIT_OK, r = EXIT_OK;
	xmlDoc *doc = read_file(line, cmdline_get(line, 'i'), &r);
	const xmlNode *list;

	if (!doc)
		return r;
	list = list_of(doc, kind);
	for (size_t i = 0; !cmdline_all(line) && i < line->operands.n; i++) {
		r = run_named(line, kind, list, line->operands.v[i]);
		first = first ? first : r;
	}
	if (cmdline_all(line))
		FOR_EACH_CHILD(node, list, kind->element)
			if (is_of_family(line, node)) {
				r = run_one(line, kind, node);
				first = first ? first : r;
			}
	xmlFreeDoc(doc);
	return first;
}

/* ---- -a: with what is needed ---- */

static const struct form register_form = { .need = "", .may = "fnpv", .run = clrt_register };
static const struct form group_form = { .need = "", .may = "npSv", .run = clrg_create };

struct taking {
	const struct cmdline *line;
	xmlDoc *doc;
	struct objects objects;         /* the objects that existed before this command */
	struct strlist done;            /* "group web-rg" */
};

/* True only at the first call for an object. */
static bool is_first_time(struct taking *t, const char *what, const char *name)
{
	_cleanup_free_ char *key = xasprintf("%s %s", what, name);

	if (strlist_has(&t->done, key))
		return false;
	strlist_add(&t->done, key);
	return true;
}

/* The value of a property of the object in the file; caller frees, "" when there is none. */
static char *property_of(const xmlNode *node, const char *name)
{
	FOR_EACH_CHILD(list, node, "propertyList")
		FOR_EACH_CHILD(property, list, "property") {
			_cleanup_free_ char *is = attribute(property, "name");

			if (strieq(is, name))
				return attribute(property, "value");
		}
	return xstrdup("");
}

static int take_type(struct taking *t, const char *name)
{
	const struct kind *kind = kind_named("clresourcetype");
	const xmlNode *node = find(kind, list_of(t->doc, kind), name);

	if (types_fitting(&t->objects, name) || !is_first_time(t, kind->what, name))
		return EXIT_OK;
	return node ? run_form(t->line, &register_form, kind, node, false) : not_there(t->line, kind, name);
}

static int take_group(struct taking *t, const char *name)
{
	const struct kind *kind = kind_named("clresourcegroup");
	const xmlNode *node = find(kind, list_of(t->doc, kind), name);
	_cleanup_free_ char *text = node ? property_of(node, "RG_dependencies") : NULL;
	_cleanup_(strlist_done) struct strlist before = { 0 };
	int r = EXIT_OK;

	if (group_config(&t->objects, name)->json || !is_first_time(t, kind->what, name))
		return EXIT_OK;
	if (!node)
		return not_there(t->line, kind, name);
	strlist_split(&before, text, ",");
	for (size_t i = 0; r == EXIT_OK && i < before.n; i++)
		r = take_group(t, before.v[i]);
	return r == EXIT_OK ? run_form(t->line, &group_form, kind, node, false) : r;
}

static int take_resource(struct taking *t, const xmlNode *node);

static int take_dependencies(struct taking *t, const xmlNode *node)
{
	const struct kind *kind = kind_named("clresource");
	int r = EXIT_OK;

	for (size_t l = 0; dependency_lists[l]; l++) {
		_cleanup_free_ char *text = property_of(node, dependency_lists[l]);
		_cleanup_(strlist_done) struct strlist names = { 0 };

		dependency_names(text, &names);
		for (size_t i = 0; r == EXIT_OK && i < names.n; i++) {
			const xmlNode *other = find(kind, list_of(t->doc, kind), names.v[i]);

			if (!resource_config(&t->objects, names.v[i])->json)
				r = other ? take_resource(t, other) : not_there(t->line, kind, names.v[i]);
		}
	}
	return r;
}

static int take_resource(struct taking *t, const xmlNode *node)
{
	_cleanup_free_ char *name = attribute(node, "name"), *type = attribute(node, "resourcetypeRef");
	_cleanup_free_ char *group = attribute(node, "resourcegroupRef");
	const struct kind *kind = kind_named("clresource");
	bool named = cmdline_all(t->line) || strlist_has(&t->line->operands, name);
	int r;

	if (!is_first_time(t, kind->what, name))
		return EXIT_OK;
	r = take_type(t, named && cmdline_get(t->line, 't') ? cmdline_get(t->line, 't') : type);
	if (r == EXIT_OK)
		r = take_group(t, named && cmdline_get(t->line, 'g') ? cmdline_get(t->line, 'g') : group);
	if (r == EXIT_OK)
		r = take_dependencies(t, node);
	return r == EXIT_OK ? run_form(t->line, &t->line->command->forms[0], kind, node, named) : r;
}

int xml_input_needed(const struct cmdline *line)
{
	const struct kind *kind = kind_of(line);
	struct taking t = { .line = line };
	int first = EXIT_OK, r = EXIT_OK;
	const xmlNode *list;

	t.doc = read_file(line, cmdline_get(line, 'i'), &r);
	if (t.doc)
		r = objects_read(line, &t.objects);
	list = t.doc ? list_of(t.doc, kind) : NULL;
	for (size_t i = 0; r == EXIT_OK && !cmdline_all(line) && i < line->operands.n; i++) {
		const xmlNode *node = find(kind, list, line->operands.v[i]);
		int one = node ? take_resource(&t, node) : not_there(line, kind, line->operands.v[i]);

		first = first ? first : one;
	}
	if (r == EXIT_OK && cmdline_all(line))
		FOR_EACH_CHILD(node, list, kind->element) {
			int one = take_resource(&t, node);

			first = first ? first : one;
		}
	strlist_done(&t.done);
	objects_done(&t.objects);
	xmlFreeDoc(t.doc);
	return r ? r : first;
}
