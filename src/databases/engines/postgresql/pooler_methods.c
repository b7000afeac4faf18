/* The methods of PARHELION.pooler. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/un.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "base/clock.h"
#include "databases/engines/postgresql/pooler.h"

#define LOOK_MS	     2
#define LISTEN_MS    10000 /* that Start waits for a primary to answer */
#define STOP_MORE_MS 1000  /* after Pause_timeout */

static const struct database pgbouncer_log = { .error_marks = { "FATAL", "ERROR" } };

static int supervisor(struct method *m, struct err *err)
{
	_cleanup_(pgbouncer_done) struct pgbouncer b;

	return pgbouncer_init(&b, m, &pgbouncer_log, err) ?: pooler_supervise(&b, err);
}

static bool has_primary(const struct pgbouncer *b)
{
	_cleanup_shape_ const struct get_resource_reply *role = NULL;

	return !method_bool(b->in.m, "Follows", false) &&
	       ASK_READ("GetResource", ju_pack("{ss}", "resource", method_str(b->in.m, "Role", "")),
			get_resource_reply, &role, NULL) == SCHA_ERR_NOERR &&
	       FIND(role->nodes, state, "ONLINE");
}

/* PgBouncer starts only when a primary has told who may log in.  Another node would not do better without
 * one, so that is no failure. */
static int start(struct method *m, struct err *err)
{
	_cleanup_(pgbouncer_done) struct pgbouncer b;
	int r = pgbouncer_init(&b, m, &pgbouncer_log, err) ?: pgbouncer_find_addresses(&b, err);
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "svc"), *socket = pgbouncer_socket(m);
	int64_t end_ms;

	if (r < 0 || !pgbouncer_program(err))
		return r ?: -ENOENT;
	{
		AS_USER(&b.in);

		(void)unlink(socket);
	}
	end_ms = monotonic_ms() + (has_primary(&b) ? LISTEN_MS : 0);
	r = pmf_start_program(m, tag, "supervisor", err);
	while (r == 0 && access(socket, F_OK) < 0 && monotonic_ms() < end_ms)
		(void)poll(NULL, 0, LOOK_MS);
	return r;
}

static int stop(struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "svc");

	(void)method_load(m, NULL); /* without the properties it is only shorter */
	(void)pmf_stop(tag, POOLER_STOP_SIGNAL, 1000 * (int)method_int(m, "Pause_timeout", 0) + STOP_MORE_MS,
		       NULL);
	return pmf_stop(tag, SIGKILL, -1, err);
}

static int check_certificate(const struct pgbouncer *b, struct err *err)
{
	const char *const files[] = { method_str(b->m, "Tls_cert_file", ""),
				      method_str(b->m, "Tls_key_file", "") };
	AS_USER(&b->in);

	for (size_t i = 0; i < ARRAY_SIZE(files) && (*files[0] || *files[1]); i++)
		if (*files[i] != '/' || strchr(files[i], '\n') || eaccess(files[i], R_OK) < 0)
			return err_set(err, -EINVAL,
				       "Tls_cert_file and Tls_key_file must both be full paths of files that "
				       "the user %s can read",
				       b->in.user);
	if (*files[0] && certificate_has_other_key(files[0], files[1]))
		return err_set(err, -EINVAL,
			       "%s is not the key of the certificate %s, so PgBouncer would not start",
			       files[1], files[0]);
	return 0;
}

/* A check makes the node unfit, so that forecasts do not count on it. */
static int check_expiry(const struct method *m, struct err *err)
{
	const char *path = method_str(m, "Tls_cert_file", "");
	struct certificate certificate = { 0 };
	_cleanup_free_ char *ends = NULL;
	enum expiry_state state;

	(void)certificate_read(path, &certificate); /* PgBouncer says why it cannot use the file */
	state = expiry_state(certificate.expiry, realtime_ms() / 1000);
	ends = expiry_text(certificate.expiry.at, state);
	if (state == EXPIRY_PAST && method_is_check(m))
		return err_set(err, -EKEYEXPIRED, "the certificate %s %s; renew it", path, ends);
	if (state)
		(void)printf("caution: the certificate %s %s; renew it\n", path, ends);
	return 0;
}

static int validate(struct method *m, struct err *err)
{
	_cleanup_(pgbouncer_done) struct pgbouncer b;
	int r = pgbouncer_init(&b, m, &pgbouncer_log, err);
	_cleanup_free_ char *socket = pgbouncer_socket(m);
	const char *ports = method_str(m, "Port_list", "");

	if (r < 0)
		return err_prefix(err, r, "Instances");
	if (!streq(method_str(b.in.m, "Pooler", ""), m->rs))
		return err_set(err, -EINVAL, "Instances must name a PostgreSQL whose property Pooler is %s",
			       m->rs);
	if (strchr(ports, ',') || !strstr(ports, "/tcp"))
		return err_set(err, -EINVAL, "Port_list must be one TCP port");
	if (strtol(ports, NULL, 10) == b.in.port)
		return err_set(
			err, -EINVAL,
			"the servers use port %d on all addresses; give them or the pooler another one",
			b.in.port);
	if (strlen(socket) >= sizeof((struct sockaddr_un *)NULL)->sun_path)
		return err_set(err, -ENAMETOOLONG,
			       "the name is too long for the path of a socket; shorten it");
	r = pgbouncer_find_version(&b, err);
	if (*pgbouncer_defect(&b))
		(void)printf("caution: %s\n", pgbouncer_defect(&b));
	return r ?: check_certificate(&b, err) ?: check_expiry(m, err);
}

int pooler_main(int argc, char **argv)
{
	static const struct method_row methods[] = {
		{ "pooler_start", start },
		{ "pooler_stop", stop },
		{ "pooler_validate", validate },
		{ "pooler_supervisor", supervisor },
	};

	return method_main(argc, argv, methods, ARRAY_SIZE(methods));
}
