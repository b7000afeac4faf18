/* PARHELION.public_network: moves a group away from a node that has lost its public network.  In a group with
 * a floating address, the monitor of that address does this. */
#include <errno.h>
#include <scha.h>
#include <signal.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "api/lib/method.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/service_clock.h"
#include "base/varlink.h"

#define FLICKER_MS   500   /* a network that is down for a shorter time does not move the group */
#define ASK_AGAIN_MS 10000 /* if no other node could take the group */

static bool is_for_clients(const struct method *m, const struct public_adapter *adapter)
{
	const char *name = method_str(m, "Adapter", "");

	return !*name || streq(name, adapter->name) || streq(name, adapter->group);
}

/* -ENETDOWN: no group of adapters that clients use works. */
static int check_networks(const struct method *m, const struct public_networks_reply *networks,
			  struct err *err)
{
	const struct public_adapter *down = NULL;

	FOR_ALL(adapter, networks->adapters) {
		if (!is_for_clients(m, adapter))
			continue;
		if (!streq(adapter->status, "DOWN"))
			return 0;
		down = down ?: adapter;
	}
	return down ? err_set(err, -ENETDOWN, "the public network of %s (%s) is down on this node",
			      down->name, down->group)
		    : 0;
}

static int load(struct method *m, const struct public_networks_reply **ret, struct err *err)
{
	int r = method_load(m, err);

	if (r == 0 && ASK_READ("PublicNetworks", NULL, public_networks_reply, ret, err) != SCHA_ERR_NOERR)
		r = -EIO;
	return r;
}

static int validate(struct method *m, struct err *err)
{
	_cleanup_shape_ const struct public_networks_reply *networks = NULL;
	int r = load(m, &networks, err);

	if (r || !*method_str(m, "Adapter", ""))
		return r;
	FOR_ALL(adapter, networks->adapters)
		if (is_for_clients(m, adapter))
			return 0;
	return err_set(err, -ENODEV, "Adapter: %s is no public adapter of this node; pnmstat -l shows them",
		       method_str(m, "Adapter", ""));
}

static int monitor_check(struct method *m, struct err *err)
{
	_cleanup_shape_ const struct public_networks_reply *networks = NULL;

	return load(m, &networks, err) ?: check_networks(m, networks, err);
}

static void give_over(const struct method *m, const struct err *why)
{
	_cleanup_free_ char *text = xasprintf("Clients cannot reach the service: %s.", why->text);
	scha_err_t e;

	log_warn("%s", text);
	method_status(m, SCHA_RSSTATUS_FAULTED, text);
	e = scha_control(SCHA_GIVEOVER, m->rg, m->rs);
	if (e != SCHA_ERR_NOERR)
		log_err("No other node can run the group: %s", scha_strerror(e));
}

/* clusterd reports each change of a network.  Returns only after an error; pmfd then starts it again. */
static int follow_networks(const struct method *m, struct vl_conn *cluster, struct err *err)
{
	struct err why = { 0 };
	int64_t ask_ms = 0; /* when to ask for a giveover; 0: the network works */
	bool is_told = false;

	for (;;) {
		_cleanup_shape_ const struct public_networks_reply *networks = NULL;
		_cleanup_json_ json_t *reply = NULL;
		int wait_ms = ask_ms ? (int)MAX(ask_ms - service_clock_ms(), INT64_C(0)) : -1;
		int r = vl_conn_recv(cluster, wait_ms, &reply, NULL, NULL, err);

		if (r == -ETIMEDOUT) {
			give_over(m, &why);
			ask_ms = service_clock_ms() + ASK_AGAIN_MS;
			is_told = false;
			continue;
		}
		if (r < 0)
			return r;
		networks = public_networks_reply_read(reply);
		ask_ms =
			check_networks(m, networks, &why) < 0 ? ask_ms ?: service_clock_ms() + FLICKER_MS : 0;
		if (!ask_ms && !is_told)
			method_status(m, SCHA_RSSTATUS_OK, "The public network works.");
		is_told |= !ask_ms;
	}
}

static int monitor_loop(struct method *m, struct err *err)
{
	struct vl_conn *cluster = NULL;
	int r = method_load(m, err)
			?: vl_conn_open(path_state(PATH_CLUSTERD_SOCK), ASK_TIMEOUT_MS, &cluster, err);

	r = r ?: vl_conn_send(cluster, ASK_CLUSTER("PublicNetworks"), NULL, true, err);
	r = r ?: follow_networks(m, cluster, err);
	vl_conn_close(cluster);
	return r;
}

static int monitor_start(struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "mon");

	return pmf_start_program(m, tag, "loop", err);
}

static int monitor_stop(struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "mon");

	return pmf_stop(tag, SIGKILL, -1, err);
}

/* Start does not refuse a node without network: if no node has one, the group would start nowhere. */
static int succeed(struct method *m, struct err *err)
{
	return 0;
}

int main(int argc, char **argv)
{
	static const struct method_row methods[] = {
		{ "public_network_start", succeed },
		{ "public_network_stop", succeed },
		{ "public_network_validate", validate },
		{ "public_network_monitor_start", monitor_start },
		{ "public_network_monitor_stop", monitor_stop },
		{ "public_network_monitor_check", monitor_check },
		{ "public_network_monitor_loop", monitor_loop },
	};

	return method_main(argc, argv, methods, ARRAY_SIZE(methods));
}
