"""Other software changes the kernel's network state.  The cluster repairs it, or says that it cannot."""
import json
import time

import pytest

from conftest import do
from scalable_tools import ASK, SERVER

pytestmark = pytest.mark.long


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


@pytest.fixture(scope="module")
def array(cluster):
    cluster.lab.disk_add("array", "16M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    do(cluster, "cldevice populate")
    do(cluster, "cldevicegroup create -t rawdisk -n node1,node2 -d d1 data")


def test_a_group_comes_back_with_its_disk(cluster, array):
    do(cluster, "cldevicegroup offline data")
    for node in cluster.nodes():
        cluster.lab.disk_cable(node, "array", "pulled")
    until(cluster, "node1", "test $(cldevice status | grep -c Fail) = 3")
    assert cluster.cmd("node1", "cldevicegroup", "online", "data").returncode
    for node in cluster.nodes():
        cluster.lab.disk_cable(node, "array", "ok")
    until(cluster, "node1", "cldevicegroup status data | grep Online")
    assert "tries again" in do(cluster, "clrg explain data")


@pytest.mark.parametrize("state", ["pulled", "hung"])
def test_a_start_does_not_trust_an_old_verdict(cluster, array, state):
    """devd reads a disk only each 10 s."""
    do(cluster, "cldevicegroup offline data")
    cluster.lab.disk_cable("node1", "array", state)
    until(cluster, "node1", "cldevice status | grep Fail")
    cluster.lab.disk_cable("node1", "array", "ok")
    do(cluster, "cldevicegroup online -n node1 data")
    assert cluster.cmd("node1", "sh", "-c", "cldevicegroup status data | grep 'data  *node1'").returncode == 0


def test_a_start_notices_a_disk_that_has_just_failed(cluster, array):
    do(cluster, "cldevicegroup online -n node1 data")
    cluster.lab.disk_cable("node2", "array", "pulled")
    got = cluster.cmd("node1", "cldevicegroup", "switch", "-n", "node2", "data")
    cluster.lab.disk_cable("node2", "array", "ok")
    assert got.returncode and "cannot use disk d1" in got.stderr


def test_a_logical_host_follows_its_disk(cluster, array):
    name = cluster.status()["cluster"]
    cluster.lab.disk_add("admin", "16M", kind="scsi", wwid="naa.6001405bbbbbbbbb")
    do(cluster, "cldevice populate")
    do(cluster, f"scconf {name} -L app4 -n node2,node3 -g /dev/did/dsk/d2 -i eth0,eth0,app4 -m")
    do(cluster, f"scconf {name} -F app4", node="node2")
    do(cluster, "clrs set -p Thorough_probe_interval=1 app4-disks")
    cluster.lab.sh("node2", "umount /app4")
    until(cluster, "node2", "mountpoint /app4")
    cluster.wait_online("app4", "node2")
    cluster.lab.disk_cable("node2", "admin", "pulled")
    cluster.wait_online("app4", "node3")
    assert "Input/output error" in do(cluster, "clrg explain app4")
    cluster.lab.disk_cable("node3", "admin", "pulled")
    until(cluster, "node1", "clrs status app4-disks | grep Faulted")
    for node in ("node2", "node3"):
        cluster.lab.disk_cable(node, "admin", "ok")
    do(cluster, "clrg offline app4")


def test_a_group_comes_back_with_its_network(cluster):
    """The node keeps its other public network.  Without the news, the first retry comes after 10 s."""
    cluster.lab.sh("node2", "ip link set eth1 up; ip addr add 10.99.0.2/24 dev eth1")
    do(cluster, "clrg create -n node2 second")
    do(cluster, "clrslh create -g second -h 10.99.0.9 second-ip")
    cluster.lab.cut("node2", "pub1")
    until(cluster, "node2", "pnmstat -l | grep 'eth1.*DOWN'")
    began = time.monotonic()
    assert cluster.cmd("node1", "clrg", "online", "-eM", "second").returncode
    cluster.lab.heal("node2")
    cluster.wait_online("second", "node2")
    assert time.monotonic() - began < 10 and "tries again" in do(cluster, "clrg explain second")
    do(cluster, "clrg delete -F second")
    cluster.lab.sh("node2", "ip addr del 10.99.0.2/24 dev eth1")


@pytest.mark.parametrize("subnet, address", [("10.88.0.0/24", "10.88.0.201"), ("fd88::/64", "fd88::201")])
def test_the_route_to_the_subnet_comes_back(cluster, subnet, address):
    show = f"ip -{6 if ':' in subnet else 4} route show {subnet}"
    before = cluster.lab.sh("node1", show)
    cluster.lab.sh("node1", f"ip route del {subnet} dev eth0; "
                   f"timeout 2 sh -c 'until {show} | grep eth0; do sleep 0.05; done'")
    assert cluster.lab.sh("node1", show) == before
    until(cluster, "node1", f"clrs status app1 | grep '{address} had lost the route'")
    until(cluster, "client1", f"ping -c1 -W1 {address}")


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


def test_a_cable_that_returns_after_a_burst_of_events_is_noticed(cluster):
    def dropped():
        """The number of link and address events that clusterd's netlink socket has lost."""
        return int(cluster.lab.sh("node2", """awk '$4 == "00000111" { print $9 }' /proc/net/netlink"""))

    before = dropped()
    cluster.lab.sh("node2", "pkill -STOP -ox clusterd; seq -f 'link set lo alias %g' 500 | ip -batch -")
    cluster.lab.cut("node2", "priv0")
    cluster.lab.sh("node2", "pkill -CONT -ox clusterd")
    assert dropped() > before
    until(cluster, "node2", "clintr status | grep faulted")
    cluster.lab.heal("node2")
    until(cluster, "node2", "[ $(clintr status | grep -c 'Path online') = 6 ]")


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


def test_what_the_backup_adapter_refuses_is_shown_and_follows_later(cluster):
    ipv6 = "/proc/sys/net/ipv6/conf/eth1/disable_ipv6"
    do(cluster, "pnmset -c nafo0 -o create eth0 eth1", node="node2")
    cluster.lab.sh("node2", f"echo 1 >{ipv6}; ip route add 192.0.2.0/24 via 10.88.0.101; "
                   "ip -6 route add 2001:db8::/32 via fd88::101")
    do(cluster, "pnmset -c nafo0 -o switch eth1", node="node2")
    problems(cluster, "node2 lacks an address or a route")
    assert "cannot add fd88::2/64 to eth1" in " ".join(do(cluster, "cluster status --short").split())
    until(cluster, "node2", "ip route get 192.0.2.1 | grep 'via .* dev eth1'")
    cluster.lab.sh("node2", f"echo 0 >{ipv6}")
    until(cluster, "node2", "ip route get 2001:db8::1 | grep 'via fd88::101 dev eth1'")
    problems(cluster, "lacks an address", False)
    do(cluster, "pnmset -c nafo0 -o switch eth0", node="node2")
    until(cluster, "node2", "ip route get 2001:db8::1 | grep 'via fd88::101 dev eth0'")


@pytest.mark.parametrize("node, change", [("node2", "ip addr del 172.16.193.2/32 dev lo"),
                                          ("node3", "ip route del 172.16.193.1")])
def test_private_addresses_come_back(cluster, node, change):
    said = "A private address or its route was gone"
    before = cluster.log(node).count(said)
    cluster.lab.sh(node, change)
    cluster.wait_for(lambda _: cluster.log(node).count(said) > before, timeout=20, why=said)
    until(cluster, node, "ping -c1 -W1 172.16.193.1")


def test_private_addresses_without_effect_are_shown(cluster):
    cluster.lab.sh("node2", "ip rule add to 172.16.193.1 prohibit")
    problems(cluster, "node2 lacks an address or a route")
    cluster.lab.sh("node2", "ip rule del to 172.16.193.1 prohibit")
    problems(cluster, "lacks an address", False)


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


def faults(cluster):
    group = next(g for g in cluster.status()["groups"] if g["name"] == "shop-rg")
    instances = [on for rs in group["resources"] for on in rs["nodes"]]
    return {on["node"]: on["message"] for on in instances if on["status"] != "OK"}


@pytest.mark.parametrize("node, hook, rule, says", [
    ("node1", "input", 'iifname "eth*" tcp dport 7000 drop', "over the public network gets no answer"),
    ("node2", "input", 'iifname "priv*" tcp dport 7000 drop', "over the interconnect gets no answer"),
    ("node2", "input", 'iifname "priv*" ip6 daddr fd88::202 drop', "at fd88::202 port 7000"),
    ("node3", "input", 'iifname "priv*" tcp dport 7000 reject with tcp reset', "is refused"),
    ("node3", "output", "oifname != lo tcp sport 7000 drop", "at 10.88.0.202 port 7000"),
])
def test_a_firewall_before_an_instance_is_found(scalable, node, hook, rule, says):
    """node1 has the address."""
    all_nodes_answer(scalable)
    scalable.wait_for(lambda _: not faults(scalable), timeout=20, why="no fault")
    scalable.lab.exec(node, "nft", "-f", "-", input=f"table inet wall {{ chain c {{\n"
                      f"type filter hook {hook} priority 0\n{rule}\n}}\n}}\n")
    try:
        scalable.wait_for(lambda _: says in faults(scalable).get(node, ""), timeout=20, why=says)
        assert list(faults(scalable)) == [node]
        problems(scalable, "firewall")
    finally:
        scalable.lab.sh(node, "nft delete table inet wall")
    scalable.wait_for(lambda _: not faults(scalable), timeout=20, why="no fault")


def test_probes_leave_nothing(scalable):
    """The probes pass a firewall that tracks connections."""
    for node in scalable.nodes():
        scalable.lab.exec(node, "nft", "-f", "-", input="table inet wall { chain c {\n"
                          "type filter hook input priority 0\ntcp dport 7000 ct state invalid drop\n"
                          "tcp sport 64901-64903 tcp flags syn counter\n}\n}\n")
    for node in scalable.nodes():
        until(scalable, node, "nft list table inet wall | grep -E 'packets [0-9]{2}'")
        until(scalable, node, "! ss -Htn state all | grep ':6490[123]'")
    assert not faults(scalable)
    for node in scalable.nodes():
        scalable.lab.sh(node, "nft delete table inet wall")


def test_forecasts(scalable):
    node = scalable.wait_online("shop-sa-rg")
    groups = json.loads(do(scalable, f"cluster simulate --crash {node} --json"))["groups"]
    assert [(g["interrupted"], g["back"]) for g in groups if g["group"] == "shop-rg"] == [(True, True)]
    for port, program, text in (("99999", "/bin/true", "is not a port"), ("80", "/nix", "no program /nix")):
        line = f"cluster service add x --dry-run --address app3 --port {port} --run {program}"
        assert text in do(scalable, line, 3)
    line = "cluster service add x --dry-run --port 80 --run /bin/true --address"
    for address, text in (("node1", "is already up"), ("192.0.2.1", "on the subnet of 192.0.2.1")):
        assert text in do(scalable, f"{line} {address}", 3)
    assert "clreslogicalhostname create" in do(scalable, f"{line} app3")


def test_what_cannot_be_repaired_is_shown(scalable):
    setting = "/proc/sys/net/ipv4/conf/priv0/rp_filter"
    scalable.lab.sh("node2", f"echo 1 >/run/strict; mount -o bind,ro /run/strict {setting}")
    problems(scalable, "Scalable services may lose clients on node2")
    scalable.lab.sh("node2", f"umount {setting}")
    problems(scalable, "may lose clients", False)
