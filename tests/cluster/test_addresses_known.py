"""Addresses stay known: to the neighbours, and to a cluster that has lost its name service."""
import json

import pytest

from conftest import do
from scalable_tools import SERVER

pytestmark = pytest.mark.long
WRONG_MAC = "02:00:00:00:00:99"
# A name server that never answers.
SILENT = ("import signal, socket; s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('10.88.0.101', 53)); "
          "signal.pause()")
# Asks 100 times a second whether 10.88.0.201 and fd88::201 are free (RFC 5227; RFC 4862, 5.4).
PROBES = """import socket, time
s = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM)
arp = bytes.fromhex("0001 0800 06 04 0001 020000000099 00000000 000000000000 0a5800c9")
nd = bytes.fromhex("60000000 0018 3a ff" + "00" * 16 + "ff0200000000000000000001ff000201"
                   "87 00 0000 00000000 fd880000000000000000000000000201")
while True:
    s.sendto({frame}, ("eth0", {protocol}, 0, 0, b"\\xff" * 6))
    time.sleep(0.01)
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "cat >/opt/server.py", input=SERVER)
    cluster.lab.sh("node1", """set -e; clrt register SUNW.gds; clrg create g
        clrslh create -g g -p Cheap_probe_interval=1 app1
        clrs create -g g -t SUNW.gds -p Port_list=7000/tcp -p Probe_timeout=5 \\
            -p Start_command='/usr/bin/python3 /opt/server.py 7000' server
        clrg online -eM g""")
    return cluster


def until(cluster, node, line):
    cluster.wait_for(lambda _: cluster.cmd(node, "sh", "-c", line).returncode == 0, timeout=30, why=line)


def address_on(status, node):
    resource = next(r for r in status["groups"][0]["resources"] if r["name"] == "app1")
    return next(on for on in resource["nodes"] if on["node"] == node)


@pytest.mark.parametrize("address", ["10.88.0.201", "fd88::201"])
def test_a_neighbour_with_a_wrong_entry_is_corrected(cluster, address):
    mac = cluster.lab.sh("node1", "cat /sys/class/net/eth0/address").strip()
    for _ in range(5):          # more often than Start repeats its announcement
        cluster.lab.sh("client1", f"ip neigh replace {address} lladdr {WRONG_MAC} dev eth0 nud stale")
        until(cluster, "client1", f"ip neigh show {address} | grep -q {mac}")


@pytest.mark.parametrize("address, words",
                         [("10.88.0.201", "/32 dev eth0"), ("fd88::201", " dev eth0 nodad")])
def test_another_machine_that_claims_the_address_is_reported(cluster, address, words):
    mac = cluster.lab.sh("client1", "cat /sys/class/net/eth0/address").strip()
    cluster.lab.sh("client1", f"ip address add {address}{words}")
    try:
        status = cluster.wait_for(lambda s: address_on(s, "node1")["status"] == "DEGRADED", timeout=20)
        assert address_on(status, "node1")["message"] == f"Another machine ({mac}) claims {address}."
        said = " ".join(cluster.cmd("node2", "cluster", "status", "--short").stdout.split())
        assert f"Another machine claims {address} of g" in said and f"MAC address {mac}" in said
        do(cluster, "clrs unmonitor app1")
    finally:
        cluster.lab.sh("client1", f"ip address del {address}{words.removesuffix(' nodad')}")
        do(cluster, "clrs monitor app1")
    status = cluster.wait_for(lambda s: address_on(s, "node1")["status"] == "OK", timeout=20)
    assert "claimed" not in json.dumps(status)


@pytest.mark.parametrize("frame, protocol", [("arp", 0x0806), ("nd", 0x86dd)])
def test_a_machine_that_only_asks_for_the_address_claims_nothing(cluster, frame, protocol):
    claims = cluster.log("node1").count("Another machine")
    program = PROBES.format(frame=frame, protocol=protocol)
    asker = cluster.lab.spawn("client1", "/usr/bin/python3", "-c", program)
    try:
        test_a_neighbour_with_a_wrong_entry_is_corrected(cluster, "10.88.0.201")    # five reminders
    finally:
        cluster.lab.sh("client1", f"kill {asker}")      # fails if it has ended
    assert cluster.log("node1").count("Another machine") == claims


def test_a_failover_needs_no_name_service(cluster):
    """node2 and node3 have never run the group, and node3 has booted since it started.  A lookup that
    waited for the name server would take five minutes."""
    cluster.boot_again("node3")
    cluster.wait_members()
    cluster.lab.spawn("client1", "/usr/bin/python3", "-c", SILENT)
    for node in cluster.nodes():
        cluster.lab.sh(node, "grep -v app1 /etc/hosts >/run/h; cat /run/h >/etc/hosts; cat >/etc/resolv.conf",
                       input="nameserver 10.88.0.101\noptions timeout:30 attempts:5\n")
    cluster.lab.crash("node1")
    cluster.wait_online("g", "node2", node="node2", timeout=25)
    assert cluster.cmd("node2", "scha_control", "-O", "CHECK_GIVEOVER", "-G", "g", "-R", "server",
                       timeout=25).returncode == 0
    assert cluster.cmd("node2", "clrg", "switch", "-n", "node3", "g", timeout=25).returncode == 0
    for address in ("10.88.0.201", "fd88::201"):
        assert cluster.lab.sh("client1", f"bash -c 'head -1 </dev/tcp/{address}/7000'") == "node3\n"
    cluster.lab.sh("node2", "clrs set -p NetIfList=eth0@node3 app1", timeout=25)
