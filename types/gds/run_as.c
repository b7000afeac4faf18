/* User, Working_directory and Environment_file.  With one of them, each command runs through service_exec. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hidden_line.h"
#include "gds/gds.h"

#define CHECK_S 30 /* the name service may be slow */

static const char *const properties[] = { "User", "Working_directory", "Environment_file" };

static void put_word(FILE *out, const char *word)
{
	(void)fputs(" '", out);
	for (; *word; word++)
		if (*word == '\'')
			(void)fputs("'\\''", out);
		else
			(void)fputc(*word, out);
	(void)fputc('\'', out);
}

/* NULL: none of the properties is set. */
static char *wrapped(scds_handle_t h, const char *verb, const char *line)
{
	bool needed = false, hides = line_sets_variable(line);
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out)
		abort();
	if (hides) {
		(void)fputs("set --", out);
		put_word(out, line);
		(void)fputs("; export " LINE_VARIABLE "=\"$1\"; ", out);
	}
	(void)fprintf(out, "exec " PARHELION_PREFIX "/lib/sc/service_exec %s", verb);
	for (size_t i = 0; i < sizeof properties / sizeof properties[0]; i++) {
		char *value = gds_command(h, properties[i]);

		needed |= *value != '\0';
		put_word(out, value);
		free(value);
	}
	put_word(out, hides ? "-" : line);
	if (fclose(out) != 0)
		abort();
	if (needed)
		return text;
	free(text);
	return NULL;
}

scha_err_t gds_start_tree(scds_handle_t h, int instance, const char *line, int level)
{
	char *whole = wrapped(h, "run", line);
	scha_err_t e = scds_pmf_start(h, SCDS_PMF_TYPE_SVC, instance, whole ? whole : line, level);

	free(whole);
	return e;
}

scha_err_t gds_run(scds_handle_t h, const char *line, int timeout, int *ret_code)
{
	char *whole = wrapped(h, "run", line);
	scha_err_t e = scds_timerun(h, whole ? whole : line, timeout > 0 ? timeout : 1, SIGKILL, ret_code);

	free(whole);
	return e;
}

/* service_exec says what is wrong.  Frees the command. */
static int run_check(scds_handle_t h, char *command)
{
	int code = 0;
	scha_err_t e = scds_timerun(h, command, CHECK_S, SIGKILL, &code);

	free(command);
	if (e != SCHA_ERR_NOERR)
		scds_syslog(LOG_ERR, "the user and the directory cannot be checked: %s",
			    scds_error_string(e));
	return e != SCHA_ERR_NOERR || code != 0;
}

int gds_check_user(scds_handle_t h)
{
	char *command = wrapped(h, "check-user", "");

	return command ? run_check(h, command) : 0;
}

int gds_check_program(scds_handle_t h, const char *name, const char *line)
{
	char program[SCDS_CMD_SIZE], *command = wrapped(h, "check", line);

	if (command)
		return run_check(h, command);
	if (scds_check_command(line, program, sizeof program) == SCHA_ERR_NOERR)
		return 0;
	scds_syslog(LOG_ERR, "%s: %s cannot be executed on this node", name, program);
	return 1;
}

bool gds_cannot_run(scds_handle_t h, const char *line)
{
	char *command = wrapped(h, "check", line);

	if (command)
		return run_check(h, command);
	return gds_number(h, "Outage_limit", 0) && gds_check_program(h, "Probe_command", line);
}
