/* webd: the part of the manager that runs as root.  It keeps webd-http running with the current settings, and answers "cluster manager". */
#include <errno.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/varlink.h"
#include "manager_varlink.h"
#include "network/certificates/certificate.h"
#include "observe/web/root/certificate.h"
#include "observe/web/root/server.h"
#include "observe/web/web.h"

#define INTERFACE  "org.parhelion.Manager"
#define RESTART_MS 500                  /* after the death of webd-http */
#define RETRY_MS   5000                 /* after a failed start */
#define DEFER_MS   100                  /* a refresh tries again after this time while a request is open */
#define REFRESH_MS (3600 * 1000)        /* between two checks of the certificate */
#define WATCH_MS   2000                 /* between two looks at the files of a given certificate */

struct webd {
	struct site   site;
	struct server server;
	struct err    problem;          /* why the files are not in force; code 0: they are */
	uv_timer_t    refresh, watch;
	uint64_t      stamp;            /* of the files of a given certificate */
	unsigned      deferred_ms;
	uv_fs_event_t tables, keys;
	uv_signal_t   hangup;
};

static int save_site(const struct site *site, bool with_settings, struct err *err)
{
	int r = site_save_secrets(site, err);

	return r == 0 && with_settings ? site_save_settings(site, err) : r;
}

/* Puts the files in force, with these changes of the settings.  After an error webd->site is unchanged, but webd-http may be stopped. */
static int apply(struct webd *webd, const struct manager_settings *changes, struct err *err)
{
	_cleanup_(site_done) struct site site;
	int r = site_load(changes, &site, err);

	if (r < 0)
		return r;
	if (webd->server.process && site_equal(&site, &webd->site))
		return save_site(&site, changes->json != NULL, err);
	server_stop(&webd->server);
	r = server_start(&webd->server, &site, err) ?: save_site(&site, changes->json != NULL, err);
	if (r < 0) {
		server_stop(&webd->server);
		return r;
	}
	site_done(&webd->site);
	webd->site = site;
	site = (struct site) { 0 };
	log_notice("the manager listens on %s, port %d", webd->site.settings->listen, (int)webd->site.settings->port);
	return 0;
}

static void on_refresh_due(uv_timer_t *timer);

/* clusterd puts the report into the status. */
static void on_watch(uv_timer_t *timer)
{
	struct webd *webd = timer->data;
	const struct manager_settings *settings = webd->site.settings;
	uint64_t stamp = certificate_files_stamp(&(struct strlist) { (char *[]) { (char *)settings->certificate, (char *)settings->key }, 2 });
	_cleanup_json_ json_t *report = NULL;
	_cleanup_free_ char *text = NULL;
	struct certificate certificate;

	(void)certificate_parse(webd->site.pem, &certificate);  /* site_load() has checked it */
	report = ju_pack("{ss,sI,ss,ss*}", "path", settings->certificate, "until", (json_int_t)certificate.expiry.at,
			 "state", expiry_state_names[expiry_state(certificate.expiry, realtime_ms() / 1000)],
			 "fault", webd->problem.code ? webd->problem.text : NULL);
	text = ju_dump(report);
	(void)file_replace(PATH_WEBD_CERTIFICATE, text, NULL);  /* the next look tries again */
	if (stamp != webd->stamp)
		uv_timer_start(&webd->refresh, on_refresh_due, 0, 0);
	webd->stamp = stamp;
}

static void watch_given_certificate(struct webd *webd)
{
	if (webd->site.pem && !webd->site.authority) {
		uv_timer_start(&webd->watch, on_watch, 0, WATCH_MS);
	} else {
		uv_timer_stop(&webd->watch);
		(void)unlink(PATH_WEBD_CERTIFICATE);
	}
}

static void on_refresh(uv_timer_t *timer)
{
	struct webd *webd = timer->data;
	struct err err = { 0 };

	if (apply(webd, &no_manager_settings, &err) == 0)
		err = (struct err) { 0 };
	else if (!streq(err.text, webd->problem.text))
		log_err("%s", err.text);
	webd->problem = err;
	if (!webd->server.process && webd->site.pem)
		(void)server_start(&webd->server, &webd->site, NULL);   /* the first error is logged */
	webd->deferred_ms = 0;
	watch_given_certificate(webd);
	uv_timer_start(timer, on_refresh_due, webd->server.process ? REFRESH_MS : RETRY_MS, 0);
}

/* A restart of webd-http closes all connections.  A browser then repeats its open request, so a command would run twice. */
static void on_refresh_due(uv_timer_t *timer)
{
	struct webd *webd = timer->data;

	if (webd->server.process && broker_owes_answer(webd->server.broker) && webd->deferred_ms < WEB_WAIT_S * 1000) {
		webd->deferred_ms += DEFER_MS;
		uv_timer_start(timer, on_refresh_due, DEFER_MS, 0);
	} else {
		on_refresh(timer);
	}
}

static void on_server_death(void *ctx)
{
	struct webd *webd = ctx;

	uv_timer_start(&webd->refresh, on_refresh, RESTART_MS, 0);
}

static void on_table(uv_fs_event_t *watch, const char *name, int events, int status)
{
	if (name && streq(name, "infrastructure"))
		on_refresh_due(watch->data);
}

static void on_key(uv_fs_event_t *watch, const char *name, int events, int status)
{
	if (name && streq(name, "authkey"))
		on_refresh_due(watch->data);
}

static void on_hangup(uv_signal_t *handle, int signal) { on_refresh(handle->data); }

/* ---- the socket: docs/api/org.parhelion.Manager.varlink ---- */

static void method_show(struct vl_call *call, json_t *params, void *ctx)
{
	const struct webd *webd = ctx;
	const struct site *site = &webd->site;
	_cleanup_free_ char *own = NULL, *authority = NULL;

	if (!webd->server.process) {
		vl_error_text(call, INTERFACE ".Refused", "%s", webd->problem.code ? webd->problem.text : "webd-http is restarting; try again");
		return;
	}
	own = certificate_fingerprint(site->pem);
	authority = site->authority ? certificate_fingerprint(site->authority) : NULL;
	vl_reply(call, ju_pack("{sO,ss,ss,ss*,ss*,ss,ss*}", "settings", site->settings->json, "url", site->names->url, "fingerprint", own,
			       "authority_file", authority ? WEB_AUTHORITY : NULL, "authority_fingerprint", authority, "token_file", WEB_TOKEN,
			       "problem", webd->problem.code ? webd->problem.text : NULL));
}

static void method_set(struct vl_call *call, json_t *params, void *ctx)
{
	struct webd *webd = ctx;
	_cleanup_shape_ const struct manager_set_params *set = manager_set_params_read(params);
	struct err err = { 0 };
	int r = apply(webd, &set->settings, &err);

	on_refresh(&webd->refresh);
	if (r < 0)
		vl_error_text(call, INTERFACE ".Refused", "%s", err.text);
	else
		method_show(call, params, webd);
}

static int serve(uv_loop_t *loop, struct err *err)
{
	static const struct vl_method methods[] = { { INTERFACE ".Show", VL_READ, method_show }, { INTERFACE ".Set", VL_ADMIN, method_set } };
	struct webd webd = { .refresh.data = &webd, .watch.data = &webd, .tables.data = &webd.refresh, .keys.data = &webd.refresh,
			     .hangup.data = &webd.refresh };
	const struct vl_server_config config = {
		.path = PATH_WEBD_SOCK, .mode = 0666, .product = "Parhelion webd", .interface = INTERFACE,
		.description = manager_varlink, .methods = methods, .method_count = ARRAY_SIZE(methods), .ctx = &webd,
	};
	struct vl_server *varlink;
	struct vl_conn *other;
	int r;

	if (vl_conn_open(config.path, RETRY_MS, &other, NULL) == 0) {
		vl_conn_close(other);
		return err_set(err, -EEXIST, "webd is running already");
	}
	uv_fs_event_init(loop, &webd.tables);
	r = uv_fs_event_start(&webd.tables, on_table, PATH_CCR, 0);
	if (r < 0)
		return err_set(err, r, "cannot watch " PATH_CCR ": %s; webd must run as root on a node of a cluster", uv_strerror(r));
	uv_fs_event_init(loop, &webd.keys);
	r = uv_fs_event_start(&webd.keys, on_key, "/etc/corosync", 0);
	if (r < 0)
		return err_set(err, r, "cannot watch /etc/corosync: %s", uv_strerror(r));
	r = vl_server_new(loop, &config, &varlink, err);
	if (r < 0)
		return r;
	webd.server = (struct server) { .loop = loop, .broker = broker_new(loop, &webd.site), .on_death = on_server_death, .ctx = &webd };
	uv_timer_init(loop, &webd.refresh);
	uv_timer_init(loop, &webd.watch);
	uv_signal_init(loop, &webd.hangup);
	uv_signal_start(&webd.hangup, on_hangup, SIGHUP);
	on_refresh(&webd.refresh);
	daemon_ready();
	return uv_run(loop, UV_RUN_DEFAULT);
}

static int write_certificate(struct err *err)
{
	_cleanup_(site_done) struct site site;

	return site_load(&no_manager_settings, &site, err) ?: site_save_secrets(&site, err);
}

int main(int argc, char **argv)
{
	bool only_certificate = argc == 2 && streq(argv[1], "--certificate");
	struct err err = { 0 };

	if (argc > 1 && !only_certificate) {
		bool help = streq(argv[1], "--help");

		(void)fprintf(help ? stdout : stderr, "usage: webd [--certificate]\n");
		return help ? 0 : 2;
	}
	log_open(WEB_LOG_TAG);
	umask(022);
	uv_disable_stdio_inheritance();
	(void)signal(SIGPIPE, SIG_IGN);
	(void)prctl(PR_SET_DUMPABLE, 0);        /* a core file would contain passwords */
	if ((only_certificate ? write_certificate(&err) : serve(uv_default_loop(), &err)) < 0) {
		log_err("%s", err.text);
		return 1;
	}
	return 0;
}
