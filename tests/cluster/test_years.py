"""What an administrator does once in years: more nodes, other addresses, the removal of the software."""
import re

import pytest

from conftest import BUILD
from ssh_lab import set_up_ssh, wait_until, write
from test_install import Machines

from clusterlab_lib import Lab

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
