/* Translates --run, --user, --dir, --env-file, --probe and --reload into properties. */
#include <signal.h>

#include "api/monitor/url_probe.h"
#include "base/feature.h"
#include "base/type_name.h"
#include "cmd/agents/signame.h"
#include "cmd/agents/template.h"
#include "cmd/common/client.h"
#include "cmd/groups/steps.h"
#include "cmd/services/service.h"
#include "core/rgm/files.h"
#include "storage/mount/table.h"

static bool is_url(const char *probe)
{
	return strncasecmp(probe, "http://", strlen("http://")) == 0 ||
	       strncasecmp(probe, "https://", strlen("https://")) == 0;
}

static bool has_login(const char *url)
{
	const char *host = strstr(url, "//") + 2;

	return memchr(host, '@', strcspn(host, "/?#"));
}

int service_program_check(const struct cmdline *line, const struct objects *objects, const char *type)
{
	static const char options[] = { OPT_USER, OPT_DIR, OPT_ENV_FILE, OPT_PROBE, OPT_RELOAD, OPT_DATA };
	static const char newer[] = { OPT_FILES, OPT_EXCLUDE };
	const char *probe = cmdline_get(line, OPT_PROBE);
	bool is_change = line->form->run == cluster_service_set;

	for (size_t i = 0; i < ARRAY_SIZE(newer); i++)
		if (cmdline_has(line, newer[i]) &&
		    client_require(line, "compare the files of a service", objects->status,
				   FEATURE_COMPARED_FILES) != EXIT_OK)
			return EXIT_STATE;
	if (probe && (is_change ? !type_fits(type, "SUNW.gds") : cmdline_has(line, 't')) &&
	    !type_name_after(type, VENDOR_SYSTEMD))
		return command_usage(
			line, "the type %s has a probe of its own; --probe is for --run and for units", type);
	if (probe && !is_url(probe) && memchr(probe, ':', strcspn(probe, " /")) && !strchr(probe, ' '))
		return command_usage(
			line, "--probe takes a command, or a URL that begins with http:// or https://");
	if (probe && is_url(probe) && has_login(probe))
		return command_usage(line, "a password in the URL would be visible to all users; "
					   "give --probe a command that reads it from a file");
	for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
		const char *value = cmdline_get(line, options[i]);
		_cleanup_free_ char *name = option_name(option_find(line->command, options[i]));
		_cleanup_free_ char *what =
			xasprintf("add a service with --%s", option_find(line->command, options[i])->name);

		if (value && !value[strspn(value, " \t")] && !is_change)
			return command_usage(line, "the argument of %s is empty", name);
		if (value && client_require(line, what, objects->status, FEATURE_SERVICE_OPTIONS) != EXIT_OK)
			return EXIT_STATE;
	}
	return EXIT_OK;
}

/* Caller frees. */
static char *probe_command(const char *probe)
{
	struct buf command = { 0 };

	if (is_url(probe))
		buf_puts(&command, URL_PROBE_BEGIN);
	else if (strpbrk(probe, ";&#\n") || text_after(probe, "exec ") || text_after(probe, "exit "))
		buf_puts(&command, "sh -c ");
	if (command.len)
		template_shell_argument(&command, probe);
	else
		buf_puts(&command, probe);
	buf_puts(&command, PROBE_END);
	return buf_take(&command);
}

/* A signal, or a command.  Caller frees. */
static char *reload_command(const char *reload)
{
	int signal = signal_parse(text_after(reload, "SIG") ?: reload);

	return signal > 0 && sigabbrev_np(signal) ? xasprintf("kill -%s $MAINPID", sigabbrev_np(signal))
						  : xstrdup(reload);
}

char *service_port_list(const struct cmdline *line, bool has_address)
{
	_cleanup_(strlist_done) struct strlist ports = { 0 };
	struct buf b = { 0 };

	strlist_split_list(&ports, cmdline_get(line, OPT_PORT));
	for (size_t i = 0; i < ports.n; i++) {
		const char *slash = strchr(ports.v[i], '/');

		buf_printf(&b, "%s%s%s", i ? "," : "", ports.v[i], slash ? "" : "/tcp");
		if (!has_address && slash == strrchr(ports.v[i], '/'))
			buf_puts(&b, slash && text_ends_with(slash, "6") ? "/::" : "/0.0.0.0");
	}
	return buf_take(&b);
}

static bool is_in(const char *path, const char *absent)
{
	return absent && path && path_is_in(path, absent);
}

/* Is its program in the absent directory, or may it be? */
static bool needs(const struct cmdline *line, const char *command, const char *absent)
{
	_cleanup_free_ char *program = xstrndup(command, strcspn(command, " \t"));

	return is_in(program, absent) ||
	       (is_in(cmdline_get(line, OPT_DIR), absent) && *program != '/' && strchr(program, '/'));
}

bool service_sets_property(const struct cmdline *line, const char *name)
{
	FOR_ALL(given, line->values['p'])
		if (strncasecmp(given, name, strlen(name)) == 0 && given[strlen(name)] == '=')
			return true;
	return false;
}

void service_program_words(const struct cmdline *line, const char *absent, struct strlist *words)
{
	static const struct {
		char option;
		const char *property;
	} plain[] = { { OPT_USER, "User" },
		      { OPT_DIR, "Working_directory" },
		      { OPT_ENV_FILE, "Environment_file" } };
	const char *run = cmdline_get(line, OPT_RUN), *probe = cmdline_get(line, OPT_PROBE),
		   *reload = cmdline_get(line, OPT_RELOAD);
	_cleanup_free_ char *probing = probe && *probe ? probe_command(probe) : NULL,
			    *reloading = reload ? reload_command(reload) : NULL;

	service_container_words(line, words);
	if (run)
		step_property(words, "Start_command", needs(line, run, absent) ? "true" : run);
	for (size_t i = 0; i < ARRAY_SIZE(plain); i++)
		if (cmdline_has(line, plain[i].option) && !is_in(cmdline_get(line, plain[i].option), absent))
			step_property(words, plain[i].property, cmdline_get(line, plain[i].option));
	if (reload && !needs(line, reload, absent))
		step_property(words, "Reload_command", reloading);
	if (probe && !needs(line, probe, absent))
		step_property(words, "Probe_command", probing ?: "");
}
