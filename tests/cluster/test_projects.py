"""Projects on simulated machines, which have cgroups but no controllers.  tests/vm has the effect."""
import pytest

from conftest import do

pytestmark = pytest.mark.long

# Start leaves a process behind, and Stop does not end it.
RTR = """RESOURCE_TYPE = leaver; VENDOR_ID = TEST; RT_VERSION = "1"; API_VERSION = 7;
RT_BASEDIR = /opt/leaver; START = start; STOP = stop;
"""
INSTALL = """mkdir -p /opt/leaver; cd /opt/leaver; cat >rtr; echo '#!/bin/sh' | tee stop >start
echo 'setsid sleep 7777 >/dev/null 2>&1 &' >>start; chmod +x start stop"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=3, clients=0)
    for node in made.nodes():
        made.lab.sh(node, INSTALL, input=RTR)
    do(made, "clrt register SUNW.gds")
    do(made, "clrt register -f /opt/leaver/rtr TEST.leaver")
    return made


@pytest.fixture
def app(cluster):
    cluster.lab.sh("node1", """set -e; clrg create -n node2 app-rg
        clrs create -g app-rg -t SUNW.gds -p Network_aware=FALSE -p 'Start_command=/bin/sleep 9999' app""")
    yield
    do(cluster, "clrg delete -F app-rg")
    cluster.wait_for(lambda status: faults(status) == "")


def faults(status):
    return "\n".join(fault for node in status["nodes"] for fault in node.get("cpu_faults", []))


def cgroup(cluster, seconds):
    return cluster.lab.sh("node2", f"grep ^0:: /proc/$(pgrep -f '^(/bin/)?sleep {seconds}')/cgroup")


def test_the_status_of_any_node_names_the_missing_controller(cluster, app):
    if "cpu" in cluster.lab.sh("node2", "cat /sys/fs/cgroup/cgroup.controllers").split():
        pytest.skip("these machines have the controller")
    do(cluster, "clrg set -p RG_slm_type=automated -p RG_slm_CPU_SHARES=100 -p RG_slm_pset_type=weak app-rg")
    do(cluster, "clrg online -M app-rg")
    assert "/project-SCSLM_app-rg/t" in cgroup(cluster, 9999)
    cluster.wait_for(lambda status: "lacks the controller cpuset;" in faults(status))
    assert "on node2, CPU shares and caps have no effect" in cluster.cmd("node1", "scstat").stderr
    assert "processors has no effect on node2" in do(cluster, "cluster status --short")


@pytest.mark.parametrize("setting, fault", [
    ("RG_slm_CPU_SHARES=5", "set RG_slm_type to automated"),
    ("RG_slm_pset_min=100", "set RG_slm_pset_type to strong or weak"),
    ("RG_project_name=nowhere", "project nowhere is not in /etc/project"),
    ("RG_project_name=../x", "the project name of app is not valid"),
    ("RG_project_name=late", "app still runs outside of project late: restart it"),
])
def test_a_setting_without_effect_is_named(cluster, app, setting, fault):
    do(cluster, "clrg online -M app-rg")
    do(cluster, f"clrg set -p {setting} app-rg")
    cluster.wait_for(lambda status: fault in faults(status))


@pytest.mark.quick
def test_processes_of_a_project_are_found_after_a_restart_of_pmfd(cluster, app):
    cluster.lab.sh("node2", "echo db:100:::: >/etc/project")
    do(cluster, "clrs create -g app-rg -t TEST.leaver -p Resource_project_name=db leaver")
    do(cluster, "clrs set -p Resource_project_name=db app")
    do(cluster, "clrg online -M app-rg")
    # pmfd defers the move.
    cluster.wait_for(lambda _: "/project-db/left-app-rg,leaver" in cgroup(cluster, 7777))
    cluster.lab.sh("node2", "kill -HUP $(pgrep -o -x pmfd)")
    do(cluster, "clrs set -p Resource_project_name=default leaver")
    first = cluster.lab.sh("node2", "pgrep -f '^/bin/sleep 9999'")
    cluster.lab.sh("node2", f"kill {first}")
    cluster.wait_for(lambda _: cluster.lab.sh("node2", "pgrep -f '^/bin/sleep 9999'; :") not in ("", first))
    assert "/project-db/t" in cgroup(cluster, 9999)
    do(cluster, "clrg offline app-rg")
    assert cluster.lab.sh("node2", "pgrep -x sleep -a | grep -e 7777 -e 9999; :") == ""
    cluster.wait_for(lambda _: cluster.lab.sh("node2", "find /sys/fs/cgroup -name 'project-*'") == "")


def test_shares_of_a_node(cluster):
    do(cluster, "scconf -c -S node=node2,globalzoneshares=30,defaultpsetmin=2")
    assert do(cluster, "clnode show node2").split("globalzoneshares:")[1].split()[:3] == [
        "30", "defaultpsetmin:", "2"]
    refused = cluster.cmd("node1", "clnode", "set", "-p", "defaultpsetmin=0", "node2")
    assert refused.returncode and "defaultpsetmin is a number from 1" in refused.stderr
