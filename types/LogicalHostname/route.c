#include "LogicalHostname/route.h"

#include <errno.h>

#include "api/lib/ask.h"
#include "base/log.h"
#include "base/program.h"
#include "base/scan.h"
#include "base/service_clock.h"
#include "network/net/hairpin.h"
#include "network/net/route_table.h"
#include "network/net/subnet_route.h"

#define NO_DEFAULT_MS	 2000 /* a network service has this time to restart */
#define WORKED_VALUE	 "route_has_worked"
#define METRIC_MAX	 0xffffff /* FRR reads the highest byte as a distance */
#define METRIC_PER_EPOCH 16
#define REPEAT_MARK	 "#$repeat" /* a line of a script */
#define PING_WAIT_MS	 300
#define PINGS_LOST_MAX	 3

/* The last owner may have been lost before it published its metric, or the resource is new.  The epoch covers
 * these cases, because each loss of a node begins a new one. */
int route_choose_metric(const struct method *m, struct lh_record *record, json_t *values, struct err *err)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	int last = METRIC_MAX;
	int64_t metric;
	char text[16];

	if (!record->routed)
		return 0;
	if (ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, err) != SCHA_ERR_NOERR)
		return err_prefix(err, -EIO, "cannot choose the metric of the route");
	(void)number_parse(ju_str(m->resource->values, METRIC_VALUE, ""), 1, METRIC_MAX, &last);
	metric = MIN((int64_t)last - 1, METRIC_MAX - cluster->epoch * METRIC_PER_EPOCH);
	record->metric = metric > 0 ? (uint32_t)metric : 1;
	text_printf(text, sizeof text, "%u", record->metric);
	ju_set_str(values, METRIC_VALUE, text);
	if (json_object_get(m->resource->values, WORKED_VALUE))
		ju_set_str(values, WORKED_VALUE, "yes");
	return 0;
}

static int run_command(const struct lh_record *record, const char *verb, const struct net_ip *ip,
		       struct err *err)
{
	char text[NET_IP_TEXT];
	const char *const argv[] = { record->command, verb, net_ip_text(ip, text), NULL };
	int r = *record->command ? program_do(argv, NULL, err) : 0;

	return r < 0 ? err_prefix(err, r, "Route_command") : 0;
}

int route_up(const struct lh_record *record, const struct net_ip *ip, struct err *err)
{
	int r = record->metric ? route_table_add(ip, record->metric, err) : 0;

	return r < 0 ? r : run_command(record, "up", ip, err);
}

int route_down(const struct lh_record *record, const struct net *net, const struct net_ip *ip,
	       struct err *err)
{
	int r = record->metric ? route_table_remove(ip, err) : 0;

	return net_find(net, ip) ? run_command(record, "down", ip, err) ?: r : r;
}

/* With a Route_command, nothing is known about the network.  So only a ping that used to come back counts. */
static int ping(struct route_watch *watch, const struct lh_record *record, size_t i, struct err *err)
{
	enum hairpin result = hairpin_try(&record->v[i], PING_WAIT_MS);
	char text[NET_IP_TEXT];

	watch->has_waited = result == HAIRPIN_LOST;
	watch->came_back[i] |= result == HAIRPIN_BACK;
	watch->lost_pings[i] = result == HAIRPIN_LOST ? watch->lost_pings[i] + 1 : 0;
	if (watch->lost_pings[i] < PINGS_LOST_MAX || (*record->command && !watch->came_back[i]))
		return 0;
	return err_set(err, -EHOSTUNREACH, "the routers do not send %s to this node; check %s",
		       net_ip_text(&record->v[i], text),
		       *record->command ? "what Route_command has set"
					: "the routing daemon and its sessions");
}

static int check_address(struct route_watch *watch, const struct method *m, const struct lh_record *record,
			 size_t i, struct err *err)
{
	int r = record->metric ? route_table_add(&record->v[i], record->metric, err) : 0;
	char text[NET_IP_TEXT];

	if (r > 0)
		log_warn("The route of %s in table %d was gone; it is repaired",
			 net_ip_text(&record->v[i], text), ROUTE_TABLE);
	if (r >= 0 && watch->repeats)
		r = run_command(record, "up", &record->v[i], err);
	if (r >= 0 && record->routed && !watch->has_waited && method_bool(m, "CheckRoute", false))
		r = ping(watch, record, i, err);
	return r;
}

int route_watch_init(struct route_watch *watch, struct method *m, const struct lh_record *record,
		     struct err *err)
{
	*watch = (struct route_watch){ 0 };
	if (*record->command)
		FOR_LINES(line, "%s", record->command)
			watch->repeats |= streq(line, REPEAT_MARK);
	watch->is_needed = record->routed || watch->repeats;
	return watch->is_needed ? method_load(m, err) : 0;
}

static void note_success(struct route_watch *watch, struct method *m, const struct lh_record *record)
{
	_cleanup_json_ json_t *values = NULL;
	const struct resource_instance *here;

	watch->has_worked |= json_object_get(m->resource->values, WORKED_VALUE) != NULL;
	for (size_t i = 0; i < record->n; i++)
		if (!watch->came_back[i])
			return;
	if (watch->has_worked || method_load(m, NULL) < 0)
		return;
	here = FIND(m->resource->nodes, node, m->resource->self);
	watch->has_worked = here && streq(here->status, "OK");
	values = json_deep_copy(m->resource->values) ?: json_object();
	ju_set_str(values, WORKED_VALUE, "yes");
	if (watch->has_worked)
		method_publish(m, SCHA_RSSTATUS_OK, here->message, NULL, values);
}

void route_note_default(struct route_watch *watch, const struct lh_record *record)
{
	bool is_lost = false;

	for (size_t i = 0; i < record->n; i++)
		if (net_has_default_route(&record->v[i]))
			watch->had_default[i] = true;
		else
			is_lost |= watch->had_default[i];
	watch->no_default_ms = is_lost ? watch->no_default_ms ?: service_clock_ms() : 0;
}

static void check_routers(struct route_watch *watch, struct method *m, const struct lh_record *record)
{
	watch->fault = (struct err){ 0 };
	watch->has_waited = false;
	for (size_t i = 0; i < record->n; i++)
		if (!record->lacking[i])
			(void)check_address(watch, m, record, i, &watch->fault);
	note_success(watch, m, record);
	watch->due_ms = service_clock_ms() + ROUTE_CHECK_MS;
}

void route_check(struct route_watch *watch, struct method *m, const struct lh_record *record)
{
	route_note_default(watch, record);
	if (!watch->is_needed)
		watch->fault = (struct err){ 0 };
	else if (service_clock_ms() >= watch->due_ms)
		check_routers(watch, m, record);
	if (watch->no_default_ms && service_clock_ms() >= watch->no_default_ms + NO_DEFAULT_MS)
		(void)err_set(&watch->fault, -ENETUNREACH, "this node has lost its default route");
}
