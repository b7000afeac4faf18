/* PARHELION.public_network: moves a group away from a node that has lost its public network.  In a group with
 * a floating address, the monitor of that address does this. */
#include <errno.h>
#include <scha.h>
#include <signal.h>
#include <sys/wait.h>

#include "api/dsdl/command.h"
#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "api/lib/method.h"
#include "api/lib/scha_act.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/service_clock.h"
#include "base/varlink.h"

#define FLICKER_MS	500   /* a network that is down for a shorter time does not move the group */
#define ASK_AGAIN_MS	10000 /* if no other node could take the group */
#define PING		"ping -n -q -c 1 -i 0.5 -w 2 -- %s >/dev/null 2>&1" /* up to four requests */
#define PING_MS		3000						    /* with the lookup of the name */
#define HOST_CHARS	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.:%_-"
#define NO_SUCH_COMMAND 127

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

/* The exit code; -1: it has not ended. */
static int run(const char *line)
{
	int status = 0,
	    r = command_run(&(struct command){ .line = line, .timeout_ms = PING_MS, .signal = SIGKILL },
			    &status);

	return r == 0 && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static int check_hosts(const struct method *m, struct err *err)
{
	_cleanup_(strlist_done) struct strlist hosts = { 0 };
	int needed = (int)method_int(m, "Hosts_needed", 1), answers = 0;

	method_list(m, "Hosts", &hosts);
	for (size_t i = 0; i < hosts.n && answers < needed; i++) {
		_cleanup_free_ char *line = xasprintf(PING, hosts.v[i]);

		answers += !hosts.v[i][strspn(hosts.v[i], HOST_CHARS)] && run(line) == 0;
	}
	if (!hosts.n || answers >= needed)
		return 0;
	return err_set(err, -EHOSTUNREACH, "%d of Hosts answer to ping on this node, and Hosts_needed is %d",
		       answers, needed);
}

static int validate_hosts(const struct method *m, struct err *err)
{
	_cleanup_(strlist_done) struct strlist hosts = { 0 };

	method_list(m, "Hosts", &hosts);
	FOR_ALL(host, hosts)
		if (!*host || host[strspn(host, HOST_CHARS)])
			return err_set(
				err, -EINVAL,
				"Hosts: \"%s\" is no host name and no address; separate the hosts by commas",
				host);
	if (method_int(m, "Hosts_needed", 1) > (int64_t)MAX(hosts.n, (size_t)1))
		return err_set(err, -EINVAL, "Hosts_needed is %d, but Hosts lists only %zu; lower it",
			       (int)method_int(m, "Hosts_needed", 1), hosts.n);
	if (hosts.n && run("ping -V >/dev/null 2>&1") == NO_SUCH_COMMAND)
		return err_set(err, -ENOENT, "Hosts needs the program ping; install iputils-ping or iputils");
	return 0;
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
	int r = load(m, &networks, err) ?: validate_hosts(m, err);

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

	return load(m, &networks, err) ?: check_networks(m, networks, err) ?: check_hosts(m, err);
}

static void give_over(const struct method *m, const struct err *why)
{
	_cleanup_free_ char *text = xasprintf("Clients cannot reach the service: %s.", why->text);
	scha_err_t e;

	log_warn("%s", text);
	method_status(m, SCHA_RSSTATUS_FAULTED, text);
	e = act_control(SCHA_GIVEOVER, m->rg, m->rs, NULL, NULL);
	if (e != SCHA_ERR_NOERR)
		log_err("No other node can run the group: %s", scha_strerror(e));
}

/* The time until the next giveover or ping; -1: none is due. */
static int pause_ms(const struct method *m, int64_t ask_ms)
{
	int64_t ping_ms = MIN(method_int(m, "Thorough_probe_interval", 10) * 1000, (int64_t)INT32_MAX);

	if (ask_ms)
		return (int)MAX(ask_ms - service_clock_ms(), INT64_C(0));
	return *method_str(m, "Hosts", "") ? (int)ping_ms : -1;
}

/* clusterd reports each change of a network.  Returns only after an error; pmfd then starts it again. */
static int follow_networks(const struct method *m, struct vl_conn *cluster, struct err *err)
{
	_cleanup_shape_ const struct public_networks_reply *networks = NULL;
	int64_t ask_ms = 0; /* when to ask for a giveover; 0: the network works */
	bool is_told = false;

	for (;;) {
		_cleanup_json_ json_t *reply = NULL;
		int r = vl_conn_recv(cluster, networks ? pause_ms(m, ask_ms) : -1, &reply, NULL, NULL, err);
		struct err why = { 0 };

		if (r < 0 && (r != -ETIMEDOUT || !networks))
			return r;
		if (r >= 0) {
			shape_free(networks);
			networks = public_networks_reply_read(reply);
		}
		if ((check_networks(m, networks, &why) ?: check_hosts(m, &why)) == 0) {
			if (!is_told)
				method_status(m, SCHA_RSSTATUS_OK, "The public network works.");
			is_told = true;
			ask_ms = 0;
		} else if (!ask_ms) {
			ask_ms = service_clock_ms() + FLICKER_MS;
		} else if (r == -ETIMEDOUT) {
			give_over(m, &why);
			ask_ms = service_clock_ms() + ASK_AGAIN_MS;
			is_told = false;
		}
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
