"""Public networks: adapters that stand in for each other, and services that leave a node which clients cannot reach."""
import subprocess

import pytest

from conftest import do

PARAMS = "inactive_time=2\\nping_timeout=1\\nrepeat_test=1\\nslow_network=1\\n"

# Sends a line every 50 ms over one connection, and waits for its echo.  Ends with the number of echoes when told to.
ECHO = r"""
import socket, sys, threading
server = socket.create_server(("10.88.0.201", 7777))
while True:
    c, _ = server.accept()
    while data := c.recv(100): c.sendall(data)
"""
TALK = r"""
import socket, time, pathlib
c = socket.create_connection(("10.88.0.201", 7777), 5); c.settimeout(20); n = 0
pathlib.Path("/tmp/connected").touch()
while not pathlib.Path("/tmp/end").exists():
    c.sendall(b"x" * 10); n += len(c.recv(10)) > 0; time.sleep(0.05)
print(n)
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    do(cluster, "clrg create -p Failback=TRUE g")
    do(cluster, "clrslh create -g g app1")
    do(cluster, "clrg online -eM g")
    return cluster


def adapters(status, node="node1"):
    return {v["adapter"]: (v["active"], v["nafo_status"]) for v in status["ipmp"] if v["node"] == node}


def wait_active(cluster, adapter, status="OK"):
    cluster.wait_for(lambda s: adapters(s).get(adapter) == (True, status), "node2", 40, f"{adapter} active on node1, {status}")


def test_refusals(cluster):
    rows = [
        ("pnmset -c nafo0 -o create nix0", "this node has no adapter nix0"), ("pnmset -c eth -o create eth0", "nafo0 to nafo255"),
        ("pnmset -c nafo0 -o add eth1", "create it with"), ("pnmset -c nafo0 -o melt", "create, delete, add, remove or switch"),
        ("pnmset -c nafo0 -o switch eth1", "no group nafo0 with an adapter eth1"), ("pnmstat -l -h nix", "nix has no group"),
        ("pnmptor nafo9", "no such group"), ("pnmset -c nafo0 -o create eth0 priv0", "priv0 is not a public adapter"),
    ]
    for line, text in rows:
        result = cluster.cmd("node1", *line.split())
        assert result.returncode and text in result.stderr, line
    wait_active(cluster, "eth0")
    assert do(cluster, "pnmstat -l").splitlines()[1].split() == ["nafo0", "eth0", "OK", "NEVER", "eth0"]


def test_what_can_be_removed(cluster):
    """g serves on node1 over eth0, which has no backup yet."""
    cluster.lab.sh("node1", "mknod /root/nodisk b 240 77")
    rows = [
        ("eth1", 0, "eth1: can be removed"), ("lo", 0, "lo: can be removed"), ("cpu1", 0, "cpu1: can be removed"),
        ("eth0", 9, "eth0: must stay: clients reach the groups g over it, and it has no backup; first: clnode evacuate node1"),
        ("priv1", 9, "priv1: must stay: private network 2 uses it; first: clinterconnect disable switch2"),
        ("/root/nodisk", 0, "/root/nodisk: can be removed"),
        ("cpuidle", 36, "no such device"), ("eth1 eth9", 36, "eth9: must stay: this machine has no such device"), ("../../x", 36, "no such device"),
    ]
    for devices, code, text in rows:
        result = cluster.cmd("node1", "cluster", "check-removal", *devices.split())
        assert (result.returncode, text in result.stdout) == (code, True), result.stdout + result.stderr


def test_pnmset_asks(cluster):
    """Without options it asks, shows the command that follows, and runs it."""
    result = cluster.lab.exec("node3", "/usr/cluster/bin/pnmset", input="eth0\nnafo7\nmelt\ncreate\neth1\nnafo7\ndelete\n\n")
    for text in ("nafo0", '"eth0" is not valid', '"melt" is not valid', "Command: pnmset -c nafo7 -o create eth1\n",
                 "Command: pnmset -c nafo7 -o delete\n", "Done."):
        assert text in result.stdout, result.stdout


def test_networks_of_containers_do_not_count(cluster):
    """A bridge such as docker0 has an address, but no client uses it."""
    cluster.lab.exec("node1", "sh", "-ec", "ip link add docker0 type bridge; ip addr add 172.17.0.1/16 dev docker0; ip link set docker0 up; "
                     "ip link add inner type veth peer outer master docker0; ip link set outer up; ip link set inner up; "
                     "ip tuntap add vpn0 mode tun; ip addr add 172.18.0.1/16 dev vpn0; ip link set vpn0 up; ip addr add 10.88.0.51/24 dev eth0")
    cluster.wait_for(lambda s: set(adapters(s)) == {"eth0"}, "node1", 10, "only eth0")


def test_backup_takes_over(cluster):
    """The cable of the active adapter is pulled.  The service stays, and its connection goes on."""
    do(cluster, "pnmset -c nafo0 -o create eth0 eth1")
    assert do(cluster, "pnmptor nafo0") == "eth0\n" and do(cluster, "pnmrtop eth1") == "nafo0\n"
    wait_active(cluster, "eth0")
    cluster.lab.spawn("node1", "python3", "-c", ECHO)
    cluster.wait_for(lambda s: ":7777" in cluster.lab.exec("node1", "ss", "-ltn").stdout, "node1", 10, "the echo server")
    talk = cluster.lab.popen("client1", "python3", "-c", TALK, stdout=subprocess.PIPE)
    cluster.wait_for(lambda s: not cluster.lab.exec("client1", "test", "-e", "/tmp/connected", check=False).returncode, "node1", 10, "the client")
    cluster.lab.cut("node1", "pub0")
    wait_active(cluster, "eth1")
    do(cluster, "pnmset -c nafo0 -o remove eth1", 1)
    cluster.lab.heal("node1")
    cluster.lab.exec("client1", "touch", "/tmp/end")
    out, _ = talk.communicate(timeout=30)
    assert talk.returncode == 0 and int(out) > 0
    assert cluster.group_state(cluster.status(), "g", "node1") == "ONLINE"


@pytest.mark.long
def test_a_faulty_adapter_is_down_between_its_tests(cluster):
    def becomes(up):
        cluster.wait_for(lambda s: (",UP" in cluster.lab.sh("node2", "ip link show eth0")) == up, "node1", 30, f"eth0 up: {up}")

    def shown(status):
        return next(v["adapter_status"] for v in status["ipmp"] if (v["node"], v["adapter"]) == ("node2", "eth0"))

    cluster.lab.sh("node2", f"printf '{PARAMS}' >/etc/cluster/pnmparams")
    do(cluster, "pnmset -c nafo0 -o create eth0 eth1", node="node2")
    cluster.lab.cut("node2", "pub0", silent=True)
    for up in False, True, False:
        becomes(up)
        assert cluster.lab.sh("node2", "ip -o address show eth0 scope global") == ""
        cluster.wait_for(lambda s: shown(s) == "Offline", "node1", 5, "eth0 Offline")
    cluster.lab.heal("node2")
    cluster.wait_for(lambda s: shown(s) != "Offline", "node1", 30, "eth0 as a backup")
    for line in "switch eth0", "delete":
        do(cluster, f"pnmset -c nafo0 -o {line}", node="node2")


def test_silent_fault(cluster):
    """The adapter has a carrier, but nothing arrives."""
    cluster.lab.exec("node1", "sh", "-c", f"printf '{PARAMS}' >/etc/cluster/pnmparams")
    cluster.wait_for(lambda s: all(v["adapter_status"] == "Online" for v in s["ipmp"]), "node1", 10, "eth0 with a carrier")
    do(cluster, "pnmset -c nafo0 -o switch eth0")
    wait_active(cluster, "eth0")
    cluster.lab.cut("node1", "pub0", silent=True)
    wait_active(cluster, "eth1")
    cluster.lab.heal("node1")
    do(cluster, "pnmset -c nafo0 -o delete")
    cluster.wait_for(lambda s: set(adapters(s)) == {"eth1"}, "node1", 10, "a group for eth1 only")


def test_no_adapter_works(cluster):
    """The service moves to a node that clients can reach.  It does not move when no node is better."""
    cluster.lab.cut("node1", "pub0")
    cluster.lab.cut("node1", "pub1")
    cluster.wait_online("g", "node2", "node2", 30)
    for node in ("node2", "node3"):
        cluster.lab.cut(node, "pub0")
    cluster.wait_for(lambda s: all(v["status"] == "Offline" for v in s["ipmp"]), "node2", 20, "no public network at all")
    cluster.wait_for(lambda s: "is down on this node" in str(s["groups"]), "node2", 20, "the reason")
    assert cluster.group_state(cluster.status("node2"), "g", "node2") == "ONLINE"
    for node in ("node2", "node3"):         # if node3 came first, g would rightly move there
        cluster.lab.heal(node)
        cluster.wait_for(lambda s: any(v["node"] == node and v["nafo_status"] == "OK" for v in s["ipmp"]), "node2", 30, f"the network of {node}")
    assert cluster.group_state(cluster.status("node2"), "g", "node2") == "ONLINE"


def test_failback_waits_for_the_network(cluster):
    """node1 reboots with its cable pulled.  The group goes back to it only when clients can reach it."""
    cluster.lab.cut("node1", "pub0")
    cluster.boot_again("node1")
    cluster.wait_members(node="node2")
    cluster.wait_for(lambda s: "no public network" in cluster.cmd("node2", "clrg", "switch", "-n", "node1", "g").stderr, "node2", 20, "a refusal")
    assert cluster.group_state(cluster.status("node2"), "g", "node2") == "ONLINE"
    cluster.lab.heal("node1")
    cluster.wait_online("g", "node1", "node2", 30)
