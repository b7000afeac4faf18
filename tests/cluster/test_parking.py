"""A hiccup costs a pause, not a reboot: the gate, the freezer and the rejoin, with real daemons."""
import contextlib
import json
import subprocess
import time

import pytest

from conftest import do
from parking_tools import BEACON, CALL_PMFD, CLIENT, WATCH, WRITER
from scalable_tools import ASK, SERVER

from clusterlab_lib import LabError

pytestmark = pytest.mark.timers

NODES = ["node1", "node2", "node3"]
LOGICAL, SHARED = ["10.88.0.201", "fd88::201"], ["10.88.0.202", "fd88::202"]
KINDS = {"arp", "nd", "ip4", "ip6", "beacon"}
TAKEOVER_S = 0.22
# Moves a process into another cgroup, as su does through pam_systemd.
LEAVE = "mkdir -p /sys/fs/cgroup/session; echo %s >/sys/fs/cgroup/session/cgroup.procs"
WITHOUT_COROSYNC = """table inet no_corosync {
    chain input { type filter hook input priority 0; iifname != lo udp dport 5405-5412 drop; }
}
"""
PIPES = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}


@pytest.fixture(scope="module")
def made(make_cluster):
    """app-rg has app1, a server and a beacon.  sa-rg has app2, and web-rg a scalable service behind it."""
    cluster = make_cluster(nodes=3)
    for node in NODES:
        for name, text in ("server", SERVER), ("beacon", BEACON), ("writer", WRITER):
            cluster.lab.sh(node, f"cat >/opt/{name}.py", input=text)
    for line in ("cluster set -p heartbeat_timeout=10000", "clrt register SUNW.gds", "clrg create app-rg",
                 "clrslh create -g app-rg -h app1 app1", "clrg create sa-rg",
                 "clrssa create -g sa-rg -h app2 app2", "clrg online -eM sa-rg",
                 "clrg create -S -p RG_dependencies=sa-rg web-rg"):
        do(cluster, line)
    service(cluster, "app-rg", "beacon", "python3 /opt/beacon.py", "Network_aware=FALSE")
    service(cluster, "web-rg", "web", "python3 /opt/server.py 7000", "Scalable=TRUE",
            "Network_resources_used=app2", "Port_list=7000/tcp")
    do(cluster, "clrg online -eM app-rg web-rg")
    return cluster


@pytest.fixture
def cluster(made):
    """All nodes are members.  node2 has both addresses."""
    made.mend()
    for node in NODES:
        made.wait_online("web-rg", node)
    do(made, "clrg switch -n node2 app-rg sa-rg")
    yield made
    print(made.last_words(20))          # pytest shows it if the test has failed


def service(cluster, group, name, command, *properties):
    options = [word for value in (f"Start_command={command}", *properties) for word in ("-p", value)]
    cluster.cmd("node1", "clrs", "create", "-g", group, "-t", "SUNW.gds", *options, name, check=True)


def run_method(cluster, node, *argv, timeout_ms=2000):
    """pmfd runs it.  The output of the process is the answer of pmfd."""
    call = {"method": "org.parhelion.Pmf.Run", "parameters": {"argv": argv, "timeout_ms": timeout_ms}}
    return cluster.lab.popen(node, "python3", "-c", CALL_PMFD, json.dumps(call), **PIPES)


def long(*cases):
    return [pytest.param(*case, marks=pytest.mark.long) for case in cases]


def until(condition, what, timeout=20):
    deadline = time.monotonic() + timeout
    while not condition():
        assert time.monotonic() < deadline, f"waited in vain for {what}"
        time.sleep(0.01)


def boots(cluster):
    return {node: cluster.lab.status(node).state == "up" and cluster.lab.pid(node) for node in NODES}


def pids(cluster, node, pattern):
    return cluster.cmd(node, "pgrep", "-f", pattern).stdout.split()


def services(cluster):
    return {node: pids(cluster, node, "^python3 /opt/") for node in NODES}


def count(cluster, node, text, daemon="failfastd"):
    return cluster.log(node, daemon).count(text)


def rejoins(cluster, node):
    return cluster.cmd(node, "cat", "/var/cluster/logs/rejoin.log").stdout.splitlines()


@contextlib.contextmanager
def away(cluster, how, nodes, seconds=0.0):
    """The nodes are cut off from the interconnect, or paused: during the block, and for so long at least.
    Gives the time at which that was in force."""
    for node in nodes:
        if how == "pause":
            cluster.lab.freeze(node)
    if how == "cut":
        others = ",".join(node for node in cluster.nodes() if node not in nodes)
        cluster.lab.partition("|".join(filter(None, [*nodes, others])))
    began = time.time()
    try:
        yield began
        time.sleep(max(0.0, began + seconds - time.time()))     # the length of the fault
    finally:
        if how == "cut":
            cluster.lab.heal()
        for node in nodes:
            if how == "pause":
                cluster.lab.thaw(node)


@contextlib.contextmanager
def watching(cluster, node, addresses=LOGICAL):
    """Gives a dictionary.  After the block it has the time of the last packet of each kind from the node."""
    macs = cluster.lab.sh(node, "cat /sys/class/net/eth*/address").split()
    watch, last = cluster.lab.popen("client1", "python3", "-c", WATCH, *addresses, **PIPES), {}
    try:
        assert watch.stdout.readline() == "ready\n"
        yield last
    finally:
        seen = json.loads(watch.communicate("")[0])
    for mac in macs:
        for kind, when in seen.get(mac, {}).items():
            last[kind] = max(when, last.get(kind, 0))


def assert_silent_after_lease(last, began):
    assert set(last) == KINDS
    assert {kind: when - began for kind, when in last.items() if when > began + TAKEOVER_S} == {}


def wait_dead(cluster, node, asked="node1"):
    """The view alone is not enough: until an epoch without the node is in force, it can go on."""
    cluster.wait_for(lambda status: any(n["name"] == node and n["state"] == "DOWN" for n in status["nodes"]),
                     asked, why=f"{node} declared dead")


def wait_rejoined(cluster, node, before):
    """Returns when the node is a member with a new incarnation."""
    until(lambda: len(rejoins(cluster, node)) > before, f"the clean-up of {node}")
    cluster.wait_for(lambda status: status.get("ready") and all(n["member"] for n in status["nodes"]), node,
                     20)


# ---- nobody takes over ----

@pytest.mark.parametrize("how, seconds",
                         [("cut", 0.5), ("pause", 1), *long(("cut", 2), ("cut", 8), ("pause", 60))])
def test_all_nodes_go_on(cluster, how, seconds):
    before = boots(cluster), services(cluster), [rejoins(cluster, node) for node in NODES]
    parked = count(cluster, "node2", "this node is parked")
    client = cluster.lab.popen("client1", "python3", "-c", CLIENT, *LOGICAL, *SHARED, **PIPES)
    assert client.stdout.readline() == "ready\n"
    with away(cluster, how, NODES, seconds):
        pass
    healed = time.time()
    found = json.loads(client.communicate("\n", timeout=120)[0])
    print(f"served {found['served'] - healed:.3f} s after the heal")
    assert found["held"] == 24
    assert found["served"] - healed < 0.5
    do(cluster, f"clrg set -p RG_description={how}{seconds} app-rg")       # the log works again
    assert count(cluster, "node2", "this node is parked") > parked
    assert (boots(cluster), services(cluster), [rejoins(cluster, node) for node in NODES]) == before


@pytest.mark.long
def test_a_scalable_service_goes_on_before_corosync_does(cluster):
    """corosync needs up to a second to see that a link is back.  Here it does not see that at all."""
    def faulted_paths():
        return cluster.cmd("node2", "clinterconnect", "status").stdout.count("faulted")

    try:
        with away(cluster, "cut", NODES):
            for node in NODES:
                cluster.lab.sh(node, "nft -f -", input=WITHOUT_COROSYNC)
            until(lambda: faulted_paths() >= 4, "the loss of the four paths of node2")
        for host in SHARED:
            asked = cluster.lab.exec("client1", "python3", "-c", ASK, host, "7000", "60")
            assert sorted(json.loads(asked.stdout)["7000"]) == NODES
        assert faulted_paths() >= 4
    finally:
        for node in NODES:
            cluster.lab.sh(node, "nft delete table inet no_corosync")


@pytest.mark.long
def test_parked_time_does_not_count(cluster):
    """A method and a probe are under way, and the node is parked for longer than their time limits."""
    cluster.lab.sh("node2", "mkfifo /run/go; cat >/opt/slow; chmod +x /opt/slow",
                   input='#!/bin/sh\n[ ! -e /run/slow ] || { rm /run/slow; read -r _ </run/go; }\n')
    do(cluster, "clrg create -n node2 slow-rg")
    service(cluster, "slow-rg", "probed", "/bin/sleep 7001", "Network_aware=FALSE", "Probe_command=/opt/slow",
            "Probe_timeout=5", "Thorough_probe_interval=1")
    do(cluster, "clrg online -eM slow-rg")
    probed = pids(cluster, "node2", "^/bin/sleep 7001")
    cluster.lab.sh("node2", "touch /run/slow")
    until(lambda: cluster.cmd("node2", "test", "-e", "/run/slow").returncode, "the probe")
    cluster.lab.sh("node2", "mkfifo /run/go2")
    method = run_method(cluster, "node2", "/bin/cat", "/run/go2", timeout_ms=5000)
    until(lambda: pids(cluster, "node2", "^/bin/cat /run/go2"), "the method")
    with away(cluster, "cut", NODES, 6):
        pass
    cluster.lab.sh("node2", "echo >/run/go; echo done >/run/go2", timeout=10)   # hangs if one was killed
    result = json.loads(method.communicate("")[0])["parameters"]
    assert (result["timed_out"], result["output"]) == (False, "done\n")
    assert pids(cluster, "node2", "^/bin/sleep 7001") == probed != []
    do(cluster, "clrg delete -F slow-rg")


@pytest.mark.long
def test_pmfd_restarts_while_the_node_is_parked(cluster):
    before, restarts = services(cluster), count(cluster, "node2", "took over", "pmfd")
    parked = count(cluster, "node2", "this node is parked")
    with away(cluster, "cut", NODES):
        until(lambda: count(cluster, "node2", "this node is parked") > parked, "the parking")
        cluster.lab.sh("node2", "pkill -HUP -o -x pmfd")
        until(lambda: count(cluster, "node2", "took over", "pmfd") > restarts, "the new pmfd")
        assert "app-rg,beacon,0.svc" in do(cluster, "pmfadm -L", node="node2")
    with watching(cluster, "node2") as last:
        pass
    assert set(last) == KINDS and services(cluster) == before


# ---- the others go on ----

@pytest.mark.parametrize("how, seconds", [("cut", 2), *long(("pause", 2), ("cut", 60), ("pause", 60))])
def test_one_node_joins_again(cluster, how, seconds):
    before, old, done = boots(cluster), services(cluster), len(rejoins(cluster, "node2"))
    with watching(cluster, "node2") as last:
        with away(cluster, how, ["node2"], seconds) as began:
            cluster.wait_for(lambda status: any(cluster.group_state(status, "app-rg", node) == "ONLINE"
                                                for node in ("node1", "node3")))
        healed = time.time()
        wait_rejoined(cluster, "node2", done)
        took = time.time() - healed
    print(f"a member {took:.3f} s after the heal; last packet {max(last.values()) - began:.3f} s")
    assert_silent_after_lease(last, began)
    assert took < 3 and boots(cluster) == before
    assert not set(old["node2"]) & set(services(cluster)["node2"])
    assert LOGICAL[0] not in do(cluster, "ip address", node="node2")
    assert "panicked" not in do(cluster, "cluster status", node="node2")
    cluster.wait_online("web-rg", "node2")
    do(cluster, "clrg switch -n node2 app-rg sa-rg")
    for host in SHARED:
        shares = json.loads(cluster.lab.exec("client1", "python3", "-c", ASK, host, "7000", "60").stdout)
        assert set(shares["7000"]) == set(NODES)


@pytest.mark.long
@pytest.mark.parametrize("how, seconds", [("pause", 2), *long(("cut", 2), ("cut", 60))])
def test_a_node_without_services_joins_again(cluster, how, seconds):
    do(cluster, "clrg switch -n node1,node2 web-rg")
    before, done = boots(cluster), len(rejoins(cluster, "node3"))
    with away(cluster, how, ["node3"], seconds):
        wait_dead(cluster, "node3")
    healed = time.time()
    wait_rejoined(cluster, "node3", done)
    assert time.time() - healed < 3 and boots(cluster) == before
    do(cluster, "clrg switch -n node1,node2,node3 web-rg")


@pytest.mark.long
def test_a_parked_node_passes_no_packets_on(cluster):
    """node2 has the shared address.  It stands still, but its kernel and its links work."""
    count_them = ("add table netdev seen; add chain netdev seen in { type filter hook ingress devices = "
                  "{ priv0, priv1 } priority -500; }; add rule netdev seen in ip daddr 10.88.0.202 "
                  "ip saddr 10.88.0.101 counter")
    mac = do(cluster, "cat /sys/class/net/eth0/address", node="node2").strip()
    done = len(rejoins(cluster, "node2"))

    def passed_on():
        cluster.lab.exec("client1", "python3", "-c", "import socket\nfor _ in range(60):\n"
                         "    s = socket.socket(); s.setblocking(0); s.connect_ex(('10.88.0.202', 7000))")
        words = do(cluster, "nft list table netdev seen", node="node1").split()
        return int(words[words.index("packets") + 1])
    cluster.cmd("node1", "nft", count_them, check=True)
    do(cluster, f"ip neighbour replace {SHARED[0]} lladdr {mac} dev eth0 nud permanent", node="client1")
    try:
        assert passed_on() > 0
        with away(cluster, "pause", ["node2"]):
            wait_dead(cluster, "node2")
            until(lambda: any(cluster.group_state(cluster.status(), "sa-rg", node) == "ONLINE"
                              for node in ("node1", "node3")), "the takeover")
            assert passed_on() == passed_on()
    finally:
        do(cluster, f"ip neighbour delete {SHARED[0]} dev eth0", node="client1")
        do(cluster, "nft delete table netdev seen")
    wait_rejoined(cluster, "node2", done)


@pytest.mark.long
def test_data_of_a_killed_service_is_not_sent(cluster):
    """The kernel has data of the service that it could not send before the lease ended."""
    sink = cluster.lab.popen("client1", "python3", "-c", "import socket, sys\n"
                             "s = socket.create_server(('', 7100)); print(flush=True); c = s.accept()[0]\n"
                             "print(flush=True); input(); c.settimeout(2); c.sendall(b'?')\n"
                             "try: print(c.recv(99))\nexcept OSError: print('nothing')", **PIPES)
    sink.stdout.readline()
    cluster.lab.sh("node2", "mkfifo /run/send")
    cluster.cmd("node2", "pmfadm", "-c", "sender", "python3", "-c", "import socket, time\n"
                "c = socket.create_connection(('10.88.0.101', 7100)); open('/run/send').read()\n"
                "c.sendall(b'stale'); open('/run/sent', 'w'); time.sleep(999)", check=True)
    sink.stdout.readline()
    done = len(rejoins(cluster, "node2"))
    cluster.cmd("client1", "nft", "add table ip deaf; add chain ip deaf in { type filter hook input priority "
                "0; }; add rule ip deaf in tcp dport 7100 drop", check=True)
    cluster.lab.sh("node2", "echo >/run/send; until [ -e /run/sent ]; do :; done", timeout=10)
    with away(cluster, "cut", ["node2"]):
        wait_dead(cluster, "node2")
    wait_rejoined(cluster, "node2", done)
    do(cluster, "nft delete table ip deaf", node="client1")
    assert sink.communicate("\n")[0] == "nothing\n"
    assert "sender" not in do(cluster, "pmfadm -L", node="node2")


@pytest.mark.long
def test_a_process_outside_the_cgroup_does_not_survive(cluster):
    """It leaves at the last moment.  If pmfd happens to look just then, the node panics instead."""
    before, done = boots(cluster), len(rejoins(cluster, "node3"))
    pid = pids(cluster, "node3", "^python3 /opt/server")[0]
    with away(cluster, "cut", ["node3"]):
        wait_dead(cluster, "node3")
        cluster.lab.sh("node3", LEAVE % pid)
    with contextlib.suppress(LabError):         # node3 is down
        wait_rejoined(cluster, "node3", done)
    if boots(cluster) == before:
        assert pid not in pids(cluster, "node3", "^python3 /opt/server")
    else:
        assert count(cluster, "node3", f"[{pid}] has left the cgroup")


@pytest.mark.long
def test_an_orphan_outside_the_cgroup_makes_the_node_unparkable(cluster):
    said = count(cluster, "node3", "has left the cgroup"), count(cluster, "node3", "can park again")
    method = run_method(cluster, "node3", "/bin/sh", "-c", f"sleep 7002 & {LEAVE % '$!'}")
    assert json.loads(method.communicate("")[0])["parameters"]["exit"] == 0
    until(lambda: count(cluster, "node3", "has left the cgroup") > said[0], "the warning")
    do(cluster, f"kill {pids(cluster, 'node3', '^sleep 7002')[0]}", node="node3")
    until(lambda: count(cluster, "node3", "can park again") > said[1], "the end of the warning")


@pytest.mark.long
def test_an_adapter_that_cannot_be_guarded(cluster):
    """The node panics at the end of its lease."""
    cluster.lab.sh("node3", "ip link add odd type veth peer name odd2; tc qdisc replace dev odd clsact; "
                   "until tc qdisc delete dev odd clsact && tc qdisc add dev odd ingress; do :; done; "
                   "ip link set odd up")
    until(lambda: count(cluster, "node3", "cannot attach the gate to adapter odd"), "the warning")
    assert "node3 cannot pause" in do(cluster, "cluster status --short", node="node3")
    assert "node3 cannot park" in do(cluster, "cluster check", 1, "node3")
    assert "cannot pause" not in do(cluster, "cluster status --short")
    with away(cluster, "cut", ["node3"]):
        assert cluster.lab.wait_end("node3").state == "panicked"


@pytest.mark.long
def test_a_mount_that_no_resource_declares_needs_a_reboot(cluster):
    cluster.lab.sh("node3", "truncate -s 8M /shared/odd; mkfs.ext4 -q /shared/odd; mount /shared/odd /mnt")
    with away(cluster, "cut", ["node3"]):
        wait_dead(cluster, "node3")
    assert cluster.lab.wait_end("node3").state == "panicked"
    assert "on /mnt is mounted for writing" in cluster.log("node3")


@pytest.mark.long
def test_a_clean_up_that_hangs_ends_in_a_panic(cluster):
    done = len(rejoins(cluster, "node2"))
    with watching(cluster, "node2") as last:
        with away(cluster, "cut", ["node2"]) as began:
            wait_dead(cluster, "node2")
            cluster.lab.sh("node2", "pkill -STOP -o -x pmfd")
        assert cluster.lab.wait_end("node2", 20).state == "panicked"
    assert_silent_after_lease(last, began)
    cluster.mend()
    assert len(rejoins(cluster, "node2")) == done


@pytest.mark.long
def test_an_address_is_guarded_on_its_backup_adapter(cluster):
    """pnm has moved it, and the monitor has added it again."""
    do(cluster, "pnmset -c nafo0 -o create eth0 eth1", node="node2")
    do(cluster, "pnmset -c nafo0 -o switch eth1", node="node2")

    def on_backup():
        return LOGICAL[0] in do(cluster, "ip address show dev eth1", node="node2")
    until(on_backup, "the move")
    do(cluster, f"ip address delete {LOGICAL[0]}/24 dev eth1", node="node2")
    until(on_backup, "the monitor")
    done = len(rejoins(cluster, "node2"))
    with watching(cluster, "node2") as last:
        with away(cluster, "pause", ["node2"], 1) as began:
            wait_dead(cluster, "node2")
        wait_rejoined(cluster, "node2", done)
    assert_silent_after_lease(last, began)
    assert not on_backup()
    do(cluster, "pnmset -c nafo0 -o switch eth0", node="node2")


# ---- failfastd hangs ----

def test_the_gate_closes_without_failfastd(cluster):
    with watching(cluster, "node2") as last:
        cluster.lab.sh("node2", "pkill -STOP -x failfastd")
        began = time.time()
        assert cluster.lab.wait_end("node2").state == "panicked"
        ended = time.time()
    assert_silent_after_lease(last, began)
    assert ended - began > TAKEOVER_S + 0.2                   # so the gate has stopped them, not the panic
    assert '"failfastd" has not ended it' in cluster.log("node2")


@pytest.mark.long
def test_corosync_hangs_and_the_panic_says_so(cluster):
    """clusterd goes on sending meanwhile, more than the socket to corosync holds."""
    cluster.lab.sh("node3", "pkill -STOP -x corosync")
    assert cluster.lab.wait_end("node3", 60).state == "panicked"
    assert "corosync hangs" in cluster.log("node3", "failfastd").splitlines()[-1]


@pytest.mark.long
def test_a_corosync_that_goes_on_costs_no_reboot(cluster):
    boot, done = cluster.lab.pid("node2"), len(rejoins(cluster, "node2"))
    waits = count(cluster, "node2", "corosync does not answer; this node waits", "clusterd")
    cluster.lab.sh("node2", "pkill -STOP -x corosync")
    until(lambda: count(cluster, "node2", "corosync does not answer; this node waits", "clusterd") > waits,
          "the end of the incarnation", 30)
    cluster.lab.sh("node2", "pkill -CONT -x corosync")
    wait_rejoined(cluster, "node2", done)
    assert cluster.lab.pid("node2") == boot


@pytest.mark.long
def test_failfastd_hangs_while_the_node_is_parked(cluster):
    parked = count(cluster, "node3", "this node is parked")
    with away(cluster, "cut", ["node3"]):
        until(lambda: count(cluster, "node3", "this node is parked") > parked, "the parking")
        cluster.lab.sh("node3", "pkill -STOP -x failfastd")
        assert cluster.lab.wait_end("node3").state == "panicked"
    assert 'is parked and "failfastd" hangs' in cluster.log("node3")


# ---- a shared disk without fencing ----

@pytest.mark.long
def test_nobody_else_mounts_an_unfenced_disk(cluster):
    subprocess.run(["truncate", "-s", "16M", cluster.lab.disks / "shared" / "d1"], check=True)
    cluster.lab.exec("node1", "mkfs.ext4", "-q", "/shared/d1")
    for node in NODES:
        cluster.lab.sh(node, "echo /shared/d1 /data ext4 noauto 0 0 >/etc/fstab")
    for line in ("clrt register SUNW.HAStoragePlus", "clrg create -n node3,node1,node2 disk-rg",
                 "clrs create -g disk-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data data",
                 "clrg online -eM disk-rg", "cluster set -p max_patience=0"):
        do(cluster, line)
    service(cluster, "disk-rg", "writer", "python3 /opt/writer.py /data/numbers /shared/told",
            "Network_aware=FALSE", "Resource_dependencies=data")
    until(lambda: cluster.cmd("node1", "test", "-s", "/shared/told").returncode == 0, "the first write")
    boot, done = cluster.lab.pid("node3"), len(rejoins(cluster, "node3"))
    with away(cluster, "pause", ["node3"], 2) as began:
        while time.time() < began + 2:
            assert not any(" /data " in do(cluster, "cat /proc/mounts", node=node) for node in NODES[:2])
    wait_rejoined(cluster, "node3", done)
    assert cluster.lab.pid("node3") == boot
    told = len(do(cluster, "cat /shared/told").split())
    until(lambda: len(do(cluster, "cat /shared/told").split()) > told + 5, "more writes", 40)
    do(cluster, "clrs disable writer")
    written = do(cluster, "cat /data/numbers", node=cluster.wait_online("disk-rg")).split()
    acknowledged = iter(written)
    assert told and all(number in acknowledged for number in do(cluster, "cat /shared/told").split())
    do(cluster, "clrg delete -F disk-rg")
