/* libhads: the library of the 2.x API.  A handle keeps everything that it has returned until it is closed. */
#include <hads.h>
#include <syslog.h>

#include "api/hads/hads.h"
#include "api/lib/ask.h"

#define MAGIC 0x68616473u       /* "hads"; a closed handle has 0 */

struct ha_handle {
	unsigned    magic;
	struct hads hads;               /* at ha_open() */
	ha_config_t config;
	void      **kept;               /* memory of the handle */
	size_t      kept_count;
};

static void *keep(struct ha_handle *h, void *memory)
{
	h->kept = xrealloc(h->kept, (h->kept_count + 1) * sizeof *h->kept);
	return h->kept[h->kept_count++] = memory;
}

static char *text(struct ha_handle *h, const char *s) { return keep(h, xstrdup(s)); }
static void *list(struct ha_handle *h, size_t n) { return keep(h, xcalloc(n + 1, sizeof(void *))); }

static char **texts(struct ha_handle *h, const struct strlist *values)
{
	char **all = list(h, values->n);

	for (size_t i = 0; i < values->n; i++)
		all[i] = text(h, values->v[i]);
	return all;
}

/* ---- the configuration ---- */

static ha_physical_host_t *find_node(const ha_config_t *config, const char *name)
{
	for (size_t i = 0; config->physical_hosts[i]; i++)
		if (name && streq(config->physical_hosts[i]->neth.node_name, name))
			return config->physical_hosts[i];
	return NULL;
}

/* "node1:priv0" -> "node1-priv0" */
static void add_links(const struct status_reply *status, const char *node, struct strlist *ret)
{
	size_t n = strlen(node);

	FOR_ALL(path, status->paths)
		for (size_t k = 0; k < 2; k++) {
			const char *end = k ? path->b : path->a;
			_cleanup_free_ char *link = strncmp(end, node, n) == 0 && end[n] == ':' ? xasprintf("%s-%s", node, end + n + 1) : NULL;

			if (link && !strlist_has(ret, link))
				strlist_add(ret, link);
		}
}

static ha_physical_host_t *make_node(struct ha_handle *h, const char *name)
{
	ha_physical_host_t *node = keep(h, xcalloc(1, sizeof *node));
	_cleanup_(strlist_done) struct strlist names = { 0 }, links = { 0 };

	strlist_add(&names, name);
	add_links(h->hads.status, name, &links);
	*node = (ha_physical_host_t) { .neth = { text(h, name), texts(h, &names) }, .private_links = texts(h, &links) };
	return node;
}

static ha_logical_host_t *make_host(struct ha_handle *h, const struct logical_host *from)
{
	ha_logical_host_t *host = keep(h, xcalloc(1, sizeof *host));

	*host = (ha_logical_host_t) { .neth = { text(h, from->name), texts(h, &from->names) }, .physical_hosts = list(h, from->nodes.n),
				      .pathprefix = text(h, from->prefix), .vfstab_file = keep(h, hads_vfstab(from->name)) };
	for (size_t i = 0; i < from->nodes.n; i++)
		host->physical_hosts[i] = find_node(&h->config, from->nodes.v[i]);
	return host;
}

static void make_config(struct ha_handle *h)
{
	h->config.cluster_name = text(h, h->hads.cluster);
	h->config.physical_hosts = list(h, h->hads.nodes.n);
	for (size_t i = 0; i < h->hads.nodes.n; i++)
		h->config.physical_hosts[i] = make_node(h, h->hads.nodes.v[i]);
	h->config.logical_hosts = list(h, h->hads.host_count);
	for (size_t i = 0; i < h->hads.host_count; i++)
		h->config.logical_hosts[i] = make_host(h, &h->hads.hosts[i]);
	h->config.this_host = find_node(&h->config, h->hads.self);
}

/* ---- calls ---- */

static ha_error_t read_cluster(struct hads *ret)
{
	json_t *config = NULL, *status = NULL;
	scha_err_t e = ask_cluster(ASK_CLUSTER("Config"), NULL, ASK_TIMEOUT_MS, &config, NULL);

	if (e == SCHA_ERR_NOERR)
		e = ask_unparked(ASK_CLUSTER("Status"), NULL, &status, NULL);
	if (e != SCHA_ERR_NOERR) {
		json_decref(config);
		return e == SCHA_ERR_TIMEOUT ? HA_ETIMEDOUT : e == SCHA_ERR_ACCESS ? HA_EACCES : HA_ENOCLUSTER;
	}
	hads_read(config, status, ret);
	if (ret->member)
		return HA_OK;
	hads_done(ret);
	return HA_ENOCLUSTER;
}

static bool is_open(const struct ha_handle *h) { return h && h->magic == MAGIC; }

ha_error_t ha_open(ha_handle_t *handlep)
{
	struct ha_handle *h;
	struct hads hads;
	ha_error_t e;

	if (!handlep)
		return HA_EINVAL;
	e = read_cluster(&hads);
	if (e != HA_OK)
		return e;
	h = xcalloc(1, sizeof *h);
	h->magic = MAGIC;
	h->hads = hads;
	make_config(h);
	*handlep = h;
	return HA_OK;
}

ha_error_t ha_close(ha_handle_t handle)
{
	if (!is_open(handle))
		return HA_EHANDLE;
	handle->magic = 0;
	for (size_t i = 0; i < handle->kept_count; i++)
		free(handle->kept[i]);
	free(handle->kept);
	hads_done(&handle->hads);
	free(handle);
	return HA_OK;
}

ha_error_t ha_getconfig(ha_handle_t handle, ha_config_t **config)
{
	if (!is_open(handle))
		return HA_EHANDLE;
	if (!config)
		return HA_EINVAL;
	*config = &handle->config;
	return HA_OK;
}

static ha_logical_host_t *find_host(const ha_config_t *config, const char *name)
{
	for (size_t i = 0; config->logical_hosts[i]; i++)
		if (streq(config->logical_hosts[i]->neth.node_name, name))
			return config->logical_hosts[i];
	return NULL;
}

enum which { ALL, MASTERED, OTHERS };

static ha_error_t get_state(ha_handle_t handle, ha_lhost_dyn_t **lhosts[], enum which which)
{
	ha_lhost_dyn_t **all;
	struct hads now;
	ha_error_t e;
	size_t n = 0;

	if (!is_open(handle))
		return HA_EHANDLE;
	if (!lhosts)
		return HA_EINVAL;
	e = read_cluster(&now);
	if (e != HA_OK)
		return e;
	all = list(handle, now.host_count);
	for (size_t i = 0; i < now.host_count && e == HA_OK; i++) {
		const struct logical_host *from = &now.hosts[i];
		bool here = from->master && streq(from->master, now.self);
		ha_lhost_dyn_t *one;

		if (which != ALL && here != (which == MASTERED))
			continue;
		one = keep(handle, xcalloc(1, sizeof *one));
		*one = (ha_lhost_dyn_t) { find_host(&handle->config, from->name), find_node(&handle->config, from->master),
					  from->maintenance ? B_TRUE : B_FALSE };
		all[n++] = one;
		e = one->lhost ? HA_OK : HA_ERECONF;
	}
	if (now.host_count != handle->hads.host_count)
		e = HA_ERECONF;
	hads_done(&now);
	if (e == HA_OK)
		*lhosts = all;
	return e;
}

ha_error_t ha_getcurstate(ha_handle_t handle, ha_lhost_dyn_t **lhosts[])    { return get_state(handle, lhosts, ALL); }
ha_error_t ha_getmastered(ha_handle_t handle, ha_lhost_dyn_t **lhosts[])    { return get_state(handle, lhosts, MASTERED); }
ha_error_t ha_getnotmastered(ha_handle_t handle, ha_lhost_dyn_t **lhosts[]) { return get_state(handle, lhosts, OTHERS); }

ha_error_t ha_getonoff(ha_handle_t handle, char *service_name, boolean_t *ison)
{
	const struct data_service *service;
	struct hads now;
	ha_error_t e;

	if (!is_open(handle))
		return HA_EHANDLE;
	if (!service_name || !ison)
		return HA_EINVAL;
	*ison = B_FALSE;
	e = read_cluster(&now);
	if (e != HA_OK)
		return e;
	service = hads_service(&now, service_name);
	if (service && service->on)
		*ison = B_TRUE;
	e = service ? HA_OK : HA_ENOENT;
	hads_done(&now);
	return e;
}

ha_error_t ha_getlogfacility(ha_handle_t handle, int *facility)
{
	if (!is_open(handle))
		return HA_EHANDLE;
	if (!facility)
		return HA_EINVAL;
	*facility = LOG_DAEMON;
	return HA_OK;
}

const char *ha_strerror(ha_error_t error)
{
	static const char *const names[] = {
		[HA_OK] = "no error", [HA_ENOMEM] = "no memory", [HA_EHANDLE] = "the handle is not open", [HA_EINVAL] = "an argument is missing",
		[HA_ENOENT] = "there is no such service", [HA_ENOCLUSTER] = "this node is not a member of a cluster",
		[HA_ERECONF] = "the configuration has changed", [HA_ECONFIG] = "the configuration cannot be read", [HA_EACCES] = "permission denied",
		[HA_ETIMEDOUT] = "the cluster daemon did not answer in time", [HA_EINTERNAL] = "internal error",
	};

	return (unsigned)error < ARRAY_SIZE(names) ? names[error] : "unknown error";
}
