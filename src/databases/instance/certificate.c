/* The certificate that the user has given to the server. */
#include "base/clock.h"
#include "base/log.h"
#include "databases/instance/database.h"

char *instance_data_path(const struct instance *in, const char *name)
{
	return !*name || *name == '/' ? xstrdup(name) : xasprintf("%s/%s", in->data_dir, name);
}

bool instance_watch_certificate(struct instance *in, const struct strlist *files, bool (*ask_for_tls)(int fd),
				struct findings *ret)
{
	const struct tls_server server = { "127.0.0.1", in->port, ask_for_tls };
	bool must_reload = files->n && certificate_watch_look(&in->certificate, files, &server);
	_cleanup_free_ char *problem =
		files->n ? certificate_watch_problem(&in->certificate, files->v[0]) : NULL;

	if (!files->n)
		in->certificate = (struct certificate_watch){ 0 };
	if (must_reload)
		log_notice("the server reloads its certificate %s", files->v[0]);
	finding_add(ret->problem, "%s", problem ?: "");
	in->report.certificate_until = in->certificate.expiry.at;
	in->report.certificate = expiry_state(in->certificate.expiry, realtime_ms() / 1000);
	return must_reload;
}
