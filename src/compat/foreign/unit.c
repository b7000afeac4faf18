#include "compat/foreign/unit.h"

#include <ctype.h>
#include <errno.h>
#include <poll.h>
#include <systemd/sd-daemon.h>

#include "base/buf.h"
#include "base/plain.h"
#include "base/program.h"
#include "base/shape.h"
#include "api/dsdl/command.h"

/* The socket that systemctl uses as root.  It needs no bus daemon, so it also works late in a shutdown. */
#define ADDRESS   "unix:path=/run/systemd/private"
#define SYSTEMD   "org.freedesktop.systemd1"
#define MANAGER   "/org/freedesktop/systemd1"
#define DEPTH_MAX 4                     /* of units that start each other; they may form a cycle */
#define LOG_BYTES 400                   /* of the log in a message */

static int bus_failed(struct unit *unit, int r, const sd_bus_error *error, struct err *err)
{
	return err_set(err, sd_bus_is_open(unit->bus) > 0 ? r : -ECONNRESET, "systemd, unit %s: %s", unit->name,
		       error && error->message ? error->message : strerror(-r));
}

int unit_call(struct unit *unit, const char *method, sd_bus_message **ret_reply, struct err *err, const char *types, ...)
{
	_cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
	va_list ap;
	int r;

	va_start(ap, types);
	r = sd_bus_call_methodv(unit->bus, SYSTEMD, MANAGER, SYSTEMD ".Manager", method, &error, ret_reply, types, ap);
	va_end(ap);
	return r < 0 ? bus_failed(unit, r, &error, err) : 0;
}

/* ---- properties ---- */

static int read_text(struct unit *unit, const char *interface, const char *name, char **ret, struct err *err)
{
	_cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
	int r = sd_bus_get_property_string(unit->bus, SYSTEMD, unit->path, interface, name, &error, ret);

	return r < 0 ? bus_failed(unit, r, &error, err) : 0;
}

char *unit_property(struct unit *unit, const char *name)
{
	char *text;

	return read_text(unit, SYSTEMD ".Unit", name, &text, NULL) < 0 ? xstrdup("") : text;
}

static char *kind_interface(const struct unit *unit)
{
	const char *kind = strrchr(unit->name, '.') + 1;

	return xasprintf(SYSTEMD ".%c%s", toupper((unsigned char)*kind), kind + 1);
}

char *unit_kind_property(struct unit *unit, const char *name)
{
	_cleanup_free_ char *interface = kind_interface(unit);
	char *text;

	return read_text(unit, interface, name, &text, NULL) < 0 ? xstrdup("") : text;
}

bool unit_kind_flag(struct unit *unit, const char *name)
{
	_cleanup_free_ char *interface = kind_interface(unit);
	int flag = 0;

	return sd_bus_get_property_trivial(unit->bus, SYSTEMD, unit->path, interface, name, NULL, 'b', &flag) >= 0 && flag;
}

bool unit_lacks_main_process(struct unit *unit)
{
	_cleanup_free_ char *type = unit_kind_property(unit, "Type");
	uint32_t pid;

	return streq(type, "forking") && !unit_kind_flag(unit, "RemainAfterExit") &&
	       sd_bus_get_property_trivial(unit->bus, SYSTEMD, unit->path, SYSTEMD ".Service", "MainPID", NULL, 'u', &pid) >= 0 && !pid;
}

/* One call, so that the state and the job are of the same moment. */
static int read_state(struct unit *unit, bool *ret_stopping, struct err *err)
{
	_cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
	const char *state, *job;
	int r = unit_call(unit, "ListUnitsByNames", &reply, err, "as", 1, unit->name);

	if (r < 0)
		return r;
	r = sd_bus_message_read(reply, "a(ssssssouso)", 1, NULL, NULL, NULL, &state, NULL, NULL, NULL, NULL, &job, NULL);
	if (r < 0)
		return bus_failed(unit, r, NULL, err);
	*ret_stopping = streq(job, "stop") || streq(job, "restart");
	if (streq(state, "active") || streq(state, "reloading"))
		return UNIT_UP;
	return (streq(state, "inactive") || streq(state, "failed")) && !*job ? UNIT_DOWN : UNIT_CHANGING;
}

int unit_state(struct unit *unit, struct err *err)
{
	return read_state(unit, &(bool) { false }, err);
}

bool unit_is_stopping(struct unit *unit)
{
	bool stopping = false;

	return read_state(unit, &stopping, NULL) >= 0 && stopping;
}

static void read_list(struct unit *unit, const char *interface, const char *name, struct strlist *ret)
{
	if (sd_bus_get_property_strv(unit->bus, SYSTEMD, unit->path, interface, name, NULL, &ret->v) >= 0)
		while (ret->v && ret->v[ret->n])
			ret->n++;
}

void unit_kind_list(struct unit *unit, const char *name, struct strlist *ret)
{
	_cleanup_free_ char *interface = kind_interface(unit);

	read_list(unit, interface, name, ret);
}

void unit_list(struct unit *unit, const char *name, struct strlist *ret)
{
	read_list(unit, SYSTEMD ".Unit", name, ret);
}

bool unit_list_has(struct unit *unit, const char *name, const char *text)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	unit_list(unit, name, &list);
	return text ? strlist_has(&list, text) : list.n > 0;
}

static bool is_init_script(struct unit *unit)
{
	_cleanup_free_ char *source = NULL;

	return sd_bus_get_property_string(unit->bus, SYSTEMD, unit->path, SYSTEMD ".Unit", "SourcePath", NULL, &source) >= 0 &&
	       strstr(source, "/init.d/");
}

static int check_not_enabled(struct unit *unit, int depth, struct err *err);

/* Such a link is from "systemctl enable --runtime", or from a generator.  "systemctl disable" removes neither, so this looks for the cause. */
static int check_runtime_links(struct unit *unit, int depth, struct err *err)
{
	static const char *const lists[] = { "WantedBy", "RequiredBy" };

	for (size_t i = 0; i < ARRAY_SIZE(lists) && depth < DEPTH_MAX; i++) {
		_cleanup_(strlist_done) struct strlist names = { 0 };

		unit_list(unit, lists[i], &names);
		FOR_ALL(name, names) {
			_cleanup_(unit_done) struct unit other;

			if (unit_init(&other, name, NULL) < 0)
				continue;
			if (check_not_enabled(&other, depth + 1, err) < 0)
				return err_prefix(err, -EBUSY, "%s starts unit %s", name, unit->name);
			if (text_ends_with(name, ".target") && unit_state(&other, NULL) == UNIT_UP)
				return err_set(err, -EBUSY, "%s starts unit %s, so it would run on several nodes; run \"systemctl disable --runtime "
					       "--now %s\" on each node, or change the generator that links it", name, unit->name, unit->name);
		}
	}
	return 0;
}

static int check_not_enabled(struct unit *unit, int depth, struct err *err)
{
	static const char *const targets[] = { "multi-user.target", "sysinit.target", "local-fs.target", "remote-fs.target", "parhelion.target" };
	_cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
	const char *state = "";

	if (unit_call(unit, "GetUnitFileState", &reply, NULL, "s", unit->name) == 0)    /* fails for a unit without a file */
		(void)sd_bus_message_read(reply, "s", &state);
	if (streq(state, "enabled-runtime"))
		return check_runtime_links(unit, depth, err);
	if (streq(state, "enabled"))
		return err_set(err, -EBUSY, "unit %s is enabled at boot, so it would run on several nodes; run \"systemctl disable --now %s\" on "
			       "each node", unit->name, unit->name);
	/* Units from /etc/fstab or /etc/init.d are never "enabled". */
	for (size_t i = 0; i < ARRAY_SIZE(targets); i++) {
		if (!unit_list_has(unit, "WantedBy", targets[i]) && !unit_list_has(unit, "RequiredBy", targets[i]))
			continue;
		if (is_init_script(unit))               /* "disable --now" would not stop it */
			return err_set(err, -EBUSY, "%s starts unit %s at boot, so it would run on several nodes; run \"systemctl disable %s; "
				       "systemctl stop %s\" on each node", targets[i], unit->name, unit->name, unit->name);
		return err_set(err, -EBUSY, "%s starts unit %s at boot, so it would run on several nodes; disable the unit on each node "
			       "(in /etc/fstab: noauto)", targets[i], unit->name);
	}
	return 0;
}

int unit_check_not_enabled(struct unit *unit, struct err *err)
{
	_cleanup_(unit_done) struct unit wrapper = { 0 };

	return unit->wrapper ? unit_init(&wrapper, unit->wrapper, err) ?: check_not_enabled(&wrapper, 0, err) : check_not_enabled(unit, 0, err);
}

static bool runs_nothing(struct unit *unit)
{
	_cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
	const char *program;
	int r = sd_bus_get_property(unit->bus, SYSTEMD, unit->path, SYSTEMD ".Service", "ExecStart", NULL, &reply, "a(sasbttttuii)");

	if (r < 0 || sd_bus_message_enter_container(reply, 'a', NULL) < 0)
		return false;
	while ((r = sd_bus_message_enter_container(reply, 'r', NULL)) > 0)
		if (sd_bus_message_read(reply, "s", &program) < 0 || !streq(basename(program), "true") ||
		    sd_bus_message_skip(reply, "asbttttuii") < 0 || sd_bus_message_exit_container(reply) < 0)
			return false;
	return r == 0 || r == -ENXIO;
}

void unit_parts(struct unit *unit, struct strlist *ret)
{
	if (unit_kind_flag(unit, "RemainAfterExit") && runs_nothing(unit))
		unit_list(unit, "ConsistsOf", ret);
}

/* The last lines that the processes of the unit have written since its last start.  Caller frees. */
static char *read_log(struct unit *unit)
{
	_cleanup_free_ char *match = xasprintf("_SYSTEMD_UNIT=%s", unit->name), *since = NULL, *output = NULL;
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	struct buf text = { 0 };
	uint64_t us = 0;

	/* Errors only make the message shorter.  The time limits keep a hanging disk from delaying the recovery. */
	(void)sd_bus_get_property_trivial(unit->bus, SYSTEMD, unit->path, SYSTEMD ".Unit", "InactiveExitTimestamp", NULL, 't', &us);
	/* A second earlier: systemd takes that time after it has started the first process, which may have written by then. */
	since = xasprintf("--since=@%llu", (unsigned long long)MAX(us / 1000000, (uint64_t)1) - 1);
	(void)program_do((const char *const[]) { "timeout", "0.5", "journalctl", "--sync", NULL }, NULL, NULL);
	if (program_do((const char *const[]) { "timeout", "2", "journalctl", "-q", "-b", "-r", "-n3", "-ocat", since, match, NULL },
		       &output, NULL) == 0)
		strlist_split(&lines, output, "\n");
	for (size_t i = lines.n; i-- > 0;)
		buf_printf(&text, "%s%s", lines.v[i], i ? " | " : "");
	return buf_take(&text);
}

char *unit_describe(struct unit *unit)
{
	_cleanup_free_ char *result = unit_kind_property(unit, "Result");
	_cleanup_free_ char *state = unit_property(unit, "ActiveState"), *log = read_log(unit);
	_cleanup_free_ char *plain = plain_text(log + strlen(log) - MIN(strlen(log), (size_t)LOG_BYTES));
	struct buf text = { 0 };

	buf_printf(&text, "unit %s is %s", unit->name, state);
	if (*result && !streq(result, "success"))
		buf_printf(&text, " (%s)", result);
	if (*plain)
		buf_printf(&text, "; it logged: %s", plain);
	return buf_take(&text);
}

/* ---- events ---- */

static int on_message(sd_bus_message *message, void *ctx, sd_bus_error *error)
{
	struct unit *unit = ctx;
	const char *job, *name, *result;

	if (sd_bus_message_is_signal(message, NULL, "PropertiesChanged") > 0)
		unit->changed |= streq(sd_bus_message_get_path(message), unit->path);
	if (sd_bus_message_is_signal(message, SYSTEMD ".Manager", "Reloading") > 0)
		unit->changed = true;
	if (sd_bus_message_is_signal(message, SYSTEMD ".Manager", "JobRemoved") <= 0 ||
	    sd_bus_message_read(message, "uoss", NULL, &job, &name, &result) < 0 || !streq(name, unit->name))
		return 0;
	unit->changed = true;
	if (unit->job && !unit->job_result && streq(job, unit->job))
		unit->job_result = xstrdup(result);
	return 0;
}

int unit_wait(struct unit *unit, int fd, int64_t end_ms, struct err *err)
{
	struct pollfd fds[] = { { sd_bus_get_fd(unit->bus) }, { fd, POLLIN } };

	while (!unit->changed) {
		int64_t left_ms = end_ms - clock_ms();
		int r = sd_bus_process(unit->bus, NULL);

		if (r == 0 && (left_ms <= 0 || fds[1].revents))
			return err_set(err, -ETIMEDOUT, "systemd has not finished with unit %s in time", unit->name);
		if (r == 0 && (r = sd_bus_get_events(unit->bus)) >= 0) {
			fds[0].events = (short)r;
			r = poll(fds, ARRAY_SIZE(fds), (int)MIN(left_ms, (int64_t)INT32_MAX)) < 0 ? -errno : 0;
		}
		if (r < 0 && r != -EINTR)
			return bus_failed(unit, r, NULL, err);
	}
	unit->changed = false;
	return 0;
}

int unit_run_job(struct unit *unit, const char *method, const char *mode, int64_t end_ms, struct err *err)
{
	_cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
	const char *job;
	int r = unit_call(unit, method, &reply, err, "ss", unit->name, mode);

	if (r < 0)
		return r;
	r = sd_bus_message_read(reply, "o", &job);
	if (r < 0)
		return bus_failed(unit, r, NULL, err);
	free(TAKE_PTR(unit->job_result));
	free(unit->job);
	unit->job = xstrdup(job);
	return unit_await_job(unit, end_ms, err);
}

int unit_await_job(struct unit *unit, int64_t end_ms, struct err *err)
{
	int r = 0;

	while (r >= 0 && !unit->job_result)
		r = unit_wait(unit, -1, end_ms, err);
	return r;
}

/* ---- the connection ---- */

static char *full_name(const char *name)
{
	static const char *const kinds[] = { ".service", ".socket", ".target", ".mount", ".automount", ".swap", ".timer", ".path", ".slice" };
	const char *dot = strrchr(name, '.');

	return dot && IS_ONE_OF(dot, kinds) ? xstrdup(name) : xasprintf("%s.service", name);
}

static void set_name(struct unit *unit, char *name /* taken */)
{
	int r;

	free(unit->name);
	free(unit->path);
	unit->name = name;
	r = sd_bus_path_encode(MANAGER "/unit", name, &unit->path);
	assert(r >= 0);
}

int unit_init(struct unit *unit, const char *name, struct err *err)
{
	char *id;
	int r;

	*unit = (struct unit) { 0 };
	set_name(unit, full_name(name));
	if (!sd_booted())
		return err_set(err, -ENOENT, "systemd does not run on this node, so it cannot have unit %s; use SUNW.gds or an OCF agent",
			       unit->name);
	r = sd_bus_new(&unit->bus);
	if (r >= 0)
		r = sd_bus_set_address(unit->bus, ADDRESS);
	if (r >= 0)
		r = sd_bus_add_filter(unit->bus, NULL, on_message, unit);       /* systemd sends all signals to each client of this socket */
	if (r >= 0)
		r = sd_bus_start(unit->bus);
	if (r < 0)
		return err_set(err, -ECONNRESET, "cannot connect to systemd: %s", strerror(-r));
	r = read_text(unit, SYSTEMD ".Unit", "Id", &id, err);
	if (r == 0)
		set_name(unit, id);
	return r;
}

int unit_init_real(struct unit *unit, const char *name, struct err *err)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 }, started = { 0 };
	int r = unit_init(unit, name, err);

	if (r == 0)
		unit_parts(unit, &parts);
	FOR_ALL(part, parts)
		if (unit_list_has(unit, "Wants", part) || unit_list_has(unit, "Requires", part))
			strlist_add(&started, part);
	if (started.n == 1 && text_ends_with(started.v[0], ".service")) {
		unit->wrapper = xstrdup(unit->name);
		set_name(unit, xstrdup(started.v[0]));
	}
	return r == 0 && sd_bus_is_open(unit->bus) <= 0 ? bus_failed(unit, -ECONNRESET, NULL, err) : r;
}

void unit_done(struct unit *unit)
{
	free(unit->wrapper);
	sd_bus_close_unref(unit->bus);
	free(unit->name);
	free(unit->path);
	free(unit->job);
	free(unit->job_result);
}
