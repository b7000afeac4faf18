#include "network/net/dispatch/plan.h"

#include <arpa/inet.h>
#include <stdio.h>

#include "base/nodeset.h"
#include "base/shapes/effects.h"

#define WEIGHT_MAX 1000000
#define FLOWS_DEFAULT 65536             /* if Conn_threshold is 0 */
#define FLOWS_MAX 1048576

/* ---- buckets ---- */

/* Maglev hashing (Eisenbud and others, NSDI 2016).  Each node has its own order of all buckets, and takes the next free one when it is its
 * turn.  An order that steps by a constant visits each bucket once, because their number is prime. */
static uint32_t hash(uint32_t x)
{
	x = (x ^ (x >> 16)) * 0x7feb352d;
	x = (x ^ (x >> 15)) * 0x846ca68b;
	return x ^ (x >> 16);
}

static uint32_t last_with_weight(const uint32_t weight[DISPATCH_NODES + 1])
{
	uint32_t id = DISPATCH_NODES;

	while (id && !weight[id])
		id--;
	return id;
}

/* The node that is furthest behind its share, if it gets one more; 0: no node has a weight. */
static uint32_t neediest(const uint32_t weight[DISPATCH_NODES + 1], const uint32_t has[DISPATCH_NODES + 1], uint32_t last)
{
	uint32_t best = 0;

	for (uint32_t id = 1; id <= last; id++)
		if (weight[id] && (!best || (uint64_t)(has[id] + 1) * weight[best] < (uint64_t)(has[best] + 1) * weight[id]))
			best = id;
	return best;
}

void dispatch_fill(const uint32_t weight[DISPATCH_NODES + 1], uint8_t ret_first[DISPATCH_BUCKETS])
{
	uint32_t at[DISPATCH_NODES + 1], has[DISPATCH_NODES + 1] = { 0 }, last = last_with_weight(weight);

	memset(ret_first, 0, DISPATCH_BUCKETS);
	for (uint32_t id = 1; id <= DISPATCH_NODES; id++)
		at[id] = hash(2 * id) % DISPATCH_BUCKETS;
	for (uint32_t taken = 0; taken < DISPATCH_BUCKETS; taken++) {
		uint32_t id = neediest(weight, has, last);

		if (!id)
			return;
		while (ret_first[at[id]])
			at[id] = (at[id] + 1 + hash(2 * id + 1) % (DISPATCH_BUCKETS - 1)) % DISPATCH_BUCKETS;
		ret_first[at[id]] = (uint8_t)id;
		has[id]++;
	}
}

void dispatch_take_turns(const uint32_t weight[DISPATCH_NODES + 1], uint8_t ret_turn[DISPATCH_TURNS])
{
	uint32_t had[DISPATCH_NODES + 1] = { 0 }, last = last_with_weight(weight);

	for (size_t i = 0; i < DISPATCH_TURNS; i++) {
		uint32_t id = neediest(weight, had, last);

		ret_turn[i] = (uint8_t)id;
		had[id]++;
	}
}

/* ---- addresses and ports ---- */

struct dispatch_ip dispatch_ip_from(const struct net_ip *ip)
{
	struct dispatch_ip r = { { 0, 0, htonl(0xffff), 0 } };

	if (ip->family == AF_INET)
		memcpy(&r.word[3], ip->bytes, 4);
	else
		memcpy(&r, ip->bytes, sizeof r);
	return r;
}

static void add_own(struct dispatch_plan *plan, const struct net_ip *ip)
{
	for (size_t i = 0; i < plan->own_count; i++)
		if (net_ip_equal(&plan->own[i], ip))
			return;
	plan->own = xrealloc(plan->own, (plan->own_count + 1) * sizeof *plan->own);
	plan->own[plan->own_count++] = *ip;
}

static void add_row(struct dispatch_plan *plan, const struct net_ip *ip, uint16_t port, uint8_t protocol)
{
	struct dispatch_row row = { .service = { .ip = dispatch_ip_from(ip), .port = htons(port), .protocol = protocol },
				    .group = plan->group_count - 1 };

	for (size_t i = 0; i < plan->row_count; i++)    /* if two resources have the same port, the first one gets its packets */
		if (memcmp(&plan->rows[i].service, &row.service, sizeof row.service) == 0)
			return;
	plan->rows = xrealloc(plan->rows, (plan->row_count + 1) * sizeof *plan->rows);
	plan->rows[plan->row_count++] = row;
}

/* "80/tcp"; "80/tcp6" means the same; "80/tcp/www": only the addresses of this host name. */
static void add_ports(struct dispatch_plan *plan, const char *ports, const char *host, const struct net_ip *ip)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	strlist_split(&list, ports, ",");
	for (size_t i = 0; i < list.n; i++) {
		_cleanup_(strlist_done) struct strlist part = { 0 };
		int port;

		strlist_split(&part, list.v[i], "/");
		if (part.n < 2 || number_parse(part.v[0], 1, 65535, &port) < 0 || (part.n > 2 && !streq(part.v[2], host)))
			continue;
		add_row(plan, ip, (uint16_t)port, strncasecmp(part.v[1], "udp", 3) == 0 ? IPPROTO_UDP : IPPROTO_TCP);
	}
}

/* found: "host name www is 10.0.0.5 and fd00::5, host name ftp is 10.0.0.6", as SharedAddress reports it. */
static void add_addresses(struct dispatch_plan *plan, const struct scalable_service *service, const char *found, bool all_ports)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	const char *host = "";

	strlist_split(&words, found, " ,");
	for (size_t i = 0; i < words.n; i++) {
		struct net_ip ip;

		if (i >= 2 && streq(words.v[i - 1], "name") && streq(words.v[i - 2], "host")) {
			host = words.v[i];
			continue;
		}
		if (!net_ip_parse(words.v[i], &ip))
			continue;
		add_ports(plan, service->ports, host, &ip);
		if (all_ports)
			add_row(plan, &ip, 0, 0);
		if (service->here)
			add_own(plan, &ip);
	}
}

/* ---- services ---- */

static uint32_t flags_of(const struct scalable_service *service)
{
	bool sticky = strcasecmp(service->policy, "LB_WEIGHTED") != 0, strong = sticky && !service->weak;

	return (sticky ? DISPATCH_STICKY : 0) | (strong ? DISPATCH_STRONG : 0) | (strong && service->udp ? DISPATCH_UDP : 0) |
	       (service->round_robin ? DISPATCH_ROUND_ROBIN : 0);
}

static uint32_t member_after(nodeset members, uint32_t self)
{
	uint32_t next = nodeset_next(members, self);

	return next ? next : nodeset_next(members, 0);
}

static void fill_group(struct dispatch_group *group, const struct scalable_service *service, uint32_t self, nodeset apart)
{
	nodeset members = (nodeset)service->members & ~apart;
	uint32_t weight[DISPATCH_NODES + 1] = { 0 };
	const char *key;
	json_t *v;

	json_object_foreach(service->weights, key, v) {
		unsigned long id = strtoul(key, NULL, 10);

		if (id <= DISPATCH_NODES && !(id && nodeset_has(apart, (uint32_t)id)))
			weight[id] = (uint32_t)MIN(json_integer_value(v), (json_int_t)WEIGHT_MAX);
		if (id <= DISPATCH_NODES && weight[id])
			group->open |= (uint64_t)1 << (id % 64);
	}
	group->flags = flags_of(service) | (weight[self] ? DISPATCH_OPEN : 0);
	group->members = (uint32_t)__builtin_popcountll(members);
	group->next = member_after(members, self);
	group->affinity_s = (int32_t)MIN(service->affinity_timeout, (int64_t)INT32_MAX);
	dispatch_fill(weight, group->first);
	if (group->flags & DISPATCH_ROUND_ROBIN)
		dispatch_take_turns(weight, group->turn);
}

static void add_service(struct dispatch_plan *plan, const struct scalable_service *service, uint32_t self, nodeset apart)
{
	bool sticky_wild = strcasecmp(service->policy, "LB_STICKY_WILD") == 0;
	struct dispatch_named_group *group = &plan->groups[plan->group_count++];
	int64_t threshold = service->conn_threshold;

	group->name = xstrdup(service->name);
	group->probe = service->probe > 0 && service->probe <= DISPATCH_NODES ? (uint32_t)service->probe : 0;
	fill_group(&group->map, service, self, apart);
	plan->strong |= (group->map.flags & DISPATCH_STRONG) != 0;
	if (group->map.flags & DISPATCH_ROUND_ROBIN)
		plan->flows += (uint32_t)(threshold ? MIN(threshold, (int64_t)FLOWS_MAX) : FLOWS_DEFAULT);
	FOR_ALL(found, service->addresses)
		add_addresses(plan, service, found, sticky_wild || service->generic);
}

struct dispatch_plan *dispatch_plan_new(const json_t *services, uint32_t self) { return dispatch_plan_without(services, self, 0); }

struct dispatch_plan *dispatch_plan_without(const json_t *services, uint32_t self, nodeset apart)
{
	struct dispatch_plan *plan = xcalloc(1, sizeof *plan);

	plan->groups = xcalloc(MIN(json_array_size(services), (size_t)DISPATCH_GROUPS) + 1, sizeof *plan->groups);
	FOR_EACH_READ(scalable_service, service, services)
		if (plan->group_count < DISPATCH_GROUPS)
			add_service(plan, service, self, apart);
	return plan;
}

struct dispatch_plan *dispatch_plan_free(struct dispatch_plan *plan)
{
	for (size_t i = 0; plan && i < plan->group_count; i++)
		free(plan->groups[i].name);
	if (plan) {
		free(plan->groups);
		free(plan->rows);
		free(plan->own);
		free(plan);
	}
	return NULL;
}
