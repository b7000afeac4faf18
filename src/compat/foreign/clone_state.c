#include "compat/foreign/clone_state.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>

#include "api/dsdl/command.h"
#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/plain.h"
#include "compat/foreign/ocf_agent.h"

#define LOCK_VALUES_MS 60000
#define LOCK_AGAIN_MS  5
#define REFUSAL_FILE   "refused"
#define REFUSAL_BYTES  400

const char *const clone_role_names[ROLE_COUNT] = { "", "starting", "unpromoted", "promoted", "stopping" };

int clone_read(const char *rs, const struct get_resource_reply **ret, struct err *err)
{
	json_t *params = ju_pack("{ss}", "resource", rs);

	if (ASK_READ("GetResource", params, get_resource_reply, ret, err) == SCHA_ERR_NOERR)
		return 0;
	(void)err_prefix(err, -EIO, "resource %s", rs);
	return -EIO;
}

const struct resource_instance *clone_here(const struct get_resource_reply *clone)
{
	return FIND(clone->nodes, node, clone->self) ?: &no_resource_instance;
}

const struct resource_instance *clone_promoted(const struct get_resource_reply *clone)
{
	FOR_ALL(on, clone->nodes)
		if (clone_role(on) == ROLE_PROMOTED)
			return on;
	return NULL;
}

enum clone_role clone_role(const struct resource_instance *on)
{
	for (enum clone_role role = ROLE_NONE; role < ROLE_COUNT; role++)
		if (streq(ju_str(on->values, CLONE_ROLE, ""), clone_role_names[role]))
			return role;
	return ROLE_NONE;
}

bool clone_is_active(const struct resource_instance *on)
{
	return clone_role(on) == ROLE_UNPROMOTED || clone_role(on) == ROLE_PROMOTED;
}

bool clone_has_failed(const struct resource_instance *on)
{
	return streq(on->status, "FAULTED");
}

char *clone_run_path(const char *rs, const char *suffix)
{
	return xasprintf("%s/%s.%s", path_state(OCF_STATE_DIR), rs, suffix);
}

int clone_lock(const char *rs, const char *suffix, int64_t end)
{
	_cleanup_free_ char *path = clone_run_path(rs, suffix);
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);

	if (fd < 0)
		return -errno;
	while (flock(fd, LOCK_EX | LOCK_NB) < 0) {
		if (clock_ms() >= end) {
			closep(&fd);
			return -ETIMEDOUT;
		}
		(void)poll(NULL, 0, LOCK_AGAIN_MS);
	}
	return fd;
}

void clone_record_refusal(const char *rs, const char *tool, const char *why)
{
	_cleanup_free_ char *path = clone_run_path(rs, REFUSAL_FILE);
	_cleanup_free_ char *raw = xasprintf("the agent's call of %s was refused: %s", tool, why);
	char text[REFUSAL_BYTES];

	plain_copy(text, sizeof text, raw);
	/* The caller has printed the refusal, and can do no more about an error. */
	if (access(path, F_OK) < 0 && file_write(path, text, strlen(text), 0600, false, NULL) == 0)
		(void)clone_publish(rs, json_object(), NULL, NULL, &(struct err){ 0 });
}

void clone_forget_refusal(const char *rs)
{
	_cleanup_free_ char *path = clone_run_path(rs, REFUSAL_FILE);

	(void)unlink(path);
}

char *clone_with_refusal(const char *rs, const char *text)
{
	_cleanup_free_ char *path = clone_run_path(rs, REFUSAL_FILE), *refusal = NULL;
	size_t len;

	return file_read(path, REFUSAL_BYTES, &refusal, &len, NULL) < 0 ? NULL
									: xasprintf("%s; %s", text, refusal);
}

int clone_edit_begin(struct clone_edit *edit, const char *rs, struct err *err)
{
	const struct resource_instance *here;

	*edit = (struct clone_edit){ .lock = clone_lock(rs, "values", clock_ms() + LOCK_VALUES_MS) };
	if (edit->lock < 0) {
		(void)err_set(err, -EIO, "cannot lock the values of resource %s: %s", rs,
			      strerror(-edit->lock));
		return -EIO;
	}
	if (clone_read(rs, &edit->clone, err) < 0)
		return -EIO;
	here = clone_here(edit->clone);
	edit->values = here->values ? json_deep_copy(here->values) : json_object();
	edit->status = here->status;
	edit->text = here->message;
	return 0;
}

int clone_edit_commit(const struct clone_edit *edit, struct err *err)
{
	const struct resource_instance *here = clone_here(edit->clone);
	_cleanup_free_ char *refused =
		streq(edit->status, "OK") ? clone_with_refusal(edit->clone->name, edit->text) : NULL;
	const char *status = refused ? "DEGRADED" : edit->status, *text = refused ?: edit->text;
	json_t *request;

	if (json_equal(edit->values, here->values) && streq(status, here->status) &&
	    streq(text, here->message))
		return 0;
	request = ju_pack("{s{ss,ss,ss,ss,ss,sO}}", "request", "op", "status", "rg", edit->clone->group, "rs",
			  edit->clone->name, "status", status, "msg", text, "values", edit->values);
	if (ask_cluster(ASK_CLUSTER("Request"), request, ASK_TIMEOUT_MS, NULL, err) != SCHA_ERR_NOERR)
		return err_prefix(err, -EIO, "cannot publish the state of resource %s", edit->clone->name);
	return 0;
}

void clone_edit_done(struct clone_edit *edit)
{
	closep(&edit->lock);
	shape_free(edit->clone);
	json_decref(edit->values);
}

int clone_publish(const char *rs, json_t *changes, const char *status, const char *text, struct err *err)
{
	_cleanup_(clone_edit_done) struct clone_edit edit;
	_cleanup_json_ json_t *taken = changes;
	int r = clone_edit_begin(&edit, rs, err);
	const char *name;
	json_t *value;

	if (r < 0)
		return r;
	json_object_foreach(taken, name, value) {
		if (json_string_length(value))
			json_object_set(edit.values, name, value);
		else
			json_object_del(edit.values, name);
	}
	if (status) {
		edit.status = status;
		edit.text = text;
	}
	return clone_edit_commit(&edit, err);
}
