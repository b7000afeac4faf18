"""Containers, and processes in a scope of systemd, park with their node.  node2 has the container one."""
import contextlib
import json
import time

import pytest

from conftest import do
from parking_tools import BEACON, WATCH
from test_parking import (KINDS, LOGICAL, NODES, PIPES, away, boots, count, pids, rejoins, service, until,
                          wait_dead, wait_rejoined)

pytestmark = [pytest.mark.long, pytest.mark.timeout(120)]
TAKEOVER_S = 2
CONTAINER = "/usr/cluster/lib/sc/lab-container"
FIRST = "^/usr/cluster/lib/sc/sc_ng_zones"
# As pam_systemd does it.
IN_SCOPE = "mkdir -p /sys/fs/cgroup/$1; echo 0 >/sys/fs/cgroup/$1/cgroup.procs; exec python3 /opt/beacon.py"


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=3, takeover_ms=TAKEOVER_S * 1000, heartbeat_ms=20000)
    for node in NODES:
        cluster.lab.sh(node, "cat >/opt/beacon.py", input=BEACON)
    for line in ("clrt register SUNW.gds", "clrg create -n node2:one,node1 app-rg",
                 "clrslh create -g app-rg -h app1 app1"):
        do(cluster, line)
    service(cluster, "app-rg", "beacon", "python3 /opt/beacon.py", "Network_aware=FALSE")
    do(cluster, "clrg online -eM app-rg")
    return cluster


@pytest.fixture
def cluster(made):
    made.mend()
    yield made
    print(made.last_words(20))          # pytest shows it if the test has failed


def wait_joined(cluster, joined=True):
    cluster.wait_for(lambda status: joined == status["containers"][0]["member"], why="the container")


@pytest.fixture
def container(cluster):
    """It has the group.  Returns its first process."""
    if not pids(cluster, "node2", FIRST):
        wait_joined(cluster, False)
        cluster.lab.sh("node2", f"setsid {CONTAINER} one 10.88.0.51/24 >>/var/log/one.log 2>&1 </dev/null &")
    wait_joined(cluster)
    do(cluster, "ip -n one address replace fd88::51/64 dev host0 nodad", node="node2")
    do(cluster, "clrg switch -n node2:one app-rg")
    return pids(cluster, "node2", FIRST)[0]


@contextlib.contextmanager
def watching(cluster, node, in_container=False):
    """Waits for packets of all kinds.  After the block it has the time of the last one of each kind."""
    enter, adapter = ("ip netns exec one", "host0") if in_container else ("", "eth0")
    mac = do(cluster, f"{enter} cat /sys/class/net/{adapter}/address", node=node).strip()
    watch, last = cluster.lab.popen("client1", "python3", "-c", WATCH, *LOGICAL, **PIPES), {}
    try:
        assert watch.stdout.readline() == "ready\n"
        yield last
    finally:
        last.update(json.loads(watch.communicate("")[0]).get(mac, {}))


def is_frozen(cluster, node, cgroup):
    return "frozen 1" in cluster.cmd(node, "cat", f"/sys/fs/cgroup/{cgroup}/cgroup.events").stdout


def why_unparkable(cluster, node):
    return cluster.status(node).get("cannot_park", "")


def test_a_container_goes_on(cluster, container):
    """For longer than sc_zonesd waits for its pmfd, and than the time limit of a program in it."""
    before = boots(cluster), pids(cluster, "node2", "^python3 /opt/beacon")
    inside = f"nsenter -t {container} -m -p"
    cluster.lab.sh("node2", f"{inside} pmfadm -c timed sh -c "
                   "'mkfifo /run/go; hatimerun -t 9 cat /run/go; echo $? >/run/code'")
    until(lambda: pids(cluster, "node2", "^cat /run/go"), "the program with a time limit")
    with away(cluster, "cut", NODES, TAKEOVER_S + 12):
        until(lambda: is_frozen(cluster, "node2", "container-one"), "the freeze")
    code = cluster.lab.sh("node2", f"{inside} sh -c 'echo >/run/go; until grep -s . /run/code; do :; done'",
                          timeout=10)
    with watching(cluster, "node2", in_container=True) as last:
        pass
    assert set(last) == KINDS
    assert code == "0\n" and (boots(cluster), pids(cluster, "node2", "^python3 /opt/beacon")) == before


@pytest.mark.parametrize("restart_pmfd", [False, True])
def test_a_container_is_silent_and_ends_before_a_rejoin(cluster, container, restart_pmfd):
    before, done = boots(cluster), len(rejoins(cluster, "node2"))
    if restart_pmfd:
        starts = count(cluster, "node2", "ready", "pmfd")
        cluster.lab.sh("node2", "pkill -HUP -o -x pmfd")
        until(lambda: count(cluster, "node2", "ready", "pmfd") > starts, "the new pmfd")
    with watching(cluster, "node2", in_container=True) as last:
        with away(cluster, "cut", ["node2"]) as began:
            cluster.wait_online("app-rg", "node1")
        wait_rejoined(cluster, "node2", done)
    assert set(last) == KINDS and max(last.values()) < began + TAKEOVER_S
    assert boots(cluster) == before and not pids(cluster, "node2", f"{FIRST}|^python3 /opt/beacon")
    assert LOGICAL[0] not in do(cluster, "ip -n one address", node="node2")     # the network has outlived it


def test_a_container_that_has_left_is_not_frozen(cluster, container):
    do(cluster, f"kill {container}", node="node2")
    wait_joined(cluster, False)
    until(lambda: "container" not in do(cluster, "cat /run/cluster/pmf/covers.json", node="node2"), "pmfd")
    parked = count(cluster, "node2", "this node is parked")
    with away(cluster, "cut", NODES):
        until(lambda: count(cluster, "node2", "this node is parked") > parked, "the parking")
        assert do(cluster, "cat /sys/fs/cgroup/container-one/cgroup.freeze", node="node2") == "0\n"


def test_a_container_that_shares_its_cgroup_is_named(cluster):
    for pid in pids(cluster, "node2", FIRST):
        do(cluster, f"kill {pid}", node="node2")
    wait_joined(cluster, False)
    cluster.lab.sh("node2", "cd /sys/fs/cgroup; mkdir -p container-one; sleep 7003 >/dev/null 2>&1 & "
                   "echo $! >container-one/cgroup.procs; "
                   f"setsid {CONTAINER} one 10.88.0.51/24 >>/var/log/one.log 2>&1 </dev/null &")
    wait_joined(cluster)
    reason = "container one cannot be frozen: it has no cgroup of its own"
    until(lambda: reason in why_unparkable(cluster, "node2"), "the status")
    cluster.lab.sh("node2", "echo 1 >/sys/fs/cgroup/container-one/cgroup.kill")
    until(lambda: not why_unparkable(cluster, "node2"), "the end of the warning")


@pytest.fixture
def scope(cluster):
    """The only beacon runs in a scope on node3."""
    name = f"session-{time.monotonic_ns()}.scope"
    do(cluster, "clrs disable beacon")
    cluster.cmd("node3", "pmfadm", "-c", "stray", "sh", "-c", IN_SCOPE, "sh", name, check=True)
    until(lambda: count(cluster, "node3", f"/{name} parks, too", "pmfd"), "pmfd")
    yield name
    do(cluster, "clrs enable beacon")


def test_a_process_in_a_scope_is_frozen_and_killed(cluster, scope):
    before, done = boots(cluster), len(rejoins(cluster, "node3"))
    with away(cluster, "cut", ["node3"]):
        until(lambda: is_frozen(cluster, "node3", scope), "the freeze")
        wait_dead(cluster, "node3")
    wait_rejoined(cluster, "node3", done)
    assert boots(cluster) == before and not pids(cluster, "node3", "^python3 /opt/beacon")


@pytest.mark.parametrize("place, node", [("container", "node2"), ("scope", "node3")])
def test_the_gate_closes_without_the_freezer(request, cluster, place, node):
    request.getfixturevalue(place)
    with watching(cluster, node, place == "container") as last:
        cluster.lab.sh(node, "pkill -STOP -o -x failfastd; pkill -STOP -o -x pmfd")
        began = time.time()
        assert cluster.lab.wait_end(node).state == "panicked"
        ended = time.time()
    assert last["beacon"] < began + TAKEOVER_S < ended - 0.2


def test_a_scope_with_a_stranger_is_left_alone(cluster):
    cluster.lab.sh("node3", "cd /sys/fs/cgroup; mkdir shared.scope; sleep 7004 >/dev/null 2>&1 & "
                   "echo $! >shared.scope/cgroup.procs")
    cluster.cmd("node3", "pmfadm", "-c", "guest", "sh", "-c", IN_SCOPE, "sh", "shared.scope", check=True)
    reason = "has left the cgroup of pmfd for /shared.scope"
    until(lambda: reason in why_unparkable(cluster, "node3"), "the status")
    do(cluster, "pmfadm -s guest -w 10 KILL", node="node3")
    until(lambda: not why_unparkable(cluster, "node3"), "the end of the warning", 70)
    assert pids(cluster, "node3", "^sleep 7004")
