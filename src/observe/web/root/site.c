#include "observe/web/root/site.h"

#include <errno.h>
#include <fcntl.h>
#include <uv.h>

#include "base/cluster_keys.h"
#include "base/file.h"
#include "base/infrastructure.h"
#include "base/paths.h"
#include "base/secret.h"
#include "core/ccr/ccr.h"
#include "observe/web/host.h"
#include "observe/web/root/certificate.h"
#include "observe/web/root/token.h"
#include "observe/web/web.h"

#define DERIVED_TOKEN WEB_TOKEN ".derived"    /* the last token that came from the key of the cluster */
#define DEFAULT_PORT 3000       /* that of SunPlex Manager */

static int read_text(const char *path, char **ret, struct err *err)
{
	size_t length;

	return file_read(path, CCR_TABLE_BYTES_MAX, ret, &length, err);
}

/* ---- settings ---- */

static int merge_settings(json_t *settings, const json_t *changes, struct err *err)
{
	const char *name;
	json_t *value;

	json_object_foreach((json_t *)changes, name, value) {
		const json_t *old = json_object_get(settings, name);

		if (!old || json_typeof(old) != json_typeof(value))
			return err_set(err, -EINVAL, "the setting \"%s\" is unknown or has the wrong type; see webd(1m)", name);
	}
	if (changes)
		json_object_update_recursive(settings, (json_t *)changes);
	return 0;
}

static int merge_stored(json_t *settings, struct err *err)
{
	_cleanup_json_ json_t *stored = NULL;
	_cleanup_free_ char *text = NULL;
	json_error_t where;
	int r = file_read_text(WEB_SETTINGS, CCR_TABLE_BYTES_MAX, &text, err);

	if (r < 0)
		return r == -ENOENT ? 0 : r;
	stored = json_loads(text, 0, &where);
	if (!stored)
		r = err_set(err, -EINVAL, "it is not a JSON object: line %d: %s", where.line, where.text);
	else
		r = json_is_object(stored) ? merge_settings(settings, stored, err) : err_set(err, -EINVAL, "it is not a JSON object");
	return r < 0 ? err_prefix(err, r, "repair or remove " WEB_SETTINGS) : 0;
}

static int read_settings(struct site *site, const json_t *changes, struct err *err)
{
	_cleanup_json_ json_t *all = ju_pack("{ss,si,s{},ss,ss}", "listen", "loopback", "port", DEFAULT_PORT, "urls", "certificate", "", "key", "");
	int r = merge_stored(all, err) ?: merge_settings(all, changes, err);

	site->settings = manager_settings_read(all);
	return r;
}

static int listen_address(const struct manager_settings *settings, struct sockaddr_storage *ret, struct err *err)
{
	_cleanup_close_ int ipv6 = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
	const char *address = settings->listen;
	int64_t port = settings->port;

	if (streq(address, "loopback"))
		address = "127.0.0.1";
	else if (streq(address, "all"))
		address = ipv6 >= 0 ? "::" : "0.0.0.0";
	if (port < 1 || port > UINT16_MAX)
		return err_set(err, -EINVAL, "the port must be a number from 1 to %d", UINT16_MAX);
	if (uv_ip4_addr(address, (int)port, (struct sockaddr_in *)ret) < 0 && uv_ip6_addr(address, (int)port, (struct sockaddr_in6 *)ret) < 0)
		return err_set(err, -EINVAL, "cannot listen on \"%s\": give loopback, all, or an IP address of this node", address);
	return 0;
}

int site_listen(const struct site *site, struct err *err)
{
	struct sockaddr_storage address = { 0 };
	_cleanup_close_ int fd = -1;
	int r = listen_address(site->settings, &address, err);

	if (r < 0)
		return r;
	fd = socket(address.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int) { 1 }, sizeof(int)) < 0 ||
	    (address.ss_family == AF_INET6 && setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &(int) { 0 }, sizeof(int)) < 0) ||
	    bind(fd, (struct sockaddr *)&address, sizeof address) < 0 || listen(fd, SOMAXCONN) < 0)
		return err_set(err, -errno, "cannot listen on %s, port %d: %s; choose another one with cluster manager --%s",
			       site->settings->listen, (int)site->settings->port, strerror(errno), errno == EADDRINUSE ? "port" : "listen");
	return TAKE_FD(fd);
}

/* ---- nodes ---- */

static int read_cluster(json_t **ret_table, int *ret_self, struct err *err)
{
	_cleanup_free_ char *id = NULL, *text = NULL;
	uint64_t generation;
	int r = read_text("/etc/cluster/nodeid", &id, err) ?:
		read_text(PATH_CCR "/infrastructure", &text, err) ?:
		ccr_parse(text, strlen(text), &generation, ret_table, err);

	if (r < 0)
		return err_prefix(err, r, "the nodes of the cluster are not known");
	id[strcspn(id, "\n")] = '\0';
	return number_parse(id, 1, INT32_MAX, ret_self) < 0 ? err_set(err, -EINVAL, "/etc/cluster/nodeid does not contain a number") : 0;
}

static int name_nodes(struct site *site, const json_t *new_urls, struct err *err)
{
	_cleanup_json_ json_t *table = NULL, *names = json_object(), *peers = json_array();
	int self = 0, r = read_cluster(&table, &self, err);
	const char *node;
	json_t *value;

	if (r < 0)
		return r;
	json_object_foreach((json_t *)new_urls, node, value)
		if (!infra_find_node(table, node))
			return err_set(err, -EINVAL, "there is no node %s; clnode list shows the nodes", node);
	ju_set_str(names, "cluster", infra_cluster(table, CLUSTER_NAME));
	json_object_set(names, "peers", peers);
	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id)) {
		const char *name = infra_node(table, id, NODE_NAME), *given = ju_str(site->settings->urls, name, "");
		_cleanup_free_ char *url = *given ? xstrdup(given) : xasprintf(HTTPS "%s:%d", name, (int)site->settings->port);
		_cleanup_free_ char *host = host_of_url(url);

		if (!host)
			return err_set(err, -EINVAL, "\"%s\" is not a valid URL for %s: write https://HOST:PORT, without a path", url, name);
		value = ju_pack("{ss,ss}", "node", name, "url", url);
		if (id == (unsigned)self)
			json_object_update_new(names, value);
		else
			ju_push(peers, value);
	}
	site->names = web_names_read(names);
	return site->names->has.node ? 0 : err_set(err, -ENOENT, "this machine was removed from the cluster");
}

/* ---- certificates ---- */

/* The hosts of this node and of that many of its peers.  They are sorted, so that all nodes make the same authority. */
static void list_hosts(const struct web_names *names, size_t peers, struct strlist *ret)
{
	_cleanup_json_ json_t *hosts = ju_pack("{sn,sn,sn}", "localhost", "127.0.0.1", "::1");
	_cleanup_free_ const char **sorted = NULL;

	for (size_t i = 0; i <= peers; i++) {
		_cleanup_free_ char *host = host_of_url(i < peers ? names->peers.v[i]->url : names->url);

		ju_set_new(hosts, host, json_null());
	}
	sorted = ju_keys(hosts);
	for (const char **host = sorted; *host; host++)
		strlist_add(ret, *host);
}

static int make_certificate(struct site *site, struct err *err)
{
	_cleanup_(strlist_done) struct strlist own = { 0 }, all = { 0 };
	int r;

	list_hosts(site->names, 0, &own);
	list_hosts(site->names, site->names->peers.n, &all);
	r = certificate_authority(&site->key, &all, &site->authority, err);
	if (r < 0)
		return r;
	if (read_text(WEB_NODE_PEM, &site->pem, NULL) == 0 && certificate_is_current(site->pem, site->authority, &own))
		return 0;
	free(TAKE_PTR(site->pem));
	return certificate_issue(&site->key, site->authority, &own, &site->pem, err);
}

static int read_given_certificate(struct site *site, struct err *err)
{
	const char *chain_path = site->settings->certificate, *key_path = site->settings->key;
	_cleanup_close_ int fd = open(key_path, O_PATH | O_CLOEXEC);
	_cleanup_free_ char *chain = NULL, *key = NULL;
	int r;

	if (*chain_path != '/' || *key_path != '/')
		return err_set(err, -EINVAL, "give the full paths of the certificate and the key");
	r = read_text(chain_path, &chain, err) ?: read_text(key_path, &key, err) ?: secret_file_check(fd, key_path, err);
	if (r < 0)
		return r;
	site->pem = streq(key, chain) ? TAKE_PTR(key) : xasprintf("%s\n%s", chain, key);
	r = certificate_check_pair(site->pem, err);
	return r < 0 ? err_prefix(err, r, "%s and %s", chain_path, key_path) : 0;
}

/* ---- the site ---- */

int site_load(const struct manager_settings *changes, struct site *ret, struct err *err)
{
	struct sockaddr_storage address;
	int r;

	*ret = (struct site) { 0 };
	r = read_settings(ret, changes->json, err) ?:
	    listen_address(ret->settings, &address, err) ?:
	    name_nodes(ret, changes->urls, err) ?:
	    pmf_key_read(&ret->key, err);
	if (r < 0)
		return r;
	return *ret->settings->certificate ? read_given_certificate(ret, err) : make_certificate(ret, err);
}

static int update_file(const char *path, const char *text, mode_t mode, struct err *err)
{
	_cleanup_free_ char *old = NULL;

	if (read_text(path, &old, NULL) == 0 && streq(old, text))
		return 0;
	return file_write(path, text, strlen(text), mode, true, err);
}

/* The token follows the key, unless the administrator has written another one. */
static int save_token(const struct site *site, struct err *err)
{
	_cleanup_free_ char *token = xasprintf("%s\n", token_derive(&site->key, "metrics", "").text), *present = NULL, *derived = NULL;
	bool follows = access(WEB_TOKEN, F_OK) < 0 ||
		       (read_text(WEB_TOKEN, &present, NULL) == 0 && read_text(DERIVED_TOKEN, &derived, NULL) == 0 && streq(present, derived));

	return (follows ? update_file(WEB_TOKEN, token, 0600, err) : 0) ?: update_file(DERIVED_TOKEN, token, 0600, err);
}

int site_save_secrets(const struct site *site, struct err *err)
{
	int r = save_token(site, err);

	if (r < 0 || !site->authority)
		return r;
	return update_file(WEB_AUTHORITY, site->authority, 0644, err) ?: update_file(WEB_NODE_PEM, site->pem, 0600, err);
}

int site_save_settings(const struct site *site, struct err *err)
{
	_cleanup_free_ char *json = json_dumps(site->settings->json, JSON_INDENT(2)), *text = xasprintf("%s\n", json);

	return update_file(WEB_SETTINGS, text, 0644, err);
}

bool site_equal(const struct site *a, const struct site *b)
{
	return json_equal(a->settings->json, b->settings->json) && json_equal(a->names->json, b->names->json) && streq(a->pem, b->pem) &&
	       key_equal(&a->key, &b->key);
}

void site_done(struct site *site)
{
	shape_free(site->settings);
	shape_free(site->names);
	free(site->pem);
	free(site->authority);
	*site = (struct site) { 0 };
}
