/* TLS between the instances.  SCRAM with channel binding proves that both ends of the connection know the
 * password, which derives from the key of the cluster.  So any certificate will do, also that of the user. */
#include <arpa/inet.h>
#include <errno.h>
#include <signal.h>
#include <sys/socket.h>

#include "databases/core/settings.h"
#include "databases/engines/postgresql/conf_file.h"
#include "databases/engines/postgresql/peer.h"
#include "databases/engines/postgresql/trial.h"
#include "databases/engines/profile.h"

/* Files in ~/.postgresql are meant for other servers. */
#define ENCRYPTED " sslmode=require sslrootcert=/nonexistent sslcert=/nonexistent"

/* Such a peer may store the password as MD5, which has no channel binding. */
static bool has_foreign_user(const struct instance *in)
{
	return in->peer.follows && !peer_is_cluster(in);
}

const char *pg_tls_options(const struct instance *in, enum tls_state state)
{
	return state != TLS_REQUIRED  ? ""
	       : has_foreign_user(in) ? ENCRYPTED
				      : ENCRYPTED " channel_binding=require";
}

const char *pg_tls_rule_type(const struct instance *in)
{
	return instance_tls(in) == TLS_REQUIRED ? "hostssl" : "host";
}

/* With AUTO the choice of the user stays. */
bool pg_line_ends_tls(const struct instance *in, const char *line)
{
	_cleanup_free_ char *value = conf_line_value(line, "ssl");

	return instance_tls(in) != TLS_OFF && !in->offers_tls && value && settings_is_off(value);
}

/* A program is asked only once. */
static bool is_built_with_tls(const struct instance *in)
{
	static const char *const options[] = { "-D", "/", "--config_file=/dev/null", "--ssl=on", NULL };
	static char *asked;
	static bool answer;
	_cleanup_free_ char *program = pg_program(in, "postgres"), *value = NULL;

	if (!asked || !streq(asked, program)) {
		answer = trial_setting(in, options, "ssl", &value, NULL) == 0;
		free(asked);
		asked = TAKE_PTR(program);
	}
	return answer;
}

bool pg_can_offer_tls(const struct instance *in)
{
	_cleanup_json_ json_t *settings = NULL;

	return instance_settings(in, &settings, NULL) == 0 && !postgresql_profile.tls_obstacle(settings) &&
	       is_built_with_tls(in);
}

/* Neither Settings nor ALTER SYSTEM can turn it off, unless the property is AUTO. */
static bool user_has_tls(const struct instance *in)
{
	_cleanup_free_ char *file = xasprintf("%s/postgresql.conf", in->data_dir);
	_cleanup_free_ char *altered = xasprintf("%s/postgresql.auto.conf", in->data_dir);
	_cleanup_json_ json_t *settings = NULL;

	(void)instance_settings(in, &settings, NULL); /* pg_add_settings() reports a failure */
	AS_USER(in);

	return json_object_get(settings, "ssl") || conf_file_is_on(altered, "ssl") ||
	       conf_file_is_on(file, "ssl");
}

/* While the user has ssl off, the files that the settings name need not exist. */
int pg_add_tls_settings(const struct instance *in, struct buf *text, struct err *err)
{
	if (instance_tls(in) == TLS_OFF || peer_is_cluster(in) || user_has_tls(in))
		return 0;
	buf_puts(text, "ssl = on\nssl_ca_file = ''\nssl_crl_file = ''\nssl_dh_params_file = ''\n");
	return pg_add_own_certificate(in, text, err);
}

int pg_validate_tls(const struct instance *in, struct err *err)
{
	_cleanup_json_ json_t *settings = NULL;

	return instance_settings(in, &settings, err)
		       ?: instance_validate_tls(in, postgresql_profile.tls_obstacle(settings), err);
}

/* The first login may come before the server has reloaded its settings. */
static int check_offer(struct instance *in, struct findings *ret, struct err *err)
{
	struct err why = { 0 };
	int r = pg_try_tls(in, &why);

	if (r == -EINTR)
		return err_set(err, r, "%s", why.text);
	if (r == 0)
		in->report.tls = TLS_OFFERED;
	else if (pg.tls_has_failed)
		finding_add(ret->problem, "a replica could not log in by TLS: %s", why.text);
	pg.tls_has_failed = r < 0;
	return 0;
}

/* A receiver connects anew when its primary_conninfo changes. */
static int check_senders(struct instance *in, struct err *err)
{
	_cleanup_free_ char *sql = xasprintf("select from pg_stat_replication join pg_stat_ssl using (pid)"
					     " where not ssl and usename = $name$%s$name$",
					     pg_replication_user(in));
	_cleanup_rows_ PGresult *rows = NULL;
	int r = pg_ask(in, sql, &rows, err);

	if (pg.remote && pg.remote_node != PEER && !PQsslInUse(pg.remote))
		pg_close(&pg.remote);
	if (r == 0 && !PQntuples(rows))
		in->report.tls = TLS_REQUIRED;
	return r;
}

int pg_maintain_tls(struct instance *in, struct findings *ret, struct err *err)
{
	enum tls_state wanted = instance_tls(in);

	in->report.tls = MIN(in->report.tls, wanted);
	in->report.tls_unchecked = wanted != TLS_OFF && has_foreign_user(in);
	if (in->report.tls == wanted || in->access == ACCESS_OWNER)
		return 0;
	return wanted == TLS_OFFERED ? check_offer(in, ret, err) : check_senders(in, err);
}

/* ---- the certificate of the user ---- */

bool pg_ask_for_tls(int fd)
{
	const uint32_t ssl_request[] = { htonl(8), htonl(1234 << 16 | 5679) };
	char answer;

	return send(fd, ssl_request, sizeof ssl_request, MSG_NOSIGNAL) == sizeof ssl_request &&
	       recv(fd, &answer, 1, 0) == 1 && answer == 'S';
}

int pg_watch_certificate(struct instance *in, struct findings *ret, struct err *err)
{
	enum { CERTIFICATE, KEY, AUTHORITIES };
	static const char sql[] = "select current_setting('ssl_cert_file'), current_setting('ssl_key_file'),"
				  " current_setting('ssl_ca_file'), current_setting('ssl_crl_file')"
				  " where current_setting('ssl')::bool";
	_cleanup_(strlist_done) struct strlist files = { 0 };
	_cleanup_rows_ PGresult *row = NULL;
	int r = pg_recall(in, sql, &row, err);

	if (r < 0)
		return r;
	for (int i = 0; PQntuples(row) && i < PQnfields(row); i++)
		strlist_take(&files, instance_data_path(in, PQgetvalue(row, 0, i)));
	text_printf(pg.ca_file, sizeof pg.ca_file, "%s", files.n ? files.v[AUTHORITIES] : "");
	if (files.n && text_after(files.v[CERTIFICATE], in->run_dir))
		strlist_done(&files);
	if (instance_watch_certificate(in, &files, pg_ask_for_tls, ret))
		(void)kill(in->server, SIGHUP);
	return 0;
}
