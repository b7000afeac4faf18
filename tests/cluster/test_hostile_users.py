"""An ordinary user of a node attacks the sockets of the daemons.  The services must not be affected."""

import json
import socket
import subprocess
import threading
import time

import pytest

from conftest import BUILD

from clusterlab_lib import Lab
from cluster_lab import Cluster

pytestmark = [pytest.mark.long, pytest.mark.timers]

GROUP = "web-rg"
# Nice, because corosync has no real-time priority in a lab.  The tests measure the daemons, not the competition for processors.
NOBODY = ["nice", "-n", "19", "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "python3", "-c"]
SOCKETS = {"clusterd": "/run/cluster/clusterd.sock", "pmfd": "/run/cluster/pmfd.sock"}

# Programs of the user.  Each prints "ready" when it has begun, and runs until its stdin is closed.
HEAD = """
import json, os, select, socket, sys, threading
def connect(path):
    s = socket.socket(socket.AF_UNIX)
    s.settimeout(5)
    s.connect(path)
    return s
def call(method, **params):
    return json.dumps({"method": method, "parameters": params}).encode() + b"\\0"
def ready():
    print("ready", flush=True)
"""
IDLE = HEAD + """
held = [connect(sys.argv[1]) for i in range(600)]
ready()
sys.stdin.read()
"""
# Connects again each time the daemon closes the connection, on 8 threads.
CROWD = HEAD + """
def rush():
    while True:
        try:
            connect(sys.argv[1]).close()
        except OSError:
            pass
for i in range(8):
    threading.Thread(target=rush, daemon=True).start()
ready()
sys.stdin.read()
"""
# Twenty connections with as many requests as the socket accepts.  The answers are read at once and dropped.
PIPELINE = HEAD + """
def flood():
    while True:
        try:
            s = connect(sys.argv[1])
            threading.Thread(target=s.sendall, args=(call(sys.argv[2]) * 1000,), daemon=True).start()
            while s.recv(1 << 20):
                pass
        except OSError:
            pass
for i in range(20):
    threading.Thread(target=flood, daemon=True).start()
ready()
sys.stdin.read()
"""
LONG = HEAD + """
import time
text = b'{"method":"org.parhelion.Cluster.GetGroup","parameters":{"group":[' + b'{"a":[]},' * (15900000 // 9) + b'0]}}\\0'
ready()
while not select.select([sys.stdin], [], [], 0.05)[0]:
    try:
        s = connect(sys.argv[1])
        s.sendall(text)
        s.recv(100)
    except OSError:
        pass
"""
HALVES = HEAD + """
held = []
for i in range(60):
    try:
        s = connect(sys.argv[1])
        held.append(s)
        s.sendall(b'{"method":"' + b"x" * 9000000)
    except OSError:
        pass
ready()
sys.stdin.read()
"""


@pytest.fixture(scope="module")
def whole(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        cluster.web(GROUP, "app1")
        yield cluster
    finally:
        cluster.lab.down()


@pytest.fixture
def cluster(whole):
    whole.mend()
    if whole.wait_online(GROUP, timeout=15) != "node1":
        whole.cmd("node1", "scswitch", "-z", "-g", GROUP, "-h", "node1", check=True)
    return whole


@pytest.fixture
def attack(cluster):
    """attack(node, program, argument...) runs a program until the test ends."""
    running = []

    def begin(node, program, *arguments):
        process = cluster.lab.popen(node, *NOBODY, program, *arguments, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        running.append(process)
        assert process.stdout.readline() == "ready\n"
    yield begin
    for process in running:
        process.stdin.close()
        process.wait(20)


class Pulse:
    """Root repeats a small request; worst_ms is the longest time until an answer."""

    def __init__(self, cluster, node, method="org.parhelion.Cluster.GetCluster", daemon="clusterd"):
        self.path = f"/proc/{cluster.lab.pid(node)}/root{SOCKETS[daemon]}"
        self.request = json.dumps({"method": method, "parameters": {"tag": "x"}}).encode() + b"\0"
        self.times_ms, self.ended = [], False
        self.thread = threading.Thread(target=self.run)

    def run(self):
        try:
            with socket.socket(socket.AF_UNIX) as s:
                s.connect(self.path)
                self.ask(s)
        except OSError:
            self.times_ms.append(float("inf"))          # the daemon or the node has ended

    def ask(self, s):
        while not self.ended:
            began, answer = time.monotonic(), b"x"
            s.sendall(self.request)
            while answer[-1:] != b"\0":
                answer = s.recv(65536)
                if not answer:
                    raise ConnectionError
            self.times_ms.append((time.monotonic() - began) * 1000)
            time.sleep(0.001)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.ended = True
        self.thread.join()
        self.times_ms.sort()
        self.worst_ms = self.times_ms[-1]
        self.most_ms = self.times_ms[len(self.times_ms) * 99 // 100]


def rss_mib(cluster, node, daemon):
    return int(cluster.lab.sh(node, f"awk '/^VmRSS/ {{print $2}}' /proc/$(pgrep -x {daemon} | head -1)/status")) / 1024


@pytest.mark.parametrize("daemon", SOCKETS)
def test_idle_connections_hold_up_no_switch(cluster, attack, daemon):
    attack("node1", IDLE, SOCKETS[daemon])
    cluster.cmd("node3", "scswitch", "-z", "-g", GROUP, "-h", "node2", check=True)
    cluster.cmd("node3", "scswitch", "-z", "-g", GROUP, "-h", "node1", check=True)
    assert cluster.lab.status("node1").state == "up"


def test_idle_connections_hold_up_no_restart(cluster, attack):
    attack("node1", IDLE, SOCKETS["clusterd"])
    wall = time.time() * 1000
    cluster.cmd("node1", "pkill", "-9", "-x", "nginx", check=True)

    def restarted(_):
        return any(e.get("msg", {}).get("do") == "rs_restart" and e["w"] >= wall for e in cluster.journal("node2"))
    cluster.wait_for(restarted, "node2", 5, "a restart of the resource")
    refused = cluster.cmd("node1", *NOBODY[:-2], "/usr/cluster/bin/scstat", "-g")
    assert refused.returncode != 0 and "one user has at most 64" in refused.stderr
    other = cluster.cmd("node1", *(w.replace("65534", "65533") for w in NOBODY[:-2]), "/usr/cluster/bin/scstat", "-g")
    assert other.returncode == 0, other.stderr


@pytest.mark.parametrize("daemon", SOCKETS)
def test_many_connections(cluster, attack, daemon):
    attack("node1", CROWD, SOCKETS[daemon])
    cluster.cmd("node3", "scswitch", "-z", "-g", GROUP, "-h", "node2", check=True)
    cluster.cmd("node3", "scswitch", "-z", "-g", GROUP, "-h", "node1", check=True)


@pytest.mark.parametrize("program, arguments", [
    (PIPELINE, ["org.parhelion.Cluster.Journal"]), (PIPELINE, ["org.parhelion.Cluster.Config"]), (LONG, []),
], ids=["journal", "config", "long"])
def test_daemon_still_answers(cluster, attack, program, arguments):
    with Pulse(cluster, "node1") as quiet:
        time.sleep(1)           # measure for this time
    attack("node1", program, SOCKETS["clusterd"], *arguments)
    with Pulse(cluster, "node1") as pulse:
        time.sleep(3)           # measure again, during the attack
    print(f"worst {quiet.worst_ms:.1f} -> {pulse.worst_ms:.1f} ms, 99 % {quiet.most_ms:.1f} -> {pulse.most_ms:.1f} ms")
    # It was 500 ms before this was fixed.  Other load on this machine alone can cause 100 ms.
    assert pulse.worst_ms < 250 + quiet.worst_ms, cluster.last_words()


def test_half_messages_cost_little_memory(cluster, attack):
    before = rss_mib(cluster, "node1", "clusterd")
    attack("node1", HALVES, SOCKETS["clusterd"])
    after = rss_mib(cluster, "node1", "clusterd")
    print(f"{before:.0f} -> {after:.0f} MiB")
    assert after < before + 16
