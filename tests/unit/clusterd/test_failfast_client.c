/* The timer signals of base/breaks.h must not make a request to failfastd fail with EINTR. */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <cmocka.h>

#include "node/failfastd/protocol.h"

#define ANSWERING_SIGNAL 20

static int ends[2], memory;
static volatile sig_atomic_t signals;

static void answer_late(int signal)
{
	union {
		struct cmsghdr header;
		char room[CMSG_SPACE(sizeof(int))];
	} control = { .header = { .cmsg_level = SOL_SOCKET,
				  .cmsg_type = SCM_RIGHTS,
				  .cmsg_len = CMSG_LEN(sizeof(int)) } };
	struct ff_message answer = { .type = FF_ACK };
	struct iovec data = { &answer, sizeof answer };
	const struct msghdr out = {
		.msg_iov = &data, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control
	};

	memcpy(CMSG_DATA(&control.header), &memory, sizeof memory);
	if (++signals == ANSWERING_SIGNAL)
		(void)sendmsg(ends[1], &out, 0);
}

static void test_signals_do_not_end_the_wait_for_the_lease(void **state)
{
	const struct sigaction action = { .sa_handler = answer_late, .sa_flags = SA_RESTART };
	const struct itimerval often = { .it_value.tv_usec = 1000, .it_interval.tv_usec = 1000 };
	const struct timeval limit = { .tv_sec = 10 };
	const struct failfast_shown *shown = NULL;
	int r;

	memory = memfd_create("shown", MFD_CLOEXEC);
	assert_int_equal(ftruncate(memory, sizeof *shown), 0);
	assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends), 0);
	assert_int_equal(setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit), 0);
	assert_int_equal(sigaction(SIGALRM, &action, NULL), 0);
	assert_int_equal(setitimer(ITIMER_REAL, &often, NULL), 0);
	r = failfast_show(ends[0], &shown, NULL);
	assert_int_equal(setitimer(ITIMER_REAL, &(struct itimerval){ 0 }, NULL), 0);
	assert_int_equal(r, 0);
	assert_non_null(shown);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_signals_do_not_end_the_wait_for_the_lease),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
