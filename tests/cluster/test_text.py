"""Text from outside, in any encoding and length, must not crash a daemon."""

import pytest

from conftest import do

# Fails with an error text in Latin-1 that is longer than a message.
AGENT = r"""#!/bin/sh
printf 'kein Strom f\374r node3 \303'
i=0; while [ $i -lt 999 ]; do printf '\303\244'; i=$((i + 1)); done
exit 1
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


def test_fence_agent_that_speaks_latin1(cluster):
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir -p /opt/cluster/lib/fence")
        cluster.lab.exec(node, "sh", "-c", "cat >/opt/cluster/lib/fence/fence_old; chmod 755 /opt/cluster/lib/fence/fence_old", input=AGENT)
        cluster.cmd("node1", "clnode", "set", "-p", "fence.1.agent=fence_old", node, check=True)
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=required", check=True)     # no time limit for the agent
    cluster.lab.crash("node3")
    cluster.wait_for(lambda s: r"kein Strom f\xfcr node3" in cluster.log("node1") + cluster.log("node2"), why="the words of the agent")
    cluster.wait_members(["node1", "node2"])
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=lease", check=True)
    cluster.lab.boot("node3")
    cluster.wait_members()


def test_long_value_in_a_request(cluster):
    """The error message quotes the value and is cut inside one of its characters."""
    president = cluster.status()["president"]
    asking = next(n for n in cluster.nodes() if n != president)
    for begin in ("x", "xy"):
        done = cluster.cmd(asking, "cluster", "set", "-p", "takeover_time=" + begin + "ä" * 400)
        assert done.returncode != 0 and "takeover_time" in done.stderr, done
    assert cluster.status()["president"] == president
    cluster.wait_members()


def test_values_take_utf8(cluster):
    do(cluster, "clrg create -p Pathprefix=/srv/bücher books")
    assert do(cluster, "scha_resourcegroup_get -O PATHPREFIX -G books", node="node2") == "/srv/bücher\n"
    do(cluster, "clrg delete books")


def wait_file_fault(cluster, text):
    """Another node reports the error of node1."""
    cluster.wait_for(lambda s: s["nodes"][0].get("file_fault", "none").startswith(text), "node2", why=text)


def test_an_error_in_pnmconfig_reaches_the_status(cluster):
    cluster.lab.sh("node1", r"printf 'nafo0\nnafo1 eth0:eth1 \r\n' >/etc/cluster/pnmconfig; echo x >/etc/cluster/pnmparams")
    assert "/etc/cluster/pnmconfig: line 1: group nafo0 has no adapters" in do(cluster, "pnmset -c nafo1 -o add eth2", 1)
    cluster.lab.sh("node1", "sed -i 1d /etc/cluster/pnmconfig")
    do(cluster, "pnmset -c nafo1 -o switch eth0")
    wait_file_fault(cluster, '/etc/cluster/pnmparams: line 1: "x" is not valid')
    assert "A file on node1 has an error" in cluster.cmd("node2", "cluster", "status", "--short").stdout
    assert "eth0:eth1" in cluster.cmd("node1", "pnmstat", "-l").stdout      # exits with 1 while the adapter is tested
    cluster.lab.sh("node1", "rm /etc/cluster/pnmparams")
    wait_file_fault(cluster, "none")


@pytest.mark.long
def test_an_error_in_fstab_reaches_the_status(cluster):
    cluster.lab.sh("node1", r"printf '# shared\n//a/b /global/web cifs global,password=hunter2 0 0 0 0\n' >/etc/fstab; sync /etc/fstab")
    cluster.lab.crash("node1")
    cluster.lab.boot("node1")
    cluster.wait_members()
    wait_file_fault(cluster, "/etc/fstab: line 2: ")
    assert "hunter2" not in str(cluster.status())
    cluster.lab.sh("node1", ": >/etc/fstab")
    do(cluster, "cluster mount --all")
    wait_file_fault(cluster, "none")
