/* quorumd: carries out the operations of clusterd on quorum devices.  It is a child of clusterd, which talks to it over descriptor 0.
 *
 * The main thread reads requests.  Each device has a thread of its own (worker.c), which sends the answers.  The process ends at the end of
 * the input.  Disk accesses in progress are then finished by the kernel before the process disappears. */
#include <errno.h>
#include <signal.h>

#include "base/lines.h"
#include "base/log.h"
#include "base/resident.h"
#include "node/quorum/worker.h"

#define CHANNEL STDIN_FILENO

static void write_answer(int64_t id, const struct quorum_answer *a, double ms)
{
	_cleanup_free_ char *line = quorum_answer_line(id, a, ms);

	if (lines_write(CHANNEL, line) < 0)
		_exit(0);               /* clusterd is gone */
}

static void handle(void *workers, const char *line, size_t len)
{
	double began_ms = quorum_now_ms();
	struct quorum_answer a = { .result = QUORUM_ERROR };
	struct quorum_message m;
	int r;

	if (!len)
		return;
	r = quorum_message_parse(line, len, &m, &a.err);
	if (r == 0)
		r = (m.configure ? workers_configure : workers_request)(workers, &m, &a.err);
	if (r < 0)
		log_warn("request %lld: %s", (long long)m.id, a.err.text);
	else
		a.result = QUORUM_OK;
	if (r < 0 || m.configure)
		workers_answer(workers, m.id, &a, quorum_now_ms() - began_ms);
	quorum_message_done(&m);
}

static int serve(struct workers *workers)
{
	_cleanup_(buf_done) struct buf buffer = { 0 };
	char part[65536];

	for (;;) {
		ssize_t n = read(CHANNEL, part, sizeof part);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return 0;
		buf_add(&buffer, part, (size_t)n);
		lines_read(&buffer, handle, workers);
		if (buffer.len > QUORUM_LINE_MAX) {
			log_err("a request is longer than %u bytes", QUORUM_LINE_MAX);
			return 1;
		}
	}
}

int main(int argc, char **argv)
{
	struct workers *workers;
	int r;

	log_open("Cluster.Quorum.quorumd");
	if (argc > 1) {
		log_err("usage: quorumd; clusterd starts it, with a socket as descriptor 0");
		return 2;
	}
	(void)signal(SIGPIPE, SIG_IGN);
	if (stay_resident() < 0) /* the lease may depend on a device */
		log_info("cannot lock memory: %s", strerror(errno));
	if (log_start_thread() < 0)
		log_warn("cannot start the log thread");
	workers = workers_new(write_answer);
	r = serve(workers);
	log_flush(100);
	/* Not exit(): the device threads still run, and its handlers would free data that they use. */
	_exit(r);
}
