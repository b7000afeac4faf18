"""When its cause is gone, the one command of a problem ends it, and leaves no other problem.
The same for the cure in a refusal."""

import re

import pytest

from conftest import do

pytestmark = pytest.mark.long

METHODS = "start", "stop", "monitor_start", "monitor_stop"
RTR = 'RESOURCE_TYPE = frail; VENDOR_ID = TEST; RT_BASEDIR = /opt/frail;\n'
RTR += "".join(f"{m.upper()} = {m};\n" for m in METHODS)
RTR += "{ PROPERTY = Failover_mode; DEFAULT = NONE; TUNABLE = ANYTIME; }\n"


@pytest.fixture(scope="module")
def cluster(manager):
    """Each method of the type TEST.frail fails while /run/fail-METHOD exists."""
    for node in manager.cluster.nodes():
        manager.lab.sh(node, "mkdir /opt/frail; cd /opt/frail; cat >rtr", input=RTR)
        for method in METHODS:
            manager.lab.sh(node, f"cat >/opt/frail/{method}; chmod 755 /opt/frail/{method}",
                           input=f"#!/bin/sh\ntest ! -e /run/fail-{method}\n")
    do(manager.cluster, "clresourcetype register -f /opt/frail/rtr TEST.frail")
    return manager.cluster


@pytest.mark.parametrize("method, mode, title", [
    ("monitor_start", "NONE", "is not monitored"), ("start", "NONE", "of {}-rg is down"),
    ("start", "SOFT", "{}-rg is down"), ("stop", "NONE", "failed to stop")])
def test_one_command_cures(manager, cluster, method, mode, title):
    name, session = f"{method}-{mode}", manager.login("operate")

    def problems():
        return [p for p in session.get("state")["problems"] if p.get("group") == f"{name}-rg"]

    def on_all_nodes(command):
        for node in cluster.nodes():
            manager.lab.sh(node, f"{command} /run/fail-{method}")

    do(cluster, f"clresourcegroup create {name}-rg")
    do(cluster, f"clresource create -g {name}-rg -t TEST.frail -p Failover_mode={mode} {name}")
    on_all_nodes("touch")
    cluster.cmd("node1", "clresourcegroup", "online", "-eM", f"{name}-rg")
    if method == "stop":
        assert cluster.cmd("node1", "clresourcegroup", "switch", "-n", "node2", f"{name}-rg").returncode
    wanted = title.format(name)
    cluster.wait_for(lambda _: [p for p in problems() if wanted in p["title"] and p.get("command")],
                     why=title, timeout=20)
    on_all_nodes("rm")
    [problem] = problems()
    result = session.post("commands", argv=problem["command"])
    assert result["exit"] == 0, result
    cluster.wait_online(f"{name}-rg", timeout=20)
    cluster.wait_for(lambda _: not problems(), why="the end of all problems", timeout=20)


def shell(cluster, line):
    done = cluster.cmd("node1", "sh", "-c", f"PATH=/usr/cluster/bin:$PATH; cd /root; {line}", timeout=90)
    return done.returncode, done.stderr


SERVICE = "cluster service add cured --run 'sleep 999'"
LONG_NAME = "x" * 300


@pytest.mark.parametrize("before, mistake", [
    ("clrg create cured-rg", "clrg switch -n node2 cured-rg"),
    ("clrg create cured-rg", "scswitch -z -g cured-rg -h node2"),
    ("clrg create cured-rg", "clrs create -g cured-rg -t PARHELION.public_network cured"),
    (SERVICE, "clrs delete cured"),
    (SERVICE, "clrs set -p Start_command=true cured"),
    (SERVICE, "clrg offline cured-rg; clrg unmanage cured-rg"),
    (f"{SERVICE}; clnode standby node3", "clrg switch -n node3 cured-rg"),
])
def test_a_refused_command_works_after_its_cure(cluster, before, mistake):
    assert shell(cluster, before)[0] == 0
    code, said = shell(cluster, mistake)
    cure = re.search(r"[:(;,] ?((?:cl|sc)[a-z]+ [^()]*?)(?: first)?\)?\.$", said.strip())
    assert code and cure, said
    assert shell(cluster, cure[1])[0] == 0, cure[1]
    assert shell(cluster, mistake)[0] == 0
    do(cluster, "clrg delete -F cured-rg")


@pytest.mark.parametrize("mistake, cure", [
    *((f"{command} {LONG_NAME}", f"choose a name with at most {most}") for command, most in [
        ("clrg create", 180), ("cluster database create", 180), ("cluster service add --run true", 180),
        ("cluster rename -c", 59), ("clquorum add -t quorum_server -p qshost=127.0.0.1 -p port=9", 59)]),
    *((f"cluster export --text | {pack} >packed; {command}", f"unpack it first with {unpack}")
      for pack, unpack in [("gzip", "gunzip"), ("xz", "unxz")]
      for command in ("cluster restore packed", "cluster apply - <packed", "clrg create -i packed +",
                      "clrt register -f packed x")),
    ("clrslh create -g any 10.88.0.201/24", "write -h 10.88.0.201 NAME"),
])
def test_a_mistake_gets_its_own_cure(cluster, mistake, cure):
    code, said = shell(cluster, mistake)
    assert code and cure in said, said


@pytest.mark.parametrize("line", ["clrg create -n 'node1, node2' typed",
                                  "scrgadm -a -g typed -h 'node1 , node2'",
                                  "clrg create -p 'Nodelist=node1, node2 ' typed",
                                  "scrgadm -a -g typed -y 'Nodelist= node1, node2'"])
def test_a_list_may_have_blanks(cluster, line):
    assert shell(cluster, line) == (0, "")
    assert do(cluster, "scha_resourcegroup_get -O NODELIST -G typed").split() == ["node1", "node2"]
    do(cluster, "clrg delete typed")
