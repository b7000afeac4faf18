/* cluster manager: shows and changes how browsers reach the manager of this node.  webd checks and stores the settings. */
#include <errno.h>
#include <stdio.h>

#include "base/json.h"
#include "base/paths.h"
#include "base/shapes/manager.h"
#include "base/varlink.h"
#include "cmd/cluster/cluster.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"

static void print_manager(const json_t *reply)
{
	_cleanup_shape_ const struct manager_show_reply *manager = manager_show_reply_read(reply);
	const char *listen = manager->settings.listen;
	int port = (int)manager->settings.port;

	if (streq(listen, "loopback"))
		(void)printf("Address:      https://localhost:%d/\n"
			     "Listens on:   loopback only; for other machines run: cluster manager --listen all\n", port);
	else
		(void)printf("Address:      %s/\nListens on:   %s, port %d\n", manager->url, streq(listen, "all") ? "all addresses" : listen, port);
	(void)printf("Certificate:  SHA-256 %s\n", manager->fingerprint);
	if (manager->has.authority_file)
		(void)printf("Signed by:    %s; a browser that trusts it accepts all nodes\n              SHA-256 %s\n",
			     manager->authority_file, manager->authority_fingerprint);
	else
		(void)printf("              from %s\n", manager->settings.certificate);
	(void)printf("Login:        members of the groups cluster-read, cluster-operate and cluster-admin\n"
		     "Metrics:      /metrics, with the bearer token in %s\n", manager->token_file);
	if (manager->has.problem)
		(void)printf("Problem:      %s\n", manager->problem);
}

static int call_webd(const struct cmdline *line, const char *what, const char *method, json_t *params)
{
	_cleanup_json_ json_t *reply = NULL;
	_cleanup_free_ char *error = NULL;
	struct err err = { 0 };
	int r = vl_call_sync(path_state(PATH_WEBD_SOCK), method, params, client_time_left(line), &reply, &error, &err);

	if (r == -ENOENT || r == -ECONNREFUSED)
		return command_failed(line, EXIT_NO_DAEMON, what, "it does not run on this machine; on a node: systemctl start parhelion-webd");
	if (error && streq(error, "org.varlink.service.PermissionDenied"))
		return command_failed(line, EXIT_PERMISSION, what, "only root may do this");
	if (r < 0)
		return command_failed(line, r == -ETIMEDOUT ? EXIT_DEADLINE : EXIT_REFUSED, what, err.text);
	if (cmdline_has(line, OPT_JSON))
		print_json(reply);
	else
		print_manager(reply);
	return EXIT_OK;
}

int cluster_manager_show(const struct cmdline *line)
{
	return call_webd(line, "show the manager", "org.parhelion.Manager.Show", json_object());
}

int cluster_manager_set(const struct cmdline *line)
{
	const char *certificate = cmdline_get(line, 'c');
	_cleanup_json_ json_t *settings = ju_pack("{ss*,ss*,ss*,s{}}", "listen", cmdline_get(line, 'l'), "certificate", certificate,
						  "key", cmdline_get(line, 'k') ?: certificate, "urls");
	int port;

	if (cmdline_has(line, 'k') && !(certificate && *certificate))
		return command_usage(line, "--key needs --certificate");
	if (cmdline_has(line, 'p')) {
		if (number_parse(cmdline_get(line, 'p'), 1, UINT16_MAX, &port) < 0)
			return command_usage(line, "--port takes a number from 1 to %d, not \"%s\"", UINT16_MAX, cmdline_get(line, 'p'));
		ju_set_int(settings, "port", port);
	}
	for (size_t i = 0; i < line->values['u'].n; i++) {
		const char *pair = line->values['u'].v[i], *equals = strchr(pair, '=');

		if (!equals)
			return command_usage(line, "--url takes NODE=URL, not \"%s\"", pair);
		ju_set_strf(ju_obj(settings, "urls"), equals + 1, "%.*s", (int)(equals - pair), pair);
	}
	return call_webd(line, "change the manager", "org.parhelion.Manager.Set", ju_pack("{sO}", "settings", settings));
}
