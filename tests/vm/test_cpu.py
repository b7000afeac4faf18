"""Shares, caps and processor sets, with the controllers of cgroup2.  Each machine has two processors."""

import json
import time

import pytest

from vm import wait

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
GROUPS = "big", "small"


@pytest.fixture(scope="module", params=["root", "delegated"])
def node(cluster, request):
    node = cluster.nodes[request.param == "delegated"]
    if request.param == "delegated":
        node.sh(DELEGATE)
    for each in cluster.nodes:
        each.sh("cat >/run/spin; install /run/spin /usr/local/bin/spin", input=SPIN)
    node.sh("clrt list | grep -q SUNW.gds || clrt register SUNW.gds")
    for name in GROUPS:
        node.sh(f"clrg create -n {node.name} {name}-rg; clrs create -g {name}-rg -t SUNW.gds "
                f"-p Network_aware=FALSE -p 'Start_command=/usr/local/bin/spin {name}' {name}", timeout=120)
    yield node
    node.sh("clrg delete -F big-rg small-rg; clnode set -p globalzoneshares=1 " + node.name, timeout=120)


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
    wait(fits, 40, f"a ratio between {low} and {high}")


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
    node.sh("clrg offline small-rg; clrg set -p RG_slm_type=manual -p RG_slm_CPU_SHARES=1 "
            "-p RG_slm_pset_type=default -p RG_slm_pset_min=0 -p RG_project_name=tight big-rg; "
            "clrg offline big-rg; clrg online -M big-rg small-rg", timeout=180)
    wait(lambda: 0.15 < usage(node)[0] < 0.22, 40, "a fifth of a processor")
    assert faults(node) == ""
