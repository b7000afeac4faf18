#include "api/dsdl/pmf_client.h"

#include <errno.h>

#include "base/paths.h"
#include "base/varlink.h"
#include "api/lib/ask.h"
#include "api/lib/method.h"

#define PMF(name)       "org.parhelion.Pmf." name
#define PMF_TIMEOUT_MS  (60 * 1000)     /* pmfd answers at once; the limit is for an overloaded machine */
#define PMF_MARGIN_MS   5000            /* added to a wait time that pmfd itself limits */

static void conn_closep(struct vl_conn **conn) { vl_conn_close(*conn); }

/* Calls pmfd with vl_call_sync().  *ret_expected (may be NULL): did the call fail with the error "expected"? */
static int call(const char *method, json_t *params, int timeout_ms, json_t **ret, const char *expected, bool *ret_expected,
		struct err *err)
{
	_cleanup_free_ char *path = ask_path(PATH_PMFD_SOCK), *error = NULL;
	int r = vl_call_sync(path, method, params, timeout_ms, ret, &error, err);

	if (ret_expected)
		*ret_expected = error && streq(error, expected);
	return r;
}

char *pmf_tag_of(const char *rg, const char *rs, int instance, const char *ext)
{
	return xasprintf("%s,%s,%d.%s", rg, rs, instance, ext);
}

int pmf_start_tag(const json_t *json, struct err *err)
{
	_cleanup_shape_ const struct pmf_tag *tag = pmf_tag_read(json);
	bool has_level = tag->has.level && tag->level >= 0, exists;
	json_t *params = pmf_start_params_json(&(struct pmf_start_params) {
		.tag = tag->tag, .argv = tag->argv, .retries = tag->retries, .period_min = tag->has.period ? tag->period : -1,
		.level = has_level ? tag->level : 0, .env = tag->env, .path = getenv("PATH"),
		.has = { .retries = true, .period_min = true, .level = has_level, .env = tag->has.env } });
	int r = call(PMF("Start"), params, PMF_TIMEOUT_MS, NULL, PMF("TagExists"), &exists, err);

	return r < 0 && exists ? -EEXIST : r;
}

/* json: the reply of Stop or Kill. */
static bool has_expired(const json_t *json)
{
	_cleanup_shape_ const struct pmf_stop_reply *reply = pmf_stop_reply_read(json);

	return reply->expired;
}

static int call_stop(const char *tag, int signal, bool all_levels, int wait_ms, struct err *err)
{
	json_t *params = ju_pack("{s:o, s:i}", "tag", ju_string(tag), "wait_ms", wait_ms);
	_cleanup_json_ json_t *reply = NULL;
	bool no_tag;
	int r;

	if (signal)
		ju_set_int(params, "signal", signal);
	if (signal && all_levels)
		ju_set_bool(params, "all_levels", true);
	r = call(PMF("Stop"), params, wait_ms < 0 ? -1 : wait_ms + PMF_MARGIN_MS, &reply, PMF("NoSuchTag"), &no_tag, err);
	if (r < 0)
		return no_tag ? 0 : r;
	if (has_expired(reply))
		return err_set(err, -ETIMEDOUT, "processes of %s still run after %d ms", tag, wait_ms);
	return 0;
}

int pmf_stop(const char *tag, int signal, int wait_ms, struct err *err)
{
	return call_stop(tag, signal, true, wait_ms, err);
}

int pmf_stop_monitored(const char *tag, int signal, int wait_ms, struct err *err)
{
	return call_stop(tag, signal, false, wait_ms, err);
}

int pmf_kill(const char *tag, int signal, int wait_ms, struct err *err)
{
	json_t *params = ju_pack("{s:o, s:i, s:i}", "tag", ju_string(tag), "signal", signal, "wait_ms", wait_ms);
	_cleanup_json_ json_t *reply = NULL;
	bool no_tag;
	int r;

	r = call(PMF("Kill"), params, wait_ms < 0 ? -1 : wait_ms + PMF_MARGIN_MS, &reply, PMF("NoSuchTag"), &no_tag, err);
	if (r < 0)
		return no_tag ? -ENOENT : r;
	return has_expired(reply) ? err_set(err, -ETIMEDOUT, "%s still runs after %d ms", tag, wait_ms) : 0;
}

int pmf_extend_run(const char *rg, const char *rs, int64_t timeout_ms, struct err *err)
{
	return call(PMF("ExtendRun"), ju_pack("{s:o, s:I}", "of", json_sprintf("%s,%s", rg, rs), "timeout_ms", (json_int_t)timeout_ms),
		    PMF_TIMEOUT_MS, NULL, NULL, NULL, err);
}

int pmf_list(const char *prefix, bool dead, const struct pmf_status_reply **ret, struct err *err)
{
	_cleanup_json_ json_t *reply = NULL;
	int r = call(PMF("Status"), ju_pack("{s:o, s:I, s:b}", "prefix", ju_string(prefix), "owner", (json_int_t)geteuid(), "dead", dead),
		     PMF_TIMEOUT_MS, &reply, NULL, NULL, err);

	if (r < 0)
		return r;
	*ret = pmf_status_reply_read(reply);
	return (*ret)->has.tags ? 0 : err_set(err, -EPROTO, "the answer of the process monitor has no tags");
}

int pmf_query(const char *tag, struct err *err)
{
	_cleanup_json_ json_t *reply = NULL;
	int r = call(PMF("Query"), ju_pack("{s:o}", "tag", ju_string(tag)), PMF_TIMEOUT_MS, &reply, NULL, NULL, err);
	_cleanup_shape_ const struct pmf_query_reply *query = pmf_query_reply_read(reply);

	return r < 0 ? r : query->present;
}

int pmf_is_stopping(const char *tag, struct err *err)
{
	_cleanup_json_ json_t *reply = NULL;
	bool no_tag;
	int r = call(PMF("Status"), ju_pack("{s:o}", "tag", ju_string(tag)), PMF_TIMEOUT_MS, &reply, PMF("NoSuchTag"),
		     &no_tag, err);
	_cleanup_shape_ const struct pmf_status_reply *status = pmf_status_reply_read(reply);

	if (r < 0)
		return no_tag ? 0 : r;
	return status->tags.n && streq(status->tags.v[0]->state, "stopping");
}

int pmf_watch(const char *tag, struct vl_conn **ret, struct err *err)
{
	_cleanup_free_ char *path = ask_path(PATH_PMFD_SOCK), *error = NULL;
	_cleanup_(conn_closep) struct vl_conn *conn = NULL;
	_cleanup_json_ json_t *event = NULL;
	bool continues;
	int r;

	r = vl_conn_open(path, PMF_TIMEOUT_MS, &conn, err);
	if (r < 0)
		return r;
	r = vl_conn_send(conn, PMF("Watch"), ju_pack("{s:o}", "tag", ju_string(tag)), true, err);
	if (r < 0)
		return r;
	r = vl_conn_recv(conn, PMF_TIMEOUT_MS, &event, &error, &continues, err);
	if (r < 0)
		return error && streq(error, PMF("NoSuchTag")) ? -ENOENT : r;
	if (!continues)
		return err_set(err, -ENOENT, "tag %s is gone", tag);
	*ret = TAKE_PTR(conn);
	return 0;
}

/* Reads all events, because poll(2) does not report those that are already in the buffer of conn. */
int pmf_watch_died(struct vl_conn *watch)
{
	for (;;) {
		_cleanup_json_ json_t *json = NULL;
		bool continues;
		int r = vl_conn_recv(watch, 0, &json, NULL, &continues, NULL);
		_cleanup_shape_ const struct pmf_watch_reply *reply = pmf_watch_reply_read(json);

		if (r == -ETIMEDOUT)
			return 0;
		if (r < 0)
			return -EPIPE;
		if (!continues || streq(reply->event, "died") || streq(reply->event, "gone"))
			return 1;
	}
}

int pmf_start_program(const struct method *m, const char *tag, const char *name, struct err *err)
{
	int prefix = (int)(strrchr(m->name, '_') + 1 - m->name);
	_cleanup_free_ char *program = xasprintf("%s/%.*s%s", m->bin_dir, prefix, m->name, name);
	_cleanup_json_ json_t *spec = ju_pack("{ss,s[sssssss],si}", "tag", tag, "argv", program, "-R", m->rs,
					      "-T", m->rt, "-G", m->rg, "retries", -1);
	int r = pmf_start_tag(spec, err);

	return r == -EEXIST ? 0 : r;
}
