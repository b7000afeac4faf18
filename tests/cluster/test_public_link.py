"""With one private cable, the public network is the second link, for heartbeats and encrypted traffic."""
import json
import re

import pytest

from conftest import BUILD
from link_tools import CAPTURE, SIZE, beside
from ssh_lab import nodes_of, set_up_ssh, wait_until
from test_install import CREATE, Machines
from test_quorum import shared_disk
from test_sides import incarnations

from cluster_lab import Client
from clusterlab_lib import Lab

pytestmark = pytest.mark.long

WEB = "--port 80 -t PARHELION.nginx -p Confdir_list=/etc/nginx"
# What the nodes send each other on the public network, apart from heartbeats and corosync.
COUNT = ("nft 'add table inet c; add chain inet c o { type filter hook postrouting priority 0; }; "
         "add rule inet c o oifname eth0 udp dport { 5404, 5412 } accept; "
         "add rule inet c o oifname eth0 ip daddr 172.16.0.0/16 counter; "
         "add rule inet c o oifname eth0 ip daddr 10.88.0.1-10.88.0.3 udp dport { 5413, 5414 } counter'")


@pytest.fixture
def machines(lab_name):
    machines = Machines(Lab(lab_name), str(BUILD / "stage"))
    try:
        machines.lab.up(nodes=4, clients=1, stage=machines.stage)
        set_up_ssh(machines.lab, "dropbear")
        for node in nodes_of(machines.lab):
            machines.run("ip link set priv1 down; hostname >/var/www/html/index.html", node=node)
        yield machines
    finally:
        machines.lab.down()


def create(machines, options=""):
    done = machines.run(f"{CREATE} {options}")
    machines.run("cluster set -p takeover_time=2000")
    return done


def wait_paths(machines, private, public):
    """The numbers of paths that work."""
    def count(status):
        online = [bool(p.get("public")) for p in status["paths"] if p["status"] == "Path online"]
        return (online.count(False), online.count(True)) == (private, public)
    return machines.wait_for(count, timeout=20, why=f"{private} private and {public} public paths")


@pytest.mark.parametrize("fault", ["pulled", "silent", "down"])
def test_the_private_cable_costs_no_failover(machines, fault, record_property):
    create(machines)
    machines.run(f"cluster service add web -n node2,node3 --address app1 {WEB}")
    before = incarnations(wait_paths(machines, 3, 3))
    for node in before:
        machines.run(f"ip route replace default dev eth0; {COUNT}", node=node)
    client = Client(machines.lab, "app1:80")
    assert client.wait("first", timeout=10)
    if fault == "down":                     # the routes go with the adapter
        machines.run("ip link set priv0 down", node="node2")
    else:
        machines.lab.cut("node2", "priv0", silent=fault == "silent")
    wait_paths(machines, 1, 3)
    assert "The public network carries the heartbeats" in " ".join(
        machines.cmd("node1", "cluster", "status", "--short").stdout.split())
    assert machines.cmd("node2", "ping", "-c5", "-W1", "172.16.193.1").returncode != 0
    machines.run("clrg set -p RG_description=cut web-rg", node="node2")
    end = client.stop()
    record_property("gap_ms", end["max_gap_ms"])
    print(end)
    assert end["failed"] == 0 and machines.wait_online("web-rg") == "node2"
    assert incarnations(machines.status("node1")) == before
    for node in before:
        counters = machines.run("nft list table inet c", node=node).stdout
        assert re.findall(r"packets (\d+)", counters) == ["0", "0"]

    machines.lab.heal()
    machines.run("ip link set priv0 up", node="node2")
    wait_paths(machines, 3, 3)
    machines.run("ping -c1 -w9 172.16.193.2")
    machines.lab.cut("node2", "pub0")       # it is still a public adapter
    machines.wait_online("web-rg", on="node3")


def test_a_scalable_service_leaves_out_the_node_behind_the_cable(machines):
    create(machines)
    machines.run(f"cluster service add web --scalable --address app1 {WEB}")
    wait_paths(machines, 3, 3)
    fetch = "for i in $(seq 30); do curl -sm1 --noproxy '*' app1 || { echo failed; break; }; done"

    def servers():
        return set(machines.run(fetch, node="client1").stdout.split())
    wait_until(lambda: servers() == {"node1", "node2", "node3"}, "all instances")
    machines.lab.cut("node3", "priv0")
    wait_until(lambda: servers() == {"node1", "node2"}, "the instances that can be reached")
    machines.lab.heal()
    wait_until(lambda: servers() == {"node1", "node2", "node3"}, "all instances again")


def test_a_cluster_file_system_is_encrypted_on_the_public_link(machines):
    def write():
        machines.run(f"yes telltale | head -c {SIZE} | dd of=/global/web/data bs=1M conv=fsync", node="node2")

    def seen_on(adapter):
        return beside(machines, "node2", CAPTURE.replace('"priv"', f'"{adapter}"'), write)
    machines.lab.disk_add("first", "128M", kind="scsi")
    create(machines)
    machines.run("set -e; cldevice populate; mkfs.ext4 -q -b 4096 /dev/did/dsk/d1; "
                 "cluster mount d1 /global/web; clrg switch -n node1 global-web-rg")
    wait_paths(machines, 3, 3)
    assert b"telltale" in seen_on("priv")
    machines.lab.cut("node2", "priv0", silent=True)
    seen = seen_on("eth0")
    assert len(seen) > SIZE and b"telltale" not in seen
    machines.lab.heal()
    wait_until(lambda: b"telltale" in seen_on("priv"), "the return to the private link")


def test_two_nodes_lose_one_cable_after_the_other(machines):
    machines.run("cluster create --nodes node1,node2; cluster set -p takeover_time=2000")
    machines.cmd("node1", "clquorum", "add", *shared_disk(machines), "d1", check=True)
    machines.run(f"cluster service add web --address app1 {WEB}")
    wait_paths(machines, 1, 1)
    machines.lab.cut("node1", "priv0")
    wait_paths(machines, 0, 1)
    assert machines.wait_online("web-rg") == "node1"
    machines.lab.cut("node1", "pub0")       # the side with the service races last
    machines.wait_online("web-rg", on="node2", node="node2")


def test_decline_and_add_later(machines):
    plan = machines.run(f"{CREATE} --dry-run")
    assert "node3  priv0=10.88.1.3  eth0=10.88.0.3 (public)\n" in plan.stdout
    assert "To do without it: --networks 10.88.1.0/24" in plan.stderr
    assert "(public)" not in create(machines, "--networks 10.88.1.0/24").stdout
    wait_paths(machines, 3, 0)
    machines.run(machines.run("clinterconnect status").stderr.split("too: ")[1].strip().rstrip("."))
    wait_paths(machines, 3, 3)
    assert machines.run("clinterconnect status").stderr == ""
    assert machines.cmd("node1", "clinterconnect", "remove", "node1:priv0").returncode != 0

    assert "node4  priv0=10.88.1.4  eth0=10.88.0.4 (public)\n" in machines.run("clnode add node4").stdout
    wait_paths(machines, 6, 6)
    assert not machines.changed(f"{CREATE},node4 --networks 10.88.1.0/24")
    machines.run("clinterconnect remove node1:eth0 node2:eth0 node3:eth0 node4:eth0")
    wait_paths(machines, 6, 0)


def test_a_firewall_on_the_public_network_stops_no_command(machines):
    """The rule names no adapter: eth1 is on that network, too, and may answer ARP for the address of eth0."""
    drop = ("nft 'add table inet f; add chain inet f i { type filter hook input priority 0; }; "
            "add rule inet f i ip daddr 10.88.0.4 udp dport 5404 drop'")
    machines.run(drop, node="node4")
    done = machines.run("cluster create --nodes node1,node4 --dry-run --json")
    assert "the public network is left out" in done.stderr
    assert [len(node["links"]) for node in json.loads(done.stdout)["nodes"]] == [1, 1]
    create(machines)
    assert "the public network is left out" in machines.run("clnode add node4").stderr
    wait_paths(machines, 6, 0)
