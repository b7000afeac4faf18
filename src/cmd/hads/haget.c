/* haget: queries of the 2.x API.  Prints only values, lists with one value on each line, because scripts read them. */
#include <stdio.h>
#include <syslog.h>

#include "api/lib/ask.h"
#include "cmd/cmd.h"
#include "cmd/hads/hads_client.h"

/* The object that -h or -s names. */
struct asked { const struct hads *hads; const struct logical_host *host; const struct data_service *service; const char *node; };

static void one(struct strlist *out, const char *value)
{
	if (value && *value)
		strlist_add(out, value);
}

static void all(struct strlist *out, const struct strlist *values)
{
	for (size_t i = 0; i < values->n; i++)
		strlist_add(out, values->v[i]);
}

static void mastered_hosts(const struct asked *a, struct strlist *out, bool here)
{
	for (size_t i = 0; i < a->hads->host_count; i++) {
		const struct logical_host *host = &a->hads->hosts[i];

		if ((host->master && streq(host->master, a->hads->self)) == here)
			strlist_add(out, host->name);
	}
}

/* The facility of the cluster, LOG_DAEMON; see scha_cluster_getlogfacility(). */
static void syslog_facility(const struct asked *a, struct strlist *out)    { (void)a; one(out, "daemon"); }
static void pathprefix(const struct asked *a, struct strlist *out)         { one(out, a->host->prefix); }
static void master(const struct asked *a, struct strlist *out)             { one(out, a->host->master); }
static void physical_hosts(const struct asked *a, struct strlist *out)     { all(out, &a->host->nodes); }
static void all_physical_hosts(const struct asked *a, struct strlist *out) { all(out, &a->hads->nodes); }
static void mastered(const struct asked *a, struct strlist *out)           { mastered_hosts(a, out, true); }
static void not_mastered(const struct asked *a, struct strlist *out)       { mastered_hosts(a, out, false); }
static void is_maint(const struct asked *a, struct strlist *out)           { one(out, a->host->maintenance ? "1" : "0"); }
static void service_is_on(const struct asked *a, struct strlist *out)      { one(out, a->service->on ? "1" : "0"); }

static void vfstab_file(const struct asked *a, struct strlist *out)
{
	strlist_take(out, hads_vfstab(a->host->name));
}

/* A physical host has one name, which is also its name on the public network. */
static void names_on_subnets(const struct asked *a, struct strlist *out)
{
	if (a->host)
		all(out, &a->host->names);
	else
		one(out, a->node);
}

static void all_logical_hosts(const struct asked *a, struct strlist *out)
{
	for (size_t i = 0; i < a->hads->host_count; i++)
		strlist_add(out, a->hads->hosts[i].name);
}

static void private_links(const struct asked *a, struct strlist *out)
{
	FOR_ALL(path, a->hads->status->paths) {
		const char *ends[] = { path->a, path->b };

		for (size_t k = 0; k < 2; k++) {
			size_t n = strcspn(ends[k], ":");
			_cleanup_free_ char *link = NULL;

			if (strlen(a->node) != n || strncmp(ends[k], a->node, n) != 0)
				continue;
			link = xasprintf("%s-%s", a->node, ends[k] + n + (ends[k][n] == ':'));
			if (!strlist_has(out, link))
				strlist_add(out, link);
		}
	}
}

enum about { NOTHING, HOST, NODE, HOST_OR_NODE, SERVICE };

static const struct field {
	const char *name;
	enum about  about;      /* what -h or -s must name */
	void      (*read)(const struct asked *asked, struct strlist *out);
} fields[] = {
	{ "syslog_facility", NOTHING, syslog_facility },       { "pathprefix", HOST, pathprefix },
	{ "names_on_subnets", HOST_OR_NODE, names_on_subnets }, { "vfstab_file", HOST, vfstab_file },
	{ "master", HOST, master },                             { "all_logical_hosts", NOTHING, all_logical_hosts },
	{ "all_physical_hosts", NOTHING, all_physical_hosts },  { "mastered", NOTHING, mastered },
	{ "not_mastered", NOTHING, not_mastered },              { "physical_hosts", HOST, physical_hosts },
	{ "private_links", NODE, private_links },               { "is_maint", HOST, is_maint },
	{ "service_is_on", SERVICE, service_is_on },
};

static const struct field *field_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(fields); i++)
		if (streq(fields[i].name, name))
			return &fields[i];
	return NULL;
}

static int unknown_field(const struct cmdline *line, const char *name)
{
	struct buf b = { 0 };
	int r;

	for (size_t i = 0; i < ARRAY_SIZE(fields); i++)
		buf_printf(&b, "%s%s", i ? ", " : "", fields[i].name);
	r = command_usage(line, "there is no field \"%s\"; the fields are %s", name, b.s);
	buf_done(&b);
	return r;
}

/* The sample scripts of the API guide give the host without -h. */
static const char *host_given(const struct cmdline *line)
{
	return cmdline_has(line, 'h') ? cmdline_get(line, 'h') : line->operands.n ? line->operands.v[0] : NULL;
}

static int find_object(const struct cmdline *line, const struct field *field, const struct hads *hads, struct asked *ret)
{
	const char *host = host_given(line), *service = cmdline_get(line, 's');
	_cleanup_free_ char *what = xasprintf("read %s", field->name);

	*ret = (struct asked){
		.hads = hads, .host = host ? hads_host(hads, host) : NULL, .node = host && strlist_has(&hads->nodes, host) ? host : NULL};
	if (field->about == SERVICE) {
		if (!service)
			return command_usage(line, "%s needs -s and the name of a service", field->name);
		ret->service = hads_need_service(line, hads, what, service);
		return ret->service ? EXIT_OK : EXIT_NO_OBJECT;
	}
	if (field->about == NOTHING)
		return EXIT_OK;
	if (!host)
		return command_usage(line, "%s needs -h and the name of a %s host", field->name, field->about == NODE ? "physical" : "logical");
	if (field->about == NODE ? !ret->node : !ret->host && !(field->about == HOST_OR_NODE && ret->node)) {
		_cleanup_free_ char *why = xasprintf("there is no %s host \"%s\"", field->about == NODE ? "physical" : "logical", host);

		return command_failed(line, EXIT_NO_OBJECT, what, why);
	}
	return EXIT_OK;
}

/* Methods call haget.  One that was frozen meanwhile has an old answer, and asks again, as ask_unparked() does. */
static int fetch_unparked(const struct cmdline *line, const char *what, struct hads *ret)
{
	int r;

	for (unsigned tries = 1; (r = hads_fetch(line, what, ret)) == EXIT_OK && ask_says_parked(ret->status->json); tries++) {
		if (!ask_pause(tries))
			return client_need_current(line, what, ret->status);
		hads_done(ret);
	}
	client_forget_stale();
	client_accept_stale();
	return r;
}

static int get(const struct cmdline *line)
{
	const char *name = cmdline_get(line, 'f');
	const struct field *field = field_find(name);
	_cleanup_(strlist_done) struct strlist out = { 0 };
	struct asked asked;
	struct hads hads;
	int r;

	if (!field)
		return unknown_field(line, name);
	r = fetch_unparked(line, "read the state of the cluster", &hads);
	if (r == EXIT_OK)
		r = find_object(line, field, &hads, &asked);
	if (r == EXIT_OK)
		field->read(&asked, &out);
	for (size_t i = 0; i < out.n; i++)
		(void)printf("%s%s", out.v[i], cmdline_has(line, 'S') && i + 1 < out.n ? " " : "\n");
	hads_done(&hads);
	return r;
}

static const struct option_info options[] = {
	{ 'S', NULL, NULL,           "print a list on one line" },
	{ 'a', NULL, "APIversion",   "version of the API that the caller expects: 1.0 or 2.0; the output is the same" },
	{ 'f', NULL, "fieldname",    "what to print" },
	{ 'h', NULL, "hostname",     "a logical or physical host" },
	{ 's', NULL, "dataservicename", "a service" },
};
static const struct form forms[] = {
	{ "f", "Sahs", NULL, PRIVILEGE_NONE, "print a field of the configuration or the state", get, .operands = { "hostname", 0, 1 } },
};
const struct command_info haget_command = {
	"haget", "query the state of logical hosts and services", options, ARRAY_SIZE(options), forms, ARRAY_SIZE(forms), .hads = true,
};
