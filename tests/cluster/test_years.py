"""What an administrator does once in years: more nodes, other addresses, the removal of the software."""
import json
import re

import pytest

from conftest import BUILD
from ssh_lab import set_up_ssh, wait_until, write
from test_install import Machines

from clusterlab_lib import Lab
from mariadb_lab import MariaDatabase

pytestmark = pytest.mark.long
SERVICE = "/usr/cluster/lib/sc/node-service"


@pytest.fixture
def machines(lab_name):
    machines = Machines(Lab(lab_name), str(BUILD / "stage"))
    try:
        machines.lab.up(nodes=3, clients=1, stage=machines.stage)
        set_up_ssh(machines.lab, "dropbear")
        yield machines
    finally:
        machines.lab.down()


def create(machines, nodes, options=""):
    said = machines.run(f"cluster create --nodes {nodes} {options} demo")
    machines.run("cluster set -p takeover_time=2000")
    return said.stdout + said.stderr


def test_the_printed_quorum_commands_work(machines):
    disk, server = re.findall(r"^ +(clquorum add .*)", create(machines, "node1,node2"), re.M)
    for name in ("client1", "node1", "node2"):
        machines.run("mkdir -p /etc/scqsd", node=name)
        write(machines.lab, name, "/etc/scqsd/secret", f"demo:{'5a' * 32}\n")
    machines.lab.spawn("client1", "/usr/cluster/lib/sc/scqsd")
    wait_until(lambda: machines.lab.sh("client1", "ss -Hltn sport = 9000"), "the quorum server")
    machines.run(server.replace("HOST", "client1").replace("NAME", "qs1"))
    machines.run("truncate -s 1M /shared/quorum; cluster set -p installmode=enabled; clquorum remove qs1")
    machines.run(disk.replace("DEVICE", "/shared/quorum").replace("NAME", "d1"))
    assert "Online" in machines.run("clquorum status d1").stdout


def test_clnode_add_names_the_groups_that_get_the_node(machines):
    create(machines, "node1,node2")
    machines.run("clrg create all-rg && clrg create -n node1,node2 two-rg")
    said = machines.run("clnode add node3").stdout
    assert "may now run on node3: all-rg\n" in said and "another group run there" in said
    nodelist = "scha_resourcegroup_get -O NODELIST -G "
    assert "node3" in machines.run(nodelist + "all-rg").stdout
    assert "node3" not in machines.run(nodelist + "two-rg").stdout
    machines.run("clrg remove-node -n node3 all-rg && clrg add-node -n node3 two-rg")
    machines.run("cluster report /root/r.tgz")
    files = machines.run("tar -tf /root/r.tgz").stdout.split()
    assert {f"./node{n}/clusterd.log" for n in (1, 2, 3)} <= set(files) and "./.part" not in files


def test_sweep_leaves_the_kernel_as_it_was(machines):
    look = ("ip -4 -o address | cut -d' ' -f2-7; ip route; ip rule; for a in $(ls /sys/class/net); do "
            "tc filter show dev $a egress; tc filter show dev $a ingress; done 2>/dev/null")
    sweep = "/usr/cluster/lib/sc/clusterd --sweep"
    bare = machines.run(look).stdout
    create(machines, "node1,node2,node3")
    wait_until(lambda: "172.16.193.2" in machines.run(look).stdout, "the private routes")
    assert "stop it first" in machines.run(sweep, 1).stderr
    machines.run(f"{SERVICE} stop")
    assert machines.run(look).stdout != bare
    machines.run(sweep)
    assert machines.run(look).stdout == bare


def renumber(machines, node, old, new):
    machines.run(f"ip address del {old}/24 dev eth0; ip address add {new}/24 dev eth0", node=node)


def tables(machines, nodes):
    return {machines.run("cat /etc/cluster/ccr/global/infrastructure", node=node).stdout for node in nodes}


@pytest.mark.parametrize("count", [3, 2])
def test_a_node_with_one_adapter_gets_another_address(machines, count):
    nodes = [f"node{n + 1}" for n in range(count)]
    last = nodes[-1]
    create(machines, ",".join(nodes), "--networks 10.88.0.0/24")
    if count == 2:
        machines.run("truncate -s 1M /shared/quorum; clquorum add -p path=/shared/quorum d1")
    change = f"clnode set-address -e 10.88.0.33 {last}"
    assert "node-service stop" in machines.run(change, 9).stderr
    machines.run(f"{SERVICE} stop", node=last)
    epoch = machines.wait_members(nodes[:-1])["epoch"]
    steps = re.findall(r"^    (.*)", machines.run(change).stdout, re.M)
    renumber(machines, last, f"10.88.0.{count}", "10.88.0.33")
    machines.run(f"clnode set-address -e 10.88.0.34 {last}", node=last)     # a slip does no harm
    machines.run("cluster set -p fencing_startup_delay=200")
    assert machines.status()["epoch"] == epoch
    for step in steps:
        machines.run(step, node=last)
    machines.wait_members(nodes)
    wait_until(lambda: len(tables(machines, nodes)) == 1, "the same table on all nodes")
    wait_until(lambda: not machines.cmd("node1", "ping", "-c1", "-W1", f"172.16.193.{count}").returncode,
               "the private address")
    assert "does not accept" not in machines.log("node1")


def test_all_nodes_get_other_addresses(machines):
    nodes = ["node1", "node2", "node3"]
    create(machines, ",".join(nodes), "--networks 10.88.0.0/24")
    for node in nodes:
        machines.run("touch /etc/cluster/off", node=node)
    for node in nodes:
        machines.lab.crash(node)
    for n, node in enumerate(nodes, 1):
        machines.lab.boot(node)
        renumber(machines, node, f"10.88.0.{n}", f"10.77.0.{n}")
        for other in (1, 2, 3):
            machines.run(f"clnode set-address -e 10.77.0.{other} node{other}", node=node)
        machines.run(f"{SERVICE} start", node=node)
    machines.wait_members(nodes)


DROP = "nft 'add table inet t; add chain inet t c {{ type filter hook input priority 0; policy {}; }}; {}'"


def test_the_private_network_avoids_the_networks_of_the_machines(machines):
    for n in (1, 2, 3):
        machines.run(f"ip address add 172.16.5.{n}/24 dev eth0", node=f"node{n}")
    machines.run("ip route add 10.254.7.0/24 dev eth0", node="node2")
    assert "private host names are in 10.253.0.0/16" in create(machines, "node1,node2")
    wait_until(lambda: not machines.cmd("node1", "ping", "-c1", "-W1", "10.253.193.2").returncode, "node2")
    machines.run("cluster check -C networks")

    assert "overlaps 172.16.5.0/24" in machines.run("cluster restore-netprops").stderr
    machines.run(DROP.format("drop", "add rule inet t c tcp dport 22 accept"), node="node3")
    said = machines.run("clnode add --dry-run node3", 37).stderr
    assert "172.16.0.0/16, overlaps 172.16.5.0/24" in said
    assert "saddr" not in re.search("Let the other nodes in with: (.*)", said)[1]
    said = machines.run("cluster check -C networks", 1, node="node2").stdout
    machines.run(re.search("then run (.*)", said)[1])
    machines.run("cluster check -C networks", node="node2")


@pytest.mark.parametrize("rule, words", [("drop", "gets no answer"), ("reject", "is rejected")])
def test_check_finds_a_firewall_that_blocks_replication(machines, rule, words):
    create(machines, "node1,node2,node3")
    db = MariaDatabase(machines)
    db.create()
    primary = db.settle()
    aborted = "show global status like 'Aborted_connects'"
    before = db.sql(primary, aborted)
    machines.run("cluster check -C peers")
    assert db.sql(primary, aborted) == before
    block = f"add rule inet t c ip saddr 172.16.0.0/16 tcp flags == syn {rule}"
    machines.run(DROP.format("accept", block), node="node3")
    found = json.loads(machines.run("cluster check -C peers --json", 1).stdout)
    assert [f["node"] for f in found] == ["node1", "node2"]
    assert all("to node3" in f["detail"] and words in f["detail"] for f in found)
    assert "not fit" not in machines.run("cluster status --short").stdout
    machines.run("nft flush ruleset", node="node3")
    machines.run("cluster check -C peers")
