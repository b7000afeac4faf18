/* SAMPLE.postgresql: this program contains all methods, the fault monitor and a helper.  The name by which it is called selects one of
 * them; the Makefile creates the links.  This file has the arguments and the table of the methods. */
#include "agent.h"

#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

static const struct {
	const char *name;
	int       (*run)(const struct agent *a);
} methods[] = {
	{ "postgresql_svc_start",     svc_start },
	{ "postgresql_svc_stop",      svc_stop },
	{ "postgresql_validate",      validate },
	{ "postgresql_monitor_check", validate },
	{ "postgresql_monitor_start", monitor_start },
	{ "postgresql_monitor_stop",  monitor_stop },
	{ "postgresql_update",        update },
	/* These are not methods.  The methods start them under the process monitor. */
	{ "postgresql_probe",         monitor },
	{ "postgresql_action",        action },
};

/* Every method gets -R -G -T.  Validate also gets -c or -u, and the values to check: -r for standard properties, -x for extension properties,
 * -g for properties of the group.  With "+", getopt ignores the words that the process monitor appends for the action. */
static int arguments(struct agent *a, int argc, char **argv)
{
	int option;

	while ((option = getopt(argc, argv, "+R:G:T:cur:x:X:g:")) != -1)
		switch (option) {
		case 'R': a->resource = optarg; break;
		case 'G': a->group = optarg; break;
		case 'T': a->type = optarg; break;
		case 'c': case 'u': case 'g': case 'X': break;
		case 'r': case 'x':
			if (a->given_cnt == GIVEN_MAX) {
				fprintf(stderr, "more than %d properties\n", GIVEN_MAX);
				return 1;
			}
			a->given[a->given_cnt++] = optarg;
			break;
		default: return 1;
		}
	if (!a->resource || !a->group || !a->type) {
		fprintf(stderr, "usage: %s -R resource -G group -T type\n", a->method);
		return 1;
	}
	return 0;
}

int main(int argc, char **argv)
{
	struct agent a = { .method = basename(strdup(argv[0])) };
	char ident[TEXT_MAX];
	int facility = LOG_DAEMON;

	if (arguments(&a, argc, argv) != 0)
		return 1;
	snprintf(a.bin, sizeof a.bin, "%s", dirname(strdup(argv[0])));
	snprintf(a.svc, sizeof a.svc, "%s,%s,0.svc", a.group, a.resource);
	snprintf(a.mon, sizeof a.mon, "%s,%s,0.mon", a.group, a.resource);
	snprintf(a.up, sizeof a.up, "%s/%s.up", RUN_DIR, a.resource);
	/* The format of all cluster messages. */
	snprintf(ident, sizeof ident, "SC[%s,%s,%s,%s]", a.type, a.group, a.resource, a.method);
	(void)scha_cluster_getlogfacility(&facility);           /* after an error: daemon */
	openlog(ident, LOG_CONS, facility);
	for (size_t i = 0; i < sizeof methods / sizeof methods[0]; i++)
		if (strcmp(methods[i].name, a.method) == 0)
			return methods[i].run(&a);
	return fail("unknown method %s", a.method);
}
