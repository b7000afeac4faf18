"""The members wait for a silent node as long as its takeover would cost.  The tests build on each other."""
import json
import subprocess

import pytest
from patience_tools import (HEARTBEAT_MS, PATIENCE_MS, SOON_S, await_wait, be_patient, lives, node_of,
                            outlast_the_lease, paused)
from waiting_clients import WaitingClients

from conftest import do

pytestmark = pytest.mark.long
ECHO = """import socket, socketserver
class Echo(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(socket.gethostname().encode() + b"\\n")
        while byte := self.rfile.read(1):
            self.wfile.write(byte)
socketserver.TCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 7), Echo).serve_forever()
"""
ADDRESS = "10.88.0.202"
SESSIONS_MS = PATIENCE_MS * 4 // 5


@pytest.fixture(scope="module")
def shared_cluster(make_cluster):
    cluster = make_cluster(nodes=3, heartbeat_ms=HEARTBEAT_MS)
    assert cluster.status()["patience"]["max_ms"] == 3000
    be_patient(cluster, "auto")
    cluster.lab.sh("node1", "cat >/shared/echo.py", input=ECHO)
    cluster.lab.sh("node1", f"cluster service add echo --address {ADDRESS} --port 7 "
                            "--run '/usr/bin/python3 /shared/echo.py'")
    return cluster


@pytest.fixture
def cluster(shared_cluster):
    shared_cluster.mend(60)
    do(shared_cluster, "clrg switch -n node2 echo-rg")
    return shared_cluster


def patience(cluster, node="node2"):
    return node_of(cluster.status(), node)["patience"]


@pytest.mark.quick
def test_only_the_first_pause_breaks_sessions(cluster):
    assert patience(cluster)["cause"] == "start"
    with paused(cluster, "node2"):
        cluster.wait_online("echo-rg", "node1", timeout=SOON_S)
    with WaitingClients(cluster.lab, [ADDRESS], 7, 3) as clients:
        cluster.wait_for(lambda s: node_of(s, "node1")["patience"]["cause"] == "sessions", "node2")
        before = lives(cluster)
        with paused(cluster, "node1"):
            outlast_the_lease(cluster, "node2")
            assert "It may be pausing" in cluster.cmd("node2", "cluster", "status", "--short").stdout
        assert clients.echo() == 3 and lives(cluster) == before


def read_pause(watch):
    """Also reads on until each link that was said to have failed is said to work."""
    pause, links = None, {}
    for event in map(json.loads, watch.stdout):
        pause = event if event.get("kind") == "pause" else pause
        if event.get("kind") == "link":
            links[event["name"]] = event["to"]
        if pause and set(links.values()) <= {"Path online"}:
            return pause


def test_a_network_blip_is_a_pause_and_an_event(cluster):
    before = lives(cluster)
    watch = cluster.lab.popen("node3", "cluster", "watch", "--json", stdout=subprocess.PIPE, text=True)
    with WaitingClients(cluster.lab, [ADDRESS], 7, 3) as clients:
        with paused(cluster, "node2", "cut"):
            outlast_the_lease(cluster, "node1")
            outlast_the_lease(cluster, "node1")
            assert "stale" not in cluster.status()
        assert clients.echo() == 3 and lives(cluster) == before
    event = read_pause(watch)
    watch.terminate()
    watch.wait()
    assert event["node"] == "node2" and event["ms"] > 4000
    assert node_of(cluster.status(), "node3")["pauses"]["count"] == 0
    assert f"node2 was silent for {event['ms']} ms" in do(cluster, "cluster timeline")


def test_each_forecast_has_the_time_and_the_reason(cluster):
    reason = "a takeover would break the sessions of echo-rg"
    for line, time in (("cluster timers", "48000  a takeover"), ("cluster status --short", "not before 48 s"),
                       ("clrg explain echo-rg", "after 48 s"),
                       ("cluster simulate --crash node2", "interrupted for 4")):
        said = do(cluster, line)
        assert time in said and reason in " ".join(said.split()), said
    nodes = json.loads(do(cluster, "cluster timers --json"))["patience"]["nodes"]
    assert nodes[1]["patience"] == {"ms": SESSIONS_MS, "cause": "sessions", "group": "echo-rg"}


def test_the_settings(cluster):
    assert "auto, yes or no" in do(cluster, "cluster set -p machines_pause=often", 3)
    assert "from 0 to 60000" in do(cluster, "cluster set -p max_patience=3s", 3)
    do(cluster, "clrg set -p Max_patience=2500 echo-rg")
    assert patience(cluster) == {"ms": 2500, "cause": "limit", "group": "echo-rg"}
    do(cluster, "clrg set -p Max_patience=60000 echo-rg")
    be_patient(cluster, "no")
    assert patience(cluster)["cause"] == "start"
    do(cluster, "cluster set -p max_patience=0")
    assert "cluster set -p max_patience=3000" in do(cluster, "cluster status --short")
    be_patient(cluster, "auto")


@pytest.mark.parametrize("evidence", ["panic", "boot", "confirm-off"])
def test_evidence_ends_the_wait(cluster, evidence):
    assert patience(cluster)["ms"] == SESSIONS_MS
    if evidence == "panic":
        cluster.lab.exec("node2", "pkill", "-KILL", "-x", "pmfd", check=False)
    else:
        cluster.lab.crash("node2")
        await_wait(cluster, "node1")
        cluster.lab.boot("node2") if evidence == "boot" else do(cluster, "clnode confirm-off node2")
    cluster.wait_online("echo-rg", "node1", timeout=SOON_S)


def test_another_fault_ends_the_wait(cluster):
    cluster.lab.crash("node3")
    outlast_the_lease(cluster, "node1")
    cluster.lab.sh("node2", "pkill -KILL -f 'python3 /shared/[e]cho'")
    cluster.wait_for(lambda s: node_of(s, "node3")["state"] == "DOWN", timeout=SOON_S)
    assert "Node 2 needs a decision" in cluster.log("node1")


def test_the_cluster_remembers_pauses_after_a_power_cut(cluster):
    cluster.wait_for(lambda _: all("last_pause" in cluster.lab.sh(node, "cat /var/cluster/delays")
                                   for node in cluster.nodes()))
    for node in cluster.nodes():
        cluster.lab.crash(node)
    cluster.mend(60)
    assert cluster.status()["patience"]["machines_pause"]


def test_a_slow_start_is_awaited_on_steady_machines(cluster):
    be_patient(cluster, "no")
    cluster.lab.sh("node1", "cluster service remove echo; "
                            f"cluster service add echo --address {ADDRESS} --port 7 "
                            "--run 'sleep 9; exec /usr/bin/python3 /shared/echo.py'")
    node, before = cluster.wait_online("echo-rg"), lives(cluster)
    assert 9000 <= patience(cluster, node)["ms"] < PATIENCE_MS
    with paused(cluster, node):
        outlast_the_lease(cluster, "node3")
    assert lives(cluster) == before
