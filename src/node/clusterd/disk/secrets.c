/* All access to files and to other nodes runs on worker threads. */
#include "node/clusterd/disk/secrets.h"

#include <errno.h>

#include "base/infrastructure.h"
#include "base/log.h"
#include "base/secret.h"
#include "base/secret_store.h"

#define AGAIN_MS 3000 /* pause after all nodes were asked in vain */

/* ---- fetching ---- */

struct secrets {
	uv_loop_t *loop;
	unsigned self;
	uv_timer_t again;
	json_t *table;
	bool working, changed, complained;
	/* The worker owns the rest while `working` is set. */
	uv_work_t work;
	struct strlist missing, addresses;
	size_t asked; /* addresses that were tried in this round */
};

/* Asks one address only, so that nodes that do not answer keep the worker for a short time. */
static void fetch(uv_work_t *work)
{
	struct secrets *s = work->data;
	const char *address = s->asked < s->addresses.n ? s->addresses.v[s->asked++] : NULL;
	struct strlist left = { 0 };

	for (size_t i = 0; i < s->missing.n; i++) {
		_cleanup_free_ char *secret = NULL;
		int r = secret_store_read(s->missing.v[i], &secret, NULL);

		if (r < 0 && address) {
			r = secret_store_fetch(address, s->missing.v[i], NULL);
			address = r == 0 || r == -ENODATA ? address : NULL;
		}
		if (r < 0)
			strlist_add(&left, s->missing.v[i]);
	}
	strlist_done(&s->missing);
	s->missing = left;
}

static void begin_round(struct secrets *s);

static void on_again(uv_timer_t *timer)
{
	begin_round(timer->data);
}

static void on_fetched(uv_work_t *work, int status)
{
	struct secrets *s = work->data;

	(void)status;
	if (s->missing.n && s->asked < s->addresses.n && !s->changed) {
		(void)uv_queue_work(s->loop, work, fetch, on_fetched); /* fails only without a callback */
		return;
	}
	s->working = false;
	if (s->changed) {
		begin_round(s);
		return;
	}
	if (s->missing.n && !s->complained)
		log_warn("no node that answers on TCP port 6487 has the fence password %s; this node keeps "
			 "asking; clnode set -p fence.LEVEL.passwd=... sets it again",
			 s->missing.v[0]);
	s->complained = s->missing.n > 0;
	if (s->missing.n)
		(void)uv_timer_start(&s->again, on_again, AGAIN_MS, 0);
}

static void begin_round(struct secrets *s)
{
	s->changed = false;
	s->asked = 0;
	(void)uv_timer_stop(&s->again);
	strlist_done(&s->missing);
	strlist_done(&s->addresses);
	secret_store_paths(s->table, &s->missing);
	if (!s->missing.n)
		return;
	for (size_t link = 0; link < LINKS_MAX; link++)
		for (unsigned id = infra_next_node(s->table, 0); id; id = infra_next_node(s->table, id))
			if (id != s->self && *infra_link(s->table, id, link, LINK_ADDRESS))
				strlist_add(&s->addresses, infra_link(s->table, id, link, LINK_ADDRESS));
	s->working = true;
	(void)uv_queue_work(s->loop, &s->work, fetch, on_fetched);
}

struct secrets *secrets_new(uv_loop_t *loop, unsigned self)
{
	struct secrets *s = xcalloc(1, sizeof *s);

	s->loop = loop;
	s->self = self;
	s->work.data = s->again.data = s;
	(void)uv_timer_init(loop, &s->again);
	return s;
}

void secrets_update(struct secrets *s, const json_t *table)
{
	json_decref(s->table);
	s->table = json_deep_copy(table);
	s->changed = true;
	if (!s->working)
		begin_round(s);
}

/* ---- requests ---- */

static bool sets_node(const struct client_request *request)
{
	return streq(request->op, "node_set");
}

static json_t *properties_of(const struct client_request *request)
{
	if (sets_node(request))
		return request->props;
	return streq(request->table, "infrastructure") ? request->data
						       : ju_obj(request->tables, "infrastructure");
}

static bool is_password(const char *key, const json_t *value)
{
	return secret_is_of_fence(key) && !streq(json_string_value(value), SECRET_HIDDEN);
}

bool secrets_are_in(const struct client_request *request)
{
	const char *key;
	json_t *v;

	json_object_foreach(properties_of(request), key, v)
		if (is_password(key, v))
			return true;
	return false;
}

struct taking {
	uv_work_t work;
	const struct client_request *request; /* of a copy; the worker changes only its properties */
	json_t *node;			      /* the present settings of the node that node_set names */
	struct err err;
	secrets_done_fn *done;
	void *ctx;
};

/* In node_set an empty value removes a key, also a password that an old table has. */
static int take_one(struct taking *t, json_t *props, const char *key)
{
	_cleanup_free_ char *file_key = xasprintf("%s_file", key), *path = NULL;
	const char *password = ju_str(props, key, ""), *given = ju_str(props, file_key, "");

	if (*password && *given && !secret_store_has_path(given))
		return err_set(&t->err, -EINVAL, "give %s or %s, not both", key, file_key);
	if (*password && !t->request->check && secret_store_put(password, &path, &t->err) < 0)
		return t->err.code;
	if (path || (!*given && secret_store_has_path(ju_str(t->node, file_key, ""))))
		ju_set_str(props, file_key, path ? path : "");
	if (sets_node(t->request))
		ju_set_str(props, key, "");
	else
		json_object_del(props, key);
	return 0;
}

static void take_all(uv_work_t *work)
{
	struct taking *t = work->data;
	json_t *props = properties_of(t->request), *v;
	_cleanup_json_ json_t *given = json_copy(props);
	const char *key;

	json_object_foreach(given, key, v)
		if (is_password(key, v) && take_one(t, props, key) < 0)
			return;
}

static void on_taken(uv_work_t *work, int status)
{
	struct taking *t = work->data;

	(void)status;
	t->done(t->ctx, t->err.code ? NULL : t->request->json, t->err.text);
	shape_free(t->request);
	json_decref(t->node);
	free(t);
}

void secrets_take_out(uv_loop_t *loop, const json_t *table, const json_t *request, secrets_done_fn *done,
		      void *ctx)
{
	struct taking *t = xcalloc(1, sizeof *t);
	json_t *copy = json_deep_copy(request);
	int id;

	*t = (struct taking){
		.work.data = t, .request = client_request_read(copy), .done = done, .ctx = ctx
	};
	json_decref(copy);
	id = (int)infra_find_node(table, t->request->node);
	if (id || number_parse(t->request->node, 1, NODE_ID_MAX, &id) == 0) {
		_cleanup_json_ json_t *node = infra_below_node(table, (unsigned)id, "");

		t->node = json_deep_copy(node);
	}
	(void)uv_queue_work(loop, &t->work, take_all, on_taken);
}
