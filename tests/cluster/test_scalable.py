"""Scalable services: one address, and instances on all nodes.  Connections survive whatever happens to other nodes."""
import json
import subprocess

import pytest

from conftest import do
from scalable_tools import ASK, HOLD, IDLE, SAME_PORTS, SENDER, SERVER, SLOW_READER

SOURCES = [f"10.88.0.{n}" for n in range(150, 180)]
HELD = 100


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "cat >/opt/server.py", input=SERVER)
    cluster.lab.sh("client1", "for n in $(seq 150 179); do ip address add 10.88.0.$n/24 dev eth0; done")
    do(cluster, "clrt register SUNW.gds")
    do(cluster, "clrg create sa-rg")
    do(cluster, "clrssa create -g sa-rg -h app1 app1")
    do(cluster, "clrssa create -g sa-rg -h app2 app2")
    do(cluster, "clrg online -eM sa-rg")
    do(cluster, "clrg create -S -p RG_dependencies=sa-rg web-rg")
    service(cluster, "web", "app1", "7000", "7000/tcp")
    do(cluster, "clrg online -eM web-rg")
    return cluster


def service(cluster, name, address, server, ports, *properties):
    """A resource of web-rg that runs SERVER with these arguments."""
    words = ["clrs", "create", "-g", "web-rg", "-t", "SUNW.gds", "-p", "Scalable=TRUE", "-p", f"Network_resources_used={address}",
             "-p", f"Port_list={ports}", "-p", f"Start_command=python3 /opt/server.py {server}"]
    for value in properties:
        words += ["-p", value]
    result = cluster.cmd("node1", *words, name)
    assert result.returncode == 0, result.stderr


def ask(cluster, host, ports, count, *sources, on="client1"):
    return json.loads(cluster.lab.exec(on, "python3", "-c", ASK, host, ports, str(count), *sources, timeout=60).stdout)


class Held:
    """Connections that a client holds during the block; afterwards `found`, see HOLD."""
    def __init__(self, cluster, host="app1", port=7000):
        self.client = cluster.lab.popen("client1", "python3", "-c", HOLD, host, str(port), str(HELD), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        text=True)
        assert self.client.stdout.readline() == "ready\n"

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.found = json.loads(self.client.communicate("")[0])


def test_packets_are_distributed_by_weight(cluster):
    for host in "app1", "fd88::201":
        assert set(ask(cluster, host, "7000", 60)["7000"]) == {"node1", "node2", "node3"}, host
    do(cluster, "clrs set -p Load_balancing_weights=1@node1,0@node2,3@node3 web")
    shares = ask(cluster, "app1", "7000", 400)["7000"]
    assert "node2" not in shares and 0.16 < shares["node1"] / 400 < 0.34, shares
    do(cluster, "clrs set -p Load_balancing_weights= web")


def test_the_status_counts_the_connections_of_each_instance(cluster):
    def wait_counts(wanted):
        cluster.wait_for(lambda status: {node["name"]: node.get("connections") for node in status["nodes"]} ==
                         {node: {"web": wanted.get(node, 0)} for node in cluster.nodes()}, why=f"the connections {wanted}")

    client = cluster.lab.popen("client1", "python3", "-c", IDLE, "7000", *["app1", "fd88::201"] * 20, stdin=subprocess.PIPE,
                               stdout=subprocess.PIPE, text=True)
    try:
        held = json.loads(client.stdout.readline())
        assert sum(held.values()) == 40
        wait_counts(held)
    finally:
        client.communicate("")
    wait_counts({})


def test_no_connection_breaks_when_others_change(cluster):
    for host in "app1", "fd88::201":
        with Held(cluster, host) as held:
            do(cluster, "clrs set -p Load_balancing_weights=5@node1,1@node2,0@node3 web")
            do(cluster, "clrg switch -n node2 sa-rg")
            do(cluster, "clrs set -p Load_balancing_weights= web")
            do(cluster, "clrg switch -n node1 sa-rg")
        assert sum(held.found["opened"].values()) == HELD and not held.found["broken"] and not held.found["refused"], held.found


@pytest.mark.long
def test_only_its_own_connections_end_with_an_instance(cluster):
    with Held(cluster) as held:
        do(cluster, "clrg switch -n node1,node2 web-rg")
        do(cluster, "clrg switch -n node1,node2,node3 web-rg")
    assert held.found["broken"] == {"node3": held.found["opened"]["node3"]} and not held.found["refused"], held.found


@pytest.mark.long
def test_ports_of_old_connections_are_used_again(cluster):
    """The old connection still has a socket on node1, and the new one is on another node."""
    client = cluster.lab.popen("client1", "python3", "-c", SAME_PORTS, "10.88.0.201", "7000", "40", stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                               text=True, bufsize=1)

    def say(word):
        client.stdin.write(word + "\n")
        return json.loads(client.stdout.readline())
    assert client.stdout.readline() == "ready\n"
    do(cluster, "clrs disable -n node1 web")
    assert say("again")["ended"] > 5
    do(cluster, "clrs enable -n node1 web")
    found = say("talk")
    client.communicate("")
    assert "ended" not in found and sum(found.values()) == 40, found


@pytest.mark.long
def test_what_a_stopped_instance_has_written_arrives(cluster):
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "cat >/opt/sender.py", input=SENDER)
    result = cluster.cmd("node1", "clrs", "create", "-g", "web-rg", "-t", "SUNW.gds", "-p", "Scalable=TRUE", "-p", "Network_resources_used=app1",
                         "-p", "Port_list=7600/tcp", "-p", "Start_command=python3 /opt/sender.py 7600", "sender")
    assert result.returncode == 0, result.stderr
    client = cluster.lab.popen("client1", "python3", "-c", SLOW_READER, "10.88.0.201", "7600", "12", stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                               text=True)
    assert client.stdout.readline() == "ready\n"
    do(cluster, "clrs disable sender")
    assert client.communicate("")[0] == "12\n"
    do(cluster, "clrs delete sender")


@pytest.mark.long
def test_an_address_in_use_stays(cluster):
    assert "resource web is enabled and uses address app1: disable it, too" in do(cluster, "clrs disable app1", code=37)
    for n in range(1, 7):
        do(cluster, f"clrg switch -n node{n % 3 + 1} sa-rg")


@pytest.mark.long
def test_sticky_clients(cluster):
    """Passive FTP: a client reaches one node on all ports, also those that are in no list.  DNS over UDP, and the node that a client knows."""
    service(cluster, "ftp", "app2", "7100 7101", "7100/tcp", "Load_balancing_policy=LB_STICKY_WILD")
    service(cluster, "dns", "app1", "7200@10.88.0.201 7200", "7200/tcp,7200/udp", "Load_balancing_policy=LB_STICKY", "UDP_affinity=TRUE")
    for host, ports in ("app2", "7100,7101"), ("app1", "7200,7200u"):
        found = ask(cluster, host, ports, 3, *SOURCES)
        nodes = {source: {node for port in ports.split(",") for node in found[f"{source} {port}"]} for source in SOURCES}
        assert all(len(of_client) == 1 for of_client in nodes.values()), nodes
        assert len(set().union(*nodes.values())) == 3, nodes


@pytest.mark.long
def test_a_client_with_a_connection_stays(cluster):
    """Strong affinity: new weights do not move a client that still has a connection.  Afterwards it may move."""
    host = "10.88.0.201"
    with Held(cluster, host, 7200) as held:
        node = next(iter(ask(cluster, host, "7200", 1)["7200"]))
        weights = ",".join(f"1@{n}" if n == node else f"100@{n}" for n in cluster.nodes())
        do(cluster, f"clrs set -p Load_balancing_weights={weights} dns")
        assert ask(cluster, host, "7200,7200u", 5) == {"7200": {node: 5}, "7200u": {node: 5}}
    assert not held.found["broken"], held.found


@pytest.mark.long
def test_round_robin(cluster):
    service(cluster, "turns", "app1", "7300", "7300/tcp", "Round_robin=TRUE")
    assert ask(cluster, "app1", "7300", 30)["7300"] == {"node1": 10, "node2": 10, "node3": 10}
    with Held(cluster, port=7300) as held:
        do(cluster, "clrg switch -n node3 sa-rg")
    assert not held.found["broken"] and max(held.found["opened"].values()) - min(held.found["opened"].values()) <= 2, held.found


def test_clients_on_cluster_nodes(cluster):
    for node in cluster.nodes():
        assert ask(cluster, "app1", "7000", 3, on=node)["7000"] == {node: 3}, "the local instance answers"


@pytest.mark.long
def test_a_node_without_public_network_gets_no_clients(cluster):
    do(cluster, "clrg switch -n node1 sa-rg")
    cluster.lab.sh("node1", "ip link set priv0 mtu 1400; ip link set priv1 mtu 1400")
    cluster.lab.cut("node3", "pub0")
    cluster.wait_for(lambda s: all(v["nafo_status"] == "DOWN" for v in s["ipmp"] if v["node"] == "node3"), "node1", 20, "node3 has no public network")
    with Held(cluster) as held:
        pass
    assert set(held.found["opened"]) == {"node1", "node2"} and not held.found["refused"], held.found
    cluster.lab.heal("node3")
    cluster.wait_for(lambda s: any(v["nafo_status"] == "OK" for v in s["ipmp"] if v["node"] == "node3"), "node1", 20, "its network is back")
    assert "the MTU of priv0 (1400) is smaller than that of eth0 (1500), so large requests of clients hang: ip link set priv0 mtu 1500" \
        in cluster.log("node1")
    cluster.lab.sh("node1", "ip link set priv0 mtu 1500; ip link set priv1 mtu 1500")


@pytest.mark.long
def test_one_line_makes_a_scalable_service(cluster):
    words = ["cluster", "service", "add", "shop", "--scalable", "--address", "app3", "--port", "7500", "--run", "python3 /opt/server.py 7500"]
    result = cluster.cmd("node1", *words)
    assert result.returncode == 0, result.stderr
    assert len(ask(cluster, "app3", "7500", 20)["7500"]) >= 2
    do(cluster, "cluster service remove shop")
    assert "shop" not in do(cluster, "clrg list")


@pytest.mark.long
def test_later_filters_of_the_administrator_work(cluster):
    node = cluster.wait_online("sa-rg")
    ping = ("ping", "-4", "-c1", "-W1", node)
    assert "from_clients" in cluster.lab.sh(node, "tc filter show dev eth0 ingress")
    assert cluster.cmd("client1", *ping).returncode == 0
    drops_icmp = "4,48 0 0 23,21 0 1 1,6 0 0 2,6 0 0 4294967295"
    cluster.lab.sh(node, f"tc filter add dev eth0 ingress prio 40000 protocol ip bpf da bytecode '{drops_icmp}'")
    try:
        assert cluster.cmd("client1", *ping).returncode == 1
        assert len(ask(cluster, "app1", "7000", 20)["7000"]) >= 2
    finally:
        cluster.lab.sh(node, "tc filter del dev eth0 ingress prio 40000")


@pytest.mark.long
def test_a_node_that_leaves_cleans_up(cluster):
    def left(node):
        # The filter of the gate that holds SYNs stays, until clusterd --sweep.
        return cluster.lab.sh(node, "tc filter show dev eth0 ingress | grep -v ' pref 20548 '; "
                                    "ip -o address show dev lo to 10.88.0.201")
    assert "from_clients" in left("node2")
    do(cluster, "scswitch -S -h node2")
    cluster.lab.sh("node2", "pkill -TERM clusterd; while pgrep clusterd; do sleep 0.05; done")
    assert left("node2") == ""
    cluster.lab.reboot("node2")
    cluster.wait_for(lambda s: cluster.group_state(s, "web-rg", "node2") == "ONLINE", "node1", 60, "the instance is back")

    # It has booted with the service.  With the address, it must also serve its own share of the clients.
    do(cluster, "clrg switch -n node2 sa-rg")
    for host in "app1", "fd88::201":
        assert set(ask(cluster, host, "7000", 60)["7000"]) == {"node1", "node2", "node3"}, host


def test_the_node_with_the_address_dies(cluster):
    node = cluster.wait_online("sa-rg")
    with Held(cluster) as held:
        cluster.lab.crash(node)
        cluster.wait_online("sa-rg", node=next(n for n in cluster.nodes() if n != node))
        assert set(ask(cluster, "app1", "7000", 20)["7000"]) == set(cluster.nodes()) - {node}
    assert set(held.found["broken"]) == {node}, held.found
