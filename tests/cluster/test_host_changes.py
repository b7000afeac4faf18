"""Other software changes the kernel's network state.  The cluster repairs it, or says that it cannot."""
import json
import re

import pytest

from conftest import SOURCE, do
from scalable_tools import ASK, SERVER

BIRD = "/usr/cluster/lib/rgm/types/LogicalHostname/announce-bird"
PEER = """router id 10.88.0.101;
protocol device {}
protocol kernel { ipv4 { export all; }; }
protocol bgp { local as 65000; neighbor range 10.88.0.0/24 as 65001; ipv4 { import all; export none; }; }
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "cat >/opt/server.py", input=SERVER)
    do(cluster, "clrg create g")
    do(cluster, "clrslh create -g g app1")
    do(cluster, "clrg online -eM g")
    return cluster


def until(cluster, node, line):
    cluster.wait_for(lambda _: cluster.cmd(node, "sh", "-c", line).returncode == 0, timeout=30, why=line)


def problems(cluster, text, shown=True):
    cluster.wait_for(lambda _: (text in do(cluster, "cluster status --short")) == shown,
                     timeout=20, why=text)


def test_a_node_in_netiflist_must_exist(cluster):
    assert "eth1@node9 names no node" in do(cluster, "clrs set -p NetIfList=eth0@node1,eth1@node9 app1", 10)


def test_a_node_without_the_agent(cluster):
    rtr = 'RESOURCE_TYPE = t; VENDOR_ID = X; RT_BASEDIR = /opt/t; START = run; STOP = run; VALIDATE = run;'
    for node in cluster.nodes():
        cluster.lab.sh(node, f"mkdir /opt/t; ln -s /bin/true /opt/t/run; echo '{rtr}' >/opt/t/X.t")
    for line in ("clrt register -f /opt/t/X.t X.t", "clrg create own", "clrg online -eM own",
                 "clrs create -g own -t X.t -p Failover_mode=SOFT r"):
        do(cluster, line)
    cluster.lab.sh("node2", "rm /opt/t/run")
    assert "instead" in do(cluster, "clrg switch -n node2 own", 37)
    assert cluster.group_state(cluster.status(), "own", "node2") == "OFFLINE"
    do(cluster, "clrg remove-node -n node2 own")


@pytest.mark.long
def test_a_group_comes_back_with_its_disk(cluster):
    cluster.lab.disk_add("array", "16M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    do(cluster, "cldevice populate")
    do(cluster, "cldevicegroup create -t rawdisk -n node1,node2 -d d1 data")
    do(cluster, "cldevicegroup offline data")
    for node in cluster.nodes():
        cluster.lab.disk_cable(node, "array", "pulled")
    until(cluster, "node1", "test $(cldevice status | grep -c Fail) = 3")
    assert cluster.cmd("node1", "cldevicegroup", "online", "data").returncode
    for node in cluster.nodes():
        cluster.lab.disk_cable(node, "array", "ok")
    until(cluster, "node1", "cldevicegroup status data | grep Online")
    assert "tries again" in do(cluster, "clrg explain data")


def test_the_own_address_is_added_again(cluster):
    cluster.lab.sh("node1", "echo 1 >/proc/sys/net/ipv4/conf/eth0/promote_secondaries; "
                   "ip addr del 10.88.0.1/24 dev eth0; ip addr add 10.88.0.1/24 dev eth0")
    until(cluster, "node1", "ip route get 10.88.0.99 | grep 'dev eth0 src 10.88.0.1 '")
    until(cluster, "client1", "ping -c1 -W1 10.88.0.201")
    assert cluster.wait_online("g") == "node1"


def test_the_own_address_stays_away(cluster):
    cluster.lab.sh("node1", "ip addr del fd88::1/64 dev eth0")
    cluster.wait_online("g", "node2")
    assert "eth0 has lost its own address in the subnet of fd88::201" in do(cluster, "clrg explain g")


def test_half_of_an_address_is_reported(cluster):
    do(cluster, "clrg switch -n node1 g")
    problems(cluster, "Clients cannot reach fd88::201")
    cluster.lab.sh("node1", "ip addr add fd88::1/64 dev eth0 nodad")
    until(cluster, "client1", "ping -c1 -W1 fd88::201")
    problems(cluster, "Clients cannot reach", False)


def test_routes_follow_the_backup_adapter(cluster):
    do(cluster, "pnmset -c nafo0 -o create eth0 eth1", node="node3")
    cluster.lab.sh("node3", "ip route replace default via 10.88.0.101; ip route add 192.0.2.1 dev eth0; "
                   "ip route add 192.0.2.128/25 via 192.0.2.1; ip -6 route replace default via fd88::101; "
                   "ip route add 198.51.100.0/24 nexthop via 10.88.0.98 nexthop via 10.88.0.99")
    cluster.lab.cut("node3", "pub0")
    for address in ("203.0.113.1", "192.0.2.129", "198.51.100.1", "2001:db8::1"):
        until(cluster, "node3", f"ip route get {address} | grep 'via .* dev eth1'")
    assert "cannot move" not in cluster.log("node3")
    cluster.lab.heal("node3")


def test_private_addresses_come_back(cluster):
    cluster.lab.sh("node2", "ip addr del 172.16.193.2/32 dev lo")
    until(cluster, "node2", "ping -c1 -W1 172.16.193.1")


@pytest.fixture(scope="module")
def scalable(cluster):
    cluster.cmd("node1", "cluster", "service", "add", "shop", "--scalable", "--address", "app2", "--port",
                "7000", "--run", "python3 /opt/server.py 7000", check=True)
    return cluster


def all_nodes_answer(cluster):
    def answer(_):
        got = cluster.lab.exec("client1", "python3", "-c", ASK, "10.88.0.202", "7000", "40", check=False)
        return got.returncode == 0 and len(json.loads(got.stdout)["7000"]) == 3
    cluster.wait_for(answer, timeout=30, why="an answer from each node")


@pytest.mark.parametrize("node, change, repaired", [
    ("node2", "for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 1 >$f; done", "rp_filter of priv"),
    ("node2", "ip addr del 10.88.0.202/32 dev lo", "an address of lo"),
    ("node1", "tc qdisc del dev eth0 clsact", "the filter of eth0"),
])
def test_a_scalable_service_is_repaired(scalable, node, change, repaired):
    all_nodes_answer(scalable)
    scalable.lab.sh(node, change)
    scalable.wait_for(lambda _: repaired in scalable.log(node), timeout=20, why=repaired)
    all_nodes_answer(scalable)


def test_forecasts(scalable):
    node = scalable.wait_online("shop-sa-rg")
    groups = json.loads(do(scalable, f"cluster simulate --crash {node} --json"))["groups"]
    assert [(g["interrupted"], g["back"]) for g in groups if g["group"] == "shop-rg"] == [(True, True)]
    for port, program, text in (("99999", "/bin/true", "is not a port"), ("80", "/nix", "no program /nix")):
        line = f"cluster service add x --dry-run --address app3 --port {port} --run {program}"
        assert text in do(scalable, line, 3)


def test_what_cannot_be_repaired_is_shown(scalable):
    setting = "/proc/sys/net/ipv4/conf/priv0/rp_filter"
    scalable.lab.sh("node2", f"echo 1 >/run/strict; mount -o bind,ro /run/strict {setting}")
    problems(scalable, "Scalable services may lose clients on node2")
    scalable.lab.sh("node2", f"umount {setting}")
    problems(scalable, "may lose clients", False)


@pytest.mark.long
def test_a_routed_address_is_announced_by_bgp(cluster):
    guide = re.search(r"```bird\n(.*?)```", (SOURCE / "docs/networks.md").read_text(), re.S)[1]
    for machine, text in (("client1", PEER), ("node1", guide), ("node2", guide)):
        text = text.replace("10.0.0.254", "10.88.0.101")
        cluster.lab.exec(machine, "sh", "-c", "mkdir -p /run/bird; cat >/run/bird.conf", input=text)
        cluster.lab.spawn(machine, "bird", "-f", "-c", "/run/bird.conf")
        until(cluster, machine, "birdc show status")
    do(cluster, "clrg create -n node1,node2 far")
    create = "clrslh create -g far -h 192.0.2.7 -p Routed=TRUE -p Route_command="
    assert "is not the full path of a program" in do(cluster, f"{create}/nowhere far-ip", 10)
    do(cluster, f"{create}{BIRD} far-ip")
    for node in ("node1", "node2"):
        do(cluster, f"clrg switch -eM -n {node} far")
        until(cluster, "client1", f"ip route show 192.0.2.7 | grep 'via 10.88.0.{node[-1]} '")
        until(cluster, "client1", "ping -c1 -W1 192.0.2.7")
    do(cluster, "clrg offline far")
    until(cluster, "client1", "! ip route show 192.0.2.7 | grep via")
