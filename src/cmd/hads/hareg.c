/* hareg: registers the data services of the 2.x API, and switches them on and off.
 *
 * A service becomes a resource type (rgm/services.c), with a resource in each logical host that uses it.  If a step of the registration fails, the
 * earlier ones are undone. */
#include <errno.h>
#include <stdio.h>

#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/text.h"
#include "cmd/cmd.h"
#include "cmd/config/submit.h"
#include "cmd/hads/actions.h"
#include "cmd/hads/hads_client.h"
#include "core/rgm/rt.h"

#define SUPPLIED_DIR  PREFIX_LIB "/hads.d"
#define OWN_DIR       "/etc/cluster/hads.d"           /* services that the site adds to those of the product */
#define VALIDATE      PREFIX_LIB "/rgm/types/loghost/service_validate"
#define DEPENDENCIES  "Service_dependencies"
#define TEXT_MAX      256

/* ---- the service that the command line describes ---- */

struct registration {
	const char *name, *basedir, *version, *api;
	struct strlist methods;         /* "start_net=/opt/x/start" */
	struct strlist timeouts;        /* "start_net=60" */
	struct strlist defaults;        /* of standard properties: "Retry_count=4" */
	struct strlist depends, packages, hosts;
	struct strlist supplied;        /* owns basedir and version of a service that comes with the product */
};

static void registration_done(struct registration *reg)
{
	strlist_done(&reg->methods);
	strlist_done(&reg->timeouts);
	strlist_done(&reg->defaults);
	strlist_done(&reg->depends);
	strlist_done(&reg->packages);
	strlist_done(&reg->hosts);
	strlist_done(&reg->supplied);
}

static int refuse(const struct cmdline *line, const char *service, enum command_exit code, const char *fmt, ...) _printf_(4, 5);
static int refuse(const struct cmdline *line, const char *service, enum command_exit code, const char *fmt, ...)
{
	_cleanup_free_ char *what = xasprintf("register service %s", service), *why = XFORMAT(fmt);

	return command_failed(line, code, what, why);
}

static bool name_fits(const char *name)
{
	if (!((*name >= 'a' && *name <= 'z') || (*name >= 'A' && *name <= 'Z')) || strlen(name) > 64)
		return false;
	return name[strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_")] == '\0';
}

static bool is_plain(const char *text)
{
	const char *p = text;

	while (*p >= ' ' && *p <= '~' && *p != '"' && *p != '\\')
		p++;
	return !*p && p - text <= TEXT_MAX;
}

/* The value that "method=value" gives to this method; NULL: none. */
static const char *value_for(const struct strlist *pairs, const char *method)
{
	size_t n = strlen(method);

	for (size_t i = 0; i < pairs->n; i++)
		if (strncmp(pairs->v[i], method, n) == 0 && pairs->v[i][n] == '=')
			return pairs->v[i] + n + 1;
	return NULL;
}

/* Checks "method=value,...", and appends each pair with the documented name of the method. */
static int read_pairs(const struct cmdline *line, const char *service, const struct strlist *texts, const char *option, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist pairs = { 0 };

	for (size_t i = 0; i < texts->n; i++)
		strlist_split(&pairs, texts->v[i], ",");
	for (size_t i = 0; i < pairs.n; i++) {
		const char *equals = strchr(pairs.v[i], '=');
		_cleanup_free_ char *name = xstrndup(pairs.v[i], equals ? (size_t)(equals - pairs.v[i]) : strlen(pairs.v[i]));
		const struct hads_method *method = hads_method_find(name);

		if (!equals || !equals[1])
			return refuse(line, service, EXIT_USAGE, "%s takes METHOD=VALUE, not \"%s\"", option, pairs.v[i]);
		if (!method)
			return refuse(line, service, EXIT_USAGE,
				      "there is no method \"%s\"; the methods are start, start_net, stop_net, stop, abort_net, "
				      "abort, fm_init, fm_start, fm_stop and fm_check",
				      name);
		if (value_for(ret, method->name))
			return refuse(line, service, EXIT_USAGE, "%s gives %s twice", option, method->name);
		strlist_take(ret, xasprintf("%s=%s", method->name, equals + 1));
	}
	return EXIT_OK;
}

static int check_methods(const struct cmdline *line, const struct registration *reg)
{
	if (!reg->methods.n)
		return refuse(line, reg->name, EXIT_USAGE, "a service needs at least one method");
	if (*reg->basedir && *reg->basedir != '/')
		return refuse(line, reg->name, EXIT_USAGE, "-b takes a full path, not \"%s\"", reg->basedir);
	for (size_t i = 0; i < reg->methods.n + reg->packages.n; i++) {
		const char *text = i < reg->methods.n ? reg->methods.v[i] : reg->packages.v[i - reg->methods.n];

		if (!is_plain(text) || !is_plain(reg->basedir))
			return refuse(line, reg->name, EXIT_USAGE, "\"%.80s\": paths and packages have up to %d printable ASCII characters, without "
				      "quotes and backslashes", is_plain(text) ? reg->basedir : text, TEXT_MAX);
	}
	for (size_t i = 0; i < reg->methods.n; i++)
		if (strchr(reg->methods.v[i], '=')[1] != '/' && !*reg->basedir)
			return refuse(line, reg->name, EXIT_USAGE, "the path of %s is relative; give a full path, or the directory with -b",
				      reg->methods.v[i]);
	return EXIT_OK;
}

/* A method may take less than half of the time in which a logical host moves: both its old and its new master run methods. */
static int check_timeouts(const struct cmdline *line, const struct registration *reg)
{
	int limit = hads_seconds(line, CLUSTER_LOGHOST_TIMEOUT, LOGHOST_TIMEOUT_S), seconds;

	for (size_t i = 0; i < reg->timeouts.n; i++) {
		const char *equals = strchr(reg->timeouts.v[i], '=');
		_cleanup_free_ char *method = xstrndup(reg->timeouts.v[i], (size_t)(equals - reg->timeouts.v[i]));

		if (!value_for(&reg->methods, method))
			return refuse(line, reg->name, EXIT_USAGE, "-t names %s, but -m does not register this method", method);
		if (number_parse(equals + 1, 1, INT32_MAX, &seconds) < 0)
			return refuse(line, reg->name, EXIT_USAGE, "the time limit of %s is \"%s\"; give seconds", method, equals + 1);
		if (2 * (int64_t)seconds > limit)
			return refuse(line, reg->name, EXIT_INVALID,
				      "%s may take %d s, more than half of the logical host timeout (%d s); raise that first "
				      "with scconf CLUSTER -l SECONDS",
				      method, seconds, limit);
	}
	return EXIT_OK;
}

static int check_objects(const struct cmdline *line, const struct hads *hads, struct registration *reg)
{
	if (hads_service(hads, reg->name))
		return refuse(line, reg->name, EXIT_EXISTS, "it is registered already; to change it: hareg -n %s, hareg -u %s, and register it again",
			      reg->name, reg->name);
	for (size_t i = 0; i < reg->depends.n; i++)
		if (streq(reg->depends.v[i], reg->name))
			return refuse(line, reg->name, EXIT_INVALID, "a service cannot depend on itself");
		else if (!hads_service(hads, reg->depends.v[i]))
			return refuse(line, reg->name, EXIT_NO_OBJECT, "it depends on service \"%s\", which is not registered", reg->depends.v[i]);
	for (size_t i = 0; i < reg->hosts.n; i++)
		if (!hads_host(hads, reg->hosts.v[i]))
			return refuse(line, reg->name, EXIT_NO_OBJECT, "there is no logical host \"%s\"", reg->hosts.v[i]);
	for (size_t i = 0; i < hads->host_count && !cmdline_has(line, 'h'); i++)
		strlist_add(&reg->hosts, hads->hosts[i].name);
	return EXIT_OK;
}

/* ---- as a resource type ---- */

static void add_default(struct buf *b, const char *name, const char *value)
{
	buf_printf(b, "{ PROPERTY = %s; DEFAULT = \"%s\"; }\n", name, value);
}

static char *rtr_text(const struct registration *reg)
{
	_cleanup_free_ char *depends = strlist_join(&reg->depends, "\", \"");
	struct buf b = { 0 };

	buf_printf(&b, "RESOURCE_TYPE = \"%s\"; VENDOR_ID = " HADS_VENDOR "; RT_VERSION = \"%s\"; API_VERSION = %s; RT_BASEDIR = \"%s\";\n",
		   reg->name, reg->version, streq(reg->api, "1.0") ? "1" : "2", reg->basedir);
	buf_puts(&b, "RT_DESCRIPTION = \"Data service of the 2.x API, registered with hareg\"; FAILOVER = TRUE; CALLING_CONVENTION = LOGICAL_HOSTS;\n"
		     "VALIDATE = \"" VALIDATE "\";\n");
	for (size_t i = 0; i < reg->packages.n; i++)
		buf_printf(&b, "%s\"%s\"%s", i ? ", " : "PKGLIST = ", reg->packages.v[i], i + 1 == reg->packages.n ? ";\n" : "");
	for (size_t i = 0; i < hads_method_count; i++) {
		const char *path = value_for(&reg->methods, hads_methods[i].name);

		if (path)
			buf_printf(&b, "%s = \"%s\";\n", hads_methods[i].property, path);
		if (path && streq(hads_methods[i].name, "fm_init"))
			buf_printf(&b, "BOOT = \"%s\";\n", path);
	}
	for (size_t i = 0; i < hads_method_count; i++) {
		const struct hads_method *method = &hads_methods[i];
		_cleanup_free_ char *property = xasprintf("%s_timeout", method->property), *dflt = xasprintf("%d", method->timeout_s);
		const char *given = value_for(&reg->timeouts, method->name);

		if (value_for(&reg->methods, method->name))
			add_default(&b, property, given ? given : dflt);
		if (value_for(&reg->methods, method->name) && streq(method->name, "fm_init"))
			add_default(&b, "Boot_timeout", given ? given : dflt);
	}
	FOR_ALL(pair, reg->defaults) {
		_cleanup_free_ char *name = xstrndup(pair, strcspn(pair, "="));

		add_default(&b, name, pair + strlen(name) + 1);
	}
	buf_printf(&b, "{ PROPERTY = " DEPENDENCIES "; EXTENSION; STRINGARRAY; TUNABLE = NONE; DEFAULT = \"%s\"; "
		       "DESCRIPTION = \"Services that start before this one\"; }\n", depends);
	return buf_take(&b);
}

/* The declaration of a registered service, from the repository; NULL after an error message.  Caller frees. */
static struct rt *read_type(const struct cmdline *line, const char *service)
{
	_cleanup_free_ char *table = xasprintf("rgm_rt_%s.%s", HADS_VENDOR, service);
	_cleanup_shape_ const struct get_table_reply *reply = NULL;
	struct rt *rt = NULL;

	if (CLIENT_READ(line, "read the registration", "GetTable", ju_pack("{ss}", "table", table), get_table_reply, &reply) == EXIT_OK) {
		const char *text = ju_str(reply->data, "rtr", "");

		(void)rtr_parse(text, strlen(text), table, &rt, NULL, NULL);
	}
	return rt;
}

int hads_check_timeouts(const struct cmdline *line, const struct hads *hads, int seconds)
{
	for (size_t i = 0; i < hads->service_count; i++) {
		_cleanup_(rt_freep) struct rt *rt = read_type(line, hads->services[i].name);

		for (size_t k = 0; rt && k < hads_method_count; k++) {
			_cleanup_free_ char *property = xasprintf("%s_timeout", hads_methods[k].property), *why = NULL;
			const struct rt_param *p = rt_param_find(rt, property);
			int limit;

			if (!p || !p->dflt || number_parse(p->dflt, 1, INT32_MAX, &limit) < 0 || 2 * (int64_t)limit <= seconds)
				continue;
			why = xasprintf("%s of service %s may take %d s, more than half of %d s", hads_methods[k].name, hads->services[i].name, limit,
					seconds);
			return command_failed(line, EXIT_INVALID, "set the logical host timeout", why);
		}
	}
	return EXIT_OK;
}

static void dependencies_of(const struct cmdline *line, const char *service, struct strlist *ret)
{
	_cleanup_(rt_freep) struct rt *rt = read_type(line, service);
	const struct rt_param *p = rt ? rt_param_find(rt, DEPENDENCIES) : NULL;

	strlist_split(ret, p && p->dflt ? p->dflt : "", ",");
}

/* ---- a service in a logical host ---- */

static int attach(const struct cmdline *line, const struct hads *hads, const char *service, const struct strlist *depends, const char *host)
{
	_cleanup_free_ char *name = xasprintf("%s-%s", service, host), *type = xasprintf("%s.%s", HADS_VENDOR, service);
	_cleanup_(strlist_done) struct strlist after = { 0 };
	const struct resource_config *disks = FIND(hads_host(hads, host)->group->resources, type, HADS_LOGHOST);
	json_t *body;

	for (size_t i = 0; i < depends->n; i++) {
		const struct resource_config *rs = hads_resource(hads, depends->v[i], host);

		if (rs)
			strlist_add(&after, rs->name);
	}
	_cleanup_free_ char *weak = strlist_join(&after, ",");

	body = ju_pack("{ss,ss,ss,ss,sb,s{ss,ss}}", "op", "resource_add", "rs", name, "type", type, "rg", host, "enabled", false, "props",
		       "Resource_dependencies", disks->name, "Resource_dependencies_weak", weak);
	return request_run(line, body, "add service %s to logical host %s", service, host);
}

int hads_attach(const struct cmdline *line, const struct hads *hads, const char *service, const char *host)
{
	_cleanup_(strlist_done) struct strlist depends = { 0 };

	dependencies_of(line, service, &depends);
	return attach(line, hads, service, &depends, host);
}

int hads_detach(const struct cmdline *line, const struct hads *hads, const char *service, const char *host)
{
	const struct resource_config *rs = hads_resource(hads, service, host);

	return !rs ? EXIT_OK : request_run(line, ju_pack("{ss,ss}", "op", "resource_remove", "rs", rs->name),
					   "remove service %s from logical host %s", service, host);
}

/* ---- registering ---- */

static int unregister_type(const struct cmdline *line, const char *service)
{
	_cleanup_free_ char *type = xasprintf("%s.%s", HADS_VENDOR, service);

	return request_run(line, ju_pack("{ss,ss}", "op", "type_remove", "type", type), "unregister service %s", service);
}

static int remove_from_hosts(const struct cmdline *line, const char *service)
{
	struct hads hads;
	int r = hads_fetch(line, "read the logical hosts", &hads);

	for (size_t i = 0; r == EXIT_OK && i < hads.host_count; i++)
		r = hads_detach(line, &hads, service, hads.hosts[i].name);
	hads_done(&hads);
	return r;
}

static int register_service(const struct cmdline *line, const struct registration *reg)
{
	_cleanup_free_ char *text = rtr_text(reg);
	struct hads hads = { 0 };
	int r;

	(void)batch_set_open(line, true);
	r = request_run(line, ju_pack("{ss,ss,ss}", "op", "type_add", "rtr", text, "path", "hareg"), "register service %s", reg->name) ?:
	    hads_fetch(line, "read the logical hosts", &hads);
	for (size_t i = 0; r == EXIT_OK && i < reg->hosts.n; i++)
		r = hads_need_host(line, &hads, "register a service", reg->hosts.v[i]) ?
			    attach(line, &hads, reg->name, &reg->depends, reg->hosts.v[i]) : EXIT_NO_OBJECT;
	hads_done(&hads);
	r = change_end(line, r);
	if (r != EXIT_OK && !line->batch->changed && !exit_is_hopeless(r))
		command_note(line, "Service %s is not registered; nothing was changed.", reg->name);
	return r;
}

static int check_and_register(const struct cmdline *line, struct registration *reg)
{
	struct hads hads;
	int r = hads_fetch(line, "register a service", &hads);

	if (r == EXIT_OK && !name_fits(reg->name))
		r = refuse(line, reg->name, EXIT_USAGE, "a name has up to 64 letters, digits, - and _, and begins with a letter");
	if (r == EXIT_OK && !streq(reg->api, "1.0") && !streq(reg->api, "2.0"))
		r = refuse(line, reg->name, EXIT_USAGE, "this cluster has the API versions 1.0 and 2.0, not \"%s\"", reg->api);
	if (r == EXIT_OK && !is_plain(reg->version))
		r = refuse(line, reg->name, EXIT_USAGE, "a version has up to %d printable ASCII characters, without quotes and backslashes",
			   TEXT_MAX);
	if (r == EXIT_OK)
		r = check_methods(line, reg);
	if (r == EXIT_OK)
		r = check_timeouts(line, reg);
	if (r == EXIT_OK)
		r = check_objects(line, &hads, reg);
	hads_done(&hads);
	return r == EXIT_OK ? register_service(line, reg) : r;
}

static int list_given(const struct cmdline *line, char letter, struct strlist *ret)
{
	return cmdline_has(line, letter) && cmdline_list(line, letter, ret) < 0 ? EXIT_USAGE : EXIT_OK;
}

static const char *or_else(const char *text, const char *dflt) { return text ? text : dflt; }

static int register_given(const struct cmdline *line)
{
	_cleanup_(registration_done) struct registration reg = { .name = cmdline_get(line, 'r'), .basedir = or_else(cmdline_get(line, 'b'), ""),
								 .version = or_else(cmdline_get(line, 'v'), ""),
								 .api = or_else(cmdline_get(line, 'a'), "2.0") };
	int r = read_pairs(line, reg.name, &line->values['m'], "-m", &reg.methods);

	if (r == EXIT_OK)
		r = read_pairs(line, reg.name, &line->values['t'], "-t", &reg.timeouts);
	if (r == EXIT_OK)
		r = list_given(line, 'd', &reg.depends);
	if (r == EXIT_OK)
		r = list_given(line, 'h', &reg.hosts);
	if (r == EXIT_OK)
		r = list_given(line, 'p', &reg.packages);
	return r == EXIT_OK ? check_and_register(line, &reg) : r;
}

static const char *keep_supplied(struct registration *reg, const char *value)
{
	strlist_add(&reg->supplied, value);
	return reg->supplied.v[reg->supplied.n - 1];
}

/* False: the key is unknown. */
static bool take_supplied(struct registration *reg, const char *key, const char *value)
{
	if (strncasecmp(key, "method.", 7) == 0)
		strlist_take(&reg->methods, xasprintf("%s=%s", key + 7, value));
	else if (strncasecmp(key, "timeout.", 8) == 0)
		strlist_take(&reg->timeouts, xasprintf("%s=%s", key + 8, value));
	else if (strncasecmp(key, "property.", 9) == 0 && name_fits(key + 9) && is_plain(value))
		strlist_take(&reg->defaults, xasprintf("%s=%s", key + 9, value));
	else if (strieq(key, "basedir"))
		reg->basedir = keep_supplied(reg, value);
	else if (strieq(key, "version"))
		reg->version = keep_supplied(reg, value);
	else if (strieq(key, "depends"))
		strlist_split(&reg->depends, value, ",");
	else
		return false;
	return true;
}

/* The services that come with the product.  Each has a file with lines "KEY=VALUE"; the keys are the words in the output of hareg -q. */
static int read_supplied(const struct cmdline *line, struct registration *reg)
{
	_cleanup_free_ char *name = xasprintf("/%s.conf", name_fits(reg->name) ? reg->name : "-");
	_cleanup_free_ char *own = xasprintf("%s%s", path_state(OWN_DIR), name), *path = xasprintf("%s%s", SUPPLIED_DIR, name);
	const char *file = access(own, F_OK) == 0 ? own : path;
	_cleanup_free_ char *text = NULL;
	struct err err = { 0 };
	int r = file_read_text(file, 65536, &text, &err);

	if (r == -ENOENT)
		return refuse(line, reg->name, EXIT_NO_OBJECT, "no service of this name comes with the product; see " SUPPLIED_DIR);
	if (r < 0)
		return refuse(line, reg->name, EXIT_IO, "%s", err.text);
	FOR_TEXT_LINES(row, text) {
		text_cut_comment(row.text);
		const char *value = text_cut_value(row.text);

		if (!value || !take_supplied(reg, row.text, value))
			command_note(line, "%s: line %u is ignored; write method.NAME, timeout.NAME, basedir, version or depends, \"=\", and a value",
				     file, row.number);
	}
	return EXIT_OK;
}

static int register_supplied(const struct cmdline *line)
{
	_cleanup_(registration_done) struct registration reg = { .name = cmdline_get(line, 'r'), .basedir = "", .version = "", .api = "2.0" };
	int r = read_supplied(line, &reg);

	if (r == EXIT_OK)
		r = list_given(line, 'h', &reg.hosts);
	return r == EXIT_OK ? check_and_register(line, &reg) : r;
}

static int unregister(const struct cmdline *line)
{
	const char *name = cmdline_get(line, 'u');
	_cleanup_free_ char *what = xasprintf("unregister service %s", name), *why = NULL;
	const struct data_service *service;
	struct hads hads;
	int r = hads_fetch(line, what, &hads);

	service = r == EXIT_OK ? hads_need_service(line, &hads, what, name) : NULL;
	if (r == EXIT_OK && !service)
		r = EXIT_NO_OBJECT;
	if (r == EXIT_OK && (service->on || service->partly)) {
		why = xasprintf("it is on; switch it off first: hareg -n %s", name);
		r = command_failed(line, EXIT_STATE, what, why);
	}
	for (size_t i = 0; r == EXIT_OK && i < hads.service_count; i++) {
		_cleanup_(strlist_done) struct strlist depends = { 0 };

		dependencies_of(line, hads.services[i].name, &depends);
		if (!strlist_has(&depends, name))
			continue;
		why = xasprintf("service %s depends on it; unregister that one first", hads.services[i].name);
		r = command_failed(line, EXIT_STATE, what, why);
	}
	hads_done(&hads);
	(void)batch_set_open(line, true);
	return change_end(line, r ?: remove_from_hosts(line, name) ?: unregister_type(line, name));
}

/* ---- on and off ---- */

/* Switching on: are the services on that this one needs, or in the same list?  Switching off: are the services off that need this one? */
static int check_order(const struct cmdline *line, const struct hads *hads, const struct strlist *names, bool on)
{
	for (size_t i = 0; i < hads->service_count; i++) {
		const struct data_service *user = &hads->services[i];
		_cleanup_(strlist_done) struct strlist depends = { 0 };

		if (on != strlist_has(names, user->name) || (on ? user->on : !user->on && !user->partly))
			continue;
		dependencies_of(line, user->name, &depends);
		for (size_t k = 0; k < depends.n; k++) {
			const struct data_service *needed = hads_service(hads, depends.v[k]);
			_cleanup_free_ char *what = xasprintf("switch service %s %s", on ? user->name : depends.v[k], on ? "on" : "off"), *why = NULL;

			if (on ? !needed || needed->on || strlist_has(names, needed->name) : !strlist_has(names, depends.v[k]))
				continue;
			why = on ? xasprintf("it depends on service %s, which is off; name both services in one command", depends.v[k]) :
				   xasprintf("service %s depends on it and is on; name both", user->name);
			return command_failed(line, EXIT_STATE, what, why);
		}
	}
	return EXIT_OK;
}

static int check_services(const struct cmdline *line, const struct hads *hads, const struct strlist *names, bool on)
{
	_cleanup_free_ char *what = xasprintf("switch services %s", on ? "on" : "off");

	for (size_t i = 0; i < names->n; i++) {
		const struct data_service *service = hads_need_service(line, hads, what, names->v[i]);

		if (!service)
			return EXIT_NO_OBJECT;
		if (on && !service->hosts.n) {
			_cleanup_free_ char *why = xasprintf("service %s has no logical host; add one with scconf CLUSTER -s %s LOGICAL_HOST",
							     service->name, service->name);

			return command_failed(line, EXIT_STATE, what, why);
		}
	}
	return check_order(line, hads, names, on);
}

/* One request for each logical host, so that the cluster knows the order of the services in it. */
static int switch_services(const struct cmdline *impatient, const struct strlist *given, bool on)
{
	const struct cmdline line = hads_patient(impatient);
	_cleanup_(requests_done) struct requests requests = { 0 };
	_cleanup_(strlist_done) struct strlist names = { 0 }, hosts = { 0 };
	struct hads hads;
	int r = hads_fetch(&line, on ? "switch services on" : "switch services off", &hads);

	for (size_t i = 0; i < (given ? given->n : hads.service_count); i++)
		if (given || hads.services[i].hosts.n)
			strlist_add(&names, given ? given->v[i] : hads.services[i].name);
	if (r == EXIT_OK)
		r = check_services(&line, &hads, &names, on);
	for (size_t i = 0; i < hads.host_count && r == EXIT_OK; i++) {
		json_t *resources = json_array();

		for (size_t k = 0; k < names.n; k++) {
			const struct resource_config *rs = hads_resource(&hads, names.v[k], hads.hosts[i].name);

			if (rs && rs->enabled != on)
				ju_push(resources, ju_string(rs->name));
		}
		if (json_array_size(resources))
			requests_add(&requests, ju_pack("{ss,sO}", "op", on ? "resource_enable" : "resource_disable", "names", resources),
				     "switch services %s on logical host %s", on ? "on" : "off", hads.hosts[i].name);
		json_decref(resources);
	}
	for (size_t i = 0; i < hads.host_count; i++)
		strlist_add(&hosts, hads.hosts[i].name);
	hads_done(&hads);
	if (r == EXIT_OK)
		r = requests_run(&line, &requests);
	if (r == EXIT_OK && requests.n)
		hads_tell_messages(&line, &hosts);
	return r;
}

static int switch_given(const struct cmdline *line, char letter, bool on)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	return cmdline_list(line, letter, &names) < 0 ? EXIT_USAGE : switch_services(line, &names, on);
}

static int switch_on(const struct cmdline *line)      { return switch_given(line, 'y', true); }
static int switch_off(const struct cmdline *line)     { return switch_given(line, 'n', false); }
static int switch_all_on(const struct cmdline *line)  { return switch_services(line, NULL, true); }
static int switch_all_off(const struct cmdline *line) { return switch_services(line, NULL, false); }

/* ---- queries ---- */

static void print_list(const struct strlist *list)
{
	for (size_t i = 0; i < list->n; i++)
		(void)printf("%s\n", list->v[i]);
	if (!list->n)
		(void)printf("\n");
}

static char *timeout_of(const struct rt *rt, const struct hads_method *method)
{
	_cleanup_free_ char *property = xasprintf("%s_timeout", method->property);
	const struct rt_param *p = rt_param_find(rt, property);

	return xstrdup(p && p->dflt ? p->dflt : "");
}

static enum rt_method rt_method_of(const struct hads_method *method)
{
	enum rt_method m = 0;

	while (m < METHOD_COUNT && !streq(rt_method_names[m], method->property))
		m++;
	return m;
}

static void print_all(const struct data_service *service, const struct rt *rt, const struct strlist *depends)
{
	_cleanup_free_ char *packages = strlist_join(&rt->pkglist, ","), *needs = strlist_join(depends, ","),
			    *hosts = strlist_join(&service->hosts, ",");

	(void)printf("service=%s\nstate=%s\napi=%d.0\nversion=%s\nbasedir=%s\npackages=%s\ndepends=%s\nlhosts=%s\n", service->name,
		     service->on       ? "on"
		     : service->partly ? "on some logical hosts"
				       : "off",
		     rt->api_version, rt->version, rt->basedir, packages, needs, hosts);
	for (size_t i = 0; i < hads_method_count; i++) {
		_cleanup_free_ char *path = rt_method_path(rt, rt_method_of(&hads_methods[i])), *timeout = timeout_of(rt, &hads_methods[i]);

		if (path)
			(void)printf("method.%s=%s\ntimeout.%s=%s\n", hads_methods[i].name, path, hads_methods[i].name, timeout);
	}
}

/* -M and -T: one method. */
static int print_method(const struct cmdline *line, const struct rt *rt, char letter)
{
	const struct hads_method *method = hads_method_find(cmdline_get(line, letter));
	_cleanup_free_ char *path = method ? rt_method_path(rt, rt_method_of(method)) : NULL, *timeout = method ? timeout_of(rt, method) : NULL;

	if (!method)
		return command_usage(line, "there is no method \"%s\"", cmdline_get(line, letter));
	(void)printf("%s\n", !path ? "" : letter == 'M' ? path : timeout);
	return EXIT_OK;
}

static int query(const struct cmdline *line)
{
	const char *name = cmdline_get(line, 'q');
	_cleanup_(rt_freep) struct rt *rt = NULL;
	_cleanup_(strlist_done) struct strlist depends = { 0 };
	const struct data_service *service;
	struct hads hads;
	int r = hads_fetch(line, "read the registration", &hads);

	service = r == EXIT_OK ? hads_need_service(line, &hads, "read the registration", name) : NULL;
	if (service) {
		rt = read_type(line, name);
		dependencies_of(line, name, &depends);
	}
	if (r == EXIT_OK && !rt)
		r = EXIT_NO_OBJECT;
	if (r != EXIT_OK)
		;
	else if (cmdline_has(line, 'M') || cmdline_has(line, 'T'))
		r = print_method(line, rt, cmdline_has(line, 'M') ? 'M' : 'T');
	else if (cmdline_has(line, 'D'))
		print_list(&depends);
	else if (cmdline_has(line, 'P'))
		print_list(&rt->pkglist);
	else if (cmdline_has(line, 'V') || cmdline_has(line, 'B'))
		(void)printf("%s\n", cmdline_has(line, 'V') ? rt->version : rt->basedir);
	else if (cmdline_has(line, 'A'))
		(void)printf("%d.0\n", rt->api_version);
	else
		print_all(service, rt, &depends);
	hads_done(&hads);
	return r;
}

static int list(const struct cmdline *line)
{
	struct hads hads;
	int r = hads_fetch(line, "list the services", &hads);

	for (size_t i = 0; i < hads.service_count; i++)
		(void)printf("%s\t%s\n", hads.services[i].name, hads.services[i].on ? "on" : "off");
	hads_done(&hads);
	return r;
}

/* ---- the table ---- */

static const struct option_info options[] = {
	{ 'r', NULL, "service", "register" },
	{ 's', NULL, NULL, "a service that comes with the product" },
	{ 'm', NULL, "method=path[,..]", "programs: start, start_net, stop_net, stop, abort_net, abort, fm_init, fm_start, fm_stop, fm_check", true },
	{ 'b', NULL, "basedir", "directory of the methods with a relative path" },
	{ 't', NULL, "method=seconds[,..]", "time limits; less than half of the logical host timeout (default: 90, fm_check: 60)", true },
	{ 'd', NULL, "service[,..]", "services that start before this one and stop after it" },
	{ 'h', NULL, "logicalhost[,..]", "logical hosts that use the service (default: all that exist now)" },
	{ 'v', NULL, "version", "version of the service; printable ASCII characters" },
	{ 'a', NULL, "APIversion", "version of the API: 1.0 or 2.0" },
	{ 'p', NULL, "package[,..]", "packages that every node must have in the same version" },
	{ 'u', NULL, "service", "unregister" },
	{ 'q', NULL, "service", "print the registration" },
	{ 'M', NULL, "method", "path of the method" },
	{ 'T', NULL, "method", "time limit of the method" },
	{ 'D', NULL, NULL, "services on which it depends" },
	{ 'V', NULL, NULL, "version of the service" },
	{ 'A', NULL, NULL, "version of the API" },
	{ 'P', NULL, NULL, "packages" },
	{ 'B', NULL, NULL, "directory of the methods" },
	{ 'y', NULL, "service[,..]", "switch on" },
	{ 'n', NULL, "service[,..]", "switch off" },
	{ 'Y', NULL, NULL, "switch all services on" },
	{ 'N', NULL, NULL, "switch all services off" },
};

static const struct form forms[] = {
	{ "rm", "btdhvap", NULL, PRIVILEGE_CHANGE, "register a service; it is off at first", register_given },
	{ "sr", "h", NULL, PRIVILEGE_CHANGE, "register a service that comes with the product", register_supplied },
	{ "u", "", NULL, PRIVILEGE_CHANGE, "unregister a service that is off", unregister },
	{ "q", "", NULL, PRIVILEGE_NONE, "print the whole registration", query },
	{ "qM", "", NULL, PRIVILEGE_NONE, "print the path of a method", query },
	{ "qT", "", NULL, PRIVILEGE_NONE, "print the time limit of a method", query },
	{ "qD", "", NULL, PRIVILEGE_NONE, "print the services on which it depends", query },
	{ "qV", "", NULL, PRIVILEGE_NONE, "print the version", query },
	{ "qA", "", NULL, PRIVILEGE_NONE, "print the version of the API", query },
	{ "qP", "", NULL, PRIVILEGE_NONE, "print the packages", query },
	{ "qB", "", NULL, PRIVILEGE_NONE, "print the directory of the methods", query },
	{ "y", "", NULL, PRIVILEGE_CHANGE, "switch services on", switch_on },
	{ "n", "", NULL, PRIVILEGE_CHANGE, "switch services off; their logical hosts stay", switch_off },
	{ "Y", "", NULL, PRIVILEGE_CHANGE, "switch all services on", switch_all_on },
	{ "N", "", NULL, PRIVILEGE_CHANGE, "switch all services off", switch_all_off },
	{ "", "", NULL, PRIVILEGE_NONE, "list the services", list },
};
const struct command_info hareg_command = {
	"hareg", "register data services, and switch them on and off", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms), .hads = true,
};
