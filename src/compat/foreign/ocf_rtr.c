/* Converts the metadata of an OCF agent to an RTR file.  Pacemaker ignores the types and defaults in the metadata, so they are often wrong.
 * A parameter gets a type other than STRING only if its default confirms that type. */
#include <ctype.h>
#include <errno.h>
#include <libxml/parser.h>
#include <libxml/xpath.h>

#include "base/secret.h"
#include "base/type_name.h"
#include "compat/foreign/foreign.h"
#include "compat/foreign/ocf_agent.h"
#include "compat/foreign/rtr_text.h"
#include "core/rgm/rt.h"

#define METADATA_MS 30000
#define TIMEOUT_S   20                  /* of an action for which the metadata has none */
#define INTERVAL_S  10
#define TIME_MAX_S  86400

static const char *const truth_words[][2] = { { "true", "false" }, { "yes", "no" }, { "1", "0" }, { "on", "off" }, { "YES", "NO" } };
/* Parameters that are declared as boolean or integer, but take other values, too. */
static const char *const untyped[] = { "force_unmount", "multicast_router" };

char *ocf_property_name(const char *parameter)
{
	/* Extension properties that the methods, the DSDL or the RGM read. */
	static const char *const ours[] = { "Probe_timeout", "Check_level", "Failover_enabled", "Monitor_retry_count", "Monitor_retry_interval",
					    "Confdir_list", "HostnameList", "Stop_leftovers", "Validate_all", OCF_PASS_DEFAULTS,
					    OCF_PROMOTED_BY, OCF_PROMOTED_INTERVAL, OCF_NOTIFY, OCF_NOTIFY_TIMEOUT };
	const struct prop_info *of_type = type_prop_find(parameter);
	bool rename = !isalpha((unsigned char)*parameter) || resource_prop_find(parameter) || (of_type && of_type->why_not);
	_cleanup_free_ char *name = xstrdup(parameter);

	for (size_t i = 0; i < ARRAY_SIZE(ours); i++)
		rename |= strieq(parameter, ours[i]);
	for (char *s = name; *s; s++)
		if (!isalnum((unsigned char)*s) && !strchr("-_", *s)) {
			*s = '_';
			rename = true;
		}
	return xasprintf("%s%s%s", rename ? "ocf_" : "", name, secret_is_ocf_parameter(parameter) ? "_file" : "");
}

/* ---- reading the metadata ---- */

/* The text of the first node that an XPath selects; "" if there is none.  Caller frees. */
static _printf_(2, 3) char *query(xmlXPathContext *xml, const char *fmt, ...)
{
	_cleanup_free_ char *path = XFORMAT(fmt);
	xmlXPathObject *found = xmlXPathNodeEval(xmlDocGetRootElement(xml->doc), (const xmlChar *)path, xml);
	xmlChar *value = xmlXPathCastToString(found);
	char *text = xstrdup((const char *)value);

	xmlFree(value);
	xmlXPathFreeObject(found);
	return text;
}

static bool has_action(xmlXPathContext *xml, const char *action)
{
	_cleanup_free_ char *name = query(xml, "actions/action[@name='%s']/@name", action);

	return *name;
}

/* "20", "20s", "2min" or "500ms" in whole seconds. */
static int parse_seconds(const char *text, int dflt)
{
	static const struct { const char *unit; long long ms; } units[] = {
		{ "", 1000 }, { "s", 1000 }, { "sec", 1000 }, { "ms", 1 }, { "msec", 1 }, { "m", 60000 }, { "min", 60000 }, { "h", 3600000 },
	};
	char *unit;
	long long n = strtoll(text, &unit, 10);

	for (size_t i = 0; i < ARRAY_SIZE(units); i++)
		if (n > 0 && n <= INT32_MAX && streq(unit, units[i].unit))
			return (int)MIN((n * units[i].ms + 999) / 1000, (long long)TIME_MAX_S);
	return dflt;
}

static int action_seconds(xmlXPathContext *xml, const char *action, const char *attribute, int dflt)
{
	_cleanup_free_ char *text = query(xml, "actions/action[@name='%s' and not(@depth>0 or @role='Master' or @role='Promoted')]/@%s",
					  action, attribute);

	return parse_seconds(text, dflt);
}

/* ---- parameters ---- */

struct parameter { char *name, *type, *dflt, *help; bool required; struct strlist options; };

static void parameter_done(struct parameter *p)
{
	free(p->name);
	free(p->type);
	free(p->dflt);
	free(p->help);
	strlist_done(&p->options);
}

/* index: from 1.  False: there is no such parameter. */
static bool parameter_read(xmlXPathContext *xml, int index, struct parameter *p)
{
	_cleanup_free_ char *at = xasprintf("parameters/parameter[@name!=''][%d]", index), *required = query(xml, "%s/@required", at);
	_cleanup_free_ char *dflt = query(xml, "%s/content/@default", at), *help = query(xml, "normalize-space(%s/longdesc)", at);
	_cleanup_free_ char *title = query(xml, "%s/shortdesc", at);

	*p = (struct parameter) { .name = query(xml, "%s/@name", at), .type = query(xml, "%s/content/@type", at), .dflt = rtr_text_escape(dflt),
				  .help = rtr_text_escape(*help ? help : title), .required = streq(required, "1") };
	for (size_t i = 0; i < ARRAY_SIZE(untyped); i++)
		if (streq(p->name, untyped[i]))
			*p->type = '\0';
	for (;;) {
		_cleanup_free_ char *option = query(xml, "%s/content/option[%zu]/@value", at, p->options.n + 1);

		if (!*option)
			return *p->name;
		strlist_add(&p->options, option);
	}
}

/* Not "0644": an INT would lose the zero. */
static bool is_integer(const struct parameter *p)
{
	int n;

	return streq(p->type, "integer") && (p->dflt[0] != '0' || !p->dflt[1]) && number_parse(p->dflt, 0, INT32_MAX, &n) == 0;
}

static bool is_enum(const struct parameter *p)
{
	for (size_t i = 0; i < p->options.n; i++)
		if (!islower((unsigned char)*p->options.v[i]) || p->options.v[i][strspn(p->options.v[i], "abcdefghijklmnopqrstuvwxyz0123456789-_")])
			return false;
	return strlist_has(&p->options, p->dflt);
}

/* Appends type and default.  Returns the end of the note in the description (ocf_agent.h); caller frees. */
static char *print_type(struct buf *out, const struct parameter *p)
{
	_cleanup_free_ char *options = strlist_join(&p->options, ", ");
	bool secret = secret_is_ocf_parameter(p->name);

	for (size_t i = 0; i < ARRAY_SIZE(truth_words) && streq(p->type, "boolean") && !p->required && !secret; i++)
		if (streq(p->dflt, truth_words[i][0]) || streq(p->dflt, truth_words[i][1])) {
			buf_printf(out, "BOOLEAN; DEFAULT = %s;", streq(p->dflt, truth_words[i][0]) ? "TRUE" : "FALSE");
			return xasprintf(", %s/%s", truth_words[i][0], truth_words[i][1]);
		}
	if (p->required && !*p->dflt)
		buf_puts(out, "STRING; MINLENGTH = 1;");
	else if (secret)
		buf_puts(out, "STRING; DEFAULT = \"\";");
	else if (is_enum(p))
		buf_printf(out, "ENUM { %s }; DEFAULT = %s;", options, p->dflt);
	else
		buf_printf(out, "%s; DEFAULT = \"%s\";", is_integer(p) ? "INT" : "STRING", p->dflt);
	return xstrdup(secret ? ", " OCF_HOW_FILE : p->required ? ", " OCF_HOW_REQUIRED : "");
}

static void print_parameters(struct buf *out, xmlXPathContext *xml)
{
	for (int i = 1;; i++) {
		_cleanup_(parameter_done) struct parameter p = { 0 };

		if (!parameter_read(xml, i, &p))
			return;
		_cleanup_free_ char *property = ocf_property_name(p.name), *name = rtr_text_escape(p.name), *how = NULL;
		_cleanup_free_ char *own = query(xml, "parameters/parameter[@name='%s']/@name", property);

		if (*own && secret_is_ocf_parameter(p.name))
			continue;               /* the agent itself has a parameter for a file with this secret */
		buf_printf(out, "{ PROPERTY = %s; EXTENSION; ", property);
		how = print_type(out, &p);
		buf_printf(out, " TUNABLE = WHEN_DISABLED; DESCRIPTION = \"%s [" OCF_RESKEY "%s%s]\"; }\n", p.help, name, how);
	}
}

/* ---- the type ---- */

/* Pacemaker does not run validate-all, so its errors go unnoticed: two agents refuse their own defaults. */
static bool can_validate(const char *type, xmlXPathContext *xml)
{
	return has_action(xml, "validate-all") && !streq(type, "OCF.heartbeat.nginx") && !streq(type, "OCF.heartbeat.rsyncd");
}

static void print_roles(struct buf *out, xmlXPathContext *xml, int interval_s)
{
	_cleanup_free_ char *interval = query(xml, "actions/action[@name='monitor' and (@role='Master' or @role='Promoted')]/@interval");

	buf_printf(out, "{ PROPERTY = " OCF_PROMOTED_BY "; EXTENSION; STRING; DEFAULT = \"\"; TUNABLE = WHEN_DISABLED; "
			"DESCRIPTION = \"The resource of the type " OCF_PROMOTED_TYPE " that promotes one instance of this one\"; }\n"
			"{ PROPERTY = " OCF_PROMOTED_INTERVAL "; EXTENSION; INT; MIN = 1; DEFAULT = %d; TUNABLE = ANYTIME; "
			"DESCRIPTION = \"Seconds between the probes of the promoted instance\"; }\n", parse_seconds(interval, interval_s));
	if (has_action(xml, "notify"))
		buf_printf(out, "{ PROPERTY = " OCF_NOTIFY "; EXTENSION; BOOLEAN; DEFAULT = TRUE; TUNABLE = WHEN_DISABLED; "
				"DESCRIPTION = \"In a promotable clone, run the action notify before and after each change\"; }\n"
				"{ PROPERTY = " OCF_NOTIFY_TIMEOUT "; EXTENSION; INT; MIN = 1; DEFAULT = %d; TUNABLE = ANYTIME; "
				"DESCRIPTION = \"Timeout of the action notify, in seconds\"; }\n",
			   action_seconds(xml, "notify", "timeout", TIMEOUT_S));
}

static void print_rtr(struct buf *out, const char *type, xmlXPathContext *xml)
{
	_cleanup_free_ char *description = query(xml, "shortdesc"), *version = query(xml, "@version");
	int probe_s = action_seconds(xml, "monitor", "timeout", TIMEOUT_S), interval_s = action_seconds(xml, "monitor", "interval", INTERVAL_S);

	rtr_text_head(out, &(struct rtr_head) {
		.vendor = VENDOR_OCF, .base = type_name_after(type, VENDOR_OCF), .description = description, .version = *version ? version : "1",
		.program = "ocf", .more = has_action(xml, "promote") ? "fini = ocf_fini;\n" : NULL,
		.start_s = action_seconds(xml, "start", "timeout", TIMEOUT_S), .stop_s = action_seconds(xml, "stop", "timeout", TIMEOUT_S),
		.validate_s = MAX(action_seconds(xml, "validate-all", "timeout", TIMEOUT_S), TIMEOUT_S),
		.retry_interval_s = MAX(370, 4 * (interval_s + probe_s) + 10) });       /* long enough for all retries of a service that hangs */
	buf_printf(out, "{ PROPERTY = Thorough_probe_interval; MIN = 1; DEFAULT = %d; TUNABLE = ANYTIME; }\n"
			"{ PROPERTY = Probe_timeout; EXTENSION; INT; MIN = 1; DEFAULT = %d; TUNABLE = ANYTIME; "
			"DESCRIPTION = \"Timeout of the action monitor, in seconds\"; }\n"
			"{ PROPERTY = Check_level; EXTENSION; INT; MIN = 0; DEFAULT = 0; TUNABLE = ANYTIME; "
			"DESCRIPTION = \"Depth of the action monitor (OCF_CHECK_LEVEL), usually 0, 10 or 20\"; }\n", interval_s, probe_s);
	buf_printf(out, "{ PROPERTY = Validate_all; EXTENSION; BOOLEAN; DEFAULT = %s; TUNABLE = ANYTIME; "
			"DESCRIPTION = \"Run the action validate-all before a change and before a failover\"; }\n",
		   can_validate(type, xml) ? "TRUE" : "FALSE");
	buf_puts(out, "{ PROPERTY = " OCF_PASS_DEFAULTS "; EXTENSION; STRINGARRAY; DEFAULT = \"\"; TUNABLE = WHEN_DISABLED; "
		      "DESCRIPTION = \"Parameters that the agent gets although they have their default value\"; }\n");
	buf_puts(out, RTR_OUTAGE_LIMIT);
	if (has_action(xml, "promote"))
		print_roles(out, xml, interval_s);
	print_parameters(out, xml);
}

static char *note_on_roles(const struct ocf_agent *agent, xmlXPathContext *xml)
{
	struct err why;

	if (ocf_agent_check_roles(agent, false, &why) < 0)
		return xstrdup(why.text);
	if (!has_action(xml, "promote"))
		return NULL;
	return xasprintf("the agent %s runs as a plain resource, unless you set " OCF_PROMOTED_BY "; see OCF(5)", agent->name);
}

static int read_metadata(struct ocf_agent *agent, xmlDoc **ret, struct err *err)
{
	_cleanup_free_ char *text = NULL;
	struct ocf_result result;
	xmlDoc *doc;

	strlist_add(&agent->env, "OCF_RESOURCE_INSTANCE=RESOURCE");     /* some defaults contain it */
	result = ocf_agent_run(agent, &(struct ocf_call) { .action = "meta-data", .timeout_ms = METADATA_MS, .ret_stdout = &text });
	if (result.code != OCF_SUCCESS)
		return err_set(err, -EINVAL, "%s", result.text);
	doc = xmlReadDoc((const xmlChar *)text + strspn(text, " \t\n"), NULL, NULL, XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
	if (!doc || !streq((const char *)xmlDocGetRootElement(doc)->name, "resource-agent")) {
		xmlFreeDoc(doc);
		return err_set(err, -EINVAL, "\"%s meta-data\" does not print an XML document <resource-agent>; correct the agent", agent->path);
	}
	*ret = doc;
	return 0;
}

int ocf_rtr(const char *type, struct buf *out, char **ret_note, struct err *err)
{
	_cleanup_(ocf_agent_done) struct ocf_agent agent;
	xmlXPathContext *xml;
	xmlDoc *doc = NULL;
	int r = ocf_agent_init(&agent, type, err);

	if (r == 0)
		r = ocf_agent_check_installed(&agent, err);
	if (r == 0)
		r = read_metadata(&agent, &doc, err);
	if (r < 0)
		return r;
	xml = xmlXPathNewContext(doc);
	print_rtr(out, type, xml);
	*ret_note = note_on_roles(&agent, xml);
	xmlXPathFreeContext(xml);
	xmlFreeDoc(doc);
	return 0;
}
