/* The methods.  The name of the program selects the method. */
#include <errno.h>
#include <scha_types.h>

#include "LogicalHostname/lh.h"
#include "LogicalHostname/route.h"
#include "base/log.h"
#include "network/net/early_probe.h"
#include "network/net/guard.h"
#include "network/net/plumb.h"
#include "network/net/syn_hold.h"
#include "network/net/tcp_sockets.h"
#include "network/wake/notify.h"

#define RESET_MS 50     /* the next node wakes the other clients */

/* An address that is up but not in the record was not added by this resource: it belongs to the node, or was added by hand. */
static int check_not_foreign(const struct net *net, const struct lh_addresses *wanted, const struct lh_record *record,
			     struct err *err)
{
	for (size_t i = 0; i < wanted->n; i++) {
		const struct net_assigned *a = net_find(net, &wanted->v[i].ip);
		const struct net_if *on = a ? net_if_find(net, a->ifindex) : NULL;
		char text[NET_IP_TEXT];

		if (a && !lh_record_has(record, &a->ip))
			return err_set(err, -EADDRINUSE, "%s is already up on %s of this node, but not because of this resource",
				       net_ip_text(&a->ip, text), on ? on->name : "an interface");
	}
	return 0;
}

/* SUNW.SharedAddress has the same methods under other names. */
static bool is_shared(const struct method *m)
{
	return strncmp(m->name, "sa_", 3) == 0;
}

/* Collects the data that Prenet_start, Start and Validate need. */
static int survey(struct method *m, struct net **ret_net, struct lh_addresses *ret, struct lh_record *ret_record, char **ret_found,
		  struct err *err)
{
	int r = method_load(m, err);

	if (r == 0)
		r = lh_enter_container(m, err);
	if (r == 0)
		r = net_new(ret_net, err);
	if (r == 0)
		r = lh_resolve(m, *ret_net, ret, ret_found, err);
	if (r == 0)
		r = lh_record_read(m->rs, ret_record, err);
	if (r == 0 && is_shared(m) && method_is_check(m))       /* each node of a scalable service has the address */
		return 0;
	return r < 0 ? r : check_not_foreign(*ret_net, ret, ret_record, err);
}

/* Only a server that binds an address before it is up needs this, so a failure is only logged. */
static void plumb(const struct method *m, const struct net_ip *ip)
{
	char text[NET_IP_TEXT];
	struct err why = { 0 };

	if (net_plumb(m->rs, ip->family, &why) < 0)
		log_warn("servers cannot bind %s while it is down: %s", net_ip_text(ip, text), why.text);
}

static void unplumb(const struct method *m)
{
	struct err why = { 0 };

	if (net_unplumb(m->rs, &why) < 0)
		log_warn("%s", why.text);
}

/* Start also does the work of Prenet_start, or Stop that of Postnet_stop (core/rgm/plumbing.h). */
static bool does_both_steps(const struct method *m) { return method_given(m, "Both_steps"); }

/* networks: what the cluster says about the public networks of this node; NULL: only the carriers count. */
static int check_links(const struct lh_addresses *wanted, const struct public_networks_reply *networks, struct err *err)
{
	for (size_t i = 0; i < wanted->n; i++) {
		const char *on = wanted->v[i].on.name, *down = lh_network_down(networks, on);
		char text[NET_IP_TEXT];

		if (!wanted->v[i].on.running)
			return err_set(err, -ENETDOWN, "interface %s has no carrier for %s", on, net_ip_text(&wanted->v[i].ip, text));
		if (down)
			return err_set(err, -ENETDOWN, "the public network of %s (%s) is down on this node", on, down);
	}
	return 0;
}

static int check_interfaces(struct method *m, const struct public_networks_reply *networks, struct lh_addresses *ret, struct err *err)
{
	_cleanup_(net_freep) struct net *net = NULL;
	_cleanup_free_ char *found = NULL;
	struct lh_record record;

	return survey(m, &net, ret, &record, &found, err) ?: check_links(ret, networks, err);
}

static int prenet_start(struct method *m, struct err *err)
{
	struct lh_addresses wanted;
	int r = check_interfaces(m, NULL, &wanted, err);

	for (size_t i = 0; r == 0 && i < wanted.n; i++)
		plumb(m, &wanted.v[i].ip);
	return r;
}

static int check_carriers(struct method *m, struct err *err) { return check_interfaces(m, NULL, &(struct lh_addresses) { 0 }, err); }

/* Another node wants to give the group away.  An interface with a carrier may still reach nobody. */
static int monitor_check(struct method *m, struct err *err)
{
	_cleanup_shape_ const struct public_networks_reply *networks = lh_networks();

	return check_interfaces(m, networks, &(struct lh_addresses) { 0 }, err);
}

static int remove_all(struct net *net, const struct lh_record *record, struct err *err)
{
	int r = 0;

	for (size_t i = 0; i < record->n; i++) {
		char text[NET_IP_TEXT];
		struct err why = { 0 };
		int n;

		if (route_down(record, net, &record->v[i], &why) < 0)
			log_err("%s", why.text);        /* the address must go all the same */
		n = net_remove(net, &record->v[i], err);
		if (n > 0) {
			syn_hold_watch_late_clients(&record->v[i]);
			log_info("address %s is down", net_ip_text(&record->v[i], text));
		}
		if (n >= 0)
			net_unguard(GATE_ON_ADAPTER, &record->v[i]);
		r = n < 0 ? n : r;              /* remove the other addresses in any case */
	}
	wake_notify(false);
	return r;
}

static int add_all(struct net *net, const struct lh_addresses *wanted, const struct lh_record *record, enum syn_mode hold, struct err *err)
{
	for (size_t i = 0; i < wanted->n; i++) {
		const struct announce_target *t = &wanted->v[i];
		char text[NET_IP_TEXT];
		int r;

		syn_hold_until_served(&t->ip, hold);
		r = net_add(net, &t->ip, &t->on, wanted->prefix[i], record->metric, err);
		if (r == 0 || r == -EEXIST)
			r = route_up(record, &t->ip, err);
		if (r < 0)
			return r;
		log_info("address %s is up on %s", net_ip_text(&t->ip, text), t->on.name);
	}
	return 0;
}

static const char *family_of(const struct net_ip *ip) { return ip->family == AF_INET ? "IPv4" : "IPv6"; }

/* A name may have an address of a family that the cluster does not use.  So an address is lacking only if an earlier start had its family. */
static void fill_record(const struct method *m, const struct lh_addresses *wanted, struct lh_record *ret, json_t *families)
{
	*ret = (struct lh_record) { .routed = method_bool(m, "Routed", false) };
	text_printf(ret->command, sizeof ret->command, "%s", method_str(m, "Route_command", ""));
	for (size_t i = 0; i < wanted->n; i++) {
		ret->v[ret->n++] = wanted->v[i].ip;
		ju_set_str(families, family_of(&wanted->v[i].ip), "up");
	}
	for (size_t i = 0; i < wanted->lacking_count && ret->n < LH_ADDRESSES_MAX; i++) {
		const char *family = family_of(&wanted->lacking[i]);

		if (streq(ju_str(families, family, ""), "up") || !json_object_get(m->resource->values, family))
			continue;
		ret->lacking[ret->n] = true;
		ret->v[ret->n++] = wanted->lacking[i];
		ju_set_str(families, family, "lacking");
	}
}

static void publish(const struct method *m, const struct lh_record *record, const char *found, json_t *families)
{
	bool lacks = record->lacking[record->n - 1];
	char ip[NET_IP_TEXT];
	_cleanup_free_ char *text = lacks ? xasprintf("Clients cannot reach %s: no interface of this node is on its subnet.",
						      net_ip_text(&record->v[record->n - 1], ip))
					  : xasprintf("%s online.", is_shared(m) ? "SharedAddress" : "LogicalHostname");

	method_publish(m, lacks ? SCHA_RSSTATUS_DEGRADED : SCHA_RSSTATUS_OK, text, found, families);
}

static int start(struct method *m, struct err *err)
{
	_cleanup_(net_freep) struct net *net = NULL;
	_cleanup_(announce_freep) struct announce *announce = NULL;
	_cleanup_json_ json_t *families = json_object();
	_cleanup_free_ char *found = NULL;
	struct lh_addresses wanted;
	struct lh_record record;
	int r = survey(m, &net, &wanted, &record, &found, err);

	if (r == 0 && does_both_steps(m))
		r = check_links(&wanted, NULL, err);
	if (r == 0)
		r = announce_new(wanted.v, wanted.n, &announce, err);
	if (r < 0)
		return r;
	announce_excuse(announce, lh_is_remains_of_dead_node, net);
	r = early_probe_confirm(m->rs, wanted.v, wanted.n, announce, err);
	if (r < 0)
		return r;
	fill_record(m, &wanted, &record, families);
	r = route_choose_metric(m, &record, families, err) ?: lh_record_write(m->rs, &record, err);
	if (r == 0)
		r = net_guard(GATE_ON_ADAPTER, record.v, record.n, err);
	if (r == 0)
		r = add_all(net, &wanted, &record, method_given(m, "Hold_all") ? SYN_STARTING : SYN_UNSERVED, err);
	if (r < 0) {
		(void)remove_all(net, &record, NULL);   /* if this fails, Stop tries again */
		return r;
	}
	announce_repeatedly(TAKE_PTR(announce));
	wake_notify(record.routed);
	unplumb(m);
	publish(m, &record, found, families);
	return 0;
}

static int give_up(struct method *m, bool is_stop, struct err *err)
{
	_cleanup_(net_freep) struct net *net = NULL;
	struct lh_record record;
	int r = lh_record_read(m->rs, &record, err);

	if (r < 0 || record.n == 0)
		return r;
	r = lh_enter_container(m, err);
	for (size_t i = 0; r == 0 && is_stop && !does_both_steps(m) && i < record.n; i++)
		plumb(m, &record.v[i]);
	if (r == 0 || r == -ENOENT)             /* the container may have shared the network of the machine */
		r = net_new(&net, err);
	if (r == 0 && is_stop && route_remove_later(m, &record)) {
		record.metric = 0;
		(void)lh_record_write(m->rs, &record, NULL);    /* after an error, Postnet_stop removes the routes */
	}
	if (r == 0 && method_given(m, "Reset_clients"))         /* core/rgm/standbys.h */
		tcp_sockets_reset(record.v, record.n, RESET_MS);
	return r < 0 ? r : remove_all(net, &record, err);
}

/* The last part of Postnet_stop; `r` is the result so far. */
static int forget(struct method *m, int r)
{
	(void)lh_enter_container(m, NULL);      /* give_up() does not, if Start has never run; a container that is gone needs nothing */
	unplumb(m);
	if (r == 0)
		lh_record_remove(m->rs);
	return r;
}

static int stop(struct method *m, struct err *err)
{
	int r = give_up(m, true, err);

	if (r == 0)
		method_status(m, SCHA_RSSTATUS_OFFLINE, is_shared(m) ? "SharedAddress offline." : "LogicalHostname offline.");
	return does_both_steps(m) ? forget(m, r) : r;
}

static int postnet_stop(struct method *m, struct err *err) { return forget(m, give_up(m, false, err)); }

static int check_route_command(const char *path, struct err *err)
{
	if (*path && (*path != '/' || strlen(path) >= sizeof ((struct lh_record *)0)->command || access(path, X_OK) < 0))
		return err_set(err, -EINVAL, "Route_command: %s is not the full path of a program on this node", path);
	return 0;
}

static int validate(struct method *m, struct err *err)
{
	_cleanup_(net_freep) struct net *net = NULL;
	_cleanup_free_ char *found = NULL;
	struct lh_addresses wanted;
	struct lh_record record;
	int r;

	if (m->update && !method_given(m, "HostnameList") && !method_given(m, "NetIfList") && !method_given(m, "Routed") &&
	    !method_given(m, "Route_command") && !method_is_check(m))
		return 0;                       /* no relevant change */
	r = survey(m, &net, &wanted, &record, &found, err);
	if (r == -ENODEV)
		lh_explain_subnet(m, is_shared(m), err);
	if (r == 0 && is_shared(m) && !method_is_check(m))
		lh_warn_of_routers(net);
	if (r == 0)
		r = lh_check_netiflist(m, err) ?: check_route_command(method_str(m, "Route_command", ""), err);
	if (r == 0)
		r = lh_check_unique(m, &wanted, err);
	if (r == 0)
		printf("same: %s\n", found);
	return r;
}

static int monitor(struct method *m, struct err *err)
{
	int r = lh_enter_container(m, err);

	return r < 0 ? r : lh_monitor(m, is_shared(m) ? "SharedAddress" : "LogicalHostname", err);
}

static const struct method_row methods[] = {
	{ "lh_prenet_start", prenet_start },
	{ "lh_start",        start },
	{ "lh_stop",         stop },
	{ "lh_postnet_stop", postnet_stop },
	{ "lh_validate",     validate },
	{ "lh_monitor_check", monitor_check },
	{ "lh_probe",        monitor },
	{ "sa_prenet_start", prenet_start },
	{ "sa_start",        start },
	{ "sa_stop",         stop },
	{ "sa_postnet_stop", postnet_stop },
	{ "sa_validate",     validate },
	{ "sa_monitor_check", check_carriers },
	{ "sa_probe",        monitor },
};

int main(int argc, char **argv)
{
	const char *slash = strrchr(argv[0], '/'), *name = slash ? slash + 1 : argv[0];

	if (streq(name, "lh_monitor_start") || streq(name, "sa_monitor_start"))
		return lh_control_monitor(argc, argv, *name == 's' ? "sa_probe" : "lh_probe", false);
	if (streq(name, "lh_monitor_stop") || streq(name, "sa_monitor_stop"))
		return lh_control_monitor(argc, argv, NULL, false);
	if (streq(name, "lh_update") || streq(name, "sa_update"))
		return lh_control_monitor(argc, argv, NULL, true);
	return method_main(argc, argv, methods, ARRAY_SIZE(methods));
}
