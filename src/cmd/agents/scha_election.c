/* scha_election_get and scha_record_set: elections and records for agents that are shell scripts. */
#include "api/lib/scha_election.h"

#include <errno.h>
#include <scha.h>
#include <stdio.h>

#include "cmd/cmd.h"
#include "cmd/common/options.h"

static int failed(const struct cmdline *line, scha_err_t code, const struct err *err)
{
	(void)fprintf(stderr, "%s:  %s%s%s\n", line->command->name, scha_strerror(code),
		      *err->text ? ": " : "", err->text);
	return EXIT_NUMBER + (int)code;
}

/* For eval.  Names of nodes have no characters that a shell would read. */
static int run_get(const struct cmdline *line)
{
	scha_election_t *election = NULL;
	const scha_record_t *record;
	struct err err = { 0 };
	scha_err_t e = election_get(cmdline_get(line, 'R'), &election, &err);

	if (e != SCHA_ERR_NOERR)
		return failed(line, e, &err);
	record = election->record;
	(void)printf("term=%lld\nopen=%s\nself=%s\nprimary=%s\n", election->term,
		     election->open ? "TRUE" : "FALSE", election->self, election->primary ?: "");
	(void)printf("record_serial=%lld\nrecord_term=%lld\nrecord_holder=%s\nrecord_members=",
		     record->serial, record->term, record->holder);
	for (uint_t i = 0; i < record->members.array_cnt; i++)
		(void)printf("%s%s", i ? "," : "", record->members.str_array[i]);
	(void)printf("\nrecord_acks=%u\nrecord_forced=%lld\n", record->acks, record->forced);
	scha_election_free(election);
	return EXIT_OK;
}

static bool read_number(const char *text, longlong_t *ret)
{
	errno = 0;
	*ret = strtoll(text, NULL, 10);
	return *text && !text[strspn(text, "0123456789")] && !errno;
}

static int run_set(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist members = { 0 };
	scha_record_t base = { 0 };
	struct err err = { 0 };
	longlong_t acks = 0;
	scha_err_t e;

	if (!read_number(cmdline_get(line, 't'), &base.term) ||
	    !read_number(cmdline_get(line, 's'), &base.serial))
		return command_usage(line,
				     "-t and -s take record_term and record_serial of scha_election_get");
	if (!read_number(cmdline_get(line, 'a'), &acks) || acks > INT32_MAX)
		return command_usage(line, "-a takes a number of members, not \"%s\"",
				     cmdline_get(line, 'a'));
	if (*(cmdline_get(line, 'm') ?: ""))
		strlist_split(&members, cmdline_get(line, 'm'), ",");
	e = record_set(cmdline_get(line, 'R'), &base, (const char *const *)members.v, (uint_t)acks, &err);
	return e == SCHA_ERR_NOERR ? EXIT_OK : failed(line, e, &err);
}

static const struct option_info get_options[] = {
	{ 'R', NULL, "RESOURCE", "the resource whose type has the method Position" },
};
static const struct option_info set_options[] = {
	{ 'R', NULL, "RESOURCE", "the resource whose type has the method Position" },
	{ 't', NULL, "TERM", "the term in which this node is the primary" },
	{ 's', NULL, "SERIAL", "the serial of the record that is replaced" },
	{ 'a', NULL, "ACKS", "every acknowledged commit is on at least so many members" },
	{ 'm', NULL, "NODE[,..]", "the members (default: none)" },
};
static const struct form get_form[] = { { "R", "", .help = "of a resource", .run = run_get } };
static const struct form set_form[] = {
	{ "Rtsa", "m", .help = "of a resource whose primary is this node", .run = run_set,
	  .privilege = PRIVILEGE_CHANGE },
};

const struct command_info scha_election_get_command = { "scha_election_get",
							"the election and the record of a resource",
							get_options,
							ARRAY_SIZE(get_options),
							get_form,
							1,
							.api = true };
const struct command_info scha_record_set_command = { "scha_record_set", "change the record of a resource",
						      set_options,	 ARRAY_SIZE(set_options),
						      set_form,		 1,
						      .api = true };
