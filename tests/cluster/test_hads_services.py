"""A real server as a data service of the 2.x API: the name server of the API guide, written anew for BIND 9.
A client asks it all the time.  The logical host is switched, its node crashes, and the name server is killed, hangs, and dies too often."""
import json
import os
import shutil
import threading
import time

import pytest
from polling import poll

from conftest import do

NEEDED = {"named": "bind9", "dig": "bind9-dnsutils", "nslookup": "bind9-dnsutils", "mkfs.ext4": "e2fsprogs"}
SAMPLE = "/usr/cluster/lib/rgm/types/sample/hainnamed"
METHODS = "start_net=hainnamed_start_net,stop_net=hainnamed_stop_net,abort_net=hainnamed_stop_net,fm_start=hainnamed_fm_start,fm_stop=hainnamed_fm_stop"
# Sends a query every 10 ms, and prints each interruption: {"from","to"} in seconds of CLOCK_MONOTONIC.
PROBE = r"""
import json, socket, struct, sys, time
query = b"\0\0\1\0\0\1\0\0\0\0\0\0" + b"\4app1\0\0\1\0\1"
last = time.monotonic()
n = 0
while True:
    n = (n + 1) % 65536
    s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    s.settimeout(0.05)
    try:
        s.connect((sys.argv[1], 53))
        s.send(struct.pack(">H", n) + query[2:])
        answer = s.recv(512)
        ok = answer[:2] == struct.pack(">H", n) and answer[3] & 15 == 0
    except OSError:
        ok = False
    s.close()
    now = time.monotonic()
    if ok:
        if now - last > 0.04:
            print(json.dumps({"from": last, "to": now}), flush=True)
        last = now
    time.sleep(0.01)
"""
SETUP = r"""
mkdir -p /app1/hainnamed /app1/A1/hainnamed
echo /app1/A1/hainnamed >/app1/hainnamed/hainnamed.config
cat >/app1/A1/hainnamed/named.conf <<X
options { directory "/app1/A1/hainnamed"; listen-on { any; }; listen-on-v6 { none; }; recursion no; pid-file none; session-keyfile none; };
zone "app1" { type primary; file "zone"; };
X
printf '$TTL 60\n@ SOA a b 1 60 60 60 60\n@ NS @\n@ A 10.88.0.201\n' >/app1/A1/hainnamed/zone
"""
pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def cluster(make_cluster):
    missing = {package for program, package in NEEDED.items() if not shutil.which(program, path=os.environ["PATH"] + ":/usr/sbin:/sbin")}
    if missing:
        pytest.skip(f"not installed: {', '.join(sorted(missing))}")
    if not os.path.exists("/dev/loop-control"):
        pytest.skip("this machine has no loop devices")
    cluster = make_cluster(nodes=3)
    name = cluster.status()["cluster"]
    shared = cluster.lab.disks / "shared"
    with open(shared / "disk1", "wb") as disk:
        disk.truncate(200 << 20)
    (shared / "probe.py").write_text(PROBE)
    for node in cluster.nodes():        # the monitor of the sample waits for minutes; here it waits for seconds
        cluster.lab.exec(node, "sh", "-ec", f"cp -r {SAMPLE} /opt/hainnamed; cd /opt/hainnamed; sed -i "
                         "'s/PROBE_INTERVAL:-60/PROBE_INTERVAL:-1/; s/PROBE_EXTRA:-180/PROBE_EXTRA:-1/; s/RESTART_WAIT:-30/RESTART_WAIT:-1/' hainnamed_fmprobe")
    do(cluster, "cluster set -p min_probe_timeout=1")
    do(cluster, f"scconf {name} -L app1 -n node1,node2,node3 -g /shared/disk1 -i eth0,eth0,eth0,app1 -m")
    do(cluster, f"scconf {name} -F app1")
    cluster.lab.exec("node1", "sh", "-ec", SETUP, timeout=60)
    do(cluster, f"hareg -r hainnamed -b /opt/hainnamed -m {METHODS} -t stop_net=30 -h app1")
    do(cluster, "hareg -y hainnamed")
    return cluster


class Dns:
    """Records the interruptions that a client of the name server sees."""

    def __init__(self, cluster):
        self.events, self.changed = [], threading.Condition()
        self.process = cluster.lab.popen("client1", "python3", "/shared/probe.py", "10.88.0.201", stdout=-1, text=True)
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        for line in self.process.stdout:
            with self.changed:
                self.events.append(json.loads(line))
                self.changed.notify_all()

    def gap(self, after, timeout=60):
        """The length of the next interruption that ended after this time, in ms.  A busy machine also causes short ones."""
        deadline = time.monotonic() + timeout
        with self.changed:
            while True:
                for event in self.events:
                    ms = (event["to"] - event["from"]) * 1000
                    if event["to"] > after and ms > 100:
                        return ms
                assert self.changed.wait(deadline - time.monotonic()), "no interruption, or no end of it"


@pytest.fixture(scope="module")
def dns(cluster):
    dns = Dns(cluster)
    time.sleep(0.5)
    yield dns
    dns.process.terminate()


def master(cluster, node="node2"):
    return do(cluster, "haget -f master app1", node=node).strip()


def measured(what, ms, most):
    print(f"\n{what}: interrupted for {ms:.0f} ms")
    assert ms < most, what


def test_switch(cluster, dns):
    began = time.monotonic()
    do(cluster, "haswitch node2 app1")
    measured("switched", dns.gap(began), 10000)


def test_killed(cluster, dns):
    """The process monitor restarts the server."""
    began = time.monotonic()
    cluster.lab.exec("node2", "pkill", "-KILL", "-x", "named")
    measured("killed", dns.gap(began), 10000)
    assert master(cluster) == "node2"


def test_hung(cluster, dns):
    """The fault monitor notices that the server does not answer, and kills it."""
    began = time.monotonic()
    cluster.lab.exec("node2", "pkill", "-STOP", "-x", "named")
    measured("hung", dns.gap(began), 30000)
    assert master(cluster) == "node2"


def test_too_many_restarts(cluster, dns):
    """The process monitor gives up.  The fault monitor asks for another node: hactl -g."""
    began = time.monotonic()
    cluster.lab.exec("node2", "sh", "-c", "while pmfadm -q hainnamed; do pkill -KILL -x named; sleep 0.2; done", timeout=90)
    cluster.wait_for(lambda s: master(cluster) not in ("node2", ""), "node1", 60, "another master")
    assert dns.gap(began)


def test_crash(cluster, dns):
    node = master(cluster)
    other = "node1" if node == "node2" else "node2"
    began = time.monotonic()
    cluster.lab.crash(node)
    measured("crashed", dns.gap(began), 15000)
    assert master(cluster, other) != node
    cluster.lab.boot(node)
    cluster.wait_members(node=other)


TWICE = """#!/bin/sh
"$0.once" "$@" && "$0.once" "$@"
"""


def test_each_method_twice(cluster, dns):
    """The guide recommends this test: a second call has nothing to do."""
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-ec", f"cd /opt/hainnamed; for m in start_net stop_net fm_start fm_stop; do mv hainnamed_$m hainnamed_$m.once; "
                         f"printf '%s' '{TWICE}' >hainnamed_$m; chmod 755 hainnamed_$m; done")
    began = time.monotonic()
    do(cluster, "haswitch " + ("node1" if master(cluster) != "node1" else "node3") + " app1", node="node2")
    measured("switched, each method twice", dns.gap(began), 10000)
    do(cluster, "hareg -n hainnamed")
    assert "hainnamed" not in do(cluster, "pmfadm -L")
    do(cluster, "hareg -y hainnamed")


def test_only_start_net_and_stop_net(cluster, dns):
    do(cluster, "hareg -n hainnamed")
    do(cluster, "hareg -u hainnamed")
    do(cluster, "hareg -r hainnamed -b /opt/hainnamed -m start_net=hainnamed_start_net,stop_net=hainnamed_stop_net")
    do(cluster, "hareg -y hainnamed")
    old = master(cluster)
    do(cluster, f"haswitch {'node1' if old != 'node1' else 'node2'} app1")
    assert poll(lambda: cluster.lab.sh("client1", "dig +short @10.88.0.201 app1; true") == "10.88.0.201\n", 30)
    assert cluster.cmd(old, "pgrep", "-x", "named").returncode == 1
