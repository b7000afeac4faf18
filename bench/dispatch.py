#!/usr/bin/python3
"""How fast a scalable service is, relative to a client that talks to one server directly, and to HAProxy in front of the same servers.

    dispatch.py STAGE [ROUNDS]

Three simulated machines on one host run the servers, a fourth one is the client.  Prints ratios, medians of ROUNDS (default 5): new connections a
second, bytes a second to the server, and the time until the first byte of a new connection.  1.0 is the direct way.
The last line is the cost of the gate (gate.py).
"""
import base64
import os
import shutil
import statistics
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", os.environ.get("BUILD", "build"), "tools/lab"))

import gate
from clusterlab_lib import Lab
from cluster_lab import Cluster
from proving_lab import prove

SECONDS = "1.5"
KINDS = {"connect": "connections/s", "upload": "upload", "echo": "first byte after"}
PROXY = """
global
  nbthread 2
defaults
  mode tcp
  timeout connect 5s
  timeout client 60s
  timeout server 60s
listen all
  bind 10.88.0.1:9200
  server n1 10.88.0.1:9100
  server n2 10.88.0.2:9100
  server n3 10.88.0.3:9100
"""


def run(cluster, *words):
    result = cluster.cmd("node1", *words, timeout=60)
    if result.returncode:
        sys.exit(f"{' '.join(words)}: {result.stdout}{result.stderr}")


def prepare(cluster, programs):
    for node in cluster.nodes() + ["client1"]:
        for name in ("net-load", "gate-switch"):
            with open(os.path.join(programs, name), "rb") as binary:
                cluster.lab.exec(node, "sh", "-c", f"base64 -d >/opt/{name} && chmod +x /opt/{name}", input=base64.b64encode(binary.read()).decode())
    run(cluster, "cluster", "service", "add", "bench", "--scalable", "--address", "app1", "--port", "9100", "--run", "/opt/net-load serve 9100")
    if shutil.which("haproxy"):
        cluster.lab.exec("node1", "sh", "-c", "cat >/etc/haproxy.cfg", input=PROXY)
        cluster.lab.spawn("node1", "haproxy", "-f", "/etc/haproxy.cfg")


def weights(cluster, value):
    run(cluster, "clrs", "set", "-p", f"Load_balancing_weights={value}", "bench")


def accepted(cluster):
    """The number of TCP connections that each node has accepted."""
    return {node: int(cluster.lab.sh(node, "awk '/^Tcp: [0-9]/ { print $7 }' /proc/net/snmp")) for node in cluster.nodes()}


def prove_way(cluster, way, host, port, servers):
    before = accepted(cluster)
    cluster.lab.exec("client1", "/opt/net-load", "connect", host, port, "0.2", timeout=60)
    new = {node: count - before[node] for node, count in accepted(cluster).items()}
    prove("".join(node[-1] for node in new if new[node] > sum(new.values()) / 20) == servers, f"{way}: the nodes have accepted {new} connections")


def main():
    stage, rounds = sys.argv[1], int(sys.argv[2]) if len(sys.argv) > 2 else 5
    programs = os.path.join(os.path.dirname(stage.rstrip("/")), "bench")
    ways = {
        "direct": ("10.88.0.2", "9100", "", "2"),
        "dispatch, instance on the node with the address": ("10.88.0.201", "9100", "1@node1,0@node2,0@node3", "1"),
        "dispatch, instance on another node": ("10.88.0.201", "9100", "0@node1,1@node2,0@node3", "2"),
        "dispatch, three instances": ("10.88.0.201", "9100", "", "123"),
    }
    if shutil.which("haproxy"):
        ways["HAProxy, three servers"] = ("10.88.0.1", "9200", "", "123")
    else:
        print("Install the package haproxy to compare with it.")
    lab = Lab(f"bench-dispatch-{os.getpid()}")
    cluster = Cluster(lab, stage)
    found = {(way, kind): [] for way in ways for kind in KINDS}
    try:
        cluster.up(nodes=3)
        prepare(cluster, programs)
        for _ in range(rounds):
            for way, (host, port, weight, servers) in ways.items():
                weights(cluster, weight)
                prove_way(cluster, way, host, port, servers)
                for kind in KINDS:
                    result = lab.exec("client1", "/opt/net-load", kind, host, port, SECONDS, timeout=60)
                    found[way, kind].append(float(result.stdout))
        weights(cluster, "")
        cost_of_gate = gate.report(cluster, rounds, KINDS)
    finally:
        lab.down()
    print(f"{'':50}" + "".join(f"{title:>18}" for title in KINDS.values()))
    for way in ways:
        ratios = [statistics.median(a / b for a, b in zip(found[way, kind], found["direct", kind])) for kind in KINDS]
        print(f"{way:50}" + "".join(f"{ratio:18.2f}" for ratio in ratios), flush=True)
    print(cost_of_gate)


main()
