"""Callers of requests that stop waiting, and methods that make requests."""

import subprocess
import time

import pytest

from conftest import do

pytestmark = pytest.mark.long

METHODS = ("Start", "Stop", "Validate", "Update", "Init", "Monitor_start", "Monitor_stop")
RTR = ("RESOURCE_TYPE = t; VENDOR_ID = T; RT_BASEDIR = /shared/t;"
       + "".join(f"{name} = {name};" for name in METHODS)
       + "".join(f"{{ PROPERTY = {name}_timeout; DEFAULT = 20; }}" for name in METHODS))
# Each method runs the script /shared/RESOURCE.METHOD, once.
METHOD = """#!/bin/sh
while [ "$1" != -R ]; do shift; done
script=/shared/$2.${0##*/}
mv $script $script.run 2>/dev/null || exit 0
sh $script.run >$script.out 2>&1
echo "exit $?" >>$script.out
"""
WAIT = "touch /shared/waits; until [ -e /shared/go ]; do sleep 0.05; done; rm /shared/go /shared/waits"
BUSY = "is busy with the method that makes this call, so nothing was changed"


@pytest.fixture(scope="module")
def typed(make_cluster):
    cluster = make_cluster(nodes=3, clients=0, takeover_ms=4000)
    cluster.lab.sh("node1", "mkdir /shared/t")
    for name, text in (("T.t", RTR), *((name, METHOD) for name in METHODS)):
        write(cluster, f"t/{name}", text)
    do(cluster, "clrt register -f /shared/t/T.t T.t")
    return cluster


@pytest.fixture
def cluster(typed):
    """The resource r in the group g, online on node1."""
    do(typed, "clrg create -n node1,node2 g")
    do(typed, "clrs create -g g -t T.t r")
    do(typed, "clrg online -M g")
    yield typed
    typed.lab.sh("node1", "touch /shared/go")
    do(typed, "clrg delete -F +")
    typed.lab.sh("node1", "rm -f /shared/go /shared/waits /shared/[rs].*")


def write(cluster, name, text):
    cluster.lab.exec("node1", "sh", "-c", 'cat >$0.new; chmod +x $0.new; mv $0.new $0', f"/shared/{name}",
                     input=text)


def await_shell(cluster, condition):
    cluster.lab.exec("node1", "sh", "-c", f"until {condition}; do sleep 0.05; done", timeout=30)


def result(cluster, method):
    await_shell(cluster, f"grep -qs ^exit /shared/{method}.out")
    return cluster.lab.sh("node1", f"cat /shared/{method}.out")


def description(cluster):
    """Of g, after all earlier requests have had their turn."""
    do(cluster, "clrg set -p Pingpong_interval=77 g")
    return do(cluster, "scha_resourcegroup_get -O RG_DESCRIPTION -G g").strip()


def test_a_change_that_is_validated_at_the_deadline_is_withdrawn(cluster):
    write(cluster, "r.Validate", WAIT)
    said = do(cluster, "clrg set -p RG_description=late --deadline 2 g", 31, "node2")
    assert "Failed to" in said and "is withdrawn and changes nothing" in said
    do(cluster, "touch /shared/go")
    result(cluster, "r.Validate")
    assert description(cluster) == ""


def test_the_change_of_a_killed_command_is_withdrawn(cluster):
    write(cluster, "r.Validate", WAIT)
    command = cluster.lab.popen("node2", "scrgadm", "-c", "-g", "g", "-y", "RG_description=late")
    await_shell(cluster, "[ -e /shared/waits ]")
    cluster.lab.sh("node2", "kill $(pidof scrgadm)")
    command.wait()
    do(cluster, "clrg create other", node="node2")  # it follows the withdrawal through the log
    do(cluster, "touch /shared/go")
    result(cluster, "r.Validate")
    assert description(cluster) == ""


def test_a_switch_that_has_begun_is_not_reported_as_failed(cluster):
    write(cluster, "r.Stop", WAIT)
    said = do(cluster, "scswitch -z -g g -h node2 --deadline 1", 3)
    assert "may still take effect" in said and "Failed" not in said
    do(cluster, "touch /shared/go")
    cluster.wait_online("g", "node2")


def test_a_switch_that_reaches_the_president_too_late_is_withdrawn(cluster):
    assert cluster.president() == "node1"
    cluster.lab.sh("node1", "kill -STOP $(pidof clusterd)")
    try:
        do(cluster, "scswitch -z -g g -h node2 --deadline 1", 3, "node2")
        time.sleep(1)  # the clocks of two nodes may differ by a second
    finally:
        cluster.lab.sh("node1", "kill -CONT $(pidof clusterd)")
    assert description(cluster) == ""
    assert cluster.wait_online("g") == "node1"


@pytest.mark.parametrize("method, cause, call, code", [
    ("Start", "clrg restart g", "scrgadm -c -g g -y RG_description=inner", 1),
    ("Stop", "clrg restart g", "clrg switch -n node2 g", 5),
    ("Update", "clrs set -p R_description=x r", "clrs disable r", 5),
    ("Monitor_start", "clrg restart g", "clnode evacuate node1", 5),
    ("Monitor_stop", "clrs unmonitor r", "scha_control -O RESTART -G g -R r", 5),
])
def test_a_method_cannot_change_its_own_group(cluster, method, cause, call, code):
    write(cluster, f"r.{method}", call)
    do(cluster, f"{cause} --deadline 10")
    said = result(cluster, f"r.{method}")
    assert said.endswith(f"exit {code}\n") and (BUSY in said or call.startswith("scha_"))
    assert description(cluster) == "" and cluster.wait_online("g") == "node1"
    assert do(cluster, "scha_resource_get -O ON_OFF_SWITCH -R r").strip() == "ENABLED"


def test_a_method_can_change_another_group(cluster):
    write(cluster, "r.Start", "clrg create other && clrg online -M other")
    do(cluster, "clrg restart g")
    assert result(cluster, "r.Start") == "exit 0\n"


def test_a_method_does_not_wait_for_a_group_that_waits_for_it(cluster):
    do(cluster, "clrg create -n node1 -p RG_dependencies=g other")
    do(cluster, "clrs create -g other -t T.t s")
    do(cluster, "clrg manage other")
    do(cluster, "clrg offline other")
    write(cluster, "r.Start", "clrg online other")
    do(cluster, "clrg restart g --deadline 10")
    said = result(cluster, "r.Start")
    assert "under way" in said and said.endswith("exit 0\n")
    cluster.wait_online("other")


def test_a_monitor_that_outlives_its_method_can_change_the_group(cluster):
    write(cluster, "r.Monitor_start", f"({WAIT}; scrgadm -c -g g -y RG_description=later; "
          "echo exit $? >/shared/r.later.out) >/dev/null 2>&1 &")
    do(cluster, "clrg restart g")
    do(cluster, "touch /shared/go")
    assert result(cluster, "r.later") == "exit 0\n" and description(cluster) == "later"


@pytest.mark.parametrize("line", [
    "scrgadm -c -g g -y RG_description=busy", "clrg set -p RG_description=busy g",
    "clrs set -p R_description=busy r"])
def test_an_edit_waits_for_a_start(cluster, line):
    def is_stored():
        return "busy" in do(cluster, "clrg show -v g")

    write(cluster, "r.Start", WAIT)
    restart = cluster.lab.popen("node1", "clrg", "restart", "g")
    await_shell(cluster, "[ -e /shared/waits ]")
    change = cluster.lab.popen("node1", *line.split(), stderr=subprocess.PIPE)
    late = cluster.cmd("node1", *line.split(), "--deadline", "2")
    assert "is withdrawn and changes nothing" in late.stderr and not is_stored()
    do(cluster, "touch /shared/go")
    assert (restart.wait(), change.wait()) == (0, 0) and is_stored()
