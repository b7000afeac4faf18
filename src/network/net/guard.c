#include "network/net/guard.h"

#include <bpf/bpf.h>
#include <errno.h>

#include "network/gate/adapters.h"
#include "network/net/announce.h"
#include "network/net/route_table.h"

struct gate_key net_guard_key(enum gate_holder holder, const struct net_ip *ip)
{
	struct gate_key key = { .ip[2] = htonl(0xffff), .holder = holder };

	memcpy(ip->family == AF_INET ? &key.ip[3] : key.ip, ip->bytes, net_ip_size(ip));
	return key;
}

/* The descriptor of the table of addresses, or a negative errno. */
static int open_table(void)
{
	_cleanup_(gate_page_closep) struct gate_page *page = NULL;
	int r = gate_page_open(false, &page, NULL);

	return r < 0 ? r : gate_page_object(page, GATE_ADDRESSES);
}

static int add_keys(const struct gate_page *page, enum gate_holder holder, const struct net_ip *ips, size_t n,
		    struct err *err)
{
	_cleanup_close_ int table = gate_page_object(page, GATE_ADDRESSES);

	for (size_t i = 0; i < n; i++) {
		struct gate_key key = net_guard_key(holder, &ips[i]);
		int r = table < 0 ? table : bpf_map_update_elem(table, &key, &(uint8_t){ 1 }, BPF_ANY);
		char text[NET_IP_TEXT];

		if (r < 0)
			return err_set(err, r, "cannot put %s behind the gate: %s",
				       net_ip_text(&ips[i], text), strerror(-r));
	}
	return 0;
}

int net_guard(enum gate_holder holder, const struct net_ip *ips, size_t n, struct err *err)
{
	_cleanup_(gate_page_closep) struct gate_page *page = NULL;
	struct err why = { 0 };
	int r = gate_page_open(true, &page, &why);

	if (r == -ENOENT || (r == 0 && !page->id[GATE_ADDRESSES]))
		return 0;
	if (r < 0)
		return err_set(err, r, "%s", why.text);
	r = add_keys(page, holder, ips, n, &why);
	if (r == 0)
		r = gate_adapters_guard(page, &why);
	if (r == 0)
		return 0;
	gate_page_set_gap(page, GATE_GAP_ADDRESSES, why.text);
	return atomic_load(&page->closed) ? err_set(err, r, "%s", why.text) : 0;
}

int net_guard_adapters(struct err *err)
{
	return net_guard(GATE_ON_ADAPTER, NULL, 0, err);
}

void net_unguard(enum gate_holder holder, const struct net_ip *ip)
{
	_cleanup_close_ int table = open_table();
	struct gate_key key = net_guard_key(holder, ip);

	if (table >= 0)
		(void)bpf_map_delete_elem(table, &key); /* it may not be there */
}

int net_guarded_list(struct strlist *ret)
{
	_cleanup_close_ int table = open_table();
	struct gate_key key, *after = NULL;

	while (table >= 0 && bpf_map_get_next_key(table, after, &key) == 0) {
		struct net_ip ip = net_ip_from_words(key.ip);
		char text[NET_IP_TEXT];

		strlist_add(ret, net_ip_text(&ip, text));
		after = &key;
	}
	return MIN(table, 0);
}

void net_guarded_announce(void)
{
	_cleanup_(announce_freep) struct announce *announce = NULL;
	_cleanup_(net_freep) struct net *net = NULL;
	_cleanup_free_ struct announce_target *targets = NULL;
	_cleanup_close_ int table = open_table();
	size_t n = 0;

	if (table < 0 || net_new(&net, NULL) < 0)
		return;
	targets = xcalloc(net_address_count(net) + 1, sizeof *targets);
	for (size_t i = 0; i < net_address_count(net); i++) {
		const struct net_assigned *a = net_address_at(net, i);
		const struct net_if *on = net_if_find(net, a->ifindex);
		struct gate_key key = net_guard_key(GATE_ON_ADAPTER, &a->ip);

		if (on && bpf_map_lookup_elem(table, &key, &(uint8_t){ 0 }) == 0)
			targets[n++] = (struct announce_target){ .ip = a->ip, .on = *on };
	}
	if (n && announce_new(targets, n, &announce, NULL) == 0)
		announce_send(announce);
}

static int remove_address(struct net *net, const struct gate_key *key, struct err *err)
{
	const struct net_if *lo = net_if_named(net, "lo");
	struct net_ip ip = net_ip_from_words(key->ip);

	if (key->holder == GATE_ON_ADAPTER) {
		(void)route_table_remove(&ip, NULL); /* if it stays, the next owner has a better one */
		return net_remove(net, &ip, err);
	}
	return lo ? net_remove_from(net, &ip, lo->index, (unsigned)net_ip_size(&ip) * 8, err) : 0;
}

int net_guarded_withdraw(struct err *err)
{
	_cleanup_(net_freep) struct net *net = NULL;
	_cleanup_close_ int table = open_table();
	struct gate_key key;
	int r = table < 0 ? table : bpf_map_get_next_key(table, NULL, &key);

	if (r == 0 && net_new(&net, err) < 0)
		return -EIO;
	for (; r == 0; r = bpf_map_get_next_key(table, &key, &key))
		if (key.holder == GATE_ON_ADAPTER && remove_address(net, &key, err) < 0)
			return -EIO;
	if (r == -ENOENT && table >= 0)
		return 0;
	return err_set(err, r, "cannot read the addresses behind the gate: %s", strerror(-r));
}

int net_guarded_remove(struct err *err)
{
	_cleanup_(net_freep) struct net *net = NULL;
	_cleanup_close_ int table = open_table();
	struct gate_key key;
	int r = table;

	if (r >= 0)
		r = net_new(&net, err);
	while (r >= 0 && (r = bpf_map_get_next_key(table, NULL, &key)) == 0) {
		r = remove_address(net, &key, err);
		if (r < 0)
			return r;
		r = bpf_map_delete_elem(table, &key);
	}
	if (r == -ENOENT && table >= 0)
		return 0;
	return err_set(err, r, "cannot read the addresses behind the gate: %s", strerror(-r));
}
