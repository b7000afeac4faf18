/* TLS between the instances.  A replica always shows the certificate of its node, which the accounts require.
 * A server has only one certificate: that of the user, or else that of its node.  A replica checks it, unless
 * the keeper there has published that it fails the check. */
#include <errno.h>
#include <stdio.h>
#include <sys/socket.h>

#include "base/file.h"
#include "databases/core/settings.h"
#include "databases/engines/mariadb/certificates.h"
#include "databases/engines/mariadb/maria.h"
#include "databases/engines/profile.h"

#define AUTHORITIES	"authorities.pem" /* that of the cluster, and those of ssl_ca */
#define OWN		"node.pem"
#define AUTHORITIES_MAX (4 << 20)

/* ---- the files ---- */

static struct {
	char secret[DERIVED_BYTES], *host, *detour; /* the certificates were made with these */
	char *authority, *own;
} made;

static int make_certificates(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *host = instance_common_host(in, in->self);
	_cleanup_free_ char *detour = instance_detour(in, in->self) ?: xstrdup("");

	if (made.own && streq(made.secret, in->secret) && streq(made.host, host) &&
	    streq(made.detour, detour))
		return 0;
	free(TAKE_PTR(made.authority));
	free(TAKE_PTR(made.own));
	free(made.host);
	free(made.detour);
	made.host = TAKE_PTR(host);
	made.detour = TAKE_PTR(detour);
	memcpy(made.secret, in->secret, sizeof made.secret);
	return certificates_derive(in, made.host, made.detour, &made.authority, &made.own, err);
}

static int read_user_authorities(const struct instance *in, char **ret, struct err *err)
{
	_cleanup_json_ json_t *settings = NULL;
	int r = maria_settings(in, &settings, err);
	const char *name = ju_str(settings, "ssl_ca", "");
	_cleanup_free_ char *path = instance_data_path(in, name);
	size_t len;
	AS_USER(in);

	if (r == 0 && *name && file_read(path, AUTHORITIES_MAX, ret, &len, NULL) < 0)
		return err_set(err, -EACCES,
			       "ssl_ca names %s; let the user %s read it, without a supplementary group",
			       path, in->user);
	return r;
}

static int write_files(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *theirs = NULL, *all = NULL;
	int r = make_certificates(in, err) ?: read_user_authorities(in, &theirs, err);

	if (r < 0)
		return r;
	all = xasprintf("%s%s", made.authority, theirs ?: "");
	r = instance_write(in, AUTHORITIES, all, err);
	if (r < 0)
		return r;
	maria.tls.must_reload |= r > 0;
	r = instance_write(in, OWN, made.own, err);
	maria.tls.must_reload |= r > 0;
	return MIN(r, 0);
}

/* ---- as a client ---- */

enum transport maria_transport_to(const struct instance *in, uint32_t node)
{
	if (!node || instance_tls(in) != TLS_REQUIRED)
		return TRANSPORT_PLAIN;
	return instance_report_of(in, node).tls_unchecked ? TRANSPORT_UNCHECKED : TRANSPORT_CHECKED;
}

/* A certificate does not name the pairwise addresses of its node. */
char *maria_host(const struct instance *in, uint32_t node, enum transport transport)
{
	return transport == TRANSPORT_PLAIN ? instance_host(in, node) : instance_common_host(in, node);
}

int maria_set_transport(const struct instance *in, MYSQL *conn, enum transport transport, struct err *err)
{
	_cleanup_free_ char *own = xasprintf("%s/" OWN, in->run_dir);
	_cleanup_free_ char *authorities = xasprintf("%s/" AUTHORITIES, in->run_dir);
	my_bool checks = (my_bool)(transport == TRANSPORT_CHECKED);

	if (transport == TRANSPORT_PLAIN)
		return 0;
	(void)mysql_ssl_set(conn, own, own, checks ? authorities : NULL, NULL, NULL);
	(void)mysql_options(conn, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &checks);
	return write_files(in, err);
}

/* From 11.4 on, clients check the certificate by default, and so refuse a server with ssl=off. */
char *maria_transport_sql(const struct instance *in, enum transport transport)
{
	bool checks = transport == TRANSPORT_CHECKED;
	bool had_tls = maria.transport != TRANSPORT_PLAIN; /* RESET SLAVE keeps master_ssl */

	if (transport == TRANSPORT_PLAIN)
		return xasprintf(", master_ssl_verify_server_cert = 0%s", had_tls ? ", master_ssl = 0" : "");
	return xasprintf(", master_ssl = 1, master_ssl_cert = '%s/" OWN "', master_ssl_key = '%s/" OWN "',"
			 " master_ssl_ca = '%s%s', master_ssl_verify_server_cert = %d",
			 in->run_dir, in->run_dir, checks ? in->run_dir : "", checks ? "/" AUTHORITIES : "",
			 checks);
}

char *maria_transport_lines(const struct instance *in, enum transport transport)
{
	struct buf text = { 0 };

	buf_printf(&text, "ssl-verify-server-cert=%d\n", transport == TRANSPORT_CHECKED);
	if (transport != TRANSPORT_PLAIN)
		buf_printf(&text, "ssl-cert=%1$s/" OWN "\nssl-key=%1$s/" OWN "\n", in->run_dir);
	if (transport == TRANSPORT_CHECKED)
		buf_printf(&text, "ssl-ca=%s/" AUTHORITIES "\n", in->run_dir);
	return buf_take(&text);
}

/* ---- as a server ---- */

const char *maria_required_issuer(const struct instance *in)
{
	return instance_tls(in) == TLS_REQUIRED ? "/CN=" AUTHORITY_NAME : "";
}

bool maria_can_offer_tls(const struct instance *in)
{
	_cleanup_json_ json_t *settings = NULL;
	_cleanup_free_ char *authorities = NULL;

	return maria_settings(in, &settings, NULL) == 0 && !mariadb_profile.tls_obstacle(settings) &&
	       read_user_authorities(in, &authorities, NULL) == 0;
}

/* In the type of release 0.5.0 the default is OFF.  It becomes AUTO at the upgrade commit, which must not
 * need a restart of the server. */
static bool starts_with_tls(const struct instance *in)
{
	return instance_tls(in) != TLS_OFF ||
	       (instance_is_unset(in, "Replication_tls") && maria_can_offer_tls(in));
}

int maria_add_tls_settings(struct instance *in, struct strlist *argv, struct err *err)
{
	_cleanup_json_ json_t *settings = NULL;
	int r;

	maria.tls.is_on = starts_with_tls(in);
	if (!maria.tls.is_on)
		return 0;
	r = write_files(in, err) ?: maria_settings(in, &settings, err);
	maria.tls.must_reload = false;
	maria.tls.is_users = *ju_str(settings, "ssl_cert", "") || *ju_str(settings, "ssl_key", "");
	strlist_take(argv, xasprintf("--ssl_ca=%s/" AUTHORITIES, in->run_dir));
	if (!maria.tls.is_users) {
		strlist_take(argv, xasprintf("--ssl_cert=%s/" OWN, in->run_dir));
		strlist_take(argv, xasprintf("--ssl_key=%s/" OWN, in->run_dir));
		in->report.tls_unchecked = false;
	}
	return r;
}

/* A login that the server refuses has passed the handshake. */
static int try_transport(struct instance *in, enum transport transport, struct err *err)
{
	int r = maria_try_login(in, transport, err);

	return r == -EREMOTEIO ? 0 : r;
}

static int try_own_server(struct instance *in, struct err *err)
{
	int r = try_transport(in, TRANSPORT_CHECKED, err);
	bool fails_check = r == -EIO && maria.tls.is_users;

	if (fails_check)
		r = try_transport(in, TRANSPORT_UNCHECKED, err);
	maria.tls.is_tried = r == 0;
	if (r == 0)
		in->report.tls_unchecked = fails_check;
	return r;
}

static int reload_if_needed(struct instance *in, struct err *err)
{
	int r;

	if (!maria.tls.must_reload)
		return 0;
	r = maria_change(in, "flush local ssl", err);
	maria.tls.must_reload = r < 0 && r != -EREMOTEIO; /* files that it refuses must change first */
	maria.tls.is_tried = false;
	return r;
}

static int keep_offering(struct instance *in, struct err *err)
{
	int r = write_files(in, err) ?: reload_if_needed(in, err);

	return r < 0 || maria.tls.is_tried || in->access == ACCESS_OWNER ? r : try_own_server(in, err);
}

/* After the greeting: a packet of 32 bytes with the number 1, and the capabilities in its first bytes. */
static bool ask_for_tls(int fd)
{
	const uint8_t ssl_request[36] = { 32, 0, 0, 1, CLIENT_MYSQL, (CLIENT_PROTOCOL_41 | CLIENT_SSL) >> 8 };
	char greeting[512];

	return recv(fd, greeting, sizeof greeting, 0) > 0 &&
	       send(fd, ssl_request, sizeof ssl_request, MSG_NOSIGNAL) == sizeof ssl_request;
}

/* The settings may name other files than the server has until its restart. */
void maria_watch_certificate(struct instance *in, struct findings *ret)
{
	static const char sql[] = "select ifnull(@@ssl_cert, @@ssl_key), @@ssl_key, @@ssl_ca, @@ssl_crl"
				  " from dual where @@have_ssl = 'YES'";
	_cleanup_(strlist_done) struct strlist files = { 0 };
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	MYSQL_ROW row;

	if (maria_ask(in, sql, &rows, NULL) < 0)
		return;
	row = mysql_fetch_row(rows);
	if (row && row[0] && !text_after(row[0], in->run_dir))
		for (unsigned i = 0; i < mysql_num_fields(rows); i++)
			strlist_take(&files, instance_data_path(in, row[i] ?: ""));
	maria.tls.must_reload |= instance_watch_certificate(in, &files, ask_for_tls, ret);
	if (files.n)
		(void)reload_if_needed(in, NULL); /* the next look sees which one it presents */
}

void maria_maintain_tls(struct instance *in, struct findings *ret)
{
	enum tls_state wanted = instance_tls(in);
	struct err why = { 0 };
	bool is_complete = !maria.damaged_ms && (!maria.receives || maria.transport != TRANSPORT_PLAIN);
	int r;

	if (wanted == TLS_OFF || !maria.tls.is_on) {
		in->report.tls = wanted == TLS_OFF ? TLS_OFF : TLS_NEEDS_RESTART;
		return;
	}
	r = keep_offering(in, &why);
	if (r < 0 && r != -EINTR && r != -EBUSY)
		finding_add(ret->problem, "a replica could not log in by TLS: %s", why.text);
	if (wanted == TLS_REQUIRED && maria.remote && !mysql_get_ssl_cipher(maria.remote))
		maria_close(&maria.remote);
	if (maria.tls.is_tried && in->report.tls != wanted)
		in->report.tls = is_complete ? wanted : TLS_OFFERED;
}

/* ---- Validate ---- */

static bool cuts_off_replicas(const char *settings_text, const char *tls)
{
	_cleanup_json_ json_t *settings = NULL;

	(void)settings_parse(settings_text, &settings, NULL); /* another check reports that */
	return tls_state_of_property(tls) != TLS_REQUIRED &&
	       !settings_is_off(ju_str(settings, "require_secure_transport",
				       ju_str(settings, "require-secure-transport", "OFF")));
}

/* A database that has this fault already must stay manageable, and so must its export. */
static int check_secure_transport(const struct instance *in, struct err *err)
{
	static const char why[] = "require_secure_transport cuts off the replicas unless Replication_tls is "
				  "REQUIRED; leave it out until cluster database encrypt-replication has run";
	const struct method *m = in->m;

	if (!cuts_off_replicas(method_str(m, "Settings", ""), method_str(m, "Replication_tls", "")))
		return 0;
	if (m->update ? !cuts_off_replicas(method_old(m, "Settings"), method_old(m, "Replication_tls"))
		      : *method_str(m, "First_node", ""))
		return err_set(err, -EINVAL, "%s", why);
	(void)printf("caution: %s\n", why);
	return 0;
}

int maria_validate_tls(const struct instance *in, struct err *err)
{
	_cleanup_json_ json_t *settings = NULL;
	_cleanup_free_ char *authorities = NULL;
	int r = maria_settings(in, &settings, err) ?: check_secure_transport(in, err);

	if (r == 0 && instance_tls(in) != TLS_OFF && *ju_str(settings, "ssl_ca", "") == '/')
		r = read_user_authorities(in, &authorities, err);
	return r ?: instance_validate_tls(in, mariadb_profile.tls_obstacle(settings), err);
}
