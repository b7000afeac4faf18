/* Checks --run, --user, --dir, --env-file, --probe and --reload. */
#include "base/type_name.h"
#include "cmd/services/service.h"

static bool has_login(const char *url)
{
	const char *host = strstr(url, "//") + 2;

	return memchr(host, '@', strcspn(host, "/?#"));
}

int service_program_check(const struct cmdline *line, const char *type)
{
	static const char options[] = { OPT_USER, OPT_DIR, OPT_ENV_FILE, OPT_PROBE, OPT_RELOAD, OPT_DATA };
	const char *probe = cmdline_get(line, OPT_PROBE);
	bool is_change = line->form->run == cluster_service_set;

	if (probe && (is_change ? !type_fits(type, "SUNW.gds") : cmdline_has(line, 't')) &&
	    !type_name_after(type, VENDOR_SYSTEMD))
		return command_usage(
			line, "the type %s has a probe of its own; --probe is for --run and for units", type);
	if (probe && !probe_is_url(probe) && memchr(probe, ':', strcspn(probe, " /")) && !strchr(probe, ' '))
		return command_usage(
			line, "--probe takes a command, or a URL that begins with http:// or https://");
	if (probe && probe_is_url(probe) && has_login(probe))
		return command_usage(line, "a password in the URL would be visible to all users; "
					   "give --probe a command that reads it from a file");
	for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
		const char *value = cmdline_get(line, options[i]);
		_cleanup_free_ char *name = option_name(option_find(line->command, options[i]));

		if (value && !value[strspn(value, " \t")] && !is_change)
			return command_usage(line, "the argument of %s is empty", name);
	}
	return EXIT_OK;
}

char *service_port_list(const struct cmdline *line, bool has_address)
{
	return plan_port_list(cmdline_get(line, OPT_PORT), has_address);
}

bool service_sets_property(const struct cmdline *line, const char *name)
{
	return service_choice_sets(&(struct service_choice){ .properties = line->values['p'] }, name);
}
