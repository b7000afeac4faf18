/* Containers, in one seed of eight.  node1 has two, node2 has one.  The group "z" can run in them and on node2; "z-app" runs inside, and needs
 * "z-disk", which has Global_zone.  Containers start and end at any time.  The checks use the real state, not the state that the engines know. */
#include "base/infrastructure.h"
#include "core/rgm/model.h"
#include "sim.h"

static const struct { uint32_t machine; const char *name, *node; } places[PLACES] = {
	{ 1, "a", "node1:a" }, { 2, "a", "node2:a" }, { 1, "b", "node1:b" }, { 2, "", "node2" },
};
enum { CONTAINERS = PLACES - 1 };

static bool has_containers(void) { return w.seed % 8 == 5 && w.nodes > 1; }

static size_t place_of(uint32_t machine, const char *name)
{
	size_t i = 0;

	while (i < PLACES && (places[i].machine != machine || !streq(places[i].name, name)))
		i++;
	assert(i < PLACES);
	return i;
}

void put_containers(json_t *disk, json_t *infra)
{
	if (!has_containers())
		return;
	for (unsigned i = 0; i < CONTAINERS; i++)
		infra_set_container(infra, NODE_ID_MAX - i, places[i].machine, places[i].name);
	put_table(disk, "rgm_rt_SIM.inside", ju_pack("{ss}", "rtr", "RESOURCE_TYPE = inside; VENDOR_ID = SIM; RT_BASEDIR = /opt/sim; START = start;"
		  "STOP = stop; BOOT = boot; VALIDATE = validate; { PROPERTY = Failover_mode; DEFAULT = HARD; }"));
	put_table(disk, "rgm_rt_SIM.disk", ju_pack("{ss}", "rtr", "RESOURCE_TYPE = disk; VENDOR_ID = SIM; RT_BASEDIR = /opt/sim; GLOBAL_ZONE = TRUE;"
		  "START = start; STOP = stop;"));
	put_table(disk, "rgm_rg_z", ju_pack("{ss,ss,ss,ss,ss,ss,ss,ss}", "rg.managed", "TRUE", "rg.prop.Nodelist", "node1:a,node2:a,node1:b,node2",
		  "rg.prop.Failback", w.seed % 16 == 5 ? "TRUE" : "FALSE", "rs.z-app.type", "SIM.inside", "rs.z-app.enabled", "TRUE",
		  "rs.z-app.prop.Resource_dependencies", "z-disk", "rs.z-disk.type", "SIM.disk", "rs.z-disk.enabled", "TRUE"));
}

static void end_container(size_t i)
{
	trace("container %s ends", places[i].node);
	w.place[i].runs = w.place[i].booted = w.place[i].app = false;
}

void containers_off(uint32_t id)
{
	for (size_t i = 0; i < PLACES; i++)
		if (places[i].machine == id)
			w.place[i] = (struct sim_place) { 0 };
}

/* ---- what the engines request ---- */

bool start_container_request(uint32_t id, const json_t *request)
{
	if (!json_object_get(request, "container"))
		return false;
	schedule(w.now + rnd_range(1, 1500), EV_CONTAINER, id, 0, json_deep_copy(request));
	return true;
}

static size_t place_of_run(uint32_t id, const json_t *run)
{
	const json_t *argv = ju_arr(run, "argv");
	size_t n = json_array_size(argv);
	bool has_option = streq(json_string_value(json_array_get(argv, n - 2)), "-Z");

	if (streq(ju_str(run, "rs", ""), "z-disk") ? json_object_get(run, "container") != NULL : has_option)
		fail("node%u runs a method of %s on the wrong side of the container", id, ju_str(run, "rs", ""));
	return place_of(id, has_option ? json_string_value(json_array_get(argv, n - 1)) : ju_str(run, "container", ""));
}

bool start_container_method(uint32_t id, const json_t *run)
{
	bool of_disk = streq(ju_str(run, "rs", ""), "z-disk"), starts = streq(ju_str(run, "method", ""), "Start");
	struct sim_place *p;

	if (!streq(ju_str(run, "rg", ""), "z"))
		return false;
	p = &w.place[place_of_run(id, run)];
	trace("%s: %s of %s", places[p - w.place].node, ju_str(run, "method", ""), ju_str(run, "rs", ""));
	p->runs |= p == &w.place[CONTAINERS];
	p->methods++;
	for (size_t i = 0; i < PLACES && starts; i++)
		if (&w.place[i] != p && can_act(places[i].machine) && (w.place[i].disk || w.place[i].app))
			fail("group z starts on %s while it runs on %s", places[p - w.place].node, places[i].node);
	if (of_disk && p->app && !streq(ju_str(run, "method", ""), "nodecheck"))
		fail("node%u starts or stops z-disk while z-app runs", id);
	if (!of_disk && starts && p->runs && !(p->booted && p->disk))
		fail("node%u starts z-app before its Boot method or z-disk", id);
	p->disk |= starts && of_disk;
	p->app |= starts && !of_disk && p->runs;
	schedule(w.now + rnd_range(1, 400), EV_CONTAINER, id, 0, json_deep_copy(run));
	return true;
}

static void end_method(uint32_t id, const json_t *run, struct engine_update *u)
{
	struct sim_place *p = &w.place[place_of_run(id, run)];
	bool of_disk = streq(ju_str(run, "rs", ""), "z-disk"), stops = streq(ju_str(run, "method", ""), "Stop");
	bool ok = of_disk || (p->runs && !(stops && json_object_get(run, "container") && !w.calm && chance(10)));
	_cleanup_json_ json_t *result = ju_pack("{si,sb,ss,sf}", "exit", !ok, "timed_out", 0, "output", "", "ms", 1.0);

	p->methods--;
	p->booted |= ok && streq(ju_str(run, "method", ""), "Boot");
	p->stuck |= !ok && !streq(ju_str(run, "method", ""), "nodecheck");
	if (ok && stops)
		*(of_disk ? &p->disk : &p->app) = false;
	engine_ran(w.node[id].engine, clock_of(&w.node[id]), (uint64_t)ju_int(run, "run", 0), result, u);
}

/* False: the machine goes on waiting.  A container may end here, some time before its machine learns of it. */
static bool end_request(uint32_t id, const json_t *request, struct engine_update *u)
{
	size_t i = place_of(id, ju_str(request, "name", ""));
	const char *op = ju_str(request, "op", "");
	bool fails = !w.calm && chance(3);
	_cleanup_json_ json_t *result = ju_pack("{ss}", "result", fails ? "error" : "ok");
	struct sim_place *p = &w.place[i];

	if (streq(op, "await_start") && (p->methods || p->disk))
		fail("%s may start again, but its last life is not cleaned up", places[i].node);
	if (fails || streq(op, "kill")) {
		end_container(i);
	} else if (streq(op, "await_start")) {
		*p = (struct sim_place) { .runs = true };
	} else if (p->runs) {
		if (w.calm ? p->stuck : chance(8))      /* stuck: an administrator reboots it */
			end_container(i);
		return false;
	}
	engine_device(w.node[id].engine, clock_of(&w.node[id]), request, result, u);
	return true;
}

void container_event(uint32_t id, json_t *what)
{
	struct engine_update u;

	if (json_object_get(what, "run")) {
		end_method(id, what, &u);
	} else if (!end_request(id, what, &u)) {
		schedule(w.now + rnd_range(1, 600), EV_CONTAINER, id, 0, json_incref(what));
		return;
	}
	take(id, &u);
}

json_t *container_request(uint32_t id)
{
	size_t i;
	json_t *r;

	if (!has_containers() || !chance(25))
		return NULL;
	i = rnd_upto(PLACES);
	if (chance(40))
		return ju_pack("{ss,ss,s[s]}", "op", "group_switch", "rg", "z", "nodes", places[i].node);
	if (i == CONTAINERS || places[i].machine != id)
		return ju_pack("{ss,ss,s{ss}}", "op", "group_change", "rg", "z", "props", "RG_description", places[i].node);
	r = chance(50) ? ju_pack("{ss,ss,ss,ss,ss}", "op", "status", "rg", "z", "rs", "z-app", "status", "OK", "msg", "") :
			 ju_pack("{ss,ss,ss,ss}", "op", "control", "rg", "z", "rs", "z-app", "tag", chance(50) ? "GIVEOVER" : "RESOURCE_RESTART");
	ju_set_int(r, "as", NODE_ID_MAX - (int)i);
	return r;
}

/* ---- checks ---- */

void check_guests(uint32_t id)
{
	const struct rgm *rgm = engine_rgm(w.node[id].engine);

	FOR_EACH_NODE(container, rgm->containers)
		if (rgm->hosted[container].guest && rgm_digest(rgm->hosted[container].guest) != rgm_digest(rgm))
			fail("the state of %s differs from that of its machine", rgm_node_name(rgm, container));
}

void check_containers_converged(void)
{
	const struct rgm *rgm = engine_rgm(w.node[1].engine);
	const struct rgm_rg *rg = rg_find(rgm, "z");
	bool possible = false;

	for (size_t i = 0; i < PLACES; i++) {
		uint32_t id = rgm_node_id(rgm, places[i].node);
		bool online = rg->all.on[id].state == RG_ONLINE;

		if (!nodeset_has(rgm_running_nodes(rgm), id))
			missing("%s has not joined", places[i].node);
		if (w.place[i].app != online || w.place[i].disk != online)
			missing("group z is %s on %s, but its resources are not", rg_state_names[rg->all.on[id].state], places[i].node);
		possible |= rgm->node[id].standby != STANDBY_STRICT && !(w.stepped && rg->all.on[id].held_until);
	}
	if (possible && !rg_nodes_in(rg, IN(RG_ONLINE)))
		missing("group z can be online, but is not: %s", rg->all.why ? rg->all.why : "");
}
