/* devd: finds the disks of this node, gives them their names, and watches them.  It is a child of clusterd, which talks to it over descriptor 0.
 *
 *   clusterd ──"configure": which disks have device ids──> names in /dev/did, disks to read
 *   clusterd ──"watch"──> answered when the disks have changed since the last answer ──> clusterd
 *   clusterd ──"scan"──> looks for disks and makes their names now, then answers in the same way ──> clusterd
 *
 * The kernel reports each new, removed or changed disk (uevents).  A burst of them is handled at once, after GATHER_MS. */
#include <errno.h>
#include <linux/netlink.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "base/lines.h"
#include "base/log.h"
#include "base/shapes/effects.h"
#include "storage/devd/monitor.h"
#include "storage/devd/names.h"
#include "storage/devd/rescan.h"

#define CHANNEL   STDIN_FILENO
#define LINE_MAX_BYTES (1u << 20)
#define GATHER_MS 100u

struct devd {
	struct scan scan;
	struct monitor *monitor;
	const struct devd_request *config;      /* the last "configure" */
	json_t  *reported;              /* the last answer to a "watch" or "scan"; NULL: none yet */
	int64_t  watch;                 /* id of the open "watch"; 0: none */
	uint64_t scan_ms;               /* when to look for disks again; 0: no event since the last time */
	struct buf in;
};

/* ---- answers ---- */

static void send_line(json_t *answer /* taken */)
{
	_cleanup_free_ char *text = ju_dump(answer), *line = xasprintf("%s\n", text);

	json_decref(answer);
	if (lines_write(CHANNEL, line) < 0)
		_exit(0);               /* clusterd is gone */
}

static json_t *report_of(const struct devd *d)
{
	uint64_t now = clock_ms(CLOCK_MONOTONIC);
	json_t *disks = json_array();

	for (size_t i = 0; i < d->scan.n; i++) {
		const struct scanned_disk *s = &d->scan.v[i];
		_cleanup_free_ char *bytes = xasprintf("%llu", (unsigned long long)s->bytes);
		char fault[200];

		monitor_fault(d->monitor, s->device, now, fault, sizeof fault);
		ju_push(disks, reported_disk_json(&(struct reported_disk) { .name = s->device + strlen("/dev/"), .path = s->path, .type = s->type,
									    .id = s->id, .size = bytes, .fault = *fault ? fault : NULL }));
	}
	return disks;
}

static void send_report(struct devd *d, int64_t id, json_t *report /* taken */)
{
	json_decref(d->reported);
	d->reported = report;
	send_line(ju_pack("{sI,ss,sO}", "id", (json_int_t)id, "result", "ok", "disks", report));
}

static void answer_watch(struct devd *d)
{
	json_t *report = d->watch ? report_of(d) : NULL;

	if (!report || (d->reported && json_equal(report, d->reported))) {
		json_decref(report);
		return;
	}
	send_report(d, d->watch, report);
	d->watch = 0;
}

/* ---- disks ---- */

static void apply(struct devd *d)
{
	_cleanup_shape_ const struct named_disk_list *disks = named_disk_list_read(d->config->disks);

	names_apply(d->config, &d->scan);
	for (size_t i = 0; i < d->scan.n; i++)
		monitor_set(d->monitor, d->scan.v[i].device, names_find(disks, &d->scan.v[i])->monitored);
	if (rescan_reserved(disks, &d->scan) && !d->scan_ms)
		d->scan_ms = clock_ms(CLOCK_MONOTONIC) + RESCAN_MS;
}

static bool is_there(const struct scan *scan, const char *device)
{
	for (size_t i = 0; i < scan->n; i++)
		if (streq(scan->v[i].device, device))
			return true;
	return false;
}

static void look_for_disks(struct devd *d)
{
	struct scan old = d->scan;

	scan_disks(&d->scan);
	for (size_t i = 0; i < old.n; i++)
		if (!is_there(&d->scan, old.v[i].device))
			monitor_set(d->monitor, old.v[i].device, false);
	scan_done(&old);
	d->scan_ms = 0;
	apply(d);
}

/* ---- requests ---- */

static void on_request(struct devd *d, const json_t *json)
{
	_cleanup_shape_ const struct devd_request *m = devd_request_read(json);
	int64_t id = m->has.id ? m->id : -1;

	if (streq(m->op, "configure") && m->disks) {
		shape_free(d->config);
		d->config = TAKE_PTR(m);
		apply(d);
		send_line(ju_pack("{sI,ss}", "id", (json_int_t)id, "result", "ok"));
	} else if (streq(m->op, "watch")) {
		d->watch = id;
	} else if (streq(m->op, "scan")) {
		look_for_disks(d);
		send_report(d, id, report_of(d));
	} else {
		send_line(ju_pack("{sI,ss,ss}", "id", (json_int_t)id, "result", "error", "text", "devd does not know this request"));
	}
}

static void on_line(void *ctx, const char *line, size_t len)
{
	json_error_t error;
	json_t *m = json_loadb(line, len, 0, &error);

	if (json_is_object(m))
		on_request(ctx, m);
	else
		log_err("clusterd has sent a line that is not a JSON object: %s", error.text);
	json_decref(m);
}

/* False: clusterd is gone. */
static bool read_requests(struct devd *d)
{
	char part[65536];
	ssize_t n = read(CHANNEL, part, sizeof part);

	if (n < 0 && errno == EINTR)
		return true;
	if (n <= 0 || d->in.len > LINE_MAX_BYTES)
		return false;
	buf_add(&d->in, part, (size_t)n);
	lines_read(&d->in, on_line, d);
	return true;
}

/* ---- uevents ---- */

static int open_uevents(void)
{
	struct sockaddr_nl address = { .nl_family = AF_NETLINK, .nl_groups = 1 };
	int fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_KOBJECT_UEVENT);

	if (fd >= 0 && bind(fd, (struct sockaddr *)&address, sizeof address) == 0)
		return fd;
	log_err("cannot receive events of the kernel, so new disks are not noticed: %s", strerror(errno));
	return -1;
}

/* "add@/devices/pci0000:00/.../block/sdb", then lines such as "SUBSYSTEM=block", each with a NUL at its end. */
static void read_uevents(struct devd *d, int fd)
{
	char event[8192];
	ssize_t n;

	while ((n = recv(fd, event, sizeof event, 0)) > 0)
		if ((memmem(event, (size_t)n, "SUBSYSTEM=block", sizeof "SUBSYSTEM=block") ||
		     memmem(event, (size_t)n, "SUBSYSTEM=scsi_tape", sizeof "SUBSYSTEM=scsi_tape")) && !d->scan_ms)
			d->scan_ms = clock_ms(CLOCK_MONOTONIC) + GATHER_MS;
	if (n < 0 && errno == ENOBUFS && !d->scan_ms)
		d->scan_ms = clock_ms(CLOCK_MONOTONIC) + GATHER_MS;      /* some events are lost */
}

/* ---- the loop ---- */

static int wait_ms(uint64_t a, uint64_t b)
{
	uint64_t now = clock_ms(CLOCK_MONOTONIC), due = a && b ? MIN(a, b) : a ? a : b;

	return !due ? -1 : due <= now ? 0 : (int)(due - now);
}

static int serve(struct devd *d, int results)
{
	struct pollfd fds[] = { { .fd = CHANNEL, .events = POLLIN }, { .fd = open_uevents(), .events = POLLIN },
				{ .fd = results, .events = POLLIN } };
	uint64_t changed;

	look_for_disks(d);
	for (;;) {
		uint64_t next_ms = monitor_run(d->monitor, clock_ms(CLOCK_MONOTONIC));

		answer_watch(d);
		if (poll(fds, ARRAY_SIZE(fds), wait_ms(next_ms, d->scan_ms)) < 0 && errno != EINTR)
			return 1;
		if (fds[0].revents && !read_requests(d))
			return 0;
		if (fds[1].revents)
			read_uevents(d, fds[1].fd);
		if (fds[2].revents && read(results, &changed, sizeof changed) < 0)
			return 1;
		if (d->scan_ms && clock_ms(CLOCK_MONOTONIC) >= d->scan_ms)
			look_for_disks(d);
	}
}

int main(int argc, char **argv)
{
	int results = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	_cleanup_json_ json_t *no_disks = ju_pack("{s[]}", "disks");
	struct devd d = { 0 };

	log_open("Cluster.devd");
	if (argc == 3 && streq(argv[1], "--name"))
		return names_print(argv[2]);
	if (argc > 1 || results < 0) {
		log_err("usage: devd; clusterd starts it, with a socket as descriptor 0.  devd --name DEVICE; udevd starts it");
		return 2;
	}
	(void)signal(SIGPIPE, SIG_IGN);
	(void)log_start_thread();       /* else this process writes its lines itself */
	d.config = devd_request_read(no_disks);
	d.monitor = monitor_new(results);
	_exit(serve(&d, results));      /* not exit(): threads may still read */
}
