#include "network/net/syn_hold.h"

#include <bpf/bpf.h>

#include "base/clock.h"
#include "network/gate/page.h"
#include "network/net/guard.h"

#define START_MS 120000 /* about as long as Linux repeats a SYN */
#define LATE_MS	 10000

int syn_holds_open(void)
{
	_cleanup_(gate_page_closep) struct gate_page *page = NULL;
	int r = gate_page_open(false, &page, NULL);

	return r < 0 ? r : gate_page_syn_object(page, SYN_TABLE);
}

struct syn_key syn_key_of_address(const struct net_ip *ip)
{
	const struct gate_key guarded = net_guard_key(GATE_ON_ADAPTER, ip);
	struct syn_key key = { 0 };

	memcpy(key.ip, guarded.ip, sizeof key.ip);
	return key;
}

struct syn_key syn_key_of_port(int port)
{
	return (struct syn_key){ .port = htons((uint16_t)port) };
}

int syn_hold_set(int table, struct syn_key key, enum syn_mode mode, int64_t duration_ms)
{
	const struct syn_hold hold = { clock_ns(CLOCK_BOOTTIME) + (uint64_t)duration_ms * 1000000, mode };

	return table < 0 ? table : bpf_map_update_elem(table, &key, &hold, BPF_ANY);
}

enum syn_mode syn_hold_mode(int table, struct syn_key key)
{
	struct syn_hold hold;

	if (table < 0 || bpf_map_lookup_elem(table, &key, &hold) < 0)
		return SYN_NONE;
	return clock_ns(CLOCK_BOOTTIME) < hold.until_ns ? (enum syn_mode)hold.mode : SYN_NONE;
}

void syn_hold_end(int table, struct syn_key key)
{
	if (syn_hold_mode(table, key) != SYN_NONE)
		(void)bpf_map_delete_elem(table, &key);
}

void syn_holds_end_all(int table)
{
	struct syn_key key;

	while (table >= 0 && bpf_map_get_next_key(table, NULL, &key) == 0 &&
	       bpf_map_delete_elem(table, &key) == 0)
		;
}

void syn_hold_until_served(const struct net_ip *ip, enum syn_mode mode)
{
	_cleanup_close_ int table = syn_holds_open();

	(void)syn_hold_set(table, syn_key_of_address(ip), mode, START_MS);
}

void syn_hold_watch_late_clients(const struct net_ip *ip)
{
	_cleanup_close_ int table = syn_holds_open();

	(void)syn_hold_set(table, syn_key_of_address(ip), SYN_NONE, LATE_MS);
}
