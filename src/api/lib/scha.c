/* Handles and the get functions.
 *
 * A handle caches the last answer of the daemon.  A get within SEQ_TRUST_MS uses this cache, so an agent that opens a handle and reads
 * twenty values sends one request.  Later gets, and gets of dynamic values, send a new request, and also detect a change of the
 * configuration. */
#include <pthread.h>
#include <stdarg.h>

#include "base/clock.h"
#include "base/reason.h"
#include "api/lib/ask.h"
#include "api/lib/optag.h"
#include <scha.h>

#define SEQ_TRUST_MS 5

struct handle {
	enum optag_object object;
	struct handle    *next;         /* in the list handles.first; protected by handles.lock */
	unsigned          refs;         /* one for the list, and one for each running call; protected by handles.lock */
	pthread_mutex_t   lock;         /* protects everything below */
	json_t           *params;       /* parameters of the request */
	struct optag_replies replies;   /* the type of a resource is read when a tag of the type is needed */
	int64_t           seq, type_seq, asked_ms, type_asked_ms;
	bool              changed;      /* the object has changed since open */
	struct result    *results;
};

/* All open handles of the process.  Each handle from an agent is looked up here, so that a closed or invalid one causes SCHA_ERR_HANDLE, not a
 * crash. */
static struct {
	pthread_mutex_t lock;
	struct handle  *first;
} handles = { .lock = PTHREAD_MUTEX_INITIALIZER };

static const char *const questions[OPTAG_OBJECT_COUNT] = {
	[OPTAG_CLUSTER] = ASK_CLUSTER("GetCluster"), [OPTAG_RESOURCE] = ASK_CLUSTER("GetResource"),
	[OPTAG_GROUP] = ASK_CLUSTER("GetGroup"),     [OPTAG_TYPE] = ASK_CLUSTER("GetType"),
};

static void handle_free(struct handle *h)
{
	json_decref(h->params);
	optag_replies_done(&h->replies);
	results_free(h->results);
	(void)pthread_mutex_destroy(&h->lock);  /* cannot be locked: the last reference is gone */
	free(h);
}

static void handle_unref(struct handle *h)
{
	bool last;

	pthread_mutex_lock(&handles.lock);
	last = --h->refs == 0;
	pthread_mutex_unlock(&handles.lock);
	if (last)
		handle_free(h);
}

/* Finds an open handle and adds a reference.  NULL: there is no such open handle for this kind of object. */
static struct handle *handle_ref(const void *handle, enum optag_object object)
{
	struct handle *h;

	pthread_mutex_lock(&handles.lock);
	for (h = handles.first; h; h = h->next)
		if (h == handle)
			break;
	if (h && h->object != object)
		h = NULL;
	if (h)
		h->refs++;
	pthread_mutex_unlock(&handles.lock);
	return h;
}

static int64_t seq_of(const struct optag_replies *r)
{
	return r->cluster ? r->cluster->seq : r->resource ? r->resource->seq : r->group ? r->group->seq : r->type->seq;
}

static int64_t type_seq_of(const struct optag_replies *r) { return r->resource ? r->resource->type_seq : 0; }

/* Each new answer is compared with the version at open, so that no value comes from a changed object unnoticed. */
static scha_err_t handle_ask(struct handle *h, bool for_state)
{
	_cleanup_json_ json_t *reply = NULL;
	scha_err_t e = for_state ? ask_unparked(questions[h->object], json_incref(h->params), &reply, NULL)
				 : ask_cluster(questions[h->object], json_incref(h->params), ASK_TIMEOUT_MS, &reply, NULL);

	if (e != SCHA_ERR_NOERR)
		return e;
	optag_replies_set(&h->replies, h->object, reply);
	h->asked_ms = monotonic_ms();
	if (seq_of(&h->replies) != h->seq || type_seq_of(&h->replies) != h->type_seq)
		h->changed = true;
	return SCHA_ERR_NOERR;
}

/* Reads the type of a resource.  The type may have been changed or registered again since the last answer. */
static scha_err_t handle_ask_type(struct handle *h, bool dynamic)
{
	_cleanup_json_ json_t *reply = NULL;
	scha_err_t e;

	if (h->replies.type && !dynamic && monotonic_ms() - h->type_asked_ms <= SEQ_TRUST_MS)
		return SCHA_ERR_NOERR;
	e = ask_cluster(questions[OPTAG_TYPE], ju_pack("{s:s}", "type", h->replies.resource->type), ASK_TIMEOUT_MS, &reply, NULL);
	if (e != SCHA_ERR_NOERR)
		return e;
	optag_replies_set(&h->replies, OPTAG_TYPE, reply);
	h->type_asked_ms = monotonic_ms();
	if (h->replies.type->seq != h->type_seq)
		h->changed = true;
	return SCHA_ERR_NOERR;
}

static scha_err_t handle_open(enum optag_object object, json_t *params, void **ret)
{
	struct handle *h = xcalloc(1, sizeof *h);
	scha_err_t e;

	h->object = object;
	h->params = params;
	h->refs = 1;
	(void)pthread_mutex_init(&h->lock, NULL);       /* cannot fail with default attributes */
	e = handle_ask(h, false);
	if (e != SCHA_ERR_NOERR) {
		handle_free(h);
		return e;
	}
	h->seq = seq_of(&h->replies);
	h->type_seq = type_seq_of(&h->replies);
	h->changed = false;
	pthread_mutex_lock(&handles.lock);
	h->next = handles.first;
	handles.first = h;
	pthread_mutex_unlock(&handles.lock);
	*ret = h;
	return SCHA_ERR_NOERR;
}

/* If another thread is in a get, that thread frees the handle. */
static scha_err_t handle_close(void *handle, enum optag_object object)
{
	struct handle *h = handle_ref(handle, object);
	bool listed = false;

	if (!h)
		return SCHA_ERR_HANDLE;
	pthread_mutex_lock(&handles.lock);
	for (struct handle **at = &handles.first; *at; at = &(*at)->next)
		if (*at == h) {
			*at = h->next;
			h->refs--;
			listed = true;
			break;
		}
	pthread_mutex_unlock(&handles.lock);
	handle_unref(h);
	return listed ? SCHA_ERR_NOERR : SCHA_ERR_HANDLE;
}

/* A node that is not a member knows only that nothing runs on itself and in its containers. */
static bool is_unknown(const struct optag_replies *r, const char *node)
{
	const struct stale *stale = r->cluster ? &r->cluster->stale : r->resource ? &r->resource->stale : r->group ? &r->group->stale : &no_stale;
	const char *self = r->cluster ? r->cluster->self : r->resource ? r->resource->self : r->group ? r->group->self : "";
	size_t n = strcspn(self, ":");

	return reason_kind(stale->code) == REASON_OUTSIDE && (strcspn(node, ":") != n || strncmp(node, self, n) != 0);
}

static scha_err_t get_locked(struct handle *h, const struct optag *tag, struct optag_query *q, void *out)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	scha_err_t e = SCHA_ERR_NOERR;
	json_t *value;

	if (tag->dynamic || monotonic_ms() - h->asked_ms > SEQ_TRUST_MS)
		e = handle_ask(h, tag->dynamic);
	if (e == SCHA_ERR_NOERR && tag->dynamic && q->name && is_unknown(&h->replies, q->name))
		e = SCHA_ERR_RECONF;
	if (e == SCHA_ERR_NOERR && h->object != tag->object)
		e = handle_ask_type(h, tag->dynamic);
	if (e == SCHA_ERR_NOERR && tag->any_node && !FIND(h->replies.resource->nodes, node, q->name))
		e = ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, NULL);
	if (e != SCHA_ERR_NOERR)
		return e;
	q->of = h->replies;
	if (cluster)
		q->of.cluster = cluster;
	value = optag_value(tag, q);
	e = value ? optag_convert(tag->out, value, &h->results, out) : q->error;
	json_decref(value);
	return e == SCHA_ERR_NOERR && h->changed ? SCHA_ERR_SEQID : e;
}

static bool takes_prop(const struct optag *tag) { return tag->in == OPTAG_IN_PROP || tag->in == OPTAG_IN_PROP_NODE; }
static bool takes_name(const struct optag *tag) { return tag->in == OPTAG_IN_NAME || tag->in == OPTAG_IN_PROP_NODE; }

/* Reads the arguments of the tag and the output pointer; false: one of them is NULL. */
static bool take_arguments(const struct optag *tag, va_list *ap, struct optag_query *q, void **ret_out)
{
	if (takes_prop(tag))
		q->prop = va_arg(*ap, const char *);
	if (takes_name(tag))
		q->name = va_arg(*ap, const char *);
	if (tag->in == OPTAG_IN_NODEID)
		q->nodeid = va_arg(*ap, uint_t);
	*ret_out = va_arg(*ap, void *);
	return *ret_out && (q->prop || !takes_prop(tag)) && (q->name || !takes_name(tag));
}

static scha_err_t get(const void *handle, enum optag_object object, const char *name, va_list *ap)
{
	struct handle *h = handle_ref(handle, object);
	const struct optag *tag = name ? optag_find(object, name) : NULL;
	struct optag_query q = { 0 };
	scha_err_t e;
	void *out;

	if (!h)
		return SCHA_ERR_HANDLE;
	if (!name) {
		e = SCHA_ERR_INVAL;
	} else if (!tag || !tag->value) {
		e = SCHA_ERR_TAG;
	} else if (!take_arguments(tag, ap, &q, &out)) {
		e = SCHA_ERR_INVAL;
	} else {
		pthread_mutex_lock(&h->lock);
		e = get_locked(h, tag, &q, out);
		pthread_mutex_unlock(&h->lock);
	}
	handle_unref(h);
	return e;
}

/* ---- zones: the argument `cluster` names this cluster, or a container of this machine ---- */

static bool is_own_container(const struct get_cluster_reply *reply, const char *name)
{
	_cleanup_free_ char *node = xasprintf("%s:%s", reply->self, name);

	return FIND(reply->containers, name, node) && (!reply->has.zone || streq(reply->zone, name));   /* a container can name only itself */
}

/* params: NULL, or gets the member "zone" for a container. */
static scha_err_t check_cluster(const char *cluster, json_t *params)
{
	_cleanup_shape_ const struct get_cluster_reply *reply = NULL;
	scha_err_t e;

	if (!cluster || streq(cluster, "global"))
		return SCHA_ERR_NOERR;
	e = ASK_READ("GetCluster", NULL, get_cluster_reply, &reply, NULL);
	if (e != SCHA_ERR_NOERR)
		return e;
	if (!is_own_container(reply, cluster))
		e = streq(reply->name, cluster) ? SCHA_ERR_NOERR : SCHA_ERR_CLUSTER;
	else if (params)
		ju_set_str(params, "zone", cluster);
	return e;
}

/* ---- the four objects ---- */

/* key: the parameter for the name of the object; NULL: the cluster.  group: of a resource, or NULL. */
static scha_err_t open_object(const char *cluster, enum optag_object object, const char *key, const char *name, const char *group, void **ret)
{
	_cleanup_json_ json_t *params = json_object();
	scha_err_t e = check_cluster(cluster, params);

	if (e != SCHA_ERR_NOERR)
		return e;
	if (!ret || (key && !name))
		return SCHA_ERR_INVAL;
	if (key)
		ju_set_new(params, key, ju_string(name));
	if (group)
		ju_set_new(params, "group", ju_string(group));
	return handle_open(object, TAKE_PTR(params), ret);
}

scha_err_t scha_cluster_open(scha_cluster_t *handle)
{
	return open_object(NULL, OPTAG_CLUSTER, NULL, NULL, NULL, handle);
}

scha_err_t scha_resource_open(const char *rname, const char *rgname, scha_resource_t *handle)
{
	return open_object(NULL, OPTAG_RESOURCE, "resource", rname, rgname, handle);
}

scha_err_t scha_resourcegroup_open(const char *rgname, scha_resourcegroup_t *handle)
{
	return open_object(NULL, OPTAG_GROUP, "group", rgname, NULL, handle);
}

scha_err_t scha_resourcetype_open(const char *rtname, scha_resourcetype_t *handle)
{
	return open_object(NULL, OPTAG_TYPE, "type", rtname, NULL, handle);
}

scha_err_t scha_cluster_open_zone(const char *cluster, scha_cluster_t *handle)
{
	return open_object(cluster, OPTAG_CLUSTER, NULL, NULL, NULL, handle);
}

scha_err_t scha_resource_open_zone(const char *cluster, const char *rname, const char *rgname, scha_resource_t *handle)
{
	return open_object(cluster, OPTAG_RESOURCE, "resource", rname, rgname, handle);
}

scha_err_t scha_resourcegroup_open_zone(const char *cluster, const char *rgname, scha_resourcegroup_t *handle)
{
	return open_object(cluster, OPTAG_GROUP, "group", rgname, NULL, handle);
}

scha_err_t scha_resourcetype_open_zone(const char *cluster, const char *rtname, scha_resourcetype_t *handle)
{
	return open_object(cluster, OPTAG_TYPE, "type", rtname, NULL, handle);
}

#define GET_AND_CLOSE(what, kind) \
	scha_err_t scha_##what##_get(scha_##what##_t handle, const char *tag, ...) \
	{ \
		scha_err_t e; \
		va_list ap; \
	\
		va_start(ap, tag); \
		e = get(handle, kind, tag, &ap); \
		va_end(ap); \
		return e; \
	} \
	\
	scha_err_t scha_##what##_get_zone(const char *cluster, scha_##what##_t handle, const char *tag, ...) \
	{ \
		scha_err_t e = check_cluster(cluster, NULL); \
		va_list ap; \
	\
		va_start(ap, tag); \
		if (e == SCHA_ERR_NOERR) \
			e = get(handle, kind, tag, &ap); \
		va_end(ap); \
		return e; \
	} \
	\
	scha_err_t scha_##what##_close(scha_##what##_t handle) { return handle_close(handle, kind); } \
	\
	scha_err_t scha_##what##_close_zone(const char *cluster, scha_##what##_t handle) \
	{ \
		scha_err_t e = check_cluster(cluster, NULL); \
	\
		return e == SCHA_ERR_NOERR ? handle_close(handle, kind) : e; \
	}

GET_AND_CLOSE(cluster, OPTAG_CLUSTER)
GET_AND_CLOSE(resource, OPTAG_RESOURCE)
GET_AND_CLOSE(resourcegroup, OPTAG_GROUP)
GET_AND_CLOSE(resourcetype, OPTAG_TYPE)

static scha_err_t own_name(bool with_zone, char **ret)
{
	_cleanup_shape_ const struct get_cluster_reply *reply = NULL;
	scha_err_t e;

	e = ASK_READ("GetCluster", NULL, get_cluster_reply, &reply, NULL);
	if (e != SCHA_ERR_NOERR)
		return e;
	*ret = with_zone && reply->has.zone ? xasprintf("%s:%s", reply->self, reply->zone) : xstrdup(reply->self);
	return SCHA_ERR_NOERR;
}

scha_err_t scha_cluster_getnodename(char **nodename)
{
	return nodename ? own_name(false, nodename) : SCHA_ERR_INVAL;
}

/* "node1:web" in a container, else the name of the node.  *zonename is documented to be NULL after an error. */
scha_err_t scha_cluster_getzone(char **zonename)
{
	if (!zonename)
		return SCHA_ERR_INVAL;
	*zonename = NULL;
	return own_name(true, zonename);
}
