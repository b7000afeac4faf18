#include "storage/globald/tape_client.h"

#include <errno.h>
#include <netdb.h>
#include <pthread.h>
#include <sys/ioctl.h>
#include <sys/random.h>

#include "base/log.h"
#include "base/paths.h"
#include "base/tunnel.h"
#include "storage/globald/tape_wire.h"

struct tape {
	pthread_mutex_t one_call;
	int fd; /* -1: the connection has ended */
	pid_t tunnel;
	char name[16];
};

static bool greet(int *fd, const struct pmf_key *key, const char *name, pid_t *tunnel)
{
	unsigned char challenge[PMF_PROOF_BYTES], proof[PMF_PROOF_BYTES];
	struct pmf_question question = { 0 };

	text_printf(question.tag, sizeof question.tag, TAPE_TAG "%s", name);
	if (getrandom(question.nonce, sizeof question.nonce, 0) != sizeof question.nonce ||
	    !tape_wire_receive(*fd, challenge, sizeof challenge))
		return false;
	*tunnel = tunnel_connect(fd, key);
	pmf_question_sign(&question, key, challenge);
	return *tunnel >= 0 && tape_wire_send(*fd, &question, sizeof question) &&
	       tape_wire_receive(*fd, proof, sizeof proof) &&
	       pmf_answer_is_genuine(&question, key, TAPE_VERSION, strlen(TAPE_VERSION), proof);
}

static int connect_to(const char *address, const struct pmf_key *key, const char *name, pid_t *ret_tunnel)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICHOST };
	_cleanup_free_ char *port = xasprintf("%d", PORT_TAPES);
	_cleanup_close_ int fd = -1;
	struct addrinfo *found;
	pid_t tunnel = 0;
	bool connected;

	if (getaddrinfo(address, port, &hints, &found) != 0)
		return -1;
	fd = socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	tape_wire_limit(fd, TAPE_HELLO_S);
	connected = fd >= 0 && connect(fd, found->ai_addr, found->ai_addrlen) == 0;
	freeaddrinfo(found);
	if (!connected || !greet(&fd, key, name, &tunnel)) {
		tunnel_end(&tunnel);
		return -1;
	}
	*ret_tunnel = tunnel;
	tape_wire_limit(fd, 0);
	return TAKE_FD(fd);
}

static int call(struct tape *tape, struct tape_frame request, const void *out, void *in, size_t room)
{
	struct tape_frame answer = { .value = -EIO };

	pthread_mutex_lock(&tape->one_call);
	if (tape->fd >= 0 &&
	    !(tape_frame_send(tape->fd, request, out) && tape_frame_receive(tape->fd, &answer, in, room))) {
		log_err("tape drive %s: the connection to its node has ended", tape->name);
		closep(&tape->fd);
		tape->fd = -1;
		answer.value = -EIO;
	}
	pthread_mutex_unlock(&tape->one_call);
	return request.op == TAPE_READ && answer.value >= 0 ? (int)answer.length : (int)answer.value;
}

int tape_open(const struct remote_device *drive, int flags, struct tape **ret)
{
	struct err err = { 0 };
	struct pmf_key key;
	struct tape *tape;
	pid_t tunnel = 0;
	int fd = -1, r;

	if (pmf_key_read(&key, &err) < 0) {
		log_err("tape drive %s: %s", drive->name, err.text);
		return -ENXIO;
	}
	for (size_t i = 0; i < drive->addresses.n && fd < 0; i++)
		fd = connect_to(drive->addresses.v[i], &key, drive->name, &tunnel);
	if (fd < 0) {
		log_warn("tape drive %s: its node does not answer on TCP port %d", drive->name, PORT_TAPES);
		return -ENXIO;
	}
	tape = xcalloc(1, sizeof *tape);
	*tape = (struct tape){ .one_call = PTHREAD_MUTEX_INITIALIZER, .fd = fd, .tunnel = tunnel };
	text_printf(tape->name, sizeof tape->name, "%s", drive->name);
	r = call(tape, (struct tape_frame){ .op = TAPE_OPEN, .value = flags }, NULL, NULL, 0);
	if (r < 0)
		tape_close(tape);
	else
		*ret = tape;
	return r;
}

/* A short read also keeps the kernel from reading a second record into the same buffer. */
int tape_read(struct tape *tape, void *data, size_t size)
{
	size = MIN(size, (size_t)TAPE_RECORD_MAX);
	return call(tape, (struct tape_frame){ .op = TAPE_READ, .value = (int64_t)size }, NULL, data, size);
}

int tape_write(struct tape *tape, const void *data, size_t size)
{
	if (size > TAPE_RECORD_MAX) {
		log_warn("tape drive %s: a record is larger than %u KiB; use a smaller block size",
			 tape->name, TAPE_RECORD_MAX / 1024);
		return -EINVAL;
	}
	return call(tape, (struct tape_frame){ .op = TAPE_WRITE, .length = (uint32_t)size }, data, NULL, 0);
}

int tape_control(struct tape *tape, unsigned command, void *data)
{
	bool reads = _IOC_DIR(command) & _IOC_READ;
	const struct tape_frame request = { TAPE_CONTROL, reads ? 0 : _IOC_SIZE(command), command };

	return tape_is_command(command) ? call(tape, request, data, data, reads ? _IOC_SIZE(command) : 0)
					: -ENOTTY;
}

int tape_flush(struct tape *tape)
{
	return call(tape, (struct tape_frame){ .op = TAPE_FLUSH }, NULL, NULL, 0);
}

void tape_close(struct tape *tape)
{
	closep(&tape->fd);
	tunnel_end(&tape->tunnel);
	free(tape);
}
