"""Faults of machines, cables, disks and the daemons of the cluster."""
import contextlib
import functools
import os
import signal
import time

from clusterlab_lib import LabError

from whole import build, judge, services
from whole.services import NODES

OUTAGE_S = (3, 2 * services.TWO_PROBES_S)


def signal_process(scene, pid, number):
    """A process that was stopped continues when the fault is repaired, if it still exists."""
    handle = os.pidfd_open(pid)
    scene.repairs.callback(os.close, handle)
    signal.pidfd_send_signal(handle, number)

    @scene.repairs.callback
    def resume():
        with contextlib.suppress(ProcessLookupError):
            signal.pidfd_send_signal(handle, signal.SIGCONT)


def busy_node(scene, rng):
    """A node with more groups is more likely."""
    return rng.choice(scene.where(rng.choice(services.GROUPS))).partition(":")[0]


def cut_power(scene, *nodes):
    for node in nodes:
        scene.strike("crash", node)
    for node in nodes:
        with contextlib.suppress(LabError):     # it has lost the quorum and ended already
            scene.lab.crash(node)


def crash(scene, rng):
    node = busy_node(scene, rng)
    with scene.simulated("crash", node):
        cut_power(scene, node)


def crash_of_two(scene, rng):
    nodes = rng.sample(NODES, 2)
    with scene.simulated("crash", *nodes):
        cut_power(scene, *nodes)


def power_cut(scene, rng):
    cut_power(scene, *NODES)


def crash_during_a_switch(scene, rng):
    group = rng.choice(services.FAILOVER_GROUPS)
    source = scene.where(group)[0]
    target, third = rng.sample([node for node in NODES if node != source], 2)
    scene.say(f"clrg switch -n {target} {group}")
    with scene.lab.popen(third, "clrg", "switch", "-n", target, group):
        scene.hold(rng.uniform(0.05, 0.6))
        cut_power(scene, rng.choice([source, target]))
        scene.wait_served()


def leave(scene, rng):
    node = busy_node(scene, rng)
    with scene.simulated("leave", node):
        scene.strike("orderly stop", node)
        signal_process(scene, scene.lab.daemon(node, "clusterd"), signal.SIGTERM)
    scene.lab.crash(node)


def shutdown(scene, rng):
    scene.say("cluster shutdown")
    scene.cluster.cmd(rng.choice(NODES), "cluster", "shutdown", "-y", "-g", "0", timeout=services.RECOVERY_S)
    scene.wait(lambda: [f"{node} is still up" for node in NODES if scene.lab.state(node)[0] == "up"])
    for node in NODES:
        if scene.lab.status(node).state != "off":
            scene.report.violation(judge.ENDED, f"{node} has {scene.lab.status(node).state} in a shutdown")
    for node in rng.sample(NODES, len(NODES)):
        scene.watcher.boot(node)
        scene.hold(rng.uniform(0, 4))


def pause(scene, rng):
    """The pause is much shorter than the lease, so the node must survive it."""
    node = busy_node(scene, rng)
    scene.lab.freeze(node, wait=False)
    scene.repairs.callback(scene.lab.thaw, node)
    scene.hold(services.TAKEOVER_MS / 1000 / 5)


def daemon_fault(verb, scene, rng):
    node, daemon = busy_node(scene, rng), rng.choice(["clusterd", "pmfd", "corosync", "failfastd"])
    with scene.simulated("crash", node) if verb == "kill" else contextlib.nullcontext():
        scene.strike(f"{verb} {daemon}", node)
        signal_process(scene, scene.lab.daemon(node, daemon),
                       signal.SIGKILL if verb == "kill" else signal.SIGSTOP)
    scene.wait_served()


def helper_fault(program, number, scene, rng):
    node = rng.choice([node for node in NODES if scene.lab.daemon(node, program)])
    scene.say(f"{number.name} to {program} of {node}")
    signal_process(scene, scene.lab.daemon(node, program), number)
    if number == signal.SIGSTOP:
        scene.hold(rng.uniform(*OUTAGE_S))
    scene.wait_served()


def container_fault(name, event, scene, rng):
    container = scene.where(services.CONTAINER_GROUP)[0]
    with scene.simulated(event, container) if event else contextlib.nullcontext():
        scene.say(f"SIG{name} to {container}")
        scene.gone.add(container)
        build.signal_container(scene.cluster, container, name)
    scene.wait_served()


def unplug(scene, node, link, silent=False):
    scene.say(f"cut {link} of {node}{', silently' if silent else ''}")
    scene.lab.cut(node, link, silent)
    scene.repairs.callback(scene.lab.heal, node, link)


def isolation(scene, rng):
    node, silent = busy_node(scene, rng), rng.random() < 0.5
    with scene.simulated("cut", node):
        since = time.time()
        scene.repairs.callback(lambda: scene.partings.extend(
            (frozenset([node, other]), since, time.time()) for other in NODES if other != node))
        scene.gone.add(node)
        unplug(scene, node, "priv0", silent)
        unplug(scene, node, "priv1", silent)


def hiccup(scene, rng):
    hiccup_of(scene, busy_node(scene, rng))


def hiccup_of(scene, node):
    """The others go on without the node, and it is back before its second deadline."""
    boot, since = scene.lab.pid(node), time.time()
    scene.say(f"{node} is away until it is declared dead")
    for link in "priv0", "priv1":
        scene.lab.cut(node, link, True)
    try:
        scene.wait(lambda: [] if any(n["name"] == node and n["state"] == "DOWN" for status in
                                     scene.watcher.live(since).values() for n in status["nodes"])
                   else [f"{node} is not declared dead"])
    finally:
        for link in "priv0", "priv1":
            scene.lab.heal(node, link)
        scene.partings.extend((frozenset([node, other]), since, time.time())
                              for other in NODES if other != node)
    scene.wait(lambda: [] if node in scene.watcher.live(time.time() - 1) or not scene.lab.status(node).pid
               else [f"{node} has neither joined nor ended"])
    scene.hiccups[scene.lab.status(node).pid == boot] += 1


def cut_link(links, scene, rng):
    unplug(scene, busy_node(scene, rng), rng.choice(links))
    scene.hold(rng.uniform(*OUTAGE_S))
    scene.wait_served()


def plug_in(lab, node, disk):
    with contextlib.suppress(LabError):         # the node has ended, and boots with a good cable
        lab.disk_cable(node, disk, "ok")


def set_cables(scene, nodes, disks, state):
    scene.say(f"{state}: {', '.join(disks)} on {', '.join(nodes)}")
    for node in nodes:
        for disk in disks:
            scene.lab.disk_cable(node, disk, state)
            scene.repairs.callback(plug_in, scene.lab, node, disk)


def path_fault(state, scene, rng):
    """The node that uses a disk loses it.  The others must take over."""
    disk = rng.choice(sorted(services.DISKS))
    node, since = scene.where(services.DISKS[disk])[0], time.time()
    scene.repairs.callback(lambda: scene.diskless.append((node, since, time.time())))
    set_cables(scene, [node], [disk], state)
    scene.wait(lambda: [] if not scene.lab.status(node).pid or not scene.unserved(since) else [
        *scene.unserved(since), f"{node} keeps {disk}"])
    if not scene.lab.status(node).pid:
        scene.gone.add(node)
    scene.wait_served()


def array_fault(state, scene, rng):
    """All nodes lose all disks.  Ending a node would not help.  The lab pulls one cable after the other, so
    the user of a disk is the last to lose it, and the first to get it back."""
    for disk, group in services.DISKS.items():
        set_cables(scene, sorted(NODES, key=scene.where(group).__contains__), [disk], state)
    scene.hold(rng.uniform(*OUTAGE_S))


bind = functools.partial
FAULTS = {
    "crash": crash, "crash-of-two": crash_of_two, "power-cut": power_cut,
    "crash-during-switch": crash_during_a_switch, "leave": leave, "shutdown": shutdown, "pause": pause,
    "kill-daemon": bind(daemon_fault, "kill"), "hang-daemon": bind(daemon_fault, "stop"),
    "kill-cfs_serve": bind(helper_fault, "cfs_serve", signal.SIGKILL),
    "kill-cfsd": bind(helper_fault, "cfsd", signal.SIGKILL),
    "hang-cfs_serve": bind(helper_fault, "cfs_serve", signal.SIGSTOP),
    "hang-cfsd": bind(helper_fault, "cfsd", signal.SIGSTOP),
    "kill-devd": bind(helper_fault, "devd", signal.SIGKILL),
    "hang-devd": bind(helper_fault, "devd", signal.SIGSTOP),
    "kill-container": bind(container_fault, "KILL", "crash"),
    "stop-container": bind(container_fault, "TERM", None),
    "isolation": isolation, "hiccup": hiccup, "cut-private": bind(cut_link, ["priv0", "priv1"]),
    "cut-public": bind(cut_link, ["pub0"]),
    "path-pulled": bind(path_fault, "pulled"), "path-hung": bind(path_fault, "hung"),
    "array-pulled": bind(array_fault, "pulled"), "array-hung": bind(array_fault, "hung"),
}
