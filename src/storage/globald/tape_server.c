/* Each connection has a thread, which makes the system calls of the other node's program. */
#include "storage/globald/tape_server.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/ioctl.h>
#include <sys/mtio.h>
#include <sys/random.h>

#include "base/buf.h"
#include "base/cluster_keys.h"
#include "base/log.h"
#include "base/paths.h"

#include "base/tunnel.h"
#include "storage/globald/tape_wire.h"

#define CONNECTIONS_MAX 64
#define RETRY_MS	20
#define BUSY_MS		1000

struct session {
	int connection, drive;
	pid_t tunnel;
	char path[64];
	bool unflushed;
	bool owes_mark; /* the driver ends a written file with a mark, but not after a flush */
	alignas(long) char data[TAPE_RECORD_MAX];
};

static atomic_int connections, closing;

/* ---- the drive ---- */

static int result_of(ssize_t n)
{
	return n < 0 ? -errno : (int)n;
}

/* Linux tells FUSE of the last close() after that has returned.  So the previous program may still have the
 * drive for a moment, and then for as long as it takes to rewind. */
static int open_drive(struct session *s, int flags)
{
	for (int waited = 0;; waited = closing ? 0 : waited + RETRY_MS) {
		s->drive = open(s->path, (flags & (O_ACCMODE | O_NONBLOCK)) | O_CLOEXEC | O_NOCTTY);
		if (s->drive >= 0 || errno != EBUSY || waited >= BUSY_MS)
			return s->drive < 0 ? -errno : 0;
		(void)poll(NULL, 0, RETRY_MS);
	}
}

/* With a count of 0 the drive only writes its buffer to the tape. */
static int write_marks(const struct session *s, int count)
{
	return result_of(ioctl(s->drive, MTIOCTOP, &(struct mtop){ .mt_op = MTWEOF, .mt_count = count }));
}

static int flush(struct session *s)
{
	if (!s->unflushed)
		return 0;
	s->unflushed = false;
	s->owes_mark = true;
	return write_marks(s, 0);
}

/* What st(4) does if the last operation was a write. */
static int operate(struct session *s, struct mtop op)
{
	bool back = op.mt_op == MTBSF || op.mt_op == MTBSFM;
	bool leaves = back || op.mt_op == MTREW || op.mt_op == MTOFFL || op.mt_op == MTSEEK;
	int r = s->owes_mark && leaves ? write_marks(s, 1) : 0;

	op.mt_count += s->owes_mark && back;
	if (op.mt_op != MTNOP && op.mt_op != MTSETBLK && op.mt_op != MTSETDENSITY && op.mt_op != MTWSM &&
	    op.mt_op != MTSETDRVBUFFER && op.mt_op != MTSETPART)
		s->owes_mark = s->unflushed = false;
	return r < 0 ? r : result_of(ioctl(s->drive, MTIOCTOP, &op));
}

static struct tape_frame control(struct session *s, struct tape_frame request)
{
	struct mtop op;
	int r;

	if (!tape_is_command(request.value))
		return (struct tape_frame){ .value = -ENOTTY };
	if (request.value == MTIOCTOP) {
		memcpy(&op, s->data, sizeof op);
		return (struct tape_frame){ .value = request.length == sizeof op ? operate(s, op) : -EINVAL };
	}
	r = result_of(ioctl(s->drive, (unsigned long)request.value, s->data));
	return (struct tape_frame){ .value = r, .length = r < 0 ? 0 : _IOC_SIZE(request.value) };
}

static struct tape_frame execute(struct session *s, struct tape_frame request)
{
	int r = -EINVAL;

	if (request.op == TAPE_OPEN && s->drive < 0) {
		r = open_drive(s, (int)request.value);
	} else if (request.op == TAPE_READ && request.value >= 0 && request.value <= TAPE_RECORD_MAX) {
		s->owes_mark = s->unflushed = false;
		r = result_of(read(s->drive, s->data, (size_t)request.value));
		return (struct tape_frame){ .value = r, .length = r < 0 ? 0 : (uint32_t)r };
	} else if (request.op == TAPE_WRITE) {
		r = result_of(write(s->drive, s->data, request.length));
		if (r > 0) {
			s->unflushed = true;
			s->owes_mark = false;
		}
	} else if (request.op == TAPE_CONTROL) {
		return control(s, request);
	} else if (request.op == TAPE_FLUSH) {
		r = flush(s);
	}
	return (struct tape_frame){ .value = r };
}

static void close_drive(struct session *s)
{
	int mark, closed;

	if (s->drive < 0)
		return;
	closing++;
	mark = s->owes_mark ? write_marks(s, 1) : 0;
	closed = result_of(close(s->drive));
	closing--;
	if (mark < 0 || closed < 0)
		log_err("%s: the last file may lack its file mark: %s", s->path, strerror(-(mark ?: closed)));
}

/* ---- connections ---- */

static bool greet(struct session *s)
{
	unsigned char challenge[PMF_PROOF_BYTES], proof[PMF_PROOF_BYTES];
	struct pmf_question question;
	struct err err = { 0 };
	struct cluster_keys keys;
	const struct pmf_key *key;
	const char *name;

	if (cluster_keys_read(&keys, &err) < 0 ||
	    getrandom(challenge, sizeof challenge, 0) != sizeof challenge ||
	    !tape_wire_send(s->connection, challenge, sizeof challenge))
		return false;
	s->tunnel = tunnel_accept(&s->connection, &keys);
	if (s->tunnel < 0 || !tape_wire_receive(s->connection, &question, sizeof question))
		return false;
	key = cluster_keys_signer(&keys, &question, challenge);
	if (!key)
		return false;
	name = text_after(question.tag, TAPE_TAG);
	if (!name || !*name || name[strspn(name, "0123456789n")])
		return false;
	text_printf(s->path, sizeof s->path, PATH_DID "/rmt/%s", name);
	pmf_answer_prove(&question, key, TAPE_VERSION, strlen(TAPE_VERSION), proof);
	return tape_wire_send(s->connection, proof, sizeof proof);
}

static void end_session(struct session *s)
{
	close_drive(s);
	closep(&s->connection);
	tunnel_end(&s->tunnel);
	free(s);
	connections--;
}

static void *serve(void *session)
{
	struct session *s = session;
	struct tape_frame request;
	bool connected;

	tape_wire_limit(s->connection, TAPE_HELLO_S);
	connected = greet(s);
	tape_wire_limit(s->connection, 0);
	while (connected && tape_frame_receive(s->connection, &request, s->data, sizeof s->data))
		connected = tape_frame_send(s->connection, execute(s, request), s->data);
	end_session(s);
	return NULL;
}

static void *accept_all(void *listener)
{
	for (;;) {
		int fd = accept4(*(int *)listener, NULL, NULL, SOCK_CLOEXEC);
		struct session *s;
		pthread_t thread;

		if (fd < 0) {
			(void)poll(NULL, 0, RETRY_MS); /* there may be no descriptor left */
			continue;
		}
		s = xcalloc(1, sizeof *s);
		s->connection = fd;
		s->drive = -1;
		if (++connections <= CONNECTIONS_MAX && pthread_create(&thread, NULL, serve, s) == 0)
			(void)pthread_detach(thread);
		else
			end_session(s);
	}
	return NULL;
}

void tape_server_start(void)
{
	static int listener = -1;
	const struct sockaddr_in any = { .sin_family = AF_INET, .sin_port = htons(PORT_TAPES) };
	pthread_t thread;

	if (listener >= 0)
		return;
	listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (listener >= 0 && setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int)) == 0 &&
	    bind(listener, (const struct sockaddr *)&any, sizeof any) == 0 &&
	    listen(listener, CONNECTIONS_MAX) == 0 &&
	    (errno = pthread_create(&thread, NULL, accept_all, &listener)) == 0)
		return;
	log_err("other nodes cannot use the tape drives of this one: TCP port %d: %s", PORT_TAPES,
		strerror(errno));
	closep(&listener);
	listener = -1;
}
