/* Quorum devices, fence agents, and the first configuration on the disks. */
#include <stdarg.h>

#include "base/infrastructure.h"
#include "core/dev/disktable.h"
#include "sim.h"

/* ---- quorum devices ---- */

static json_t *device_result(const char *result, const char *text, nodeset keys)
{
	return ju_pack("{ss,ss,so}", "result", result, "text", text, "keys", nodeset_to_json(keys));
}

/* Each node has a disk of its own, and usually one that all nodes share. */
static json_t *found_disks(uint32_t id)
{
	_cleanup_free_ char *own = xasprintf("eui.002538000000000%u", id);
	json_t *disks = ju_pack("[{ss,ss,ss,ss,ss}]", "name", "nvme0n1", "path", "/dev/nvme0n1", "type", "nvme", "id", own, "size", "1000");

	if (chance(70))
		ju_push(disks, ju_pack("{ss,ss,ss,ss,ss}", "name", "nvme1n1", "path", "/dev/nvme1n1", "type", "nvme", "id", SHARED_DISK, "size",
				       "2000"));
	return disks;
}

/* "d3" is device 3. */
static uint32_t device_of(const json_t *request)
{
	if (streq(ju_str(request, "op", ""), "watch"))
		return DEVD_WATCH;
	if (streq(ju_str(request, "op", ""), "scan"))
		return DEVD_SCAN;

	uint32_t q = (uint32_t)strtoul(ju_str(request, "name", "-") + 1, NULL, 10);

	assert(q >= 1 && q <= DEVICES_MAX);
	return q;
}

static void set_holder(uint32_t id)
{
	w.device[DISK].holder = id;
	w.device[DISK].keys = id ? node_bit(id) : SCSI2_NODES;
}

void lose_reservation(uint32_t id)
{
	if (!w.scsi2 || w.device[DISK].holder != id)
		return;
	set_holder(0);
	w.device[DISK].late |= SCSI2_NODES & ~node_bit(id);
}

/* As src/node/quorum/reserve.c. */
static json_t *scsi2_act(uint32_t id, const char *op, const json_t *request)
{
	struct sim_device *d = &w.device[DISK];
	bool reserves = ju_bool(request, "protect", false), check = streq(op, "check");
	bool resets = ju_bool(request, "force", false) || (reserves && !check);

	if (resets && d->holder && d->holder != id) {
		if (can_act(d->holder))
			d->late |= node_bit(id);
		set_holder(0);
	}
	if (d->holder && d->holder != id)
		return device_result(check ? "ok" : streq(op, "prepare") ? "error" : "preempted", "it is reserved", 0);
	if (reserves || !(check || streq(op, "take")))
		set_holder(reserves ? id : 0);
	w.takes += reserves && !check;
	return device_result("ok", "", node_bit(id));
}

/* Carries out a device operation.  It is atomic. */
static json_t *device_act(uint32_t id, const json_t *request)
{
	struct sim_device *d = &w.device[device_of(request)];
	const char *op = ju_str(request, "op", "");
	bool lie = d->lie_once;

	if (streq(op, "watch") || streq(op, "scan"))
		return chance(5) ? device_result("error", "devd ended", 0) :
		       ju_pack("{ss,so}", "result", "ok", "disks", found_disks(id));
	d->lie_once = false;
	if (nodeset_has(d->lost_to, id))
		return device_result("error", "No such device", 0);
	if (lie)
		return device_result("error", "block 7 is damaged", 0);
	if (chance(d->errors))
		return device_result("error", "Input/output error", 0);
	if (text_after(op, SCSI2_OP))
		return scsi2_act(id, text_after(op, SCSI2_OP), request);
	if (w.scsi2 && d == &w.device[DISK])
		return device_result("error", "no persistent reservations", 0);
	if (streq(op, "scrub")) {
		d->keys = 0;
	} else if (streq(op, "prepare")) {
		d->keys = d == &w.device[w.disk] ? d->keys : 0;   /* the shared disk keeps its keys; a quorum device is new and starts without keys */
	} else if (streq(op, "register")) {
		d->keys |= node_bit(id);
	} else if (streq(op, "take")) {
		if (!nodeset_has(d->keys, id))
			return device_result("preempted", "", d->keys);
		d->keys &= nodeset_from_json(ju_arr(request, "keep"));
		w.takes++;
	}
	return device_result("ok", "", d->keys);
}

static void begin_device_op(uint32_t id, uint32_t q)
{
	uint64_t takes = q == DEVD_WATCH ? rnd_range(1, 8000) : !chance(w.device[q].slow) ? rnd_range(1, 8) :
			 chance(10) ? rnd_range(900, 5000) : rnd_range(50, 900);

	schedule(w.now + takes, EV_DEVICE, id, q, json_deep_copy(json_array_get(w.node[id].device_ops[q], 0)));
}

/* Is an operation of this core in the queue?  Only operations of an administrator's command have an id; they wait as in quorumd. */
static bool has_op_of(const json_t *ops, const char *core)
{
	json_t *v;
	size_t i;

	json_array_foreach((json_t *)ops, i, v)
		if (!ju_str(v, "id", NULL) && streq(ju_str(v, "core", "cmm"), core))
			return true;
	return false;
}

void start_device_op(uint32_t id, const json_t *request)
{
	struct sim_node *n = &w.node[id];
	uint32_t q = device_of(request);

	if (text_after(ju_str(request, "op", ""), SCSI2_OP) && (ju_bool(request, "protect", false) || ju_bool(request, "force", false)) &&
	    (!cmm_in_force(engine_cmm(n->engine)) || cmm_is_parked(engine_cmm(n->engine), clock_of(n).mono_ms)))
		fail("node%u reserves or resets the disk, but is no member", id);
	if (!n->device_ops[q])
		n->device_ops[q] = json_array();
	if (!ju_str(request, "id", NULL) && has_op_of(n->device_ops[q], ju_str(request, "core", "cmm"))) {
		fail("node%u wants two operations on device %u at once", id, q);
		return;
	}
	ju_push(n->device_ops[q], json_deep_copy(request));
	if (json_array_size(n->device_ops[q]) == 1)
		begin_device_op(id, q);
}

/* life: the life of the node that sent the request.  If the node crashed since, the operation may still happen, but no node gets the result. */
void device_op_ended(uint32_t id, uint64_t life, uint32_t q, json_t *request /* taken */)
{
	struct sim_node *n = &w.node[id];
	struct engine_update u;

	if (n->life != life) {
		if (chance(50)) {
			json_decref(device_act(id, request));
			w.device[q].late |= node_bit(id);
			if (q == DISK)
				lose_reservation(id);
		}
		json_decref(request);
		return;
	}
	if (!ju_obj(request, "result"))
		ju_set_new(request, "result", device_act(id, request));
	if (n->frozen || n->hung) {
		schedule(w.now + 5, EV_DEVICE, id, q, request);
		return;
	}
	json_array_remove(n->device_ops[q], 0);
	if (json_array_size(n->device_ops[q]))
		begin_device_op(id, q);
	trace("node%u: %s of device %u: %s", id, ju_str(request, "op", ""), q, ju_str(ju_obj(request, "result"), "result", ""));
	engine_device(n->engine, clock_of(n), request, ju_obj(request, "result"), &u);
	json_decref(request);
	take(id, &u);
}

/* ---- fence agents: they report that a node is off only after they have checked it; some reports are late ---- */

void start_fence(uint32_t id, const json_t *request)
{
	schedule(w.now + (chance(20) ? rnd_range(500, 3000) : rnd_range(20, 200)), EV_FENCED, id, 0, json_deep_copy(request));
}

static void end_fence(uint32_t id, const json_t *request)
{
	struct sim_node *n = &w.node[id];
	const struct cmm_membership *ms = cmm_membership(engine_cmm(n->engine));
	uint32_t target = (uint32_t)ju_int(request, "node", 0);
	bool off = ju_bool(request, "off", false);
	struct engine_update u;

	if (!off && target != id && !nodeset_has(ms->lost | ms->parked, target))
		w.node[target].next_fencing = w.now + 60000;
	engine_fenced(n->engine, clock_of(n), request, "fence_sim", off ? NULL : "the agent timed out", &u);
	take(id, &u);
}

void fence_ended(uint32_t id, json_t *request)
{
	struct sim_node *n = &w.node[id];
	uint32_t target = (uint32_t)ju_int(request, "node", 0);
	bool works = w.calm || !chance(25);

	if (json_object_get(request, "off")) {
		end_fence(id, request);
		return;
	}
	/* The agent is killed when the fencing is no longer needed: the node is back, or there is another view. */
	if (!engine_fence_wanted(n->engine, request))
		works = false;
	trace("node%u: %s node%u: %s", id, ju_str(request, "op", ""), target, works ? "done" : "no answer");
	if (works && target == id) {
		n->unfenced = n->incarnation;
	} else if (works) {
		crash(target, "fenced");
		w.fenced++;
	}
	ju_set_bool(request, "off", works);
	if (chance(35)) {
		uint64_t late = w.now + rnd_range(200, 6000);

		if (target != id)
			w.node[target].next_fencing = MAX(w.node[target].next_fencing, late);
		schedule(late, EV_FENCED, id, 0, json_deep_copy(request));
	} else {
		end_fence(id, request);
	}
}

/* ---- first content of the disks ---- */
static const char type_rtr[] =
	"RESOURCE_TYPE = app; VENDOR_ID = SIM; RT_BASEDIR = /opt/sim; FAILOVER = TRUE; API_VERSION = 2;\n"
	"START = start; STOP = stop; MONITOR_START = mon_start; MONITOR_STOP = mon_stop; VALIDATE = validate;\n";
static const char local_rtr[] = "{ PROPERTY = Local_files; EXTENSION; STRING; DEFAULT = \"\"; }\n";
static const char nfs_rtr[] =
	"RESOURCE_TYPE = nfs; VENDOR_ID = SUNW; RT_BASEDIR = /opt/sim; FAILOVER = TRUE; API_VERSION = 2;\n"
	"START = start; STOP = stop; MONITOR_START = mon_start; MONITOR_STOP = mon_stop; VALIDATE = validate;\n#$holds server\n";
static const char version_3_rtr[] =
	"{ PROPERTY = Server; EXTENSION; STRING; DEFAULT = GANESHA; } { PROPERTY = Version_3; EXTENSION; BOOLEAN; DEFAULT = TRUE; }\n";
static const char many_rtr_head[] =
	"RESOURCE_TYPE = many; VENDOR_ID = SIM; RT_BASEDIR = /opt/sim; API_VERSION = 2;\n"
	"START = start; STOP = stop; MONITOR_START = mon_start; MONITOR_STOP = mon_stop;\n";
/* A service of the 2.x API, with one resource in each group. */
static const char service_rtr[] =
	"RESOURCE_TYPE = service; VENDOR_ID = HADS; RT_BASEDIR = /opt/sim; FAILOVER = TRUE; CALLING_CONVENTION = LOGICAL_HOSTS;\n"
	"START = start_net; STOP = stop_net; MONITOR_START = fm_start; MONITOR_STOP = fm_stop; ABORT_NET = abort_net;\n";
static const char boot_rtr[] = "INIT = init; FINI = fini; BOOT = boot;\n";
static const char mode_rtr[] = "{ PROPERTY = Failover_mode; DEFAULT = SOFT; TUNABLE = ANYTIME; }\n";
static const char address_rtr[] =
	"RESOURCE_TYPE = LogicalHostname; VENDOR_ID = SUNW; RT_BASEDIR = /opt/sim; FAILOVER = TRUE; API_VERSION = 2;\n"
	"PRENET_START = lh_prenet_start; START = up; STOP = down; POSTNET_STOP = unplumb;\n#$holds nothing\n"
	"{ PROPERTY = Failover_mode; DEFAULT = SOFT; TUNABLE = ANYTIME; }\n";

void put_table(json_t *disk, const char *name, json_t *data)
{
	_cleanup_free_ char *text = ccr_format(1, data);

	ju_set_str(disk, name, text);
	json_decref(data);
}

static void put(json_t *table, uint64_t value, const char *fmt, ...) _printf_(3, 4);
static void put(json_t *table, uint64_t value, const char *fmt, ...)
{
	_cleanup_free_ char *text = xasprintf("%" PRIu64, value);
	char key[128];
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(key, sizeof key, fmt, ap);
	va_end(ap);
	ju_set_str(table, key, text);
}

/* One device that all nodes share, or two devices that two nodes each share. */
static void put_device(json_t *infra, uint32_t q)
{
	nodeset ports = w.devices == 2 ? (q == 1 ? 3 : 6) : ((nodeset)1 << w.nodes) - 1;
	_cleanup_free_ char *name_key = xasprintf("cluster.quorum_devices.%u.name", q), *name = xasprintf("d%u", q);

	ju_set_str(infra, name_key, name);
	put(infra, (uint64_t)__builtin_popcountll(ports) - 1, "cluster.quorum_devices.%u.properties.votecount", q);
	for (uint32_t id = nodeset_next(ports, 0); id; id = nodeset_next(ports, id)) {
		_cleanup_free_ char *port = xasprintf("cluster.quorum_devices.%u.properties.path_%u", q, id);

		ju_set_str(infra, port, "enabled");
	}
	if (q == w.disk) {
		infra_set_device(infra, q, DEVICE_TYPE, "scsi3");
		infra_set_device_property(infra, q, "path", "/dev/did/rdsk/d1");
	}
	w.device[q].keys = ports;
}

/* All nodes share it, or two if it has SCSI-2 reservations. */
static void put_shared_disk(json_t *disk)
{
	_cleanup_free_ char *name = xasprintf("d%u", w.disk);
	json_t *table = json_object();

	disktable_set(table, 1, DISK_NAME, name);
	disktable_set(table, 1, DISK_TYPE, "scsi3");
	disktable_set(table, 1, DISK_NODES, w.scsi2 ? "node1,node2" : "node1,node2,node3,node4,node5");
	disktable_set(table, 1, DISK_FENCING, w.scsi2 ? "scsi2" : "");
	put_table(disk, DISKTABLE, table);
	w.device[w.disk].keys = w.scsi2 ? SCSI2_NODES : ((nodeset)1 << w.nodes) - 1;
}

uint32_t first_level(void)
{
	return !w.mixed_levels ? CMM_LEVEL : w.seed % 2 ? CMM_LEVEL_MIN : 1 + (uint32_t)(w.seed / 2 % (CMM_LEVEL_MIN - 1));
}

void initial_disk(json_t *disk)
{
	json_t *infra = ju_pack("{ss,ss}", "cluster.name", "sim", "cluster.properties.fencing_policy",
				w.fence_required ? "required" : "lease");

	put(infra, w.takeover_ms, "cluster.properties.takeover_time");
	put(infra, w.heartbeat_ms ?: w.takeover_ms, "cluster.properties.transport_heartbeat_timeout");
	put(infra, w.seed % 3 * 2, "cluster.properties.fencing_startup_delay");
	put(infra, 0, "cluster.properties.max_patience");       /* the migration would set it */
	if (accepts_unfenced_data())
		ju_set_str(infra, "cluster.properties.accept_unfenced_data", "yes");
	put(infra, first_level(), "cluster.properties.level");
	for (uint32_t id = 1; id <= w.nodes; id++) {
		_cleanup_free_ char *key = xasprintf("cluster.nodes.%u.name", id), *name = xasprintf("node%u", id);

		ju_set_str(infra, key, name);
		if (w.seed % 4 == 1)
			put(infra, (id + 1) / 2, "cluster.nodes.%u.properties.site", id);
		if (w.load_limit)
			put(infra, w.load_limit, "cluster.nodes.%u.loadlimits.mem.hard", id);
		if (w.fencing) {
			_cleanup_free_ char *agent = xasprintf("cluster.nodes.%u.fence.%u.agent", id, 1 + id % 2);

			ju_set_str(infra, agent, "fence_sim");
		}
	}
	for (uint32_t q = 1; q <= w.devices; q++)
		put_device(infra, q);
	put_patience(infra);
	put_containers(disk, infra);
	put_device_group(disk);
	put_database(disk);
	put_slow_plans(disk);
	put_job(disk);
	put_patient(disk);
	put_table(disk, "infrastructure", infra);
	if (w.disk)
		put_shared_disk(disk);
	ju_set_int(disk, "keys", (int64_t)((1u << (w.devices + 1)) - 2));
	_cleanup_free_ char *app_rtr = xasprintf("%s%s%s%s", type_rtr, w.boots ? boot_rtr : "", mode_rtr, local_rtr);
	put_table(disk, "rgm_rt_SIM.app", ju_pack("{ss}", "rtr", app_rtr));
	_cleanup_free_ char *nfs = xasprintf("%s%s%s%s", nfs_rtr, w.boots ? boot_rtr : "", mode_rtr, version_3_rtr);
	if (w.load_limit)
		put_table(disk, "rgm_rt_SUNW.nfs", ju_pack("{ss}", "rtr", nfs));
	_cleanup_free_ char *many_rtr = xasprintf("%s%s%s", many_rtr_head, w.boots ? boot_rtr : "", mode_rtr);
	put_table(disk, "rgm_rt_SIM.many", ju_pack("{ss}", "rtr", many_rtr));
	_cleanup_free_ char *service = xasprintf("%s%s%s", service_rtr, w.boots ? "INIT = init; BOOT = boot;\n" : "", mode_rtr);
	if (w.services)
		put_table(disk, "rgm_rt_HADS.service", ju_pack("{ss}", "rtr", service));
	put_table(disk, "rgm_rt_SUNW.LogicalHostname", ju_pack("{ss}", "rtr", address_rtr));
	for (int g = 0; g < GROUPS; g++) {
		json_t *rg = ju_pack("{ss,ss}", "rg.managed", "TRUE", "rg.prop.Failback", g == 0 ? "TRUE" : "FALSE");
		_cleanup_free_ char *name = xasprintf("rgm_rg_g%d", g);

		for (int r = w.shape[g].primaries > 1; r < 2; r++) {
			_cleanup_free_ char *t = xasprintf("rs.g%d-%s.type", g, r ? "app" : "ip");
			_cleanup_free_ char *e = xasprintf("rs.g%d-%s.enabled", g, r ? "app" : "ip");
			_cleanup_free_ char *m = xasprintf("rs.g%d-%s.monitored", g, r ? "app" : "ip");

			ju_set_str(rg, t, w.shape[g].primaries > 1 ? "SIM.many" : !r ? "SUNW.LogicalHostname" : w.services ? "HADS.service" :
				   shape_has_nfs(g) ? "SUNW.nfs" : "SIM.app");
			ju_set_str(rg, e, "TRUE");
			ju_set_str(rg, m, "TRUE");
		}
		if (g == GROUPS - 1 && has_data("g2-app"))
			ju_set_str(rg, "rg.prop.Takeover_after", "Heartbeat_timeout");
		put_shape(rg, g);
		put_drain_timeout(rg);
		put_table(disk, name, rg);
	}
}
