"""Shares, caps and processor sets, with the controllers of cgroup2.  The machine has two processors."""

import json
import time

import pytest

from conftest import BUILD, LOGS
from vm import Machines, wait
from vm_cluster import LIMIT_S, members

pytestmark = pytest.mark.long

# Two busy processes.
SPIN = """#!/bin/sh
echo $$ >/run/$1.pid
for _ in 1 2; do (while :; do :; done) & done
wait
"""
# As under systemd, pmfd gets a cgroup of its own.  Without the file it chooses a new place there.
DELEGATE = """cd /sys/fs/cgroup; echo +cpu +cpuset >cgroup.subtree_control; mkdir service
pid=$(pgrep -o -x pmfd); for p in $pid $(pgrep -P $pid); do echo $p >service/cgroup.procs; done
rm /run/cluster/pmf/place*; kill -HUP $pid; until ls -d service/pmf-*; do sleep 0.2; done"""
START = """mkdir -p /var/log/cluster /run/cluster; cd /var/log/cluster; export PARHELION_NO_FAILFAST=1
setsid pmfd </dev/null >pmfd.log 2>&1 &
until [ -S /run/cluster/pmfd.sock ]; do sleep 0.2; done
setsid clusterd --no-failfast </dev/null >clusterd.log 2>&1 &"""
GROUPS = "big", "small"
DESCRIPTION = {"name": "vm", "cluster_id": "0x1", "authkey": "5a" * 128, "takeover_time_ms": 10000,
               "nodes": [{"name": "node1", "id": 1, "links": ["10.88.1.1"]}]}


@pytest.fixture(scope="module")
def machine():
    """A cluster of one node.  Its emulated processors will be busy, so it runs without failfastd."""
    with Machines(LOGS / "test_cpu") as machines:
        node, = machines.boot(["node1"])
        node.follow_logs()
        node.sh(f"mkdir -p /usr/cluster; mount --bind /host{BUILD}/stage/usr/cluster /usr/cluster; "
                "rm -rf /.dockerenv /etc/cluster /var/cluster; cat >/run/cluster.json; "
                "cluster create -i /run/cluster.json -n node1; " + START,
                input=json.dumps(DESCRIPTION), timeout=2 * LIMIT_S)
        wait(lambda: members(node), 2 * LIMIT_S, "the node is a member")
        node.sh("cat >/usr/local/bin/spin; chmod +x /usr/local/bin/spin; clrt register SUNW.gds", input=SPIN)
        yield node


@pytest.fixture(scope="module", params=["root", "delegated"])
def node(machine, request):
    if request.param == "delegated":
        machine.sh(DELEGATE)
    for name in GROUPS:
        machine.sh(f"clrg create {name}-rg; clrs create -g {name}-rg -t SUNW.gds -p Network_aware=FALSE "
                   f"-p 'Start_command=/usr/local/bin/spin {name}' {name}", timeout=120)
    yield machine
    machine.sh("clrg delete -F big-rg small-rg; clnode set -p globalzoneshares=1 node1", timeout=120)


def faults(node):
    nodes = json.loads(node.sh("scstat --json"))["nodes"]
    return "\n".join(fault for each in nodes for fault in each.get("cpu_faults", []))


def usage(node):
    """Processors that each service has used in five seconds."""
    def read():
        files = " ".join(f"/sys/fs/cgroup$(sed -n s/^0:://p /proc/$(cat /run/{name}.pid)/cgroup)/cpu.stat"
                         for name in GROUPS)
        text = node.sh(f"cut -d' ' -f1 /proc/uptime; awk '/^usage_usec/ {{ print $2 }}' {files}")
        return [float(word) for word in text.split()]
    before = read()
    time.sleep(5)
    seconds, *used = (now - then for now, then in zip(read(), before))
    result = [microseconds / 1e6 / seconds for microseconds in used]
    print("processors used:", result)
    return result


def processors(node):
    return [node.sh(f"awk '/^Cpus_allowed_list/ {{ print $2 }}' /proc/$(cat /run/{name}.pid)/status").strip()
            for name in GROUPS]


def ratio_becomes(node, low, high):
    def fits():
        big, small = usage(node)
        return low < big / small < high
    wait(fits, 90, f"a ratio between {low} and {high}")


def test_shares_and_sets(node):
    node.sh("clrg set -p RG_slm_type=automated -p RG_slm_CPU_SHARES=3 big-rg; "
            "clrg online -M big-rg small-rg", timeout=120)
    ratio_becomes(node, 2.4, 3.8)
    node.sh(f"scconf -c -S node={node.name},globalzoneshares=6")
    ratio_becomes(node, 0.4, 0.63)
    assert faults(node) == ""
    node.sh("clrg set -p RG_slm_pset_type=strong -p RG_slm_CPU_SHARES=200 big-rg")
    wait(lambda: processors(node) == ["1", "0"], 30, "a processor for each")
    node.sh("clrg restart small-rg", timeout=120)
    assert processors(node) == ["1", "0"] and faults(node) == ""
    node.sh("clrg set -p RG_slm_pset_min=200 big-rg")
    wait(lambda: "it needs 2 of the 2 processors" in faults(node), 30, "the fault")
    assert processors(node) == ["0-1", "0-1"]


def test_the_cap_of_a_project(node):
    node.write("/etc/project", "tight:100::::project.cpu-cap=(privileged,20,deny)\n")
    node.sh("clrg offline big-rg; clrg set -p RG_slm_type=manual -p RG_slm_CPU_SHARES=1 "
            "-p RG_slm_pset_type=default -p RG_slm_pset_min=0 -p RG_project_name=tight big-rg; "
            "clrg online -M big-rg small-rg", timeout=300)
    wait(lambda: 0.15 < usage(node)[0] < 0.22, 40, "a fifth of a processor")
    assert faults(node) == ""
