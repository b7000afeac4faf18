/* The kernel runs the program for adapters on single frames.  The program is attached nowhere. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <arpa/inet.h>
#include <bpf/bpf.h>
#include <cmocka.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/pkt_cls.h>
#include <stdio.h>
#include <time.h>

#include "network/gate/gate.h"

#define EXIT_SKIPPED 77

static struct gate gate;

static const struct frame {
	const char *from, *to, *advertised;
	uint16_t protocol;
	bool dropped;
} frames[] = {
	{ "10.0.0.5", "10.0.0.99", NULL, ETH_P_IP, true },
	{ "10.0.0.6", "10.0.0.99", NULL, ETH_P_IP, true },
	{ "10.0.0.99", "10.0.0.6", NULL, ETH_P_IP, true }, /* dispatched */
	{ "10.0.0.1", "10.0.0.99", NULL, ETH_P_IP, false },
	{ "10.0.0.5", "10.0.0.99", NULL, ETH_P_ARP, true },
	{ "10.0.0.1", "10.0.0.99", NULL, ETH_P_ARP, false },
	{ "fd00::5", "fd00::99", NULL, ETH_P_IPV6, true },
	{ "fd00::99", "fd00::5", NULL, ETH_P_IPV6, true },
	{ "fd00::1", "fd00::99", NULL, ETH_P_IPV6, false },
	{ "fe80::1", "ff02::1", "fd00::5", ETH_P_IPV6, true },
	{ "fe80::1", "ff02::1", "fd00::1", ETH_P_IPV6, false },
	{ "10.0.0.5", "10.0.0.99", NULL, ETH_P_LLDP, false },
};

static void put(uint8_t *at, const char *address)
{
	assert_int_equal(inet_pton(strchr(address, ':') ? AF_INET6 : AF_INET, address, at), 1);
}

static int verdict(const struct frame *f)
{
	uint8_t data[128] = { [12] = f->protocol >> 8, [13] = f->protocol & 0xff }, *body = data + ETH_HLEN;
	struct bpf_test_run_opts run = { .sz = sizeof run, .data_in = data, .data_size_in = sizeof data };

	put(body + (f->protocol == ETH_P_IPV6 ? 8 : f->protocol == ETH_P_ARP ? 14 : 12), f->from);
	put(body + (f->protocol == ETH_P_IP ? 16 : 24), f->to);
	if (f->advertised) {
		body[6] = IPPROTO_ICMPV6;
		body[40] = 136;
		put(body + 48, f->advertised);
	}
	assert_int_equal(bpf_prog_test_run_opts(gate.fd[GATE_ADAPTER_PROGRAM], &run), 0);
	return (int)run.retval;
}

static void guard(const char *address, enum gate_holder holder)
{
	struct gate_key key = { .holder = holder };

	put((uint8_t *)key.ip, address);
	assert_int_equal(bpf_map_update_elem(gate.fd[GATE_ADDRESSES], &key, &(uint8_t){ 1 }, BPF_ANY), 0);
}

static void test_only_a_closed_gate_drops_and_only_our_frames(void **state)
{
	struct timespec ts;

	clock_gettime(CLOCK_BOOTTIME, &ts);
	const uint64_t now_ns = (uint64_t)ts.tv_sec * 1000000000 + (uint64_t)ts.tv_nsec;
	const uint64_t times[] = { GATE_OPEN, now_ns + 3600000000000, now_ns, 0 };

	guard("::ffff:10.0.0.5", GATE_ON_ADAPTER);
	guard("::ffff:10.0.0.6", GATE_DISPATCHED);
	guard("fd00::5", GATE_ON_ADAPTER);
	for (size_t t = 0; t < ARRAY_SIZE(times); t++) {
		gate_close_at(&gate, times[t]);
		for (size_t i = 0; i < ARRAY_SIZE(frames); i++)
			if (verdict(&frames[i]) !=
			    (frames[i].dropped && times[t] <= now_ns ? TC_ACT_SHOT : TC_ACT_UNSPEC))
				fail_msg("time %zu, frame %zu", t, i);
	}
}

static void test_the_first_gap_is_the_reason(void **state)
{
	struct gate_page page = { 0 };
	char why[GATE_WHY_MAX];

	gate_page_set_gap(&page, GATE_GAP_PROCESSES, "processes");
	gate_page_set_gap(&page, GATE_GAP_CGROUP, "cgroup");
	assert_true(gate_page_has_gap(&page, why));
	assert_string_equal(why, "cgroup");
	gate_page_set_gap(&page, GATE_GAP_CGROUP, NULL);
	assert_true(gate_page_has_gap(&page, why));
	assert_string_equal(why, "processes");
	gate_page_set_gap(&page, GATE_GAP_PROCESSES, NULL);
	assert_false(gate_page_has_gap(&page, why));
	assert_string_equal(why, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_a_closed_gate_drops_and_only_our_frames),
		cmocka_unit_test(test_the_first_gap_is_the_reason),
	};
	struct gate_page page = { 0 };
	struct err err = { 0 };
	int r = gate_load(&gate, &page, &err);

	if (r < 0) {
		(void)fprintf(stderr, "%s\n", err.text);
		return r == -EPERM || r == -ENOSYS ? EXIT_SKIPPED : 1;
	}
	return cmocka_run_group_tests(tests, NULL, NULL);
}
